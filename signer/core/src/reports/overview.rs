//! Collects the overview of the group and its latest payments.

use std::cmp::Reverse;

use super::{group::GroupView, open::OpenState, requests::SessionView};
use crate::{coordinator::Coordinator, prelude::*};

// Maximum number of requests in each list.
const MAX_LISTED: usize = 50;

/// The group and its payments at a glance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overview {
    pub group: GroupView,
    /// Requests that wait for a transaction, the oldest first, by [`OpenState`]: stuck, lacking funds, held, in
    /// progress.
    pub waiting: [Excerpt; 4],
    /// Requests whose transaction is accepted and not final, the latest first.
    pub accepted: Excerpt,
    /// The last requests that were paid or voided, the latest first, each with the time when this signer saw it become
    /// final.
    pub ended: Vec<(UnixSeconds, SessionView)>,
    /// Requests that came from other members and that this member's policy denies, the latest first.
    pub denied: Vec<SessionView>,
    /// Requests that this signer rejected when a client sent them, the latest first.
    pub refused: Vec<RefusedEvent>,
}

/// The first requests of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Excerpt {
    /// At most 50 requests.
    pub events: Vec<SessionView>,
    /// The length of the whole list.
    pub total: usize,
}

impl<R: Rules> Coordinator<R> {
    pub fn overview(&self) -> Overview {
        let mut waiting: [Vec<(UnixSeconds, EventKey)>; 4] = Default::default();
        let [stuck, lacking, held, in_progress] = &mut waiting;
        let mut denied = Vec::new();
        for event in self.events.waiting.iter() {
            let Some(session) = self.events.sessions.get(event) else { continue };
            let place = (session.seen, *event);
            match self.waits_for(session, self.setup.now.utc) {
                OpenState::Stuck => stuck.push(place),
                OpenState::LacksFunds => lacking.push(place),
                OpenState::Held => held.push(place),
                OpenState::InProgress | OpenState::FundsUnderWay | OpenState::Accepted => {
                    in_progress.push(place)
                }
                OpenState::Refused => denied.push(Reverse(place)),
            }
        }
        // A request that may have been paid during a gap is not proposed again, so it is listed as stuck.
        let unseen = self.chain.unseen_events().filter(|event| !self.archive.has_ended(event));
        let unseen = unseen.filter_map(|event| Some((self.facts().first_seen(&event)?, event)));
        waiting[0].extend(unseen);
        let newest = || self.chain.open_signed.iter().rev().filter_map(|(_, id)| self.chain.accepted.get(id));
        let accepted = newest().flat_map(events_of).take(MAX_LISTED);
        Overview {
            group: self.view(),
            waiting: waiting.map(|places| Excerpt {
                total: places.len(),
                events: self.shown_all(first(places).map(|(_, event)| event)),
            }),
            accepted: Excerpt {
                total: newest().map(|record| event_keys_of(record).len()).sum(),
                events: self.shown_all(accepted),
            },
            ended: self
                .events
                .recent
                .ended
                .iter()
                .filter_map(|(at, event, id)| {
                    Some((*at, SessionView { id: id.clone(), ..self.session(event)? }))
                })
                .collect(),
            denied: self.shown_all(first(denied).map(|Reverse((_, event))| event)),
            refused: self.events.recent.refused.iter().cloned().collect(),
        }
    }

    fn shown_all(&self, events: impl Iterator<Item = EventKey>) -> Vec<SessionView> {
        events.filter_map(|event| self.session(&event)).collect()
    }
}

/// The [`MAX_LISTED`] smallest items, sorted.
fn first<P: Ord>(mut places: Vec<P>) -> impl Iterator<Item = P> {
    if places.len() > MAX_LISTED {
        places.select_nth_unstable(MAX_LISTED);
        places.truncate(MAX_LISTED);
    }
    places.sort_unstable();
    places.into_iter()
}
