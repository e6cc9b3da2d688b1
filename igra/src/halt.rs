//! `igra halt`: stops all payments, at every member that this cluster runs.

use anyhow::{Result, bail};
use clap::Args;
use kube::ResourceExt;
use serde_json::{Value, json};

use crate::{
    cluster::{GroupName, Target},
    output::in_words,
    progress::Progress,
    reach::Reached,
    signer::Signer,
};

pub const EXAMPLES: &str = "Examples:
  igra halt --reason \"the desk's laptop was stolen\"

A halted member signs nothing more, even after a restart. Payments that were signed before may still go through. `igra resume` lets
the members go on.";

#[derive(Args, Debug)]
pub struct Halt {
    #[command(flatten)]
    group: GroupName,
    /// Why; it is kept forever, after the name of your token
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    target: Target,
}

impl Halt {
    pub async fn run(self) -> Result<()> {
        let (cluster, group) = self.target.group(self.group.given()).await?;
        let (reached, progress) = (Reached::of(cluster, group)?, Progress::new());
        let token = reached.access.halt_token()?;
        let asked = reached.local().into_iter().map(async |member| {
            let mut signer = Signer::of(&reached.cluster, &reached.group, member, &token);
            (member, signer.post::<Value>("/v1/halt", &json!({"reason": self.reason})).await)
        });
        let mut running = Vec::new();
        for (member, halted) in futures::future::join_all(asked).await {
            match halted {
                Ok(_) => progress.done(format!("{member} is halted")),
                Err(error) => {
                    progress.warn(format!("{member}: {}", in_words(&error)));
                    running.push(member);
                }
            }
        }
        reached.warn_of_remote_members(&progress, "is not halted");
        let successor = reached.successor().await.map(|name| {
            format!("the successor is not halted, and pays once the coins have moved: run this command with --group {name}")
        });
        if !running.is_empty() {
            successor.iter().for_each(|words| progress.warn(words));
            bail!(
                "{} may still sign. To stop every member in any case: kubectl patch signergroup {} -n {} --type merge \
                 --patch '{{\"spec\": {{\"suspend\": true}}}}'",
                running.join(", "),
                reached.group.name_any(),
                reached.cluster.namespace
            );
        }
        successor.map_or(Ok(()), |words| bail!(words))
    }
}
