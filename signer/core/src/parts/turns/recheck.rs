//! Chooses the waiting events to recheck: the events that a change concerns, and from time to time all of them.
//!
//! One input rechecks a limited number of events, however many wait. Later inputs recheck the rest, and the coordinator
//! asks for ticks until none is left. If a pass over all events is requested while one is running, a second pass
//! follows. So every event is rechecked after the last change that may concern it.
//!
//! Blocks come ten times a second, and seldom change anything for a waiting event. So several blocks share one pass if more
//! than a few events wait. Otherwise a long queue would take the time that is needed to shorten it.
//!
//! Such a *routine* pass rechecks only a sample of the held events, and those whose hold ends by the clock. Other holds
//! end for many events at once, so the end of one starts a pass over all.

use super::ranking::Ranking;
use crate::prelude::*;

/// The most events that one recheck covers: as many as one transaction can pay.
pub(crate) const SLICE: usize = igra_tx::MAX_PAYMENTS;
/// With at most so many waiting events, each input rechecks all of them.
pub(crate) const FEW: usize = 8;
/// The most events that one tick rechecks for a full pass, if more than `FEW` wait.
const PASS_SLICE: usize = 16;

/// The number of routine passes that cover all held events, in about 40 seconds.
const PASSES_PER_CYCLE: usize = 128;
/// The end of a hold that does not end by the clock.
pub(super) const OPEN_ENDED: UnixSeconds = UnixSeconds(u64::MAX);

/// The longest pause between two passes that new blocks trigger.
const LONGEST_PAUSE: Millis = Millis(300);

#[derive(Clone, Debug)]
pub(crate) struct ToRecheck {
    events: BTreeSet<EventKey>,
    /// The next event of the pass over all waiting events, if one is running.
    pass: Option<(EventKey, Scope)>,
    again: Option<Scope>,
    /// The fresh events that are held, by the time at which their hold ends.
    held: Ranking<UnixSeconds>,
    /// The first of the held events that the next routine pass samples.
    next_sample: EventKey,
    /// A block has arrived since the last pass that blocks triggered. The next such pass waits for `paused_until`.
    has_new_block: bool,
    paused_until: Millis,
    /// Events whose batch this pass has checked already. One check for each event would cost 64 times as much.
    checked: BTreeSet<EventKey>,
}

/// The events that a pass covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Scope {
    WithoutHeld,
    All,
}

impl Default for ToRecheck {
    /// After a start, all waiting events must be rechecked.
    fn default() -> Self {
        Self {
            events: BTreeSet::new(),
            pass: Some((FIRST_EVENT, Scope::All)),
            again: None,
            held: Ranking::default(),
            next_sample: FIRST_EVENT,
            has_new_block: false,
            paused_until: Millis::default(),
            checked: BTreeSet::new(),
        }
    }
}

impl ToRecheck {
    pub(crate) fn is_idle(&self) -> bool {
        self.events.is_empty() && self.pass.is_none()
    }

    pub(crate) fn names_events(&self) -> bool {
        !self.events.is_empty()
    }

    pub(crate) fn all(&mut self) {
        self.request(Scope::All);
    }

    /// Requests a pass for the changes that time and blocks bring.
    pub(super) fn routine(&mut self, now: UnixSeconds) {
        if self.held.len() <= PASS_SLICE {
            return self.all();
        }
        let size = PASS_SLICE.max(self.held.len() / PASSES_PER_CYCLE);
        let mut sample = Vec::from_iter(self.held.keys_from(self.next_sample).take(size + 1));
        self.next_sample = sample.get(size).copied().unwrap_or(FIRST_EVENT);
        sample.extend(self.held.at_most(now));
        sample.into_iter().for_each(|event| self.one(event));
        self.request(Scope::WithoutHeld);
    }

    fn request(&mut self, scope: Scope) {
        match self.pass {
            Some(_) => self.again = self.again.max(Some(scope)),
            None => self.pass = Some((FIRST_EVENT, scope)),
        }
    }

    /// `until` is [`OPEN_ENDED`] if the hold has no known end, and `None` if the event is not held.
    pub(super) fn set_held(&mut self, event: EventKey, until: Option<UnixSeconds>) {
        let has_ended = until.is_none() && self.held.get(&event) == Some(OPEN_ENDED);
        if has_ended && self.held.len() > PASS_SLICE {
            self.all();
        }
        self.held.set(event, until);
    }

    pub(super) fn forget(&mut self, event: EventKey) {
        self.held.set(event, None);
    }

    pub(super) fn note_block(&mut self) {
        self.has_new_block = true;
    }

    /// When the pass for the latest blocks is due.
    pub(crate) fn deadline(&self) -> Option<Millis> {
        self.has_new_block.then_some(self.paused_until)
    }

    /// Requests the pass for new blocks if it is due. The pause is much shorter than a view, whose timeout runs while
    /// an event seems payable.
    pub(super) fn follow_blocks(&mut self, waiting: usize, setup: &Setup<impl Rules>) {
        if self.deadline().is_some_and(|due| waiting <= FEW || due <= setup.now.monotonic) {
            let pause = LONGEST_PAUSE.min(Millis(setup.timing.view_timeout.0 / 3));
            (self.has_new_block, self.paused_until) = (false, setup.after(pause));
            self.routine(setup.now.utc);
        }
    }

    /// Removes and returns the next events to recheck. The full pass advances only if `goes_on`.
    pub(crate) fn take(&mut self, waiting: &BTreeSet<EventKey>, goes_on: bool) -> BTreeSet<EventKey> {
        let mut slice = BTreeSet::from_iter(std::iter::from_fn(|| self.events.pop_first()).take(SLICE));
        let Some((from, scope)) = self.pass.filter(|_| goes_on) else { return slice };
        if from == FIRST_EVENT {
            self.checked.clear();
        }
        let most = if waiting.len() > FEW { slice.len() + PASS_SLICE } else { SLICE };
        let mut skipped = self.held.keys_from(from).take_while(|_| scope == Scope::WithoutHeld).peekable();
        let mut rest = waiting.range(from..).filter(|event| {
            while skipped.next_if(|held| held < *event).is_some() {}
            skipped.peek() != Some(*event)
        });
        while slice.len() < most
            && let Some(event) = rest.next()
        {
            slice.insert(*event);
        }
        let next = rest.next().map(|event| (*event, scope));
        self.pass = next.or_else(|| Some((FIRST_EVENT, self.again.take()?)));
        slice
    }

    pub(crate) fn is_checked(&self, event: &EventKey) -> bool {
        self.checked.contains(event)
    }

    pub(super) fn note_checked(&mut self, batch: &[EventKey]) {
        self.checked.extend(batch.iter().filter(|event| !self.events.contains(event)));
    }

    pub(super) fn one(&mut self, event: EventKey) {
        self.checked.remove(&event);
        self.events.insert(event);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(numbers: std::ops::Range<u32>) -> BTreeSet<EventKey> {
        let key = |number: u32| {
            let mut bytes = [0; 32];
            bytes[..4].copy_from_slice(&number.to_be_bytes());
            EventKey::from_bytes(bytes)
        };
        numbers.map(key).collect()
    }

    #[test]
    fn a_pass_covers_every_event_once_in_slices() {
        let (waiting, mut to_recheck) = (keys(0..1_000), ToRecheck::default());
        let mut seen = Vec::new();
        while !to_recheck.is_idle() {
            let slice = to_recheck.take(&waiting, true);
            assert!(slice.len() <= SLICE);
            seen.extend(slice);
        }
        assert_eq!((seen.len(), seen.into_iter().collect::<BTreeSet<_>>()), (1_000, waiting));
    }

    #[test]
    fn a_full_recheck_requested_during_a_pass_covers_every_event_again() {
        let (waiting, mut to_recheck) = (keys(0..1_000), ToRecheck::default());
        for _ in 0..5 {
            to_recheck.take(&waiting, true);
        }
        to_recheck.all();
        let mut seen = BTreeSet::new();
        while !to_recheck.is_idle() {
            seen.extend(to_recheck.take(&waiting, true));
        }
        assert_eq!(seen, waiting);
    }

    #[test]
    fn routine_passes_sample_the_held_events_and_cover_those_that_are_due_or_not_held() {
        let (waiting, mut to_recheck) = (keys(0..1_000), ToRecheck::default());
        let pass = |to_recheck: &mut ToRecheck| {
            let next = || (!to_recheck.is_idle()).then(|| to_recheck.take(&waiting, true));
            BTreeSet::from_iter(std::iter::from_fn(next).flatten())
        };
        pass(&mut to_recheck);
        keys(0..900).into_iter().for_each(|event| to_recheck.set_held(event, Some(OPEN_ENDED)));
        keys(500..510).into_iter().for_each(|event| to_recheck.set_held(event, Some(UnixSeconds(7))));

        to_recheck.routine(UnixSeconds(6));
        assert_eq!(pass(&mut to_recheck), &keys(0..17) | &keys(900..1_000));
        to_recheck.routine(UnixSeconds(7));
        assert_eq!(pass(&mut to_recheck), &(&keys(16..33) | &keys(500..510)) | &keys(900..1_000));

        to_recheck.set_held(*keys(500..501).first().unwrap(), None);
        assert!(to_recheck.is_idle());
        to_recheck.set_held(*waiting.first().unwrap(), None);
        assert_eq!(pass(&mut to_recheck), waiting);
    }

    #[test]
    fn the_recheck_of_a_single_event_does_not_wait_for_the_pass() {
        let (waiting, mut to_recheck) = (keys(0..1_000), ToRecheck::default());
        let last = *waiting.last().unwrap();
        to_recheck.events.insert(last);
        assert!(to_recheck.take(&waiting, true).contains(&last));
    }
}
