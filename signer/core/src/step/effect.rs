//! The result of each input. A [`Step`] says first what to write, and then what to do.

use igra_group::MemberIndex;
use igra_tx::{Proposal, SignedTransaction, TransactionId};

use super::{alarm::Alarm, ignored::Ignored, note::Note};
use crate::{messages::MessageKind, records::Row, values::Evidence};

/// The outcome of one input. All writes are durable before any effect but [`Effect::Verify`] is performed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Step {
    /// Rows for the database, all in one batch.
    pub writes: Vec<Row>,
    /// The effects to perform after the writes, in this order.
    pub effects: Vec<Effect>,
    /// Why the input changed nothing.
    pub ignored: Option<Ignored>,
    pub alarms: Vec<Alarm>,
}

/// An action to perform once the step's writes are durable. Repeating an effect is harmless.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Sign the message with [`crate::messages::sign_message`] under this epoch and sequence, and send it.
    Send {
        to: To,
        /// The kind, for the header.
        kind: MessageKind,
        /// The epoch, for the header.
        epoch: u64,
        /// The sequence, for the header.
        sequence: u64,
        body: Vec<u8>,
    },
    /// Forward another member's signed message unchanged.
    Relay {
        to: To,
        /// The message with its signature.
        envelope: Vec<u8>,
    },
    /// Have the source's verifier check evidence, and return `Verified` or `VerifyFailed`. This effect sends nothing,
    /// so it may run before the writes are committed.
    Verify { from: MemberIndex, evidence: Evidence },
    /// Sign every input of a proposal, and return `Signed` or `SignFailed`. No signature is sent before it is durable.
    Sign {
        /// A proposal that passed all checks.
        proposal: Proposal,
    },
    /// Submit a transaction to this member's Kaspa node, and return `Submitted`.
    Submit {
        transaction: SignedTransaction,
        /// Whether this is a fee bump (RBF): the node must drop a conflicting transaction with a lower fee.
        replaces: bool,
    },
    /// Resubmit a previously accepted transaction to this member's Kaspa node.
    SubmitRaw {
        transaction: TransactionId,
        /// The transaction, in the encoding in which the caller reported it.
        body: Vec<u8>,
    },
    /// Generate 32 fresh random bytes, and return `Drawn`.
    Draw,
    /// Report a fact for logs, metrics and the audit log.
    Note(Note),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum To {
    All,
    Member(MemberIndex),
}

impl Effect {
    /// Whether this reports something that may forbid signatures which were allowed until now. The caller then drops
    /// the approvals and partial signatures that it has not delivered yet. The periodic sync replaces those still allowed.
    pub fn recalls_signatures(&self) -> bool {
        self.new_stop().is_some()
            || matches!(self, Self::Note(Note::Quarantined { .. } | Note::PolicyChanged { .. }))
    }

    /// The note of a cancel, veto, freeze or halt.
    pub(crate) fn new_stop(&self) -> Option<&Note> {
        let Self::Note(note) = self else { return None };
        let is_stop = matches!(note, Note::Cancelled { .. } | Note::Halted { .. })
            || matches!(note, Note::Ruled { ruling, .. } if ruling.says.is_stop());
        is_stop.then_some(note)
    }
}
