//! Tests the status of groups and policies.

use std::{collections::BTreeMap, sync::LazyLock};

use igra_crds::{GroupPolicy, SignerGroup};
use igra_status::Finding;
use kube::runtime::events::EventType;
use serde_json::json;

use super::*;
use crate::{
    group::{
        health::Health,
        members::Suspension,
        pod::PodFacts,
        validate::{self, Problem},
    },
    samples,
};

const EARLIER: &str = "2026-01-01T00:00:00Z";
const LATER: &str = "2026-01-01T00:05:00.5Z";

fn line(name: &str, ready: bool) -> Line {
    let message = (!ready).then(|| Finding::NoPod.to_string());
    let status = MemberStatus { name: name.to_owned(), ready, message, ..MemberStatus::default() };
    Line {
        status,
        findings: Vec::from_iter((!ready).then_some(Finding::NoPod)),
        suspension: Suspension::NotAsked,
        look_again: None,
        health: None,
        pod: PodFacts::default(),
    }
}

fn having(finding: Finding, name: &str) -> Line {
    Line { health: Some(Health::with(finding.clone())), findings: vec![finding], ..line(name, true) }
}

fn said(
    object: &SignerGroup,
    ready: &[bool],
    problems: &[Problem],
    old: Option<&SignerGroupStatus>,
    now: &str,
) -> SignerGroupStatus {
    let names = ["alpha", "beta", "gamma"];
    let lines: Vec<Line> = names.iter().zip(ready).map(|(name, ready)| line(name, *ready)).collect();
    let sync = if problems.is_empty() { Sync::UpToDate } else { Sync::Nothing };
    status(&Facts { problems, sync, old, now: now.parse().unwrap(), ..facts(object, &lines) })
}

static POLICY: LazyLock<GroupPolicy> =
    LazyLock::new(|| samples::policy(|policy| policy["metadata"]["generation"] = json!(3)));

fn facts<'a>(object: &'a SignerGroup, lines: &'a [Line]) -> Facts<'a> {
    Facts {
        spec: &object.spec,
        policy: Some(&POLICY),
        policy_hash: Some("new".to_owned()),
        generation: Some(7),
        group: validate::group_of(&object.spec),
        problems: &[],
        sync: Sync::UpToDate,
        lines,
        strays: Vec::new(),
        remote_able: None,
        volumes: BTreeMap::new(),
        rollout: Some(Step::Done),
        old: None,
        now: EARLIER.parse().unwrap(),
    }
}

fn of<'a>(status: &'a SignerGroupStatus, type_: &str) -> (&'a str, &'a str, &'a str) {
    let condition = status.conditions.iter().find(|condition| condition.type_ == type_).unwrap();
    (&condition.status, &condition.reason, &condition.message)
}

#[test]
fn a_group_is_available_if_a_quorum_is_ready() {
    let group = samples::group(|_| {});
    for (ready, available, all_ready, counted) in [
        ([true, true, true], "True", "True", "3/3"),
        ([true, false, true], "True", "False", "2/3"),
        ([true, false, false], "False", "False", "1/3"),
    ] {
        let status = said(&group, &ready, &[], None, EARLIER);
        assert_eq!(of(&status, "Available").0, available);
        assert_eq!(of(&status, "Ready").0, all_ready);
        assert_eq!(status.ready_members.as_deref(), Some(counted));
    }
}

#[test]
fn a_frozen_group_is_not_ready_although_its_members_are() {
    let lines = [having(Finding::Frozen, "alpha"), line("beta", true), line("gamma", true)];
    let status = status(&facts(&samples::group(|_| {}), &lines));
    assert_eq!([of(&status, "Available").1, of(&status, "Ready").1], ["Frozen"; 2]);
}

#[test]
fn a_members_line_says_how_far_new_settings_have_come() {
    let pod = |outdated| PodFacts { outdated, ..PodFacts::default() };
    let of =
        |outdated, step| settings(&Line { pod: pod(outdated), ..line("alpha", true) }, Some(&step), None);
    let updating = Step::Await("alpha".to_owned());
    assert_eq!(of(true, Step::Await("beta".to_owned())), Some(SettingsState::Outdated));
    assert_eq!(of(true, Step::Replace("alpha".to_owned())), Some(SettingsState::Updating));
    assert_eq!(of(false, updating), Some(SettingsState::Updating));
    assert_eq!(of(false, Step::Done), Some(SettingsState::Updated));
    assert_eq!(
        settings(
            &Line { suspension: Suspension::Suspended, ..line("alpha", false) },
            Some(&Step::Done),
            None
        ),
        None
    );
}

#[test]
fn a_member_that_is_not_ready_is_named() {
    let status = said(&samples::group(|_| {}), &[true, false, true], &[], None, EARLIER);
    assert_eq!(of(&status, "Ready"), ("False", "MembersNotReady", &*format!("beta: {}", Finding::NoPod)));
}

#[test]
fn availability_can_depend_on_members_in_other_clusters() {
    let group = samples::group(|group| {
        let member = group["spec"]["members"][2].as_object_mut().unwrap();
        member.remove("local");
        member.insert("remote".into(), json!({"addresses": ["gamma.example.org:31120"]}));
    });
    assert_eq!(of(&said(&group, &[true, false], &[], None, EARLIER), "Available").0, "Unknown");
    assert_eq!(of(&said(&group, &[true, true], &[], None, EARLIER), "Available").0, "True");
}

#[test]
fn an_invalid_group_says_which_field_and_why() {
    let problem = Problem {
        field: "spec.policyRef.name".into(),
        what: "is not there".into(),
        reason: Reason::PolicyNotFound,
    };
    let status = said(&samples::group(|_| {}), &[false, false, false], &[problem], None, EARLIER);
    assert_eq!(of(&status, "Valid"), ("False", "PolicyNotFound", "spec.policyRef.name: is not there"));
    assert_eq!(of(&status, "Ready").1, "PolicyNotFound");
    assert!(status.address.is_some());
}

#[test]
fn an_invalid_group_is_not_ready_although_its_members_still_run() {
    let problem = Problem {
        field: "spec.policyRef.name".into(),
        what: "is not there".into(),
        reason: Reason::PolicyNotFound,
    };
    let status = said(&samples::group(|_| {}), &[true; 3], &[problem], None, EARLIER);
    let (ready, reason, message) = of(&status, "Ready");
    assert_eq!((ready, reason), ("False", "PolicyNotFound"));
    assert!(message.contains("is not there") && message.contains("set suspend to stop"), "{message}");
    assert_eq!(of(&status, "Available").0, "True", "they can pay");
}

#[test]
fn a_group_counts_as_suspended_only_if_no_member_is_left() {
    let group = samples::group(|_| {});
    let reason = |suspended: &[bool]| {
        let members = ["alpha", "beta"].iter().zip(suspended);
        let lines: Vec<Line> = members
            .map(|(name, suspended)| Line {
                suspension: if *suspended { Suspension::Suspended } else { Suspension::NotAsked },
                ..line(name, !suspended)
            })
            .collect();
        of(&status(&facts(&group, &lines)), "Ready").1.to_owned()
    };
    assert_eq!(reason(&[true, false]), "SomeSuspended");
    assert_eq!(reason(&[true, true]), "Suspended");
}

#[test]
fn a_policy_that_can_pay_nothing_says_so() {
    let said = |change: fn(&mut serde_json::Value)| {
        let status = policy_status(&samples::policy(change), &[], &[], None, EARLIER.parse().unwrap());
        (status.conditions[0].status.clone(), status.conditions[0].reason.clone())
    };
    let told = |reason: &str| ("True".to_owned(), reason.to_owned());
    assert_eq!(said(|_| {}), told("Accepted"));
    let changes: [fn(&mut serde_json::Value); 4] = [
        |policy| policy["spec"]["sources"] = json!([]),
        |policy| policy["spec"]["destinations"] = json!({"allow": []}),
        |policy| policy["spec"]["fee"] = json!({"max": "0"}),
        |policy| policy["spec"]["fee"] = json!({"maxSompiPerGram": 99}),
    ];
    changes.into_iter().for_each(|change| assert_eq!(said(change), told("PaysNothing")));
}

#[test]
fn a_policy_that_pays_anyone_without_a_limit_says_so() {
    for (scopes, expected) in [
        (&[][..], "Unlimited"),
        (&["destination"], "Unlimited"),
        (&["destination", "source"], "Accepted"),
        (&["group"], "Accepted"),
    ] {
        let volume = |scope| json!({"name": scope, "scope": scope, "limit": "5", "window": {"utcDay": true}});
        let policy = samples::policy(|policy| {
            policy["spec"]["destinations"] = json!({"anyone": true});
            policy["spec"]["volumes"] = scopes.iter().map(volume).collect();
        });
        let status = policy_status(&policy, &[], &[], None, EARLIER.parse().unwrap());
        assert_eq!(status.conditions[0].reason, expected, "{scopes:?}");
    }
}

#[test]
fn a_condition_that_stays_keeps_its_time() {
    let group = samples::group(|_| {});
    let first = said(&group, &[true, true, true], &[], None, EARLIER);
    assert_eq!(
        said(&group, &[true, true, true], &[], Some(&first), LATER),
        first,
        "nothing changed but the time"
    );

    let second = said(&group, &[true, false, true], &[], Some(&first), LATER);
    let time = |type_: &str| {
        let condition = second.conditions.iter().find(|condition| condition.type_ == type_).unwrap();
        condition.last_transition_time.0.to_string()
    };
    assert_eq!((time("Ready").as_str(), time("Valid").as_str()), ("2026-01-01T00:05:00Z", EARLIER));
    let news: Vec<String> = events(Some(&first), &second).into_iter().map(|event| event.action).collect();
    assert_eq!(news, ["Ready"]);

    let unseen = igra_crds::SignerGroupStatus { observed_generation: Some(-1), ..Default::default() };
    let news: Vec<String> = events(Some(&unseen), &first).into_iter().map(|event| event.action).collect();
    assert_eq!(news, ["Valid"]);
}

#[test]
fn the_status_warns_of_a_policy_that_trusts_the_api() {
    let group = samples::group(|_| {});
    let told = said(&group, &[true; 3], &[], None, EARLIER);
    let (status, reason, message) = of(&told, "ApproversRequired");
    assert_eq!((status, reason), ("False", "TrustIngress"));
    assert!(message.starts_with("source treasury-api: "), "{message}");

    let asking = samples::policy(|policy| {
        policy["spec"]["sources"][0]["api"] = json!({"approvers": ["anna"], "approvals": 1});
    });
    let said =
        |policy: Option<&GroupPolicy>| policy::approvers_required(&Facts { policy, ..facts(&group, &[]) });
    assert_eq!(said(Some(&asking)).0, ConditionStatus::True);
    assert_eq!(said(None).0, ConditionStatus::Unknown);
}

#[test]
fn the_status_warns_if_one_cluster_can_pay_alone() {
    let group = samples::group(|_| {});
    assert_eq!(of(&said(&group, &[true; 3], &[], None, EARLIER), "TrustDistributed").0, "False");
    assert_eq!(of(&said(&group, &[true; 1], &[], None, EARLIER), "TrustDistributed").0, "True");
}

#[test]
fn a_group_whose_objects_cannot_be_written_is_not_ready() {
    let (group, lines) = (samples::group(|_| {}), [line("alpha", true), line("beta", true)]);
    let status = status(&Facts { sync: Sync::Failed("no quota".to_owned()), ..facts(&group, &lines) });
    assert_eq!(of(&status, "Ready"), ("False", "ApplyFailed", "no quota"));
}

#[test]
fn a_policy_is_in_force_when_the_last_member_reports_it() {
    for (beta, programmed, ready, in_force) in [
        (Some("old"), "False", "False", None),
        (None, "Unknown", "True", None),
        (Some("new"), "True", "True", Some("treasury@3")),
    ] {
        let (mut group, mut lines) = (samples::group(|_| {}), [line("alpha", true), line("beta", true)]);
        lines[0].status.policy_hash = Some("new".to_owned());
        lines[1].status.policy_hash = beta.map(str::to_owned);

        let status = status(&facts(&group, &lines));

        assert_eq!((of(&status, "PolicyProgrammed").0, of(&status, "Ready").0), (programmed, ready));
        assert_eq!(status.policy_in_force.as_deref(), in_force);
        group.status = Some(status);
        let own = policy_status(&POLICY, &[], &[&group], None, EARLIER.parse().unwrap());
        assert_eq!(own.conditions[1].status == "True", in_force.is_some());
    }
}

#[test]
fn a_group_that_starts_causes_no_warning_and_one_that_loses_members_does() {
    let (group, mut old) = (samples::group(|_| {}), None);
    for (ready, expected) in [([false; 3], 0), ([true, true, false], 0), ([true; 3], 0), ([false; 3], 2)] {
        let new = said(&group, &ready, &[], old.as_ref(), EARLIER);
        let warnings =
            events(old.as_ref(), &new).into_iter().filter(|event| event.type_ == EventType::Warning);
        assert_eq!(warnings.count(), expected, "{ready:?}");
        old = Some(new);
    }
}

#[test]
fn a_group_that_still_accepts_withdrawn_tokens_is_not_ready() {
    let lines = [line("alpha", true), having(Finding::TokensRefused { cause: String::new() }, "beta")];
    assert_eq!(of(&status(&facts(&samples::group(|_| {}), &lines)), "Ready").1, "TokensRefused");
}

#[test]
fn keys_count_as_wrapped_only_if_those_of_every_local_member_are() {
    let vault = json!({"address": "https://vault", "ca": "PEM", "role": "beta", "key": "beta"});
    for (with_vault, wrapped, reason) in [
        (0..2, Some(true), "AllWrapped"),
        (0..2, None, "NotReported"),
        (0..2, Some(false), "NotWrapped"),
        (1..2, Some(true), "NotWrapped"),
    ] {
        let group = samples::group(|group| {
            with_vault.for_each(|at| group["spec"]["members"][at]["local"]["vault"] = vault.clone())
        });
        let mut lines = [line("alpha", true), line("beta", true)];
        lines[0].health.get_or_insert_default().has_wrapped_keys = Some(true);
        lines[1].health.get_or_insert_default().has_wrapped_keys = wrapped;

        let status = status(&facts(&group, &lines));

        assert_eq!((of(&status, "KeysWrapped").1, of(&status, "Ready").0), (reason, "True"));
    }
    let without = said(&samples::group(|_| {}), &[true; 3], &[], None, EARLIER);
    assert_eq!(ConditionType::KeysWrapped.among(&without.conditions), None);
}
