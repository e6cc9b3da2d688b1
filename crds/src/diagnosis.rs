//! Reduces the members' complaints to their distinct causes and one next step. The SignerGroup's conditions and
//! `igra status` share these rules.

use std::fmt;

use igra_config::health::{ALARM, FROZEN, GOSSIP, OWNERS, QUARANTINE, Remedy};
use kube::ResourceExt;
use serde::Serialize;

use crate::{SignerGroup, convert::group_of};

/// The start of the message for a member without a pod.
pub const NO_POD: &str = "no pod";
/// The cause for members whose quarantines differ in their reasons or their progress.
const QUARANTINED: &str = "quarantined, because their databases may have lost signing records";
/// Where a member's own advice begins, by check. A member knows nothing of the others, so the next step replaces it.
const OWN_ADVICE: [(Option<&str>, &str); 3] = [
    (Some(OWNERS), ": run igra policy confirm"),
    (Some(QUARANTINE), ". If other members still have"),
    (None, "; to see why: "),
];

/// One thing that is wrong at one member.
#[derive(Clone, Debug)]
pub struct Finding {
    pub member: String,
    /// The name of the health check. `None` if the signer does not respond.
    pub check: Option<String>,
    /// False for a warning.
    pub fails: bool,
    pub message: String,
    pub remedy: Option<Remedy>,
}

/// One thing that is wrong, with all members that have it.
#[derive(Debug, Serialize)]
pub struct Cause {
    pub members: Vec<String>,
    pub check: Option<String>,
    pub message: String,
}

/// What the person on call does next.
#[derive(Debug, Serialize)]
pub struct Step {
    pub purpose: String,
    pub command: String,
}

/// Failures come first. While a member is down, its peers' complaints about the connection are left out.
pub fn causes(findings: &[Finding]) -> Vec<Cause> {
    let is_any_down = findings.iter().any(|finding| finding.check.is_none());
    let mut findings = Vec::from_iter(findings.iter().filter(|it| !(is_any_down && it.is(GOSSIP))));
    findings.sort_by_key(|finding| !finding.fails);
    let mut causes: Vec<(String, Cause)> = Vec::new();
    for finding in findings {
        let (message, member) = (finding.statement(), finding.member.clone());
        let general =
            if finding.is(QUARANTINE) { QUARANTINED.to_owned() } else { without_name(&message, &member) };
        // Each member measures its own seconds and percentages.
        let key = general.replace(|it: char| !it.is_alphabetic() && finding.check.is_some(), "");
        match causes.iter_mut().find(|(known, _)| *known == key) {
            Some((_, cause)) => {
                cause.members.push(member);
                if cause.message != message {
                    cause.message = general;
                }
            }
            None => {
                causes.push((key, Cause { members: vec![member], check: finding.check.clone(), message }))
            }
        }
    }
    causes.into_iter().map(|(_, cause)| cause).collect()
}

/// The step for the cause that must be fixed first. `cluster` has the flags that select the cluster, each after a space.
pub fn next_step(group: &SignerGroup, findings: &[Finding], cluster: &str) -> Option<Step> {
    let (name, spec) = (group.name_any(), &group.spec);
    let place = format!("-n {}{cluster}", group.namespace().unwrap_or_default());
    let should_run = |finding: &&Finding| {
        let member = spec.members.iter().find(|member| member.name == finding.member);
        !spec.suspend && member.and_then(|it| it.local.as_ref()).is_some_and(|local| !local.suspend)
    };
    let findings = Vec::from_iter(findings.iter().filter(should_run));
    let find = |fits: fn(&Finding) -> bool| findings.iter().copied().find(|finding| fits(finding));
    let step = |purpose: &str, command| Some(Step { purpose: purpose.to_owned(), command });
    let down = find(|it| it.check.is_none());

    let details = |Finding { member, .. }: &Finding| {
        let command = format!("igra status {name} {place} --member {member}");
        step("read the health check, and look up its name in docs/runbook.md#start-here", command)
    };

    // Other members may still have what one has lost, so only a quorum without databases needs a recovery.
    let quorum = group_of(spec).map_or(0, |group| usize::from(group.quorum().get()));
    let is_quorum = |fits: fn(&Finding) -> bool| findings.iter().filter(|it| fits(it)).count() >= quorum;
    let has_lost = |it: &Finding| it.waits_for_stops() || it.remedy == Some(Remedy::Rejoin);
    if is_quorum(has_lost) || find(|it| it.remedy == Some(Remedy::Recover)).is_some() {
        return Some(recovery(group, &place));
    }
    if let Some(Finding { member, .. }) = find(|it| it.remedy == Some(Remedy::Rejoin)) {
        return step(
            &format!(
                "the database of {member} is a copy: if its original will never run again, let it rejoin"
            ),
            format!(
                "kubectl exec {name}-{member}-0 {place} -- igra-signer quarantine rejoin --reason 'the original is gone'"
            ),
        );
    }
    if let Some(Finding { member, message, .. }) = down {
        let object = match message.starts_with(NO_POD) {
            true => format!("statefulset {name}-{member}"),
            false => format!("pod {name}-{member}-0"),
        };
        return step(
            &format!("find out why {member} does not run"),
            format!("kubectl describe {object} {place}"),
        );
    }
    // A confirmation or a resume must not come before a recovery, or before the end of another command's own halt.
    let quarantined = find(|it| it.is(QUARANTINE)).filter(|_| is_quorum(|it| it.is(QUARANTINE)));
    let of_command = find(|it| it.remedy == Some(Remedy::FinishCommand));
    if let Some(finding) = find(Finding::waits_for_stops).or(quarantined).or(of_command) {
        return details(finding);
    }
    if find(|it| it.is(OWNERS) && it.own_advice().is_some()).is_some() {
        let command = format!("igra policy confirm policy.yaml --group {name} {place}");
        return step("get the newest policy.yaml from the owners, and confirm it", command);
    }
    if find(|it| it.is(ALARM)).is_some() {
        let command = format!("igra resume {name} {place} --reason 'the cause is fixed'");
        return step("fix the cause of the halt, and resume", command);
    }
    if find(|it| it.is(FROZEN)).is_some() {
        return step(
            "read the freeze, which only a new policy can lift",
            format!("igra show held {name} {place}"),
        );
    }
    // A timelock ends by itself.
    details(find(|it| it.fails).or_else(|| find(|it| !it.is(OWNERS)))?)
}

impl Finding {
    fn is(&self, check: &str) -> bool {
        self.check.as_deref() == Some(check)
    }

    /// Whether the member has lost its cancels, vetoes and freezes, and too few peers can supply them.
    fn waits_for_stops(&self) -> bool {
        self.is(QUARANTINE) && self.own_advice().is_some()
    }

    /// The position of the member's own advice in the message.
    fn own_advice(&self) -> Option<usize> {
        let (_, start) = OWN_ADVICE.iter().find(|(check, _)| *check == self.check.as_deref())?;
        self.message.find(start)
    }

    /// The message after the name of its check, and without advice.
    fn statement(&self) -> String {
        let message =
            self.message[..self.own_advice().unwrap_or(self.message.len())].replace(char::is_control, " ");
        match self.check.as_ref().filter(|check| !message.starts_with(*check)) {
            Some(check) => format!("{check}: {message}"),
            None => message,
        }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.members.join(", "), self.message)
    }
}

/// The name of a member is also part of the names of its Secret, its pod and its Kaspa node.
fn without_name(text: &str, member: &str) -> String {
    let is_whole = |at: &usize| {
        !text[..*at].ends_with(char::is_alphanumeric)
            && !text[at + member.len()..].starts_with(char::is_alphanumeric)
    };
    let mut general = text.to_owned();
    for at in text.rmatch_indices(member).map(|(at, _)| at).filter(is_whole) {
        general.replace_range(at..at + member.len(), "MEMBER");
    }
    general
}

fn recovery(group: &SignerGroup, place: &str) -> Step {
    let command = format!("igra recover {} {place} --keys keys", group.name_any());
    let (needs, flags) = match group.spec.backup {
        Some(_) => ("the bucket's credentials in s3.env", "--bucket-env s3.env"),
        None => ("its backups in the directory backups", "--from backups"),
    };
    let purpose = format!("recover the group, with its key backups in the directory keys and {needs}");
    Step { purpose, command: format!("{command} {flags}") }
}
