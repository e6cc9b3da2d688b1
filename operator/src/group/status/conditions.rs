//! Decides the conditions of a group. Those about its policy are in `policy.rs`.

use igra_crds::{ConditionStatus, ConditionType, RECONCILE, Reason};
use igra_status::{Finding, State, check::FROZEN};

use super::{
    facts::{ConditionValue, Facts, Sync},
    policy,
    words::{described, names, words},
};
use crate::group::{
    members::{Line, Suspension},
    rollout::Step,
    storage::Volume,
};

pub(super) fn all(facts: &Facts<'_>) -> Vec<(ConditionType, ConditionValue)> {
    let mut all = vec![
        (ConditionType::Valid, valid(facts)),
        (ConditionType::Synced, synced(facts)),
        (ConditionType::Available, available(facts)),
        (ConditionType::Ready, ready(facts)),
        (ConditionType::TrustDistributed, trust_distributed(facts)),
        (ConditionType::ApproversRequired, policy::approvers_required(facts)),
        (ConditionType::OwnersRequired, policy::owners_required(facts)),
        (ConditionType::Progressing, progressing(facts)),
        (ConditionType::PolicyProgrammed, policy::programmed(facts)),
        (ConditionType::Quarantined, quarantined(facts)),
        (ConditionType::StorageResizing, storage_resizing(facts)),
    ];
    all.extend(keys_wrapped(facts).map(|verdict| (ConditionType::KeysWrapped, verdict)));
    all
}

fn valid(facts: &Facts<'_>) -> ConditionValue {
    match facts.problems.first() {
        None => (ConditionStatus::True, Reason::Valid, "the group and its policy are valid".to_owned()),
        Some(first) => (ConditionStatus::False, first.reason, words(facts.problems)),
    }
}

fn synced(facts: &Facts<'_>) -> ConditionValue {
    match &facts.sync {
        Sync::UpToDate => (
            ConditionStatus::True,
            Reason::UpToDate,
            "all Kubernetes objects of the group are up to date".to_owned(),
        ),
        Sync::Disabled => (
            ConditionStatus::Unknown,
            Reason::ReconcileDisabled,
            format!(
                "the operator applies no changes to the group or its policy until you remove {}",
                if facts.spec.paused {
                    "spec.paused".to_owned()
                } else {
                    format!("the annotation {RECONCILE}")
                }
            ),
        ),
        Sync::Nothing => (
            ConditionStatus::Unknown,
            Reason::NothingDeployed,
            "the group is invalid, so the operator only stops suspended members and delivers a valid policy"
                .to_owned(),
        ),
        Sync::ForeignFields(what) => (
            ConditionStatus::False,
            Reason::ForeignFields,
            format!("{what}; the operator cannot undo this change: remove it with kubectl edit"),
        ),
        Sync::ForeignOwner(what) => (ConditionStatus::False, Reason::ForeignOwner, what.clone()),
        Sync::ClaimDeleted(claims) => (
            ConditionStatus::False,
            Reason::ClaimDeleted,
            format!(
                "these PVCs are being deleted: {claims}. Each member's database is lost when its pod stops, \
                 so the operator restarts no member. Do not drain or suspend them, and move the databases now: \
                 `igra database rescue --to DIR`"
            ),
        ),
        Sync::Failed(what) => (ConditionStatus::False, Reason::ApplyFailed, what.clone()),
    }
}

fn available(facts: &Facts<'_>) -> ConditionValue {
    let (Some(group), Some(verdict)) = (&facts.group, facts.verdict()) else {
        return (ConditionStatus::False, Reason::NothingDeployed, "the group's spec is invalid".to_owned());
    };
    let quorum = usize::from(group.quorum().get());
    let remote = facts.spec.members.len() - facts.lines.len();
    let (ready, elsewhere) = (facts.ready_count(), facts.remote_able.unwrap_or_default());
    let mut counted =
        format!("{ready} of {} local members are ready, and the quorum is {quorum}", facts.lines.len());
    if remote > 0 && facts.remote_able.is_some() {
        counted += &format!("; {elsewhere} of {remote} members in other clusters can approve");
    }
    let frozen = described(facts.lines.iter().filter(|line| line.has_trouble(FROZEN)));
    let (reason, message) = match (verdict.state, frozen) {
        (state, Some(members)) if state.can_pay() != Some(true) => (Reason::Frozen, members),
        (State::LacksHistory, _) => (
            Reason::LacksHistory,
            format!(
                "{counted}; members lack part of the payment history, so they hold every request in case it was \
                 already paid. Declare the prefix of new request ids at each member: igra-signer unpaid 'PREFIX*' \
                 --reason TEXT"
            ),
        ),
        (State::AwaitsPredecessor, _) => (
            Reason::AwaitsPredecessor,
            format!("{counted}; members are still waiting for the predecessor's funds"),
        ),
        (State::Unseen, _) => (
            Reason::RemoteMembersUnseen,
            format!("{counted}; the state of the {remote} members in other clusters is not known"),
        ),
        (state, _) if state.can_pay() == Some(true) => (Reason::QuorumReady, counted),
        (_, _) => (Reason::BelowQuorum, counted),
    };
    (verdict.state.can_pay().map_or(ConditionStatus::Unknown, Into::into), reason, message)
}

/// People wait for this condition after a change, so it is true only when the change is in force.
fn ready(facts: &Facts<'_>) -> ConditionValue {
    let not = |(_, reason, message): ConditionValue| (ConditionStatus::False, reason, message);
    // After a suspension they wait until the last pod is gone, whatever else is wrong.
    if !facts.lines.is_empty() && !facts.lines.iter().any(Line::is_wanted) {
        return members_not_ready(facts);
    }
    if let Some(first) = facts.problems.first() {
        let last_good =
            "running members still use the last valid policy and configuration; set suspend to stop them";
        return (ConditionStatus::False, first.reason, format!("{}; {last_good}", words(facts.problems)));
    }
    if let (Sync::Failed(_), refused @ (_, Reason::ResizeRefused, _)) = (&facts.sync, storage_resizing(facts))
    {
        return refused;
    }
    if facts.sync != Sync::UpToDate {
        return not(synced(facts));
    }
    if matches!(facts.rollout, Some(Step::Stalled(_))) {
        return progressing(facts);
    }
    if !facts.lines.iter().all(|line| line.status.ready && line.is_wanted()) {
        return members_not_ready(facts);
    }
    if facts.rollout != Some(Step::Done) {
        return not(progressing(facts));
    }
    // Such a signer still accepts tokens that its file may not have any more.
    let refuses_tokens = |finding: &Finding| matches!(finding, Finding::TokensRefused { .. });
    let refusing = facts.lines.iter().filter(|line| line.findings.iter().any(refuses_tokens));
    if let Some(members) = described(refusing) {
        return (ConditionStatus::False, Reason::TokensRefused, members);
    }
    match (policy::programmed(facts), available(facts)) {
        (bad @ (ConditionStatus::False, _, _), _)
        | (_, bad @ (_, Reason::BelowQuorum | Reason::LacksHistory | Reason::Frozen, _)) => not(bad),
        (_, _) => (
            ConditionStatus::True,
            Reason::AllMembersReady,
            format!("{0} of {0} local members are ready", facts.lines.len()),
        ),
    }
}

fn members_not_ready(facts: &Facts<'_>) -> ConditionValue {
    let waiting: Vec<&Line> =
        facts.lines.iter().filter(|line| !line.status.ready || !line.is_wanted()).collect();
    let mut each = Vec::from_iter(described(waiting.iter().copied()));
    // A group is suspended only when the pods of these members have stopped too.
    let strays = if facts.spec.suspend { facts.strays.as_slice() } else { &[] };
    each.extend(strays.iter().map(|name| {
        format!("{name}: stopping: its pod still runs, but the spec does not list it as a local member")
    }));
    let reason = if waiting.iter().any(|line| line.is_wanted()) {
        Reason::MembersNotReady
    } else if !strays.is_empty() || waiting.iter().any(|line| line.suspension == Suspension::Stopping) {
        Reason::Stopping
    } else if waiting.len() < facts.lines.len() {
        Reason::SomeSuspended
    } else {
        Reason::Suspended
    };
    (ConditionStatus::False, reason, each.join("; "))
}

fn trust_distributed(facts: &Facts<'_>) -> ConditionValue {
    let (local, needed) = (facts.lines.len(), usize::from(facts.spec.threshold));
    let counted =
        format!("{local} of {} members are local and the threshold is {needed}", facts.spec.members.len());
    if local < needed {
        (ConditionStatus::True, Reason::LocalMembersBelowThreshold, counted)
    } else {
        let message = format!(
            "{counted}: anyone who controls this cluster can spend the group's funds without any other \
             member"
        );
        (ConditionStatus::False, Reason::LocalMembersReachThreshold, message)
    }
}

/// As for a Deployment, it is also true when everything has arrived, and false only if a change does not work.
fn progressing(facts: &Facts<'_>) -> ConditionValue {
    let Some(step) = &facts.rollout else {
        let message = "the operator restarts no member while Synced is not True";
        return (ConditionStatus::Unknown, synced(facts).1, message.to_owned());
    };
    let needs_all = facts
        .group
        .as_ref()
        .is_some_and(|group| usize::from(group.quorum().get()) == facts.spec.members.len());
    match step {
        Step::Done => (ConditionStatus::True, Reason::RolledOut, words_of(step)),
        Step::Stalled(member) => {
            let line = facts.lines.iter().find(|line| line.status.name == *member);
            let why = described(line.into_iter()).unwrap_or_default();
            (ConditionStatus::False, Reason::Stalled, format!("{}: {why}", words_of(step)))
        }
        Step::TooOld(_) => (ConditionStatus::False, Reason::Stalled, words_of(step)),
        Step::Replace(_) | Step::Await(_) if needs_all => {
            let pause = "payments pause while a member restarts, because the quorum requires every member";
            (ConditionStatus::True, Reason::RollingOut, format!("{}; {pause}", words_of(step)))
        }
        Step::Replace(_) | Step::Await(_) | Step::Written | Step::NoneToSpare => {
            (ConditionStatus::True, Reason::RollingOut, words_of(step))
        }
    }
}

fn words_of(step: &Step) -> String {
    match step {
        Step::Done => "every member has the current settings".to_owned(),
        Step::Written => "new settings have been written, and the rollout is in progress".to_owned(),
        Step::Replace(member) => format!("member {member} is being restarted with the new settings"),
        Step::Await(member) => {
            format!("the rollout continues once member {member} is ready and stays ready")
        }
        Step::NoneToSpare => {
            "the rollout is waiting until the group can make payments without the next member to be \
             restarted"
                .to_owned()
        }
        Step::TooOld(member) => format!(
            "no member is restarted, because member {member} runs a release that is too old: {}",
            igra_group::UPGRADE_FIRST
        ),
        Step::Stalled(member) => format!(
            "member {member} has not become ready with the new settings, so the rollout waits until the \
             member is ready or the settings are corrected (to apply the settings to all members at once, \
             suspend the group briefly)"
        ),
    }
}

fn quarantined(facts: &Facts<'_>) -> ConditionValue {
    if let Some(members) = described(facts.lines.iter().filter(|line| line.status.quarantined == Some(true)))
    {
        return (ConditionStatus::True, Reason::MembersQuarantined, members);
    }
    match names(facts.lines.iter().filter(|line| line.is_wanted() && line.health.is_none())) {
        Some(silent) => {
            (ConditionStatus::Unknown, Reason::NotReported, format!("no health report from {silent}"))
        }
        None => {
            (ConditionStatus::False, Reason::NoQuarantine, "no running member is in quarantine".to_owned())
        }
    }
}

/// `None` if no local member uses Vault. The operator cannot read Secrets, so it relies on the signers.
fn keys_wrapped(facts: &Facts<'_>) -> Option<ConditionValue> {
    let with_vault =
        facts.spec.members.iter().filter(|it| it.local.as_ref().is_some_and(|local| local.vault.is_some()));
    let with_vault = Vec::from_iter(with_vault.map(|member| &member.name));
    if with_vault.is_empty() {
        return None;
    }
    let is_wrapped = |line: &Line| match with_vault.contains(&&line.status.name) {
        true => line.health.as_ref().and_then(|it| it.has_wrapped_keys),
        false => Some(false),
    };
    let reporting = |wrapped| names(facts.lines.iter().filter(|line| is_wrapped(line) == wrapped));
    Some(if let Some(members) = reporting(Some(false)) {
        let message = format!("anyone who can read Secrets can read a key of {members}: run igra keys wrap");
        (ConditionStatus::False, Reason::NotWrapped, message)
    } else if let Some(members) = reporting(None) {
        (ConditionStatus::Unknown, Reason::NotReported, format!("no report about Vault from {members}"))
    } else {
        let members = reporting(Some(true))?;
        (ConditionStatus::True, Reason::AllWrapped, format!("the keys of {members} are wrapped"))
    })
}

fn storage_resizing(facts: &Facts<'_>) -> ConditionValue {
    if matches!(facts.sync, Sync::Disabled | Sync::Nothing) {
        return synced(facts);
    }
    let notes = facts.volumes.iter().filter_map(|(member, volume)| match volume {
        Volume::CannotGrow(why) => Some((Reason::ResizeRefused, format!("{member}: {why}"))),
        Volume::Growing(how) => Some((Reason::Resizing, format!("{member}: {how}"))),
        Volume::Differs(how) => Some((Reason::ClaimDiffers, format!("{member}: {how}"))),
        Volume::AsWanted | Volume::Pending => None,
    });
    let (reasons, messages): (Vec<Reason>, Vec<String>) = notes.unzip();
    match [Reason::ResizeRefused, Reason::Resizing, Reason::ClaimDiffers]
        .into_iter()
        .find(|reason| reasons.contains(reason))
    {
        Some(worst) => ((worst == Reason::Resizing).into(), worst, messages.join("; ")),
        None => (ConditionStatus::False, Reason::SizeReached, "no PVC needs to be resized".to_owned()),
    }
}
