//! Defines the messages between members. Each one is signed with its sender's transport key, so anybody may carry it.
//!
//! An envelope is checked in a fixed order: size, version, group, member, signature, kind. Then the coordinator looks
//! at its epoch and sequence. Nothing in a message is trusted before its signature is verified.
//!
//! Members of this version and of the previous one work together:
//! - The envelope does not change. An unknown kind is ignored as `unknown_kind`, and the number of a kind is never used
//!   again.
//! - A body only grows at its end, by fields of the module `added`. Such a field is left out while it has its default
//!   value.
//! - Bytes after the last known field come from a newer version. The message is then ignored as `newer_version`.
//!   Nothing important is lost, because it also comes in other messages.
//! - Content that the others need gets a kind of its own, or waits for the next version.

mod added;
mod body;
mod window;

use borsh::{BorshDeserialize, BorshSerialize};
use ed25519_dalek::{Signature, VerifyingKey};
use igra_group::{Group, GroupId, MemberIndex, Network};

#[allow(deprecated, reason = "the old names are exported")]
pub use crate::old_names::{MAX_SEALED_BYTES, seal};
pub(crate) use body::bit;
pub use body::{
    Ability, Announce, Approve, AskHistory, Body, Certificate, Digest, Ended, EndedEvent, Entry, FinalClaim,
    Health, Heard, Hello, Hint, History, KnownProposal, MAX_DIGEST_ENTRIES, MAX_HISTORY_EVENTS, Message,
    PartialMessage, Propose, Refuse, Standing, Status, Unread,
};
pub(crate) use window::{DuplicateFilter, Seen};

/// Maximum size of a signed message. The limit of the gossip transport is slightly higher.
pub const MAX_ENVELOPE_BYTES: usize = 60_000;

/// Maximum size of a body, so that its signed message stays within [`MAX_ENVELOPE_BYTES`].
pub const MAX_BODY_BYTES: usize = MAX_ENVELOPE_BYTES - HEADER_BYTES - SIGNATURE_BYTES;

/// The version of the envelope.
pub const VERSION: u8 = 1;

const SEAL_TAG: &[u8] = b"igra.dev 2026 sealed message v1";
// Version, network, group, member, epoch, sequence, kind, body length.
const HEADER_BYTES: usize = 1 + 1 + 32 + 1 + 8 + 8 + 1 + 4;
const SIGNATURE_BYTES: usize = 64;

/// The kind of a message, which decides how its body is read. The numbers are part of the wire format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub enum MessageKind {
    /// Sent to a member that comes up, and again when the policy changes.
    Hello,
    /// The sender has reached another view.
    Status,
    /// An event with its evidence.
    Announce,
    /// A proposal for some events, or for the group itself.
    Propose,
    /// A promise to sign a proposal.
    Approve,
    /// Why a proposal is not approved now.
    Refuse,
    /// The approvals that allow members to sign.
    Certificate,
    /// One member's signatures.
    Partial,
    /// An event has ended.
    Final,
    /// A transaction is on its way to the chain.
    Hint,
    /// A list of what the sender has, for comparison.
    Digest,
    /// A proposal that the receiver lacks.
    Body,
    /// Asks which events ended in a part of the chain that the sender's node did not show.
    AskHistory,
    /// The events that ended in a part of the chain.
    History,
    /// The sender's health, for people.
    Health,
    /// The end of the sender's audit log.
    Audit,
    /// Whether the sender would sign now, for people.
    Ability,
    /// A request that the sender has given up.
    Lapsed,
    /// Names that sources had before.
    FormerSources,
    /// A closed request that a client has sent again.
    Reopen,
    /// When the group first paid.
    FirstPaid,
}

/// The sender, the group, and the number of the message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Header {
    /// The same keys may have a group on more than one network.
    pub network: Network,
    /// The group that the message is for.
    pub group: GroupId,
    /// The member that signs it.
    pub member: MemberIndex,
    /// How often the member has started on its store.
    pub epoch: u64,
    /// Grows by one with each message of an epoch, so that no message counts twice.
    pub sequence: u64,
    /// The kind of the body.
    pub kind: MessageKind,
}

/// A message whose signature was verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Opened {
    /// The header. The signature covers it too.
    pub header: Header,
    /// For [`Message::read`].
    pub body: Vec<u8>,
}

/// A body that is too large for a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a body of {0} bytes is above the limit of {MAX_BODY_BYTES}")]
pub struct TooLarge(pub usize);

/// The reason why bytes are not a message to this group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OpenError {
    /// They are too short for a header and a signature, or longer than a message may be.
    #[error("{0} bytes are too few or too many for a signed message")]
    Size(usize),
    /// A later version of this program may have sent them.
    #[error("version {0} is not supported")]
    Version(u8),
    /// They are for another network or group.
    #[error("another network or group")]
    OtherGroup,
    /// The group has fewer members.
    #[error("the group has no member {0}")]
    UnknownMember(u8),
    /// Somebody else wrote the message, or changed it.
    #[error("the signature is not the member's")]
    Signature,
    /// A later version of this program may know it.
    #[error("message kind {0} is not known here")]
    UnknownKind(u8),
}

/// Makes a signed message. `sign` returns the Ed25519 signature of the member's transport key over the bytes that it
/// gets.
pub fn sign_message(
    header: &Header,
    body: &[u8],
    sign: impl FnOnce(&[u8]) -> [u8; 64],
) -> Result<Vec<u8>, TooLarge> {
    if body.len() > MAX_BODY_BYTES {
        return Err(TooLarge(body.len()));
    }
    let mut bytes = vec![VERSION];
    borsh::to_writer(&mut bytes, &(header, body)).expect("a vector takes all bytes");
    let signature = sign(&signed_bytes(&bytes));
    bytes.extend_from_slice(&signature);
    Ok(bytes)
}

/// Verifies a signed message for a group. The caller judges its epoch and sequence.
pub fn open(group: &Group, bytes: &[u8]) -> Result<Opened, OpenError> {
    if bytes.len() < HEADER_BYTES + SIGNATURE_BYTES || bytes.len() > MAX_ENVELOPE_BYTES {
        return Err(OpenError::Size(bytes.len()));
    }
    let (message, signature) = bytes.split_at(bytes.len() - SIGNATURE_BYTES);
    if message[0] != VERSION {
        return Err(OpenError::Version(message[0]));
    }
    let envelope = Envelope::read(message)?;
    if envelope.network != borsh_byte(group.network()) || envelope.group != group.id() {
        return Err(OpenError::OtherGroup);
    }
    let member = MemberIndex(envelope.member);
    let Some(known) = group.member(member) else {
        return Err(OpenError::UnknownMember(envelope.member));
    };
    verify(&known.transport.0.0, message, signature)?;
    let kind = borsh::from_slice(&[envelope.kind]).map_err(|_| OpenError::UnknownKind(envelope.kind))?;
    let Envelope { epoch, sequence, body, .. } = envelope;
    let header = Header { network: group.network(), group: group.id(), member, epoch, sequence, kind };
    Ok(Opened { header, body: body.to_vec() })
}

/// The bytes before the signature, taken apart but not verified yet.
struct Envelope<'a> {
    network: u8,
    group: GroupId,
    member: u8,
    epoch: u64,
    sequence: u64,
    kind: u8,
    body: &'a [u8],
}

impl<'a> Envelope<'a> {
    fn read(message: &'a [u8]) -> Result<Self, OpenError> {
        let size = OpenError::Size(message.len());
        let (mut head, body) = message[1..].split_at_checked(HEADER_BYTES - 1).ok_or(size)?;
        type Fields = (u8, GroupId, u8, u64, u64, u8, u32);
        let (network, group, member, epoch, sequence, kind, length) =
            Fields::deserialize(&mut head).map_err(|_| size)?;
        if usize::try_from(length) != Ok(body.len()) {
            return Err(size);
        }
        Ok(Self { network, group, member, epoch, sequence, kind, body })
    }
}

fn verify(transport: &[u8; 32], message: &[u8], signature: &[u8]) -> Result<(), OpenError> {
    let key = VerifyingKey::from_bytes(transport).map_err(|_| OpenError::Signature)?;
    let signature = Signature::from_slice(signature).map_err(|_| OpenError::Signature)?;
    key.verify_strict(&signed_bytes(message), &signature).map_err(|_| OpenError::Signature)
}

fn signed_bytes(message: &[u8]) -> Vec<u8> {
    [SEAL_TAG, message].concat()
}

fn borsh_byte(network: Network) -> u8 {
    borsh::to_vec(&network).expect("a vector takes all bytes")[0]
}

impl MessageKind {
    /// Every kind, in the order of their numbers in the wire format.
    pub const ALL: [Self; 21] = [
        Self::Hello,
        Self::Status,
        Self::Announce,
        Self::Propose,
        Self::Approve,
        Self::Refuse,
        Self::Certificate,
        Self::Partial,
        Self::Final,
        Self::Hint,
        Self::Digest,
        Self::Body,
        Self::AskHistory,
        Self::History,
        Self::Health,
        Self::Audit,
        Self::Ability,
        Self::Lapsed,
        Self::FormerSources,
        Self::Reopen,
        Self::FirstPaid,
    ];

    /// A label for metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Hello => "hello",
            Self::Status => "status",
            Self::Announce => "announce",
            Self::Propose => "propose",
            Self::Approve => "approve",
            Self::Refuse => "refuse",
            Self::Certificate => "certificate",
            Self::Partial => "partial",
            Self::Final => "final",
            Self::Hint => "hint",
            Self::Digest => "digest",
            Self::Body => "body",
            Self::AskHistory => "ask_history",
            Self::History => "history",
            Self::Health => "health",
            Self::Audit => "audit",
            Self::Ability => "ability",
            Self::Lapsed => "lapsed",
            Self::FormerSources => "former_sources",
            Self::Reopen => "reopen",
            Self::FirstPaid => "first_paid",
        }
    }
}

impl OpenError {
    /// A label for metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Size(_) => "size",
            Self::Version(_) => "version",
            Self::OtherGroup => "other_group",
            Self::UnknownMember(_) => "unknown_member",
            Self::Signature => "signature",
            Self::UnknownKind(_) => "unknown_kind",
        }
    }
}

#[cfg(test)]
mod tests;
#[cfg(test)]
mod version_tests;
