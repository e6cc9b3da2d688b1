//! `igra recover`: makes a lost group again from a backup and the backups of its keys.
//!
//! Each step looks at what is there, so the command can be run again after any interruption.

mod keys;
mod plan;
mod timelock;

use std::{path::PathBuf, time::Duration};

use anyhow::{Context, Result, anyhow, bail, ensure};
use clap::Args;
use igra_crds::{GroupPolicy, SignerGroup};
use igra_operator::validate::group_of;
use k8s_openapi::{api::core::v1::Secret, jiff::Timestamp};
use kube::{Resource, ResourceExt, api::PostParams};
use serde_json::{Value, json};
use zeroize::Zeroizing;

use self::{
    keys::{KeyBackups, Restored},
    plan::Plan,
    timelock::Candidate,
};
use crate::{
    access::Access,
    applied::as_applied,
    backup::{place::Place, saved::Saved},
    beside::{self, Beside},
    card::person,
    cluster::{Cluster, GroupName, Target},
    confirm,
    group_answer::{GroupAnswer, Stop},
    moving::hold::Hold,
    output::{Output, in_words},
    passphrase::Passphrase,
    policy::confirm::{Order, QUESTION},
    progress::Progress,
    ready,
    rulings::held::time,
    signer::{Refused, Signer},
    suspension::{Mark, Suspension},
    token::Tokens,
};

pub const EXAMPLES: &str = "Examples:
  igra recover treasury --from s3://BUCKET/igra --keys /media/safe/keys
  igra recover treasury --from backups --patch '{\"kaspaNode\": {\"endpoints\": [\"grpc://kaspad:16110\"]}}'

Install the operator first, and make sure that the old members run nowhere. The command checks the backup before it changes
anything. The members stay halted until you confirm that the cancels and stops since the backup were repeated. They then move
all coins once to their own address, which takes an hour on the main network. Run the command again after an interruption.";

/// For a member's volume and image to come.
const STARTS_WITHIN: Duration = Duration::from_secs(600);
const LOOKS_FOR_FREEZE: Duration = Duration::from_secs(15);

#[derive(Args, Debug)]
pub struct Recover {
    #[command(flatten)]
    group: GroupName,
    /// The place that `igra backup` got as --to
    #[arg(long, value_name = "FOLDER|s3://BUCKET/PREFIX")]
    from: String,
    /// The name of a backup there [default: the newest]
    #[arg(long, value_name = "NAME")]
    at: Option<String>,
    /// The folder with the backups of the keys
    #[arg(long, value_name = "FOLDER", default_value = "keys")]
    keys: PathBuf,
    /// Instead of --keys, if the members' Secrets are in the cluster: your own manifest of the SignerGroup
    #[arg(long, value_name = "FILE", conflicts_with = "keys")]
    config: Option<PathBuf>,
    #[command(flatten)]
    passphrase: Passphrase,
    /// A GroupPolicy that is newer than the one in the backup
    #[arg(long, value_name = "FILE")]
    policy: Option<PathBuf>,
    /// Allow at once what the policy loosens, although its timelock may still run
    #[arg(long)]
    end_delay: bool,
    /// A JSON merge patch for the SignerGroup's spec, if this cluster needs other settings
    #[arg(long, value_name = "JSON", value_parser = object)]
    patch: Option<Value>,
    #[command(flatten)]
    target: Target,
    /// Do not ask. This also says that no cancel or stop has to be repeated
    #[arg(long)]
    yes: bool,
    /// How long to wait for each step
    #[arg(long, value_name = "TIME", default_value = "2h")]
    timeout: humantime::Duration,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

/// A recovery that the person has agreed to.
struct Recovery<'a> {
    cluster: &'a Cluster,
    plan: &'a Plan,
    reason: String,
    timeout: Duration,
    progress: &'a Progress,
}

impl Recover {
    pub async fn run(self) -> Result<()> {
        let (name, progress) = (self.group.required()?, Progress::new());
        let keys = self
            .config
            .as_deref()
            .map_or_else(|| KeyBackups::find(&self.keys, &name), KeyBackups::described_by)?;
        let place = Place::open(&self.from, &name)?;
        progress.doing(format!("reading the backup from {place}"));
        let chosen = plan::choose(&place, self.at.as_deref(), &keys).await?;
        progress.done(format!("the backup {} is undamaged, and a member has sealed it", chosen.0.about.name));
        let cluster = self.target.connect(&name).await?;
        let mut plan = Plan::make(chosen, &cluster, self.patch.as_ref(), self.policy.as_deref()).await?;
        self.check_policy(&plan, &progress)?;
        let owners = plan.signed.as_ref().map(|signed| signed.binding().owners);
        drop(progress);
        let restored = keys.open(&cluster, &plan.group, owners, &self.passphrase).await?;
        check_quorum(&plan.group, &restored.members)?;
        let needed = needed_but_suspended(&plan, &restored.members)?;
        plan.show()?;
        if !needed.is_empty() {
            eprintln!(
                "A quorum needs members that were suspended at the time of the backup: {}.",
                needed.join(", ")
            );
            confirm::ask("Start them too?", self.yes)?;
            plan.resume(&needed);
        }
        confirm::ask(
            if owners.is_some() { QUESTION } else { "Is that the policy that should count?" },
            self.yes,
        )?;
        if !plan.saved.about.halts.is_empty() {
            confirm::ask("Is the cause of each halt gone?", self.yes)?;
        }
        confirm::ask("Are you sure that the old members run nowhere else?", self.yes)?;

        let (about, progress) = (&plan.saved.about, &Progress::new());
        let reason = format!("igra recover, from the backup {}", about.name);
        let recovery = Recovery { cluster: &cluster, plan: &plan, reason, timeout: *self.timeout, progress };
        let has_new_tokens = recovery.make_objects(&restored).await?;
        let members = recovery.start(&restored.members).await?;
        let has_moved = recovery.give_history(&members).await?;
        recovery.release(&members, self.yes).await?;
        let has_moved = has_moved?;
        if !has_moved && !about.before_move {
            recovery.wait(&members).await?;
        }
        let members = Vec::from_iter(members.iter().map(|it| &it.member));
        match self.output {
            Output::Json => println!(
                "{}",
                json!({"namespace": cluster.namespace, "group": name, "address": about.address, "backup": about.name, "members": members, "halted": about.before_move})
            ),
            Output::Text if about.before_move => println!(
                "
{name} runs again, but is halted: the backup is older than the move, and lacks what the predecessor has cancelled.

Next:
- Recover the predecessor if it is lost too, and run: igra move PREDECESSOR --to {name}
- If it is gone for good, repeat each of its cancels and stops here, and run: igra resume --group {name}"
            ),
            Output::Text if has_moved => {
                println!(
                    "\n{name} runs again. Run `igra move` again, so that it moves later deposits to its successor."
                );
            }
            Output::Text => {
                println!(
                    "\nThe group {name} is back.\n\nNext:\n- Switch the backups on again: see igra backup --help."
                );
                println!("- Send open requests again, with the same ids.");
                if has_new_tokens {
                    println!(
                        "- Only your own tokens work. Let people and programs in again: see igra token --help."
                    );
                }
            }
        }
        Ok(())
    }

    fn check_policy(&self, plan: &Plan, progress: &Progress) -> Result<()> {
        let Some(signed) = &plan.signed else { return Ok(()) };
        let (policy, followed) = (Candidate::new(signed, self.policy.is_some()), &plan.saved.about.policies);
        policy.check_is_followed(followed)?;
        match policy.running_timelock(followed, Timestamp::now().as_second().unsigned_abs()) {
            Some(why) if !self.end_delay => bail!(why),
            Some(_) => progress.warn("this recovery ends the timelock of the policy"),
            None => {}
        }
        Ok(())
    }
}

impl Recovery<'_> {
    /// Returns whether the tokens are new.
    async fn make_objects(&self, restored: &Restored) -> Result<bool> {
        let (cluster, Plan { group, new_group, new_policy, saved, .. }) = (self.cluster, self.plan);
        cluster.make_namespace().await?;
        let policy = new_policy.clone().map(as_applied).transpose()?;
        let new_group = new_group.clone().map(|group| (group, PostParams::default()));
        create::<GroupPolicy>(cluster, policy.as_ref(), true).await?;
        create::<SignerGroup>(cluster, new_group.as_ref(), true).await?;
        for secret in &restored.secrets {
            crate::keys::create(cluster, secret).await?;
        }
        self.progress.done(format!(
            "the keys of {} in namespace {}",
            restored.members.join(", "),
            cluster.namespace
        ));
        let mut has_new_tokens = false;
        // Tokens are in no backup, where a withdrawn one would live on.
        if let Some(tokens) = &group.spec.api.tokens_secret_ref
            && cluster.api::<Secret>().get_metadata_opt(&tokens.name).await?.is_none()
        {
            let access = Access::to(group, saved.about.group_id)?;
            access.make(group_of(&group.spec).context("the group was checked")?.network(), &[])?;
            let members = group.spec.members.iter().map(|member| member.name.as_str());
            let administered = Vec::from_iter(members.filter(|member| access.admin_token(member).is_ok()));
            let person = access.name().unwrap_or_else(|| person(None));
            let secret = Tokens::first(&tokens.name, person, &access, &administered)?;
            crate::keys::create(cluster, &secret).await?;
            self.progress.done(format!("tokens for the API; yours are in {}", access.folder.display()));
            has_new_tokens = true;
        }
        create::<GroupPolicy>(cluster, policy.as_ref(), false).await?;
        create::<SignerGroup>(cluster, new_group.as_ref(), false).await?;
        self.progress.done("the policy and the group");
        Ok(has_new_tokens)
    }

    /// Starts the members one after another, and tells each what must not be paid. So each quorum has a member that knows
    /// it, wherever this command is interrupted. Returns those that run.
    async fn start(&self, with_keys: &[String]) -> Result<Vec<Beside>> {
        let group = &self.cluster.groups().get(&self.plan.group.name_any()).await?;
        let mut local =
            Vec::from_iter(group.spec.members.iter().filter_map(|it| Some((&it.name, it.local.as_ref()?))));
        local.sort_by_key(|(_, local)| local.suspend);
        let mut started = Vec::new();
        for (name, local) in local {
            if !with_keys.contains(name) || local.suspend && !Mark::RECOVERING.has(group, name) {
                self.progress
                    .warn(format!("going on without {name}, which is suspended or has no keys here"));
                continue;
            }
            let (member, suspension) = (
                Beside::new(self.cluster, group, name),
                Suspension::of(self.cluster, group, name, Mark::RECOVERING),
            );
            suspension.set(false).await?;
            match self.brief(&member).await {
                Ok(()) => started.push(member),
                Err(error) if beside::is_forbidden(&error) => return Err(error),
                // It ran before this command, perhaps in a group that pays.
                Err(error) if !local.suspend => {
                    return Err(error.context(format!(
                        "could not tell {name} what was cancelled: repair it, or suspend it"
                    )));
                }
                Err(error) => {
                    self.progress.warn(format!("going on without {name}: {}", in_words(&error)));
                    suspension.set(true).await?;
                    let stops = async || Ok(member.is_ready().await?.map(|_| format!("{name} to stop")));
                    self.progress.wait(self.timeout, stops).await?;
                }
            }
        }
        check_quorum(group, &Vec::from_iter(started.iter().map(|it| it.member.clone())))?;
        Ok(started)
    }

    async fn brief(&self, member: &Beside) -> Result<()> {
        let (Saved { about, history, .. }, name) = (&self.plan.saved, &member.member);
        let starts = async || match member.ask::<GroupAnswer>(&["predecessor", "status"]).await {
            Ok(view) => view.history().map(|_| None),
            Err(error) if beside::is_forbidden(&error) => Err(error),
            Err(_) => {
                let status =
                    self.cluster.groups().get(&self.plan.group.name_any()).await?.status.unwrap_or_default();
                if let Some(refused) =
                    ready::condition(&status, "Valid").filter(|it| it.reason == "WalletTaken")
                {
                    return Ok(Some(format!("the operator to accept the group: {}", refused.message)));
                }
                let why = status.members.into_iter().find(|it| it.name == *name).and_then(|it| it.message);
                Ok(Some(format!("{name} to start{}", why.map(|why| format!(": {why}")).unwrap_or_default())))
            }
        };
        self.progress.wait(self.timeout.min(STARTS_WITHIN), starts).await?;
        if about.before_move {
            Hold::AfterRecovery.set(member).await?;
        } else if !Hold::Repeats.was_lifted_at(&member.ask(&["halt", "status"]).await?) {
            Hold::Repeats.set(member).await?;
        }
        history.give_cancelled(member, &self.reason).await?;
        let mut signer = Signer::of(self.cluster, &self.plan.group, name, &Zeroizing::default());
        for Stop { ruling, by, .. } in &about.stops {
            match signer.post::<Value>("/v1/rulings", ruling).await {
                Err(error) if error.downcast_ref().is_some_and(is_needless) => {
                    self.progress.warn(format!("{name} does not need a stop of {by}: {error}"));
                }
                Err(error) => return Err(error),
                Ok(_) => {}
            }
        }
        self.progress.done(format!("{name} runs, and knows what was cancelled or stopped"));
        Ok(())
    }

    /// Returns whether the group has moved, which it may have done after the backup. The inner error names a gap.
    async fn give_history(&self, members: &[Beside]) -> Result<Result<bool>> {
        let (Plan { saved, signed, group, .. }, mut unknown, mut has_moved) = (self.plan, None, false);
        for member in members {
            let view = saved.history.give(member, &self.reason, self.timeout, self.progress).await?;
            has_moved |= view.has_moved();
            match view.history()?.lacks_through {
                Some(lacks) => unknown = unknown.max(Some((lacks, view.virtual_daa))),
                None => self.progress.done(format!("{} knows all that the group has paid", member.member)),
            }
            if let Some(signed) = signed {
                let order = Order {
                    signed,
                    reason: &self.reason,
                    ends_delay: false,
                    timeout: self.timeout.min(STARTS_WITHIN),
                };
                order.give(self.cluster, group, &member.member, self.progress).await?;
            }
        }
        let Some((lacks, daa_score)) = unknown else {
            return Ok(Ok(has_moved || saved.history.summary.moved));
        };
        let now = (daa_score, Timestamp::now().as_second().unsigned_abs());
        let when = |score| time(time_of(score, (saved.about.daa_score, saved.about.time), now));
        let (from, through) = saved
            .history
            .summary
            .through
            .map_or(("its beginning".to_owned(), 0), |score| (format!("about {}", when(score)), score));
        Ok(Err(anyhow!(
            "nothing shows what the group paid from {from} to about {} (DAA scores {through} to {lacks}): the backup ends \
             before the Kaspa node's memory begins.\nThe members hold every request, unless members in other clusters know \
             that time. If you have a later backup, run this command with it. Otherwise see \"Everything was restored or \
             lost\" in docs/runbook.md",
            when(lacks)
        )))
    }

    /// Lets the members sign once a person has repeated what the backup cannot know.
    async fn release(&self, members: &[Beside], yes: bool) -> Result<()> {
        let (name, mut held) = (self.plan.group.name_any(), Vec::new());
        for member in members {
            let view: GroupAnswer = member.ask(&["halt", "status"]).await?;
            match &view.halt {
                Some(_) if Hold::Repeats.is_only_halt_of(&view) => held.push(member),
                Some(halt) => self.progress.warn(format!("{} stays halted: {}", member.member, halt.text)),
                None => {}
            }
        }
        self.progress.warn(format!(
            "repeat each cancel and each stop since {} now, before the group pays. For a cancel you need: igra access --admin \
             --group {name} | igra token add --admin --group {name} -",
            time(self.plan.saved.about.cancels_until)
        ));
        let hash = self.plan.signed.as_ref().map(|signed| signed.hash());
        if hash.is_some() && self.plan.saved.about.policies.iter().any(|it| it.baseline == hash) {
            self.progress.warn("the owners have signed a newer policy: apply it now, before the group pays");
        }
        if !held.is_empty() {
            let answer = self.progress.ask(|| confirm::ask("Have all of them been repeated?", yes));
            answer.ok().context("the members stay halted: run this command again when they have been")?;
        }
        for member in held {
            Hold::Repeats.lift(member).await?;
        }
        Ok(())
    }

    /// A frozen group never becomes ready, and a guardian may repeat a freeze at any time.
    async fn wait(&self, members: &[Beside]) -> Result<()> {
        let (group, name) = (&self.plan.group, self.plan.group.name_any());
        let are_all =
            members.len() == group.spec.members.iter().filter(|member| member.local.is_some()).count();
        let kind = if are_all { "Ready" } else { "Available" };
        let frozen = async {
            for member in members.iter().cycle() {
                let view = member.ask::<GroupAnswer>(&["predecessor", "status"]).await;
                if view.is_ok_and(|view| view.stops.iter().any(Stop::is_freeze)) {
                    break;
                }
                tokio::time::sleep(LOOKS_FOR_FREEZE).await;
            }
        };
        tokio::select! {
            ready = ready::wait_for(kind, self.cluster, &name, self.timeout, self.progress) => drop(ready?),
            () = frozen => self.progress.warn("the group is frozen, and pays nothing until its policy lifts that"),
        }
        Ok(())
    }
}

/// Whether the policy has lifted a stop or dropped its guardian, or the payment has ended.
fn is_needless(refused: &Refused) -> bool {
    [403, 409, 410].contains(&refused.status)
        && refused.details["why"] != igra_core::Ignored::TooMany.as_str()
}

/// The members with keys that a person had suspended, if there is no quorum without them.
fn needed_but_suspended(plan: &Plan, with_keys: &[String]) -> Result<Vec<String>> {
    let group = &plan.group;
    let stays = |name: &String| {
        let member = group.spec.members.iter().find(|it| it.name == *name);
        member.and_then(|it| it.local.as_ref()).is_some_and(|it| it.suspend)
            && !Mark::RECOVERING.has(group, name)
    };
    let (suspended, others): (Vec<_>, Vec<_>) = with_keys.iter().cloned().partition(stays);
    match check_quorum(group, &others) {
        Ok(()) => Ok(Vec::new()),
        Err(_) if plan.new_group.is_some() => Ok(suspended),
        Err(error) => Err(error.context("first set `local.suspend` to false for enough members")),
    }
}

/// Members in other clusters count as running.
fn check_quorum(group: &SignerGroup, local: &[String]) -> Result<()> {
    let quorum = group_of(&group.spec).context("the SignerGroup is not valid")?.quorum().get();
    let lacking =
        group.spec.members.iter().filter(|member| member.local.is_some() && !local.contains(&member.name));
    let lacking = Vec::from_iter(lacking.map(|member| member.name.as_str()));
    ensure!(
        group.spec.members.len() - lacking.len() >= usize::from(quorum),
        "a payment needs {quorum} members, and {} have no keys here or do not start",
        lacking.join(", ")
    );
    Ok(())
}

async fn create<K: Resource<DynamicType = ()>>(
    cluster: &Cluster,
    object: Option<&(Value, PostParams)>,
    dry_run: bool,
) -> Result<()> {
    let Some((object, params)) = object else { return Ok(()) };
    let params = PostParams { dry_run, ..params.clone() };
    let made = cluster.untyped::<K>().create(&params, &serde_json::from_value(object.clone())?).await;
    made.map(drop).with_context(|| format!("could not make the {}", K::kind(&())))
}

/// The time of a DAA score, on the line through two known scores with their times.
fn time_of(score: u64, (then, at): (u64, u64), (now, utc): (u64, u64)) -> u64 {
    let seconds_each = utc.saturating_sub(at) as f64 / now.saturating_sub(then).max(1) as f64;
    (at as f64 + (score as f64 - then as f64) * seconds_each) as u64
}

fn object(text: &str) -> Result<Value> {
    Ok(Value::Object(serde_json::from_str(text)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_score_before_or_after_the_backup_gets_its_time() {
        let times = [900, 1_000, 1_500].map(|score| time_of(score, (1_000, 5_000), (2_000, 5_100)));

        assert_eq!(times, [4_990, 5_000, 5_050]);
    }
}
