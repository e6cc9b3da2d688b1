//! Tests of requests for which members received different payments.

use super::*;
use crate::messages::Announce;
use igra_tx::ProposalKind;

/// The first request with this many sompi more, as a client may have sent it to another member.
fn told_elsewhere(more: u8) -> VerifiedEvent {
    let mut other = event_of(1, event(1).payment.amount.0 + u64::from(more));
    other.evidence.bytes.push(more);
    other
}

fn announced(event: &VerifiedEvent) -> Message {
    Message::Announce(Announce { event: key(event), evidence: event.evidence.clone() })
}

/// A member shows its evidence, and this signer's verifier accepts it.
fn hears_of(signer: &mut Signer, from: u8, other: &VerifiedEvent) -> crate::Step {
    let step = signer.hear(from, &announced(other));
    if step.effects.iter().any(|effect| matches!(effect, Effect::Verify { .. })) {
        return signer.take_and_sign(Input::Verified { from: MemberIndex(from), event: other.clone() });
    }
    step
}

#[test]
fn an_event_with_a_different_payment_at_each_member_is_voided() {
    let mut signer = Signer::new(0, Q2);
    let mine = signer.take_and_sign(Input::Event(event(1))).proposals().remove(0);
    hears_of(&mut signer, 1, &told_elsewhere(1));
    assert!(
        !signer.coordinator.facts().is_split(&key(&event(1))),
        "the third member may hold either payment"
    );

    let step = hears_of(&mut signer, 2, &told_elsewhere(2));

    assert!(signer.coordinator.facts().is_split(&key(&event(1))));
    // The signer is the proposer once in a round of views.
    let voids: Vec<Proposal> = (0..4).flat_map(|_| signer.after(10_000).proposals()).collect();
    assert_eq!(voids.first().map(|void| void.kind), Some(ProposalKind::Void), "{step:?}");
    assert!(voids[0].shares_input_with(&mine));
}

#[test]
fn a_payment_that_was_forgotten_counts_again_when_a_member_shows_it() {
    let mut signer = Signer::new(0, Q2);
    signer.take(Input::Event(event(1)));
    hears_of(&mut signer, 1, &told_elsewhere(1));
    hears_of(&mut signer, 1, &told_elsewhere(2));

    hears_of(&mut signer, 2, &told_elsewhere(1));

    assert!(signer.coordinator.facts().is_split(&key(&event(1))));
}

#[test]
fn an_event_that_nobody_can_pay_does_not_end_the_view() {
    let mut signer = Signer::new(1, Q2);
    signer.take(Input::Event(event(1)));
    hears_of(&mut signer, 0, &told_elsewhere(1));
    hears_of(&mut signer, 2, &told_elsewhere(2));
    signer.after(100_000);
    assert_eq!(signer.coordinator.view().view, 0);
    let blocked = signer.coordinator.session(&key(&event(1))).unwrap().blocked.unwrap();
    assert!(blocked.contains("different payments"), "{blocked}");
}

#[test]
fn a_payment_that_a_quorum_holds_is_paid_whatever_the_others_received() {
    let mut signer = Signer::new(0, Q2);
    signer.take_and_sign(Input::Event(event(1)));
    hears_of(&mut signer, 1, &told_elsewhere(1));
    let step = signer.hear(2, &announced(&event(1)));
    assert_eq!(step.ignored(), Some(Ignored::KnownEvent));
    assert!(!signer.coordinator.facts().is_split(&key(&event(1))));
    assert_eq!(signer.coordinator.facts().void_reason(&key(&event(1))), None);
}

#[test]
fn a_member_that_shows_another_payment_is_shown_this_signers_payment_once_in_a_while() {
    let mut signer = Signer::new(1, Q2);
    signer.take(Input::Event(event(1)));
    let asked =
        |step: crate::Step| step.sent_kinds().iter().filter(|kind| **kind == MessageKind::Announce).count();
    assert_eq!(asked(hears_of(&mut signer, 0, &told_elsewhere(1))), 1);
    assert_eq!(asked(hears_of(&mut signer, 0, &told_elsewhere(1))), 0);
    // The other member may have restarted since, so it is shown the payment again.
    signer.after(crate::tests::kit::TIMING.catch_up.0);
    assert_eq!(asked(hears_of(&mut signer, 0, &told_elsewhere(1))), 1);
}

#[test]
fn a_member_that_refuses_another_payment_shows_its_own_because_the_first_announcements_may_be_lost() {
    let mut signer = Signer::new(1, Q2);
    signer.take(Input::Event(event(1)));

    let step = signer.hear(0, &propose(0, &proposal_from(&signer, &told_elsewhere(1), 10)));

    assert_eq!(step.refusals(), [RefusalCode::Check]);
    assert!(step.sent().contains(&(To::All, announced(&event(1)))), "{step:?}");
}
