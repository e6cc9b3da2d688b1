//! Finds the UTXOs that a draft should avoid, because other proposals reserve them or members refuse them.

use crate::{
    facts::{Facts, tracked::Tracked},
    prelude::*,
};

impl<R: Rules> Facts<'_, R> {
    /// The UTXOs that a draft for these requests should avoid, because proposals for other requests reserve them. The
    /// reservations are advisory: after a round of views without progress, only signed transactions keep theirs.
    pub(crate) fn coins_of_others(&self, events: &BTreeSet<EventKey>) -> BTreeSet<Outpoint> {
        self.coins_to_avoid(events, |tracked| self.reserves_its_coins(tracked))
    }

    pub(crate) fn reserves_its_coins(&self, tracked: &Tracked) -> bool {
        // A member that every reachable quorum needs can stop the group anyway, so its approval alone reserves UTXOs.
        let is_needed = || {
            tracked.has_approvals()
                && !self.is_quorum_in_reach(|member| !tracked.approvals.contains_key(member))
        };
        (tracked.is_backed(self.setup.max_faulty()) || self.is_proposed_now(tracked) || is_needed())
            && !self.lacks_quorum(tracked)
            && (!self.is_stuck() || self.may_be_accepted(tracked))
    }

    /// Whether the chain can accept the proposal: it is signed, may still become final, and the Kaspa node reports all
    /// its inputs. If an input is missing, such as a deposit that a reorganisation removed, the transaction may never
    /// be accepted, and nothing proves that it can never become final. Its other inputs must not stay reserved forever.
    pub(crate) fn may_be_accepted(&self, tracked: &Tracked) -> bool {
        let shown = |body: &Proposal| {
            body.inputs.iter().all(|coin| self.chain.view.coins.contains_key(&coin.outpoint))
        };
        tracked.is_live() && tracked.assembled.is_some() && tracked.body().is_some_and(shown)
    }

    /// Whether the proposal was made in this view or the one before, so that approvals of it may still be in flight.
    fn is_proposed_now(&self, tracked: &Tracked) -> bool {
        tracked.is_live() && tracked.view.is_some_and(|view| self.turns.views.view <= view.saturating_add(1))
    }

    /// UTXOs that are spent already, that too many members refuse, or that proposals for other requests reserve.
    pub(crate) fn coins_to_avoid(
        &self,
        events: &BTreeSet<EventKey>,
        holds: impl Fn(&Tracked) -> bool,
    ) -> BTreeSet<Outpoint> {
        let held = |outpoint: &Outpoint| {
            // An approval that awaits its signature reserves UTXOs too, because one step drafts many payments.
            self.spending(outpoint).any(|tracked| {
                let other = !tracked.events().iter().any(|event| events.contains(event));
                other && (holds(&tracked) || tracked.is_asked)
            })
        };
        let shown = &self.chain.view.coins;
        let refused = self.proposals.refused_coins.keys().copied();
        let refused = refused.filter(|o| shown.contains_key(o) && self.is_widely_refused(o));
        let held = self.unspent_inputs().into_iter().filter(|o| shown.contains_key(o) && held(o));
        self.chain.leaving.iter().copied().chain(refused).chain(held).collect()
    }

    fn is_widely_refused(&self, outpoint: &Outpoint) -> bool {
        let spare = self.setup.max_down();
        let lasting = self.setup.timing.view_timeout_cap.0;
        let fresh = |at: &Millis| self.setup.now.monotonic.0 <= at.0.saturating_add(lasting);
        let refusals = self.proposals.refused_coins.get(outpoint);
        refusals.is_some_and(|members| members.values().filter(|at| fresh(at)).count() > spare)
    }
}
