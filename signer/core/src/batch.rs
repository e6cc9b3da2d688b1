//! Decides which events are paid together in one transaction.
//!
//! Fresh events, for which nobody has approved anything, share a transaction. They wait for company at most as long as
//! the policy says. While this signer's last proposal still needs approvals, new events are collected for the next one. So
//! a transaction pays more events when there is more to pay, and a single payment does not wait.
//!
//! If members refuse an event by name, it is proposed alone for a while, so that it does not hold back others. If live
//! approvals bind several events to the same coin, one transaction is made for all of them.

use std::collections::BTreeSet;

use igra_group::Sompi;
use igra_tx::{DraftError, EventKey, Outpoint, Proposal, ProposalId, ProposalKind};

use crate::{Coordinator, Millis, rules::Rules, tracked::TrackedProposal, volume::VolumeEntry};

/// The payment that this signer proposed last.
#[derive(Clone, Copy, Debug)]
pub(crate) struct UnderWay {
    proposal: ProposalId,
    /// No event waits for it longer than this.
    until: Millis,
}

impl<R: Rules> Coordinator<R> {
    /// Makes fresh events wait until this payment is signed.
    pub(crate) fn wait_behind(&mut self, proposal: ProposalId) {
        // Half a view. The timeout of the other members is already running for the waiting events, and they must see an
        // proposal for them before it ends.
        let until = Millis(self.now.monotonic.0.saturating_add(self.timing.view_timeout.0 / 2));
        self.under_way = Some(UnderWay { proposal, until });
    }

    /// The latest time until which fresh events wait. None if no proposed payment can still be signed.
    fn waits_behind_until(&self) -> Option<Millis> {
        let UnderWay { proposal, until } = self.under_way?;
        let tracked = self.proposals.get(&proposal)?;
        let open = tracked.view == Some(self.views.view) && tracked.is_live() && tracked.assembled.is_none();
        let refused = tracked.refusals.len() > self.can_spare();
        (open && !refused && until > self.now.monotonic).then_some(until)
    }

    /// When to look at the fresh events that wait for a proposed payment.
    pub(crate) fn next_batch_at(&self) -> Option<Millis> {
        self.under_way.map(|_| self.waits_behind_until().unwrap_or(self.now.monotonic))
    }

    /// Whether this signer knows of no live approval for the event.
    pub(crate) fn is_fresh(&self, event: &EventKey) -> bool {
        !self
            .proposals
            .naming(event)
            .any(|(id, tracked)| tracked.has_approvals() || self.signing.contains_key(&id))
    }

    /// When a fresh event has waited long enough for company.
    pub(crate) fn batch_ready_at(&self, event: &EventKey) -> Millis {
        let Some(session) = self.sessions.get(event) else { return self.policy.batch.wait };
        let wait =
            self.policy.exits.get(&session.event.source).map_or(self.policy.batch.wait, |exit| exit.wait);
        Millis(session.since.0.saturating_add(wait.0))
    }

    /// Groups the fresh events that are proposed now into batches, the oldest first. An event that members refused by
    /// name or hold another payment of gets a batch of its own, and exits are kept apart from other events.
    pub(crate) fn batches(&mut self, fresh: Vec<EventKey>) -> Vec<Vec<EventKey>> {
        self.under_way = self.under_way.filter(|_| self.waits_behind_until().is_some());
        let most = usize::from(self.policy.batch.most).max(1);
        let (alone, mut together): (Vec<EventKey>, Vec<EventKey>) =
            fresh.into_iter().partition(|event| self.was_refused(event) || self.is_contested(event));
        // `batch_candidates` has chosen the oldest ones by the same time.
        together.sort_by_key(|event| (self.exit_prefix(event), self.batch_ready_at(event), *event));
        let kinds = together.chunk_by(|a, b| self.exit_prefix(a) == self.exit_prefix(b));
        let mut batches: Vec<Vec<EventKey>> =
            kinds.flat_map(|kind| kind.chunks(most)).map(<[EventKey]>::to_vec).collect();
        batches.sort_by_key(|batch| self.batch_ready_at(&batch[0]));
        // A batch with room left is proposed once its oldest event has waited long enough and no payment is under way.
        let waits = |batch: &Vec<EventKey>| {
            batch.len() < most
                && (self.under_way.is_some() || self.batch_ready_at(&batch[0]) > self.now.monotonic)
                && most > 1
        };
        batches.retain(|batch| !waits(batch));
        batches.extend(alone.into_iter().map(|event| vec![event]));
        batches
    }

    /// Whether more members than the group can spare refused the event by name within the last round of views.
    fn was_refused(&self, event: &EventKey) -> bool {
        let round = u64::from(self.group.threshold().members());
        let recent = |view: &&u64| self.views.view <= view.saturating_add(round);
        let refused = self.sessions.get(event).map(|session| &session.refused_by_name);
        refused.is_some_and(|by| by.values().filter(recent).count() > self.can_spare())
    }

    /// How many members may refuse a proposal before it is replaced. After a view without success this is 0, because
    /// there may already be as many silent members as the group can spare.
    pub(crate) fn can_spare(&self) -> usize {
        let spare = self.group.quorum().tolerates_stopped(self.group.threshold());
        if self.views.failures > 0 { 0 } else { spare.into() }
    }

    /// The events that the policy allows together. Earlier ones take precedence.
    fn allowed_together(&self, events: &[EventKey]) -> Vec<EventKey> {
        let mut beside: Vec<(EventKey, VolumeEntry)> = Vec::new();
        for event in events {
            beside.extend(self.judge_payment(event, &beside).ok());
        }
        beside.into_iter().map(|(event, _)| event).collect()
    }

    /// Drafts one proposal for as many of the events as the policy, the coins and one transaction allow, beginning with
    /// the first. Returns the events that it tried, with the draft. The caller tries the others next. If not even one
    /// event can be paid, it returns the error for the first.
    ///
    /// On a busy network, many small payments may need a higher fee than the policy allows for a whole transaction.
    /// Then fewer payments share it, because they pay more for each gram.
    pub(crate) fn draft_batch(
        &self,
        events: &[EventKey],
        avoid: &BTreeSet<Outpoint>,
    ) -> (Vec<EventKey>, Result<Proposal, DraftError>) {
        let mut tried = self.allowed_together(events);
        if tried.is_empty() {
            tried.extend(events.first());
        }
        loop {
            let drafted = self.draft_payments(&tried, avoid, &[]);
            let fits = drafted.as_ref().is_ok_and(|proposal| proposal.fee() < Some(self.policy.fee.max));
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

    /// How many of the events are left if the last ones are dropped until they need no more than is available.
    fn within_lack(&self, events: &[EventKey], mut needed: Sompi, available: Sompi) -> usize {
        let mut kept = events.len();
        while needed >= available && kept > 0 {
            kept -= 1;
            needed = needed.checked_sub(self.amount_of(&events[kept])).unwrap_or(Sompi::ZERO);
        }
        kept
    }

    pub(crate) fn amount_of(&self, event: &EventKey) -> Sompi {
        self.sessions.get(event).map_or(Sompi::ZERO, |session| session.event.payment.amount)
    }

    /// The event and all events that contend with it for coins. Also returns the live approved proposals with which a
    /// transaction for all of them must share an input.
    pub(crate) fn contenders(&self, event: &EventKey) -> (BTreeSet<EventKey>, Vec<&Proposal>) {
        let most = usize::from(self.policy.batch.most).max(1);
        let mut events = BTreeSet::from([*event]);
        let mut bound: Vec<&Proposal> = Vec::new();
        let mut next = vec![*event];
        while let Some(event) = next.pop() {
            for (_, tracked) in self.proposals.naming(&event).filter(|(_, tracked)| tracked.has_approvals()) {
                let Some(body) = &tracked.body else { continue };
                if bound.contains(&body) {
                    continue;
                }
                bound.push(body);
                for other in self.engaged_on_coins_of(body) {
                    let fits = self.exit_prefix(&other) == self.exit_prefix(&event);
                    if events.len() < most && fits && self.may_join(&other) && events.insert(other) {
                        next.push(other);
                    }
                }
            }
        }
        (events, bound)
    }

    fn engaged_on_coins_of(&self, body: &Proposal) -> BTreeSet<EventKey> {
        let rivals = body.inputs.iter().flat_map(|coin| self.proposals.spending(&coin.outpoint));
        let engaged = rivals.filter(|(_, tracked)| tracked.has_approvals());
        engaged.flat_map(|(_, tracked): (_, &TrackedProposal)| tracked.events.iter().copied()).collect()
    }

    fn may_join(&self, event: &EventKey) -> bool {
        self.waiting.contains(event)
            && self.has_quorum_in_reach(event, ProposalKind::Pay)
            && self.judge_payment(event, &[]).is_ok()
    }
}
