//! `igra access grant`: registers a person's tokens, and adds their key to a policy's file.

use std::{
    io::stdin,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_config::{Approver, ApproverScheme};

use crate::{
    connect::{GroupFlags, has_owners},
    keys::{AccessRequest, Tokens, access_request::checked},
    payments::Wallet,
    policy::change::{Change, CheckedChange},
    terminal::Progress,
};

pub const DELAY: &str = "the signers pick up the change within about a minute";

#[derive(Args, Debug)]
pub struct Grant {
    /// The access request that `igra access request` printed, or - for standard input
    #[arg(value_name = "FILE")]
    card: PathBuf,
    /// Also add the person's key to this policy file, so that they can sign payment requests
    #[arg(long, value_name = "FILE")]
    policy: Option<PathBuf>,
    /// The source in the policy whose requests the person may sign [default: the only source, or none with --guardian or --admin]
    #[arg(long, value_name = "NAME", requires = "policy")]
    source: Option<String>,
    /// Make the person a guardian, who can veto a payment and freeze the group
    #[arg(long, requires = "policy")]
    guardian: bool,
    /// Make the person an administrator, who can cancel any payment and resume the group. With owners this needs
    /// --policy, and without them an access request that has admin tokens
    #[arg(long)]
    admin: bool,
}

impl Grant {
    pub async fn run(self, reach: &GroupFlags) -> Result<()> {
        let ((cluster, group), progress) = (reach.find().await?, Progress::new());
        let (access_request, mut tokens) =
            (read_access_request(&self.card)?, Tokens::read(&cluster, &group).await?);
        let (name, wallet) = (checked(access_request.name.clone())?, Wallet::of(&group)?.group);
        ensure!(access_request.group_id == wallet.to_string(), "the access request is for another group");
        ensure!(
            self.admin || access_request.admin_tokens.is_empty(),
            "this access request makes {name} an administrator, who can overrule signers: add --admin if you agree"
        );
        let is_admin_by_policy = has_owners(&group) && self.policy.is_some();
        ensure!(
            !self.admin || is_admin_by_policy || !access_request.admin_tokens.is_empty(),
            "this access request contains no admin tokens: {name} must create it with `igra access request \
             --admin`. In a group with owners, add --policy FILE instead"
        );
        if self.admin && has_owners(&group) && !is_admin_by_policy {
            progress.warn(format!(
                "members that are pinned to owners do not accept admin tokens: add --policy FILE, to list {name} \
                 under `administrators`"
            ));
        }
        let change = match &self.policy {
            Some(file) => {
                Some(self.change(Change::for_group(file, &cluster, &group).await?, &access_request)?)
            }
            None => None,
        };
        access_request.entries().iter().try_for_each(|entry| tokens.file.add(entry))?;
        tokens.write().await?;
        let commands = match self.admin && !has_owners(&group) {
            true => ", and send admin commands such as cancel and resume",
            false => "",
        };
        progress.done(format!(
            "{name} can request payments, read the group's state and halt members{commands}; {DELAY}"
        ));
        let Some(change) = change else {
            progress.warn(format!(
                "if a source requires signatures, the policy needs {name}'s key: repeat the command with --policy FILE, \
                 or add {}",
                access_request.approver()
            ));
            return Ok(());
        };
        change.save()
    }

    fn change(&self, mut change: Change, access_request: &AccessRequest) -> Result<CheckedChange> {
        let (name, public_key) = (access_request.name.clone(), access_request.approver_key.clone());
        let approver = Approver { name, scheme: ApproverScheme::Schnorr, public_key };
        change.add_approver(&approver)?;
        if self.source.is_some() || !(self.guardian || self.admin) {
            change.add_to_source(self.source.as_deref(), &approver.name)?;
        }
        for (list, is_wanted) in [("guardians", self.guardian), ("administrators", self.admin)] {
            if is_wanted {
                change.add_to(list, &approver.name);
            }
        }
        change.check()
    }
}

fn read_access_request(file: &Path) -> Result<AccessRequest> {
    let bytes = match file.as_os_str() == "-" {
        true => igra_config::limits::read_from(stdin()),
        false => igra_config::limits::read(file),
    };
    let bytes = bytes.with_context(|| format!("could not read {}", file.display()))?;
    serde_yaml::from_str(&igra_config::text::decode(&bytes)).with_context(|| {
        format!("{} is not an access request printed by `igra access request`", file.display())
    })
}
