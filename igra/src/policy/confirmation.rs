//! Confirms the owners' policy at members, unless that would let one of them skip its timelock.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use igra_api::{Refusal, routes};
use igra_config::SignedPolicy;
use igra_core::Ignored;
use igra_core::SignedPolicyView;
use igra_crds::{LocalMember, MemberSpec, SignerGroup, convert::group_of};
use igra_group::Digest;
use kube::ResourceExt;

use super::describe;
use crate::{
    cluster::Cluster,
    connect::{PodExec, exec, group_view},
    keys::{member, secret_name},
    terminal::{Progress, in_words, time},
};

pub const QUESTION: &str = "Have the owners told you that this is their newest policy?";

const EVERY: Duration = Duration::from_secs(2);
/// For so long, errors are those of a pod that starts, and their advice would mislead.
const USUAL_START: Duration = Duration::from_secs(60);
/// The refusals that waiting does not end: the member has no owners, or cannot read their policy.
const LASTING: [Ignored; 2] = [Ignored::NothingToClear, Ignored::Stopped];

pub struct PolicyConfirmation<'a> {
    pub signed: &'a SignedPolicy,
    pub reason: &'a str,
    pub ends_delay: bool,
    pub timeout: Duration,
}

impl PolicyConfirmation<'_> {
    /// Repeats the admin command until the member runs, has this policy, and has heard from its Kaspa node.
    pub async fn give(&self, pod: &PodExec, progress: &Progress) -> Result<()> {
        let (began, member) = (Instant::now(), &pod.member);
        let request =
            igra_api::PolicyConfirmation::new(self.signed.hash(), self.ends_delay, self.reason.to_owned());
        while let Err(error) = pod.call(routes::CONFIRM_POLICY, &request).await {
            let is_lasting =
                error.downcast_ref().is_some_and(|it: &Refusal| LASTING.iter().any(|why| it.is_because(why)));
            if began.elapsed() > self.timeout || is_lasting || exec::is_hopeless(&error) {
                bail!("{member}: {}", in_words(&error));
            }
            progress.doing(match began.elapsed() < USUAL_START {
                true => format!("waiting for {member} to start, get the policy and read the chain"),
                false => format!("still waiting for {member}: {}", in_words(&error)),
            });
            tokio::time::sleep(EVERY).await;
        }
        progress.done(format!("the policy is confirmed at {member}"));
        Ok(())
    }
}

/// The local members that must not get a confirmation yet, each with a warning. A new database has no earlier policy, so it
/// would allow at once what the timelock holds at the other members.
pub async fn would_skip_timelock(
    cluster: &Cluster,
    group: &SignerGroup,
    signed: &SignedPolicy,
    progress: &Progress,
) -> Vec<String> {
    if signed.owners().delay.is_none() {
        return Vec::new();
    }
    let (mut unproven, mut known) = (Vec::new(), Vec::new());
    for member in group.spec.members.iter().filter(|member| member.local.is_some()) {
        let answer = PodExec::new(cluster, group, &member.name).group().await;
        match answer.ok().and_then(|answer| answer.state.signed_policy) {
            Some(status) if group_view::knows_timelock(&status) => known.push(status),
            Some(_) | None => unproven.push(member.name.clone()),
        }
    }
    known.retain(|status| status.signature.owners == signed.binding().owners);
    if known.is_empty() {
        progress.warn(
            "no member in this cluster knows whether the timelock of this policy has ended, and a member \
             with a new database applies the policy immediately. A new group has no timelock to wait for. In any \
             other group, stop now if the timelock may still be running, and confirm the policy after its end",
        );
        return Vec::new();
    }
    let Some(end) = end_of_timelock(signed.hash(), &known) else { return Vec::new() };
    for member in &unproven {
        progress.warn(format!(
            "{member} has a new database or does not respond, and could skip the timelock. Confirm the \
             policy after {end}, once no member is halted. `igra policy confirm --end-delay` would end the \
             timelock at all members in this cluster"
        ));
    }
    unproven
}

/// When the timelock of a policy ends, in words. `None` if the members that have the policy say that it has ended.
fn end_of_timelock(policy: Digest, known: &[SignedPolicyView]) -> Option<String> {
    match known
        .iter()
        .filter(|status| status.signature.hash == policy)
        .map(|status| status.delayed_until)
        .max()
    {
        Some(until) => until.map(|until| time(until.0).to_string()),
        None => Some("its timelock, which begins when the other members get this policy".to_owned()),
    }
}

/// Fails unless the policy counts for this group.
pub fn check_for(signed: &SignedPolicy, group: &SignerGroup) -> Result<()> {
    let wallet = group_of(&group.spec).context("the SignerGroup is not valid: `igra status` says why")?;
    let counts = signed.check_for(&wallet, signed.binding().owners);
    counts.map_err(|problem| anyhow::anyhow!("the policy is not valid for this group: {}", problem.what))
}

/// The members of this cluster. An editor can call a member remote that runs here, so that is looked at too.
pub async fn local_members<'a>(
    cluster: &Cluster,
    group: &'a SignerGroup,
    progress: &Progress,
) -> Result<Vec<(&'a MemberSpec, &'a LocalMember)>> {
    let mut found = Vec::new();
    for member @ MemberSpec { name, .. } in &group.spec.members {
        let Some(local) = &member.local else {
            let has_keys = member::find(cluster, &secret_name(&group.name_any(), name)).await?.is_some();
            let runs = PodExec::new(cluster, group, name).is_ready().await?.is_some();
            ensure!(
                !has_keys && !runs,
                "the SignerGroup lists {name} as remote, but its Secret or its pod is in this namespace"
            );
            progress.warn(format!("{name} runs in another cluster: run this command there too"));
            continue;
        };
        found.push((member, local));
    }
    ensure!(!found.is_empty(), "this cluster runs no member of the group");
    Ok(found)
}

/// Says which policy it is, so that the administrator can compare that with what the owners told him.
pub fn show(signed: &SignedPolicy) {
    eprintln!(
        "This is {}, signed by {}.\n{}",
        describe::name(signed),
        signed.signed_by().join(", "),
        describe::owners(signed)
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_that_still_has_the_earlier_policy_does_not_show_that_a_timelock_has_ended() {
        let [old, new] = [1, 2].map(|byte| Digest([byte; 32]));
        let at = |hash: Digest, until: Option<u64>| {
            let policy = serde_json::json!({
                "owners": old, "serial": 1, "hash": hash, "signedBy": [], "confirmed": true, "readable": true, "delayedUntil": until,
            });
            serde_json::from_value(policy).unwrap()
        };

        assert!(end_of_timelock(new, &[at(old, None)]).is_some());
        assert_eq!(end_of_timelock(new, &[at(new, None), at(new, Some(900))]), Some(time(900).to_string()));
        assert_eq!(end_of_timelock(new, &[at(old, None), at(new, None)]), None);
    }
}
