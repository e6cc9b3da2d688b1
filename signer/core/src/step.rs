//! The result of each input. A [`Step`] says first what to write, and then what to do.

use igra_group::{MemberIndex, Sompi};
use igra_tx::{
    EventKey, Outpoint, Proposal, ProposalId, ProposalKind, SignedTransaction, Tag, TransactionId,
};

use crate::{Denial, Evidence, MessageKind, Row, SourceName, VerifiedEvent, messages::OpenError};

/// The outcome of one input. All writes are durable before the first effect is performed.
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
    /// Ask the source's verifier. The answer is `Verified` or `VerifyFailed`.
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

/// Why an input had no effect. This is not an error. It is counted, logged at debug level, and forgotten.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ignored {
    /// The signed message could not be opened.
    Unopened(OpenError),
    /// The body does not have the form of its kind.
    Malformed(MessageKind),
    /// A newer version of this program wrote the body.
    NewerVersion(MessageKind),
    /// This signer knows it already.
    Duplicate,
    /// The sender has restarted since it sent the message.
    OldEpoch,
    /// This signer signed the message itself.
    OwnMessage,
    /// The event was not proven to this signer, or not yet.
    UnknownEvent,
    /// This signer does not have the proposal, or not yet.
    UnknownProposal,
    /// The event is known already.
    KnownEvent,
    /// The event has ended.
    FinalEvent,
    /// The event is closed here, and no member is known to have approved anything for it.
    ClosedEvent,
    /// The event key is known with another payload.
    Replayed,
    /// The policy forbids what it asks for.
    Denied,
    /// Another member proposes in that view.
    NotTheProposer,
    /// It was proposed in a view that is over.
    StaleView,
    /// The proposal is for a later view that too few members report. It is kept until they do.
    EarlyView,
    /// An approval under another configuration digest.
    OtherConfig,
    /// The approval or partial does not match its proposal.
    Mismatch,
    /// The signatures do not verify.
    BadPartial,
    /// The sender, or the source of the event, has reached a limit.
    TooMany,
    /// The evidence proves nothing.
    VerifyFailed,
    /// The group has no such member.
    UnknownMember,
    /// This signer does not wait for the transaction.
    UnknownTransaction,
    /// The signature is not needed, or not any more.
    NothingToSign,
    /// This signer is halted.
    Stopped,
    /// The evidence does not fit into a message to the other members.
    TooLarge,
    /// There is nothing that this order could clear or release.
    NothingToClear,
    /// The administrator did not name the halt's present text.
    OtherHalt,
    /// No tag is needed.
    NothingToDraw,
    /// This part of the chain is not covered: this member's node did not show it, the given records do not reach far
    /// enough, or this signer must not answer for it now.
    NotFollowed,
    /// The history was not asked for.
    NotAsked,
    /// This member's node shows all coins that the event's transactions spend, or it is behind.
    NothingLost,
    /// A coin may still come back, because it has been missing for less than the final depth.
    MissingTooShort,
    /// A transaction may have paid the event while this member's node showed nothing.
    MaybePaid,
    /// Nothing suggests that the event was paid unseen.
    NotInDoubt,
    /// The order counts only after a release, because the history may still come.
    AwaitsHistory,
    /// The policy names another successor, or none.
    OtherSuccessor,
    /// The sender caused too many answers lately. The next regular exchange asks again.
    AskedTooMuch,
}

/// A broken invariant, or the proof that a member broke one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Alarm {
    /// One member gave two promises the same number.
    #[error("member {} gave promise {promise} to {first} and to {second}", member.0)]
    Equivocation {
        /// The member.
        member: MemberIndex,
        /// The number of the promises.
        promise: u64,
        /// The proposal that had the number first.
        first: ProposalId,
        /// The proposal that had it later.
        second: ProposalId,
    },
    /// A message signed by this member proves a promise that the store does not have.
    #[error(
        "a message under this member's signature proves promise {promise}, which the store does not have"
    )]
    OwnPromiseUnknown {
        /// The number of the promise.
        promise: u64,
    },
    /// A message signed by this member has an epoch that this signer did not use. So a second copy of this member is
    /// running.
    #[error("a message under this member's signature has epoch {epoch}, which this signer did not use")]
    OwnEpochUnknown {
        /// The epoch of the message.
        epoch: u64,
    },
    /// The signing key made a partial that does not verify.
    #[error("this member's partial for {proposal} does not verify: {reason}")]
    OwnPartialBad {
        /// The proposal that was signed.
        proposal: ProposalId,
        /// The reason why it does not verify.
        reason: String,
    },
    /// The signing key could not sign. It is not the member's key, or the proposal cannot be signed at all.
    #[error("this member's key could not sign {proposal}: {reason}")]
    SignFailed {
        /// The proposal that should have been signed.
        proposal: ProposalId,
        /// The error, for people.
        reason: String,
    },
    /// Verified partials did not make a valid transaction.
    #[error("verified partials for {proposal} do not make a valid transaction: {reason}")]
    CombineFailed {
        /// The proposal that was signed.
        proposal: ProposalId,
        /// The answer of the script engine.
        reason: String,
    },
    /// A second final transaction names the event.
    #[error("{first} and {second} are both final for event {event}")]
    PaidTwice {
        /// The event that was paid twice.
        event: EventKey,
        /// The transaction that was final first.
        first: TransactionId,
        /// The other one.
        second: TransactionId,
    },
    /// Another member's audit log lacks entries that it had before.
    #[error("the audit log of member {} had entry {had} and now ends, or differs, at entry {has}", member.0)]
    LogCut {
        /// The member whose log it is.
        member: MemberIndex,
        /// The newest entry that it had.
        had: u64,
        /// The newest entry that it has.
        has: u64,
    },
    /// This member's audit log lacks entries that it had before.
    #[error("this member's audit log had another entry {had}, as others show; its newest one is {has}")]
    OwnLogCut {
        /// The newest entry that it had.
        had: u64,
        /// The newest entry that it has.
        has: u64,
    },
    /// The group paid before the date of this member's key, if the other members are right.
    #[error(
        "the date of this member's key is too late: the members {:?} say that the group paid before DAA score {unread}",
        Vec::from_iter(members.iter().map(|member| member.0))
    )]
    KeyDateTooLate {
        /// The members who say so.
        members: Vec<MemberIndex>,
        /// The DAA score up to which this member has not read the chain.
        unread: u64,
    },
}

/// Why a proposal was refused. The code is sent to peers, so names and order must not change.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    schemars::JsonSchema,
    serde::Serialize,
    borsh::BorshSerialize,
    borsh::BorshDeserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum RefusalCode {
    /// The event was not proven to this signer, or not yet.
    UnknownEvent,
    /// The event has ended.
    Final,
    /// An accepted transaction names the event.
    Accepted,
    /// The event's deadline passed before this signer approved anything for it.
    Expired,
    /// The policy of this signer forbids it.
    Policy,
    /// A limit has no room for it now.
    Held,
    /// The form, the coins, the outputs, the fee or the mass of the transaction are not as they must be. The detail has
    /// the code.
    Check,
    /// An accepted transaction spends one of its coins.
    Spent,
    /// This signer approved another transaction for the event, and the chain could accept both.
    Anchor,
    /// This signer approved the same transaction for other events.
    SameTransaction,
    /// This signer's node does not answer, or is behind.
    NodeNotSynced,
    /// This signer is halted.
    Stopped,
    /// This signer sees no reason to void the event.
    NoVoidReason,
    /// This signer has just started. It still waits for the hello of other members, or for its node to show the wallet.
    Starting,
    /// This signer is in quarantine.
    Quarantined,
    /// The sweep does not bring its coins a tag that they lack.
    Tags,
    /// The group moves to its successor.
    Moved,
    /// This signer promised one of the coins to a transaction for other events a moment ago.
    Reserved,
    /// The coins of the group's predecessor have not all moved here.
    Predecessor,
}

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
        outcome: crate::SubmitOutcome,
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
        digest: crate::PolicyDigest,
    },
    /// This signer promises nothing more until an administrator clears it.
    Halted {
        /// What is new: the alarm or the order. An earlier cause stays.
        halt: crate::Halt,
    },
    /// The store may have lost promises. Until the wallet is swept, this signer promises only sweeps.
    Quarantined {
        /// The reason for the quarantine.
        cause: crate::QuarantineCause,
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
}

impl Step {
    pub(crate) fn note(&mut self, note: Note) {
        self.effects.push(Effect::Note(note));
    }
}

impl Ignored {
    /// A label for metrics.
    pub fn as_str(&self) -> &'static str {
        match self {
            Self::Unopened(error) => error.as_str(),
            Self::Malformed(_) => "malformed",
            Self::NewerVersion(_) => "newer_version",
            Self::Duplicate => "duplicate",
            Self::OldEpoch => "old_epoch",
            Self::OwnMessage => "own_message",
            Self::UnknownEvent => "unknown_event",
            Self::UnknownProposal => "unknown_proposal",
            Self::KnownEvent => "known_event",
            Self::FinalEvent => "final_event",
            Self::ClosedEvent => "closed_event",
            Self::Replayed => "replayed",
            Self::Denied => "denied",
            Self::NotTheProposer => "not_the_proposer",
            Self::StaleView => "stale_view",
            Self::EarlyView => "early_view",
            Self::OtherConfig => "other_config",
            Self::Mismatch => "mismatch",
            Self::BadPartial => "bad_partial",
            Self::TooMany => "too_many",
            Self::VerifyFailed => "verify_failed",
            Self::UnknownMember => "unknown_member",
            Self::UnknownTransaction => "unknown_transaction",
            Self::NothingToSign => "nothing_to_sign",
            Self::Stopped => "stopped",
            Self::TooLarge => "too_large",
            Self::NothingToClear => "nothing_to_clear",
            Self::NothingToDraw => "nothing_to_draw",
            Self::NotFollowed => "not_followed",
            Self::NotAsked => "not_asked",
            Self::NothingLost => "nothing_lost",
            Self::MissingTooShort => "missing_too_short",
            Self::MaybePaid => "maybe_paid",
            Self::NotInDoubt => "not_in_doubt",
            Self::AwaitsHistory => "awaits_history",
            Self::OtherSuccessor => "other_successor",
            Self::OtherHalt => "other_halt",
            Self::AskedTooMuch => "asked_too_much",
        }
    }
}

impl Alarm {
    /// All labels. Their counters start at zero.
    pub const KINDS: [&'static str; 10] = [
        "equivocation",
        "own_promise_unknown",
        "own_epoch_unknown",
        "own_partial_bad",
        "sign_failed",
        "combine_failed",
        "paid_twice",
        "log_cut",
        "own_log_cut",
        "key_date_too_late",
    ];

    /// A label for metrics.
    pub fn as_str(&self) -> &'static str {
        match self {
            Self::Equivocation { .. } => "equivocation",
            Self::OwnPromiseUnknown { .. } => "own_promise_unknown",
            Self::OwnEpochUnknown { .. } => "own_epoch_unknown",
            Self::OwnPartialBad { .. } => "own_partial_bad",
            Self::SignFailed { .. } => "sign_failed",
            Self::CombineFailed { .. } => "combine_failed",
            Self::PaidTwice { .. } => "paid_twice",
            Self::LogCut { .. } => "log_cut",
            Self::OwnLogCut { .. } => "own_log_cut",
            Self::KeyDateTooLate { .. } => "key_date_too_late",
        }
    }
}

impl RefusalCode {
    /// The stable name: a label for metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::UnknownEvent => "unknown_event",
            Self::Final => "final",
            Self::Accepted => "accepted",
            Self::Expired => "expired",
            Self::Policy => "policy",
            Self::Held => "held",
            Self::Check => "check",
            Self::Spent => "spent",
            Self::Anchor => "anchor",
            Self::SameTransaction => "same_transaction",
            Self::NodeNotSynced => "node_not_synced",
            Self::Stopped => "stopped",
            Self::NoVoidReason => "no_void_reason",
            Self::Starting => "starting",
            Self::Quarantined => "quarantined",
            Self::Tags => "tags",
            Self::Moved => "moved",
            Self::Reserved => "reserved",
            Self::Predecessor => "predecessor",
        }
    }
}
