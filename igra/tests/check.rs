//! Tests `igra check` with manifests and key backups. Each case spoils one thing of a group that passes.

use std::{
    fs,
    process::{Command, Output},
};

use igra_config::{Binding, Owners, SharedSettings, SignedPolicy};
use igra_crds::{
    SignerGroup,
    convert::{group_of, rules_of},
};
use igra_group::{Digest, Network};
use igra_keys::{ApproverKey, Backup, Entry, MemberSecrets, PublicWallet, Secret};
use serde_json::{Value, from_value, json};
use tempfile::TempDir;

const MEMBERS: [&str; 4] = ["alpha", "beta", "gamma", "delta"];
const PASSPHRASE: &str = "a long passphrase";

#[test]
fn a_group_for_production_passes_and_what_only_a_cluster_shows_is_unknown() {
    let site = Site::new();

    let (passed, report) = site.check("");

    assert!(passed, "{report:#}");
    assert_eq!(
        with_status(&report, "unknown"),
        ["health", "pinned-keys", "plain-keys", "image", "backup-port"]
    );
}

#[test]
fn each_setting_that_is_unfit_for_production_fails_its_item() {
    let node = |url: &str| json!({"endpoints": ["grpc://own:1", url]});
    let everyone = json!([{"namespaceSelector": {"matchLabels": {}}}]);
    for (pointer, value, item) in [
        ("/group/threshold", json!(1), "group-size"),
        ("/group/threshold", json!(4), "group-size"),
        ("/group/members/1/local/kaspaNode", node("grpc://alpha.kaspa:16110"), "shared-nodes"),
        (
            "/group/members/1/local/kaspaNode",
            node("grpc://Alpha.kaspa.svc.cluster.local:16110"),
            "shared-nodes",
        ),
        ("/group/api/tlsSecretRef", Value::Null, "tls"),
        ("/group/api/tokensSecretRef", Value::Null, "tokens"),
        ("/group/networkPolicy/apiFrom", Value::Null, "network-policy"),
        ("/group/networkPolicy/metricsFrom", everyone, "network-policy"),
        ("/group/networkPolicy/enabled", json!(false), "network-policy"),
        ("/group/backup", Value::Null, "backups"),
        ("/group/backup", json!({"to": "s3://backups", "every": "24h"}), "backups"),
        ("/group/depths", json!({"coin": 10, "deposit": 20, "settled": 20, "final": 36_000}), "depths"),
        ("/policy/above/0/approvals", json!(1), "large-payments"),
        ("/group/forwarder", json!({"accounts": 10}), "consolidation"),
        ("/policy/guardians", json!([]), "guardians"),
        ("/policy/administrators", json!([]), "administrators"),
        ("/policy/above", json!([]), "large-payments"),
        ("/policy/volumes/0/scope", json!("destination"), "spending-limit"),
    ] {
        let mut site = Site::new();
        *site.settings.pointer_mut(pointer).unwrap() = value;

        let (passed, report) = site.check("");

        assert_eq!((passed, with_status(&report, "unmet")), (false, vec![item]), "{pointer}: {report:#}");
        assert!(site.check(&format!("--accept {item}")).0, "{pointer}");
        site.settings["group"]["acceptedRisks"] = json!([item]);
        assert_eq!(with_status(&site.check("").1, "accepted"), [item]);
    }
}

#[test]
fn what_igra_cannot_supply_gets_a_warning_until_it_is_accepted() {
    for (pointer, value, item) in [
        ("/group/members/2/local/vault", Value::Null, "plain-keys"),
        ("/group/image", json!("registry.example/signer:0.3.0"), "image"),
        ("/owners/threshold", json!(1), "owners"),
        ("/owners/delay", Value::Null, "timelock"),
    ] {
        let mut site = Site::new();
        *site.settings.pointer_mut(pointer).unwrap() = value;

        let (passed, report) = site.check("");

        assert_eq!((passed, with_status(&report, "warning")), (true, vec![item]), "{report:#}");
        site.settings["group"]["acceptedRisks"] = json!([item]);
        assert_eq!(with_status(&site.check("").1, "accepted"), [item]);
    }
}

#[test]
fn a_source_without_approvers_and_a_reserve_without_a_job_fail() {
    let site = Site::new();
    site.write();
    let mut policy = site.policy();
    (policy["spec"]["signed"], policy["spec"]["sources"][0]["api"]) =
        (Value::Null, json!({"trustIngress": true}));
    policy["spec"]["reserve"] = json!({
        "address": "", "owners": [], "threshold": 1, "refillKey": "", "low": "1", "target": "2", "high": "3",
    });
    site.put("policy.yaml", &policy);

    let report = site.run("").1;

    assert!(
        ["approvers", "refill-job"].iter().all(|it| with_status(&report, "unmet").contains(it)),
        "{report:#}"
    );
}

#[test]
fn a_policy_without_the_owners_signatures_fails() {
    let site = Site::new();
    site.write();
    let mut policy = site.policy();
    policy["spec"]["volumes"][0]["limit"] = "9999".into();
    site.put("policy.yaml", &policy);
    assert_eq!(with_status(&site.run("").1, "unmet"), ["policy"]);

    policy["spec"]["signed"] = Value::Null;
    site.put("policy.yaml", &policy);

    assert_eq!(with_status(&site.run("").1, "unmet"), ["owners"]);
}

#[test]
fn released_kaspa_nodes_get_warnings_and_still_pass() {
    let released = include_str!("../../releases/0.3/resources/production/kaspad.yaml");
    let mainnet = released.replace(r#"{cpu: "2", memory: 8Gi}"#, r#"{cpu: "8", memory: 16Gi}"#);
    let site = Site::with_nodes(&mainnet);

    let (passed, report) = site.check("");

    assert!(passed, "{report:#}");
    assert_eq!(with_status(&report, "warning"), ["node-restarts", "node-image", "node-requests"]);
}

#[test]
fn the_kaspa_nodes_of_the_sample_get_a_warning_for_each_missing_part() {
    let sample = include_str!("../../manifests/samples/production/kaspad.yaml");
    let pinned = sample.replace("kaspad:v", "kaspad@sha256:").replace("signer:", "signer@sha256:");
    let report = |nodes: &str| Site::with_nodes(nodes).check("").1;

    assert!(with_status(&report(&pinned), "warning").is_empty());
    assert_eq!(with_status(&report(sample), "warning"), ["node-image"]);
    for part in
        ["name: probe", "maxUnavailable: 1", "igra.dev/kaspa-node:", "minReadySeconds:", "publishNotReady"]
    {
        let without = pinned.replace(part, &format!("x{part}"));
        assert_eq!(with_status(&report(&without), "warning"), ["node-restarts"], "{part}");
    }
}

#[test]
fn kaspa_nodes_whose_parts_do_not_fit_get_a_warning_with_the_cause() {
    let sample = include_str!("../../manifests/samples/production/kaspad.yaml");
    let (budget, selector) = (
        "spec:\n  maxUnavailable: 1\n",
        "  selector:\n    matchLabels: {app.kubernetes.io/name: kaspad}\n---",
    );
    let status = |ready: u8| format!("status: {{observedGeneration: 1, currentHealthy: {ready}}}\n{budget}");
    for (right, wrong, said) in [
        ("127.0.0.1:16210", "127.0.0.1:16110", "port 16110"),
        ("--node=grpc://127.0.0.1:16210", r#"--node", "grpc://127.0.0.1:1"#, "port 1"),
        (selector, "  selector: {matchLabels: {app: kaspad}}\n---", "selects no"),
        (selector, "---", "selects no"),
        (selector, "  selector: {}\n---", "has caught up"),
        ("replicas: 4", "replicas: 3", "kaspad-3"),
        (budget, status(3).as_str(), "3 of 4"),
        (budget, status(4).as_str(), "has caught up"),
    ] {
        assert!(sample.contains(right), "{right}");

        let (passed, report) = Site::with_nodes(&sample.replace(right, wrong)).check("");

        let item = report["items"].as_array().unwrap().iter().find(|it| it["id"] == "node-restarts").unwrap();
        assert!(passed && item["message"].as_str().unwrap().contains(said), "{wrong}: {item}");
        assert_eq!(item["status"] == "met", said == "has caught up", "{item}");
    }
}

#[test]
fn a_closed_port_of_the_bucket_gets_a_warning() {
    let rule = |port: u16| json!([{"ports": [{"port": port}]}]);
    for (parent, field, value, status) in [
        ("backup", "egressPorts", json!([]), "warning"),
        ("backup", "egressPorts", json!([9000]), "met"),
        ("networkPolicy", "extraEgress", rule(8200), "warning"),
        ("networkPolicy", "extraEgress", rule(9000), "met"),
    ] {
        let mut site = Site::new();
        site.settings["group"][parent][field] = value;
        fs::write(site.folder.path().join("s3.env"), "AWS_ENDPOINT_URL=https://s3.example:9000").unwrap();

        let (passed, report) = site.check("--bucket-env s3.env");

        assert!(passed && with_status(&report, status).contains(&"backup-port"), "{report:#}");
    }
}

#[test]
fn a_misspelled_field_is_named() {
    let site = Site::new();
    for (file, right, wrong, named) in [
        ("group.yaml", "backup:", "bakcup:", "spec.bakcup"),
        ("group.yaml", "vault:", "valut:", "spec.members[0].local.valut"),
        ("group.yaml", "apiFrom:", "apifrom:", "spec.networkPolicy.apifrom"),
        ("group.yaml", "matchLabels:", "labels:", "namespaceSelector.labels"),
        ("policy.yaml", "guardians:", "guards:", "spec.guards"),
    ] {
        site.write();
        let file = site.folder.path().join(file);
        fs::write(&file, fs::read_to_string(&file).unwrap().replace(right, wrong)).unwrap();

        let done = site.igra("");

        let error = String::from_utf8_lossy(&done.stderr);
        assert!(!done.status.success() && error.contains(named), "{wrong} {error}");
    }
}

#[test]
fn a_key_backup_must_open_and_be_complete_and_current() {
    let site = Site::new();
    fs::write(site.folder.path().join("passphrase"), PASSPHRASE).unwrap();
    let (owners, own) = (site.owners().hash(), &site.secrets[0]);
    let message = |secrets: &MemberSecrets, pin: Option<Digest>, passphrase, change: fn(&mut Backup)| {
        let secret = |secret: &Secret| Secret::parse(secret.text().as_bytes()).unwrap();
        let secrets = MemberSecrets::new(secret(secrets.signing()), secret(secrets.transport()));
        let secrets = pin.into_iter().fold(secrets, MemberSecrets::pinned);
        let mut backup = Backup::new("till", "alpha", Network::Simnet, &secrets, passphrase).unwrap();
        (backup.wallet, backup.wrapped) = (Some(site.wallet()), true);
        change(&mut backup);
        let keys = tempfile::tempdir().unwrap();
        backup.write_new(&keys.path().join("till-alpha.yaml")).unwrap();
        let (passed, report) =
            site.check(&format!("--keys {} --passphrase-file passphrase", keys.path().display()));
        format!("{passed} {}", report["items"].as_array().unwrap().last().unwrap()["message"])
    };
    let (stranger, right) = (MemberSecrets::generate(Network::Simnet), Some(PASSPHRASE));

    let said = message(own, Some(owners), right, |_| {});
    assert!(said.starts_with("true") && said.contains("no key backup of beta, gamma, delta"), "{said}");
    for (said, expected) in [
        (message(&stranger, Some(owners), None, |_| {}), "no member of this group"),
        (message(own, Some(owners), Some("another passphrase"), |_| {}), "passphrase is wrong"),
        (message(own, Some(owners), None, |_| {}), "not encrypted"),
        (message(own, Some(owners), right, |it| it.wallet = None), "lacks the public keys"),
        (message(own, None, right, |_| {}), "not pinned"),
        (message(own, Some(owners), right, |it| it.wrapped = false), "predates"),
    ] {
        assert!(said.starts_with("false") && said.contains(expected), "{said}");
    }
    assert_eq!(with_status(&site.check("--keys . --keys absent").1, "unmet"), ["key-backup"; 2]);
}

/// The settings of a group, and a directory for its manifests.
struct Site {
    folder: TempDir,
    secrets: [MemberSecrets; 4],
    people: [ApproverKey; 2],
    settings: Value,
}

impl Site {
    fn new() -> Self {
        let secrets = MEMBERS.map(|_| MemberSecrets::generate(Network::Simnet));
        let people = ["anna", "bo"].map(|name| {
            ApproverKey::from_secret(
                igra_config::ApproverScheme::Schnorr,
                &Secret::generate(Network::Simnet),
                name,
            )
            .unwrap()
        });
        let keys = ["anna", "bo"].iter().zip(&people);
        let keys = Vec::from_iter(
            keys.map(|(name, key)| json!({"name": name, "scheme": "schnorr", "publicKey": key.public_key()})),
        );
        let members = Vec::from_iter(MEMBERS.iter().zip(&secrets).map(|(name, secrets)| {
            let local = json!({
                "keySecretRef": {"name": name},
                "kaspaNode": {"endpoints": [format!("grpc://{name}.kaspa:16110")]},
                "vault": {"address": "https://vault", "ca": "PEM", "role": name, "key": name},
            });
            let (key, id) = (secrets.public_key().unwrap().to_string(), secrets.transport_id().to_string());
            json!({"name": name, "publicKey": key, "transportId": id, "local": local})
        }));
        let clients = json!([{"namespaceSelector": {"matchLabels": {"team": "pay"}}}]);
        let settings = json!({
            "group": {
                "network": "simnet", "threshold": 3, "members": members, "policyRef": {"name": "till"},
                "api": {"tokensSecretRef": {"name": "tokens"}, "tlsSecretRef": {"name": "tls"}},
                "networkPolicy": {"enabled": true, "apiFrom": clients, "metricsFrom": clients},
                "backup": {"to": "s3://backups/igra"}, "forwarder": null, "image": null, "depths": null,
            },
            "policy": {
                "volumes": [{"name": "day", "window": {"utcDay": true}, "limit": "1000", "scope": "group"}],
                "approvers": keys, "guardians": ["bo"], "administrators": ["bo"],
                "sources": [{"name": "desk", "api": {"approvers": ["anna"], "approvals": 1}}],
                "above": [{"amount": "50", "approvals": 2, "approvers": ["anna", "bo"]}],
            },
            "owners": {"threshold": 2, "delay": "24h", "keys": keys},
        });
        Self { folder: tempfile::tempdir().unwrap(), secrets, people, settings }
    }

    /// The members use the Kaspa nodes of the production sample.
    fn with_nodes(manifests: &str) -> Self {
        let sample = include_str!("../../manifests/samples/production/group.yaml");
        let (mut site, sample) = (Self::new(), serde_yaml::from_str::<Value>(sample).unwrap());
        let members = site.settings["group"]["members"].as_array_mut().unwrap();
        for (member, model) in members.iter_mut().zip(sample["spec"]["members"].as_array().unwrap()) {
            member["local"]["kaspaNode"] = model["local"]["kaspaNode"].clone();
        }
        fs::write(site.folder.path().join("kaspad.yaml"), manifests).unwrap();
        site
    }

    fn check(&self, flags: &str) -> (bool, Value) {
        self.write();
        self.run(flags)
    }

    fn run(&self, flags: &str) -> (bool, Value) {
        let done = self.igra(flags);
        let report = serde_json::from_slice(&done.stdout);
        (
            done.status.success(),
            report.unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&done.stderr))),
        )
    }

    fn igra(&self, flags: &str) -> Output {
        let mut igra = Command::new(env!("CARGO_BIN_EXE_igra"));
        igra.args("check --dir . --output json".split(' ')).args(flags.split_whitespace());
        igra.env_clear().current_dir(&self.folder).output().unwrap()
    }

    fn write(&self) {
        self.put("group.yaml", &json!(self.group()));
        self.put("policy.yaml", &self.policy());
    }

    fn put(&self, name: &str, resource: &Value) {
        fs::write(self.folder.path().join(name), serde_yaml::to_string(resource).unwrap()).unwrap();
    }

    fn group(&self) -> SignerGroup {
        SignerGroup::new("till", from_value(self.settings["group"].clone()).unwrap())
    }

    fn owners(&self) -> Owners {
        from_value(self.settings["owners"].clone()).unwrap()
    }

    fn policy(&self) -> Value {
        let (mut spec, group) = (self.settings["policy"].clone(), self.group().spec);
        let wallet = group_of(&group).unwrap();
        let nodes = igra_crds::convert::local_nodes(&group);
        let binding = Binding {
            group: wallet.id(),
            settings: SharedSettings::of(&wallet),
            owners: self.owners().hash(),
            serial: 1,
            nodes: nodes.map(|(key, nodes)| (key.to_owned(), nodes.iter().cloned().collect())).collect(),
        };
        let mut signed =
            SignedPolicy::new(binding, &rules_of(&from_value(spec.clone()).unwrap()).unwrap(), self.owners());
        for (name, key) in ["anna", "bo"].into_iter().zip(&self.people) {
            signed.add(name, &key.sign(&signed.hash().0)).unwrap();
        }
        spec["signed"] = signed.to_yaml().into();
        json!({"apiVersion": "igra.dev/v1alpha1", "kind": "GroupPolicy", "metadata": {"name": "till"}, "spec": spec})
    }

    fn wallet(&self) -> PublicWallet {
        let spec = self.group().spec;
        let entry = |member: &igra_crds::MemberSpec| Entry {
            name: member.name.clone(),
            network: Network::Simnet,
            public_key: member.public_key.clone(),
            transport_id: member.transport_id.clone(),
            addresses: Vec::new(),
            kaspawallet: None,
        };
        let address = group_of(&spec).unwrap().wallet().address().to_string();
        PublicWallet { address, threshold: spec.threshold, members: spec.members.iter().map(entry).collect() }
    }
}

fn with_status<'a>(report: &'a Value, status: &str) -> Vec<&'a str> {
    let items = report["items"].as_array().unwrap().iter().filter(|item| item["status"] == status);
    items.map(|item| item["id"].as_str().unwrap()).collect()
}
