//! The records of an event: while it is open, when it is closed, and when it has ended.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::Sompi;
use igra_tx::{EventKey, PayloadHash, Payment, ProposalKind, TransactionId};

use crate::{
    messages::{EndedEvent, KnownProposal},
    values::{Cancelled, Denial, DenialCode, SessionState, UnixSeconds, VerifiedEvent},
};

// How long an event stays open after its deadline, for messages that are still in flight. Stored `Closed` records
// include it (see `Closed::deadline`), so a change needs a new version of the records.
pub(crate) const LINGER: UnixSeconds = UnixSeconds(60);
/// Placeholder for the payload hash of an event that was cancelled before it arrived, or that only the chain showed.
pub(crate) const UNKNOWN_PAYLOAD: PayloadHash = PayloadHash::from_bytes([0; 32]);
// How many refused events the database keeps, in a ring buffer.
pub(crate) const MAX_REFUSED: u64 = 1_000;

/// An event and when this signer first saw it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct EventRecord {
    pub event: VerifiedEvent,
    pub seen: UnixSeconds,
    /// The earliest deadline that any policy gave the event.
    pub deadline: Option<UnixSeconds>,
}

/// The record that an event has ended. It is kept forever, so that the event is never paid again.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Tombstone {
    pub transaction: TransactionId,
    pub kind: ProposalKind,
    pub daa_score: u64,
    pub utc: UnixSeconds,
    /// The payment, unless the event is known only from an imported payment history.
    pub payment: Option<Payment>,
    /// The fee of the transaction, and the number of events that share it, if that is known.
    pub fee: Option<(Sompi, u32)>,
}

/// This signer's stored objections to paying an event: a cancel, invalid evidence, or a different payment under its id.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Objection {
    pub cancelled: Option<Cancelled>,
    /// The code with which the verifier refused the evidence.
    pub unproven: Option<String>,
    pub contradicted: bool,
}

/// The record (*note*) that remains of a closed event: one that was denied or expired, and was dropped from memory.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Closed {
    pub payload: PayloadHash,
    /// When the event was first seen. Its deadline may count from then.
    pub seen: UnixSeconds,
    /// From this time on, new evidence does not reopen the event.
    pub since: UnixSeconds,
    pub denial: Denial,
    pub objection: Objection,
    /// The event itself, if its evidence is no longer valid. Peers' evidence could then not reopen the event, not even
    /// for a void. An event that may be paid already is kept too, so that it is found by its id.
    pub event: Option<VerifiedEvent>,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct RefusedEvent {
    pub event: EventKey,
    pub denial: Denial,
    pub utc: UnixSeconds,
}

/// The events of one accepted transaction that were dropped from memory, with the keys of their records on disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Unloaded {
    /// For each event of the transaction, whether this signer has its evidence.
    pub is_known: Vec<bool>,
    /// When the first of the events was seen.
    pub first_seen: UnixSeconds,
    /// The last round of verification that covered all of the events.
    pub proof_round: u64,
    /// The proposal of the transaction, with the members that approved and signed it as far as this signer knew.
    pub proposal: Option<KnownProposal>,
    /// The promise numbers of this signer's approvals for the events.
    pub promises: Vec<u64>,
    /// Other signed transactions for the events.
    pub signed: Vec<TransactionId>,
}

impl Objection {
    /// The denial for a cancel or for invalid evidence. `contradicted` (different payments under one id) forbids no
    /// payment, because the first evidence was valid when it arrived.
    pub(crate) fn denial(&self) -> Option<Denial> {
        if let Some(Cancelled { by, utc }) = &self.cancelled {
            return Some(Denial::new(DenialCode::Cancelled, "cancel", format!("by {by}"), utc.0));
        }
        let code = self.unproven.as_ref()?;
        Some(Denial::new(DenialCode::Unproven, "sources", code, "a proof that verifies"))
    }
}

impl Closed {
    pub(crate) fn known_payload(&self) -> Option<PayloadHash> {
        Some(self.payload).filter(|payload| *payload != UNKNOWN_PAYLOAD)
    }

    /// The deadline that the event had when it was closed.
    pub(crate) fn deadline(&self) -> UnixSeconds {
        UnixSeconds(self.since.0.saturating_sub(LINGER.0))
    }

    pub(crate) fn state(&self) -> SessionState {
        match self.denial.code {
            DenialCode::DeadlinePassed => SessionState::Expired,
            code if code.only_holds() => SessionState::Held,
            _ => SessionState::Denied,
        }
    }
}

impl Unloaded {
    /// A transaction with so many events, of which nothing is known yet.
    pub(crate) fn new(events: usize) -> Self {
        let (is_known, first_seen) = (vec![false; events], UnixSeconds(u64::MAX));
        Self {
            is_known,
            first_seen,
            proof_round: 0,
            proposal: None,
            promises: Vec::new(),
            signed: Vec::new(),
        }
    }

    /// The transaction's events for which this signer has stored the evidence.
    pub(crate) fn known(&self, events: &[EventKey]) -> impl Iterator<Item = EventKey> {
        events.iter().zip(&self.is_known).filter(|(_, is_known)| **is_known).map(|(event, _)| *event)
    }
}

impl EndedEvent {
    pub(crate) fn of(event: EventKey, stone: &Tombstone) -> Self {
        let Tombstone { transaction, kind, daa_score, .. } = *stone;
        Self { event, transaction, kind, daa_score }
    }
}
