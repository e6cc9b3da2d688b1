//! Handles the admin command which declares that ids were not paid in the history that this signer lacks.

use crate::{coordinator::Coordinator, prelude::*};

impl<R: Rules> Coordinator<R> {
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
