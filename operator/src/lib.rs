//! The Kubernetes operator of Igra. For each SignerGroup it runs a pipeline: fetch → validate → build → apply → report.
//!
//! [`validate`] and [`build`] are pure functions that use no client. The operator needs no right to read Secrets,
//! because only the signers' pods mount the keys.
#![warn(unreachable_pub)]

pub mod admin;
pub mod cli;
mod cluster;
mod context;
mod error;
mod group;
mod metrics;
mod payment_request;
mod run;
#[cfg(test)]
mod samples;

use std::sync::{Mutex, MutexGuard};

pub use self::{
    cluster::rights,
    group::{apply, build, differ, members, quantity, rollout, status, storage, validate},
};
pub use crate::cluster::election::Election;
pub use crate::group::images::SignerImages;
pub use error::{Class, Error};
pub use run::{CONCURRENCY, Options, run};

pub const FIELD_MANAGER: &str = "igra-operator";

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("nothing panics while it holds a lock")
}
