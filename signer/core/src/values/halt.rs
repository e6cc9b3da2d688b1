//! The causes of halts and quarantines, and the records of admin commands that override a safeguard.

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use super::{
    stop::{CONSOLE, Stop},
    time::UnixSeconds,
};

/// Separates the reasons in a halt's text.
pub(crate) const BETWEEN_REASONS: &str = "; ";

/// Why a signer is halted, and so signs no payment. The halt is stored on disk until it is cleared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Halt {
    /// The kind of the first alarm, or `administrator` if there was no alarm.
    pub cause: HaltCause,
    /// The alarm's message, or the administrator's reason. Later alarms and admin commands append theirs.
    pub text: String,
    /// When the signer halted. Later reasons do not change this time.
    pub since: UnixSeconds,
}

/// The cause of a halt: a kind of alarm, or an administrator.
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
    /// Two final transactions name the same payment request.
    PaidTwice,
    /// Verified partial signatures did not combine into a valid transaction.
    Combine,
    /// An administrator halted the signer.
    Administrator,
}

/// The record of an admin command that overrode a safeguard. It is never deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Intervention {
    /// When the command was received.
    pub utc: UnixSeconds,
    /// The kind of command.
    pub kind: InterventionKind,
    /// What the command applied to, for example the text of the halt.
    pub about: String,
    /// The administrator's reason.
    pub reason: String,
}

/// A kind of admin command that overrides a safeguard. Such commands are recorded for later audits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum InterventionKind {
    /// A halt was cleared, so the signer approves and signs again.
    HaltCleared,
    /// The signer approves and signs again, although its database may have lost signing records.
    QuarantineReleased,
    /// The group pays, although its predecessor may still pay the same requests.
    PredecessorReleased,
    /// UTXOs that vanished from the chain were declared lost, so that their request can be paid from other UTXOs.
    CoinsLost,
    /// The successor was confirmed, so this member moves the group's funds to the successor's address.
    SuccessorConfirmed,
    /// The imported payment history was declared complete for the predecessor.
    PredecessorKnown,
    /// The imported payment history was declared complete for a gap in this signer's chain data.
    HistoryKnown,
    /// A request was declared paid during a gap in this signer's chain data.
    EventPaid,
    /// Requests were paid or voided elsewhere, so this signer does not pay them.
    EndedElsewhere,
    /// Requests were cancelled or closed elsewhere, so this signer does not pay them.
    ClosedElsewhere,
    /// Ids were declared unpaid in the payment history that this signer lacks, so it may pay them.
    Unpaid,
    /// The policy was confirmed as the newest that the owners have signed, so the signer approves and signs under it.
    PolicyConfirmed,
    /// A new or restored database was declared to have every cancel, veto, freeze and timelock that must still hold.
    RecordsConfirmed,
    /// A copy of a database was declared to replace its original, so the signer connects to the other members.
    Rejoined,
}

/// Why a signer suspects that its database has lost signing records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum QuarantineCause {
    /// Another member showed a signing record of this signer that is missing from the database, or differs there.
    PromiseUnknown,
    /// Another member showed a message from a start of this signer (an epoch) that the database had not reached.
    EpochUnknown,
    /// The database is empty, but the Kaspa node shows UTXOs or transactions of the group.
    StoreEmpty,
    /// The Kaspa node shows a transaction with this signer's signature that is not in the database.
    SignatureUnknown,
    /// The database is a checkpoint that was created as a backup.
    Backup,
    /// The database is a copy: it is not on the data volume, or not in the files, in which it was created.
    OtherVolume,
    /// The database lacks writes that were synced to disk, as its own counter, another member or the chain shows.
    StoreBehind,
    /// The Kaspa node did not show part of the chain, and no other member can report what the group paid in that part,
    /// or that part may contain the mark of a stop.
    CoinsUnexplained,
}

impl Halt {
    /// The stops of a halt from version 0.4, which has only the text.
    pub fn stops_in_text(&self) -> Vec<Stop> {
        let stop = |recorded: &str| {
            let stop = Stop::of_halt(recorded, self.since);
            let is_command = self.cause == HaltCause::Administrator || stop.by.as_deref() == Some(CONSOLE);
            if is_command { stop } else { Stop::of_alarm(recorded, self.since) }
        };
        self.text.split(BETWEEN_REASONS).map(stop).collect()
    }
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

/// The caller's name, with which the reason of an admin command begins.
pub(crate) fn caller(reason: &str) -> &str {
    reason.split(':').next().unwrap_or(reason)
}
