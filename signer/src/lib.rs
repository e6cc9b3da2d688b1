//! The signer: the program that each member of a group runs, with its key and its store.
//!
//! `igra-core` decides what may be paid. The modules here are the edges: they turn what happens outside into inputs for
//! the core, and carry out its effects. The loop in [`node`] connects them. Edges do not know each other.
#![deny(missing_docs)]

pub mod api;
pub mod audit;
mod books;
pub mod chain;
pub mod cli;
mod date;
pub mod disk;
pub mod gossip;
pub mod log;
pub mod metrics;
pub mod node;
mod old_names;
mod page;
pub mod store;

pub use {igra_events as events, igra_keys as keys};
