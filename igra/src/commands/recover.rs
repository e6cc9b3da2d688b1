//! `igra recover`: recreates a lost group from a backup and its key backups. It can be rerun after any interruption.

mod keys;
mod needs;
mod plan;
mod requests;
mod steps;
mod timelock;
mod tokens;

use std::{
    io::{IsTerminal, stdin},
    path::PathBuf,
};

use anyhow::{Context, Result, ensure};
use clap::Args;
use futures::future::join_all;
use igra_api::Intervention;
use igra_config::{SignedPolicy, text::visible};
use igra_core::InterventionKind;
use igra_crds::{
    SignerGroup,
    convert::{group_of, local_nodes},
    role::Role,
};
use igra_group::Digest;
use kube::ResourceExt;
use serde_json::{Value, json};

use self::{keys::KeyBackups, plan::Plan, steps::Recovery, timelock::Candidate};
use crate::{
    backup::{BackupLocation, Hold, bucket_of},
    cluster::{Cluster, ClusterFlags, GroupName, SuspensionAnnotation},
    connect::PodExec,
    keys::{Passphrase, Wrapping, companion::Given},
    policy::confirmation::QUESTION,
    terminal::{Output, Progress, confirm, now},
};

pub const EXAMPLES: &str = "Examples:
  igra recover treasury --from s3://BUCKET/igra --keys /media/safe/keys --bucket-env s3.env
  igra recover treasury --from backups --patch '{\"kaspaNode\": {\"endpoints\": [\"grpc://kaspad:16110\"]}}'

Install the operator first, and make sure that the old members are not running anywhere. The command verifies the
backup before it changes anything. The members stay halted until you confirm that every cancel, veto, freeze and halt
that the backup lacks has been repeated. They then sweep all funds to the group's own address, which takes an hour on
mainnet. A timelock that may still be running restarts. The command also works on a group that Git has already
recreated. If it is interrupted, run it again.";

/// The members record this with each admin command, followed by the backup's name.
const REASON: &str = "igra recover, from the backup";

#[derive(Args, Debug)]
pub struct Recover {
    #[command(flatten)]
    group: GroupName,
    /// The backup location [default: spec.backup.to, if the SignerGroup is in the cluster]
    #[arg(long, value_name = "DIR|s3://BUCKET/PREFIX")]
    from: Option<String>,
    /// A file with the bucket's AWS_ variables. They also go into the backup's Secret, if that is lost
    #[arg(long, value_name = "FILE")]
    bucket_env: Option<PathBuf>,
    /// The name of the backup to recover from [default: the newest]
    #[arg(long, value_name = "NAME")]
    at: Option<String>,
    /// The directory with the key backups, or with a subdirectory from `igra-signer keygen` for each member
    #[arg(long, value_name = "DIR", default_value = "keys")]
    keys: PathBuf,
    /// Your own SignerGroup manifest, instead of --keys if the members' Secrets are in the cluster. It only determines
    /// which members may have signed the backup; the settings come from the backup and --patch
    #[arg(long, value_name = "FILE", conflicts_with = "keys")]
    config: Option<PathBuf>,
    #[command(flatten)]
    passphrase: Passphrase,
    #[command(flatten)]
    wrapping: Wrapping,
    /// A GroupPolicy that is newer than the one in the backup
    #[arg(long, value_name = "FILE")]
    policy: Option<PathBuf>,
    /// Keep the members halted until you have applied the signed policy with this hash. Its timelock then restarts
    #[arg(long, value_name = "HASH", conflicts_with = "end_delay")]
    await_policy: Option<Digest>,
    /// Apply the policy's looser rules immediately, even if its timelock is still running
    #[arg(long)]
    end_delay: bool,
    /// Restore none of the backup's API tokens, and replace your own, for example because they were stolen
    #[arg(long)]
    without_tokens: bool,
    /// A JSON merge patch for the SignerGroup's spec, if this cluster needs different settings
    #[arg(long, value_name = "JSON", value_parser = object)]
    patch: Option<Value>,
    #[command(flatten)]
    target: ClusterFlags,
    /// Do not ask for confirmation. This also confirms that no cancel, veto, freeze or halt has to be repeated
    #[arg(long)]
    yes: bool,
    /// How long to wait for each step
    #[arg(long, value_name = "TIME", default_value = "2h")]
    timeout: humantime::Duration,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

struct Lost {
    name: String,
    namespace: String,
    location: String,
}

impl Recover {
    pub async fn run(self) -> Result<()> {
        let (Lost { name, namespace, location }, progress) = (self.lost_group().await?, Progress::new());
        let keys = self
            .config
            .as_deref()
            .map_or_else(|| KeyBackups::find(&self.keys, &name), KeyBackups::described_by)?;
        let for_backup = Given::variables(Role::Backup, self.bucket_env.as_deref())?;
        let place = BackupLocation::open_with(&location, &name, &for_backup.as_text());
        let place = if bucket_of(&location)?.is_some() { place? } else { place.context(plan::NO_BACKUP)? };
        progress.doing(format!("reading the backup from {place}"));
        let chosen = plan::choose(&place, self.at.as_deref(), &keys).await?;
        progress.done(format!("the backup {} is intact and has a valid signature", chosen.0.about.name));
        let cluster = self.target.connect(&namespace).await?;
        let mut plan =
            Plan::make(chosen, &cluster, self.patch.as_ref(), self.policy.as_deref(), self.await_policy)
                .await?;
        let owners = plan.signed.as_ref().map(|signed| signed.binding().owners);
        ensure!(
            owners.is_some() || self.await_policy.is_none(),
            "--await-policy needs a policy that owners have signed"
        );
        let loses_owners = owners.is_none() && !plan.saved.about.policies.is_empty();
        ensure!(
            !loses_owners || self.policy.is_some(),
            "the group had owners at the time of the backup, but its GroupPolicy is not signed. Use the owners' \
             newest policy and the newest key backups. If those key backups are lost, pass an unsigned policy \
             with --policy, and run `igra policy pin` after the recovery"
        );
        drop(progress);
        let restored = keys.open(&cluster, &plan.group, owners, &self.passphrase, &self.wrapping).await?;
        plan.declare_vault(&restored.vault)?;
        check_quorum(&plan.group, &restored.members)?;
        needs::check(&cluster, &plan.group, &restored.members).await?;
        plan.previous = match self.previous_policy(&plan) {
            Ok(previous) => previous,
            Err(_) if was_confirmed_by_recovery(&cluster, &plan, &restored.members).await => None,
            Err(error) => return Err(error),
        };
        if let Some(signed) =
            plan.signed.as_ref().filter(|_| plan.previous.is_some() && self.needs_recognition(&plan))
        {
            eprintln!(
                "The members were halted during the timelock of the policy {}, perhaps to stop a thief. The recovery \
                 restarts that timelock.",
                signed.hash()
            );
            confirm::ask("Do the owners recognise this policy?", false)
                .context("have the owners sign a new policy, and pass it with --policy")?;
        }
        follow_survivors(&cluster, &mut plan, &restored.members).await?;
        let needed = needed_but_suspended(&plan, &restored.members)?;
        restored.check_has_no_old_secrets()?;
        plan.show();
        if loses_owners {
            eprintln!(
                "The group had owners, but this policy is not signed, and these keys predate the owners. Anyone \
                 who can edit the GroupPolicy will control the funds."
            );
            confirm::ask("Recover the group without its owners?", self.yes)?;
        }
        if !needed.is_empty() {
            eprintln!(
                "A quorum needs members that were suspended at the time of the backup: {}.",
                needed.join(", ")
            );
            confirm::ask("Start them too?", self.yes)?;
            plan.resume(&needed);
        }
        let hash = plan.signed.as_ref().map(SignedPolicy::hash);
        let question = match (owners, self.await_policy.filter(|awaited| Some(*awaited) != hash)) {
            (Some(_), None) => QUESTION,
            (Some(_), Some(_)) => "Was this the owners' policy before the newer one that you will apply?",
            (None, _) => "Is this the policy that the group should enforce?",
        };
        confirm::ask(question, self.yes)?;
        if !plan.saved.about.halts.is_empty() {
            confirm::ask("Has the cause of each halt been fixed?", self.yes)?;
        }
        let tokens = tokens::to_restore(&cluster, &plan, self.without_tokens, self.yes).await?;
        confirm::ask("Are you sure that the old members are not running anywhere else?", self.yes)?;

        let (about, progress) = (&plan.saved.about, &Progress::new());
        let reason = format!("{REASON} {}", about.name);
        let recovery = Recovery {
            cluster: &cluster,
            plan: &plan,
            reason,
            newest_policy: self.await_policy,
            ends_delay: self.end_delay,
            timeout: *self.timeout,
            progress,
        };
        recovery.make_objects(&restored, tokens.as_deref()).await?;
        let has_new_tokens = tokens.as_ref().is_some_and(Vec::is_empty);
        let members = recovery.start(&restored.members).await?;
        let ids = requests::give(&place, about.time, &members, progress);
        let (has_moved, open) = tokio::join!(recovery.give_history(&members), ids);
        let has_moved = has_moved?;
        recovery.lift_halts(&members, self.yes).await?;
        let has_moved = has_moved?;
        let is_frozen = !has_moved && !about.before_move && recovery.wait(&members).await?;
        let steps =
            needs::provide_companions(&cluster, &plan.group, (&location, for_backup), tokens.is_some())
                .await?;
        let members = Vec::from_iter(members.iter().map(|it| &it.member));
        match self.output {
            Output::Json => println!(
                "{}",
                json!({"namespace": cluster.namespace, "group": name, "address": about.address, "backup": about.name, "members": members, "halted": about.before_move, "frozen": is_frozen, "openRequests": open})
            ),
            Output::Text if about.before_move => println!(
                "
{name} is running again, but is halted: the backup predates the move, so it lacks the predecessor's cancelled requests.

Next:
- Recover the predecessor if it is lost too, and run: igra move PREDECESSOR --to {name}
- If it cannot be recovered, repeat its cancels, vetoes and freezes in {name}, and run: igra resume --group {name}"
            ),
            Output::Text if has_moved => {
                println!(
                    "\n{name} is running again. Run `igra move` again, so that the group forwards later \
                     deposits to its successor."
                );
            }
            Output::Text => {
                let spec = &plan.group.spec;
                println!("\nThe group {name} is recovered.\n\nNext:");
                if loses_owners {
                    println!("- Give the group its owners again: see igra policy pin --help.");
                }
                if spec.backup.is_none() {
                    println!("- Enable backups again: see docs/guides/back-up-and-recover.md.");
                }
                for step in steps {
                    println!("- {step}");
                }
                if is_frozen {
                    println!("- The group is frozen. When the cause is fixed, lift the freeze: see igra show held --group {name}");
                }
                println!("- When `igra status {name}` shows that the group is ready, resend open requests with the same ids.");
                if !open.is_empty() {
                    println!("  {}", requests::in_brief(&open));
                }
                if has_new_tokens {
                    println!(
                        "- Only your own tokens work. Grant people and applications access again: see igra \
                         access --help."
                    );
                }
            }
        }
        Ok(())
    }

    /// A SignerGroup that Git has recreated supplies what the flags leave out.
    async fn lost_group(&self) -> Result<Lost> {
        if let (Some(name), Some(location)) = (self.group.given(), self.from.clone()) {
            return Ok(Lost { name: name.to_owned(), namespace: name.to_owned(), location });
        }
        let advice = "pass the group's name, and the location of its backups with --from";
        let (cluster, group) = self.target.group(self.group.given()).await.context(advice)?;
        let (name, declared) = (group.name_any(), group.spec.backup.map(|backup| backup.to));
        let location =
            self.from.clone().or(declared).context("the group declares no backups").context(advice)?;
        eprintln!("Recovering {name} in namespace {} from {}.", cluster.namespace, visible(&location));
        if self.from.is_none() {
            // An editor could name a copy of older backups, which lack the latest cancels.
            ensure!(
                !self.yes && stdin().is_terminal(),
                "anyone who can edit the SignerGroup can have set this location: pass it with --from"
            );
            confirm::ask(
                "Anyone who can edit the SignerGroup can have set this location. Is it right?",
                false,
            )?;
        }
        Ok(Lost { name, namespace: cluster.namespace, location })
    }

    /// Whether a halt has kept the policy in its timelock, and `--await-policy` does not vouch for it.
    fn needs_recognition(&self, plan: &Plan) -> bool {
        plan.signed.as_ref().is_some_and(|signed| {
            self.await_policy != Some(signed.hash())
                && Candidate::new(signed, false).is_kept_by_halt(&plan.saved.about.policies)
        })
    }

    /// The policy with which the timelock restarts, if it may still run. Fails if the recovery would shorten it.
    fn previous_policy(&self, plan: &Plan) -> Result<Option<SignedPolicy>> {
        let Some(signed) = &plan.signed else { return Ok(None) };
        let (followed, now) = (&plan.saved.about.policies, now());
        let older = |hash: Digest| plan.older.iter().find(|old| old.hash() == hash);
        let is_awaited = self.await_policy == Some(signed.hash());
        let is_newest = !followed.is_empty()
            && followed.iter().all(|it| it.hash == signed.hash() || older(it.hash).is_some());
        let policy = Candidate::new(signed, self.policy.is_some() || is_awaited || is_newest);
        policy.check_is_followed(followed)?;
        let Some(why) = policy.running_timelock((followed, plan.saved.about.time), now) else {
            return Ok(None);
        };
        if self.end_delay {
            Progress::new().warn("this recovery ends the timelock of the policy");
            return Ok(None);
        }
        let previous =
            policy.previous(followed, now).map_or(plan.older.first().filter(|_| is_awaited), older);
        let previous = previous.with_context(|| why.clone())?;
        // `--yes` must not let a thief's policy through.
        ensure!(!self.needs_recognition(plan) || !self.yes && stdin().is_terminal(), why);
        let allowed = &previous.binding().nodes;
        let has_node = |(key, urls): (&str, &[String])| {
            allowed.get(key).is_some_and(|it| urls.iter().any(|url| it.contains(url)))
        };
        ensure!(
            local_nodes(&plan.group.spec).all(has_node),
            "during the timelock, each member needs a Kaspa node that the previous policy names too. Provide \
             such a node, or add --end-delay to apply the policy's looser rules immediately"
        );
        Ok(Some(previous.clone()))
    }
}

/// Whether an earlier run has settled the policy of all members. `igra policy confirm` does not count, because it knows
/// nothing of the backup.
async fn was_confirmed_by_recovery(cluster: &Cluster, plan: &Plan, with_keys: &[String]) -> bool {
    let is_confirmed = async |member: PodExec| {
        let is_ours =
            |it: &Intervention| it.kind == InterventionKind::PolicyConfirmed && it.reason.contains(REASON);
        member.group().await.is_ok_and(|view| {
            view.signed_policy.as_ref().is_some_and(|policy| policy.confirmed)
                && (view.interventions.iter().any(is_ours)
                    || Hold::AwaitsRepeatedCancels.was_lifted_at(&view))
        })
    };
    let starting = with_keys.iter().filter(|name| !stays_suspended(&plan.group, name));
    let members = starting.map(|name| PodExec::new(cluster, &plan.group, name));
    plan.new_group.is_none() && !join_all(members.map(is_confirmed)).await.contains(&false)
}

/// A member that has kept its database may know a previous policy that is newer than the backup, and forbids more.
async fn follow_survivors(cluster: &Cluster, plan: &mut Plan, with_keys: &[String]) -> Result<()> {
    let (Some(previous), None) = (&mut plan.previous, &plan.new_group) else { return Ok(()) };
    for name in with_keys {
        let view = PodExec::new(cluster, &plan.group, name).group().await;
        let Some(hash) = view.ok().and_then(|view| view.state.signed_policy?.baseline) else { continue };
        *previous = timelock::newer_baseline(previous, hash, &plan.older).with_context(|| {
            format!(
                "{name} still enforces the previous policy {hash}, which the backup lacks. Run `igra backup` \
                 with the same location, and then this command again"
            )
        })?;
    }
    Ok(())
}

/// The members with keys that a person had suspended, if there is no quorum without them.
fn needed_but_suspended(plan: &Plan, with_keys: &[String]) -> Result<Vec<String>> {
    let group = &plan.group;
    let (suspended, others): (Vec<_>, Vec<_>) =
        with_keys.iter().cloned().partition(|name| stays_suspended(group, name));
    match check_quorum(group, &others) {
        Ok(()) => Ok(Vec::new()),
        Err(_) if plan.new_group.is_some() => Ok(suspended),
        Err(error) => Err(error.context("first set `local.suspend` to false for enough members")),
    }
}

/// Whether a person has suspended the member, and not this command.
fn stays_suspended(group: &SignerGroup, name: &str) -> bool {
    let local = group.spec.members.iter().find(|it| it.name == name).and_then(|it| it.local.as_ref());
    local.is_some_and(|it| it.suspend) && !SuspensionAnnotation::RECOVERING.has(group, name)
}

/// Members in other clusters count as running.
fn check_quorum(group: &SignerGroup, local: &[String]) -> Result<()> {
    let quorum = group_of(&group.spec).context("the SignerGroup is not valid")?.quorum().get();
    let lacking =
        group.spec.members.iter().filter(|member| member.local.is_some() && !local.contains(&member.name));
    let lacking = Vec::from_iter(lacking.map(|member| member.name.as_str()));
    ensure!(
        group.spec.members.len() - lacking.len() >= usize::from(quorum),
        "a payment needs {quorum} members, but these members have no keys here or do not start: {}",
        lacking.join(", ")
    );
    Ok(())
}

fn object(text: &str) -> Result<Value> {
    Ok(Value::Object(serde_json::from_str(text)?))
}
