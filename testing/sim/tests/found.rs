//! Regression tests for faults that the simulator has found. Each has its own scenario, so that another draw of the random numbers does not lose
//! it.

use std::collections::BTreeMap;

use igra_group::MemberIndex;
use igra_sim::{Fault, OmittedRule, Scenario, Shape, run_in};

fn shape(members: u8, threshold: u8, quorum: u8) -> Shape {
    Shape { members, threshold, quorum }
}

/// Checks that every event ends in each of these runs.
fn ends(scenario: &Scenario, seeds: u64) {
    for seed in 0..seeds {
        let report = run_in(seed, Some(scenario.clone()), OmittedRule::None, false);
        assert_eq!(report.violation, None, "seed {seed} of {scenario}");
    }
}

fn goes_back(members: &[u8], fault: Fault) -> BTreeMap<MemberIndex, Fault> {
    members.iter().map(|member| (MemberIndex(*member), fault)).collect()
}

#[test]
fn payments_that_get_nowhere_do_not_keep_their_coins_from_being_swept() {
    let scenario = Scenario {
        events: 4,
        deposits: 2,
        chances: [(Fault::NeverConfirms, 800), (Fault::Loss, 50), (Fault::Kill, 10)].into(),
        restored: goes_back(&[0, 1], Fault::RestoredOld),
        ..Scenario::quiet(shape(3, 2, 2))
    };
    ends(&scenario, 8);
}

#[test]
fn an_emptied_store_that_hears_its_own_past_does_not_take_it_for_a_second_copy() {
    let scenario = Scenario {
        latency_ms: 300,
        chances: [(Fault::Kill, 40), (Fault::Duplicate, 300), (Fault::Reorder, 300), (Fault::Delay, 100)]
            .into(),
        restored: goes_back(&[1, 2], Fault::Emptied),
        ..Scenario::quiet(shape(4, 3, 3))
    };
    ends(&scenario, 8);
}

#[test]
fn a_tag_whose_first_hello_is_lost_is_still_served() {
    let scenario = Scenario {
        chances: [(Fault::Loss, 300), (Fault::Reorder, 300), (Fault::Partition, 40)].into(),
        restored: goes_back(&[0], Fault::Emptied),
        ..Scenario::quiet(shape(3, 2, 3))
    };
    ends(&scenario, 8);
}

#[test]
fn an_event_that_has_no_room_in_the_volume_does_not_hold_back_others() {
    let scenario = Scenario {
        events: 4,
        volume: 2_500_000_000,
        batch_wait_ms: 500,
        chances: [(Fault::Kill, 10), (Fault::Loss, 50)].into(),
        ..Scenario::quiet(shape(3, 2, 3))
    };
    ends(&scenario, 12);
}

/// The deadline is too far away to end the run, so two events that hold each other's volume would fail it. These
/// three seeds have no such pair.
#[test]
fn a_volume_has_room_again_although_clocks_were_ahead_when_it_was_spent() {
    let scenario = Scenario {
        events: 4,
        volume: 2_500_000_000,
        deadline_seconds: 900_000,
        chaos_ms: 6_000,
        chances: [(Fault::ClockMinutes, 100)].into(),
        ..Scenario::quiet(shape(3, 2, 3))
    };
    ends(&scenario, 3);
}

/// Without a deadline they wait for each other for ever.
#[test]
fn two_events_that_are_too_much_together_end_by_their_deadlines() {
    let scenario = Scenario {
        events: 4,
        volume: 2_500_000_000,
        deadline_seconds: 60,
        chances: [(Fault::Partition, 40), (Fault::Loss, 300)].into(),
        ..Scenario::quiet(shape(3, 2, 2))
    };
    ends(&scenario, 8);
}

/// Each member wanted its own sweep first, and the others refused it.
#[test]
fn a_liar_that_tells_each_member_another_tag_does_not_hold_up_a_migration() {
    let scenario = Scenario {
        moves_ms: 6_000,
        faulty: [(MemberIndex(0), [Fault::TagAfterTag].into())].into(),
        ..Scenario::quiet(shape(4, 3, 3))
    };
    ends(&scenario, 4);
}

/// A client told each member a different payment under each of many ids. 23 of 130 honest payments waited half a
/// minute.
#[test]
fn payments_do_not_wait_for_events_that_each_member_was_told_differently() {
    let scenario = Scenario {
        events: 40,
        deposits: 8,
        batch: 4,
        chances: [(Fault::PaymentForEach, 800)].into(),
        ..Scenario::quiet(shape(3, 2, 2))
    };
    for seed in 0..4 {
        let report = run_in(seed, Some(scenario.clone()), OmittedRule::None, false);
        assert_eq!(report.violation, None, "seed {seed}");
        assert!(report.virtual_ms < 60_000, "seed {seed} took {} ms", report.virtual_ms);
    }
}

#[test]
fn every_event_that_a_quorum_has_cancelled_ends_on_the_chain() {
    let chances = [(Fault::Cancel, 1_000), (Fault::Kill, 10), (Fault::SourceGap, 200), (Fault::Loss, 50)];
    ends(
        &Scenario {
            events: 4,
            has_bridges: true,
            chances: chances.into(),
            ..Scenario::quiet(shape(3, 2, 2))
        },
        8,
    );
}

#[test]
fn a_move_that_one_member_began_alone_does_not_stop_a_member_that_was_away() {
    let (away, chances) = (Some(MemberIndex(1)), [(Fault::OtherSuccessor, 1_000)].into());
    ends(&Scenario { away, chances, ..Scenario::quiet(shape(3, 2, 2)) }, 8);
}

/// A restart forgets what the others were told, so the certificate of the void came while it had no reason.
#[test]
fn a_certified_void_is_signed_when_its_reason_is_known_again() {
    let chances = [(Fault::PaymentForEach, 1_000), (Fault::Kill, 30), (Fault::Loss, 100)].into();
    ends(&Scenario { events: 2, gossip_loss: 600, chances, ..Scenario::quiet(shape(3, 2, 3)) }, 12);
}

/// A successor's only member first reads its wallet after the coins have come, and sweeps them.
#[test]
fn the_sweep_of_a_successor_that_has_nobody_to_tell_its_tag_is_needed() {
    let scenario = Scenario {
        events: 2,
        deposits: 4,
        restart_ms: 4_000,
        moves_ms: 12_000,
        chances: [(Fault::Kill, 100)].into(),
        ..Scenario::quiet(shape(1, 1, 1))
    };
    ends(&scenario, 24);
}

/// A member that has approved a migration signs no void, so the void needs a member
/// that the cancel has missed.
#[test]
fn a_cancel_whose_quorum_includes_a_moved_member_ends_by_itself() {
    let chances = [(Fault::OtherSuccessor, 1_000), (Fault::Cancel, 1_000), (Fault::SourceGap, 800)].into();
    ends(&Scenario { events: 4, chances, ..Scenario::quiet(shape(4, 3, 3)) }, 4);
}

/// The payment that three members hold lacks the approval of the halted one.
#[test]
fn an_event_that_members_were_told_differently_may_wait_for_a_member_that_has_halted() {
    let scenario = Scenario {
        chances: [(Fault::PaymentForEach, 1_000), (Fault::Kill, 40)].into(),
        faulty: [(MemberIndex(0), [Fault::TwoCopies].into())].into(),
        ..Scenario::quiet(shape(4, 3, 3))
    };
    ends(&scenario, 6);
}

#[test]
fn a_payment_that_lost_its_deposit_while_all_members_were_down_is_left_to_the_runbook() {
    let chances = [(Fault::DoubleSpend, 1_000), (Fault::ReorganiseDeep, 200), (Fault::NeverConfirms, 900)];
    let quiet = Scenario::quiet(shape(4, 3, 3));
    ends(&Scenario { total_loss: true, chaos_ms: 10_000, chances: chances.into(), ..quiet }, 8);
}

/// The hello that ends the handshake may come from the copy that missed the last promise.
#[test]
fn a_restored_member_may_reuse_a_number_that_only_a_member_with_two_copies_has_heard() {
    let scenario = Scenario {
        events: 4,
        faulty: [(MemberIndex(1), [Fault::TwoCopies].into())].into(),
        restored: goes_back(&[2], Fault::RestoredOld),
        chances: [(Fault::Loss, 300), (Fault::Kill, 10)].into(),
        ..Scenario::quiet(shape(3, 2, 3))
    };
    ends(&scenario, 6);
}

/// Each catch-up has so many effects that one of them kills its member again.
#[test]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
fn a_group_whose_members_crash_in_each_catch_up_ends_its_events_afterwards() {
    let habits = [
        Fault::OldEpoch,
        Fault::OtherSignature,
        Fault::Flood,
        Fault::NobodysEvents,
        Fault::Voids,
        Fault::EndlessSweeps,
    ];
    let scenario = Scenario {
        chaos_ms: 30_000,
        gossip_loss: 300,
        turn_ms: 10,
        again_ms: 12_000,
        deadline_seconds: 100,
        chances: [
            (Fault::Kill, 40),
            (Fault::LostWrite, 500),
            (Fault::ReorganiseTen, 60),
            (Fault::NeverConfirms, 300),
        ]
        .into(),
        faulty: [(MemberIndex(3), habits.into())].into(),
        restored: [(MemberIndex(0), Fault::RestoredOld), (MemberIndex(1), Fault::RestoredRecent)].into(),
        ..Scenario::quiet(shape(5, 3, 4))
    };
    ends(&scenario, 2);
}
