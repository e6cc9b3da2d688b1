//! Tests of what people see of a signer, its peers and the payments.

use super::{
    volumes::{MINUTE, one_in, paid_at, wait},
    *,
};
use crate::{
    MemberHealth, MemberView, Overview, UnixSeconds,
    messages::{Ability, Health},
};

fn health(virtual_daa: u64) -> Message {
    Message::Health(Health { node_synced: true, virtual_daa, halted: false })
}

fn member(signer: &Signer, index: usize) -> MemberView {
    signer.coordinator.view().members.swap_remove(index)
}

fn behind(signer: &Signer) -> Vec<Option<u64>> {
    let members = signer.coordinator.view().members;
    members.iter().map(|member| member.health.map(|health| health.node_behind)).collect()
}

#[test]
fn a_members_node_is_behind_by_its_distance_to_the_furthest_node() {
    let mut signer = Signer::new(1, Q2);
    signer.take(Input::PeerUp(MemberIndex(0)));
    signer.take(Input::PeerUp(MemberIndex(2)));
    assert_eq!(behind(&signer), [None, Some(0), None], "members that have not reported yet");

    // This signer's node shows 100.
    signer.hear(0, &health(130));
    signer.hear(2, &health(90));

    assert_eq!(behind(&signer), [Some(0), Some(30), Some(40)]);
    signer.take(Input::PeerDown(MemberIndex(0)));
    assert_eq!(behind(&signer), [None, Some(0), Some(10)], "a member that is away says nothing any more");
}

#[test]
fn a_halted_member_reports_its_halt_to_the_others() {
    let mut signer = Signer::new(1, Q2);
    signer.take(Input::Halt { reason: "all: a drill".to_owned() });

    let step = signer.take(Input::TellHealth);

    let told = Health { node_synced: true, virtual_daa: 100, halted: true };
    let ability = Message::Ability(Ability { obstacle: 1 });
    assert_eq!(step.sent(), [(To::All, ability), (To::All, Message::Health(told))]);
    assert!(step.writes.is_empty());
    let mut other = Signer::new(0, Q2);
    other.take(Input::PeerUp(MemberIndex(1)));
    other.hear(1, &Message::Health(told));
    let seen = MemberHealth { node_synced: true, node_behind: 0, halted: true };
    assert_eq!(member(&other, 1).health, Some(seen));
}

#[test]
fn a_member_counts_the_members_that_can_approve_wherever_they_run() {
    let mut signer = Signer::new(1, Q2);
    let able = |signer: &Signer| signer.coordinator.view().members_able();
    assert_eq!(able(&signer), 1, "the others cannot be reached");
    signer.take(Input::PeerUp(MemberIndex(0)));
    signer.take(Input::PeerUp(MemberIndex(2)));
    assert_eq!(able(&signer), 3);

    signer.hear(0, &Message::Health(Health { node_synced: false, virtual_daa: 100, halted: false }));
    signer.hear(2, &Message::Health(Health { node_synced: true, virtual_daa: 100, halted: true }));

    assert_eq!(able(&signer), 1);
    signer.take(Input::Halt { reason: "anna: a drill".to_owned() });
    assert_eq!(able(&signer), 0);
}

#[test]
fn a_member_was_last_heard_when_its_last_message_came_or_its_connection_broke() {
    let mut signer = Signer::new(1, Q2);
    let heard = |signer: &Signer| member(signer, 2).last_heard.unwrap();
    signer.take(Input::PeerUp(MemberIndex(2)));
    let start = signer.now.utc.0;
    for (later, input) in [(5, None), (9, Some(Input::PeerDown(MemberIndex(2))))] {
        signer.now.utc.0 = start + later;
        match input {
            Some(input) => drop(signer.take(input)),
            None => drop(signer.hear(2, &health(100))),
        }
        assert_eq!(heard(&signer), UnixSeconds(start + later));
    }
    signer.now.utc.0 = start + 60;
    signer.take(Input::Tick);
    assert_eq!(heard(&signer), UnixSeconds(start + 9));
}

/// This signer's API refuses an event for its amount.
fn refuse(signer: &mut Signer, id: u64) {
    signer.now.utc.0 += 1;
    assert_eq!(signer.take(Input::Event(event_of(id, 0))).ignored(), Some(Ignored::Denied));
}

fn refused(signer: &Signer) -> Vec<(EventKey, DenialCode)> {
    let refused = signer.coordinator.overview().refused.into_iter();
    refused.map(|refused| (refused.event, refused.denial.code)).collect()
}

#[test]
fn the_last_refusals_are_known_after_another_start_and_continue_from_there() {
    let mut signer = Signer::new(1, Q2);
    (0..12).for_each(|id| refuse(&mut signer, id));
    let expected = |ids: [u64; 10]| ids.map(|id| (key(&event_of(id, 0)), DenialCode::AmountZero));
    assert_eq!(refused(&signer), expected([11, 10, 9, 8, 7, 6, 5, 4, 3, 2]));

    signer.restart();
    refuse(&mut signer, 12);

    assert_eq!(refused(&signer), expected([12, 11, 10, 9, 8, 7, 6, 5, 4, 3]));
    let places = signer.rows.keys().filter(|(family, _)| *family == Family::Ring);
    assert_eq!(places.count(), 13, "none was written over another");
}

/// The keys of the waiting, the accepted and the denied events.
fn seen(signer: &Signer) -> [Vec<EventKey>; 3] {
    let Overview { waiting, accepted, denied, .. } = signer.coordinator.overview();
    [waiting.map(|some| some.events).concat(), accepted.events, denied]
        .map(|views| views.iter().map(|view| view.event).collect())
}

#[test]
fn a_payment_is_seen_while_it_waits_and_until_it_is_final() {
    let (mut signer, event, proposal) = assembled();
    // From the second start on, the database has an index of the requests to load.
    signer.restart();
    assert_eq!(seen(&signer), [vec![key(&event)], vec![], vec![]]);
    signer.accept(1, 200, 210, &[&proposal]);
    assert_eq!(seen(&signer), [vec![], vec![key(&event)], vec![]]);
    signer.now.utc.0 += 60;
    signer.take(Input::Chain(tip_at(230)));
    assert_eq!(seen(&signer), [vec![], vec![], vec![]]);
    for _ in 0..2 {
        let ended = signer.coordinator.overview().ended;
        let [(at, view)] = ended.as_slice() else { panic!("{ended:?}") };
        assert_eq!((*at, view.event, view.state), (signer.now.utc, key(&event), SessionState::Paid));
        signer.restart();
    }
}

#[test]
fn an_event_of_another_member_that_this_signers_policy_denies_is_shown_apart() {
    let mut signer = Signer::new(1, Q2);
    let from = MemberIndex(0);
    signer.take(Input::Verified { from, event: event_of(1, 0) });
    signer.take(Input::Verified { from, event: event(2) });
    assert_eq!(seen(&signer), [vec![key(&event(2))], vec![], vec![key(&event(1))]]);
}

#[test]
fn of_many_events_the_oldest_are_shown_and_all_are_counted() {
    let mut signer = Signer::new(1, Q2);
    // None can be paid: the group holds 60 KAS.
    for id in 0..200 {
        signer.now.utc.0 += 1;
        signer.take(Input::Event(event_of(id, 10_000_000_000)));
    }
    let oldest: Vec<EventKey> = (0..50).map(|id| key(&event(id))).collect();
    assert_eq!(seen(&signer), [oldest, vec![], vec![]]);
    assert_eq!(signer.coordinator.overview().waiting[1].total, 200);
}

#[test]
fn a_stuck_payment_is_shown_although_many_older_ones_are_held() {
    let mut signer = paid_at(one_in(60 * MINUTE), 100, 101);
    (10..70).for_each(|id| drop(signer.take(Input::Event(event(id)))));
    let small = event_of(100, 50_000_000);
    signer.now.utc.0 += 1;
    signer.take(Input::Event(small.clone()));

    wait(&mut signer, 10 * MINUTE);

    let [stuck, _, held, _] = signer.coordinator.overview().waiting;
    assert_eq!((stuck.events[0].event, stuck.total), (key(&small), 1));
    assert_eq!((held.events.len(), held.total), (50, 61));
}
