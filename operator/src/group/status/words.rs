//! Puts problems and lists of members into words for a condition.

use igra_api::CheckStatus;
use igra_crds::{
    MemberStatus,
    diagnosis::{self, Finding},
};

use crate::group::{
    health::Health,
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
    let causes = diagnosis::causes(&Vec::from_iter(lines.flat_map(findings)));
    causes
        .iter()
        .map(|cause| cause.to_string().chars().take(MESSAGE_MAX).collect())
        .reduce(|all, next| format!("{all}; {next}"))
}

/// Prefers a running signer's health checks to its status message, which may be truncated.
pub(crate) fn findings(line: &Line) -> Vec<Finding> {
    let MemberStatus { name, ready, message, .. } = &line.status;
    let checks = line.health.iter().filter(|_| line.is_wanted()).flat_map(Health::troubles);
    let mut findings = Vec::from_iter(checks.map(|check| Finding {
        member: name.clone(),
        check: Some(check.name.clone()),
        fails: check.status == CheckStatus::Fail,
        message: check.message.clone(),
        remedy: check.remedy(),
    }));
    if findings.is_empty() && !(*ready && line.is_wanted()) {
        let message = message.as_deref().unwrap_or("not ready").to_owned();
        findings.push(Finding { member: name.clone(), check: None, fails: true, message, remedy: None });
    }
    findings
}
