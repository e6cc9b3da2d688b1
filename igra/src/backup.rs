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

/// Whether a member refused a saved stop because the policy has lifted it or dropped its guardian, or the payment has ended.
pub fn is_needless_stop(refused: &igra_api::Refusal) -> bool {
    [403, 409, 410].contains(&refused.status) && !refused.is_because(&igra_core::Ignored::TooMany)
}
