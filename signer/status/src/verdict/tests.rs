use igra_api::Health;
use igra_core::{HaltCause, QuarantineCause};
use igra_group::Sompi;
use serde_json::json;

use super::*;
use crate::{Place, Remedy, SecretOf, check, finding::Finding::*};

const NAMES: [&str; 4] = ["alpha", "beta", "gamma", "delta"];

#[test]
fn members_that_differ_only_in_their_progress_share_a_cause() {
    let reading = |read| CatchingUp {
        endpoint: "grpc://kaspad".to_owned(),
        read: Some(crate::ChainRead::of(read, 10)),
    };

    let causes = evidence(&[reading(9), reading(7), node(0), node(1)], Vec::new()).verdict().causes;

    assert_eq!(Vec::from_iter(causes.into_iter().map(|it| it.finding)), [reading(7), node(0), node(1)]);
}

#[test]
fn members_that_await_a_recovery_share_a_cause_whatever_each_has_noticed() {
    use igra_core::{Missing, QuarantineCause::*};
    let lost = |causes: &[_]| Quarantined {
        causes: causes.iter().copied().collect(),
        missing: vec![Missing::Confirmation],
        waits_for_resume: false,
    };
    let both = lost(&[StoreEmpty, SignatureUnknown]);

    let findings = [lost(&[StoreEmpty]), both.clone(), lost(&[SignatureUnknown]), both.clone()];
    let causes = evidence(&findings, Vec::new()).verdict().causes;

    assert_eq!(Vec::from_iter(causes.into_iter().map(|it| it.finding)), [both]);
}

#[test]
fn a_freeze_binds_members_out_of_sight_only_if_they_are_connected_and_all_in_sight_have_it() {
    let state = |in_sight: usize, is_up| {
        let mut evidence = evidence(&[Frozen], Vec::new());
        evidence.members[in_sight..].iter_mut().for_each(|it| (it.is_hearsay, it.is_up) = (true, is_up));
        evidence.verdict().state
    };

    assert_eq!(state(1, Some(true)), State::Frozen);
    assert_eq!(state(1, None), State::PartlyFrozen);
    assert_eq!(state(2, Some(true)), State::PartlyFrozen);
}

#[test]
fn each_situation_has_its_state_and_its_next_step() {
    let name = |at: usize| NAMES[at].to_owned();
    let waits = || WaitsForVolumes { secrets: vec!["tokens".to_owned()] };
    let missing = |of| SecretsMissing { names: Vec::new(), of };
    let no_operator = OperatorGone { namespace: "igra-system".to_owned() };
    let amount = Sompi(5);
    let situations = [
        ("all is well", vec![], vec![], State::Ready, None),
        ("the namespace was lost", vec![waits(); 4], vec![], State::BelowQuorum, Some(Step::RecoverIfLost)),
        (
            "one member lacks a volume",
            vec![waits()],
            vec![],
            State::Degraded,
            Some(Step::InspectPod(name(0))),
        ),
        ("the tokens are lost", vec![], vec![missing(SecretOf::Group)], State::Warning, Some(Step::Recover)),
        (
            "the backup's Secret was deleted",
            vec![],
            vec![missing(SecretOf::Companion("backup".to_owned()))],
            State::Warning,
            Some(Step::RestoreCompanion("backup".to_owned())),
        ),
        (
            "two nodes are down",
            vec![node(0), node(1)],
            vec![],
            State::BelowQuorum,
            Some(Step::ReadFirst(name(0))),
        ),
        (
            "funds are missing",
            vec![],
            vec![FundsMissing { amount }],
            State::Underfunded,
            Some(Step::Fund(Some(amount))),
        ),
        (
            "the wallet is empty, and payments wait",
            vec![],
            vec![Unfunded, FundsMissing { amount }],
            State::Unfunded,
            Some(Step::Fund(Some(amount))),
        ),
        (
            "a halted group is empty",
            vec![halt(Remedy::Resume); 4],
            vec![Unfunded],
            State::BelowQuorum,
            Some(Step::Resume),
        ),
        ("a group that has moved is empty", vec![], vec![Moved, Unfunded], State::Moved, None),
        (
            "no operator, and two StatefulSets at zero",
            vec![NoPod, NoPod],
            vec![no_operator],
            State::BelowQuorum,
            Some(Step::StartOperator { namespace: "igra-system".to_owned() }),
        ),
        (
            "applications refuse the certificate",
            vec![],
            vec![CertificateUntrusted { secret: String::new(), cause: String::new() }],
            State::Warning,
            Some(Step::RenewCertificate),
        ),
        ("a timelock runs", vec![Timelock { until: UnixSeconds(9) }; 4], vec![], State::Ready, None),
        (
            "a quorum has lost its databases",
            vec![lost(), lost(), DatabaseIsCopy, NoPod],
            vec![],
            State::BelowQuorum,
            Some(Step::Recover),
        ),
        (
            "a recovery was interrupted",
            vec![halt(Remedy::Recover), NoPod],
            vec![],
            State::BelowQuorum,
            Some(Step::Recover),
        ),
        (
            "others may have what two have lost",
            vec![lost(), lost(), NoPod],
            vec![],
            State::BelowQuorum,
            Some(Step::InspectStatefulSet(name(2))),
        ),
        (
            "a member is a copy",
            vec![DatabaseIsCopy, NoPod],
            vec![],
            State::BelowQuorum,
            Some(Step::Rejoin(name(0))),
        ),
        (
            "a confirmation waits for the nodes",
            vec![PolicyUnconfirmed, node(1)],
            vec![],
            State::BelowQuorum,
            Some(Step::ReadFirst(name(1))),
        ),
        (
            "a confirmation comes before a resume",
            vec![halt(Remedy::Resume), PolicyUnconfirmed],
            vec![],
            State::BelowQuorum,
            Some(Step::ConfirmPolicy),
        ),
        (
            "a command holds a member",
            vec![halt(Remedy::Resume), halt(Remedy::FinishCommand)],
            vec![],
            State::BelowQuorum,
            Some(Step::ReadFirst(name(1))),
        ),
        ("a quorum is frozen", vec![Frozen; 3], vec![], State::Frozen, Some(Step::ReadFreeze)),
        ("two members are frozen", vec![Frozen; 2], vec![], State::PartlyFrozen, Some(Step::ReadFreeze)),
        ("one member is frozen", vec![Frozen], vec![], State::PartlyFrozen, Some(Step::ReadFreeze)),
        (
            "no freeze hides a deleted PVC",
            vec![Frozen; 4],
            vec![PvcDeleted { cause: String::new() }],
            State::Frozen,
            Some(Step::RescueDatabases),
        ),
        (
            "the history is lost",
            vec![LacksHistory; 2],
            vec![],
            State::LacksHistory,
            Some(Step::ReadWarning(name(0))),
        ),
        (
            "the group is suspended",
            vec![Suspended; 4],
            vec![GroupSuspended],
            State::Suspended,
            Some(Step::StartGroup),
        ),
        (
            "a member is suspended",
            vec![Suspended, peers(2)],
            vec![],
            State::Degraded,
            Some(Step::StartMember(name(0))),
        ),
        (
            "the policy was deleted",
            vec![],
            vec![PolicyMissing { cause: String::new() }],
            State::PolicyMissing,
            Some(Step::ApplyPolicy),
        ),
    ];
    for (situation, of_members, of_group, state, next) in situations {
        let verdict = evidence(&of_members, of_group).verdict();

        assert_eq!((verdict.state, verdict.next), (state, next), "{situation}");
    }
}

#[test]
fn no_combination_of_faults_is_ready_and_each_has_a_step_and_distinct_causes() {
    let faults =
        [halt(Remedy::Resume), node(0), Frozen, lost(), PolicyUnconfirmed, NoPod, LacksHistory, Suspended];
    let kinds = Vec::from_iter(faults.into_iter().map(|it| vec![it]).chain([Vec::new()]));
    for number in 0..kinds.len().pow(4) {
        let mut evidence = evidence(&[], Vec::new());
        for (place, member) in (0..).zip(&mut evidence.members) {
            member.findings.clone_from(&kinds[number / kinds.len().pow(place) % kinds.len()]);
        }
        let well = evidence.count(|it| it.findings.is_empty());

        let Verdict { state, next, causes, .. } = evidence.verdict();

        assert_eq!(
            state.can_pay() == Some(true),
            well >= 3 && evidence.count(|it| it.has(FROZEN)) == 0,
            "{evidence:?}"
        );
        assert_eq!((state == State::Ready, next.is_none()), (well == 4, well == 4), "{evidence:?}");
        assert_eq!(causes.iter().map(|cause| cause.members.len()).sum::<usize>(), 4 - well);
        assert!(causes.iter().all(|one| causes.iter().filter(|it| it.finding == one.finding).count() == 1));
    }
}

#[test]
fn two_nodes_that_are_down_are_two_causes_and_one_node_is_one() {
    let causes = evidence(&[node(0), node(1), node(0)], Vec::new()).verdict().causes;

    assert_eq!(Vec::from_iter(causes.iter().map(|cause| cause.members.join(" "))), ["alpha gamma", "beta"]);
}

#[test]
fn a_timelock_is_no_cause() {
    let verdict = evidence(&vec![Timelock { until: UnixSeconds(9) }; 4], Vec::new()).verdict();

    assert_eq!((verdict.timelock, verdict.causes), (Some(UnixSeconds(9)), Vec::new()));
}

#[test]
fn members_out_of_sight_leave_the_state_unknown_and_get_no_step() {
    let mut evidence = evidence(&[], Vec::new());
    for member in &mut evidence.members[2..] {
        (member.is_local, member.is_up) = (false, None);
    }

    let verdict = evidence.verdict();

    assert_eq!((verdict.state, verdict.next), (State::Unseen, None));
}

#[test]
fn a_finding_survives_the_health_check_and_one_without_a_known_code_keeps_its_effect() {
    let checks = [lost(), halt(Remedy::Recover), peers(0)];
    let mut listed = Vec::from_iter(checks.clone().map(|it| json!(igra_api::HealthCheck::from(it))));
    for (name, status) in [("alarm", "fail"), ("frozen", "warn"), ("owners", "warn"), ("clock", "warn")] {
        listed.push(
            json!({"name": name, "status": status, "message": "", "details": {"finding": {"code": "later"}}}),
        );
    }
    let health: Health = serde_json::from_value(json!({"checks": listed})).unwrap();

    let findings = check::findings(&health);

    assert_eq!(findings[..3], checks);
    let effects = Vec::from_iter(findings[3..].iter().map(Finding::effect));
    assert_eq!(effects, [Effect::Fails, Effect::Holds, Effect::Expected, Effect::Warns]);
}

#[test]
fn a_command_names_the_group_its_namespace_and_its_cluster() {
    let place = Place {
        group: "treasury".to_owned(),
        namespace: "pay".to_owned(),
        cluster: " --context east".to_owned(),
        members: NAMES.map(str::to_owned).to_vec(),
        declares_backups: false,
        lacks_admin_tokens: true,
    };
    let command = |step: Step| step.in_cluster(&place).command;

    assert_eq!(
        command(Step::Recover),
        "igra recover treasury -n pay --context east --keys keys --from backups"
    );
    assert!(
        command(Step::Resume).starts_with("igra access request --admin -g treasury -n pay --context east |")
    );
    assert!(command(Step::StartMember("beta".to_owned())).contains("/spec/members/1/local/suspend"));
}

/// A 3-of-4 group whose first members have one finding each.
fn evidence(of_members: &[Finding], findings: Vec<Finding>) -> Evidence {
    let member = |(at, name): (usize, &str)| Member {
        name: name.to_owned(),
        is_local: true,
        is_hearsay: false,
        is_up: Some(true),
        findings: Vec::from_iter(of_members.get(at).cloned()),
    };
    Evidence {
        threshold: 3,
        quorum: 3,
        members: NAMES.into_iter().enumerate().map(member).collect(),
        findings,
    }
}

fn node(number: usize) -> Finding {
    NodeNotSynced { endpoint: format!("grpc://kaspad-{number}") }
}

fn peers(connected: usize) -> Finding {
    PeersMissing { connected, others: 3, needed: 2 }
}

fn halt(remedy: Remedy) -> Finding {
    Halted { kind: HaltCause::Administrator, text: None, remedy }
}

fn lost() -> Finding {
    Quarantined {
        causes: [QuarantineCause::StoreEmpty].into(),
        missing: vec![Missing::Confirmation],
        waits_for_resume: false,
    }
}
