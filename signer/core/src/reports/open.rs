//! Counts the open payment requests by what they wait for. Alerts use these numbers.

use strum::{IntoStaticStr, VariantArray};

use crate::{coordinator::Coordinator, parts::events::session::Session, prelude::*};

/// In seconds since the request became payable. A payment without an obstacle takes only a few seconds.
const STUCK_AFTER: u64 = 600;

/// The reason why a payment request is still open.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum OpenState {
    /// The request waits only for the members, or for this member's Kaspa node to show its transaction.
    InProgress,
    /// The request waits for a spending limit, people or time, or may have been paid in a missing history.
    Held,
    /// The request exceeds the group's funds.
    LacksFunds,
    /// The group has the funds, but cannot spend them yet.
    FundsUnderWay,
    /// This signer would not pay the request, but other members may.
    Refused,
    /// The request has been payable for ten minutes, and the reason for the delay is not known.
    Stuck,
    /// The request's transaction is accepted and not final yet.
    Accepted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OpenEvents {
    pub count: usize,
    /// When the oldest of them was first seen.
    pub oldest: UnixSeconds,
}

impl OpenState {
    /// Every state, so that metrics can show 0 for a state without requests.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The stable name: a label for metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl<R: Rules> Coordinator<R> {
    /// Counts the requests that are neither final nor closed, by their state at the last check. Reads only memory.
    pub fn open_events(&self, now: UnixSeconds) -> BTreeMap<OpenState, OpenEvents> {
        let mut states: BTreeMap<OpenState, OpenEvents> = BTreeMap::new();
        // `waiting` and `sessions` are both sorted by event key, so one pass joins them.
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
                // A request that may have been paid during a gap is not proposed, but UTXOs may still show its outcome.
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

    /// The state of a request that has no accepted transaction.
    pub(crate) fn waits_for(&self, session: &Session, now: UnixSeconds) -> OpenState {
        match (&session.verdict, &session.shortage) {
            (Some(Verdict::Hold { .. }), _) => OpenState::Held,
            (Some(Verdict::Deny { .. }), _) => OpenState::Refused,
            (Some(Verdict::Allow) | None, Some(shortage)) if shortage.is_transient() => {
                OpenState::FundsUnderWay
            }
            (Some(Verdict::Allow) | None, Some(_)) => OpenState::LacksFunds,
            // Without a synced node, this signer does not see which requests the other members have paid.
            (Some(Verdict::Allow) | None, None) if self.chain.synced && session.is_overdue(now) => {
                OpenState::Stuck
            }
            (Some(Verdict::Allow) | None, None) => OpenState::InProgress,
        }
    }

    /// How many requests are neither final nor closed.
    pub fn open_count(&self) -> usize {
        self.events.open_len()
    }

    /// An upper bound on the memory that open requests and non-final transactions need, in bytes.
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
