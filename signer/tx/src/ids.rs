//! Defines the ids of events, payloads, proposals and transactions. Each one is a hash of its own kind.

use igra_group::{Digest, Network, Sompi, digest_type, tagged_hash};

use crate::Script;

const EVENT_KEY_TAG: &str = "igra.dev 2026 event key v1";
const PAYLOAD_HASH_TAG: &str = "igra.dev 2026 event payload v1";
const PROPOSAL_ID_TAG: &str = "igra.dev 2026 proposal id v1";

digest_type!(
    /// The event key, which identifies a payment request: a hash of network, source kind, origin and external id. An
    /// application cannot change any of these later.
    EventKey
);
digest_type!(
    /// The hash of a payment request's content: recipient, amount, and everything else that its source binds.
    PayloadHash
);
digest_type!(
    /// The id of a proposal: a hash of the unsigned transaction, its kind and its payment requests.
    ProposalId
);
digest_type!(
    /// The mark of a signer in quarantine: a random value that the group's transactions carry in their payload.
    Tag
);
digest_type!(
    /// Kaspa's own transaction id. It does not cover signature scripts, so it is known before the transaction is
    /// signed.
    TransactionId
);

impl EventKey {
    /// The key of the event that `source_kind` knows as `external_id` of `origin`, on a network. The length of each
    /// part is hashed too, so different parts always give different keys.
    pub fn derive(network: Network, source_kind: &str, origin: &str, external_id: &[u8]) -> Self {
        let parts = (network.as_str(), source_kind, origin, external_id);
        Self::from_bytes(tagged_hash(EVENT_KEY_TAG, &encoded(&parts)))
    }

    /// The key of the request with this id of a source. It does not depend on the way by which the request came.
    pub fn of_request(network: Network, source: &str, id: &str) -> Self {
        Self::derive(network, "request", source, id.as_bytes())
    }
}

impl PayloadHash {
    /// The hash of what an event asks for. `extra` contains everything else that the source's proof fixes, for example
    /// a deadline.
    pub fn derive(recipient: &Script, amount: Sompi, extra: &[u8]) -> Self {
        Self::from_bytes(tagged_hash(PAYLOAD_HASH_TAG, &encoded(&(recipient, amount, extra))))
    }
}

impl ProposalId {
    /// The id of a proposal by its canonical encoding.
    pub(crate) fn of_encoded(proposal: &[u8]) -> Self {
        Self(Digest(tagged_hash(PROPOSAL_ID_TAG, proposal)))
    }
}

fn encoded(value: &impl borsh::BorshSerialize) -> Vec<u8> {
    borsh::to_vec(value).expect("a vector takes all bytes")
}
