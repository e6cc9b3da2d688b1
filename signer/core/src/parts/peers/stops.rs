//! Keeps the stops (cancels, vetoes and freezes) that peers report and this signer has not adopted, and how far each
//! peer has listed its stops.

use super::Peers;
use crate::prelude::*;

// Maximum number of unadopted stops kept per peer. The peer reports any further stops again later.
const MAX_UNADOPTED: usize = 1_024;

#[derive(Clone, Debug, Default)]
pub(crate) struct PeerStops {
    unadopted: BTreeMap<StopKey, NamedStop>,
    /// The peer's list of the stops that are in force.
    pub in_force: Listing,
    /// The peer's list of who has stopped past requests.
    pub of_requests: Listing,
}

/// The last query that a peer answered, and the key of the last entry in that page. An empty page ends the list.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Listing(Option<(AskStops, Option<StopKey>)>);

impl PeerStops {
    pub(crate) fn unadopted(&self) -> impl Iterator<Item = &NamedStop> {
        self.unadopted.values()
    }
}

impl Listing {
    /// The next query under this quarantine tag. None if the peer has listed everything.
    pub(crate) fn next_question(self, tag: Tag) -> Option<AskStops> {
        match self.0.filter(|(asked, _)| asked.tag == *tag.as_bytes()) {
            Some((asked, last)) => Some(AskStops { after: Some(last?), ..asked }),
            None => Some(AskStops { tag: *tag.as_bytes(), after: None }),
        }
    }
}

impl Peers {
    /// Keeps a cancel, veto or freeze that a peer reports. Returns false if the peer's limit is reached.
    pub(crate) fn note_stop(&mut self, from: MemberIndex, stop: NamedStop) -> bool {
        let (unadopted, key) = (&mut self.peer(from).stops.unadopted, stop.key());
        let has_room = unadopted.len() < MAX_UNADOPTED || unadopted.contains_key(&key);
        unadopted.extend(has_room.then_some((key, stop)));
        has_room
    }

    /// The reports of the stop with this key from all peers except `from`.
    pub(crate) fn named_by_others(&self, from: MemberIndex, key: &StopKey) -> Vec<&NamedStop> {
        let others = self.known.iter().filter(|(member, _)| **member != from);
        others.filter_map(|(_, peer)| peer.stops.unadopted.get(key)).collect()
    }

    pub(crate) fn forget_stop(&mut self, key: &StopKey) {
        self.known.values_mut().for_each(|peer| _ = peer.stops.unadopted.remove(key));
    }

    /// Drops all reports of stops, because under another policy the peers may have different stops.
    pub(crate) fn forget_all_stops(&mut self) {
        self.known.values_mut().for_each(|peer| peer.stops = PeerStops::default());
    }

    pub(crate) fn note_page_of_stops(&mut self, from: MemberIndex, asked: AskStops, last: Option<StopKey>) {
        self.peer(from).stops.in_force = Listing(Some((asked, last)));
    }

    pub(crate) fn note_page_of_request_stops(
        &mut self,
        from: MemberIndex,
        asked: AskStops,
        last: Option<StopKey>,
    ) {
        self.peer(from).stops.of_requests = Listing(Some((asked, last)));
    }
}
