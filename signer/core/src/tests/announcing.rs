//! Tests that events share a message under load.

use super::*;
use crate::{
    Step,
    messages::{Announce, MAX_ANNOUNCES, MAX_BODY_BYTES, weight},
};

/// A signer at which many events wait.
fn busy(me: u8) -> Signer {
    let mut signer = Signer::new(me, Q2);
    for peer in (0..3).filter(|peer| *peer != me) {
        signer.take(Input::PeerUp(MemberIndex(peer)));
    }
    (100..108).for_each(|id| assert_eq!(told(&signer.take(Input::Event(event(id)))), [[key(&event(id))]]));
    signer
}

/// The requests of each announcement in the step.
fn told(step: &Step) -> Vec<Vec<EventKey>> {
    let events = |(_, message)| match message {
        Message::Announce(one) => Some(vec![one.event]),
        Message::Announces(several) => Some(several.iter().map(|one| one.event).collect()),
        _ => None,
    };
    step.sent().into_iter().filter_map(events).collect()
}

fn announces(ids: std::ops::Range<u64>) -> Message {
    let announce = |event: VerifiedEvent| Announce { event: key(&event), evidence: event.evidence };
    Message::Announces(ids.map(event).map(announce).collect())
}

#[test]
fn events_that_come_while_many_wait_share_the_next_message() {
    let mut signer = busy(1);
    assert!((1..=3).all(|id| told(&signer.take(Input::Event(event(id)))).is_empty()));
    assert!(told(&signer.after(39)).is_empty());

    assert_eq!(told(&signer.after(1)), [[1, 2, 3].map(|id| key(&event(id)))]);
    assert!(told(&signer.after(40)).is_empty());
}

#[test]
fn a_rare_event_is_announced_at_once_although_many_wait() {
    let mut signer = busy(1);
    signer.after(40);
    signer.take(Input::Event(event(1)));

    assert_eq!(signer.coordinator.next_deadline(), Some(signer.now.monotonic));
    assert_eq!(told(&signer.after(0)), [[key(&event(1))]]);
}

#[test]
fn a_steady_stream_of_events_shares_messages_although_each_comes_alone() {
    let mut signer = busy(1);
    (200..300).for_each(|id| drop(signer.take(Input::Event(event(id)))));
    signer.after(40);

    let steps = (1..=60).flat_map(|id| [signer.take(Input::Event(event(id))), signer.after(2)]);

    assert_eq!(Vec::from_iter(steps.flat_map(|step| told(&step)).map(|events| events.len())), [20; 3]);
}

#[test]
fn events_share_a_message_while_a_member_is_down() {
    let mut signer = busy(1);
    signer.take(Input::PeerDown(MemberIndex(2)));

    assert!(told(&signer.take(Input::Event(event(1)))).is_empty());
}

#[test]
fn a_proposal_follows_the_announcement_of_its_events() {
    let mut signer = busy(0);
    let step =
        (1..100).map(|id| signer.take(Input::Event(event(id)))).find(|step| !step.proposals().is_empty());

    assert_eq!(step.unwrap().sent_kinds()[..2], [MessageKind::Announces, MessageKind::Propose]);
}

#[test]
fn every_event_is_announced_once_in_messages_that_are_not_too_large() {
    for length in [10, 20_000] {
        let mut signer = busy(1);
        let mut events: Vec<VerifiedEvent> = (200..300).map(event).collect();
        events.iter_mut().for_each(|event| event.evidence.bytes.resize(length, 0));
        let mut steps: Vec<Step> =
            events.iter().map(|event| signer.take(Input::Event(event.clone()))).collect();
        steps.push(signer.after(40));

        let messages: Vec<Vec<EventKey>> = steps.iter().flat_map(told).collect();
        assert!(messages.iter().all(|events| events.len() <= MAX_ANNOUNCES));
        assert!(messages.len() <= events.len() / 2 + 1, "two of them fit into a message");
        assert!(steps.iter().flat_map(Step::sent).all(|(_, sent)| sent.encode().len() <= MAX_BODY_BYTES));
        let (mut told, mut keys) = (messages.concat(), Vec::from_iter(events.iter().map(key)));
        told.sort();
        keys.sort();
        assert_eq!(told, keys);
    }
}

#[test]
fn each_unknown_event_of_a_message_goes_to_the_verifier_and_counts_for_the_rate_limit() {
    let (mut signer, _) = approver(Q2);

    let step = signer.hear(2, &announces(1..5));

    let verified = step.effects.iter().filter(|effect| matches!(effect, Effect::Verify { .. }));
    assert_eq!((verified.count(), step.ignored()), (3, None));
    assert_eq!(signer.hear(2, &announces(10..75)).ignored(), Some(Ignored::TooMany));
    let messages = [Message::Status(Status { view: 9 }), announces(1..5), announces(1..500)];
    assert_eq!(messages.map(|message| weight(&signer.envelope(2, &message)).get()), [1, 3, 33]);
}
