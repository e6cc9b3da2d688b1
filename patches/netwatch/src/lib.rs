//! Offers what iroh needs from the crate `netwatch` on servers: the machine's addresses, a notice when they change, and
//! a UDP socket for `noq-udp`. README.md says why this crate exists and when to remove it.

pub mod interfaces;
pub mod ip;
pub mod netmon;
mod udp;

pub use udp::{UdpSender, UdpSocket};
