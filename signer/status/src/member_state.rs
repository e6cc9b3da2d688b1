//! Reads findings from what members respond to `GET /v1/group`.

use igra_api::{GroupAnswer, Halt, MemberAnswer, Open};
use igra_core::{HaltCause, Missing, StopKind, Trouble};

use crate::{
    finding::{Finding, Remedy},
    verdict::{Evidence, Member},
};

/// What a member's own state says about it. A signer reports the same in its health checks.
pub fn findings_of(view: &GroupAnswer) -> Vec<Finding> {
    let quarantine = view.quarantine.as_ref().map(|quarantine| match quarantine.known() {
        Some(known) if known.copy => Finding::DatabaseIsCopy,
        Some(known) => Finding::Quarantined {
            causes: known.causes.clone(),
            missing: known.missing.clone(),
            waits_for_resume: view.halt.is_some()
                && known.missing.iter().any(|it| matches!(it, Missing::Coins { .. })),
        },
        None => Finding::Reported { trouble: Trouble::Quarantined },
    });
    let successor = match &view.successor {
        Some(it) => (!it.confirmed).then(|| Finding::SuccessorUnconfirmed { address: it.address.clone() }),
        None => view.history().is_some_and(|it| it.migrated).then_some(Finding::SuccessorDropped),
    };
    let predecessor = view.predecessor.as_ref().filter(|it| it.begun.is_none()).map(|it| {
        let missing = it.awaited.iter().filter_map(Open::known).cloned().collect();
        Finding::AwaitsPredecessor { address: it.address.clone(), missing }
    });
    let owners = view.signed_policy.as_ref().and_then(|policy| match (policy.readable, policy.confirmed) {
        (false, _) => Some(Finding::PolicyUnreadable),
        (true, false) => Some(Finding::PolicyUnconfirmed),
        (true, true) => policy.delayed_until.map(|until| Finding::Timelock { until }),
    });
    let having = |trouble| view.members.iter().filter(move |it| trouble_of(it) == Some(trouble));
    let too_old = having(Trouble::TooOld).filter_map(|it| Some((it.name.clone(), it.version.clone()?)));
    let versions = Some(too_old.collect()).filter(|it: &std::collections::BTreeMap<_, _>| !it.is_empty());
    let findings = [
        view.halt.as_ref().map(halted),
        quarantine,
        successor,
        predecessor,
        owners,
        having(Trouble::LacksHistory).any(|it| it.name == view.member).then_some(Finding::LacksHistory),
        (view.promise == u64::MAX).then_some(Finding::ApprovalsExhausted),
        versions.map(|versions| Finding::PeersTooOld { versions }),
        view.freeze().map(|_| Finding::Frozen),
    ];
    findings.into_iter().flatten().collect()
}

impl Evidence {
    /// The group as its members see it. `first` describes those that are not among the `others`.
    pub fn of_views(first: &GroupAnswer, others: &[GroupAnswer]) -> Self {
        let views = || [first].into_iter().chain(others);
        let member = |peer: &MemberAnswer| {
            let own = views().find(|view| view.member == peer.name);
            let mut findings = own.map(findings_of).unwrap_or_default();
            let described = own.and_then(|view| view.members.iter().find(|it| it.name == peer.name));
            let trouble = trouble_of(described.unwrap_or(peer));
            // A freeze is no trouble of the member.
            if findings.iter().all(|it| !it.blocks() || *it == Finding::Frozen) {
                findings.extend(trouble.map(|trouble| Finding::Reported { trouble }));
            }
            let has_other_policy = peer.policy_digest.is_some_and(|policy| policy != first.policy_digest);
            findings.extend(has_other_policy.then_some(Finding::OtherPolicy));
            findings.extend((!peer.equivocations.is_empty()).then_some(Finding::Equivocated));
            Member { name: peer.name.clone(), is_local: true, is_hearsay: false, is_up: Some(true), findings }
        };
        Self {
            threshold: first.threshold,
            quorum: first.quorum.into(),
            members: first.members.iter().map(member).collect(),
            findings: Vec::from_iter(views().any(|view| view.has_moved()).then_some(Finding::Moved)),
        }
    }
}

fn halted(halt: &Halt) -> Finding {
    let stops = halt.all_stops();
    let remedy = match stops.first().map(|stop| stop.kind) {
        Some(StopKind::Recovery) => Remedy::Recover,
        _ if stops.iter().any(|stop| stop.kind.is_hold()) => Remedy::FinishCommand,
        _ => Remedy::Resume,
    };
    let text = stops.iter().all(|stop| stop.kind != StopKind::Halt).then(|| halt.text.clone());
    Finding::Halted { kind: halt.cause.known().copied().unwrap_or(HaltCause::Administrator), text, remedy }
}

fn trouble_of(member: &MemberAnswer) -> Option<Trouble> {
    member.trouble.as_ref().map(|trouble| trouble.known().copied().unwrap_or(Trouble::Other))
}
