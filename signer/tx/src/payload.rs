//! The payload of a transaction in the default profile. It shows on the chain itself which events the transaction pays
//! or voids.
//!
//! Byte for byte: `IGRA`, format version 1, kind (0 pay, 1 void, 2 consolidate, 3 sweep, 4 migrate), number of event
//! keys, the keys of 32 bytes each in ascending order, number of tags, the tags of 32 bytes each in ascending order.
//! Pay and void name from 1 to 64 events, the other kinds none.

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize, io};

use crate::{EventKey, MAX_PAYMENTS, ProposalKind, Tag, exit};

/// The first bytes of every payload of ours.
pub const MAGIC: [u8; 4] = *b"IGRA";
/// The format that this module writes and reads.
pub const FORMAT_VERSION: u8 = 1;
/// The most tags that a payload has: one for each member of the largest group.
pub const MAX_TAGS: usize = 15;
/// Bytes of the longest payload that [`encode`] writes.
pub const MAX_BYTES: usize = HEAD_BYTES + MAX_PAYMENTS * 32 + 1 + MAX_TAGS * 32;

const HEAD_BYTES: usize = MAGIC.len() + 3;

/// The content of a payload.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Link {
    pub kind: ProposalKind,
    /// The events, in the order of the outputs that pay them.
    pub events: Vec<EventKey>,
    /// The tags of members in quarantine.
    pub tags: BTreeSet<Tag>,
}

impl BorshDeserialize for Link {
    /// Refuses tags that are not in the order in which they are written. Borsh itself accepts any order.
    fn deserialize_reader<R: io::Read>(reader: &mut R) -> io::Result<Self> {
        let (kind, events, tags) = <(ProposalKind, Vec<EventKey>, Vec<Tag>)>::deserialize_reader(reader)?;
        if !tags.is_sorted_by(|a, b| a < b) {
            return Err(io::Error::new(io::ErrorKind::InvalidData, "tags not in ascending order"));
        }
        Ok(Self { kind, events, tags: tags.into_iter().collect() })
    }
}

/// The payload of a transaction of this kind. It has room for [`MAX_PAYMENTS`] keys and [`MAX_TAGS`] tags. Any more are
/// left out, and the check then refuses the proposal.
pub fn encode(kind: ProposalKind, events: &[EventKey], tags: &BTreeSet<Tag>) -> Vec<u8> {
    let events = &events[..events.len().min(MAX_PAYMENTS)];
    let tag_count = tags.len().min(MAX_TAGS);
    let mut payload = Vec::with_capacity(HEAD_BYTES + (events.len() + tag_count) * 32 + 1);
    payload.extend_from_slice(&MAGIC);
    payload.extend_from_slice(&[FORMAT_VERSION, kind_byte(kind), events.len() as u8]);
    for event in events {
        payload.extend_from_slice(event.as_bytes());
    }
    payload.push(tag_count as u8);
    for tag in tags.iter().take(tag_count) {
        payload.extend_from_slice(tag.as_bytes());
    }
    payload
}

/// Reads a payload. `None` if it has neither this format nor that of an [`exit`]. Anyone can write payloads, so a link
/// counts only in a transaction that spends a coin of the group.
pub fn read(payload: &[u8]) -> Option<Link> {
    if let Some((events, _)) = exit::read(payload) {
        return Some(Link { kind: ProposalKind::Pay, events, tags: BTreeSet::new() });
    }
    let [version, kind, count, rest @ ..] = payload.strip_prefix(&MAGIC)? else {
        return None;
    };
    let kind = kind_of(*kind)?;
    let (keys, tags) = rest.split_at_checked(usize::from(*count) * 32)?;
    let fits = if kind.names_events() { 1..=MAX_PAYMENTS } else { 0..=0 };
    if *version != FORMAT_VERSION || !fits.contains(&usize::from(*count)) {
        return None;
    }
    let events = ascending(keys)?.map(EventKey::from_bytes).collect();
    Some(Link { kind, events, tags: tags_of(tags)? })
}

/// Reads the number of tags, and then the tags.
fn tags_of(bytes: &[u8]) -> Option<BTreeSet<Tag>> {
    let (count, tags) = bytes.split_first()?;
    let count = usize::from(*count);
    if count > MAX_TAGS || tags.len() != count * 32 {
        return None;
    }
    Some(ascending(tags)?.map(Tag::from_bytes).collect())
}

/// The parts of 32 bytes, if they are in ascending order.
fn ascending(bytes: &[u8]) -> Option<impl Iterator<Item = [u8; 32]> + '_> {
    let parts = || bytes.as_chunks().0.iter().copied();
    parts().is_sorted_by(|a: &[u8; 32], b| a < b).then(parts)
}

fn kind_byte(kind: ProposalKind) -> u8 {
    match kind {
        ProposalKind::Pay => 0,
        ProposalKind::Void => 1,
        ProposalKind::Consolidate => 2,
        ProposalKind::Sweep => 3,
        ProposalKind::Migrate => 4,
    }
}

fn kind_of(byte: u8) -> Option<ProposalKind> {
    ProposalKind::ALL.into_iter().find(|kind| kind_byte(*kind) == byte)
}
