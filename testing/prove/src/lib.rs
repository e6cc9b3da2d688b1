//! Searches the protocol for errors on small groups: every schedule of approvals, signatures, rollbacks and
//! reorganisations over a few transactions and coins. The core's own functions are the rules.
//!
//! `docs/internals/proof.md` says what was searched and what was found.

pub mod cases;
mod chain;
mod handover;
mod losses;
pub mod mask;
mod memo;
pub mod model;
mod promises;
mod restore;
pub mod rules;
pub mod search;
pub mod state;
pub mod story;
pub mod universe;
mod universes;
