//! Tests of batches: which events share a transaction, and which ones wait for others.

use super::*;
use crate::{BatchRules, Millis};

fn batching(me: u8, most: u8, wait_ms: u64) -> Signer {
    let batch = BatchRules { most, wait: Millis(wait_ms) };
    Signer::with_policy(me, Q2, Policy { batch, ..policy() })
}

const NONE: [usize; 0] = [];

fn events_of(step: &crate::Step) -> Vec<usize> {
    step.proposals().iter().map(|proposal| proposal.events.len()).collect()
}

#[test]
fn events_that_come_within_the_wait_share_one_transaction() {
    let mut signer = batching(0, 64, 200);
    for id in 1..=3 {
        assert_eq!(events_of(&signer.take_and_sign(Input::Event(event(id)))), NONE);
    }
    assert_eq!(signer.coordinator.next_deadline(), Some(Millis(signer.now.monotonic.0 + 200)));
    assert_eq!(events_of(&signer.after(199)), NONE);
    assert_eq!(events_of(&signer.after(1)), [3]);
}

#[test]
fn a_full_batch_waits_no_longer() {
    let mut signer = batching(0, 2, 10_000);
    assert_eq!(events_of(&signer.take_and_sign(Input::Event(event(1)))), NONE);
    assert_eq!(events_of(&signer.take_and_sign(Input::Event(event(2)))), [2]);
}

#[test]
fn events_that_come_while_a_payment_is_under_way_share_the_next_transaction() {
    let mut signer = batching(0, 64, 0);
    let first = signer.take_and_sign(Input::Event(event(1))).proposals().remove(0);
    for id in 2..=4 {
        assert_eq!(events_of(&signer.take_and_sign(Input::Event(event(id)))), NONE);
    }
    let approval = approve(&signer, 1, 1, &first);
    assert_eq!(events_of(&signer.hear(1, &approval)), [3]);
}

#[test]
fn events_that_no_coins_are_left_for_are_not_tried_again_with_each_new_event() {
    let mut signer = batching(0, 1, 0);
    for id in 1..=3 {
        assert_eq!(events_of(&signer.take_and_sign(Input::Event(event_of(id, 900_000_000)))), [1]);
    }
    let blocked = |signer: &Signer, id| signer.coordinator.session(&key(&event(id))).unwrap().blocked;
    signer.take_and_sign(Input::Event(event_of(4, 900_000_000)));
    assert!(blocked(&signer, 4).is_some());
    signer.take_and_sign(Input::Event(event_of(5, 900_000_000)));
    assert_eq!(blocked(&signer, 5), None);

    assert_eq!(signer.coordinator.next_deadline(), Some(Millis(signer.now.monotonic.0 + 100)));
    signer.after(100);
    assert!(blocked(&signer, 5).is_some());

    let coins = [10, 20, 30, 40].map(|kas| coin(&signer.group, kas as u8, kas));
    assert_eq!(events_of(&signer.wallet(coins.to_vec())), [1]);
}

#[test]
fn a_signer_without_coins_is_not_woken_again_and_again() {
    let mut signer = batching(0, 1, 0);
    let proposed: Vec<Proposal> = (1..=3)
        .flat_map(|id| signer.take_and_sign(Input::Event(event_of(id, 900_000_000))).proposals())
        .collect();
    signer.take_and_sign(Input::Event(event_of(4, 900_000_000)));
    let approval = approve(&signer, 1, 1, proposed.last().unwrap());
    signer.hear(1, &approval);
    signer.take(Input::Tick);
    assert!(signer.coordinator.next_deadline() > Some(signer.now.monotonic));
}

#[test]
fn nothing_waits_long_behind_a_payment_that_nobody_approves() {
    let mut signer = batching(0, 64, 0);
    assert_eq!(events_of(&signer.take_and_sign(Input::Event(event(1)))), [1]);
    signer.take_and_sign(Input::Event(event(2)));
    assert_eq!(signer.coordinator.next_deadline(), Some(Millis(signer.now.monotonic.0 + 500)));
    assert_eq!(events_of(&signer.after(499)), NONE);
    assert_eq!(events_of(&signer.after(1)), [1]);
}

#[test]
fn nothing_waits_behind_a_payment_that_too_many_refuse() {
    let mut signer = batching(0, 64, 0);
    let first = signer.take_and_sign(Input::Event(event(1))).proposals().remove(0);
    signer.take_and_sign(Input::Event(event(2)));
    let refuse = Refuse {
        proposal: first.id(),
        view: 0,
        code: RefusalCode::UnknownEvent,
        detail: String::new(),
        outpoints: Vec::new(),
        events: Vec::new(),
    };
    assert_eq!(events_of(&signer.hear(1, &Message::Refuse(refuse.clone()))), NONE);
    assert_eq!(events_of(&signer.hear(2, &Message::Refuse(refuse))), [1]);
}

#[test]
fn waiting_for_a_batch_to_fill_does_not_end_the_view() {
    let mut signer = batching(1, 64, 3_000);
    signer.take(Input::Event(event(1)));
    signer.after(3_999);
    assert_eq!(signer.coordinator.view().view, 0);
    signer.after(1);
    assert_eq!(signer.coordinator.view().view, 1);
}

#[test]
fn a_payment_that_the_coins_do_not_cover_waits_for_the_next_transaction() {
    let mut signer = batching(0, 64, 200);
    for id in 1..=2 {
        signer.take_and_sign(Input::Event(event_of(id, 3_500_000_000)));
    }
    // 60 KAS cannot make both payments of 35.
    assert_eq!(events_of(&signer.after(200)), [1]);
}

#[test]
fn an_event_that_the_coins_cannot_pay_does_not_hold_back_others() {
    let mut signer = batching(0, 64, 200);
    signer.take_and_sign(Input::Event(event_of(1, 2_500_000_000)));
    signer.after(200);
    // The UTXO of 30 KAS is reserved. The other UTXOs cannot pay the older of the next two requests.
    signer.take_and_sign(Input::Event(event_of(2, 5_500_000_000)));
    signer.after(10);
    signer.take_and_sign(Input::Event(event_of(3, 300_000_000)));
    // Nobody approves the first payment. After half a view the other events stop waiting for it.
    let proposed = signer.after(490).proposals();
    assert!(proposed.iter().any(|proposal| proposal.events == [key(&event(3))]), "{proposed:?}");
}

/// The policy allows a fee of 10 KAS. At 10 000 sompi a gram, 20 payments of 1 KAS need 20 KAS, and five need 5 KAS.
#[test]
fn on_a_busy_network_a_batch_is_as_small_as_the_limit_on_its_fee_demands() {
    let mut signer = batching(0, 64, 200);
    let coins = (1..=9).map(|number| coin(&signer.group, number, 1_000)).collect();
    signer.take(Input::Wallet(crate::WalletUpdate {
        virtual_daa: 100,
        coins,
        predecessor: Vec::new(),
        fee_rate: FeeRate::new(10_000),
        synced: true,
    }));
    for id in 1..=20 {
        signer.take_and_sign(Input::Event(event_of(id, 100_000_000)));
    }

    let proposed = signer.after(200).proposals();

    let sizes: Vec<usize> = proposed.iter().map(|proposal| proposal.events.len()).collect();
    assert_eq!(sizes, [5, 7, 8]);
    for proposal in &proposed {
        assert_eq!(igra_tx::fee_rate(&signer.group, proposal), Some(10_000));
    }
}

#[test]
fn a_batch_of_small_payments_leaves_room_in_its_block() {
    for (count, sompi) in [(50, 100_000_000), (49, 100_000_000), (25, 50_000_000), (2, 4_100_000)] {
        let mut signer = batching(0, 64, 200);
        let coins = (1..=9).map(|number| coin(&signer.group, number, 50_000)).collect();
        signer.take(Input::Wallet(crate::WalletUpdate {
            virtual_daa: 100,
            coins,
            predecessor: Vec::new(),
            fee_rate: FeeRate::new(100),
            synced: true,
        }));
        for id in 1..=count {
            signer.take_and_sign(Input::Event(event_of(id, sompi)));
        }

        let proposed = signer.after(200).proposals();

        let storage = |proposal| igra_tx::Masses::of(&signer.group, proposal).unwrap().storage;
        let masses = Vec::from_iter(proposed.iter().map(storage));
        assert!(!masses.is_empty() && masses.iter().all(|mass| *mass <= 375_000), "{count}: {masses:?}");
    }
}

#[test]
fn a_batch_of_more_events_than_the_policy_allows_is_refused() {
    let mut signer = batching(1, 1, 0);
    for id in 1..=2 {
        signer.take(Input::Event(event(id)));
    }
    let proposal = batch_of(&signer, &[event(1), event(2)]);
    let step = signer.hear(0, &propose(0, &proposal));
    assert_eq!(step.refusals(), [RefusalCode::Policy]);
}

#[test]
fn the_events_of_a_batch_count_together_against_a_volume() {
    let volume =
        Volume { window: VolumeWindow::UtcDay, limit: Sompi(800_000_000), scope: VolumeScope::Group };
    let mut signer = Signer::with_policy(1, Q2, Policy { volumes: vec![volume], ..policy() });
    for id in 1..=2 {
        signer.take(Input::Event(event(id)));
    }
    let both = batch_of(&signer, &[event(1), event(2)]);
    let step = signer.hear(0, &propose(0, &both));
    assert_eq!(step.refusals(), [RefusalCode::Held]);
    let alone = proposal_from(&signer, &event(1), 20);
    let step = signer.hear(1, &propose(1, &alone));
    assert!(step.refusals().is_empty(), "{step:?}");
}

#[test]
fn an_event_that_too_many_members_refuse_by_name_goes_alone() {
    let mut signer = batching(0, 64, 200);
    for id in 1..=3 {
        signer.take_and_sign(Input::Event(event(id)));
    }
    let batch = signer.after(200).proposals().remove(0);
    for member in [1, 2] {
        let refuse = Refuse {
            proposal: batch.id(),
            view: 0,
            code: RefusalCode::UnknownEvent,
            detail: String::new(),
            outpoints: Vec::new(),
            events: vec![key(&event(2))],
        };
        signer.hear(member, &Message::Refuse(refuse));
    }
    let fresh: Vec<EventKey> = (1..=3).map(|id| key(&event(id))).collect();
    let mut sizes: Vec<usize> = signer.coordinator.facts().batches(fresh).iter().map(Vec::len).collect();
    sizes.sort_unstable();
    assert_eq!(sizes, [1, 2]);
}

#[test]
fn a_batch_is_approved_only_once_all_its_events_are_verified() {
    let mut signer = Signer::new(1, Q2);
    signer.take(Input::Event(event(1)));
    let proposal = batch_of(&signer, &[event(1), event(2)]);
    let step = signer.hear(0, &propose(0, &proposal));
    assert_eq!(step.ignored(), Some(Ignored::UnknownEvent));
    let step = signer.take_and_sign(Input::Verified { from: MemberIndex(0), event: event(2) });
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
}

#[test]
fn an_approval_of_a_batch_binds_for_each_of_its_events() {
    let mut signer = Signer::new(1, Q2);
    for id in 1..=2 {
        signer.take(Input::Event(event(id)));
    }
    let both = batch_of(&signer, &[event(1), event(2)]);
    let step = signer.hear(0, &propose(0, &both));
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
    assert_eq!(rows(&step, Family::Volume), 2);
    signer.hear(0, &Message::Status(Status { view: 3 }));
    signer.hear(2, &Message::Status(Status { view: 3 }));
    let spent: Vec<u64> = both.inputs.iter().map(|coin| coin.amount.0 / 100_000_000).collect();
    let other = [10, 20, 30].into_iter().find(|kas| !spent.contains(kas)).expect("a coin is left");
    let rival = proposal_from(&signer, &event(2), other);
    assert_eq!(signer.hear(0, &propose(3, &rival)).refusals(), [RefusalCode::Anchor]);
}

/// Receives a request, and then another member's approval of a proposal that pays it from the UTXO of 10 KAS.
fn promised_by(signer: &mut Signer, member: u8, event: VerifiedEvent) -> Proposal {
    signer.take_and_sign(Input::Event(event.clone()));
    let theirs = proposal_from(signer, &event, 10);
    signer.hear(member, &approve(signer, member, 1, &theirs));
    let body = crate::messages::Body { proposal: borsh::to_vec(&theirs).unwrap() };
    signer.hear(member, &Message::Body(body));
    theirs
}

#[test]
fn events_that_contend_go_alone_if_the_spending_limit_allows_only_one() {
    let limit = Sompi(1_200_000_000);
    let volume = Volume { window: VolumeWindow::UtcDay, limit, scope: VolumeScope::Group };
    let mut signer = Signer::with_policy(1, Q3, Policy { volumes: vec![volume], ..policy() });
    signer.take(Input::Event(event(1)));
    let mine = proposal_from(&signer, &event(1), 20);
    assert!(signer.hear(0, &propose(0, &mine)).sent_kinds().contains(&MessageKind::Approve));
    let theirs = [(0, 2), (2, 3)].map(|(member, id)| promised_by(&mut signer, member, event(id)));

    let step = signer.after(1_000);

    let proposed: Vec<Proposal> = step.proposals();
    let one = proposed.iter().find(|proposal| theirs.iter().any(|their| their.events == proposal.events));
    let one = one.unwrap_or_else(|| panic!("{proposed:?}"));
    assert!(theirs.iter().all(|their| their.shares_input_with(one)));
    assert!(step.sent_kinds().contains(&MessageKind::Approve), "{step:?}");
}

#[test]
fn events_that_contend_go_alone_some_views_after_a_member_refused_them_together() {
    let (mut signer, _, _) = approved(Q2);
    promised_by(&mut signer, 2, event(2));
    let joint = signer.after(1_000).proposals().remove(0);
    assert_eq!(joint.events.len(), 2);
    let refuse = Refuse {
        proposal: joint.id(),
        view: 1,
        code: RefusalCode::Held,
        detail: String::new(),
        outpoints: Vec::new(),
        events: Vec::new(),
    };
    signer.hear(2, &Message::Refuse(refuse));

    let proposed: Vec<Proposal> = (0..30).flat_map(|_| signer.after(500).proposals()).collect();

    assert!(proposed.first().is_some_and(|proposal| proposal.events.len() == 1), "{proposed:?}");
}

#[test]
fn events_that_contend_for_a_coin_are_paid_together() {
    let (mut signer, first, mine) = approved(Q3);
    let theirs = promised_by(&mut signer, 2, event(2));

    let joint = signer.after(1_000).proposals();

    let both = joint.iter().find(|proposal| proposal.events.len() == 2).expect("one for both");
    assert!(both.events.contains(&key(&first)) && both.shares_input_with(&mine));
    assert!(both.shares_input_with(&theirs));
}

#[test]
fn events_that_cannot_share_a_batch_are_not_proposed_on_one_coin() {
    let (mut signer, events) = (batching(1, 1, 0), [event(1), event(2)]);
    events.iter().for_each(|event| drop(signer.take(Input::Event(event.clone()))));
    let theirs = batch_of(&signer, &events);
    signer.hear(2, &approve(&signer, 2, 1, &theirs));
    signer.hear(2, &Message::Body(crate::messages::Body { proposal: borsh::to_vec(&theirs).unwrap() }));

    let step = signer.after(1_000);

    // A member that approved a second proposal would be bound to a spent UTXO until the first one is final.
    assert_eq!(events_of(&step), [1]);
}

/// A proposal for several events from the coin of 30 KAS.
fn batch_of(signer: &Signer, events: &[VerifiedEvent]) -> Proposal {
    let coins = [coin(&signer.group, 30, 30)];
    let view = view_of(100, coins);
    let payments: Vec<_> = events.iter().map(|event| event.payment.clone()).collect();
    draft(&signer.group, &view, &payments).unwrap()
}
