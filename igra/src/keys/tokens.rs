//! Reads and changes the Secret with the hashes of a group's tokens.

use std::{collections::BTreeSet, path::Path};

use anyhow::{Context, Result, bail};
use igra_api::AcceptedToken;
use igra_config::{Role, TokenEntry, TokenHash, TokensFile, text::visible};
use igra_crds::{SignerGroup, TOKENS_FILE};
use k8s_openapi::{ByteString, api::core::v1::Secret};
use kube::{Api, ResourceExt, api::PostParams};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{
    cluster::Cluster,
    keys::{
        access_request::{AccessRequest, halt_name, token_entry},
        credentials::Credentials,
    },
    terminal::Progress,
};

/// The Secret as it was read, and its file with the changes since.
pub struct Tokens {
    api: Api<Secret>,
    secret: Secret,
    pub file: File,
}

/// Entries stay as they were written. A token that an older file has in clear must not turn into an administrator's.
#[derive(Serialize, Deserialize)]
pub struct File {
    tokens: Vec<serde_yaml::Value>,
}

impl Tokens {
    pub async fn read(cluster: &Cluster, group: &SignerGroup) -> Result<Self> {
        let name = &group.spec.api.tokens_secret_ref.as_ref().context(
            "the group's API does not require tokens. To require them, set spec.api.tokensSecretRef to a Secret",
        )?.name;
        let api: Api<Secret> = cluster.api();
        let secret = api.get_opt(name).await.with_context(|| format!("could not read the Secret {name}"))?;
        let secret = secret.with_context(|| {
            format!("the Secret {name} does not exist: see docs/runbook.md#a-secret-is-missing")
        })?;
        let content = secret.data.as_ref().and_then(|files| files.get(TOKENS_FILE));
        let content = content.with_context(|| format!("the Secret {name} has no {TOKENS_FILE}"))?;
        // This check comes first, because its errors never quote a token.
        TokensFile::parse(Path::new(TOKENS_FILE), &content.0)
            .with_context(|| format!("the Secret {name}"))?;
        let file = serde_yaml::from_str(&igra_config::text::decode(&content.0))?;
        Ok(Self { api, secret, file })
    }

    /// A new Secret with the hashes of its creator's tokens, and with those of the others that are valid beside them.
    pub fn first(
        name: &str,
        (person, access): (String, &Credentials),
        administered: &[&str],
        others: &[AcceptedToken],
    ) -> Result<Secret> {
        let hash = TokenHash::of(access.make_backup_token()?.as_bytes());
        let for_backups = token_entry(&backup_name(&person), hash, &[Role::Read]);
        let mut own = AccessRequest::for_tokens(person, access, administered)?.entries();
        own.push(for_backups);
        let mut file = File { tokens: own.iter().map(serde_yaml::to_value).collect::<Result<_, _>>()? };
        for other in others {
            file.tokens.push(serde_yaml::to_value(other)?);
            if file.entries().is_err() {
                file.tokens.pop();
                if !own.iter().any(|entry| entry.hash.to_string() == other.hash) {
                    let name = visible(&other.name);
                    Progress::new().warn(format!(
                        "the token {name} is not restored, because it is invalid or one of yours has its name: grant \
                         that access again"
                    ));
                }
            }
        }
        let text = serde_yaml::to_string(&file)?;
        Ok(serde_json::from_value(json!({"metadata": {"name": name}, "stringData": {TOKENS_FILE: text}}))?)
    }

    pub fn annotations(&mut self) -> &mut std::collections::BTreeMap<String, String> {
        self.secret.annotations_mut()
    }

    /// Fails if somebody else has changed the Secret meanwhile.
    pub async fn write(mut self) -> Result<()> {
        self.file.entries().context("the signers would reject the changed list of tokens")?;
        let (name, text) = (self.secret.name_any(), serde_yaml::to_string(&self.file)?);
        self.secret
            .data
            .get_or_insert_default()
            .insert(TOKENS_FILE.to_owned(), ByteString(text.into_bytes()));
        match self.api.replace(&name, &PostParams::default(), &self.secret).await {
            Err(kube::Error::Api(status)) if status.is_conflict() => {
                bail!("someone else changed the tokens at the same time: run this command again")
            }
            written => written.map(drop).with_context(|| format!("could not update the Secret {name}")),
        }
    }
}

impl File {
    pub fn entries(&self) -> Result<Vec<TokenEntry>> {
        Ok(TokensFile::parse(Path::new(TOKENS_FILE), serde_yaml::to_string(self)?.as_bytes())?.tokens)
    }

    /// An entry that is there already stays as it is.
    pub fn add(&mut self, entry: &TokenEntry) -> Result<()> {
        let (entries, name) = (self.entries()?, &entry.name);
        if let Some(known) = entries.iter().find(|known| known.hash == entry.hash) {
            if known == entry {
                return Ok(());
            }
            bail!(
                "this token is already registered under the name {0}: create the access request with `igra \
                 access request --name {0}`",
                known.name
            );
        }
        if entries.iter().any(|known| known.name == *name && known.member == entry.member) {
            bail!(
                "{name} already has another token: choose another name, or run `igra access revoke {name}` first"
            );
        }
        self.tokens.push(serde_yaml::to_value(entry)?);
        Ok(())
    }

    /// Removes a user's tokens, and returns their names. One with other roles than its name says is somebody else's.
    pub fn remove(&mut self, user: &str) -> Result<Vec<String>> {
        let extras: [(_, &[Role]); 3] = [
            (halt_name(user), &[Role::Halt]),
            (format!("{user}-page"), &[Role::Read]),
            (backup_name(user), &[Role::Read, Role::Backup]),
        ];
        let is_theirs = |entry: &TokenEntry| {
            entry.name == user
                || extras.iter().any(|(name, roles)| entry.name == *name && entry.roles == *roles)
        };
        let names =
            BTreeSet::from_iter(self.entries()?.into_iter().filter(is_theirs).map(|entry| entry.name));
        self.tokens.retain(|entry| !names.iter().any(|name| entry["name"] == name.as_str()));
        Ok(Vec::from_iter(names))
    }
}

fn backup_name(person: &str) -> String {
    format!("{person}{}", TokenEntry::BACKUP_SUFFIX)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(name: &str, token: &str) -> TokenEntry {
        let hash = TokenHash::of(token.as_bytes());
        TokenEntry { name: name.to_owned(), member: None, hash, roles: vec![Role::Read], in_clear: false }
    }

    #[test]
    fn an_entry_is_added_once_and_replaces_no_other() {
        let mut file = File { tokens: Vec::new() };
        file.add(&entry("bo", "one")).unwrap();

        file.add(&entry("bo", "one")).unwrap();
        let refusals = [entry("bo", "two"), entry("cy", "one")].map(|entry| file.add(&entry).unwrap_err());

        assert_eq!(file.entries().unwrap(), [entry("bo", "one")]);
        assert!(
            refusals[0].to_string().contains("access revoke bo")
                && refusals[1].to_string().contains("--name bo")
        );
    }

    #[test]
    fn a_program_with_a_similar_name_keeps_its_token() {
        let mut file = File { tokens: Vec::new() };
        let program = TokenEntry { roles: vec![Role::Submit], ..entry("shop-page", "four") };
        for entry in [entry("bo", "one"), entry("bo-page", "two"), entry("shop", "three"), program.clone()] {
            file.add(&entry).unwrap();
        }

        assert_eq!(file.remove("bo").unwrap(), ["bo", "bo-page"]);
        assert_eq!(file.remove("shop").unwrap(), ["shop"]);

        assert_eq!(file.entries().unwrap(), [program]);
    }

    #[test]
    fn a_token_in_clear_does_not_become_an_administrators_when_the_file_changes() {
        let old = "tokens: [{name: old, member: alpha, token: known-to-every-pod, roles: [admin]}]";
        let mut file: File = serde_yaml::from_str(old).unwrap();

        file.add(&entry("bo", "one")).unwrap();

        let old = &file.entries().unwrap()[0];
        assert!(old.in_clear && !old.roles.contains(&Role::Admin), "{old:?}");
    }
}
