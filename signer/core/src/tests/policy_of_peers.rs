//! Tests that peers confirm the owners' policy at a member with a new database, and never an old or a timelocked one.

use igra_group::Digest;

use super::{
    kit::{TIMING, wallet_signature},
    prohibitions::{lost, sweep},
    timelock::{DELAY, deliver, pass, with_baseline},
    *,
};
use crate::{PolicySignature, StoreWarnings, messages::Endorsement};

#[test]
fn a_quorum_of_peers_must_endorse_the_policy() {
    for (members, quorum, needed) in [(3, 2, Some(2)), (3, 3, None), (4, 3, Some(3)), (5, 4, Some(4))] {
        let mut signer = unconfirmed(members, quorum);

        let enough = (1..members).find(|peer| {
            reports(&mut signer, *peer, 5);
            reports(&mut signer, *peer, 5);
            is_confirmed(&signer)
        });

        assert_eq!(enough, needed, "{quorum} of {members}");
        assert_eq!(signer.coordinator.view().signed_policy.unwrap().delayed_until, None);
    }
}

#[test]
fn an_old_policy_stays_unconfirmed_if_one_of_these_peers_has_a_later_one() {
    let mut signer = unconfirmed(4, 3);

    [(1, 5), (2, 5), (3, 6)].into_iter().for_each(|(peer, serial)| reports(&mut signer, peer, serial));

    assert!(!is_confirmed(&signer));
}

#[test]
fn reports_of_one_policy_do_not_confirm_the_next() {
    let mut signer = unconfirmed(3, 2);
    reports(&mut signer, 1, 5);

    deliver(&mut signer, 6, &policy());
    reports(&mut signer, 2, 6);

    assert!(!is_confirmed(&signer));
}

#[test]
fn an_endorsement_from_before_the_loss_does_not_count() {
    let mut signer = unconfirmed(3, 2);

    for peer in [1, 2] {
        signer
            .hear(peer, &Message::Endorsement(Endorsement { tag: [1; 32], ..endorsement(&signer, peer, 5) }));
    }

    assert!(!is_confirmed(&signer));
}

/// Thieves of the owners' keys can sign a policy that names their own transport keys.
#[test]
fn a_transport_key_without_the_members_wallet_key_endorses_nothing() {
    let mut signer = unconfirmed(3, 2);
    let of_one = Message::Endorsement(endorsement(&signer, 1, 5));

    let ignored = [1, 2].map(|peer| signer.hear(peer, &of_one).ignored());

    assert_eq!((ignored, is_confirmed(&signer)), ([None, Some(Ignored::OtherPolicy)], false));
}

#[test]
fn peers_confirm_the_policy_after_a_restart_only_in_a_database_that_the_member_has_written() {
    let forged = crate::Row::own_database(&Digest([9; 32]));
    let key = (forged.family, forged.key);
    let own = unconfirmed(3, 2).rows.get(&key).cloned();
    for (proof, counts) in [(own, true), (forged.value, false), (None, false)] {
        let mut signer = unconfirmed(3, 2);
        signer.rows.remove(&key);
        signer.rows.extend(proof.map(|proof| (key.clone(), proof)));
        signer.restart();
        signer.take(Input::Chain(tip_at(100)));
        signer.wallet(super::sweeping::coins(&signer));
        deliver(&mut signer, 5, &policy());
        signer.take(Input::Drawn([8; 32]));

        [1, 2].into_iter().for_each(|peer| reports(&mut signer, peer, 5));

        assert_eq!(is_confirmed(&signer), counts);
    }
}

#[test]
fn a_member_still_asks_after_its_quarantine_has_ended() {
    let mut signer = unconfirmed(3, 2);
    sweep(&mut signer);
    signer.confirm_records();
    assert!(signer.coordinator.view().quarantine.is_none());
    signer.take(Input::PeerUp(MemberIndex(1)));

    assert!(signer.after(TIMING.catch_up.0).sent_kinds().contains(&MessageKind::AskPolicy));
    [1, 2].into_iter().for_each(|peer| reports(&mut signer, peer, 5));

    assert!(is_confirmed(&signer));
}

#[test]
fn a_peer_reports_only_a_confirmed_policy_whose_timelock_has_ended_and_not_during_a_halt() {
    let responds = |signer: &mut Signer| {
        signer.hear(0, &Message::AskPolicy([1; 32])).sent_kinds().contains(&MessageKind::Endorsement)
    };
    let mut signer = with_baseline(&policy());
    assert!(responds(&mut signer));

    deliver(&mut signer, 2, &Policy { anyone: true, ..policy() });
    assert!(!responds(&mut signer));
    pass(&mut signer, DELAY);
    assert!(responds(&mut signer));

    signer.take(Input::Halt { reason: "anna: a theft".to_owned() });
    assert!(!responds(&mut signer));

    let mut signer = with_baseline(&policy());
    signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    assert!(!responds(&mut signer));
}

/// A member with a new database, which has the policy with the serial 5.
fn unconfirmed(members: u8, quorum: u8) -> Signer {
    let mut signer = lost(members, quorum);
    deliver(&mut signer, 5, &policy());
    signer.take(Input::Drawn([7; 32]));
    signer
}

fn reports(signer: &mut Signer, peer: u8, serial: u8) {
    signer.hear(peer, &Message::Endorsement(endorsement(signer, peer, serial)));
}

fn endorsement(signer: &Signer, peer: u8, serial: u8) -> Endorsement {
    let readiness = &signer.coordinator.readiness;
    let own = readiness.signed_policy.as_ref().unwrap().signature.clone();
    let hash = PolicySignature { hash: Digest([serial; 32]), ..own }.endorsed();
    Endorsement {
        tag: *readiness.own_tag().or(readiness.last_tag).unwrap().as_bytes(),
        signature: wallet_signature(signer.group.members().len().try_into().unwrap(), peer, &hash),
    }
}

fn is_confirmed(signer: &Signer) -> bool {
    signer.coordinator.view().signed_policy.unwrap().confirmed
}
