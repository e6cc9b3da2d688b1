//! Makes and reads exit transactions, which pay withdrawals from the Igra L2 in the form that the L2 expects.
//!
//! The payload is the byte `0x93`, the message id of each payment in the order of the outputs, and a nonce of four bytes,
//! big-endian. The nonce is counted up until the transaction id begins with a given prefix. A message id is also the key of
//! its event, so this payload names events just as the default one does. It has no room for tags.

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize};
use kaspa_consensus_core::hashing::tx::transaction_v0_id_preimage;
use kaspa_hashes::{HasherBase, TransactionID};

use crate::{CheckError, EventKey, Proposal, kaspa};

const MARKER: u8 = 0x93;
const NONCE_BYTES: usize = 4;

/// The first bytes of an exit's transaction id. Two bytes take 65 536 tries on average.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct IdPrefix(pub [u8; 2]);

/// The payload that names these events.
pub fn encode(events: &[EventKey], nonce: u32) -> Vec<u8> {
    let ids = events.iter().flat_map(|event| *event.as_bytes());
    [MARKER].into_iter().chain(ids).chain(nonce.to_be_bytes()).collect()
}

/// The events and the nonce of a payload. The wallet's owners may have paid exits by hand, so any number of different ids
/// is read, in any order.
pub fn read(payload: &[u8]) -> Option<(Vec<EventKey>, u32)> {
    let (ids, nonce) = payload.strip_prefix(&[MARKER])?.split_last_chunk::<NONCE_BYTES>()?;
    let (ids @ [_, ..], []) = ids.as_chunks::<32>() else { return None };
    let are_different = BTreeSet::from_iter(ids).len() == ids.len();
    are_different
        .then(|| (ids.iter().copied().map(EventKey::from_bytes).collect(), u32::from_be_bytes(*nonce)))
}

/// Returns the exit with the lowest nonce that gives its id the prefix. This must be the last change of a draft. A proposal
/// that is no exit, or has the prefix already, stays as it is.
pub fn mine(proposal: Proposal, IdPrefix(prefix): IdPrefix) -> Proposal {
    if read(&proposal.payload).is_none() || proposal.transaction_id().as_bytes().starts_with(&prefix) {
        return proposal;
    }
    // The nonce is the end of the hashed bytes, so everything before it is hashed only once.
    let hashed = transaction_v0_id_preimage(&kaspa::transaction(&proposal, &[], 0));
    let mut before_nonce = TransactionID::new();
    before_nonce.update(&hashed[..hashed.len() - NONCE_BYTES]);
    let fits = |nonce: &u32| {
        let mut id = before_nonce.clone();
        id.update(nonce.to_be_bytes());
        id.finalize().as_bytes().starts_with(&prefix)
    };
    let nonce = (0..=u32::MAX).find(fits).expect("one of 2^32 hashes begins with any two bytes");
    Proposal { payload: encode(&proposal.events, nonce), ..proposal }
}

/// Checks the payload and the id of an exit, and that it has at most one output for change.
pub(crate) fn check(proposal: &Proposal, IdPrefix(prefix): IdPrefix) -> Result<(), CheckError> {
    if read(&proposal.payload).is_none_or(|(events, _)| events != proposal.events) {
        return Err(CheckError::Payload);
    }
    let (payments, found) = (proposal.events.len(), proposal.outputs.len());
    if found > payments + 1 {
        return Err(CheckError::OutputCount { payments, found });
    }
    if proposal.transaction_id().as_bytes().starts_with(&prefix) { Ok(()) } else { Err(CheckError::IdPrefix) }
}
