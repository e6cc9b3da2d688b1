//! Finds new anchors for approved proposals whose inputs other transactions have spent.
//!
//! Such a proposal is *dead* (can never become final) only after final depth, an hour on mainnet. Until then the anchor
//! rule allows a proposal that spends the change of the *winner*, the transaction that spent its inputs, or of a
//! descendant of the winner.

use std::borrow::Cow;

use crate::{facts::Facts, prelude::*};

/// The most transactions to search for change. If none is found, the proposal binds its approvers until it is dead.
const MAX_DESCENDANTS: usize = 256;

impl<R: Rules> Facts<'_, R> {
    /// The members that can approve nothing for the request now: other transactions spent all inputs of a proposal that
    /// they approved, and no winner's change is spendable.
    pub(crate) fn bound_to_spent_coins(&self, event: &EventKey) -> BTreeSet<MemberIndex> {
        let mut bound = BTreeSet::new();
        for tracked in self.approved_for(event) {
            let Some(lost) = tracked.body().filter(|body| self.has_lost_inputs(body)) else { continue };
            if self.winners_change(lost).next().is_none() {
                bound.extend(tracked.approvers());
            }
        }
        bound
    }

    /// A stand-in for `approved`, for coin selection only. If others have spent all its inputs, the winners' change
    /// replaces them. So a draft that shares an input with the stand-in conflicts with the real proposal.
    pub(crate) fn with_anchors<'p>(&self, approved: &'p Proposal) -> Cow<'p, Proposal> {
        if !self.has_lost_inputs(approved) {
            return Cow::Borrowed(approved);
        }
        let inputs = Vec::from_iter(self.winners_change(approved).cloned());
        if inputs.is_empty() {
            Cow::Borrowed(approved)
        } else {
            Cow::Owned(Proposal { inputs, ..approved.clone() })
        }
    }

    fn has_lost_inputs(&self, proposal: &Proposal) -> bool {
        let is_spent = |coin: &Coin| self.chain.spent.contains_key(&coin.outpoint);
        !proposal.inputs.is_empty() && proposal.inputs.iter().all(is_spent)
    }

    /// The spendable UTXOs that descend from the spenders of the proposal's inputs, and that no other request reserves.
    fn winners_change(&self, lost: &Proposal) -> impl Iterator<Item = &Coin> {
        let spenders = lost.inputs.iter().filter_map(|coin| self.chain.spent.get(&coin.outpoint));
        let (mut open, mut seen) = (Vec::from_iter(spenders), BTreeSet::new());
        // If the proposal itself was accepted, it has no rival.
        open.retain(|id| {
            self.chain.accepted.get(id).is_some_and(|record| event_keys_of(record) != lost.events)
        });
        let descendants = std::iter::from_fn(move || {
            let id = std::iter::from_fn(|| open.pop()).find(|id| seen.insert(**id))?;
            open.extend(self.chain.spent.range(outputs_of(id)).map(|(_, child)| child));
            Some(id)
        });
        let coins = descendants
            .take(MAX_DESCENDANTS)
            .flat_map(|id| self.chain.view.coins.range(outputs_of(id)))
            .map(|(_, coin)| coin);
        self.chain.view.spendable_among(&self.setup.group, coins).filter(|coin| self.is_free_for(lost, coin))
    }

    fn is_free_for(&self, lost: &Proposal, coin: &Coin) -> bool {
        let mut holders =
            self.spending(&coin.outpoint).filter(|other| other.is_asked || self.reserves_its_coins(other));
        !self.chain.spent.contains_key(&coin.outpoint)
            && holders.all(|other| other.events().iter().any(|event| lost.events.contains(event)))
    }
}
