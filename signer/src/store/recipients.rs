//! Indexes the final payments by their recipient, so that a search does not read the whole history.
//!
//! The index is written together with each tombstone. A release without it leaves tombstones unindexed, so the index
//! notes the epoch of each run that has maintained it, and is filled again after any other run.

use std::{cmp::Reverse, collections::BinaryHeap, future::pending};

use igra_core::{Family, Journal, Row, StoredEnd};
use igra_tx::{EventKey, Script};
use rocksdb::{ColumnFamily, WriteBatch};

use super::{Store, StoreError, on_blocking_thread};

/// A key is the [`Prefix`] of a recipient and an event key, and has no value.
pub(super) const FAMILY: &str = "recipients";

/// These two keys are in the default column family. The first has a copy of the last epoch row.
const INDEXED_EPOCH: &[u8] = b"recipients kept in";
/// The first tombstone that may be missing from the index. It exists only while the index is incomplete.
const MISSING_FROM: &[u8] = b"recipients missing from";
const FILLED_AT_ONCE: usize = 10_000;

/// The start of the hash of a recipient's script.
type Prefix = [u8; 8];
/// For a payment that is known only from an imported history without recipients.
const UNKNOWN: Prefix = [0; 8];

impl Store {
    /// Adds the tombstones that are missing from the index. It never returns, like the signer's other tasks.
    pub(crate) async fn complete_recipients(self) {
        let fill = |store: Self| on_blocking_thread(move || store.fill_recipients());
        loop {
            match fill(self.clone()).await {
                Ok(true) => {}
                Ok(false) => break,
                Err(error) => break tracing::warn!(%error, "could not index the payments by recipient"),
            }
        }
        pending().await
    }

    /// The first final payments after a key that may be to these recipients, in the order of their keys. `None` while
    /// the index is incomplete.
    pub(crate) fn payments_to(
        &self,
        recipients: &[Script],
        after: Option<EventKey>,
        limit: usize,
    ) -> Option<Vec<EventKey>> {
        if self.or_exit(self.db.get(MISSING_FROM)).is_some() {
            return None;
        }
        let mut rows = self.db.raw_iterator_cf(self.recipients());
        let mut next = |prefix: Prefix, after: Option<EventKey>| {
            let after = after.map_or(Vec::new(), |event| [event.as_bytes().as_slice(), &[0]].concat());
            rows.seek([prefix.as_slice(), &after].concat());
            self.or_exit(rows.status());
            let event = rows.key()?.strip_prefix(&prefix)?.try_into().ok()?;
            Some(Reverse((EventKey::from_bytes(event), prefix)))
        };
        let prefixes = recipients.iter().map(prefix_of).chain([UNKNOWN]);
        let mut firsts = BinaryHeap::from_iter(prefixes.filter_map(|prefix| next(prefix, after)));
        let mut found = Vec::new();
        while found.len() < limit
            && let Some(Reverse((event, prefix))) = firsts.pop()
        {
            found.extend((found.last() != Some(&event)).then_some(event));
            firsts.extend(next(prefix, Some(event)));
        }
        Some(found)
    }

    /// Marks the index as incomplete unless the last run maintained it.
    pub(super) fn check_recipients(&self) -> Result<(), StoreError> {
        let epoch = self.db.get_cf(self.family(Family::Meta), Row::EPOCH_KEY).map_err(StoreError::Read)?;
        if self.db.get(INDEXED_EPOCH).map_err(StoreError::Read)? == epoch {
            return Ok(());
        }
        self.db.put(MISSING_FROM, []).map_err(StoreError::Write)
    }

    /// Adds what a row changes in the index to the row's batch.
    pub(super) fn index_recipient(&self, batch: &mut WriteBatch, family: Family, key: &[u8], value: &[u8]) {
        if family == Family::Meta && key == Row::EPOCH_KEY {
            batch.put(INDEXED_EPOCH, value);
        } else if family == Family::Tombstone
            && let Some(StoredEnd { is_payment: true, payment, .. }) = StoredEnd::read(value)
        {
            let prefix = payment.map_or(UNKNOWN, |payment| prefix_of(&payment.recipient));
            batch.put_cf(self.recipients(), [&prefix, key].concat(), []);
        }
    }

    /// Indexes some missing tombstones, and returns whether more may be missing.
    fn fill_recipients(&self) -> Result<bool, StoreError> {
        let Some(from) = self.db.get(MISSING_FROM).map_err(StoreError::Read)? else { return Ok(false) };
        let (rows, mut batch) =
            (self.rows_from(Family::Tombstone, &from, FILLED_AT_ONCE), WriteBatch::default());
        for (key, value) in &rows {
            self.index_recipient(&mut batch, Family::Tombstone, key, value);
        }
        match rows.get(FILLED_AT_ONCE - 1) {
            Some((last, _)) => batch.put(MISSING_FROM, last),
            None => batch.delete(MISSING_FROM),
        }
        self.db.write(batch).map_err(StoreError::Write)?;
        Ok(true)
    }

    fn recipients(&self) -> &ColumnFamily {
        self.db.cf_handle(FAMILY).expect("opening made every family")
    }
}

fn prefix_of(recipient: &Script) -> Prefix {
    *blake3::hash(&recipient.bytes).as_bytes().first_chunk().expect("a hash has 32 bytes")
}

#[cfg(test)]
mod tests {
    use igra_group::Sompi;
    use igra_tx::{PayloadHash, Payment, ProposalKind, TransactionId};

    use super::*;
    use crate::store::tests::{identity, row};

    #[tokio::test]
    async fn pages_have_exactly_the_payments_to_the_recipients_and_those_to_unknown_ones() {
        let folder = tempfile::tempdir().unwrap();
        let store = Store::open(folder.path(), &identity()).unwrap();
        let ends = (1..=12).map(|number| ended(number, ProposalKind::Pay, Some(number as u8 % 4)));
        let others = [ended(13, ProposalKind::Pay, None), ended(14, ProposalKind::Void, None)];
        store.commit(ends.chain(others).collect()).await.unwrap();

        for limit in [1, 2, 7, 50] {
            assert_eq!(found(&store, &[3, 1, 3, 9], limit), Some(vec![1, 3, 5, 7, 9, 11, 13]), "{limit}");
        }
    }

    #[tokio::test]
    async fn the_index_is_filled_again_only_after_a_run_that_has_not_kept_it() {
        let folder = tempfile::tempdir().unwrap();
        let open = || Store::open(folder.path(), &identity()).unwrap();
        let epoch = |number: u8| row(Family::Meta, Row::EPOCH_KEY, Some(&[number]), true);
        open().commit(vec![epoch(1), ended(1, ProposalKind::Pay, Some(1))]).await.unwrap();
        let earlier_release = open();
        assert_eq!(found(&earlier_release, &[1], 9), Some(vec![1]));
        let paid = (2..=25_000).map(|number| ended(number, ProposalKind::Pay, Some(1)));
        for Row { family, key, value, .. } in paid.chain([epoch(2)]) {
            earlier_release.db.put_cf(earlier_release.family(family), key, value.unwrap()).unwrap();
        }
        drop(earlier_release);

        let interrupted = open();
        interrupted.commit(vec![epoch(3)]).await.unwrap();
        interrupted.fill_recipients().unwrap();
        drop(interrupted);
        let store = open();
        assert_eq!(found(&store, &[1], 9), None);
        while store.fill_recipients().unwrap() {}

        assert_eq!(found(&store, &[1], 500), Some(Vec::from_iter(1..=25_000)));
    }

    fn ended(number: u16, kind: ProposalKind, to: Option<u8>) -> Row {
        let event = EventKey::from_bytes(number.to_be_bytes().repeat(16).try_into().unwrap());
        let payload = PayloadHash::from_bytes([2; 32]);
        let payment = to.map(|to| Payment { event, payload, recipient: script(to), amount: Sompi(5) });
        let tombstone = (12u8, TransactionId::from_bytes([1; 32]), kind, [0u64; 2], payment, None::<u8>);
        row(Family::Tombstone, event.as_bytes(), Some(&borsh::to_vec(&tombstone).unwrap()), false)
    }

    fn script(number: u8) -> Script {
        Script { version: 0, bytes: vec![number; 34] }
    }

    fn found(store: &Store, to: &[u8], limit: usize) -> Option<Vec<u16>> {
        let (to, mut all) = (Vec::from_iter(to.iter().copied().map(script)), Vec::new());
        loop {
            let page = store.payments_to(&to, all.last().copied(), limit)?;
            assert!(page.len() <= limit);
            if page.is_empty() {
                return Some(
                    all.iter().map(|it| u16::from_be_bytes(*it.as_bytes().first_chunk().unwrap())).collect(),
                );
            }
            all.extend(page);
        }
    }
}
