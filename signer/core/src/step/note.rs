//! Notes report what happened, for logs, metrics and the audit log.

use igra_group::{MemberIndex, Sompi};
use igra_tx::{EventKey, Outpoint, ProposalId, ProposalKind, Tag, TransactionId};

use crate::values::{
    Denial, Halt, PolicyDigest, PolicySignature, QuarantineCause, RefusalCode, SourceName, SubmitOutcome,
    VerifiedEvent,
};

/// A fact worth a log line, a metric or an audit record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// A payment request was verified and stored.
    EventTaken {
        event: EventKey,
        source: SourceName,
        amount: Sompi,
        /// The member that sent the request. None if a client sent it to this signer.
        from: Option<MemberIndex>,
    },
    EventDenied {
        event: EventKey,
        denial: Denial,
        /// The full request, if this signer's API rejected it for the first time. It is stored nowhere else.
        refused: Option<Box<VerifiedEvent>>,
    },
    /// A payment is held, for example by a spending limit.
    EventHeld {
        event: EventKey,
        denial: Denial,
    },
    /// Another member sent evidence that failed verification here.
    EvidenceRejected {
        from: MemberIndex,
        source: SourceName,
        /// The reason, for programs.
        code: String,
    },
    /// This signer was the proposer, and proposed a transaction to the others.
    Proposed {
        kind: ProposalKind,
        /// The requests that the transaction pays or voids.
        events: Vec<EventKey>,
        proposal: ProposalId,
        view: u64,
    },
    /// This signer was the proposer, and could not build a transaction.
    DraftFailed {
        event: EventKey,
        /// The reason, for people.
        reason: String,
    },
    /// This signer does not approve a proposal now.
    Refused {
        proposal: ProposalId,
        /// The reason, for programs.
        code: RefusalCode,
        /// The reason, for people.
        detail: String,
        /// The UTXOs that caused the refusal, if any.
        outpoints: Vec<Outpoint>,
    },
    /// Another member does not approve a proposal now.
    PeerRefused {
        from: MemberIndex,
        proposal: ProposalId,
        /// The reason, for programs.
        code: RefusalCode,
        /// The reason, for people.
        detail: String,
    },
    /// This signer approved a proposal, and so committed to signing it.
    Approved {
        kind: ProposalKind,
        /// The requests that the transaction pays or voids.
        events: Vec<EventKey>,
        proposal: ProposalId,
        /// The approval's sequence number at this signer.
        promise: u64,
    },
    PeerApproved {
        from: MemberIndex,
        proposal: ProposalId,
    },
    /// Enough members approved a proposal, so they may sign it.
    Certified {
        proposal: ProposalId,
    },
    PartialMade {
        proposal: ProposalId,
    },
    /// Enough members signed, so the transaction is complete.
    Assembled {
        /// The requests that the transaction pays or voids.
        events: Vec<EventKey>,
        proposal: ProposalId,
        transaction: TransactionId,
    },
    Submitted {
        transaction: TransactionId,
        outcome: SubmitOutcome,
    },
    /// The chain accepted a transaction. It can still be undone.
    Accepted {
        /// The requests that the transaction pays or voids.
        events: Vec<EventKey>,
        transaction: TransactionId,
        /// DAA score of the block that accepted it.
        daa_score: u64,
    },
    /// A reorganisation removed a transaction from the chain. The same transaction is submitted again.
    Reorganised {
        /// The requests that the transaction paid or voided.
        events: Vec<EventKey>,
        transaction: TransactionId,
    },
    /// A transaction has enough confirmations to be reported to clients.
    Settled {
        /// The requests that the transaction pays or voids.
        events: Vec<EventKey>,
        transaction: TransactionId,
    },
    /// A transaction is final: no reorganisation is expected to undo it.
    Final {
        /// The requests that the transaction paid or voided.
        events: Vec<EventKey>,
        transaction: TransactionId,
    },
    Deposited {
        transaction: TransactionId,
        amount: Sompi,
    },
    /// A proposal is dead. The chain can never accept it, so it binds no member any more.
    Dead {
        proposal: ProposalId,
        /// The final transaction that spent a UTXO on which the proposal depends.
        by: TransactionId,
    },
    /// A known request arrived with another payload, at this signer's API or from a member. The first payload stays.
    Replayed {
        event: EventKey,
        /// The member that sent the other payload. None if a client sent it to this signer.
        from: Option<MemberIndex>,
    },
    /// A request was cancelled, so that it is never paid.
    Cancelled {
        event: EventKey,
        /// The name of the administrator.
        by: String,
    },
    /// The deadline of a request passed before this signer approved it.
    Expired {
        event: EventKey,
    },
    /// A request without approvals was closed: only a short record of it remains.
    Closed {
        event: EventKey,
        denial: Denial,
    },
    ViewMoved {
        view: u64,
        proposer: MemberIndex,
    },
    PolicyChanged {
        /// The digest of the policy. Members with equal digests have the same policy.
        digest: PolicyDigest,
    },
    /// This signer approves and signs nothing until an administrator clears the halt.
    Halted {
        /// The new reason: an alarm or an admin command. An earlier cause stays in force.
        halt: Halt,
    },
    /// The database may have lost signing records. Until the wallet is swept, this signer approves only sweeps.
    Quarantined {
        cause: QuarantineCause,
    },
    /// A sweep tag was generated. No forgotten approval can spend the outputs of a transaction that carries it.
    TagDrawn {
        tag: Tag,
    },
    /// The requests that were paid or voided during a gap in this member's payment history are now known.
    GapClosed {
        /// The first DAA score of the gap.
        from: u64,
        /// The last DAA score of the gap.
        to: u64,
        /// How many requests are known to have been paid or voided in the gap.
        ended: usize,
        /// How many more requests were reported as paid or voided, but by too few members to be trusted.
        disputed: usize,
    },
    /// This signer left quarantine. Every UTXO is swept, and every paid or voided request is recorded.
    QuarantineLeft,
    /// This member has stopped paying, because the group has moved to its successor.
    PaymentsEnded,
    /// Every UTXO of the predecessor has moved. This signer may approve and sign from now on.
    PredecessorMoved,
    /// An admin command overrode a safeguard.
    Intervened(crate::Intervention),
    PolicySigned(PolicySignature),
    /// This policy's timelock has ended, so the policy before it no longer restricts payments.
    BaselineMoved(PolicySignature),
    /// This signer stored an approver's approval, or a guardian's veto or freeze.
    Ruled {
        /// The name of the approver or guardian in the policy.
        by: String,
        hash: igra_group::Digest,
        ruling: Box<crate::values::Ruling>,
    },
}
