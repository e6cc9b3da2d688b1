//! The audit log records each fact about money once, in the order in which this signer learned of it.
//!
//! An entry is written in the same batch as the promise that it describes. It contains the hash of the previous entry,
//! so an entry cannot be changed, removed or added without changing all later ones. Members tell each other where their
//! logs end, so a member that cuts its own log short is noticed. Memory holds only the number and the hash
//! of the newest entry.

use std::{borrow::Cow, collections::BTreeMap};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Digest, MemberIndex, Network, Sompi};
use igra_tx::{EventKey, ProposalId, ProposalKind, TransactionId};
use strum::{IntoStaticStr, VariantNames};

use super::row::encode;
use crate::{
    messages::Heard,
    values::{
        AuditHash, AuditHead, Denial, Halt, Intervention, Policy, PolicyDigest, PolicySignature,
        QuarantineCause, Ruling, Says, SourceName, UnixSeconds, Verdict, VerifiedEvent,
    },
};

/// One entry of the audit log.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct AuditEntry<'a> {
    /// Entries are counted from 1.
    pub number: u64,
    /// The hash of the previous entry. It is all zeros in the first entry.
    pub before: AuditHash,
    /// When the entry was written, by this signer's clock.
    pub utc: UnixSeconds,
    /// The fact that it records.
    pub fact: AuditFact<'a>,
}

/// The content of an audit entry. New facts are added at the end, because their position is part of the format.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
#[expect(clippy::large_enum_variant, reason = "a box would change a released type")]
pub enum AuditFact<'a> {
    /// These rules are in force from now on.
    Policy {
        /// The network on which the group has its coins.
        network: Network,
        /// The whole policy, so that a reader can check later verdicts.
        rules: Cow<'a, Policy>,
    },
    /// This signer took an event. Later entries name it by its key.
    Taken {
        /// The event with its evidence.
        event: Cow<'a, VerifiedEvent>,
        /// The member that it came from. None if a client sent it to this signer's API.
        from: Option<MemberIndex>,
        /// The policy's verdict on the payment at that time.
        verdict: Option<Verdict>,
    },
    /// This signer's API refused an event. The evidence is kept nowhere else. If there are many on one day, the later
    /// ones are only counted.
    Refused {
        /// The event with its evidence.
        event: Cow<'a, VerifiedEvent>,
        /// The rule that forbids the payment.
        denial: Cow<'a, Denial>,
    },
    /// This signer promised to sign a proposal.
    Approved {
        /// The purpose of the transaction, for example to pay or to void.
        kind: ProposalKind,
        /// The events that the transaction pays or voids. None if it only moves coins of the group.
        events: Cow<'a, [EventKey]>,
        /// The hash of the proposal.
        proposal: ProposalId,
        /// The number of the promise. Each signer counts its own promises.
        promise: u64,
        /// Whether the approval contains the signature, because quorum and threshold are equal.
        signed: bool,
    },
    /// This signer signed a proposal that it had approved before.
    Signed {
        /// The hash of the proposal.
        proposal: ProposalId,
    },
    /// Enough members have signed: the transaction is complete.
    Assembled {
        /// The events that the transaction pays or voids.
        events: Cow<'a, [EventKey]>,
        /// The hash of the proposal that the members signed.
        proposal: ProposalId,
        /// Its id on the chain.
        transaction: TransactionId,
    },
    /// The chain accepted a transaction of the group.
    Accepted {
        /// The events that the transaction pays or voids.
        events: Cow<'a, [EventKey]>,
        /// Its id on the chain.
        transaction: TransactionId,
        /// The DAA score of the block that accepted it.
        daa_score: u64,
    },
    /// A reorganisation undid an accepted transaction.
    TakenBack {
        /// The events that are open again.
        events: Cow<'a, [EventKey]>,
        /// Its id on the chain.
        transaction: TransactionId,
    },
    /// A transaction is final: its events are paid, or void.
    Final {
        /// The purpose of the transaction. None if this signer does not know its proposal.
        kind: Option<ProposalKind>,
        /// The events that ended with it.
        events: Cow<'a, [EventKey]>,
        /// Its id on the chain.
        transaction: TransactionId,
    },
    /// An event was closed: it was not paid, and nobody approved anything for it.
    Closed {
        /// The event, which this signer no longer follows.
        event: EventKey,
        /// The rule or the reason that forbids the payment.
        denial: Cow<'a, Denial>,
    },
    /// Somebody paid the group.
    Deposited {
        /// The transaction that brought the coins.
        transaction: TransactionId,
        /// The sum of the coins.
        amount: Sompi,
    },
    /// An administrator asked that the event is never paid.
    Cancelled {
        /// The event that must not be paid.
        event: EventKey,
        /// The name of the administrator, as the request gave it.
        by: Cow<'a, str>,
    },
    /// An alarm or an administrator stopped this signer.
    Halted {
        /// The cause, and since when this signer makes no promises.
        halt: Cow<'a, Halt>,
    },
    /// An administrator gave an order that removes a protection.
    Intervened {
        /// The order, and the reason that the administrator gave.
        intervention: Cow<'a, Intervention>,
    },
    /// This signer went into quarantine, because its store may have lost promises.
    Quarantined {
        /// How this signer noticed it.
        cause: QuarantineCause,
    },
    /// This signer left quarantine, because every coin is swept.
    QuarantineLeft,
    /// The group moves to its successor, so this signer pays nothing more from it.
    PaymentsEnded,
    /// Every coin of the predecessor has moved to this group.
    PredecessorMoved,
    /// Another member's audit log lost or changed entries.
    LogCut {
        /// The member whose log it is.
        member: MemberIndex,
        /// The number of the newest entry that the member reported before.
        had: u64,
        /// The number of the newest entry that it reports now.
        has: u64,
    },
    /// Other members showed that this log once had an entry that it lacks now.
    OwnLogCut {
        /// The number of the entry that others showed.
        had: u64,
        /// The number of the newest entry that the log had when they showed it.
        has: u64,
    },
    /// On one day, this signer's API refused more events of a source than the log keeps.
    RefusedMore {
        /// The source that asked for the payments.
        source: SourceName,
        /// The beginning of the day, in UTC.
        day: UnixSeconds,
        /// The number of refused events that have no entry.
        count: u64,
    },
    /// This signer took a policy that its owners signed.
    PolicySigned {
        /// The owners, and the text that they signed.
        signature: Cow<'a, PolicySignature>,
    },
    /// A policy of the owners became the baseline, so what it loosened is allowed.
    BaselineMoved {
        /// The hash of its text.
        hash: Digest,
    },
    /// This signer took a yes or a stop.
    Ruled {
        /// The person's name in the policy.
        by: Cow<'a, str>,
        /// The hash of what they say.
        hash: Digest,
        /// What they say, with the signature.
        ruling: Cow<'a, Ruling>,
    },
}

/// The end of the log. It is recorded in addition to the entries: without it, nothing would show that the last ones are
/// lost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct AuditLog {
    pub head: AuditHead,
    /// The policy in the last policy entry.
    pub policy: Option<PolicyDigest>,
    /// The newest entry that others have shown since the start and that the log lacks. 0 if there is none. What the
    /// store says about it does not count, because somebody who changed the log may have changed that as well.
    pub lost: u64,
}

/// The last report of another member about the end of its log.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct PeerLog {
    pub head: AuditHead,
    /// The epoch and sequence of the message that contained the report.
    pub at: Heard,
    pub envelope: Vec<u8>,
    /// How often its log had lost or changed entries.
    pub cuts: u8,
}

/// The refused events of the present day.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Refusals {
    /// Days since 1970.
    pub day: u64,
    /// How many events of each source were refused.
    pub counts: BTreeMap<SourceName, u64>,
}

impl AuditEntry<'_> {
    /// The stored form of the entry. The hash is computed from these bytes.
    pub fn encode(&self) -> Vec<u8> {
        encode(self)
    }

    /// The key of an entry in its family.
    pub fn key(number: u64) -> [u8; 8] {
        number.to_be_bytes()
    }
}

impl AuditFact<'_> {
    /// The stable name of the fact.
    pub fn as_str(&self) -> &'static str {
        self.into()
    }

    /// The events that the entry names.
    pub fn events(&self) -> &[EventKey] {
        match self {
            Self::Taken { event, .. } | Self::Refused { event, .. } => {
                std::slice::from_ref(&event.payment.event)
            }
            Self::Approved { events, .. }
            | Self::Assembled { events, .. }
            | Self::Accepted { events, .. }
            | Self::TakenBack { events, .. }
            | Self::Final { events, .. } => events,
            Self::Closed { event, .. } | Self::Cancelled { event, .. } => std::slice::from_ref(event),
            Self::Ruled { ruling, .. } => match &ruling.says {
                Says::Yes { event, .. } => std::slice::from_ref(event),
                Says::Stop { event, .. } => event.as_slice(),
            },
            Self::Policy { .. }
            | Self::BaselineMoved { .. }
            | Self::Signed { .. }
            | Self::Deposited { .. }
            | Self::Halted { .. }
            | Self::Intervened { .. }
            | Self::Quarantined { .. }
            | Self::QuarantineLeft
            | Self::PaymentsEnded
            | Self::PredecessorMoved
            | Self::LogCut { .. }
            | Self::OwnLogCut { .. }
            | Self::RefusedMore { .. }
            | Self::PolicySigned { .. } => &[],
        }
    }
}
