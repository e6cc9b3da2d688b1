//! Tests that a step of the wall clock ends no wait, renews no spending limit, and lets no request expire.

use igra_group::{Above, Kas, Period};

use super::*;
use crate::{DenialCode, StoreWarnings, UnixSeconds, Volume, VolumeScope, VolumeWindow};

const HOUR: u64 = 3_600;

#[test]
fn invariant_23_a_wait_ends_by_the_time_of_the_chain_however_the_clock_steps() {
    // After a year, the deadline has passed by the clock.
    for (hours, afterwards) in [(13, None), (25, None), (24 * 365, Some(DenialCode::ClocksDisagree))] {
        let mut signer = with_wait();
        show_time(&mut signer, 0);
        signer.take(Input::Event(event(1)));

        signer.now.utc.0 += hours * HOUR;
        signer.after(100_000);
        assert_eq!(code(&signer), Some(DenialCode::Wait), "{hours}");

        signer.after(12 * HOUR * 1_000);
        assert_eq!(code(&signer), afterwards, "{hours}");
    }
}

#[test]
fn a_request_that_came_before_the_first_block_gets_the_date_of_the_chain() {
    for behind in [13 * 3_600, -13 * 3_600] {
        let mut signer = with_wait();
        let true_time = UnixSeconds(signer.now.utc.0.strict_add_signed(behind));
        signer.take(Input::Event(event(1)));

        show_time(&mut signer, behind);
        signer.now.utc = true_time;
        signer.after(0);
        signer.restart_under(signer.coordinator.policy.rules.clone(), StoreWarnings::default());

        assert_eq!(signer.coordinator.session(&key(&event(1))).unwrap().first_seen, Some(true_time));
        assert_eq!(code(&signer), Some(DenialCode::Wait));
    }
}

#[test]
fn a_restart_before_the_first_block_does_not_make_a_slow_clock_end_a_wait() {
    let mut signer = with_wait();
    signer.take(Input::Event(event(1)));
    signer.now.utc.0 += 13 * HOUR;
    signer.restart_under(signer.coordinator.policy.rules.clone(), StoreWarnings::default());

    show_time(&mut signer, 0);
    assert_eq!(code(&signer), Some(DenialCode::Wait));

    signer.now.utc.0 += 12 * HOUR;
    signer.restart_under(signer.coordinator.policy.rules.clone(), StoreWarnings::default());
    show_time(&mut signer, 0);
    assert_eq!(code(&signer), None, "the wait begins again only once");
}

#[test]
fn a_stored_date_in_the_future_is_corrected_after_a_restart() {
    let mut signer = with_wait();
    let true_time = signer.now.utc;
    signer.now.utc.0 += 24 * 365 * HOUR;
    signer.take(Input::Event(event(1)));
    signer.now.utc = true_time;
    signer.restart_alone(StoreWarnings::default());

    show_time(&mut signer, 0);

    assert_eq!(signer.coordinator.session(&key(&event(1))).unwrap().first_seen, Some(true_time));
}

#[test]
fn invariant_23_a_clock_step_renews_no_daily_limit() {
    let limit =
        Volume { window: VolumeWindow::UtcDay, limit: event(2).payment.amount, scope: VolumeScope::Group };
    let mut signer = Signer::with_policy(1, Q2, Policy { volumes: vec![limit], ..long_lived() });
    show_time(&mut signer, 0);
    let payment = proposal_from(&signer, &event(2), 10);
    signer.accept(1, 101, 102, &[&payment]);

    signer.now.utc.0 += 25 * HOUR;
    signer.take(Input::Event(event(1)));

    assert_eq!(code(&signer), Some(DenialCode::VolumeExceeded));
}

#[test]
fn a_cancel_that_a_clock_dated_in_the_future_gets_its_void_in_time() {
    let (mut signer, invoice) = approver(Q2);
    signer.now.utc.0 += 600;
    signer.take(Input::Cancel { event: key(&invoice), by: "anna".to_owned() });
    signer.now.utc.0 -= 600;

    signer.after(61_000);

    assert!(signer.coordinator.facts().has_lapsed(&key(&invoice)));
}

fn long_lived() -> Policy {
    let mut policy = policy();
    policy.sources.values_mut().for_each(|source| source.deadline_seconds = 48 * HOUR);
    policy
}

fn with_wait() -> Signer {
    let (mut policy, wait) = (long_lived(), Period::from_seconds(12 * HOUR));
    policy.restrictions.above.push(Above {
        amount: Kas(Sompi(1)),
        approvals: 0,
        approvers: Vec::new(),
        wait,
    });
    Signer::with_policy(1, Q2, policy)
}

/// The node shows a block that is so many seconds ahead of the signer's clock.
fn show_time(signer: &mut Signer, ahead: i64) {
    let made = UnixSeconds(signer.now.utc.0.strict_add_signed(ahead));
    signer.take(Input::BlockTime { made, tolerance_seconds: 300 });
}

fn code(signer: &Signer) -> Option<DenialCode> {
    signer.coordinator.facts().verdict_on(&key(&event(1))).unwrap().code()
}
