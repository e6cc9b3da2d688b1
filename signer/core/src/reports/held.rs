//! Reports the approvals that held payments need, the policy's administrators, recipients' names, vetoes and freezes.

use igra_group::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{coordinator::Coordinator, parts::events::session::Session, prelude::*};

/// An approval tier (`above`) that applies to a payment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct AboveView {
    /// The number of approvers who must approve the payment.
    pub approvals: u8,
    /// The approvers who have approved the payment, separately or by signing the request.
    pub answered: Vec<String>,
    /// The approvers of the tier who have not approved the payment yet.
    pub unanswered: Vec<String>,
    /// When the tier's `wait` ends at this member.
    pub until: Option<UnixSeconds>,
}

/// A veto or freeze that is in force at this member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct StopView {
    /// A policy lifts the veto or freeze by listing this hash under `lifted`.
    pub hash: Digest,
    /// The guardian's name.
    pub by: String,
    /// The veto or freeze with the guardian's signature.
    pub ruling: Ruling,
}

/// Names the guardian, the veto or freeze and its reason, for example `anna has frozen the group: laptop stolen`.
impl std::fmt::Display for StopView {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} has {}", self.by, self.ruling.says)
    }
}

impl AboveView {
    /// How many more approvers must approve the payment.
    pub fn lacks(&self) -> usize {
        usize::from(self.approvals).saturating_sub(self.answered.len())
    }
}

impl<R: Rules> Coordinator<R> {
    /// The vetoes and freezes that are in force, the freezes first.
    pub fn stops(&self) -> Vec<StopView> {
        let stops = self.rulings.stops.keys().filter(|id| self.facts().is_in_force(id));
        let view = |id| {
            let (by, ruling) = (self.facts().guardian_of(id)?.clone(), self.rulings.all.get(id)?.clone());
            Some(StopView { hash: id.hash, by, ruling })
        };
        stops.filter_map(view).collect()
    }

    /// The signed messages in which members have vouched for the vetoes and freezes in force. A client that verifies
    /// them sees which member has stored which, and need not trust this member.
    pub fn proofs_of_stops(&self) -> BTreeSet<Vec<u8>> {
        let stops = self.rulings.stops.iter().filter(|(id, _)| self.facts().is_in_force(id));
        let proofs: BTreeSet<&[u8]> = stops.flat_map(|(_, by)| by.values()).map(AsRef::as_ref).collect();
        proofs.into_iter().map(<[u8]>::to_vec).collect()
    }

    /// For each approver of an approval tier (`above`), the number of held payments that await their approval.
    pub fn awaited_answers(&self) -> BTreeMap<String, usize> {
        let lines = self.facts().policies().flat_map(|policy| &policy.restrictions.above);
        let mut counts: BTreeMap<String, usize> =
            lines.flat_map(|line| &line.approvers).map(|name| (name.clone(), 0)).collect();
        let awaits = |session: &&Session| {
            session.verdict.as_ref().and_then(Verdict::code) == Some(DenialCode::AwaitsApprovers)
        };
        for session in
            self.events.held.iter().filter_map(|event| self.events.sessions.get(event)).filter(awaits)
        {
            let lines = self.above(session).into_iter().filter(|line| line.lacks() > 0);
            for name in BTreeSet::from_iter(lines.flat_map(|line| line.unanswered)) {
                *counts.entry(name).or_default() += 1;
            }
        }
        counts
    }

    /// The keys that both the newest and the previous policy name as administrators. Empty unless the policy is signed
    /// by owners and confirmed, because editing the policy must not be enough to end a halt.
    pub(crate) fn administrators(&self) -> BTreeSet<String> {
        let is_trusted = self.readiness.signed_policy.is_some() && !self.readiness.awaits_policy();
        let counts = |key: &String| is_trusted && self.facts().policies().all(|it| it.is_administrator(key));
        self.policy.rules.people.iter().map(|person| person.public_key.clone()).filter(counts).collect()
    }

    /// The address of each recipient name on which the newest and the previous policy agree. Clients pay by these
    /// names, so a member whose policy is unconfirmed shows none.
    pub(crate) fn recipient_names(&self) -> BTreeMap<String, String> {
        let named = |to| Some((self.name_of(to)?, self.setup.format_address(to)));
        self.policy.rules.names.keys().filter_map(named).collect()
    }

    pub(crate) fn name_of(&self, recipient: &Script) -> Option<String> {
        let name = self.policy.rules.names.get(recipient).filter(|_| !self.readiness.awaits_policy())?;
        self.facts().policies().all(|policy| policy.names.get(recipient) == Some(name)).then(|| name.clone())
    }

    pub(crate) fn above(&self, session: &Session) -> Vec<AboveView> {
        let (facts, mut views) = (self.facts(), Vec::new());
        for (policy, line) in facts.approval_tiers_for(&session.event.payment) {
            let has_answered =
                |name: &String| facts.has_approved_payment(policy.person(name), &session.event);
            let (answered, unanswered) = line.approvers.iter().cloned().partition(has_answered);
            let until = line.end_of_wait(session.seen.0).map(UnixSeconds);
            let view = AboveView { approvals: line.approvals, answered, unanswered, until };
            if !views.contains(&view) {
                views.push(view);
            }
        }
        views
    }
}
