//! Asks members how they see their group, for a backup, a recovery or a move.

use anyhow::{Context, Result};
use futures::future::join_all;
use igra_api::{GroupAnswer, MemberState, Refusal, routes};
use igra_core::{HistoryView, SignedPolicyView};

use crate::{
    connect::{Round, Signer},
    terminal::{Progress, in_words},
};

/// The name is the one under which it was asked, because admin commands go to the pod of that name.
pub async fn of(signer: &mut Signer) -> Result<GroupAnswer> {
    let mut view = signer.call(routes::GROUP, &()).await?;
    view.state.member = signer.member.clone();
    Ok(view)
}

/// Leaves out the members that do not answer.
pub async fn of_each(signers: &mut [Signer]) -> Vec<GroupAnswer> {
    Round::needing_majority_of(signers.len()).ask_each(signers, of).await.into_iter().flatten().collect()
}

/// Drops the signers that do not answer. Fails if none does.
pub async fn of_those_who_answer(signers: &mut Vec<Signer>, progress: &Progress) -> Result<Vec<GroupAnswer>> {
    let answers = join_all(signers.iter_mut().map(of)).await;
    let (mut views, mut causes) = (Vec::new(), Vec::new());
    for (signer, answer) in std::mem::take(signers).into_iter().zip(answers) {
        match answer {
            Ok(view) => {
                history(&view)?;
                views.push(view);
                signers.push(signer);
            }
            Err(error) => {
                progress.warn(format!("continuing without {}: {}", signer.member, in_words(&error)));
                causes.push(error);
            }
        }
    }
    if views.is_empty() {
        // A member that is down must not hide why the others refuse.
        let cause = causes.into_iter().max_by_key(|error| error.is::<Refusal>());
        return Err(cause
            .context("this cluster runs no member")?
            .context("the request failed at every member"));
    }
    Ok(views)
}

pub fn history(state: &MemberState) -> Result<&HistoryView> {
    state.history().with_context(|| {
        format!("{} reports no payment history: {}", state.member, igra_group::UPGRADE_FIRST)
    })
}

/// A new database cannot tell whether the policy's timelock has ended.
pub fn knows_timelock(policy: &SignedPolicyView) -> bool {
    policy.confirmed || policy.delayed_until.is_some()
}

/// The view of a member of a small group, with these fields changed.
#[cfg(test)]
pub fn sample(changes: serde_json::Value) -> GroupAnswer {
    let hash = "11".repeat(32);
    let mut view = serde_json::json!({
        "group": hash, "network": "simnet", "address": "", "threshold": 2, "quorum": 2, "members": [], "configDigest": hash,
        "policyDigest": hash, "epoch": 1, "promise": 0, "view": 0, "proposer": "", "nodeSynced": true, "balanceSompi": "0",
        "coins": 0, "spendableSompi": "0", "liveSessions": 0, "heldSessions": 0, "finalEvents": 0, "tags": [],
        "administrators": [], "recipientNames": {},
    });
    json_patch::merge(&mut view, &changes);
    serde_json::from_value(view).unwrap()
}
