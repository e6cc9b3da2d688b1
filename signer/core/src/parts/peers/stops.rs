//! Keeps the stops that peers have named and this signer has not adopted, and how far each peer has listed its stops.

use super::Peers;
use crate::prelude::*;

// Maximum number of stops that are kept on the word of one peer. It names the others again later.
const MAX_UNADOPTED: usize = 1_024;

/// What one peer has said about its stops.
#[derive(Clone, Debug, Default)]
pub(crate) struct PeerStops {
    unadopted: BTreeMap<StopKey, NamedStop>,
    /// The last page that was taken from it, and the key of the last stop on that page. An empty page ends the list.
    answered: Option<(AskStops, Option<StopKey>)>,
}

impl PeerStops {
    pub(crate) fn unadopted(&self) -> impl Iterator<Item = &NamedStop> {
        self.unadopted.values()
    }

    /// The next question under this quarantine tag. None if the peer has listed all its stops.
    pub(crate) fn next_question(&self, tag: Tag) -> Option<AskStops> {
        match self.answered.filter(|(asked, _)| asked.tag == *tag.as_bytes()) {
            Some((asked, last)) => Some(AskStops { after: Some(last?), ..asked }),
            None => Some(AskStops { tag: *tag.as_bytes(), after: None }),
        }
    }
}

impl Peers {
    /// Keeps a stop on the word of a peer. Returns whether there was room for it.
    pub(crate) fn note_stop(&mut self, from: MemberIndex, stop: NamedStop) -> bool {
        let (unadopted, key) = (&mut self.peer(from).stops.unadopted, stop.key());
        let has_room = unadopted.len() < MAX_UNADOPTED || unadopted.contains_key(&key);
        unadopted.extend(has_room.then_some((key, stop)));
        has_room
    }

    /// The stop with this key, as each of the other peers has named it.
    pub(crate) fn named_by_others(&self, from: MemberIndex, key: &StopKey) -> Vec<&NamedStop> {
        let others = self.known.iter().filter(|(member, _)| **member != from);
        others.filter_map(|(_, peer)| peer.stops.unadopted.get(key)).collect()
    }

    pub(crate) fn forget_stop(&mut self, key: &StopKey) {
        self.known.values_mut().for_each(|peer| _ = peer.stops.unadopted.remove(key));
    }

    /// Begins anew, because under another policy the peers may have other stops.
    pub(crate) fn forget_all_stops(&mut self) {
        self.known.values_mut().for_each(|peer| peer.stops = PeerStops::default());
    }

    pub(crate) fn note_page_of_stops(&mut self, from: MemberIndex, asked: AskStops, last: Option<StopKey>) {
        self.peer(from).stops.answered = Some((asked, last));
    }
}
