use anyhow::anyhow;
use igra_config::health::{ALARM, KASPA_NODE, OWNERS, QUARANTINE};
use serde_json::{Value, from_value};

use super::*;

const MEMBERS: [&str; 3] = ["alpha", "beta", "gamma"];
const LOST: &str = "quarantined (empty_store): waits for the cancels that it may have lost. If other members still have \
                    their databases, start them. Otherwise run igra recover, or see igra-signer quarantine status";
const UNCONFIRMED: &str =
    "signs nothing, because nobody has confirmed the policy: run igra policy confirm, or else";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Is {
    Well,
    Halted,
    WithoutNode,
    Frozen,
    Lost,
    Sweeping,
    Unconfirmed,
    Gone,
    Hanging,
    Recovering,
    Misleading,
    Moved,
    Warning,
}

#[test]
fn no_combination_of_faults_is_called_ready_and_each_has_one_next_step() {
    use Is::*;
    let kinds = [Well, Halted, WithoutNode, Frozen, Lost, Unconfirmed, Gone, Hanging];
    for members in kinds.iter().flat_map(|a| kinds.iter().flat_map(move |b| kinds.map(|c| [*a, *b, c]))) {
        for stored in [Stored::Current, Stored::Abandoned { namespace: "igra-system".to_owned() }] {
            let assessment = assessment(members, &stored, |_| {});

            let well = members.iter().filter(|it| **it == Well).count();
            let is_perfect = well == 3 && stored == Stored::Current;
            assert_eq!(
                assessment.can_pay == Some(true),
                well >= 2 && !members.contains(&Frozen),
                "{members:?}"
            );
            assert_eq!(assessment.state.starts_with("ready"), well == 3, "{members:?}");
            assert_eq!(
                (assessment.state == "ready", assessment.next.is_none()),
                (is_perfect, is_perfect),
                "{members:?}"
            );
            let messages = BTreeSet::from_iter(assessment.causes.iter().map(|cause| &cause.message));
            assert_eq!(messages.len(), assessment.causes.len(), "{members:?}");
            assert!(messages.iter().all(|message| !message.contains("igra ")), "{messages:?}");
        }
    }
}

#[test]
fn the_group_is_called_frozen_only_if_a_quorum_has_the_freeze() {
    use Is::*;
    for (members, quorum, is_binding) in [
        ([Frozen, Frozen, Well], 2, true),
        ([Frozen, Frozen, Frozen], 3, true),
        ([Frozen, Well, Well], 2, false),
        ([Frozen, Halted, Well], 2, false),
        ([Frozen, Well, Well], 3, false),
    ] {
        let assessment =
            assessment(members, &Stored::Current, |group| group["spec"]["quorum"] = quorum.into());

        assert_eq!(assessment.state == FROZEN_GROUP, is_binding, "{members:?}, {quorum}");
        assert_ne!(assessment.can_pay, Some(true));
    }
}

#[test]
fn the_next_step_is_for_the_cause_that_must_be_fixed_first() {
    use Is::*;
    for (members, command) in [
        ([Lost, Lost, Unconfirmed], "igra recover treasury -n pay --context east --keys keys --from backups"),
        ([Lost, Unconfirmed, Well], "igra status treasury -n pay --context east --member alpha"),
        ([Recovering, Recovering, Gone], "igra recover"),
        ([Misleading, Misleading, Misleading], "igra resume"),
        ([Lost, Sweeping, Gone], "kubectl describe statefulset treasury-gamma"),
        ([Lost, Lost, Gone], "igra recover"),
        ([Lost, Gone, Gone], "kubectl describe statefulset treasury-beta -n pay --context east"),
        ([Halted, Hanging, Well], "kubectl describe pod treasury-beta-0 -n pay"),
        ([Halted, Unconfirmed, Well], "igra policy confirm policy.yaml --group treasury -n pay"),
        ([Frozen, Halted, WithoutNode], "igra resume treasury -n pay"),
        ([Frozen, Frozen, Frozen], "igra show held treasury -n pay"),
        ([Well, Well, WithoutNode], "igra status treasury -n pay --context east --member gamma"),
    ] {
        let next = assessment(members, &Stored::Current, |_| {}).next.unwrap();

        assert!(next.command.starts_with(command), "{members:?}: {next:?}");
    }
}

#[test]
fn a_cause_that_differs_only_in_names_and_numbers_is_shown_once() {
    let assessment = assessment([Is::WithoutNode; 3], &Stored::Current, |_| {});

    let lines = Vec::from_iter(assessment.causes.iter().map(ToString::to_string));
    assert_eq!(lines, ["alpha, beta, gamma: kaspa-node: kaspad-MEMBER has not responded for 5 seconds"]);
}

#[test]
fn quarantines_in_different_phases_are_one_cause() {
    let causes = assessment([Is::Lost, Is::Sweeping, Is::Lost], &Stored::Current, |_| {}).causes;

    assert_eq!(Vec::from_iter(causes.iter().map(|cause| cause.members.len())), [3]);
}

#[test]
fn a_group_that_has_moved_cannot_pay_and_that_shows_without_a_token() {
    assert_eq!(assessment([Is::Moved, Is::Moved, Is::Well], &Stored::Current, |_| {}).can_pay, Some(false));
}

#[test]
fn members_that_cannot_be_reached_leave_the_state_unknown() {
    let assessment = assessment([Is::Hanging; 3], &Stored::Current, |_| {});

    assert_eq!((assessment.can_pay, assessment.causes.len()), (None, 1));
}

#[test]
fn a_failing_companion_is_shown_unless_the_stored_status_is_out_of_date() {
    let failing = |group: &mut Value| group["status"]["conditions"][1] = condition("RelayerReady", "False");

    let [current, behind] =
        [Stored::Current, Stored::Behind].map(|it| assessment([Is::Well; 3], &it, failing));

    assert_eq!(current.troubles, ["the relayer is not ready: no RPC"]);
    assert!(matches!(&behind.troubles[..], [only] if only.contains("out of date")));
}

#[test]
fn a_suspended_group_is_started_and_not_searched_for_pods() {
    let assessment =
        assessment([Is::Gone; 3], &Stored::Current, |group| group["spec"]["suspend"] = true.into());

    assert!(assessment.next.unwrap().command.contains(r#"{"spec":{"suspend":false}}"#));
}

#[test]
fn a_suspended_member_a_deleted_pvc_and_a_deleted_policy_each_have_their_own_step() {
    let with_reason = |reason: Reason| {
        assessment([Is::Well; 3], &Stored::Current, |group| {
            group["status"]["conditions"][1] = condition("Ready", "False");
            group["status"]["conditions"][1]["reason"] = reason.as_ref().into();
        })
    };
    let suspend = |group: &mut Value| group["spec"]["members"][1]["local"]["suspend"] = true.into();

    let suspended = assessment([Is::Well, Is::Gone, Is::Well], &Stored::Current, suspend);
    let (without_pvc, without_policy) =
        (with_reason(Reason::ClaimDeleted), with_reason(Reason::PolicyNotFound));

    assert!(suspended.next.unwrap().command.contains("/spec/members/1/local/suspend"));
    assert!(without_pvc.next.unwrap().command.starts_with("igra database rescue --group treasury -n pay"));
    assert!(without_policy.can_pay.is_none() && without_policy.next.unwrap().purpose.starts_with("apply"));
}

#[test]
fn no_warning_freeze_or_unreadable_lease_hides_the_rescue_of_a_deleted_pvc() {
    let unchecked = Stored::Unchecked("forbidden".to_owned());
    for (first, stored) in
        [(Is::Warning, &Stored::Current), (Is::Warning, &unchecked), (Is::Frozen, &Stored::Current)]
    {
        let assessment = assessment([first, Is::Well, Is::Well], stored, |group| {
            group["status"]["conditions"][1] = condition("Ready", "False");
            group["status"]["conditions"][1]["reason"] = Reason::ClaimDeleted.as_ref().into();
        });

        assert!(assessment.next.unwrap().command.starts_with("igra database rescue"));
    }
}

#[test]
fn a_group_without_funds_cannot_pay_but_is_to_be_funded_only_if_nothing_else_is_wrong() {
    use Is::*;
    let unfunded = |members| assessment_with_funds(members, &Stored::Current, |_| {}, false);

    let [well, halted, moved] = [[Well; 3], [Halted; 3], [Moved; 3]].map(unfunded);

    assert_eq!((well.can_pay, well.state.as_str()), (Some(false), UNFUNDED));
    assert!(well.next.unwrap().purpose.starts_with("send funds"));
    assert!(halted.next.unwrap().command.starts_with("igra resume"));
    assert!(moved.next.is_none());
}

fn assessment(members: [Is; 3], stored: &Stored, change: impl Fn(&mut Value)) -> Assessment {
    assessment_with_funds(members, stored, change, true)
}

/// The stored status calls every member ready, and the peers still count on a member that hangs.
fn assessment_with_funds(
    members: [Is; 3],
    stored: &Stored,
    change: impl Fn(&mut Value),
    has_funds: bool,
) -> Assessment {
    let mut group: Value =
        serde_yaml::from_str(include_str!("../../../../../manifests/samples/group.yaml")).unwrap();
    group["metadata"]["namespace"] = "pay".into();
    group["status"] = json!({
        "members": MEMBERS.map(|name| json!({"name": name, "ready": true})),
        "conditions": [condition("Valid", "True"), condition("Ready", "True")],
    });
    change(&mut group);
    let health =
        Vec::from_iter(MEMBERS.iter().zip(members).map(|(name, is)| ((*name).to_owned(), health(name, is))));
    let group = &from_value(group).unwrap();
    Evidence {
        group,
        stored,
        health: &health,
        has_moved: false,
        is_unfunded: !has_funds,
        lacks_admin_tokens: false,
        cluster: " --context east",
    }
    .assessment()
}

fn health(name: &str, is: Is) -> Result<Health> {
    let no_node = format!("kaspad-{name} has not responded for {} seconds", name.len());
    let by_recovery = format!("halted (manual): console: {}", igra_api::StopKind::Recovery.hold_reason(None));
    let by_token = format!("halted (manual): bo-halt: ; to see why: {by_recovery}; {LOST}");
    let (check, status, message) = match is {
        Is::Well => (ALARM, "pass", ""),
        Is::Halted => (ALARM, "fail", "halted (manual): stolen"),
        Is::Recovering => (ALARM, "fail", by_recovery.as_str()),
        Is::Misleading => (ALARM, "fail", by_token.as_str()),
        Is::Moved => ("successor", "pass", ""),
        Is::WithoutNode => (KASPA_NODE, "fail", no_node.as_str()),
        Is::Warning => ("clock", "warn", "the clock is behind"),
        Is::Frozen => (FROZEN, "warn", "frozen by cy"),
        Is::Lost => (QUARANTINE, "fail", LOST),
        Is::Sweeping => (QUARANTINE, "fail", "quarantined (empty_store): waits for the sweep"),
        Is::Unconfirmed => (OWNERS, "fail", UNCONFIRMED),
        Is::Gone => return Err(anyhow!("pods \"treasury-{name}-0\" not found")),
        Is::Hanging => return Err(anyhow!("the pod or its kubelet did not respond in time")),
    };
    Ok(from_value(json!({"checks": [
        {"name": check, "status": status, "message": message, "details": {MOVED: is == Is::Moved}},
        {"name": GOSSIP, "status": "pass", "message": "", "details": {ABLE: MEMBERS}},
    ]}))?)
}

fn condition(kind: &str, status: &str) -> Value {
    json!({"type": kind, "status": status, "reason": "", "message": "no RPC", "lastTransitionTime": "2026-01-01T00:00:00Z"})
}
