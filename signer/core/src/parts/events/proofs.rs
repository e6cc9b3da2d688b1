//! Keeps track of asking the verifier again about waiting events.

use crate::prelude::*;

// Events that the verifier is asked about at one time.
pub(crate) const MAX_ASKED: usize = 32;
// How long to wait for an answer. After that, the verifier is asked about other events first, and then about this one
// again.
pub(crate) const PATIENCE: Millis = Millis(30_000);

/// The progress of asking the verifier again.
#[readonly::make]
#[derive(Clone, Debug, Default)]
pub(crate) struct Proofs {
    /// The number of the present round. Each session knows the round in which its evidence was judged last.
    pub round: u64,
    /// Questions without an answer, by the hash of the evidence.
    asked: BTreeMap<[u8; 32], (EventKey, Millis)>,
    /// The next event to ask about.
    next: Option<EventKey>,
    /// The first event that was passed over. Asking starts again from there.
    missed: Option<EventKey>,
    /// When the policy changed last in this process.
    changed: Option<Millis>,
}

impl Proofs {
    /// Starts a new round for all waiting events, because other clients may be allowed to ask for payments now.
    pub(crate) fn begin_again(&mut self) {
        *self = Self { round: self.round + 1, next: Some(FIRST_EVENT), ..Self::default() };
    }

    pub(crate) fn policy_changed(&mut self, now: Millis) {
        self.begin_again();
        self.changed = Some(now);
    }

    /// Removes the open question about this evidence, and returns its event.
    pub(crate) fn take_answer(&mut self, evidence: &[u8; 32]) -> Option<EventKey> {
        self.asked.remove(evidence).map(|(event, _)| event)
    }

    pub(crate) fn miss(&mut self, event: EventKey) {
        self.missed = Some(self.missed.map_or(event, |first| first.min(event)));
    }

    /// Asks about the next events for which there is room. `due` are those that need an answer, from a key on.
    pub(super) fn ask_next<'a, I: Iterator<Item = &'a VerifiedEvent>>(
        &mut self,
        due: impl Fn(EventKey) -> I,
        setup: &Setup<impl Rules>,
        out: &mut Out,
    ) {
        self.give_up(setup.now.monotonic);
        let Some(from) = self.next.or_else(|| self.missed.take()) else { return };
        let asked: Vec<EventKey> = self.asked.values().map(|(event, _)| *event).collect();
        let mut open = due(from).filter(|event| !asked.contains(&event.payment.event));
        open.by_ref()
            .take(MAX_ASKED.saturating_sub(asked.len()))
            .for_each(|event| self.ask(event, setup, out));
        self.next = open.next().map(|event| event.payment.event).or_else(|| self.missed.take());
    }

    /// Gives up on late answers. The verifier is asked about these events again after the others.
    fn give_up(&mut self, now: Millis) {
        let late = Vec::from_iter(self.asked.extract_if(.., |_, (_, since)| since.plus(PATIENCE) <= now));
        late.into_iter().for_each(|(_, (event, _))| self.miss(event));
    }

    pub(super) fn ask(&mut self, event: &VerifiedEvent, setup: &Setup<impl Rules>, out: &mut Out) {
        self.asked.insert(evidence_hash(&event.evidence), (event.payment.event, setup.now.monotonic));
        out.verify(setup.me, event.evidence.clone());
    }

    pub(super) fn is_policy_new(&self, now: Millis) -> bool {
        self.changed.is_some_and(|changed| now < changed.plus(PATIENCE))
    }

    /// When to go on asking if no answer comes.
    pub(crate) fn deadline(&self, now: Millis) -> Option<Millis> {
        self.asked.values().map(|(_, since)| since.plus(PATIENCE)).min().or(self.next.map(|_| now))
    }
}
