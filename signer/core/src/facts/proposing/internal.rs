//! Drafts sweeps, consolidations, and the migration to the successor.

use crate::{
    facts::{Facts, tracked::Tracked},
    prelude::*,
};

/// The sweep, consolidation or migration that this signer would propose now.
pub(crate) enum InternalDraft {
    /// No proposal is needed, a signed transaction already serves the purpose, or there is no memory for another.
    Nothing,
    /// A proposal is needed, but it exists already, or proposals for requests reserve its UTXOs and still progress.
    Later,
    Draft(Result<Proposal, DraftError>),
}

impl<R: Rules> Facts<'_, R> {
    /// Whether a proposal is not fully signed yet, but can still succeed.
    pub(crate) fn is_under_way(&self, id: &ProposalId) -> bool {
        self.tracked(id).is_some_and(|tracked| tracked.assembled.is_none() && self.can_succeed(&tracked))
    }

    /// Drafts a sweep for the first tag for which that is possible.
    pub(crate) fn draft_sweep(&self, turn: u64) -> InternalDraft {
        if self.readiness.served_tags().is_empty() || self.lacks_memory_to_move_coins() {
            return InternalDraft::Nothing;
        }
        let mut stands = InternalDraft::Nothing;
        for coins in self.coins_to_sweep(turn) {
            match self.draft_from(|taken| coins.is_subset(taken), &Purpose::Sweep(&coins)) {
                drafted @ InternalDraft::Draft(Ok(_)) => return drafted,
                InternalDraft::Later => stands = InternalDraft::Later,
                failed @ InternalDraft::Draft(Err(_)) if matches!(stands, InternalDraft::Nothing) => {
                    stands = failed
                }
                InternalDraft::Draft(Err(_)) | InternalDraft::Nothing => {}
            }
        }
        stands
    }

    pub(crate) fn draft_move_or_consolidation(&self, successor: Option<&Script>) -> InternalDraft {
        let all_in = |taken: &BTreeSet<Outpoint>| {
            self.chain.view.spendable(&self.setup.group).all(|coin| taken.contains(&coin.outpoint))
        };
        if let Some(successor) = successor {
            return match self.lacks_memory_to_move_coins() {
                true => InternalDraft::Nothing,
                false => self.draft_from(all_in, &Purpose::Migrate(successor)),
            };
        }
        if self.turns.is_memory_short
            || self.may_sign(ProposalKind::Consolidate).is_err()
            || self.may_consolidate().is_err()
            || self.needs_its_pool()
        {
            return InternalDraft::Nothing;
        }
        match self.draft_from(all_in, &Purpose::Consolidate) {
            // A consolidation is optional, so it does not wait for reserved UTXOs.
            InternalDraft::Later => InternalDraft::Nothing,
            wanted => wanted,
        }
    }

    /// Drafts a proposal without the UTXOs that proposals for requests reserve. These carry the sweep tags too, except
    /// for exits. After a round of views without progress, only signed transactions keep their UTXOs. `all_in` checks
    /// whether a set contains all UTXOs that the purpose must spend.
    pub(crate) fn draft_from(
        &self,
        all_in: impl Fn(&BTreeSet<Outpoint>) -> bool,
        purpose: &Purpose<'_>,
    ) -> InternalDraft {
        self.draft_avoiding(all_in, |avoid| self.draft(*purpose, avoid, &[]))
    }

    /// The same, with a function that drafts the proposal without the given UTXOs.
    pub(crate) fn draft_avoiding(
        &self,
        all_in: impl Fn(&BTreeSet<Outpoint>) -> bool,
        draft: impl FnOnce(&BTreeSet<Outpoint>) -> Result<Proposal, DraftError>,
    ) -> InternalDraft {
        // A signed transaction that needs a fee bump reserves nothing, so it may be drafted again.
        let taken = |tracked: &Tracked| self.awaits_acceptance(tracked) && self.may_be_accepted(tracked);
        let held = |tracked: &Tracked| {
            !tracked.events().is_empty() && tracked.has_approvals() && !self.lacks_quorum(tracked)
                || self.awaits_acceptance(tracked)
        };

        let nothing = BTreeSet::new();
        let (mut avoid, signed) = (self.coins_to_avoid(&nothing, held), self.coins_to_avoid(&nothing, taken));
        if all_in(&signed) {
            return InternalDraft::Nothing;
        }
        if all_in(&avoid) {
            if !self.is_stuck() {
                return InternalDraft::Later;
            }
            avoid = signed;
        }
        InternalDraft::Draft(draft(&avoid))
    }
}
