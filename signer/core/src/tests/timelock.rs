//! Tests that during a timelock a payment must satisfy both the newest and the previous policy.

use igra_group::{Digest, Period};
use igra_tx::Purpose;
use proptest::prelude::*;

use super::{
    kit::recipient,
    owners::{OWNERS, approves, confirm, signed},
    sweeping::{coins, drafted},
    *,
};
use crate::{InternalRules, RequestRules, SourceName, StoreWarnings};

pub(super) const DELAY: u64 = 900;
const KAS: u64 = 100_000_000;

pub(super) fn deliver(signer: &mut Signer, serial: u8, policy: &Policy) {
    let Input::SignedPolicy { signature, file, stamp, endorsement, rules, .. } =
        signed(OWNERS, serial, Some(policy.clone()))
    else {
        unreachable!()
    };
    let delay = Period::from_seconds(DELAY);
    assert_eq!(
        signer
            .take_and_sign(Input::SignedPolicy { signature, file, stamp, endorsement, delay, rules })
            .ignored(),
        None
    );
}

/// A member for which this policy, with the serial 1, has passed its timelock.
pub(super) fn with_baseline(policy: &Policy) -> Signer {
    let mut signer = Signer::with_policy(1, Q2, policy.clone());
    deliver(&mut signer, 1, policy);
    confirm(&mut signer, 1);
    signer
}

/// Restarts as the signer process does: the core starts under the stored policy, and then gets the policy file.
pub(super) fn restart(signer: &mut Signer, serial: u8, policy: &Policy) {
    let mut step = signer.restart_under(policy.clone(), StoreWarnings::default());
    signer.prove_again(&mut step);
    deliver(signer, serial, policy);
    signer.greeted();
    signer.wallet(coins(signer));
}

pub(super) fn pass(signer: &mut Signer, seconds: u64) {
    signer.now.utc.0 += seconds;
    signer.after(seconds * 1_000);
}

fn at_most(kas: u64) -> Policy {
    Policy { amount_max: Some(Sompi(kas * KAS)), ..policy() }
}

fn told(signer: &mut Signer, event: VerifiedEvent) -> VerifiedEvent {
    signer.take_and_sign(Input::Event(event.clone()));
    event
}

fn code(signer: &Signer, event: &VerifiedEvent) -> Option<DenialCode> {
    signer.coordinator.session(&key(event))?.denial.map(|denial| denial.code)
}

fn administered_by(name: &str) -> Policy {
    let scheme = igra_group::ApproverScheme::Schnorr;
    let people = vec![igra_group::Approver { name: name.to_owned(), scheme, public_key: name.to_owned() }];
    let restrictions =
        igra_group::Restrictions { administrators: vec![name.to_owned()], ..Default::default() };
    Policy { people, restrictions, ..policy() }
}

#[test]
fn administrators_count_only_under_a_confirmed_policy_of_owners() {
    let policy = administered_by("anna");
    let mut signer = Signer::with_policy(1, Q2, policy.clone());
    assert!(signer.coordinator.view().administrators.is_empty());
    deliver(&mut signer, 1, &policy);
    assert!(signer.coordinator.view().administrators.is_empty());

    confirm(&mut signer, 1);
    restart(&mut signer, 1, &policy);

    assert_eq!(signer.coordinator.view().administrators, ["anna".to_owned()].into());
}

#[test]
fn a_timelock_does_not_end_during_a_halt_so_its_policy_names_nobody_who_can_resume() {
    let mut signer = with_baseline(&policy());
    deliver(&mut signer, 2, &administered_by("thief"));
    signer.take(Input::Halt { reason: "unknown policy".to_owned() });

    pass(&mut signer, 2 * DELAY);
    restart(&mut signer, 2, &administered_by("thief"));
    pass(&mut signer, 2 * DELAY);
    assert!(signer.coordinator.view().administrators.is_empty());

    let read = Some("unknown policy".to_owned());
    signer.take(Input::ClearHalt { reason: "the owners did sign it".to_owned(), read });
    pass(&mut signer, 1);
    assert_eq!(signer.coordinator.view().administrators, ["thief".to_owned()].into());
}

#[test]
fn a_payment_that_only_the_newest_policy_allows_is_held_until_the_timelock_ends() {
    let mut signer = with_baseline(&at_most(2));
    deliver(&mut signer, 2, &at_most(9));
    let until = signer.coordinator.view().signed_policy.unwrap().delayed_until;
    assert_eq!(until.map(|until| until.0 - signer.now.utc.0), Some(DELAY));
    let event = told(&mut signer, event(1));

    pass(&mut signer, DELAY - 1);
    assert!(!approves(&mut signer, &event));
    assert_eq!(
        (state(&signer, &event), code(&signer, &event)),
        (SessionState::Held, Some(DenialCode::Baseline))
    );
    pass(&mut signer, 1);

    assert_eq!(code(&signer, &event), None);
    assert_eq!(signer.coordinator.view().signed_policy.unwrap().delayed_until, None);
}

#[test]
fn a_previous_policy_restarts_the_timelock_once_whether_or_not_the_newest_was_confirmed() {
    let previous = |newest: u8, serial: u8| {
        let Input::SignedPolicy { signature, file, .. } = signed(OWNERS, serial, None) else {
            unreachable!()
        };
        Input::PreviousPolicy { newest: Digest([newest; 32]), signature, file, rules: at_most(2) }
    };
    for was_confirmed in [false, true] {
        let mut signer = Signer::with_policy(1, Q2, at_most(9));
        deliver(&mut signer, 2, &at_most(9));
        if was_confirmed {
            confirm(&mut signer, 2);
        }
        assert_eq!(signer.take(previous(3, 1)).ignored(), Some(Ignored::OtherPolicy));
        assert_eq!(signer.take(previous(2, 2)).ignored(), Some(Ignored::Mismatch));

        signer.take(previous(2, 1));
        confirm(&mut signer, 2);
        restart(&mut signer, 2, &at_most(9));
        let event = told(&mut signer, event(1));
        pass(&mut signer, DELAY - 60);

        assert_eq!(code(&signer, &event), Some(DenialCode::Baseline));
        assert_eq!(signer.take(previous(2, 1)).ignored(), Some(Ignored::Duplicate));
        pass(&mut signer, 60);
        assert_eq!(code(&signer, &event), None);
    }
}

#[test]
fn a_stricter_policy_applies_at_once() {
    let mut signer = with_baseline(&at_most(9));
    let event = told(&mut signer, event(1));

    deliver(&mut signer, 2, &at_most(2));

    assert!(!approves(&mut signer, &event));
    assert_eq!(code(&signer, &event), Some(DenialCode::AmountAboveMax));
}

#[test]
fn a_hold_by_the_previous_policy_is_no_reason_for_a_void() {
    let mut signer = with_baseline(&at_most(2));
    deliver(&mut signer, 2, &at_most(9));
    let event = told(&mut signer, event(1));

    let void = drafted(&signer, &coins(&signer), Purpose::Void(&[key(&event)]), &[]);

    assert!(!signer.hear(0, &propose(0, &void)).sent_kinds().contains(&MessageKind::Approve));
}

#[test]
fn a_policy_that_is_replaced_in_time_never_becomes_the_previous_policy() {
    let mut signer = with_baseline(&at_most(2));
    deliver(&mut signer, 2, &at_most(9));
    pass(&mut signer, DELAY - 1);
    deliver(&mut signer, 3, &at_most(8));
    let event = told(&mut signer, event(1));

    pass(&mut signer, DELAY - 1);

    assert_eq!(code(&signer, &event), Some(DenialCode::Baseline));
}

#[test]
fn a_mistakenly_strict_policy_binds_only_while_it_is_the_newest() {
    let mut signer = with_baseline(&at_most(9));
    deliver(&mut signer, 2, &at_most(2));
    deliver(&mut signer, 3, &at_most(9));

    let event = told(&mut signer, event(1));

    assert!(approves(&mut signer, &event));
}

#[test]
fn a_restart_neither_ends_a_timelock_nor_restarts_it() {
    let mut signer = with_baseline(&at_most(2));
    deliver(&mut signer, 2, &at_most(9));
    let event = told(&mut signer, event(1));
    pass(&mut signer, 200);

    restart(&mut signer, 2, &at_most(9));

    pass(&mut signer, DELAY - 201);
    assert_eq!(code(&signer, &event), Some(DenialCode::Baseline));
    pass(&mut signer, 1);
    assert_eq!(code(&signer, &event), None);
}

#[test]
fn a_timelock_that_ended_while_the_member_was_down_leaves_ten_minutes_to_halt_it() {
    let mut signer = with_baseline(&at_most(2));
    deliver(&mut signer, 2, &at_most(9));
    signer.now.utc.0 += 2 * DELAY;

    restart(&mut signer, 2, &at_most(9));

    let event = told(&mut signer, event(1));
    let until = signer.coordinator.view().signed_policy.unwrap().delayed_until;
    assert_eq!(until.map(|until| until.0 - signer.now.utc.0), Some(600));
    pass(&mut signer, 599);
    assert_eq!(code(&signer, &event), Some(DenialCode::Baseline));
    pass(&mut signer, 1);
    assert_eq!(code(&signer, &event), None);
}

#[test]
fn a_clock_that_is_ahead_for_a_moment_does_not_end_a_timelock() {
    let mut signer = with_baseline(&at_most(2));
    deliver(&mut signer, 2, &at_most(9));

    signer.now.utc.0 += 2 * DELAY;
    signer.after(1);
    signer.now.utc.0 -= 2 * DELAY;

    let event = told(&mut signer, event(1));
    assert_eq!(code(&signer, &event), Some(DenialCode::Baseline));
}

#[test]
fn the_confirmation_of_other_settings_does_not_end_the_timelock() {
    let mut signer = with_baseline(&at_most(2));
    signer.group = super::kit::group(3, 2, Some(Q3));
    restart(&mut signer, 2, &at_most(9));
    assert_eq!(signer.coordinator.troubles()[1], Some(crate::Trouble::AwaitsPolicy));

    assert_eq!(confirm(&mut signer, 2).ignored(), None);

    restart(&mut signer, 2, &at_most(9));
    let [large, small] = [event(1), event_of(2, KAS)].map(|event| told(&mut signer, event));
    assert_eq!(code(&signer, &large), Some(DenialCode::Baseline));
    assert!(approves(&mut signer, &small));
}

/// The member's previous policy may name none of the Kaspa nodes that it can use.
#[test]
fn a_restored_member_without_a_node_can_end_its_timelock_but_is_not_confirmed_by_that() {
    let mut signer = with_baseline(&at_most(2));
    signer.restart_under(at_most(2), StoreWarnings { backup: true, other_volume: false });
    deliver(&mut signer, 2, &at_most(9));

    let step =
        signer.take(Input::ConfirmPolicy { hash: Digest([2; 32]), ends_delay: true, reason: String::new() });

    assert_eq!((step.ignored(), signer.coordinator.baseline()), (Some(Ignored::NotFollowed), None));
    assert!(!signer.coordinator.view().signed_policy.unwrap().confirmed);
}

#[test]
fn a_name_counts_only_while_both_policies_give_it_to_the_same_address() {
    let named = |names: [(u8, &str); 2]| Policy {
        names: names.map(|(to, name)| (recipient(to), name.to_owned())).into(),
        ..policy()
    };
    let mut signer = with_baseline(&named([(1, "landlord"), (2, "shop")]));
    let names = |signer: &Signer| Vec::from_iter(signer.coordinator.view().recipient_names.into_keys());

    deliver(&mut signer, 2, &named([(3, "landlord"), (2, "shop")]));

    assert_eq!(names(&signer), ["shop"]);
    pass(&mut signer, DELAY);
    assert_eq!(names(&signer), ["landlord", "shop"]);
    signer.restart_under(
        named([(3, "landlord"), (2, "shop")]),
        StoreWarnings { backup: true, other_volume: false },
    );
    assert_eq!(names(&signer), [""; 0], "the store and its policy may be old");
}

#[test]
fn a_policy_that_was_replaced_while_the_member_was_down_does_not_become_its_previous_policy() {
    let mut signer = with_baseline(&at_most(2));
    deliver(&mut signer, 2, &at_most(9));
    signer.now.utc.0 += 2 * DELAY;

    signer.restart_under(at_most(9), StoreWarnings::default());
    signer.after(1);
    deliver(&mut signer, 3, &at_most(8));

    let event = told(&mut signer, event(1));
    assert_eq!(code(&signer, &event), Some(DenialCode::Baseline));
}

#[test]
fn a_confirmation_ends_a_timelock_only_if_it_says_so_and_is_then_on_record() {
    let mut signer = with_baseline(&at_most(2));
    deliver(&mut signer, 2, &at_most(9));
    let event = told(&mut signer, event(1));
    assert_eq!(confirm(&mut signer, 2).ignored(), Some(Ignored::Duplicate));
    assert_eq!(code(&signer, &event), Some(DenialCode::Baseline));

    signer.take(Input::ConfirmPolicy {
        hash: Digest([2; 32]),
        ends_delay: true,
        reason: "urgent".to_owned(),
    });

    assert!(approves(&mut signer, &event));
    let interventions = signer.coordinator.view().interventions;
    assert!(
        interventions.iter().any(|it| it.about.ends_with("before the end of its delay")),
        "{interventions:?}"
    );
}

#[test]
fn a_request_needs_the_proof_of_both_policies_if_they_have_other_approvers() {
    let with_approvals = |approvals| {
        let rules = RequestRules { approvals, ..RequestRules::default() };
        Policy { requests: [(SourceName("test".to_owned()), rules)].into(), ..policy() }
    };
    let mut signer = with_baseline(&with_approvals(2));
    deliver(&mut signer, 2, &with_approvals(1));
    let event = told(&mut signer, event(1));
    assert_eq!(code(&signer, &event), Some(DenialCode::Baseline));

    signer.take(Input::ProvenByBoth { from: None, event: event.clone() });

    assert_eq!(code(&signer, &event), None);
    restart(&mut signer, 2, &with_approvals(1));
    assert_eq!(code(&signer, &event), Some(DenialCode::Baseline), "a proof is not taken from the store");
}

#[test]
fn a_fee_must_fit_both_policies() {
    let mut thrifty = policy();
    thrifty.fee.max = Sompi(1);
    let mut signer = with_baseline(&thrifty);
    deliver(&mut signer, 2, &policy());
    let event = told(&mut signer, event(1));
    let proposal = propose(0, &proposal_from(&signer, &event, 10));

    let step = signer.hear(0, &proposal);

    assert!(!step.sent_kinds().contains(&MessageKind::Approve) && !step.refusals().is_empty(), "{step:?}");
}

#[test]
fn coins_move_only_to_a_successor_that_both_policies_name() {
    let successor = recipient(9);
    let moving = Policy {
        internal: InternalRules { successor: Some(successor.clone()), ..Default::default() },
        ..policy()
    };
    let mut signer = with_baseline(&policy());
    deliver(&mut signer, 2, &moving);
    signer.take(Input::ConfirmSuccessor { successor: successor.clone(), reason: "we move".to_owned() });
    let migration = drafted(&signer, &coins(&signer), Purpose::Migrate(&successor), &[]);
    let is_approved = |signer: &Signer| signer.coordinator.facts().successor().is_some();
    assert!(!signer.hear(0, &propose(0, &migration)).sent_kinds().contains(&MessageKind::Approve));
    assert!(!is_approved(&signer));

    pass(&mut signer, DELAY);

    assert!(is_approved(&signer));
}

fn any_policy() -> impl Strategy<Value = Policy> {
    (0..4_u64, 2..8_u64, any::<bool>(), any::<bool>(), 3..12_u64).prop_map(
        |(min, max, anyone, lists, limit)| {
            let window = VolumeWindow::Rolling { seconds: 60 };
            Policy {
                amount_min: Sompi(min * KAS),
                anyone,
                allow: [recipient(if lists { 1 } else { 2 })].into(),
                volumes: vec![Volume { window, limit: Sompi(limit * KAS), scope: VolumeScope::Group }],
                ..at_most(max)
            }
        },
    )
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn two_policies_allow_exactly_what_both_allow(
        (baseline, newest) in (any_policy(), any_policy()),
        kas in 1..8_u64,
        restarts: bool,
    ) {
        let allows = |signer: &mut Signer| {
            let event = told(signer, event_of(1, kas * KAS));
            approves(signer, &event)
        };
        let alone = |policy: &Policy| allows(&mut Signer::with_policy(1, Q2, policy.clone()));
        let mut signer = with_baseline(&baseline);
        deliver(&mut signer, 2, &newest);
        if restarts {
            restart(&mut signer, 2, &newest);
        }

        prop_assert_eq!(allows(&mut signer), alone(&baseline) && alone(&newest));
    }
}
