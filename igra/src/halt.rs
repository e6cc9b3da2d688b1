//! `igra halt`: stops all payments, at every member that this cluster runs.

use anyhow::{Result, bail, ensure};
use clap::Args;
use futures::future::join_all;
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
the members go on. With --namespace and no name, the command halts every group in that namespace.";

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
        // During a move a namespace has two groups, and both can pay.
        let groups = match self.target.namespace {
            Some(_) => self.target.groups(self.group.given()).await?,
            None => vec![self.target.group(self.group.given()).await?],
        };
        let names = Vec::from_iter(groups.iter().map(|(_, group)| group.name_any()));
        let halts = groups
            .into_iter()
            .map(async |(cluster, group)| self.halt(Reached::of(cluster, group)?, &names).await);
        let errors = join_all(halts).await.into_iter().filter_map(Result::err);
        let errors = Vec::from_iter(errors.map(|error| in_words(&error)));
        ensure!(errors.is_empty(), "{}", errors.join("\n"));
        Ok(())
    }

    /// `all` are the groups that this command halts.
    async fn halt(&self, reached: Reached, all: &[String]) -> Result<()> {
        let progress = Progress::new();
        let of_group =
            if all.len() > 1 { format!(" of {}", reached.group.name_any()) } else { String::new() };
        let token = reached.access.halt_token()?;
        let asked = reached.local().into_iter().map(async |member| {
            let mut signer = Signer::of(&reached.cluster, &reached.group, member, &token);
            (member, signer.post::<Value>("/v1/halt", &json!({"reason": self.reason})).await)
        });
        let mut running = Vec::new();
        for (member, halted) in join_all(asked).await {
            match halted {
                Ok(_) => progress.done(format!("{member}{of_group} is halted")),
                Err(error) => {
                    progress.warn(format!("{member}{of_group}: {}", in_words(&error)));
                    running.push(member);
                }
            }
        }
        reached.warn_of_remote_members(&progress, "is not halted");
        let successor = reached.successor().await.filter(|name| !all.contains(name)).map(|name| {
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
