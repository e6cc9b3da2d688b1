//! Tests that a cancel, halt, veto or freeze withholds earlier signatures, reaches peers, and outlasts a replaced key.

use igra_tx::ProposalKind;

use super::{
    approvals_and_vetoes::{guarded, stop},
    kit::{Trio, group},
    *,
};
use crate::{
    DenialCode, Effect, Note, Step, StoreWarnings,
    messages::{MAX_NAMED_STOPS, NamedStop, StopsMessage},
};

const KAS: u64 = 100_000_000;

#[test]
fn invariant_21_after_a_cancel_or_a_halt_no_earlier_approval_leaves_also_after_a_restart() {
    for quorum in [Q2, Q3] {
        for stop in [cancel(1, "anna: a mistake"), Input::Halt { reason: "anna: a theft".to_owned() }] {
            let (mut signer, _, proposal) = approved(quorum);
            signer.take(stop.clone());

            let steps =
                [signer.hear(0, &propose(0, &proposal)), ask_for_all(&mut signer), signer.restart_and_sync()];

            let sent = Vec::from_iter(steps.iter().flat_map(Step::sent_kinds));
            assert!(sent.contains(&MessageKind::Withheld), "{stop:?}: {sent:?}");
            assert!(!sent.contains(&MessageKind::Approve), "{stop:?}: {sent:?}");
        }
    }
}

#[test]
fn a_halted_member_combines_no_signatures_until_it_resumes() {
    let (mut signer, invoice, proposal) = approved(Q2);
    signer.take(Input::Halt { reason: "anna: a theft".to_owned() });

    signer.hear(0, &approve(&signer, 0, 1, &proposal));
    assert_eq!(state(&signer, &invoice), SessionState::Signed);

    signer.take(signer.clears_halt("it is over"));
    assert_eq!(state(&signer, &invoice), SessionState::Assembled);
}

#[test]
fn members_that_withhold_different_payments_still_agree_on_a_void() {
    let (mut trio, invoice) = (Trio::new(&policy(), &[10 * KAS, 40 * KAS, 50 * KAS]), event(1));
    trio.kill(0);
    for (member, kas) in [(1, 10), (2, 40)] {
        // Each approves a payment that the other one never hears of.
        let signer = &mut trio.members[member];
        signer.take(Input::Event(invoice.clone()));
        let coins = Vec::from_iter(trio.coins.values().filter(|coin| coin.amount.0 != kas * KAS));
        let avoid = coins.into_iter().map(|coin| coin.outpoint).collect();
        let payment = signer.coordinator.facts().draft_payments(&[key(&invoice)], &avoid, &[]).unwrap();
        assert!(signer.hear(0, &propose(0, &payment)).sent_kinds().contains(&MessageKind::Approve));
        signer.take(cancel(1, "anna: a mistake"));
    }

    trio.run(30_000);

    assert_eq!((trio.of_kind(ProposalKind::Void).len(), trio.paid_at(&key(&invoice))), (1, None));
}

/// The void needs the member that lacks the cancel.
#[test]
fn invariant_22_a_cancel_reaches_a_member_that_was_away_also_during_a_halt() {
    let mut trio = Trio::new(&policy(), &[50 * KAS; 4]);
    trio.kill(2);
    for member in [0, 1] {
        trio.give(member, Input::Halt { reason: "anna: a theft".to_owned() });
        (0..100).for_each(|id| trio.give(member, cancel(id, "anna: a mistake")));
    }
    trio.run(100);

    trio.revive(2);
    for _ in 0..3 {
        trio.skip(61);
        trio.run(100);
    }

    let cancels = &trio.members[2].coordinator.events.cancels;
    assert_eq!(Vec::from_iter(cancels.values()), ["anna: a mistake"; 100]);
}

#[test]
fn a_member_adopts_a_cancel_from_two_peers_or_more_than_may_be_faulty_and_in_quarantine_from_those() {
    for (members, needed, quorum, peers) in [(3, 2, 2, [2, 1]), (4, 3, 3, [2, 2]), (5, 3, 4, [3, 3])] {
        for (backup, peers) in [false, true].into_iter().zip(peers) {
            let mut signer = Signer::of(group(members, needed, Some(quorum)), 0, policy());
            signer.restart_alone(StoreWarnings { backup, other_volume: false });

            let enough = (1..members).find(|peer| {
                (0..3).for_each(|_| {
                    _ = signer.hear(*peer, &named([NamedStop::cancel(key(&event(1)), "anna")]))
                });
                !signer.coordinator.events.cancels.is_empty()
            });

            assert_eq!(enough, Some(peers), "{quorum} of {members}, in quarantine: {backup}");
        }
    }
}

#[test]
fn one_peer_cannot_fill_the_memory_with_cancels_or_keep_the_others_from_being_adopted() {
    let mut signer = Signer::of(group(4, 3, None), 0, policy());
    let page = |first: u64| {
        named((first..).take(MAX_NAMED_STOPS).map(|id| NamedStop::cancel(key(&event(id)), "anna")))
    };

    let refused = (0..100).find(|number| signer.hear(1, &page(number * 100)).ignored().is_some());
    [2, 3].into_iter().for_each(|peer| _ = signer.hear(peer, &page(1_000_000)));

    assert_eq!((refused, signer.coordinator.events.cancels.len()), (Some(21), MAX_NAMED_STOPS));
}

#[test]
fn the_first_cancel_of_each_person_is_noted() {
    let (mut signer, _) = approver(Q2);

    let noted = ["app: late", "app: later", "anna: forged", "anna: really"].map(|by| {
        let step = signer.take(cancel(1, by));
        step.effects.iter().any(|effect| matches!(effect, Effect::Note(Note::Cancelled { .. })))
    });

    assert_eq!(noted, [true, false, true, false]);
}

#[test]
fn invariant_22_a_stop_outlasts_its_guardians_key_and_name() {
    for (about, code) in [(None, DenialCode::Frozen), (Some(event(1)), DenialCode::RefusedByGuardian)] {
        let mut signer = Signer::with_policy(1, Q2, guarded());
        signer.take(Input::Ruling(stop(&signer, "anna", about.as_ref())));

        signer.restart_under(with_new_key(), StoreWarnings::default());
        assert_eq!(stopped_as(&signer, 1), Some(code));
        assert_eq!(signer.coordinator.stops()[0].by, "anna");

        let mut without = with_new_key();
        without.restrictions.guardians.retain(|name| name != "anna");
        signer.take(Input::Policy(without.clone()));
        assert_eq!(stopped_as(&signer, 1), Some(code));

        without.restrictions.lifted.push(signer.coordinator.stops()[0].hash);
        signer.take(Input::Policy(without));
        assert_eq!(stopped_as(&signer, 1), None);
    }
}

#[test]
fn an_administrator_brings_back_the_veto_or_freeze_of_a_replaced_key_only_with_its_signature() {
    let mut signer = Signer::with_policy(1, Q2, with_new_key());
    let ruling = stop(&signer, "anna", None);
    let forged = crate::Ruling { signature: [1; 64], ..ruling.clone() };
    let mut saved = |ruling: &crate::Ruling, by: &str| {
        signer.take(Input::SavedStop { ruling: ruling.clone(), by: by.to_owned() }).ignored()
    };

    assert_eq!(saved(&forged, "anna"), Some(Ignored::VerifyFailed));
    assert_eq!([saved(&ruling, "anna"), saved(&ruling, "anna")], [None, Some(Ignored::Duplicate)]);
    assert_eq!(stopped_as(&signer, 1), Some(DenialCode::Frozen));
}

#[test]
fn a_cancel_that_the_peers_have_brought_first_is_still_accepted_once() {
    let mut signer = Signer::new(1, Q2);
    [0, 2]
        .into_iter()
        .for_each(|peer| _ = signer.hear(peer, &named([NamedStop::cancel(key(&event(1)), "anna")])));

    let answers = [(); 2].map(|()| signer.take(cancel(1, "anna")).ignored());

    assert_eq!(answers, [None, Some(Ignored::Duplicate)]);
}

#[test]
fn a_veto_or_freeze_by_a_replaced_key_counts_only_if_enough_peers_list_it() {
    let mut signer = Signer::with_policy(1, Q2, with_new_key());
    let ruling = stop(&signer, "anna", None);
    let told = named([NamedStop::Guardian { ruling: ruling.clone(), by: "anna".to_owned() }]);

    assert_eq!(signer.take(Input::Ruling(ruling)).ignored(), Some(Ignored::UnknownPerson));
    signer.hear(0, &told);
    assert_eq!(stopped_as(&signer, 1), None);
    signer.hear(2, &told);
    assert_eq!(stopped_as(&signer, 1), Some(DenialCode::Frozen));
}

#[test]
fn a_frozen_veto_outlasts_its_key_by_its_stored_name_or_by_the_name_that_the_next_start_stores() {
    let rows =
        include_str!("../../../../releases/formats/0.4/records-12-guardian-rows.txt").lines().map(|line| {
            let (key, value) = line.strip_prefix("meta ").unwrap().split_once(' ').unwrap();
            ((Family::Meta, hex::decode(key).unwrap()), hex::decode(value).unwrap())
        });
    for (stored, first_policy) in [(2, with_new_key()), (1, guarded())] {
        let mut signer = Signer::with_policy(1, Q2, guarded());
        signer.rows.extend(rows.clone().take(stored));

        signer.restart_under(first_policy, StoreWarnings::default());
        signer.restart_under(with_new_key(), StoreWarnings::default());

        assert_eq!(stopped_as(&signer, 2), Some(DenialCode::RefusedByGuardian));
    }
}

fn cancel(id: u64, by: &str) -> Input {
    Input::Forbid { event: key(&event(id)), by: by.to_owned() }
}

fn named(stops: impl IntoIterator<Item = NamedStop>) -> Message {
    Message::Stops(StopsMessage { asked: None, stops: Vec::from_iter(stops) })
}

/// A peer shows that it has the event and no proposal for it.
fn ask_for_all(signer: &mut Signer) -> Step {
    let (mut digest, _) = signer.coordinator.facts().page(key(&event(1)), false);
    digest.entries.iter_mut().for_each(|entry| entry.proposals.clear());
    signer.hear(2, &Message::Digest(digest))
}

/// Both guardians have new keys.
fn with_new_key() -> Policy {
    let mut policy = guarded();
    policy.people.iter_mut().for_each(|person| person.public_key = person.public_key.chars().rev().collect());
    policy
}

fn stopped_as(signer: &Signer, id: u64) -> Option<DenialCode> {
    signer.coordinator.facts().stop_of(&key(&event(id))).map(|denial| denial.code)
}
