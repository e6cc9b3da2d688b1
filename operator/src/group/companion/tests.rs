//! Tests companions from their fields to their objects and conditions.

use std::collections::BTreeMap;

use igra_crds::{
    GroupPolicy, Reason, SignerGroup,
    role::{Role, S3_SECRET_KEYS},
};
use k8s_openapi::jiff::Timestamp;
use serde_json::{Value, json};

use super::{
    describe::describe,
    status::{CompanionObjects, verdict},
};
use crate::{
    SignerImages,
    group::{
        build::{self, Intent, Kind, TEMPLATE},
        health::Health,
        validate::{Problem, ValidGroup, validate},
    },
    samples,
};

#[test]
fn a_companion_gets_only_its_own_credentials_whichever_secret_an_editor_names() {
    for role in Role::all() {
        let pod = pod(role, |spec| {
            spec["api"]["tlsSecretRef"] = json!({"name": "tls"});
            spec["reserve"]["keySecretRef"] = json!({"name": "treasury-alpha"});
        });

        let own = format!("treasury--{role}");
        let files = each(&pod["volumes"])
            .map(|volume| &volume["secret"])
            .flat_map(|secret| each(&secret["items"]).map(|item| json!([secret["secretName"], item["key"]])));
        let variables = each(&pod["containers"][0]["env"]).filter(|it| it["value"].is_null());
        let mut expected = Vec::from_iter(variables.map(|it| [own.as_str(), it["name"].as_str().unwrap()]));
        expected.extend([[own.as_str(), "api.token"], ["tls", "tls.crt"], ["tls", "ca.crt"]]);
        if role == Role::Reserve {
            expected.extend([["treasury-alpha", "refill.key"], ["treasury-alpha", "refill.password"]]);
        }
        assert_eq!(Value::from_iter(files), json!(expected));
        for variable in each(&pod["containers"][0]["env"]).filter(|it| it["value"].is_null()) {
            let source = &variable["valueFrom"]["secretKeyRef"];
            assert_eq!((&source["name"], &source["key"]), (&json!(own), &variable["name"]));
        }
        assert!(has_arg(&pod, &format!("--allowed-by={own}")));
        assert_eq!(pod["automountServiceAccountToken"], false);
        assert!(has_arg(&pod, "--url=beta=https://treasury-beta-0.treasury-gossip:8080"));
    }
}

#[test]
fn a_backup_gets_the_settings_of_encrypted_buckets_and_of_other_token_services() {
    let pod = pod(Role::Backup, |_| {});
    let allowed = include_str!("../../../../charts/igra-operator/templates/admission-bounds.yaml");

    for key in ["AWS_SSE_KMS_KEY_ID", "AWS_ENDPOINT_URL_STS", "AWS_VIRTUAL_HOSTED_STYLE_REQUEST"] {
        assert!(each(&pod["containers"][0]["env"]).any(|it| it["valueFrom"]["secretKeyRef"]["key"] == key));
    }
    for key in S3_SECRET_KEYS {
        assert!(allowed.contains(&format!("{key:?}")), "the chart does not admit {key}");
    }
}

#[test]
fn kubectl_exec_enters_igras_container_also_behind_a_sidecar() {
    let members = build::first_objects(&valid(&group(|_| {})), &BTreeMap::new());
    let members = members.into_iter().filter(|it| it.kind == Kind::StatefulSet).map(|it| it.object);
    let sets = Vec::from_iter(members.chain(Role::all().map(|role| object(role, Kind::StatefulSet, |_| {}))));

    assert_eq!(sets.len(), 7);
    for pod in sets.iter().map(|set| &set["spec"]["template"]) {
        let default = &pod["metadata"]["annotations"]["kubectl.kubernetes.io/default-container"];
        assert_eq!(*default, pod["spec"]["containers"][0]["name"]);
    }
}

#[test]
fn a_setting_cannot_expand_to_a_credential() {
    let pod = pod(Role::Relayer, |spec| {
        spec["relayer"]["checkpoints"] = json!(["https://a.example/$$(ORIGIN_RPC)$(ORIGIN_RPC)"]);
        spec["relayer"]["s3"] = json!({"endpoint": "https://a.example/$(AWS_ACCESS_KEY_ID)"});
    });

    assert!(has_arg(&pod, "--checkpoints=https://a.example/$$$$(ORIGIN_RPC)$$(ORIGIN_RPC)"));
    let endpoint = each(&pod["containers"][0]["env"]).find(|it| it["name"] == "AWS_ENDPOINT_URL_S3");
    assert_eq!(endpoint.unwrap()["value"], "https://a.example/$$(AWS_ACCESS_KEY_ID)");
}

#[test]
fn a_member_with_a_companions_name_shares_no_object_with_it() {
    let rename = |spec: &mut Value| spec["members"][0]["name"] = json!("backup");

    for intent in build::first_objects(&valid(&group(rename)), &BTreeMap::new()) {
        assert_eq!(Role::of_object("treasury", &intent.name), None);
    }
    for intent in objects(Role::Backup, rename).unwrap() {
        assert_eq!(Role::of_object("treasury", &intent.name), Some(Role::Backup));
    }
}

#[test]
fn companions_change_nothing_of_the_members_but_who_may_call_them() {
    let with = group(|spec| spec["networkPolicy"] = json!({"apiFrom": []}));
    let without = samples::group(|group| group["spec"]["networkPolicy"] = json!({"apiFrom": []}));

    let [mut changed, before] = [with, without].map(|it| build::first_objects(&valid(&it), &BTreeMap::new()));
    changed.retain(|intent| !before.contains(intent));

    assert_eq!(changed.len(), 1);
    let allowed = &changed[0].object["spec"]["ingress"][1]["from"][0]["podSelector"]["matchLabels"];
    let labels = &object(Role::Backup, Kind::StatefulSet, |_| {})["spec"]["template"]["metadata"]["labels"];
    assert!(allowed.as_object().unwrap().iter().all(|(key, value)| labels[key] == *value));
}

#[test]
fn the_labels_of_the_pods_restart_a_companion_and_leave_its_selector_alone() {
    let plain = object(Role::Backup, Kind::StatefulSet, |_| {});

    let labelled =
        object(Role::Backup, Kind::StatefulSet, |spec| spec["pod"] = json!({"labels": {"team": "pay"}}));

    let [before, after] = [&plain, &labelled].map(|set| &set["spec"]["template"]["metadata"]);
    let mut expected = before["labels"].clone();
    expected["team"] = "pay".into();
    assert_eq!(after["labels"], expected);
    assert_ne!(after["annotations"][TEMPLATE], before["annotations"][TEMPLATE]);
    assert_eq!(labelled["spec"]["selector"], plain["spec"]["selector"]);
}

#[test]
fn a_mistake_makes_only_its_own_companion_invalid() {
    for (field, value) in [("source", json!("missing")), ("mailbox", json!("0x"))] {
        let mistake = |spec: &mut Value| spec["relayer"][field] = value.clone();

        assert_eq!(objects(Role::Relayer, mistake).unwrap_err()[0].field, format!("spec.relayer.{field}"));
        assert!(objects(Role::Backup, mistake).is_ok());
    }
}

#[test]
fn a_backup_that_is_too_rare_or_has_a_file_name_as_its_ca_is_invalid() {
    let problems = objects(Role::Backup, |spec| {
        spec["backup"]["every"] = json!("30h");
        spec["backup"]["s3"] = json!({"ca": "ca.pem"});
    });

    let fields = Vec::from_iter(problems.unwrap_err().into_iter().map(|problem| problem.field));
    assert_eq!(fields, ["spec.backup.every", "spec.backup.s3.ca"]);
}

#[test]
fn the_relayer_has_the_route_of_its_source_and_a_pvc_that_outlives_the_group() {
    assert!(has_arg(&pod(Role::Relayer, |_| {}), &format!("--tree-hook=0x{}", "22".repeat(20))));
    assert!(
        object(Role::Relayer, Kind::PersistentVolumeClaim, |_| {})["metadata"]["ownerReferences"].is_null()
    );
}

#[test]
fn the_refill_job_is_bound_to_its_groups_address_and_may_reach_its_node() {
    let own_node = |spec: &mut Value| spec["reserve"]["kaspaNode"] = json!({"endpoints": ["grpc://own:17"]});

    let (pod, policy) = (pod(Role::Reserve, own_node), object(Role::Reserve, Kind::NetworkPolicy, own_node));

    let address = valid(&group(own_node)).group.wallet().address().to_string();
    assert!(has_arg(&pod, &format!("--expect-address={address}")) && has_arg(&pod, "--node=grpc://own:17"));
    let tcp = each(&policy["spec"]["egress"][1]["ports"]).filter(|port| port["protocol"] == "TCP");
    assert_eq!(Vec::from_iter(tcp.map(|port| &port["port"])), [17, 53, 5353]);
}

#[test]
fn a_refill_job_that_cannot_reach_a_quorum_is_invalid() {
    let problems = objects(Role::Reserve, |spec| {
        spec["quorum"] = json!(3);
        spec["reserve"]["remoteUrls"] = json!(["https://other.example"]);
        for member in 1..3 {
            spec["members"][member]["local"] = Value::Null;
            spec["members"][member]["remote"] = json!({"addresses": [format!("other.example:700{member}")]});
        }
    });

    assert_eq!(problems.unwrap_err()[0].field, "spec.reserve.remoteUrls");
}

#[test]
fn a_backup_gets_changed_resources_without_a_restart() {
    let louder = |spec: &mut Value| spec["log"] = json!({"level": "debug"});

    let files = &object(Role::Backup, Kind::ConfigMap, louder)["data"];

    let text = |file: &str| files[file].as_str().unwrap();
    assert_eq!(serde_yaml::from_str::<SignerGroup>(text("group.yaml")).unwrap().spec, group(louder).spec);
    assert_eq!(serde_yaml::from_str::<GroupPolicy>(text("grouppolicy.yaml")).unwrap().spec, policy().spec);
    assert_eq!(
        object(Role::Backup, Kind::StatefulSet, louder),
        object(Role::Backup, Kind::StatefulSet, |_| {})
    );
}

#[test]
fn a_companion_may_connect_to_the_ports_of_its_settings() {
    let policy = object(Role::Backup, Kind::NetworkPolicy, |spec| {
        spec["backup"]["s3"] = json!({"endpoint": "https://minio:9000"});
        spec["backup"]["egressPorts"] = json!([80]);
    });

    let tcp = each(&policy["spec"]["egress"][1]["ports"]).filter(|port| port["protocol"] == "TCP");
    assert_eq!(Vec::from_iter(tcp.map(|port| &port["port"])), [80, 443, 9000, 53, 5353]);
}

#[test]
fn the_condition_is_true_only_for_a_current_pod_that_works() {
    let runs = json!({"running": {}});
    let no_secret = json!({"waiting": {"reason": "CreateContainerConfigError", "message": "no Secret"}});
    let backup = |fails, message: &str| {
        Health::with(igra_status::Finding::Uncoded {
            check: Some("backup".into()),
            fails,
            message: message.into(),
        })
    };
    for (hash, ready, state, health, reason, words) in [
        ("new", "True", &runs, None, Reason::Working, "ready"),
        ("old", "True", &runs, None, Reason::Starting, "replaced"),
        ("new", "False", &runs, Some(backup(false, "first run")), Reason::Starting, "first run"),
        ("new", "False", &runs, Some(backup(true, "no bucket")), Reason::Failing, "no bucket"),
        ("new", "False", &no_secret, None, Reason::Failing, "no Secret"),
    ] {
        let set =
            json!({"metadata": {}, "spec": {"template": {"metadata": {"annotations": {TEMPLATE: "new"}}}}});
        let pod = json!({
            "metadata": {"annotations": {TEMPLATE: hash}, "creationTimestamp": "1970-01-01T00:00:00Z"},
            "status": {
                "conditions": [{"type": "Ready", "status": ready}],
                "containerStatuses": [{"name": "companion", "state": state}],
            },
        });
        let seen = CompanionObjects {
            set: serde_json::from_value(set).unwrap(),
            pod: serde_json::from_value(pod).unwrap(),
            health,
        };

        let (status, found, message) = verdict(&seen, "secret", Timestamp::from_second(60).unwrap());

        assert_eq!((status, found), ((reason == Reason::Working).into(), reason));
        assert!(message.ends_with(words), "{message}");
    }
}

#[test]
fn a_pod_that_does_not_stop_is_a_failure() {
    let deleted = json!({"metadata": {"deletionTimestamp": "1970-01-01T00:00:00Z"}});
    let set = serde_json::from_value(json!({"metadata": {}})).unwrap();
    let seen = CompanionObjects { set, pod: serde_json::from_value(deleted).unwrap(), health: None };

    let reasons = [59, 60].map(|now| verdict(&seen, "secret", Timestamp::from_second(now).unwrap()).1);

    assert_eq!(reasons, [Reason::Starting, Reason::Failing]);
}

fn has_arg(pod: &Value, wanted: &str) -> bool {
    each(&pod["containers"][0]["args"]).any(|arg| arg == wanted)
}

fn each(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn pod(role: Role, change: impl FnOnce(&mut Value)) -> Value {
    object(role, Kind::StatefulSet, change)["spec"]["template"]["spec"].take()
}

fn object(role: Role, kind: Kind, change: impl FnOnce(&mut Value)) -> Value {
    objects(role, change).unwrap().into_iter().find(|intent| intent.kind == kind).unwrap().object
}

fn objects(role: Role, change: impl FnOnce(&mut Value)) -> Result<Vec<Intent>, Vec<Problem>> {
    let group = group(change);
    let valid = valid(&group);
    Ok(build::companion::objects(&valid, &describe(role, &group, &policy(), &valid).unwrap()?, false))
}

fn valid(group: &SignerGroup) -> ValidGroup {
    validate(group, Some(&policy()), &SignerImages::only("signer:1")).unwrap()
}

/// The sample group with all companions. `change` gets its `spec`.
fn group(change: impl FnOnce(&mut Value)) -> SignerGroup {
    samples::group(|group| {
        let spec = &mut group["spec"];
        spec["backup"] = json!({"to": "s3://bucket/igra"});
        spec["forwarder"] = json!({"accounts": 10});
        spec["reserve"] = json!({"keySecretRef": {"name": "refill"}});
        spec["relayer"] = json!({
            "source": "igra", "mailbox": "44".repeat(20), "fromBlock": 1, "checkpoints": ["https://a.example"],
        });
        change(spec);
    })
}

fn policy() -> GroupPolicy {
    let sample = include_str!("../../../../manifests/samples/policies/bridge.yaml");
    assert!(serde_yaml::from_str::<GroupPolicy>(sample).is_err(), "the user must choose firstNonce");
    let mut policy: GroupPolicy = serde_yaml::from_str(&sample.replace("FIRST_UNPAID_NONCE", "0")).unwrap();
    policy.spec.restrictions.reserve = Some(samples::reserve::rule(&samples::group(|_| {})));
    policy
}
