//! Creates a self-signed certificate for a group's API. Nothing would renew it, so it does not expire.

use anyhow::{Context, Result};
use igra_crds::SignerGroup;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt;
use serde_json::json;

use crate::{cluster::Cluster, connect::hosts, keys::member};

/// An annotation with the hash of the certificate, because it stays when somebody replaces that.
const SELF_SIGNED: &str = "igra.dev/self-signed";

/// Creates the group's TLS Secret if it is missing, and then returns its name.
pub async fn provide<'a>(cluster: &Cluster, group: &'a SignerGroup) -> Result<Option<&'a str>> {
    let Some(name) = group.spec.api.tls_secret_ref.as_ref().map(|secret| &secret.name) else {
        return Ok(None);
    };
    if cluster
        .api::<Secret>()
        .get_metadata_opt(name)
        .await
        .with_context(|| format!("could not look up the Secret {name}"))?
        .is_some()
    {
        return Ok(None);
    }
    let made = rcgen::generate_simple_self_signed(hosts::all(group, &cluster.namespace))?;
    let secret = json!({
        "metadata": {"name": name, "annotations": {SELF_SIGNED: blake3::hash(made.cert.pem().as_bytes()).to_string()}},
        "type": "kubernetes.io/tls",
        "stringData": {"tls.crt": made.cert.pem(), "tls.key": made.signing_key.serialize_pem()},
    });
    member::create(cluster, &serde_json::from_value(secret)?).await?;
    Ok(Some(name))
}

/// Whether [`provide`] has created the group's certificate, as far as this person may know.
pub async fn is_self_signed(cluster: &Cluster, group: &SignerGroup) -> Result<bool> {
    let Some(secret) = &group.spec.api.tls_secret_ref else { return Ok(false) };
    let found = match cluster.api::<Secret>().get_opt(&secret.name).await {
        Err(kube::Error::Api(status)) if status.is_forbidden() => None,
        found => found.with_context(|| format!("could not read the Secret {}", secret.name))?,
    };
    Ok(found.is_some_and(|found| {
        let certificate = found.data.as_ref().and_then(|files| files.get("tls.crt"));
        let hash = certificate.map(|certificate| blake3::hash(&certificate.0).to_string());
        hash.is_some() && found.annotations().get(SELF_SIGNED) == hash.as_ref()
    }))
}
