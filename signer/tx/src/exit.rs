//! Makes and reads exit transactions, which pay withdrawals from the Igra L2 in the form that the L2 expects.
//!
//! The payload is the byte `0x93`, the message id of each payment in the order of the outputs, and a nonce of four bytes,
//! big-endian. The nonce is counted up until the transaction id begins with a given prefix. A message id is also the
//! event key, so this payload names requests just as the default payload does. It has no room for quarantine tags.
//!
//! The L2 may read only one subnetwork, a [`Lane`]. A proposal has no field for the lane, so the proposal's payload
//! begins with the lane, and the transaction's payload is the rest.

use kaspa_consensus_core::{
    hashing::tx::{transaction_v0_id_preimage, v1_rest_digest},
    tx::Transaction,
};
use kaspa_hashes::{Hash, Hasher, HasherBase, PayloadDigest, TransactionID, TransactionV1Id};

use crate::exit_format::NONCE_BYTES;
pub use crate::exit_format::{IdPrefix, Lane, encode, on_lane, read};
use crate::{CheckError, Proposal, kaspa};

/// Returns the exit with the lowest nonce that gives its id the prefix. The proposal must not change afterwards. A
/// proposal that is no exit, or has the prefix already, stays as it is.
pub fn mine(proposal: Proposal, IdPrefix(prefix): IdPrefix) -> Proposal {
    if read(proposal.chain_payload()).is_none() || proposal.transaction_id().as_bytes().starts_with(&prefix) {
        return proposal;
    }
    let transaction = kaspa::transaction(&proposal, &[], 0);
    let nonce = match proposal.lane() {
        None => first_nonce(&transaction_v0_id_preimage(&transaction), prefix, TransactionID::finalize),
        Some(_) => first_nonce_on_lane(&transaction, prefix),
    };
    Proposal { payload: on_lane(proposal.lane(), encode(&proposal.events, nonce)), ..proposal }
}

/// Finds the nonce for a transaction of version 1, whose id is the hash of two hashes: of the payload, and of the rest.
fn first_nonce_on_lane(transaction: &Transaction, prefix: [u8; 2]) -> u32 {
    let rest = v1_rest_digest(transaction);
    first_nonce(&transaction.payload, prefix, |payload: PayloadDigest| {
        let mut id = TransactionV1Id::new();
        id.update(payload.finalize()).update(rest);
        id.finalize()
    })
}

/// The nonce is the end of the hashed bytes, so everything before it is hashed only once.
fn first_nonce<H: Hasher>(hashed: &[u8], prefix: [u8; 2], id_of: impl Fn(H) -> Hash) -> u32 {
    let mut before_nonce = H::default();
    before_nonce.update(&hashed[..hashed.len() - NONCE_BYTES]);
    let fits = |nonce: &u32| {
        let mut hasher = before_nonce.clone();
        hasher.update(nonce.to_be_bytes());
        id_of(hasher).as_bytes().starts_with(&prefix)
    };
    (0..=u32::MAX).find(fits).expect("one of 2^32 hashes begins with any two bytes")
}

/// Checks the payload and the id of an exit, and that it has at most one output for change.
pub(crate) fn check(proposal: &Proposal, IdPrefix(prefix): IdPrefix) -> Result<(), CheckError> {
    if read(proposal.chain_payload()).is_none_or(|(events, _)| events != proposal.events) {
        return Err(CheckError::Payload);
    }
    let (payments, found) = (proposal.events.len(), proposal.outputs.len());
    if found > payments + 1 {
        return Err(CheckError::OutputCount { payments, found });
    }
    if proposal.transaction_id().as_bytes().starts_with(&prefix) { Ok(()) } else { Err(CheckError::IdPrefix) }
}
