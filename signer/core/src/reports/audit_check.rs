//! Verifies the hash chain of an audit log entry by entry, and reports its flaws.

use crate::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuditFlaw {
    /// The content of the entry with this number is not what the signer wrote.
    #[error("entry {0} was changed")]
    Changed(u64),
    #[error("{}", missing(*from, *to))]
    Missing { from: u64, to: u64 },
    /// The database has an entry under the number of another entry.
    #[error("entry {found} stands in the place of entry {place}")]
    Misplaced {
        /// The number under which the database has the entry.
        place: u64,
        /// The number that the entry itself has.
        found: u64,
    },
    /// The entries are not in the order of their numbers.
    #[error("entry {number} stands after entry {after}")]
    Disordered {
        /// The number of the entry that comes too late, or twice.
        number: u64,
        /// The number of the entry that was found before it.
        after: u64,
    },
    /// The log does not end with the entry that the signer wrote last.
    #[error("the log ends with entry {last}, and entry {newest} was written last")]
    End {
        /// The number of the last entry that was found. It is 0 if there was none.
        last: u64,
        /// The number of the last entry that the signer wrote.
        newest: u64,
    },
    /// The signer itself recorded that its log had lost entries.
    #[error("the log was cut before entry {number}: other members showed that it had entry {had}")]
    Lost {
        /// The number of the entry that reports the loss.
        number: u64,
        /// The number of an entry that the log had before the loss.
        had: u64,
    },
}

/// Checks the entries of a log one after another.
#[derive(Clone, Debug, Default)]
pub struct AuditCheck {
    last: Option<LastEntry>,
    flaws: Vec<AuditFlaw>,
}

#[derive(Clone, Copy, Debug)]
struct LastEntry {
    number: u64,
    /// The hash that the next entry must contain. None if this entry is damaged or misplaced.
    hash: Option<AuditHash>,
    /// Whether this entry contains the previous entry's hash. If not, the next entry shows which of the two was
    /// changed.
    fits: bool,
}

impl AuditCheck {
    /// For a log that must begin with entry 1. [`AuditCheck::default`] accepts any entry as the first one.
    pub fn from_the_first() -> Self {
        let AuditHead { number, hash } = AuditHead::EMPTY;
        Self { last: Some(LastEntry { number, hash: Some(hash), fits: true }), flaws: Vec::new() }
    }

    /// Checks the next entry. `place` is the number under which the database has it.
    pub fn take(&mut self, place: u64, value: &[u8]) {
        if let Some(last) = self.last.filter(|last| place <= last.number) {
            return self.report_disordered(place, last.number);
        }
        if let Some(last) = self.last.filter(|last| place > last.number + 1) {
            self.resolve_mismatch(true);
            self.flaws.push(AuditFlaw::Missing { from: last.number + 1, to: place - 1 });
            self.last = None;
        }
        let entry = AuditEntry::read(value);
        let (hash, fits) = match &entry {
            Some(entry) if entry.number == place => {
                let named = self.last.and_then(|last| last.hash).is_none_or(|hash| hash == entry.before);
                (Some(AuditHash::of(value)), self.resolve_mismatch(named))
            }
            Some(entry) => {
                self.resolve_mismatch(true);
                self.flaws.push(AuditFlaw::Misplaced { place, found: entry.number });
                (None, true)
            }
            None => {
                self.resolve_mismatch(true);
                self.flaws.push(AuditFlaw::Changed(place));
                (None, true)
            }
        };
        self.last = Some(LastEntry { number: place, hash, fits });
        if let Some(AuditFact::OwnLogCut { had, .. }) = entry.map(|entry| entry.fact) {
            self.flaws.push(AuditFlaw::Lost { number: place, had });
        }
    }

    /// All flaws that were found. `newest` is the entry that the signer wrote last, if that is known.
    pub fn finish(mut self, newest: Option<AuditHead>) -> Vec<AuditFlaw> {
        let last = self.last.map_or(0, |last| last.number);
        let Some(newest) = newest else {
            self.resolve_mismatch(true);
            return self.flaws;
        };
        let hash = self.last.and_then(|last| last.hash);
        let is_end = newest.number == last;
        if !self.resolve_mismatch(!is_end || hash.is_none_or(|hash| hash == newest.hash)) {
            self.flaws.push(AuditFlaw::Changed(last));
        }
        if !is_end {
            self.flaws.push(AuditFlaw::End { last, newest: newest.number });
        }
        self.flaws
    }

    /// The entry that was checked last. Its hash is all zeros if the entry is damaged or misplaced.
    pub fn newest(&self) -> AuditHead {
        let head = |last: LastEntry| AuditHead {
            number: last.number,
            hash: last.hash.unwrap_or(AuditHead::EMPTY.hash),
        };
        self.last.map_or(AuditHead::EMPTY, head)
    }

    /// If the last entry lacks its predecessor's hash, reports which of the two was changed. `named` says whether the
    /// next entry contains the last entry's hash. Returns false if `named` is false and no reported flaw explains that.
    fn resolve_mismatch(&mut self, named: bool) -> bool {
        let Some(last) = self.last.filter(|last| !last.fits) else { return named };
        // The last entry does not contain the hash of the one before. If the next entry contains the hash of the last
        // one, the last one is intact and the one before was changed. Entry 1 has no entry before it.
        let changed = if named { (last.number - 1).max(1) } else { last.number };
        self.flaws.push(AuditFlaw::Changed(changed));
        true
    }

    /// Reports an entry that is out of order: it was already reported as missing, or it is a duplicate.
    fn report_disordered(&mut self, number: u64, after: u64) {
        let has = |flaw: &AuditFlaw| matches!(flaw, AuditFlaw::Missing { from, to } if (*from..=*to).contains(&number));
        if let Some(at) = self.flaws.iter().position(has)
            && let AuditFlaw::Missing { from, to } = self.flaws.remove(at)
        {
            let rest = [(from, number - 1), (number + 1, to)].into_iter().filter(|(from, to)| from <= to);
            self.flaws.extend(rest.map(|(from, to)| AuditFlaw::Missing { from, to }));
        }
        self.flaws.push(AuditFlaw::Disordered { number, after });
    }
}

fn missing(from: u64, to: u64) -> String {
    if from == to {
        format!("entry {from} is missing")
    } else {
        format!("entries {from} to {to} are missing")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::UnixSeconds;

    /// A log with so many entries in their stored form, and its head.
    fn log(entries: u64) -> (Vec<(u64, Vec<u8>)>, AuditHead) {
        let mut head = AuditHead::EMPTY;
        let mut rows = Vec::new();
        for number in 1..=entries {
            let fact = AuditFact::PaymentsEnded;
            let entry = AuditEntry { number, before: head.hash, utc: UnixSeconds(number), fact };
            let value = entry.encode();
            head = AuditHead { number, hash: AuditHash::of(&value) };
            rows.push((number, value));
        }
        (rows, head)
    }

    fn flaws(rows: &[(u64, Vec<u8>)], newest: Option<AuditHead>) -> Vec<AuditFlaw> {
        let mut check = AuditCheck::from_the_first();
        rows.iter().for_each(|(place, value)| check.take(*place, value));
        check.finish(newest)
    }

    #[test]
    fn a_whole_log_has_no_flaw_from_its_first_entry_or_from_any_other() {
        let (rows, head) = log(6);
        assert_eq!(flaws(&rows, Some(head)), []);
        assert_eq!(flaws(&[], Some(AuditHead::EMPTY)), []);
        let mut check = AuditCheck::default();
        rows[3..].iter().for_each(|(place, value)| check.take(*place, value));
        assert_eq!(check.finish(None), []);
    }

    #[test]
    fn a_flipped_bit_is_found_in_the_right_entry() {
        let (rows, head) = log(5);
        for at in 0..rows.len() {
            for bit in 0..rows[at].1.len() * 8 {
                let mut rows = rows.clone();
                rows[at].1[bit / 8] ^= 1 << (bit % 8);
                let place = at as u64 + 1;
                let found = flaws(&rows, Some(head));
                let named = match found.as_slice() {
                    [AuditFlaw::Changed(number)] => *number == place,
                    [AuditFlaw::Misplaced { place: named, .. }] => *named == place,
                    _other => false,
                };
                assert!(named, "entry {place}, bit {bit}: {found:?}");
            }
        }
    }

    #[test]
    fn a_dropped_entry_is_missing() {
        let (mut rows, head) = log(6);
        rows.remove(2);
        assert_eq!(flaws(&rows, Some(head)), [AuditFlaw::Missing { from: 3, to: 3 }]);
        rows.drain(..2);
        assert_eq!(flaws(&rows, Some(head)), [AuditFlaw::Missing { from: 1, to: 3 }]);
    }

    #[test]
    fn two_entries_that_were_swapped_are_named_by_place_or_by_order() {
        let (rows, head) = log(6);
        let mut in_store = rows.clone();
        (in_store[1].1, in_store[3].1) = (rows[3].1.clone(), rows[1].1.clone());
        let misplaced = |place, found| AuditFlaw::Misplaced { place, found };
        assert_eq!(flaws(&in_store, Some(head)), [misplaced(2, 4), misplaced(4, 2)]);
        let mut in_file = rows;
        in_file.swap(2, 3);
        assert_eq!(flaws(&in_file, Some(head)), [AuditFlaw::Disordered { number: 3, after: 4 }]);
    }

    #[test]
    fn a_cut_end_is_reported_with_the_newest_entry() {
        let (mut rows, head) = log(6);
        rows.truncate(4);
        assert_eq!(flaws(&rows, Some(head)), [AuditFlaw::End { last: 4, newest: 6 }]);
        rows.clear();
        assert_eq!(flaws(&rows, Some(head)), [AuditFlaw::End { last: 0, newest: 6 }]);
    }
}
