//! The disk of a signer in tests. Its coordinator reads what was written.
#![allow(clippy::disallowed_types, reason = "a journal is asked through a shared reference")]

use std::sync::{Mutex, MutexGuard};

use crate::{Family, Journal, Row, Rows};

#[derive(Debug, Default)]
pub(crate) struct Disk(Mutex<Rows>);

impl Disk {
    pub(crate) fn of(rows: Rows) -> Self {
        Self(Mutex::new(rows))
    }

    pub(crate) fn write(&self, rows: &[Row]) {
        apply(rows, &mut self.rows());
    }

    fn rows(&self) -> MutexGuard<'_, Rows> {
        self.0.lock().unwrap()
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
        self.rows().rows_from(family, key, limit)
    }

    fn last_key(&self, family: Family) -> Option<Vec<u8>> {
        self.rows().last_key(family)
    }

    fn count(&self, family: Family) -> u64 {
        self.rows().count(family)
    }
}
