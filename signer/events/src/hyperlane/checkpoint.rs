//! Reads both kinds of multisig metadata, and computes the hash that validators must have signed for a message.

use igra_config::HexBytes;

use crate::{
    VerifyCode, VerifyError,
    bytes::ByteReader,
    evm::{self, Signature, keccak},
};

const TREE_DEPTH: usize = 32;

/// The state of the origin's tree of messages after one message was added.
pub(super) struct Checkpoint {
    pub root: [u8; 32],
    pub index: u32,
    pub message_id: [u8; 32],
}

/// The proof of one message. The checkpoint depends on that message's id, so the signatures fit no other message.
pub(super) struct Metadata<'a> {
    pub tree_hook: HexBytes<32>,
    pub checkpoint: Checkpoint,
    pub signatures: &'a [Signature],
}

impl<'a> Metadata<'a> {
    /// The two kinds have 68 and 1096 bytes before their signatures. The difference is no multiple of 65, so no bytes can be
    /// read as both.
    pub(super) fn parse(bytes: &'a [u8], id: [u8; 32]) -> Result<Self, VerifyError> {
        let parsed = [of_message_id, of_merkle_root].into_iter().find_map(|kind| {
            let mut reader = ByteReader { rest: bytes };
            let (tree_hook, checkpoint) = (HexBytes(reader.array()?), kind(&mut reader, id)?);
            Some(Self { tree_hook, checkpoint, signatures: evm::signatures(reader.rest)? })
        });
        let message = "not the metadata of a message-id or merkle-root multisig";
        parsed.ok_or_else(|| VerifyError::at(VerifyCode::MalformedMessage, "metadata", message))
    }
}

impl Checkpoint {
    pub(super) fn hash(&self, origin: u32, tree_hook: HexBytes<32>) -> [u8; 32] {
        keccak(&[&domain_hash(origin, tree_hook), &self.root, &self.index.to_be_bytes(), &self.message_id])
    }
}

/// The validators signed the checkpoint of this very message.
fn of_message_id(reader: &mut ByteReader<'_>, id: [u8; 32]) -> Option<Checkpoint> {
    Some(Checkpoint { root: reader.array()?, index: reader.u32()?, message_id: id })
}

/// The validators signed this checkpoint or a later one, and a path shows that its tree has the message.
fn of_merkle_root(reader: &mut ByteReader<'_>, id: [u8; 32]) -> Option<Checkpoint> {
    let (position, message_id) = (reader.u32()?, reader.array()?);
    let root = (0..TREE_DEPTH).try_fold(id, |node, level| {
        let sibling: [u8; 32] = reader.array()?;
        Some(if position >> level & 1 == 0 { keccak(&[&node, &sibling]) } else { keccak(&[&sibling, &node]) })
    })?;
    let index = reader.u32().filter(|index| position <= *index)?;
    Some(Checkpoint { root, index, message_id })
}

pub(super) fn domain_hash(origin: u32, tree_hook: HexBytes<32>) -> [u8; 32] {
    keccak(&[&origin.to_be_bytes(), &tree_hook.0, b"HYPERLANE"])
}
