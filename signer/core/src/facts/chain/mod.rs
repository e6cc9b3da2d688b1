//! Decisions from what this member's node shows.

pub(crate) mod dead;
pub(crate) mod missing_coins;
pub(crate) mod paid;
pub(crate) mod parents;
pub(crate) mod unseen;
