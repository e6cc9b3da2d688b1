//! `igra resume`: shows why the members of this cluster are halted, and ends the halt.

mod waiting_policy;

use anyhow::{Result, ensure};
use clap::Args;
use igra_api::routes;
use igra_events::command::Command;
use igra_group::Digest;

use crate::{
    backup::AwaitedPolicy,
    connect::{Failures, Target, admin_commands, ask_each},
    keys::{Credentials, KeyFile},
    terminal::{Progress, by_text, confirm},
};

pub const EXAMPLES: &str = "Examples:
  igra resume --reason \"the desk has a new key\"
  igra resume --reason \"the drill is over\" --sign-with anna.key

An alarm can also halt a member, so the command first shows each member's halt reasons and asks for confirmation. It
clears only the reasons that it has shown.

A halt also keeps a timelocked policy from taking effect. The command shows such a policy, and asks about it separately.

You need admin tokens (`igra access request --admin`). If the group has owners, the policy must list your key under
`administrators` instead.";

#[derive(Args, Debug)]
#[command(mut_arg("key", |key| key.visible_alias("sign-with")))]
pub struct Resume {
    /// Why it is safe to resume; the reason is recorded permanently
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// Send the command only to this member; can be repeated [default: all members in this cluster, or all URLs]
    #[arg(long, value_name = "NAME")]
    member: Vec<String>,
    /// Do not ask whether the causes of the halt are resolved. This accepts no timelocked policy
    #[arg(long)]
    yes: bool,
    /// Let the timelocked policy with this hash take effect when its timelock ends; can be repeated
    #[arg(long, value_name = "HASH")]
    accept_policy: Vec<Digest>,
    #[command(flatten)]
    key_file: KeyFile,
    #[command(flatten)]
    target: Target,
}

impl Resume {
    pub async fn run(self) -> Result<()> {
        let (mut group, progress) = (self.target.administered(&self.member).await?, Progress::new());
        let signers = &mut group.signers;
        let views = ask_each(signers, async |signer| signer.call(routes::GROUP, &()).await).await;
        let (mut halted, mut failures) = (Vec::new(), Failures::default());
        let (mut policies, mut reasons) = (Vec::new(), Vec::new());
        for (signer, view) in signers.iter_mut().zip(views) {
            let halt = view.and_then(|view| {
                ensure!(
                    view.member == signer.member,
                    "the response came from a different member, {}",
                    view.member
                );
                AwaitedPolicy::check(&signer.member, &view)?;
                if view.state.halt.is_some() {
                    policies.extend(view.state.signed_policy);
                }
                Ok(view.state.halt)
            });
            match halt.map(|halt| halt.map(|halt| halt.text)) {
                Ok(Some(text)) => {
                    reasons.push((signer.member.clone(), text.clone()));
                    halted.push((signer, Command::Resume { halt: text, reason: self.reason.clone() }));
                }
                Ok(None) => {}
                Err(error) => failures.add(&signer.member, error),
            }
        }
        for (members, reason) in by_text(reasons) {
            progress.warn(format!("halted at {members}: {reason}"));
        }
        waiting_policy::review(&policies, group.in_cluster.as_ref(), &self.accept_policy, self.yes).await?;
        if !halted.is_empty() {
            confirm::ask("Have all of these causes been resolved?", self.yes)?;
        }
        let members = Vec::from_iter(halted.iter().map(|(signer, _)| signer.member.clone()));
        let answers = admin_commands::send(halted, group.wallet.group, || {
            Credentials::key(group.access.as_ref(), &self.key_file)
        })
        .await?;
        let mut resumed = Vec::new();
        for (member, answer) in members.into_iter().zip(answers) {
            match answer {
                Ok(()) => resumed.push(member),
                Err(error) => failures.add(&member, error),
            }
        }
        if !resumed.is_empty() {
            progress.done(format!("resumed {}", resumed.join(", ")));
        } else if failures.is_empty() {
            progress.done("no queried member is halted");
        }
        failures.print(&progress);
        group.warn_of_others(&progress, "may still be halted");
        failures.check("may still be halted")?;
        group.check_all_reached(&self.member)
    }
}
