//! The audit log records each fact about money once, in the order in which this signer learned of it.
//!
//! An entry is written in the same batch as the signing record that it describes. It contains the hash of the previous
//! entry, so an entry cannot be changed, removed or added without changing all later ones. Members exchange the heads
//! (newest entries) of their logs, so a member that truncates its own log is noticed. Memory holds only the number and
//! the hash of the newest entry.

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

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct AuditEntry<'a> {
    /// Entries are counted from 1.
    pub number: u64,
    /// The hash of the previous entry. It is all zeros in the first entry.
    pub before: AuditHash,
    /// When the entry was written, by this signer's clock.
    pub utc: UnixSeconds,
    pub fact: AuditFact<'a>,
}

/// The content of an audit entry. New facts are added at the end, because their position is part of the format.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
#[expect(clippy::large_enum_variant, reason = "an entry is written at once, and never kept")]
pub enum AuditFact<'a> {
    /// These rules are in force from now on.
    Policy {
        network: Network,
        /// The whole policy, so that a reader can check later verdicts.
        rules: Cow<'a, Policy>,
    },
    /// This signer recorded a payment request (event). Later entries name it by its event key.
    Taken {
        event: Cow<'a, VerifiedEvent>,
        /// The member that it came from. None if a client sent it to this signer's API.
        from: Option<MemberIndex>,
        verdict: Option<Verdict>,
    },
    /// This signer's API refused an event. The evidence is kept nowhere else. Beyond a daily limit for each source,
    /// refusals are only counted.
    Refused {
        event: Cow<'a, VerifiedEvent>,
        denial: Cow<'a, Denial>,
    },
    /// This signer approved a proposal, and so promised to sign it.
    Approved {
        /// The purpose of the transaction, for example to pay or to void.
        kind: ProposalKind,
        /// The events that the transaction pays or voids. None if it only moves UTXOs of the group.
        events: Cow<'a, [EventKey]>,
        proposal: ProposalId,
        /// The promise number: each signer's own counter of its approvals.
        promise: u64,
        /// Whether the approval contains the signature, because quorum and threshold are equal.
        signed: bool,
    },
    /// This signer signed a proposal that it had approved before.
    Signed {
        proposal: ProposalId,
    },
    /// Enough members have signed: the transaction is complete.
    Assembled {
        /// The events that the transaction pays or voids.
        events: Cow<'a, [EventKey]>,
        proposal: ProposalId,
        transaction: TransactionId,
    },
    /// The chain accepted a transaction of the group.
    Accepted {
        /// The events that the transaction pays or voids.
        events: Cow<'a, [EventKey]>,
        transaction: TransactionId,
        /// The DAA score of the block that accepted it.
        daa_score: u64,
    },
    /// A reorganisation undid an accepted transaction.
    TakenBack {
        /// The events that are open again.
        events: Cow<'a, [EventKey]>,
        transaction: TransactionId,
    },
    /// A transaction is final: its events are paid, or void.
    Final {
        /// The purpose of the transaction. None if this signer does not know its proposal.
        kind: Option<ProposalKind>,
        /// The events that ended with it.
        events: Cow<'a, [EventKey]>,
        transaction: TransactionId,
    },
    /// An event was closed: it was not paid, and nobody approved anything for it.
    Closed {
        /// The event, which this signer no longer follows.
        event: EventKey,
        denial: Cow<'a, Denial>,
    },
    Deposited {
        transaction: TransactionId,
        amount: Sompi,
    },
    /// An administrator asked that the event is never paid.
    Cancelled {
        event: EventKey,
        /// The name of the administrator, as the request gave it.
        by: Cow<'a, str>,
    },
    /// An alarm or an administrator halted this signer.
    Halted {
        /// The cause, and since when this signer signs nothing.
        halt: Cow<'a, Halt>,
    },
    /// An admin command removed a protection.
    Intervened {
        /// The admin command, and the reason that the administrator gave.
        intervention: Cow<'a, Intervention>,
    },
    /// This signer entered quarantine, because its database may have lost signing records.
    Quarantined {
        /// How this signer noticed the loss.
        cause: QuarantineCause,
    },
    /// This signer left quarantine, because every UTXO is swept.
    QuarantineLeft,
    /// The group moves to its successor, so this signer pays nothing more from it.
    PaymentsEnded,
    /// Every UTXO of the predecessor has moved to this group.
    PredecessorMoved,
    /// Another member's audit log lost or changed entries.
    LogCut {
        member: MemberIndex,
        /// The number of the newest entry that the member reported before.
        had: u64,
        /// The number of the newest entry that it reports now.
        has: u64,
    },
    /// A peer showed that this signer's own log once had an entry that it lacks now.
    OwnLogCut {
        /// The number of the entry that the peer showed.
        had: u64,
        /// The number of the log's newest entry at that time.
        has: u64,
    },
    /// On one day, this signer's API refused more events of a source than the log keeps.
    RefusedMore {
        source: SourceName,
        /// The beginning of the day, in UTC.
        day: UnixSeconds,
        count: u64,
    },
    /// This signer accepted a policy that its owners signed.
    PolicySigned {
        /// The owners, and the text that they signed.
        signature: Cow<'a, PolicySignature>,
    },
    /// A signed policy's timelock ended or was waived: it replaces the previous policy, and its looser rules apply.
    BaselineMoved {
        /// The hash of the policy's text.
        hash: Digest,
    },
    /// This signer stored a person's approval of a held payment, a veto or a freeze.
    Ruled {
        /// The person's name in the policy.
        by: Cow<'a, str>,
        hash: Digest,
        ruling: Cow<'a, Ruling>,
    },
}

/// The head of the audit log. It is stored apart from the entries, so that a loss of the last entries is detectable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct AuditLog {
    pub head: AuditHead,
    /// The policy in the last policy entry.
    pub policy: Option<PolicyDigest>,
    /// The newest entry that peers have shown since the start and that the log lacks. 0 if there is none. The stored
    /// value is ignored, because whoever changed the log may have changed this value too.
    pub lost: u64,
}

/// A peer's last report of the head of its audit log.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct PeerLog {
    pub head: AuditHead,
    /// The epoch and sequence of the message that contained the report.
    pub at: Heard,
    pub envelope: Vec<u8>,
    /// How often the peer's log had lost or changed entries.
    pub cuts: u8,
}

/// The refused events of the present day.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Refusals {
    /// Days since 1970.
    pub day: u64,
    pub counts: BTreeMap<SourceName, u64>,
}

impl AuditEntry<'_> {
    /// The stored form of the entry. The hash is computed from these bytes.
    pub fn encode(&self) -> Vec<u8> {
        encode(self)
    }

    pub fn key(number: u64) -> [u8; 8] {
        number.to_be_bytes()
    }
}

impl AuditFact<'_> {
    /// The stable name of the fact.
    pub fn as_str(&self) -> &'static str {
        self.into()
    }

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
