//! Decides from the findings whether a group can pay, which causes to show, and what comes next.

use std::fmt;

use igra_core::{Missing, UnixSeconds};

use crate::{
    check::{FROZEN, GOSSIP, HISTORY, PREDECESSOR, QUARANTINE},
    finding::{Effect, Finding},
    step::Step,
};

/// All that one observer knows about a group.
#[derive(Clone, Debug)]
pub struct Evidence {
    pub threshold: u8,
    pub quorum: usize,
    pub members: Vec<Member>,
    /// What is wrong apart from the members.
    pub findings: Vec<Finding>,
}

#[derive(Clone, Debug)]
pub struct Member {
    pub name: String,
    /// False if it runs in another cluster, so that no step here can repair it.
    pub is_local: bool,
    /// Whether the observer knows of it only through members that it trusts: its own, or those of its cluster.
    pub is_hearsay: bool,
    /// `None` if it may be working out of the observer's sight.
    pub is_up: Option<bool>,
    pub findings: Vec<Finding>,
}

#[derive(Debug)]
pub struct Verdict {
    pub state: State,
    /// How many members can sign for certain.
    pub able: usize,
    pub causes: Vec<Cause>,
    /// When the newest policy's timelock ends, if one runs.
    pub timelock: Option<UnixSeconds>,
    pub next: Option<Step>,
    members: usize,
    quorum: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    Ready,
    /// Every member can sign, and something needs attention.
    Warning,
    /// A quorum can sign, but not every member.
    Degraded,
    /// The group pays, but its funds are too few for the waiting payments.
    Underfunded,
    Unfunded,
    Moved,
    Frozen,
    PartlyFrozen,
    LacksHistory,
    AwaitsPredecessor,
    BelowQuorum,
    Suspended,
    /// Too few members are in sight.
    Unseen,
    PolicyMissing,
}

/// A finding with all members that have it. One about the whole group has none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    pub members: Vec<String>,
    pub finding: Finding,
}

impl Evidence {
    pub fn verdict(&self) -> Verdict {
        let mut causes = causes(self.members.iter().map(|it| (it.name.as_str(), it.findings.as_slice())));
        let of_group = self.findings.iter().filter(|it| it.effect() != Effect::Expected);
        causes.extend(of_group.map(|finding| Cause { members: Vec::new(), finding: finding.clone() }));
        let timelock = self.members.iter().flat_map(|it| &it.findings).filter_map(|finding| match finding {
            Finding::Timelock { until } => Some(*until),
            _ => None,
        });
        let (state, next) = (self.state(!causes.is_empty()), self.next_step(&causes));
        let (able, members) = (self.count(|it| it.can_sign() == Some(true)), self.members.len());
        Verdict { state, able, timelock: timelock.max(), next, causes, members, quorum: self.quorum }
    }

    fn state(&self, has_causes: bool) -> State {
        let (quorum, all) = (self.quorum, self.members.len());
        let able = self.count(|it| it.can_sign() == Some(true));
        let at_most = self.count(|it| it.can_sign() != Some(false));
        let frozen = self.frozen();
        let held_by = |check| self.count(|it| it.has(check) && it.is_only_held());
        let elsewhere = self.count(|it| !it.is_local && it.can_sign() != Some(true));
        let has = |fits: fn(&Finding) -> bool| self.findings.iter().any(fits);
        if has(|it| *it == Finding::Moved) {
            State::Moved
        } else if stop_binds(frozen, all, self.threshold, quorum) {
            State::Frozen
        } else if frozen > 0 && at_most + held_by(FROZEN) >= quorum {
            // A member that reports a freeze may lie, and sign all the same.
            State::PartlyFrozen
        } else if able < quorum && able + held_by(HISTORY) >= quorum {
            State::LacksHistory
        } else if able < quorum
            && held_by(PREDECESSOR) > 0
            && able + held_by(PREDECESSOR) + elsewhere >= quorum
        {
            // While local members wait for a predecessor, those elsewhere probably do too.
            State::AwaitsPredecessor
        } else if able < quorum
            && has(|it| *it == Finding::GroupSuspended)
            && self.count(|it| it.is_local) == all
        {
            State::Suspended
        } else if at_most < quorum {
            State::BelowQuorum
        } else if able < quorum {
            State::Unseen
        } else if has(|it| matches!(it, Finding::PolicyMissing { .. })) {
            State::PolicyMissing
        } else if has(|it| *it == Finding::Unfunded) {
            State::Unfunded
        } else if has(|it| matches!(it, Finding::FundsMissing { .. })) {
            State::Underfunded
        } else if able < all {
            State::Degraded
        } else if has_causes {
            State::Warning
        } else {
            State::Ready
        }
    }

    /// Members pass a freeze on, so if all that respond have it, those that are connected to them have it too.
    fn frozen(&self) -> usize {
        let shown = self.count(|it| it.has(FROZEN));
        let has_spread = shown > 0 && shown >= self.count(|it| !it.is_hearsay && it.is_up == Some(true));
        shown
            + self.count(|it| has_spread && it.is_hearsay && it.is_up == Some(true) && it.findings.is_empty())
    }

    /// The most urgent of the steps that the findings call for.
    fn next_step(&self, causes: &[Cause]) -> Option<Step> {
        let has_moved = self.findings.contains(&Finding::Moved);
        let of_group = self.findings.iter().filter_map(|finding| Step::after(finding, ""));
        let mut steps = Vec::from_iter(of_group.filter(|step| !(has_moved && matches!(step, Step::Fund(_)))));
        // Starting a suspended group shows what else is wrong with its members.
        if !self.findings.contains(&Finding::GroupSuspended) {
            let is_local = |name: &&String| self.members.iter().any(|it| it.name == **name && it.is_local);
            for Cause { members, finding } in causes {
                steps.extend(
                    members.iter().filter(is_local).filter_map(|member| Step::after(finding, member)),
                );
            }
            steps.extend(self.step_of_quorum());
        }
        steps.into_iter().min_by_key(Step::rank)
    }

    /// Other members may still have what one has lost, so only a quorum without databases or keys needs a recovery.
    fn step_of_quorum(&self) -> Option<Step> {
        let quorum_with = |fits: fn(&Finding) -> bool| {
            let members = Vec::from_iter(self.members.iter().filter(|it| it.findings.iter().any(fits)));
            members.first().filter(|_| members.len() >= self.quorum).map(|it| it.name.clone())
        };
        let has_lost = |finding: &Finding| match finding {
            Finding::Quarantined { missing, .. } => missing.contains(&Missing::Confirmation),
            other => *other == Finding::DatabaseIsCopy,
        };
        (quorum_with(has_lost).map(|_| Step::Recover))
            .or_else(|| {
                quorum_with(|it| matches!(it, Finding::WaitsForVolumes { .. })).map(|_| Step::RecoverIfLost)
            })
            .or_else(|| quorum_with(|it| it.is(QUARANTINE)).map(Step::ReadFirst))
    }

    fn count(&self, fits: impl Fn(&Member) -> bool) -> usize {
        self.members.iter().filter(|member| fits(member)).count()
    }
}

impl Member {
    pub fn can_sign(&self) -> Option<bool> {
        if self.findings.iter().any(Finding::blocks) { Some(false) } else { self.is_up }
    }

    fn has(&self, check: &str) -> bool {
        self.findings.iter().any(|finding| finding.is(check))
    }

    fn is_only_held(&self) -> bool {
        self.is_up == Some(true) && self.findings.iter().all(|it| it.effect() != Effect::Fails)
    }
}

/// Each finding once with its members, the worst first. While a member is down, its peers' complaints about the
/// connection are left out.
pub fn causes<'a>(members: impl Iterator<Item = (&'a str, &'a [Finding])>) -> Vec<Cause> {
    let mut all =
        Vec::from_iter(members.flat_map(|(name, findings)| findings.iter().map(move |it| (name, it))));
    let is_any_down = all.iter().any(|(_, it)| {
        it.check().is_none() && it.blocks()
            || matches!(it, Finding::Unreached { .. } | Finding::Stopping { .. })
    });
    all.retain(|(_, it)| it.effect() != Effect::Expected && !(is_any_down && it.is(GOSSIP)));
    all.sort_by_key(|(_, finding)| finding.effect());
    let mut causes: Vec<Cause> = Vec::new();
    for (member, finding) in all {
        match causes.iter_mut().find_map(|cause| Some((cause.finding.shared_with(finding)?, cause))) {
            Some((shared, cause)) => {
                cause.finding = shared;
                cause.members.push(member.to_owned());
            }
            None => causes.push(Cause { members: vec![member.to_owned()], finding: finding.clone() }),
        }
    }
    causes
}

/// Whether the members without a veto or freeze are too few to sign. One that has it may lie, so it needs a quorum too.
pub fn stop_binds(confirming: usize, members: usize, threshold: u8, quorum: usize) -> bool {
    members < confirming + usize::from(threshold) && confirming >= quorum
}

impl State {
    /// `None` if the evidence does not tell.
    pub fn can_pay(self) -> Option<bool> {
        match self {
            Self::Ready | Self::Warning | Self::Degraded | Self::Underfunded => Some(true),
            Self::PartlyFrozen | Self::Unseen | Self::PolicyMissing => None,
            Self::Unfunded | Self::Moved | Self::Frozen | Self::LacksHistory => Some(false),
            Self::AwaitsPredecessor | Self::BelowQuorum | Self::Suspended => Some(false),
        }
    }
}

/// The state in words.
impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { able, members, quorum, .. } = self;
        match self.state {
            State::Ready => f.write_str("ready"),
            State::Warning => f.write_str("ready, but see the warnings below"),
            State::Degraded => write!(f, "can pay, with {able} of {members} members"),
            State::Underfunded => f.write_str("short of funds: the wallet cannot cover the waiting payments"),
            State::Unfunded => write!(f, "cannot pay: {}", Finding::Unfunded),
            State::Moved => write!(f, "cannot pay: {}", Finding::Moved),
            State::Suspended => write!(f, "cannot pay: {}", Finding::GroupSuspended),
            State::Frozen => f.write_str("cannot pay: a guardian has frozen the group"),
            State::BelowQuorum | State::LacksHistory | State::AwaitsPredecessor => {
                write!(f, "cannot pay: {able} of {members} members can sign, and {quorum} are needed")
            }
            State::PartlyFrozen => f.write_str(
                "unknown: too few members report the guardian's freeze to show that it is binding",
            ),
            State::Unseen => f.write_str("unknown: too few members respond"),
            State::PolicyMissing => {
                f.write_str("unknown: the members keep their last policy, but igra pay needs the GroupPolicy")
            }
        }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.members.join(", ") {
            members if members.is_empty() => f.write_str(&self.finding.statement()),
            members => write!(f, "{members}: {}", self.finding.statement()),
        }
    }
}

#[cfg(test)]
mod tests;
