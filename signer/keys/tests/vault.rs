//! Tests wrapped key files against a real Vault.

use std::{error::Error, fs, iter::successors, net::TcpListener};

use igra_config::{KeysConfig, VaultSettings};
use igra_group::{Digest, Network};
use igra_keys::{KeyError, MemberSecrets, SigningKey, Transit, TransportKey, is_wrapped};
use igra_test_kit::vault::Vault;
use serde_json::json;
use tempfile::TempDir;

const PIN: Digest = Digest([7; 32]);

#[tokio::test]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
async fn wrapped_keys_keep_their_pin_and_their_password() {
    let vault = Vault::start().unwrap();
    for password in [None, Some("secret")] {
        let alpha = Member::wrapped(&vault, "alpha", password).await;

        let key = SigningKey::load(&alpha.keys).unwrap();

        assert_eq!((key.public_key(), key.owners()), (alpha.secrets.public_key().unwrap(), Some(PIN)));
        assert_eq!(TransportKey::load(&alpha.keys).unwrap().id(), alpha.secrets.transport_id());
        assert!(is_wrapped(&fs::read(&alpha.keys.signing_key_file).unwrap()));
        assert!(matches!(SigningKey::read(&alpha.keys.signing_key_file), Err(KeyError::Wrapped(_))));
    }
}

#[tokio::test]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
async fn each_wrong_setting_is_named() {
    let (vault, other) = (Vault::start().unwrap(), Vault::start().unwrap());
    let mut alpha = Member::wrapped(&vault, "alpha", None).await;
    Member::wrapped(&vault, "beta", None).await;
    // The same server under another audience.
    let both_cas = [vault.ca(), other.ca()].concat();
    let wrapped = fs::read_to_string(&alpha.keys.signing_key_file).unwrap();
    let audience = alpha.keys.vault.as_ref().unwrap().audience();
    for (field, value, cause) in [
        ("role", "nobody", "could not be found"),
        ("role", "beta", "invalid subject"),
        ("key", "beta", "Vault refused to decrypt with the key beta (HTTP 403"),
        ("authMount", "none", "Vault refused the login"),
        ("ca", other.ca(), "Vault's certificate is not accepted"),
        ("ca", "-----BEGIN CERTIFICATE-----", "must be the text of a PEM certificate"),
        ("ca", &both_cas, "invalid audience"),
    ] {
        let mut settings = vault.settings("alpha");
        settings[field] = value.into();
        let settings: VaultSettings = serde_json::from_value(settings).unwrap();
        alpha.set_token(&vault.jwt("alpha", &settings.audience()).unwrap());
        fs::write(&alpha.keys.signing_key_file, wrapped.replace(&audience, &settings.audience())).unwrap();
        alpha.keys.vault = Some(settings);

        alpha.assert_refused(cause);
    }
}

#[tokio::test]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
async fn neither_token_nor_ciphertext_is_sent_to_another_server() {
    let (vault, other) = (Vault::start().unwrap(), TcpListener::bind("127.0.0.1:0").unwrap());
    let mut alpha = Member::wrapped(&vault, "alpha", None).await;
    let settings = alpha.keys.vault.as_mut().unwrap();
    let former = settings.audience();
    settings.address = format!("https://{}", other.local_addr().unwrap());
    let (audience, file) = (settings.audience(), &alpha.keys.signing_key_file);

    alpha.set_token(&vault.jwt("alpha", &audience).unwrap());
    alpha.assert_refused("wrapped for another Vault");

    fs::write(file, fs::read_to_string(file).unwrap().replace(&former, &audience)).unwrap();
    for token in [vault.jwt("alpha", &former).unwrap().as_str(), &alpha.secrets.signing().text()] {
        alpha.set_token(token);
        alpha.assert_refused("the token's audience is not igra:");
    }
    other.set_nonblocking(true).unwrap();
    assert!(other.accept().is_err());
}

#[tokio::test]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
async fn a_foreign_damaged_or_retired_ciphertext_is_refused() {
    let vault = Vault::start().unwrap();
    let alpha = Member::wrapped(&vault, "alpha", None).await;
    let beta = Member::wrapped(&vault, "beta", None).await;
    let [own, foreign] = [&alpha, &beta].map(|it| fs::read_to_string(&it.keys.signing_key_file).unwrap());
    for (text, cause) in [
        (foreign.as_str(), "message authentication failed"),
        (&own.replace("v1:", "v1:AAAA"), "message authentication failed"),
        (own.lines().next().unwrap(), "lacks its `audience` line"),
        (&own.replace("v1:", "v1:A"), "the ciphertext is malformed"),
    ] {
        fs::write(&alpha.keys.signing_key_file, text).unwrap();
        alpha.assert_refused(cause);
    }

    vault.post("transit/keys/beta/rotate", json!({})).unwrap();
    SigningKey::load(&beta.keys).unwrap();
    vault.post("transit/keys/beta/config", json!({"min_decryption_version": 2})).unwrap();
    beta.assert_refused("too old");
}

#[tokio::test]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
async fn without_vault_only_a_plain_key_loads() {
    let vault = Vault::start().unwrap();
    let alpha = Member::wrapped(&vault, "alpha", None).await;
    vault.seal().unwrap();
    alpha.assert_refused("Vault is sealed");
    drop(vault);
    alpha.assert_refused("could not reach Vault at https://127.0.0.1:");

    fs::write(&alpha.keys.signing_key_file, alpha.secrets.signing().text()).unwrap();

    assert_eq!(SigningKey::load(&alpha.keys).unwrap().owners(), Some(PIN));
}

#[tokio::test]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
async fn wrapping_needs_a_valid_token_and_an_existing_key() {
    let vault = Vault::start().unwrap();
    let transit = Transit::new(&serde_json::from_value(vault.settings("typo")).unwrap()).unwrap();
    for (token, cause) in [
        ("", "empty or malformed"),
        ("two\nlines", "empty or malformed"),
        ("hvs.expired", "your token is valid"),
        (&vault.encrypt_token().unwrap(), "check that the key exists"),
    ] {
        let error = transit.wrap(token, "text").await.unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
    }
}

/// A member with wrapped key files, and a role and a transit key of its name.
struct Member {
    secrets: MemberSecrets,
    keys: KeysConfig,
    folder: TempDir,
}

impl Member {
    async fn wrapped(vault: &Vault, name: &str, password: Option<&str>) -> Self {
        let (secrets, folder) =
            (MemberSecrets::generate(Network::Simnet).pinned(PIN), tempfile::tempdir().unwrap());
        let settings: VaultSettings = serde_json::from_value(vault.settings(name)).unwrap();
        vault.add_member(name, name, &settings.audience()).unwrap();
        let (transit, token) = (Transit::new(&settings).unwrap(), vault.encrypt_token().unwrap());
        let signing = transit.wrap(&token, &secrets.signing().text_with(password)).await.unwrap();
        let transport = transit.wrap(&token, &secrets.transport().text()).await.unwrap();
        let file = |name: &str, text: &str| {
            fs::write(folder.path().join(name), text).unwrap();
            folder.path().join(name)
        };
        let keys = KeysConfig {
            signing_key_file: file("signing.key", &signing),
            transport_key_file: file("transport.key", &transport),
            password_file: password.map(|password| file("password", password)),
            vault_token_file: Some(file("token", &vault.jwt(name, &settings.audience()).unwrap())),
            vault: Some(settings),
        };
        Self { secrets, keys, folder }
    }

    fn set_token(&self, text: &str) {
        fs::write(self.folder.path().join("token"), text).unwrap();
    }

    /// The error names the cause, and quotes no part of the token.
    fn assert_refused(&self, cause: &str) {
        let error = SigningKey::load(&self.keys).err().expect(cause);
        let causes = successors(Some(&error as &dyn Error), |&error| error.source());
        let text: String = causes.map(|error| format!("{error} {error:?}\n")).collect();
        assert!(matches!(error, KeyError::Unwrap { .. }) && text.contains(cause), "{cause}: {text}");
        let token = fs::read_to_string(self.folder.path().join("token")).unwrap();
        assert!(token.split('.').all(|part| !text.contains(&part[..16])), "{text}");
    }
}
