//! Tests the deprecated forms of `igra-signer keygen`.

use std::process::Output;

use igra_keys::{MemberSecrets, Secret};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::frozen;

#[test]
fn without_a_network_the_keys_are_for_any_network_and_it_warns() {
    let (folder, done) = keygen("--output json");

    let entry: Value = serde_json::from_slice(&done.stdout).unwrap();
    let [signing, transport] =
        ["signing.key", "transport.key"].map(|file| Secret::read(&folder.path().join(file)).unwrap());
    assert!(signing.network().is_none() && signing.born().is_some());
    assert_eq!(entry["publicKey"], MemberSecrets::new(signing, transport).public_key().unwrap().to_string());
    assert!(String::from_utf8_lossy(&done.stderr).contains("without --network is deprecated"));
}

#[test]
fn a_secret_is_immutable_and_guarded_and_has_the_keys_of_the_printed_entry() {
    let (folder, done) =
        keygen("--network simnet --format secret --secret-name treasury-alpha --namespace 2024");

    let secret: Value = serde_yaml::from_slice(&done.stdout).unwrap();
    let entry = serde_yaml::from_slice::<Value>(&done.stderr).unwrap()["members"][0].clone();
    let annotations =
        json!({"igra.dev/public-key": entry["publicKey"], "igra.dev/transport-id": entry["transportId"]});
    assert_eq!(
        secret["metadata"],
        json!({"name": "treasury-alpha", "namespace": "2024", "annotations": annotations})
    );
    assert_eq!((&secret["kind"], &secret["immutable"]), (&json!("Secret"), &json!(true)));
    let key = |file: &str| Secret::parse(secret["stringData"][file].as_str().unwrap().as_bytes()).unwrap();
    let keys = MemberSecrets::new(key("signing.key"), key("transport.key"));
    assert_eq!(keys.signing().network(), Some(igra_group::Network::Simnet));
    assert_eq!(entry["publicKey"], keys.public_key().unwrap().to_string());
    assert_eq!(entry["transportId"], keys.transport_id().to_string());
    assert_eq!(folder.path().read_dir().unwrap().count(), 0);
}

#[test]
fn a_secret_with_json_has_nothing_but_the_entry_on_standard_error() {
    let (_, done) = keygen("--format secret --output json");

    assert_eq!(serde_yaml::from_slice::<Value>(&done.stdout).unwrap()["metadata"]["name"], "igra-alpha");
    assert_eq!(serde_json::from_slice::<Value>(&done.stderr).unwrap()["name"], "alpha");
}

#[test]
fn wrong_arguments_make_no_keys() {
    for (arguments, cause) in [
        ("--format secret --secret-name a\nb:", "--secret-name"),
        ("--format secret --namespace Pay", "--namespace"),
        ("--secret-name treasury-alpha", "--format"),
        ("--from-kaspawallet keys.json --path m/0/0/1", "--network"),
    ] {
        let (folder, done) = keygen(arguments);

        assert!(!done.status.success() && done.stdout.is_empty(), "{arguments}");
        assert!(String::from_utf8_lossy(&done.stderr).contains(cause), "{arguments}");
        assert_eq!(folder.path().read_dir().unwrap().count(), 0);
    }
}

fn keygen(arguments: &str) -> (TempDir, Output) {
    let (folder, mut command) = (tempfile::tempdir().unwrap(), frozen::program("igra-signer"));
    command.args(["keygen", "--member", "alpha"]).args(arguments.split(' ')).current_dir(folder.path());
    (folder, command.output().unwrap())
}
