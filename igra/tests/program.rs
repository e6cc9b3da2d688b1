//! Starts the built program. Because this file exists, `cargo test` builds it for the scenarios of other packages too.

use std::process::Command;

#[test]
fn the_program_names_its_version() {
    let output = Command::new(env!("CARGO_BIN_EXE_igra")).arg("--version").output().unwrap();

    let text = String::from_utf8(output.stdout).unwrap();
    assert!(text.starts_with(concat!("igra ", env!("CARGO_PKG_VERSION"), " (")), "{text}");
}

#[test]
fn keygen_encrypts_a_key_and_never_replaces_it() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("passphrase"), "a long passphrase").unwrap();
    let keygen = |arguments: &str| {
        let mut igra = Command::new(env!("CARGO_BIN_EXE_igra"));
        igra.args(["keygen", "--name", "anna", "--out", "anna.key"]).args(arguments.split(' '));
        let done = igra.env("IGRA_KEY_PASSPHRASE_FILE", "passphrase").current_dir(&folder).output().unwrap();
        String::from_utf8(if done.status.success() { done.stdout } else { done.stderr }).unwrap()
    };
    assert!(keygen("--network mainnet --no-passphrase").contains("need a passphrase"));

    let entry = keygen("--network mainnet");

    assert!(entry.starts_with("- name: anna\n  scheme: schnorr\n  publicKey: "), "{entry}");
    assert!(igra_keys::Secret::read(&folder.path().join("anna.key")).is_err());
    assert_eq!(keygen("--network mainnet"), entry);
    assert!(keygen("--network simnet").contains("a key for another network"));
}
