//! The payment requests (events) that have not ended, and the state of each.

pub(crate) mod changes;
pub(crate) mod owed;
pub(crate) mod recent;
pub(crate) mod reopened;
pub(crate) mod reverification;
pub(crate) mod session;
pub(crate) mod unloaded;
pub(crate) mod verifying;
pub(crate) mod waiting;

use std::mem::take;

use self::{
    owed::Owed, recent::Recent, reopened::Reopened, reverification::Reverification, session::Session,
    unloaded::UnloadedEvents, verifying::Verifying, waiting::Waiting,
};
use crate::prelude::*;

/// All open events: those with a *session* (their state in memory), and cancelled ones without.
#[readonly::make]
#[derive(Default)]
pub(crate) struct Events {
    #[readonly]
    pub sessions: EventMap<Session>,
    /// The cancel time of each event with only a `Closed` record. It waits for its void, which needs only the key.
    #[readonly]
    pub cancelled: BTreeMap<EventKey, UnixSeconds>,
    /// Who has cancelled each of the cancelled open events, with or without a session.
    #[readonly]
    pub cancels: BTreeMap<EventKey, String>,
    /// The names of the other people who have cancelled these events since the start.
    later_cancels: BTreeMap<EventKey, BTreeSet<String>>,
    /// The cancels adopted from peers since the start. An entry is removed when this member gets the cancel directly.
    adopted: BTreeSet<EventKey>,
    /// The range of `seen` of the sessions dated by an untrusted clock, so that a restart does not trust these dates.
    unchecked_dates: Option<(UnixSeconds, UnixSeconds)>,
    /// Open events without an accepted transaction.
    #[readonly]
    pub waiting: Waiting,
    /// Waiting events that the policy held at their last check.
    #[readonly]
    pub held: BTreeSet<EventKey>,
    /// Events that some members, but too few, report as paid or voided in a gap of this member's chain history.
    #[readonly]
    pub disputed: BTreeMap<EventKey, TransactionId>,
    /// Open events for which valid evidence of a different payment has arrived too.
    #[readonly]
    pub contradicted: BTreeSet<EventKey>,
    /// Events from clients that were not announced to the other members yet.
    #[readonly]
    pub unannounced: Vec<EventKey>,
    /// The deadline for announcing `unannounced`.
    #[readonly]
    pub announce_by: Option<Millis>,
    #[readonly]
    pub announced_at: Millis,
    #[readonly]
    pub owed: Owed,
    pub unloaded: UnloadedEvents,
    pub verifying: Verifying,
    pub reverification: Reverification,
    pub reopened: Reopened,
    pub recent: Recent,
}

#[expect(clippy::large_enum_variant, reason = "it is matched at once, and never kept")]
pub(crate) enum Stage<'a> {
    Unknown,
    Open(&'a Session),
    /// An accepted transaction names the event, and its session is only on disk.
    Unloaded,
    /// The event was denied or expired without an approval, and only a `Closed` record is left.
    Closed(Closed),
    /// A final transaction paid or voided it.
    Ended(Tombstone),
}

impl Events {
    /// Restores the sessions. None of them waits yet, because that depends on the chain.
    pub(crate) fn restore(records: &mut Records, archive: &Archive, now: Millis) -> Self {
        let mut events = Self {
            disputed: take(&mut records.disputed),
            recent: Recent::restore(archive),
            unchecked_dates: records.unchecked_dates,
            ..Self::default()
        };
        for (key, record) in take(&mut records.events).into_iter().filter(|(key, _)| !archive.has_ended(key))
        {
            let objection = records.objections.remove(&key).unwrap_or_default();
            events.contradicted.extend(objection.contradicted.then_some(key));
            let has_unchecked_dates =
                events.unchecked_dates.is_some_and(|(first, last)| (first..=last).contains(&record.seen));
            events.open(Session { objection, has_unchecked_dates, ..Session::new(record, now) });
        }
        let others =
            take(&mut records.objections).into_iter().filter(|(key, _)| archive.closed(key).is_some());
        for (key, Cancelled { by, utc }) in others.filter_map(|(key, it)| Some((key, it.cancelled?))) {
            events.cancelled.insert(key, utc);
            events.cancels.insert(key, by);
        }
        events
    }

    pub(crate) fn open(&mut self, session: Session) {
        let key = session.event.payment.event;
        self.cancelled.remove(&key);
        self.cancels.extend(session.objection.cancelled.as_ref().map(|it| (key, it.by.clone())));
        self.sessions.insert(key, session);
    }

    pub(crate) fn note_unchecked_date(&mut self, seen: UnixSeconds, out: &mut Out) {
        let dates =
            self.unchecked_dates.map_or((seen, seen), |(first, last)| (first.min(seen), last.max(seen)));
        if self.unchecked_dates.replace(dates) != Some(dates) {
            out.write(Row::unchecked_dates(dates));
        }
    }

    pub(crate) fn note_dates_checked(&mut self, out: &mut Out) {
        out.write_all(self.unchecked_dates.take().map(|_| Row::dates_checked()));
    }

    /// Lets a cancelled event without a session wait for its void. The objection row makes the next start restore it.
    pub(crate) fn open_cancelled(&mut self, event: EventKey, cancelled: Cancelled, out: &mut Out) {
        self.cancelled.insert(event, cancelled.utc);
        self.cancels.insert(event, cancelled.by.clone());
        out.write(Row::objection(&event, &Objection { cancelled: Some(cancelled), ..Objection::default() }));
    }

    /// Notes a cancel of an event that is cancelled already. Returns whether it is this person's first one at this member.
    pub(crate) fn note_later_cancel(&mut self, event: EventKey, by: &str) -> bool {
        let is_new_person = self.cancels.get(&event).is_some_and(|first| caller(first) != caller(by))
            && self.later_cancels.entry(event).or_default().insert(caller(by).to_owned());
        self.adopted.remove(&event) || is_new_person
    }

    pub(crate) fn note_adopted(&mut self, event: EventKey) {
        self.adopted.extend(self.cancels.contains_key(&event).then_some(event));
    }

    /// Whether members exchange proposals for the event.
    pub(crate) fn is_open(&self, event: &EventKey) -> bool {
        self.sessions.contains_key(event) || self.cancelled.contains_key(event)
    }

    pub(crate) fn has_objection(&self, event: &EventKey) -> bool {
        let objects = |session: &Session| session.objection != Objection::default();
        self.cancelled.contains_key(event) || self.sessions.get(event).is_some_and(objects)
    }

    /// Takes an event out of memory, because it has ended, is closed, or is only on disk from now on.
    pub(crate) fn remove(&mut self, event: &EventKey) -> Option<Session> {
        self.stop_waiting(event);
        self.cancelled.remove(event);
        self.cancels.remove(event);
        self.later_cancels.remove(event);
        self.adopted.remove(event);
        self.sessions.remove(event)
    }

    pub(crate) fn wait(&mut self, event: EventKey) {
        if self.is_open(&event) {
            self.waiting.insert(event, self.sessions.get(&event));
            self.update_owed(&event);
        }
    }

    /// Marks an event as waiting again. If it missed the present round of verification, it is queued for the verifier.
    pub(crate) fn wait_again(&mut self, event: EventKey) {
        self.wait(event);
        if self.awaits_proof(&event) {
            self.reverification.miss(event);
        }
    }

    pub(crate) fn stop_waiting(&mut self, event: &EventKey) {
        self.waiting.remove(event, self.sessions.get(event));
        self.held.remove(event);
        self.update_owed(event);
    }

    /// Recomputes `owed` if the policies' reserve addresses have changed.
    pub(crate) fn follow_reserves(&mut self, reserves: &BTreeSet<Script>) {
        if self.owed.reserves() != reserves {
            self.owed = Owed::new(reserves.clone());
            for event in Vec::from_iter(self.waiting.iter().copied()) {
                self.update_owed(&event);
            }
        }
    }

    fn update_owed(&mut self, event: &EventKey) {
        if !self.owed.reserves().is_empty()
            && let Some(session) = self.sessions.get(event)
        {
            self.owed.update(session, self.waiting.contains(event));
        }
    }

    /// Sends the evidence of the next waiting events to the verifier. Each response makes room for more.
    pub(crate) fn ask_for_proofs(&mut self, setup: &Setup<impl Rules>, out: &mut Out) {
        let round = self.reverification.round;
        let sessions =
            |from: EventKey| self.waiting.range(from..).filter_map(|event| self.sessions.get(event));
        let due = |from| {
            sessions(from).filter(move |session| session.proof_round != round).map(|session| &session.event)
        };
        self.reverification.ask_next(due, setup, out);
    }

    /// Verifies an event again if it reached this signer's API soon after a policy change. The API may have verified it
    /// under the old policy.
    pub(crate) fn prove_after_change(&mut self, event: &EventKey, setup: &Setup<impl Rules>, out: &mut Out) {
        if let Some(session) =
            self.sessions.get_mut(event).filter(|_| self.reverification.is_policy_new(setup.now.monotonic))
        {
            session.proof_round = 0;
            self.reverification.ask(&session.event, setup, out);
        }
    }

    /// Records that an event is disputed: this transaction may have paid or voided it in a gap.
    pub(crate) fn dispute(&mut self, event: EventKey, transaction: TransactionId, out: &mut Out) {
        out.write(Row::disputed(&event, &transaction));
        self.disputed.insert(event, transaction);
    }

    pub(crate) fn forget_dispute(&mut self, event: &EventKey, out: &mut Out) {
        out.write_all(self.disputed.remove(event).map(|_| Row::forget_dispute(event)));
    }

    /// Forgets the contradictions (different payments under one id) of events that have no session any more.
    pub(crate) fn prune_contradicted(&mut self) {
        self.contradicted.retain(|event| self.sessions.contains_key(event));
    }

    pub(crate) fn open_len(&self) -> usize {
        self.sessions.len() + self.cancelled.len() + self.unloaded.count
    }

    /// Whether an event's evidence still has to be verified in the present round.
    pub(crate) fn awaits_proof(&self, event: &EventKey) -> bool {
        self.sessions.get(event).is_some_and(|session| session.proof_round != self.reverification.round)
    }

    pub(crate) fn amount_of(&self, event: &EventKey) -> Sompi {
        self.sessions.get(event).map_or(Sompi::ZERO, |session| session.event.payment.amount)
    }

    /// The denial of a disputed event, which may have been paid or voided in a gap.
    pub(crate) fn doubt(&self, event: &EventKey) -> Option<Denial> {
        let by: &TransactionId = self.disputed.get(event)?;
        Some(Denial::new(DenialCode::Disputed, "history", by, "an event that nobody says has ended"))
    }

    pub(crate) fn announce_later(&mut self, event: EventKey, by: Millis) {
        self.announce_by.get_or_insert(by);
        self.unannounced.push(event);
    }

    pub(crate) fn take_unannounced(&mut self, now: Millis) -> Vec<EventKey> {
        if self.announce_by.take().is_some() {
            self.announced_at = now;
        }
        std::mem::take(&mut self.unannounced)
    }

    pub(crate) fn payments(&self, events: &[EventKey]) -> Vec<Payment> {
        let sessions = events.iter().filter_map(|event| self.sessions.get(event));
        sessions.map(|session| session.event.payment.clone()).collect()
    }
}
