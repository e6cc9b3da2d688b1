//! The state of one event inside this signer.

use crate::prelude::*;

/// An event that was verified here and that no final transaction names yet.
#[derive(Clone, Debug)]
pub(crate) struct Session {
    pub event: VerifiedEvent,
    pub seen: UnixSeconds,
    /// The earliest deadline that any policy gave the event.
    pub deadline: Option<UnixSeconds>,
    /// The event was first seen while the wall clock did not agree with the chain.
    pub has_unchecked_dates: bool,
    /// When this process began to wait for the event.
    pub since: Millis,
    /// Why this signer could not draft a transaction for the event.
    pub blocked: Option<String>,
    /// The funds that the group lacks to pay the event now.
    pub shortage: Option<Shortage>,
    /// Since when the policy allows the event and the funds suffice, as far as this process knows.
    pub payable_since: Option<UnixSeconds>,
    /// The kinds of draft errors that were logged. Each is logged once.
    pub logged_faults: BTreeSet<&'static str>,
    pub verdict: Option<Verdict>,
    /// This signer's own objections to the payment: a cancel, invalid evidence, or a conflicting payment.
    pub objection: Objection,
    /// The round in which the evidence was last verified; see `Reverification`.
    pub proof_round: u64,
    /// The round in which the previous policy's verifier accepted the evidence too.
    pub previous_policy_round: Option<u64>,
    /// Members that report a final transaction for the event.
    pub final_claims: BTreeSet<MemberIndex>,
    /// The payment that each member has for the event, once it is known that the members' payments differ.
    pub peer_payments: BTreeMap<MemberIndex, PeerPayment>,
}

/// One member's version of the payment, for an event whose id has valid evidence for different payments.
#[derive(Clone, Debug)]
pub(crate) struct PeerPayment {
    pub payload: PayloadHash,
    /// The hash of that member's evidence, which this signer has verified.
    pub evidence: [u8; 32],
    /// When this signer last sent its own evidence to that member.
    pub answered: Option<Millis>,
}

/// When an event was first seen, and the earliest deadline that it has had.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Dates {
    pub seen: UnixSeconds,
    pub deadline: Option<UnixSeconds>,
}

impl Session {
    pub(crate) fn record(&self) -> EventRecord {
        EventRecord { event: self.event.clone(), seen: self.seen, deadline: self.deadline }
    }

    pub(crate) fn dates(&self) -> Dates {
        Dates { seen: self.seen, deadline: self.deadline }
    }

    pub(crate) fn new(EventRecord { event, seen, deadline }: EventRecord, since: Millis) -> Self {
        Self {
            event,
            seen,
            deadline,
            has_unchecked_dates: false,
            since,
            blocked: None,
            shortage: None,
            payable_since: None,
            logged_faults: BTreeSet::new(),
            verdict: None,
            objection: Objection::default(),
            proof_round: 0,
            previous_policy_round: None,
            final_claims: BTreeSet::new(),
            peer_payments: BTreeMap::new(),
        }
    }
}

impl Dates {
    /// The dates of an event without a `Session`. `note` is its record if the event was closed.
    pub(crate) fn of_unknown(note: Option<&Closed>, now: UnixSeconds) -> Self {
        Self { seen: note.map_or(now, |note| note.seen), deadline: note.map(Closed::deadline) }
    }
}
