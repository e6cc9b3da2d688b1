//! Tests a paying group whose keys are wrapped by a real Vault.

use std::fs;

use igra_config::{Config, VaultSettings};
use igra_keys::Transit;
use igra_test_kit::vault::Vault;
use serde_json::json;

use crate::world::{Plan, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
async fn a_group_pays_while_it_is_wrapped_and_while_vault_is_sealed() {
    let (vault, mut world) = (Vault::start().unwrap(), World::start(Plan::default()).await);
    let mut paid = Vec::new();
    for member in 0..3 {
        let config = configure(&world, &vault, member);
        restart(&mut world, member).await;
        world.ready().await;
        assert_eq!(check(&world, member, "vault").await["status"], "warn");
        wrap(&vault, &config).await;
        restart(&mut world, member).await;
        paid.push(world.pay(&format!("beside-{member}"), (member + 1) % 3).await);
        world.ready().await;
        assert_eq!(check(&world, member, "vault").await["status"], "pass");
    }

    vault.seal().unwrap();
    world.paid_at("beside-2", 0).await;
    let export = format!(
        "igra-signer debug export-request {} --config alpha/config.yaml 2>&1",
        World::key("beside-2")
    );
    assert!(world.shell(&export).await.contains("unknown whether the key is pinned"));
    restart(&mut world, 0).await;
    waits(&world, "Vault is sealed").await;
    paid.push(world.pay("sealed", 1).await);
    // SIGTERM ends a signer that waits.
    restart(&mut world, 0).await;
    waits(&world, "Vault is sealed").await;

    vault.unseal().unwrap();
    world.ready().await;
    world.fleet.signers[1].stop().await.unwrap();
    paid.push(world.pay("unsealed", 0).await);
    world.paid_once(&paid).await;
    let peers = world.shell("igra-signer test peers --config beta/config.yaml 2>&1 || true").await;
    assert!(peers.contains("gamma") && !peers.contains("key file"), "{peers}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Vault; cargo xtask test --only long-tests"]
async fn a_refused_member_changes_nothing_and_starts_once_its_role_is_fixed() {
    let (vault, mut world) =
        (Vault::start().unwrap(), World::prepare(World::node().await, Plan::default()).await);
    let config = configure(&world, &vault, 0);
    wrap(&vault, &config).await;
    let wrapped = fs::read(&config.keys.signing_key_file).unwrap();
    let bind = |subject: &str| {
        vault.post("auth/jwt/role/alpha", json!({"role_type": "jwt", "bound_subject": subject})).unwrap()
    };
    bind("another");

    world.fleet.start_signers().unwrap();

    waits(&world, "Vault refused the login").await;
    assert!(!config.data_dir.join("store").exists());
    let alpha = &world.fleet.signers[0];
    let refusal = alpha.command(&["config", "validate"]).await.unwrap_err().to_string();
    assert!(refusal.contains("invalid subject"), "{refusal}");
    bind("alpha");
    world.ready().await;
    alpha.command(&["config", "validate"]).await.unwrap();
    let refusal = alpha.command(&["pin", &"07".repeat(32)]).await.unwrap_err().to_string();
    assert!(refusal.contains("igra policy pin"), "{refusal}");
    assert_eq!(fs::read(&config.keys.signing_key_file).unwrap(), wrapped);

    bind("another");
    let warns = async || {
        let login = check(&world, 0, "vault-login").await;
        if login["details"]["finding"]["code"] == "vault_login_fails" {
            Ok(())
        } else {
            Err(login.to_string())
        }
    };
    world.eventually(warns).await;
    assert!(alpha.api.is_ready().await);
    assert!(alpha.api.metrics().await.unwrap().contains("igra_vault_failing 1"));
    bind("alpha");

    let mut shown = fs::read_to_string(&alpha.log_file).unwrap();
    for setting in [
        "IGRA_POLICY_FILE=token",
        "IGRA_LOG_SETTINGS_FILE=token",
        "IGRA_API__AUTH=tokens IGRA_API__TOKENS_FILE=token",
        "IGRA_API__TLS__CERTIFICATE_FILE=token IGRA_API__TLS__KEY_FILE=token",
    ] {
        shown += &world
            .shell(&format!("! {setting} igra-signer config validate --config alpha/config.yaml 2>&1"))
            .await;
    }
    let token = fs::read_to_string(config.keys.vault_token_file.unwrap()).unwrap();
    assert!(token.split('.').all(|part| !shown.contains(part)), "{shown}");
    world.stop().await;
}

/// Gives a member a role, a token and Vault settings. Its key files stay plain.
fn configure(world: &World, vault: &Vault, member: usize) -> Config {
    let signer = &world.fleet.signers[member];
    let (name, token) = (&signer.name, signer.config_file.with_file_name("token"));
    let settings: VaultSettings = serde_json::from_value(vault.settings(name)).unwrap();
    vault.add_member(name, name, &settings.audience()).unwrap();
    fs::write(&token, vault.jwt(name, &settings.audience()).unwrap()).unwrap();
    signer
        .change_config(|config| {
            (config.keys.vault, config.keys.vault_token_file) = (Some(settings), Some(token))
        })
        .unwrap()
}

async fn wrap(vault: &Vault, Config { keys, .. }: &Config) {
    let (transit, token) =
        (Transit::new(keys.vault.as_ref().unwrap()).unwrap(), vault.encrypt_token().unwrap());
    for file in [&keys.signing_key_file, &keys.transport_key_file] {
        fs::write(file, transit.wrap(&token, &fs::read_to_string(file).unwrap()).await.unwrap()).unwrap();
    }
}

async fn restart(world: &mut World, member: usize) {
    assert!(world.fleet.signers[member].stop().await.unwrap().success());
    world.fleet.signers[member].start().unwrap();
}

/// Alpha names the cause, and is live but not ready.
async fn waits(world: &World, cause: &str) {
    let api = &world.fleet.signers[0].api;
    let named = async || {
        let health = api.health().await.map(|answer| answer.body).unwrap_or_default();
        let check = &health["checks"][0];
        if check["name"] == "keys" && check["message"].to_string().contains(cause) {
            Ok(())
        } else {
            Err(health.to_string())
        }
    };
    world.eventually(named).await;
    assert!(!api.is_ready().await);
    assert!(world.shell(&format!("curl -fsS http://{}/health/live", api.admin())).await.contains("alive"));
}

async fn check(world: &World, member: usize, name: &str) -> serde_json::Value {
    let health = world.fleet.signers[member].api.health().await.unwrap().body;
    health["checks"].as_array().unwrap().iter().find(|check| check["name"] == name).unwrap().clone()
}
