//! Takes a proposal from its arrival to a signed transaction.

mod answer;
mod others;
mod proposals;
mod sending;
mod sign;
