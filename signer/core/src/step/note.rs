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
    /// An event was verified and recorded.
    EventTaken {
        /// The event.
        event: EventKey,
        /// The source that asked for the payment.
        source: SourceName,
        /// The amount of the payment.
        amount: Sompi,
        /// The member that sent it. None if a client sent it to this signer.
        from: Option<MemberIndex>,
    },
    /// The policy forbids a payment.
    EventDenied {
        /// The event.
        event: EventKey,
        /// The rule that forbids it.
        denial: Denial,
        /// The event itself, if this signer's API refused it for the first time. It is stored nowhere else.
        refused: Option<Box<VerifiedEvent>>,
    },
    /// A payment waits until a limit has room.
    EventHeld {
        /// The event.
        event: EventKey,
        /// The rule that has no room.
        denial: Denial,
    },
    /// Another member sent evidence that proves nothing here.
    EvidenceRejected {
        /// The other member.
        from: MemberIndex,
        /// The source that the evidence should come from.
        source: SourceName,
        /// The reason, for programs.
        code: String,
    },
    /// This signer was the proposer, and proposed a transaction to the others.
    Proposed {
        /// The purpose of the transaction.
        kind: ProposalKind,
        /// The events that it pays or voids.
        events: Vec<EventKey>,
        /// The hash of the proposal.
        proposal: ProposalId,
        /// The view in which it was proposed.
        view: u64,
    },
    /// This signer was the proposer, and could not draft a transaction.
    DraftFailed {
        /// The event that waits.
        event: EventKey,
        /// The reason, for people.
        reason: String,
    },
    /// This signer does not approve a proposal now.
    Refused {
        /// The hash of the proposal.
        proposal: ProposalId,
        /// The reason, for programs.
        code: RefusalCode,
        /// The reason, for people.
        detail: String,
        /// The coins that are the reason, if it is about coins.
        outpoints: Vec<Outpoint>,
    },
    /// Another member does not approve a proposal now.
    PeerRefused {
        /// The other member.
        from: MemberIndex,
        /// The hash of the proposal.
        proposal: ProposalId,
        /// The reason, for programs.
        code: RefusalCode,
        /// The reason, for people.
        detail: String,
    },
    /// This signer promised to sign a proposal.
    Approved {
        /// The purpose of the transaction.
        kind: ProposalKind,
        /// The events that it pays or voids.
        events: Vec<EventKey>,
        /// The hash of the proposal.
        proposal: ProposalId,
        /// The number of the promise.
        promise: u64,
    },
    /// Another member promised to sign a proposal.
    PeerApproved {
        /// The other member.
        from: MemberIndex,
        /// The hash of the proposal.
        proposal: ProposalId,
    },
    /// Enough members approved a proposal, so they may sign it.
    Certified {
        /// The hash of the proposal.
        proposal: ProposalId,
    },
    /// This signer signed a proposal.
    PartialMade {
        /// The hash of the proposal.
        proposal: ProposalId,
    },
    /// Enough members signed, so the transaction is complete.
    Assembled {
        /// The events that it pays or voids.
        events: Vec<EventKey>,
        /// The hash of the proposal.
        proposal: ProposalId,
        /// Its id on the chain.
        transaction: TransactionId,
    },
    /// This signer submitted a transaction to its node.
    Submitted {
        /// The transaction.
        transaction: TransactionId,
        /// The node's answer.
        outcome: SubmitOutcome,
    },
    /// The chain accepted a transaction. It can still be undone.
    Accepted {
        /// The events that it pays or voids.
        events: Vec<EventKey>,
        /// The transaction.
        transaction: TransactionId,
        /// DAA score of the block that accepted it.
        daa_score: u64,
    },
    /// A reorganisation removed a transaction from the chain. The same transaction is submitted again.
    Reorganised {
        /// The events that it paid or voided.
        events: Vec<EventKey>,
        /// The transaction.
        transaction: TransactionId,
    },
    /// A transaction lies deep enough to be reported to clients.
    Settled {
        /// The events that it pays or voids.
        events: Vec<EventKey>,
        /// The transaction.
        transaction: TransactionId,
    },
    /// A transaction lies so deep that nothing is expected to undo it.
    Final {
        /// The events that have ended with it.
        events: Vec<EventKey>,
        /// The transaction.
        transaction: TransactionId,
    },
    /// The group received a deposit.
    Deposited {
        /// The transaction that brought the coins.
        transaction: TransactionId,
        /// How much it brought.
        amount: Sompi,
    },
    /// A proposal is dead. The chain can never accept it, so it binds no member any more.
    Dead {
        /// The hash of the proposal.
        proposal: ProposalId,
        /// The transaction that spent a coin of it.
        by: TransactionId,
    },
    /// A known event came again with another payload, at this signer's API or from a member. The first payload stays.
    Replayed {
        /// The event.
        event: EventKey,
        /// The member that it came from. None if a client sent it to this signer.
        from: Option<MemberIndex>,
    },
    /// An administrator asked that an event is never paid.
    Cancelled {
        /// The event.
        event: EventKey,
        /// The name of the administrator.
        by: String,
    },
    /// The deadline of an event passed before this signer approved it.
    Expired {
        /// The event.
        event: EventKey,
    },
    /// An event was closed, so that only a note of it is left.
    Closed {
        /// The event.
        event: EventKey,
        /// The reason why it was closed.
        denial: Denial,
    },
    /// The view changed.
    ViewMoved {
        /// The number of the view.
        view: u64,
        /// The member that proposes in it.
        proposer: MemberIndex,
    },
    /// Another policy is in force here.
    PolicyChanged {
        /// The digest of the policy. Members with equal ones have the same policy.
        digest: PolicyDigest,
    },
    /// This signer promises nothing more until an administrator clears it.
    Halted {
        /// What is new: the alarm or the order. An earlier cause stays.
        halt: Halt,
    },
    /// The store may have lost promises. Until the wallet is swept, this signer promises only sweeps.
    Quarantined {
        /// The reason for the quarantine.
        cause: QuarantineCause,
    },
    /// A tag was drawn. Coins that move under it are safe from forgotten promises.
    TagDrawn {
        /// The tag.
        tag: Tag,
    },
    /// Others have told what became final in a gap of this member's history.
    GapClosed {
        /// The first DAA score of the gap.
        from: u64,
        /// The last one.
        to: u64,
        /// How many events are known to have ended in it.
        ended: usize,
        /// How many more may have ended in it. Too few members say so to be believed.
        disputed: usize,
    },
    /// This signer left quarantine. Every coin is swept, and every final event has its tombstone.
    QuarantineLeft,
    /// This member pays nothing more from this group.
    PaymentsEnded,
    /// Every coin of the predecessor has moved. This signer may make promises from now on.
    PredecessorMoved,
    /// An administrator gave an order that takes away a protection.
    Intervened(crate::Intervention),
    /// This signer took a policy that its owners signed.
    PolicySigned(PolicySignature),
    /// This policy is the baseline now, so what it loosened is allowed.
    BaselineMoved(PolicySignature),
    /// This signer took a yes or a stop.
    Ruled {
        /// The person's name in the policy.
        by: String,
        /// The hash of what they say.
        hash: igra_group::Digest,
        /// What they say, with the signature.
        ruling: Box<crate::values::Ruling>,
    },
}
