//! The state of one event inside this signer.

use std::collections::{BTreeMap, BTreeSet};

use igra_group::MemberIndex;
use igra_tx::ProposalId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    Millis, RefusalCode, Shortage, UnixSeconds, Verdict, VerifiedEvent, contradictions::HeldPayment,
    records::EventRecord, void::Objection,
};

/// How far an event is, as the records and this member's node show.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum SessionState {
    /// Verified here, no proposal approved yet.
    Verified,
    /// A rule does not allow the payment now.
    Held,
    /// A rule forbids the payment.
    Denied,
    /// The deadline passed before this signer approved anything.
    Expired,
    /// This signer has promised to sign a transaction for it.
    Approved,
    /// This signer has sent its partial.
    Signed,
    /// m partials were combined into a valid transaction.
    Assembled,
    /// This member's Kaspa node has taken the transaction.
    Submitted,
    /// The transaction is in the chain, but could still be undone.
    Accepted,
    /// The transaction pays the event, and lies deep enough to be reported to the client.
    Settled,
    /// A final transaction pays the event.
    Paid,
    /// A final transaction voids the event, so it can never be paid.
    Void,
}

/// An event that was verified here and that no final transaction names yet.
#[derive(Clone, Debug)]
pub(crate) struct Session {
    pub event: VerifiedEvent,
    pub seen: UnixSeconds,
    /// The earliest deadline that any policy gave it.
    pub deadline: Option<UnixSeconds>,
    /// When this process began to wait for it.
    pub since: Millis,
    /// The known proposals for it.
    pub proposals: BTreeSet<ProposalId>,
    /// The proposal that the proposer of a view proposed, with the view.
    pub proposed: Option<(u64, ProposalId)>,
    /// The proposal that came for a view that this signer has not reached, with the view.
    pub early: Option<(u64, ProposalId)>,
    /// The last refusal that this signer sent, so that it does not send the same one again.
    pub refused: Option<(u64, ProposalId, RefusalCode)>,
    /// Why this signer could not draft for it.
    pub blocked: Option<String>,
    /// The money that the group lacks to pay it now.
    pub shortage: Option<Shortage>,
    /// Since when the policy allows it and there is money for it, as far as this process knows.
    pub payable_since: Option<UnixSeconds>,
    /// The kinds of draft errors that were logged. Each is logged once.
    pub told_faults: BTreeSet<&'static str>,
    /// The last verdict of the policy.
    pub verdict: Option<Verdict>,
    /// The last refusals by members, each with its detail.
    pub refusals: BTreeMap<MemberIndex, (RefusalCode, String)>,
    /// Members that named it as the reason of a refusal, with the view of the refusal.
    pub refused_by_name: BTreeMap<MemberIndex, u64>,
    /// This signer's own objections to paying it.
    pub objection: Objection,
    /// The round in which the verifier judged its evidence last; see `Proofs`.
    pub proof_round: u64,
    /// Members that say that a final transaction names it.
    pub final_claims: BTreeSet<MemberIndex>,
    /// Members that say that it has lapsed at them.
    pub lapsed_at: BTreeSet<MemberIndex>,
    /// The payment that each member holds for it, once it is known that they are not all the same.
    pub held_payments: BTreeMap<MemberIndex, HeldPayment>,
}

impl Session {
    pub(crate) fn new(record: EventRecord, since: Millis) -> Self {
        Self {
            event: record.event,
            seen: record.seen,
            deadline: record.deadline,
            since,
            proposals: BTreeSet::new(),
            proposed: None,
            early: None,
            refused: None,
            blocked: None,
            shortage: None,
            payable_since: None,
            told_faults: BTreeSet::new(),
            verdict: None,
            refusals: BTreeMap::new(),
            refused_by_name: BTreeMap::new(),
            objection: Objection::default(),
            proof_round: 0,
            final_claims: BTreeSet::new(),
            lapsed_at: BTreeSet::new(),
            held_payments: BTreeMap::new(),
        }
    }

    /// The part that is stored.
    pub(crate) fn record(&self) -> EventRecord {
        EventRecord { event: self.event.clone(), seen: self.seen, deadline: self.deadline }
    }

    /// The proposal that was proposed in this view.
    pub(crate) fn proposed_in(&self, view: u64) -> Option<ProposalId> {
        let of_view = |(proposed, id): (u64, ProposalId)| (proposed == view).then_some(id);
        self.proposed.and_then(of_view).or_else(|| self.early.and_then(of_view))
    }
}
