//! Rehearses a member's login to Vault, so that a wrong role or policy is found while the member still runs.

use anyhow::{Context, Result};
use clap::Args;
use igra_config::VaultSettings;
use igra_keys::Transit;
use k8s_openapi::api::core::v1::ServiceAccount;
use kube::api::PostParams;
use serde_json::{Value, json};

use crate::{cluster::Cluster, keys::vault};

#[derive(Args, Debug, Default)]
pub struct LoginCheck {
    /// Do not test the members' Vault login first, if you may not request their tokens or Vault admits only pods
    #[arg(long)]
    skip_login_check: bool,
}

impl LoginCheck {
    /// Decrypts a text that is no secret, with a token of this service account.
    pub(super) async fn run(&self, cluster: &Cluster, account: &str, settings: &VaultSettings) -> Result<()> {
        if self.skip_login_check {
            return Ok(());
        }
        let ciphertext = vault::wrap(settings, "login check").await?;
        let request = json!({
            "apiVersion": "authentication.k8s.io/v1",
            "kind": "TokenRequest",
            "spec": {"audiences": [settings.audience()], "expirationSeconds": 600},
        });
        let response: Value = (cluster.api::<ServiceAccount>())
            .create_subresource("token", account, &PostParams::default(), &request)
            .await
            .with_context(|| {
                format!("could not test the Vault login of {account} (--skip-login-check skips this)")
            })?;
        let token = response["status"]["token"].as_str().context("the API server returned no token")?;
        let decrypted = Transit::new(settings)?.unwrap(token, &ciphertext).await;
        decrypted.map(drop).with_context(|| {
            format!("{account} would not be able to unwrap its keys (`igra keys vault-setup` prints the role that it needs)")
        })
    }
}
