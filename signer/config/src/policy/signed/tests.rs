use ed25519_dalek::{Signer, SigningKey};
use igra_group::{Network, Sompi};

use super::*;
use crate::{AmountRule, ApiSource, ApproverScheme, GroupConfig, SourceRule};

const FILE: &str = "signed-policy.yaml";
const NAMES: [&str; 3] = ["anna", "bo", "cy"];

#[test]
fn a_policy_with_enough_signatures_reads_back_and_counts() {
    let read = parse(&signed_by(&["anna", "cy"]).to_yaml()).unwrap();

    assert_eq!(read.check_for(&group("a1"), owners(2).hash()), Ok(()));
    assert_eq!(
        (read.rules(FILE.as_ref()).unwrap(), read.signed_by()),
        (rules(), vec!["anna".into(), "cy".into()])
    );
}

#[test]
fn one_owner_does_not_count_twice() {
    let once = signed_by(&["anna", "anna"]);
    let mut twice = once.clone();
    twice.form.signatures.extend(once.form.signatures.clone());

    assert_eq!(
        once.check_for(&group("a1"), owners(2).hash()).unwrap_err().what,
        "2 owners must sign the policy, but only 1 signed"
    );
    assert!(parse(&twice.to_yaml()).unwrap_err().ends_with("key signatures: \"anna\" is listed twice"));
}

#[test]
fn a_change_of_the_text_or_of_the_owners_is_refused_with_its_cause() {
    let text = signed_by(&["anna", "bo"]).to_yaml();
    for (from, to, cause) in [
        ("maxSompi: 500", "maxSompi: 900", "anna did not sign this text: was it changed afterwards?"),
        ("quorum: 2", "quorum: 1", "anna did not sign this text: was it changed afterwards?"),
        ("serial: 7", "serial: 8", "anna did not sign this text: was it changed afterwards?"),
        ("threshold: 2", "threshold: 1", "these are not the owners that the signed text names"),
        ("owner: bo", "owner: cy", "cy did not sign this text: was it changed afterwards?"),
        ("owner: bo", "owner: eve", "\"eve\" is not an owner"),
    ] {
        assert!(text.contains(from), "{text}");
        let error = parse(&text.replace(from, to)).unwrap_err();
        assert!(error.ends_with(cause), "{error}");
    }
}

#[test]
fn a_signed_policy_is_valid_only_for_its_own_owners_group_and_settings() {
    let (signed, pin) = (signed_by(&["anna", "bo"]), owners(2).hash());
    let other_group = group_on(Network::Devnet, "a1");
    for (group, pin, key) in [
        (group("a1"), owners(1).hash(), "owners"),
        (other_group, pin, "text.group"),
        (group("b2"), pin, "text.settings"),
    ] {
        assert_eq!(signed.check_for(&group, pin).unwrap_err().key, key);
    }
}

#[test]
fn one_owner_is_enough_on_mainnet() {
    let group = group_on(Network::Mainnet, "a1");
    let mut signed = SignedPolicy::new(binding(&group, &owners(1)), &rules(), owners(1));
    sign(&mut signed, "anna");

    assert_eq!(signed.check_for(&group, owners(1).hash()), Ok(()));
}

#[test]
fn a_field_of_a_later_version_keeps_the_signatures_valid_and_the_rules_unread() {
    let mut later = signed_by(&[]);
    later.form.text.push_str("curfew: 22\n");
    ["anna", "bo"].into_iter().for_each(|owner| sign(&mut later, owner));

    let read = parse(&later.to_yaml()).unwrap();

    assert_eq!(read.check_for(&group("a1"), owners(2).hash()), Ok(()));
    assert!(read.rules(FILE.as_ref()).unwrap_err().to_string().contains("unknown field `curfew`"));
}

#[test]
fn owners_cannot_let_a_token_alone_pay() {
    let open = PolicyFile { sources: vec![SourceRule::new("desk", ApiSource::open())], ..rules() };
    let signed = SignedPolicy::new(binding(&group("a1"), &owners(2)), &open, owners(2));

    assert!(signed.rules(FILE.as_ref()).unwrap_err().to_string().contains("desk has trustIngress"));
}

#[test]
fn a_file_with_windows_line_ends_has_the_same_text() {
    let signed = signed_by(&["anna", "bo"]);
    assert_eq!(parse(&format!("\u{feff}{}", signed.to_yaml().replace('\n', "\r\n"))), Ok(signed));
}

#[test]
fn the_hash_of_owners_is_that_of_their_sorted_lines() {
    let mut reversed = owners(2);
    reversed.keys.reverse();
    let mut lines = Vec::from_iter(NAMES.map(|name| format!("{} ed25519 {name}\n", owner(name).public_key)));
    lines.sort();

    let expected = tagged_hash("igra.dev 2026 owners v1", format!("2\n{}", lines.concat()).as_bytes());
    assert_eq!([owners(2).hash().0, reversed.hash().0], [expected; 2]);
}

#[test]
fn owners_that_could_not_sign_or_would_count_twice_are_refused() {
    let twin = Approver { name: "bo".to_owned(), ..owner("anna") };
    let broken = Approver { name: "an\nna".to_owned(), ..owner("anna") };
    for (threshold, keys, key) in [
        (0, vec![owner("anna")], "threshold"),
        (2, vec![owner("anna")], "threshold"),
        (2, vec![owner("anna"), twin], "keys.publicKey"),
        (1, vec![broken], "keys.0.name"),
    ] {
        assert_eq!(Owners::new(threshold, keys).unwrap_err().key, key);
    }
}

#[test]
fn a_policy_beyond_the_limits_is_refused_as_a_file_and_still_opens_from_a_database() {
    let mut signed = signed_by(&[]);
    signed.form.text += &format!("#{}\n", "x".repeat(crate::limits::MAX_BYTES));
    sign(&mut signed, "anna");
    let text = signed.to_yaml();

    let stored = SignedPolicy::stored(FILE.as_ref(), &text).unwrap();

    assert!(parse(&text).unwrap_err().contains("more than 8 MiB"));
    assert_eq!((stored.hash(), stored.rules(FILE.as_ref()).unwrap()), (signed.hash(), rules()));
}

fn parse(text: &str) -> Result<SignedPolicy, String> {
    SignedPolicy::parse(FILE.as_ref(), text.as_bytes()).map_err(|error| error.to_string())
}

fn signed_by(names: &[&str]) -> SignedPolicy {
    let mut signed = SignedPolicy::new(binding(&group("a1"), &owners(2)), &rules(), owners(2));
    names.iter().for_each(|name| sign(&mut signed, name));
    signed
}

fn sign(signed: &mut SignedPolicy, name: &str) {
    signed.add(name, &key(name).sign(&signed.hash().0).to_bytes()).unwrap();
}

fn binding(group: &Group, owners: &Owners) -> Binding {
    let nodes = [(group.members()[0].key.to_string(), ["grpc://node:16510".to_owned()].into())].into();
    Binding {
        group: group.id(),
        settings: SharedSettings::of(group),
        owners: owners.hash(),
        serial: 7,
        nodes,
    }
}

fn rules() -> PolicyFile {
    PolicyFile {
        amount: AmountRule { min_sompi: None, max_sompi: Some(Sompi(500)) },
        ..PolicyFile::default()
    }
}

fn owners(threshold: u8) -> Owners {
    Owners::new(threshold, NAMES.map(owner).to_vec()).unwrap()
}

fn owner(name: &str) -> Approver {
    let public_key = hex::encode(key(name).verifying_key());
    Approver { name: name.to_owned(), scheme: ApproverScheme::Ed25519, public_key }
}

fn key(name: &str) -> SigningKey {
    SigningKey::from_bytes(&[name.as_bytes()[0]; 32])
}

fn group(transport: &str) -> Group {
    group_on(Network::Simnet, transport)
}

fn group_on(network: Network, transport: &str) -> Group {
    let keys = [
        "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798",
        "c6047f9441ed7d6d3045406e95c07cd85c778e4b8cef3ca7abac09b95c709ee5",
    ];
    let address = |port: u16| [format!("127.0.0.1:{port}").parse().unwrap()];
    GroupConfig::builder(network, 2)
        .member("alpha", keys[0], transport.repeat(32).parse().unwrap(), address(31120))
        .member("beta", keys[1], "c3".repeat(32).parse().unwrap(), address(31121))
        .build()
        .unwrap()
        .group()
        .unwrap()
}
