//! Notices lost records and gaps in the chain, and recovers from both.

mod gaps;
mod history;
mod own_messages;
mod quarantine;
mod statements;
mod unpaid;
