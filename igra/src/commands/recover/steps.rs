//! Carries out a recovery: creates the resources, starts the members halted, gives them the history, and lets them pay.

use std::time::Duration;

use anyhow::{Context, Result, anyhow};
use futures::future::join_all;
use igra_api::{AcceptedToken, AdminRequest, ErrorCode, SavedStop, routes};
use igra_core::StopView;
use igra_crds::{ConditionType, GroupPolicy, RECOVERED, SignerGroup};
use igra_group::Digest;
use kube::{
    Resource, ResourceExt,
    api::{Patch, PatchParams},
};
use serde_json::{Value, json};

use super::{check_quorum, keys::Restored, plan::Plan};
use crate::{
    backup::{AwaitedPolicy, Hold, Saved, is_needless_stop, is_unknown_key},
    cluster::{Cluster, Suspension, SuspensionAnnotation, apply, ready},
    connect::{PodExec, exec, group_view, is_refusal},
    keys::{Credentials, Tokens, access_request::person, certificate},
    policy::confirmation::PolicyConfirmation,
    terminal::{Progress, confirm, in_words, now, time},
};

/// For a member's volume and image to come.
const STARTS_WITHIN: Duration = Duration::from_secs(600);
const LOOKS_FOR_FREEZE: Duration = Duration::from_secs(15);

pub struct Recovery<'a> {
    pub cluster: &'a Cluster,
    pub plan: &'a Plan,
    pub reason: String,
    /// The hash that `--await-policy` names.
    pub newest_policy: Option<Digest>,
    pub ends_delay: bool,
    pub timeout: Duration,
    pub progress: &'a Progress,
}

impl Recovery<'_> {
    /// `tokens` are those to restore beside this person's, if the Secret with the tokens is lost.
    pub async fn make_objects(&self, restored: &Restored, tokens: Option<&[AcceptedToken]>) -> Result<()> {
        let (cluster, Plan { group, new_group, new_policy, saved, .. }) = (self.cluster, self.plan);
        cluster.make_namespace().await?;
        create::<GroupPolicy>(cluster, new_policy.as_ref(), true).await?;
        create::<SignerGroup>(cluster, new_group.as_ref(), true).await?;
        for secret in &restored.secrets {
            crate::keys::member::create(cluster, secret).await?;
        }
        self.progress.done(format!(
            "the keys of {} are in namespace {}",
            restored.members.join(", "),
            cluster.namespace
        ));
        if let Some((name, certificate)) = &restored.certificate {
            certificate.store(cluster, name).await?;
            self.progress.done(format!("the Secret {name} has the certificate that igra init created"));
        }
        if let Some(name) = certificate::provide(cluster, group).await? {
            self.progress.warn(format!(
                "the Secret {name} was lost, and now has a self-signed certificate. Put your own certificate \
                 into it, or repeat `igra access create --out` for each application"
            ));
        }
        if let Some((secret, others)) = group.spec.api.tokens_secret_ref.as_ref().zip(tokens) {
            let access = Credentials::to(group, saved.about.group_id)?;
            access.make_tokens(&[])?;
            let members = group.spec.members.iter().map(|member| member.name.as_str());
            let administered = Vec::from_iter(members.filter(|member| access.admin_token(member).is_ok()));
            let person = access.name().unwrap_or_else(|| person(None));
            let secret = Tokens::first(&secret.name, (person, &access), &administered, others)?;
            crate::keys::member::create(cluster, &secret).await?;
            self.progress.done(format!("API tokens; yours are in {}", access.folder.display()));
        }
        create::<GroupPolicy>(cluster, new_policy.as_ref(), false).await?;
        create::<SignerGroup>(cluster, new_group.as_ref(), false).await?;
        let recovered = Patch::Merge(json!({"metadata": {"annotations": {RECOVERED: "true"}}}));
        cluster.groups().patch_metadata(&group.name_any(), &PatchParams::default(), &recovered).await?;
        self.progress.done("the GroupPolicy and the SignerGroup are in place");
        Ok(())
    }

    /// Starts the members one after another, and sends each the requests that must not be paid. So each quorum has a
    /// member that knows them, wherever this command is interrupted. Returns the running members.
    pub async fn start(&self, with_keys: &[String]) -> Result<Vec<PodExec>> {
        let group = &self.cluster.groups().get(&self.plan.group.name_any()).await?;
        let mut local =
            Vec::from_iter(group.spec.members.iter().filter_map(|it| Some((&it.name, it.local.as_ref()?))));
        local.sort_by_key(|(_, local)| local.suspend);
        let mut started = Vec::new();
        for (name, local) in local {
            if !with_keys.contains(name)
                || local.suspend && !SuspensionAnnotation::RECOVERING.has(group, name)
            {
                self.progress
                    .warn(format!("continuing without {name}, which is suspended or has no keys here"));
                continue;
            }
            let (member, suspension) = (
                PodExec::new(self.cluster, group, name),
                Suspension::of(self.cluster, group, name, SuspensionAnnotation::RECOVERING),
            );
            suspension.set(false).await?;
            match self.brief(&member).await {
                Ok(()) => {
                    // An earlier run may have named a policy, and the next members must not start without it.
                    if self.awaited_policy().is_none() {
                        AwaitedPolicy::check_at(&member).await?;
                    }
                    started.push(member);
                }
                Err(error) if exec::is_hopeless(&error) => return Err(error),
                // It ran before this command, perhaps in a group that pays.
                Err(error) if !local.suspend => {
                    return Err(error.context(format!(
                        "could not send the cancelled requests to {name}: repair or suspend that member"
                    )));
                }
                Err(error) => {
                    self.progress.warn(format!("continuing without {name}: {}", in_words(&error)));
                    suspension.set(true).await?;
                    let stops = async || Ok(member.is_ready().await?.map(|_| format!("{name} to stop")));
                    self.progress.wait(self.timeout, stops).await?;
                }
            }
        }
        check_quorum(group, &Vec::from_iter(started.iter().map(|it| it.member.clone())))?;
        Ok(started)
    }

    async fn brief(&self, member: &PodExec) -> Result<()> {
        let (Saved { about, history, .. }, name) = (&self.plan.saved, &member.member);
        let starts = async || match member.group().await {
            Ok(view) => group_view::history(&view).map(|_| None),
            Err(error) if exec::is_hopeless(&error) => Err(error),
            Err(_) => {
                let status =
                    self.cluster.groups().get(&self.plan.group.name_any()).await?.status.unwrap_or_default();
                let valid = ConditionType::Valid.among(&status.conditions);
                if let Some(refused) = valid.filter(|it| it.reason == "WalletTaken") {
                    return Ok(Some(format!("the operator to accept the group: {}", refused.message)));
                }
                let why = status.members.into_iter().find(|it| it.name == *name).and_then(|it| it.message);
                Ok(Some(format!("{name} to start{}", why.map(|why| format!(": {why}")).unwrap_or_default())))
            }
        };
        self.progress.wait(self.timeout.min(STARTS_WITHIN), starts).await?;
        // A restored PVC may remember the end of the same halt from an earlier recovery.
        let view = member.group().await?;
        if about.before_move || view.quarantine.is_some() || !Hold::AwaitsRepeatedCancels.was_lifted_at(&view)
        {
            self.hold(member).await?;
        }
        history.give_cancelled(member, &self.reason).await?;
        self.give_stops(member).await?;
        if view.is_copy() {
            member.call(routes::REJOIN, &AdminRequest::new(self.reason.clone())).await?;
        }
        self.progress.done(format!("{name} is running, and has the backup's cancels, vetoes and freezes"));
        Ok(())
    }

    async fn hold(&self, member: &PodExec) -> Result<()> {
        if let Some(policy) = self.awaited_policy() {
            policy.set(member).await?;
        }
        let is_before_move = self.plan.saved.about.before_move;
        if is_before_move { Hold::AfterRecovery } else { Hold::AwaitsRepeatedCancels }.set(member).await
    }

    /// Fails unless the member then has every saved stop that is in force under its policy.
    async fn give_stops(&self, member: &PodExec) -> Result<()> {
        let name = &member.member;
        for StopView { ruling, by, hash, .. } in &self.plan.saved.about.stops {
            let Err(refused) = member.call(routes::RULE, ruling).await else { continue };
            let why_needless = if refused.downcast_ref().is_some_and(is_unknown_key) {
                match member.call(routes::RESTORE_STOP, &SavedStop::new(ruling.clone(), by.clone())).await {
                    Ok(_) => continue,
                    Err(error) if is_refusal(&error, ErrorCode::NothingToDo) => error,
                    Err(error) => {
                        return Err(
                            error.context(format!("could not restore the veto or freeze {hash} by {by}"))
                        );
                    }
                }
            } else if refused.downcast_ref().is_some_and(is_needless_stop) {
                refused
            } else {
                return Err(refused);
            };
            self.progress.warn(format!("{name} does not need a veto or freeze by {by}: {why_needless}"));
        }
        Ok(())
    }

    /// Returns whether the group has moved, which it may have done after the backup. The inner error names a gap.
    pub async fn give_history(&self, members: &[PodExec]) -> Result<Result<bool>> {
        let (Plan { saved, signed, .. }, mut unknown, mut has_moved) = (self.plan, None, false);
        let give = |member| saved.history.give(member, &self.reason, self.timeout, self.progress);
        for (member, view) in members.iter().zip(join_all(members.iter().map(give)).await) {
            let view = view?;
            has_moved |= view.has_moved();
            match group_view::history(&view)?.lacks_through {
                Some(lacks) => unknown = unknown.max(Some((lacks, view.virtual_daa))),
                None => self.progress.done(format!("{} has the group's full payment history", member.member)),
            }
            if let Some(signed) = signed {
                self.restart_timelock(member, signed.hash()).await?;
                let order = PolicyConfirmation {
                    signed,
                    reason: &self.reason,
                    ends_delay: self.ends_delay,
                    timeout: self.timeout.min(STARTS_WITHIN),
                };
                order.give(member, self.progress).await?;
            }
            self.confirm_records(member).await?;
        }
        let Some((lacks, daa_score)) = unknown else {
            return Ok(Ok(has_moved || saved.history.summary.moved));
        };
        let present = (daa_score, now());
        let when = |score| time(time_of(score, (saved.about.daa_score, saved.about.time), present));
        let (from, through) = saved
            .history
            .summary
            .through
            .map_or(("its beginning".to_owned(), 0), |score| (format!("about {}", when(score)), score));
        Ok(Err(anyhow!(
            "the group's payment history is missing from {from} to about {} (DAA scores {through} to \
             {lacks}): the backup ends before the Kaspa node's pruning window begins.\nThe members hold \
             every request, unless members in other clusters have the history of that period. If you have a \
             later backup, run this command with it. Otherwise see \"The payment history is lost\" in \
             docs/runbook.md",
            when(lacks)
        )))
    }

    /// Skips a member that is not halted: an earlier run has finished there, and the timelock may have ended since.
    async fn restart_timelock(&self, member: &PodExec, newest: Digest) -> Result<()> {
        let Some(previous) = &self.plan.previous else { return Ok(()) };
        if member.group().await?.halt.is_none() {
            return Ok(());
        }
        let (name, mut restart) =
            (&member.member, igra_api::PolicyConfirmation::new(newest, false, self.reason.clone()));
        restart.previous = Some(previous.to_yaml());
        let restarts = async || match member.call(routes::CONFIRM_POLICY, &restart).await {
            Ok(_) => Ok(None),
            Err(error) => Ok(Some(format!("{name} to restart the timelock: {}", in_words(&error)))),
        };
        self.progress.wait(self.timeout.min(STARTS_WITHIN), restarts).await?;
        self.progress.done(format!("the timelock runs at {name}"));
        Ok(())
    }

    /// The member has everything that the backup forbids, and its halt waits for what was forbidden later.
    async fn confirm_records(&self, member: &PodExec) -> Result<()> {
        let confirms = async || {
            if !member.group().await?.needs_confirmation() {
                return Ok(None);
            }
            // It may have found its rollback only after `brief`.
            self.hold(member).await?;
            let error =
                member.call(routes::CONFIRM_RECORDS, &AdminRequest::new(self.reason.clone())).await.err();
            Ok(error.map(|error| format!("{} to confirm its database: {}", member.member, in_words(&error))))
        };
        self.progress.wait(self.timeout.min(STARTS_WITHIN), confirms).await
    }

    /// Lets the members sign once a person has repeated what the backup cannot know.
    pub async fn lift_halts(&self, members: &[PodExec], yes: bool) -> Result<()> {
        let (name, mut held) = (self.plan.group.name_any(), Vec::new());
        for member in members {
            let view = member.group().await?;
            match &view.halt {
                Some(_) if Hold::AwaitsRepeatedCancels.is_only_halt_of(&view) => held.push(member),
                Some(halt) => self.progress.warn(format!("{} stays halted: {}", member.member, halt.text)),
                None => {}
            }
        }
        self.await_newest_policy(members).await?;
        let rights = match self.plan.signed {
            Some(_) => "a token (igra access grant), and the key of the requester or of a policy administrator. Or run igra-signer \
                        forbid in each member's pod".to_owned(),
            None => format!("igra access request --admin --group {name} | igra access grant --admin --group {name} -"),
        };
        // Members that were rolled back unnoticed may have dated the backup, so the date is only a hint.
        let hint = match self.plan.saved.about.cancels_until {
            0 => "The backup may lack any of them".to_owned(),
            until => format!("The backup has those that the members knew at {}", time(until)),
        };
        self.progress.warn(format!(
            "repeat every cancel, veto, freeze and halt that still applies, before the group resumes payments. \
             {hint}. To cancel, run igra cancel --id ID --source NAME --reason TEXT, for which you need: {rights}"
        ));
        if !held.is_empty() {
            let answer = self.progress.ask(|| confirm::ask("Have all of them been repeated?", yes));
            answer.ok().context(
                "the members stay halted: repeat the cancels, vetoes, freezes and halts, then run this \
                 command again",
            )?;
        }
        for member in held {
            Hold::AwaitsRepeatedCancels.lift(member).await?;
        }
        Ok(())
    }

    /// A recovery with the earlier policy must not pay without what the newest one has tightened. That includes
    /// members that stay halted for another reason, because `igra-signer halt clear` does not ask for the policy.
    async fn await_newest_policy(&self, members: &[PodExec]) -> Result<()> {
        let Some(newest) = self.awaited_policy() else { return Ok(()) };
        if self.newest_policy != self.plan.signed.as_ref().map(|signed| signed.hash()) {
            self.progress.warn("the owners have signed a newer policy: apply it now");
        }
        for member in members {
            let awaited = async || {
                let policy = member.group().await?.state.signed_policy;
                Ok((!newest.is_met_by(policy.as_ref()))
                    .then(|| format!("{} to get the newer policy", member.member)))
            };
            self.progress.wait(self.timeout, awaited).await?;
        }
        Ok(())
    }

    fn awaited_policy(&self) -> Option<AwaitedPolicy> {
        let hash = self.plan.signed.as_ref()?.hash();
        let is_replaced = || self.plan.saved.about.policies.iter().any(|it| it.baseline == Some(hash));
        match self.newest_policy {
            Some(newest) => Some(AwaitedPolicy::Exactly(newest)),
            None => is_replaced().then_some(AwaitedPolicy::After(hash)),
        }
    }

    /// Returns whether the group is frozen. It then never becomes ready, and a guardian may repeat a freeze at any time.
    pub async fn wait(&self, members: &[PodExec]) -> Result<bool> {
        let (group, name) = (&self.plan.group, self.plan.group.name_any());
        let are_all =
            members.len() == group.spec.members.iter().filter(|member| member.local.is_some()).count();
        let kind = if are_all { ConditionType::Ready } else { ConditionType::Available };
        let frozen = async {
            for member in members.iter().cycle() {
                let view = member.group().await;
                if view.is_ok_and(|view| view.freeze().is_some()) {
                    break;
                }
                tokio::time::sleep(LOOKS_FOR_FREEZE).await;
            }
        };
        tokio::select! {
            ready = ready::wait(kind, self.cluster, &name, self.timeout, self.progress) => ready.map(|_| false),
            () = frozen => {
                self.progress.warn("the group is frozen, and cannot pay until its policy lifts the freeze");
                Ok(true)
            }
        }
    }
}

async fn create<K: Resource<DynamicType = ()>>(
    cluster: &Cluster,
    object: Option<&Value>,
    dry_run: bool,
) -> Result<()> {
    let Some(object) = object else { return Ok(()) };
    let params = apply::params(dry_run);
    let made = cluster.untyped::<K>().create(&params, &serde_json::from_value(object.clone())?).await;
    made.map(drop).with_context(|| format!("could not create the {}", K::kind(&())))
}

/// The time of a DAA score, on the line through two known scores with their times.
fn time_of(score: u64, (then, at): (u64, u64), (now, utc): (u64, u64)) -> u64 {
    let seconds_each = utc.saturating_sub(at) as f64 / now.saturating_sub(then).max(1) as f64;
    (at as f64 + (score as f64 - then as f64) * seconds_each) as u64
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
