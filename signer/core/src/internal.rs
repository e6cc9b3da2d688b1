//! Handles transactions of the group for itself: sweeps, consolidations, and the migration to its successor. They name
//! no event and pay only the group, or its successor. They are approved, signed and followed like payments, but do not
//! count as progress of a view.

use std::collections::BTreeSet;

use igra_group::{MemberIndex, Sompi};
use igra_tx::{
    Coin, Draft, DraftError, EventKey, Outpoint, Proposal, ProposalId, ProposalKind, Purpose, Script, draft,
};

use crate::{
    Coordinator, Ignored, Millis, Note, RefusalCode, Row, Step, To, UnixSeconds,
    gate::Refusal,
    messages::{Message, Propose},
    records::ApprovalRecord,
    rules::Rules,
    tracked::TrackedProposal,
};

/// The key that stands for internal proposals in digests.
pub(crate) const INTERNAL: EventKey = EventKey::from_bytes([0; 32]);

// Maximum number of internal proposals that are kept before the chain accepts them.
const MAX_KEPT: usize = 64;
// Fees are remembered at least this long, in seconds, because the policy's window may become longer.
const COUNTED_AT_LEAST: u64 = 7 * 24 * 3_600;

/// The internal proposals that this signer knows, and their state.
#[derive(Clone, Debug, Default)]
pub(crate) struct Internal {
    /// The proposals that can still become final.
    pub proposals: BTreeSet<ProposalId>,
    /// The last proposal that the proposer of a view proposed.
    pub proposed: Option<(u64, ProposalId)>,
    /// A proposal for a view that this signer has not reached.
    pub early: Option<(u64, ProposalId)>,
    /// The last proposal that this signer refused, so that it refuses it only once.
    pub refused: Option<(u64, ProposalId, RefusalCode)>,
    /// The fees of proposals that this signer approved, as far as they count against the cap. Those of dead ones are
    /// left out.
    pub fees: Vec<Cost>,
    /// Since when this signer wants one.
    since: Option<Millis>,
    /// Why this signer could not draft one.
    pub blocked: Option<String>,
}

/// The proposal that this signer would propose now.
pub(crate) enum Wanted {
    /// None is needed, or a signed transaction already does what is needed.
    Nothing,
    /// One is needed, but it is proposed already, or proposals for events hold its coins and still make progress.
    Later,
    Draft(Result<Proposal, DraftError>),
}

/// A fee that this signer agreed to.
#[derive(Clone, Debug)]
pub(crate) struct Cost {
    promise: u64,
    proposal: ProposalId,
    approved: UnixSeconds,
    fee: Sompi,
}

impl Internal {
    pub(crate) fn proposed_in(&self, view: u64) -> Option<ProposalId> {
        let of_view = |(proposed, id): (u64, ProposalId)| (proposed == view).then_some(id);
        self.proposed.and_then(of_view).or_else(|| self.early.and_then(of_view))
    }
}

impl<R: Rules> Coordinator<R> {
    /// Handles a proposal that names no event, for the present view or a later one.
    pub(crate) fn on_internal_proposal(
        &mut self,
        from: MemberIndex,
        view: u64,
        proposal: Proposal,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let id = proposal.id();
        self.room_for_internal(id)?;
        if view > self.views.view {
            // A proposal for a distant view must not replace one for a nearer view.
            let (here, round) = (self.views.view, u64::from(self.group.threshold().members()));
            let nearer = self.internal.early.is_some_and(|(early, _)| early > here && early < view);
            if nearer || view > here.saturating_add(round) {
                return Err(Ignored::TooMany);
            }
            self.internal.early = Some((view, id));
            self.know(id, proposal, view, step);
            return Err(Ignored::EarlyView);
        }
        // One at a time: the next one must wait until this one is signed or cannot succeed any more.
        if self.internal.proposed_in(view).is_some_and(|known| known != id && self.is_under_way(&known)) {
            return Err(Ignored::TooMany);
        }
        self.internal.proposed = Some((view, id));
        self.know(id, proposal, view, step);
        if self.proposals.entry(id).own.is_some() && self.may_answer(from).is_ok() {
            self.send_approval(To::All, id, step);
            self.send_partial(To::All, id, step);
        }
        self.answer(id, view, step);
        Ok(())
    }

    /// Whether a proposal is not fully signed yet, but can still succeed.
    pub(crate) fn is_under_way(&self, id: &ProposalId) -> bool {
        self.proposals.get(id).is_some_and(|tracked| {
            tracked.is_live() && tracked.assembled.is_none() && !self.is_outspent(tracked)
        })
    }

    /// Makes room for a proposal by forgetting one that does not bind this signer. Accepted ones do not count.
    /// Otherwise a group with many coins could not move more of them until the first transactions are final.
    pub(crate) fn room_for_internal(&mut self, id: ProposalId) -> Result<(), Ignored> {
        let is_accepted = |id: &&ProposalId| {
            let transaction = self.proposals.get(id).and_then(|tracked| tracked.transaction);
            transaction.is_some_and(|transaction| self.chain.accepted.contains_key(&transaction))
        };
        let open = self.internal.proposals.iter().filter(|id| !is_accepted(id)).count();
        if self.internal.proposals.contains(&id) || open < MAX_KEPT {
            return Ok(());
        }
        let kept = [self.internal.proposed, self.internal.early].map(|proposed| proposed.map(|(_, id)| id));
        let loose = |id: &ProposalId| {
            let bound = |tracked: &TrackedProposal| tracked.own.is_some() || tracked.assembled.is_some();
            let bound = self.proposals.get(id).is_some_and(bound) || self.signing.contains_key(id);
            !bound && !kept.contains(&Some(*id))
        };
        let fewest = self.internal.proposals.iter().copied().filter(loose).min_by_key(|id| {
            self.proposals.get(id).map_or((0, None), |tracked| (tracked.approvals.len(), tracked.view))
        });
        self.drop_proposal(fewest.ok_or(Ignored::TooMany)?);
        Ok(())
    }

    /// Judges the proposal of this view, or makes one if it is this signer's turn. Returns since when one is
    /// wanted.
    pub(crate) fn attend_internal(&mut self, step: &mut Step) -> Option<Millis> {
        let view = self.views.view;
        let proposed = self.internal.proposed_in(view);
        if let Some(id) = proposed {
            self.answer(id, view, step);
        }
        let wanted = self.draft_internal();
        self.internal.blocked = match &wanted {
            Wanted::Draft(Err(error)) => Some(error.to_string()),
            Wanted::Draft(Ok(_)) | Wanted::Later | Wanted::Nothing => None,
        };
        if matches!(wanted, Wanted::Nothing | Wanted::Draft(Err(_))) {
            self.internal.since = None;
            return None;
        }
        let since = *self.internal.since.get_or_insert(self.now.monotonic);
        let busy = proposed.is_some_and(|id| self.is_under_way(&id));
        if let Wanted::Draft(Ok(proposal)) = wanted
            && !busy
            && self.views.proposer(&self.group) == self.me
        {
            self.propose_internal(proposal, step);
        }
        Some(since)
    }

    fn propose_internal(&mut self, proposal: Proposal, step: &mut Step) {
        let (view, kind, id) = (self.views.view, proposal.kind, proposal.id());
        if self.room_for_internal(id).is_err() {
            return;
        }
        self.internal.proposed = Some((view, id));
        let encoded = borsh::to_vec(&proposal).expect("a vector takes all bytes");
        self.know(id, proposal, view, step);
        step.note(Note::Proposed { kind, events: Vec::new(), proposal: id, view });
        self.send(To::All, &Message::Propose(Propose { view, proposal: encoded }), step);
        if self.proposals.get(&id).is_some_and(|tracked| tracked.own.is_some()) {
            self.send_approval(To::All, id, step);
            self.send_partial(To::All, id, step);
        }
        self.answer(id, view, step);
    }

    /// Drafts the proposal that is needed now and that this signer may approve: a sweep, a migration, or a
    /// consolidation if neither is needed. If there is a successor, every other round of views is for sweeps.
    fn draft_internal(&mut self) -> Wanted {
        if !self.chain.synced {
            return Wanted::Nothing;
        }
        let free = |kind: ProposalKind| self.may_promise(kind).is_ok();
        let successor = self.successor().filter(|_| free(ProposalKind::Migrate));
        // A dishonest member may send each member another tag. Then each one wants a sweep that the others refuse. So
        // every other round of views is left to the migration.
        let round = self.views.view / u64::from(self.group.threshold().members());
        let (sweeps, turn) = match successor {
            Some(_) => (round.is_multiple_of(2), round / 2),
            None => (true, round),
        };
        let sweep = match sweeps && free(ProposalKind::Sweep) {
            true => self.draft_sweep(turn),
            false => Wanted::Nothing,
        };
        if matches!(sweep, Wanted::Later | Wanted::Draft(Ok(_))) {
            return sweep;
        }
        // Coins that cannot be swept do not hold up anything else.
        let other = match successor.is_none() && free(ProposalKind::Consolidate) && self.needs_merge() {
            true => self.draft_merge(),
            false => self.draft_move_or_consolidation(successor),
        };
        match other {
            Wanted::Nothing => sweep,
            other => other,
        }
    }

    /// Drafts a sweep for the first tag for which that is possible.
    fn draft_sweep(&self, turn: u64) -> Wanted {
        let mut stands = Wanted::Nothing;
        for coins in self.coins_to_sweep(turn) {
            match self.draft_from(|taken| coins.is_subset(taken), &Purpose::Sweep(&coins)) {
                drafted @ Wanted::Draft(Ok(_)) => return drafted,
                Wanted::Later => stands = Wanted::Later,
                failed @ Wanted::Draft(Err(_)) if matches!(stands, Wanted::Nothing) => stands = failed,
                Wanted::Draft(Err(_)) | Wanted::Nothing => {}
            }
        }
        stands
    }

    fn draft_move_or_consolidation(&self, successor: Option<&Script>) -> Wanted {
        let all_in = |taken: &BTreeSet<Outpoint>| {
            self.chain.view.spendable(&self.group).all(|coin| taken.contains(&coin.outpoint))
        };
        if let Some(successor) = successor {
            return self.draft_from(all_in, &Purpose::Migrate(successor));
        }
        if self.may_promise(ProposalKind::Consolidate).is_err() || self.may_consolidate().is_err() {
            return Wanted::Nothing;
        }
        match self.draft_from(all_in, &Purpose::Consolidate) {
            // Nothing depends on a consolidation.
            Wanted::Later => Wanted::Nothing,
            wanted => wanted,
        }
    }

    /// Drafts a proposal without the coins that proposals for events hold. All but exits carry the tags too. After a
    /// whole round of views without success, only signed transactions keep their coins. `all_in` says whether a set has
    /// all coins that the purpose is about.
    pub(crate) fn draft_from(
        &self,
        all_in: impl Fn(&BTreeSet<Outpoint>) -> bool,
        purpose: &Purpose<'_>,
    ) -> Wanted {
        // A signed transaction that pays too low a fee by now may be drafted again.
        let on_its_way = |tracked: &TrackedProposal| {
            tracked.is_live()
                && tracked.assembled.is_some_and(|transaction| !self.is_underpriced(&transaction))
        };
        let taken = |tracked: &TrackedProposal| on_its_way(tracked) && self.may_be_taken(tracked);
        let held = |tracked: &TrackedProposal| {
            !tracked.events.is_empty() && tracked.has_approvals() && !self.lacks_quorum(tracked)
                || on_its_way(tracked)
        };
        let members = u32::from(self.group.threshold().members());
        let nothing = BTreeSet::new();
        let (mut avoid, signed) = (self.coins_to_avoid(&nothing, held), self.coins_to_avoid(&nothing, taken));
        if all_in(&signed) {
            return Wanted::Nothing;
        }
        if all_in(&avoid) {
            if self.views.failures < members {
                return Wanted::Later;
            }
            avoid = signed;
        }
        let tags = self.served_tags();
        let limits = &self.policy.fee;
        let order = Draft { purpose: *purpose, tags: &tags, limits, avoid: &avoid, must_share: &[] };
        let drafted = draft(&self.group, &self.chain.view, &order);
        // A merge is there to make a coin as large as possible.
        let divides = !matches!(purpose, Purpose::Merge);
        Wanted::Draft(
            drafted.map(|proposal| if divides { self.with_enough_coins(proposal) } else { proposal }),
        )
    }

    /// Judges the purpose and the fee of a proposal that names no event.
    pub(crate) fn judge_internal(&self, proposal: &Proposal) -> Result<(), Refusal> {
        match proposal.kind {
            ProposalKind::Sweep => self.judge_sweep(proposal)?,
            ProposalKind::Consolidate if self.needs_merge() => {}
            ProposalKind::Consolidate => self.may_consolidate()?,
            // The check of the transaction looks at the address that it pays.
            ProposalKind::Migrate => {}
            ProposalKind::Pay | ProposalKind::Void => {
                return Err(Refusal::new(RefusalCode::Check, "kind"));
            }
        }
        self.judge_internal_fee(proposal)
    }

    /// A consolidation is allowed if there are many coins, fees are low, and no payment waits.
    fn may_consolidate(&self) -> Result<(), Refusal> {
        let refused = |detail: &str| Err(Refusal::new(RefusalCode::Policy, detail));
        let Some(rules) = &self.policy.internal.consolidate else {
            return refused("consolidate");
        };
        let enough = usize::try_from(rules.coins).unwrap_or(usize::MAX);
        if self.chain.view.spendable(&self.group).take(enough).count() < enough {
            return refused("consolidate.coins");
        }
        if self.chain.view.fee_rate.get() > rules.max_sompi_per_gram {
            return refused("consolidate.max_sompi_per_gram");
        }
        let allowed = |event: &EventKey| self.verdict_on(event) == Some(crate::Verdict::Allow);
        match self.waiting.iter().any(allowed) {
            true => refused("consolidate.idle"),
            false => Ok(()),
        }
    }

    /// Checks that the fees that this signer approved within the window stay within the cap, including this one. A
    /// proposal that shares an input with this one does not count, because the chain accepts only one of the two.
    pub(crate) fn judge_internal_fee(&self, proposal: &Proposal) -> Result<(), Refusal> {
        let rules = &self.policy.internal.fees;
        let fee = self.capped_fee(proposal);
        if fee == Sompi::ZERO {
            return Ok(());
        }
        // If the clock was set back, fees still count.
        let recent = |cost: &&Cost| cost.approved.0.saturating_add(rules.seconds) > self.now.utc.0;
        let rivals = |cost: &&Cost| {
            let body = self.proposals.get(&cost.proposal).and_then(|tracked| tracked.body.as_ref());
            body.is_some_and(|body| body.shares_input_with(proposal))
        };
        let beside = self.internal.fees.iter().filter(recent).filter(|cost| !rivals(cost));
        let all = beside.map(|cost| cost.fee).fold(fee, Sompi::saturating_add);
        if all > rules.max {
            return Err(Refusal::new(RefusalCode::Held, "internal.fees"));
        }
        Ok(())
    }

    /// The fee that counts against the cap. Migrations and first sweeps do not count: each coin needs only one of each,
    /// and a group with many coins must not wait for weeks. Later sweeps count, because a member could ask for them
    /// again and again with new tags.
    fn capped_fee(&self, proposal: &Proposal) -> Sompi {
        let is_swept = |coin: &Coin| {
            let maker = self.accepted(&coin.outpoint.transaction);
            maker
                .is_some_and(|maker| maker.link.as_ref().is_some_and(|link| link.kind == ProposalKind::Sweep))
        };
        let counts = match proposal.kind {
            ProposalKind::Consolidate => true,
            ProposalKind::Sweep => proposal.inputs.iter().any(is_swept),
            ProposalKind::Migrate | ProposalKind::Pay | ProposalKind::Void => false,
        };
        proposal.fee().filter(|_| counts).unwrap_or(Sompi::ZERO)
    }

    pub(crate) fn count_fee(&mut self, approval: &ApprovalRecord, proposal: &Proposal) {
        let ApprovalRecord { promise, proposal: id, utc, .. } = approval;
        let fee = self.capped_fee(proposal);
        self.internal.fees.push(Cost { promise: *promise, proposal: *id, approved: *utc, fee });
    }

    /// Records what follows from this signer's approval of an internal proposal: its fee counts, and a migration ends
    /// payments.
    pub(crate) fn count_internal(&mut self, approval: &ApprovalRecord, proposal: &Proposal, step: &mut Step) {
        if proposal.kind.names_events() {
            return;
        }
        self.count_fee(approval, proposal);
        if proposal.kind == ProposalKind::Migrate {
            self.end_payments(step);
        }
    }

    /// The group moves to its successor, so this member pays nothing more from this group.
    pub(crate) fn end_payments(&mut self, step: &mut Step) {
        if !self.past.moved {
            self.past.moved = true;
            step.writes.push(Row::past(&self.past));
            step.note(Note::PaymentsEnded);
        }
    }

    /// Forgets proposals that are final or dead, and fees that do not count any more.
    pub(crate) fn forget_ended_internals(&mut self, step: &mut Step) {
        let ended = |id: &ProposalId| {
            let Some(tracked) = self.proposals.get(id) else { return true };
            let record = tracked.transaction.and_then(|transaction| self.accepted(&transaction));
            !tracked.is_live() || record.is_some_and(|record| record.is_final)
        };
        let ended: Vec<ProposalId> = self.internal.proposals.iter().copied().filter(ended).collect();
        let mut dead = BTreeSet::new();
        for id in ended {
            if self.proposals.get(&id).is_some_and(|tracked| !tracked.is_live()) {
                dead.insert(id);
            }
            self.forget_proposal(&id, step);
        }
        let counted = self.policy.internal.fees.seconds.max(COUNTED_AT_LEAST);
        let is_old = |cost: &Cost| cost.approved.0.saturating_add(counted) <= self.now.utc.0;
        let open = &self.internal.proposals;
        let (over, counts) = std::mem::take(&mut self.internal.fees).into_iter().partition(|cost| {
            let counts = cost.fee > Sompi::ZERO && !is_old(cost) && !dead.contains(&cost.proposal);
            !open.contains(&cost.proposal) && !counts
        });
        self.internal.fees = counts;
        let over: Vec<Cost> = over;
        step.writes.extend(over.iter().map(|cost| Row::no_live_approval(cost.promise)));
    }
}
