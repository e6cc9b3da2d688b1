//! Tests of a member whose key has a date that is too late, so that the others paid before it began to read the chain.

use igra_tx::{ProposalKind, TransactionId};

use super::*;
use crate::{
    Incomplete, StoreWarnings,
    messages::{AskHistory, EndedEvent, History},
    records::{Gap, Known},
    tests::kit::ended_there,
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
fn one_report_of_an_earlier_payment_silences_the_member_but_makes_it_believe_nothing() {
    let mut signer = late_member();

    let alarms = signer.hear(0, &Message::FirstPaid(BEGAN)).alarms;
    // It has lost its store, and has seen a later payment since.
    signer.hear(0, &Message::FirstPaid(BEGAN + 50));
    signer.restart();

    assert_eq!(alarms, [Alarm::KeyDateTooLate { members: vec![MemberIndex(0)], unread: BEGAN }]);
    assert!(!tells_history(&mut signer));
    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::KeyDate));
    assert_eq!(signer.coordinator.gaps.list.end(), None);
    signer.take(Input::HistoryKnown { through: BEGAN, reason: "from alpha's file".to_owned() });
    assert!(signer.coordinator.knows_ended_through().is_ok());
}

#[test]
fn a_quorum_of_reports_makes_the_member_learn_what_was_paid_before_its_date() {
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
fn in_quarantine_one_report_is_enough_whichever_comes_first() {
    let restored =
        |signer: &mut Signer| signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    for hears_first in [true, false] {
        let mut signer = late_member();
        if !hears_first {
            restored(&mut signer);
        }
        signer.hear(0, &Message::FirstPaid(40_000));
        if hears_first {
            restored(&mut signer);
        }

        assert_eq!(signer.coordinator.gaps.list.open(), Some(Gap { from: 0, to: BEGAN, known: Known::Not }));
    }
}

#[test]
fn reports_add_up_over_restarts_and_each_member_counts_once() {
    let mut signer = late_member();

    for (member, gap_end) in [(0, None), (0, None), (2, Some(BEGAN))] {
        signer.hear(member, &Message::FirstPaid(40_000));
        signer.restart();
        assert_eq!(signer.coordinator.gaps.list.end(), gap_end);
    }
}

#[test]
fn reports_count_that_came_while_the_member_waited_for_its_date() {
    let mut signer = new_store();
    for member in [0, 2] {
        signer.hear(member, &Message::FirstPaid(40_000));
    }

    begin(&mut signer);

    assert_eq!(signer.coordinator.gaps.list.open(), Some(Gap { from: 0, to: BEGAN, known: Known::Not }));
}

fn first_paid_in_greeting(signer: &mut Signer) -> Option<u64> {
    signer.take(Input::PeerUp(MemberIndex(2))).sent().into_iter().find_map(|(_, message)| match message {
        Message::FirstPaid(daa_score) => Some(daa_score),
        _ => None,
    })
}

/// A member that has learnt of three ends from a history. One of them is only disputed, and so has no DAA score.
fn member_that_was_told() -> Signer {
    let mut signer = new_store();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(BEGAN) }));
    signer.take(Input::Chain(tip_at(BEGAN + 100)));
    let ended = [(1, 50_000), (2, 40_000), (3, 0)].map(|(number, daa_score)| EndedEvent {
        event: key(&event(number)),
        transaction: TransactionId::from_bytes([88; 32]),
        kind: ProposalKind::Void,
        daa_score,
    });
    let told = signer.take(ended_there(ended.to_vec()));
    assert_eq!(told.ignored(), None);
    signer
}

#[test]
fn a_member_also_names_a_first_payment_that_it_was_only_told() {
    assert_eq!(first_paid_in_greeting(&mut member_that_was_told()), Some(40_000));
}

#[test]
fn the_store_of_an_earlier_release_names_its_first_payment() {
    let mut signer = member_that_was_told();
    signer.rows.retain(|(_, key), _| key != b"beginning");

    signer.restart();

    assert_eq!(first_paid_in_greeting(&mut signer), Some(40_000));
}

#[test]
fn a_history_with_a_payment_before_the_date_drops_the_date_although_no_peer_contradicts_it() {
    let (mut signer, transaction) = (late_member(), TransactionId::from_bytes([88; 32]));
    let paid = |id, daa_score| {
        vec![EndedEvent { event: key(&event(id)), transaction, kind: ProposalKind::Pay, daa_score }]
    };

    signer.take(ended_there(paid(1, BEGAN + 1)));
    assert_eq!(signer.coordinator.view().history.lacks_through, None);
    signer.take(ended_there(paid(2, 40_000)));
    signer.restart();

    assert_eq!(signer.take(Input::Event(event(2))).ignored(), Some(Ignored::FinalEvent));
    assert_eq!(signer.coordinator.view().history.lacks_through, Some(BEGAN));
}
