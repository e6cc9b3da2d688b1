//! Starts the built program. Because this file exists, `cargo test` builds it for the scenarios of other packages too.

use std::{net::TcpListener, process::Command};

const NOWHERE: &str = "http://127.0.0.1:1";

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
        igra.args(["keys", "create", "--name", "anna", "--out", "anna.key"]).args(arguments.split(' '));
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

#[test]
fn a_backup_companion_keeps_to_the_location_and_retention_that_its_secret_allows() {
    let refused = |flags: &str, variables: &[(&str, &str)]| {
        // The address cannot be bound, which ends an allowed backup before it sends anything.
        let taken = TcpListener::bind("127.0.0.1:0").unwrap();
        let command = format!(
            "backup --config=none --policy=none --url=alpha={NOWHERE} --metrics={} {flags}",
            taken.local_addr().unwrap()
        );
        refused_settings(&command, "to=s3://ours/igra\nkeep=48 every=1h keep=few", variables)
    };
    let allowed = "--to=s3://ours/igra --every=60m";

    assert_eq!(refused(allowed, &[("AWS_ENDPOINT_URL", NOWHERE)]), "");
    assert_eq!(refused("--to=s3://ours/igra --keep=100 --every=2h", &[]), "");
    assert_eq!(
        refused("--to=s3://ours/igra2 --keep=47 --every=90s", &[]),
        "to=s3://ours/igra2 keep=47 every=1m30s"
    );
    assert_eq!(
        refused(allowed, &[("AWS_ENDPOINT_URL_S3", NOWHERE), ("AWS_ROLE_ARN", "arn:his")]),
        format!("endpoint={NOWHERE} roleArn=arn:his")
    );
}

#[test]
fn a_relayer_companion_keeps_to_the_depth_and_the_hosts_that_its_secret_allows() {
    let (mailbox, sender) = (format!("0x{}", "ab".repeat(20)), "22".repeat(32));
    // Without ORIGIN_RPC, an allowed relayer ends before it sends anything.
    let relay = format!(
        "relay --state=state --mailbox={mailbox} --tree-hook={mailbox} --sender={sender} --destination=7 --from-block=0 \
         --checkpoints={NOWHERE} --url=alpha={NOWHERE}"
    );
    let remote = format!("remoteUrls={NOWHERE}");
    for (flag, entry, expected) in [
        ("", "", ""),
        ("--depth=1000", "", "depth=1000"),
        ("--depth=9", "depth=10", "depth=9"),
        ("--depth=10", "depth=10", ""),
        ("--checkpoints=s3://his/north", "", "checkpoints=s3://his/north"),
        (&format!("--url={NOWHERE}"), &remote, ""),
        (&format!("--url={NOWHERE}/alpha=x"), &remote, &format!("{remote}/alpha=x")),
    ] {
        let allow = format!("mailbox=0x{} {entry}", "AB".repeat(20));
        assert_eq!(
            refused_settings(&format!("{relay} {flag}"), &allow, &[("AWS_ACCESS_KEY_ID", "id")]),
            expected
        );
    }
    assert_eq!(refused_settings(&relay, "", &[]), format!("mailbox={mailbox}"));
}

#[test]
fn a_companion_sends_its_token_to_no_url_that_its_secret_lacks() {
    for command in ["deposits forward --accounts=1", "reserve run --key=refill.key"] {
        let command = format!("{command} --config=group.yaml --node=grpc://127.0.0.1:1 --url={NOWHERE}");

        assert_eq!(refused_settings(&command, "", &[]), format!("remoteUrls={NOWHERE}"));
    }
}

/// Runs a companion that cannot start. The result is empty if the cause is not its Secret.
fn refused_settings(command: &str, allow: &str, variables: &[(&str, &str)]) -> String {
    let mut igra = Command::new(env!("CARGO_BIN_EXE_igra"));
    igra.args(command.split_whitespace()).arg("--allowed-by=ours");
    let done = igra.env_clear().env("ALLOW", allow).envs(variables.iter().copied()).output().unwrap();
    let said = String::from_utf8(done.stderr).unwrap();
    assert_eq!(done.status.code(), Some(1), "{said}");
    let rest = said.strip_prefix("error: the Secret ours does not allow `").unwrap_or_default();
    rest.split('`').next().unwrap().to_owned()
}
