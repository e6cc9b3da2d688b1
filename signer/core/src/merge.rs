//! Merges coins for a payment that needs more of them than one transaction can spend.
//!
//! A merge is a consolidation that needs no `consolidate` in the policy. A member approves it only while it sees such a
//! payment itself, and its fee counts against the limit of internal fees. The group makes one merge after the other,
//! and stops as soon as its largest coins are enough.

use std::{cmp::Reverse, collections::BTreeSet};

use igra_tx::{DraftError, EventKey, MAX_INPUTS, Outpoint, Proposal, ProposalId, ProposalKind, Purpose};

use crate::{Coordinator, Millis, internal::Wanted, rules::Rules, tracked::TrackedProposal};

// A draft looks at every coin, so one that failed is tried again only after this time.
const DRAFT_AGAIN: Millis = Millis(1_000);

/// The payments that wait for a merge.
#[derive(Clone, Debug, Default)]
pub(crate) struct Merging {
    /// The events that needed one, or the result of one, when they were last looked at.
    pub events: BTreeSet<EventKey>,
    /// When the last draft failed, and the obstacle if it does not pass by itself.
    failed: Option<(Millis, Option<String>)>,
}

impl Merging {
    /// Why this signer cannot merge coins, with the remedy.
    pub(crate) fn obstacle(&self) -> Option<String> {
        self.failed.as_ref()?.1.clone()
    }
}

impl<R: Rules> Coordinator<R> {
    /// Whether a payment waits for a merge. It does not if this signer has approved a transaction for it.
    pub(crate) fn needs_merge(&self) -> bool {
        let pays = |(id, tracked): (ProposalId, &TrackedProposal)| {
            let is_promised =
                tracked.own.is_some() || tracked.assembled.is_some() || self.signing.contains_key(&id);
            is_promised && tracked.is_live() && !self.is_outspent(tracked)
        };
        let mut unpaid =
            self.merging.events.iter().filter(|event| !self.proposals.naming(event).any(pays)).peekable();
        // The wallet may have changed since the events were looked at.
        let funds = unpaid.peek().map(|_| self.chain.funds_now(&self.group));
        funds.is_some_and(|funds| unpaid.any(|event| funds.needs_merge_for(self.amount_of(event))))
    }

    /// Drafts a batch from the smaller coins if a payment waits for the largest ones and the smaller ones are enough.
    /// Otherwise a stream of payments would keep the merged coins under way.
    pub(crate) fn draft_beside_merge(
        &self,
        events: &[EventKey],
        avoid: &BTreeSet<Outpoint>,
    ) -> (Vec<EventKey>, Result<Proposal, DraftError>) {
        if !self.merging.events.is_empty() {
            let mut coins: Vec<_> = self.chain.view.coins.values().collect();
            coins.sort_unstable_by_key(|coin| (Reverse(coin.amount), coin.outpoint));
            let largest = coins.iter().take(MAX_INPUTS).map(|coin| coin.outpoint);
            let drafted = self.draft_batch(events, &largest.chain(avoid.iter().copied()).collect());
            if drafted.1.is_ok() {
                return drafted;
            }
        }
        self.draft_batch(events, avoid)
    }

    /// Drafts the next merge, once the wallet shows the result of the last one.
    pub(crate) fn draft_merge(&mut self) -> Wanted {
        let now = self.now.monotonic;
        let rests =
            self.merging.failed.as_ref().is_some_and(|(at, _)| now.0 < at.0.saturating_add(DRAFT_AGAIN.0));
        if rests || self.is_merging() {
            return Wanted::Nothing;
        }
        if self.internal.proposed_in(self.views.view).is_some_and(|id| self.is_under_way(&id)) {
            return Wanted::Later;
        }
        let obstacle = match self.draft_from(|_: &BTreeSet<Outpoint>| false, &Purpose::Merge) {
            Wanted::Draft(Ok(merge)) if self.judge_internal_fee(&merge).is_ok() => {
                self.merging.failed = None;
                return Wanted::Draft(Ok(merge));
            }
            Wanted::Draft(Ok(_)) => Some(format!(
                "merging them would cost more than the {} that `internalFees` in the policy allows within its window: \
                 raise that limit, or wait until earlier fees have left the window",
                self.policy.internal.fees.max
            )),
            // The other coins are young, or payments hold them.
            Wanted::Draft(Err(DraftError::TooFewCoins(_))) | Wanted::Later | Wanted::Nothing => None,
            Wanted::Draft(Err(error)) => Some(format!(
                "they cannot be merged ({error}): allow a higher `fee` in the policy, or send the group a larger coin"
            )),
        };
        self.merging.failed = Some((now, obstacle));
        Wanted::Nothing
    }

    /// Whether a consolidation is signed and pays enough, and the wallet still shows its inputs.
    fn is_merging(&self) -> bool {
        let mut all_tracked = self.internal.proposals.iter().filter_map(|id| self.proposals.get(id));
        all_tracked.any(|tracked| {
            tracked.body.as_ref().is_some_and(|body| body.kind == ProposalKind::Consolidate)
                && self.may_be_taken(tracked)
                && tracked.assembled.is_some_and(|transaction| !self.is_underpriced(&transaction))
        })
    }
}
