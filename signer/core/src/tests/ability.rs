//! Tests that a member counts as able exactly while it would sign, for itself and for its peers.

use super::*;
use crate::{StoreWarnings, Trouble, messages::Ability};

#[test]
fn a_peer_learns_at_once_of_each_reason_why_a_member_would_not_sign() {
    type Change = fn(&mut Signer);
    let changes: [(Change, Trouble); 5] = [
        (|signer| drop(signer.take(Input::DiskNearlyFull(true))), Trouble::DiskNearlyFull),
        (|signer| drop(signer.take(Input::Halt { reason: "anna: a drill".to_owned() })), Trouble::Halted),
        (|signer| drop(signer.take(Input::NodeDown)), Trouble::NodeDown),
        (|signer| start(signer, StoreWarnings::default()), Trouble::Starting),
        // It has no tag yet, so its hello does not show the quarantine.
        (|signer| start(signer, StoreWarnings { backup: true, ..Default::default() }), Trouble::Quarantined),
    ];
    for (change, trouble) in changes {
        let (mut signer, mut peer) = pair();

        change(&mut signer);
        tell(&mut signer, &mut peer);

        assert_eq!([&signer, &peer].map(trouble_of_1), [Some(trouble); 2]);
        assert_eq!(peer.coordinator.view().members_able(), 1, "{trouble:?}");
    }
}

#[test]
fn a_peer_learns_at_once_that_a_member_has_finished_its_start() {
    let (mut signer, mut peer) = pair();
    signer.restart_alone(StoreWarnings::default());
    tell(&mut signer, &mut peer);
    assert_eq!(trouble_of_1(&peer), Some(Trouble::NodeDown));
    signer.wallet(Vec::new());
    tell(&mut signer, &mut peer);
    assert_eq!(trouble_of_1(&peer), Some(Trouble::Starting));

    signer.greeted();
    tell(&mut signer, &mut peer);

    assert_eq!(trouble_of_1(&peer), None);
}

#[test]
fn only_a_change_or_a_peer_that_lacks_the_report_triggers_a_health_report() {
    let (mut signer, _) = pair();
    let is_news = |signer: &mut Signer| {
        let is_news = signer.coordinator.has_health_news();
        signer.take(Input::TellHealth);
        is_news
    };
    signer.wallet_at(101, Vec::new());
    assert!(!is_news(&mut signer));
    signer.take(Input::PeerUp(MemberIndex(2)));
    assert!(is_news(&mut signer));
    let after_a_start = signer.envelope_in(2, 2, &Message::Hello(signer.hello()));
    signer.take(Input::Received(after_a_start));
    assert!(is_news(&mut signer));
}

#[test]
fn only_the_newest_report_of_the_present_start_counts() {
    let (_, mut peer) = pair();
    let [older, newer] = [0, 200].map(|obstacle| peer.envelope(1, &Message::Ability(Ability { obstacle })));

    peer.take(Input::Received(newer));
    peer.take(Input::Received(older));

    assert_eq!(trouble_of_1(&peer), Some(Trouble::Other), "a reason of a later version");
    let after_a_start = peer.envelope_in(2, 1, &Message::Hello(peer.hello()));
    peer.take(Input::Received(after_a_start));
    assert_eq!(trouble_of_1(&peer), None, "it may run an earlier version now");
}

/// Member 1, and member 0 which is connected to it and knows that it is able.
fn pair() -> (Signer, Signer) {
    let (mut signer, mut peer) = (Signer::new(1, Q2), Signer::new(0, Q2));
    peer.take(Input::PeerUp(MemberIndex(1)));
    tell(&mut signer, &mut peer);
    assert_eq!(peer.coordinator.view().members_able(), 2);
    (signer, peer)
}

/// Starts again with a synced node. No other member says hello.
fn start(signer: &mut Signer, warnings: StoreWarnings) {
    signer.restart_alone(warnings);
    signer.wallet(Vec::new());
}

/// Sends the signer's health report to the peer if it has changed, as the signer's event loop does after each input.
fn tell(signer: &mut Signer, peer: &mut Signer) {
    if signer.coordinator.has_health_news() {
        for (_, message) in signer.take(Input::TellHealth).sent() {
            peer.hear(1, &message);
        }
    }
}

fn trouble_of_1(signer: &Signer) -> Option<Trouble> {
    signer.coordinator.view().members[1].trouble
}

#[test]
fn a_peer_of_a_release_before_the_last_one_is_reported_as_too_old() {
    for (software, trouble) in [("0.3.0", Some(Trouble::TooOld)), ("0.4.0", None)] {
        let mut signer = Signer::new(0, Q2);
        signer.take(Input::PeerUp(MemberIndex(1)));

        signer.hear(1, &Message::Hello(Hello { software: software.to_owned(), ..signer.hello() }));

        assert_eq!(signer.coordinator.troubles()[1], trouble, "{software}");
    }
}
