//! The result of each input. A [`Step`] says first what to write, and then what to do.

use igra_group::MemberIndex;
use igra_tx::{Proposal, SignedTransaction, TransactionId};

use super::{alarm::Alarm, ignored::Ignored, note::Note};
use crate::{messages::MessageKind, records::Row, values::Evidence};

/// The outcome of one input. All writes are durable before any effect but [`Effect::Verify`] is performed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Step {
    /// Rows for the store, all in one batch.
    pub writes: Vec<Row>,
    /// The effects to perform after that, in this order.
    pub effects: Vec<Effect>,
    /// Why the input changed nothing.
    pub ignored: Option<Ignored>,
    /// Alarms for an administrator.
    pub alarms: Vec<Alarm>,
}

/// Something to do once the step's writes are durable. Repeating one is harmless.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Sign the message with [`crate::messages::sign_message`] under this epoch and sequence, and send it.
    Send {
        /// The recipient.
        to: To,
        /// The kind, for the header.
        kind: MessageKind,
        /// The epoch, for the header.
        epoch: u64,
        /// The sequence, for the header.
        sequence: u64,
        /// The encoded message.
        body: Vec<u8>,
    },
    /// Pass on another member's signed message as it is.
    Relay {
        /// The recipient.
        to: To,
        /// The message with its signature.
        envelope: Vec<u8>,
    },
    /// Ask the source's verifier. The answer is `Verified` or `VerifyFailed`. It sends nothing, so it may run before
    /// the commit.
    Verify {
        /// The member that sent the evidence.
        from: MemberIndex,
        /// The evidence to verify.
        evidence: Evidence,
    },
    /// Sign every input of a proposal. The answer is `Signed` or `SignFailed`. No signature leaves before its record is
    /// durable.
    Sign {
        /// A proposal that passed all checks.
        proposal: Proposal,
    },
    /// Submit a transaction to this member's node. The answer is `Submitted`.
    Submit {
        /// The transaction with its signatures.
        transaction: SignedTransaction,
        /// Whether the node has to drop another transaction for it, which pays less for a coin that both spend.
        replaces: bool,
    },
    /// Submit a transaction that was accepted before to this member's node again.
    SubmitRaw {
        /// Its id.
        transaction: TransactionId,
        /// The transaction, in the encoding that the edge gave it.
        body: Vec<u8>,
    },
    /// Draw 32 fresh random bytes. The answer is `Drawn`.
    Draw,
    /// Report a fact for logs, metrics and the audit log.
    Note(Note),
}

/// The recipients of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum To {
    /// Every other member.
    All,
    /// One member.
    Member(MemberIndex),
}
