//! Remembers which CA each application's connection file has, so that `igra status` notices a certificate that the
//! application would refuse.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use igra_config::text;
use igra_crds::SignerGroup;
use igra_status::Finding;
use k8s_openapi::api::core::v1::Secret;
use rustls::{
    RootCertStore,
    client::{verify_server_cert_signed_by_trust_anchor, verify_server_name},
    pki_types::{CertificateDer, ServerName, UnixTime, pem::PemObject},
    server::ParsedCertificate,
};
use serde::{Deserialize, Serialize};

use crate::{cluster::Cluster, keys::Tokens};

/// An annotation of the Secret with the tokens.
const ANNOTATION: &str = "igra.dev/trusted-ca";

#[derive(Deserialize, Serialize)]
pub struct Trusted {
    pub ca: String,
    /// The names under which the application reaches the members directly, and not through a proxy.
    pub hosts: Vec<String>,
}

pub fn note(tokens: &mut Tokens, application: &str, trusted: Option<Trusted>) -> Result<()> {
    let mut all = by_application(tokens)?;
    all.remove(application);
    all.extend(trusted.filter(|it| !it.hosts.is_empty()).map(|it| (application.to_owned(), it)));
    tokens.annotations().insert(ANNOTATION.to_owned(), serde_json::to_string(&all)?);
    Ok(())
}

/// Fails if this person may not read the Secrets.
pub async fn finding(cluster: &Cluster, group: &SignerGroup) -> Result<Option<Finding>> {
    let Some(secret) = group.spec.api.tls_secret_ref.as_ref().map(|it| it.name.clone()) else {
        return Ok(None);
    };
    let applications = by_application(&mut Tokens::read(cluster, group).await?)?;
    let files = cluster.api::<Secret>().get(&secret).await?.data.unwrap_or_default();
    let chain = text::decode(&files.get("tls.crt").context("the Secret has no certificate")?.0);
    let cause =
        applications.iter().find_map(|(name, it)| Some(format!("{name} {}", it.verify(&chain).err()?)));
    Ok(cause.map(|cause| Finding::CertificateUntrusted { secret, cause }))
}

/// Leaves out those whose token is revoked.
fn by_application(tokens: &mut Tokens) -> Result<BTreeMap<String, Trusted>> {
    let (entries, stored) = (tokens.file.entries()?, tokens.annotations().get(ANNOTATION));
    let mut all: BTreeMap<String, Trusted> =
        stored.and_then(|it| serde_json::from_str(it).ok()).unwrap_or_default();
    all.retain(|name, _| entries.iter().any(|entry| entry.name == *name));
    Ok(all)
}

impl Trusted {
    /// The error continues a sentence about the application.
    pub fn verify(&self, chain: &str) -> Result<()> {
        let chain = Vec::from_iter(CertificateDer::pem_slice_iter(chain.as_bytes()).flatten());
        let (leaf, intermediates) = chain.split_first().context("finds no certificate in it")?;
        let (leaf, mut roots) = (ParsedCertificate::try_from(leaf)?, RootCertStore::empty());
        for host in &self.hosts {
            verify_server_name(&leaf, &ServerName::try_from(host.as_str())?)
                .with_context(|| format!("needs the name {host} in it"))?;
        }
        roots.add_parsable_certificates(CertificateDer::pem_slice_iter(self.ca.as_bytes()).flatten());
        #[expect(deprecated, reason = "the tree has no other library for TLS")]
        let algorithms = rustls::crypto::ring::default_provider().signature_verification_algorithms.all;
        verify_server_cert_signed_by_trust_anchor(&leaf, &roots, intermediates, UnixTime::now(), algorithms)
            .context("cannot verify it with the CA in its connection file")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_for_another_name_or_from_another_ca_is_refused() {
        let certificate =
            |host: &str| rcgen::generate_simple_self_signed([host.to_owned()]).unwrap().cert.pem();
        let trusting = |ca: &str| Trusted { ca: ca.to_owned(), hosts: vec!["alpha".to_owned()] };
        let (first, renewed, misnamed) = (certificate("alpha"), certificate("alpha"), certificate("beta"));

        assert!(trusting(&first).verify(&first).is_ok());
        assert!(trusting(&first).verify(&renewed).is_err());
        assert!(trusting(&misnamed).verify(&misnamed).is_err());
        assert!(trusting(&(first + &renewed)).verify(&renewed).is_ok());
    }
}
