//! Chooses the proposal to propose for an event that already has approvals. It prefers one that most members can approve,
//! so that a split between them ends.

use std::collections::BTreeSet;

use igra_group::MemberIndex;
use igra_tx::{
    Draft, DraftError, EventKey, FeeRate, Outpoint, Payment, Proposal, ProposalKind, Purpose, divide_change,
    draft, fee_rate, raise_fee,
};

use crate::{Coordinator, rules::Rules, tracked::TrackedProposal};

// With so many large coins, a group can pay with some of them while it waits for the change of the others.
const ENOUGH_COINS: usize = 16;

impl<R: Rules> Coordinator<R> {
    /// Chooses a void if the event must not be paid any more, and a payment otherwise. If a transaction of that kind is
    /// signed but pays too low a fee, it is raised.
    pub(crate) fn choose(&self, event: &EventKey) -> Result<Proposal, DraftError> {
        let kind = if self.needs_void(event) { ProposalKind::Void } else { ProposalKind::Pay };
        match self.raise_for(event, kind) {
            Some(raised) => Ok(raised),
            None => self.choose_for(event, kind),
        }
    }

    /// Tries these in order:
    /// 1. an existing proposal for all contending events that every member is free to approve
    /// 2. a new draft that shares an input with each live approval, for all contending events, which ends the split
    /// 3. an existing proposal that q members are free to approve
    /// 4. a new draft that shares an input with each live approval of some q members
    /// 5. a new draft that shares an input with each live approval of this member
    fn choose_for(&self, event: &EventKey, kind: ProposalKind) -> Result<Proposal, DraftError> {
        let members = usize::from(self.group.threshold().members());
        let (contending, bound) = self.contenders(event);
        let ends_it = |body: &Proposal| contending.iter().all(|event| body.events.contains(event));
        if let Some(proposal) = self.standing_proposal(event, kind, members, ends_it) {
            return Ok(proposal);
        }
        let reserved = self.coins_of_others(&BTreeSet::from([*event]));
        let first = match self.draft_for_all(event, kind, &contending, &bound, &reserved) {
            Ok(proposal) => return Ok(proposal),
            Err(error) => error,
        };
        let some = || self.standing_proposal(event, kind, self.group.quorum().get().into(), |_| true);
        if let Some(proposal) = some().or_else(|| self.draft_for_some(event, kind, &reserved)) {
            return Ok(proposal);
        }
        // Reservations are only advice. After a whole round of views without success, only signed transactions keep
        // their coins.
        if usize::try_from(self.views.failures).is_ok_and(|failures| failures < members) {
            return Err(first);
        }
        let signed = self.coins_to_avoid(&BTreeSet::from([*event]), |tracked| self.may_be_taken(tracked));
        self.draft_for_some(event, kind, &signed).ok_or(first)
    }

    /// The proposal with the most approvals, among those that pass this signer's checks and that at least `free`
    /// members are free to approve.
    fn standing_proposal(
        &self,
        event: &EventKey,
        kind: ProposalKind,
        free: usize,
        fits: impl Fn(&Proposal) -> bool,
    ) -> Option<Proposal> {
        let session = self.sessions.get(event)?;
        let all_tracked =
            session.proposals.iter().filter_map(|id| self.proposals.get(id).map(|tracked| (id, tracked)));
        let of_kind = |tracked: &TrackedProposal| {
            tracked.body.as_ref().is_some_and(|body| body.kind == kind && fits(body))
        };
        let usable = all_tracked
            .filter(|(_, tracked)| of_kind(tracked) && tracked.is_live() && self.can_gather(tracked, free));
        let best =
            usable.max_by_key(|(id, tracked)| (tracked.approvers(self.me).len(), std::cmp::Reverse(**id)));
        best.and_then(|(_, tracked)| tracked.body.clone())
    }

    fn can_gather(&self, tracked: &TrackedProposal, needed: usize) -> bool {
        let Some(body) = &tracked.body else { return false };
        let tied: BTreeSet<MemberIndex> =
            self.tied_elsewhere(body).into_iter().chain(self.refusing(tracked)).collect();
        let free = usize::from(self.group.threshold().members()) - tied.len();
        let is_in_reach = |event: &EventKey| self.has_quorum_in_reach(event, body.kind);
        free >= needed && body.events.iter().all(is_in_reach) && self.would_approve(body)
    }

    /// Members that refused it within the last round of views.
    fn refusing<'a>(&self, tracked: &'a TrackedProposal) -> impl Iterator<Item = MemberIndex> + use<'a, R> {
        let (view, round) = (self.views.view, u64::from(self.group.threshold().members()));
        let recent =
            tracked.refusals.iter().filter(move |(_, refused)| view <= refused.saturating_add(round));
        recent.map(|(member, _)| *member)
    }

    /// Whether more members refuse it than the group can spare.
    fn is_refused(&self, proposal: &Proposal) -> bool {
        let tracked = self.proposals.get(&proposal.id());
        tracked.is_some_and(|tracked| self.refusing(tracked).count() > self.can_spare())
    }

    /// Members with a live approval for one of its events that shares no input with this proposal.
    fn tied_elsewhere(&self, body: &Proposal) -> BTreeSet<MemberIndex> {
        let all_tracked = body.events.iter().flat_map(|event| self.proposals.naming(event));
        let engaged = all_tracked.filter(|(_, tracked)| tracked.has_approvals());
        let apart = engaged
            .filter(|(_, tracked)| tracked.body.as_ref().is_some_and(|other| !other.shares_input_with(body)));
        apart.flat_map(|(_, tracked)| tracked.approvers(self.me)).collect()
    }

    /// A draft that every member can approve, for the event and those that contend with it for coins.
    fn draft_for_all(
        &self,
        event: &EventKey,
        kind: ProposalKind,
        contending: &BTreeSet<EventKey>,
        all: &[&Proposal],
        avoid: &BTreeSet<Outpoint>,
    ) -> Result<Proposal, DraftError> {
        let bound = self.live_approvals_of(event, |_| true);
        match kind {
            ProposalKind::Void => self.draft_void(event, avoid, &bound),
            ProposalKind::Pay | ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => {
                let joint = || {
                    let events: Vec<EventKey> = contending.iter().copied().collect();
                    let avoid = self.coins_of_others(contending);
                    self.draft_payments(&events, &avoid, all).map(|draft| self.mined(draft))
                };
                let joined = (contending.len() > 1).then(joint).and_then(Result::ok);
                // An event that cannot be paid now must not hold back the others.
                let joined =
                    joined.filter(|proposal| !self.is_refused(proposal) && self.would_approve(proposal));
                joined.map_or_else(|| self.draft_payments(&[*event], avoid, &bound), Ok)
            }
        }
    }

    /// A draft that shares an input with each live approval of some q members. If there is none, it shares one with
    /// each live approval of this member.
    fn draft_for_some(
        &self,
        event: &EventKey,
        kind: ProposalKind,
        avoid: &BTreeSet<Outpoint>,
    ) -> Option<Proposal> {
        let draft = |members: &BTreeSet<MemberIndex>| {
            let bound = self.live_approvals_of(event, |tracked| {
                tracked.approvers(self.me).iter().any(|member| members.contains(member))
            });
            match kind {
                ProposalKind::Void => self.draft_void(event, avoid, &bound).ok(),
                ProposalKind::Pay
                | ProposalKind::Consolidate
                | ProposalKind::Sweep
                | ProposalKind::Migrate => self.draft_payments(&[*event], avoid, &bound).ok(),
            }
        };
        let (quorum, others) = (usize::from(self.group.quorum().get()), self.least_bound_first(event));
        let starts = [BTreeSet::from([self.me]), BTreeSet::new()];
        let turns = starts.iter().flat_map(|start| (0..others.len().max(1)).map(move |turn| (start, turn)));
        let mut gathered = turns.map(|(start, turn)| {
            let (later, sooner) = others.split_at(turn);
            draft_for_quorum(start.clone(), sooner.iter().chain(later), quorum, &draft)
        });
        gathered.find_map(|proposal| proposal).or_else(|| draft(&BTreeSet::from([self.me])))
    }

    /// The other members, those with the fewest live approvals first. A member that approved a proposal whose body is
    /// not known here is left out, because no draft can be made to share an input with that proposal.
    fn least_bound_first(&self, event: &EventKey) -> Vec<MemberIndex> {
        let session = self.sessions.get(event);
        let known = session
            .into_iter()
            .flat_map(|session| &session.proposals)
            .filter_map(|id| self.proposals.get(id));
        let unseen: BTreeSet<MemberIndex> = known
            .filter(|tracked| tracked.body.is_none() && tracked.is_live())
            .flat_map(|tracked| tracked.approvals.keys().copied())
            .collect();
        let approved = |member: &MemberIndex| {
            self.live_approvals_of(event, |tracked| tracked.approvers(self.me).contains(member)).len()
        };
        let mut others: Vec<MemberIndex> =
            self.group.indices().filter(|m| *m != self.me && !unseen.contains(m)).collect();
        others.sort_by_key(|member| (approved(member), *member));
        others
    }

    /// The bodies of live approved proposals that name the event and for which `binds` returns true.
    fn live_approvals_of(
        &self,
        event: &EventKey,
        binds: impl Fn(&TrackedProposal) -> bool,
    ) -> Vec<&Proposal> {
        let bound =
            self.proposals.naming(event).filter(|(_, tracked)| tracked.has_approvals() && binds(tracked));
        bound.filter_map(|(_, tracked)| tracked.body.as_ref()).collect()
    }

    /// A new payment of these events that shares an input with each of the given proposals.
    pub(crate) fn draft_payments(
        &self,
        events: &[EventKey],
        avoid: &BTreeSet<Outpoint>,
        must_share: &[&Proposal],
    ) -> Result<Proposal, DraftError> {
        let sessions = events.iter().filter_map(|event| self.sessions.get(event));
        let payments: Vec<Payment> = sessions.map(|session| session.event.payment.clone()).collect();
        let purpose = if self.exit_prefix_of_all(events).is_some() { Purpose::Exit } else { Purpose::Pay };
        self.draft(purpose(&payments), avoid, must_share)
    }

    /// A void with a higher fee rate than the signed transactions for the event, because a node keeps the one that pays
    /// more.
    fn draft_void(
        &self,
        event: &EventKey,
        avoid: &BTreeSet<Outpoint>,
        must_share: &[&Proposal],
    ) -> Result<Proposal, DraftError> {
        let void = self.draft(Purpose::Void(&[*event]), avoid, must_share)?;
        let signed = self.proposals.naming(event).filter(|(_, tracked)| tracked.assembled.is_some());
        let paid = signed.filter_map(|(_, tracked)| fee_rate(&self.group, tracked.body.as_ref()?)).max();
        let Some(paid) = paid else { return Ok(void) };
        let more = FeeRate::new(paid.saturating_add(paid / 10).saturating_add(1));
        Ok(raise_fee(&self.group, &void, more, &self.policy.fee).unwrap_or(void))
    }

    pub(crate) fn draft(
        &self,
        purpose: Purpose<'_>,
        avoid: &BTreeSet<Outpoint>,
        must_share: &[&Proposal],
    ) -> Result<Proposal, DraftError> {
        let tags = self.served_tags();
        let order = Draft { purpose, tags: &tags, limits: &self.policy.fee, avoid, must_share };
        let drafted = draft(&self.group, &self.chain.view, &order)?;
        Ok(self.with_enough_coins(drafted))
    }

    /// Divides the change of a draft if the group has few coins.
    pub(crate) fn with_enough_coins(&self, drafted: Proposal) -> Proposal {
        // If the policy consolidates coins, the group stays well below the number at which that begins. Otherwise the
        // two would work against each other.
        let consolidated = self.policy.internal.consolidate.as_ref().map(|rules| rules.coins / 2);
        let coins = consolidated.map_or(ENOUGH_COINS, |half| ENOUGH_COINS.min(half as usize));
        divide_change(&self.group, &self.chain.view, drafted, &self.policy.fee, coins)
    }
}

/// A draft that `quorum` members can approve. It adds one member after another, and skips those with whom no draft is
/// possible. So a member whose approvals do not fit does not keep the others from agreeing.
fn draft_for_quorum<'a>(
    mut members: BTreeSet<MemberIndex>,
    others: impl Iterator<Item = &'a MemberIndex>,
    quorum: usize,
    draft: &impl Fn(&BTreeSet<MemberIndex>) -> Option<Proposal>,
) -> Option<Proposal> {
    let mut drafted = draft(&members);
    for member in others {
        if members.len() >= quorum {
            break;
        }
        let with_it = members.iter().copied().chain([*member]).collect();
        if let Some(proposal) = draft(&with_it) {
            (members, drafted) = (with_it, Some(proposal));
        }
    }
    drafted.filter(|_| members.len() >= quorum)
}
