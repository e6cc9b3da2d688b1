//! `igra access`: makes a person's tokens and approver key, and prints the card with which the group lets them in.

use std::{collections::BTreeMap, path::PathBuf};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_config::{Role, TokenEntry, TokenHash};
use serde::{Deserialize, Serialize};

use crate::{access::Access, group_file, progress::Progress, reach::Reach, request::Wallet};

pub const EXAMPLES: &str = "Examples:
  igra access --name bo > bo.yaml
  igra access --name bo --config treasury-group.yaml > bo.yaml
  igra access --admin | igra token add --admin -

Your tokens and your approver key are made in ~/.config/igra, unless they are there, and never leave this machine. The
printed card has no secret. Give it to the person who runs the group, for `igra token add`.";

#[derive(Args, Debug)]
pub struct NewCard {
    /// Your name in the group's records [default: the one that you gave last, or your login]
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
    /// Also make an administrator's token for each member of this cluster, for `cancel` and `resume` in a group without owners
    #[arg(long)]
    admin: bool,
    /// Encrypt your approver key. Each command that signs then asks for its passphrase
    #[arg(long)]
    encrypt: bool,
    /// The SignerGroup's manifest, if the group does not run yet. `igra init --owners` writes it
    #[arg(long, value_name = "FILE", conflicts_with_all = ["group", "namespace", "context"])]
    config: Option<PathBuf>,
    #[command(flatten)]
    reach: Reach,
}

/// The public side of a person's access.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Card {
    pub name: String,
    /// The wallet for which it was made.
    pub group_id: String,
    pub approver_key: String,
    api_token: TokenHash,
    halt_token: TokenHash,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub admin_tokens: BTreeMap<String, TokenHash>,
}

impl NewCard {
    pub async fn run(self) -> Result<()> {
        let (group, wallet) = match &self.config {
            Some(file) => {
                let (group, wallet) = group_file::resource(file)?;
                (group, Wallet { network: wallet.network(), group: wallet.id() })
            }
            None => {
                let (_, group) = self.reach.find().await?;
                let wallet = Wallet::of(&group)?;
                (group, wallet)
            }
        };
        let access = Access::to(&group, wallet.group)?;
        let name = match self.name {
            Some(name) => checked(name)?,
            None => access.name().unwrap_or_else(|| person(None)),
        };
        let local = group.spec.members.iter().filter(|member| self.admin && member.local.is_some());
        let administered = Vec::from_iter(local.map(|member| member.name.as_str()));
        access.make(wallet.network, &administered)?;
        access.keep_name(&name)?;
        let card = Card::of(name, wallet.group.to_string(), &access, &administered)?;
        if self.encrypt {
            access.encrypt_key()?;
        }
        let progress = Progress::new();
        progress.done(format!("your tokens and your key are in {}", access.folder.display()));
        progress.done(format!("your entry for the policy's `approvers`: {}", card.approver()));
        print!("{}", serde_yaml::to_string(&card)?);
        Ok(())
    }
}

impl Card {
    pub fn of(name: String, group_id: String, access: &Access, administered: &[&str]) -> Result<Self> {
        let admin =
            |member: &&str| Ok((member.to_string(), TokenHash::of(access.admin_token(member)?.as_bytes())));
        Ok(Self {
            name,
            group_id,
            approver_key: access.approver()?.context("the approver's key is gone")?.public_key(),
            api_token: TokenHash::of(access.token()?.as_bytes()),
            halt_token: TokenHash::of(access.halt_token()?.as_bytes()),
            admin_tokens: administered.iter().map(admin).collect::<Result<_>>()?,
        })
    }

    /// The entry for the policy's `approvers`.
    pub fn approver(&self) -> String {
        format!("{{name: {}, scheme: schnorr, publicKey: {}}}", self.name, self.approver_key)
    }

    /// The entries for the group's file of tokens.
    pub fn entries(&self) -> Vec<TokenEntry> {
        let entry = |name: &str, member: Option<&String>, hash: &TokenHash, roles: &[Role]| TokenEntry {
            name: name.to_owned(),
            member: member.cloned(),
            hash: *hash,
            roles: roles.to_vec(),
            in_clear: false,
        };
        let usual = [
            entry(&self.name, None, &self.api_token, &[Role::Submit, Role::Read]),
            entry(&halt_name(&self.name), None, &self.halt_token, &[Role::Halt]),
        ];
        let admin = self
            .admin_tokens
            .iter()
            .map(|(member, hash)| entry(&self.name, Some(member), hash, &[Role::Admin]));
        usual.into_iter().chain(admin).collect()
    }
}

/// The name of a person's token that can only halt.
pub fn halt_name(person: &str) -> String {
    format!("{person}-halt")
}

/// Refuses a name that would have to be changed, because its user would later type another one than the group has.
pub fn checked(name: String) -> Result<String> {
    ensure!(name == person(Some(&name)), "{name:?} is no name: a name has only small letters, digits and -");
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
