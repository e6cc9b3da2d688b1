//! Tests the commands with an API that has TLS.

use std::{fs, path::Path, process::Command};

use igra_config::TlsConfig;
use serde_json::json;

use crate::running::{Group, Running, signer};

const P256: &str = "ec -pkeyopt ec_paramgen_curve:P-256";

#[test]
fn halt_all_accepts_the_groups_certificate_under_any_name_and_no_other() {
    let (folder, mut group) = (tempfile::tempdir().unwrap(), Group::new(None));
    group.tls = Some(pair(folder.path(), "shared", P256));
    let (alpha, beta) = (group.start("alpha"), group.start("beta"));
    group.tls = Some(pair(folder.path(), "stranger", P256));
    let gamma = group.start("gamma");
    let at = |member: &Running| format!("--at={}=https://{}", member.config.member, member.config.api.listen);

    let (_, report) = alpha.json(&["halt", "--all", "--reason", "anna: stop", &at(&beta), &at(&gamma)]);

    assert_eq!(report["halted"], json!(["alpha", "beta"]));
    assert!(report["notHalted"][0]["error"].as_str().unwrap().contains("TLS failed"), "{report}");
    assert_eq!(gamma.json(&["halt", "status"]).1["stopped"], false);
}

#[test]
fn config_validate_names_what_is_wrong_with_the_tls_files() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, group) = (folder.path(), Group::new(None));
    let mut config = group.start("alpha").config.clone();
    let (good, other) = (pair(folder, "good", "rsa:2048"), pair(folder, "other", P256));
    openssl(folder, "pkcs8 -topk8 -in good.key -passout pass:example -out pkcs8.key");
    openssl(folder, "rsa -in good.key -traditional -aes128 -passout pass:example -out pkcs1.key");
    openssl(folder, "x509 -in good.crt -key good.key -days 0 -out expired.crt");
    // Without extensions, the certificate is of version 1 in OpenSSL before 3.2.
    openssl(folder, "req -new -key good.key -subj /CN=old -out old.csr");
    openssl(folder, "x509 -req -in old.csr -key good.key -out old.crt");
    let is_version_1 = {
        let text =
            Command::new("openssl").args(["x509", "-text", "-in", "old.crt"]).current_dir(folder).output();
        String::from_utf8(text.unwrap().stdout).unwrap().contains("Version: 1")
    };
    let with_key = |key: &str| TlsConfig { key_file: folder.join(key), ..good.clone() };
    let with_certificate = |file: &str| TlsConfig { certificate_file: folder.join(file), ..good.clone() };
    fs::write(folder.join("policy.yaml"), "{}").unwrap();

    for (tls, words) in [
        (good.clone(), "valid: member alpha"),
        (pair(folder, "ed25519", "ed25519"), "valid: member alpha"),
        (pair(folder, "p521", "ec -pkeyopt ec_paramgen_curve:P-521"), "P-256 or P-384"),
        (pair(folder, "short", "rsa:1024"), "2048 to 4096 bits"),
        (with_key("pkcs8.key"), "has a password"),
        (with_key("pkcs1.key"), "has a password"),
        (with_key("good.crt"), "no private key"),
        (with_key("missing.key"), "missing.key"),
        (TlsConfig { key_file: other.key_file, ..good.clone() }, "do not match"),
        (with_certificate("good.key"), "no certificate"),
        (with_certificate("expired.crt"), "expired at"),
        (with_certificate("old.crt"), if is_version_1 { "version 3" } else { "valid: member alpha" }),
    ] {
        config.api.tls = Some(tls);
        fs::write(folder.join("config.yaml"), config.to_yaml()).unwrap();

        let done = signer(&["config", "validate", "--config"], Some(&folder.join("config.yaml")));

        let told = String::from_utf8([done.stdout, done.stderr].concat()).unwrap();
        assert!(
            told.contains(words) && done.status.success() == words.starts_with("valid"),
            "{words}: {told}"
        );
        // That is the default of `openssl req -x509`.
        assert!(config.api.tls != Some(good.clone()) || told.contains("marked as a CA"), "{told}");
    }

    for (names, is_nameless) in [("", true), (" -addext subjectAltName=DNS:treasury-api", false)] {
        let request =
            "req -x509 -key good.key -out good.crt -subj /CN=igra -addext basicConstraints=critical,CA:FALSE";
        openssl(folder, &format!("{request}{names}"));
        config.api.tls = Some(good.clone());
        fs::write(folder.join("config.yaml"), config.to_yaml()).unwrap();

        let done = signer(&["config", "validate", "--config"], Some(&folder.join("config.yaml")));

        let told = String::from_utf8([done.stdout, done.stderr].concat()).unwrap();
        assert_eq!(
            (done.status.success(), told.contains("no subjectAltName")),
            (true, is_nameless),
            "{told}"
        );
    }
}

fn pair(folder: &Path, name: &str, key: &str) -> TlsConfig {
    let request =
        format!("req -x509 -newkey {key} -nodes -keyout {name}.key -out {name}.crt -subj /CN={name}");
    openssl(folder, &format!("{request} -addext subjectAltName=DNS:treasury-api"));
    TlsConfig {
        certificate_file: folder.join(format!("{name}.crt")),
        key_file: folder.join(format!("{name}.key")),
    }
}

fn openssl(folder: &Path, arguments: &str) {
    let done = Command::new("openssl").args(arguments.split(' ')).current_dir(folder).output().unwrap();
    assert!(done.status.success(), "{arguments}: {done:?}");
}
