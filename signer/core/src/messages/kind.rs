//! The kinds of messages. Their numbers are part of the wire format.

use borsh::{BorshDeserialize, BorshSerialize};

/// The kind of a message, which decides how its body is read. The numbers are part of the wire format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub enum MessageKind {
    /// Sent to a member that comes up, and again when the policy changes.
    Hello,
    /// The sender has reached another view.
    Status,
    /// An event with its evidence.
    Announce,
    /// A proposal for some events, or for the group itself.
    Propose,
    /// A promise to sign a proposal.
    Approve,
    /// Why a proposal is not approved now.
    Refuse,
    /// The approvals that allow members to sign.
    Certificate,
    /// One member's signatures.
    Partial,
    /// An event has ended.
    Final,
    /// A transaction is on its way to the chain.
    Hint,
    /// A list of what the sender has, for comparison.
    Digest,
    /// A proposal that the receiver lacks.
    Body,
    /// Asks which events ended in a part of the chain that the sender's node did not show.
    AskHistory,
    /// The events that ended in a part of the chain.
    History,
    /// The sender's health, for people.
    Health,
    /// The end of the sender's audit log.
    Audit,
    /// Whether the sender would sign now, for people.
    Ability,
    /// A request that the sender has given up.
    Lapsed,
    /// Names that sources had before.
    FormerSources,
    /// A closed request that a client has sent again.
    Reopen,
    /// When the group first paid.
    FirstPaid,
}

impl MessageKind {
    /// Every kind, in the order of their numbers in the wire format.
    pub const ALL: [Self; 21] = [
        Self::Hello,
        Self::Status,
        Self::Announce,
        Self::Propose,
        Self::Approve,
        Self::Refuse,
        Self::Certificate,
        Self::Partial,
        Self::Final,
        Self::Hint,
        Self::Digest,
        Self::Body,
        Self::AskHistory,
        Self::History,
        Self::Health,
        Self::Audit,
        Self::Ability,
        Self::Lapsed,
        Self::FormerSources,
        Self::Reopen,
        Self::FirstPaid,
    ];

    /// A label for metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Hello => "hello",
            Self::Status => "status",
            Self::Announce => "announce",
            Self::Propose => "propose",
            Self::Approve => "approve",
            Self::Refuse => "refuse",
            Self::Certificate => "certificate",
            Self::Partial => "partial",
            Self::Final => "final",
            Self::Hint => "hint",
            Self::Digest => "digest",
            Self::Body => "body",
            Self::AskHistory => "ask_history",
            Self::History => "history",
            Self::Health => "health",
            Self::Audit => "audit",
            Self::Ability => "ability",
            Self::Lapsed => "lapsed",
            Self::FormerSources => "former_sources",
            Self::Reopen => "reopen",
            Self::FirstPaid => "first_paid",
        }
    }
}
