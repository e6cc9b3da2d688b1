//! Loads a starting signer's keys, and waits for as long as Vault does not unwrap them. Afterwards it tests that Vault
//! still accepts the login.

use std::{fs, path::Path, time::Duration};

use igra_config::KeysConfig;
use igra_status::{
    Finding,
    check::{KEYS, VAULT, VAULT_LOGIN},
};
use tokio::{task::spawn_blocking, time::sleep};
use zeroize::Zeroizing;

use crate::{
    error::RunError,
    health::Reports,
    keys::{KeyError, SigningKey, TransportKey},
    log::in_one_line,
    metrics::{ErrorKind, Metrics},
};

const FIRST_PAUSE: Duration = Duration::from_secs(1);
const LONGEST_PAUSE: Duration = Duration::from_secs(10);
const REHEARSE_EVERY: Duration = Duration::from_secs(60);

/// Loads the keys. Vault's refusal is retried like an outage, because a fix in Vault does not restart the signer.
pub(super) async fn load(
    keys: &KeysConfig,
    reports: &Reports,
    metrics: &Metrics,
) -> Result<(SigningKey, TransportKey), RunError> {
    let mut pause = FIRST_PAUSE;
    if keys.vault.is_some() {
        reports.set(Finding::WaitsForVault { cause: None });
    }
    loop {
        if keys.vault.is_some() {
            report_wrapping(keys, reports);
        }
        let keys = keys.clone();
        let attempt = spawn_blocking(move || load_once(&keys));
        let error = match attempt.await.map_err(|_| RunError::Ended("the key loader"))? {
            Err(error @ KeyError::Unwrap { .. }) => in_one_line(&error),
            loaded => {
                reports.remove(KEYS);
                return Ok(loaded?);
            }
        };
        tracing::warn!(error, "waiting for Vault");
        metrics.error(ErrorKind::Keys);
        reports.set(Finding::WaitsForVault { cause: Some(error) });
        sleep(pause).await;
        pause = LONGEST_PAUSE.min(pause * 2);
    }
}

/// Logs in to Vault periodically, so that a deleted role shows before the next restart. No key crosses the network.
pub(super) async fn check_vault_login(keys: KeysConfig, reports: Reports, metrics: Metrics) {
    let mut error: Option<String> = None;
    loop {
        metrics.process.vault_fails(error.is_some());
        match error {
            None => reports.pass(VAULT_LOGIN, "Vault accepts this member's login"),
            Some(cause) => {
                tracing::warn!(error = cause, "the signer could not start again");
                reports.set(Finding::VaultLoginFails { cause });
            }
        }
        sleep(REHEARSE_EVERY).await;
        error = igra_keys::test_vault_login(&keys).await.err().map(|error| in_one_line(&error));
    }
}

/// A member gets its Vault settings before its wrapped keys, so it also starts with keys that are not wrapped.
fn report_wrapping(keys: &KeysConfig, reports: &Reports) {
    match is_wrapped(&keys.signing_key_file) && is_wrapped(&keys.transport_key_file) {
        true => reports.pass(VAULT, "both key files are wrapped"),
        false => _ = reports.set(Finding::KeyNotWrapped),
    }
}

pub(super) fn is_wrapped(file: &Path) -> bool {
    fs::read(file).map(Zeroizing::new).is_ok_and(|text| igra_keys::is_wrapped(&text))
}

fn load_once(keys: &KeysConfig) -> Result<(SigningKey, TransportKey), KeyError> {
    Ok((SigningKey::load(keys)?, TransportKey::load(keys)?))
}
