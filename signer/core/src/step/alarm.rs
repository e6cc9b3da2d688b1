//! Alarms report a broken invariant to an administrator.

use igra_group::MemberIndex;
use igra_tx::{EventKey, ProposalId, TransactionId};
use strum::{IntoStaticStr, VariantNames};

use crate::values::HaltCause;

/// A broken invariant, or the proof that a member broke one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Alarm {
    /// One member gave two approvals the same promise number.
    #[error(
        "member {} approved both proposal {first} and proposal {second} as signing record {promise}",
        member.0
    )]
    Equivocation { member: MemberIndex, promise: u64, first: ProposalId, second: ProposalId },
    /// A message signed by this member proves an approval that its database does not have.
    #[error(
        "a message signed by this member contains signing record {promise}, which its database does not have"
    )]
    OwnPromiseUnknown { promise: u64 },
    /// A message signed by this member has an epoch that this signer did not use, so a second copy of it is running.
    #[error(
        "a message signed by this member is from a start (epoch {epoch}) that was not this signer's, so a \
         second copy of the signer may be running"
    )]
    OwnEpochUnknown { epoch: u64 },
    /// The signing key produced a partial signature that does not verify.
    #[error("this member's partial signature for proposal {proposal} is invalid: {reason}")]
    OwnPartialBad { proposal: ProposalId, reason: String },
    /// The signing key could not sign. It is not the member's key, or the proposal cannot be signed at all.
    #[error("this member's key could not sign proposal {proposal}: {reason}")]
    SignFailed {
        proposal: ProposalId,
        /// The error, for people.
        reason: String,
    },
    /// Verified partial signatures did not combine into a valid transaction.
    #[error(
        "the verified partial signatures for proposal {proposal} do not combine into a valid \
         transaction: {reason}"
    )]
    CombineFailed {
        proposal: ProposalId,
        /// The error of the script engine.
        reason: String,
    },
    /// A second final transaction pays or voids the same request.
    #[error("the transactions {first} and {second} are both final for the request with event key {event}")]
    PaidTwice { event: EventKey, first: TransactionId, second: TransactionId },
    /// Another member's audit log lacks entries that it had before.
    #[error(
        "the audit log of member {} was truncated or altered: it had entry {had}, and now ends at entry {has}",
        member.0
    )]
    LogCut {
        member: MemberIndex,
        /// The newest entry that the log had before.
        had: u64,
        /// The newest entry that the log has now.
        has: u64,
    },
    /// This member's audit log lacks entries that it had before.
    #[error(
        "this member's audit log ends at entry {has}, and another member has shown that entry {had} is \
         missing or altered"
    )]
    OwnLogCut {
        /// The newest entry that the log had before.
        had: u64,
        /// The newest entry that the log has now.
        has: u64,
    },
}

impl Alarm {
    /// All labels. Their counters start at zero.
    pub const KINDS: [&'static str; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// A label for metrics.
    pub fn as_str(&self) -> &'static str {
        self.into()
    }

    /// The cause of the halt that follows from this alarm. None if the signer continues.
    pub fn halts(&self) -> Option<HaltCause> {
        match self {
            Self::OwnPartialBad { .. } | Self::SignFailed { .. } => Some(HaltCause::OwnKey),
            Self::OwnEpochUnknown { .. } => Some(HaltCause::SecondCopy),
            Self::PaidTwice { .. } => Some(HaltCause::PaidTwice),
            Self::CombineFailed { .. } => Some(HaltCause::Combine),
            // The signer goes into quarantine instead.
            Self::OwnPromiseUnknown { .. } => None,
            // The fault is another member's. The group tolerates `max_faulty` faulty members.
            Self::Equivocation { .. } => None,
            // No approval or signature depends on an audit log.
            Self::LogCut { .. } | Self::OwnLogCut { .. } => None,
        }
    }
}
