//! Runs a group's companions: workloads that use the members' API and hold no member's key.
//!
//! `describe` turns a field of the SignerGroup into a [`description::Companion`], `build::companion` builds its objects,
//! `converge` writes them, and `status` decides its condition. The chart's admission policy must allow each flag.
//! A companion that is invalid or fails shows in its own condition, and never holds up the members.

pub(crate) mod converge;
pub(crate) mod describe;
pub(crate) mod description;
mod status;
#[cfg(test)]
mod tests;
