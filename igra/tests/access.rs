//! Tests `igra access create` for members that run without Kubernetes, each on a host of its own.

use std::{fs, os::unix::fs::PermissionsExt, process::Command};

use igra_config::{Auth, Config, GroupConfig, TlsConfig};
use igra_group::Network;
use igra_keys::test_keys;
use serde_json::Value;
use tempfile::TempDir;

const NEW: &str = "create shop --role submit,read --out shop.json";
const ALPHA: &str = "--config alpha.yaml";

#[test]
fn without_a_cluster_the_error_names_the_flag() {
    let error = igra(&tempfile::tempdir().unwrap(), NEW).unwrap_err();

    assert!(error.contains("--config") && error.contains("config.yaml"), "{error}");
}

#[test]
fn one_members_file_gives_every_url_and_a_second_run_changes_nothing() {
    let folder = with_members(|_| ());

    let (entries, _) = igra(&folder, &format!("{NEW} {ALPHA}")).unwrap();
    let first = connection(&folder);
    write(&folder, "tokens.yaml", &format!("tokens:\n{}", entries.lines().nth(1).unwrap()));
    let (again, _) = igra(&folder, &format!("{NEW} --config beta.yaml")).unwrap();

    assert_eq!(urls(&first), ["alpha", "beta", "gamma"].map(|name| format!("http://{name}.test:8443")));
    assert_eq!((again, connection(&folder)), (entries, first));
    assert_eq!(fs::metadata(folder.path().join("shop.json")).unwrap().permissions().mode() & 0o077, 0);
}

#[test]
fn an_api_on_the_loopback_address_says_nothing_about_other_members() {
    let folder = with_members(|config| config.api.listen = "127.0.0.1:8443".parse().unwrap());

    let (_, shown) = igra(&folder, &format!("{NEW} {ALPHA} --url beta=http://proxy.test/beta")).unwrap();

    assert_eq!(urls(&connection(&folder)), ["http://127.0.0.1:8443", "http://proxy.test/beta"]);
    assert!(shown.contains("add --url gamma=URL"), "{shown}");
}

#[test]
fn each_members_own_certificate_is_trusted_and_a_missing_one_is_named() {
    let folder = with_members(|config| {
        let file = format!("{}.pem", config.member);
        config.api.tls = Some(TlsConfig { certificate_file: file.clone().into(), key_file: file.into() });
    });
    let certificates = ["alpha", "beta", "gamma"].map(|name| {
        let made = rcgen::generate_simple_self_signed([format!("{name}.test")]).unwrap();
        write(&folder, &format!("{name}.pem"), &(made.signing_key.serialize_pem() + &made.cert.pem()));
        made.cert.pem()
    });

    let (_, shown) = igra(&folder, &format!("{NEW} {ALPHA} --config beta.yaml")).unwrap();

    let ca = connection(&folder)["ca"].as_str().unwrap().to_owned();
    assert_eq!(certificates.map(|certificate| ca.contains(&certificate)), [true, true, false]);
    assert!(!ca.contains("PRIVATE") && shown.contains("no CA for https://gamma.test:8443,"), "{shown}");
}

#[test]
fn no_entry_is_printed_that_would_close_a_members_api() {
    let folder = with_members(|_| ());
    let (entry, _) = igra(&folder, &format!("create shop --role read --out reader.json {ALPHA}")).unwrap();
    write(&folder, "tokens.yaml", &format!("tokens:\n{entry}"));

    let same_name = igra(&folder, &format!("{NEW} {ALPHA}")).unwrap_err();
    let same_token =
        igra(&folder, &format!("create till --role read --out reader.json {ALPHA}")).unwrap_err();

    assert!(same_name.contains("shop already has another token"), "{same_name}");
    assert!(same_token.contains("has the token of shop"), "{same_token}");
    assert!(!folder.path().join("shop.json").exists());
}

/// Standard output and standard error, or only the second if the command fails. It finds no cluster.
fn igra(folder: &TempDir, arguments: &str) -> Result<(String, String), String> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_igra"));
    command.env("KUBECONFIG", folder.path().join("absent")).env_remove("KUBERNETES_SERVICE_HOST");
    let done = command.arg("access").args(arguments.split(' ')).current_dir(folder.path()).output().unwrap();
    let (printed, shown) = (String::from_utf8(done.stdout).unwrap(), String::from_utf8(done.stderr).unwrap());
    if done.status.success() { Ok((printed, shown)) } else { Err(shown) }
}

/// A folder with a policy, and with each member's configuration in `NAME.yaml`.
fn with_members(change: fn(&mut Config)) -> TempDir {
    let mut builder = GroupConfig::builder(Network::Simnet, 2);
    for member in test_keys::group().members() {
        let address = format!("{}.test:31120", member.name).parse().unwrap();
        builder = builder.member(member.name.clone(), member.key.to_string(), member.transport, [address]);
    }
    let (group, folder) = (builder.build().unwrap(), tempfile::tempdir().unwrap());
    for member in &group.members {
        let mut config = group.config(&member.name, "data", "keys", "grpc://127.0.0.1:16510");
        (config.api.auth, config.api.tokens_file) = (Auth::Tokens, Some("tokens.yaml".into()));
        config.api.listen = "0.0.0.0:8443".parse().unwrap();
        change(&mut config);
        write(&folder, &format!("{}.yaml", member.name), &config.to_yaml());
    }
    write(&folder, "policy.yaml", "sources: [{name: desk, api: {trustIngress: true}}]");
    folder
}

fn write(folder: &TempDir, file: &str, text: &str) {
    fs::write(folder.path().join(file), text).unwrap();
}

fn connection(folder: &TempDir) -> Value {
    fs::read_to_string(folder.path().join("shop.json")).unwrap().parse().unwrap()
}

fn urls(connection: &Value) -> Vec<String> {
    let members = connection["members"].as_array().unwrap();
    let mut urls = Vec::from_iter(members.iter().map(|member| member["url"].as_str().unwrap().to_owned()));
    urls.sort();
    urls
}
