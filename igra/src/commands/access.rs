//! `igra access`: requests, grants, lists and revokes access to a group's API.

mod application;
mod companion;
mod grant;
mod request;
mod revoke;

use anyhow::{Context, Result};
use clap::{Args, Subcommand, ValueEnum};
use igra_config::{Role, TokenEntry, TokenHash, text::table};
use igra_keys::new_token;
use serde_json::json;

use self::grant::DELAY;
use crate::{
    connect::GroupFlags,
    keys::{
        Tokens,
        access_request::{checked, token_entry},
    },
    terminal::{Output, Progress},
};

pub const EXAMPLES: &str = "Examples:
  igra access request --name bo > bo.yaml
  igra access grant bo.yaml --policy policy.yaml
  igra access create shop --role submit,read --out shop.json --policy policy.yaml
  igra access create shop --role submit,read --config config.yaml --out shop.json
  igra access companion backup --env-file s3.env
  igra access list
  igra access revoke bo --policy policy.yaml

The group stores only the hashes of tokens, in a Secret. Signers pick up a change within about a minute.

Without Kubernetes, `create --config` writes the connection file, and prints the entry for each member's tokens.yaml.";

#[derive(Args, Debug)]
pub struct Access {
    #[command(subcommand)]
    action: Action,
    #[command(flatten)]
    reach: GroupFlags,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Create your own tokens and approver key for an existing group, and print an access request.
    #[command(after_help = request::EXAMPLES)]
    Request(request::Request),
    /// Grant a person access, using the access request that they have sent you.
    Grant(grant::Grant),
    /// Create a token for an application, and print it or write a connection file. It cannot be shown again.
    Create {
        /// The name of the application, as it appears in logs and records
        name: String,
        /// The token's roles, separated by commas
        #[arg(long, value_enum, value_name = "ROLE", value_delimiter = ',', required = true)]
        role: Vec<MayDo>,
        #[command(flatten)]
        application: application::Application,
    },
    /// Create or update the Secret of a backup, relayer, forwarder or refill job that the SignerGroup declares.
    Companion(companion::Companion),
    /// List the tokens and their roles.
    List {
        #[arg(long, value_enum, default_value_t)]
        output: Output,
    },
    /// Revoke the tokens named NAME, and also NAME-halt, NAME-page and NAME-backup if they can do only that.
    Revoke(revoke::Revoke),
}

/// An administrator's tokens come by a card, because each member needs its own.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum MayDo {
    /// Request payments
    Submit,
    /// Read the group's state, payments and audit log
    Read,
    /// Halt any member
    Halt,
    /// Save backups, together with the role read. Members of 0.4 reject this role
    Backup,
}

impl Access {
    pub async fn run(self) -> Result<()> {
        self.action.run(&self.reach).await
    }
}

impl Action {
    async fn run(self, reach: &GroupFlags) -> Result<()> {
        if let Self::Create { name, role, application } = &self
            && let Some(file) = &application.out
            && !application.config.is_empty()
        {
            let roles = Vec::from_iter(role.iter().copied().map(Role::from));
            return application.write_from_config(file, (&checked(name.clone())?, &roles));
        }
        match self {
            Self::Request(request) => request.run(reach).await?,
            Self::Grant(grant) => grant.run(reach).await?,
            Self::Companion(companion) => {
                let (cluster, group) = reach.find().await?;
                companion.run(&cluster, &group).await?;
            }
            Self::Create { name, role, application } => {
                let found = reach.find().await;
                let (cluster, group) = found
                    .context("without --config and a member's config.yaml, the group must be in a cluster")?;
                let mut tokens = Tokens::read(&cluster, &group).await?;
                let name = checked(name)?;
                let roles = Vec::from_iter(role.into_iter().map(Role::from));
                if let Some(file) = &application.out {
                    return application.write(file, (&name, &roles), (&cluster, &group), tokens).await;
                }
                let token = new_token();
                tokens.file.add(&token_entry(&name, TokenHash::of(token.as_bytes()), &roles))?;
                tokens.write().await?;
                std::println!("{}", *token);
                Progress::new().done(format!("created a token for {name}; {DELAY}"));
            }
            Self::List { output } => {
                let (cluster, group) = reach.find().await?;
                list(&Tokens::read(&cluster, &group).await?.file.entries()?, output);
            }
            Self::Revoke(revoke) => revoke.run(reach).await?,
        }
        Ok(())
    }
}

fn list(entries: &[TokenEntry], output: Output) {
    if output == Output::Json {
        return println!("{}", json!({"tokens": entries}));
    }
    let row = |TokenEntry { name, member, roles, .. }: &TokenEntry| {
        let at = member.as_ref().map(|member| format!(" at {member}")).unwrap_or_default();
        [name.clone(), Vec::from_iter(roles.iter().map(|role| role.as_str())).join(", ") + &at]
    };
    print!("{}", table(entries.iter().map(row)));
}

impl From<MayDo> for Role {
    fn from(role: MayDo) -> Self {
        match role {
            MayDo::Submit => Self::Submit,
            MayDo::Read => Self::Read,
            MayDo::Halt => Self::Halt,
            MayDo::Backup => Self::Backup,
        }
    }
}
