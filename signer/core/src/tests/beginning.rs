//! Tests of a member whose key has a date that is too late, so that the others paid before it began to read the chain.

use igra_tx::{ProposalKind, TransactionId};

use super::*;
use crate::{
    Incomplete,
    gaps::{Gap, Known},
    messages::{AskHistory, EndedEvent, History},
};

const BEGAN: u64 = 90_000;
const UNREAD: AskHistory = AskHistory { from: 0, to: BEGAN, after: None };

fn begin(signer: &mut Signer) {
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: true, ..tip_at(BEGAN) }));
    signer.take(Input::Chain(tip_at(BEGAN + 100)));
}

fn new_store() -> Signer {
    let mut signer = Signer::new(1, Q2);
    signer.rows.clear();
    signer.restart();
    signer
}

fn late_member() -> Signer {
    let mut signer = new_store();
    begin(&mut signer);
    signer.wallet_at(BEGAN + 100, Vec::new());
    signer.restart();
    signer.take(Input::Chain(tip_at(BEGAN + 200)));
    signer
}

fn tells_history(signer: &mut Signer) -> bool {
    signer.hear(0, &Message::AskHistory(UNREAD)).sent_kinds().contains(&MessageKind::History)
}

#[test]
fn a_member_tells_when_the_group_first_paid_at_once_and_with_each_hello() {
    let (mut signer, _, proposal) = approved(Q2);
    let first_paid = |to| (to, Message::FirstPaid(110));

    assert!(signer.accept(1, 110, 111, &[&proposal]).sent().contains(&first_paid(To::All)));
    signer.restart();
    let greeting = signer.take(Input::PeerUp(MemberIndex(2)));

    assert!(greeting.sent().contains(&first_paid(To::Member(MemberIndex(2)))));
}

#[test]
fn payments_after_the_reading_began_leave_the_date_in_force() {
    let mut signer = late_member();

    for member in [0, 2] {
        signer.hear(member, &Message::FirstPaid(BEGAN + 1));
    }

    assert!(tells_history(&mut signer) && signer.coordinator.knows_ended_through().is_ok());
}

#[test]
fn one_witness_of_an_earlier_payment_silences_the_member_but_makes_it_believe_nothing() {
    let mut signer = late_member();

    signer.hear(0, &Message::FirstPaid(BEGAN));
    // It has lost its store, and has seen a later payment since.
    signer.hear(0, &Message::FirstPaid(BEGAN + 50));

    assert!(!tells_history(&mut signer));
    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Gap));
    assert_eq!(signer.coordinator.gaps.end(), None);
    signer.take(Input::HistoryKnown { through: BEGAN, reason: "from alpha's file".to_owned() });
    assert!(signer.coordinator.knows_ended_through().is_ok());
}

#[test]
fn a_quorum_of_witnesses_makes_the_member_learn_what_was_paid_before_its_date() {
    let mut signer = late_member();
    for member in [0, 2] {
        signer.hear(member, &Message::FirstPaid(40_000));
    }
    signer.restart();
    assert!(!tells_history(&mut signer));

    let (transaction, kind) = (TransactionId::from_bytes([88; 32]), ProposalKind::Pay);
    let ended = vec![EndedEvent { event: key(&event(1)), transaction, kind, daa_score: 40_000 }];
    for member in [0, 2] {
        let page = History { asked: UNREAD, upto: None, moved: false, ended: ended.clone() };
        signer.hear(member, &Message::History(page));
    }

    assert_eq!(signer.take(Input::Event(event(1))).ignored(), Some(Ignored::FinalEvent));
    assert!(signer.coordinator.knows_ended_through().is_ok());
}

#[test]
fn witnesses_count_that_spoke_while_the_member_waited_for_its_date() {
    let mut signer = new_store();
    for member in [0, 2] {
        signer.hear(member, &Message::FirstPaid(40_000));
    }

    begin(&mut signer);

    assert_eq!(signer.coordinator.gaps.open(), Some(Gap { from: 0, to: BEGAN, known: Known::Not }));
}
