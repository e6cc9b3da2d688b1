//! Tests of a member that has not read the chain from before the date of its key.

use igra_tx::{ProposalKind, TransactionId};

use super::*;
use crate::{
    AcceptedBlock, AcceptedTransaction, BlockId, Incomplete, Row,
    messages::{AskHistory, EndedEvent, History},
    tests::kit::TIMING,
};

const BEGAN: u64 = 90_000;
const UNREAD: AskHistory = AskHistory { from: 0, to: BEGAN, after: None };

/// A member at its first start, which has not seen the wallet yet.
fn starting() -> Signer {
    let mut signer = Signer::new(1, Q2);
    signer.rows.clear();
    signer.restart();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: true, ..tip_at(BEGAN) }));
    signer.take(Input::Chain(tip_at(BEGAN + 100)));
    signer
}

fn beside_an_empty_wallet() -> Signer {
    let mut signer = starting();
    signer.wallet_at(BEGAN + 100, Vec::new());
    signer
}

fn asks_for_history(signer: &mut Signer) -> bool {
    signer.take(Input::PeerUp(MemberIndex(0)));
    signer
        .after(TIMING.catch_up.0)
        .sent()
        .contains(&(To::Member(MemberIndex(0)), Message::AskHistory(UNREAD)))
}

#[test]
fn the_key_date_counts_beside_an_empty_wallet_and_beside_later_deposits() {
    let mut funded = starting();
    funded.wallet_at(BEGAN + 100, vec![Coin { daa_score: BEGAN + 1, ..coin(&funded.group, 10, 10) }]);
    let mut empty = beside_an_empty_wallet();

    assert!(
        funded.coordinator.knows_ended_through().is_ok() && empty.coordinator.knows_ended_through().is_ok()
    );
    assert_eq!(empty.hear(0, &Message::AskHistory(UNREAD)).sent_kinds(), [MessageKind::History]);
}

#[test]
fn the_key_date_does_not_count_beside_an_older_coin() {
    let mut signer = starting();

    signer.wallet_at(BEGAN + 100, vec![Coin { daa_score: BEGAN, ..coin(&signer.group, 10, 10) }]);
    signer.restart();

    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Gap));
    assert_eq!(signer.coordinator.view().history.lacks_through, Some(BEGAN));
}

#[test]
fn after_a_payment_the_key_date_counts_only_if_the_node_shows_the_deposit_that_it_spent() {
    for shows_deposit in [true, false] {
        let mut signer = starting();
        let deposit = AcceptedTransaction {
            id: coin(&signer.group, 10, 10).outpoint.transaction,
            spends: vec![coin(&signer.group, 99, 11).outpoint],
            pays: vec![(0, coin(&signer.group, 10, 10).amount)],
            outputs: Vec::new(),
            payload: Vec::new(),
            by_group: false,
            by_predecessor: false,
            signers: Vec::new(),
            body: Vec::new(),
        };
        let transactions = Vec::from_iter(shows_deposit.then_some(deposit));
        let block =
            AcceptedBlock { block: BlockId::from_bytes([1; 32]), daa_score: BEGAN + 101, transactions };
        signer.take(Input::Chain(ChainUpdate { added: vec![block], ..tip_at(BEGAN + 200) }));
        let payment = proposal_from(&signer, &event(1), 10);
        signer.accept(2, BEGAN + 201, BEGAN + 300, &[&payment]);

        signer.wallet_at(BEGAN + 300, signer.made_by(&payment, BEGAN + 201));

        assert_eq!(signer.coordinator.knows_ended_through().is_ok(), shows_deposit);
    }
}

#[test]
fn the_key_date_does_not_count_for_a_database_that_has_followed_the_chain_before_it() {
    let mut signer = Signer::new(1, Q2);
    signer.take(Input::Chain(tip_at(200)));

    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: true, ..tip_at(BEGAN) }));

    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Gap));
}

#[test]
fn the_member_asks_its_peers_until_they_have_reported_what_was_paid_before_its_key_date() {
    let mut signer = beside_an_empty_wallet();
    signer.restart();
    assert!(asks_for_history(&mut signer));

    let (transaction, kind) = (TransactionId::from_bytes([88; 32]), ProposalKind::Pay);
    let ended = vec![EndedEvent { event: key(&event(1)), transaction, kind, daa_score: 40_000 }];
    signer.hear(0, &Message::History(History { asked: UNREAD, upto: None, moved: false, ended }));
    signer.restart();

    assert_eq!(signer.take(Input::Event(event(1))).ignored(), Some(Ignored::FinalEvent));
    assert!(!asks_for_history(&mut signer));
}

#[test]
fn a_key_date_that_was_contradicted_under_an_earlier_release_becomes_a_gap() {
    let mut signer = beside_an_empty_wallet();
    let (row, stored) = (Row::key_date(None), (4_u8, Some(BEGAN), None::<u64>, vec![MemberIndex(0)]));
    signer.rows.insert((row.family, row.key), borsh::to_vec(&stored).unwrap());

    signer.restart();

    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Gap));
}

#[test]
fn one_member_with_the_flag_of_a_move_that_was_called_off_does_not_stop_the_others() {
    let answer = Message::History(History { asked: UNREAD, upto: None, moved: true, ended: Vec::new() });
    for (peers, stops) in [(&[0][..], false), (&[0, 2], true)] {
        let mut signer = beside_an_empty_wallet();
        peers.iter().for_each(|peer| _ = signer.take(Input::PeerUp(MemberIndex(*peer))));
        assert!(asks_for_history(&mut signer));

        peers.iter().for_each(|peer| _ = signer.hear(*peer, &answer));

        assert_eq!(signer.coordinator.has_moved(), stops);
        assert!(!asks_for_history(&mut signer));
    }
}

#[test]
fn the_key_date_still_counts_if_the_node_prunes_during_the_first_read() {
    let mut signer = starting();

    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: true, ..tip_at(2 * BEGAN) }));
    signer.wallet_at(2 * BEGAN, vec![Coin { daa_score: 2 * BEGAN + 1, ..coin(&signer.group, 10, 10) }]);

    assert!(signer.coordinator.knows_ended_through().is_ok());
}
