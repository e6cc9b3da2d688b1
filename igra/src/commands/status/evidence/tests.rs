use anyhow::anyhow;
use igra_api::HealthCheck;
use igra_status::{State, Step, Verdict};
use serde_json::{Value, from_value, json};

use super::*;

const MEMBERS: [&str; 3] = ["alpha", "beta", "gamma"];

#[test]
fn a_member_that_responds_late_has_the_cause_that_the_operator_last_heard() {
    let node = Finding::NodeNotSynced { endpoint: "grpc://kaspad".to_owned() };
    let stored =
        |group: &mut Value| group["status"]["members"][1] = json!({"name": "beta", "findings": [node]});

    let verdict = verdict([well(), late(), well()], &Stored::Current, None, stored);

    assert_eq!((&verdict.causes[0].finding, verdict.next), (&node, Some(Step::ReadFirst("beta".to_owned()))));
}

#[test]
fn members_that_cannot_be_reached_leave_the_state_unknown() {
    let verdict = verdict([late(), late(), late()], &Stored::Current, None, |_| {});

    assert_eq!((verdict.state, verdict.causes.len()), (State::Unseen, 1));
}

#[test]
fn pods_that_wait_for_volumes_need_a_recovery_unless_their_secrets_exist() {
    let waiting = |group: &mut Value| {
        let finding = Finding::WaitsForVolumes { secrets: vec!["tokens".to_owned()] };
        group["status"]["members"] = json!(MEMBERS.map(|name| json!({"name": name, "findings": [finding]})));
    };
    let next = |missing| verdict([late(), late(), late()], &Stored::Current, missing, waiting).next.unwrap();

    assert_eq!(next(None), Step::RecoverIfLost);
    assert_eq!(next(Some([("tokens".to_owned(), SecretOf::Group)].into())), Step::Recover);
    let keys = |count| {
        MEMBERS[..count].iter().map(|it| (it.to_string(), SecretOf::Member(it.to_string()))).collect()
    };
    assert_eq!(next(Some(keys(3))), Step::Recover);
    assert_eq!(next(Some(keys(1))), Step::RestoreKeys("alpha".to_owned()));
    assert_eq!(next(Some([("tls".to_owned(), SecretOf::Certificate)].into())), Step::RestoreCertificate);
    assert_eq!(next(Some(BTreeMap::new())), Step::InspectPod("alpha".to_owned()));
}

#[test]
fn a_failing_companion_is_shown_unless_its_secret_is_missing_or_the_status_is_out_of_date() {
    let failing =
        |group: &mut Value| group["status"]["conditions"][1] = condition("BackupReady", "False", "");
    let codes = |stored, missing| {
        let causes = verdict([well(), well(), well()], &stored, missing, failing).causes;
        Vec::from_iter(causes.iter().map(|cause| cause.finding.code()))
    };
    let missing = [("backup".to_owned(), SecretOf::Companion("backup".to_owned()))];

    assert_eq!(codes(Stored::Current, None), ["condition_unmet"]);
    assert_eq!(codes(Stored::Current, Some(missing.into())), ["secrets_missing"]);
    assert_eq!(codes(Stored::Behind, None), ["operator_behind"]);
}

#[test]
fn a_member_without_a_pod_is_started_if_it_is_suspended() {
    let gone = || Err(NoPod(String::new()).into());
    let next = |change: fn(&mut Value)| {
        verdict([well(), gone(), well()], &Stored::Current, None, change).next.unwrap()
    };

    assert_eq!(next(|_| {}), Step::InspectStatefulSet("beta".to_owned()));
    assert_eq!(
        next(|it| it["spec"]["members"][1]["local"]["suspend"] = true.into()),
        Step::StartMember("beta".to_owned())
    );
    assert_eq!(next(|it| it["spec"]["suspend"] = true.into()), Step::StartGroup);
}

#[test]
fn a_deleted_pvc_and_a_deleted_policy_each_have_their_step() {
    for (reason, step) in
        [(Reason::ClaimDeleted, Step::RescueDatabases), (Reason::PolicyNotFound, Step::ApplyPolicy)]
    {
        let unready = |group: &mut Value| {
            group["status"]["conditions"][1] = condition("Ready", "False", reason.as_ref())
        };

        assert_eq!(verdict([well(), well(), well()], &Stored::Current, None, unready).next, Some(step));
    }
}

#[test]
fn members_of_the_previous_release_have_a_true_status_without_codes() {
    let check = |name: &str, status: &str| {
        let check =
            json!({"name": name, "status": status, "message": "", "details": {"moved": name == "successor"}});
        Ok(from_value(json!({"checks": [check]})).unwrap())
    };
    for (name, status, state) in [
        ("alarm", "fail", State::BelowQuorum),
        ("frozen", "warn", State::Frozen),
        ("history", "warn", State::LacksHistory),
        ("successor", "pass", State::Moved),
        ("owners", "warn", State::Ready),
    ] {
        let health = [check(name, status), check(name, status), well()];

        assert_eq!(verdict(health, &Stored::Current, None, |_| {}).state, state, "{name}");
    }
}

/// The stored status calls every member ready, and the peers count on all of them.
fn verdict(
    health: [Result<Health>; 3],
    stored: &Stored,
    missing_secrets: Option<BTreeMap<String, SecretOf>>,
    change: impl Fn(&mut Value),
) -> Verdict {
    let mut group: Value =
        serde_yaml::from_str(include_str!("../../../../../manifests/samples/group.yaml")).unwrap();
    group["status"] = json!({
        "members": MEMBERS.map(|name| json!({"name": name, "ready": true})),
        "conditions": [condition("Valid", "True", ""), condition("Ready", "True", "")],
    });
    change(&mut group);
    let health = &Vec::from_iter(MEMBERS.map(str::to_owned).into_iter().zip(health));
    Observed { group: &from_value(group).unwrap(), stored, health, missing_secrets }.evidence().verdict()
}

fn well() -> Result<Health> {
    let mut checks: Vec<HealthCheck> = vec![check::passed(GOSSIP, "")];
    check::ABLE.write(&mut checks, MEMBERS);
    Ok(Health::new(String::new(), None, checks, None))
}

fn late() -> Result<Health> {
    Err(anyhow!("no response in time"))
}

fn condition(kind: &str, status: &str, reason: &str) -> Value {
    json!({"type": kind, "status": status, "reason": reason, "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"})
}
