//! `igra halt`: stops all payments, at every member that this cluster runs or that has a URL.

use std::collections::BTreeSet;

use anyhow::{Result, bail, ensure};
use clap::Args;
use futures::future::join_all;
use igra_api::{AdminRequest, GroupAnswer, HaltAnswer, routes};
use igra_core::Trouble;
use igra_crds::convert::group_of;
use igra_status::kubectl::{self, UNLESS_IN_GIT};
use kube::ResourceExt;
use serde_json::json;

use crate::{
    connect::{ClusterGroup, Signer, Target, binding, group_view},
    keys::Credentials,
    terminal::{Progress, in_words},
};

pub const EXAMPLES: &str = "Examples:
  igra halt --reason \"the desk's laptop was stolen\"
  igra halt --reason stolen --url https://treasury.example.org --access anna

A halted member signs no payment, even after a restart, until `igra resume` clears the halt. Payments that were signed
earlier may still go through. With --namespace and no group name, the command halts every group in that namespace.

The command fails unless all members in this cluster, and a quorum of the whole group, are halted. With --url, it must
reach every member.";

const FREEZE: &str = "A guardian can stop the whole group through any member with `igra freeze`";

#[derive(Args, Debug)]
pub struct Halt {
    /// The reason for the halt; it is recorded permanently, prefixed with the name of your token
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
        let (cluster, name) = (&self.target.cluster, self.target.group.as_deref());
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
        let name = reached.group.name_any();
        let signers = reached.signers(&reached.local(), &reached.access.halt_token()?);
        let (_, running) = self.halt_each(signers, &name).await;
        reached.warn_of_remote_members(&progress, "is not halted by this command");
        let successor = reached.successor().await.filter(|name| !all.contains(name)).map(|name| {
            format!(
                "the successor is not halted, and will pay once the funds have moved: run this command \
                 with --group {name}"
            )
        });
        if !running.is_empty() {
            successor.iter().for_each(|words| progress.warn(words));
            if reached.group.spec.suspend {
                bail!(
                    "the halt is not recorded at {}. The group is suspended, so a member signs nothing once its \
                     pod has stopped, but it will sign again when you start the group",
                    running.join(", ")
                );
            }
            let patch = json!({"spec": {"suspend": true}});
            let suspend = kubectl::patch("signergroup", &name, &reached.cluster.namespace, &patch);
            bail!(
                "{} may still sign. {FREEZE}. To stop the members in this cluster regardless, suspend the \
                 group ({UNLESS_IN_GIT}): {suspend}",
                running.join(", ")
            );
        }
        check_binding(&reached)
            .await
            .inspect_err(|_| successor.iter().for_each(|words| progress.warn(words)))?;
        successor.map_or(Ok(()), |words| bail!(words))
    }

    async fn halt_at_urls(&self) -> Result<()> {
        let urls = &self.target.urls;
        ensure!(
            self.target.group.is_none(),
            "--group names a group in a cluster: omit it when you use --url"
        );
        let token = match urls.access().filter(Credentials::has_halt_token) {
            Some(access) => Some(access.halt_token()?),
            None => urls.token()?,
        };
        let (halted, failed) = self.halt_each(urls.signers(&token).await, "the group").await;
        let mut members = BTreeSet::from_iter(halted.iter().flat_map(|answer| answer.members.clone()));
        members.retain(|member| halted.iter().all(|answer| answer.member != *member));
        members.extend(failed);
        ensure!(
            members.is_empty(),
            "{} may still sign. For each of these members, pass its own --url, run `igra-signer halt` on \
             its host, or stop its signer. {FREEZE}",
            Vec::from_iter(members).join(", ")
        );
        Ok(())
    }

    /// Returns the responses of the members that are halted, and the names of those that are not.
    async fn halt_each(&self, mut signers: Vec<Signer>, group: &str) -> (Vec<HaltAnswer>, Vec<String>) {
        let (order, progress) = (AdminRequest::new(self.reason.clone()), Progress::new());
        let answers = join_all(signers.iter_mut().map(|signer| signer.call(routes::HALT, &order))).await;
        let (mut halted, mut running) = (Vec::new(), Vec::new());
        for (Signer { member, .. }, answer) in signers.into_iter().zip(answers) {
            match answer {
                Ok(answer) => halted.push(answer),
                Err(error) => {
                    progress.warn(format!("could not halt {group} at {member}: {}", in_words(&error)));
                    running.push(member);
                }
            }
        }
        let members = Vec::from_iter(BTreeSet::from_iter(halted.iter().map(|it| it.member.as_str())));
        if !members.is_empty() {
            progress.done(format!("{group} is halted at {}, until `igra resume`", members.join(", ")));
        }
        (halted, running)
    }
}

/// All local members are halted. They know whether the members in other clusters are.
async fn check_binding(reached: &ClusterGroup) -> Result<()> {
    let spec = &reached.group.spec;
    let members = Vec::from_iter(spec.members.iter().map(|member| member.name.as_str()));
    let quorum = group_of(spec).map_or(members.len(), |group| usize::from(group.quorum().get()));
    let mut halted = reached.local();
    if halted.len() < quorum {
        // A person who has only a halt token learns nothing about the other clusters.
        let views = group_view::of_each(&mut reached.readers(&[]).unwrap_or_default()).await;
        halted.extend(members.iter().copied().filter(|name| is_seen_halted(name, &views)));
    }
    let advice = format!(
        "Have their administrators run `igra halt {}` in their clusters. {FREEZE}",
        reached.group.name_any()
    );
    binding::check("halt", &members, &halted, quorum, &advice)
}

/// A member that is merely down signs again when it returns.
fn is_seen_halted(name: &str, views: &[GroupAnswer]) -> bool {
    let shows_it = |view: &GroupAnswer| {
        let trouble = view.members.iter().find(|it| it.name == name).and_then(|it| it.trouble.as_ref());
        trouble.is_some_and(|trouble| *trouble == Trouble::Halted)
    };
    !views.is_empty() && views.iter().all(shows_it)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_remote_member_counts_only_if_every_local_one_sees_its_halt() {
        let view = |trouble: &str| {
            group_view::sample(json!({"members": [{
                "index": 0, "name": "delta", "up": true, "view": 0, "epoch": 1, "promise": 0, "trouble": trouble,
                "quarantined": false, "equivocations": [],
            }]}))
        };

        assert!(is_seen_halted("delta", &[view("halted")]));
        assert!(!is_seen_halted("delta", &[view("halted"), view("away")]));
        assert!(!is_seen_halted("gamma", &[view("halted")]) && !is_seen_halted("delta", &[]));
    }
}
