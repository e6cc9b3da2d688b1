//! Puts problems and lists of members into words for a condition.

use crate::group::{members::Line, validate::Problem};

pub(crate) fn words(problems: &[Problem]) -> String {
    Vec::from_iter(problems.iter().map(Problem::to_string)).join("; ")
}

/// The names of these members, if there are any.
pub(crate) fn names<'a>(lines: impl Iterator<Item = &'a Line>) -> Option<String> {
    lines.map(|line| line.status.name.clone()).reduce(|all, next| format!("{all}, {next}"))
}

/// The names and messages of these members, if there are any.
pub(crate) fn described<'a>(lines: impl Iterator<Item = &'a Line>) -> Option<String> {
    lines.map(said_of).reduce(|all, next| format!("{all}; {next}"))
}

pub(crate) fn said_of(line: &Line) -> String {
    format!("{}: {}", line.status.name, line.status.message.as_deref().unwrap_or("not ready"))
}
