//! Decides for each waiting request whether to check a proposal, make a proposal, or wait.

use std::cell::OnceCell;

use crate::{coordinator::Coordinator, facts::proposing::shortage::shortage, prelude::*};

/// Caches which voids may be proposed now, so that one review computes that at most once.
#[derive(Default)]
struct VoidTurns {
    contested: OnceCell<BTreeSet<EventKey>>,
    lapsed_wait: OnceCell<bool>,
}

impl<R: Rules> Coordinator<R> {
    pub(crate) fn recheck(&mut self, event: EventKey) {
        self.turns.recheck(event, self.events.waiting.len());
    }

    /// Reviews the waiting requests that are marked for a recheck: approves or refuses their proposals, and makes new
    /// ones if this signer is the proposer. With `goes_on`, it also does the work that a busy signer leaves to ticks.
    pub(crate) fn review(&mut self, goes_on: bool) {
        let available = self.chain.available(&self.setup.group);
        let in_flight = self.chain.in_flight.unwrap_or_else(|| self.facts().in_flight_sum());
        debug_assert_eq!(
            in_flight,
            self.facts().in_flight_sum(),
            "code that changes this sum must call `chain.set_in_flight(None)`"
        );
        self.chain.set_in_flight(Some(in_flight));
        let free = available.checked_sub(in_flight).unwrap_or(Sompi::ZERO);
        let (mut open, mut proposed_ids) = (BTreeSet::new(), Vec::new());
        let turns = VoidTurns::default();
        for event in self.turns.next_slice(&self.events.waiting, goes_on) {
            // A new draft must share an input with the request's approved proposals that may still become final, so it
            // may spend signed transactions' inputs.
            let is_fresh = self.facts().is_fresh(&event);
            let wanted = self.is_wanted_now(&event, if is_fresh { free } else { available }, &turns);
            let resting = self.events.sessions.get(&event).filter(|_| is_fresh && !wanted);
            self.turns.note_verdict(event, resting.and_then(|session| session.verdict.as_ref()));
            self.events.note_payable(&event, self.setup.now.utc);
            if self.close_due(&event) {
                continue;
            }
            self.resume_voids(&event);
            let since = wanted.then(|| self.facts().waits_since(&event));
            self.turns.set_wanted(event, since);
            let proposed = self.facts().proposed_now(&event);
            let fresh = wanted
                && proposed.is_none()
                && self.facts().is_fresh(&event)
                && !self.facts().needs_void(&event);
            self.turns.set_unproposed(event, since.filter(|_| fresh));
            match proposed {
                _ if self.turns.to_recheck.is_checked(&event) => {}
                // This signer may agree to a void, or to a displacing payment, that it would not propose itself.
                Some(id)
                    if wanted
                        || self.facts().void_reason(&event).is_some()
                        || self.facts().is_held_by_limit(&event) =>
                {
                    // One proposal may pay many of these requests.
                    if !proposed_ids.contains(&id) {
                        proposed_ids.push(id);
                    }
                }
                None if wanted => drop(open.insert(event)),
                Some(_) | None => {}
            }
        }
        for id in proposed_ids {
            self.turns.note_checked(self.proposals.by_id.get(&id).map_or(&[], |heard| heard.events()));
            self.approve_or_refuse(id, self.turns.views.view);
        }
        if self.facts().is_my_turn() {
            let is_lapsed = |event: &EventKey| self.facts().is_fresh(event) && self.facts().needs_void(event);
            let (lapsed, mut open): (BTreeSet<EventKey>, BTreeSet<EventKey>) =
                open.into_iter().partition(is_lapsed);
            if goes_on || self.facts().may_fill_batch() {
                open.extend(self.batch_candidates());
            }
            self.propose_all(open.into_iter().collect());
            if !lapsed.is_empty() {
                self.propose_void();
            }
        }
        let wants_internal = self.review_internal();
        self.turns.end_review(wants_internal, self.setup.now.monotonic);
    }

    /// Resumes signing a request's approved voids. Their reason may have been unknown when a quorum approved.
    fn resume_voids(&mut self, event: &EventKey) {
        let facts = self.facts();
        let voids = facts.naming(event).filter(|it| it.is(ProposalKind::Void) && it.own.is_some());
        for id in Vec::from_iter(voids.filter(|it| it.own_partial().is_none()).map(|it| it.id)) {
            self.progress(id);
        }
    }

    /// Whether a payment or void of the request could be proposed now. Updates the request's verdict.
    fn is_wanted_now(&mut self, event: &EventKey, available: Sompi, turns: &VoidTurns) -> bool {
        let verdict = self.facts().verdict_on(event);
        self.events.set_verdict(*event, verdict, &mut self.out);
        self.turns.set_needs_consolidation(*event, None);
        self.turns.set_awaits_change(*event, None);
        let session = self.events.sessions.get(event);
        let allowed = session.is_some_and(|session| session.verdict == Some(Verdict::Allow));
        if session.is_some_and(|session| session.final_claims.len() > self.setup.max_down())
            || self.facts().may_sign(ProposalKind::Pay).is_err()
            || !self.chain.synced
        {
            return false;
        }
        if self.facts().needs_void(event) {
            let is_in_turn = || match self.facts().is_fresh(event) {
                true => !turns.lapsed_wait.get_or_init(|| self.facts().must_void_wait(available)),
                false => {
                    !self.facts().is_void_throttled(event)
                        || turns.contested.get_or_init(|| self.facts().voids_in_turn()).contains(event)
                }
            };
            return available > Sompi::ZERO
                && self.facts().has_quorum_in_reach(event, ProposalKind::Void)
                && is_in_turn();
        }
        if self.facts().is_split(event) {
            let why =
                "members received different payments with this id, and none of the payments has a quorum";
            self.events.set_blocked(event, Some(why));
            return false;
        }
        if !allowed || self.events.awaits_proof(event) || self.facts().is_complete(event) {
            return false;
        }
        if !self.facts().has_quorum_in_reach(event, ProposalKind::Pay) {
            let is_outspent = !self.facts().bound_to_spent_coins(event).is_empty();
            // The request gets the change of the transaction that spent its inputs, before newer requests spend it.
            self.turns.set_awaits_change(*event, is_outspent.then(|| self.facts().batch_ready_at(event)));
            let why = is_outspent.then_some(
                "another transaction spent the UTXOs of a payment that members had approved: the payment continues when \
                 that transaction's change is spendable, or at the latest when it is final",
            );
            self.events.set_blocked(event, why);
            self.events.set_shortage(event, None);
            return false;
        }
        self.has_funds(event, available)
    }

    /// Whether free UTXOs that sum to `available` are worth a draft. Records any shortage or need for a consolidation.
    fn has_funds(&mut self, event: &EventKey, available: Sompi) -> bool {
        let (funds, amount) = (self.chain.funds(&self.setup.group), self.events.amount_of(event));
        let shortage =
            shortage(&funds, amount, available, || self.turns.failed_consolidation.as_ref()?.1.clone());
        let is_enough = shortage.is_none();
        let awaits_change = shortage == Some(Shortage::UnderWay);
        self.turns.set_awaits_change(*event, awaits_change.then(|| self.facts().batch_ready_at(event)));
        self.events.set_shortage(event, shortage);
        let needs_merge =
            amount <= funds.rewards.most_without && funds.at_once.is_some_and(|at_once| amount > at_once.now);
        self.turns.set_needs_consolidation(*event, needs_merge.then_some(amount));
        is_enough
    }
}
