//! Runs a Kaspa network for development and tests on one machine, without a cluster: a real kaspad on simnet in this
//! process ([`Node`]), and groups of real signer processes ([`Fleet`]).
//!
//! Released signers contain none of this. The program `igra-devnet` offers the same on the command line.

mod api;
mod approver;
mod arrivals;
pub mod attack;
pub mod bench;
pub mod books;
pub mod children;
pub mod client;
mod clock;
pub mod control;
mod daemon;
mod dag;
pub mod deposits;
mod distance;
mod faucet;
pub mod faults;
mod fleet;
mod ledger;
mod link;
pub mod load;
mod memory;
mod miner;
mod node;
pub mod p2sh;
mod percentiles;
mod phases;
pub mod prepare;
pub mod progress;
mod reorg;
pub mod reserve;
pub mod rewards;
mod service;
mod testbed;
pub mod up;

pub use api::{Answer, ApiClient, http_client};
pub use clock::SteppedClock;
pub use distance::Distance;
pub use fleet::{Fleet, FleetOptions, Signer, signer_binary};
pub use ledger::{Accepted, AcceptedOutput};
pub use link::{Flow, Link};
pub use memory::SHORTEST_MEMORY;
pub use node::{Node, NodeOptions, NodeState, Reorganisation, Seen, Utxo};
pub use service::Service;
pub use testbed::{Profile, Testbed, TestbedOptions, start_secured};
pub use up::fresh_address;
