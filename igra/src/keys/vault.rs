//! Decides whether a member's keys are wrapped by Vault, and wraps them.
//!
//! Wrapping sends the keys to Vault, so the settings come only from a local file. Anyone who can edit the SignerGroup
//! could otherwise name their own server.

use std::{
    env, fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, anyhow, ensure};
use clap::Args;
use igra_config::VaultSettings;
use igra_crds::{LocalMember, MemberSpec};
use igra_keys::Transit;
use serde_json::{Map, Value, json};
use zeroize::Zeroizing;

/// The default role and transit key. Kubernetes names have no underscore, so no two members get the same name.
const DEFAULT_NAME: &str = "igra_{namespace}_{group}_{member}";

/// The flags of every command that writes a member's Secret.
#[derive(Args, Debug, Default)]
pub struct Wrapping {
    /// Wrap the keys with the Vault that this file describes; see docs/guides/wrap-keys-with-vault.md
    #[arg(long, value_name = "FILE", value_parser = VaultFile::argument)]
    pub vault: Option<VaultFile>,
    /// Store the keys in the Secret unwrapped, although the member has used Vault so far
    #[arg(long, conflicts_with = "vault")]
    pub without_vault: bool,
}

/// The checked content of `vault.yaml`. Its role and key may have placeholders.
#[derive(Clone, Debug)]
pub struct VaultFile(Box<VaultSettings>);

#[derive(Clone, Copy)]
pub struct Names<'a> {
    pub namespace: &'a str,
    pub group: &'a str,
    pub member: &'a str,
}

impl Wrapping {
    /// The settings with which to wrap a member's keys, or `None` if they may be stored unwrapped.
    pub fn choose(&self, names: Names<'_>, uses_vault: bool) -> Result<Option<VaultSettings>> {
        self.check_is_decided(names.member, uses_vault)?;
        self.vault.as_ref().map(|file| file.settings(names)).transpose()
    }

    /// Fails if a member or a group would lose its wrapping because a flag was forgotten.
    pub fn check_is_decided(&self, name: &str, uses_vault: bool) -> Result<()> {
        ensure!(
            !uses_vault || self.vault.is_some() || self.without_vault,
            "{name} uses Vault: add --vault FILE to wrap the keys, or --without-vault to store them unwrapped"
        );
        Ok(())
    }

    pub fn check_serves(&self, members: usize) -> Result<()> {
        self.vault.iter().try_for_each(|file| file.check_serves(members))
    }
}

impl VaultFile {
    /// clap shows an error without its causes.
    pub fn argument(file: &str) -> Result<Self, String> {
        Self::read(file.as_ref()).map_err(|error| format!("{error:#}"))
    }

    pub fn settings(&self, Names { namespace, group, member }: Names<'_>) -> Result<VaultSettings> {
        let mut settings = (*self.0).clone();
        for name in [&mut settings.role, &mut settings.key] {
            *name =
                name.replace("{namespace}", namespace).replace("{group}", group).replace("{member}", member);
        }
        settings.check().map_err(|problem| anyhow!("`{}` {}", problem.key, problem.what))?;
        Ok(settings)
    }

    /// Members that shared a role or a transit key could unwrap each other's keys.
    pub fn check_serves(&self, members: usize) -> Result<()> {
        ensure!(
            members <= 1 || [&self.0.role, &self.0.key].iter().all(|name| name.contains("{member}")),
            "each member needs its own Vault role and transit key: in the file of --vault, use {{member}} in \
             `role` and `key`, or leave both out"
        );
        Ok(())
    }

    fn read(file: &Path) -> Result<Self> {
        // The parser's message would quote a key or token file that was passed by mistake.
        let mut fields: Map<String, Value> = serde_yaml::from_str(&text_of(file)?)
            .ok()
            .context("expected a YAML mapping with `address` and `caFile`")?;
        if let Some(name) = fields.remove("caFile") {
            let name: PathBuf = serde_json::from_value(name).context("`caFile`")?;
            let ca = text_of(&file.with_file_name(name))?;
            ensure!(fields.insert("ca".to_owned(), ca.into()).is_none(), "set only one of `ca` and `caFile`");
        }
        for name in ["role", "key"] {
            fields.entry(name).or_insert(DEFAULT_NAME.into());
        }
        let read = Self(serde_json::from_value(fields.into())?);
        read.settings(Names { namespace: "a", group: "a", member: "a" })?;
        Ok(read)
    }
}

/// Encrypts the text of a key file, with the person's own Vault token.
pub async fn wrap(settings: &VaultSettings, text: &str) -> Result<String> {
    Ok(Transit::new(settings)?.wrap(token()?.trim(), text).await?)
}

/// Identifies the server and the transit key, for an annotation of the Secret.
pub fn key_id(settings: &VaultSettings) -> String {
    format!("{}/{}", settings.audience(), settings.key)
}

/// Whether the member's `local.vault` means the same as these settings.
pub fn is_declared(local: &LocalMember, settings: Option<&VaultSettings>) -> bool {
    let meaning = |settings: &VaultSettings| (key_id(settings), settings.role.clone());
    declared(local).as_ref().map(meaning) == settings.map(meaning)
}

/// Fails if another member has this role or transit key. Rotating a shared key would lock that member out.
pub fn check_is_own(settings: &VaultSettings, member: &str, members: &[MemberSpec]) -> Result<()> {
    for other in members.iter().filter(|other| other.name != member) {
        let Some(theirs) = other.local.as_ref().and_then(declared) else { continue };
        ensure!(
            theirs.audience() != settings.audience()
                || theirs.key != settings.key && theirs.role != settings.role,
            "{member} needs its own Vault role and transit key, but would share one with {}: use {{member}} in \
             `role` and `key`",
            other.name
        );
    }
    Ok(())
}

/// Only for comparisons: nothing is ever sent to an address from the cluster.
fn declared(local: &LocalMember) -> Option<VaultSettings> {
    serde_json::from_value(json!(local.vault)).ok()
}

/// Looks where the `vault` command does.
fn token() -> Result<Zeroizing<String>> {
    let saved = || fs::read_to_string(env::home_dir()?.join(".vault-token")).ok();
    let token = env::var("VAULT_TOKEN").ok().filter(|token| !token.is_empty()).or_else(saved);
    token.map(Zeroizing::new).context("there is no Vault token: run `vault login`, or set VAULT_TOKEN")
}

fn text_of(file: &Path) -> Result<String> {
    fs::read_to_string(file).with_context(|| format!("could not read {}", file.display()))
}

#[cfg(test)]
pub mod tests {
    use super::*;

    pub const ALPHA: Names<'_> = Names { namespace: "pay", group: "till", member: "alpha" };
    const SERVER: &str = "address: https://127.0.0.1:8200\ncaFile: ca.pem\n";

    #[test]
    fn each_member_gets_its_own_role_and_key() {
        let settings = file("key: keys-{member}").unwrap().settings(ALPHA).unwrap();

        assert_eq!([settings.role, settings.key], ["igra_pay_till_alpha", "keys-alpha"]);
        let fixed = file("key: shared").unwrap();
        assert!(fixed.check_serves(1).is_ok() && fixed.check_serves(2).is_err());
    }

    #[test]
    fn a_mistake_in_the_file_is_named() {
        for (line, named) in [
            ("rolle: a", "rolle"),
            ("key: a/../b", "`key`"),
            ("role: a{name}", "`role`"),
            ("ca: a", "only one"),
        ] {
            let error = file(line).unwrap_err().to_string();

            assert!(error.contains(named), "{error}");
        }
    }

    #[test]
    fn a_reformatted_certificate_is_the_same_declaration_and_another_role_is_not() {
        let mut settings = file("").unwrap().settings(ALPHA).unwrap();
        let local =
            serde_json::from_value(json!({"keySecretRef": {"name": "a"}, "vault": settings})).unwrap();

        settings.ca.push('\n');
        assert!(is_declared(&local, Some(&settings)));
        settings.role.push('2');
        assert!(!is_declared(&local, Some(&settings)) && !is_declared(&local, None));
    }

    #[test]
    fn members_that_are_wrapped_one_at_a_time_share_no_role_or_key() {
        let is_accepted = |more, member| {
            let file = file(more).unwrap();
            let local = json!({"keySecretRef": {"name": "a"}, "vault": file.settings(ALPHA).unwrap()});
            let alpha = json!({"name": "alpha", "publicKey": "", "transportId": "", "local": local});
            let settings = file.settings(Names { member, ..ALPHA }).unwrap();
            check_is_own(&settings, member, &[serde_json::from_value(alpha).unwrap()]).is_ok()
        };

        assert!(is_accepted("", "beta") && is_accepted("key: one", "alpha"));
        assert!(!is_accepted("key: one", "beta") && !is_accepted("role: one", "beta"));
    }

    pub fn file(more: &str) -> Result<VaultFile> {
        let folder = tempfile::tempdir()?;
        fs::write(
            folder.path().join("ca.pem"),
            "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n",
        )?;
        fs::write(folder.path().join("vault.yaml"), format!("{SERVER}{more}"))?;
        VaultFile::read(&folder.path().join("vault.yaml"))
    }
}
