//! Remembers which lines of the payment history have changed lately, so that a backup need not read the others.
//!
//! Nothing is stored. After a restart the database may be an older one, so each cursor of an earlier run is unknown.

use std::collections::{BTreeSet, VecDeque};

use igra_core::Row;
use igra_tx::EventKey;

/// These take about 3 MB.
const REMEMBERED: usize = 100_000;

pub(crate) struct HistoryChanges {
    /// Identifies this run of the signer.
    run: u128,
    /// The number of changes in this run.
    count: usize,
    latest: VecDeque<EventKey>,
}

impl HistoryChanges {
    pub(crate) fn new() -> Self {
        Self { run: rand::random(), count: 0, latest: VecDeque::new() }
    }

    pub(crate) fn note(&mut self, rows: &[Row]) {
        for event in rows.iter().filter_map(Row::history_key) {
            if self.latest.len() == REMEMBERED {
                self.latest.pop_front();
            }
            self.latest.push_back(event);
            self.count += 1;
        }
    }

    pub(crate) fn cursor(&self) -> String {
        format!("{:x}.{}", self.run, self.count)
    }

    /// The requests that have changed since a cursor. `None` if any may have.
    pub(crate) fn since(&self, cursor: &str) -> Option<BTreeSet<EventKey>> {
        let then: usize = cursor.strip_prefix(&format!("{:x}.", self.run))?.parse().ok()?;
        let first = self.latest.len().checked_sub(self.count.checked_sub(then)?)?;
        Some(self.latest.range(first..).copied().collect())
    }
}

#[cfg(test)]
mod tests {
    use igra_core::Family;

    use super::*;

    fn row(family: Family, key: &[u8]) -> Row {
        Row { family, key: key.to_vec(), value: None, promise: false }
    }

    #[test]
    fn a_cursor_gives_the_later_ends_closings_and_stops() {
        let mut changes = HistoryChanges::new();
        changes.note(&[row(Family::Tombstone, &[1; 32])]);
        let cursor = changes.cursor();

        changes.note(&[row(Family::Tombstone, &[2; 32]), row(Family::Ring, &[3; 32])]);
        changes.note(&[row(Family::Chain, &[0xff; 33]), row(Family::Chain, &[b't'; 33])]);
        changes.note(&[row(Family::Ring, &[0; 8]), row(Family::Event, &[4; 32])]);

        let expected = [2, 3, 0xff].map(|byte| EventKey::from_bytes([byte; 32]));
        assert_eq!(changes.since(&cursor), Some(expected.into()));
        assert_eq!(changes.since(&changes.cursor()), Some(BTreeSet::new()));
    }

    #[test]
    fn a_cursor_of_another_run_or_from_before_the_oldest_change_is_unknown() {
        let mut changes = HistoryChanges::new();
        let (cursor, ended) = (changes.cursor(), row(Family::Tombstone, &[1; 32]));

        changes.note(&vec![ended.clone(); REMEMBERED]);
        assert!(changes.since(&cursor).is_some());
        changes.note(&[ended]);

        for unknown in [cursor, HistoryChanges::new().cursor(), changes.cursor() + "0", String::new()] {
            assert_eq!(changes.since(&unknown), None, "{unknown}");
        }
    }
}
