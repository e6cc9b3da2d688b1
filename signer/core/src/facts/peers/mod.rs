//! Decisions about what to tell other members.

pub(crate) mod digests;
pub(crate) mod health;
pub(crate) mod hello;
