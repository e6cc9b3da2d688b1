//! Looks up ended events and old transactions in the database, so that they take no memory.

use std::{collections::BTreeMap, sync::Arc};

use igra_tx::{EventKey, Outpoint, ProposalId, TransactionId};

use super::{
    event::{Closed, EventRecord, MAX_REFUSED, RefusedEvent, Tombstone},
    journal::Journal,
    keys::{REQUEST_STOPS, request_stops_key, signed_key, spend_key},
    promise::ApprovalRecord,
    reading::decode,
    row::{Family, Row},
    versions::Recorded,
};
use crate::values::Stop;

// The column family `Ring` begins with the events that this signer's API refused, under numbers up to this one. The
// closed events follow, under their event keys.
const LAST_REFUSAL: [u8; 8] = 0xffff_u64.to_be_bytes();
// How many rows are in memory while a whole family is read.
const PAGE: usize = 1_000;

/// A reader of the database that also sees the rows which were written but are not committed yet.
#[derive(Clone, Debug)]
pub(crate) struct Archive {
    journal: Arc<dyn Journal>,
    /// The written rows by family and key. None if the row was deleted.
    fresh: BTreeMap<Family, BTreeMap<Vec<u8>, Option<Vec<u8>>>>,
}

impl Default for Archive {
    fn default() -> Self {
        Self::of(Arc::new(BTreeMap::new()))
    }
}

impl Archive {
    pub(crate) fn of(journal: Arc<dyn Journal>) -> Self {
        Self { journal, fresh: BTreeMap::new() }
    }

    pub(crate) fn value(&self, family: Family, key: &[u8]) -> Option<Vec<u8>> {
        match self.fresh.get(&family).and_then(|rows| rows.get(key)) {
            Some(fresh) => fresh.clone(),
            None => self.journal.get(family, key),
        }
    }

    pub(crate) fn has(&self, family: Family, key: &[u8]) -> bool {
        self.value(family, key).is_some()
    }

    pub(crate) fn get<T: Recorded>(&self, family: Family, key: &[u8]) -> Option<T> {
        self.value(family, key).map(|value| read(&value))
    }

    /// Rows after a key, in ascending order.
    pub(crate) fn after<T: Recorded>(
        &self,
        family: Family,
        key: Option<&[u8]>,
        limit: usize,
    ) -> Vec<(Vec<u8>, T)> {
        // The next possible key is the same one with a zero byte after it.
        let from = key.map_or(Vec::new(), |key| [key, &[0]].concat());
        let fresh = self.fresh.get(&family).into_iter().flat_map(|rows| rows.range(from.clone()..));
        let mut kept = 0;
        let needed = fresh.take_while(|(_, value)| {
            kept += usize::from(value.is_some());
            kept <= limit
        });
        let fresh: Vec<_> = needed.map(|(key, value)| (key.clone(), value.clone())).collect();
        // Each fresh row may delete a stored one, so that many more are read.
        let stored = self.journal.rows_from(family, &from, limit + fresh.len());
        if fresh.is_empty() {
            return stored.into_iter().map(|(key, value)| (key, read(&value))).collect();
        }
        let mut rows: BTreeMap<Vec<u8>, Option<Vec<u8>>> =
            stored.into_iter().map(|(key, value)| (key, Some(value))).collect();
        rows.extend(fresh);
        let there = rows.into_iter().filter_map(|(key, value)| Some((key, read(&value?))));
        there.take(limit).collect()
    }

    /// The last events that this signer's API refused, each with its slot in the ring buffer. They serve only reports,
    /// so an unreadable one is skipped.
    pub(crate) fn refused(&self) -> Vec<(u64, RefusedEvent)> {
        let rows = self.journal.rows_from(Family::Ring, &[], MAX_REFUSED as usize).into_iter();
        let places = rows.filter_map(|(key, value)| Some((u64::from_be_bytes(key.try_into().ok()?), value)));
        places.filter_map(|(place, value)| Some((place, decode(&value)?))).collect()
    }

    pub(crate) fn count(&self, family: Family) -> u64 {
        let fresh = self.fresh.get(&family).into_iter().flat_map(|rows| rows.values().flatten());
        self.journal.count(family) + fresh.count() as u64
    }

    /// Remembers a row that is being written, so that it can be looked up before it is committed.
    #[must_use = "the row must be written"]
    pub(crate) fn keep(&mut self, row: Row) -> Row {
        self.fresh.entry(row.family).or_default().insert(row.key.clone(), row.value.clone());
        row
    }

    /// Like `keep`, and adds the row to the `Live` index, so that the next start reads it.
    #[must_use = "the rows must be written"]
    pub(crate) fn keep_live(&mut self, row: Row) -> [Row; 2] {
        [Row::live(row.family, &row.key), self.keep(row)]
    }

    /// Drops the remembered rows, because the database has committed them.
    pub(crate) fn committed(&mut self) {
        self.fresh.clear();
    }

    pub(crate) fn has_ended(&self, event: &EventKey) -> bool {
        self.has(Family::Tombstone, event.as_bytes())
    }

    pub(crate) fn tombstone(&self, event: &EventKey) -> Option<Tombstone> {
        self.get(Family::Tombstone, event.as_bytes())
    }

    pub(crate) fn closed(&self, event: &EventKey) -> Option<Closed> {
        self.get(Family::Ring, event.as_bytes())
    }

    pub(crate) fn read_event(&self, event: &EventKey) -> EventRecord {
        self.get(Family::Event, event.as_bytes()).expect("an event is on disk until it ends")
    }

    /// The recorded cancels and vetoes of a request.
    pub(crate) fn request_stops(&self, event: &EventKey) -> Option<Vec<Stop>> {
        self.get(Family::Chain, &request_stops_key(event))
    }

    /// The same for the requests after the given one, in ascending order.
    pub(crate) fn request_stops_after(
        &self,
        event: Option<EventKey>,
        limit: usize,
    ) -> Vec<(EventKey, Vec<Stop>)> {
        let after = event.as_ref().map_or(vec![REQUEST_STOPS], request_stops_key);
        let rows = self.after(Family::Chain, Some(&after), limit).into_iter();
        rows.filter_map(|(key, stops)| Some((borsh::from_slice(&key[1..]).ok()?, stops))).collect()
    }

    /// The final transaction that spent a UTXO.
    pub(crate) fn final_spender(&self, outpoint: &Outpoint) -> Option<TransactionId> {
        self.get(Family::Spend, &spend_key(outpoint))
    }

    /// The proposal that this signer approved under a promise number.
    pub(crate) fn promised(&self, number: u64) -> Option<ProposalId> {
        let approval: Option<ApprovalRecord> = self.get(Family::Approval, &number.to_be_bytes());
        approval.map(|approval| approval.proposal)
    }

    /// Whether the database knows that this signer signed a transaction.
    pub(crate) fn has_signed(&self, transaction: &TransactionId) -> bool {
        self.has(Family::Partial, &signed_key(transaction))
    }

    /// Events that ended, in ascending order, after the given one.
    pub(crate) fn tombstones_after(
        &self,
        event: Option<EventKey>,
        limit: usize,
    ) -> Vec<(EventKey, Tombstone)> {
        let after = event.as_ref().map(|event| event.as_bytes().as_slice());
        let rows = self.after(Family::Tombstone, after, limit).into_iter();
        rows.filter_map(|(key, stone)| Some((EventKey::from_bytes(key.try_into().ok()?), stone))).collect()
    }

    /// Closed events, in ascending order, after the given one.
    pub(crate) fn closed_after(&self, event: Option<EventKey>, limit: usize) -> Vec<(EventKey, Closed)> {
        let after = event.map_or(Vec::new(), |event| event.as_bytes().to_vec());
        let rows = self.after::<Closed>(Family::Ring, Some(&after.max(LAST_REFUSAL.to_vec())), limit);
        let rows = rows.into_iter();
        rows.filter_map(|(key, note)| Some((EventKey::from_bytes(key.try_into().ok()?), note))).collect()
    }

    /// All rows after a key, read page by page.
    pub(crate) fn all_after<T: Recorded>(
        &self,
        family: Family,
        mut last: Option<Vec<u8>>,
    ) -> impl Iterator<Item = (Vec<u8>, T)> {
        let pages = std::iter::from_fn(move || {
            let page = self.after(family, last.as_deref(), PAGE);
            last = Some(page.last()?.0.clone());
            Some(page)
        });
        pages.flatten()
    }
}

/// Decoding cannot meet a newer format: each start writes the epoch in the format of its version, so an older program
/// refuses the database before it reads other rows.
fn read<T: Recorded>(value: &[u8]) -> T {
    decode(value).expect("a row has the shape of its version")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(key: u8, value: Option<u64>) -> Row {
        let value =
            value.map(|value| [vec![super::super::row::VERSION], value.to_le_bytes().to_vec()].concat());
        Row { family: Family::Meta, key: vec![key], value, promise: true }
    }

    fn archive() -> Archive {
        let stored =
            [1, 2, 4].map(|key| ((Family::Meta, vec![key]), row(key, Some(key.into())).value.unwrap()));
        let mut archive = Archive::of(Arc::new(BTreeMap::from(stored)));
        for fresh in [row(2, None), row(3, Some(30)), row(4, Some(40))] {
            drop(archive.keep(fresh));
        }
        archive
    }

    #[test]
    fn the_last_write_counts_even_if_it_is_not_committed_yet() {
        let archive = archive();
        let value = |key: u8| archive.get::<u64>(Family::Meta, &[key]);
        assert_eq!([1, 2, 3, 4, 5].map(value), [Some(1), None, Some(30), Some(40), None]);
    }

    #[test]
    fn uncommitted_and_stored_rows_come_in_order_up_to_the_limit() {
        let archive = archive();
        let after = |key: Option<u8>, limit| {
            let key = key.map(|key| vec![key]);
            let rows = archive.after::<u64>(Family::Meta, key.as_deref(), limit);
            rows.into_iter().map(|(_, value)| value).collect::<Vec<_>>()
        };
        assert_eq!(after(None, 9), [1, 30, 40]);
        assert_eq!(after(None, 2), [1, 30]);
        assert_eq!(after(Some(1), 1), [30]);
        assert_eq!(after(Some(3), 9), [40]);
        assert_eq!(after(Some(4), 9), [] as [u64; 0]);
    }
}
