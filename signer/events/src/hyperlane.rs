//! Verifies Hyperlane messages of version 3 by the signatures of their validators.

mod checkpoint;
mod signed;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_config::{Decoder, HexBytes, HyperlaneSource};
use igra_group::Network;
use igra_tx::{EventKey, Payment};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use self::checkpoint::Metadata;
pub use self::signed::{Leaf, SignedCheckpoint};
use crate::{
    Bytes, VerifyCode, VerifyError,
    bytes::ByteReader,
    evm,
    transfer::{self, Transfer},
};

const VERSION: u8 = 3;

/// A message with its proof: the two arguments of `Mailbox.process`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Delivery {
    /// The whole Hyperlane message of version 3, with its header and its body.
    pub message: Bytes,
    /// The metadata of a message-id or merkle-root multisig ISM.
    pub metadata: Bytes,
}

#[derive(Clone, Debug)]
pub struct Message<'a> {
    /// The Keccak-256 hash of the whole message. It is also the message's event key.
    pub id: HexBytes<32>,
    /// The number of messages that the origin's mailbox had sent before this one.
    pub nonce: u32,
    /// The Hyperlane domain of the chain that the message comes from.
    pub origin: u32,
    /// The address that sent the message on the origin, padded to 32 bytes.
    pub sender: HexBytes<32>,
    /// The Hyperlane domain that the message is for.
    pub destination: u32,
    /// The recipient in the route. It is not the address that is paid: the body names that.
    pub recipient: HexBytes<32>,
    /// The bytes after the header. The source's decoder reads the transfer from them.
    pub body: &'a [u8],
}

/// Where messages come from, and which domain they are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Route {
    /// As in [`Message`].
    pub origin: u32,
    /// As in [`Message`].
    pub sender: HexBytes<32>,
    /// As in [`Message`].
    pub destination: u32,
}

/// How a group reads the bodies of one source's messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BodyFormat {
    /// As in the policy's source.
    pub decoder: Decoder,
    /// As in the policy's source.
    pub decimals: Option<u8>,
    /// The network of the addresses that the group pays.
    pub network: Network,
}

/// A message's nonce and id, which identify it on its origin chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Numbered {
    /// As in [`Message`].
    pub nonce: u32,
    /// As in [`Message`].
    pub id: HexBytes<32>,
}

/// A message's event key is its id. Exit transactions list message ids, so members can see which requests they pay.
pub fn event_key(id: HexBytes<32>) -> EventKey {
    EventKey::from_bytes(id.0)
}

impl<'a> Message<'a> {
    /// Parses the fields, without verifying the message.
    pub fn parse(bytes: &'a [u8]) -> Result<Self, VerifyError> {
        let fields = || {
            let mut reader = ByteReader { rest: bytes.strip_prefix(&[VERSION])? };
            Some(Self {
                id: HexBytes(evm::keccak(&[bytes])),
                nonce: reader.u32()?,
                origin: reader.u32()?,
                sender: HexBytes(reader.array()?),
                destination: reader.u32()?,
                recipient: HexBytes(reader.array()?),
                body: reader.rest,
            })
        };
        fields().ok_or_else(|| {
            VerifyError::at(VerifyCode::MalformedMessage, "message", "not a Hyperlane message of version 3")
        })
    }

    /// Finds the source with this message's route.
    pub(crate) fn source<'s>(
        &self,
        sources: &'s [(String, HyperlaneSource)],
    ) -> Result<&'s (String, HyperlaneSource), VerifyError> {
        let Self { origin, sender, destination, recipient, .. } = *self;
        let found = sources.iter().find(|(_, source)| {
            (source.origin, source.sender, source.destination) == (origin, sender, destination)
                && source.recipient.is_none_or(|only| only == recipient)
        });
        found.ok_or_else(|| VerifyError::unknown_route((origin, sender), (destination, recipient)))
    }

    /// The message's origin, sender and destination.
    pub fn route(&self) -> Route {
        Route { origin: self.origin, sender: self.sender, destination: self.destination }
    }

    /// The addresses that have signed a proof of this message. The proof of another message yields random addresses, so the
    /// caller must compare them with the validators.
    pub fn signers(&self, metadata: &[u8]) -> Result<BTreeSet<HexBytes<20>>, VerifyError> {
        let Metadata { tree_hook, checkpoint, signatures } = Metadata::parse(metadata, self.id.0)?;
        evm::signers(&checkpoint.hash(self.origin, tree_hook), signatures)
    }

    /// Checks the proof, and returns the payment that the message asks for.
    pub(crate) fn verify(
        &self,
        metadata: &[u8],
        source: &HyperlaneSource,
        network: Network,
    ) -> Result<Payment, VerifyError> {
        if self.nonce < source.first_nonce {
            return Err(VerifyError::nonce_too_low(self.nonce.into(), source.first_nonce.into()));
        }
        let Metadata { tree_hook, checkpoint, signatures } = Metadata::parse(metadata, self.id.0)?;
        if tree_hook != source.tree_hook {
            let message =
                format!("the proof is for the tree hook {tree_hook}, but treeHook is {}", source.tree_hook);
            return Err(VerifyError::at(VerifyCode::UnknownRoute, "metadata", message));
        }
        let signed = evm::count_signers(
            &checkpoint.hash(source.origin, source.tree_hook),
            signatures,
            &source.validators,
        )?;
        if signed < usize::from(source.threshold) {
            let message = format!(
                "{signed} of the source's validators signed this message, but its threshold is {}",
                source.threshold
            );
            return Err(VerifyError::at(VerifyCode::TooFewSignatures, "metadata", message));
        }
        BodyFormat::of(source, network).read(self)?.payment(event_key(self.id))
    }
}

impl BodyFormat {
    pub fn of(source: &HyperlaneSource, network: Network) -> Self {
        Self { decoder: source.decoder, decimals: source.decimals, network }
    }

    /// Finds the recipient and the amount, without verifying the message.
    pub fn read(self, message: &Message<'_>) -> Result<Transfer, VerifyError> {
        match (self.decoder, self.decimals) {
            (Decoder::Warp, Some(decimals)) => transfer::warp(message.body, decimals),
            (Decoder::Warp, None) => Err(transfer::undecodable("the decoder warp needs decimals")),
            (Decoder::IgraV1, _) => transfer::igra_v1(message.body, &message.recipient.0, self.network),
            (Decoder::IgraExit, _) => transfer::igra_exit(message.body, self.network),
        }
    }
}
