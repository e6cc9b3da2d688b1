//! `igra-operator check`: tests an installation from inside, with the operator's own account. `helm test` runs it.

use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use igra_crds::{GroupPolicy, SignerGroup};
use k8s_openapi::api::coordination::v1::Lease;
use kube::{Api, Client, api::ListParams};

use crate::{
    Election,
    cluster::{
        cache::api,
        rights::{self, Right},
    },
    run::scopes,
};

/// A standby takes over within this many seconds.
const LEADER_SECONDS: u32 = 20;

pub(crate) async fn check(client: Client, namespaces: &[String], election: Option<Election>) -> Result<()> {
    let (one, hint) = (ListParams::default().limit(1), "are the CRDs installed?");
    for scope in scopes(namespaces) {
        let place = scope.unwrap_or("all namespaces");
        let missing = rights::missing(&client, scope).await?;
        ensure!(
            missing.is_empty(),
            "the operator lacks permissions in {place}. If that namespace was deleted, remove it from \
             watchNamespaces. Missing: {missing:?}"
        );
        for verb in ["get", "list", "watch"] {
            let may =
                rights::is_granted(&client, scope, Right { group: "", resource: "secrets", verb }).await?;
            ensure!(
                !may,
                "the operator may {verb} Secrets in {place}, so it can read the members' keys: remove the \
                 RoleBinding or ClusterRoleBinding that grants this"
            );
        }
        api::<SignerGroup>(&client, scope).list_metadata(&one).await.context(hint)?;
        api::<GroupPolicy>(&client, scope).list_metadata(&one).await.context(hint)?;
        println!("✓ {place}: the operator has the permissions that it needs, and cannot read Secrets");
    }
    if let Some(election) = election {
        println!("✓ the leader is {}", leader(client, &election).await?);
    }
    Ok(())
}

/// Waits until somebody renews the Lease.
async fn leader(client: Client, election: &Election) -> Result<String> {
    let api: Api<Lease> = Api::namespaced(client, &election.namespace);
    let first = api.get_opt(&election.lease).await?;
    for _ in 0..LEADER_SECONDS {
        tokio::time::sleep(Duration::from_secs(1)).await;
        let now = api.get_opt(&election.lease).await?;
        if now != first
            && let Some(holder) = now.and_then(|lease| lease.spec?.holder_identity)
        {
            return Ok(holder);
        }
    }
    bail!("no replica is renewing the Lease {}: check the logs of the operator's pods", election.lease)
}
