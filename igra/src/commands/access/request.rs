//! `igra access request`: creates a person's tokens and approver key, and prints their access request.

use std::path::PathBuf;

use anyhow::Result;
use clap::Args;

use crate::{
    connect::GroupFlags,
    keys::{
        AccessRequest, Credentials,
        access_request::{checked, person},
    },
    payments::Wallet,
    policy::group_file,
    terminal::Progress,
};

pub const EXAMPLES: &str = "Examples:
  igra access request --name bo > bo.yaml
  igra access request --name bo --config treasury-group.yaml > bo.yaml
  igra access request --admin | igra access grant --admin -

The command creates your tokens and your approver key in ~/.config/igra, unless they already exist. The access request
that it prints contains no secrets, only the hashes of the tokens and your public key. Send it to the person who runs
the group, who passes it to `igra access grant`.";

#[derive(Args, Debug, Default, PartialEq)]
pub struct Request {
    /// Your name in the group's records [default: the name that you used last, or your login]
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
    /// Also create an admin token for each member in this cluster, for `cancel` and `resume` in a group without owners
    #[arg(long)]
    admin: bool,
    /// Encrypt your approver key, as a new one always is on mainnet. Each command that signs then asks for its passphrase
    #[arg(long)]
    encrypt: bool,
    /// The SignerGroup's manifest or a member's config.yaml, if the group is not running in a cluster
    #[arg(long, value_name = "FILE", conflicts_with_all = ["group", "namespace", "context"])]
    config: Option<PathBuf>,
}

impl Request {
    pub async fn run(self, reach: &GroupFlags) -> Result<()> {
        let (group, wallet) = match &self.config {
            Some(file) => {
                let (group, wallet) = group_file::as_resource(file)?;
                (group, Wallet { network: wallet.network(), group: wallet.id() })
            }
            None => {
                let (_, group) = reach.find().await?;
                let wallet = Wallet::of(&group)?;
                (group, wallet)
            }
        };
        let access = Credentials::to(&group, wallet.group)?;
        let name = match self.name {
            Some(name) => checked(name)?,
            None => access.name().unwrap_or_else(|| person(None)),
        };
        let local = group.spec.members.iter().filter(|member| self.admin && member.local.is_some());
        let administered = Vec::from_iter(local.map(|member| member.name.as_str()));
        access.make(wallet.network, &administered)?;
        access.keep_name(&name)?;
        let access_request = AccessRequest::of(name, wallet.group.to_string(), &access, &administered)?;
        if self.encrypt {
            access.encrypt_key()?;
        }
        let progress = Progress::new();
        progress.done(format!("your tokens and your key are in {}", access.folder.display()));
        progress.done(format!("your entry for the policy's `approvers`: {}", access_request.approver()));
        print!("{}", serde_yaml::to_string(&access_request)?);
        Ok(())
    }
}
