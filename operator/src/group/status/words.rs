//! Puts problems and lists of members into words for a condition.

use crate::group::{
    members::{Line, MESSAGE_MAX},
    validate::Problem,
};

pub(crate) fn words(problems: &[Problem]) -> String {
    Vec::from_iter(problems.iter().map(Problem::to_string)).join("; ")
}

pub(crate) fn names<'a>(lines: impl Iterator<Item = &'a Line>) -> Option<String> {
    lines.map(|line| line.status.name.clone()).reduce(|all, next| format!("{all}, {next}"))
}

/// Each cause once with its members, if there are any members.
pub(crate) fn described<'a>(lines: impl Iterator<Item = &'a Line>) -> Option<String> {
    let causes = igra_status::causes(lines.map(|line| (line.status.name.as_str(), line.findings.as_slice())));
    causes
        .iter()
        .map(|cause| cause.to_string().chars().take(MESSAGE_MAX).collect())
        .reduce(|all, next| format!("{all}; {next}"))
}
