//! Asks several members, and decides which of them to believe.

pub mod pool;
pub mod replies;
pub mod trust;
