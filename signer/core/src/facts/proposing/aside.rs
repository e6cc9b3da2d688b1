//! Keeps events that cannot go on out of the way of those that can.
//!
//! Such an event ends no view, shares no transaction, and reserves no coin. All this is advice for proposers: nothing
//! here is a reason to approve anything.

use crate::{
    facts::{Facts, events::void::VoidReason, tracked::Tracked},
    prelude::*,
};

impl<R: Rules> Facts<'_, R> {
    /// Whether q members could approve a payment of the event as this signer holds it, or a void. If some members are
    /// known to be bound, only those count that can be reached.
    pub(crate) fn has_quorum_in_reach(&self, event: &EventKey, kind: ProposalKind) -> bool {
        let mut bound = self.bound_to_spent_coins(event);
        if kind == ProposalKind::Pay {
            bound.extend(self.told_otherwise(event));
        }
        bound.is_empty() || self.is_quorum_in_reach(|member| !bound.contains(member))
    }

    pub(crate) fn is_quorum_in_reach(&self, is_able: impl Fn(&MemberIndex) -> bool) -> bool {
        let is_in_reach = |member: &MemberIndex| *member == self.setup.me || self.peers.is_up(member);
        self.setup.group.indices().filter(is_in_reach).filter(is_able).count() >= self.setup.quorum()
    }

    /// Whether a proposal is a payment that cannot be signed, because too few members in reach agree on any of its
    /// events. It reserves no coin.
    pub(crate) fn lacks_quorum(&self, tracked: &Tracked) -> bool {
        let has_no_quorum = |event: &EventKey| {
            let Some(held) = self.payments_by_member(event) else { return false };
            let could_gather = |payload: &PayloadHash| {
                self.is_quorum_in_reach(|member| held.get(member).is_none_or(|other| other == payload))
            };
            self.is_contested(event) && !held.values().any(could_gather)
        };
        let pays = tracked.is(ProposalKind::Pay);
        pays && tracked.assembled.is_none() && tracked.events().iter().all(has_no_quorum)
    }

    /// Whether the void of an event waits for its turn. Anybody who may ask for payments can cause such voids, and each
    /// makes a coin young. An administrator's order does not wait.
    pub(crate) fn void_takes_turns(&self, event: &EventKey) -> bool {
        self.is_contested(event) && self.void_reason(event) != Some(VoidReason::Cancelled)
    }

    /// The events whose turn it is, among those whose voids take turns. It is one at a time, and none until the group
    /// can spend the output of the last void. A void also leaves its coins to payments that are bound to them. After a
    /// whole round of views without progress, nothing waits.
    ///
    /// An event whose approvals have lost their coins needs no void, because these approvals will be dead.
    pub(crate) fn voids_in_turn(&self) -> BTreeSet<EventKey> {
        let is_stuck = self.is_stuck();
        if !is_stuck && self.has_young_void() {
            return BTreeSet::new();
        }
        // Events whose approvals hold a coin; those of them that share it with a payment; those with a void already.
        let [mut holding, mut yielding, mut begun] = [(); 3].map(|()| BTreeSet::<EventKey>::new());
        for coin in &self.unspent_inputs() {
            let mut events = BTreeSet::<EventKey>::new();
            for tracked in self.spending(coin).filter(|tracked| tracked.has_approvals()) {
                events.extend(tracked.events());
                if tracked.is(ProposalKind::Void) {
                    if !is_stuck && self.may_be_taken(&tracked) && !self.is_outspent(&tracked) {
                        // A signed void needs another turn only if its fee has to be raised.
                        return tracked.events().iter().copied().collect();
                    }
                    begun.extend(tracked.events());
                }
            }
            if events.iter().any(|event| self.waits_to_be_paid(event)) {
                yielding.extend(&events);
            }
            holding.extend(events);
        }
        let due = holding.into_iter().filter(|event: &EventKey| {
            self.events.waiting.contains(event)
                && self.void_takes_turns(event)
                && self.needs_void(event)
                && self.has_quorum_in_reach(event, ProposalKind::Void)
        });
        if is_stuck {
            return due.collect();
        }
        let first = due
            .filter(|event| !yielding.contains(event))
            .min_by_key(|event| (!begun.contains(event), *event));
        first.into_iter().collect()
    }

    pub(crate) fn has_young_void(&self) -> bool {
        let young = self.chain.younger_than(self.setup.group.depths().coin);
        young.filter_map(|record| record.link.as_ref()).any(|link| link.kind == ProposalKind::Void)
    }

    pub(crate) fn waits_to_be_paid(&self, event: &EventKey) -> bool {
        self.events.waiting.contains(event)
            && self.events.sessions.get(event).is_some_and(|session| session.verdict == Some(Verdict::Allow))
            && !self.is_contested(event)
            && !self.needs_void(event)
    }
}
