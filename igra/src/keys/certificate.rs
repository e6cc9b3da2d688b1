//! Creates a self-signed certificate for a group's API. Nothing would renew it, so it does not expire.

use anyhow::{Context, Result};
use igra_crds::SignerGroup;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt;
use serde_json::json;

use crate::{
    cluster::{Cluster, is_forbidden},
    connect::hosts,
    keys::member,
};

const SELF_SIGNED: &str = "igra.dev/self-signed";

/// Creates the group's TLS Secret if it is missing, and then returns its name.
pub async fn provide<'a>(cluster: &Cluster, group: &'a SignerGroup) -> Result<Option<&'a str>> {
    let Some(name) = group.spec.api.tls_secret_ref.as_ref().map(|secret| &secret.name) else {
        return Ok(None);
    };
    if annotated(cluster, name).await?.is_some() {
        return Ok(None);
    }
    let made = rcgen::generate_simple_self_signed(hosts::all(group, &cluster.namespace))?;
    let secret = json!({
        "metadata": {"name": name, "annotations": {SELF_SIGNED: "true"}},
        "type": "kubernetes.io/tls",
        "stringData": {"tls.crt": made.cert.pem(), "tls.key": made.signing_key.serialize_pem()},
    });
    member::create(cluster, &serde_json::from_value(secret)?).await?;
    Ok(Some(name))
}

/// Whether [`provide`] has created the group's certificate, as far as this person may know.
pub async fn is_self_signed(cluster: &Cluster, group: &SignerGroup) -> Result<bool> {
    let Some(secret) = &group.spec.api.tls_secret_ref else { return Ok(false) };
    match annotated(cluster, &secret.name).await {
        Err(error) if is_forbidden(&error) => Ok(false),
        found => Ok(found? == Some(true)),
    }
}

/// `None` if there is no such Secret.
async fn annotated(cluster: &Cluster, name: &str) -> Result<Option<bool>> {
    let found = cluster.api::<Secret>().get_metadata_opt(name).await;
    let found = found.with_context(|| format!("could not look up the Secret {name}"))?;
    Ok(found.map(|secret| secret.annotations().contains_key(SELF_SIGNED)))
}
