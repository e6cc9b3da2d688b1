//! Signs outgoing messages, and verifies the signatures of received ones.

use std::num::NonZeroU32;

use borsh::{BorshDeserialize, BorshSerialize};
use ed25519_dalek::{Signature, VerifyingKey};
use igra_group::{Group, GroupId, MemberIndex, Network};
use strum::{IntoStaticStr, VariantNames};

use super::{body::MAX_ANNOUNCES, kind::MessageKind};
use crate::rules::{Rules, Strict};

/// Maximum size of a signed message. The limit of the gossip transport is slightly higher.
pub const MAX_ENVELOPE_BYTES: usize = 60_000;
/// Maximum size of a body, so that its signed message stays within [`MAX_ENVELOPE_BYTES`].
pub const MAX_BODY_BYTES: usize = MAX_ENVELOPE_BYTES - HEADER_BYTES - SIGNATURE_BYTES;
pub const VERSION: u8 = 1;
const SEAL_TAG: &[u8] = b"igra.dev 2026 sealed message v1";
// Version, network, group, member, epoch, sequence, kind, body length.
pub(super) const HEADER_BYTES: usize = 1 + 1 + 32 + 1 + 8 + 8 + 1 + 4;
pub(super) const SIGNATURE_BYTES: usize = 64;

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Header {
    /// The same keys may have a group on more than one network.
    pub network: Network,
    pub group: GroupId,
    pub member: MemberIndex,
    /// How often the member has started on its database.
    pub epoch: u64,
    /// Grows by one with each message of an epoch, so that no message counts twice.
    pub sequence: u64,
    pub kind: MessageKind,
}

/// A message whose signature was verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Opened {
    /// The header. The signature covers it too.
    pub header: Header,
    /// For [`Message::read`](super::Message::read).
    pub body: Vec<u8>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a body of {0} bytes is above the limit of {MAX_BODY_BYTES}")]
pub struct TooLarge(pub usize);

/// The reason why bytes are not a message to this group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum OpenError {
    /// The bytes are too short for a header and a signature, or longer than a message may be.
    #[error("{0} bytes are too few or too many for a signed message")]
    Size(usize),
    /// The envelope's version is unknown. A later release may have sent the message.
    #[error("version {0} is not supported")]
    Version(u8),
    #[error("another network or group")]
    OtherGroup,
    #[error("the group has no member {0}")]
    UnknownMember(u8),
    /// The message was forged or altered.
    #[error("the signature is not the member's")]
    Signature,
    /// The message kind is unknown. A later release may define it.
    #[error("message kind {0} is not known here")]
    UnknownKind(u8),
}

/// The bytes before the signature, parsed but not verified yet.
struct Envelope<'a> {
    network: u8,
    group: GroupId,
    member: u8,
    epoch: u64,
    sequence: u64,
    kind: u8,
    body: &'a [u8],
}

impl OpenError {
    /// A label for metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl<'a> Envelope<'a> {
    fn unverified(bytes: &'a [u8]) -> Option<Self> {
        Self::read(&bytes[..bytes.len().checked_sub(SIGNATURE_BYTES).filter(|length| *length > 0)?]).ok()
    }

    fn read(message: &'a [u8]) -> Result<Self, OpenError> {
        let size = OpenError::Size(message.len());
        let (mut head, body) = message[1..].split_at_checked(HEADER_BYTES - 1).ok_or(size)?;
        type HeaderFields = (u8, GroupId, u8, u64, u64, u8, u32);
        let (network, group, member, epoch, sequence, kind, length) =
            HeaderFields::deserialize(&mut head).map_err(|_| size)?;
        if usize::try_from(length) != Ok(body.len()) {
            return Err(size);
        }
        Ok(Self { network, group, member, epoch, sequence, kind, body })
    }
}

/// Creates a signed message. `sign` returns the Ed25519 signature of its argument by the member's transport key.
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

/// Verifies a signed message for a group. The caller must check its epoch and sequence.
pub fn open(group: &Group, bytes: &[u8]) -> Result<Opened, OpenError> {
    open_under::<Strict>(group, bytes)
}

pub(crate) fn open_under<R: Rules>(group: &Group, bytes: &[u8]) -> Result<Opened, OpenError> {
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
    verify::<R>(&known.transport.0.0, &signed_bytes(message), signature)?;
    let kind = borsh::from_slice(&[envelope.kind]).map_err(|_| OpenError::UnknownKind(envelope.kind))?;
    let Envelope { epoch, sequence, body, .. } = envelope;
    let header = Header { network: group.network(), group: group.id(), member, epoch, sequence, kind };
    Ok(Opened { header, body: body.to_vec() })
}

/// The sender and the kind that a message claims to have. Nothing is verified, so this is only for logs.
pub fn claimed(bytes: &[u8]) -> Option<(MemberIndex, MessageKind)> {
    let Envelope { member, kind, .. } = Envelope::unverified(bytes)?;
    Some((MemberIndex(member), borsh::from_slice(&[kind]).ok()?))
}

/// The cost of a message for the rate limit: one for the signature, and one more for every two requests in a
/// [`MessageKind::Announces`], whose body begins with their count.
pub fn weight(bytes: &[u8]) -> NonZeroU32 {
    let several = Envelope::unverified(bytes).filter(|read| read.kind == MessageKind::Announces as u8);
    let events =
        several.and_then(|read| read.body.first_chunk()).map_or(0, |count| u32::from_le_bytes(*count));
    NonZeroU32::MIN.saturating_add(events.min(MAX_ANNOUNCES as u32) / 2)
}

fn verify<R: Rules>(transport: &[u8; 32], signed: &[u8], signature: &[u8]) -> Result<(), OpenError> {
    if R::has_made(transport, signed, signature) {
        return Ok(());
    }
    let key = VerifyingKey::from_bytes(transport).map_err(|_| OpenError::Signature)?;
    let signature = Signature::from_slice(signature).map_err(|_| OpenError::Signature)?;
    key.verify_strict(signed, &signature).map_err(|_| OpenError::Signature)
}

pub(super) fn signed_bytes(message: &[u8]) -> Vec<u8> {
    [SEAL_TAG, message].concat()
}

fn borsh_byte(network: Network) -> u8 {
    borsh::to_vec(&network).expect("a vector takes all bytes")[0]
}
