//! Counts the open events by what they wait for. Alerts use these numbers.

use strum::{IntoStaticStr, VariantArray};

use crate::{coordinator::Coordinator, parts::events::session::Session, prelude::*};

/// In seconds since the event became payable. A payment without an obstacle takes only a few seconds.
const STUCK_AFTER: u64 = 600;

/// The reason why an event is still open.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum OpenState {
    /// It waits only for the members, or for this member's Kaspa node to show its transaction.
    InProgress,
    /// It waits for room in a volume, for people or for time, or may have been paid in a history that this member lacks.
    Held,
    /// It asks for more than the group has.
    LacksFunds,
    /// The group has the money, and waits until it can spend it.
    FundsUnderWay,
    /// This signer would not pay it; others may.
    Refused,
    /// It has been payable for too long, and the reason is not known.
    Stuck,
    /// Its transaction is accepted and not final yet.
    Accepted,
}

/// Open events in one state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OpenEvents {
    /// How many events are in this state.
    pub count: usize,
    /// When the oldest of them was first seen.
    pub oldest: UnixSeconds,
}

impl OpenState {
    /// Metrics go through all states, and show 0 for one without events.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The stable name: a label for metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl<R: Rules> Coordinator<R> {
    /// Counts the events that are neither final nor closed. Each one counts in the state that it had when it was last
    /// checked. This reads only memory, so it can be called often.
    pub fn open_events(&self, now: UnixSeconds) -> BTreeMap<OpenState, OpenEvents> {
        let mut states: BTreeMap<OpenState, OpenEvents> = BTreeMap::new();
        // Both are in the order of their keys.
        let mut waiting = self.events.waiting.iter().peekable();
        let unseen: BTreeSet<EventKey> = self.chain.unseen_events().collect();
        let mut add = |state: OpenState, count: usize, seen: UnixSeconds| {
            let events = states.entry(state).or_insert(OpenEvents { count: 0, oldest: seen });
            events.count += count;
            events.oldest = events.oldest.min(seen);
        };
        for (event, session) in self.events.sessions.iter() {
            while waiting.next_if(|next| *next < event).is_some() {}
            let state = match waiting.next_if_eq(&event) {
                Some(_) => self.waits_for(session, now),
                // Nothing moves an event that may have been paid unseen, but its coins may still show its end.
                None if unseen.contains(event) && is_late(session.seen, now) => OpenState::Stuck,
                None if unseen.contains(event) => OpenState::InProgress,
                None => OpenState::Accepted,
            };
            add(state, 1, session.seen);
        }
        for (event, cancelled) in &self.events.cancelled {
            let waits = self.events.waiting.contains(event);
            add(if waits { OpenState::Refused } else { OpenState::Accepted }, 1, *cancelled);
        }
        let unseen: Vec<&EventKey> = unseen.iter().filter(|event| self.facts().is_unloaded(event)).collect();
        for event in &unseen {
            let seen = self.facts().first_seen(event).unwrap_or(now);
            let is_stuck = self.chain.synced && is_late(seen, now);
            add(if is_stuck { OpenState::Stuck } else { OpenState::InProgress }, 1, seen);
        }
        let accepted = self.events.unloaded.count - unseen.len();
        if accepted > 0 {
            let lost: BTreeSet<&TransactionId> = self.chain.unseen.iter().map(|(_, id)| id).collect();
            let seen = self.events.unloaded.transactions.iter().filter(|(id, _)| !lost.contains(id));
            let oldest = seen.map(|(_, unloaded)| unloaded.first_seen).min();
            add(OpenState::Accepted, accepted, oldest.unwrap_or(now));
        }
        states
    }

    /// What an event without an accepted transaction waits for.
    pub(crate) fn waits_for(&self, session: &Session, now: UnixSeconds) -> OpenState {
        match (&session.verdict, &session.shortage) {
            (Some(Verdict::Hold { .. }), _) => OpenState::Held,
            (Some(Verdict::Deny { .. }), _) => OpenState::Refused,
            (Some(Verdict::Allow) | None, Some(shortage)) if shortage.passes() => OpenState::FundsUnderWay,
            (Some(Verdict::Allow) | None, Some(_)) => OpenState::LacksFunds,
            // Without its node, this signer does not see which events the others have paid.
            (Some(Verdict::Allow) | None, None) if self.chain.synced && session.is_overdue(now) => {
                OpenState::Stuck
            }
            (Some(Verdict::Allow) | None, None) => OpenState::InProgress,
        }
    }

    /// How many events have not ended and are not closed.
    pub fn open_count(&self) -> usize {
        self.events.open_len()
    }

    /// How much memory the open events and the transactions that are not final need at most, in bytes.
    pub fn memory_of_events(&self) -> usize {
        self.facts().memory()
    }
}

impl Session {
    fn is_overdue(&self, now: UnixSeconds) -> bool {
        self.payable_since.is_some_and(|since| is_late(since, now))
    }
}

fn is_late(since: UnixSeconds, now: UnixSeconds) -> bool {
    now.0 >= since.0.saturating_add(STUCK_AFTER)
}
