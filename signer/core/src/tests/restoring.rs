//! Tests of a group whose databases were all restored to an earlier state, after the nodes had pruned the blocks since.

use igra_tx::{Coin, ProposalKind, TransactionId};

use super::*;
use crate::{
    EndedEvent, Evidence, Explanation, QuarantineCause, Reason, SourceName, Step, UnixSeconds,
    messages::{AskHistory, History},
    tests::kit::{TIMING, ended_there, group},
};

/// The nodes have pruned the chain before this DAA score.
const TODAY: u64 = 90_000;

/// The signer starts on its database. Its node has pruned the signer's cursor, and shows these UTXOs.
fn comes_back(signer: &mut Signer, coins: Vec<Coin>) {
    loses_its_place(signer);
    signer.wallet_at(TODAY, coins);
}

fn loses_its_place(signer: &mut Signer) {
    signer.restart();
    for other in [0, 2] {
        signer.take(Input::PeerUp(MemberIndex(other)));
    }
    let gap = ChainUpdate { restarted: true, gapless: false, since_birthday: false, ..tip_at(TODAY) };
    signer.take(Input::Chain(gap));
}

fn coins(signer: &Signer, kas: &[u64]) -> Vec<Coin> {
    kas.iter().map(|kas| coin(&signer.group, *kas as u8, *kas)).collect()
}

fn nobody_answers(signer: &mut Signer) {
    (0..8).for_each(|_| drop(signer.after(TIMING.catch_up.0)));
}

/// A request as the verifier passes it on: its evidence begins with its source and its id.
fn request(number: u64, id: &str) -> VerifiedEvent {
    let bytes = borsh::to_vec(&(1u8, "test", id)).unwrap();
    VerifiedEvent { evidence: Evidence { source: SourceName("test".to_owned()), bytes }, ..event(number) }
}

/// Whether the signer approves a payment of the event with the coin of 20 KAS.
fn approves(signer: &mut Signer, event: &VerifiedEvent) -> bool {
    signer.take_and_sign(Input::Event(event.clone()));
    signer.coordinator.facts().would_approve(&proposal_from(signer, event, 20))
}

fn unpaid(signer: &mut Signer, source: Option<&str>, ids: &[&str]) -> Step {
    let (source, ids) = (source.map(|name| SourceName(name.to_owned())), ids.iter().map(|id| id.to_string()));
    signer.take(Input::Unpaid { source, ids: ids.collect(), reason: "anna: our books".to_owned() })
}

fn restored() -> Signer {
    let mut signer = Signer::new(1, Q2);
    let left = coins(&signer, &[20, 30]);
    comes_back(&mut signer, left);
    signer
}

fn released() -> Signer {
    let mut signer = restored();
    nobody_answers(&mut signer);
    assert_eq!(signer.take(Input::ReleaseQuarantine { reason: "anna".to_owned() }).ignored(), None);
    signer
}

fn restarts(signer: &mut Signer) {
    restarts_with(signer, &[20, 30]);
}

fn restarts_with(signer: &mut Signer, kas: &[u64]) {
    signer.restart();
    signer.wallet_at(TODAY + 2, coins(signer, kas));
}

fn tells(signer: &mut Signer, from: u8, ended: Vec<EndedEvent>) {
    let asked = AskHistory { from: 0, to: TODAY, after: None };
    signer.hear(from, &Message::History(History { asked, upto: None, moved: false, ended }));
}

fn paid_in_the_gap(event: &VerifiedEvent) -> EndedEvent {
    let (transaction, kind) = (TransactionId::from_bytes([88; 32]), ProposalKind::Pay);
    EndedEvent { event: key(event), transaction, kind, daa_score: 5_000 }
}

#[test]
fn a_gap_that_nobody_fills_holds_all_payments_and_causes_a_quarantine_however_the_wallet_looks() {
    for shown in [&[10, 20, 30][..], &[20, 30], &[10, 20, 30, 77], &[]] {
        let mut signer = Signer::new(1, Q2);
        let shown = coins(&signer, shown);

        comes_back(&mut signer, shown);

        assert!(!approves(&mut signer, &event(1)));
        nobody_answers(&mut signer);
        assert_eq!(causes(&signer), [QuarantineCause::CoinsUnexplained]);
    }
}

#[test]
fn a_restart_does_not_end_the_hold_for_a_gap() {
    let mut signer = restored();

    restarts(&mut signer);

    assert!(!approves(&mut signer, &event(1)));
    nobody_answers(&mut signer);
    assert_eq!(causes(&signer), [QuarantineCause::CoinsUnexplained]);
}

/// A signer with a gap that an earlier release explained by the wallet's coins, of which it kept one.
fn with_an_explained_gap(mut signer: Signer) -> Signer {
    let shown = coins(&signer, &[10, 20, 30]);
    let kept = borsh::to_vec(&(4_u8, shown[0].outpoint)).unwrap();
    comes_back(&mut signer, shown);
    signer.rows.remove(&(Family::Meta, b"comparison".to_vec())).unwrap();
    signer.rows.insert((Family::Chain, b"old coin".to_vec()), kept);
    restarts_with(&mut signer, &[10, 20, 30]);
    assert!(!signer.rows.contains_key(&(Family::Chain, b"old coin".to_vec())));
    for other in [0, 2] {
        signer.take(Input::PeerUp(MemberIndex(other)));
    }
    signer
}

#[test]
fn a_gap_that_an_earlier_release_explained_stays_explained() {
    let mut signer = with_an_explained_gap(Signer::new(1, Q2));

    nobody_answers(&mut signer);

    assert_eq!(causes(&signer), []);
    assert!(approves(&mut signer, &event(1)));
}

#[test]
fn a_member_that_was_away_continues_without_a_quarantine_once_another_one_has_reported_what_was_paid() {
    let mut signer = restored();
    signer.take(Input::PeerDown(MemberIndex(2)));

    tells(&mut signer, 0, vec![paid_in_the_gap(&event(1))]);
    nobody_answers(&mut signer);

    assert_eq!(causes(&signer), []);
    assert!(!approves(&mut signer, &event(1)) && approves(&mut signer, &event(2)));
}

#[test]
fn a_member_of_a_group_that_trusts_no_peer_continues_once_all_others_know_the_history() {
    let mut signer = Signer::of(group(3, 3, None), 1, policy());
    let left = coins(&signer, &[20, 30]);
    comes_back(&mut signer, left);

    tells(&mut signer, 0, Vec::new());
    assert!(!approves(&mut signer, &event(1)));
    tells(&mut signer, 2, Vec::new());

    assert!(approves(&mut signer, &event(1)));
}

#[test]
fn after_a_release_without_history_a_request_waits_for_a_person() {
    let mut signer = released();
    let invoice = request(1, "invoice-1");

    assert!(!approves(&mut signer, &invoice));
    restarts(&mut signer);

    assert!(!approves(&mut signer, &invoice));
    let (view, group) = (signer.coordinator.session(&key(&invoice)).unwrap(), signer.coordinator.view());
    let explanation = Explanation::of(&view, &group, signer.now.utc);
    assert_eq!((view.state, explanation.reason), (SessionState::Held, Reason::MaybePaid));
    assert!(group.lacks_history && explanation.text.contains("`igra-signer unpaid`"), "{explanation}");
}

#[test]
fn a_person_names_unpaid_requests_by_id_by_the_beginning_of_their_ids_or_by_key() {
    let mut signer = released();
    let ids = ["invoice-1", "invoice-10", "2027-1", "2026-1", "by-key"];
    let requests: Vec<VerifiedEvent> = ids.iter().zip(1..).map(|(id, number)| request(number, id)).collect();

    unpaid(&mut signer, None, &["invoice-1", &key(&requests[4]).to_string()]);
    unpaid(&mut signer, Some("test"), &["2027-*"]);
    unpaid(&mut signer, Some("another"), &["*"]);
    restarts(&mut signer);

    let approved: Vec<bool> = requests.iter().map(|request| approves(&mut signer, request)).collect();
    assert_eq!(approved, [true, false, true, false, true]);
    assert_eq!(unpaid(&mut signer, Some("test"), &["2027-*"]).ignored(), Some(Ignored::Duplicate));
    assert_eq!(signer.coordinator.view().interventions.last().unwrap().about, "ids * of source another");
}

#[test]
fn a_member_that_holds_every_request_is_not_able_until_a_person_says_how_new_ids_begin() {
    let mut signer = released();
    let trouble = |signer: &Signer| signer.coordinator.troubles()[usize::from(signer.me.0)];
    unpaid(&mut signer, None, &["invoice-1"]);
    unpaid(&mut signer, Some("misspelt"), &["2027-*"]);
    assert_eq!(trouble(&signer), Some(crate::Trouble::LacksHistory));

    unpaid(&mut signer, None, &["2027-*"]);

    assert_eq!(trouble(&signer), None);
}

#[test]
fn one_declaration_of_unpaid_ids_is_enough_for_a_wallet_that_never_paid() {
    let mut signer = released();

    unpaid(&mut signer, None, &["*"]);

    assert!(approves(&mut signer, &event(1)) && !signer.coordinator.view().lacks_history);
}

#[test]
fn a_declaration_of_unpaid_ids_does_not_count_before_the_release_or_after_the_next_restore() {
    let mut signer = restored();
    assert_eq!(unpaid(&mut signer, None, &["*"]).ignored(), Some(Ignored::AwaitsHistory));

    let mut signer = released();
    unpaid(&mut signer, None, &["*"]);
    restarts(&mut signer);
    let gap = ChainUpdate { restarted: true, gapless: false, since_birthday: false, ..tip_at(2 * TODAY) };
    signer.take(Input::Chain(gap));
    signer.wallet_at(2 * TODAY, coins(&signer, &[20]));
    nobody_answers(&mut signer);
    signer.take(Input::ReleaseQuarantine { reason: "anna".to_owned() });

    assert!(!approves(&mut signer, &event(1)));
}

#[test]
fn a_request_that_may_be_paid_neither_expires_nor_is_voided_until_it_is_declared_unpaid() {
    let mut signer = released();
    let late = VerifiedEvent { deadline: Some(UnixSeconds(5)), ..request(1, "old") };

    signer.take(Input::Event(late.clone()));
    assert_eq!(state(&signer, &late), SessionState::Held);
    assert_eq!(signer.coordinator.facts().void_reason(&key(&late)), None);
    signer.after(61_000);

    assert_eq!(signer.coordinator.events.sessions.len(), 0, "it takes no memory");
    assert_eq!(state(&signer, &late), SessionState::Held);
    unpaid(&mut signer, None, &["old"]);
    assert_eq!(state(&signer, &late), SessionState::Expired);
}

#[test]
fn a_history_ends_the_hold_whether_it_comes_from_a_file_or_a_member() {
    let from_a_file = |signer: &mut Signer| {
        signer.take(ended_there(vec![paid_in_the_gap(&event(1))]));
        signer.take(Input::HistoryKnown { through: TODAY, reason: "anna".to_owned() });
    };
    let from_members = |signer: &mut Signer| {
        [0, 2].into_iter().for_each(|from| tells(signer, from, vec![paid_in_the_gap(&event(1))]))
    };
    for tell in [from_a_file, from_members] {
        let mut signer = released();

        tell(&mut signer);

        assert!(!approves(&mut signer, &event(1)) && approves(&mut signer, &event(2)));
    }
}

#[test]
fn a_release_without_a_gap_holds_nothing() {
    let mut signer = Signer::new(1, Q2);
    signer.restart_alone(crate::StoreWarnings { backup: false, other_volume: true });
    signer.greeted();
    signer.wallet(coins(&signer, &[10, 20, 30]));

    signer.take(Input::ReleaseQuarantine { reason: "anna: only its name was changed".to_owned() });

    assert!(approves(&mut signer, &event(1)));
}

#[test]
fn a_request_in_the_backup_does_not_expire_while_the_restored_node_catches_up() {
    let (mut signer, waiting) = approver(Q2);
    signer.now.utc.0 += 7 * 86_400;

    signer.restart();
    assert_eq!(state(&signer, &waiting), SessionState::Held);
    signer.after(61_000);
    assert_eq!(state(&signer, &waiting), SessionState::Held);
    let left = coins(&signer, &[20, 30]);
    comes_back(&mut signer, left);

    assert_eq!(state(&signer, &waiting), SessionState::Held);
}

/// Gives the signer an unfilled gap up to `TODAY`, and then a second gap. Returns the query for the second gap.
fn has_two_gaps(signer: &mut Signer) -> AskHistory {
    signer.take(Input::Chain(tip_at(TODAY + 1_000)));
    let gap = ChainUpdate { restarted: true, gapless: false, since_birthday: false, ..tip_at(2 * TODAY) };
    signer.take(Input::Chain(gap));
    signer.wallet_at(2 * TODAY, coins(signer, &[20, 30]));
    AskHistory { from: TODAY + 1_000 - crate::tests::kit::DEPTHS.final_, to: 2 * TODAY, after: None }
}

#[test]
fn an_old_gap_that_nobody_can_fill_does_not_keep_a_member_from_asking_about_a_new_one() {
    let mut signer = with_an_explained_gap(Signer::new(1, Q2));
    let asked = has_two_gaps(&mut signer);

    for from in [0, 2] {
        signer.hear(from, &Message::History(History { asked, upto: None, moved: false, ended: Vec::new() }));
    }
    nobody_answers(&mut signer);

    assert_eq!(causes(&signer), []);
    assert!(approves(&mut signer, &event(1)));
}

#[test]
fn answers_about_an_old_gap_do_not_end_the_hold_for_a_new_one() {
    let mut signer = with_an_explained_gap(Signer::of(group(3, 3, None), 1, policy()));
    has_two_gaps(&mut signer);

    [0, 2].into_iter().for_each(|from| tells(&mut signer, from, Vec::new()));

    assert!(!approves(&mut signer, &event(1)));
}

#[test]
fn a_member_that_an_earlier_version_released_without_its_history_holds_requests_too() {
    let mut signer = released();
    signer.rows.remove(&(Family::Meta, b"lost_history".to_vec())).unwrap();

    restarts(&mut signer);

    assert!(!approves(&mut signer, &event(1)));
}

#[test]
fn a_new_database_beside_an_emptied_wallet_holds_requests_if_its_key_predates_the_pruning_point() {
    for since_birthday in [false, true] {
        let mut signer = Signer::new(1, Q2);
        signer.rows.clear();
        signer.restart();
        signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday, ..tip_at(TODAY) }));
        signer.wallet_at(TODAY, Vec::new());

        signer.wallet_at(TODAY, coins(&signer, &[20]));

        assert_eq!(approves(&mut signer, &event(1)), since_birthday);
        unpaid(&mut signer, None, &["*"]);
        assert!(approves(&mut signer, &event(1)));
    }
}
