//! A person's access request: the public key and the token hashes with which a group grants them access.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use igra_config::{Role, TokenEntry, TokenHash};
use serde::{Deserialize, Serialize};

use crate::keys::credentials::Credentials;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AccessRequest {
    pub name: String,
    pub group_id: String,
    pub approver_key: String,
    api_token: TokenHash,
    halt_token: TokenHash,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub admin_tokens: BTreeMap<String, TokenHash>,
}

impl AccessRequest {
    pub fn of(name: String, group_id: String, access: &Credentials, administered: &[&str]) -> Result<Self> {
        let approver_key = access.approver()?.context("the approver key is missing")?.public_key();
        Ok(Self { group_id, approver_key, ..Self::for_tokens(name, access, administered)? })
    }

    /// A request without a key, which needs no passphrase.
    pub fn for_tokens(name: String, access: &Credentials, administered: &[&str]) -> Result<Self> {
        let admin =
            |member: &&str| Ok((member.to_string(), TokenHash::of(access.admin_token(member)?.as_bytes())));
        Ok(Self {
            name,
            group_id: String::new(),
            approver_key: String::new(),
            api_token: TokenHash::of(access.token()?.as_bytes()),
            halt_token: TokenHash::of(access.halt_token()?.as_bytes()),
            admin_tokens: administered.iter().map(admin).collect::<Result<_>>()?,
        })
    }

    pub fn approver(&self) -> String {
        format!("{{name: {}, scheme: schnorr, publicKey: {}}}", self.name, self.approver_key)
    }

    pub fn entries(&self) -> Vec<TokenEntry> {
        let usual = [
            token_entry(&self.name, self.api_token, &[Role::Submit, Role::Read]),
            token_entry(&halt_name(&self.name), self.halt_token, &[Role::Halt]),
        ];
        let admin = self.admin_tokens.iter().map(|(member, hash)| TokenEntry {
            member: Some(member.clone()),
            ..token_entry(&self.name, *hash, &[Role::Admin])
        });
        usual.into_iter().chain(admin).collect()
    }
}

/// The entry of a token that all members accept.
pub fn token_entry(name: &str, hash: TokenHash, roles: &[Role]) -> TokenEntry {
    TokenEntry { name: name.to_owned(), member: None, hash, roles: roles.to_vec(), in_clear: false }
}

pub fn halt_name(person: &str) -> String {
    format!("{person}-halt")
}

/// Refuses a name that would have to be changed, because its user would later type another one than the group has.
pub fn checked(name: String) -> Result<String> {
    ensure!(
        name == person(Some(&name)),
        "{name:?} is not a valid name: use only lower-case letters, digits and -, with no - at the start or \
         the end"
    );
    Ok(name)
}

/// The given name, or the login, in the form that a policy allows.
pub fn person(given: Option<&str>) -> String {
    let name = given.map_or_else(|| std::env::var("USER").unwrap_or_default(), str::to_owned).to_lowercase();
    let name: String = name
        .chars()
        .filter(|letter| letter.is_ascii_lowercase() || letter.is_ascii_digit() || *letter == '-')
        .collect();
    let name = name.trim_matches('-');
    if name.is_empty() { "owner".to_owned() } else { name.to_owned() }
}
