//! Decides which requests are paid together in one transaction.
//!
//! *Fresh* requests, which no member has approved, share a transaction. They wait for `batch.waitMs`, and for the pause
//! from `pool.rs`. While this signer's last proposal still needs approvals, new requests are collected for the next
//! one. So batches grow with the load, and a single payment does not wait.
//!
//! A request that members name in a refusal is proposed alone for a while, so that it does not delay others. If *live*
//! (not yet impossible) approvals anchor several requests to the same UTXO, one transaction pays them all.

use igra_tx::Masses;

use crate::{
    facts::Facts,
    parts::turns::{PendingPayment, WINDOW},
    prelude::*,
};

impl<R: Rules> Facts<'_, R> {
    /// The latest time until which fresh requests wait for this signer's last payment. None if that payment needs no
    /// more signatures, and the pause after it is over.
    pub(crate) fn waits_behind_until(&self) -> Option<Millis> {
        let PendingPayment { proposal, until, paced_until } = self.turns.under_way?;
        Some(if self.awaits_signatures(&proposal) { until } else { paced_until })
            .filter(|end| *end > self.setup.now.monotonic)
    }

    /// Whether so many payments wait for signatures that even a full batch has to wait.
    pub(crate) fn is_window_full(&self) -> bool {
        let recent = self.turns.latest.iter().filter(|payment| payment.until > self.setup.now.monotonic);
        let unsigned = recent
            .filter_map(|payment| self.tracked(&payment.proposal))
            .filter(|tracked| tracked.assembled.is_none());
        unsigned.map(|tracked| tracked.events().len()).sum::<usize>() >= WINDOW * igra_tx::MAX_PAYMENTS
    }

    fn awaits_signatures(&self, proposal: &ProposalId) -> bool {
        self.tracked(proposal).is_some_and(|tracked| {
            let open = tracked.view == Some(self.turns.views.view)
                && tracked.is_live()
                && tracked.assembled.is_none();
            open && tracked.refusals.len() <= self.can_spare()
        })
    }

    /// Whether a new proposer with a long queue has to wait. Its batches would compete with the last proposer's for
    /// UTXOs, and each member that approves the losing transaction has to wait for the winner's change.
    pub(crate) fn awaits_handover(&self) -> bool {
        let Setup { group, timing, now, .. } = self.setup;
        // A stuck proposer does not wait: lagging members may never report its view, but they keep its proposals.
        self.turns.queue_exceeds(1)
            && !self.is_stuck()
            && !self.turns.views.is_established(group, timing, now.monotonic)
    }

    /// A cheap filter before [`Self::batches`]. It must be true whenever that would return a batch of fresh requests.
    pub(crate) fn may_fill_batch(&self) -> bool {
        let most = usize::from(self.policy.rules.batch.most);
        self.waits_behind_until().is_none() || self.turns.unproposed.len() >= most && !self.is_window_full()
    }

    /// Whether this signer knows of no approved proposal for the request that may still become final.
    pub(crate) fn is_fresh(&self, event: &EventKey) -> bool {
        !self.naming(event).any(|tracked| tracked.has_approvals() || tracked.is_asked)
    }

    /// The time at which a fresh request stops waiting for others to join its batch.
    pub(crate) fn batch_ready_at(&self, event: &EventKey) -> Millis {
        let Policy { batch, exits, .. } = &self.policy.rules;
        let Some(session) = self.events.sessions.get(event) else { return batch.wait };
        session.since.plus(exits.get(&session.event.source).map_or(batch.wait, |exit| exit.wait))
    }

    /// Groups fresh requests into the batches that are due now, the oldest first. A request that members named in a
    /// refusal, or whose id has different payments at different members, gets its own batch. Exits are kept apart from
    /// other requests.
    pub(crate) fn batches(&self, fresh: Vec<EventKey>) -> Vec<Vec<EventKey>> {
        let most = usize::from(self.policy.rules.batch.most).max(1);
        let (alone, mut together): (Vec<EventKey>, Vec<EventKey>) =
            fresh.into_iter().partition(|event| self.was_refused(event) || self.is_contested(event));
        // `batch_candidates` has chosen the oldest requests by the same key, `batch_ready_at`.
        together.sort_by_cached_key(|event| (self.exit_form(event), self.batch_ready_at(event), *event));
        let kinds = together.chunk_by(|a, b| self.exit_form(a) == self.exit_form(b));
        let mut batches: Vec<Vec<EventKey>> =
            kinds.flat_map(|kind| kind.chunks(most)).map(<[EventKey]>::to_vec).collect();
        batches.sort_by_key(|batch| self.batch_ready_at(&batch[0]));
        // A batch that is not full is due once its oldest request has waited long enough and no payment is in flight.
        let waits = |batch: &Vec<EventKey>| {
            batch.len() < most
                && (self.waits_behind_until().is_some()
                    || self.batch_ready_at(&batch[0]) > self.setup.now.monotonic)
        };
        batches.retain(|batch| !waits(batch));
        batches.extend(alone.into_iter().map(|event| vec![event]));
        batches
    }

    /// Whether more members than `can_spare` allows named the request in a refusal within the last round of views.
    pub(crate) fn was_refused(&self, event: &EventKey) -> bool {
        let refused = self.proposals.rounds.get(event).map(|round| &round.refused_by_name);
        refused.is_some_and(|by| by.values().filter(|view| self.is_recent(**view)).count() > self.can_spare())
    }

    /// How many members may refuse a proposal before it is replaced. After a view without success this is 0, because
    /// there may already be as many silent members as the group can spare.
    pub(crate) fn can_spare(&self) -> usize {
        if self.turns.views.failures > 0 { 0 } else { self.setup.max_down() }
    }

    /// Drafts one proposal for as many of the requests as the policy, the UTXOs and one transaction allow, beginning
    /// with the first. Returns the requests that it tried, with the draft. The caller tries the others next. If not
    /// even one request can be paid, it returns the error for the first.
    ///
    /// On a busy network, many small payments may need a higher fee than the policy allows for a whole transaction. The
    /// batch then shrinks, because a smaller transaction gets a higher fee rate from the same fee.
    pub(crate) fn draft_batch(
        &self,
        events: &[EventKey],
        avoid: &BTreeSet<Outpoint>,
    ) -> (Vec<EventKey>, Result<Proposal, DraftError>) {
        let (group, mut tried) = (&self.setup.group, self.allowed_together(events));
        if tried.is_empty() {
            tried.extend(events.first());
        }
        loop {
            let drafted = self.draft_payments(&tried, avoid, &[]);
            let fits = drafted.as_ref().is_ok_and(|proposal| {
                proposal.fee() < Some(self.policy.fee.max)
                    && Masses::of(group, proposal).is_some_and(|masses| masses.leaves_room(group.network()))
            });
            if fits || tried.len() <= 1 {
                return (tried, drafted.map(|draft| self.mined(draft)));
            }
            let fewer = match drafted.err().and_then(|error| error.lack()) {
                Some((needed, available)) => self.within_lack(&tried, needed, available),
                None => tried.len() / 2,
            };
            tried.truncate(fewer.clamp(1, tried.len() - 1));
        }
    }

    /// The requests that the policy allows together. Earlier ones take precedence.
    fn allowed_together(&self, events: &[EventKey]) -> Vec<EventKey> {
        let mut beside = Beside::NOTHING;
        for event in events {
            beside.payments.extend(self.check_payment(event, &beside).ok());
        }
        beside.payments.into_iter().map(|(event, _)| event).collect()
    }

    /// The number of requests that remain if the last ones are dropped until `needed` is below `available`.
    fn within_lack(&self, events: &[EventKey], mut needed: Sompi, available: Sompi) -> usize {
        let mut kept = events.len();
        while needed >= available && kept > 0 {
            kept -= 1;
            needed = needed.checked_sub(self.events.amount_of(&events[kept])).unwrap_or(Sompi::ZERO);
        }
        kept
    }

    /// The request and all requests that contend with it for UTXOs. Also returns the live approved proposals with which
    /// a transaction for all of them must share an input.
    pub(crate) fn contenders(&self, event: &EventKey) -> (BTreeSet<EventKey>, Vec<&Proposal>) {
        let most = usize::from(self.policy.rules.batch.most).max(1);
        let mut events = BTreeSet::from([*event]);
        let mut bound: Vec<&Proposal> = Vec::new();
        let mut next = vec![*event];
        while let Some(event) = next.pop() {
            for body in self.approved_for(&event).filter_map(|tracked| tracked.body()) {
                if bound.contains(&body) {
                    continue;
                }
                bound.push(body);
                for other in self.engaged_on_coins_of(body) {
                    let fits = self.exit_form(&other) == self.exit_form(&event);
                    if events.len() < most && fits && self.may_join(&other) && events.insert(other) {
                        next.push(other);
                    }
                }
            }
        }
        (events, bound)
    }

    /// The request, and the unopposed ones with the same live approvals. A draft anchored for one can pay them all.
    pub(crate) fn batch_mates(&self, event: &EventKey) -> Vec<EventKey> {
        let approved =
            |event: &EventKey| BTreeSet::from_iter(self.approved_for(event).map(|tracked| tracked.id));
        let same = approved(event);
        let batch = same.first().and_then(|id| self.tracked(id)).filter(|_| self.is_unopposed(event));
        let is_mate = |other: &&EventKey| {
            *other != event
                && self.proposed_now(other).is_none()
                && approved(other) == same
                && self.is_unopposed(other)
        };
        let mates = batch.iter().flat_map(|batch| batch.events()).filter(is_mate);
        let most = usize::from(self.policy.rules.batch.most);
        self.allowed_together(&Vec::from_iter([event].into_iter().chain(mates).copied().take(most)))
    }

    /// Whether a request waits and is allowed, and no member is known to object to it.
    pub(crate) fn is_unopposed(&self, event: &EventKey) -> bool {
        const ABOUT_INPUTS: [RefusalCode; 4] =
            [RefusalCode::Check, RefusalCode::Spent, RefusalCode::Reserved, RefusalCode::Anchor];
        let is_unrefused = self.proposals.round(event).is_some_and(|round| {
            round.refused_by_name.is_empty()
                && round.refusals.values().all(|(code, _)| ABOUT_INPUTS.contains(code))
        });
        is_unrefused
            && self.events.waiting.contains(event)
            && !self.is_contested(event)
            && self.verdict_on(event) == Some(Verdict::Allow)
    }

    fn engaged_on_coins_of(&self, body: &Proposal) -> BTreeSet<EventKey> {
        let rivals = body.inputs.iter().flat_map(|coin| self.spending(&coin.outpoint));
        let engaged = rivals.filter(|tracked| tracked.has_approvals());
        engaged.flat_map(|tracked| tracked.events().iter().copied()).collect()
    }

    fn may_join(&self, event: &EventKey) -> bool {
        self.events.waiting.contains(event)
            && self.has_quorum_in_reach(event, ProposalKind::Pay)
            && self.check_payment(event, &Beside::NOTHING).is_ok()
    }

    /// When this signer next has to look at its batches. None if it is not its turn to propose.
    pub(crate) fn batch_deadline(&self) -> Option<Millis> {
        let deadlines = [self.turns.next_unproposed_at, self.next_batch_at(), self.turns.lacks_coins_until];
        deadlines.into_iter().flatten().min().filter(|_| self.is_my_turn())
    }

    /// When to reconsider the fresh requests that wait behind this signer's last payment.
    fn next_batch_at(&self) -> Option<Millis> {
        self.turns.under_way.map(|_| self.waits_behind_until().unwrap_or(self.setup.now.monotonic))
    }

    pub(crate) fn batch_is_due(&self) -> bool {
        self.batch_deadline().is_some_and(|ripe| ripe <= self.setup.now.monotonic)
    }
}
