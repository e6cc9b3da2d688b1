//! The keys of the rows. They are part of the database's format.

use igra_group::{MemberIndex, tagged_hash};
use igra_tx::{EventKey, Outpoint, ProposalId, TransactionId};

use super::row::Family;
use crate::values::Ruling;

pub(crate) const EPOCH: &[u8] = b"epoch";
pub(crate) const QUARANTINE: &[u8] = b"quarantine";
pub(crate) const PROHIBITIONS: &[u8] = b"prohibitions";
pub(crate) const PAST: &[u8] = b"past";
pub(crate) const BIRTH: &[u8] = b"birth";
pub(crate) const HALT: &[u8] = b"halt";
pub(crate) const HALT_ORDERS: &[u8] = b"halt_orders";
pub(crate) const HALT_STOPS: &[u8] = b"halt_stops";
pub(crate) const MARK: &[u8] = b"mark";
pub(crate) const COPY: &[u8] = b"copy";
pub(crate) const STOPS_READ: &[u8] = b"stops_read";
pub(crate) const INTERVENTIONS: &[u8] = b"interventions";
pub(crate) const EQUIVOCATION: u8 = b'q';
pub(crate) const INHERITANCE: &[u8] = b"inheritance";
pub(crate) const SUCCESSOR: &[u8] = b"successor";
pub(crate) const LIVE: &[u8] = b"live";
pub(crate) const AUDIT: &[u8] = b"audit";
pub(crate) const REFUSALS: &[u8] = b"refusals";
pub(crate) const PEER_LOG: u8 = b'l';
/// The stored name comes from releases that compared UTXOs after a gap.
pub(crate) const GAP_HOLD: &[u8] = b"comparison";
pub(crate) const LOST_HISTORY: &[u8] = b"lost_history";
pub(crate) const SOURCE_NAMES: &[u8] = b"source_names";
pub(crate) const KEY_DATE: &[u8] = b"beginning";
pub(crate) const SETTLED: &[u8] = b"settled";
pub(crate) const OWNED: &[u8] = b"owned";
pub(crate) const OWN_DATABASE: &[u8] = b"own_database";
pub(crate) const BASELINE: &[u8] = b"baseline";
pub(crate) const RULING: u8 = b'r';
pub(crate) const GUARDIAN: u8 = b'g';
pub(crate) const UNCHECKED_DATES: &[u8] = b"unchecked_dates";
pub(crate) const COIN: u8 = b'o';
pub(crate) const CURSOR: &[u8] = b"cursor";
pub(crate) const ACCEPTED: u8 = b't';
pub(crate) const DEAD: u8 = b'd';
pub(crate) const GAP: &[u8] = b"gap";
pub(crate) const STATEMENT: u8 = b's';
pub(crate) const DISPUTED: u8 = b'u';
pub(crate) const UNSEEN: u8 = b'n';
pub(crate) const PARENT: u8 = b'p';
pub(crate) const SIGNED: u8 = b's';
/// The last prefix of its column family, so that a page of these rows has no other kind.
pub(crate) const REQUEST_STOPS: u8 = u8::MAX;

pub(crate) fn live_key(family: Family, key: &[u8]) -> Vec<u8> {
    [&[family as u8], key].concat()
}

pub(crate) fn accepted_key(id: &TransactionId) -> Vec<u8> {
    prefixed(ACCEPTED, id.as_bytes())
}

pub(crate) fn unseen_key(id: &TransactionId) -> Vec<u8> {
    prefixed(UNSEEN, id.as_bytes())
}

pub(crate) fn parent_key(id: &TransactionId) -> Vec<u8> {
    prefixed(PARENT, id.as_bytes())
}

pub(crate) fn signed_key(id: &TransactionId) -> Vec<u8> {
    prefixed(SIGNED, id.as_bytes())
}

pub(crate) fn spend_key(outpoint: &Outpoint) -> Vec<u8> {
    [outpoint.transaction.as_bytes().as_slice(), &outpoint.index.to_be_bytes()].concat()
}

/// The key begins with the DAA score at which the payment was accepted, so that the oldest one comes first.
pub(crate) fn paid_key(accepted: u64, event: &EventKey) -> Vec<u8> {
    [accepted.to_be_bytes().as_slice(), event.as_bytes()].concat()
}

pub(crate) fn split_paid_key(key: &[u8]) -> (u64, EventKey) {
    let (accepted, event) = key.split_first_chunk().expect("the key of a payment begins with its DAA score");
    let event = event.try_into().expect("the key of a payment ends with its event");
    (u64::from_be_bytes(*accepted), EventKey::from_bytes(event))
}

pub(crate) fn statement_key(event: &EventKey, from: MemberIndex) -> Vec<u8> {
    [prefixed(STATEMENT, event.as_bytes()), vec![from.0]].concat()
}

pub(crate) fn ruling_key(ruling: &Ruling) -> Vec<u8> {
    prefixed(RULING, &ruling_hash(ruling))
}

pub(crate) fn ruling_hash(Ruling { public_key, says, signature: _ }: &Ruling) -> [u8; 32] {
    let content = borsh::to_vec(&(public_key, says)).expect("a vector takes all bytes");
    tagged_hash("igra.dev 2026 key of a ruling v1", &content)
}

pub(crate) fn prefixed(prefix: u8, key: &[u8; 32]) -> Vec<u8> {
    [&[prefix], key.as_slice()].concat()
}

/// The transaction that a row of the chain family is about, if it is about an accepted one.
pub(crate) fn accepted_id(key: &[u8]) -> Option<TransactionId> {
    borsh::from_slice(key.strip_prefix(&[ACCEPTED])?).ok()
}

pub(crate) fn request_stops_key(event: &EventKey) -> Vec<u8> {
    prefixed(REQUEST_STOPS, event.as_bytes())
}

pub(crate) fn dead_key(id: &ProposalId) -> Vec<u8> {
    prefixed(DEAD, id.as_bytes())
}

pub(crate) fn disputed_key(event: &EventKey) -> Vec<u8> {
    prefixed(DISPUTED, event.as_bytes())
}
