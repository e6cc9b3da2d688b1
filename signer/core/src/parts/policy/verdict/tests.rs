use super::*;
use crate::values::{SourceName, Volume, VolumeScope, VolumeWindow};
use crate::{
    records::{VolumeEntry, VolumeState},
    tests::kit::{event_of, policy, recipient},
};
use proptest::prelude::*;
use std::collections::BTreeSet;

const NOW: UnixSeconds = UnixSeconds(1_000_000);

/// Amounts are in tenths of a KAS, because the network accepts no payments of a few sompi.
fn tenths(count: u64) -> Sompi {
    Sompi(count.saturating_mul(10_000_000))
}

fn event(id: u64, amount: u64) -> VerifiedEvent {
    event_of(id, tenths(amount).0)
}

fn verdict(policy: &Policy, event: &VerifiedEvent, volumes: &Volumes) -> Verdict {
    policy.verdict(event, volumes, &Beside::NOTHING, NOW)
}

fn code(verdict: Verdict) -> Option<DenialCode> {
    match verdict {
        Verdict::Allow => None,
        Verdict::Hold { denial, .. } | Verdict::Deny { denial } => Some(denial.code),
    }
}

fn daily(limit: u64) -> Volume {
    Volume { window: VolumeWindow::UtcDay, limit: tenths(limit), scope: VolumeScope::Group }
}

fn paid(events: impl IntoIterator<Item = (VerifiedEvent, VolumeState)>) -> Volumes {
    let mut volumes = Volumes::default();
    for (event, state) in events {
        volumes.insert(event.payment.event, VolumeEntry::of(&event, state), 0);
    }
    volumes
}

#[test]
fn a_payment_within_every_rule_is_allowed() {
    assert_eq!(verdict(&policy(), &event(1, 1_000), &Volumes::default()), Verdict::Allow);
}

#[test]
fn a_source_that_the_policy_does_not_name_is_denied() {
    let stranger = VerifiedEvent { source: SourceName("other".to_owned()), ..event(1, 1_000) };
    assert_eq!(code(verdict(&policy(), &stranger, &Volumes::default())), Some(DenialCode::SourceUnknown));
}

#[test]
fn a_payment_over_the_maximum_is_denied_with_the_actual_and_the_allowed_amount() {
    let policy = Policy { amount_max: Some(tenths(500)), ..policy() };
    let Verdict::Deny { denial } = verdict(&policy, &event(1, 501), &Volumes::default()) else {
        panic!("not denied")
    };
    assert_eq!((denial.code, denial.rule.as_str()), (DenialCode::AmountAboveMax, "amount.max"));
    assert_eq!((denial.actual, denial.allowed), (tenths(501).to_string(), tenths(500).to_string()));
}

#[test]
fn a_payment_below_the_minimum_or_of_nothing_is_denied() {
    let policy = Policy { amount_min: tenths(10), ..policy() };
    assert_eq!(code(verdict(&policy, &event(1, 9), &Volumes::default())), Some(DenialCode::AmountBelowMin));
    assert_eq!(code(verdict(&policy, &event(1, 0), &Volumes::default())), Some(DenialCode::AmountZero));
}

#[test]
fn a_destination_that_is_not_on_the_list_is_denied() {
    let policy = Policy { allow: [recipient(9)].into(), ..policy() };
    assert_eq!(
        code(verdict(&policy, &event(1, 1_000), &Volumes::default())),
        Some(DenialCode::DestinationNotAllowed)
    );
}

#[test]
fn anyone_may_be_paid_if_the_policy_says_so() {
    let policy = Policy { allow: [].into(), anyone: true, deny: [recipient(9)].into(), ..policy() };
    assert_eq!(code(verdict(&policy, &event(1, 1_000), &Volumes::default())), None);
}

#[test]
fn the_deny_list_beats_the_allow_list_and_anyone() {
    for anyone in [false, true] {
        let policy = Policy { anyone, deny: [recipient(1)].into(), ..policy() };
        assert_eq!(
            code(verdict(&policy, &event(1, 1_000), &Volumes::default())),
            Some(DenialCode::DestinationDenied)
        );
    }
}

#[test]
fn a_payment_above_the_rest_of_a_spending_limit_is_held_and_one_above_the_whole_limit_is_denied() {
    let policy = Policy { volumes: vec![daily(1_000)], ..policy() };
    let volumes = paid([(event(1, 600), VolumeState::Reserved)]);
    assert!(matches!(verdict(&policy, &event(2, 401), &volumes), Verdict::Hold { .. }));
    assert!(matches!(verdict(&policy, &event(2, 1_001), &volumes), Verdict::Deny { .. }));
    assert_eq!(verdict(&policy, &event(2, 400), &volumes), Verdict::Allow);
}

#[test]
fn the_reservation_of_an_event_does_not_count_against_that_event() {
    let policy = Policy { volumes: vec![daily(1_000)], ..policy() };
    let volumes = paid([(event(1, 600), VolumeState::Reserved)]);
    assert_eq!(verdict(&policy, &event(1, 600), &volumes), Verdict::Allow);
}

#[test]
fn a_spent_payment_leaves_a_rolling_window_and_a_reserved_one_does_not() {
    let rule = Volume {
        window: VolumeWindow::Rolling { seconds: 60 },
        limit: tenths(1_000),
        scope: VolumeScope::Group,
    };
    let policy = Policy { volumes: vec![rule], ..policy() };
    let spent = paid([(event(1, 900), VolumeState::Spent { at: NOW })]);
    let at = |seconds: u64, volumes: &Volumes| {
        policy.verdict(&event(2, 500), volumes, &Beside::NOTHING, UnixSeconds(NOW.0 + seconds))
    };
    assert!(matches!(at(59, &spent), Verdict::Hold { .. }));
    assert_eq!(at(60, &spent), Verdict::Allow);
    assert!(matches!(at(60, &paid([(event(1, 900), VolumeState::Reserved)])), Verdict::Hold { .. }));
}

#[test]
fn a_clock_that_was_set_back_frees_no_spending_limit() {
    let policy = Policy { volumes: vec![daily(1_000)], ..policy() };
    let spent = paid([(event(1, 900), VolumeState::Spent { at: UnixSeconds(NOW.0 + 200_000) })]);
    assert!(matches!(verdict(&policy, &event(2, 500), &spent), Verdict::Hold { .. }));
}

#[test]
fn a_spending_limit_for_a_source_or_destination_ignores_other_payments() {
    let mut other = event(1, 900);
    other.source = SourceName("other".to_owned());
    other.payment.recipient = recipient(9);
    let volumes = paid([(other, VolumeState::Reserved)]);
    for scope in [VolumeScope::Source(SourceName("test".to_owned())), VolumeScope::Destination] {
        let rule = Volume { window: VolumeWindow::UtcDay, limit: tenths(1_000), scope };
        let policy = Policy { volumes: vec![rule], ..policy() };
        assert_eq!(verdict(&policy, &event(2, 900), &volumes), Verdict::Allow);
    }
}

#[test]
fn the_names_of_the_denial_codes_are_distinct() {
    let mut seen = BTreeSet::new();
    for code in DenialCode::ALL {
        assert!(seen.insert(code.as_str()));
    }
}

fn some_policy() -> impl Strategy<Value = Policy> {
    let volume = (0u64..3, 1u64..5_000).prop_map(|(kind, limit)| Volume {
        window: if kind == 0 {
            VolumeWindow::UtcDay
        } else {
            VolumeWindow::Rolling { seconds: kind * 50_000 }
        },
        limit: tenths(limit),
        scope: if kind == 2 { VolumeScope::Destination } else { VolumeScope::Group },
    });
    (0u64..300, prop::option::of(200u64..3_000), prop::collection::vec(volume, 0..3)).prop_map(
        |(min, max, volumes)| Policy {
            amount_min: tenths(min),
            amount_max: max.map(tenths),
            volumes,
            ..policy()
        },
    )
}

fn some_volumes() -> impl Strategy<Value = Volumes> {
    prop::collection::vec((2u64..50, 0u64..2_000, prop::option::of(0u64..2_000_000)), 0..6).prop_map(
        |entries| {
            paid(entries.into_iter().map(|(id, amount, at)| {
                let state = at.map_or(VolumeState::Reserved, |at| VolumeState::Spent { at: UnixSeconds(at) });
                (event(id, amount), state)
            }))
        },
    )
}

proptest! {
    #[test]
    fn invariant_20_adding_a_restriction_never_allows_more(
        base in some_policy(), volumes in some_volumes(), amount in 0u64..4_000, limit in 1u64..4_000, which in 0u8..4,
    ) {
        let mut tighter = base.clone();
        match which {
            0 => tighter.volumes.push(daily(limit)),
            1 => tighter.amount_max = Some(base.amount_max.map_or(tenths(limit), |max| max.min(tenths(limit)))),
            2 => tighter.amount_min = base.amount_min.max(tenths(limit)),
            _ => tighter.allow = [recipient(9)].into(),
        }
        let event = event(1, amount);
        if verdict(&tighter, &event, &volumes) == Verdict::Allow {
            prop_assert_eq!(verdict(&base, &event, &volumes), Verdict::Allow);
        }
    }

    #[test]
    fn invariant_20_the_verdict_is_a_function_of_what_it_is_given(
        policy in some_policy(), volumes in some_volumes(), amount in 0u64..4_000,
    ) {
        let event = event(1, amount);
        prop_assert_eq!(verdict(&policy, &event, &volumes), verdict(&policy.clone(), &event.clone(), &volumes.clone()));
    }

    #[test]
    fn invariant_8_what_is_allowed_one_by_one_never_exceeds_a_window(
        amounts in prop::collection::vec((0u64..2_000, 0u64..40_000, any::<bool>()), 1..20), limit in 1u64..4_000,
    ) {
        let rules = [VolumeWindow::UtcDay, VolumeWindow::Rolling { seconds: 100_000 }];
        let rules = rules.map(|window| Volume { window, limit: tenths(limit), scope: VolumeScope::Group });
        let policy = Policy { volumes: rules.to_vec(), amount_min: Sompi::ZERO, ..policy() };
        let (mut volumes, mut reserved, mut now) = (Volumes::default(), Vec::new(), NOW);
        for (id, (amount, wait, spend)) in amounts.into_iter().enumerate() {
            now.0 += wait;
            let event = event(id as u64, amount);
            if policy.verdict(&event, &volumes, &Beside::NOTHING, now) == Verdict::Allow {
                volumes.insert(event.payment.event, VolumeEntry::of(&event, VolumeState::Reserved), 0);
                reserved.push(event.payment.event);
            }
            if spend && let Some(event) = reserved.pop() {
                let entry = volumes.reserved(&event).unwrap();
                volumes.insert(event, VolumeEntry { state: VolumeState::Spent { at: now }, ..entry }, 0);
            }
            let nobody = self::event(u64::MAX, 0);
            for rule in &policy.volumes {
                prop_assert!(volumes.used(rule, &nobody, &Beside::NOTHING, now) <= rule.limit);
            }
        }
    }

    #[test]
    fn invariant_8_no_sum_overflows(
        amounts in prop::collection::vec(prop_oneof![any::<u64>(), 0..u64::MAX / 4, u64::MAX - 9..=u64::MAX], 1..5),
        asked in SMALLEST_PAYMENT.0..=ALL_MONEY.0,
    ) {
        let policy = Policy { volumes: vec![daily(u64::MAX)], amount_max: None, ..policy() };
        let volumes = paid((0..).zip(&amounts).map(|(id, amount)| (event_of(id, *amount), VolumeState::Reserved)));
        let sum: u128 = amounts.iter().chain([&asked]).map(|amount| u128::from(*amount)).sum();

        let verdict = verdict(&policy, &event_of(99, asked), &volumes);

        prop_assert_eq!(code(verdict), (sum > u128::from(u64::MAX)).then_some(DenialCode::VolumeExceeded));
    }
}
