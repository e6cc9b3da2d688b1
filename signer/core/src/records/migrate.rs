//! Repairs what an earlier release has left in a database, so that the rest of the core knows only today's records.
//!
//! Each repair changes the records in memory, and adds the rows that the first step writes. It does nothing the next time.

use std::collections::BTreeSet;

use igra_tx::Outpoint;

use super::{
    chain::event_keys_of,
    event::Tombstone,
    gaps::{Gap, GapState, LostHistory, StoredKeyDate},
    journal::{Journal, each_row},
    keys::{COIN, KEY_DATE},
    open::Records,
    policy::VolumeState,
    reading::{Stored, decode},
    row::{Family, RecordError, Row},
};
use crate::values::InterventionKind;

impl Records {
    pub(super) fn migrate(&mut self, journal: &dyn Journal) -> Result<(), RecordError> {
        self.delete_coins(journal)?;
        self.open_contradicted_gap(journal);
        self.move_spent_payments(journal);
        self.drop_unreleased_claim();
        self.record_lost_history();
        Ok(())
    }

    /// Deletes the rows of the group's UTXOs, which earlier releases stored.
    fn delete_coins(&mut self, journal: &dyn Journal) -> Result<(), RecordError> {
        each_row(journal, Family::Chain, &[COIN], |key, value| {
            Stored { family: Family::Chain, key, value }.read::<Outpoint>()?;
            self.repairs.push(Row::forget_coin(key));
            Ok(())
        })
    }

    /// Peers have reported a payment from before the date of this member's key.
    fn open_contradicted_gap(&mut self, journal: &dyn Journal) {
        let stored = journal.get(Family::Meta, KEY_DATE).and_then(|value| decode::<StoredKeyDate>(&value));
        if stored.is_some_and(|(_, _, contradicted_by)| !contradicted_by.is_empty())
            && let Some(unread) = self.unread.take()
        {
            self.gaps.add(Gap { from: 0, to: unread, state: GapState::Open });
            self.repairs.extend([Row::key_date(None), Row::gaps(&self.gaps)]);
        }
    }

    /// Moves spent payments out of the reserved ones, where earlier releases stored them.
    fn move_spent_payments(&mut self, journal: &dyn Journal) {
        for (event, entry) in self.volumes.extract_if(.., |_, entry| entry.state != VolumeState::Reserved) {
            let ended =
                journal.get(Family::Tombstone, event.as_bytes()).and_then(|it| decode::<Tombstone>(&it));
            let accepted = || self.chain.values().find(|record| event_keys_of(record).contains(&event));
            let daa_score = ended.map(|it| it.daa_score).or_else(|| Some(accepted()?.daa_score));
            self.repairs.extend([Row::release(&event), Row::paid(daa_score.unwrap_or(0), &event, &entry)]);
        }
    }

    /// Up to record version 6, only the interventions say whether an administrator ended the wait for the predecessor.
    fn drop_unreleased_claim(&mut self) {
        if !self.has_had(InterventionKind::PredecessorReleased)
            && let Some(succession) = &mut self.succession
            && succession.claim.take().is_some()
        {
            self.repairs.push(Row::succession(succession));
        }
    }

    /// Up to record version 9, a release by an administrator did not record the history as lost.
    fn record_lost_history(&mut self) {
        let was_released = self.has_had(InterventionKind::QuarantineReleased);
        let gap = self.gaps.0.iter().rfind(|gap| was_released && gap.state == GapState::ClosedByAdmin);
        let lacks_predecessors = self.succession.is_some_and(|it| it.claim.is_some() && !it.is_whole());
        if self.lost.is_none() && (gap.is_some() || lacks_predecessors) {
            let lost = LostHistory { through: gap.map_or(0, |gap| gap.to), unpaid: BTreeSet::new() };
            self.repairs.push(Row::lost_history(self.lost.insert(lost)));
        }
    }

    fn has_had(&self, kind: InterventionKind) -> bool {
        self.interventions.iter().any(|intervention| intervention.kind == kind)
    }
}
