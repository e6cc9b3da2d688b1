//! Keeps the closed events that peers may open again, within a limit for each peer.

use std::collections::VecDeque;

use crate::prelude::*;

// Maximum number of closed events for each peer whose evidence may come again, because the peer showed an approval.
const MAX_AWAITED: usize = 1_000;

/// Closed events for which peers show approvals. Each peer has its own limit.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reopened {
    /// Events whose evidence may come again. The oldest one of each peer is forgotten first.
    awaited: BTreeMap<MemberIndex, VecDeque<EventKey>>,
    /// Events that were opened at once and are still open.
    open: BTreeMap<MemberIndex, BTreeSet<EventKey>>,
}

impl Reopened {
    pub(crate) fn contains(&self, event: &EventKey) -> bool {
        self.awaited.values().any(|events| events.contains(event))
    }

    pub(crate) fn await_evidence(&mut self, event: EventKey, from: MemberIndex) {
        let events = self.awaited.entry(from).or_default();
        if events.contains(&event) {
            return;
        }
        events.push_back(event);
        if events.len() > MAX_AWAITED {
            events.pop_front();
        }
    }

    pub(crate) fn opened_by(&self, from: MemberIndex) -> usize {
        self.open.get(&from).map_or(0, BTreeSet::len)
    }

    pub(crate) fn remove(&mut self, event: &EventKey) {
        self.awaited.values_mut().for_each(|events| events.retain(|other| other != event));
        for events in self.open.values_mut() {
            events.remove(event);
        }
    }

    pub(crate) fn note_opened(&mut self, event: EventKey, from: MemberIndex) {
        self.open.entry(from).or_default().insert(event);
    }
}
