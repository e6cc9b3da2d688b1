//! `igra token new --out`: writes an application's connection file.

use std::{
    fs,
    io::Write,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use igra_config::{Role, TokenHash, text};
use igra_crds::{SignerGroup, convert::group_of};
use igra_keys::{ApproverKey, new_token};
use k8s_openapi::api::core::v1::Secret;
use rustls::{
    RootCertStore,
    client::{verify_server_cert_signed_by_trust_anchor, verify_server_name},
    pki_types::{CertificateDer, ServerName, UnixTime, pem::PemObject},
    server::ParsedCertificate,
};
use tempfile::NamedTempFile;
use zeroize::Zeroizing;

use crate::{
    cluster::Cluster,
    connect::{
        connection::{Approver, Connection, FORMAT, Member},
        hosts,
        urls::MemberUrl,
    },
    keys::{Tokens, card::token_entry},
    payments::rules::Rules,
    terminal::Progress,
};

#[derive(Args, Debug)]
pub struct Application {
    /// Write a connection file with the token, a key, the members' URLs and the group's public keys
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// The source in the policy under which the application requests payments [default: the only source]
    #[arg(long, value_name = "NAME", requires = "out")]
    source: Option<String>,
    /// The URL at which the application reaches a member; repeat for more [default: its pod's name in the cluster]
    #[arg(long, value_name = "MEMBER=URL", requires = "out")]
    url: Vec<MemberUrl>,
    /// The certificates of the CAs that the application trusts [default: that of the group's TLS Secret]
    #[arg(long, value_name = "FILE", requires = "out")]
    ca: Option<PathBuf>,
}

impl Application {
    /// An existing file keeps its key, and also its token unless that was revoked or lost.
    pub async fn write(
        &self,
        file: &Path,
        (name, roles): (&str, &[Role]),
        (cluster, group): (&Cluster, &SignerGroup),
        mut tokens: Tokens,
    ) -> Result<()> {
        let (wallet, progress) =
            (group_of(&group.spec).context("the SignerGroup is not valid")?, Progress::new());
        ensure!(
            !file.with_file_name("kustomization.yaml").exists(),
            "{} would put a token and a key into a directory that is meant for Git: choose another place",
            file.display()
        );
        let old = file.exists().then(|| Connection::read(file)).transpose()?;
        ensure!(
            old.iter()
                .all(|old| old.group_id == wallet.id() && old.approver.iter().all(|it| it.name == name)),
            "{} belongs to another group or application: choose another file",
            file.display()
        );
        let (token, approver, source) =
            old.map_or((None, None, None), |old| (Some(old.token), old.approver, old.source));
        let entry = |token: &str| token_entry(name, TokenHash::of(token.as_bytes()), roles);
        let known = tokens.file.entries()?;
        let token = token.filter(|token| known.contains(&entry(token)));
        if token.is_none() && approver.is_some() {
            progress.warn("the file keeps its key. If that may be stolen, remove the token, delete the file, and start again");
        }
        let (token, pays) = (token.unwrap_or_else(new_token), roles.contains(&Role::Submit));
        let new_key = || Approver { name: name.to_owned(), private_key: ApproverKey::generate_pem() };
        let source = match (&self.source, source) {
            (Some(asked), Some(kept)) if *asked != kept => {
                bail!(
                    "{} has the source {kept}, and under another source each of its ids could be paid again",
                    file.display()
                )
            }
            (_, Some(kept)) => Some(kept),
            (None, None) if pays => Some(only_source(cluster, group).await?),
            (asked, None) => asked.clone(),
        };
        let connection = Connection {
            file: file.to_owned(),
            format: FORMAT,
            network: wallet.network(),
            group_id: wallet.id(),
            address: wallet.wallet().address().to_string(),
            threshold: group.spec.threshold,
            quorum: wallet.quorum().get(),
            public_keys: wallet.wallet().keys().iter().map(ToString::to_string).collect(),
            dust_sompi: wallet.dust().0.to_string(),
            members: self.members(group, &progress)?,
            ca: self.authorities(cluster, group).await?.as_deref().map(only_certificates),
            approver: approver.or_else(|| pays.then(new_key)),
            source,
            token,
        };
        let failed = || format!("could not write {}", file.display());
        let mut unfinished = NamedTempFile::new_in(file.with_file_name(".")).with_context(failed)?;
        writeln!(unfinished, "{}", *Zeroizing::new(serde_json::to_string_pretty(&connection)?))
            .with_context(failed)?;
        tokens.file.add(&entry(&connection.token))?;
        tokens.write().await?;
        unfinished.persist(file).with_context(failed)?;
        progress.done(format!("{} has the credentials of {name} for {}", file.display(), connection.address));
        let urls = Vec::from_iter(connection.members.iter().map(|member| member.url.as_str()));
        progress.done(format!("its URLs are {}; --url sets others", urls.join(", ")));
        if let Some((key, source)) = connection.key()?.zip(connection.source) {
            progress.done(format!(
                "add this entry to the policy's `approvers`, and {name} to those of the source {source}:"
            ));
            println!("- {{name: {name}, scheme: ed25519, publicKey: \"{}\"}}", key.public_key());
        }
        Ok(())
    }

    fn members(&self, group: &SignerGroup, progress: &Progress) -> Result<Vec<Member>> {
        let (spec, mut members) = (&group.spec, Vec::new());
        for MemberUrl { name, as_given, .. } in &self.url {
            let is_member = spec.members.iter().any(|it| Some(&it.name) == name.as_ref());
            ensure!(is_member, "--url {as_given} must start with a member's name and =");
        }
        let scheme = if spec.api.tls_secret_ref.is_some() { "https" } else { "http" };
        for member in &spec.members {
            let name = member.name.clone();
            let given = self.url.iter().find_map(|it| it.as_given.strip_prefix(&format!("{name}=")));
            let in_cluster = format!("{scheme}://{}:{}", hosts::of_member(group, &name), spec.api.port);
            match given.map(str::to_owned).or(member.local.as_ref().map(|_| in_cluster)) {
                Some(url) => members.push(Member { name, url }),
                None => progress.warn(format!("{name} runs in another cluster: add --url {name}=URL")),
            }
        }
        Ok(members)
    }

    async fn authorities(&self, cluster: &Cluster, group: &SignerGroup) -> Result<Option<String>> {
        if let Some(file) = &self.ca {
            let content = fs::read(file).with_context(|| format!("could not read {}", file.display()))?;
            let is_pem = CertificateDer::from_pem_slice(text::decode(&content).as_bytes()).is_ok();
            ensure!(is_pem, "{} has no certificate in PEM format", file.display());
            return Ok(Some(text::decode(&content).to_string()));
        }
        let local = group.spec.members.iter().filter(|member| member.local.is_some());
        let by_default =
            local.filter(|member| self.url.iter().all(|it| it.name.as_ref() != Some(&member.name)));
        let hosts = Vec::from_iter(by_default.map(|member| hosts::of_member(group, &member.name)));
        // Other URLs may lead to a proxy with its own certificate.
        let Some(secret) = group.spec.api.tls_secret_ref.as_ref().filter(|_| !hosts.is_empty()) else {
            return Ok(None);
        };
        let name = &secret.name;
        let found = cluster.api::<Secret>().get(name).await;
        let found =
            found.with_context(|| format!("could not read the Secret {name}: pass its CA with --ca"))?;
        let files = found.data.unwrap_or_default();
        let text =
            |key: &str| files.get(key).map(|it| text::decode(&it.0).to_string()).filter(|it| !it.is_empty());
        authority_for(&text("tls.crt").unwrap_or_default(), text("ca.crt"), &hosts)
            .with_context(|| format!("the certificate in the Secret {name} would not work"))
            .map(Some)
    }
}

async fn only_source(cluster: &Cluster, group: &SignerGroup) -> Result<String> {
    let name = &group.spec.policy_ref.name;
    let policy = cluster.policies().get(name).await.context("could not read the policy: add --source")?;
    let rules = Rules::of_resource(name, &policy.spec);
    match Vec::from_iter(rules.sources())[..] {
        [(only, _)] => Ok(only.clone()),
        _ => bail!("the policy {name} does not have exactly one source for requests: add --source"),
    }
}

/// The certificate that verifies the members' one under these names.
fn authority_for(certificate: &str, ca: Option<String>, hosts: &[String]) -> Result<String> {
    let leaf = CertificateDer::from_pem_slice(certificate.as_bytes())?;
    let parsed = ParsedCertificate::try_from(&leaf)?;
    for host in hosts {
        let is_listed = verify_server_name(&parsed, &ServerName::try_from(host.as_str())?).is_ok();
        ensure!(is_listed, "add the name {host} to it, or pass the application's URLs with --url");
    }
    let mut itself = RootCertStore::empty();
    itself.add(leaf.clone())?;
    #[expect(deprecated, reason = "the tree has no other library for TLS")]
    let algorithms = rustls::crypto::ring::default_provider().signature_verification_algorithms.all;
    let is_self_signed =
        verify_server_cert_signed_by_trust_anchor(&parsed, &itself, &[], UnixTime::now(), algorithms).is_ok();
    let ca = ca.or(is_self_signed.then(|| certificate.to_owned()));
    ca.context("it comes without its CA: pass that with --ca")
}

/// A PEM file can have the private key beside the certificate, and an application must not get that.
fn only_certificates(pem: &str) -> String {
    let [begin, end] = ["-----BEGIN CERTIFICATE-----", "-----END CERTIFICATE-----"];
    let bodies = pem.split(begin).skip(1).filter_map(|rest| Some(rest.split_once(end)?.0));
    bodies.map(|body| format!("{begin}{body}{end}\n")).collect()
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, Issuer, KeyPair, generate_simple_self_signed};

    use super::*;

    #[test]
    fn a_private_key_beside_the_certificates_is_left_out() {
        let made = generate_simple_self_signed(["till".to_owned()]).unwrap();
        let (certificate, key) = (made.cert.pem(), made.signing_key.serialize_pem());

        let kept = only_certificates(&format!("{key}{certificate}{key}{certificate}{key}"));

        assert_eq!(kept, certificate.repeat(2));
    }

    #[test]
    fn the_authority_is_the_secrets_ca_or_a_self_signed_certificate_that_lists_every_host() {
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
