//! Proposes *internal* transactions: sweeps, marks, consolidations, and the migration to the successor. They name no request
//! and pay only the group or its successor. They are approved, signed and followed like payments, but do not count as
//! progress of a view.

use crate::{
    coordinator::Coordinator, facts::proposing::internal::InternalDraft, parts::proposals::round::INTERNAL,
    prelude::*,
};

// A draft reads every UTXO, so a failed draft is retried only after this time.
const DRAFT_AGAIN: Millis = Millis(1_000);

impl<R: Rules> Coordinator<R> {
    /// Checks this view's internal proposal, or makes one if this signer is the proposer. Returns whether one is due.
    pub(crate) fn review_internal(&mut self) -> bool {
        let view = self.turns.views.view;
        let proposed = self.proposals.internal.proposed_in(view);
        if let Some(id) = proposed {
            self.approve_or_refuse(id, view);
        }
        let proposal = match self.draft_internal() {
            InternalDraft::Nothing | InternalDraft::Draft(Err(_)) => return false,
            InternalDraft::Later => return true,
            InternalDraft::Draft(Ok(proposal)) => proposal,
        };
        if self.facts().is_my_turn() && !proposed.is_some_and(|id| self.facts().is_under_way(&id)) {
            self.propose(proposal);
        }
        true
    }

    /// Drafts the proposal that is needed now and that this signer may approve: a sweep, a migration, a
    /// consolidation or a mark, in this order. If there is a successor, every other round of views is for sweeps.
    fn draft_internal(&mut self) -> InternalDraft {
        if !self.chain.synced {
            return InternalDraft::Nothing;
        }
        let free = |kind: ProposalKind| self.facts().may_sign(kind).is_ok();
        let successor = self.facts().successor().filter(|_| free(ProposalKind::Migrate));
        // A dishonest member may send each member another tag. Then each one wants a sweep that the others refuse. So
        // every other round of views is left to the migration.
        let round = self.turns.views.view / self.setup.round();
        let (sweeps, turn) = match successor {
            Some(_) => (round.is_multiple_of(2), round / 2),
            None => (true, round),
        };
        let sweep = match sweeps && free(ProposalKind::Sweep) {
            true => self.facts().draft_sweep(turn),
            false => InternalDraft::Nothing,
        };
        if matches!(sweep, InternalDraft::Later | InternalDraft::Draft(Ok(_))) {
            return self.facts().or_mark(sweep);
        }
        // UTXOs that cannot be swept do not block a migration or consolidation.
        let other = match successor.is_none()
            && free(ProposalKind::Consolidate)
            && self.facts().needs_consolidation()
        {
            true => self.draft_consolidation(),
            false => self.facts().draft_move_or_consolidation(successor),
        };
        if matches!(other, InternalDraft::Later | InternalDraft::Draft(Ok(_))) {
            return self.facts().or_mark(other);
        }
        // Each of the others would have carried the marks.
        self.facts().draft_mark()
    }

    /// Drafts the next consolidation for a large payment, once the wallet shows the result of the last one.
    fn draft_consolidation(&mut self) -> InternalDraft {
        let now = self.setup.now.monotonic;
        let rests =
            self.turns.failed_consolidation.as_ref().is_some_and(|(at, _)| now < at.plus(DRAFT_AGAIN));
        if rests || self.facts().is_merging() {
            return InternalDraft::Nothing;
        }
        if self.facts().proposed_now(&INTERNAL).is_some_and(|id| self.facts().is_under_way(&id)) {
            return InternalDraft::Later;
        }
        let obstacle = match self.facts().draft_from(|_: &BTreeSet<Outpoint>| false, &Purpose::Merge) {
            InternalDraft::Draft(Ok(merge)) if self.facts().check_internal_fee(&merge).is_ok() => {
                self.turns.set_failed_consolidation(None);
                return InternalDraft::Draft(Ok(merge));
            }
            InternalDraft::Draft(Ok(_)) => Some(format!(
                "consolidating them would cost more than the {} that `internalFees` in the policy allows \
                 within its window: raise that limit, or wait until earlier fees have left the window",
                self.policy.rules.internal.fees.max
            )),
            // The other UTXOs are not deep enough yet, or payments reserve them.
            InternalDraft::Draft(Err(DraftError::TooFewCoins(_)))
            | InternalDraft::Later
            | InternalDraft::Nothing => None,
            InternalDraft::Draft(Err(error)) => Some(format!(
                "they cannot be consolidated ({error}): allow a higher `fee` in the policy, or send the \
                 group a larger UTXO"
            )),
        };
        self.turns.set_failed_consolidation(Some((now, obstacle)));
        InternalDraft::Nothing
    }
}
