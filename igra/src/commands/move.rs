//! `igra move`: moves the funds and the history of a group to its successor.
//!
//! The new members would start paying as soon as the move is final, and the chain does not show what was cancelled. So
//! they are halted from before the move until they have the cancels. The command can be rerun at any point.

mod checks;
mod leavers;
mod propose;
mod reserve;

use std::{
    collections::BTreeMap,
    fs::File,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use futures::future::try_join_all;
use igra_api::{AdminRequest, ErrorCode, GroupAnswer, SuccessorConfirmation, routes};
use igra_config::text::plural;
use igra_core::{Awaited, Incomplete};
use igra_crds::{ConditionType, convert::group_of};
use igra_group::Group;
use serde_json::json;

use crate::{
    backup::{Hold, history},
    cluster::{ClusterFlags, GroupName, ready},
    connect::{ClusterGroup, PodExec, Signer, group_view, is_refusal},
    terminal::{Output, Progress, confirm},
};

pub const EXAMPLES: &str = "Examples:
  igra init treasury2 --succeeds treasury --threshold 2 --members alpha,beta,delta
  igra move treasury --to treasury2

No payments are made from the start of the move until it is final, which takes at least an hour on mainnet. Afterwards,
resend open requests and payment lists to the new group with the same ids. Run the command in each cluster that has
members, and run it again if it is interrupted. You need permission to exec into the members' pods.";

const REASON: &str = "igra move";

#[derive(Args, Debug)]
pub struct Move {
    #[command(flatten)]
    group: GroupName,
    /// The successor group, created with `igra init --succeeds`
    #[arg(long, value_name = "GROUP")]
    to: String,
    /// The directory with the successor's key backups
    #[arg(long, value_name = "DIR", default_value = "keys")]
    keys: PathBuf,
    /// The output of `igra-signer successor history --incomplete` from an old member in another cluster,
    /// taken after the move began
    #[arg(long, value_name = "FILE")]
    history: Vec<PathBuf>,
    #[command(flatten)]
    target: ClusterFlags,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
    /// How long to wait for each step
    #[arg(long, value_name = "TIME", default_value = "2h")]
    timeout: humantime::Duration,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

struct Side {
    reached: ClusterGroup,
    wallet: Group,
    name: String,
    signers: Vec<Signer>,
}

struct Moving {
    old: Side,
    new: Side,
    address: String,
    yes: bool,
    timeout: Duration,
    progress: Progress,
}

impl Move {
    pub async fn run(self) -> Result<()> {
        let from = self.group.given().context("specify the old group: igra move OLD --to NEW")?;
        self.history.iter().try_for_each(|file| open(file).map(drop))?;
        let (old, new) = (Side::find(&self.target, from).await?, Side::find(&self.target, &self.to).await?);
        let address = new.wallet.wallet().address().to_string();
        checks::successor((&old.reached, &new.reached), &new.wallet, &self.keys)?;
        let mut moving =
            Moving { old, new, address, yes: self.yes, timeout: *self.timeout, progress: Progress::new() };
        let before = group_view::of_those_who_answer(&mut moving.old.signers, &moving.progress).await?;
        if let Some(file) = propose::draft(&moving.old.reached, &moving.address, &before).await? {
            return self.ask_owners(&file);
        }
        moving.confirm(&before).await?;
        moving.give_history(&self.history).await?;
        moving.wait().await?;
        let (to, address) = (&self.to, &moving.address);
        let balances = moving.old.look().await.into_iter().filter(|it| !it.is_troubled());
        let left = balances.map(|it| it.balance_sompi.0).max();
        let shown = left.map_or("an unknown amount".to_owned(), |left| left.to_string());
        let spec = &moving.new.reached.group.spec;
        let service = match spec.api.inherit_services.iter().any(|name| name == from) {
            true => format!("Clients of the Service {from}-api can keep their URL: {to} takes it over."),
            false => {
                format!("To keep the Service {from}-api, add {from} to spec.api.inheritServices of {to}.")
            }
        };
        let url = format!(
            "{service} Clients that call each member, as with a connection file, need the new members' URLs."
        );
        let backup = match spec.backup {
            Some(_) => format!(
                "Back up {to} now: kubectl delete pod {to}--backup-0 -n {}",
                moving.new.reached.cluster.namespace
            ),
            None => format!("Back up {to} now, and set its spec.backup: see igra backup --help."),
        };
        let old_reserve = reserve::left_behind(&before);
        match self.output {
            Output::Json => println!(
                "{}",
                json!({"from": from, "to": to, "address": address, "leftSompi": left.map(|left| left.0.to_string()), "oldReserve": old_reserve})
            ),
            Output::Text => println!(
                "
{to} now makes the payments, from {address}. The old wallet holds {shown}.

Next:
- Resend open requests and payment lists to {to} with the same ids. Pass --group {to} to commands.
- {url}
- {backup}
- Keep {from} running, with its forwarder if it has one. Only its signers send later deposits on to {to}, and only
  its feed shows which customer has paid to an old deposit address."
            ),
        }
        if let Some(address) = old_reserve.filter(|_| self.output == Output::Text) {
            println!("{}", reserve::steps(&address, from, to));
        }
        Ok(())
    }

    fn ask_owners(&self, file: &Path) -> Result<()> {
        let (apply, file) = (crate::policy::file::apply_command(file)?, file.display().to_string());
        match self.output {
            Output::Json => println!("{}", json!({"to": self.to, "policyFile": file})),
            Output::Text => println!(
                "No funds have moved yet: the owners must name the successor in the old group's policy.

Next:
1. Each owner: igra policy sign {file} --key KEY
2. {apply}
3. Run this command again."
            ),
        }
        Ok(())
    }
}

impl Moving {
    /// Returns when the old members have stopped paying.
    async fn confirm(&mut self, before: &[GroupAnswer]) -> Result<()> {
        let Self { old, new, address, progress, .. } = self;
        let names_it =
            |it: &GroupAnswer| it.successor.as_ref().is_some_and(|successor| successor.address == *address);
        let has_confirmed =
            |it: &GroupAnswer| it.successor.as_ref().is_some_and(|successor| successor.confirmed);
        if let Some(other) =
            before.iter().filter(|it| has_confirmed(it) && !names_it(it)).find_map(|it| it.successor.as_ref())
        {
            bail!("{} is already moving to {}", old.name, other.address);
        }
        // An absent member keeps its halt on its disk, so only the beginning needs all of them.
        let has_begun = has_begun(before, old.enough());
        let waiting = if has_begun { new.look().await } else { new.look_at_all().await? };
        if !before.iter().all(has_confirmed) {
            if !has_begun {
                checks::can_begin((before, old.wallet.quorum().get()), &waiting)?;
            }
            checks::warnings((&old.reached, &new.reached), before)
                .await?
                .iter()
                .for_each(|it| progress.warn(it));
            let staying = Vec::from_iter(new.reached.group.spec.members.iter().map(|it| it.name.as_str()));
            if let Some(warning) = leavers::warning(before, &staying, history::members_to_ask(&old.wallet)) {
                progress.warn(warning);
            }
            let question =
                format!("Move all funds of {0} to {address}? {0} will never make a payment again.", old.name);
            confirm::ask(&question, self.yes)?;
            if old.reached.policy().await?.spec.successor.as_ref() != Some(address) {
                propose::patch(&old.reached, address).await?;
            }
            old.wait(progress, self.timeout, "to receive the policy that names the successor", names_it)
                .await?;
            progress.done(format!("the policy of {} names the successor", old.name));
        }
        let views = old.look().await;
        checks::timelock_has_ended(&views)?;
        if !has_begun {
            for view in waiting.iter().filter(|it| it.succeeded().is_none() && Hold::of(it).is_none()) {
                Hold::BeforeMove.set(&new.beside(view)).await?;
            }
        }
        for view in views.iter().filter(|it| !has_confirmed(it)) {
            let confirmation = SuccessorConfirmation::new(address.to_owned(), REASON.to_owned());
            old.beside(view).call(routes::CONFIRM_SUCCESSOR, &confirmation).await?;
            progress.done(format!("the successor's address is confirmed at {}", view.member));
        }
        old.reached.warn_of_remote_members(progress, "needs this command there");
        // A member without its node does not see the move.
        old.wait(progress, self.timeout, "to begin the move", |it| it.has_moved() || it.is_troubled())
            .await?;
        let moved = old.look().await.into_iter().filter(|it| it.has_moved()).count();
        ensure!(
            moved >= old.enough(),
            "too few members of {0} are taking part in the move: run `igra status {0}` for details",
            old.name
        );
        progress.done(format!("{} is moving its funds and accepts no new requests", old.name));
        Ok(())
    }

    async fn give_history(&mut self, files: &[PathBuf]) -> Result<()> {
        let Self { old, new, progress, .. } = self;
        let needed = history::members_to_ask(&old.wallet);
        let staying = Vec::from_iter(new.reached.group.spec.members.iter().map(|it| it.name.as_str()));
        // The history of a member that has not stopped paying may still grow.
        let moved = Vec::from_iter(old.look().await.into_iter().filter(|it| it.has_moved()));
        if leavers::are_dispensable(&moved, &staying, needed) {
            old.signers.retain(|signer| staying.contains(&signer.member.as_str()));
        }
        let history::Gathered { history, told, .. } =
            history::gather((old.wallet.id(), old.enough()), &mut old.signers, &[], progress).await?;
        ensure!(
            told.len() + files.len() >= needed,
            "the new members stay halted until {needed} old members have reported their cancelled \
             requests. Start the old members, or pass the history files of members in other clusters with \
             --history"
        );
        let stops = Vec::from_iter(old.look().await.into_iter().flat_map(|view| view.state.stops));
        let views = new.look().await;
        let members = Vec::from_iter(views.iter().map(|view| new.beside(view)));
        let inform = async |member: &PodExec| {
            for file in files {
                member.import(&["predecessor", "cancelled", "--reason", REASON, "-"], open(file)?).await?;
            }
            history.give(member, REASON, self.timeout, progress).await?;
            // A guardian has signed for the old group only.
            for (event, by) in
                BTreeMap::from_iter(stops.iter().filter_map(|it| Some((it.ruling.says.event()?, &it.by))))
            {
                let reason = format!("{REASON}: the guardian {by} refused it");
                match member.call(routes::FORBID.of(event), &AdminRequest::new(reason)).await.map(drop) {
                    Err(error) if is_refusal(&error, ErrorCode::NothingToDo) => {}
                    done => done?,
                }
            }
            progress.done(format!(
                "{} of {} has the payment history ({})",
                member.member,
                new.name,
                plural(history.summary.events, "payment", "payments")
            ));
            anyhow::Ok(())
        };
        try_join_all(members.iter().map(inform)).await?;
        if let Some(freeze) = stops.iter().find(|stop| stop.ruling.says.event().is_none()) {
            bail!(
                "{} has frozen {}, so the move cannot continue. Run this command again when the freeze is \
                 lifted",
                freeze.by,
                old.name
            );
        }
        let is_told = |it: &GroupAnswer| views.iter().any(|told| told.member == it.member);
        for view in new.look().await.into_iter().filter(is_told) {
            match (Hold::of(&view), &view.halt) {
                (Some(hold), _) => hold.lift(&new.beside(&view)).await?,
                (None, Some(halt)) => progress.warn(format!("{} stays halted: {}", view.member, halt.text)),
                (None, None) => {}
            }
        }
        ensure!(
            views.len() == new.signers.len(),
            "a member of {} is unreachable: run this command again when it is back",
            new.name
        );
        Ok(())
    }

    async fn wait(&mut self) -> Result<()> {
        let Self { new, progress, .. } = self;
        let is_stuck = |view: &GroupAnswer| {
            view.predecessor
                .iter()
                .flat_map(|it| &it.awaited)
                .any(|it| *it == Awaited::History || *it == Awaited::Elsewhere)
        };
        new.wait(progress, self.timeout, "to see that the move is final", |it| {
            it.succeeded().is_some() || is_stuck(it)
        })
        .await
        .inspect_err(|_| {
            progress.warn(
                "a wallet with many UTXOs may need more time, so run this command again. If the remaining \
                 UTXOs at the old address are too small to cover their fee, send 5 KAS to that address",
            );
        })?;
        let views = new.look_at_all().await?;
        if let Some(stuck) = views.iter().find(|it| is_stuck(it)) {
            bail!(
                "{} cannot determine the old group's full payment history. See \"A move does not finish\" \
                 in docs/runbook.md",
                stuck.member
            );
        }
        progress.done("the move is final");
        let is_unsure = |it: &&GroupAnswer| {
            it.history().is_some_and(|history| history.incomplete == Some(Incomplete::Assumed))
        };
        for view in views.iter().filter(is_unsure) {
            // Such a volume has missed no payment before its first start, however old the keys are.
            ensure!(
                Hold::BeforeMove.was_lifted_at(view),
                "{} may have missed payments of {}: see \"The payment history is lost\" in docs/runbook.md",
                view.member,
                new.name
            );
            crate::backup::history::declare_complete(&new.beside(view), "igra move: the group is new")
                .await?;
        }
        ready::wait(ConditionType::Ready, &new.reached.cluster, &new.name, self.timeout, progress).await?;
        Ok(())
    }
}

impl Side {
    async fn find(target: &ClusterFlags, name: &str) -> Result<Self> {
        let (cluster, group) = target.group(Some(name)).await?;
        let wallet = group_of(&group.spec)
            .with_context(|| format!("{name} is not valid: run `igra status {name}` for details"))?;
        let reached = ClusterGroup::of(cluster, group)?;
        Ok(Self { signers: reached.readers(&[])?, reached, wallet, name: name.to_owned() })
    }

    /// If this many local members stop paying, either no quorum is left or no local member pays.
    fn enough(&self) -> usize {
        history::members_to_ask(&self.wallet).min(self.reached.local().len())
    }

    fn beside(&self, view: &GroupAnswer) -> PodExec {
        PodExec::new(&self.reached.cluster, &self.reached.group, &view.member)
    }

    /// Leaves out the members that do not answer.
    async fn look(&mut self) -> Vec<GroupAnswer> {
        group_view::of_each(&mut self.signers).await
    }

    async fn look_at_all(&mut self) -> Result<Vec<GroupAnswer>> {
        let views = try_join_all(self.signers.iter_mut().map(group_view::of)).await;
        views.with_context(|| {
            format!("a member of {} does not respond: run this command again when it does", self.name)
        })
    }

    /// Waits until the condition holds for all members that respond.
    async fn wait(
        &mut self,
        progress: &Progress,
        timeout: Duration,
        what: &str,
        is_done: impl Fn(&GroupAnswer) -> bool,
    ) -> Result<()> {
        let awaited = async || {
            let views = self.look().await;
            let late = Vec::from_iter(views.iter().filter(|it| !is_done(it)).map(|it| it.member.as_str()));
            Ok(match (views.is_empty(), late.is_empty()) {
                (true, _) => Some(format!("a member of {} to respond", self.name)),
                (_, false) => Some(format!("{} of {} {what}", late.join(", "), self.name)),
                (_, true) => None,
            })
        };
        progress.wait(timeout, awaited).await
    }
}

fn open(file: &Path) -> Result<File> {
    File::open(file).with_context(|| format!("could not read {}", file.display()))
}

/// One member alone may be left from a move that the others did not follow.
fn has_begun(old: &[GroupAnswer], enough: usize) -> bool {
    old.iter().filter(|it| it.has_moved()).count() >= enough.min(old.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn old(moved: bool) -> GroupAnswer {
        group_view::sample(json!({"history": {"decided": true, "moved": moved}}))
    }

    #[test]
    fn one_member_from_an_abandoned_move_does_not_make_a_new_one_count_as_begun() {
        assert!(!has_begun(&[true, false, false].map(old), 2));
        assert!(has_begun(&[true, true, false].map(old), 2) && has_begun(&[old(true)], 2));
    }
}
