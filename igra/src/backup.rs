//! Backups and histories, which `backup`, `recover` and `move` share.

pub mod history;
pub mod hold;
pub mod place;
pub mod saved;
#[cfg(test)]
mod tests;

pub use history::{History, temporary_file};
pub use hold::{AwaitedPolicy, Hold};
pub use place::{Place, bucket_of};
pub use saved::{About, Damaged, Followed, Saved};
