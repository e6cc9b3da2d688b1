//! The halts that keep members from paying until they know what was cancelled before a move or a recovery, and
//! have the owners' newest policy.

use anyhow::{Result, bail};
use igra_api::{AdminRequest, ClearHalt, GroupAnswer, Halt, MemberState, routes};
use igra_core::{InterventionKind, SignedPolicyView, Stop, StopKind};
use igra_group::Digest;

use crate::connect::PodExec;

/// A signer puts this before the reason of an admin command from its own pod.
const AT_THE_SOCKET: &str = "console: ";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hold {
    /// The move has not begun, so the group has paid nothing.
    BeforeMove,
    /// The group came back from a backup that is older than the move.
    AfterRecovery,
    /// Nobody has confirmed yet that the cancels and stops since the backup were repeated.
    AwaitsRepeatedCancels,
}

/// The policy that members need after a recovery from an earlier one, because it may forbid more.
#[derive(Clone, Copy, Debug)]
pub enum AwaitedPolicy {
    Exactly(Digest),
    After(Digest),
}

impl Hold {
    /// The hold that a move lifts, if it is a member's only halt.
    pub fn of(view: &MemberState) -> Option<Self> {
        [Self::BeforeMove, Self::AfterRecovery].into_iter().find(|hold| hold.is_only_halt_of(view))
    }

    /// A hold for an [`AwaitedPolicy`] does not count as another halt.
    pub fn is_only_halt_of(self, view: &MemberState) -> bool {
        stops(view).filter(|stop| AwaitedPolicy::of(stop).is_none()).map(|stop| stop.kind).eq([self.kind()])
    }

    pub fn is_among_halts_of(self, view: &MemberState) -> bool {
        stops(view).any(|stop| stop.kind == self.kind())
    }

    pub async fn set(self, member: &PodExec) -> Result<()> {
        member.call(routes::HALT, &AdminRequest::new(self.kind().hold_reason(None))).await.map(drop)
    }

    /// Fails if the member lacks its policy, or has got another halt since the caller looked.
    pub async fn lift(self, member: &PodExec) -> Result<()> {
        let view = AwaitedPolicy::check_at(member).await?;
        if let Some(halt) = view.halt.as_ref().filter(|_| !self.is_only_halt_of(&view)) {
            bail!("{} stays halted: {}", member.member, halt.text);
        }
        let clear = ClearHalt::new(self.reason_to_lift().to_owned(), view.halt.map(|halt| halt.text));
        member.call(routes::CLEAR_HALT, &clear).await.map(drop)
    }

    /// Whether this hold was lifted on the member's present volume.
    pub fn was_lifted_at(self, view: &MemberState) -> bool {
        let is_ours = |reason: &str| reason.strip_prefix(AT_THE_SOCKET) == Some(self.reason_to_lift());
        view.interventions.iter().any(|it| it.kind == InterventionKind::HaltCleared && is_ours(&it.reason))
    }

    fn kind(self) -> StopKind {
        match self {
            Self::BeforeMove => StopKind::Move,
            Self::AfterRecovery => StopKind::MoveAfterRecovery,
            Self::AwaitsRepeatedCancels => StopKind::Recovery,
        }
    }

    fn reason_to_lift(self) -> &'static str {
        match self {
            Self::BeforeMove => "igra move",
            Self::AfterRecovery => "igra move, after a recovery",
            Self::AwaitsRepeatedCancels => "igra recover: cancels and stops were repeated",
        }
    }
}

impl AwaitedPolicy {
    pub fn is_met_by(self, policy: Option<&SignedPolicyView>) -> bool {
        policy.is_some_and(|policy| match self {
            Self::Exactly(hash) => policy.signature.hash == hash,
            Self::After(hash) => policy.signature.hash != hash,
        })
    }

    /// Records it in the member's halt, so that it outlasts an interrupted command.
    pub async fn set(self, member: &PodExec) -> Result<()> {
        member.call(routes::HALT, &AdminRequest::new(self.reason())).await.map(drop)
    }

    /// Fails if the member's halt names a policy that has not arrived. Only the last one counts, so that another run of
    /// `igra recover` can correct it.
    pub fn check(member: &str, view: &MemberState) -> Result<()> {
        let last = stops(view).filter_map(|stop| Self::of(&stop)).last();
        let Some(awaited) = last.filter(|it| !it.is_met_by(view.signed_policy.as_ref())) else {
            return Ok(());
        };
        bail!(
            "{member} waits for the owners' policy after a recovery: {}. If the owners have signed a newer \
             policy, run igra recover again with its hash in --await-policy",
            awaited.reason()
        )
    }

    /// The same in a pod. Returns the member's state.
    pub async fn check_at(member: &PodExec) -> Result<MemberState> {
        let view = member.group().await?.state;
        Self::check(&member.member, &view).map(|()| view)
    }

    fn reason(self) -> String {
        match self {
            Self::Exactly(hash) => StopKind::AwaitedPolicy.hold_reason(Some(hash)),
            Self::After(hash) => StopKind::LaterPolicy.hold_reason(Some(hash)),
        }
    }

    fn of(stop: &Stop) -> Option<Self> {
        match stop.kind {
            StopKind::AwaitedPolicy => stop.hash.map(Self::Exactly),
            StopKind::LaterPolicy => stop.hash.map(Self::After),
            _ => None,
        }
    }
}

fn stops(view: &MemberState) -> impl Iterator<Item = Stop> {
    view.halt.iter().flat_map(Halt::all_stops)
}

/// Whether the group has a predecessor, and none of these members has received the predecessor's history.
pub fn all_wait(views: &[GroupAnswer]) -> bool {
    views.iter().all(|it| it.predecessor.is_some() && (it.succeeded().is_none() || Hold::of(it).is_some()))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn view(answer: Value) -> GroupAnswer {
        crate::connect::group_view::sample(answer)
    }

    #[test]
    fn only_a_volume_that_the_move_had_halted_counts_as_older_than_the_move() {
        let with = |kind: &str, reason: &str| {
            Hold::BeforeMove.was_lifted_at(&view(
                json!({"interventions": [{"utc": 1, "about": "", "kind": kind, "reason": reason}]}),
            ))
        };

        assert!(with("halt_cleared", "console: igra move"));
        assert!(!with("halt_cleared", "console: igra move, after a recovery"));
        assert!(!with("halt_cleared", "console: practice") && !with("ended_elsewhere", "console: igra move"));
    }

    #[test]
    fn only_the_last_awaited_policy_keeps_a_member_halted() {
        let [old, wrong, newest] = [1, 2, 3].map(|byte| Digest([byte; 32]));
        let member = |awaited: &[AwaitedPolicy], hash: Digest| {
            let hold = Hold::AfterRecovery.kind().hold_reason(None);
            let reasons =
                awaited.iter().map(|it| it.reason()).chain([hold]).map(|it| format!("console: {it}"));
            view(json!({
                "halt": {"cause": "administrator", "since": 1, "text": Vec::from_iter(reasons).join("; ")},
                "signedPolicy": {"owners": old, "serial": 1, "hash": hash, "signedBy": [], "confirmed": true, "readable": true},
            }))
        };
        let may_resume = |awaited: &[_], hash| AwaitedPolicy::check("alpha", &member(awaited, hash)).is_ok();
        let corrected = [wrong, newest].map(AwaitedPolicy::Exactly);

        assert_eq!([old, wrong, newest].map(|hash| may_resume(&corrected, hash)), [false, false, true]);
        assert_eq!([old, newest].map(|hash| may_resume(&[AwaitedPolicy::After(old)], hash)), [false, true]);
        assert_eq!(Hold::of(&member(&corrected, old)), Some(Hold::AfterRecovery));
    }

    #[test]
    fn a_successor_waits_until_one_member_has_the_coins_and_no_hold() {
        let member = |begun: Option<u64>, hold: Option<Hold>| {
            let halt = hold.map(|hold| json!({"cause": "administrator", "since": 1, "text": format!("console: {}", hold.kind().hold_reason(None))}));
            view(
                json!({"predecessor": {"group": "11".repeat(32), "address": "", "begun": begun, "awaited": []}, "halt": halt}),
            )
        };

        assert!(all_wait(&[member(None, None), member(Some(5), Some(Hold::BeforeMove))]));
        assert!(all_wait(&[member(Some(5), Some(Hold::AfterRecovery))]));
        assert!(!all_wait(&[member(None, None), member(Some(5), None)]));
        assert!(!all_wait(&[view(json!({}))]));
    }
}
