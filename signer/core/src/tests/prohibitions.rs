//! Tests that a member which may have lost cancels, vetoes or freezes stays in quarantine after its sweep.

use igra_tx::ProposalKind;

use super::{
    kit::{TIMING, ended_there, group},
    sweeping::{coins, sweep_of},
    *,
};
use crate::{
    EndedEvent, InterventionKind, Missing, StoreWarnings,
    messages::{Ability, AskStops, Hello, NamedStop, StopsMessage},
};

#[test]
fn an_empty_database_of_a_group_that_has_paid_approves_no_payment_until_it_is_confirmed() {
    let mut signer = lost(3, 2);
    sweep(&mut signer);
    assert_eq!(signer.coordinator.facts().missing(), [Missing::Confirmation]);
    assert!(!may_pay(&signer));

    assert_eq!([signer.confirm_records().ignored(), signer.confirm_records().ignored()], [None, None]);

    assert!(may_pay(&signer));
    let kinds = Vec::from_iter(signer.coordinator.view().interventions.iter().map(|it| it.kind));
    assert_eq!(kinds, [InterventionKind::RecordsConfirmed]);
}

#[test]
fn a_confirmation_does_not_replace_the_sweep() {
    let mut signer = lost(3, 2);

    signer.confirm_records();

    assert!(!waits(&signer) && !may_pay(&signer));
    sweep(&mut signer);
    assert!(may_pay(&signer));
}

#[test]
fn enough_peers_must_have_kept_their_databases_that_an_honest_one_has_each_cancel_veto_and_freeze() {
    for (members, quorum, needed) in [(3, 2, 2), (3, 3, 2), (4, 3, 3), (5, 3, 3), (5, 4, 4)] {
        let mut signer = lost(members, quorum);
        signer.take(Input::Drawn([7; 32]));

        let enough = (1..members).find(|peer| {
            lists(&mut signer, *peer, Vec::new());
            !waits(&signer)
        });

        assert_eq!(enough, Some(needed), "{quorum} of {members}");
    }
}

#[test]
fn the_wait_and_its_end_outlast_a_restart_while_the_peers_are_down() {
    let mut signer = lost(3, 2);
    signer.restart();
    assert!(waits(&signer));
    signer.take(Input::Chain(tip_at(100)));
    signer.take(Input::Drawn([7; 32]));
    [1, 2].into_iter().for_each(|peer| lists(&mut signer, peer, Vec::new()));
    signer.take(Input::Chain(tip_at(101)));

    signer.restart_alone(StoreWarnings::default());

    assert!(!waits(&signer));
}

#[test]
fn a_restored_database_waits_too_and_cannot_be_confirmed_before_its_node_has_answered() {
    for backup in [true, false] {
        let mut signer = Signer::new(0, Q2);
        signer.restart_alone(StoreWarnings { backup, other_volume: !backup });

        assert_eq!(signer.confirm_records().ignored(), Some(Ignored::NotFollowed));
        assert!(waits(&signer));
    }
}

#[test]
fn a_copy_from_an_earlier_quarantine_loses_that_confirmation() {
    let backup = StoreWarnings { backup: true, other_volume: false };
    let mut signer = Signer::new(0, Q2);
    signer.restart_alone(backup);
    signer.take(Input::Chain(tip_at(100)));
    signer.wallet(coins(&signer));
    signer.confirm_records();
    assert!(!waits(&signer) && !signer.coordinator.is_copy());

    signer.restart_alone(backup);

    assert!(waits(&signer) && signer.coordinator.is_copy());
}

#[test]
fn a_copy_stays_one_until_it_rejoins_and_signs_no_sweep_until_it_is_confirmed() {
    let mut signer = Signer::new(0, Q2);
    signer.restart_alone(StoreWarnings { backup: false, other_volume: true });
    signer.restart();
    assert!(signer.coordinator.is_copy());

    signer.take(Input::Rejoin { reason: "anna: the old disk is gone".to_owned() });
    signer.restart();

    assert!(!signer.coordinator.is_copy() && waits(&signer));
    assert!(signer.coordinator.facts().may_sign(ProposalKind::Sweep).is_err());
}

#[test]
fn a_wallet_that_was_only_funded_or_spent_by_hand_needs_no_confirmation_if_another_database_is_new_too() {
    let mut signer = emptied(3, 2);
    let by_hand = Proposal { payload: Vec::new(), ..proposal_from(&signer, &event(1), 40) };
    signer.accept(9, 50, 100, &[&by_hand]);
    signer.wallet(coins(&signer));

    sweep(&mut signer);
    assert_eq!(signer.coordinator.facts().missing(), [Missing::Confirmation]);

    signer.hear(1, &Message::Hello(Hello { tag: Some([1; 32]), ..signer.hello() }));
    signer.take(Input::Chain(tip_at(150)));

    assert!(may_pay(&signer));
}

#[test]
fn a_cancel_of_only_one_peer_is_adopted_once_all_peers_have_listed_theirs() {
    let cancel = || vec![NamedStop::cancel(key(&event(2)), "anna")];
    let mut signer = lost(4, 3);
    signer.take(Input::Drawn([7; 32]));

    lists(&mut signer, 1, cancel());
    lists(&mut signer, 2, Vec::new());
    assert!(
        waits(&signer) && signer.coordinator.events.cancels.is_empty(),
        "another peer may have the cancel too"
    );

    lists(&mut signer, 3, Vec::new());
    assert!(!waits(&signer) && signer.coordinator.events.cancels.contains_key(&key(&event(2))));
}

#[test]
fn a_freeze_that_only_one_peer_names_and_no_guardian_has_signed_is_not_adopted() {
    let mut signer = lost(4, 3);
    signer.take(Input::Drawn([7; 32]));
    let ruling = super::approvals_and_vetoes::stop(&signer, "cy", None);

    lists(&mut signer, 1, vec![NamedStop::Guardian { ruling, by: "cy".to_owned() }]);
    [2, 3].into_iter().for_each(|peer| lists(&mut signer, peer, Vec::new()));

    assert!(waits(&signer) && !signer.coordinator.facts().has_stops());
}

#[test]
fn a_member_still_asks_who_has_stopped_past_requests_after_its_quarantine_has_ended() {
    let mut signer = lost(3, 2);
    sweep(&mut signer);
    signer.confirm_records();
    assert!(may_pay(&signer));

    signer.take(Input::PeerUp(MemberIndex(1)));

    assert!(signer.after(TIMING.catch_up.0).sent_kinds().contains(&MessageKind::AskRequestStops));
}

#[test]
fn neither_a_peers_ability_nor_its_list_for_an_earlier_tag_ends_the_wait() {
    let mut signer = lost(3, 2);
    signer.take(Input::Drawn([7; 32]));
    lists(&mut signer, 1, Vec::new());

    signer.take(Input::PeerUp(MemberIndex(2)));
    signer.hear(2, &Message::Ability(Ability::of(None)));
    let asked = Some(AskStops { tag: [1; 32], after: None });
    signer.hear(2, &Message::Stops(StopsMessage { asked, stops: Vec::new() }));
    assert!(waits(&signer));

    lists(&mut signer, 2, Vec::new());
    assert!(!waits(&signer));
}

#[test]
fn a_halted_peer_does_not_list_its_cancels_vetoes_and_freezes() {
    let (mut signer, ask) = (Signer::new(1, Q2), Message::AskStops(AskStops { tag: [1; 32], after: None }));
    assert_eq!(signer.hear(0, &ask).sent_kinds(), [MessageKind::Stops]);

    signer.take(Input::Halt { reason: "anna: a theft".to_owned() });

    assert_eq!(signer.hear(0, &ask).sent_kinds(), []);
}

#[test]
fn after_a_gap_only_a_history_without_payments_ends_the_wait() {
    for has_paid in [true, false] {
        let mut signer = emptied(3, 2);
        signer.hear(1, &Message::Hello(Hello { tag: Some([1; 32]), ..signer.hello() }));
        signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(100) }));
        signer.wallet(coins(&signer));
        assert!(waits(&signer));
        let transaction = proposal_from(&signer, &event(1), 40).transaction_id();
        let paid = EndedEvent { event: key(&event(1)), transaction, kind: ProposalKind::Pay, daa_score: 5 };

        signer.take(ended_there(Vec::from_iter(has_paid.then_some(paid))));
        signer.take(Input::HistoryKnown { through: 100, reason: "anna".to_owned() });

        assert_eq!(waits(&signer), has_paid);
    }
}

/// A member with an empty database, whose node shows a payment of its group.
pub(super) fn lost(members: u8, quorum: u8) -> Signer {
    let mut signer = emptied(members, quorum);
    let payment = proposal_from(&signer, &event(1), 40);
    signer.accept(9, 50, 100, &[&payment]);
    signer.wallet(coins(&signer));
    signer
}

fn emptied(members: u8, quorum: u8) -> Signer {
    let mut signer = Signer::of(group(members, quorum, Some(quorum)), 0, policy());
    signer.rows.clear();
    signer.restart();
    signer
}

pub(super) fn sweep(signer: &mut Signer) {
    signer.take(Input::Drawn([7; 32]));
    let sweep = sweep_of(signer, &coins(signer), &[signer.coordinator.readiness.own_tag().unwrap()]);
    signer.accept(1, 110, 150, &[&sweep]);
    signer.wallet_at(149, signer.made_by(&sweep, 110));
}

/// A peer lists its cancels, vetoes and freezes: this page, and then an empty one.
fn lists(signer: &mut Signer, peer: u8, stops: Vec<NamedStop>) {
    signer.take(Input::PeerUp(MemberIndex(peer)));
    for stops in [stops, Vec::new()] {
        let asked = signer.coordinator.facts().stops_request_for(MemberIndex(peer));
        signer.hear(peer, &Message::Stops(StopsMessage { asked, stops }));
    }
}

fn waits(signer: &Signer) -> bool {
    signer.coordinator.view().quarantine.unwrap().needs_confirmation()
}

fn may_pay(signer: &Signer) -> bool {
    signer.coordinator.facts().may_sign(ProposalKind::Pay).is_ok()
}
