//! Tests that a member with owners approves only under a confirmed and readable policy.

use igra_group::Digest;

use super::*;
use crate::{InterventionKind, PolicySignature, Step, StoreWarnings, Trouble};

pub(super) const OWNERS: u8 = 1;

/// The policy with this serial. Its hash is made of the serial too.
pub(super) fn signed(owners: u8, serial: u8, rules: Option<Policy>) -> Input {
    let (owners, hash, signed_by) = (Digest([owners; 32]), Digest([serial; 32]), vec!["anna".to_owned()]);
    let signature = PolicySignature { owners, serial: serial.into(), hash, signed_by };
    Input::SignedPolicy {
        signature,
        file: format!("policy {serial}"),
        stamp: Digest([7; 32]),
        endorsement: igra_tx::Signature([serial; 64]),
        delay: None,
        rules,
    }
}

pub(super) fn confirm(signer: &mut Signer, serial: u8) -> Step {
    signer.take_and_sign(Input::ConfirmPolicy {
        hash: Digest([serial; 32]),
        ends_delay: false,
        reason: "asked anna".to_owned(),
    })
}

fn confirmed() -> (Signer, VerifiedEvent) {
    let (mut signer, event) = approver(Q2);
    signer.take_and_sign(signed(OWNERS, 5, Some(policy())));
    assert_eq!(confirm(&mut signer, 5).ignored(), None);
    (signer, event)
}

pub(super) fn approves(signer: &mut Signer, event: &VerifiedEvent) -> bool {
    signer.hear(0, &propose(0, &proposal_from(signer, event, 10)));
    signer.after(1);
    signer.coordinator.facts().own_approvals(&key(event)).count() > 0
}

#[test]
fn a_member_that_gets_owners_approves_nothing_until_their_policy_is_confirmed() {
    let (mut signer, event) = approver(Q2);
    signer.take_and_sign(signed(OWNERS, 5, Some(policy())));
    assert!(!approves(&mut signer, &event));
    assert_eq!(signer.coordinator.troubles()[1], Some(Trouble::AwaitsPolicy));
    assert_eq!(confirm(&mut signer, 4).ignored(), Some(Ignored::OtherPolicy));
    assert!(!approves(&mut signer, &event));

    confirm(&mut signer, 5);

    assert!(approves(&mut signer, &event));
    assert_eq!(confirm(&mut signer, 5).ignored(), Some(Ignored::Duplicate));
    let [intervention] = signer.coordinator.view().interventions.try_into().unwrap();
    assert_eq!(intervention.kind, InterventionKind::PolicyConfirmed);
}

#[test]
fn a_confirmation_outlasts_a_later_policy_and_a_restart() {
    let (mut signer, event) = confirmed();
    signer.take_and_sign(signed(OWNERS, 6, Some(policy())));

    signer.restart();
    signer.take_and_sign(signed(OWNERS, 6, Some(policy())));
    signer.wallet(vec![coin(&signer.group, 10, 10)]);

    assert_eq!(signer.coordinator.view().signed_policy.unwrap().signature.serial, 6);
    assert!(approves(&mut signer, &event));
}

#[test]
fn a_confirmation_that_somebody_else_wrote_into_the_database_does_not_count() {
    let (mut signer, event) = confirmed();
    let Input::SignedPolicy { signature, file, endorsement, rules, .. } = signed(OWNERS, 5, Some(policy()))
    else {
        unreachable!()
    };

    signer.restart();
    signer.take_and_sign(Input::SignedPolicy {
        signature,
        file,
        stamp: Digest([8; 32]),
        endorsement,
        delay: None,
        rules,
    });
    signer.wallet(vec![coin(&signer.group, 10, 10)]);

    assert!(!approves(&mut signer, &event));
    confirm(&mut signer, 5);
    assert!(approves(&mut signer, &event));
}

#[test]
fn an_earlier_or_an_unsigned_policy_changes_nothing() {
    let (mut signer, _) = confirmed();
    let (before, looser) = (signer.coordinator.view().policy, Policy { anyone: true, ..policy() });

    for input in [signed(OWNERS, 4, Some(looser.clone())), Input::Policy(looser)] {
        assert_eq!(signer.take(input).ignored(), Some(Ignored::OtherPolicy));
    }

    assert_eq!(signer.coordinator.view().policy, before);
}

#[test]
fn the_policy_of_other_owners_needs_a_confirmation_whatever_its_serial() {
    for serial in [4, 6] {
        let (mut signer, event) = confirmed();

        assert_eq!(signer.take_and_sign(signed(2, serial, Some(policy()))).ignored(), None);

        assert!(!approves(&mut signer, &event));
        confirm(&mut signer, serial);
        assert!(approves(&mut signer, &event));
    }
}

#[test]
fn the_end_of_a_quarantine_does_not_confirm_the_policy_again() {
    let (mut signer, event) = confirmed();
    signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    signer.greeted();
    signer.wallet(vec![coin(&signer.group, 10, 10)]);
    signer.take(Input::ReleaseQuarantine { reason: "the store is whole".to_owned() });
    signer.restart();
    signer.take_and_sign(signed(OWNERS, 5, Some(policy())));
    signer.wallet(vec![coin(&signer.group, 10, 10)]);
    assert!(!approves(&mut signer, &event));

    confirm(&mut signer, 5);

    assert!(approves(&mut signer, &event));
}

#[test]
fn a_policy_is_not_confirmed_while_the_node_may_still_show_that_the_database_is_old() {
    let (mut signer, _) = approver(Q2);
    signer.take_and_sign(signed(OWNERS, 5, Some(policy())));
    signer.take(Input::NodeDown);

    assert_eq!(confirm(&mut signer, 5).ignored(), Some(Ignored::NotFollowed));
}

#[test]
fn nothing_is_approved_under_a_policy_that_cannot_be_read() {
    let (mut signer, event) = confirmed();
    signer.take_and_sign(signed(OWNERS, 6, None));
    assert!(!approves(&mut signer, &event));
    assert_eq!(signer.take_and_sign(signed(OWNERS, 5, Some(policy()))).ignored(), Some(Ignored::OtherPolicy));

    signer.take_and_sign(signed(OWNERS, 7, Some(policy())));

    assert!(approves(&mut signer, &event));
}
