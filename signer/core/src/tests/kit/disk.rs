//! The disk of a signer in tests. Its coordinator reads what was written.
#![allow(clippy::disallowed_types, reason = "a journal is asked through a shared reference")]

use std::sync::{
    Mutex, MutexGuard,
    atomic::{AtomicUsize, Ordering},
};

use crate::{Family, Journal, Row, Rows};

#[derive(Debug, Default)]
pub(crate) struct Disk {
    rows: Mutex<Rows>,
    scanned_payments: AtomicUsize,
}

impl Disk {
    pub(crate) fn of(rows: Rows) -> Self {
        Self { rows: Mutex::new(rows), ..Self::default() }
    }

    pub(crate) fn scanned_payments(&self) -> usize {
        self.scanned_payments.load(Ordering::Relaxed)
    }

    pub(crate) fn write(&self, rows: &[Row]) {
        apply(rows, &mut self.rows());
    }

    fn rows(&self) -> MutexGuard<'_, Rows> {
        self.rows.lock().unwrap()
    }
}

pub(crate) fn apply(changes: &[Row], rows: &mut Rows) {
    for row in changes {
        let key = (row.family, row.key.clone());
        match &row.value {
            Some(value) => drop(rows.insert(key, value.clone())),
            None => drop(rows.remove(&key)),
        }
    }
}

impl Journal for Disk {
    fn get(&self, family: Family, key: &[u8]) -> Option<Vec<u8>> {
        Journal::get(&*self.rows(), family, key)
    }

    fn rows_from(&self, family: Family, key: &[u8], limit: usize) -> Vec<(Vec<u8>, Vec<u8>)> {
        let rows = self.rows().rows_from(family, key, limit);
        if family == Family::Paid {
            self.scanned_payments.fetch_add(rows.len(), Ordering::Relaxed);
        }
        rows
    }

    fn last_key(&self, family: Family) -> Option<Vec<u8>> {
        self.rows().last_key(family)
    }

    fn count(&self, family: Family) -> u64 {
        self.rows().count(family)
    }
}
