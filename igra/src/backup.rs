//! Backups and histories, which `backup`, `recover` and `move` share.

pub mod history;
pub mod hold;
pub mod place;
pub mod saved;
#[cfg(test)]
mod tests;
