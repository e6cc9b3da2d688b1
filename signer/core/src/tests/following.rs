//! Tests of a signed transaction on its way to final, and back after a reorganisation.

use super::*;
use crate::StoreWarnings;

#[test]
fn the_proposer_submits_at_once_and_others_by_their_rank() {
    let mut proposer = Signer::new(0, Q2);
    let proposal = proposer.take_and_sign(Input::Event(event(1))).proposals().remove(0);
    let step = proposer.hear(1, &approve(&proposer, 1, 1, &proposal));
    assert_eq!(step.submitted(), [proposal.transaction_id()]);

    let (mut second, _, proposal) = assembled();
    assert!(second.after(199).submitted().is_empty());
    assert_eq!(second.after(1).submitted(), [proposal.transaction_id()]);
}

#[test]
fn a_transaction_in_another_nodes_mempool_is_submitted_later() {
    let (mut signer, _, proposal) = assembled();
    signer.hear(0, &Message::Hint(crate::messages::Hint { transaction: proposal.transaction_id() }));
    assert!(signer.after(500).submitted().is_empty());
    assert_eq!(signer.after(1_500).submitted(), [proposal.transaction_id()]);
}

#[test]
fn submission_is_repeated_until_the_signers_node_shows_the_transaction_in_the_chain() {
    let (mut signer, _, proposal) = assembled();
    let transaction = proposal.transaction_id();
    for outcome in [SubmitOutcome::Known, SubmitOutcome::Orphan(String::new()), SubmitOutcome::InMempool] {
        assert_eq!(signer.after(20_000).submitted(), [transaction]);
        signer.take(Input::Submitted { transaction, outcome });
    }
    signer.accept(1, 200, 200, &[&proposal]);
    assert!(signer.after(20_000).submitted().is_empty());
}

#[test]
fn a_transaction_is_accepted_then_settled_then_final_and_its_tombstone_stays() {
    let (mut signer, event, proposal) = assembled();
    signer.accept(1, 200, 209, &[&proposal]);
    assert_eq!(state(&signer, &event), SessionState::Accepted);
    signer.take(Input::Chain(tip_at(210)));
    assert_eq!(state(&signer, &event), SessionState::Settled);
    signer.take(Input::Chain(tip_at(229)));
    assert_eq!(state(&signer, &event), SessionState::Settled);

    let step = signer.take(Input::Chain(tip_at(230)));

    assert_eq!(state(&signer, &event), SessionState::Paid);
    assert!(step.writes.iter().any(|row| row.family == Family::Tombstone && row.promise));
    signer.restart();
    assert_eq!(signer.coordinator.intake(&event, signer.now), Intake::Final(proposal.transaction_id()));
    assert_eq!(signer.take(Input::Event(event)).ignored(), Some(Ignored::FinalEvent));
    let other = proposal_from(&signer, &self::event(1), 20);
    assert_eq!(signer.hear(0, &propose(0, &other)).ignored(), Some(Ignored::FinalEvent));
}

#[test]
fn a_settled_payment_stays_settled_after_a_restart_without_a_node() {
    let (mut signer, event, proposal) = assembled();
    signer.accept(1, 200, 201, &[&proposal]);
    signer.take(Input::Chain(ChainUpdate { cursor_daa: 215, ..tip_at(216) }));

    signer.restart_alone(StoreWarnings::default());

    assert_eq!(state(&signer, &event), SessionState::Settled);
}

#[test]
fn a_payment_that_settled_in_the_last_block_stays_settled_after_a_restart_and_with_a_lower_tip() {
    let (mut signer, event, proposal) = assembled();
    signer.accept(1, 200, 201, &[&proposal]);
    signer.take(Input::Chain(ChainUpdate { cursor_daa: 205, ..tip_at(210) }));

    signer.restart_alone(StoreWarnings::default());
    let after_restart = state(&signer, &event);
    signer.take(Input::Chain(ChainUpdate { cursor_daa: 206, ..tip_at(208) }));

    assert_eq!([after_restart, state(&signer, &event)], [SessionState::Settled; 2]);
}

#[test]
fn a_settled_payment_that_another_chain_accepts_must_reach_its_depth_again() {
    let (mut signer, event, proposal) = assembled();
    signer.accept(1, 200, 210, &[&proposal]);
    signer.reorganise(1, 190);

    signer.accept(2, 195, 196, &[&proposal]);

    assert_eq!(state(&signer, &event), SessionState::Accepted);
    signer.restart_alone(StoreWarnings::default());
    assert_eq!(state(&signer, &event), SessionState::Accepted);
}

#[test]
fn a_payment_keeps_its_depth_until_a_node_that_replays_the_chain_shows_it_again() {
    for (tip, expected) in [(201, SessionState::Accepted), (215, SessionState::Settled)] {
        let (mut signer, event, proposal) = assembled();
        signer.accept(1, 200, tip, &[&proposal]);

        signer.take(Input::Chain(ChainUpdate { restarted: true, cursor_daa: 0, ..tip_at(220) }));

        assert_eq!(state(&signer, &event), expected);
        signer.accept(1, 200, 220, &[&proposal]);
        assert_eq!(state(&signer, &event), SessionState::Settled);
    }
}

#[test]
fn a_payment_above_the_tip_of_a_node_that_replays_the_chain_is_not_settled() {
    for (tip, expected) in [(150, SessionState::Accepted), (205, SessionState::Settled)] {
        let (mut signer, event, proposal) = assembled();
        signer.accept(1, 200, 215, &[&proposal]);

        signer.take(Input::Chain(ChainUpdate { restarted: true, cursor_daa: 0, ..tip_at(tip) }));

        assert_eq!(state(&signer, &event), expected);
        signer.restart_alone(StoreWarnings::default());
        assert_eq!(state(&signer, &event), expected, "a restart changes nothing");
    }
}

#[test]
fn after_a_reorganisation_the_same_transaction_is_submitted_again() {
    let (mut signer, event, proposal) = assembled();
    signer.accept(1, 200, 205, &[&proposal]);
    let step = signer.reorganise(1, 204);
    assert_eq!(step.submitted(), [proposal.transaction_id()]);
    assert_eq!(state(&signer, &event), SessionState::Assembled);
}

#[test]
fn a_chain_that_is_read_again_forgets_transactions_that_are_not_final() {
    let (mut signer, event, proposal) = assembled();
    signer.accept(1, 200, 205, &[&proposal]);
    let step = signer.take(Input::Chain(ChainUpdate { restarted: true, ..tip_at(206) }));
    assert_eq!(step.submitted(), [proposal.transaction_id()]);
    assert_eq!(state(&signer, &event), SessionState::Assembled);
}

#[test]
fn a_member_that_was_away_learns_from_the_chain_that_an_event_is_paid() {
    let mut signer = Signer::new(2, Q2);
    let proposal = proposal_from(&signer, &event(1), 10);
    signer.accept(1, 200, 230, &[&proposal]);
    assert_eq!(signer.coordinator.session(&key(&event(1))).unwrap().state, SessionState::Paid);
    assert_eq!(signer.coordinator.intake(&event(1), signer.now), Intake::Final(proposal.transaction_id()));
}

#[test]
fn an_event_that_an_accepted_transaction_pays_is_not_approved_again() {
    let (mut signer, event) = approver(Q2);
    signer.accept(1, 200, 205, &[&proposal_from(&signer, &event, 20)]);
    let proposal = proposal_from(&signer, &event, 10);
    assert_eq!(signer.hear(0, &propose(0, &proposal)).refusals(), [RefusalCode::Accepted]);
}

/// Two signed transactions for one request that spend the same UTXO. The node admitted the lower fee first.
pub(super) fn raised() -> (Signer, Proposal, Proposal, crate::Step) {
    let (mut signer, _, low) = assembled();
    signer.after(200);
    signer.take(Input::Submitted { transaction: low.transaction_id(), outcome: SubmitOutcome::InMempool });
    let mut high = low.clone();
    high.outputs[1].amount = Sompi(high.outputs[1].amount.0 - 10_000_000);
    signer.hear(0, &propose(0, &low));
    let high_body = Message::Body(crate::messages::Body { proposal: borsh::to_vec(&high).unwrap() });
    signer.hear(2, &approve(&signer, 2, 7, &high));
    signer.hear(2, &high_body);
    let step = signer.hear(0, &approve(&signer, 0, 8, &high));
    assert_eq!(rows(&step, Family::Outbox), 1, "{step:?}");
    (signer, low, high, step)
}

fn attempts(step: &crate::Step) -> Vec<(igra_tx::TransactionId, bool)> {
    let made = step.effects.iter().filter_map(|effect| match effect {
        Effect::Submit { transaction, replaces } => Some((transaction.id(), *replaces)),
        _ => None,
    });
    made.collect()
}

#[test]
fn of_two_transactions_that_spend_the_same_coin_only_the_one_with_the_higher_fee_is_submitted() {
    let (mut signer, low, high, _) = raised();
    assert_eq!(attempts(&signer.after(20_000)), [(high.transaction_id(), true)]);
    assert!(signer.coordinator.outbox.contains(&low.transaction_id()), "it stays known");
    assert_eq!(signer.coordinator.session(&high.events[0]).unwrap().transaction, Some(high.transaction_id()));

    signer.take(Input::Submitted { transaction: high.transaction_id(), outcome: SubmitOutcome::InMempool });
    assert_eq!(attempts(&signer.after(20_000)), [(high.transaction_id(), false)], "it is in the mempool");

    signer.accept(1, 200, 230, &[&low]);
    assert!(signer.coordinator.outbox.by_id.is_empty(), "the chain took the other one");
}

#[test]
fn if_the_node_refuses_the_higher_fee_the_lower_one_is_submitted_again() {
    let (mut signer, low, high, _) = raised();
    signer.after(20_000);
    let refused = SubmitOutcome::Refused(String::new());
    signer.take(Input::Submitted { transaction: high.transaction_id(), outcome: refused });
    let both = attempts(&signer.after(20_000));
    assert!(both.contains(&(low.transaction_id(), false)) && both.contains(&(high.transaction_id(), false)));
}

#[test]
fn an_attempt_that_conflicts_with_a_lower_fee_is_followed_by_a_replacement() {
    let (mut signer, _, high, _) = raised();
    signer.restart();
    signer.after(20_000);
    let conflict = SubmitOutcome::Conflict(String::new());
    signer.take(Input::Submitted { transaction: high.transaction_id(), outcome: conflict });
    assert_eq!(attempts(&signer.after(20_000)), [(high.transaction_id(), true)]);
}

#[test]
fn an_accepted_payment_does_not_end_the_view() {
    let (mut signer, event) = approver(Q2);
    let proposal = proposal_from(&signer, &event, 10);
    assert!(signer.coordinator.turns.views.waiting.is_some());
    signer.accept(1, 200, 205, &[&proposal]);
    assert_eq!(signer.coordinator.turns.views.waiting, None);
    let view = signer.coordinator.view().view;
    signer.after(30_000);
    assert_eq!(signer.coordinator.view().view, view);
    signer.reorganise(1, 206);
    assert!(signer.coordinator.turns.views.waiting.is_some(), "and waits again when it is taken back");
}

#[test]
fn a_payment_in_the_chain_counts_in_volumes_even_if_the_signers_own_approval_is_dead() {
    let (mut signer, first, mine) = approved(Q2);
    let rival = proposal_from(&signer, &event(2), 10);
    let theirs = proposal_from(&signer, &first, 20);
    assert!(rival.shares_input_with(&mine) && !theirs.shares_input_with(&mine));
    signer.accept(1, 100, 101, &[&rival]);
    let step = signer.accept(2, 110, 135, &[&theirs]);
    let is_dead = |effect: &Effect| matches!(effect, Effect::Note(crate::Note::Dead { .. }));
    assert!(step.effects.iter().any(is_dead), "{step:?}");
    let volume = Volume { window: VolumeWindow::UtcDay, limit: Sompi(1), scope: VolumeScope::Group };
    signer.take(Input::Policy(Policy { volumes: vec![volume.clone()], ..policy() }));
    let used = |signer: &Signer| {
        signer.coordinator.policy.volumes.used(&volume, &event(3), &crate::Beside::NOTHING, signer.now.utc)
    };
    assert_eq!(used(&signer), Sompi(2 * first.payment.amount.0), "its own payment and the rival's");
    signer.reorganise(2, 136);
    assert_eq!(used(&signer), first.payment.amount);
}

#[test]
fn payments_of_events_that_this_signer_never_saw_count_in_its_volumes() {
    let rule = |scope| Volume { window: VolumeWindow::UtcDay, limit: Sompi(900_000_000), scope };
    let source = VolumeScope::Source(crate::SourceName("test".to_owned()));
    for scope in [VolumeScope::Group, source, VolumeScope::Destination] {
        let limited = Policy { volumes: vec![rule(scope)], ..policy() };
        let mut signer = Signer::with_policy(1, Q2, limited.clone());
        let unseen = proposal_from(&signer, &event(7), 10);
        signer.accept(1, 100, 101, &[&unseen]);
        signer.take(Input::Event(event(1)));
        assert_eq!(state(&signer, &event(1)), SessionState::Held, "while it is not final");

        signer.reorganise(1, 101);
        assert_eq!(state(&signer, &event(1)), SessionState::Verified, "it was undone");

        signer.accept(2, 102, 200, &[&unseen]);
        signer.restart();
        signer.wallet(Vec::new());
        signer.take(Input::Policy(limited));
        assert_eq!(state(&signer, &event(1)), SessionState::Held, "it is final");
        signer.now.utc.0 += 2 * 86_400;
        signer.after(1);
        assert_ne!(state(&signer, &event(1)), SessionState::Held, "the window has passed");
    }
}
