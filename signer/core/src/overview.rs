//! Collects what people want to see first: the group and its latest payments.

use std::{cmp::Reverse, collections::VecDeque};

use igra_tx::EventKey;

use crate::{
    Coordinator, GroupView, OpenState, RefusedEvent, SessionView, UnixSeconds, chain::events_of, rules::Rules,
};

// Maximum number of events in each list.
const MOST: usize = 50;
const MAX_ENDED: usize = 10;

/// The group and its payments at a glance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overview {
    /// The group's coins and members, as this signer sees them.
    pub group: GroupView,
    /// Events that wait for a transaction, by [`OpenState`]: those that are stuck, lack funds, are held, and are in
    /// progress. In each list the oldest ones come first.
    pub waiting: [Excerpt; 4],
    /// Events whose transaction is accepted and not final, the latest ones first.
    pub accepted: Excerpt,
    /// The last events that a final transaction paid or voided, the latest ones first, each with the time when this
    /// signer saw it.
    pub ended: Vec<(UnixSeconds, SessionView)>,
    /// Events that came from other members and that this one's policy denies, the latest ones first.
    pub denied: Vec<SessionView>,
    /// Events that this signer refused when a client sent them, the latest ones first.
    pub refused: Vec<RefusedEvent>,
}

/// The first events of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Excerpt {
    /// At most 50 of them.
    pub events: Vec<SessionView>,
    /// How many there are, with those that are left out.
    pub total: usize,
}

/// Events that ended lately, the last one first. A tombstone lacks the id of the request, so it is kept here.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ended(VecDeque<(UnixSeconds, EventKey, Option<String>)>);

impl Ended {
    pub(crate) fn add(&mut self, event: EventKey, at: UnixSeconds, id: Option<String>) {
        self.0.push_front((at, event, id));
        self.0.truncate(MAX_ENDED);
    }
}

impl<R: Rules> Coordinator<R> {
    /// See [`Overview`].
    pub fn overview(&self) -> Overview {
        let mut waiting: [Vec<(UnixSeconds, EventKey)>; 4] = Default::default();
        let [stuck, lacking, held, in_progress] = &mut waiting;
        let mut denied = Vec::new();
        for event in self.waiting.iter() {
            let Some(session) = self.sessions.get(event) else { continue };
            let place = (session.seen, *event);
            match self.waits_for(session, self.now.utc) {
                OpenState::Stuck => stuck.push(place),
                OpenState::LacksFunds => lacking.push(place),
                OpenState::Held => held.push(place),
                OpenState::InProgress | OpenState::FundsUnderWay | OpenState::Accepted => {
                    in_progress.push(place)
                }
                OpenState::Refused => denied.push(Reverse(place)),
            }
        }
        // Nothing moves an event that may have been paid unseen, so it comes with the stuck ones.
        let unseen = self.chain.unseen_events().filter(|event| !self.has_ended(event));
        let unseen = unseen.filter_map(|event| Some((self.first_seen(&event)?, event)));
        waiting[0].extend(unseen);
        let newest = || self.chain.open.iter().rev().filter_map(|(_, id)| self.chain.accepted.get(id));
        let accepted = newest().take(MOST).flat_map(events_of).take(MOST);
        Overview {
            group: self.view(),
            waiting: waiting.map(|places| Excerpt {
                total: places.len(),
                events: self.shown_all(first(places).map(|(_, event)| event)),
            }),
            accepted: Excerpt {
                total: newest().flat_map(events_of).count(),
                events: self.shown_all(accepted),
            },
            ended: self
                .ended
                .0
                .iter()
                .filter_map(|(at, event, id)| {
                    Some((*at, SessionView { id: id.clone(), ..self.session(event)? }))
                })
                .collect(),
            denied: self.shown_all(first(denied).map(|Reverse((_, event))| event)),
            refused: self.refused.latest.iter().cloned().collect(),
        }
    }

    /// When an open event was first seen. If it is only on disk, this is when the first event of its transaction was.
    pub(crate) fn first_seen(&self, event: &EventKey) -> Option<UnixSeconds> {
        let unloaded = || self.unloaded.events.contains(event).then(|| self.unloaded_with(event))?;
        let loaded = self.sessions.get(event).map(|session| session.seen);
        loaded.or_else(|| unloaded().map(|(_, unloaded)| unloaded.first_seen))
    }

    /// Restores the events that ended lately from the transactions in memory.
    pub(crate) fn recall_ended(&mut self) {
        let events = self.chain.latest_final().flat_map(events_of);
        let ended = events.filter_map(|event| Some((self.tombstone(&event)?.utc, event, None)));
        self.ended = Ended(ended.take(MAX_ENDED).collect());
    }

    fn shown_all(&self, events: impl Iterator<Item = EventKey>) -> Vec<SessionView> {
        events.filter_map(|event| self.session(&event)).collect()
    }
}

/// The first ones in their order.
fn first<P: Ord>(mut places: Vec<P>) -> impl Iterator<Item = P> {
    if places.len() > MOST {
        places.select_nth_unstable(MOST);
        places.truncate(MOST);
    }
    places.sort_unstable();
    places.into_iter()
}
