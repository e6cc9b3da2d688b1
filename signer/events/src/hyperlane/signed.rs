//! Parses the checkpoints that validators publish, and builds a message's proof from them.

use std::collections::BTreeMap;

use igra_config::HexBytes;
use serde::Deserialize;

use super::checkpoint::Checkpoint;
use crate::{
    Bytes,
    evm::{self, Signature},
};

/// A message's position in the Merkle tree of its origin chain.
#[derive(Clone, Copy, Debug)]
pub struct Leaf {
    /// The Hyperlane domain of the origin.
    pub origin: u32,
    /// The contract that keeps the tree.
    pub tree_hook: HexBytes<32>,
    /// The number of messages that the tree had before. It need not be the message's nonce.
    pub index: u32,
    pub id: HexBytes<32>,
}

/// The Merkle root that a validator has signed, with the signature. Nothing else in the validator's file is trusted.
#[derive(Clone, Debug)]
pub struct SignedCheckpoint {
    root: [u8; 32],
    signature: Signature,
}

#[derive(Deserialize)]
struct File {
    value: WithId,
    signature: Parts,
}

#[derive(Deserialize)]
struct WithId {
    checkpoint: WithRoot,
}

#[derive(Deserialize)]
struct WithRoot {
    root: HexBytes<32>,
}

/// `r` and `s` are numbers in hex, without leading zeros.
#[derive(Deserialize)]
struct Parts {
    r: String,
    s: String,
    v: u8,
}

impl SignedCheckpoint {
    /// Reads a validator's file. None if it has another form.
    pub fn parse(json: &[u8]) -> Option<Self> {
        let File { value, signature: Parts { r, s, v } } = serde_json::from_slice(json).ok()?;
        let [r, s] = [r, s].map(|number| format!("{:0>64}", number.trim_start_matches("0x")));
        let signature = hex::FromHex::from_hex(format!("{r}{s}{v:02x}")).ok()?;
        Some(Self { root: value.checkpoint.root.0, signature })
    }
}

impl Leaf {
    /// The metadata of a message-id multisig, with every signature that counts, in the order of the validators.
    ///
    /// # Errors
    /// Fewer than `threshold` validators have signed one checkpoint of this message. The error has their number.
    pub fn prove(
        &self,
        signed: &[SignedCheckpoint],
        validators: &[HexBytes<20>],
        threshold: u8,
    ) -> Result<Bytes, usize> {
        let mut by_root: BTreeMap<[u8; 32], BTreeMap<usize, Signature>> = BTreeMap::new();
        for SignedCheckpoint { root, signature } in signed {
            let hash = Checkpoint { root: *root, index: self.index, message_id: self.id.0 }
                .hash(self.origin, self.tree_hook);
            let signer = evm::recover(&secp256k1::Message::from_digest(evm::digest(&hash)), signature);
            if let Some(place) = validators.iter().position(|validator| Some(*validator) == signer) {
                by_root.entry(*root).or_default().insert(place, *signature);
            }
        }
        let (root, signatures) =
            by_root.into_iter().max_by_key(|(_, signatures)| signatures.len()).ok_or(0_usize)?;
        if signatures.len() < usize::from(threshold) {
            return Err(signatures.len());
        }
        let head = [&self.tree_hook.0[..], &root, &self.index.to_be_bytes()].concat();
        Ok(Bytes(head.into_iter().chain(signatures.into_values().flatten()).collect()))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::test_kit::{sign, validator};

    const LEAF: Leaf = Leaf { origin: 1, tree_hook: HexBytes([2; 32]), index: 7, id: HexBytes([3; 32]) };

    fn file(secret: u8, root: u8, id: u8) -> SignedCheckpoint {
        let checkpoint = Checkpoint { root: [root; 32], index: LEAF.index, message_id: [id; 32] };
        let signature = sign(secret, &checkpoint.hash(LEAF.origin, LEAF.tree_hook));
        let [r, s] =
            [0, 32].map(|at| format!("0x{}", hex::encode(&signature[at..at + 32]).trim_start_matches('0')));
        let file = json!({"value": {"checkpoint": {"root": HexBytes([root; 32])}}, "signature": {"r": r, "s": s, "v": signature[64]}});
        SignedCheckpoint::parse(file.to_string().as_bytes()).unwrap()
    }

    #[test]
    fn only_signatures_of_validators_under_one_checkpoint_of_the_message_count() {
        let prove = |files: &[SignedCheckpoint]| LEAF.prove(files, &[1, 2, 3].map(validator), 2);
        let broken = SignedCheckpoint { signature: [0; 65], ..file(2, 5, 3) };
        let useless = [file(1, 5, 3), file(9, 5, 3), file(2, 6, 3), file(2, 5, 4), broken];
        for other in &useless {
            assert_eq!(prove(&[file(1, 5, 3), other.clone()]), Err(1));
        }

        let proof = prove(&[&[file(3, 5, 3)], &useless[..]].concat()).unwrap().0;

        assert_eq!(proof[68..], [file(1, 5, 3).signature, file(3, 5, 3).signature].concat());
    }
}
