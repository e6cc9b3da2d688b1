//! The records that keep a signer from signing after a restart: a halt, a quarantine, the owners' policy and a move.

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Digest, GroupId};
use igra_tx::Tag;

use crate::values::{PolicySignature, QuarantineCause, Stop, UnixSeconds};

/// The alarms, commands and holds of the present halt, the oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct HaltStops(pub Vec<Stop>);

/// How many stops this member has stored, and whether the chain has a final mark with that number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct MarkRecord {
    pub number: u64,
    pub is_final: bool,
    /// The highest number that this database can have put on the chain. A stop that comes after a rollback, but before the
    /// chain is read, does not raise it.
    pub released: u64,
    /// The DAA score of the last mark of any member. Peers with a gap before it cannot see that mark.
    pub last_seen: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Quarantine {
    pub causes: BTreeSet<QuarantineCause>,
    pub since: UnixSeconds,
    /// None until the tag is generated, which must happen in this process and after the last sign of lost records.
    pub tag: Option<Tag>,
}

/// Whether the database still has the cancels, vetoes, freezes and timelock, which the chain cannot restore.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub(crate) enum Prohibitions {
    /// Nothing suggests a loss, enough peers have kept theirs, or an administrator has confirmed them.
    #[default]
    Kept,
    /// The database is new and has a gap, so only the payment history can show whether the group ran before.
    LostIfUsed,
    Lost,
}

/// The newest policy that this member's owners signed.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct SignedPolicyRecord {
    pub signature: PolicySignature,
    /// The policy's text with the signatures, from which the signer process reads the rules at a start.
    pub file: String,
    /// A value derived from the member's key (its *stamp*), if an administrator has confirmed this policy or an earlier
    /// one since the last sign that the database was rolled back.
    pub confirmed: Option<Digest>,
}

/// Permanent facts about this database's lost records, and about the group's move to a successor.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Past {
    /// The highest promise number of this signer that a peer showed and the database lacks. New approvals get higher
    /// numbers.
    pub promise: u64,
    /// The epoch in which the last quarantine tag was generated. The sweep under that tag covers all approvals and
    /// signatures of earlier epochs.
    pub swept_from: u64,
    /// Whether the chain has accepted a move of funds to the successor. This signer then approves no more payments.
    pub moved: bool,
}

/// Whether a database that was empty at its first start is known to be as new as its group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) enum FirstStart {
    /// The database was empty at its first start, and the node has not shown the wallet since.
    Undecided,
    #[default]
    Decided,
    /// The node showed no UTXO, so the signer assumed that the group is as new as the database. But the node did not
    /// show the chain up to this DAA score.
    Assumed { unseen: u64 },
}

/// The state of the move from the predecessor group to this group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Succession {
    pub from: GroupId,
    /// Up to this DAA score, this member's node did not show the predecessor's transactions.
    pub unseen: Option<u64>,
    /// Up to this DAA score, the predecessor's payment history was imported.
    pub known: Option<u64>,
    /// When this signer stopped waiting for the predecessor. It is never reset.
    pub begun: Option<UnixSeconds>,
    /// Set if this signer signs only because an administrator released it from waiting, and no imported history has
    /// confirmed the administrator's claim since.
    pub claim: Option<ReleaseClaim>,
}

/// The claim that an administrator vouches for by releasing a signer from waiting for its predecessor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) enum ReleaseClaim {
    /// Events that the predecessor paid, and that this member's node does not show, will not be requested again.
    Paid,
    /// The predecessor pays nothing more.
    Over,
}

impl Succession {
    /// Whether the predecessor's whole payment history is known, from this member's node or from an import.
    pub(crate) fn is_whole(&self) -> bool {
        self.unseen <= self.known
    }
}
