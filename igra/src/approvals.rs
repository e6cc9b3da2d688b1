//! Sends approvals of held payments, vetoes and freezes to the members.
//!
//! A member can hide a payment or drop a response. It cannot get an approval for another payment than the one shown,
//! and it cannot claim that other members have a veto or freeze.

pub mod approve;
pub mod confirmed_stops;
pub mod list;
pub mod lookup;
pub mod stop;

use std::{cell::OnceCell, path::PathBuf};

use anyhow::{Context, Result, bail};
use clap::Args;
use igra_api::routes;
use igra_core::{Ruling, Says};
use igra_crds::convert::group_of;
use igra_group::Group;
use igra_keys::ApproverKey;

use crate::{
    connect::{Round, Signer, Target},
    keys::{Credentials, KeyFile},
    policy::group_file,
    terminal::{Progress, in_words},
};

/// Where the group's public keys are.
#[derive(Args, Debug)]
pub struct GroupFile {
    /// The SignerGroup manifest, or a member's config.yaml. Required without Kubernetes
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
}

/// A group, and those of its members that this person can reach.
pub struct Contact {
    pub group: Group,
    pub signers: Vec<Signer>,
    access: Option<Credentials>,
    /// It is read once, because that may ask for a passphrase.
    key: OnceCell<ApproverKey>,
}

impl Contact {
    pub async fn open(target: &Target, file: &GroupFile) -> Result<Self> {
        let known = file.config.as_deref().map(group_file::read).transpose()?.map(|(group, _)| group);
        if target.urls.are_given() {
            let group = known.context(
                "without a cluster, add --config with the group's SignerGroup, or a member's config.yaml",
            )?;
            let signers = target.urls.signers(&target.urls.token()?).await;
            return Ok(Self { group, signers, access: target.urls.access(), key: OnceCell::new() });
        }
        let reached = target.in_cluster().await?;
        let group = known.or_else(|| group_of(&reached.group.spec));
        let group =
            group.context("the SignerGroup is not valid: pass an earlier copy of it with --config")?;
        // A veto or freeze needs no token, so a guardian without one can still stop the group.
        let token = reached.access.token().unwrap_or_default();
        let signers = reached.signers(&reached.local(), &token);
        Ok(Self { group, signers, access: Some(reached.access), key: OnceCell::new() })
    }

    fn sign(&self, says: Says, file: &KeyFile) -> Result<Ruling> {
        let key = match self.key.get() {
            Some(key) => key,
            None => {
                let key = Credentials::key(self.access.as_ref(), file)?.context(
                    "you have no approver key for this group on this machine: pass the key file with --key",
                )?;
                self.key.get_or_init(|| key)
            }
        };
        Ok(Ruling { public_key: key.public_key(), signature: key.sign(&says.hash(self.group.id()).0), says })
    }

    /// Sends an approval, veto or freeze to each member, and returns the members that have it. They forward it.
    async fn send(&mut self, ruling: &Ruling, progress: &Progress) -> Result<Vec<String>> {
        let round = Round::needing_all_but_one_of(self.signers.len());
        let sent =
            round.ask_each(&mut self.signers, async |signer| signer.call(routes::RULE, ruling).await).await;
        let (mut taken, mut refusals) = (Vec::new(), Vec::new());
        for (Signer { member, .. }, answer) in self.signers.iter().zip(sent) {
            match answer {
                Ok(_) => taken.push(member.clone()),
                Err(error) => refusals.push(format!("{member}: {}", in_words(&error))),
            }
        }
        if taken.is_empty() {
            bail!("no member accepted the approval, veto or freeze\n{}", refusals.join("\n"));
        }
        refusals.into_iter().for_each(|refusal| progress.warn(refusal));
        Ok(taken)
    }
}
