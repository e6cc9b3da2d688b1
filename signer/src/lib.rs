//! The signer: the program that each member of a group runs, with its key and its database.
//!
//! `igra-core` decides what may be paid. The modules here do the I/O, and are called edges: they turn what happens
//! outside into inputs for the core, and carry out its effects. `app` starts them, and the main loop in `runtime`
//! connects them. Edges do not know each other.
#![warn(unreachable_pub)]

pub mod api;
mod app;
pub mod audit;
pub mod chain;
pub mod cli;
mod date;
pub mod disk;
mod error;
mod exit;
pub mod gossip;
mod health;
mod ledger;
pub mod log;
mod memory;
pub mod metrics;
pub mod node;
mod policy;
mod probe;
mod reserve;
mod runtime;
pub mod store;
mod watched_file;

pub use {igra_events as events, igra_keys as keys};
