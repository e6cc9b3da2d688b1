//! Makes the proposals for waiting events when it is this signer's turn.

use std::collections::BTreeSet;

use igra_tx::{DraftError, EventKey, Proposal, Purpose};

use crate::{
    Coordinator, Millis, Note, Step, To,
    explain::with_remedy,
    messages::{Message, Propose},
    recheck::SLICE,
    rules::Rules,
};

// If payments under way hold the group's coins, a draft for fresh events fails. It is tried again after this time, and
// not with each new event.
const COINS_AGAIN: Millis = Millis(100);

impl<R: Rules> Coordinator<R> {
    /// The fresh events that have waited longest, of those that have no proposal in this view yet.
    pub(crate) fn batch_candidates(&mut self) -> Vec<EventKey> {
        // Exits that wait for a full batch must not hide a full batch of other events.
        let most = SLICE * (1 + self.policy.exits.len());
        let oldest: Vec<EventKey> = self.unproposed.in_order().take(most).collect();
        let (open, proposed): (Vec<EventKey>, Vec<EventKey>) = oldest.into_iter().partition(|event| {
            self.waiting.contains(event)
                && self.proposed_now(event).is_none()
                && self.is_fresh(event)
                && !self.awaits_proof(event)
                && !self.needs_void(event)
        });
        proposed.into_iter().for_each(|event| self.unproposed.set(event, None));
        open
    }

    /// Offers proposals for these events: one for each event that has approvals, and batches for the fresh ones.
    pub(crate) fn propose_all(&mut self, open: Vec<EventKey>, step: &mut Step) {
        let (fresh, bound): (Vec<EventKey>, Vec<EventKey>) =
            open.into_iter().partition(|event| self.is_fresh(event));
        for event in bound {
            // The exit that was mined for an earlier event may pay this one too.
            if self.exit_prefix(&event).is_some() && self.proposed_now(&event).is_some() {
                continue;
            }
            let chosen = self.choose(&event).map(|draft| self.mined(draft));
            // If the other transaction takes the coin, each member that approved this one is bound until that is final.
            if chosen.as_ref().is_ok_and(|proposal| self.refuse_reserved(proposal).is_err()) {
                continue;
            }
            self.propose_or_say_why(&[event], chosen, step);
        }
        let batches = self.batches(fresh);
        if self.lacks_coins_until.is_some_and(|until| until > self.now.monotonic) {
            return;
        }
        self.lacks_coins_until = None;
        let to_sweep = self.coins_left_to_sweep(&batches);
        // The coins only get fewer here. So if they do not cover one payment, no draft is needed for one as large.
        let mut lack: Option<DraftError> = None;
        for mut batch in batches {
            let yields = !to_sweep.is_empty() && self.exit_prefix_of_all(&batch).is_some();
            loop {
                batch.retain(|event| {
                    let error = lack.as_ref().and_then(|lack| lack.also_for(self.amount_of(event)));
                    error.inspect(|error| self.cannot_draft(event, error, step)).is_none()
                });
                if batch.is_empty() {
                    break;
                }
                let mut avoid = self.coins_of_others(&BTreeSet::new());
                if yields {
                    avoid.extend(&to_sweep);
                }
                let (tried, drafted) = self.draft_beside_merge(&batch, &avoid);
                match &drafted {
                    Ok(proposal) => self.wait_behind(proposal.id()),
                    Err(error) => {
                        self.lacks_coins_until =
                            Some(Millis(self.now.monotonic.0.saturating_add(COINS_AGAIN.0)));
                        if !yields && error.lack().is_some() {
                            lack = Some(error.clone());
                        }
                    }
                }
                let waits_for_sweep = yields && drafted.is_err();
                self.propose_or_say_why(&tried, drafted, step);
                if waits_for_sweep {
                    break;
                }
                batch.retain(|event| !tried.contains(event));
            }
        }
    }

    /// Offers one void for requests that have lapsed without an approval.
    pub(crate) fn propose_void(&mut self, step: &mut Step) {
        let is_due = |event: &EventKey| {
            self.is_fresh(event) && self.needs_void(event) && self.proposed_now(event).is_none()
        };
        let events =
            self.next_void(&self.waiting.iter().copied().filter(is_due).take(4 * SLICE).collect::<Vec<_>>());
        let drafted = self.draft(Purpose::Void(&events), &self.coins_of_others(&BTreeSet::new()), &[]);
        self.propose_or_say_why(&events, drafted, step);
    }

    /// When this signer next has to look at its batches. None if it is not its turn to propose.
    pub(crate) fn batch_deadline(&self) -> Option<Millis> {
        let deadlines = [self.ripening, self.next_batch_at(), self.lacks_coins_until];
        deadlines.into_iter().flatten().min().filter(|_| self.views.proposer(&self.group) == self.me)
    }

    pub(crate) fn batch_is_due(&self) -> bool {
        self.batch_deadline().is_some_and(|ripe| ripe <= self.now.monotonic)
    }

    /// Offers the proposal for these events, or remembers why there is none.
    fn propose_or_say_why(
        &mut self,
        events: &[EventKey],
        chosen: Result<Proposal, DraftError>,
        step: &mut Step,
    ) {
        match chosen {
            Ok(proposal) => self.propose(proposal, step),
            Err(error) => {
                for event in events {
                    self.cannot_draft(event, &error, step);
                }
            }
        }
    }

    /// Offers a proposal, unless one of its events already has another one in this view. Members ignore a second one.
    fn propose(&mut self, proposal: Proposal, step: &mut Step) {
        let (view, id) = (self.views.view, proposal.id());
        let proposed = |event| self.sessions.get(event).and_then(|session| session.proposed_in(view));
        if proposal.events.iter().filter_map(proposed).any(|other| other != id) {
            return;
        }
        let encoded = borsh::to_vec(&proposal).expect("a vector takes all bytes");
        let (kind, events) = (proposal.kind, proposal.events.clone());
        let tracked = self.proposals.entry(id);
        tracked.view = Some(view);
        if tracked.body.is_none() {
            self.adopt(id, proposal, step);
        }
        for event in &events {
            if let Some(session) = self.sessions.get_mut(event) {
                (session.proposed, session.blocked) = (Some((view, id)), None);
            }
        }
        step.note(Note::Proposed { kind, events, proposal: id, view });
        self.send(To::All, &Message::Propose(Propose { view, proposal: encoded }), step);
        if self.proposals.get(&id).is_some_and(|tracked| tracked.own.is_some()) {
            self.send_approval(To::All, id, step);
            self.send_partial(To::All, id, step);
        }
        self.answer(id, view, step);
    }

    fn cannot_draft(&mut self, event: &EventKey, error: &DraftError, step: &mut Step) {
        self.cannot_pay(event, with_remedy(error));
        let Some(session) = self.sessions.get_mut(event) else { return };
        // The amounts in the text change with each attempt, so each kind of error is reported only once.
        if session.told_faults.insert(error.code()) {
            step.note(Note::DraftFailed { event: *event, reason: error.to_string() });
        }
    }

    /// Remembers why an event is not paid yet, for people who ask.
    pub(crate) fn cannot_pay(&mut self, event: &EventKey, why: impl ToString) {
        if let Some(session) = self.sessions.get_mut(event) {
            session.blocked = Some(why.to_string());
        }
    }
}
