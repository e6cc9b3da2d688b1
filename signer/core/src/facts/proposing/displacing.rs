//! Ends the deadlock of requests that different members approved first, and that do not fit into a spending limit together.
//!
//! Each member then holds the request that it has not approved. A payment that shares an input with the payments of the
//! other requests *displaces* them: the chain cannot accept both, so every member may approve it.

use crate::{
    facts::{Facts, tracked::Tracked},
    prelude::*,
};

impl<R: Rules> Facts<'_, R> {
    /// A payment that displaces the request's rivals. None if it has none, or if one of them has a lower event key. That
    /// one goes first, or each side would refuse the UTXOs that its own new payment reserves.
    pub(crate) fn displacing_payment(&self, event: &EventKey) -> Option<Proposal> {
        if !self.was_refused(event) {
            return None;
        }
        let is_unsigned =
            |it: &Tracked| it.is(ProposalKind::Pay) && it.assembled.is_none() && self.can_succeed(it);
        let mut rivals = BTreeSet::from([*event]);
        let mut must_share = self.live_approvals_of(event, |_| true);
        for tracked in self.all_tracked().filter(|it| it.has_approvals() && is_unsigned(it)) {
            let held = Vec::from_iter(tracked.events().iter().filter(|it| self.is_held_by_limit(it)));
            must_share.extend(tracked.body().filter(|_| !held.is_empty()));
            rivals.extend(held);
        }
        if rivals.len() == 1 || rivals.first() != Some(event) {
            return None;
        }
        let displaces = |body: &Proposal| must_share.iter().all(|other| body.shares_input_with(other));
        self.standing_proposal(event, ProposalKind::Pay, self.setup.quorum(), displaces)
            .or_else(|| self.draft_payments(&[*event], &self.coins_of_others(&rivals), &must_share).ok())
    }

    pub(crate) fn is_held_by_limit(&self, event: &EventKey) -> bool {
        let verdict = self.events.sessions.get(event).and_then(|session| session.verdict.as_ref());
        matches!(verdict, Some(Verdict::Hold { denial, .. }) if denial.code == DenialCode::VolumeExceeded)
    }
}
