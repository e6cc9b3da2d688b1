//! Tests how long a payment counts against the spending limits, and which payments are kept in memory for that.

use super::*;
use crate::{
    Row, Step, UnixSeconds,
    records::{VolumeEntry, VolumeState},
};

pub(super) const MINUTE: u64 = 60;
const DAY: u64 = 86_400;

/// A policy that lets the group pay one event of 5 KAS within this many seconds.
pub(super) fn one_in(seconds: u64) -> Policy {
    let window = VolumeWindow::Rolling { seconds };
    let volume = Volume { window, limit: Sompi(600_000_000), scope: VolumeScope::Group };
    let mut policy = Policy { volumes: vec![volume], ..policy() };
    policy.sources.values_mut().for_each(|rules| rules.deadline_seconds = u64::MAX);
    policy
}

/// A signer whose group paid event 1 in a block at this DAA score, and that knows event 2.
pub(super) fn paid_at(policy: Policy, daa_score: u64, tip: u64) -> Signer {
    let mut signer = Signer::with_policy(1, Q2, policy);
    signer.take(Input::Event(event(1)));
    signer.take(Input::Event(event(2)));
    let payment = proposal_from(&signer, &event(1), 10);
    signer.hear(0, &propose(0, &payment));
    signer.accept(1, daa_score, tip, &[&payment]);
    signer
}

pub(super) fn wait(signer: &mut Signer, seconds: u64) -> Step {
    signer.now.utc.0 += seconds;
    signer.after(1)
}

#[test]
fn a_payment_counts_in_a_window_from_its_acceptance_and_not_from_when_it_is_final() {
    let mut signer = paid_at(one_in(MINUTE), 100, 101);
    assert_eq!(state(&signer, &event(2)), SessionState::Held);
    wait(&mut signer, MINUTE - 1);
    assert_eq!(state(&signer, &event(2)), SessionState::Held);
    wait(&mut signer, 1);
    assert_ne!(state(&signer, &event(2)), SessionState::Held);
    assert_eq!(state(&signer, &event(1)), SessionState::Accepted, "it is not final");
}

#[test]
fn a_payment_that_a_reorganisation_undoes_counts_until_it_is_accepted_again() {
    let mut signer = paid_at(one_in(MINUTE), 100, 101);
    signer.reorganise(1, 101);
    wait(&mut signer, 10 * MINUTE);
    assert_eq!(state(&signer, &event(2)), SessionState::Held);
    let payment = proposal_from(&signer, &event(1), 10);
    signer.accept(2, 102, 103, &[&payment]);
    wait(&mut signer, MINUTE);
    assert_ne!(state(&signer, &event(2)), SessionState::Held);
}

#[test]
fn a_payment_that_is_read_late_counts_from_the_moment_at_which_it_was_accepted() {
    let hour_ago = |seconds| paid_at(one_in(seconds), 100, 100 + 3_600 * 10);
    assert_ne!(state(&hour_ago(3_600), &event(2)), SessionState::Held);
    assert_eq!(state(&hour_ago(3_601), &event(2)), SessionState::Held);
}

#[test]
fn payments_are_kept_in_memory_only_while_a_volume_counts_them() {
    for kept in [0, 100] {
        let mut signer = paid_at(policy(), 100, 101 + kept);
        assert_eq!(signer.coordinator.policy.volumes.events().len(), 0);
        signer.take(Input::Policy(one_in(MINUTE)));
        assert_eq!(state(&signer, &event(2)), SessionState::Held);
        signer.take(Input::Policy(policy()));
        assert_eq!(signer.coordinator.policy.volumes.events().len(), 0);
        signer.restart();
        assert_eq!(signer.coordinator.policy.volumes.events().len(), 0);
        signer.take(Input::Policy(one_in(MINUTE)));
        assert_eq!(state(&signer, &event(2)), SessionState::Held);
    }
}

#[test]
fn of_final_payments_only_the_sums_are_in_memory_and_a_new_limit_by_destination_counts_them_too() {
    let mut signer = paid_at(one_in(3_600), 100, 140);
    for scope in [VolumeScope::Group, VolumeScope::Destination, VolumeScope::Group] {
        let mut limited = one_in(3_600);
        limited.volumes[0].scope = scope;
        signer.take(Input::Policy(limited));
        assert_eq!(signer.coordinator.policy.volumes.events().len(), 0);
        assert_eq!(state(&signer, &event(2)), SessionState::Held);
    }
    wait(&mut signer, 3_600);
    assert_ne!(state(&signer, &event(2)), SessionState::Held);
}

#[test]
fn a_longer_window_finds_payments_that_the_shorter_one_did_not_reach() {
    let mut signer = paid_at(one_in(MINUTE), 100, 101);
    wait(&mut signer, 3_000);
    signer.accept(2, 101 + 30_000, 102 + 30_000, &[]);
    assert_eq!(signer.coordinator.policy.volumes.events().len(), 0);
    assert_ne!(state(&signer, &event(2)), SessionState::Held);
    signer.take(Input::Policy(one_in(3_600)));
    assert_eq!(state(&signer, &event(2)), SessionState::Held);
}

#[test]
fn no_payment_is_forgotten_after_a_clock_was_ahead_for_a_while() {
    let mut signer = paid_at(one_in(3_600), 100, 101);
    let right = signer.now.utc;
    signer.now.utc.0 += 30 * 86_400;
    signer.accept(2, 140, 170, &[]);
    signer.now.utc = right;
    signer.after(1);
    assert_eq!(state(&signer, &event(2)), SessionState::Held);
}

#[test]
fn a_payment_counts_for_its_whole_window_however_fast_the_chain_is() {
    for blocks_per_second in [10, 25, 100, 1_000] {
        let mut signer = paid_at(one_in(DAY), 100, 101);
        wait(&mut signer, DAY - 1);

        finalise_another_payment(&mut signer, DAY * blocks_per_second);
        assert_eq!(used(&signer), 2 * event(1).payment.amount.0, "{blocks_per_second}");
        signer.take(Input::Policy(one_in(MINUTE)));
        signer.take(Input::Policy(one_in(DAY)));
        assert_eq!(used(&signer), 2 * event(1).payment.amount.0, "{blocks_per_second}");
        signer.restart_under(one_in(DAY), Default::default());
        assert_eq!(used(&signer), 2 * event(1).payment.amount.0, "{blocks_per_second}");

        wait(&mut signer, 1);
        assert_eq!(used(&signer), event(1).payment.amount.0);
    }
}

#[test]
fn a_payment_leaves_the_database_after_a_week_by_both_the_chain_and_the_clock() {
    for (days, kept) in [(6, 2), (8, 1)] {
        let mut signer = paid_at(one_in(MINUTE), 100, 101);
        wait(&mut signer, days * DAY);

        finalise_another_payment(&mut signer, days * DAY * 100);

        assert_eq!(signer.rows.keys().filter(|(family, _)| *family == Family::Paid).count(), kept);
    }
}

#[test]
fn a_payment_that_a_wrong_clock_dated_far_ahead_does_not_count_until_then() {
    let mut signer = paid_at(one_in(MINUTE), 100, 101);
    signer.now.utc.0 -= 10 * DAY;

    signer.accept(2, 30_000, 30_001, &[]);

    assert_eq!(used(&signer), 0);
}

#[test]
fn a_future_date_does_not_prolong_a_payments_window_if_no_other_transaction_becomes_final() {
    let mut signer = paid_at(one_in(MINUTE), 100, 140);
    signer.now.utc.0 -= 10 * DAY;

    signer.accept(2, 1_200, 1_201, &[]);
    assert_eq!(state(&signer, &event(2)), SessionState::Held);
    signer.accept(3, 1_400, 1_401, &[]);
    assert_eq!(used(&signer), 0);
}

#[test]
fn a_future_date_does_not_prolong_a_payments_window_while_later_payments_have_the_right_date() {
    let mut signer = paid_at(one_in(MINUTE), 100, 140);
    signer.now.utc.0 -= 10 * DAY;
    finalise_another_payment(&mut signer, 1_000);

    signer.accept(3, 1_400, 1_401, &[]);

    assert_eq!(used(&signer), event(3).payment.amount.0);
}

#[test]
fn a_start_reads_the_payments_of_its_window_and_not_those_of_the_whole_week() {
    for blocks_per_second in [10, 25, 100, 1_000] {
        let (hour, tip, old) = (60 * MINUTE, 7 * DAY * blocks_per_second, event(3));
        let mut signer = paid_at(one_in(hour), tip - 40, tip);
        for age in (1..10_000).map(|minutes| minutes * MINUTE) {
            let entry = VolumeEntry::of(&old, VolumeState::Spent { at: UnixSeconds(signer.now.utc.0 - age) });
            let mut key = [1; 32];
            key[..8].copy_from_slice(&age.to_be_bytes());
            let row = Row::paid(tip - age * blocks_per_second, &EventKey::from_bytes(key), &entry);
            signer.rows.insert((row.family, row.key), row.value.unwrap());
        }

        signer.restart_under(one_in(hour), Default::default());

        let (scanned, counted) = (signer.scanned_payments(), used(&signer) / old.payment.amount.0);
        assert!(counted >= 60 && (60..500).contains(&scanned), "{blocks_per_second}: {counted} of {scanned}");
    }
}

fn finalise_another_payment(signer: &mut Signer, daa_score: u64) {
    let view = view_of(100, [coin(&signer.group, 20, 30)]);
    let payment = draft(&signer.group, &view, &[event(3).payment]).unwrap();
    signer.accept(2, daa_score, daa_score + 40, &[&payment]);
}

/// The sompi that count against a limit of one day.
fn used(signer: &Signer) -> u64 {
    signer
        .coordinator
        .policy
        .volumes
        .used(&one_in(DAY).volumes[0], &event(2), &crate::Beside::NOTHING, signer.now.utc)
        .0
}

#[test]
fn payments_in_a_database_of_an_older_version_still_count() {
    let mut signer = paid_at(policy(), 100, 140);
    let is_paid = |place: &&(Family, Vec<u8>)| place.0 == Family::Paid;
    let paid = signer.rows.keys().find(is_paid).cloned().unwrap();
    let entry = signer.rows.remove(&paid).unwrap();
    signer.rows.insert((Family::Volume, key(&event(1)).as_bytes().to_vec()), entry.clone());
    signer.restart();
    signer.take(Input::Policy(one_in(MINUTE)));
    assert_eq!(state(&signer, &event(2)), SessionState::Held);
    assert_eq!(signer.rows.get(&paid), Some(&entry));
    assert!(!signer.rows.keys().any(|(family, _)| *family == Family::Volume));
}

#[test]
fn a_member_that_approves_a_paid_event_once_more_takes_no_payment_out_of_the_volumes() {
    let mut signer = paid_at(one_in(3_600), 100, 101);
    signer.wallet([20, 30].map(|kas| coin(&signer.group, kas as u8, kas)).to_vec());
    signer.accept(2, 102, 1_000, &[]);
    signer.accept(3, 1_001, 1_002, &[]);
    assert!(signer.coordinator.chain.link(&key(&event(1))).is_none(), "the payment is long final");
    // The payment spent this coin, so the member's proposal is dead when it comes.
    let spent = coin(&signer.group, 10, 30);
    let view = view_of(100, [spent]);
    let both = draft(&signer.group, &view, &[event(1).payment, event(2).payment]).unwrap();
    signer.hear(0, &approve(&signer, 0, 1, &both));
    let step =
        signer.hear(0, &Message::Body(crate::messages::Body { proposal: borsh::to_vec(&both).unwrap() }));
    let is_dead = |effect: &Effect| matches!(effect, Effect::Note(Note::Dead { .. }));
    assert!(step.effects.iter().any(is_dead), "{step:?}");
    assert_eq!(state(&signer, &event(2)), SessionState::Held);
}
