//! The reasons why a signer stops making promises, and the orders with which an administrator lets it go on.

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use super::time::UnixSeconds;

/// The reason why a signer promises nothing. It is on disk until it is cleared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Halt {
    /// The first alarm, or an administrator if there was none.
    pub cause: HaltCause,
    /// The alarm in words, or the administrator's reason. Later alarms and orders are added to it.
    pub text: String,
    /// When the signer stopped. Later reasons do not change it.
    pub since: UnixSeconds,
}

/// The reason why a signer stops: a kind of alarm, or a person.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum HaltCause {
    /// This member's key cannot sign, or its signatures do not verify.
    OwnKey,
    /// A second copy of this signer is running.
    SecondCopy,
    /// Two final transactions name one event.
    PaidTwice,
    /// Verified partials did not make a valid transaction.
    Combine,
    /// An administrator asked for it.
    Administrator,
}

/// An order of an administrator that removed a protection. It is never deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Intervention {
    /// When the order came.
    pub utc: UnixSeconds,
    /// The kind of order.
    pub kind: InterventionKind,
    /// The subject of the order in words, for example the text of the halt.
    pub about: String,
    /// The administrator's reason.
    pub reason: String,
}

/// An order that removes a protection. It is recorded, because somebody may ask later who gave it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum InterventionKind {
    /// The signer promises again after a halt.
    HaltCleared,
    /// The signer promises again, although its store may have lost promises.
    QuarantineReleased,
    /// The group pays, although its predecessor may still pay the same events.
    PredecessorReleased,
    /// Coins that are gone from the chain were given up, so that their event can be paid from others.
    CoinsLost,
    /// This member moves the group's coins to another address.
    SuccessorConfirmed,
    /// The events that were told are all that ended in the predecessor.
    PredecessorKnown,
    /// The events that were told are all that ended while this signer's node did not show the chain.
    HistoryKnown,
    /// The event was paid while this signer's node did not show the chain.
    EventPaid,
    /// Events ended elsewhere, so this signer does not pay them.
    EndedElsewhere,
    /// Events were cancelled or closed elsewhere, so this signer does not pay them.
    ClosedElsewhere,
    /// These ids were not paid in the history that this signer lacks, so it may pay them.
    Unpaid,
    /// The owners have signed no later policy than this one, so the signer promises under it.
    PolicyConfirmed,
}

/// The reason why a signer thinks that its store lost promises.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum QuarantineCause {
    /// A peer showed a promise of this signer that the store lacks, or has with another content.
    PromiseUnknown,
    /// A peer showed a message of this signer from an epoch that the store had not reached.
    EpochUnknown,
    /// The store is empty, and the node shows coins or transactions of the group.
    StoreEmpty,
    /// The node shows a transaction with this signer's signature that the store does not know.
    SignatureUnknown,
    /// The store is a checkpoint that was made as a backup.
    Backup,
    /// The volume is not the one on which the store was made.
    OtherVolume,
    /// The store lacks writes that were synced.
    StoreBehind,
    /// The node did not show a part of the chain, and no other member can tell what the group paid there.
    CoinsUnexplained,
}

impl HaltCause {
    /// The stable name: a label for metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl QuarantineCause {
    /// The stable name: a label for metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}
