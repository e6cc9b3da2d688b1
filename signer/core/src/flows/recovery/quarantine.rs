//! Enters and leaves quarantine.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Enters quarantine, or restarts it with a new sweep tag.
    pub(crate) fn enter_quarantine(&mut self, cause: QuarantineCause) {
        if !R::holds(Rule::Quarantine) {
            return;
        }
        let prohibitions = self.facts().prohibitions_after(cause);
        self.readiness.set_prohibitions(prohibitions, &mut self.out);
        self.readiness.enter_quarantine(cause, &self.setup, &mut self.out);
        self.open_gap_from_start();
        self.gaps.end_hold(&mut self.out);
        self.turns.recheck_all();
    }

    /// Handles a proof, from a peer or from the chain, that the database once had more than it has now.
    pub(crate) fn on_rolled_back(&mut self) {
        if !self.readiness.is_recovering() {
            self.enter_quarantine(QuarantineCause::StoreBehind);
        }
    }

    /// Drops the assumption that the group is as new as the database. The unread part of the chain becomes a gap.
    pub(crate) fn open_gap_from_start(&mut self) {
        if let Some(unseen) = self.readiness.assumed_through() {
            self.readiness.set_first_start(FirstStart::Decided, &mut self.out);
            self.gaps.add(0, unseen, &mut self.out);
        }
    }

    /// Checks that the database knows each transaction with this signer's signature. Once a sweep tag is drawn, an
    /// unknown transaction is no new cause for quarantine, because it was signed before the tag was drawn.
    pub(crate) fn look_for_own_signature(&mut self, transaction: &AcceptedTransaction) {
        let own = transaction.signers.contains(&self.setup.me) && !self.archive.has_signed(&transaction.id);
        if own && self.readiness.own_tag().is_none() {
            self.enter_quarantine(QuarantineCause::SignatureUnknown);
        }
    }

    /// Decides once whether an empty database can be trusted, from the first wallet and chain data of the Kaspa node.
    /// The group must be as new as the database.
    pub(crate) fn decide_first_start(&mut self) {
        if self.readiness.first_start != FirstStart::Undecided || !self.chain.is_read() {
            return;
        }
        self.turns.recheck_all();
        if let Some(unread) = self.gaps.unread.filter(|unread| self.facts().was_used_before(*unread)) {
            self.gaps.set_unread(None, &mut self.out);
            self.gaps.add(0, unread, &mut self.out);
        }
        let mut first_start = FirstStart::Decided;
        let shown = |record: &ChainRecord| record.by_group || !record.pays.is_empty();
        if !self.chain.view.coins.is_empty() || self.chain.accepted.values().any(shown) {
            self.enter_quarantine(QuarantineCause::StoreEmpty);
        } else if self.readiness.quarantine.is_none() && self.gaps.list != GapList::default() {
            // The wallet has no UTXOs, so there is no history to miss, unless the wallet was emptied before.
            if let Some(unseen) = self.gaps.list.missing_through() {
                first_start = FirstStart::Assumed { unseen };
                self.gaps.lose_history(unseen, &mut self.out);
            }
            self.gaps.forget_all(&mut self.out);
        }
        self.readiness.set_first_start(first_start, &mut self.out);
    }

    pub(crate) fn on_drawn(&mut self, random: [u8; 32]) -> Result<(), Ignored> {
        self.readiness.draw_tag(random, self.chain.sink, &mut self.out)?;
        self.greet_all();
        self.turns.recheck_all();
        Ok(())
    }

    pub(crate) fn on_release(&mut self, reason: String) -> Result<(), Ignored> {
        let quarantine = self.readiness.quarantine.as_ref().ok_or(Ignored::NothingToClear)?;
        let causes: Vec<&str> = quarantine.causes.iter().map(|cause| cause.as_str()).collect();
        self.gaps.close_by_admin(&mut self.out);
        self.end_quarantine(true);
        self.intervene(InterventionKind::QuarantineReleased, causes.join(", "), reason);
        Ok(())
    }

    pub(crate) fn on_confirm_records(&mut self, reason: String) -> Result<(), Ignored> {
        // The chain data may still reveal a loss of records, which would undo the confirmation.
        if !self.chain.is_read() || self.readiness.first_start == FirstStart::Undecided {
            return Err(Ignored::NotFollowed);
        }
        if self.readiness.prohibitions != Prohibitions::Kept {
            let about = "its cancels, vetoes, freezes and timelock".to_owned();
            self.intervene(InterventionKind::RecordsConfirmed, about, reason);
            self.note_confirmed();
            self.leave_quarantine_due();
        }
        Ok(())
    }

    /// Lets a copy of a database replace its original. The peers then supply the stops that it lacks.
    pub(crate) fn on_rejoin(&mut self, reason: String) {
        if self.readiness.is_copy {
            self.readiness.set_copy(false, &mut self.out);
            self.intervene(InterventionKind::Rejoined, "its copy of a database".to_owned(), reason);
        }
    }

    fn note_confirmed(&mut self) {
        self.readiness.set_copy(false, &mut self.out);
        self.readiness.set_prohibitions(Prohibitions::Kept, &mut self.out);
        self.ask_for_waiting_signatures();
        self.turns.recheck_all();
    }

    pub(crate) fn end_quarantine(&mut self, is_released: bool) {
        self.readiness.end_quarantine(is_released, &mut self.out);
        self.gaps.histories.clear();
        self.greet_all();
        self.ask_for_waiting_signatures();
        self.turns.recheck_all();
    }

    pub(crate) fn leave_quarantine_due(&mut self) {
        // Store that no confirmation is needed, so that a peer may go down during the sweep.
        if self.readiness.prohibitions != Prohibitions::Kept && !self.facts().needs_confirmation() {
            self.note_confirmed();
        }
        if self.readiness.quarantine.is_some() && self.facts().missing().is_empty() {
            self.out.note(Note::QuarantineLeft);
            self.end_quarantine(false);
        }
    }

    pub(crate) fn refresh_tags(&mut self) {
        let final_depth = self.setup.group.depths().final_;
        if self
            .readiness
            .active_tags_mut()
            .refresh(self.chain.tip_daa, final_depth, |member| self.peers.is_up(member))
        {
            self.turns.recheck_all();
        }
    }

    /// Enters quarantine for each sign at startup that the database may have lost records.
    pub(crate) fn quarantine_at_start(&mut self, warnings: StoreWarnings, is_behind: bool) {
        if self.readiness.quarantine.is_some() {
            self.open_gap_from_start();
        }
        if warnings.backup || warnings.other_volume {
            self.readiness.set_copy(true, &mut self.out);
        }
        let causes = [
            (warnings.backup, QuarantineCause::Backup),
            (warnings.other_volume, QuarantineCause::OtherVolume),
            (is_behind, QuarantineCause::StoreBehind),
        ];
        causes.into_iter().filter(|(is_so, _)| *is_so).for_each(|(_, cause)| self.enter_quarantine(cause));
    }
}
