//! Reads a signer's records for people. It decides nothing and writes nothing.
//!
//! Everything works on a [`crate::Journal`], so a store can be read while its signer writes to it.

mod check;
mod event;
mod payments;
mod promises;

pub use check::{Fault, check};
pub use event::{EventRecords, StoredRow};
pub use payments::{DayOfPayments, payments_by_day};
pub use promises::{Outcome, PromiseView, promises};
