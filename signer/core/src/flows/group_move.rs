//! Moves a group to its successor, and lets a new group begin once its predecessor's funds have arrived.
//!
//! A policy comes from Kubernetes, where one edit reaches every member. The move of a whole wallet must not depend on
//! one edit, so the policy only proposes a successor. A member moves funds only to the address that its own
//! administrator confirmed.

use crate::{
    coordinator::Coordinator,
    facts::{predecessor::Awaited, tracked::Tracked},
    parts::proposals::round::INTERNAL,
    prelude::*,
};

impl<R: Rules> Coordinator<R> {
    /// Imports a page of final outcomes from the payment history of this group or its predecessor.
    ///
    /// A member imports them even if it knows of no gap, because it may be wrong: its key may be dated too late, and
    /// its Kaspa node does not show the payments of the predecessor's predecessor.
    pub(crate) fn on_past_events(&mut self, mut events: Vec<PastEvent>, reason: String) {
        for past in events.iter_mut().filter(|past| past.ended.kind == ProposalKind::Void) {
            if let Some(stops) = past.stops.take() {
                self.add_reported_stops(&past.ended.event, stops);
            }
        }
        // A transaction that differs from the recorded one raises an alarm, unless it is only disputed (score 0).
        let is_news = |it: &EndedEvent| match self.archive.tombstone(&it.event) {
            Some(known) => known.transaction != it.transaction && it.daa_score > 0,
            None => true,
        };
        events.retain(|past| is_news(&past.ended));
        let page = Vec::from_iter(events.iter().map(|past| past.ended));
        self.note_page(InterventionKind::EndedElsewhere, &page, reason);
        for PastEvent { ended, recipient, amount_sompi, stops: _ } in events {
            let EndedEvent { event, transaction, kind, daa_score } = ended;
            if daa_score == 0 {
                self.events.dispute(event, transaction, &mut self.out);
                continue;
            }
            let script = recipient.and_then(|to| Script::of_address(self.setup.group.network(), &to).ok());
            let paid = script.zip(amount_sompi.and_then(|amount| amount.parse().ok()).map(Sompi));
            if let Some((script, amount)) =
                paid.filter(|_| kind == ProposalKind::Pay && !self.archive.has_ended(&event))
            {
                self.spend(&[event], &[igra_tx::Output { script, amount }], daa_score);
            }
            self.end(event, kind, transaction, daa_score);
        }
    }

    /// Records that the imported history of the predecessor is complete. It must cover all that the Kaspa node lacks.
    pub(crate) fn on_predecessor_known(&mut self, through: u64, reason: String) -> Result<(), Ignored> {
        let (succession, unseen) = self.readiness.unseen_history()?;
        if through < unseen {
            return Err(Ignored::NotFollowed);
        }
        let claim = succession.claim.filter(|claim| *claim != ReleaseClaim::Paid);
        self.readiness.note_known(Some(through), claim, &mut self.out);
        let about = format!("what the predecessor paid up to DAA score {through}");
        self.intervene(InterventionKind::PredecessorKnown, about, reason);
        self.end_predecessor_wait_due();
        Ok(())
    }

    /// Records that peers or an import supplied the whole history of an interval, including the predecessor's payments.
    ///
    /// If the Kaspa node has pruned the move, this signer now stops waiting, as the other members did. More members
    /// than may be faulty report that the move is over, and at least one of them is honest. So a payment that the
    /// predecessor signed is recorded here, is in the part of the chain that the node still has, or can never be
    /// accepted.
    pub(crate) fn note_history_received(&mut self, from: u64, to: u64) {
        let needs = self.facts().awaits_predecessor()
            || self.readiness.released_through().is_some_and(|through| through <= to);
        let Some(succession) = self.readiness.succession.filter(|_| from == 0 && needs) else { return };
        let has_forgotten = self.facts().unseen_move().is_some_and(|unseen| unseen <= to);
        self.readiness.note_known(succession.known.max(Some(to)), None, &mut self.out);
        if has_forgotten {
            self.out.note(Note::PredecessorMoved);
            self.begin(None);
        } else {
            self.end_predecessor_wait_due();
        }
    }

    pub(crate) fn end_predecessor_wait_due(&mut self) {
        // The check may read many UTXOs, so it runs only when the wallet and the chain data describe the same moment.
        if !self.facts().awaits_predecessor() || !self.facts().wallet_matches_chain() {
            return;
        }
        let awaited = self.facts().awaited();
        self.readiness.set_lacks_only_history(awaited == [Awaited::History]);
        if awaited.is_empty() {
            self.out.note(Note::PredecessorMoved);
            self.begin(None);
        }
    }

    pub(crate) fn begin(&mut self, claim: Option<ReleaseClaim>) {
        self.readiness.begin(claim, self.setup.now.utc, &mut self.out);
        self.ask_for_waiting_signatures();
        self.turns.recheck_all();
    }

    /// Handles the admin command that ends the wait for the predecessor. The command applies only to this signer, so
    /// other members must not stop waiting because of it (`on_ask_history`).
    pub(crate) fn on_release_predecessor(&mut self, reason: String) -> Result<(), Ignored> {
        if !self.facts().awaits_predecessor() {
            return Err(Ignored::NothingToClear);
        }
        let awaited = self.facts().awaited();
        let about = awaited.iter().map(Awaited::as_str).collect::<Vec<_>>().join(", ");
        let is_still_so = awaited.iter().all(|awaited| matches!(awaited, Awaited::Node | Awaited::History));
        let claim = if self.readiness.lacks_only_history && is_still_so {
            ReleaseClaim::Paid
        } else {
            ReleaseClaim::Over
        };
        self.begin(Some(claim));
        if self.readiness.lacks_predecessors_history() {
            self.gaps.lose_history(0, &mut self.out);
        }
        self.intervene(InterventionKind::PredecessorReleased, about, reason);
        Ok(())
    }

    /// A member pays nothing while a migration that it approved can become final. If none can any more, and the chain
    /// has accepted none, the move was called off.
    pub(crate) fn update_is_migrating(&mut self) {
        let binds = |it: Tracked| it.own.is_some() && it.is_live() && it.is(ProposalKind::Migrate);
        let is_migrating = self.facts().listed(&INTERNAL).any(binds);
        self.readiness.set_migrating(is_migrating);
    }

    pub(crate) fn on_confirm_successor(&mut self, successor: Script, reason: String) -> Result<(), Ignored> {
        if self.policy.rules.internal.successor.as_ref() != Some(&successor) {
            return Err(Ignored::OtherSuccessor);
        }
        self.readiness.confirm_successor(&successor, &mut self.out)?;
        self.intervene(InterventionKind::SuccessorConfirmed, self.setup.format_address(&successor), reason);
        self.turns.recheck_all();
        Ok(())
    }
}
