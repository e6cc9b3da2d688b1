//! Decides how new settings reach the pods of a group: one member after another, while enough of them stay ready
//! (`ValidGroup::needed_here`). A change that does not work stops at the first member. These are pure functions.

use crate::group::members::Line;
pub use crate::group::pod::PodFacts;
use k8s_openapi::jiff::Timestamp;

/// A new pod has to stay ready for this many seconds before the next one is replaced.
const MIN_READY_SECONDS: i64 = 10;
/// If a new pod is not ready after this many seconds, the change does not work. A group can have another deadline.
pub const DEADLINE_SECONDS: i64 = 300;

/// The settings of a group on which its rollouts depend.
#[derive(Clone, Copy, Debug)]
pub struct Terms<'a> {
    /// How many local members must stay ready.
    pub needed_here: usize,
    /// How long a new pod may take to get ready before the rollout is stalled.
    pub deadline_seconds: i64,
    /// The member that has the turn. The group's status remembers it from the step before.
    pub updating: Option<&'a str>,
}

/// The next step of a rollout. Members are given by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Every pod has the present settings.
    Done,
    /// New settings were written, and the cluster has not taken them up yet.
    Written,
    /// This member's pod has to be replaced now.
    Replace(String),
    /// This member's pod has to be ready first.
    Await(String),
    /// The new pod of this member does not get ready. Nothing else is replaced until it does, or until the settings
    /// change again.
    Stalled(String),
    /// The group needs all members that are ready.
    NoneToSpare,
    /// This member's release is too old to work in one group with the new pods.
    TooOld(String),
}

/// The next step for a group, by the lines of its local members.
pub fn next(lines: &[Line], terms: Terms<'_>, now: Timestamp) -> Step {
    let Terms { needed_here, deadline_seconds, updating } = terms;
    let name = |line: &Line| line.status.name.clone();
    let has_turn = |line: &Line| updating == Some(&line.status.name);
    let wait_for = |line: &Line| {
        let is_late =
            !line.status.ready && line.pod.created_at.is_some_and(|at| age(at, now) >= deadline_seconds);
        if is_late { Step::Stalled(name(line)) } else { Step::Await(name(line)) }
    };
    let mut wanted: Vec<&Line> = lines.iter().filter(|line| line.is_wanted()).collect();
    wanted.sort_by_key(|line| !has_turn(line));
    let (outdated, current): (Vec<&Line>, Vec<&Line>) = wanted.iter().partition(|line| line.pod.outdated);
    let Some(first) = outdated.first() else {
        // The change is over when the last member is ready with it.
        return current
            .into_iter()
            .find(|line| has_turn(line) && !line.status.ready)
            .map_or(Step::Done, wait_for);
    };
    if let Some(line) = outdated.iter().find(|line| is_too_old(line)) {
        return Step::TooOld(name(line));
    }
    let unproven: Vec<&Line> = current.into_iter().filter(|line| !is_proven(line, now)).collect();
    let is_all_down = wanted.iter().all(|line| !line.status.ready);
    // A correction reaches the member that has the turn at once. Another broken member has to wait until the settings are
    // proven, unless nothing works without it.
    let may_go = |line: &Line| {
        has_turn(line) || unproven.iter().all(|other| is_all_down && would_help(line.pod, other.pod))
    };
    let broken = outdated.iter().filter(|line| is_broken(line) && may_go(line));
    // A signer that runs has its keys, and may not get them again while Vault is down.
    if let Some(line) = broken.min_by_key(|line| (!has_turn(line), line.pod.runs)) {
        return Step::Replace(name(line));
    }
    if has_turn(first) && !first.status.ready && !unproven.is_empty() {
        return Step::Await(name(first));
    }
    if let Some(line) = unproven.first() {
        return wait_for(line);
    }
    let can_spare = wanted.iter().filter(|line| line.status.ready).count() > needed_here;
    match outdated.iter().find(|line| line.status.ready) {
        Some(line) if can_spare => Step::Replace(name(line)),
        Some(_) => Step::NoneToSpare,
        None => Step::Await(name(first)),
    }
}

fn is_too_old(line: &Line) -> bool {
    line.health.as_ref().and_then(|health| health.version.as_deref()).is_some_and(igra_group::is_too_old)
}

/// A quarantine ends by itself, but only with a Kaspa node.
fn is_broken(line: &Line) -> bool {
    !line.status.ready && (!line.pod.maybe_quarantined || line.pod.has_node == Some(false))
}

/// Whether a pod with the present settings gets further than a broken pod with the old ones.
fn would_help(broken: PodFacts, current: PodFacts) -> bool {
    !broken.runs && current.lacks_peers || (broken.has_node, current.has_node) == (Some(false), Some(true))
}

fn is_proven(line: &Line, now: Timestamp) -> bool {
    line.status.ready && line.pod.ready_since.is_some_and(|since| age(since, now) >= MIN_READY_SECONDS)
}

fn age(since: Timestamp, now: Timestamp) -> i64 {
    now.as_second() - since.as_second()
}

#[cfg(test)]
mod tests {
    use igra_crds::MemberStatus;

    use super::*;
    use crate::group::members::Suspension;

    const NOW: i64 = 1_800_000_000;

    /// A pod that has been ready for some seconds.
    fn ready(outdated: bool, seconds: i64) -> PodFacts {
        let since = Some(ago(seconds));
        PodFacts { outdated, created_at: since, ready_since: since, runs: true, ..PodFacts::default() }
    }

    /// A pod that was made some seconds ago and is not ready.
    fn unready(outdated: bool, seconds: i64) -> PodFacts {
        PodFacts { ready_since: None, ..ready(outdated, seconds) }
    }

    fn ago(seconds: i64) -> Timestamp {
        Timestamp::from_second(NOW - seconds).unwrap()
    }

    fn step(needed_here: usize, pods: &[Option<PodFacts>]) -> Step {
        step_after(None, needed_here, pods)
    }

    fn step_after(updating: Option<&str>, needed_here: usize, pods: &[Option<PodFacts>]) -> Step {
        next(&lines_of(pods), Terms { needed_here, updating, deadline_seconds: DEADLINE_SECONDS }, ago(0))
    }

    fn lines_of(pods: &[Option<PodFacts>]) -> Vec<Line> {
        ["alpha", "beta", "gamma"]
            .iter()
            .zip(pods)
            .map(|(name, pod)| Line {
                status: MemberStatus {
                    name: (*name).to_owned(),
                    ready: pod.is_some_and(|pod| pod.ready_since.is_some()),
                    ..MemberStatus::default()
                },
                suspension: Suspension::NotAsked,
                look_again: None,
                health: None,
                findings: Vec::new(),
                pod: pod.unwrap_or_default(),
            })
            .collect()
    }

    #[test]
    fn no_rollout_begins_while_a_member_runs_a_release_that_is_too_old() {
        let terms = Terms { needed_here: 2, updating: None, deadline_seconds: DEADLINE_SECONDS };
        for (version, expected) in
            [("0.3.0", Step::TooOld("gamma".to_owned())), ("0.4.0", Step::Replace("alpha".to_owned()))]
        {
            let mut lines = lines_of(&[Some(ready(true, 900)); 3]);
            lines[2].health.get_or_insert_default().version = Some(version.to_owned());

            assert_eq!(next(&lines, terms, ago(0)), expected);
        }
    }

    #[test]
    fn a_member_without_its_keys_is_replaced_before_a_broken_one_that_has_them() {
        let (has_keys, waits) = (unready(true, 60), PodFacts { runs: false, ..unready(true, 60) });

        let next = step(2, &[Some(has_keys), Some(ready(true, 60)), Some(waits)]);

        assert_eq!(next, Step::Replace("gamma".to_owned()));
    }

    #[test]
    fn members_are_replaced_one_after_another() {
        let (old, new) = (Some(ready(true, 900)), Some(ready(false, 10)));
        let replace = |name: &str| Step::Replace(name.to_owned());
        let wait = |name: &str| Step::Await(name.to_owned());
        for (pods, expected) in [
            ([old, old, old], replace("alpha")),
            ([None, old, old], wait("alpha")),
            ([Some(unready(false, 3)), old, old], wait("alpha")),
            ([Some(ready(false, 9)), old, old], wait("alpha")),
            ([new, old, old], replace("beta")),
            ([new, new, old], replace("gamma")),
            ([new, new, new], Step::Done),
        ] {
            assert_eq!(step(2, &pods), expected, "{pods:?}");
        }
    }

    #[test]
    fn a_change_that_does_not_work_stops_at_the_first_member_and_a_correction_heals_it() {
        let old = Some(ready(true, 900));
        assert_eq!(step(2, &[Some(unready(false, 300)), old, old]), Step::Stalled("alpha".to_owned()));
        assert_eq!(step(2, &[Some(unready(true, 300)), old, old]), Step::Replace("alpha".to_owned()));
    }

    #[test]
    fn a_change_can_be_taken_back_although_the_others_are_not_ready_without_the_broken_member() {
        let alpha = || "alpha".to_owned();
        assert_eq!(step(1, &[Some(unready(false, 60)), Some(unready(true, 900))]), Step::Await(alpha()));
        assert_eq!(
            step_after(Some("alpha"), 1, &[Some(unready(true, 60)), Some(unready(false, 900))]),
            Step::Replace(alpha())
        );
    }

    #[test]
    fn a_change_that_breaks_the_last_member_is_stalled_too() {
        let pods = [Some(unready(false, 300))];
        assert_eq!(step_after(Some("alpha"), 0, &pods), Step::Stalled("alpha".to_owned()));
        assert_eq!(step(0, &pods), Step::Done, "a member may fail without any change");
    }

    #[test]
    fn a_member_that_does_not_run_gets_untried_settings_only_if_the_first_one_misses_it() {
        let (tries, down) = (unready(false, 60), Some(PodFacts { runs: false, ..unready(true, 1) }));
        assert_eq!(
            step_after(Some("alpha"), 2, &[Some(tries), down, Some(ready(true, 900))]),
            Step::Await("alpha".to_owned())
        );
        let alone = Some(PodFacts { lacks_peers: true, ..tries });
        assert_eq!(
            step_after(Some("alpha"), 2, &[alone, down, Some(ready(true, 900))]),
            Step::Await("alpha".to_owned())
        );
        assert_eq!(step_after(Some("alpha"), 2, &[alone, down, down]), Step::Replace("beta".to_owned()));
    }

    #[test]
    fn a_corrected_node_reaches_all_members_although_they_are_in_quarantine() {
        let pod = |outdated, has_node| {
            Some(PodFacts { maybe_quarantined: true, has_node: Some(has_node), ..unready(outdated, 60) })
        };
        assert_eq!(step(1, &[pod(true, false), pod(true, false)]), Step::Replace("alpha".to_owned()));
        let after_alpha = |has_node| step_after(Some("alpha"), 1, &[pod(false, has_node), pod(true, false)]);
        assert_eq!(after_alpha(true), Step::Replace("beta".to_owned()));
        assert_eq!(after_alpha(false), Step::Await("alpha".to_owned()));
    }

    #[test]
    fn a_member_keeps_its_turn_until_its_health_is_known() {
        let unknown = Some(PodFacts { maybe_quarantined: true, ..unready(true, 5) });
        assert_eq!(
            step_after(Some("alpha"), 1, &[unknown, Some(unready(false, 900))]),
            Step::Await("alpha".to_owned())
        );
    }

    #[test]
    fn a_rollout_never_takes_the_quorum_away() {
        let old = Some(ready(true, 900));
        assert_eq!(step(2, &[old, old]), Step::NoneToSpare, "the member in another cluster is down");
        let quarantined = Some(PodFacts { maybe_quarantined: true, ..unready(true, 900) });
        assert_eq!(step(2, &[quarantined, old, old]), Step::NoneToSpare);
        assert_eq!(step(1, &[quarantined, old]), Step::NoneToSpare);
        assert_eq!(step(1, &[old, old]), Step::Replace("alpha".to_owned()));
        let new = Some(ready(false, 900));
        assert_eq!(step(2, &[quarantined, new, new]), Step::Await("alpha".to_owned()));
    }
}
