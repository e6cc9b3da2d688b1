//! What a person sees and types.

pub mod confirm;
pub mod output;
pub mod progress;
