//! Creates a self-signed certificate for a group's API. Nothing would renew it, so it does not expire.

use anyhow::{Context, Result};
use igra_crds::SignerGroup;
use igra_keys::Backup;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt;
use rustls::{
    client::verify_server_name,
    pki_types::{CertificateDer, ServerName, pem::PemObject},
    server::ParsedCertificate,
};
use serde_json::json;
use zeroize::Zeroizing;

use crate::{
    cluster::Cluster,
    connect::hosts,
    keys::{KeyLocations, Passphrase, member},
};

/// An annotation with the hash of the certificate, because it stays when somebody replaces that.
const SELF_SIGNED: &str = "igra.dev/self-signed";
/// A key backup has the key after the certificate.
const END: &str = "-----END CERTIFICATE-----\n";

pub struct Certificate(Zeroizing<String>);

impl Certificate {
    /// The certificate in a key backup, if it lists all names that the group has in this namespace.
    pub fn saved_in(backup: &Backup, passphrase: &Passphrase, hosts: &[String]) -> Result<Option<Self>> {
        let passphrase = passphrase.for_existing(backup)?;
        let Some(pem) = backup.certificate(passphrase.as_deref().map(String::as_str))? else {
            return Ok(None);
        };
        let der = CertificateDer::from_pem_slice(pem.as_bytes())?;
        let parsed = ParsedCertificate::try_from(&der)?;
        let is_listed = |host: &String| {
            ServerName::try_from(host.as_str()).is_ok_and(|name| verify_server_name(&parsed, &name).is_ok())
        };
        Ok(hosts.iter().all(is_listed).then_some(Self(pem)))
    }

    pub async fn store(&self, cluster: &Cluster, name: &str) -> Result<()> {
        let (certificate, key) =
            self.0.split_at(self.0.find(END).context("the certificate is damaged")? + END.len());
        let secret = json!({
            "metadata": {"name": name, "annotations": {SELF_SIGNED: blake3::hash(certificate.as_bytes()).to_string()}},
            "type": "kubernetes.io/tls",
            "stringData": {"tls.crt": certificate, "tls.key": key},
        });
        member::create(cluster, &serde_json::from_value(secret)?).await
    }
}

/// The name of the group's TLS Secret, if that is missing.
pub async fn missing(cluster: &Cluster, group: &SignerGroup) -> Result<Option<String>> {
    let name = group.spec.api.tls_secret_ref.as_ref().map(|secret| secret.name.clone());
    Ok(cluster.missing_secrets(name).await?.pop())
}

/// Creates the group's TLS Secret if it is missing, and then returns its name.
pub async fn provide(cluster: &Cluster, group: &SignerGroup) -> Result<Option<String>> {
    let Some(name) = missing(cluster, group).await? else { return Ok(None) };
    let made = rcgen::generate_simple_self_signed(hosts::all(group, &cluster.namespace))?;
    let pem = Zeroizing::new(made.cert.pem() + &made.signing_key.serialize_pem());
    Certificate(pem).store(cluster, &name).await?;
    Ok(Some(name))
}

/// Adds the certificate that [`provide`] has created to the key backups that are here.
pub async fn back_up(group: &SignerGroup, places: &KeyLocations<'_>) -> Result<()> {
    let Some(secret) = self_signed(places.cluster, group).await? else { return Ok(()) };
    let files = secret.data.unwrap_or_default();
    let parts =
        ["tls.crt", "tls.key"].into_iter().filter_map(|name| str::from_utf8(&files.get(name)?.0).ok());
    let pem = Zeroizing::new(String::from_iter(parts));
    for file in group.spec.members.iter().map(|it| places.backup(&it.name)).filter(|file| file.exists()) {
        let backup = Backup::read(&file)?;
        let passphrase = places.passphrase.for_existing(&backup)?;
        backup.add_certificate(&pem, passphrase.as_deref().map(String::as_str), &file)?;
    }
    Ok(())
}

/// Whether [`provide`] has created the group's certificate, as far as this person may know.
pub async fn is_self_signed(cluster: &Cluster, group: &SignerGroup) -> Result<bool> {
    Ok(self_signed(cluster, group).await?.is_some())
}

async fn self_signed(cluster: &Cluster, group: &SignerGroup) -> Result<Option<Secret>> {
    let Some(secret) = &group.spec.api.tls_secret_ref else { return Ok(None) };
    let found = match cluster.api::<Secret>().get_opt(&secret.name).await {
        Err(kube::Error::Api(status)) if status.is_forbidden() => None,
        found => found.with_context(|| format!("could not read the Secret {}", secret.name))?,
    };
    Ok(found.filter(|found| {
        let certificate = found.data.as_ref().and_then(|files| files.get("tls.crt"));
        let hash = certificate.map(|certificate| blake3::hash(&certificate.0).to_string());
        hash.is_some() && found.annotations().get(SELF_SIGNED) == hash.as_ref()
    }))
}
