//! `igra halt`: stops all payments, at every member that this cluster runs.

use anyhow::{Result, bail};
use clap::Args;
use serde_json::{Value, json};

use crate::{access::Access, cluster::Target, progress::Progress, request::Wallet, signer::Signer};

pub const EXAMPLES: &str = "Examples:
  igra halt --reason \"anna: the desk's laptop was stolen\"

A halted member signs nothing more, even after a restart. Payments that were signed before may still go through. To go on,
run this in the pod of each member: igra-signer halt clear --reason TEXT";

#[derive(Args, Debug)]
pub struct Halt {
    /// The group [default: the only one]
    group: Option<String>,
    /// Why, beginning with your name
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    target: Target,
}

impl Halt {
    pub async fn run(self) -> Result<()> {
        let (cluster, group) = self.target.group(self.group.as_deref()).await?;
        let name = group.metadata.name.clone().unwrap_or_default();
        let token = Access::to(&name, Wallet::of(&group)?.group)?.halt_token()?;
        let progress = Progress::new();
        let local = group.spec.members.iter().filter(|member| member.local.is_some());
        let asked = local.map(async |member| {
            // Also members that are not ready, because they may still sign.
            let mut signer = Signer::of(&cluster, &group, &member.name, &token);
            (&member.name, signer.post::<Value>("/v1/halt", &json!({"reason": self.reason})).await)
        });
        let mut running = Vec::new();
        for (member, halted) in futures::future::join_all(asked).await {
            match halted {
                Ok(_) => progress.done(format!("{member} is halted")),
                Err(error) => {
                    progress.warn(format!("{member}: {error:#}"));
                    running.push(member.as_str());
                }
            }
        }
        for member in group.spec.members.iter().filter(|member| member.remote.is_some()) {
            progress
                .warn(format!("{} runs in another cluster and is not halted: tell its owner", member.name));
        }
        if !running.is_empty() {
            bail!(
                "{} may still sign. To stop every member in any case: kubectl patch signergroup {name} -n {} --type merge \
                 --patch '{{\"spec\": {{\"suspend\": true}}}}'",
                running.join(", "),
                cluster.namespace
            );
        }
        Ok(())
    }
}
