//! Puts a user's text into a message: short, and without side effects in a terminal.

use igra_config::text;

pub fn quoted(text: &str) -> String {
    format!("\"{}\"", shortened(text, 100))
}

pub fn shortened(text: &str, letters: usize) -> String {
    let start: String = text.chars().take(letters).collect();
    format!("{}{}", text::visible(&start), if start.len() < text.len() { "…" } else { "" })
}
