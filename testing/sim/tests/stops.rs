//! Leaves out each rule that makes a stop, a limit or a wait hold, and checks that random seeds show it.

use igra_sim::{OmittedRule, Scenario, Shape, Upheavals, run, run_in};

const MAX_SEEDS: usize = 300;

/// Checks that some seed with the upheaval shows this violation without the rule, and none with it.
fn is_noticed(omitted_rule: OmittedRule, has: fn(Upheavals) -> bool, violation: &str) {
    let mut seeds = (0..).filter(|seed| has(Scenario::of(*seed).upheavals)).take(MAX_SEEDS);
    let shows =
        |seed: &u64| run(*seed, omitted_rule, false).violation.is_some_and(|it| it.contains(violation));

    let seed = seeds.find(shows).expect("no seed shows the omitted rule");

    assert_eq!(run(seed, OmittedRule::None, false).violation, None, "seed {seed} with all rules");
}

#[test]
fn invariant_21_a_signature_that_leaves_after_a_cancel_is_noticed() {
    is_noticed(OmittedRule::WithheldOff, |it| it.commands, "sends a promise although it has a cancel");
}

#[test]
fn invariant_21_a_signature_that_leaves_after_a_halt_is_noticed() {
    is_noticed(OmittedRule::WithheldOff, |it| it.commands, "sends a promise although it has a halt");
}

#[test]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
fn invariant_22_a_cancel_that_a_lost_disk_undoes_is_noticed() {
    is_noticed(OmittedRule::StopsSharedOff, |it| it.commands && it.disks_in_turn, "after a binding cancel");
}

#[test]
fn invariant_22_a_stop_that_a_new_key_lifts_is_noticed() {
    is_noticed(OmittedRule::GuardianNameOff, |it| it.new_guardian_keys, "although it has a");
}

#[test]
fn invariant_22_a_stop_that_ends_with_its_guardian_is_noticed() {
    is_noticed(OmittedRule::GuardianNameOff, |it| it.removes_guardian, "although it has a");
}

#[test]
fn invariant_22_a_stop_that_the_revert_of_all_volumes_undoes_is_noticed() {
    // The members that signed a mark find their own signature. Only here are the others a quorum.
    let quiet = Scenario::quiet(Shape { members: 5, threshold: 2, quorum: 3 });
    let upheavals = Upheavals { commands: true, reverts_all: true, ..Upheavals::default() };
    let scenario = Scenario { events: 4, upheavals, ..quiet };
    let violation = |seed, omitted_rule| run_in(seed, Some(scenario.clone()), omitted_rule, false).violation;

    let shows =
        |seed: &u64| violation(*seed, OmittedRule::MarksOff).is_some_and(|it| it.contains("after a binding"));
    let seed = (0..40).find(shows).expect("no seed shows the omitted rule");

    assert_eq!(violation(seed, OmittedRule::None), None, "seed {seed} with all rules");
}

#[test]
#[ignore = "takes minutes; cargo xtask test --only long-tests"]
fn invariant_23_a_limit_that_new_disks_reset_is_noticed() {
    is_noticed(OmittedRule::HistoryAmountsOff, |it| it.disks_in_turn, "beyond the limit");
}

#[test]
fn invariant_23_a_wait_that_a_clock_step_ends_is_noticed() {
    is_noticed(OmittedRule::ChainTimeOff, |it| it.clocks_step, "before its wait has passed");
}

#[test]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
fn invariant_23_a_limit_that_a_clock_step_renews_is_noticed() {
    is_noticed(OmittedRule::ChainTimeOff, |it| it.clocks_step, "beyond the limit");
}
