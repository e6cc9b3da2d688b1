//! Holds every event that may have been paid in a gap, until the history is known or a person says that it was not.
//!
//! Nothing in a request shows its age: a list that runs again signs its old ids anew. So only a person can tell which
//! ids are new. Such an event is not voided and does not expire either, because both invite a request under a new id.

use std::collections::BTreeSet;

use borsh::{BorshDeserialize, BorshSerialize};

use super::Known;
use crate::{
    Coordinator, Denial, DenialCode, Ignored, InterventionKind, Row, SourceName, Step, VerifiedEvent,
    rules::{Rule, Rules},
};

// Maximum number of ids that administrators may name after one release.
const MAX_IDS: usize = 10_000;
/// An id that ends with this stands for all ids that begin like it.
const ANY: &str = "*";

/// The record that this signer goes on without its history. An administrator released it, or its store is new beside an
/// empty wallet whose keys are older than its node's memory.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct LostHistory {
    /// The gaps that begin up to this DAA score are lost.
    through: u64,
    /// The ids that were not paid, by the administrator's word. Without a source they count for every source.
    unpaid: BTreeSet<(Option<SourceName>, String)>,
}

impl LostHistory {
    fn is_unpaid(&self, event: &VerifiedEvent) -> bool {
        let id = event.evidence.request_id().unwrap_or_default();
        let beginnings = (0..=id.len()).filter_map(|end| id.get(..end)).map(|start| [start, ANY].concat());
        let mut names = beginnings.chain([id.clone(), event.payment.event.to_string()]);
        names.any(|name| self.names(Some(&event.source), name.clone()) || self.names(None, name))
    }

    fn names(&self, source: Option<&SourceName>, id: String) -> bool {
        self.unpaid.contains(&(source.cloned(), id))
    }
}

impl<R: Rules> Coordinator<R> {
    /// The reason to hold an event that may have been paid in a gap.
    pub(crate) fn history_hold(&self, event: &VerifiedEvent) -> Option<Denial> {
        let is_lost = || self.lost_history().is_some_and(|lost| !lost.is_unpaid(event));
        (R::holds(Rule::UnknownHeld) && (self.awaits_history() || is_lost())).then(hold)
    }

    /// The same for an event whose deadline has passed. After a start, only the chain can show that there is no gap.
    pub(crate) fn history_hold_after_deadline(&self, event: &VerifiedEvent) -> Option<Denial> {
        self.history_hold(event).or_else(|| (!self.chain.was_synced).then(hold))
    }

    /// Whether new requests wait for a person, because this signer goes on without its history.
    pub(crate) fn lacks_history(&self) -> bool {
        self.lost_history().is_some_and(|lost| !lost.names(None, ANY.to_owned()))
    }

    /// Whether no new request is paid here, because each one may have been paid in a gap. Single ids do not end that.
    pub(crate) fn holds_every_request(&self) -> bool {
        let frees_new_ids = |(source, id): &(Option<SourceName>, String)| {
            id.ends_with(ANY) && source.as_ref().is_none_or(|source| self.policy.sources.contains_key(source))
        };
        self.awaits_history()
            || self.lost_history().is_some_and(|lost| !lost.unpaid.iter().any(frees_new_ids))
    }

    /// Records that this signer goes on without its history up to a DAA score. Ids that were named before no longer
    /// count as unpaid, because the group may have paid them since.
    pub(crate) fn lose_history(&mut self, through: u64, step: &mut Step) {
        let through = through.max(self.lost.as_ref().map_or(0, |lost| lost.through));
        let lost = self.lost.insert(LostHistory { through, unpaid: BTreeSet::new() });
        step.writes.push(Row::lost_history(lost));
    }

    /// Up to version 9 of the records, a release held nothing and left only its intervention.
    pub(crate) fn recall_release(&mut self, step: &mut Step) {
        let was_released =
            self.interventions.iter().any(|order| order.kind == InterventionKind::QuarantineReleased);
        let gap = self.gaps.0.iter().rfind(|gap| was_released && gap.known == Known::OnWord);
        if self.lost.is_none() && (gap.is_some() || self.lacks_predecessors_history()) {
            self.lose_history(gap.map_or(0, |gap| gap.to), step);
        }
    }

    /// Takes an administrator's word that the group has not paid these ids.
    pub(crate) fn on_unpaid(
        &mut self,
        source: Option<SourceName>,
        ids: Vec<String>,
        reason: String,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        if self.awaits_history() {
            return Err(Ignored::AwaitsHistory);
        }
        let mut lost = self.lost_history().ok_or(Ignored::NothingToClear)?.clone();
        let new: Vec<String> =
            ids.into_iter().filter(|id| lost.unpaid.insert((source.clone(), id.clone()))).collect();
        if new.is_empty() {
            return Err(Ignored::Duplicate);
        }
        if lost.unpaid.len() > MAX_IDS {
            return Err(Ignored::TooMany);
        }
        step.writes.push(Row::lost_history(&lost));
        self.lost = Some(lost);
        let source = source.map_or("every source".to_owned(), |source| format!("source {}", source.0));
        self.intervene(InterventionKind::Unpaid, format!("ids {} of {source}", new.join(" ")), reason, step);
        self.recheck_all();
        Ok(())
    }

    /// Whether the group may have paid in an open gap.
    fn awaits_history(&self) -> bool {
        self.doubted_gap().is_some() || self.quarantine.is_some() && self.gaps.open().is_some()
    }

    /// The record of the lost history, unless a member or a file has told that history since.
    fn lost_history(&self) -> Option<&LostHistory> {
        self.lost.as_ref().filter(|lost| {
            let mut untold = self.gaps.0.iter().filter(|gap| gap.known < Known::Told);
            untold.any(|gap| gap.from <= lost.through)
                || self.lacks_predecessors_history()
                || self.assumed_through().is_some()
        })
    }
}

fn hold() -> Denial {
    Denial::new(DenialCode::HistoryMissing, "history", "incomplete", "an id that is known to be unpaid")
}
