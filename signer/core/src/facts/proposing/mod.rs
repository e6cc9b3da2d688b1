//! Decisions of a proposer: what to propose, and with which UTXOs. None of them is a reason to approve anything.

pub(crate) mod batches;
pub(crate) mod blocked;
pub(crate) mod choose;
pub(crate) mod consolidation;
pub(crate) mod displacing;
pub(crate) mod drafts;
pub(crate) mod exits;
pub(crate) mod internal;
pub(crate) mod outspent;
pub(crate) mod pool;
pub(crate) mod reserved_coins;
pub(crate) mod shortage;
pub(crate) mod turns;
