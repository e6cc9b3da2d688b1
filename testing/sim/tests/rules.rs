//! Leaves out each safety rule once, and checks that the simulator notices it. The scenarios are quiet except for what
//! makes the rule matter. With all rules, none of their runs shows a violation.

use std::collections::BTreeSet;

use igra_group::MemberIndex;
use igra_sim::{Fault, OmittedRule, Oversight, Scenario, Shape, run_in};

const MAX_SEEDS: u64 = 400;

fn shape(members: u8, threshold: u8, quorum: u8) -> Shape {
    Shape { members, threshold, quorum }
}

/// The violation of the first run that shows the missing rule. With all rules, the same seeds have none.
fn noticed(scenario: &Scenario, omitted_rule: OmittedRule) -> String {
    let violation =
        |seed: u64, omitted_rule| run_in(seed, Some(scenario.clone()), omitted_rule, false).violation;
    let mut found = (0..MAX_SEEDS).filter_map(|seed| Some((seed, violation(seed, omitted_rule)?)));
    let (seed, noticed) = found.next().expect("no run shows the broken rule");
    for seed in seed.saturating_sub(2)..=seed {
        assert_eq!(violation(seed, OmittedRule::None), None, "seed {seed} with all rules");
    }
    noticed
}

fn holds(violation: String, part: &str) {
    assert!(violation.contains(part), "{violation}");
}

/// Members whose disks go back in time while transactions take long to be accepted.
fn restored(members: &[u8]) -> Scenario {
    Scenario {
        events: 4,
        chaos_ms: 40_000,
        chances: [(Fault::NeverConfirms, 800)].into(),
        restored: members.iter().map(|member| (MemberIndex(*member), Fault::RestoredOld)).collect(),
        ..Scenario::quiet(shape(3, 2, 2))
    }
}

fn lying(scenario: Scenario, habits: &[Fault]) -> Scenario {
    let habits: BTreeSet<Fault> = habits.iter().copied().collect();
    Scenario { faulty: [(MemberIndex(0), habits)].into(), ..scenario }
}

#[test]
fn without_quarantine_a_restored_member_breaks_the_promises_that_it_lost() {
    holds(noticed(&restored(&[0]), OmittedRule::QuarantineOff), "although it promised");
}

#[test]
fn a_signer_in_quarantine_that_pays_breaks_the_promises_that_it_lost() {
    let chances = [(Fault::NeverConfirms, 1_000), (Fault::Loss, 300)].into();
    holds(
        noticed(&Scenario { chances, ..restored(&[0, 1]) }, OmittedRule::SweepsOnlyOff),
        "although it promised",
    );
}

#[test]
fn a_second_loss_swept_under_the_first_tag_leaves_promises_open() {
    let scenario = Scenario { again_ms: 20_000, chaos_ms: 60_000, ..restored(&[0]) };
    holds(noticed(&scenario, OmittedRule::FreshTagOff), "may become final");
}

#[test]
fn leaving_quarantine_by_accepted_transactions_leaves_promises_open() {
    holds(noticed(&restored(&[0]), OmittedRule::SweepAtFinalOff), "may become final");
}

#[test]
fn a_signer_that_leaves_quarantine_without_the_tombstones_it_lost_is_noticed() {
    let scenario = Scenario { away: Some(MemberIndex(0)), chaos_ms: 60_000, ..restored(&[0]) };
    let scenario = Scenario { chances: Default::default(), ..scenario };
    holds(noticed(&scenario, OmittedRule::TombstonesOff), "knows no end of");
}

fn total_loss() -> Scenario {
    Scenario { total_loss: true, events: 4, ..Scenario::quiet(shape(3, 2, 2)) }
}

#[test]
fn a_group_that_was_restored_whole_pays_again_if_it_ignores_the_gap() {
    holds(noticed(&total_loss(), OmittedRule::GapDoubtedOff), "could both be final");
}

#[test]
fn a_group_that_was_released_without_its_history_pays_again_if_it_holds_nothing() {
    holds(noticed(&total_loss(), OmittedRule::UnknownHeldOff), "could both be final");
}

#[test]
fn promises_before_the_first_hello_repeat_numbers_that_others_know() {
    let scenario = Scenario {
        events: 4,
        deposits: 8,
        batch: 1,
        chaos_ms: 5_000,
        latency_ms: 300,
        gossip_loss: 600,
        faulty: [(MemberIndex(1), [Fault::RestoredRecent].into())].into(),
        chances: [(Fault::NeverConfirms, 800)].into(),
        ..Scenario::quiet(shape(3, 2, 3))
    };
    holds(noticed(&scenario, OmittedRule::GreetedOff), "again");
}

#[test]
fn a_liar_makes_the_group_sweep_for_ever_if_a_sweep_may_move_any_coin() {
    let scenario = lying(Scenario::quiet(shape(4, 3, 3)), &[Fault::EndlessSweeps, Fault::TagAfterTag]);
    holds(noticed(&scenario, OmittedRule::SweepTagsOff), "under no tag that they lack");
}

#[test]
fn one_liar_ends_an_event_at_a_member_that_was_away_if_its_word_is_enough() {
    let away = Scenario {
        away: Some(MemberIndex(2)),
        events: 4,
        chances: [(Fault::NeverConfirms, 900)].into(),
        ..Scenario::quiet(shape(4, 3, 3))
    };
    holds(noticed(&lying(away, &[Fault::Claims]), OmittedRule::StatementsOff), "and it is not");
}

#[test]
fn a_group_that_moves_and_goes_on_paying_is_noticed() {
    let scenario = Scenario { moves_ms: 6_000, events: 4, ..Scenario::quiet(shape(3, 2, 2)) };
    holds(noticed(&scenario, OmittedRule::MovedPays), "although the group moves");
}

#[test]
fn a_stranger_gets_every_coin_if_a_policy_alone_names_the_successor() {
    let scenario =
        Scenario { chances: [(Fault::OtherSuccessor, 1_000)].into(), ..Scenario::quiet(shape(3, 2, 2)) };
    holds(noticed(&scenario, OmittedRule::AnySuccessor), "pays somebody else");
}

#[test]
fn a_new_group_that_does_not_wait_pays_what_the_old_one_has_signed() {
    let scenario = Scenario {
        moves_ms: 4_000,
        events: 4,
        chances: [(Fault::NeverConfirms, 900)].into(),
        ..Scenario::quiet(shape(3, 2, 2))
    };
    holds(noticed(&scenario, OmittedRule::AwaitsPredecessorOff), "PaidTwice");
}

#[test]
fn an_event_whose_payment_lost_its_parent_never_ends_if_parents_do_not_count() {
    let scenario = Scenario {
        events: 4,
        deposits: 2,
        chances: [(Fault::DoubleSpend, 1_000), (Fault::ReorganiseTen, 100), (Fault::NeverConfirms, 700)]
            .into(),
        ..Scenario::quiet(shape(3, 2, 2))
    };
    holds(noticed(&scenario, OmittedRule::ParentsOff), "sees no end");
}

fn overseen(oversight: Oversight) -> Scenario {
    Scenario { oversight, events: 4, ..Scenario::quiet(shape(3, 2, 2)) }
}

#[test]
fn thieves_with_the_owners_keys_are_paid_if_their_policy_counts_at_once() {
    let scenario = overseen(Oversight { owners: true, thieves: true, ..Oversight::default() });
    holds(noticed(&scenario, OmittedRule::BaselineOff), "is paid against the policy");
}

#[test]
fn a_large_payment_that_waits_for_nobody_is_noticed() {
    let scenario = overseen(Oversight { above: true, wait: true, ..Oversight::default() });
    holds(noticed(&scenario, OmittedRule::AboveOff), "without the people that it needs");
}

#[test]
fn a_payment_against_a_guardians_stop_is_noticed() {
    let scenario = overseen(Oversight { stops: true, ..Oversight::default() });
    holds(noticed(&scenario, OmittedRule::StopsOff), "although it has a");
}

#[test]
fn a_surplus_that_the_group_cannot_spare_is_noticed() {
    let scenario = Scenario { has_reserve: true, deposits: 2, ..Scenario::quiet(shape(3, 2, 2)) };
    holds(noticed(&scenario, OmittedRule::SurplusOff), "approves a surplus");
}
