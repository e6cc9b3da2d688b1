//! What a person sees and types.

pub mod confirm;
pub mod output;
pub mod progress;

pub use output::{Output, as_text, by_text, duration, in_words, now, shell_word, time};
pub use progress::{Bar, Progress, lines_as_text};
