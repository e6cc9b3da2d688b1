//! Closes events that expired or were cancelled or denied, if no approval for them can lead to a payment any more.
//!
//! A request first waits for its void (`void/lapsed.rs`).
//!
//! Their sessions would take memory without end, so a short note in the store replaces them. The note has what is
//! needed to judge the event again if its evidence comes again. It is not a tombstone: other members may have approved
//! the event without this signer's knowledge. Once one of them shows such an approval, the event is opened again.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::MemberIndex;
use igra_tx::{EventKey, PayloadHash, ProposalId};

use crate::{
    Coordinator, Denial, DenialCode, Family, Ignored, Millis, Note, Row, SessionState, Step, UnixSeconds,
    Verdict, VerifiedEvent,
    rules::Rules,
    void::{Cancelled, Objection},
};

// Maximum number of closed events for each peer whose evidence may come again, because the peer showed an approval.
const MAX_AWAITED: usize = 1_000;
// Maximum number of events that were opened again without a valid proof, because a peer showed an approval. Each peer
// has an equal share.
const MAX_REOPENED: usize = 1_000;
// How long an event stays open after its deadline, for messages that are still on their way. Stored notes contain
// it (`Closed::deadline`), so a change needs a new version of the records.
const LINGER: UnixSeconds = UnixSeconds(60);
// An event also stays open this long in this process, so that a short jump of the clock closes nothing.
pub(crate) const AT_LEAST_OPEN: Millis = Millis(60_000);
// How long a request stays open after its deadline if no void comes about, for example because members are down.
const AWAITS_VOID: UnixSeconds = UnixSeconds(7 * 86_400);
// A request also gets this long for its void after a start, and after it was opened again.
const AWAITS_LATE_VOID: Millis = Millis(3_600_000);
// How long a denied event without a deadline stays open.
const DENIED_KEPT: UnixSeconds = UnixSeconds(24 * 3_600);

/// The note of a closed event.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Closed {
    pub payload: PayloadHash,
    /// When it was first seen: its deadline may count from then.
    pub seen: UnixSeconds,
    /// From this time on, new evidence does not open it again.
    pub since: UnixSeconds,
    pub denial: Denial,
    pub objection: Objection,
    /// The event itself, if its verifier refuses the proof now. New evidence could then not open the event again, not
    /// even for a void. An event that may be paid already is kept too, so that it is found by its id.
    pub event: Option<VerifiedEvent>,
}

/// Closed events for which peers show approvals. Each peer has its own limit.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reopened {
    /// Events whose evidence may come again. The oldest one of each peer is forgotten first.
    awaited: BTreeMap<MemberIndex, VecDeque<EventKey>>,
    /// Events that were opened at once and are still open.
    open: BTreeMap<MemberIndex, BTreeSet<EventKey>>,
}

impl Reopened {
    fn contains(&self, event: &EventKey) -> bool {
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

    fn opened_by(&self, from: MemberIndex) -> usize {
        self.open.get(&from).map_or(0, BTreeSet::len)
    }

    pub(crate) fn remove(&mut self, event: &EventKey) {
        self.awaited.values_mut().for_each(|events| events.retain(|other| other != event));
        for events in self.open.values_mut() {
            events.remove(event);
        }
    }
}

impl<R: Rules> Coordinator<R> {
    /// Closes an event if that is due. Returns whether it did.
    pub(crate) fn close_due(&mut self, event: &EventKey, step: &mut Step) -> bool {
        let Some(note) = self.to_close(event) else { return false };
        self.waits_no_more(*event);
        self.reopened.remove(event);
        let session = self.sessions.remove(event).expect("what is to be closed has a session");
        for id in session.proposals {
            // The next start need not read the approval of a dead proposal.
            let tracked = self.proposals.get(&id);
            if let Some(own) = tracked.and_then(|tracked| tracked.own.as_ref()) {
                step.writes.push(Row::no_live_approval(own.promise));
            }
            if tracked.is_some_and(|tracked| tracked.certified) {
                step.writes.push(Row::forget_certificate(&id));
            }
            self.drop_proposal(id);
        }
        step.writes.push(Row::forget_event(event));
        if note.objection != Objection::default() {
            step.writes.push(Row::forget_objection(event));
        }
        self.write(Row::closed(event, &note), step);
        step.note(Note::Closed { event: *event, denial: note.denial });
        true
    }

    /// The note of an event that can be closed now.
    fn to_close(&self, event: &EventKey) -> Option<Closed> {
        let session = self.sessions.get(event)?;
        let deadline = self.deadline_of(&session.event, session.dates());
        let (denial, may_be_paid) = match session.verdict.as_ref()? {
            Verdict::Deny { denial } => (denial.clone(), false),
            Verdict::Hold { denial, .. } if denial.code == DenialCode::HistoryMissing => {
                (Denial::deadline_passed(self.now.utc, deadline?), true)
            }
            Verdict::Allow | Verdict::Hold { .. } => return None,
        };
        let since = match deadline {
            Some(deadline) => deadline.0.saturating_add(LINGER.0),
            None => session.seen.0.saturating_add(DENIED_KEPT.0),
        };
        let is_due = |after_deadline: UnixSeconds, open: Millis| {
            self.now.utc.0 >= since.saturating_add(after_deadline.0)
                && self.now.monotonic.0 >= session.since.0.saturating_add(open.0)
        };
        if !is_due(UnixSeconds(0), AT_LEAST_OPEN) || self.may_still_end(event) {
            return None;
        }
        let repeat = self.repeat_of_other_source(&session.event);
        if repeat.is_none() && self.may_lapse(session) && !is_due(AWAITS_VOID, AWAITS_LATE_VOID) {
            return None;
        }
        let denial = repeat.unwrap_or(denial);
        let (payload, seen) = (session.event.payment.payload, session.seen);
        let objection = session.objection.clone();
        let event = (may_be_paid || objection.unproven.is_some()).then(|| session.event.clone());
        Some(Closed { payload, seen, since: UnixSeconds(since), denial, objection, event })
    }

    /// Whether a payment or void of the event may still become final: a member promised something for it that is not
    /// dead, or an accepted transaction names it.
    pub(crate) fn may_still_end(&self, event: &EventKey) -> bool {
        let session = self.sessions.get(event);
        let listed = session.map(|session| &session.proposals).into_iter().flatten().copied();
        let promised = |id: ProposalId| {
            self.signing.contains_key(&id)
                || self.proposals.get(&id).is_some_and(|tracked| {
                    tracked.has_approvals()
                        || tracked.is_live() && (!tracked.partials.is_empty() || tracked.assembled.is_some())
                })
        };
        let named = self.proposals.naming(event).map(|(id, _)| id);
        listed.chain(named).any(promised) || self.chain.link(event).is_some()
    }

    /// The note of an event, if it is closed.
    pub(crate) fn closed(&self, event: &EventKey) -> Option<Closed> {
        self.archive.get(Family::Ring, event.as_bytes())
    }

    /// The note of a closed event as people see it. An event that may be paid already does not count as expired.
    pub(crate) fn closed_as_shown(&self, event: &EventKey) -> Option<Closed> {
        let note = self.closed(event)?;
        let kept = note.event.as_ref().filter(|_| note.objection.cancelled.is_none());
        let denial = kept.and_then(|kept| self.history_hold_after_deadline(kept)).unwrap_or(note.denial);
        Some(Closed { denial, ..note })
    }

    /// Whether new evidence of an event can be ignored: it is closed, and no peer shows an approval of it.
    pub(crate) fn stays_closed(&self, event: &EventKey) -> bool {
        !self.reopened.contains(event) && self.closed(event).is_some_and(|note| self.now.utc >= note.since)
    }

    /// A member shows an approval of a closed event, so its evidence may come again. If the verifier would refuse that
    /// evidence, the event is opened at once. Returns whether it was opened.
    pub(crate) fn reopen(&mut self, event: &EventKey, from: MemberIndex, step: &mut Step) -> bool {
        let Some(note) = self.closed(event) else { return false };
        let Some(kept) = note.event.clone() else {
            self.reopened.await_evidence(*event, from);
            return false;
        };
        let share = MAX_REOPENED / usize::from(self.group.threshold().members());
        let has_room = self.reopened.opened_by(from) < share;
        if has_room {
            self.open_session(kept, Some(from), Some(note), step);
            self.reopened.open.entry(from).or_default().insert(*event);
        }
        has_room
    }

    /// Deletes the note, because the event has ended.
    pub(crate) fn forget_note(&mut self, event: &EventKey, step: &mut Step) {
        self.reopened.remove(event);
        if self.archive.has(Family::Ring, event.as_bytes()) {
            self.write(Row::forget_closed(event), step);
        }
    }

    /// Cancels an event, also one that this signer does not have. A denied event is not kept, but its evidence stays valid,
    /// and a later policy may allow it.
    pub(crate) fn on_forbid(&mut self, event: EventKey, by: String, step: &mut Step) -> Result<(), Ignored> {
        let cancelled = self.on_cancel(event, by.clone(), step);
        if cancelled != Err(Ignored::UnknownEvent) {
            return cancelled;
        }
        let note = self.closed_now(
            UNKNOWN_PAYLOAD,
            self.now.utc,
            Some(Cancelled { by: by.clone(), utc: self.now.utc }),
        );
        self.write(Row { promise: true, ..Row::closed(&event, &note) }, step);
        step.note(Note::Cancelled { event, by });
        Ok(())
    }

    /// Cancels a closed event. If it is opened again, it is cancelled.
    pub(crate) fn cancel_closed(
        &mut self,
        event: EventKey,
        by: String,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let mut note = self.closed(&event).ok_or(Ignored::UnknownEvent)?;
        if note.objection.cancelled.is_some() {
            return Err(Ignored::Duplicate);
        }
        note.objection.cancelled = Some(Cancelled { by: by.clone(), utc: self.now.utc });
        // The administrator gets a confirmation, so this row must be durable.
        self.write(Row { promise: true, ..Row::closed(&event, &note) }, step);
        step.note(Note::Cancelled { event, by });
        Ok(())
    }
}

/// Stands for the payload of an event that was forbidden before it came, or that only the chain showed.
pub(crate) const UNKNOWN_PAYLOAD: PayloadHash = PayloadHash::from_bytes([0; 32]);

impl Closed {
    pub(crate) fn known_payload(&self) -> Option<PayloadHash> {
        Some(self.payload).filter(|payload| *payload != UNKNOWN_PAYLOAD)
    }

    /// The deadline that the event had when it was closed.
    pub(crate) fn deadline(&self) -> UnixSeconds {
        UnixSeconds(self.since.0.saturating_sub(LINGER.0))
    }

    pub(crate) fn state(&self) -> SessionState {
        match self.denial.code {
            DenialCode::HistoryMissing => SessionState::Held,
            DenialCode::DeadlinePassed => SessionState::Expired,
            DenialCode::SourceUnknown
            | DenialCode::AmountZero
            | DenialCode::AmountUnpayable
            | DenialCode::AmountBelowMin
            | DenialCode::AmountAboveMax
            | DenialCode::DestinationNotAllowed
            | DenialCode::DestinationDenied
            | DenialCode::VolumeExceeded
            | DenialCode::Cancelled
            | DenialCode::Unproven
            | DenialCode::IdOfOtherSource
            | DenialCode::Disputed => SessionState::Denied,
        }
    }
}
