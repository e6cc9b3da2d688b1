//! Tests `igra policy sign` as owners use it: with files, and without a cluster.

use std::{fs, path::Path, process::Command};

use igra_config::{Binding, GroupConfig, SignedPolicy};
use igra_group::{Network, SOMPI_PER_KAS, Sompi};
use igra_keys::{ApproverKey, Secret};
use igra_scripts::reserve::Reserve;
use igra_tx::Script;
use serde_json::{Value, json};
use tempfile::TempDir;

const FIRST: &str = "policy.yaml --owners owners.yaml --config alpha.yaml";

#[test]
fn two_owners_sign_one_after_the_other_and_a_repeated_command_loses_nothing() {
    let folder = folder();
    assert_eq!(sign(&folder, FIRST, "anna").unwrap().0["lacks"], 1);
    let (second, shown) = sign(&folder, "signed-policy.yaml", "bo").unwrap();
    assert!(shown.contains("a payment is at most 5 KAS") && shown.contains("grpc://node:16510"), "{shown}");

    let (again, _) = sign(&folder, FIRST, "anna").unwrap();

    assert_eq!((&again["hash"], &again["lacks"]), (&second["hash"], &json!(0)));
    assert_eq!(again["signedBy"], json!(["bo", "anna"]));
}

#[test]
fn each_owner_is_told_what_a_change_loosens() {
    let folder = with_last_policy();
    write(&folder, "policy.yaml", "amount: {maxSompi: 700000000}");
    write(&folder, "alpha.yaml", &config("grpc://other:16510").replace(&"a1".repeat(32), &"b2".repeat(32)));

    let (first, _) = sign(&folder, "policy.yaml --old last.yaml --config alpha.yaml", "anna").unwrap();
    let (second, shown) = sign(&folder, "signed-policy.yaml --old last.yaml", "bo").unwrap();

    assert_eq!((&first["loosens"], first["loosens"].as_array().unwrap().len()), (&second["loosens"], 3));
    assert!(first["loosens"][1].as_str().unwrap().ends_with(&format!("transport id {}", "b2".repeat(32))));
    assert!(shown.contains(" dated 1970-01-01T00:00:01Z.\n"), "the old policy is not named: {shown}");
    assert!(shown.contains("It loosens:\n- the largest payment rises from 5 KAS to 7 KAS\n"), "{shown}");
    assert!(
        shown.contains("grpc://other:16510\nWarning: the policy removes")
            && shown.contains("all current Kaspa nodes"),
        "{shown}"
    );
}

#[test]
fn a_group_policy_collects_signatures_until_its_rules_change() {
    let folder = folder();
    write(&folder, "group.yaml", include_str!("../../manifests/samples/group.yaml"));
    write(
        &folder,
        "resource.yaml",
        &resource("amount: {max: '5'}, destinations: {allow: [], anyone: false}"),
    );
    sign(&folder, "resource.yaml --owners owners.yaml --config group.yaml", "anna").unwrap();
    let (first, shown) = sign(&folder, "resource.yaml", "bo").unwrap();
    let last = read(&folder, "resource.yaml");
    assert!(first["lacks"] == 0 && shown.matches("may trust the Kaspa node").count() == 3, "{shown}");
    assert!(last.contains("signed: |") && !last.contains("resourceVersion"), "{last}");
    write(&folder, "resource.yaml", &last.replace("max: '5'", "max: '7'"));
    let (changed, _) = sign(&folder, "resource.yaml --out copy.yaml", "bo").unwrap();
    assert_eq!(changed["loosens"], json!(["the largest payment rises from 5 KAS to 7 KAS"]));

    let (second, _) = sign(&folder, "resource.yaml --owners owners.yaml --config group.yaml", "bo").unwrap();

    assert_eq!((&second["signedBy"], second["hash"] == first["hash"]), (&json!(["bo"]), false));
}

#[test]
fn signing_the_production_sample_adds_the_signatures_and_changes_no_other_byte() {
    let folder = folder();
    write(&folder, "group.yaml", include_str!("../../manifests/samples/group.yaml"));
    let sample = include_str!("../../manifests/samples/production/policy.yaml");
    for (mark, ending) in [("", "\n"), ("\u{feff}", "\r\n")] {
        let unsigned = format!("{mark}{}", sample.replace('\n', ending));
        write(&folder, "resource.yaml", &unsigned);

        sign(&folder, "resource.yaml --owners owners.yaml --config group.yaml", "anna").unwrap();
        let once = read(&folder, "resource.yaml");
        assert_eq!(sign(&folder, "resource.yaml", "bo").unwrap().0["lacks"], 0);

        assert!(once.starts_with(&format!("{unsigned}  signed: |{ending}")), "{once}");
        assert_eq!(read(&folder, "resource.yaml").strip_prefix(&once).unwrap().matches(ending).count(), 2);
    }
}

#[test]
fn owners_are_warned_of_lines_that_hold_less_than_they_seem_to_or_that_need_a_removed_key() {
    let folder = folder();
    let mut owners: Value = serde_json::from_str(&read(&folder, "owners.yaml")).unwrap();
    owners["delay"] = "24h".into();
    write(&folder, "owners.yaml", &owners.to_string());
    let policy = |approvers: &[Value], above: Value| {
        let source = json!({"name": "desk", "api": {"approvers": ["anna"], "approvals": 1}});
        let policy =
            json!({"amount": {"maxSompi": 500_000_000}, "approvers": approvers, "sources": [source]});
        write(
            &folder,
            "policy.yaml",
            &format!("{}restrictions: {{above: {above}}}", serde_yaml::to_string(&policy).unwrap()),
        );
    };
    let people = owners["keys"].as_array().unwrap();
    policy(people, json!([{"amount": "1", "approvals": 2, "approvers": ["anna", "bo"]}]));
    assert!(!sign(&folder, &format!("{FIRST} --out last.yaml"), "anna").unwrap().1.contains("Warning"));
    write(&folder, "last.yaml", &dated(&folder, "last.yaml", 1).to_yaml());
    ["anna", "bo"].into_iter().for_each(|owner| drop(sign(&folder, "last.yaml", owner).unwrap()));
    policy(
        &people[..1],
        json!([{"amount": "1", "approvals": 1, "approvers": ["anna"]}, {"amount": "5", "wait": "1h"}]),
    );

    let (_, shown) = sign(&folder, "policy.yaml --old last.yaml", "anna").unwrap();

    for warning in [
        "until the timelock ends, a payment above 1 KAS needs 2 of anna, bo",
        "the approvers who sign a request of the source desk can satisfy the approval tier above 1 KAS",
        "no payment may be above 5 KAS",
    ] {
        assert!(shown.contains(&format!("Warning: {warning}")), "{shown}");
    }
}

#[test]
fn a_wrong_value_in_a_group_policy_is_named_by_its_field() {
    let folder = folder();
    for (spec, field) in [
        ("above: [{amount: 50, wait: 1h}]", "spec.above[0].amount"),
        ("above: [{amount: '50', wait: 1d}]", "spec.above[0].wait"),
        ("lifted: [abc]", "spec.lifted[0]"),
        ("amount: {max: 5}", "spec.amount.max"),
    ] {
        write(&folder, "resource.yaml", &resource(spec));
        let refusal = sign(&folder, "resource.yaml", "anna").unwrap_err();
        assert!(refusal.contains(field), "{refusal}");
    }
}

#[test]
fn a_mistake_is_named_and_changes_no_file() {
    let folder = with_last_policy();
    sign(&folder, "policy.yaml --old last.yaml", "anna").unwrap();
    let begun = read(&folder, "signed-policy.yaml");
    write(&folder, "altered.yaml", &begun.replace("500000000", "900000000"));
    write(&folder, "other.yaml", "amount: {maxSompi: 1}");
    write(&folder, "typo.yaml", "destinations: {deny: ['kaspasim:typo']}");
    write(&folder, "open.yaml", "sources: [{name: desk, api: {trustIngress: true}}]");
    write(&folder, "resource.yaml", &resource("amount: {maximum: '5'}"));
    write(&folder, "tabs.yaml", "apiVersion: igra.dev/v1alpha1\nkind: GroupPolicy\nspec:\n\tamount: {}\n");
    write(&folder, "future.yaml", &dated(&folder, "signed-policy.yaml", u64::MAX).to_yaml());
    for (arguments, who, cause) in [
        ("signed-policy.yaml", "eve", "eve.key is not the key of an owner: the owners are anna, bo"),
        ("altered.yaml", "bo", "anna did not sign this text"),
        ("other.yaml --old last.yaml", "bo", "signed-policy.yaml already contains a different policy"),
        ("other.yaml --out new.yaml", "bo", "the owners with --owners"),
        ("other.yaml --owners owners.yaml --out new.yaml", "bo", "each member's config.yaml with --config"),
        (
            "other.yaml --old signed-policy.yaml --out new.yaml",
            "bo",
            "does not have enough owners' signatures",
        ),
        ("typo.yaml --old last.yaml --out new.yaml", "bo", "the policy names \"kaspasim:typo\""),
        ("open.yaml --old last.yaml --out new.yaml", "bo", "desk has trustIngress"),
        ("resource.yaml --old last.yaml --out new.yaml", "bo", "spec.amount.maximum is not a field"),
        ("tabs.yaml", "bo", "indented with spaces"),
        ("future.yaml", "bo", "serial (its creation time) is in the future"),
        ("last.yaml --old last.yaml", "bo", "is not newer than the policy in --old"),
        ("anna.key --old last.yaml --out new.yaml", "bo", "is it the right one?"),
    ] {
        let error = sign(&folder, arguments, who).unwrap_err();
        assert!(error.contains(cause), "{arguments}: {error}");
    }
    assert_eq!(
        (read(&folder, "signed-policy.yaml"), folder.path().join("new.yaml").exists()),
        (begun, false)
    );
}

#[test]
fn a_name_in_the_policy_cannot_forge_a_line() {
    let folder = folder();
    write(
        &folder,
        "policy.yaml",
        "volumes: [{name: \"x\\nIt loosens nothing.\\e[2J\", window: {utcDay: true}, limitSompi: 1, scope: group}]",
    );

    let (_, shown) = sign(&folder, FIRST, "anna").unwrap();

    assert!(shown.contains("x\\nIt loosens nothing.\\u{1b}[2J: at most"), "{shown}");
}

/// Returns the result in JSON and what the owner was shown, or the error.
fn sign(folder: &TempDir, arguments: &str, who: &str) -> Result<(Value, String), String> {
    let mut igra = Command::new(env!("CARGO_BIN_EXE_igra"));
    igra.args(format!("policy sign {arguments} --key {who}.key --yes --output json").split(' '));
    let done = igra.current_dir(folder).env("KUBECONFIG", "none").output().unwrap();
    let shown = String::from_utf8(done.stderr).unwrap();
    if done.status.success() {
        Ok((serde_json::from_slice(&done.stdout).unwrap(), shown))
    } else {
        Err(shown)
    }
}

#[test]
fn owners_hear_when_nobody_could_resume_without_exec() {
    let folder = folder();
    let owners: Value = serde_json::from_str(&read(&folder, "owners.yaml")).unwrap();
    write(
        &folder,
        "owners.yaml",
        &json!({"threshold": 2, "delay": "1h", "keys": owners["keys"]}).to_string(),
    );
    let name = |names: &[&str]| {
        let policy = json!({"approvers": owners["keys"], "restrictions": {"administrators": names}});
        write(&folder, "policy.yaml", &policy.to_string());
    };
    name(&["anna"]);
    sign(&folder, &format!("{FIRST} --out last.yaml"), "anna").unwrap();
    write(&folder, "last.yaml", &dated(&folder, "last.yaml", 1).to_yaml());
    ["anna", "bo"].into_iter().for_each(|owner| drop(sign(&folder, "last.yaml", owner).unwrap()));

    for (names, warns) in [(&["anna", "bo"][..], false), (&["bo"], true), (&[], true)] {
        name(names);
        let arguments = format!("policy.yaml --old last.yaml --out {}.yaml", names.len());
        let (_, shown) = sign(&folder, &arguments, "anna").unwrap();
        assert_eq!(shown.contains("only a person who may exec"), warns, "{shown}");
    }
}

#[test]
fn a_replaced_reserve_becomes_a_former_one_and_no_signature_is_lost() {
    let folder = with_last_policy();
    let group = dated(&folder, "last.yaml", 1).binding().settings.address.clone();
    let frozen = Reserve::parse(include_bytes!("../../releases/formats/0.2/reserve-1.json")).unwrap();
    let [old, new] = [40, 50].map(|window_daa| {
        let mut parameters = frozen.parameters().clone();
        parameters.group = Script::of_address(Network::Simnet, &group).unwrap();
        parameters.window_daa = window_daa;
        Reserve::new(parameters).unwrap()
    });
    let marks = [1, 2, 5].map(|kas| Sompi(kas * SOMPI_PER_KAS));
    let block = |it: &Reserve| format!("reserve: {}", json!(igra_config::reserve::rule(it, marks).unwrap()));
    write(&folder, "policy.yaml", &format!("restrictions: {{{}}}", block(&old)));
    sign(&folder, &format!("{FIRST} --out old.yaml"), "anna").unwrap();
    write(&folder, "old.yaml", &dated(&folder, "old.yaml", 2).to_yaml());
    ["anna", "bo"].into_iter().for_each(|owner| drop(sign(&folder, "old.yaml", owner).unwrap()));
    write(&folder, "policy.yaml", &format!("restrictions: {{{}}}", block(&new)));
    write(&folder, "resource.yaml", &resource(&block(&new)));

    for (first, second) in [("policy.yaml", "signed-policy.yaml"), ("resource.yaml", "resource.yaml")] {
        sign(&folder, &format!("{first} --old old.yaml"), "anna").unwrap();
        let (report, shown) = sign(&folder, second, "bo").unwrap();

        assert_eq!(report["lacks"], 0);
        for address in [old.address(), old.cold_address()] {
            assert!(shown.contains(&format!("{address} is never paid")), "{shown}");
        }
    }
}

#[test]
fn a_new_recipient_keeps_comments_and_signatures_and_owners_see_only_the_change() {
    let folder = folder();
    write(&folder, "group.yaml", include_str!("../../manifests/samples/group.yaml"));
    write(&folder, "p.yaml", include_str!("../../manifests/samples/production/policy.yaml"));
    sign(&folder, "p.yaml --owners owners.yaml --config group.yaml", "anna").unwrap();
    let [landlord, other] = [1, 2].map(|byte| address("kaspasim", byte));
    let add = |arguments: &str| add_recipient(&folder, &format!("p.yaml {arguments}"));
    assert!(add(&landlord).unwrap_err().contains("would void the signature"));
    sign(&folder, "p.yaml", "bo").unwrap();
    let before = read(&folder, "p.yaml");

    for arguments in
        [format!("{landlord} --name landlord"), format!("{landlord} --name landlord"), other.clone()]
    {
        add(&arguments).unwrap();
    }

    let after = read(&folder, "p.yaml");
    assert!(before.lines().all(|line| after.contains(line.trim_end_matches(" []"))), "{after}");
    assert_eq!(after.matches(&landlord).count(), 2);
    assert!(add(&format!("{other} --name landlord")).unwrap_err().contains("already stands for"));
    for wrong in [address("kaspa", 1), landlord.replace("sim:q", "sim:p"), format!("{other} --name a:b")] {
        assert!(add(&wrong).is_err() && read(&folder, "p.yaml") == after, "{wrong}");
    }
    // A policy's serial counts in seconds.
    std::thread::sleep(std::time::Duration::from_secs(1));
    for owner in ["anna", "bo"] {
        let (_, shown) = sign(&folder, "p.yaml --old p.yaml.old", owner).unwrap();
        assert_eq!((shown.matches("added: ").count(), shown.matches("removed: ").count()), (3, 0), "{shown}");
        assert!(!shown.contains("transport id"), "{shown}");
    }
    assert!(sign(&folder, "p.yaml --old p.yaml.old --full", "bo").unwrap().1.contains("transport id"));

    // A change on top of an outdated copy could bring back what the owners have removed.
    write(&folder, "p.yaml", &before);
    add(&other).unwrap();
    std::thread::sleep(std::time::Duration::from_secs(1));
    let (_, shown) = sign(&folder, "p.yaml --old p.yaml.old", "bo").unwrap();
    assert!(shown.contains("newer than --old") && shown.contains("transport id"), "{shown}");
}

#[test]
fn a_recipient_fits_into_each_layout_of_a_policy() {
    let (folder, [known, new]) = (folder(), [1, 2].map(|byte| address("kaspasim", byte)));
    for text in [
        "amount: {maxSompi: 5} # why".to_owned(),
        "destinations:\r\n  allow: [] # why\r\n".to_owned(),
        format!(
            "\u{feff}destinations:\n    allow:\n        - {known} # why\n    names:\n        a: {known}\n"
        ),
        format!("destinations: {{allow: ['{known}'], names: {{a: '{known}'}}}} # why\n"),
        format!("# why\n{}", resource("destinations: {}").replace(", resourceVersion: '7'", "")),
    ] {
        write(&folder, "policy.yaml", &text);

        add_recipient(&folder, &format!("policy.yaml {new} --name shop")).unwrap();

        let after = read(&folder, "policy.yaml");
        assert!(after.matches(&new).count() == 2 && after.contains("# why"), "{after}");
    }
}

fn add_recipient(folder: &TempDir, arguments: &str) -> Result<(), String> {
    let mut igra = Command::new(env!("CARGO_BIN_EXE_igra"));
    let done = igra
        .args(["policy", "add-recipient"])
        .args(arguments.split(' '))
        .current_dir(folder)
        .output()
        .unwrap();
    if done.status.success() { Ok(()) } else { Err(String::from_utf8(done.stderr).unwrap()) }
}

fn address(prefix: &str, byte: u8) -> String {
    use kaspa_addresses::{Address, Version};
    Address::new(prefix.try_into().unwrap(), Version::PubKey, &[byte; 32]).to_string()
}

#[test]
fn an_old_policy_that_the_owner_has_not_signed_hides_nothing() {
    let folder = with_last_policy();
    write(
        &folder,
        "alone.yaml",
        &read(&folder, "owners.yaml").replace(r#""threshold":2"#, r#""threshold":1"#),
    );
    sign(&folder, &format!("{} --out forged.yaml", FIRST.replace("owners.yaml", "alone.yaml")), "anna")
        .unwrap();
    write(&folder, "forged.yaml", &dated(&folder, "forged.yaml", 1).to_yaml());
    sign(&folder, "forged.yaml", "anna").unwrap();

    for (old, is_whole) in [("forged", true), ("last", false)] {
        let arguments = format!("policy.yaml --old {old}.yaml --owners owners.yaml --out after-{old}.yaml");
        let (_, shown) = sign(&folder, &arguments, "bo").unwrap();

        assert_eq!(shown.contains("transport id"), is_whole, "{shown}");
        write(&folder, "bo.key.signed", read(&folder, "bo.key.signed").lines().next().unwrap());
    }
}

#[test]
fn a_policy_with_the_serial_of_a_signed_one_does_not_make_an_outdated_one_the_last() {
    let folder = with_last_policy();
    for (file, rules) in
        [("strict.yaml", "amount: {maxSompi: 100000000}"), ("loose.yaml", "amount: {maxSompi: 500000000}")]
    {
        write(&folder, "policy.yaml", rules);
        sign(&folder, &format!("policy.yaml --old last.yaml --out {file}"), "anna").unwrap();
        write(&folder, file, &dated(&folder, file, 2).to_yaml());

        let (_, shown) = sign(&folder, &format!("{file} --old last.yaml"), "bo").unwrap();

        assert_eq!(
            shown.contains("transport id") && shown.contains("newer than --old"),
            file == "loose.yaml",
            "{shown}"
        );
    }
}

/// A folder in which both owners signed `last.yaml` long ago.
fn with_last_policy() -> TempDir {
    let folder = folder();
    sign(&folder, &format!("{FIRST} --out last.yaml"), "anna").unwrap();
    write(&folder, "last.yaml", &dated(&folder, "last.yaml", 1).to_yaml());
    ["anna", "bo"].into_iter().for_each(|owner| drop(sign(&folder, "last.yaml", owner).unwrap()));
    folder
}

fn dated(folder: &TempDir, file: &str, serial: u64) -> SignedPolicy {
    let signed = SignedPolicy::load(&folder.path().join(file)).unwrap();
    let binding = Binding { serial, ..signed.binding().clone() };
    SignedPolicy::new(binding, &signed.rules(Path::new(file)).unwrap(), signed.owners().clone())
}

fn folder() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let owner = |name: &str, scheme: &str| {
        let file = folder.path().join(format!("{name}.key"));
        Secret::generate_for_any_network().write_new(&file).unwrap();
        let key = ApproverKey::read(serde_yaml::from_str(scheme).unwrap(), &file).ok().unwrap();
        json!({"name": name, "scheme": scheme, "publicKey": key.public_key()})
    };
    let [anna, bo, _] = [owner("anna", "schnorr"), owner("bo", "ed25519"), owner("eve", "schnorr")];
    write(&folder, "owners.yaml", &json!({"threshold": 2, "keys": [anna, bo]}).to_string());
    write(&folder, "policy.yaml", "amount: {maxSompi: 500000000}");
    write(&folder, "alpha.yaml", &config("grpc://node:16510"));
    folder
}

fn resource(spec: &str) -> String {
    format!(
        "{{apiVersion: igra.dev/v1alpha1, kind: GroupPolicy, metadata: {{name: p, resourceVersion: '7'}}, spec: {{{spec}}}}}"
    )
}

fn config(node: &str) -> String {
    let key = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798";
    let (transport, address) = ("a1".repeat(32).parse().unwrap(), "127.0.0.1:31120".parse().unwrap());
    let group =
        GroupConfig::builder(Network::Simnet, 1).member("alpha", key, transport, [address]).build().unwrap();
    group.config("alpha", "data", "keys", node).to_yaml()
}

fn write(folder: &TempDir, file: &str, text: &str) {
    fs::write(folder.path().join(file), text).unwrap();
}

fn read(folder: &TempDir, file: &str) -> String {
    fs::read_to_string(folder.path().join(file)).unwrap()
}
