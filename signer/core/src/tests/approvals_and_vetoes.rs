//! Tests payments that wait for approvers or for time, and the vetoes and freezes of guardians.

use ed25519_dalek::{Signer as _, SigningKey};
use igra_group::{Above, Approver, ApproverScheme, Group, Kas, Period, Restrictions};
use igra_tx::{ProposalKind, Purpose};

use super::{
    kit::{Trio, group, recipient},
    owners::{OWNERS, approves, confirm, signed},
    sweeping::{coins, drafted},
    timelock, *,
};
use crate::{
    ApproverKey, AuditCheck, AuditHead, Evidence, InternalRules, Journal, RequestRules, Ruling, Says,
    SourceName, StoreWarnings, UnixSeconds,
    messages::{self, RulingsMessage},
};

const KAS: u64 = 100_000_000;
const PEOPLE: [&str; 3] = ["anna", "bo", "cy"];

fn secret(name: &str) -> SigningKey {
    SigningKey::from_bytes(&[name.as_bytes()[0]; 32])
}

fn public_key(name: &str) -> String {
    hex::encode(secret(name).verifying_key())
}

fn names(names: &[&str]) -> Vec<String> {
    names.iter().map(ToString::to_string).collect()
}

/// Above 3 KAS, two of three approvers must approve. Anna and Bo are guardians.
pub(super) fn guarded() -> Policy {
    let person = |name: &str| Approver {
        name: name.to_owned(),
        scheme: ApproverScheme::Ed25519,
        public_key: public_key(name),
    };
    let line = Above { amount: Kas(Sompi(3 * KAS)), approvals: 2, approvers: names(&PEOPLE), wait: None };
    let restrictions =
        Restrictions { above: vec![line], guardians: names(&PEOPLE[..2]), ..Default::default() };
    Policy { restrictions, people: PEOPLE.map(person).to_vec(), ..policy() }
}

fn edited(edit: impl FnOnce(&mut Restrictions)) -> Policy {
    let mut policy = guarded();
    edit(&mut policy.restrictions);
    policy
}

fn ruling(group: &Group, name: &str, says: Says) -> Ruling {
    let signature = secret(name).sign(&says.hash(group.id()).0).to_bytes();
    Ruling { public_key: public_key(name), says, signature }
}

fn yes(signer: &Signer, name: &str, event: &VerifiedEvent) -> Input {
    Input::Ruling(ruling(
        &signer.group,
        name,
        Says::Yes { event: key(event), payload: event.payment.payload },
    ))
}

pub(super) fn stop(signer: &Signer, name: &str, event: Option<&VerifiedEvent>) -> Ruling {
    let says = Says::Stop { time: UnixSeconds(1), reason: "laptop stolen".to_owned(), event: event.map(key) };
    ruling(&signer.group, name, says)
}

fn knowing(quorum: u8, policy: Policy, kas: u64) -> (Signer, VerifiedEvent) {
    let (mut signer, event) = (Signer::with_policy(1, quorum, policy), event_of(1, kas * KAS));
    signer.take(Input::Event(event.clone()));
    (signer, event)
}

fn restart(signer: &mut Signer, policy: Policy) {
    let mut step = signer.restart_under(policy, StoreWarnings::default());
    signer.prove_again(&mut step);
    signer.greeted();
    signer.wallet(coins(signer));
}

fn code(signer: &Signer, event: &VerifiedEvent) -> Option<DenialCode> {
    signer.coordinator.session(&key(event))?.denial.map(|denial| denial.code)
}

fn trio() -> Trio {
    Trio::new(&guarded(), &[50 * KAS; 4])
}

#[test]
fn a_payment_of_exactly_the_amount_needs_nobody() {
    let (mut signer, event) = knowing(Q2, guarded(), 3);
    assert!(approves(&mut signer, &event));
}

#[test]
fn a_larger_payment_needs_enough_different_approvers_and_their_approvals_outlast_a_restart() {
    let (mut signer, event) = knowing(Q2, guarded(), 5);
    signer.take(yes(&signer, "anna", &event));
    assert_eq!(signer.take(yes(&signer, "anna", &event)).ignored(), Some(Ignored::Duplicate));
    restart(&mut signer, guarded());
    assert!(!approves(&mut signer, &event));
    assert_eq!(code(&signer, &event), Some(DenialCode::AwaitsApprovers));
    let [line] = signer.coordinator.session(&key(&event)).unwrap().above.try_into().unwrap();
    assert_eq!((line.answered, line.unanswered), (names(&["anna"]), names(&["bo", "cy"])));
    let awaited = signer.coordinator.awaited_answers();
    assert_eq!(PEOPLE.map(|name| awaited[name]), [0, 1, 1]);

    signer.take_and_sign(yes(&signer, "cy", &event));

    assert!(approves(&mut signer, &event));
}

#[test]
fn each_approvers_approval_may_go_to_another_member_also_while_one_is_down() {
    for down in [None, Some(1)] {
        let (mut trio, event) = (trio(), event(1));
        down.into_iter().for_each(|member| trio.kill(member));
        trio.tell(0, &event);
        trio.run(1_000);
        trio.give(0, yes(&trio.members[0], "anna", &event));
        trio.run(3_000);
        assert_eq!(trio.paid_at(&key(&event)), None);

        trio.give(2, yes(&trio.members[2], "bo", &event));
        trio.run(5_000);

        assert!(trio.paid_at(&key(&event)).is_some(), "{down:?}: {:?}", trio.explained(0, &key(&event)));
    }
}

#[test]
fn an_approvers_approval_counts_only_for_its_payment_its_group_and_its_approver() {
    let (mut signer, event) = knowing(Q2, guarded(), 5);
    let says = Says::Yes { event: key(&event), payload: event.payment.payload };
    let forged = Ruling { public_key: public_key("bo"), ..ruling(&signer.group, "anna", says.clone()) };
    for (input, why) in [
        (yes(&signer, "anna", &event_of(1, 4 * KAS)), Ignored::Mismatch),
        (yes(&signer, "anna", &event_of(2, 5 * KAS)), Ignored::UnknownEvent),
        (yes(&signer, "eve", &event), Ignored::UnknownPerson),
        (Input::Ruling(ruling(&group(4, 3, None), "anna", says)), Ignored::VerifyFailed),
        (Input::Ruling(forged), Ignored::VerifyFailed),
    ] {
        assert_eq!(signer.take(input).ignored(), Some(why));
    }
    assert_eq!(signer.coordinator.session(&key(&event)).unwrap().above[0].answered, [""; 0]);
}

#[test]
fn the_signature_of_the_request_counts_and_each_key_counts_once() {
    let source = SourceName("test".to_owned());
    let approvers = [("anna".to_owned(), ApproverKey::Ed25519(public_key("anna")))].into();
    let requests = [(source.clone(), RequestRules { approvers, approvals: 1, trust_ingress: false })].into();
    let request = (1_u8, ("test", "id", "to", 5 * KAS, None::<u64>, ""), vec![("anna", [0_u8; 64])]);
    let event =
        VerifiedEvent { evidence: Evidence { source, bytes: borsh::to_vec(&request).unwrap() }, ..event(1) };
    let mut signer = Signer::with_policy(1, Q2, Policy { requests, ..guarded() });
    signer.take(Input::Event(event.clone()));

    signer.take(yes(&signer, "anna", &event));
    assert_eq!(code(&signer, &event), Some(DenialCode::AwaitsApprovers));
    signer.take(yes(&signer, "bo", &event));

    assert_eq!(code(&signer, &event), None);
}

#[test]
fn a_wait_counts_from_the_first_sight_also_across_a_restart() {
    let line = Above {
        amount: Kas(Sompi(KAS)),
        approvals: 0,
        approvers: Vec::new(),
        wait: Period::from_seconds(60),
    };
    let waiting = edited(|rules| rules.above = vec![line]);
    let (mut signer, event) = knowing(Q2, waiting.clone(), 5);
    signer.now.utc.0 += 59;
    restart(&mut signer, waiting);
    assert_eq!(code(&signer, &event), Some(DenialCode::Wait));

    signer.now.utc.0 += 1;
    signer.after(1_000);

    assert_eq!(code(&signer, &event), None);
}

#[test]
fn a_held_payment_reserves_nothing_and_expires_like_any_other() {
    let volume = Volume { window: VolumeWindow::UtcDay, limit: Sompi(6 * KAS), scope: VolumeScope::Group };
    let (mut signer, held) = knowing(Q2, Policy { volumes: vec![volume], ..guarded() }, 5);
    let small = event_of(2, 2 * KAS);
    signer.take(Input::Event(small.clone()));
    assert!(approves(&mut signer, &small));

    signer.now.utc.0 += 1_001;
    signer.after(1_001_000);
    PEOPLE.iter().for_each(|name| drop(signer.take(yes(&signer, name, &held))));

    assert_eq!(state(&signer, &held), SessionState::Expired);
}

#[test]
fn one_member_gets_a_freeze_and_all_obey_until_a_policy_lifts_it() {
    let (mut trio, event) = (trio(), event_of(1, KAS));
    let freeze = stop(&trio.members[0], "anna", None);
    trio.give(2, Input::Ruling(freeze.clone()));
    trio.run(100);
    trio.kill(2);
    trio.tell(0, &event);
    trio.run(5_000);
    assert_eq!(trio.paid_at(&key(&event)), None);
    assert_eq!([0, 1].map(|member| code(&trio.members[member], &event)), [Some(DenialCode::Frozen); 2]);

    let lifting = edited(|rules| rules.lifted.push(freeze.says.hash(trio.members[0].group.id())));
    (0..2).for_each(|member| trio.give(member, Input::Policy(lifting.clone())));
    trio.run(10_000);

    assert!(trio.paid_at(&key(&event)).is_some());
    assert_eq!(trio.members[0].take(Input::Ruling(freeze)).ignored(), Some(Ignored::Lifted));
}

#[test]
fn a_member_that_was_down_learns_of_a_freeze_before_it_approves() {
    let (mut trio, event) = (trio(), event_of(1, KAS));
    trio.kill(1);
    trio.give(0, Input::Ruling(stop(&trio.members[0], "anna", None)));
    trio.run(100);

    trio.revive(1);
    trio.run(100);
    trio.tell(1, &event);
    trio.run(5_000);

    assert_eq!(trio.members[1].coordinator.facts().own_approvals(&key(&event)).count(), 0);
    assert_eq!(code(&trio.members[1], &event), Some(DenialCode::Frozen));
}

#[test]
fn a_veto_stops_only_its_payment_also_one_that_comes_later_and_voids_nothing() {
    let (mut trio, [refused, other]) = (trio(), [1, 2].map(|id| event_of(id, KAS)));
    trio.give(0, Input::Ruling(stop(&trio.members[0], "bo", Some(&refused))));
    trio.run(100);

    [&refused, &other].into_iter().for_each(|event| trio.tell(1, event));
    trio.run(10_000);

    assert!(trio.paid_at(&key(&refused)).is_none() && trio.paid_at(&key(&other)).is_some());
    assert_eq!(code(&trio.members[2], &refused), Some(DenialCode::RefusedByGuardian));
    assert_eq!(trio.of_kind(ProposalKind::Void).len(), 0);
}

#[test]
fn a_veto_or_freeze_withholds_the_partial_signature_of_an_approved_payment_until_it_is_lifted() {
    let (mut signer, event) = knowing(Q3, guarded(), 2);
    let proposal = proposal_from(&signer, &event, 10);
    signer.hear(0, &propose(0, &proposal));
    let refusal = stop(&signer, "anna", Some(&event));
    signer.take(Input::Ruling(refusal.clone()));

    for other in [0, 2] {
        let step = signer.hear(other, &approve(&signer, other, 1, &proposal));
        assert!(!step.sent_kinds().contains(&MessageKind::Partial), "{step:?}");
    }

    let lifting = edited(|rules| rules.lifted.push(refusal.says.hash(signer.group.id())));
    assert!(signer.take_and_sign(Input::Policy(lifting)).sent_kinds().contains(&MessageKind::Partial));
}

#[test]
fn a_stopped_payment_that_all_have_approved_gets_its_void_after_the_deadline() {
    let (mut signer, event) = knowing(Q3, guarded(), 2);
    let proposal = proposal_from(&signer, &event, 10);
    signer.hear(0, &propose(0, &proposal));
    signer.take(Input::Ruling(stop(&signer, "anna", Some(&event))));
    [0, 2].into_iter().for_each(|other| drop(signer.hear(other, &approve(&signer, other, 1, &proposal))));

    signer.now.utc.0 += 1_001;

    signer.after(1);
    assert!(signer.coordinator.facts().needs_void(&key(&event)));
}

#[test]
fn a_partial_signature_from_before_a_freeze_is_neither_sent_again_nor_combined_until_it_is_lifted() {
    let (mut trio, event) = (trio(), event_of(1, KAS));
    trio.give(2, Input::Policy(policy()));
    [1, 2].into_iter().for_each(|member| trio.kill(member));
    trio.tell(0, &event);
    trio.run(1_000);
    assert_eq!(trio.members[0].coordinator.session(&key(&event)).unwrap().partials.len(), 1);
    let freeze = stop(&trio.members[0], "anna", None);
    trio.give(0, Input::Ruling(freeze.clone()));

    trio.revive(2);
    trio.run(70_000);

    assert_eq!(trio.paid_at(&key(&event)), None);
    trio.give(0, Input::Policy(edited(|rules| rules.lifted.push(freeze.says.hash(group(3, 2, None).id())))));
    trio.run(5_000);
    assert!(trio.paid_at(&key(&event)).is_some());
}

#[test]
fn two_vetoes_of_a_closed_event_do_not_replace_each_other() {
    let (mut signer, closed) = knowing(Q2, guarded(), 2);
    for _ in 0..3 {
        signer.now.utc.0 += 8 * 86_400;
        signer.after(8 * 86_400_000);
    }
    assert!(matches!(
        signer.coordinator.facts().stage(&key(&closed)),
        crate::parts::events::Stage::Closed(_)
    ));
    (2..257).for_each(|id| drop(signer.take(Input::Ruling(stop(&signer, "anna", Some(&event(id)))))));
    let mut refuse = |time| {
        let says =
            Says::Stop { time: UnixSeconds(time), reason: "why".to_owned(), event: Some(key(&closed)) };
        signer.take(Input::Ruling(ruling(&signer.group, "anna", says))).ignored()
    };

    assert_eq!([refuse(1), refuse(2)], [None, Some(Ignored::TooMany)]);
}

#[test]
fn a_veto_or_freeze_needs_a_guardian_and_outlasts_the_guardians_removal_and_a_restart() {
    let (mut signer, event) = knowing(Q2, guarded(), 2);
    assert_eq!(signer.take(Input::Ruling(stop(&signer, "cy", None))).ignored(), Some(Ignored::UnknownPerson));
    signer.take(Input::Ruling(stop(&signer, "anna", None)));

    for guardians in [&["bo"][..], &[], &["anna"]] {
        restart(&mut signer, edited(|rules| rules.guardians = names(guardians)));
        assert_eq!(code(&signer, &event), Some(DenialCode::Frozen));
    }
}

#[test]
fn a_freeze_stops_a_move_to_the_successor() {
    let successor = recipient(9);
    let internal = InternalRules { successor: Some(successor.clone()), ..InternalRules::default() };
    for is_frozen in [false, true] {
        let mut signer = Signer::with_policy(1, Q2, Policy { internal: internal.clone(), ..guarded() });
        signer.take(Input::ConfirmSuccessor { successor: successor.clone(), reason: "we move".to_owned() });
        if is_frozen {
            signer.take(Input::Ruling(stop(&signer, "anna", None)));
        }
        let migration = drafted(&signer, &coins(&signer), Purpose::Migrate(&successor), &[]);

        let step = signer.hear(0, &propose(0, &migration));

        assert_eq!(step.sent_kinds().contains(&MessageKind::Approve), !is_frozen);
    }
}

#[test]
fn a_guardian_who_has_reached_the_veto_limit_can_still_freeze_and_does_not_limit_another() {
    let mut signer = Signer::with_policy(1, Q2, guarded());
    let mut refuse = |name, id| signer.take(Input::Ruling(stop(&signer, name, Some(&event(id))))).ignored();
    assert!((0..256).all(|id| refuse("anna", id).is_none()));

    assert_eq!((refuse("anna", 256), refuse("bo", 256)), (Some(Ignored::TooMany), None));
    assert_eq!(signer.take(Input::Ruling(stop(&signer, "anna", None))).ignored(), None);
}

#[test]
fn a_member_whose_policy_nobody_has_confirmed_does_not_vouch_for_a_veto_or_freeze() {
    let mut signer = Signer::with_policy(1, Q2, guarded());
    signer.take_and_sign(signed(OWNERS, 1, Some(guarded())));
    let vouches = |step: crate::Step| {
        let told = step.sent().into_iter().filter_map(|(_, message)| match message {
            Message::Rulings(told) => Some(told.vouches),
            _ => None,
        });
        Vec::from_iter(told)
    };

    assert_eq!(vouches(signer.take(Input::Ruling(stop(&signer, "anna", None)))), [false]);
    assert_eq!(vouches(confirm(&mut signer, 1)), [true]);
}

#[test]
fn a_veto_or_freeze_is_shown_with_the_messages_of_the_members_that_vouch_for_it() {
    let mut signer = Signer::with_policy(1, Q2, guarded());
    let rulings = vec![stop(&signer, "anna", None)];
    let carriers = |signer: &Signer| {
        let proofs = signer.coordinator.proofs_of_stops();
        Vec::from_iter(
            proofs.iter().map(|proof| messages::open(&signer.group, proof).unwrap().header.member.0),
        )
    };

    for (from, vouches) in [(0, true), (2, false)] {
        signer.hear(
            from,
            &Message::Rulings(RulingsMessage { rulings: rulings.clone(), vouches, time: UnixSeconds(1) }),
        );
    }

    assert_eq!(carriers(&signer), [0]);
    signer.hear(0, &Message::Rulings(RulingsMessage { rulings, vouches: false, time: UnixSeconds(2) }));
    assert_eq!(carriers(&signer), [0; 0], "it has lost its store since");
}

/// The previous policy is [`guarded`]. A policy without `above` is in its timelock. Anna has approved request 1, and Bo
/// has vetoed request 2.
#[test]
fn the_frozen_rows_of_a_member_with_a_baseline_and_rulings_still_hold_its_payments() {
    let newest = edited(|rules| rules.above.clear());
    let mut signer = Signer::with_policy(1, Q2, newest.clone());
    let row = |line: &str| {
        let [family, key, value] = Vec::from_iter(line.split(' ')).try_into().unwrap();
        let family = Family::ALL.into_iter().find(|known| known.name() == family).unwrap();
        ((family, hex::decode(key).unwrap()), hex::decode(value).unwrap())
    };
    signer.rows = include_str!("../../../../releases/formats/0.1-third/records-11-owned-rows.txt")
        .lines()
        .map(row)
        .collect();

    timelock::restart(&mut signer, 2, &newest);

    let codes = [1, 2].map(|id| code(&signer, &event(id)));
    assert_eq!(codes, [Some(DenialCode::AwaitsApprovers), Some(DenialCode::RefusedByGuardian)]);
    assert_eq!(signer.coordinator.session(&key(&event(1))).unwrap().above[0].answered, ["anna"]);
    let signed = signer.coordinator.view().signed_policy.unwrap();
    assert!(signed.confirmed);
    assert_eq!(signer.coordinator.policy.timelocked_until(), Some(UnixSeconds(1_000_100)));
    let (mut check, entries) = (AuditCheck::from_the_first(), signer.rows.rows_from(Family::Audit, &[], 99));
    entries.iter().zip(1..).for_each(|((_, entry), number)| check.take(number, entry));
    assert_eq!(check.finish(Some(AuditHead::recorded(&signer.rows))), []);
}
