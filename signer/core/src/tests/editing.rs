//! Tests that an edit of the policy neither revives a request nor ends it for good.

use super::*;
use crate::{Evidence, SourceName, SourceRules, StoreWarnings, VoidReason};

fn with_source(name: &str, deadline_seconds: u64) -> Policy {
    let rules = SourceRules { deadline_seconds, most_waiting: 100 };
    Policy { sources: [(SourceName(name.to_owned()), rules)].into(), ..policy() }
}

fn longer() -> Policy {
    with_source("test", 1_000_000)
}

/// Whether the signer would pay the event if a client sent it now.
fn is_payable(signer: &mut Signer, event: &VerifiedEvent) -> bool {
    signer.take_and_sign(Input::Event(event.clone()));
    state(signer, event) == SessionState::Verified
}

#[test]
fn a_longer_deadline_does_not_revive_a_request_whether_it_is_open_or_closed() {
    for (seconds, ms) in [(1_001, 0), (1_100, 61_000), (700_000, 61_000)] {
        let (mut signer, event) = approver(Q2);
        signer.now.utc.0 += seconds;
        signer.after(ms);
        assert_eq!(state(&signer, &event), SessionState::Expired);

        signer.take_and_sign(Input::Policy(longer()));

        assert!(!is_payable(&mut signer, &event), "after {seconds} s");
        assert_eq!(state(&signer, &event), SessionState::Expired);
    }
}

#[test]
fn a_longer_deadline_at_a_start_does_not_revive_a_request_that_a_shorter_one_ended() {
    let (mut signer, event) = approver(Q2);
    signer.take_and_sign(Input::Policy(with_source("test", 10)));
    signer.now.utc.0 += 11;

    signer.restart_under(longer(), StoreWarnings::default());

    assert!(!is_payable(&mut signer, &event));
}

#[test]
fn a_longer_deadline_revives_a_bridges_message_because_it_has_no_second_id() {
    let mut signer = Signer::new(1, Q2);
    let evidence = Evidence { bytes: Evidence::OF_BRIDGE.to_vec(), ..event(1).evidence };
    let message = VerifiedEvent { evidence, ..event(1) };
    signer.take(Input::Event(message.clone()));
    signer.now.utc.0 += 1_100;
    signer.after(61_000);

    signer.take_and_sign(Input::Policy(longer()));

    assert!(is_payable(&mut signer, &message));
}

#[test]
fn a_renamed_source_voids_nothing_before_the_deadline_so_the_edit_can_be_undone() {
    let (mut signer, event, _) = approved(Q3);
    let reason = |signer: &Signer| signer.coordinator.facts().void_reason(&key(&event));

    signer.take(Input::Policy(with_source("renamed", 1_000)));
    assert_eq!(reason(&signer), None);
    signer.take(no_longer_proven(&event));
    assert_eq!(reason(&signer), None);
    signer.take(Input::Policy(policy()));
    assert_eq!(reason(&signer), None, "the verifier has not answered yet");
    signer.take(Input::Verified { from: signer.me, event: event.clone() });
    assert_eq!(signer.coordinator.facts().verdict_on(&key(&event)), Some(crate::Verdict::Allow));

    signer.take(Input::Policy(with_source("renamed", 1_000)));
    signer.now.utc.0 += 1_001;
    signer.after(1);
    assert_eq!(reason(&signer), Some(VoidReason::DeadlinePassed));
}
