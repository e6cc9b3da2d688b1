//! Makes proposals when it is this signer's turn.

mod internal;
mod payments;
mod review;
mod views;
