//! Tests of views, and of what a proposer proposes.

use super::*;

#[test]
fn the_proposer_of_the_view_proposes_and_nobody_else_does() {
    for (me, proposals) in [(0, 1), (1, 0), (2, 0)] {
        let mut signer = Signer::new(me, Q2);
        let step = signer.take(Input::Event(event(1)));
        assert_eq!(step.proposals().len(), proposals, "member {me}");
    }
}

#[test]
fn without_a_valid_proposal_the_view_moves_on_after_its_timeout() {
    let (mut signer, _) = approver(Q2);
    assert_eq!(signer.after(999).proposals().len(), 0);
    let step = signer.after(1);
    // This signer is the proposer of view 1.
    assert_eq!((signer.coordinator.view().view, step.proposals().len()), (1, 1));
    assert!(step.sent_kinds().contains(&MessageKind::Status));
}

#[test]
fn an_idle_signer_does_not_move_its_view() {
    let mut signer = Signer::new(1, Q2);
    signer.after(100_000);
    assert_eq!((signer.coordinator.view().view, signer.coordinator.next_deadline()), (0, None));
}

#[test]
fn the_reason_why_nothing_could_be_drafted_is_shown_until_something_is_approved() {
    let fee = igra_tx::FeeLimits { max: Sompi(0), ..policy().fee };
    let mut signer = Signer::with_policy(0, Q2, Policy { fee, ..policy() });
    signer.take_and_sign(Input::Event(event(1)));
    for _ in 0..5 {
        signer.after(700);
        let blocked = signer.coordinator.session(&key(&event(1))).unwrap().blocked;
        assert!(blocked.as_ref().is_some_and(|why| why.contains("fee")), "{blocked:?}");
    }
    signer.take_and_sign(Input::Policy(policy()));
    // Its next turn comes two views later.
    (0..2).for_each(|_| _ = signer.after(10_000));
    assert_eq!(signer.coordinator.session(&key(&event(1))).unwrap().blocked, None);
}

#[test]
fn without_funds_the_view_waits() {
    let (mut signer, event) = approver(Q2);
    signer.wallet(Vec::new());
    signer.after(100_000);
    assert_eq!(signer.coordinator.view().view, 0);
    assert!(signer.coordinator.session(&key(&event)).unwrap().blocked.is_some());
}

#[test]
fn a_signer_jumps_to_a_later_view_once_enough_others_are_there() {
    let mut signer = Signer::new(1, Q2);
    signer.hear(0, &Message::Status(Status { view: 7 }));
    assert_eq!(signer.coordinator.view().view, 0);
    signer.hear(2, &Message::Status(Status { view: 9 }));
    assert_eq!(signer.coordinator.view().view, 7);
}

#[test]
fn a_proposal_by_another_member_than_the_proposer_is_ignored() {
    let (mut signer, event) = approver(Q2);
    let proposal = proposal_from(&signer, &event, 10);
    assert_eq!(signer.hear(2, &propose(0, &proposal)).ignored(), Some(Ignored::NotTheProposer));
}

#[test]
fn a_proposal_of_a_view_that_passed_is_ignored_and_its_proposer_notified() {
    let (mut signer, event) = approver(Q2);
    signer.after(1_000);
    let proposal = proposal_from(&signer, &event, 10);
    let step = signer.hear(0, &propose(0, &proposal));
    assert_eq!(step.ignored(), Some(Ignored::StaleView));
    assert_eq!(step.sent(), [(To::Member(MemberIndex(0)), Message::Status(Status { view: 1 }))]);
}

#[test]
fn a_proposal_for_a_later_view_waits_until_enough_members_reach_that_view() {
    let (mut signer, event) = approver(Q2);
    let proposal = proposal_from(&signer, &event, 10);
    assert_eq!(signer.hear(2, &propose(2, &proposal)).ignored(), Some(Ignored::EarlyView));
    let step = signer.hear(0, &Message::Status(Status { view: 2 }));
    let mut kinds = step.sent_kinds();
    kinds.retain(|kind| *kind != MessageKind::Status);
    // Enough members have reached the view now, so the signer approves.
    assert_eq!(kinds, [MessageKind::Approve]);
}

#[test]
fn the_next_proposer_offers_the_proposal_that_was_approved_before() {
    let (mut signer, _, proposal) = approved(Q2);
    let step = signer.after(1_000);
    assert_eq!(step.proposals(), [proposal]);
}

#[test]
fn a_proposer_ends_a_split_with_a_proposal_that_shares_an_input_with_both_sides() {
    let (mut signer, event, mine) = approved(Q3);
    let theirs = proposal_from(&signer, &event, 20);
    signer.hear(2, &approve(&signer, 2, 1, &theirs));
    let body = crate::messages::Body { proposal: borsh::to_vec(&theirs).unwrap() };
    signer.hear(2, &Message::Body(body));

    let merged = signer.after(1_000).proposals();

    assert_eq!(merged.len(), 1);
    assert!(merged[0].shares_input_with(&mine) && merged[0].shares_input_with(&theirs));
}

/// Five members, of which four must approve. The first two approved a proposal with one UTXO, and the last two with
/// another. The third member approved a proposal with a UTXO that never existed.
#[test]
fn a_member_bound_to_a_coin_that_never_existed_does_not_keep_others_from_ending_a_split() {
    let mut signer = Signer::of(crate::tests::kit::group(5, 3, Some(4)), 0, policy());
    for other in [3, 4] {
        let hello = signer.hello();
        signer.hear_unsigned(other, &Message::Hello(hello));
    }
    let event = event(1);
    let mine = signer.take_and_sign(Input::Event(event.clone())).proposals().remove(0);
    let others = [10, 20, 30].map(|kas| proposal_from(&signer, &event, kas));
    let theirs = others.iter().find(|other| !other.shares_input_with(&mine)).unwrap();
    let invented = proposal_from(&signer, &event, 77);
    for (member, proposal) in [(1, &mine), (2, &invented), (3, theirs), (4, theirs)] {
        signer.hear(member, &approve(&signer, member, 1, proposal));
        let body = crate::messages::Body { proposal: borsh::to_vec(proposal).unwrap() };
        signer.hear(member, &Message::Body(body));
    }

    let merged = signer.coordinator.facts().choose(&key(&event)).unwrap();

    assert!(merged.shares_input_with(&mine) && merged.shares_input_with(theirs));
}

#[test]
fn coins_of_another_events_proposal_are_left_alone() {
    let (mut signer, _, first) = approved(Q2);
    signer.take(Input::Event(event(2)));
    let step = signer.after(1_000);
    let second = step.proposals().into_iter().find(|p| p.events == [key(&event(2))]).unwrap();
    assert!(!second.shares_input_with(&first));
}

#[test]
fn an_approved_coin_is_refused_to_other_events_for_a_round_of_views_and_no_longer() {
    let (mut signer, _, first) = approved(Q2);
    signer.take(Input::Event(event(2)));
    let same_coin = proposal_from(&signer, &event(2), 10);
    let step = signer.hear(0, &propose(0, &same_coin));
    assert_eq!(step.refusals(), [RefusalCode::Reserved]);
    assert!(signer.coordinator.proposals.refused_coins.keys().eq(first.outpoints().iter()));

    for other in [0, 2] {
        signer.hear(other, &Message::Status(Status { view: 6 }));
    }
    let step = signer.hear(0, &propose(6, &same_coin));
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "a promise that comes to nothing is no veto");
}

#[test]
fn a_coin_that_too_many_members_refuse_is_avoided() {
    let mut signer = Signer::new(0, Q2);
    let first = signer.take_and_sign(Input::Event(event(1))).proposals().remove(0);
    let outpoints: Vec<Outpoint> = first.outpoints().into_iter().collect();
    for member in [1, 2] {
        let refuse = Refuse {
            proposal: first.id(),
            view: 0,
            code: RefusalCode::Check,
            detail: "unknown-coin".to_owned(),
            outpoints: outpoints.clone(),
            events: Vec::new(),
        };
        signer.hear(member, &Message::Refuse(refuse));
    }
    signer.take(Input::Event(event(2)));
    signer.hear(1, &Message::Status(Status { view: 3 }));
    let step = signer.hear(2, &Message::Status(Status { view: 3 }));
    let second = step.proposals().into_iter().find(|p| p.events == [key(&event(2))]).unwrap();
    assert!(second.outpoints().is_disjoint(&first.outpoints()));
}

#[test]
fn a_proposer_avoids_coins_of_the_wallet_that_are_spent_or_held_or_that_many_refuse() {
    let (mut signer, _, _) = approved(Q2);
    let [held, spent, refused, free, gone] =
        [10, 20, 30, 40, 50].map(|kas| coin(&signer.group, kas as u8, kas));
    signer.accept(1, 95, 96, &[&proposal_from(&signer, &event(2), 20)]);
    let elsewhere = proposal_from(&signer, &event(3), 50);
    signer.coordinator.proposals.adopt(elsewhere.id(), elsewhere);
    signer.wallet([&held, &spent, &refused, &free].map(Clone::clone).to_vec());
    let both = Proposal { inputs: vec![refused.clone(), gone], ..proposal_from(&signer, &event(4), 30) };
    signer.coordinator.proposals.adopt(both.id(), both.clone());
    let (proposal, outpoints) = (both.id(), Vec::from_iter(both.outpoints()));
    let refuse = Refuse {
        proposal,
        view: 0,
        code: RefusalCode::Check,
        detail: String::new(),
        outpoints,
        events: Vec::new(),
    };
    [0, 2].into_iter().for_each(|member| drop(signer.hear(member, &Message::Refuse(refuse.clone()))));
    signer.coordinator.drop_proposal(&proposal);

    let avoided = signer.coordinator.facts().coins_to_avoid(&BTreeSet::new(), |_| true);

    assert_eq!(avoided, [held, spent, refused].map(|coin| coin.outpoint).into());
}

#[test]
fn a_proposal_that_overtakes_the_verifier_is_checked_as_soon_as_the_event_is_known() {
    let mut signer = Signer::new(1, Q2);
    let proposal = proposal_from(&signer, &event(1), 10);
    assert_eq!(signer.hear(0, &propose(0, &proposal)).ignored(), Some(Ignored::UnknownEvent));
    let step = signer.take_and_sign(Input::Verified { from: MemberIndex(0), event: event(1) });
    assert!(step.sent_kinds().contains(&MessageKind::Approve));
}
