//! The Kubernetes operator of Igra. For each SignerGroup it runs a pipeline: fetch → validate → build → apply → report.
//!
//! [`validate`] and [`build`] are pure functions that use no client. The operator needs no right to read Secrets,
//! because only the signers' pods mount the keys.
#![deny(missing_docs)]

pub mod admin;
pub mod apply;
pub mod build;
mod check;
pub mod cli;
mod context;
mod converge;
mod crd_files;
pub mod differ;
mod election;
mod error;
mod fetch;
mod fleet;
mod health;
mod http;
mod images;
pub mod members;
mod metrics;
mod old_names;
mod payments;
mod plan;
mod pod;
mod policy_change;
pub mod quantity;
mod reconcile;
mod report;
mod restored;
pub mod rights;
pub mod rollout;
mod run;
#[cfg(test)]
mod samples;
mod signers;
pub mod status;
pub mod storage;
mod suspend;
mod suspended;
pub mod validate;
mod wallets;

use std::sync::{Mutex, MutexGuard};

pub use election::Election;
pub use error::{Class, Error};
pub use images::SignerImages;
pub use run::{CONCURRENCY, Options, run};

/// The field manager of everything that the operator writes.
pub const FIELD_MANAGER: &str = "igra-operator";

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("nothing panics while it holds a lock")
}
