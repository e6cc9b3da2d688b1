//! Writes and reads the payload of an exit transaction.

use crate::EventKey;
use borsh::{BorshDeserialize, BorshSerialize};
use std::collections::BTreeSet;

const MARKER: u8 = 0x93;

const LANE_MARKER: u8 = b'L';

pub(super) const NONCE_BYTES: usize = 4;

/// The first bytes of an exit's transaction id. Two bytes take 65 536 tries on average.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct IdPrefix(pub [u8; 2]);

/// A subnetwork of Kaspa, by the first four bytes of its id. Transactions on it have version 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct Lane(pub [u8; 4]);

/// The payload of an exit's proposal: the lane, if there is one, followed by the transaction's payload.
pub fn on_lane(lane: Option<Lane>, payload: Vec<u8>) -> Vec<u8> {
    lane.map(|Lane(lane)| [&[LANE_MARKER], &lane[..], &payload].concat()).unwrap_or(payload)
}

/// The reverse of [`on_lane`].
pub(crate) fn split_lane(payload: &[u8]) -> (Option<Lane>, &[u8]) {
    match payload.strip_prefix(&[LANE_MARKER]).and_then(<[u8]>::split_first_chunk) {
        Some((lane, rest @ [MARKER, ..])) => (Some(Lane(*lane)), rest),
        Some(_) | None => (None, payload),
    }
}

/// The payload that names the requests with these event keys.
pub fn encode(events: &[EventKey], nonce: u32) -> Vec<u8> {
    let ids = events.iter().flat_map(|event| *event.as_bytes());
    [MARKER].into_iter().chain(ids).chain(nonce.to_be_bytes()).collect()
}

/// The event keys and the nonce of a payload. The wallet's owners may have paid exits by hand, so any number of
/// distinct ids is accepted, in any order.
pub fn read(payload: &[u8]) -> Option<(Vec<EventKey>, u32)> {
    let (ids, nonce) = payload.strip_prefix(&[MARKER])?.split_last_chunk::<NONCE_BYTES>()?;
    let (ids @ [_, ..], []) = ids.as_chunks::<32>() else { return None };
    let are_different = BTreeSet::from_iter(ids).len() == ids.len();
    are_different
        .then(|| (ids.iter().copied().map(EventKey::from_bytes).collect(), u32::from_be_bytes(*nonce)))
}
