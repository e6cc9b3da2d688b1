//! Reads, changes, describes and confirms policies.

pub mod change;
pub mod confirmation;
pub mod describe;
mod edit;
pub mod file;
pub mod group_file;
pub mod owner;
pub mod record;

pub use confirmation::{check_for, local_members, would_skip_timelock};
pub use file::{Document, unknown_field};
