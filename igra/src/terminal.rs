//! What a person sees and types.

pub mod confirm;
pub mod output;
pub mod progress;

pub use output::{Output, as_text, in_words, now, time};
pub use progress::{Bar, Progress, lines_as_text};
