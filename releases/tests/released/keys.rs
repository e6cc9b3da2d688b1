//! Tests that the key files and backups of each release give the same keys today.

use igra_config::{Config, PolicyFile, SignedPolicy, VaultSettings};
use igra_keys::{Backup, Entry, MemberSecrets, Secret, SigningKey, read_password};
use igra_test_kit::vault::Vault;

use crate::frozen;

#[test]
fn plain_key_files_are_those_of_their_member() {
    for release in frozen::having("member") {
        let config = Config::load(release.join("member/config.yaml")).unwrap();
        let read = |file| Secret::read(file).unwrap();

        let keys =
            MemberSecrets::new(read(&config.keys.signing_key_file), read(&config.keys.transport_key_file));

        let entry = config.own_member().unwrap();
        assert_eq!(keys.public_key().unwrap().to_string(), entry.public_key, "{release:?}");
        assert_eq!(keys.transport_id(), entry.transport_id, "{release:?}");
    }
}

#[test]
fn an_encrypted_key_file_opens_with_its_password() {
    for release in frozen::having("keys") {
        let (file, password) = (release.join("keys/encrypted.key"), release.join("keys/password"));

        let secret = Secret::read_with(&file, Some(&read_password(&password).unwrap())).unwrap();

        let key = SigningKey::from_secret(&secret, "the frozen file").unwrap().public_key().to_string();
        assert_eq!(frozen::value(&release.join("keys/entry-encrypted.json"))["publicKey"], key);
        assert!(secret.born().is_some() && secret.network().is_some() && Secret::read(&file).is_err());
    }
}

#[test]
fn backups_have_the_keys_of_their_printed_entries() {
    for release in frozen::having("keys") {
        let password = read_password(&release.join("keys/password")).unwrap();
        for (name, passphrase) in [("plain", None), ("locked", Some(password.as_str()))] {
            let backup = Backup::read(&release.join(format!("keys/treasury-{name}.yaml"))).unwrap();

            let keys = backup.open(passphrase).unwrap();

            let entry = frozen::text(&release.join(format!("keys/entry-{name}.yaml")));
            let entry: Entry = serde_yaml::from_str(&entry).unwrap();
            assert_eq!(keys.public_key().unwrap().to_string(), entry.public_key);
            assert_eq!(keys.transport_id().to_string(), entry.transport_id);
            assert_eq!((backup.is_encrypted(), backup.member), (passphrase.is_some(), entry.name));
        }
    }
}

#[test]
fn a_pinned_key_accepts_the_policy_that_its_owners_signed() {
    for release in frozen::having("owners") {
        let config = Config::load(release.join("member/config.yaml")).unwrap();
        let file = release.join("owners/signed-policy.yaml");

        let (key, policy) = (
            SigningKey::read(&release.join("owners/signing.key")).unwrap(),
            SignedPolicy::load(&file).unwrap(),
        );

        assert_eq!(key.public_key().to_string(), config.own_member().unwrap().public_key);
        policy.check_for(&config.group().unwrap(), key.owners().unwrap()).unwrap();
        assert_eq!(policy.signed_by(), ["bo", "cy"]);
        assert_eq!(policy.rules(&file).unwrap(), PolicyFile::load(&config.policy_file).unwrap());
    }
}

#[test]
fn the_backup_of_a_wrapped_member_opens_without_vault_and_can_lose_its_mark() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("backup.yaml");
    std::fs::copy(frozen::today("releases/formats/0.2/wrapped-1/treasury-plain.yaml"), &file).unwrap();
    let mut backup = Backup::read(&file).unwrap();
    assert!(backup.wrapped && backup.open(None).is_ok());

    backup.set_wrapped(false, &file).unwrap();

    // Earlier releases refuse a field that they do not know.
    assert!(!frozen::text(&file).contains("wrapped:") && Backup::read(&file).unwrap().open(None).is_ok());
}

#[test]
fn a_key_backup_keeps_its_certificate_when_its_keys_are_replaced() {
    let (folder, passphrase) = (tempfile::tempdir().unwrap(), Some("correct horse battery staple"));
    let file = folder.path().join("backup.yaml");
    std::fs::copy(frozen::today("releases/formats/0.5/key-backup-certificate.yaml"), &file).unwrap();
    let backup = Backup::read(&file).unwrap();
    let secrets = backup.open(passphrase).unwrap();

    backup.replace_keys(&secrets, passphrase, &file).unwrap();

    let pem = Backup::read(&file).unwrap().certificate(passphrase).unwrap().unwrap();
    assert!(pem.contains("BEGIN CERTIFICATE") && pem.contains("BEGIN PRIVATE KEY"));
    assert!(!frozen::text(&file).contains("BEGIN"));
}

#[test]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
fn a_wrapped_key_file_unwraps_with_its_transit_key() {
    let (vault, files) = (Vault::start().unwrap(), frozen::today("releases/formats/0.2/wrapped-1"));
    let settings: VaultSettings = serde_json::from_value(vault.settings("alpha")).unwrap();
    vault.post("transit/restore/alpha", frozen::value(&files.join("transit-key.json"))).unwrap();
    vault.add_member("alpha", "alpha", &settings.audience()).unwrap();
    let token = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&token, vault.jwt("alpha", &settings.audience()).unwrap()).unwrap();
    let mut keys = Config::load(frozen::today("releases/0.1-third/member/config.yaml")).unwrap().keys;
    // Each test server has its own address and CA.
    let (file, zeros) = (tempfile::NamedTempFile::new().unwrap(), format!("igra:{:064}", 0));
    std::fs::write(&file, frozen::text(&files.join("signing.key")).replace(&zeros, &settings.audience()))
        .unwrap();
    keys.signing_key_file = file.path().to_owned();
    (keys.vault, keys.vault_token_file) = (Some(settings), Some(token.path().to_owned()));

    let key = SigningKey::load(&keys).unwrap();

    let plain = SigningKey::read(&frozen::today("releases/0.1-third/owners/signing.key")).unwrap();
    assert_eq!((key.public_key(), key.owners()), (plain.public_key(), plain.owners()));
}
