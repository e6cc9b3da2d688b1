//! Defines the bodies of the messages, one struct for each kind. They are read strictly.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{ConfigDigest, MemberIndex};
use igra_tx::{EventKey, Outpoint, ProposalId, ProposalKind, Signature, TransactionId};

use super::{
    history::{AskHistory, History, PaidHistory},
    kind::MessageKind,
    stops::{AskStops, StopsMessage},
};
use crate::values::{AuditHead, Evidence, PolicyDigest, RefusalCode, Ruling, SourceName, UnixSeconds};

/// Maximum number of events in one [`Message::Announces`].
pub const MAX_ANNOUNCES: usize = 64;
/// Maximum number of rulings in one [`RulingsMessage`].
pub const MAX_RULINGS: usize = 16;
/// Maximum number of entries in one [`Digest`]. The others follow page by page.
pub const MAX_DIGEST_ENTRIES: usize = 100;

/// The body of a message, by its kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message {
    /// Shows the receiver whether one of the two has forgotten a promise.
    Hello(Hello),
    /// Brings the views of the members together.
    Status(Status),
    /// The receiver verifies the evidence by itself.
    Announce(Announce),
    /// Counts only from the member whose view it is.
    Propose(Propose),
    /// Counts towards the quorum.
    Approve(Approve),
    /// The next proposers avoid what was refused.
    Refuse(Refuse),
    /// Allows the receiver to sign, once it has verified each approval in it.
    Certificate(Certificate),
    /// With m of these the transaction is complete.
    Partial(PartialMessage),
    /// Counts only where the receiver's node did not show the chain.
    Final(FinalClaim),
    /// Saves the receiver from submitting the same transaction.
    Hint(Hint),
    /// The receiver sends what the other one lacks.
    Digest(Digest),
    /// Brings a proposal whose hash the receiver already knows.
    Body(Body),
    /// The receiver answers if it knows what ended in that part of the chain, from its node or because it was told.
    AskHistory(AskHistory),
    /// Counts once enough members say the same.
    History(History),
    /// The sender's health, for people.
    Health(Health),
    /// The end of the sender's audit log.
    Audit(AuditHead),
    /// Whether the sender would sign now.
    Ability(Ability),
    /// The sender would approve a void of this request. The receiver must not take it as one to pay.
    Lapsed(Announce),
    /// The receiver looks for the ids of new requests under these names too.
    FormerSources(Vec<SourceName>),
    /// A receiver that has closed this request opens it again, so that it gets a void.
    Reopen(Announce),
    /// The DAA score of the group's first payment or void. Only earlier releases send it, and it is ignored.
    FirstPaid(u64),
    /// The same as one [`Self::Announce`] for each, under one signature.
    Announces(Vec<Announce>),
    /// The receiver verifies each ruling by itself.
    Rulings(RulingsMessage),
    /// The receiver adopts a stop that enough members name.
    Stops(StopsMessage),
    /// The receiver answers if it has kept its own stops.
    AskStops(AskStops),
    /// In place of an approval that a stop keeps back. It counts towards no quorum, but proposers must know that the
    /// anchor rule binds the sender to this proposal.
    Withheld(Body),
    /// In place of a [`Self::History`] that has recent payments, for members of version 0.4 or later.
    PaidHistory(PaidHistory),
}

/// Yeses and stops that the sender has.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct RulingsMessage {
    /// The rulings.
    pub rulings: Vec<Ruling>,
    /// False if the sender has owners and no confirmed policy. An editor may have started it on an empty store, and may
    /// go back to one without these stops.
    pub vouches: bool,
    /// When the sender said so. A policy may have lifted a stop since.
    pub time: UnixSeconds,
}

/// The first message to a peer.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Hello {
    /// The sender's highest promise number.
    pub promise: u64,
    /// The highest promise number it saw of each member, in script order.
    pub seen: Vec<u64>,
    /// The sender's view.
    pub view: u64,
    /// The sender's configuration. Approvals count together only where it is the same.
    pub config: ConfigDigest,
    /// The sender's policy, so that people notice where members differ.
    pub policy: PolicyDigest,
    /// The sender's software version. Proposers draft only what that version approves.
    pub software: String,
    /// The sender's tag, if it is in quarantine.
    pub tag: Option<[u8; 32]>,
    /// Added in version 2.
    #[borsh(serialize_with = "super::added::write", deserialize_with = "super::added::read")]
    pub standing: Standing,
}

/// What the sender of a [`Hello`] had heard before. Empty from a member of version 1.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Standing {
    /// The last message heard from each member, in script order. For the sender it is the last one that it sent.
    pub heard: Vec<Heard>,
    /// This hello answers another one, so it is not answered itself.
    pub answer: bool,
}

/// The position of a message among all messages of its sender.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct Heard {
    /// How often that member had started.
    pub epoch: u64,
    /// How many messages it had sent since.
    pub sequence: u64,
}

/// The present view of the sender.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Status {
    /// The view that the sender has reached.
    pub view: u64,
}

/// An event with its evidence, for each member to verify by itself.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Announce {
    /// The event key that the sender's verifier got from the evidence. It is only a hint.
    pub event: EventKey,
    /// The evidence as the event's source took it.
    pub evidence: Evidence,
}

/// A proposal by the proposer of a view.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Propose {
    /// The view for which it is proposed.
    pub view: u64,
    /// The encoded proposal.
    pub proposal: Vec<u8>,
}

/// A durable promise to sign a proposal. If quorum and threshold are equal, it also carries the partial.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Approve {
    /// The proposal that the sender promises to sign.
    pub proposal: ProposalId,
    /// The events that it names, so that a receiver without the proposal knows what this is about.
    pub events: Vec<EventKey>,
    /// The configuration under which the promise was given.
    pub config: ConfigDigest,
    /// The number of the promise. A member that uses one twice is caught.
    pub promise: u64,
    /// The view in which it was approved.
    pub view: u64,
    /// One signature for each input. None if the quorum is larger than the threshold, because signing then waits for
    /// the quorum.
    pub signatures: Option<Vec<Signature>>,
}

/// Why the sender does not approve a proposal now.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Refuse {
    /// The refused proposal.
    pub proposal: ProposalId,
    /// The view in which the sender judged it.
    pub view: u64,
    /// The reason, for programs.
    pub code: RefusalCode,
    /// The reason, for people.
    pub detail: String,
    /// The coins that it is about, if it is about coins.
    pub outpoints: Vec<Outpoint>,
    /// The events that it is about. Empty if it is about the transaction. Added in version 2.
    #[borsh(serialize_with = "super::added::write", deserialize_with = "super::added::read")]
    pub events: Vec<EventKey>,
}

/// q approvals of one proposal. Those of the other members are included as they signed them. The signature of this
/// message stands for the sender's own.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Certificate {
    /// The approved proposal.
    pub proposal: ProposalId,
    /// Whole signed messages, so that the receiver can verify them.
    pub approvals: Vec<Vec<u8>>,
}

/// The sender's signatures over all inputs of a proposal.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct PartialMessage {
    /// The signed proposal.
    pub proposal: ProposalId,
    /// One signature for each input, in the order of the inputs.
    pub signatures: Vec<Signature>,
}

/// The sender's node showed a transaction at final depth. This is only a hint, unless the receiver's node did not show
/// that part of the chain.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct FinalClaim {
    /// The event that ended.
    pub event: EventKey,
    /// The transaction that ended it.
    pub transaction: TransactionId,
    /// Added in version 2. Without it the claim is only a hint.
    #[borsh(serialize_with = "super::added::write", deserialize_with = "super::added::read")]
    pub ended: Option<Ended>,
}

/// The effect of a transaction at final depth. It ended the event, or it spent coins that promises for the event need.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Ended {
    /// The purpose of the transaction. None if it does not name the event.
    pub kind: Option<ProposalKind>,
    /// The DAA score of the block that accepted it.
    pub daa_score: u64,
    /// The coins that it spends.
    pub spends: Vec<Outpoint>,
}

/// The sender's node took the transaction. This is only a hint, which delays the receiver's own submission.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Hint {
    /// The transaction that is in the mempool.
    pub transaction: TransactionId,
}

/// A list of what the sender has for the live events in a range of keys.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Digest {
    /// The sender's view.
    pub view: u64,
    /// The range of keys that this page covers, both ends included.
    pub from: EventKey,
    /// The last key of the page.
    pub to: EventKey,
    /// In ascending order of keys.
    pub entries: Vec<Entry>,
    /// This digest answers another one, so it is not answered with a digest itself.
    pub answer: bool,
}

/// One live event, and what the sender has for it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Entry {
    /// The event.
    pub event: EventKey,
    /// The proposals for it that the sender knows.
    pub proposals: Vec<KnownProposal>,
}

/// The parts of one proposal that the sender has. Each member is a bit, and the first member is the lowest one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct KnownProposal {
    /// The hash of the proposal.
    pub proposal: ProposalId,
    /// Whether the sender has more of it than the hash.
    pub body: bool,
    /// Members whose approvals the sender has.
    pub approvals: u16,
    /// Members whose signatures the sender has.
    pub partials: u16,
}

/// An encoded proposal that the receiver lacks. Its hash proves it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Body {
    /// In the encoding that [`igra_tx::Proposal::decode`] reads.
    pub proposal: Vec<u8>,
}

/// The sender's health, for people. No decision depends on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Health {
    /// Its Kaspa node follows the network.
    pub node_synced: bool,
    /// The DAA score of that node's virtual block.
    pub virtual_daa: u64,
    /// It makes no promises until an administrator clears its halt.
    pub halted: bool,
}

/// Whether the sender would sign a payment now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Ability {
    /// 0 if it would. Any other number is a reason why not, and a later version may have more reasons.
    pub obstacle: u8,
}

/// The reason why a body cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unread {
    /// It is too short, or has an impossible value.
    #[error("the bytes are not a body of this kind")]
    Malformed,
    /// A newer version wrote it. That is not a fault, because members of two versions work together.
    #[error("the body has more fields than are known here: a newer version wrote it")]
    Newer,
}

impl Hello {
    pub(crate) fn is_version_0_1(&self) -> bool {
        self.is_version("0.1.")
    }

    pub(crate) fn is_before_0_4(&self) -> bool {
        ["0.1.", "0.2.", "0.3."].into_iter().any(|version| self.is_version(version))
    }

    /// The test of an upgrade builds version 0.1.0 as `0.0.0-was-0.1.0`.
    pub(crate) fn is_version(&self, start: &str) -> bool {
        self.software.split('-').any(|part| part.starts_with(start))
    }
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

            /// The body's bytes.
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
    Stops, AskStops, Withheld, PaidHistory
}

/// A member's bit in a [`KnownProposal`].
pub(crate) fn bit(member: MemberIndex) -> u16 {
    1u16.checked_shl(member.0.into()).unwrap_or(0)
}

fn read<T: BorshDeserialize>(mut bytes: &[u8]) -> Result<T, Unread> {
    let value = T::deserialize(&mut bytes).map_err(|_| Unread::Malformed)?;
    if bytes.is_empty() { Ok(value) } else { Err(Unread::Newer) }
}

fn write<T: BorshSerialize>(body: &T) -> Vec<u8> {
    borsh::to_vec(body).expect("a vector takes all bytes")
}
