//! Tests of gaps: a member whose node has pruned part of the chain gets that part's payment history from its peers.

use igra_tx::{ProposalKind, TransactionId};

use super::*;
use crate::{
    AuditEntry, AuditFact, Incomplete, Intervention, InterventionKind, Missing, Step, StoreWarnings,
    messages::{AskHistory, EndedEvent, Hello, History},
    records::{Gap, GapList, GapState},
    tests::kit::{TIMING, ended_there},
};

const PAID: TransactionId = TransactionId::from_bytes([88; 32]);
const HERE: u64 = 90_000;

/// A signer restored from a backup, whose node has pruned blocks after 170. It trusts what both other members report.
fn forgetful() -> Signer {
    back_with(StoreWarnings { backup: true, other_volume: false })
}

/// Like [`forgetful`], but without a backup: the signer was only away.
fn away() -> Signer {
    back_with(StoreWarnings::default())
}

fn back_with(warnings: StoreWarnings) -> Signer {
    let mut signer = Signer::new(1, Q3);
    signer.take(Input::Chain(tip_at(200)));
    signer.restart_alone(warnings);
    for other in [0, 2] {
        signer.take(Input::PeerUp(MemberIndex(other)));
    }
    signer.greeted();
    signer.take(Input::Chain(ChainUpdate {
        gapless: false,
        since_birthday: false,
        restarted: true,
        ..tip_at(HERE)
    }));
    signer
}

fn asked() -> AskHistory {
    AskHistory { from: 170, to: HERE, after: None }
}

fn ended(id: u64, transaction: TransactionId) -> EndedEvent {
    let (event, kind) = (key(&event(id)), ProposalKind::Pay);
    EndedEvent { event, transaction, kind, daa_score: 40_000 }
}

fn history(asked: AskHistory, mut ended: Vec<EndedEvent>) -> History {
    ended.sort();
    History { asked, upto: None, moved: false, ended }
}

fn tells(signer: &mut Signer, from: u8, ended: Vec<EndedEvent>) -> Step {
    signer.hear(from, &Message::History(history(asked(), ended)))
}

fn is_open(signer: &Signer) -> bool {
    signer.coordinator.gaps.list.open().is_some()
}

fn histories_asked(step: &Step) -> Vec<(To, AskHistory)> {
    let sent = step.sent().into_iter().filter_map(|(to, message)| match message {
        Message::AskHistory(ask) => Some((to, ask)),
        _ => None,
    });
    sent.collect()
}

fn histories_told(step: &Step) -> Vec<History> {
    let sent = step.sent().into_iter().filter_map(|(_, message)| match message {
        Message::History(history) => Some(history),
        Message::PaidHistory(paid) => Some(paid.page),
        Message::MarkedHistory(marked) => Some(marked.history.page),
        _ => None,
    });
    sent.collect()
}

#[test]
fn a_gap_reaches_from_the_last_final_point_to_the_nodes_pruning_point() {
    let mut signer = Signer::new(1, Q3);
    signer.take(Input::Chain(tip_at(200)));
    signer.restart();
    let begins = ChainUpdate {
        gapless: false,
        since_birthday: false,
        restarted: true,
        cursor_daa: 5_000,
        ..tip_at(HERE)
    };
    signer.take(Input::Chain(begins.clone()));
    assert_eq!(
        signer.coordinator.gaps.list,
        GapList(vec![Gap { from: 170, to: 5_000, state: GapState::Open }])
    );

    let mut signer = Signer::new(1, Q3);
    signer.take(Input::Chain(tip_at(6_000)));
    signer.take(Input::Chain(begins));
    assert_eq!(
        signer.coordinator.gaps.list,
        GapList::default(),
        "the node's memory begins before what was final here"
    );
}

#[test]
fn each_member_is_queried_until_it_has_sent_the_history_of_the_gap() {
    let mut signer = forgetful();
    let to = |member| (To::Member(MemberIndex(member)), asked());
    assert_eq!(histories_asked(&signer.after(TIMING.catch_up.0)), [to(0), to(2)]);
    tells(&mut signer, 0, Vec::new());
    assert_eq!(histories_asked(&signer.after(TIMING.catch_up.0)), [to(2)]);
    tells(&mut signer, 2, Vec::new());
    assert!(!is_open(&signer));
    assert_eq!(histories_asked(&signer.after(TIMING.catch_up.0)), []);
}

#[test]
fn invariant_11_what_f_and_one_members_say_ended_in_a_gap_is_final_and_the_gap_is_closed_for_good() {
    let mut signer = forgetful();
    tells(&mut signer, 0, vec![ended(1, PAID), ended(2, PAID)]);
    assert!(is_open(&signer), "one member alone may lie, or leave something out");
    let step = tells(&mut signer, 2, vec![ended(1, PAID), ended(2, PAID)]);
    assert!(!is_open(&signer));
    // The audit log is written in the same batch, so it is synced too.
    let is_log = |row: &crate::Row| row.family == Family::Audit || row.key == crate::records::AUDIT;
    let mut written = step.writes.iter().filter(|row| row.value.is_some() && !is_log(row));
    assert!(rows(&step, Family::Tombstone) == 2 && written.all(|row| row.promise));
    signer.restart();
    assert!(!is_open(&signer));
    for id in [1, 2] {
        assert_eq!(state(&signer, &event(id)), SessionState::Paid);
    }
}

#[test]
fn an_event_that_fewer_than_f_plus_one_members_name_is_refused_for_ever_and_never_shown_as_paid() {
    let mut signer = forgetful();
    tells(&mut signer, 0, vec![ended(1, PAID)]);
    tells(&mut signer, 2, Vec::new());
    assert!(!is_open(&signer));
    let reason = "released".to_owned();
    signer.take(Input::ReleaseQuarantine { reason });
    signer.restart();
    assert_eq!(signer.take(Input::Event(event(1))).ignored(), Some(Ignored::Denied));
    let from = MemberIndex(0);
    signer.take(Input::Verified { from, event: event(1) });
    assert_eq!(state(&signer, &event(1)), SessionState::Denied);
    let coins = [10, 20, 30].map(|kas| coin(&signer.group, kas as u8, kas));
    signer.wallet(coins.to_vec());
    let proposal = proposal_from(&signer, &event(1), 10);
    assert_eq!(signer.hear(0, &propose(0, &proposal)).refusals(), [RefusalCode::Policy]);
    // The event cannot be voided either: it may have been paid.
    signer.take(Input::Cancel { event: key(&event(1)), by: "an administrator".to_owned() });
    let refused = signer
        .coordinator
        .facts()
        .check_purpose(&Proposal { kind: ProposalKind::Void, ..proposal })
        .unwrap_err();
    assert_eq!((refused.code, refused.detail.as_str()), (RefusalCode::Policy, "disputed"));
}

#[test]
fn members_agree_on_a_payment_although_one_only_estimates_its_daa_score() {
    for scores in [[40_000, 70_000], [70_000, 40_000]] {
        let mut signer = forgetful();
        for (from, daa_score) in [0, 2].into_iter().zip(scores) {
            tells(&mut signer, from, vec![EndedEvent { daa_score, ..ended(1, PAID) }]);
        }
        assert_eq!(state(&signer, &event(1)), SessionState::Paid);
        let stone = signer.coordinator.archive.tombstone(&key(&event(1))).unwrap();
        assert_eq!(stone.daa_score, 70_000, "the lower score may be a lie");
    }
}

#[test]
fn a_member_reports_no_interval_that_ends_before_its_own_gap_does() {
    let mut signer = away();
    for (from, daa_score) in [(0, 40_000), (2, HERE)] {
        tells(&mut signer, from, vec![EndedEvent { daa_score, ..ended(1, PAID) }]);
    }
    signer.take(Input::Chain(tip_at(HERE + 100)));

    for (to, pages) in [(50_000, 0), (HERE, 1)] {
        let step = signer.hear(0, &Message::AskHistory(AskHistory { to, ..asked() }));
        assert_eq!(histories_told(&step).len(), pages, "up to {to}");
    }
}

#[test]
fn an_event_is_not_disputed_any_more_once_the_chain_shows_it() {
    let mut signer = forgetful();
    tells(&mut signer, 0, vec![ended(1, PAID)]);
    tells(&mut signer, 2, Vec::new());
    let proposal = proposal_from(&signer, &event(1), 10);
    signer.accept(1, HERE + 1, HERE + 40, &[&proposal]);
    assert!(signer.coordinator.events.disputed.is_empty());
    signer.restart();
    assert!(signer.coordinator.events.disputed.is_empty());
    assert_eq!(state(&signer, &event(1)), SessionState::Paid);
}

#[test]
fn members_that_may_have_lost_records_do_not_close_a_gap() {
    let mut signer = forgetful();
    let hello = Hello { tag: Some([4; 32]), ..signer.hello() };
    signer.hear(2, &Message::Hello(hello));
    tells(&mut signer, 0, Vec::new());
    tells(&mut signer, 2, Vec::new());
    signer.after(TIMING.catch_up.0);
    assert!(is_open(&signer));
}

#[test]
fn one_member_that_says_the_group_has_moved_keeps_the_gap_open_and_two_end_payments() {
    let mut signer = forgetful();
    let moved = || Message::History(History { moved: true, ..history(asked(), Vec::new()) });
    signer.hear(0, &moved());
    tells(&mut signer, 2, Vec::new());
    assert!(is_open(&signer) && !signer.coordinator.readiness.past.moved);
    // The other member was behind. When it is queried again later, it reports the move too.
    (0..14).for_each(|_| drop(signer.after(TIMING.catch_up.0)));
    signer.hear(0, &moved());
    signer.hear(2, &moved());
    assert!(!is_open(&signer) && signer.coordinator.readiness.past.moved);

    let mut signer = forgetful();
    signer.hear(0, &moved());
    signer.hear(2, &moved());
    assert!(!is_open(&signer) && signer.coordinator.readiness.past.moved);
}

#[test]
fn a_history_comes_in_pages_and_a_page_that_was_not_asked_for_is_ignored() {
    let mut signer = forgetful();
    let all: Vec<EndedEvent> = history(asked(), (1..9).map(|id| ended(id, PAID)).collect()).ended;
    let page = |after: Option<EventKey>, upto: Option<EventKey>| {
        let within = |one: &&EndedEvent| {
            after.is_none_or(|after| one.event > after) && upto.is_none_or(|upto| one.event <= upto)
        };
        let ended = all.iter().filter(within).copied().collect();
        History { upto, ..history(AskHistory { after, ..asked() }, ended) }
    };
    let middle = Some(all[3].event);
    signer.hear(2, &Message::History(page(None, None)));
    assert!(
        signer.coordinator.archive.tombstones_after(None, 100).is_empty(),
        "one member alone may leave something out"
    );
    let step = signer.hear(0, &Message::History(page(None, middle)));
    assert_eq!(signer.coordinator.archive.tombstones_after(None, 100).len(), 4, "both have told so much");
    let next = AskHistory { after: middle, ..asked() };
    assert_eq!(histories_asked(&step), [(To::Member(MemberIndex(0)), next)]);
    let early = EndedEvent { daa_score: 100, ..all[7] };
    let wrong = [
        page(None, middle),
        History { upto: middle, ..page(middle, None) },
        History { ended: vec![all[5], all[4]], ..page(middle, None) },
        History { ended: vec![all[2]], ..page(middle, None) },
        History { ended: vec![early], ..page(middle, None) },
        History { asked: AskHistory { to: 1, ..next }, ..page(middle, None) },
    ];
    for page in wrong {
        assert_eq!(signer.hear(0, &Message::History(page)).ignored(), Some(Ignored::NotAsked));
    }
    signer.hear(0, &Message::History(page(middle, None)));
    assert_eq!((is_open(&signer), signer.coordinator.archive.tombstones_after(None, 100).len()), (false, 8));
}

/// Events in the order of their keys.
fn ended_in_order(numbers: std::ops::Range<u64>) -> Vec<EndedEvent> {
    let key = |number: u64| {
        let mut bytes = [0; 32];
        bytes[..8].copy_from_slice(&number.to_be_bytes());
        EventKey::from_bytes(bytes)
    };
    let (transaction, kind, daa_score) = (PAID, ProposalKind::Pay, 40_000);
    numbers.map(|number| EndedEvent { event: key(number), transaction, kind, daa_score }).collect()
}

#[test]
fn a_gap_is_closed_however_many_events_ended_in_it() {
    const PAGE: u64 = crate::messages::MAX_HISTORY_EVENTS as u64;
    const PAGES: u64 = 265;
    let mut signer = forgetful();
    let mut after = None;
    for page in 0..PAGES {
        let ended = ended_in_order(page * PAGE..(page + 1) * PAGE);
        let upto = ended.last().map(|last| last.event).filter(|_| page + 1 < PAGES);
        let told = History { upto, ..history(AskHistory { after, ..asked() }, ended) };
        for from in [0, 2] {
            assert_eq!(signer.hear(from, &Message::History(told.clone())).ignored(), None, "page {page}");
        }
        after = upto;
    }
    assert!(!is_open(&signer));
    let last = ended_in_order(PAGES * PAGE - 1..PAGES * PAGE)[0].event;
    assert!(signer.coordinator.archive.has_ended(&last) && signer.coordinator.events.disputed.is_empty());
}

#[test]
fn a_member_that_invents_events_without_end_is_no_longer_trusted() {
    const PAGE: u64 = crate::messages::MAX_HISTORY_EVENTS as u64;
    let mut signer = forgetful();
    tells(&mut signer, 0, Vec::new());
    let (mut after, mut refused) = (None, None);
    for page in 0..300 {
        let made_up = ended_in_order(page * PAGE..(page + 1) * PAGE);
        let upto = made_up.last().map(|last| last.event);
        let told = History { upto, ..history(AskHistory { after, ..asked() }, made_up) };
        refused = signer.hear(2, &Message::History(told)).ignored();
        after = upto;
        if refused.is_some() {
            break;
        }
    }
    assert_eq!(refused, Some(Ignored::TooMany));
    assert!(is_open(&signer), "the other one alone may leave something out");
    assert_eq!(histories_asked(&signer.after(TIMING.catch_up.0)), []);
}

#[test]
fn a_restart_in_the_middle_of_a_history_begins_it_again() {
    let mut signer = forgetful();
    let all = ended_in_order(0..10);
    let page = |after: Option<EventKey>, upto: Option<EventKey>, ended: &[EndedEvent]| {
        let told = history(AskHistory { after, ..asked() }, ended.to_vec());
        Message::History(History { upto, ..told })
    };
    let middle = Some(all[4].event);
    for from in [0, 2] {
        signer.hear(from, &page(None, middle, &all[..5]));
    }
    assert!(signer.coordinator.archive.has_ended(&all[4].event));

    signer.restart();
    for other in [0, 2] {
        signer.take(Input::PeerUp(MemberIndex(other)));
    }
    signer.take(Input::Chain(tip_at(HERE)));

    assert!(is_open(&signer), "the events that are left are not known");
    let steps = [0, 2].map(|from| signer.hear(from, &page(None, None, &all)));
    assert!(steps.iter().all(|step| step.alarms.is_empty()), "{steps:?}");
    assert_eq!((is_open(&signer), signer.coordinator.archive.tombstones_after(None, 100).len()), (false, 10));
}

#[test]
fn a_member_that_sends_small_pages_or_invents_events_does_not_hold_up_the_others() {
    let mut signer = Signer::of(crate::tests::kit::group(5, 3, Some(4)), 1, policy());
    signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    for other in [0, 2, 3, 4] {
        signer.take(Input::PeerUp(MemberIndex(other)));
        let hello = signer.hello();
        signer.hear(other, &Message::Hello(hello));
    }
    let begins = ChainUpdate { gapless: false, since_birthday: false, restarted: true, ..tip_at(HERE) };
    signer.take(Input::Chain(begins));
    let gap = signer.coordinator.gaps.list.open().unwrap();
    let asked = AskHistory { from: gap.from, to: gap.to, after: None };
    let all = ended_in_order(0..10);
    let invented = EndedEvent { transaction: TransactionId::from_bytes([1; 32]), ..all[0] };
    let liar = History { upto: Some(all[0].event), ..history(asked, vec![invented]) };
    signer.hear(0, &Message::History(liar));
    for other in [2, 3, 4] {
        signer.hear(other, &Message::History(history(asked, all.clone())));
    }
    assert_eq!((is_open(&signer), signer.coordinator.archive.tombstones_after(None, 100).len()), (false, 10));
    assert!(signer.coordinator.events.disputed.is_empty(), "what has ended is not in doubt");
}

#[test]
fn a_member_reports_the_history_only_for_an_interval_that_it_knows() {
    let (mut signer, event, proposal) = approved(Q3);
    signer.accept(1, 200, 240, &[&proposal]);
    let ask = |from, to| Message::AskHistory(AskHistory { from, to, after: None });
    let ended = EndedEvent {
        event: key(&event),
        transaction: proposal.transaction_id(),
        kind: ProposalKind::Pay,
        daa_score: 200,
    };
    let step = signer.hear(0, &ask(100, 205));
    assert_eq!(histories_told(&step), [history(AskHistory { from: 100, to: 205, after: None }, vec![ended])]);
    assert_eq!(histories_told(&signer.hear(0, &ask(0, 199)))[0].ended, []);
    assert_eq!(signer.hear(0, &ask(100, 211)).ignored(), Some(Ignored::NotFollowed), "not final yet");

    signer.take(Input::Chain(ChainUpdate {
        gapless: false,
        since_birthday: false,
        restarted: true,
        cursor_daa: 300,
        ..tip_at(400)
    }));
    signer.take(Input::Chain(tip_at(400)));
    assert_eq!(signer.hear(0, &ask(250, 350)).ignored(), Some(Ignored::NotFollowed));
    assert_eq!(signer.hear(0, &ask(301, 350)).ignored(), None);
    signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    signer.take(Input::Chain(tip_at(400)));
    assert_eq!(signer.hear(0, &ask(301, 350)).ignored(), Some(Ignored::NotFollowed), "in quarantine");
}

#[test]
fn a_member_passes_on_the_history_that_it_received_unless_some_of_it_is_disputed() {
    for is_disputed in [false, true] {
        let mut signer = away();
        let mut told = vec![ended(1, PAID)];
        told.extend(is_disputed.then(|| EndedEvent { daa_score: 0, ..ended(2, PAID) }));
        signer.take(ended_there(told));
        signer.complete_history(HERE);
        signer.take(Input::Chain(tip_at(HERE + 100)));

        let pages = histories_told(&signer.hear(0, &Message::AskHistory(asked())));

        assert_eq!(pages, Vec::from_iter((!is_disputed).then(|| history(asked(), vec![ended(1, PAID)]))));
    }
}

#[test]
fn a_chain_that_is_still_being_read_counts_as_followed_up_to_its_last_block() {
    let mut signer = Signer::new(1, Q3);
    signer.take(Input::Chain(ChainUpdate { cursor_daa: 500, ..tip_at(HERE) }));
    let ask = |to| Message::AskHistory(AskHistory { from: 100, to, after: None });
    assert_eq!(signer.hear(0, &ask(471)).ignored(), Some(Ignored::NotFollowed));
    assert_eq!(signer.hear(0, &ask(470)).ignored(), None);
}

/// Delivers to one signer the messages that another one sent in a step.
fn carry(from: &Signer, to: &mut Signer, step: &Step) -> Vec<Step> {
    let me = to.me;
    let sent = step.sent().into_iter().filter(|(whom, _)| [To::Member(me), To::All].contains(whom));
    sent.map(|(_, message)| to.hear(from.me.0, &message)).collect()
}

#[test]
fn a_member_that_followed_the_chain_sends_the_history_to_a_member_with_a_gap_until_the_gap_is_closed() {
    let (mut knows, _, proposal) = approved(Q2);
    knows.accept(1, 200, 240, &[&proposal]);
    knows.accept(2, 300, 400, &[&proposal_from(&knows, &event(2), 20)]);
    let mut forgot = Signer::new(2, Q2);
    forgot.take(Input::Chain(tip_at(150)));
    forgot.restart_alone(StoreWarnings { backup: true, other_volume: false });
    forgot.take(Input::PeerUp(knows.me));
    let hello = Message::Hello(forgot.hello());
    forgot.hear(knows.me.0, &hello);
    let begins = ChainUpdate {
        gapless: false,
        since_birthday: false,
        restarted: true,
        cursor_daa: 350,
        ..tip_at(400)
    };
    forgot.take(Input::Chain(begins));

    let asks = forgot.after(TIMING.catch_up.0);
    for answer in carry(&forgot, &mut knows, &asks) {
        carry(&knows, &mut forgot, &answer);
    }

    assert!(!is_open(&forgot), "{:?}", forgot.coordinator.gaps.list);
    assert_eq!([1, 2].map(|id| state(&forgot, &event(id))), [SessionState::Paid; 2]);
}

#[test]
fn a_gap_that_may_hide_a_mark_needs_a_confirmation_although_a_peer_has_its_history() {
    let nothing = |_: &mut Signer| {};
    let gap_filled_from_a_file = |signer: &mut Signer| {
        signer.take(Input::Chain(gap_until(350)));
        signer.complete_history(350);
    };

    assert!(!doubts_its_stops(nothing, reads_mark(100)), "the gap begins at 120");
    assert!(doubts_its_stops(nothing, reads_mark(200)));
    assert!(!doubts_its_stops(reads_mark(140), reads_mark(140)), "it has read that mark itself");
    assert!(doubts_its_stops(reads_mark(140), reads_mark(200)));
    assert!(doubts_its_stops(nothing, gap_filled_from_a_file));
}

#[test]
fn a_gap_needs_a_confirmation_if_no_peer_can_say_whether_it_hides_a_mark() {
    let from_a_file = |signer: &mut Signer| {
        let known = Input::HistoryKnown { through: 350, reason: "anna: from a backup".to_owned() };
        assert_eq!(signer.take(known).ignored(), None);
    };
    let nothing: fn(&mut Signer) = |_| {};

    for (before_snapshot, after_gap) in [
        (nothing, from_a_file as fn(&mut Signer)),
        (confirmed_quarantine, from_a_file),
        (confirmed_quarantine, nothing),
        (imported_wallet, from_a_file),
    ] {
        let mut reverted = Signer::new(2, Q2);
        reverted.take(Input::Chain(tip_at(150)));
        before_snapshot(&mut reverted);
        reverted.restart_alone(StoreWarnings::default());
        reverted.take(Input::Chain(gap_until(350)));

        after_gap(&mut reverted);
        let in_quarantine = Hello { tag: Some([7; 32]), ..reverted.hello() };
        reverted.hear(0, &Message::Hello(in_quarantine));

        assert!(reverted.coordinator.view().quarantine.is_some_and(|it| it.needs_confirmation()));
    }
}

#[test]
fn a_history_file_cancels_no_confirmation_that_came_after_the_gap() {
    for restarts in [false, true] {
        let mut signer = Signer::new(2, Q2);
        imported_wallet(&mut signer);
        assert_eq!(signer.confirm_records().ignored(), None);
        if restarts {
            signer.restart_alone(StoreWarnings::default());
        }

        let known = Input::HistoryKnown { through: 150, reason: "anna: from a file".to_owned() };
        assert_eq!(signer.take(known).ignored(), None);

        assert!(signer.coordinator.view().quarantine.is_some_and(|it| !it.needs_confirmation()));
    }
}

/// Gives the signer a new database, and a wallet that is older than the Kaspa node's blocks.
fn imported_wallet(signer: &mut Signer) {
    signer.rows.clear();
    signer.restart();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(150) }));
    signer.wallet_at(150, vec![Coin { daa_score: 1, ..coin(&signer.group, 10, 10) }]);
    assert!(is_open(signer));
}

fn confirmed_quarantine(signer: &mut Signer) {
    signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    signer.greeted();
    signer.take(Input::Chain(tip_at(150)));
    signer.wallet_at(150, vec![Coin { daa_score: 1, ..coin(&signer.group, 10, 10) }]);
    assert_eq!(signer.confirm_records().ignored(), None);
    assert!(signer.coordinator.view().quarantine.is_some_and(|it| !it.needs_confirmation()));
}

fn reads_mark(daa_score: u64) -> impl Fn(&mut Signer) {
    move |signer| {
        let mark = swept(signer, igra_tx::Tag::from_bytes(*b"stopmark of the member that asks"));
        signer.accept(1, daa_score, daa_score.max(150), &[&mark]);
    }
}

fn gap_until(cursor_daa: u64) -> ChainUpdate {
    ChainUpdate { gapless: false, since_birthday: false, restarted: true, cursor_daa, ..tip_at(500) }
}

/// Reverts a member to DAA score 150, and lets a peer close its gap. The arguments say what each has done before.
fn doubts_its_stops(before_snapshot: impl Fn(&mut Signer), at_peer: impl Fn(&mut Signer)) -> bool {
    let mut peer = Signer::new(1, Q2);
    at_peer(&mut peer);
    peer.restart();
    peer.take(Input::Chain(tip_at(500)));
    let mut reverted = Signer::new(2, Q2);
    reverted.take(Input::Chain(tip_at(150)));
    before_snapshot(&mut reverted);
    reverted.restart_alone(StoreWarnings::default());
    reverted.take(Input::PeerUp(peer.me));
    let hello = Message::Hello(reverted.hello());
    reverted.hear(peer.me.0, &hello);
    reverted.take(Input::Chain(gap_until(350)));

    let asks = reverted.after(TIMING.catch_up.0);
    for answer in carry(&reverted, &mut peer, &asks) {
        carry(&peer, &mut reverted, &answer);
    }

    assert!(!is_open(&reverted), "{:?}", reverted.coordinator.gaps.list);
    reverted.coordinator.view().quarantine.is_some_and(|it| it.needs_confirmation())
}

#[test]
fn a_long_history_is_sent_in_pages_that_fit_a_message() {
    let mut signer = Signer::new(1, Q2);
    for id in 0..20 {
        let many: Vec<_> = (0..60).map(|part| event(id * 60 + part).payment).collect();
        let view = &signer.coordinator.chain.view.clone();
        let body = draft(&signer.group, view, &many[..1]).unwrap();
        let mut events: Vec<EventKey> = many.iter().map(|payment| payment.event).collect();
        events.sort();
        let payload = igra_tx::payload::encode(ProposalKind::Pay, &events, &BTreeSet::new());
        signer.accept(1, 200 + id, 300, &[&Proposal { payload, ..body }]);
    }
    let mut ask = AskHistory { from: 0, to: 250, after: None };
    let mut told = BTreeSet::new();
    for page in 0.. {
        let step = signer.hear(0, &Message::AskHistory(ask));
        let [history] = histories_told(&step).try_into().unwrap();
        assert!(step.sent().iter().all(|(_, page)| page.encode().len() <= crate::messages::MAX_BODY_BYTES));
        told.extend(history.ended.iter().map(|ended| ended.event));
        ask.after = history.upto;
        if ask.after.is_none() {
            assert!((2..6).contains(&page), "{page}");
            break;
        }
    }
    assert_eq!(told.len(), 1_200);
}

#[test]
fn a_member_that_an_administrator_released_still_queries_the_history_of_its_gap() {
    let mut signer = forgetful();
    signer.take(Input::ReleaseQuarantine { reason: "released".to_owned() });
    assert!(!is_open(&signer), "released, it does not wait for its history");
    assert!(signer.coordinator.gaps.list.contains(500), "but it tells nobody of it");
    let to = |member| (To::Member(MemberIndex(member)), asked());
    assert_eq!(histories_asked(&signer.after(TIMING.catch_up.0)), [to(0), to(2)]);
}

#[test]
fn a_member_that_was_away_fetches_the_missing_history_and_can_serve_all_of_it_again() {
    let mut signer = away();
    assert!(signer.coordinator.readiness.quarantine.is_none());
    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Gap));
    assert_eq!(histories_asked(&signer.after(TIMING.catch_up.0)).len(), 2);
    for from in [0, 2] {
        tells(&mut signer, from, vec![ended(1, PAID)]);
    }
    assert_eq!(signer.coordinator.knows_ended_through(), Ok(HERE - 30));
    assert_eq!(state(&signer, &event(1)), SessionState::Paid);
    assert_eq!(histories_asked(&signer.after(TIMING.catch_up.0)), []);
}

#[test]
fn a_released_member_queries_for_a_while_and_then_pauses_if_nobody_has_the_history() {
    let mut signer = forgetful();
    signer.take(Input::ReleaseQuarantine { reason: "anna".to_owned() });
    let mut rounds =
        |number: u32, ms: u64| (0..number).filter(|_| !histories_asked(&signer.after(ms)).is_empty()).count();
    assert_eq!(rounds(50, TIMING.catch_up.0), 12);
    assert_eq!(rounds(1, 3_600_000), 1);
}

#[test]
fn a_member_that_was_away_does_not_dispute_an_event_that_only_one_member_names() {
    let mut signer = away();
    tells(&mut signer, 0, vec![ended(1, PAID)]);
    tells(&mut signer, 2, Vec::new());
    assert!(is_open(&signer) && signer.coordinator.events.disputed.is_empty());
    assert_eq!(histories_asked(&signer.after(TIMING.catch_up.0)).len(), 2, "they are asked again");
}

#[test]
fn an_event_that_more_members_leave_out_than_may_be_faulty_has_not_ended() {
    let mut signer = Signer::of(crate::tests::kit::group(4, 3, Some(3)), 1, policy());
    for other in [0, 2, 3] {
        signer.take(Input::PeerUp(MemberIndex(other)));
        let hello = signer.hello();
        signer.hear(other, &Message::Hello(hello));
    }
    let begins = ChainUpdate { gapless: false, since_birthday: false, restarted: true, ..tip_at(HERE) };
    signer.take(Input::Chain(begins));
    let asked = AskHistory { from: 0, to: HERE, after: None };
    for (from, told) in [(0, vec![ended(1, PAID)]), (2, Vec::new()), (3, Vec::new())] {
        signer.hear(from, &Message::History(history(asked, told)));
    }
    assert!(!is_open(&signer) && signer.coordinator.events.disputed.is_empty());
    assert_eq!(signer.take(Input::Event(event(1))).ignored(), None);
}

#[test]
fn a_new_database_beside_an_emptied_wallet_learns_from_the_others_that_its_group_is_not_new() {
    let mut signer = Signer::new(1, Q3);
    signer.rows.clear();
    signer.restart();
    for other in [0, 2] {
        signer.take(Input::PeerUp(MemberIndex(other)));
    }
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(HERE) }));
    signer.wallet(Vec::new());
    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Assumed));
    let asked = AskHistory { from: 0, to: HERE, after: None };
    for from in [0, 2] {
        let told = History { moved: true, ..history(asked, vec![ended(1, PAID)]) };
        signer.hear(from, &Message::History(told));
    }
    signer.restart();
    assert_eq!(signer.coordinator.knows_ended_through(), Ok(HERE - 30));
    assert_eq!(signer.take(Input::Event(event(1))).ignored(), Some(Ignored::FinalEvent));
    assert!(signer.coordinator.readiness.past.moved);
    signer.take(Input::Chain(tip_at(HERE + 30)));
    let ask = Message::AskHistory(asked);
    assert_eq!(histories_told(&signer.hear(0, &ask))[0].ended, [ended(1, PAID)]);
}

#[test]
fn coins_of_a_chain_that_was_reorganised_are_not_approved_before_the_node_shows_them_again() {
    let (mut signer, event) = approver(Q3);
    signer.take(Input::Chain(ChainUpdate { restarted: true, ..tip_at(100) }));
    let proposal = proposal_from(&signer, &event, 10);
    assert_eq!(signer.hear(0, &propose(0, &proposal)).refusals(), [RefusalCode::NodeNotSynced]);
    let coins = [10, 20, 30].map(|kas| coin(&signer.group, kas as u8, kas));
    let step = signer.wallet(coins.to_vec());
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
}

#[test]
fn a_signer_whose_coins_are_swept_leaves_quarantine_as_soon_as_its_gap_is_closed() {
    let mut signer = forgetful();
    signer.take(Input::Drawn([7; 32]));
    let home = coin(&signer.group, 1, 1).script;
    let tag = signer.coordinator.readiness.own_tag().unwrap();
    let sweep = swept(&signer, tag);
    signer.accept(1, HERE + 5, HERE + 50, &[&sweep]);
    let outpoint = Outpoint { transaction: sweep.transaction_id(), index: 0 };
    let made = igra_tx::Coin { outpoint, daa_score: HERE + 5, script: home, ..coin(&signer.group, 1, 9) };
    let update = crate::WalletUpdate {
        virtual_daa: HERE + 49,
        coins: vec![made],
        predecessor: Vec::new(),
        fee_rate: FeeRate::new(100),
        synced: true,
    };
    signer.take(Input::Wallet(update));
    signer.confirm_records();
    assert_eq!(signer.coordinator.facts().missing(), [Missing::History]);

    tells(&mut signer, 0, vec![ended(1, PAID)]);
    let step = tells(&mut signer, 2, vec![ended(1, PAID)]);

    assert!(
        step.effects.contains(&Effect::Note(Note::QuarantineLeft)),
        "{:?}",
        signer.coordinator.facts().missing()
    );
    assert_eq!(signer.take(Input::Event(event(1))).ignored(), Some(Ignored::FinalEvent));
}

/// A sweep of the first coin under a tag.
fn swept(signer: &Signer, tag: igra_tx::Tag) -> Proposal {
    let coin = coin(&signer.group, 10, 10);
    let all = [coin.outpoint].into();
    let coins = [(coin.outpoint, coin)].into();
    let view = ChainView { virtual_daa: 1_000, coins, own: BTreeSet::new(), fee_rate: FeeRate::new(100) };
    let (tags, avoid, limits) = ([tag].into(), BTreeSet::new(), &policy().fee);
    let purpose = igra_tx::Purpose::Sweep(&all);
    igra_tx::draft(
        &signer.group,
        &view,
        &igra_tx::Draft { purpose, tags: &tags, limits, avoid: &avoid, must_share: &[] },
    )
    .unwrap()
}

#[test]
fn a_history_is_not_complete_while_it_has_a_gap_or_rests_on_an_administrators_release() {
    let mut signer = forgetful();
    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Gap));
    tells(&mut signer, 0, Vec::new());
    tells(&mut signer, 2, Vec::new());
    assert_eq!(signer.coordinator.knows_ended_through(), Ok(HERE - 30));

    let mut signer = forgetful();
    signer.take(Input::ReleaseQuarantine { reason: "released".to_owned() });
    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Released));
    signer.restart();
    assert_eq!(signer.coordinator.knows_ended_through(), Err(Incomplete::Released));
}

#[test]
fn a_new_database_that_assumed_a_new_group_beside_a_pruned_node_has_no_complete_history() {
    let begins = |since_birthday| {
        let mut signer = Signer::new(1, Q3);
        signer.rows.clear();
        signer.restart();
        signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday, ..tip_at(HERE) }));
        signer.wallet(Vec::new());
        assert!(signer.coordinator.readiness.quarantine.is_none());
        signer.restart();
        signer.coordinator.knows_ended_through()
    };
    assert_eq!([true, false].map(begins), [Ok(HERE - 30), Err(Incomplete::Assumed)]);
}

#[test]
fn a_member_that_assumed_a_new_group_serves_no_history_before_its_nodes_pruning_point() {
    let mut signer = Signer::new(1, Q3);
    signer.rows.clear();
    signer.restart();
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(HERE) }));
    signer.wallet(Vec::new());
    signer.take(Input::Chain(tip_at(HERE + 100)));
    let ask = |from| Message::AskHistory(AskHistory { from, to: HERE + 50, after: None });
    for from in [0, HERE] {
        assert_eq!(signer.hear(0, &ask(from)).ignored(), Some(Ignored::NotFollowed));
    }
    assert_eq!(signer.hear(0, &ask(HERE + 1)).ignored(), None);
}

#[test]
fn a_history_file_of_the_group_closes_the_gap_if_no_member_has_its_history() {
    let mut signer = forgetful();
    let known = |through| Input::HistoryKnown { through, reason: "from alpha's old volume".to_owned() };
    assert_eq!(signer.take(ended_there(vec![ended(1, PAID)])).ignored(), None);
    assert_eq!(signer.take(known(HERE - 1)).ignored(), Some(Ignored::NotFollowed), "it ends too early");
    assert!(is_open(&signer));

    signer.take(known(HERE));

    assert!(!is_open(&signer));
    assert_eq!(signer.coordinator.knows_ended_through(), Ok(HERE - 30));
    assert_eq!(signer.take(known(HERE)).ignored(), Some(Ignored::NothingToClear));
    signer.restart();
    assert_eq!(signer.take(Input::Event(event(1))).ignored(), Some(Ignored::FinalEvent));
    assert!(!is_open(&signer));
}

#[test]
fn a_history_file_completes_a_history_that_rested_on_an_administrators_release_or_an_empty_wallet() {
    let mut released = forgetful();
    released.take(Input::ReleaseQuarantine { reason: "released".to_owned() });
    let mut assumed = Signer::new(1, Q3);
    assumed.rows.clear();
    assumed.restart();
    assumed.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(HERE) }));
    assumed.wallet(Vec::new());
    for mut signer in [released, assumed] {
        let known = |through| Input::HistoryKnown { through, reason: "from alpha".to_owned() };
        signer.take(ended_there(vec![ended(1, PAID)]));
        assert_eq!(signer.take(known(HERE - 1)).ignored(), Some(Ignored::NotFollowed));
        signer.take(known(HERE));
        signer.restart();
        assert_eq!(signer.coordinator.knows_ended_through(), Ok(HERE - 30));
        assert_eq!(signer.take(Input::Event(event(1))).ignored(), Some(Ignored::FinalEvent));
    }
}

#[test]
fn each_page_of_events_that_must_not_be_paid_has_an_audit_entry_with_its_reason_and_hash() {
    let mut signer = forgetful();
    for id in 1..4 {
        signer.take(ended_there(vec![ended(id, PAID), ended(id + 10, PAID)]));
    }
    signer.restart();

    let entries = signer.rows.iter().filter(|((family, _), _)| *family == Family::Audit);
    let facts = entries.filter_map(|(_, value)| Some(AuditEntry::read(value)?.fact));
    let orders = facts.filter_map(|fact| match fact {
        AuditFact::Intervened { intervention } => Some(intervention.into_owned()),
        _other => None,
    });
    let orders: Vec<Intervention> = orders.collect();
    let abouts: BTreeSet<&str> = orders.iter().map(|order| order.about.as_str()).collect();
    assert_eq!((orders.len(), abouts.len()), (3, 3), "{orders:?}");
    assert!(abouts.iter().all(|about| about.starts_with("a page of 2 events with hash ")), "{abouts:?}");
    assert!(orders.iter().all(|order| order.kind == InterventionKind::EndedElsewhere));
    assert_eq!(signer.coordinator.view().interventions, orders[2..], "a long list does not fill the view");
}
