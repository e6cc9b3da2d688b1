//! Tracks whose turn it is to propose, and which events must be rechecked or proposed. An event is *fresh* while this
//! signer knows no approved proposal for it that may still become final.

pub(crate) mod peak;
pub(crate) mod ranking;
pub(crate) mod recheck;
pub(crate) mod views;

use self::{
    peak::Peak,
    ranking::{Ranking, Times},
    recheck::{FEW, OPEN_ENDED, SLICE, ToRecheck},
    views::Views,
};
use crate::prelude::*;

// When pending payments reserve all UTXOs, a draft for fresh events is retried after this time, not with each event.
const COINS_AGAIN: Millis = Millis(100);
/// The most batches that wait for signatures at a time. With more, the other members fall behind the proposer.
pub(crate) const WINDOW: usize = 4;

#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingPayment {
    pub proposal: ProposalId,
    /// Fresh events wait behind this payment at most until this time.
    pub until: Millis,
    /// A batch that is not full waits at least until this time, to save UTXOs.
    pub paced_until: Millis,
}

/// The views (the members' turns as proposer), and the events for which this signer wants a proposal.
#[readonly::make]
#[derive(Default)]
pub(crate) struct Turns {
    pub views: Views,
    pub peak: Peak,
    /// The allowed events that, at their last check, were waiting for the group's own change to become spendable.
    #[readonly]
    pub awaiting_change: Times,
    #[readonly]
    pub to_recheck: ToRecheck,
    /// The fresh events that are in no proposal of this view, by the time at which they stop waiting to be batched.
    #[readonly]
    pub unproposed: Times,
    /// The next time in `unproposed`.
    #[readonly]
    pub next_unproposed_at: Option<Millis>,
    /// Set if a draft for fresh events failed. It is retried at this time, or as soon as the wallet's UTXOs change.
    #[readonly]
    pub lacks_coins_until: Option<Millis>,
    /// The pending payment behind which fresh events wait.
    #[readonly]
    pub under_way: Option<PendingPayment>,
    /// The payments that this signer has proposed within the last half of a view timeout.
    #[readonly]
    pub latest: Vec<PendingPayment>,
    /// The events that at their last check needed a consolidation of UTXOs, or its result, by amount.
    #[readonly]
    pub needs_consolidation: Ranking<Sompi>,
    /// When the last draft of a consolidation failed, and the cause with its remedy if the failure is not temporary.
    #[readonly]
    pub failed_consolidation: Option<(Millis, Option<String>)>,
    /// If set, sweeps, moves and optional consolidations wait, because each uses memory until it is final.
    #[readonly]
    pub is_memory_short: bool,
    /// One event of each proposal that this signer has refused since the last block.
    refused: BTreeSet<EventKey>,
    /// Waiting events for which this signer could approve or propose a transaction now, by the start of their wait.
    wanted: Times,
    /// Since when this signer wants a proposal that names no event.
    internal_since: Option<Millis>,
}

impl Turns {
    /// Schedules a recheck of all waiting events, after a change that may concern any of them.
    pub(crate) fn recheck_all(&mut self) {
        self.to_recheck.all();
    }

    /// Schedules a recheck of all waiting events soon, because the node has reported new blocks or UTXOs. Refused
    /// proposals are rechecked at once, because this member's node may only have been a block behind the proposer's.
    pub(crate) fn note_block(&mut self) {
        self.to_recheck.note_block();
        std::mem::take(&mut self.refused).into_iter().for_each(|event| self.to_recheck.one(event));
    }

    pub(crate) fn follow_blocks(&mut self, waiting: usize, setup: &Setup<impl Rules>) {
        self.to_recheck.follow_blocks(waiting, setup);
    }

    /// Schedules a recheck for the holds that may have ended, and the deadlines that may have passed, without any input.
    pub(crate) fn follow_time(&mut self, now: UnixSeconds) {
        self.to_recheck.routine(now);
    }

    /// Notes the verdict on a fresh event that wants no proposal, or `None` for any other event.
    pub(crate) fn note_verdict(&mut self, event: EventKey, verdict: Option<&Verdict>) {
        let until = match verdict {
            Some(Verdict::Hold { until, .. }) => Some(until.unwrap_or(OPEN_ENDED)),
            Some(Verdict::Allow | Verdict::Deny { .. }) | None => None,
        };
        self.to_recheck.set_held(event, until);
    }

    pub(crate) fn note_refused(&mut self, events: &[EventKey]) {
        self.refused.extend(events.first());
    }

    /// Schedules a recheck of one event. If few events wait, all are rechecked, because they may compete for its UTXOs.
    pub(crate) fn recheck(&mut self, event: EventKey, waiting: usize) {
        if waiting > FEW { self.to_recheck.one(event) } else { self.recheck_all() }
    }

    /// The events to recheck now. Events that no longer wait are dropped.
    pub(crate) fn next_slice(&mut self, waiting: &BTreeSet<EventKey>, goes_on: bool) -> Vec<EventKey> {
        let slice = self.to_recheck.take(waiting, goes_on);
        slice.difference(waiting).for_each(|event| self.forget(*event));
        slice.into_iter().filter(|event| waiting.contains(event)).collect()
    }

    /// Marks a batch as checked, so that the rest of the pass does not respond or draft again for its events.
    pub(crate) fn note_checked(&mut self, batch: &[EventKey]) {
        self.to_recheck.note_checked(batch);
    }

    /// Forgets an event that was accepted, ended or closed.
    pub(crate) fn forget(&mut self, event: EventKey) {
        self.refused.remove(&event);
        self.to_recheck.forget(event);
        self.set_needs_consolidation(event, None);
        self.set_awaits_change(event, None);
        self.set_wanted(event, None);
        self.set_unproposed(event, None);
    }

    pub(crate) fn set_wanted(&mut self, event: EventKey, since: Option<Millis>) {
        self.wanted.set(event, since);
    }

    pub(crate) fn set_unproposed(&mut self, event: EventKey, ready_at: Option<Millis>) {
        self.unproposed.set(event, ready_at);
    }

    pub(crate) fn set_needs_consolidation(&mut self, event: EventKey, amount: Option<Sompi>) {
        self.needs_consolidation.set(event, amount);
    }

    pub(crate) fn set_awaits_change(&mut self, event: EventKey, since: Option<Millis>) {
        self.awaiting_change.set(event, since);
    }

    /// Rechecks the events that have waited longest for change ahead of the full pass, which runs in key order. So the
    /// first UTXO that becomes spendable pays a full batch of the oldest events.
    pub(crate) fn recheck_awaiting_change(&mut self) {
        self.awaiting_change.in_order().take(SLICE).for_each(|event| self.to_recheck.one(event));
    }

    /// How many events wait only for a transaction, or for the group's own change.
    pub(crate) fn payable(&self) -> usize {
        self.wanted.len() + self.awaiting_change.len()
    }

    pub(crate) fn set_failed_consolidation(&mut self, failed: Option<(Millis, Option<String>)>) {
        self.failed_consolidation = failed;
    }

    pub(crate) fn note_memory(&mut self, is_short: bool) {
        self.is_memory_short = is_short;
        self.recheck_all();
    }

    /// Starts or stops the view's timeout, after a recheck of the events.
    pub(crate) fn end_review(&mut self, wants_internal: bool, now: Millis) {
        self.internal_since = wants_internal.then(|| self.internal_since.unwrap_or(now));
        self.views.wait_since(self.wanted.first().into_iter().chain(self.internal_since).min(), now);
        self.next_unproposed_at = self.unproposed.at_least(now.plus(Millis(1))).next().map(|(at, _)| at);
    }

    /// Makes fresh events wait until this payment is signed and the pause is over.
    pub(crate) fn wait_behind(&mut self, proposal: ProposalId, pause: Millis, setup: &Setup<impl Rules>) {
        // Half a view. The timeout of the other members is already running for the waiting events, and they must see a
        // proposal for them before it ends.
        let until = setup.after(Millis(setup.timing.view_timeout.0 / 2));
        self.under_way = Some(PendingPayment { proposal, until, paced_until: setup.after(pause).min(until) });
        self.latest.retain(|earlier| earlier.until > setup.now.monotonic);
        self.latest.extend(self.under_way);
    }

    /// Whether more events could be approved now than fit into so many batches.
    pub(crate) fn queue_exceeds(&self, batches: usize) -> bool {
        self.wanted.len() > batches * SLICE
    }

    /// Notes that a payment or void is signed. In a long queue that also restarts the timeout, because members do not agree
    /// on which event is the oldest.
    pub(crate) fn note_signed(&mut self, now: Millis) {
        self.views.progress();
        if self.queue_exceeds(WINDOW) {
            self.views.note_served(now);
        }
    }

    pub(crate) fn stop_waiting_behind(&mut self) {
        self.under_way = None;
    }

    pub(crate) fn wait_for_coins(&mut self, now: Millis) {
        self.lacks_coins_until = Some(now.plus(COINS_AGAIN));
    }

    pub(crate) fn try_coins_again(&mut self) {
        self.lacks_coins_until = None;
    }
}
