//! Finds the certificates that an application must trust.

use std::{fs, path::Path};

use anyhow::{Context, Result, ensure};
use igra_config::text;
use rustls::{
    client::verify_server_name,
    pki_types::{CertificateDer, ServerName, pem::PemObject},
    server::ParsedCertificate,
};

use crate::keys::trusted_ca::Trusted;

pub fn read(file: &Path) -> Result<String> {
    let content = fs::read(file).with_context(|| format!("could not read {}", file.display()))?;
    let pem = text::certificates(&text::decode(&content));
    let is_pem = CertificateDer::from_pem_slice(pem.as_bytes()).is_ok();
    ensure!(is_pem, "{} has no certificate in PEM format", file.display());
    Ok(pem)
}

/// The certificate that verifies the members' one under these names.
pub fn authority_for(certificate: &str, ca: Option<String>, hosts: &[String]) -> Result<String> {
    let leaf = CertificateDer::from_pem_slice(certificate.as_bytes())?;
    let parsed = ParsedCertificate::try_from(&leaf)?;
    for host in hosts {
        let is_listed = verify_server_name(&parsed, &ServerName::try_from(host.as_str())?).is_ok();
        ensure!(is_listed, "add the name {host} to it, or pass the application's URLs with --url");
    }
    let is_self_signed =
        Trusted { ca: certificate.to_owned(), hosts: Vec::new() }.verify(certificate).is_ok();
    let ca = ca.or(is_self_signed.then(|| certificate.to_owned()));
    ca.context("it comes without its CA: pass that with --ca")
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, Issuer, KeyPair, generate_simple_self_signed};

    use super::*;

    #[test]
    fn a_private_key_beside_the_certificates_is_left_out() {
        let made = generate_simple_self_signed(["till".to_owned()]).unwrap();
        let (certificate, key) = (made.cert.pem(), made.signing_key.serialize_pem());

        let kept = text::certificates(&format!("{key}{certificate}{key}{certificate}{key}"));

        assert_eq!(kept, certificate.repeat(2));
    }

    #[test]
    fn the_trusted_ca_is_the_secrets_ca_or_a_self_signed_certificate_that_lists_every_host() {
        let hosts = ["alpha.till.svc".to_owned(), "beta.till.svc".to_owned()];
        let own = generate_simple_self_signed(hosts.clone()).unwrap().cert.pem();
        let issuer = Issuer::new(CertificateParams::default(), KeyPair::generate().unwrap());
        let issued =
            CertificateParams::new(hosts.clone()).unwrap().signed_by(&KeyPair::generate().unwrap(), &issuer);
        let issued = issued.unwrap().pem();
        let error = |certificate: &str, hosts: &[String]| {
            authority_for(certificate, None, hosts).unwrap_err().to_string()
        };

        assert_eq!(authority_for(&own, None, &hosts).unwrap(), own);
        assert_eq!(authority_for(&issued, Some("ca".to_owned()), &hosts).unwrap(), "ca");
        assert!(error(&issued, &hosts).contains("--ca"));
        assert!(error(&own, &["gamma.till.svc".to_owned()]).contains("add the name gamma.till.svc"));
    }
}
