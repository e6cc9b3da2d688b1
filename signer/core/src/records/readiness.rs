//! The records that keep a signer from making promises after a restart: its halt, its quarantine, its owners and its
//! move.

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Digest, GroupId};
use igra_tx::Tag;

use crate::values::{PolicySignature, QuarantineCause, UnixSeconds};

/// The orders to halt that are in the text of the present halt, the oldest one first.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct HaltOrders(pub Vec<String>);

/// The quarantine as it is recorded.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Quarantine {
    pub causes: BTreeSet<QuarantineCause>,
    pub since: UnixSeconds,
    /// None until it is drawn. It must be drawn after the last warning, and in this process.
    pub tag: Option<Tag>,
}

/// Whether the store has what people forbade and the chain does not show: cancels, vetoes, freezes and a timelock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub(crate) enum Prohibitions {
    /// Nothing suggests a loss, enough peers have kept theirs, or an administrator has confirmed them.
    #[default]
    Kept,
    /// The store is new and has a gap, so only the payment history can show whether the group ran before.
    LostIfUsed,
    Lost,
}

/// The newest policy that this member's owners signed.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Owned {
    pub signature: PolicySignature,
    /// The text with the signatures, from which the edge reads the rules at a start.
    pub file: String,
    /// The member's stamp, if an administrator has confirmed this policy or an earlier one since the last doubt about the
    /// store.
    pub confirmed: Option<Digest>,
}

/// Facts about this store's losses, and about the end of its payments. They are kept forever.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Past {
    /// The highest promise number of this signer that a peer showed and the store lacks. New promises get higher
    /// numbers.
    pub promise: u64,
    /// The epoch in which the last tag was drawn. The sweep under that tag covers all promises signed in earlier
    /// epochs.
    pub swept_from: u64,
    /// Whether the chain has accepted a migration to the successor. This signer then approves no more payments.
    pub moved: bool,
}

/// Whether a store that was empty at its first start is known to be as new as its group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) enum FirstStart {
    /// The store was empty at its first start, and the node has not shown the wallet since.
    Undecided,
    #[default]
    Decided,
    /// The node showed no coin, so the signer assumed that the group is as new as the store. But the node did not show
    /// the chain up to this DAA score.
    Assumed { unseen: u64 },
}

/// The recorded state of the move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Succession {
    pub from: GroupId,
    /// Up to this DAA score, this member's node did not show what the predecessor did.
    pub unseen: Option<u64>,
    /// Up to this DAA score, others have told what the predecessor paid.
    pub known: Option<u64>,
    /// When this signer was first allowed to make promises. This is never taken back.
    pub begun: Option<UnixSeconds>,
    /// Set if this signer makes promises only because an administrator released it, and records have not confirmed that
    /// since.
    pub word: Option<Word>,
}

/// The claim that an administrator vouched for when he released a signer from waiting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) enum Word {
    /// Events that the predecessor paid, and that this member's node does not show, will not be asked for again.
    Paid,
    /// The predecessor pays nothing more.
    Over,
}

impl Succession {
    /// Whether everything that the predecessor paid is known, from this member's node or from others.
    pub(crate) fn is_whole(&self) -> bool {
        self.unseen <= self.known
    }
}
