//! Chooses the proposal for a request that already has approvals. It prefers a proposal that the anchor rule lets most
//! members approve, so that members who approved different proposals converge.

use std::cmp::Reverse;

use crate::{
    facts::{Facts, tracked::Tracked},
    prelude::*,
};

impl<R: Rules> Facts<'_, R> {
    /// Chooses a void if the request must not be paid any more, and a payment otherwise. If a transaction of that kind
    /// is signed but pays too low a fee, the result is its fee bump (RBF).
    pub(crate) fn choose(&self, event: &EventKey) -> Result<Proposal, DraftError> {
        let kind = if self.needs_void(event) { ProposalKind::Void } else { ProposalKind::Pay };
        let displacing = || (kind == ProposalKind::Pay).then(|| self.displacing_payment(event)).flatten();
        self.fee_bump_for(event, kind).or_else(displacing).map_or_else(|| self.choose_for(event, kind), Ok)
    }

    /// Tries these in order:
    /// 1. an existing proposal for all contending requests that every member is free to approve
    /// 2. a new draft that conflicts with each *live* approval (its proposal may still become final), for all
    ///    contending requests, which all can approve
    /// 3. an existing proposal that a quorum is free to approve
    /// 4. a new draft that conflicts with each live approval of some quorum
    /// 5. a new draft that conflicts with each live approval of this member
    fn choose_for(&self, event: &EventKey, kind: ProposalKind) -> Result<Proposal, DraftError> {
        let members = self.setup.members();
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
        let some = || self.standing_proposal(event, kind, self.setup.quorum(), |_| true);
        if let Some(proposal) = some().or_else(|| self.draft_for_some(event, kind, &reserved)) {
            return Ok(proposal);
        }
        // Reservations are advisory. After a round of views without progress, only signed transactions keep UTXOs.
        if !self.is_stuck() {
            return Err(first);
        }
        let signed = self.coins_to_avoid(&BTreeSet::from([*event]), |tracked| self.may_be_accepted(tracked));
        self.draft_for_some(event, kind, &signed).ok_or(first)
    }

    /// The most approved proposal that passes this signer's checks and that at least `free` members may approve.
    pub(super) fn standing_proposal(
        &self,
        event: &EventKey,
        kind: ProposalKind,
        free: usize,
        fits: impl Fn(&Proposal) -> bool,
    ) -> Option<Proposal> {
        let usable = self.listed(event).filter(|tracked| {
            tracked.is(kind)
                && tracked.body().is_some_and(&fits)
                && tracked.is_live()
                && self.can_gather(tracked, free)
        });
        usable.max_by_key(|tracked| (tracked.approvers().len(), Reverse(tracked.id)))?.body().cloned()
    }

    fn can_gather(&self, tracked: &Tracked, needed: usize) -> bool {
        let Some(body) = tracked.body() else { return false };
        let tied: BTreeSet<MemberIndex> =
            self.tied_elsewhere(body).into_iter().chain(self.refusing(tracked)).collect();
        let free = self.setup.members() - tied.len();
        let is_in_reach = |event: &EventKey| self.has_quorum_in_reach(event, body.kind);
        free >= needed && body.events.iter().all(is_in_reach) && self.would_approve(body)
    }

    /// Members that refused the proposal within the last round of views.
    fn refusing(&self, tracked: &Tracked) -> impl Iterator<Item = MemberIndex> {
        tracked.refusals.iter().filter(|(_, view)| self.is_recent(**view)).map(|(member, _)| *member)
    }

    /// Members that approved a live proposal for one of the same requests, with which this proposal does not conflict.
    fn tied_elsewhere(&self, body: &Proposal) -> BTreeSet<MemberIndex> {
        let engaged = self.naming_any(&body.events).filter(|tracked| tracked.has_approvals());
        let apart = engaged.filter(|tracked| tracked.body().is_some_and(|other| !self.excludes(body, other)));
        apart.flat_map(|tracked| tracked.approvers()).collect()
    }

    /// A draft that every member can approve, for the request and the requests that contend with it for UTXOs.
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
                // A request that cannot be paid now must not delay the others.
                let joined =
                    joined.filter(|proposal| !self.is_refused(proposal) && self.would_approve(proposal));
                joined.map_or_else(|| self.draft_with_mates(event, avoid, &bound), Ok)
            }
        }
    }

    /// Keeps the rest of the request's batch together if that is possible, and pays the request alone otherwise.
    fn draft_with_mates(
        &self,
        event: &EventKey,
        avoid: &BTreeSet<Outpoint>,
        bound: &[&Proposal],
    ) -> Result<Proposal, DraftError> {
        let alone = self.draft_payments(&[*event], avoid, bound)?;
        let mates = Some(self.batch_mates(event))
            .filter(|mates| mates.len() > 1 && mates.contains(event) && !self.is_stuck());
        let together = mates.and_then(|mates| self.draft_payments(&mates, avoid, bound).ok());
        Ok(together.filter(|proposal| !self.is_refused(proposal)).unwrap_or(alone))
    }

    fn is_refused(&self, proposal: &Proposal) -> bool {
        let tracked = self.tracked(&proposal.id());
        tracked.is_some_and(|tracked| self.refusing(&tracked).count() > self.can_spare())
    }

    /// A draft that shares an input with each live approval of some quorum or, failing that, of this member.
    fn draft_for_some(
        &self,
        event: &EventKey,
        kind: ProposalKind,
        avoid: &BTreeSet<Outpoint>,
    ) -> Option<Proposal> {
        let draft = |members: &BTreeSet<MemberIndex>| {
            let bound = self.live_approvals_of(event, |tracked| {
                tracked.approvers().iter().any(|member| members.contains(member))
            });
            match kind {
                ProposalKind::Void => self.draft_void(event, avoid, &bound).ok(),
                ProposalKind::Pay
                | ProposalKind::Consolidate
                | ProposalKind::Sweep
                | ProposalKind::Migrate => self.draft_with_mates(event, avoid, &bound).ok(),
            }
        };
        let (quorum, others) = (self.setup.quorum(), self.least_bound_first(event));
        let starts = [BTreeSet::from([self.setup.me]), BTreeSet::new()];
        let turns = starts.iter().flat_map(|start| (0..others.len().max(1)).map(move |turn| (start, turn)));
        let mut gathered = turns.map(|(start, turn)| {
            let (later, sooner) = others.split_at(turn);
            draft_for_quorum(start.clone(), sooner.iter().chain(later), quorum, &draft)
        });
        gathered.find_map(|proposal| proposal).or_else(|| draft(&BTreeSet::from([self.setup.me])))
    }

    /// The other members, those with the fewest live approvals first. A member that approved a proposal whose body is
    /// not known here is left out, because no draft can be made to share an input with that proposal.
    fn least_bound_first(&self, event: &EventKey) -> Vec<MemberIndex> {
        let unseen: BTreeSet<MemberIndex> = self
            .listed(event)
            .filter(|tracked| tracked.body.is_none() && tracked.is_live())
            .flat_map(|tracked| Vec::from_iter(tracked.approvals.keys().copied()))
            .collect();
        let approved = |member: &MemberIndex| {
            self.live_approvals_of(event, |tracked| tracked.approvers().contains(member)).len()
        };
        let mut others: Vec<MemberIndex> =
            self.setup.group.indices().filter(|m| *m != self.setup.me && !unseen.contains(m)).collect();
        others.sort_by_key(|member| (approved(member), *member));
        others
    }

    /// The bodies of live approved proposals that name the request and for which `binds` returns true.
    pub(super) fn live_approvals_of(
        &self,
        event: &EventKey,
        binds: impl Fn(&Tracked) -> bool,
    ) -> Vec<&Proposal> {
        self.approved_for(event).filter(binds).filter_map(|tracked| tracked.body()).collect()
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
