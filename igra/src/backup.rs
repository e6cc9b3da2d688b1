//! Backups and histories, which `backup`, `recover` and `move` share.

pub mod base;
pub mod history;
pub mod hold;
pub mod layout;
pub mod location;
pub mod port;
pub mod saved;
#[cfg(test)]
mod tests;

pub use history::{History, temporary_file};
pub use hold::{AwaitedPolicy, Hold};
pub use layout::Damaged;
pub use location::{BackupLocation, bucket_of};
pub use saved::{About, Description, Followed, Saved};

/// Whether a member refused a saved stop because the policy has lifted it, the payment has ended, or the group has moved.
pub fn is_needless_stop(refused: &igra_api::Refusal) -> bool {
    [409, 410].contains(&refused.status) && !refused.is_because(&igra_core::Ignored::TooMany)
}

/// Whether a member refused a saved stop because its key is no guardian's. The stop is still in force if the guardian has
/// a new key under the same name.
pub fn is_unknown_key(refused: &igra_api::Refusal) -> bool {
    refused.status == 403
}
