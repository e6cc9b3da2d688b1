//! `igra halt`: stops all payments, at every member that this cluster runs or that has a URL.

use anyhow::{Result, bail, ensure};
use clap::Args;
use futures::future::join_all;
use igra_api::{AdminRequest, routes};
use kube::ResourceExt;

use crate::{
    connect::{ClusterGroup, Signer, Target, first_answer, warn_of_missing_urls, without_url},
    keys::Credentials,
    terminal::{Progress, in_words},
};

pub const EXAMPLES: &str = "Examples:
  igra halt --reason \"the desk's laptop was stolen\"
  igra halt --reason stolen --url https://treasury.example.org --access anna

A halted member signs nothing more, even after a restart. Payments that were signed before may still go through. `igra resume` lets
the members go on. With --namespace and no name, the command halts every group in that namespace.";

#[derive(Args, Debug)]
pub struct Halt {
    /// The group, instead of --group
    #[arg(value_name = "GROUP", conflicts_with = "group")]
    name: Option<String>,
    /// Why; it is kept forever, after the name of your token
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    target: Target,
}

impl Halt {
    pub async fn run(self) -> Result<()> {
        if self.target.urls.are_given() {
            return self.halt_at_urls().await;
        }
        let (cluster, name) = (&self.target.cluster, self.name.as_deref().or(self.target.group.as_deref()));
        // During a move a namespace has two groups, and both can pay.
        let groups = match cluster.namespace {
            Some(_) => cluster.groups(name).await?,
            None => vec![cluster.group(name).await?],
        };
        let names = Vec::from_iter(groups.iter().map(|(_, group)| group.name_any()));
        let halts = groups
            .into_iter()
            .map(async |(cluster, group)| self.halt(ClusterGroup::of(cluster, group)?, &names).await);
        let errors = join_all(halts).await.into_iter().filter_map(Result::err);
        let errors = Vec::from_iter(errors.map(|error| in_words(&error)));
        ensure!(errors.is_empty(), "{}", errors.join("\n"));
        Ok(())
    }

    /// `all` are the groups that this command halts.
    async fn halt(&self, reached: ClusterGroup, all: &[String]) -> Result<()> {
        let progress = Progress::new();
        let of_group =
            if all.len() > 1 { format!(" of {}", reached.group.name_any()) } else { String::new() };
        let token = reached.access.halt_token()?;
        let signer = |member| Signer::of(&reached.cluster, &reached.group, member, &token);
        let (_, running) = self.halt_each(reached.local().into_iter().map(signer).collect(), &of_group).await;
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

    async fn halt_at_urls(&self) -> Result<()> {
        let urls = &self.target.urls;
        let token = match urls.access().filter(Credentials::has_halt_token) {
            Some(access) => Some(access.halt_token()?),
            None => urls.token()?,
        };
        let (halted, running) = self.halt_each(urls.signers(&token).await, "").await;
        // A token that only halts does not show which members the group has.
        match first_answer(&mut urls.signers(&urls.token().unwrap_or_default()).await, routes::GROUP, &())
            .await
        {
            Ok(group) => warn_of_missing_urls(
                &without_url(&group, halted.iter().chain(&running)),
                &Progress::new(),
                "is not halted",
            ),
            Err(_) => Progress::new().warn("any member that is not named above is not halted"),
        }
        ensure!(
            running.is_empty(),
            "{} may still sign: run `igra-signer halt` on its machine, or stop it",
            running.join(", ")
        );
        Ok(())
    }

    /// Returns the members that are halted, and those that are not.
    async fn halt_each(&self, mut signers: Vec<Signer>, of_group: &str) -> (Vec<String>, Vec<String>) {
        let (order, progress) = (AdminRequest::new(self.reason.clone()), Progress::new());
        let answers = join_all(signers.iter_mut().map(|signer| signer.call(routes::HALT, &order))).await;
        let (mut halted, mut running) = (Vec::new(), Vec::new());
        for (Signer { member, .. }, answer) in signers.into_iter().zip(answers) {
            match answer {
                Ok(answer) => {
                    progress.done(format!("{}{of_group} is halted", answer.member));
                    halted.push(answer.member);
                }
                Err(error) => {
                    progress.warn(format!("{member}{of_group}: {}", in_words(&error)));
                    running.push(member);
                }
            }
        }
        (halted, running)
    }
}
