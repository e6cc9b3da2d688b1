//! Tests of payments whose outcome no member saw, because all members were down for longer than the pruning window.

use igra_tx::Coin;

use super::{following::raised, sweeping::sweep_of, *};
use crate::{
    EndedEvent, Explanation, InterventionKind, Missing, OpenState, Reason, Step, StoreWarnings, WalletUpdate,
    messages::{AskHistory, History, PaidHistory, PastPayment},
    tests::kit::ended_there,
};

/// On Monday the nodes have pruned the chain before this DAA score.
const MONDAY: u64 = 90_000;

/// The signer starts again on Monday. Its node has pruned the signer's cursor.
fn over_the_weekend(signer: &mut Signer) -> Step {
    signer.restart();
    signer.take(Input::Chain(ChainUpdate {
        restarted: true,
        gapless: false,
        since_birthday: false,
        ..tip_at(MONDAY)
    }))
}

/// The node shows these coins of the group, and then another block.
fn shows(signer: &mut Signer, coins: &[Coin]) -> Step {
    let virtual_daa = signer.coordinator.chain.tip_daa.max(MONDAY) + 1;
    let (coins, predecessor, fee_rate) = (coins.to_vec(), Vec::new(), FeeRate::new(100));
    let mut step =
        signer.take(Input::Wallet(WalletUpdate { virtual_daa, coins, predecessor, fee_rate, synced: true }));
    let next = signer.take(Input::Chain(tip_at(virtual_daa + 1)));
    step.effects.extend(next.effects);
    step.alarms.extend(next.alarms);
    step
}

fn coins(signer: &Signer, kas: &[u64]) -> Vec<Coin> {
    kas.iter().map(|kas| coin(&signer.group, *kas as u8, *kas)).collect()
}

/// The coin that the transaction of a proposal gave back to the group.
fn change(signer: &Signer, proposal: &Proposal, daa_score: u64) -> Coin {
    let outpoint = Outpoint { transaction: proposal.transaction_id(), index: 1 };
    Coin { outpoint, amount: proposal.outputs[1].amount, daa_score, ..coin(&signer.group, 1, 1) }
}

/// A signer with a signed transaction that pays these events with the coin of 10 KAS and leaves no change.
fn signed_without_change(events: &[VerifiedEvent]) -> (Signer, Proposal) {
    let mut signer = Signer::new(1, Q2);
    events.iter().for_each(|event| drop(signer.take(Input::Event(event.clone()))));
    let view = view_of(100, coins(&signer, &[10]));
    let payments: Vec<_> = events.iter().map(|event| event.payment.clone()).collect();
    let proposal = draft(&signer.group, &view, &payments).unwrap();
    assert_eq!(proposal.outputs.len(), events.len());
    signer.hear(0, &propose(0, &proposal));
    signer.hear(0, &approve(&signer, 0, 1, &proposal));
    assert!(signer.coordinator.outbox.contains(&proposal.transaction_id()));
    (signer, proposal)
}

/// An event of nearly 10 KAS.
fn whole(id: u64) -> VerifiedEvent {
    event_of(id, 999_000_000)
}

fn explained(signer: &Signer, event: &VerifiedEvent) -> Explanation {
    let session = signer.coordinator.session(&key(event)).unwrap();
    Explanation::of(&session, &signer.coordinator.view(), signer.now.utc)
}

fn is_taken_back(step: &Step) -> bool {
    step.effects.iter().any(|effect| matches!(effect, Effect::Note(Note::Reorganised { .. })))
}

fn paid(event: &VerifiedEvent) -> Input {
    Input::EventPaid { event: key(event), reason: "anna: the explorer shows it".to_owned() }
}

#[test]
fn a_payment_accepted_before_all_members_were_down_is_final_once_the_node_shows_its_change() {
    let (mut signer, event, payment) = assembled();
    signer.accept(1, 200, 205, &[&payment]);

    let step = over_the_weekend(&mut signer);

    assert!(!is_taken_back(&step) && step.submitted().is_empty(), "{step:?}");
    assert_eq!(state(&signer, &event), SessionState::Accepted);
    assert!(
        signer.coordinator.policy.volumes.reserved(&key(&event)).is_none(),
        "it is spent and not promised"
    );
    let mut left = coins(&signer, &[20, 30]);
    left.push(change(&signer, &payment, 200));
    shows(&mut signer, &left);
    assert_eq!(state(&signer, &event), SessionState::Paid);
    signer.restart();
    assert_eq!(signer.take(Input::Event(event)).ignored(), Some(Ignored::FinalEvent));
    assert!(signer.coordinator.chain.unseen.is_empty());
}

#[test]
fn a_statement_that_came_before_the_wallet_counts_without_being_repeated() {
    let (mut signer, payment) = signed_without_change(&[whole(1)]);
    over_the_weekend(&mut signer);
    statements::say_hello(&mut signer, None);
    signer.hear(0, &statements::claim(&whole(1), payment.transaction_id(), statements::paid(&payment)));

    let left = coins(&signer, &[20, 30]);
    shows(&mut signer, &left);

    assert_eq!(state(&signer, &whole(1)), SessionState::Paid);
}

#[test]
fn a_payment_is_final_once_a_final_transaction_spends_its_change() {
    let (mut signer, event, payment) = assembled();
    signer.accept(1, 200, 205, &[&payment]);
    over_the_weekend(&mut signer);
    let coin = change(&signer, &payment, 200);
    let view = ChainView { own: [payment.transaction_id()].into(), ..view_of(MONDAY, [coin]) };
    let next = draft(&signer.group, &view, &[event_of(2, 100_000_000).payment]).unwrap();

    signer.accept(2, MONDAY + 5, MONDAY + 10, &[&next]);
    let left = coins(&signer, &[20, 30]);
    shows(&mut signer, &left);
    assert_eq!(state(&signer, &event), SessionState::Accepted, "the later one can still be undone");

    signer.take(Input::Chain(tip_at(MONDAY + 50)));
    shows(&mut signer, &left);
    assert_eq!(state(&signer, &event), SessionState::Paid);
}

#[test]
fn a_payment_without_change_stays_in_doubt_until_an_administrator_says_that_it_was_made() {
    let event = whole(1);
    let (mut signer, payment) = signed_without_change(std::slice::from_ref(&event));
    signer.accept(1, 200, 205, &[&payment]);
    over_the_weekend(&mut signer);
    let left = coins(&signer, &[20, 30]);
    shows(&mut signer, &left);
    signer.restart();
    shows(&mut signer, &left);

    let explanation = explained(&signer, &event);
    assert_eq!(explanation.reason, Reason::MaybePaid);
    assert!(explanation.text.contains(&payment.transaction_id().to_string()), "{explanation}");
    assert!(explanation.text.contains("`igra-signer paid`"), "{explanation}");
    let waiting = signer.coordinator.overview().waiting;
    assert_eq!(waiting[0].events.iter().map(|view| view.event).collect::<Vec<_>>(), [key(&event)]);
    signer.now.utc.0 += 600;
    assert_eq!(signer.coordinator.open_events(signer.now.utc)[&OpenState::Stuck].count, 1);
    let refused =
        signer.coordinator.facts().check_payment(&key(&event), &crate::Beside::NOTHING).unwrap_err();
    assert_eq!(refused.code, RefusalCode::Accepted);
    let lost = Input::CoinsLost { event: key(&event), reason: "anna: it is gone".to_owned() };
    assert_eq!(signer.take(lost).ignored(), Some(Ignored::MaybePaid), "that would pay it twice");

    assert_eq!(signer.take(paid(&event)).ignored(), None);

    assert_eq!(state(&signer, &event), SessionState::Paid);
    let [order] = signer.coordinator.view().interventions.try_into().unwrap();
    assert_eq!(order.kind, InterventionKind::EventPaid);
    assert!(order.about.contains(&key(&event).to_string()), "{order:?}");
    signer.restart();
    assert_eq!(signer.take(Input::Event(event)).ignored(), Some(Ignored::FinalEvent));
    assert!(signer.coordinator.chain.unseen.is_empty());
}

#[test]
fn a_payment_that_was_submitted_when_all_members_stopped_is_final_once_the_node_shows_its_change() {
    let (mut signer, event, payment) = assembled();
    over_the_weekend(&mut signer);
    let mut left = coins(&signer, &[20, 30]);
    left.push(change(&signer, &payment, 210));

    shows(&mut signer, &left);

    assert_eq!(state(&signer, &event), SessionState::Paid);
    assert!(signer.coordinator.outbox.by_id.is_empty() && signer.after(60_000).submitted().is_empty());
}

#[test]
fn a_submitted_payment_without_change_may_have_been_made_if_its_coin_is_gone() {
    let event = whole(1);
    let (mut signer, payment) = signed_without_change(std::slice::from_ref(&event));
    assert_eq!(signer.take(paid(&event)).ignored(), Some(Ignored::NotInDoubt));
    over_the_weekend(&mut signer);
    let left = coins(&signer, &[20, 30]);
    shows(&mut signer, &left);
    assert_eq!(explained(&signer, &event).reason, Reason::MaybePaid);
    let session = signer.coordinator.session(&key(&event)).unwrap();
    assert_eq!(session.missing_coins, [payment.inputs[0].outpoint]);

    signer.take(paid(&event));

    assert_eq!(state(&signer, &event), SessionState::Paid);
    assert!(signer.coordinator.policy.volumes.reserved(&key(&event)).is_none(), "its volume is free again");
    assert!(signer.after(60_000).submitted().is_empty());
}

#[test]
fn a_payment_whose_coin_is_still_there_was_undone_and_is_submitted_again() {
    let (mut signer, event, payment) = assembled();
    signer.accept(1, 200, 205, &[&payment]);
    over_the_weekend(&mut signer);

    let all = coins(&signer, &[10, 20, 30]);
    let step = shows(&mut signer, &all);

    assert!(is_taken_back(&step), "{step:?}");
    assert_eq!(step.submitted(), [payment.transaction_id()]);
    assert_eq!(state(&signer, &event), SessionState::Assembled);
    signer.restart();
    assert_eq!(state(&signer, &event), SessionState::Assembled);
}

#[test]
fn of_two_signed_transactions_for_an_event_the_coins_show_which_one_was_accepted_at_last() {
    let (mut signer, low, high, _) = raised();
    signer.accept(1, 200, 205, &[&low]);
    over_the_weekend(&mut signer);
    let mut left = coins(&signer, &[20, 30]);
    left.push(change(&signer, &high, 300));

    let step = shows(&mut signer, &left);

    assert_eq!(step.alarms, []);
    let session = signer.coordinator.session(&high.events[0]).unwrap();
    assert_eq!((session.state, session.transaction), (SessionState::Paid, Some(high.transaction_id())));
    assert!(signer.coordinator.chain.unseen.is_empty());
}

/// A signer that has approved a payment from final change. The change is gone after a gap.
fn without_its_change() -> (Signer, VerifiedEvent, Proposal) {
    let (mut signer, _, first) = assembled();
    let small = event_of(2, 200_000_000);
    signer.take(Input::Event(small.clone()));
    signer.accept(1, 96, 97, &[&first]);
    let second = approve_from_change(&mut signer, &first, &small);
    signer.take(Input::Chain(tip_at(200)));
    over_the_weekend(&mut signer);
    let left = coins(&signer, &[20, 30]);
    shows(&mut signer, &left);
    signer.take(Input::Chain(tip_at(MONDAY + 50)));
    shows(&mut signer, &left);
    signer.greeted();
    for other in [0, 2] {
        signer.take(Input::PeerUp(MemberIndex(other)));
    }
    (signer, small, second)
}

fn lost(event: &VerifiedEvent) -> Input {
    Input::CoinsLost { event: key(event), reason: "anna: a sweep spent it".to_owned() }
}

fn the_gap(signer: &Signer) -> AskHistory {
    let gap = signer.coordinator.gaps.list.0[0];
    AskHistory { from: gap.from, to: gap.to, after: None }
}

#[test]
fn change_that_another_transaction_spent_in_a_gap_can_be_declared_lost_once_the_history_is_known() {
    let (mut signer, event, payment) = without_its_change();
    assert_eq!(signer.take(lost(&event)).ignored(), Some(Ignored::MaybePaid));

    let page = History { asked: the_gap(&signer), upto: None, moved: false, ended: Vec::new() };
    for from in [0, 2] {
        signer.hear(from, &Message::History(page.clone()));
    }

    assert_eq!(explained(&signer, &event).reason, Reason::CoinsMissing);
    assert_eq!(signer.take(lost(&event)).ignored(), None);
    assert!(!signer.coordinator.facts().tracked(&payment.id()).unwrap().is_live());
}

#[test]
fn the_coins_of_a_disputed_payment_are_not_lost() {
    let (mut signer, event, payment) = without_its_change();
    let (transaction, kind) = (payment.transaction_id(), igra_tx::ProposalKind::Pay);
    signer.take(ended_there(vec![EndedEvent { event: key(&event), transaction, kind, daa_score: 0 }]));
    let page = History { asked: the_gap(&signer), upto: None, moved: false, ended: Vec::new() };
    for from in [0, 2] {
        signer.hear(from, &Message::History(page.clone()));
    }

    assert_ne!(explained(&signer, &event).reason, Reason::CoinsMissing);
    assert_eq!(signer.take(lost(&event)).ignored(), Some(Ignored::MaybePaid));
}

#[test]
fn an_administrator_can_declare_a_disputed_request_paid_even_if_it_is_unknown_here() {
    let (mut signer, known, payment) = without_its_change();
    let page = History { asked: the_gap(&signer), upto: None, moved: false, ended: Vec::new() };
    for from in [0, 2] {
        signer.hear(from, &Message::History(page.clone()));
    }
    let (transaction, kind) = (payment.transaction_id(), igra_tx::ProposalKind::Void);
    let ask = the_gap(&signer);

    for request in [known, event(9)] {
        signer.take(ended_there(vec![EndedEvent { event: key(&request), transaction, kind, daa_score: 0 }]));
        assert!(!signer.coordinator.facts().knows_history(ask.from, ask.to));

        assert_eq!(signer.take(paid(&request)).ignored(), None);

        assert_eq!(state(&signer, &request), SessionState::Paid);
        assert!(signer.coordinator.facts().knows_history(ask.from, ask.to));
    }
}

#[test]
fn a_member_with_a_payment_in_doubt_does_not_report_that_nothing_was_paid() {
    let (mut signer, event, _) = without_its_change();
    signer.complete_history(MONDAY);
    let ask = Message::AskHistory(the_gap(&signer));

    assert_eq!(signer.hear(0, &ask).ignored(), Some(Ignored::NotFollowed));
    signer.take(paid(&event));
    assert_eq!(signer.hear(2, &ask).ignored(), None);
}

#[test]
fn a_member_that_has_just_restarted_does_not_report_that_nothing_was_paid() {
    let (mut signer, _, _) = without_its_change();
    signer.complete_history(MONDAY);
    let ask = Message::AskHistory(the_gap(&signer));

    signer.restart();
    signer.take(Input::Chain(tip_at(MONDAY + 60)));

    assert_eq!(signer.hear(0, &ask).ignored(), Some(Ignored::NotFollowed));
}

#[test]
fn an_exported_history_lists_a_payment_in_doubt_as_disputed_also_after_a_restart() {
    let (mut signer, event, payment) = without_its_change();
    signer.take(Input::HistoryKnown { through: MONDAY, reason: "anna: all were down".to_owned() });
    let (transaction, kind) = (payment.transaction_id(), igra_tx::ProposalKind::Void);
    let disputed = EndedEvent { event: key(&event), transaction, kind, daa_score: 0 };
    let page_by_page = |signer: &Signer| {
        let next = |after| signer.coordinator.ended_events(after, 1).pop();
        Vec::from_iter(std::iter::successors(next(None), |last| next(Some(last.event))))
    };

    assert!(page_by_page(&signer).contains(&disputed));
    signer.restart();
    assert!(page_by_page(&signer).contains(&disputed));
    assert_eq!(page_by_page(&signer), signer.coordinator.ended_events(None, 9));
}

#[test]
fn an_exported_history_lists_payments_in_doubt_that_are_only_on_disk() {
    let events = [event_of(1, 500_000_000), event_of(2, 499_000_000)];
    let (mut signer, payment) = signed_without_change(&events);
    signer.accept(1, 200, 205, &[&payment]);
    over_the_weekend(&mut signer);
    let left = coins(&signer, &[20, 30]);
    shows(&mut signer, &left);
    signer.take(Input::HistoryKnown { through: MONDAY, reason: "anna: all were down".to_owned() });
    let mut keys = events.each_ref().map(key);
    keys.sort();
    assert!(keys.iter().all(|event| signer.coordinator.facts().is_unloaded(event)));

    let pages = [None, Some(keys[0]), Some(keys[1])].map(|after| signer.coordinator.ended_events(after, 1));

    let (transaction, kind) = (payment.transaction_id(), igra_tx::ProposalKind::Void);
    let [first, second] = keys.map(|event| EndedEvent { event, transaction, kind, daa_score: 0 });
    assert_eq!(pages, [vec![first], vec![second], vec![]]);
}

#[test]
fn a_payment_counts_once_if_others_say_that_another_transaction_made_it() {
    let (mut signer, low, high, _) = raised();
    signer.accept(1, 200, 205, &[&low]);
    over_the_weekend(&mut signer);
    let (event, transaction) = (high.events[0], high.transaction_id());
    let ended = EndedEvent { event, transaction, kind: igra_tx::ProposalKind::Pay, daa_score: 300 };
    signer.take(ended_there(vec![ended]));
    let left = coins(&signer, &[20, 30]);
    shows(&mut signer, &left);

    let counted = signer.rows.keys().filter(|(family, _)| *family == Family::Paid).count();

    assert_eq!((signer.coordinator.session(&event).unwrap().state, counted), (SessionState::Paid, 1));
}

#[test]
fn a_payment_with_an_estimated_daa_score_counts_once_when_others_report_the_real_score() {
    let request = whole(1);
    let (mut signer, payment) = signed_without_change(std::slice::from_ref(&request));
    over_the_weekend(&mut signer);
    let left = coins(&signer, &[20, 30]);
    shows(&mut signer, &left);
    assert_eq!(signer.take(paid(&request)).ignored(), None);
    signer.greeted();
    for other in [0, 2] {
        signer.take(Input::PeerUp(MemberIndex(other)));
    }
    let (event, transaction) = (key(&request), payment.transaction_id());
    let ended = vec![EndedEvent { event, transaction, kind: igra_tx::ProposalKind::Pay, daa_score: 210 }];
    let page = History { asked: the_gap(&signer), upto: None, moved: false, ended };
    let (amount, recipient) = (request.payment.amount, request.payment.recipient);
    let payments = vec![PastPayment { event, amount, recipient, source: request.source }];
    let told = Message::PaidHistory(PaidHistory { page, payments });

    for from in [0, 2] {
        signer.hear(from, &told);
    }

    assert_eq!(signer.coordinator.gaps.list.open(), None, "the history was taken");
    let counted = signer.rows.keys().filter(|(family, _)| *family == Family::Paid);
    let scores = Vec::from_iter(counted.map(|(_, row_key)| crate::records::split_paid_key(row_key).0));
    assert_eq!(scores, [MONDAY]);
}

#[test]
fn a_coin_of_an_unseen_transaction_is_not_swept_before_its_sweep_is_final() {
    let (mut signer, _, payment) = assembled();
    signer.accept(1, 200, 205, &[&payment]);
    signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    signer.greeted();
    signer.take(Input::Chain(ChainUpdate {
        restarted: true,
        gapless: false,
        since_birthday: false,
        ..tip_at(MONDAY)
    }));
    signer.take(Input::Drawn([7; 32]));
    let tags = [signer.coordinator.readiness.own_tag().unwrap()];
    let [first, second] = [coin(&signer.group, 20, 20), change(&signer, &payment, 200)]
        .map(|coin| sweep_of(&signer, &[coin], &tags));
    signer.accept(2, MONDAY + 1, MONDAY + 1, &[&first]);
    signer.accept(3, MONDAY + 20, MONDAY + 35, &[&second]);
    let left: Vec<Coin> = [signer.made_by(&first, MONDAY + 1), signer.made_by(&second, MONDAY + 20)].concat();

    shows(&mut signer, &left);

    assert_eq!(
        signer.coordinator.facts().missing(),
        [Missing::Coins { unswept: 1, of: 2 }, Missing::History, Missing::Confirmation]
    );
}

#[test]
fn declaring_one_event_paid_says_nothing_about_the_others_or_about_coins() {
    let events = [event_of(1, 500_000_000), event_of(2, 499_000_000)];
    let (mut signer, payment) = signed_without_change(&events);
    signer.accept(1, 200, 205, &[&payment]);
    over_the_weekend(&mut signer);
    let left = coins(&signer, &[20, 30]);
    shows(&mut signer, &left);

    signer.take(paid(&events[0]));

    assert_eq!(
        events.each_ref().map(|event| state(&signer, event)),
        [SessionState::Paid, SessionState::Accepted]
    );
    assert_eq!(signer.coordinator.archive.final_spender(&payment.inputs[0].outpoint), None);
    let entry = Entry { event: key(&events[0]), proposals: Vec::new() };
    let (from, to) = (entry.event, entry.event);
    let digest = Digest { view: 0, from, to, entries: vec![entry], answer: false };
    let told = signer.hear(0, &Message::Digest(digest)).sent().into_iter().find_map(|(_, message)| {
        let Message::Final(claim) = message else { return None };
        claim.ended
    });
    assert_eq!(told.unwrap().spends, [], "others must not take a proposal for dead because of it");
}

/// The node restarts the chain on Monday, after this many starts of the signer. Its requests are only on disk then.
fn over_the_weekend_with_starts(starts: usize) -> (Signer, VerifiedEvent, Proposal) {
    let (mut signer, event, payment) = assembled();
    signer.accept(1, 200, 205, &[&payment]);
    (0..starts).for_each(|_| drop(signer.restart()));
    let gap = ChainUpdate { restarted: true, gapless: false, since_birthday: false, ..tip_at(MONDAY) };
    signer.take(Input::Chain(gap));
    assert!(signer.coordinator.facts().is_unloaded(&key(&event)), "after {starts} starts");
    assert_eq!(signer.coordinator.open_events(signer.now.utc).len(), 1);
    let waiting = signer.coordinator.overview().waiting;
    assert_eq!(waiting[0].events.iter().map(|view| view.event).collect::<Vec<_>>(), [key(&event)]);
    (signer, event, payment)
}

#[test]
fn an_unseen_payment_that_is_only_on_disk_ends_or_comes_back_whole() {
    for starts in 0..3 {
        let (mut signer, event, payment) = over_the_weekend_with_starts(starts);
        let mut left = coins(&signer, &[20, 30]);
        left.push(change(&signer, &payment, 200));
        shows(&mut signer, &left);
        assert_eq!(state(&signer, &event), SessionState::Paid);
        assert!(signer.coordinator.events.unloaded.transactions.is_empty());

        let (mut signer, event, payment) = over_the_weekend_with_starts(starts);
        let all = coins(&signer, &[10, 20, 30]);
        assert_eq!(shows(&mut signer, &all).submitted(), [payment.transaction_id()]);
        assert_eq!(state(&signer, &event), SessionState::Assembled);

        let (mut signer, event, _) = over_the_weekend_with_starts(starts);
        assert_eq!(signer.take(paid(&event)).ignored(), None);
        assert_eq!(state(&signer, &event), SessionState::Paid);

        let (mut signer, event, _) = over_the_weekend_with_starts(starts);
        let cancel = Input::Cancel { event: key(&event), by: "anna".to_owned() };
        assert_eq!(signer.take(cancel).ignored(), None);
        shows(&mut signer, &all);
        signer.take(Input::HistoryKnown { through: MONDAY, reason: "all stood still".to_owned() });
        assert!(signer.coordinator.facts().needs_void(&key(&event)), "it was not paid, and must never be");
    }
}

#[test]
fn many_unseen_payments_end_over_several_steps() {
    let mut signer = Signer::new(1, Q2);
    let payments: Vec<Proposal> = (0..300).map(|id| proposal_from(&signer, &event(id), 10)).collect();
    signer.accept(1, 200, 205, &payments.iter().collect::<Vec<_>>());
    over_the_weekend(&mut signer);
    assert_eq!(signer.coordinator.chain.unseen.len(), 300);
    let coins = payments.iter().map(|payment| change(&signer, payment, 200)).collect();
    let (predecessor, fee_rate) = (Vec::new(), FeeRate::new(100));
    let wallet = WalletUpdate { virtual_daa: MONDAY, coins, predecessor, fee_rate, synced: true };

    signer.take(Input::Wallet(wallet));

    assert!((1..300).contains(&signer.coordinator.chain.unseen.len()));
    assert_eq!(signer.coordinator.next_deadline(), Some(signer.now.monotonic));
    signer.take(Input::Tick);
    assert_eq!(signer.coordinator.archive.tombstones_after(None, 999).len(), 300);
}
