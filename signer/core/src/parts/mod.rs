//! The state of a coordinator, in parts. Each part changes only its own fields and calls no other part.
//!
//! `#[readonly]` makes a field private for writing: other modules can read it, and only its own module can change it.

pub(crate) mod audit;
pub(crate) mod chain;
pub(crate) mod clock;
pub(crate) mod events;
pub(crate) mod gaps;
pub(crate) mod marks;
pub(crate) mod outbox;
pub(crate) mod peers;
pub(crate) mod policy;
pub(crate) mod proposals;
pub(crate) mod readiness;
pub(crate) mod rulings;
pub(crate) mod signing_records;
pub(crate) mod turns;
