//! What the refill job and the commands for a reserve share.

pub mod balances;
pub mod key;
