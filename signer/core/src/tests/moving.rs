//! Tests when a successor group must wait, and that it never pays a request that its predecessor pays.

use igra_group::{Group, MemberIndex, Sompi};
use igra_tx::{Coin, EventKey, FeeRate, Outpoint, ProposalKind, Script, TransactionId, payload};

use crate::{
    AcceptedBlock, AcceptedTransaction, Awaited, BlockId, ChainUpdate, DenialCode, Effect, EndedEvent,
    Family, Handover, Ignored, Incomplete, Input, Intake, InterventionKind, MessageKind, Note, OldCoin,
    Policy, RefusalCode, SessionState, Step, StoreWarnings, VerifiedEvent, Volume, VolumeScope, VolumeWindow,
    Waits, WalletUpdate, may_begin,
    messages::{AskHistory, History, Message, Propose},
    tests::kit::{Signer, coin, draft, ended_there, event, group, policy, predecessor, tip_at},
};
use std::collections::{BTreeMap, BTreeSet};

const DUST: Sompi = Sompi(1_000);

fn outpoint(number: u8) -> Outpoint {
    Outpoint { transaction: id(number), index: 0 }
}

fn id(number: u8) -> TransactionId {
    TransactionId::from_bytes([number; 32])
}

/// Whether the new group may begin if these coins are left. Each has a number, an amount in sompi, and the DAA score of
/// its deposit.
fn begins(migrations: &[(u64, bool)], coins: &[(u8, u64, Option<u64>)]) -> Result<(), Waits> {
    let coin = |(number, sompi, deposited): &(u8, u64, Option<u64>)| {
        (outpoint(*number), OldCoin { amount: Sompi(*sompi), deposited: *deposited })
    };
    let coins = coins.iter().map(coin).collect();
    may_begin(&Handover { migrations, coins: &coins, gapless: true }, DUST)
}

#[test]
fn the_new_group_begins_when_no_coin_from_before_the_first_migration_is_left() {
    assert_eq!(begins(&[], &[]), Err(Waits::NotBegun));
    assert_eq!(begins(&[(100, true)], &[]), Ok(()));
    let before = (1, 5_000, Some(99));
    assert_eq!(begins(&[(100, true)], &[before]), Err(Waits::Unmoved([outpoint(1)].into())));
    assert_eq!(begins(&[(120, true), (100, true)], &[(1, 5_000, Some(110))]), Ok(()), "the first one counts");
}

#[test]
fn a_coin_from_the_block_of_the_first_migration_counts_and_a_later_deposit_and_dust_do_not() {
    let with = |coin| begins(&[(100, true)], &[coin]);
    assert_eq!(with((1, 5_000, Some(100))), Err(Waits::Unmoved([outpoint(1)].into())));
    assert_eq!(with((1, 5_000, Some(101))), Ok(()));
    assert_eq!(with((1, 999, Some(5))), Ok(()));
    assert_eq!(with((1, 1_000, Some(5))), Err(Waits::Unmoved([outpoint(1)].into())));
}

#[test]
fn change_from_after_the_first_migration_counts() {
    assert_eq!(begins(&[(100, true)], &[(1, 5_000, None)]), Err(Waits::Unmoved([outpoint(1)].into())));
}

#[test]
fn a_gap_or_a_migration_to_another_group_makes_the_new_group_wait() {
    let coins = BTreeMap::new();
    let handover = Handover { migrations: &[(100, true)], coins: &coins, gapless: false };
    assert_eq!(may_begin(&handover, DUST), Err(Waits::Gap));
    assert_eq!(begins(&[(100, true), (105, false)], &[]), Err(Waits::Elsewhere));
}

/// Member 1 of a group of three with a predecessor. It has seen the predecessor's whole history.
fn successor() -> Signer {
    Signer::of(successor_group(), 1, policy())
}

fn successor_group() -> Group {
    group(3, 2, Some(2)).after(predecessor()).unwrap()
}

/// A coin of the predecessor.
fn old_coin(number: u8, daa_score: u64) -> Coin {
    let script = Script::of_wallet(&predecessor().wallet);
    Coin { outpoint: outpoint(number), amount: Sompi(900_000_000), script, daa_score, coinbase: false }
}

/// A transaction of the predecessor, as the signer process reports it.
fn old(number: u8, spends: &[u8], kind: ProposalKind, events: &[EventKey]) -> AcceptedTransaction {
    let here = kind == ProposalKind::Migrate;
    AcceptedTransaction {
        id: id(number),
        spends: spends.iter().map(|number| outpoint(*number)).collect(),
        pays: here.then_some((0, Sompi(800_000_000))).into_iter().collect(),
        outputs: Vec::new(),
        payload: payload::encode(kind, events, &BTreeSet::new()),
        by_group: false,
        by_predecessor: true,
        signers: Vec::new(),
        body: Vec::new(),
    }
}

/// A deposit to the predecessor.
fn old_deposit(number: u8) -> AcceptedTransaction {
    AcceptedTransaction {
        spends: vec![outpoint(200 - number)],
        by_predecessor: false,
        ..old(number, &[], ProposalKind::Pay, &[])
    }
}

fn chain(signer: &mut Signer, daa_score: u64, tip: u64, transactions: Vec<AcceptedTransaction>) -> Step {
    let block = BlockId::from_bytes([daa_score as u8; 32]);
    let block = AcceptedBlock { block, daa_score, transactions };
    signer.take_and_sign(Input::Chain(ChainUpdate { added: vec![block], ..tip_at(tip) }))
}

/// Shows the wallets as of one block before the tip of the chain.
fn shows(signer: &mut Signer, tip: u64, old: Vec<Coin>) -> Step {
    let coins = [10, 20, 30].map(|kas| coin(&signer.group, kas as u8, kas)).to_vec();
    let (virtual_daa, fee_rate) = (tip - 1, FeeRate::new(100));
    let update = WalletUpdate { virtual_daa, coins, predecessor: old, fee_rate, synced: true };
    signer.take_and_sign(Input::Wallet(update))
}

fn awaited(signer: &Signer) -> Vec<Awaited> {
    signer.coordinator.predecessor_view().unwrap().awaited
}

fn begun(signer: &Signer) -> bool {
    signer.coordinator.predecessor_view().unwrap().begun.is_some()
}

fn key(event: &VerifiedEvent) -> EventKey {
    event.payment.event
}

/// Another member of the new group proposes a payment of an event.
fn proposed(signer: &mut Signer, event: &VerifiedEvent) -> Step {
    let view = signer.coordinator.chain.view.clone();
    let proposal = draft(&signer.group, &view, std::slice::from_ref(&event.payment)).unwrap();
    let number = signer.coordinator.turns.views.view.next_multiple_of(3);
    for other in [0, 2] {
        signer.hear(other, &Message::Status(crate::messages::Status { view: number }));
    }
    signer.hear(0, &Message::Propose(Propose { view: number, proposal: borsh::to_vec(&proposal).unwrap() }))
}

fn approves(step: &Step) -> bool {
    step.sent_kinds().contains(&MessageKind::Approve)
}

#[test]
fn the_new_group_approves_nothing_until_the_move_is_final() {
    let (mut signer, event) = (successor(), event(1));
    signer.take(Input::Event(event.clone()));
    shows(&mut signer, 100, vec![old_coin(1, 50)]);
    assert_eq!(proposed(&mut signer, &event).refusals(), [RefusalCode::Predecessor]);
    for kind in ProposalKind::ALL {
        assert_eq!(
            signer.coordinator.facts().may_sign(kind).unwrap_err().code,
            RefusalCode::Predecessor,
            "{kind:?}"
        );
    }
    chain(&mut signer, 110, 139, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 139, vec![]);
    assert_eq!(
        (awaited(&signer), begun(&signer)),
        (vec![Awaited::Migration], false),
        "accepted is not final"
    );
    assert!(!approves(&proposed(&mut signer, &event)));

    let step = signer.take_and_sign(Input::Chain(tip_at(140)));

    assert!(step.effects.contains(&Effect::Note(Note::PredecessorMoved)));
    assert!(begun(&signer));
    let step = signer.take_and_sign(Input::Tick);
    let step = if approves(&step) { step } else { proposed(&mut signer, &event) };
    assert!(
        approves(&step) || signer.coordinator.facts().own_approvals(&key(&event)).count() == 1,
        "{step:?}"
    );
}

#[test]
fn a_coin_from_before_the_move_makes_the_new_group_wait_and_a_later_deposit_does_not() {
    let mut signer = successor();
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![old_coin(2, 60), old_coin(3, 111)]);
    assert_eq!(awaited(&signer), [Awaited::Coins { unmoved: 1 }]);

    shows(&mut signer, 150, vec![old_coin(3, 111)]);

    assert!(begun(&signer), "{:?}", awaited(&signer));
}

/// A stranger who pays the old address again and again does not make the new group wait, although the old group moves
/// these coins too.
#[test]
fn a_migration_of_a_later_deposit_does_not_make_the_new_group_wait() {
    let mut signer = successor();
    chain(&mut signer, 110, 112, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    chain(&mut signer, 120, 122, vec![old_deposit(3)]);
    chain(&mut signer, 130, 145, vec![old(10, &[3], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 145, vec![]);
    assert!(begun(&signer), "{:?}", awaited(&signer));
}

#[test]
fn a_coin_from_before_the_move_counts_until_the_transaction_that_spends_it_is_final() {
    let mut signer = successor();
    chain(&mut signer, 50, 60, vec![old_deposit(2)]);
    chain(&mut signer, 110, 112, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    chain(&mut signer, 130, 145, vec![old(10, &[2], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 145, vec![]);
    assert_eq!(awaited(&signer), [Awaited::Coins { unmoved: 1 }]);
    signer.take(Input::Chain(tip_at(160)));
    assert!(begun(&signer), "{:?}", awaited(&signer));
}

/// A payment that was signed before the move and accepted after it makes change that another such payment may spend.
#[test]
fn change_that_the_predecessor_made_after_the_move_makes_the_new_group_wait() {
    let mut signer = successor();
    chain(&mut signer, 110, 112, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    chain(&mut signer, 115, 160, vec![old(10, &[2], ProposalKind::Pay, &[key(&event(7))])]);
    shows(&mut signer, 160, vec![old_coin(10, 115)]);
    assert_eq!(awaited(&signer), [Awaited::Coins { unmoved: 1 }]);
}

#[test]
fn invariant_12_what_the_predecessor_paid_or_voided_is_refused_as_final_also_after_a_restart() {
    let (mut signer, paid, void) = (successor(), event(1), event(2));
    signer.take(Input::Event(paid.clone()));
    chain(&mut signer, 60, 65, vec![old(7, &[4], ProposalKind::Pay, &[key(&paid)])]);
    chain(&mut signer, 61, 65, vec![old(8, &[5], ProposalKind::Void, &[key(&void)])]);
    assert_eq!(signer.coordinator.session(&key(&paid)).unwrap().state, SessionState::Accepted);
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![]);
    assert!(begun(&signer), "{:?}", awaited(&signer));
    for restarted in [false, true] {
        if restarted {
            signer.restart();
            shows(&mut signer, 150, vec![]);
        }
        for (event, number, state) in [(&paid, 7, SessionState::Paid), (&void, 8, SessionState::Void)] {
            assert_eq!(signer.coordinator.intake(event, signer.now), Intake::Final(id(number)));
            assert_eq!(signer.coordinator.session(&key(event)).unwrap().state, state);
            assert!(!approves(&proposed(&mut signer, event)));
        }
    }
}

#[test]
fn an_event_that_the_predecessor_pays_after_the_new_group_began_is_not_paid_again() {
    let (mut signer, event) = (successor(), event(1));
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![]);
    assert!(begun(&signer));
    chain(&mut signer, 151, 152, vec![old(7, &[4], ProposalKind::Pay, &[key(&event)])]);
    signer.take(Input::Event(event.clone()));
    assert_eq!(proposed(&mut signer, &event).refusals(), [RefusalCode::Accepted]);
}

#[test]
fn the_predecessors_migration_does_not_end_the_payments_of_the_new_group() {
    let mut signer = successor();
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![]);
    assert!(!signer.coordinator.readiness.past.moved);
    assert!(signer.coordinator.facts().may_sign(ProposalKind::Pay).is_ok());
}

#[test]
fn a_group_that_has_begun_stays_begun_after_a_restart_and_a_reorganisation() {
    let mut signer = successor();
    chain(&mut signer, 110, 140, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 140, vec![]);
    assert!(begun(&signer), "{:?}", awaited(&signer));
    let removed = vec![BlockId::from_bytes([110; 32])];
    signer.take(Input::Chain(ChainUpdate { removed, ..tip_at(141) }));
    shows(&mut signer, 141, vec![old_coin(1, 50)]);
    assert!(begun(&signer));
    signer.restart();
    assert!(begun(&signer));
}

#[test]
fn a_reorganisation_of_the_migration_before_it_is_final_keeps_the_group_waiting() {
    let mut signer = successor();
    chain(&mut signer, 110, 120, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 120, vec![]);
    let removed = vec![BlockId::from_bytes([110; 32])];
    signer.take(Input::Chain(ChainUpdate { removed, ..tip_at(160) }));
    assert_eq!(awaited(&signer), [Awaited::Node, Awaited::Migration], "the wallet was shown before");
    shows(&mut signer, 160, vec![old_coin(1, 50)]);
    assert_eq!(awaited(&signer), [Awaited::Migration]);
}

/// A UTXO set that lacks a UTXO because of a transaction that was later reorganised out says nothing about that UTXO.
#[test]
fn after_a_reorganisation_the_signer_waits_for_a_new_wallet() {
    let mut signer = successor();
    chain(&mut signer, 110, 138, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    chain(&mut signer, 139, 139, vec![old(10, &[2], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 139, vec![]);
    let removed = vec![BlockId::from_bytes([139; 32])];
    signer.take(Input::Chain(ChainUpdate { removed, ..tip_at(141) }));
    assert!(!begun(&signer));
    shows(&mut signer, 141, vec![old_coin(2, 50)]);
    assert_eq!(awaited(&signer), [Awaited::Coins { unmoved: 1 }]);
}

#[test]
fn a_gap_in_the_predecessors_history_needs_an_administrator_whose_release_is_recorded() {
    let mut signer = successor();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(105) }));
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![]);
    assert_eq!(awaited(&signer), [Awaited::History]);
    signer.restart();
    shows(&mut signer, 150, vec![]);
    assert!(!begun(&signer), "it is remembered");

    signer.take(release());

    assert!(begun(&signer));
    let [intervention] = signer.coordinator.view().interventions.try_into().unwrap();
    assert_eq!(intervention.kind, InterventionKind::PredecessorReleased);
    assert_eq!(signer.take(release()).ignored(), Some(Ignored::NothingToClear));
    signer.restart();
    assert!(begun(&signer));
}

#[test]
fn the_records_of_an_old_member_fill_the_gap_and_what_they_name_is_never_paid_again() {
    let mut signer = successor();
    let unseen = ChainUpdate { gapless: false, since_birthday: true, ..tip_at(105) };
    signer.take(Input::Chain(unseen));
    signer.take(Input::Event(event(1)));
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![]);
    assert_eq!(awaited(&signer), [Awaited::History], "the own key is new, the predecessor is not");
    let paid = |id: u64| EndedEvent {
        event: event(id).payment.event,
        transaction: TransactionId::from_bytes([7; 32]),
        kind: ProposalKind::Pay,
        daa_score: 50,
    };
    let known = |through| Input::PredecessorKnown { through, reason: "from alpha's store".to_owned() };

    signer.take(ended_there(vec![paid(1), paid(2)]));
    assert_eq!(
        signer.take(known(104)).ignored(),
        Some(Ignored::NotFollowed),
        "it ends before the node's memory"
    );
    assert!(!begun(&signer));
    signer.take(known(105));

    assert!(begun(&signer));
    signer.restart();
    for id in [1, 2] {
        assert!(matches!(signer.coordinator.intake(&event(id), signer.now), Intake::Final(_)));
    }
    assert_eq!(signer.take(known(200)).ignored(), Some(Ignored::NothingToClear));
}

const HERE: u64 = 90_000;

/// A member of the new group with a new data volume, whose node has pruned the move.
fn latecomer() -> Signer {
    let group = group(3, 2, Some(3)).after(predecessor()).unwrap();
    let mut signer = Signer::of(group, 1, policy());
    signer.rows.clear();
    signer.restart_alone(StoreWarnings::default());
    for other in [0, 2] {
        signer.take(Input::PeerUp(MemberIndex(other)));
    }
    signer.greeted();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(HERE) }));
    shows(&mut signer, HERE + 1, vec![]);
    signer.take(Input::Chain(tip_at(HERE + 1)));
    signer
}

/// Another member reports the payment history of the blocks that this signer's node has pruned.
fn tells(signer: &mut Signer, from: u8, ended: Vec<EndedEvent>) {
    let asked = AskHistory { from: 0, to: HERE, after: None };
    let history = History { asked, upto: None, moved: false, ended };
    assert_eq!(signer.hear(from, &Message::History(history)).ignored(), None);
}

#[test]
fn a_member_whose_node_has_pruned_the_move_learns_from_the_others_that_it_is_over() {
    let mut signer = latecomer();
    let paid =
        EndedEvent { event: key(&event(1)), transaction: id(7), kind: ProposalKind::Pay, daa_score: 50 };
    assert_eq!(awaited(&signer), [Awaited::Migration]);

    tells(&mut signer, 0, vec![paid]);
    assert!(!begun(&signer), "one of them may lie");
    tells(&mut signer, 2, vec![paid]);

    assert!(begun(&signer), "{:?}", awaited(&signer));
    assert_eq!(signer.coordinator.intake(&event(1), signer.now), Intake::Final(id(7)));
    signer.confirm_records();
    assert!(signer.coordinator.facts().may_sign(ProposalKind::Sweep).is_ok(), "it can leave quarantine");
    signer.restart();
    assert!(begun(&signer));
}

#[test]
fn a_member_that_lost_its_database_just_after_the_move_learns_from_the_others_what_the_predecessor_paid() {
    let mut signer = latecomer();
    let tip = HERE + 50;
    chain(&mut signer, HERE + 10, tip, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, tip, vec![]);
    signer.take(Input::Chain(tip_at(tip)));
    assert_eq!(awaited(&signer), [Awaited::History]);
    tells(&mut signer, 0, vec![]);
    tells(&mut signer, 2, vec![]);
    assert!(begun(&signer), "{:?}", awaited(&signer));
}

#[test]
fn a_member_that_still_waits_for_the_move_serves_no_history() {
    let mut signer = successor();
    signer.take(Input::Chain(tip_at(150)));
    let ask = Message::AskHistory(AskHistory { from: 0, to: 100, after: None });
    assert_eq!(signer.hear(0, &ask).ignored(), Some(Ignored::NotFollowed));
    chain(&mut signer, 160, 200, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 200, vec![]);
    assert!(begun(&signer));
    assert_eq!(signer.hear(0, &ask).ignored(), None);
}

fn release() -> Input {
    Input::ReleasePredecessor { reason: "all that was paid is in the ledger".to_owned() }
}

fn asks(from: u64) -> Message {
    Message::AskHistory(AskHistory { from, to: 100, after: None })
}

#[test]
fn a_member_that_an_administrator_released_does_not_report_that_the_move_is_over() {
    let mut signer = successor();
    signer.take(Input::Chain(tip_at(150)));
    signer.take(release());
    assert!(begun(&signer));
    for _ in 0..2 {
        assert_eq!(signer.hear(0, &asks(0)).ignored(), Some(Ignored::NotFollowed));
        assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Released));
        assert_eq!(signer.hear(0, &asks(50)).ignored(), None, "what it followed itself it tells");
        signer.restart();
    }
}

/// The record is as version 6 wrote it: without the claim that the administrator vouched for.
#[test]
fn a_release_that_version_6_recorded_is_known_from_the_interventions() {
    let to_version_6 = |signer: &mut Signer| {
        let record = signer.coordinator.readiness.succession.unwrap();
        let (key, value) = signer.rows.iter_mut().find(|(key, _)| key.1 == b"inheritance").unwrap();
        assert_eq!(key.0, Family::Meta);
        *value = [6].into_iter().chain(borsh::to_vec(&record).unwrap()).collect();
        value.truncate(value.len() - borsh::to_vec(&record.claim).unwrap().len());
        signer.restart();
    };
    let mut released = successor();
    released.take(release());
    to_version_6(&mut released);
    assert!(begun(&released));
    assert_eq!(released.coordinator.knows_ended_through(), Err(Incomplete::Released));

    let mut saw = successor();
    chain(&mut saw, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut saw, 150, vec![]);
    to_version_6(&mut saw);
    assert!(begun(&saw));
    assert_eq!(saw.coordinator.knows_ended_through(), Ok(120));
}

#[test]
fn a_history_file_of_this_group_confirms_a_release() {
    let mut signer = successor();
    signer.take(Input::Chain(tip_at(150)));
    signer.take(release());
    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Released));
    signer.take(Input::HistoryKnown { through: 100, reason: "from alpha".to_owned() });
    assert_eq!(signer.coordinator.knows_ended_through(), Ok(120));
}

/// A member whose node shows a final migration and these old coins, but nothing up to DAA score 105.
fn moved_after_a_gap(left: Vec<Coin>) -> Signer {
    let mut signer = successor();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: true, ..tip_at(105) }));
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, left);
    signer
}

/// How far the member's history is complete after a release and an import of the predecessor's history.
fn released_and_told(signer: &mut Signer) -> Result<u64, Incomplete> {
    signer.take(release());
    signer.take(Input::PredecessorKnown { through: 105, reason: "from alpha's store".to_owned() });
    signer.coordinator.knows_ended_through()
}

/// The coins are read after each block, so most of the time the chain is not ahead of the wallet.
#[test]
fn between_two_blocks_a_member_has_read_its_node_and_a_release_vouches_for_no_more_than_it_lacks() {
    let mut signer = moved_after_a_gap(vec![]);

    shows(&mut signer, 151, vec![]);

    let history = signer.coordinator.history_view();
    assert_eq!((history.decided, history.lacks_through), (true, Some(105)));
    assert_eq!(awaited(&signer), [Awaited::History]);
    assert_eq!(released_and_told(&mut signer), Ok(120));
    signer.take(Input::NodeDown);
    assert!(!signer.coordinator.history_view().decided);
}

#[test]
fn a_release_vouches_for_an_old_coin_that_left_the_wallet_before_the_chain_shows_why() {
    let mut signer = moved_after_a_gap(vec![old_coin(2, 50)]);
    shows(&mut signer, 151, vec![]);

    assert_eq!(released_and_told(&mut signer), Err(Incomplete::Released));
}

#[test]
fn a_release_vouches_for_a_move_to_another_group_that_the_chain_showed_while_the_node_was_away() {
    let mut signer = moved_after_a_gap(vec![]);
    signer.take(Input::NodeDown);
    let elsewhere = AcceptedTransaction { pays: Vec::new(), ..old(10, &[2], ProposalKind::Migrate, &[]) };
    chain(&mut signer, 160, 200, vec![elsewhere]);

    assert_eq!(released_and_told(&mut signer), Err(Incomplete::Released));
}

#[test]
fn what_the_predecessor_paid_can_be_given_after_a_release_too() {
    let mut signer = successor();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: true, ..tip_at(105) }));
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![]);
    assert_eq!(awaited(&signer), [Awaited::History]);
    signer.take(release());
    let (event, transaction) = (key(&event(1)), id(7));
    let paid = EndedEvent { event, transaction, kind: ProposalKind::Pay, daa_score: 50 };
    let known = |through| Input::PredecessorKnown { through, reason: "from alpha's store".to_owned() };

    let told = signer.take(ended_there(vec![paid]));
    assert_eq!(told.ignored(), None);
    assert_eq!(signer.take(known(104)).ignored(), Some(Ignored::NotFollowed));
    assert_eq!(signer.take(known(105)).ignored(), None);

    assert_eq!(signer.coordinator.intake(&self::event(1), signer.now), Intake::Final(transaction));
    assert_eq!(signer.take(known(105)).ignored(), Some(Ignored::NothingToClear));
    assert_eq!(signer.coordinator.knows_ended_through(), Ok(120));
    assert_eq!(signer.hear(0, &asks(0)).ignored(), None, "it knows now, and tells");
}

#[test]
fn a_database_that_ran_without_the_predecessor_has_not_seen_what_it_paid() {
    let mut signer = Signer::of(group(3, 2, Some(2)), 1, policy());
    signer.group = successor_group();
    signer.restart();
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![]);
    assert_eq!(awaited(&signer), [Awaited::History]);
}

#[test]
fn transactions_of_the_predecessor_do_not_make_an_empty_database_suspicious() {
    let mut signer = successor();
    assert!(signer.coordinator.readiness.quarantine.is_none());
    signer.rows.clear();
    signer.restart_alone(StoreWarnings::default());
    chain(&mut signer, 60, 65, vec![old(7, &[4], ProposalKind::Pay, &[key(&event(1))])]);
    let update = WalletUpdate {
        virtual_daa: 64,
        coins: Vec::new(),
        predecessor: vec![old_coin(1, 50)],
        fee_rate: FeeRate::new(100),
        synced: true,
    };
    signer.take(Input::Wallet(update));
    assert!(signer.coordinator.readiness.quarantine.is_none());
}

#[test]
fn a_member_whose_node_shows_everything_still_imports_what_was_paid_two_groups_ago() {
    let mut signer = successor();
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![]);
    let paid =
        EndedEvent { event: key(&event(1)), transaction: id(7), kind: ProposalKind::Pay, daa_score: 50 };

    signer.take(ended_there(vec![paid]));
    let audited = signer.coordinator.audit_head();
    signer.take(ended_there(vec![paid]));

    assert_eq!(signer.coordinator.intake(&event(1), signer.now), Intake::Final(id(7)));
    assert_eq!(signer.coordinator.audit_head(), audited, "the same page again leaves no trace");
}

#[test]
fn the_groups_own_history_gives_a_new_database_what_the_predecessor_paid() {
    let mut signer = successor();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: true, ..tip_at(105) }));
    chain(&mut signer, 110, 150, vec![old(9, &[1], ProposalKind::Migrate, &[])]);
    shows(&mut signer, 150, vec![]);
    assert_eq!(signer.coordinator.view().history.lacks_through, Some(105));
    let known = |through| Input::HistoryKnown { through, reason: "from a backup".to_owned() };

    assert_eq!(signer.take(known(104)).ignored(), Some(Ignored::NotFollowed));
    signer.take(known(105));

    assert!(begun(&signer), "{:?}", awaited(&signer));
}

#[test]
fn a_member_whose_history_says_that_the_group_has_moved_pays_nothing() {
    let mut signer = Signer::new(1, 2);
    let refusal =
        |signer: &Signer| signer.coordinator.facts().may_sign(ProposalKind::Pay).err().map(|it| it.code);
    assert_eq!(refusal(&signer), None);

    signer.take(Input::Moved);
    signer.restart();

    assert_eq!(refusal(&signer), Some(crate::RefusalCode::Moved));
}

#[test]
fn a_history_with_amounts_uses_up_the_volumes_of_a_new_member_and_is_exported_unchanged() {
    let (mut signer, payment) = (Signer::new(1, 2), event(1).payment);
    let volume = Volume {
        window: VolumeWindow::Rolling { seconds: 30 * 86_400 },
        limit: payment.amount,
        scope: VolumeScope::Group,
    };
    signer.take(Input::Policy(Policy { volumes: vec![volume], ..policy() }));
    signer.take(Input::Chain(tip_at(9_000_000)));
    let past = vec![crate::PastEvent {
        stops: None,
        ended: EndedEvent {
            event: payment.event,
            transaction: id(7),
            kind: ProposalKind::Pay,
            daa_score: 50,
        },
        recipient: payment.recipient.to_address(igra_group::Network::Simnet),
        amount_sompi: Some(payment.amount.0.to_string()),
    }];

    for _ in 0..2 {
        signer.take(Input::PastEvents { events: past.clone(), reason: "from a backup".to_owned() });
    }

    assert_eq!(signer.coordinator.budgets(signer.now.utc)[0].used, payment.amount);
    assert_eq!(signer.coordinator.past_events(None, 9), past);
}

#[test]
fn a_page_of_changes_has_exactly_its_part_of_the_history() {
    let mut signer = successor();
    signer.take(Input::Chain(tip_at(9_000_000)));
    let paid = |number: u8| crate::PastEvent {
        stops: None,
        ended: EndedEvent {
            event: EventKey::from_bytes([number; 32]),
            transaction: id(number),
            kind: ProposalKind::Pay,
            daa_score: 50,
        },
        recipient: event(1).payment.recipient.to_address(igra_group::Network::Simnet),
        amount_sompi: Some("500000000".to_owned()),
    };
    signer.take(Input::PastEvents { events: (1..=20).map(paid).collect(), reason: "a backup".to_owned() });
    let core = &signer.coordinator;

    let changed = BTreeSet::from([2, 5, 9, 11, 99].map(|number| EventKey::from_bytes([number; 32])));
    assert_eq!(core.changed_events(&changed, changed.first().copied(), 2), (vec![paid(5), paid(9)], vec![]));
}

#[test]
fn an_end_that_is_only_disputed_in_a_history_is_refused_but_not_called_void() {
    let mut signer = successor();
    let disputed =
        EndedEvent { event: key(&event(1)), transaction: id(7), kind: ProposalKind::Void, daa_score: 0 };

    signer.take(ended_there(vec![disputed]));

    let intake = signer.coordinator.intake(&event(1), signer.now);
    assert!(matches!(&intake, Intake::Denied(denial) if denial.code == DenialCode::Disputed), "{intake:?}");
    assert_eq!(signer.coordinator.ended_events(None, 9), [disputed]);
}
