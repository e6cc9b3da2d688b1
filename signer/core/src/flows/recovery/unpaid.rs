//! Takes an administrator's word that ids were not paid in the history that this signer lacks.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
    /// Up to version 9 of the records, a release held nothing and left only its intervention.
    pub(crate) fn recall_release(&mut self) {
        let was_released = self.readiness.has_had(InterventionKind::QuarantineReleased);
        let gap = self.gaps.list.0.iter().rfind(|gap| was_released && gap.known == Known::OnWord);
        if self.gaps.lost.is_none() && (gap.is_some() || self.readiness.lacks_predecessors_history()) {
            self.gaps.lose_history(gap.map_or(0, |gap| gap.to), &mut self.out);
        }
    }

    /// Takes an administrator's word that the group has not paid these ids.
    pub(crate) fn on_unpaid(
        &mut self,
        source: Option<SourceName>,
        ids: Vec<String>,
        reason: String,
    ) -> Result<(), Ignored> {
        if self.facts().awaits_history() {
            return Err(Ignored::AwaitsHistory);
        }
        self.facts().lost_history().ok_or(Ignored::NothingToClear)?;
        let new = self.gaps.note_unpaid(&source, ids, &mut self.out)?;
        let source = source.map_or("every source".to_owned(), |source| format!("source {}", source.0));
        self.intervene(InterventionKind::Unpaid, format!("ids {} of {source}", new.join(" ")), reason);
        self.turns.recheck_all();
        Ok(())
    }
}
