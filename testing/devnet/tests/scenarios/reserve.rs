//! Tests the reserve on a real Kaspa node.

mod owners;
mod refills;
mod spends;
mod theft;
mod watching;
