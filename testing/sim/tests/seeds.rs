//! Runs a few seeds in the ordinary tests, and shows that the simulator notices missing rules.

use igra_sim::{Fault, OmittedRule, Report, Scenario, Upheavals, run, run_in, shrink};

#[test]
fn forty_seeds_show_no_violation_and_something_is_paid() {
    let reports: Vec<Report> = (0..40).map(|seed| run(seed, OmittedRule::None, false)).collect();
    for report in &reports {
        assert_eq!(report.violation, None, "seed {}", report.seed);
    }
    assert!(reports.iter().map(|report| report.paid).sum::<usize>() > 40);
    assert!(reports.iter().map(|report| report.liars).sum::<usize>() > 3);
}

#[test]
fn messages_of_bridges_are_paid_under_faults() {
    let seeds = (0..).filter(|seed| Scenario::of(*seed).has_bridges).take(12);
    let reports: Vec<Report> = seeds.map(|seed| run(seed, OmittedRule::None, false)).collect();
    assert_eq!(reports.iter().find_map(|report| Some((report.seed, report.violation.as_ref()?))), None);
    assert!(reports.iter().map(|report| report.paid).sum::<usize>() > 12);
}

#[test]
fn payments_to_a_reserve_end_under_faults() {
    let seeds = (0..).filter(|seed| Scenario::of(*seed).has_reserve).take(8);
    let reports: Vec<Report> = seeds.map(|seed| run(seed, OmittedRule::None, false)).collect();
    assert_eq!(reports.iter().find_map(|report| Some((report.seed, report.violation.as_ref()?))), None);
    assert!(reports.iter().map(|report| report.paid).sum::<usize>() > 8);
}

#[test]
fn a_seed_tells_the_same_story_each_time() {
    let story = || run(7, OmittedRule::None, true).trace;
    assert_eq!(story(), story());
}

#[test]
fn a_fingerprint_changes_with_the_behaviour_and_with_nothing_else() {
    let fingerprint = |omitted_rule, trace| run(7, omitted_rule, trace).fingerprint.to_string();
    assert_eq!(fingerprint(OmittedRule::None, false), fingerprint(OmittedRule::None, true));
    assert_ne!(fingerprint(OmittedRule::None, false), fingerprint(OmittedRule::ReserveOff, false));
}

#[test]
fn a_dead_approval_that_a_restored_member_repeats_breaks_no_promise() {
    let report = run(330, OmittedRule::None, true);
    assert!(report.trace.iter().any(|line| line.contains("all disks are replaced")), "nothing was restored");
    assert_eq!(report.violation, None);
}

#[test]
fn a_false_approval_does_not_make_a_restarted_member_forget_a_signed_transaction() {
    assert_eq!(run(516_075_781_495, OmittedRule::None, false).violation, None);
}

#[test]
fn a_member_that_missed_the_halt_may_forget_an_approval_in_the_revert_of_all_volumes() {
    assert_eq!(run(261_341_573_658, OmittedRule::None, false).violation, None);
}

#[test]
fn a_member_that_missed_the_other_payments_of_an_id_gets_them_when_it_refuses_the_void() {
    assert_eq!(run(630_847_394_030, OmittedRule::None, false).violation, None);
}

#[test]
fn a_restored_member_shows_its_payment_of_a_contradicted_id_again() {
    for seed in [693_694_651_189, 693_694_652_209] {
        assert_eq!(run(seed, OmittedRule::None, false).violation, None, "{seed}");
    }
}

#[test]
fn no_approval_of_a_batch_is_passed_on_after_the_void_of_a_cancelled_request_in_it() {
    assert_eq!(run(42_159_696_400, OmittedRule::None, false).violation, None);
}

#[test]
fn a_cancel_ends_an_expired_request_that_only_one_member_has_and_a_liar_has_approved() {
    assert_eq!(run(665_239_605_825, OmittedRule::None, false).violation, None);
}

#[test]
fn a_restored_member_is_asked_again_which_payment_it_has_under_a_contradicted_id() {
    assert_eq!(run(665_239_608_824, OmittedRule::None, false).violation, None);
}

#[test]
fn a_liar_that_uses_up_the_internal_fees_only_prolongs_a_quarantine() {
    assert_eq!(run(665_239_607_230, OmittedRule::None, false).violation, None);
}

/// The case is rare. Even with these faults, only about one seed in 100 reaches it.
#[test]
fn a_member_that_cannot_trace_a_vanished_deposit_goes_on_by_its_administrators_word() {
    let upheavals = Upheavals::default();
    let mut scenario = Scenario { events: 3, volume: 0, survivors: 3, upheavals, ..Scenario::of(4750) };
    scenario.chances.extend([
        (Fault::DoubleSpend, 1_000),
        (Fault::ReorganiseDeep, 200),
        (Fault::OtherDigest, 60),
    ]);
    let is_given_up =
        |line: &String| line.contains("CoinsLost") && line.contains("dead by transaction 000000");

    let mut runs = (518..1_518).map(|seed| run_in(seed, Some(scenario.clone()), OmittedRule::None, true));
    let report =
        runs.find(|report| report.trace.iter().any(is_given_up)).expect("no seed reaches the command");

    println!("the search can begin at seed {}", report.seed);
    assert_eq!(report.violation, None);
}

fn first_noticed(omitted_rule: OmittedRule) -> Report {
    let mut runs = (0..2_000).map(|seed| run(seed, omitted_rule, false));
    runs.find(|report| report.violation.is_some()).expect("no seed of 2 000 shows the broken rule")
}

#[test]
fn without_the_anchor_rule_a_member_approves_two_transactions_that_could_both_be_final() {
    let violation = first_noticed(OmittedRule::AnchorOff).violation.unwrap_or_default();
    assert!(violation.contains("although it promised"), "{violation}");
}

#[test]
fn an_approval_that_leaves_before_it_is_written_is_noticed() {
    let violation = first_noticed(OmittedRule::SendBeforeWrite).violation.unwrap_or_default();
    assert!(violation.contains("not on its disk"), "{violation}");
}

#[test]
fn taking_accepted_for_final_is_noticed() {
    let violation = first_noticed(OmittedRule::AcceptedIsFinal).violation.unwrap_or_default();
    assert!(violation.contains("final"), "{violation}");
}

#[test]
fn a_certificate_of_too_few_is_noticed() {
    let violation = first_noticed(OmittedRule::QuorumShort).violation.unwrap_or_default();
    assert!(violation.contains("too few approved"), "{violation}");
}

#[test]
fn approvals_beyond_the_volume_are_noticed() {
    let violation = first_noticed(OmittedRule::ReserveOff).violation.unwrap_or_default();
    assert!(violation.contains("beyond its volume"), "{violation}");
}

#[test]
fn a_void_without_a_reason_is_noticed() {
    let violation = first_noticed(OmittedRule::VoidReasonOff).violation.unwrap_or_default();
    assert!(violation.contains("voided, and nothing speaks against it"), "{violation}");
}

#[test]
fn a_failing_run_is_made_smaller_and_fails_in_the_same_way() {
    let seed = first_noticed(OmittedRule::AcceptedIsFinal).seed;
    let shrunk = shrink(seed, OmittedRule::AcceptedIsFinal, 60).expect("the seed fails");
    assert!(shrunk.report.violation.is_some_and(|violation| violation.contains("final")));
    assert!(shrunk.scenario.faults().len() < Scenario::of(seed).faults().len());
    assert!(shrunk.report.trace.iter().any(|line| line.contains("final")), "its story is told");
}
