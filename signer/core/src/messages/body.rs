//! Defines the bodies of the messages, one struct for each kind. Decoding rejects trailing bytes.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{ConfigDigest, MemberIndex};
use igra_tx::{EventKey, Outpoint, ProposalId, ProposalKind, Signature, TransactionId};

use super::{
    history::{AskHistory, History, MarkedHistory, PaidHistory},
    kind::MessageKind,
    stops::{AskStops, RequestStopsMessage, StopsMessage},
};
use crate::values::{AuditHead, Evidence, PolicyDigest, RefusalCode, Ruling, SourceName, UnixSeconds};

/// Maximum number of payment requests in one [`Message::Announces`].
pub const MAX_ANNOUNCES: usize = 64;
/// Maximum number of approvers' approvals, vetoes and freezes in one [`RulingsMessage`].
pub const MAX_RULINGS: usize = 16;
/// Maximum number of entries in one [`Digest`]. Further entries follow on later pages.
pub const MAX_DIGEST_ENTRIES: usize = 100;

/// The body of a message, by its kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message {
    /// The handshake. It shows the receiver whether either member has lost a signing record.
    Hello(Hello),
    /// Synchronises the members' views, which are their turns to propose.
    Status(Status),
    /// A payment request, whose evidence the receiver verifies for itself.
    Announce(Announce),
    /// A proposal. It counts only if the sender is the proposer of the view.
    Propose(Propose),
    /// The sender's approval of a proposal. It counts towards the quorum.
    Approve(Approve),
    /// The sender's refusal of a proposal. Later proposers avoid the refused UTXOs and requests.
    Refuse(Refuse),
    /// A quorum's approvals. The receiver may sign once it has verified each of them.
    Certificate(Certificate),
    /// The sender's partial signature. A transaction needs those of m members.
    Partial(PartialMessage),
    /// Reports a final transaction. It counts only for a gap in the receiver's chain data.
    Final(FinalClaim),
    /// Reports a transaction in the sender's mempool, so that the receiver postpones its own submission.
    Hint(Hint),
    /// Lists the sender's open requests for the periodic sync. The receiver responds with the data that the sender
    /// lacks.
    Digest(Digest),
    /// A full proposal whose hash the receiver already knows.
    Body(Body),
    /// Queries the payment history. The receiver responds if it knows that interval, from its node or second-hand.
    AskHistory(AskHistory),
    /// A page of payment history. An entry counts once enough members have reported it.
    History(History),
    /// The sender's health, for status displays.
    Health(Health),
    /// The newest entry of the sender's audit log.
    Audit(AuditHead),
    /// Whether the sender would sign now.
    Ability(Ability),
    /// The sender would approve a void of this request. The receiver must not treat it as a request to pay.
    Lapsed(Announce),
    /// Former names of sources. The receiver checks whether a new request's id was already used under these names.
    FormerSources(Vec<SourceName>),
    /// A receiver that has closed this request opens it again, so that it gets a void.
    Reopen(Announce),
    /// Never sent, and ignored. It keeps the numbers of the later kinds.
    FirstPaid(u64),
    /// Several [`Self::Announce`] bodies under one signature.
    Announces(Vec<Announce>),
    /// Approvers' approvals, vetoes and freezes. The receiver verifies each signature for itself.
    Rulings(RulingsMessage),
    /// Cancels, vetoes and freezes. The receiver adopts each one that enough members list.
    Stops(StopsMessage),
    /// Queries the cancels, vetoes and freezes. The receiver responds only if it has not lost its own.
    AskStops(AskStops),
    /// Replaces an approval that a cancel, veto, freeze or halt withholds. It counts towards no quorum, but proposers
    /// must know that the anchor rule binds the sender to this proposal.
    Withheld(Body),
    /// In place of a [`Self::History`] that has recent payments.
    PaidHistory(PaidHistory),
    /// Asks that the group's next transaction carry this tag, which counts the sender's stops.
    Mark([u8; 32]),
    /// Queries who has stopped the requests that have ended. The sender is in quarantine.
    AskRequestStops(AskStops),
    /// A page of the requests whose cancels and vetoes the sender knows.
    RequestStops(RequestStopsMessage),
    /// In place of a [`Self::PaidHistory`] or [`Self::History`] whose interval may contain a mark.
    MarkedHistory(MarkedHistory),
    /// Queries the signed policy, with the sender's quarantine tag. The receiver responds only if it would sign.
    AskPolicy([u8; 32]),
    /// Endorses the sender's confirmed policy, whose timelock has ended. A quorum's endorsements confirm it.
    Endorsement(Endorsement),
}

/// The response to [`Message::AskPolicy`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Endorsement {
    /// The tag of the query. No response from before the loss of the receiver's database can contain it.
    pub tag: [u8; 32],
    /// The signature of the sender's wallet key, of [`endorsed`](crate::PolicySignature::endorsed).
    pub signature: igra_tx::Signature,
}

/// The approvals of held payments, vetoes and freezes that the sender has stored.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct RulingsMessage {
    /// Each with the signature of its approver or guardian.
    pub rulings: Vec<Ruling>,
    /// Whether the sender will keep enforcing these vetoes and freezes. False if it has owners and no confirmed policy:
    /// whoever edits the group may have started it on an empty database, and may switch back to one that lacks them.
    pub vouches: bool,
    /// When the message was sent. A policy may have lifted a veto or freeze since.
    pub time: UnixSeconds,
}

/// The handshake: the first message to a peer.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Hello {
    /// The sender's highest promise number, which counts its approvals.
    pub promise: u64,
    /// The highest promise number that the sender has seen from each member, in script order.
    pub seen: Vec<u64>,
    pub view: u64,
    /// The digest of the sender's configuration. Approvals form a quorum only if their digests are equal.
    pub config: ConfigDigest,
    /// The digest of the sender's policy, so that administrators notice when policies differ.
    pub policy: PolicyDigest,
    pub software: String,
    /// The sender's sweep tag, if it is in quarantine.
    pub tag: Option<[u8; 32]>,
    /// The last messages that the sender has received. Added in version 2.
    #[borsh(serialize_with = "super::added::write", deserialize_with = "super::added::read")]
    pub standing: Standing,
}

/// The last messages that the sender of a [`Hello`] had received.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Standing {
    /// The last message received from each member, in script order. The sender's own entry is its last sent message.
    pub heard: Vec<Heard>,
    /// Whether this hello is a response to another hello, and so gets no response itself.
    pub answer: bool,
}

/// The position of a message among all messages of its sender.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct Heard {
    /// How often the message's sender had started.
    pub epoch: u64,
    /// How many messages the sender had sent since that start.
    pub sequence: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Status {
    pub view: u64,
}

/// A payment request with its evidence, which each member verifies for itself.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Announce {
    /// The event key that the sender derived from the evidence. The receiver treats it only as a hint.
    pub event: EventKey,
    /// The evidence, as the request's source received it.
    pub evidence: Evidence,
}

/// A proposal by the proposer of a view.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Propose {
    pub view: u64,
    /// The encoded proposal.
    pub proposal: Vec<u8>,
}

/// An approval: a durable commitment to sign a proposal. If quorum = threshold, it also carries the partial signature.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Approve {
    pub proposal: ProposalId,
    /// The requests that the proposal names, for a receiver that does not have the proposal.
    pub events: Vec<EventKey>,
    /// The digest of the sender's configuration at the time of the approval.
    pub config: ConfigDigest,
    /// The sender's sequence number for this approval. Peers detect a member that uses a number twice.
    pub promise: u64,
    pub view: u64,
    /// One signature for each input. None if quorum > threshold: a member then signs only after a quorum has approved.
    pub signatures: Option<Vec<Signature>>,
}

/// Why the sender does not approve a proposal now.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Refuse {
    pub proposal: ProposalId,
    /// The view in which the sender checked the proposal.
    pub view: u64,
    /// The reason, for programs.
    pub code: RefusalCode,
    /// The reason, for people.
    pub detail: String,
    /// The UTXOs that caused the refusal, if any.
    pub outpoints: Vec<Outpoint>,
    /// The requests that caused the refusal. Empty if the cause is the transaction. Added in version 2.
    #[borsh(serialize_with = "super::added::write", deserialize_with = "super::added::read")]
    pub events: Vec<EventKey>,
}

/// A quorum's approvals of one proposal. The signature of this message counts as the sender's own approval.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Certificate {
    pub proposal: ProposalId,
    /// The other members' signed [`Approve`] messages, unchanged, so that the receiver can verify them.
    pub approvals: Vec<Vec<u8>>,
}

/// A partial signature: the sender's signatures over all inputs of a proposal.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct PartialMessage {
    pub proposal: ProposalId,
    /// One signature for each input, in the order of the inputs.
    pub signatures: Vec<Signature>,
}

/// A report that the sender's node showed a transaction as final. It counts only for a gap in the receiver's chain
/// data.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct FinalClaim {
    pub event: EventKey,
    pub transaction: TransactionId,
    /// The transaction's effect. Without it the report is only a hint. Added in version 2.
    #[borsh(serialize_with = "super::added::write", deserialize_with = "super::added::read")]
    pub ended: Option<Ended>,
}

/// The effect of a final transaction: it paid or voided the request, or spent UTXOs of a proposal approved for it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Ended {
    /// The purpose of the transaction. None if it does not name the request.
    pub kind: Option<ProposalKind>,
    /// The DAA score of the block that accepted the transaction.
    pub daa_score: u64,
    pub spends: Vec<Outpoint>,
}

/// A report that a transaction is in the mempool of the sender's node. It only delays the receiver's own submission.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Hint {
    pub transaction: TransactionId,
}

/// One page of the sender's open requests and their proposals, for the periodic sync.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Digest {
    pub view: u64,
    /// The first event key that this page covers.
    pub from: EventKey,
    /// The last event key that this page covers.
    pub to: EventKey,
    /// In ascending order of keys.
    pub entries: Vec<Entry>,
    /// Whether this digest is a response to another digest, and so gets no digest in response.
    pub answer: bool,
}

/// One open request in a [`Digest`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Entry {
    pub event: EventKey,
    pub proposals: Vec<KnownProposal>,
}

/// The parts of one proposal that the sender has. In the bit sets, the first member is the lowest bit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct KnownProposal {
    pub proposal: ProposalId,
    /// Whether the sender has the full proposal, and not only its hash.
    pub body: bool,
    /// Members whose approvals the sender has.
    pub approvals: u16,
    /// Members whose partial signatures the sender has.
    pub partials: u16,
}

/// An encoded proposal that the receiver lacks. Its hash authenticates it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Body {
    /// In the encoding that [`igra_tx::Proposal::decode`] reads.
    pub proposal: Vec<u8>,
}

/// The sender's health, for status displays. No decision depends on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Health {
    pub node_synced: bool,
    /// The DAA score of that node's virtual block.
    pub virtual_daa: u64,
    /// Whether the sender is halted, and so approves and signs nothing.
    pub halted: bool,
}

/// Whether the sender would sign a payment now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Ability {
    /// 0 if the sender would sign. Any other number encodes a reason why not, and a later version may add reasons.
    pub obstacle: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unread {
    /// The body is too short, or has an impossible value.
    #[error("the bytes are not a body of this kind")]
    Malformed,
    /// A newer version wrote the body. That is not a fault, because members of two versions work together.
    #[error("the body has more fields than are known here: a newer version wrote it")]
    Newer,
}

impl Message {
    /// Reads a body of the given kind; every byte must be used.
    pub fn decode(kind: MessageKind, bytes: &[u8]) -> Option<Self> {
        Self::read(kind, bytes).ok()
    }
}

/// Each kind has the variant of `Message` with the same name.
macro_rules! bodies {
    ($($kind:ident),*) => {
        impl Message {
            /// The same as [`Message::decode`], with the reason if the body cannot be read.
            ///
            /// # Errors
            /// The body is cut, has an impossible value, or comes from a newer version.
            pub fn read(kind: MessageKind, bytes: &[u8]) -> Result<Self, Unread> {
                match kind { $(MessageKind::$kind => read(bytes).map(Self::$kind)),* }
            }

            pub fn encode(&self) -> Vec<u8> {
                match self { $(Self::$kind(body) => write(body)),* }
            }

            /// The kind that the header must have.
            pub fn kind(&self) -> MessageKind {
                match self { $(Self::$kind(_) => MessageKind::$kind),* }
            }
        }
    };
}

bodies! {
    Hello, Status, Announce, Propose, Approve, Refuse, Certificate, Partial, Final, Hint, Digest, Body,
    AskHistory, History, Health, Audit, Ability, Lapsed, FormerSources, Reopen, FirstPaid, Announces, Rulings,
    Stops, AskStops, Withheld, PaidHistory, Mark, AskRequestStops, RequestStops, MarkedHistory,
    AskPolicy, Endorsement
}

/// A member's bit in a [`KnownProposal`].
pub(crate) fn member_bit(member: MemberIndex) -> u16 {
    1u16.checked_shl(member.0.into()).unwrap_or(0)
}

fn read<T: BorshDeserialize>(mut bytes: &[u8]) -> Result<T, Unread> {
    let value = T::deserialize(&mut bytes).map_err(|_| Unread::Malformed)?;
    if bytes.is_empty() { Ok(value) } else { Err(Unread::Newer) }
}

fn write<T: BorshSerialize>(body: &T) -> Vec<u8> {
    borsh::to_vec(body).expect("a vector takes all bytes")
}
