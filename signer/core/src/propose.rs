//! Decides what to do for each waiting event: answer a proposal, propose one, or wait.

use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
};

use igra_group::{MemberIndex, Sompi};
use igra_tx::{DraftError, EventKey, Outpoint, Proposal, ProposalId, ProposalKind, Purpose};

use crate::{
    Coordinator, DenialCode, Millis, Note, RefusalCode, Step, To, Verdict,
    chain::keys_of_both,
    explain::with_remedy,
    messages::{Message, Propose, Refuse},
    recheck::SLICE,
    rules::Rules,
    tracked::TrackedProposal,
    validate::Refusal,
};

// If payments under way hold the group's coins, a draft for fresh events fails. It is tried again after this time, and
// not with each new event.
const COINS_AGAIN: Millis = Millis(100);
// So many characters of the cause of a refusal are kept.
const MAX_DETAIL: usize = 100;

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

    fn proposed_now(&self, event: &EventKey) -> Option<ProposalId> {
        self.sessions.get(event).and_then(|session| session.proposed_in(self.views.view))
    }

    /// The fresh events that have waited longest, of those that have no proposal in this view yet.
    fn batch_candidates(&mut self) -> Vec<EventKey> {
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

    /// Since when an event counts as waiting. For a fresh event, this is after its wait for others to share a
    /// transaction with.
    fn waits_since(&self, event: &EventKey) -> Millis {
        if self.is_fresh(event) {
            return self.batch_ready_at(event);
        }
        self.sessions.get(event).map_or(Millis(0), |session| session.since)
    }

    /// Offers proposals for these events: one for each event that has approvals, and batches for the fresh ones.
    fn propose_all(&mut self, open: Vec<EventKey>, step: &mut Step) {
        let (fresh, bound): (Vec<EventKey>, Vec<EventKey>) =
            open.into_iter().partition(|event| self.is_fresh(event));
        for event in bound {
            // The exit that was mined for an earlier event may pay this one too.
            if self.exit_prefix(&event).is_some() && self.proposed_now(&event).is_some() {
                continue;
            }
            let chosen = self.choose(&event).map(|draft| self.mined(draft));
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
                let (tried, drafted) = self.draft_batch(&batch, &avoid);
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
    fn propose_void(&mut self, step: &mut Step) {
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

    /// Judges a proposal: approves it, or says once why not.
    pub(crate) fn answer(&mut self, id: ProposalId, view: u64, step: &mut Step) {
        let Some(tracked) = self.proposals.get(&id) else { return };
        let Some(proposal) = tracked.body.clone() else { return };
        if tracked.own_under(self.config).is_some() {
            return self.progress(id, step);
        }
        // The verifier's answer brings the proposal here again.
        if self.signing.contains_key(&id) || self.awaits_proofs(&proposal) {
            return;
        }
        match self.validate(&proposal) {
            Ok(()) => self.begin_approval(id, view, step),
            Err(refusal) => self.refuse(id, view, &proposal.events, refusal, step),
        }
    }

    fn refuse(&mut self, id: ProposalId, view: u64, events: &[EventKey], refusal: Refusal, step: &mut Step) {
        let said = (view, id, refusal.code);
        if events.is_empty() && self.internal.refused.replace(said) == Some(said) {
            return;
        }
        for event in events {
            let Some(session) = self.sessions.get_mut(event) else { continue };
            if session.refused == Some(said) {
                return;
            }
            session.refused = Some(said);
        }
        let Refusal { code, detail, outpoints, events } = refusal;
        step.note(Note::Refused { proposal: id, code, detail: detail.clone(), outpoints: outpoints.clone() });
        let refuse = Refuse { proposal: id, view, code, detail, outpoints, events };
        self.take_refusal(self.me, &refuse);
        // The proposer holds another payment of these events, and may not know that this signer does.
        let differing = if code == RefusalCode::Check { refuse.events.clone() } else { Vec::new() };
        self.send(To::All, &Message::Refuse(refuse), step);
        for event in differing {
            if !self.is_contested(&event) {
                self.announce(To::All, &event, step);
            }
        }
    }

    /// Remembers the refusal of a member, so that later proposals can avoid its cause.
    pub(crate) fn take_refusal(&mut self, from: MemberIndex, refuse: &Refuse) {
        let Some(tracked) = self.proposals.get_mut(&refuse.proposal) else { return };
        tracked.refusals.insert(from, refuse.view);
        // People read this text of a peer in terminals and pages.
        let is_plain = |letter: &char| letter.is_ascii_graphic() || *letter == ' ';
        let detail: String = refuse.detail.chars().filter(is_plain).take(MAX_DETAIL).collect();
        let named = |event: &&EventKey| refuse.events.is_empty() || refuse.events.contains(event);
        for event in tracked.events.iter().filter(named) {
            let Some(session) = self.sessions.get_mut(event) else { continue };
            session.refusals.insert(from, (refuse.code, detail.clone()));
            // It says so again if that still holds.
            session.lapsed_at.remove(&from);
            if !refuse.events.is_empty() {
                session.refused_by_name.insert(from, refuse.view);
            }
        }
        let Some(body) = &tracked.body else { return };
        let concerned = body.outpoints();
        for outpoint in refuse.outpoints.iter().filter(|outpoint| concerned.contains(outpoint)) {
            self.refused_coins.entry(*outpoint).or_default().insert(from, self.now.monotonic);
        }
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
    fn cannot_pay(&mut self, event: &EventKey, why: impl ToString) {
        if let Some(session) = self.sessions.get_mut(event) {
            session.blocked = Some(why.to_string());
        }
    }

    /// The coins that a draft for these events should avoid, because proposals for other events hold them. These
    /// reservations are only advice. After a whole round of views without success, only signed transactions keep their
    /// coins.
    pub(crate) fn coins_of_others(&self, events: &BTreeSet<EventKey>) -> BTreeSet<Outpoint> {
        let may_lie = self.group.quorum().tolerates_lying(self.group.threshold());
        let stuck = self.views.failures >= u32::from(self.group.threshold().members());
        let holds = |tracked: &TrackedProposal| {
            (tracked.is_backed(may_lie) || self.is_proposed_now(tracked)) && !self.lacks_quorum(tracked)
        };
        self.coins_to_avoid(events, |tracked| holds(tracked) && (!stuck || self.may_be_taken(tracked)))
    }

    /// Whether the proposal is signed and this member's node shows each of its coins. If a coin is missing, for example
    /// a deposit that a reorganisation removed, the transaction may never be accepted, and nothing shows that it is
    /// dead. The other coins must not wait for it forever.
    pub(crate) fn may_be_taken(&self, tracked: &TrackedProposal) -> bool {
        let shown = |body: &Proposal| {
            body.inputs.iter().all(|coin| self.chain.view.coins.contains_key(&coin.outpoint))
        };
        tracked.is_live() && tracked.assembled.is_some() && tracked.body.as_ref().is_some_and(shown)
    }

    /// Whether it was proposed in this view or in the one before. Approvals of it may then still be on their way.
    fn is_proposed_now(&self, tracked: &TrackedProposal) -> bool {
        tracked.is_live() && tracked.view.is_some_and(|view| self.views.view <= view.saturating_add(1))
    }

    /// Coins that are spent already, that too many members refuse, or that proposals for other events hold.
    pub(crate) fn coins_to_avoid(
        &self,
        events: &BTreeSet<EventKey>,
        holds: impl Fn(&TrackedProposal) -> bool,
    ) -> BTreeSet<Outpoint> {
        let held = |outpoint: &Outpoint| {
            // An approval that waits for its signature holds its coins too, because the same step handles other events.
            self.proposals.spending(outpoint).any(|(id, tracked)| {
                let other = !tracked.events.iter().any(|event| events.contains(event));
                other && (holds(tracked) || self.signing.contains_key(id))
            })
        };
        let shown = &self.chain.view.coins;
        let refused = self.refused_coins.keys().copied();
        let refused = refused.filter(|o| shown.contains_key(o) && self.is_widely_refused(o));
        let held = keys_of_both(shown, self.proposals.coins()).into_iter().filter(held);
        self.chain.leaving.iter().copied().chain(refused).chain(held).collect()
    }

    fn is_widely_refused(&self, outpoint: &Outpoint) -> bool {
        let spare = usize::from(self.group.quorum().tolerates_stopped(self.group.threshold()));
        let lasting = self.timing.view_timeout_cap.0;
        let fresh = |at: &crate::Millis| self.now.monotonic.0 <= at.0.saturating_add(lasting);
        let refusals = self.refused_coins.get(outpoint);
        refusals.is_some_and(|members| members.values().filter(|at| fresh(at)).count() > spare)
    }
}
