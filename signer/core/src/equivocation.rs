//! Detects members that give two promises the same number, and keeps both signed messages as proof.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::MemberIndex;
use igra_tx::ProposalId;
use schemars::JsonSchema;
use serde::Serialize;

use crate::{Alarm, Coordinator, Row, Step, UnixSeconds, messages::Approve, rules::Rules};

// Number of promises remembered for each member, to notice two with the same number.
const PROMISES_KEPT: usize = 1_000;
// For so many of them the signed message is kept too, if it is not too long.
const ENVELOPES_KEPT: usize = 256;
const MAX_ENVELOPE_BYTES: usize = 4_096;
/// Maximum number of proofs kept against one member. One is enough, and a few more show better what happened.
pub(crate) const MAX_PROOFS: usize = 4;
/// If there are so many, a new proof replaces the last one after this time, in seconds. So the proofs show that it
/// happened again, and a member that lies all the time causes few writes.
const REPLACED_AFTER: u64 = 3_600;

/// Proof that a member gave one promise number to two proposals.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Equivocation {
    /// The number that was given twice.
    pub promise: u64,
    /// The proposal that came first with this number.
    pub first: ProposalId,
    /// The proposal that came later with this number.
    pub second: ProposalId,
    /// When the second one came.
    pub utc: UnixSeconds,
    /// Both signed approvals in hex. The first one may be missing.
    #[serde(flatten, serialize_with = "crate::old_names::envelope_fields")]
    #[schemars(with = "crate::old_names::EnvelopeFields")]
    pub envelope: [Option<String>; 2],
}

/// The promises of a member that are remembered, by number.
#[derive(Clone, Debug, Default)]
pub(crate) struct Promised {
    by_number: std::collections::BTreeMap<u64, ProposalId>,
    envelopes: std::collections::BTreeMap<u64, Vec<u8>>,
    /// Later promises under a number that was used already. They may come again, and each is news only once.
    contradictions: std::collections::BTreeSet<(u64, ProposalId)>,
}

impl Promised {
    /// The first proposal that got this number, and its signed message if that is still kept. If the number is new, the
    /// approval is remembered.
    fn first(&mut self, approve: &Approve, envelope: &[u8]) -> (ProposalId, Option<Vec<u8>>) {
        if let Some(first) = self.by_number.get(&approve.promise) {
            return (*first, self.envelopes.get(&approve.promise).cloned());
        }
        self.by_number.insert(approve.promise, approve.proposal);
        if self.by_number.len() > PROMISES_KEPT {
            self.by_number.pop_first();
        }
        if envelope.len() <= MAX_ENVELOPE_BYTES {
            self.envelopes.insert(approve.promise, envelope.to_vec());
        }
        if self.envelopes.len() > ENVELOPES_KEPT {
            self.envelopes.pop_first();
        }
        (approve.proposal, None)
    }

    /// Notes a contradiction. Returns whether it is new.
    fn contradicts(&mut self, approve: &Approve) -> bool {
        let is_new = self.contradictions.insert((approve.promise, approve.proposal));
        if self.contradictions.len() > PROMISES_KEPT {
            self.contradictions.pop_first();
        }
        is_new
    }
}

impl<R: Rules> Coordinator<R> {
    pub(crate) fn remember_promise(
        &mut self,
        from: MemberIndex,
        approve: &Approve,
        envelope: &[u8],
        step: &mut Step,
    ) {
        let peer = self.peers.entry(from).or_default();
        let promise = approve.promise;
        let (first, earlier) = peer.promised.first(approve, envelope);
        if promise > peer.promise {
            (peer.promise, peer.last_approval) = (promise, Some(envelope.to_vec()));
        }
        if first == approve.proposal || !peer.promised.contradicts(approve) {
            return;
        }
        let known = self.proposals.get(&first).and_then(|tracked| tracked.approvals.get(&from));
        let earlier = earlier.or_else(|| known.map(|known| known.envelope.clone()));
        let envelope = [earlier.map(hex::encode), Some(hex::encode(envelope))];
        let second = approve.proposal;
        let proof = Equivocation { promise, first, second, utc: self.now.utc, envelope };
        self.keep_proof(from, proof, step);
    }

    fn keep_proof(&mut self, member: MemberIndex, proof: Equivocation, step: &mut Step) {
        let Equivocation { promise, first, second, .. } = proof;
        let kept = self.equivocations.entry(member).or_default();
        // After a restart, the two promises may come in the other order.
        let both = [(first, second), (second, first)];
        if kept.iter().any(|known| known.promise == promise && both.contains(&(known.first, known.second))) {
            return;
        }
        step.alarms.push(Alarm::Equivocation { member, promise, first, second });
        let is_old = |last: &mut Equivocation| last.utc.0.saturating_add(REPLACED_AFTER) <= proof.utc.0;
        if kept.len() >= MAX_PROOFS {
            kept.pop_if(is_old);
        }
        if kept.len() < MAX_PROOFS {
            kept.push(proof);
            step.writes.push(Row::equivocations(member, kept));
        }
    }
}
