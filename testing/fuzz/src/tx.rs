//! Fuzz checks for the decoders of `igra-tx`.

use std::str;

use igra_group::Network;
use igra_tx::{Partial, Proposal, Script, SignedTransaction, exit, kaspa, payload};

use super::bounds::{Target, reads_back};

pub const TARGETS: [Target; 6] = [
    ("proposal", proposal),
    ("payload", link),
    ("address", address),
    ("partial", partial),
    ("signed_transaction", signed_transaction),
    ("last_push", last_push),
];

/// A proposal from a peer. If it decodes, its ids and its fee can be computed, whatever it contains.
pub fn proposal(bytes: &[u8]) {
    reads_back(
        bytes,
        |bytes| Proposal::decode(bytes).ok(),
        |proposal| {
            let (id, twin) = (proposal.id(), proposal.clone());
            assert_eq!((twin.id(), twin.transaction_id()), (id, proposal.transaction_id()));
            assert!(
                proposal.fee().is_none() || proposal.inputs.is_empty() || proposal.shares_input_with(&twin)
            );
            encoded(proposal)
        },
    );
}

/// The payload of a transaction in the chain, which anybody may have written.
pub fn link(bytes: &[u8]) {
    reads_back(bytes, payload::read, |link| match exit::read(bytes) {
        Some((_, nonce)) => exit::encode(&link.events, nonce),
        None => payload::encode(link.kind, &link.events, &link.tags),
    });
}

/// The address of a recipient, as an event names it, on every network.
pub fn address(bytes: &[u8]) {
    let networks = [Network::Mainnet, Network::Testnet10, Network::Devnet, Network::Simnet];
    for network in networks {
        let read = |bytes: &[u8]| Script::of_address(network, str::from_utf8(bytes).ok()?).ok();
        let written = |script: &Script| script.to_address(network).unwrap_or_default().into_bytes();
        reads_back(bytes, read, written);
    }
}

/// A member's signatures as they are stored on disk.
pub fn partial(bytes: &[u8]) {
    reads_back(bytes, |bytes| borsh::from_slice::<Partial>(bytes).ok(), encoded);
}

/// A transaction of the outbox as it is stored on disk.
pub fn signed_transaction(bytes: &[u8]) {
    reads_back(
        bytes,
        |bytes| borsh::from_slice::<SignedTransaction>(bytes).ok(),
        |transaction| {
            assert_eq!(transaction.id(), transaction.proposal.transaction_id());
            encoded(transaction)
        },
    );
}

/// The signature script of a spent coin. Its last push, which holds the redeem script, stands at its end.
pub fn last_push(bytes: &[u8]) {
    if let Some(pushed) = kaspa::last_push(bytes) {
        assert!(bytes.ends_with(&pushed) || pushed.len() <= 1, "{pushed:?} is not what {bytes:?} ends with");
    }
}

fn encoded(value: &impl borsh::BorshSerialize) -> Vec<u8> {
    borsh::to_vec(value).expect("a vector takes all bytes")
}
