//! Decides what to do for each waiting event: answer a proposal, propose one, or wait.

use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
};

use igra_group::Sompi;
use igra_tx::{EventKey, Outpoint, ProposalId, ProposalKind};

use crate::{Coordinator, DenialCode, Millis, Note, Step, Verdict, rules::Rules, tracked::TrackedProposal};

/// Which voids may be proposed now. One review finds that out at most once.
#[derive(Default)]
struct VoidTurns {
    contested: OnceCell<BTreeSet<EventKey>>,
    lapsed_wait: OnceCell<bool>,
}

impl<R: Rules> Coordinator<R> {
    /// Looks at the waiting events that something changed for. Answers the proposals for them, and makes
    /// new ones if it is this signer's turn.
    pub(crate) fn review(&mut self, goes_on: bool, step: &mut Step) {
        let available = self.chain.available(&self.group);
        let on_its_way = self.chain.on_its_way.unwrap_or_else(|| self.on_its_way());
        debug_assert_eq!(
            on_its_way,
            self.on_its_way(),
            "code that changes this sum must set `chain.on_its_way` to None"
        );
        self.chain.on_its_way = Some(on_its_way);
        let free = available.checked_sub(on_its_way).unwrap_or(Sompi::ZERO);
        let (mut open, mut proposed_ids) = (BTreeSet::new(), Vec::new());
        let turns = VoidTurns::default();
        for event in self.next_slice(goes_on) {
            // A payment of an event with live approvals shares a coin with them, so it may spend coins of signed
            // transactions.
            let available = if self.is_fresh(&event) { free } else { available };
            let wanted = self.is_wanted_now(&event, available, &turns, step);
            if let Some(session) = self.sessions.get_mut(&event) {
                session.note_payable(self.now.utc);
            }
            if self.close_due(&event, step) {
                continue;
            }
            self.wanted.set(event, wanted.then(|| self.waits_since(&event)));
            let proposed = self.proposed_now(&event);
            let fresh = wanted && proposed.is_none() && self.is_fresh(&event) && !self.needs_void(&event);
            self.unproposed.set(event, fresh.then(|| self.batch_ready_at(&event)));
            match proposed {
                // This signer may agree to a void that it would not propose itself.
                Some(id) if wanted || self.void_reason(&event).is_some() => {
                    // One proposal may pay many of these events.
                    if !proposed_ids.contains(&id) {
                        proposed_ids.push(id);
                    }
                }
                None if wanted => drop(open.insert(event)),
                Some(_) | None => {}
            }
        }
        for id in proposed_ids {
            self.answer(id, self.views.view, step);
        }
        if self.views.proposer(&self.group) == self.me {
            let is_lapsed = |event: &EventKey| self.is_fresh(event) && self.needs_void(event);
            let (lapsed, mut open): (BTreeSet<EventKey>, BTreeSet<EventKey>) =
                open.into_iter().partition(is_lapsed);
            open.extend(self.batch_candidates());
            self.propose_all(open.into_iter().collect(), step);
            if !lapsed.is_empty() {
                self.propose_void(step);
            }
        }
        let internal = self.attend_internal(step);
        self.views.waiting = self.wanted.first().into_iter().chain(internal).min();
        self.ripening = self.unproposed.after(self.now.monotonic);
    }

    /// The sum of the coins that signed transactions spend and accepted ones do not spend yet. No proposer can propose
    /// these coins, so another view would not help the events that wait for them.
    fn on_its_way(&self) -> Sompi {
        let signed = self.submissions.iter().filter_map(|(_, id)| self.outbox.get(id));
        let stands = |id: &ProposalId| {
            self.proposals.get(id).is_some_and(|tracked| tracked.is_live() && !self.is_outspent(tracked))
        };
        let coins: BTreeMap<Outpoint, Sompi> = signed
            .filter(|submission| stands(&submission.record.proposal))
            .flat_map(|submission| &submission.record.transaction.proposal.inputs)
            .filter(|coin| !self.chain.spent.contains_key(&coin.outpoint))
            .filter_map(|coin| self.chain.view.coins.get(&coin.outpoint))
            .map(|coin| (coin.outpoint, coin.amount))
            .collect();
        coins.into_values().fold(Sompi::ZERO, Sompi::saturating_add)
    }

    pub(crate) fn proposed_now(&self, event: &EventKey) -> Option<ProposalId> {
        self.sessions.get(event).and_then(|session| session.proposed_in(self.views.view))
    }

    /// Since when an event counts as waiting. For a fresh event, this is after its wait for others to share a
    /// transaction with.
    fn waits_since(&self, event: &EventKey) -> Millis {
        if self.is_fresh(event) {
            return self.batch_ready_at(event);
        }
        self.sessions.get(event).map_or(Millis(0), |session| session.since)
    }

    /// Whether this signer could do something for the event now.
    fn is_wanted_now(
        &mut self,
        event: &EventKey,
        available: Sompi,
        turns: &VoidTurns,
        step: &mut Step,
    ) -> bool {
        self.take_verdict(event, step);
        self.merging.events.remove(event);
        let Some(session) = self.sessions.get(event) else { return false };
        let spare = usize::from(self.group.quorum().tolerates_stopped(self.group.threshold()));
        let allowed = session.verdict == Some(Verdict::Allow);
        if session.final_claims.len() > spare
            || self.may_promise(ProposalKind::Pay).is_err()
            || !self.chain.synced
        {
            return false;
        }
        if self.needs_void(event) {
            let is_in_turn = || match self.is_fresh(event) {
                true => !turns.lapsed_wait.get_or_init(|| self.must_void_wait(available)),
                false => {
                    !self.void_takes_turns(event)
                        || turns.contested.get_or_init(|| self.voids_in_turn()).contains(event)
                }
            };
            return available > Sompi::ZERO
                && self.has_quorum_in_reach(event, ProposalKind::Void)
                && is_in_turn();
        }
        if self.is_split(event) {
            self.cannot_pay(
                event,
                "members were told different payments under this id, and none has a quorum",
            );
            return false;
        }
        if !allowed || self.awaits_proof(event) || self.is_complete(event) {
            return false;
        }
        if !self.has_quorum_in_reach(event, ProposalKind::Pay) {
            let why = (!self.bound_to_spent_coins(event).is_empty()).then_some(
                "members that are needed approved a transaction for it whose coins another one has spent: it goes on \
                 when that one is final, or when enough other members can be reached",
            );
            if let Some(session) = self.sessions.get_mut(event) {
                (session.blocked, session.shortage) = (why.map(str::to_owned), None);
            }
            return false;
        }
        self.has_funds(event, available)
    }

    /// Asks the policy for a new verdict, and reports it if it differs from the last one.
    fn take_verdict(&mut self, event: &EventKey, step: &mut Step) {
        let verdict = self.verdict_on(event);
        let Some(session) = self.sessions.get_mut(event) else { return };
        let is_news = session.verdict.as_ref().map(Verdict::code) != verdict.as_ref().map(Verdict::code);
        session.verdict = verdict;
        if !is_news {
            return;
        }
        let verdict = &session.verdict;
        match verdict {
            Some(Verdict::Hold { .. }) => self.held.insert(*event),
            Some(Verdict::Allow | Verdict::Deny { .. }) | None => self.held.remove(event),
        };
        match verdict {
            Some(Verdict::Hold { denial, .. }) => {
                step.note(Note::EventHeld { event: *event, denial: denial.clone() });
            }
            Some(Verdict::Deny { denial }) if denial.code == DenialCode::DeadlinePassed => {
                step.note(Note::Expired { event: *event });
            }
            Some(Verdict::Deny { denial }) => {
                let (denial, refused) = (denial.clone(), None);
                step.note(Note::EventDenied { event: *event, denial, refused });
            }
            Some(Verdict::Allow) | None => {}
        }
    }

    /// Whether a transaction for the event is signed, can still be accepted, and pays enough.
    fn is_complete(&self, event: &EventKey) -> bool {
        let signed =
            self.proposals.naming(event).filter_map(|(_, tracked)| Some((tracked, tracked.assembled?)));
        signed.into_iter().any(|(tracked, transaction)| {
            tracked.is_live() && !self.is_outspent(tracked) && !self.is_underpriced(&transaction)
        })
    }

    /// Whether another accepted transaction spends one of its coins.
    pub(crate) fn is_outspent(&self, tracked: &TrackedProposal) -> bool {
        let Some(body) = &tracked.body else { return false };
        let spender = |outpoint: &Outpoint| self.chain.spent.get(outpoint).copied();
        body.inputs.iter().filter_map(|coin| spender(&coin.outpoint)).any(|by| Some(by) != tracked.assembled)
    }
}
