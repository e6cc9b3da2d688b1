//! Prints tables, lists of facts, times and amounts for people.

use std::{
    fmt,
    io::{self, ErrorKind, Write},
};

use anyhow::Context;
use igra_config::text::table;
use serde::Serialize;

/// Rows under a head, each column as wide as its longest text.
pub(super) struct Table {
    rows: Vec<Vec<String>>,
}

impl Table {
    pub(super) fn new<const N: usize>(head: [&str; N]) -> Self {
        Self { rows: vec![head.map(str::to_owned).to_vec()] }
    }

    /// Adds a row. It must have as many texts as the head.
    pub(super) fn row<const N: usize>(&mut self, texts: [String; N]) {
        self.rows.push(texts.to_vec());
    }
}

impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&table(&self.rows))
    }
}

/// A list of names and values. Empty values are left out.
pub(super) fn list(facts: &[(&str, String)]) -> String {
    table(facts.iter().filter(|(_, text)| !text.is_empty()).map(|(name, text)| [*name, text]))
}

/// Prints a text. It is not an error if the reader closes the output early, as `head` does.
pub(super) fn say(text: impl fmt::Display) -> anyhow::Result<()> {
    match io::stdout().write_all(text.to_string().as_bytes()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written.context("could not write to standard output"),
    }
}

pub(crate) fn say_json(value: &impl Serialize) -> anyhow::Result<()> {
    say(format!("{}\n", serde_json::to_string_pretty(value)?))
}

/// The beginning of a hash: enough to find it again.
pub(super) fn short(hash: &str) -> String {
    hash.chars().take(12).collect()
}

pub(crate) fn or_empty(value: Option<impl ToString>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_facts_are_left_out() {
        let facts = [("state", "held".to_owned()), ("memo", String::new())];
        assert_eq!(list(&facts), "state  held\n");
    }
}
