//! Scripts that hold a group's funds outside its own address, and the files with which people spend from them offline.
//!
//! Every function here is pure. The references are docs/reference/deposits.md and docs/reference/reserve.md.
#![warn(unreachable_pub)]

pub mod deposit;
mod p2sh;
pub mod reserve;
pub mod signing;
