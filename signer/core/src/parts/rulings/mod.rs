//! Keeps the yeses and stops that people have signed, and the messages in which members have said that they have a stop.
//!
//! A ruling is kept until its event has ended, also while no policy counts it. So a stop is in force again if a policy that
//! lifted it is replaced.

use std::sync::Arc;

use igra_group::{Digest, GroupId};

use crate::prelude::*;

/// Sorts rulings by their event, the freezes first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RulingId {
    pub event: Option<EventKey>,
    pub hash: Digest,
    pub public_key: String,
}

#[readonly::make]
#[derive(Default)]
pub(crate) struct Rulings {
    pub all: BTreeMap<RulingId, Ruling>,
    /// The stops among them, each with the last signed message in which each member carried it.
    pub stops: BTreeMap<RulingId, BTreeMap<MemberIndex, Arc<[u8]>>>,
    /// The last one that a regular exchange has sent. The next one goes on after it.
    last_sent: Option<RulingId>,
}

impl RulingId {
    pub(crate) fn of(ruling: &Ruling, group: GroupId) -> Self {
        Self {
            event: ruling.says.event(),
            hash: ruling.says.hash(group),
            public_key: ruling.public_key.clone(),
        }
    }
}

impl Rulings {
    pub(crate) fn restore(stored: Vec<Ruling>, group: GroupId) -> Self {
        let mut rulings = Self::default();
        stored.into_iter().for_each(|ruling| rulings.insert(RulingId::of(&ruling, group), ruling));
        rulings
    }

    /// The rulings on an event, or the freezes.
    pub(crate) fn about(&self, event: Option<EventKey>) -> impl Iterator<Item = (&RulingId, &Ruling)> {
        let first = RulingId { event, hash: Digest([0; 32]), public_key: String::new() };
        self.all.range(first..).take_while(move |(id, _)| id.event == event)
    }

    pub(crate) fn add(&mut self, id: RulingId, ruling: Ruling, out: &mut Out) {
        out.write(Row::ruling(&ruling));
        self.insert(id, ruling);
    }

    fn insert(&mut self, id: RulingId, ruling: Ruling) {
        self.stops.extend(ruling.says.is_stop().then(|| (id.clone(), BTreeMap::new())));
        self.all.insert(id, ruling);
    }

    pub(crate) fn remove(&mut self, id: &RulingId, out: &mut Out) {
        self.stops.remove(id);
        out.write_all(self.all.remove(id).as_ref().map(Row::forget_ruling));
    }

    /// Deletes those rulings on an event that are of no more use.
    pub(crate) fn forget(&mut self, event: EventKey, is_useless: impl Fn(&Says) -> bool, out: &mut Out) {
        let useless = self.about(Some(event)).filter(|(_, ruling)| is_useless(&ruling.says));
        Vec::from_iter(useless.map(|(id, _)| id.clone())).iter().for_each(|id| self.remove(id, out));
    }

    /// Keeps a member's message as the proof that it has a stop. None says that it no longer vouches for it.
    pub(crate) fn note_carried(&mut self, id: &RulingId, by: MemberIndex, envelope: Option<&Arc<[u8]>>) {
        let Some(carriers) = self.stops.get_mut(id) else { return };
        match envelope {
            Some(envelope) => carriers.insert(by, envelope.clone()),
            None => carriers.remove(&by),
        };
    }

    /// The next rulings on events, so that the regular exchanges send all of them in turn.
    pub(crate) fn next_to_send(&mut self, most: usize) -> Vec<RulingId> {
        let later = self.all.range(keys_after(self.last_sent.as_ref())).map(|(id, _)| id);
        let next: Vec<RulingId> = later.filter(|id| id.event.is_some()).take(most).cloned().collect();
        self.last_sent = next.last().filter(|_| next.len() == most).cloned();
        next
    }
}
