//! Tests of the sentence that explains why a payment is in its present state, for each reason.

use super::*;
use crate::{Explanation, Reason, StoreWarnings, messages::Health};

/// The signer's explanation of the event, which must be one sentence, and perhaps a note.
fn explained(signer: &Signer, event: &VerifiedEvent) -> Explanation {
    let session = signer.coordinator.session(&key(event)).unwrap();
    one_sentence(Explanation::of(&session, &signer.coordinator.view(), signer.now.utc))
}

fn one_sentence(explanation: Explanation) -> Explanation {
    let text = explanation.text.split(" Note that ").next().unwrap();
    let first = text.chars().next().unwrap();
    assert!(first.is_uppercase() || text.starts_with("signer-"), "{text}");
    assert!(text.ends_with('.') && !text.contains(". ") && !text.contains("  "), "{text}");
    explanation
}

fn name(signer: &Signer, member: u8) -> String {
    signer.coordinator.view().members[usize::from(member)].name.clone()
}

/// The signer, connected to the two others.
fn in_company(mut signer: Signer) -> Signer {
    for other in [0, 2] {
        signer.take(Input::PeerUp(MemberIndex(other)));
    }
    signer
}

fn without(signer: &mut Signer, member: u8) {
    signer.take(Input::PeerDown(MemberIndex(member)));
}

fn refuses(signer: &mut Signer, member: u8, proposal: &Proposal, code: RefusalCode) {
    let (proposal, detail) = (proposal.id(), String::new());
    let refuse = Refuse { proposal, view: 0, code, detail, outpoints: Vec::new(), events: Vec::new() };
    signer.hear(member, &Message::Refuse(refuse));
}

#[test]
fn a_payment_of_more_than_the_group_has_waits_for_money_and_says_how_much_and_where_to() {
    let mut signer = in_company(Signer::new(1, Q2));
    let large = event_of(1, 100 * 100_000_000);
    signer.take(Input::Event(large.clone()));
    let explanation = explained(&signer, &large);
    assert_eq!(explanation.reason, Reason::FundsMissing);
    assert!(explanation.text.contains("pay 40 KAS"), "{explanation}");
    assert!(explanation.text.contains(&signer.coordinator.view().address), "{explanation}");
}

#[test]
fn a_payment_waits_for_coins_that_are_not_deep_enough_yet() {
    let mut signer = in_company(Signer::new(1, Q2));
    let fresh = igra_tx::Coin { daa_score: 99, ..coin(&signer.group, 90, 90) };
    signer.wallet(vec![coin(&signer.group, 10, 10), fresh]);
    let large = event_of(1, 50 * 100_000_000);
    signer.take(Input::Event(large.clone()));
    assert_eq!(explained(&signer, &large).reason, Reason::FundsUnderWay);
}

#[test]
fn a_payment_waits_for_the_coin_that_a_signed_transaction_spends() {
    let (signer, _, _) = assembled();
    let mut signer = in_company(signer);
    let single = coin(&signer.group, 10, 10);
    signer.wallet(vec![single]);
    signer.take(Input::Event(event(2)));
    assert_eq!(explained(&signer, &event(2)).reason, Reason::FundsUnderWay);
}

#[test]
fn a_rule_that_holds_a_payment_is_named_with_its_numbers() {
    let window = VolumeWindow::Rolling { seconds: 3_600 };
    let volume = Volume { window, limit: Sompi(600_000_000), scope: VolumeScope::Group };
    let mut signer = Signer::with_policy(1, Q2, Policy { volumes: vec![volume], ..policy() });
    signer.take(Input::Event(event(1)));
    signer.take(Input::Event(event(2)));
    let payment = proposal_from(&signer, &event(1), 10);
    signer.hear(0, &propose(0, &payment));
    let explanation = explained(&signer, &event(2));
    assert_eq!(explanation.reason, Reason::Held);
    let numbers = "the total (3600 seconds) to 10 KAS, and the spending limit is 6 KAS";
    assert!(explanation.text.contains(numbers), "{explanation}");
}

#[test]
fn a_rule_that_denies_a_payment_is_named_and_who_has_another_policy() {
    let (mut signer, event) = approver(Q2);
    let strict = Policy { amount_max: Some(Sompi(100_000_000)), ..policy() };
    signer.take(Input::Policy(strict));
    let explanation = explained(&signer, &event);
    assert_eq!(explanation.reason, Reason::Denied);
    let others =
        format!("give {} the policy that {} or {}", name(&signer, 1), name(&signer, 0), name(&signer, 2));
    assert!(explanation.text.contains("`amount.max`") && explanation.text.contains(&others), "{explanation}");
}

#[test]
fn a_request_whose_approvers_are_gone_waits_for_approvers() {
    let (mut signer, event) = approver(Q2);
    signer.take(Input::Policy(policy()));
    signer.take(no_longer_proven(&event));
    assert_eq!(explained(&signer, &event).reason, Reason::ApproversMissing);
}

#[test]
fn the_reason_why_this_member_cannot_approve_is_named_if_the_others_are_too_few() {
    let alone = || {
        let (signer, event) = approver(Q2);
        let mut signer = in_company(signer);
        without(&mut signer, 2);
        (signer, event)
    };
    let (mut signer, event) = alone();
    signer.take(Input::NodeDown);
    let explanation = explained(&signer, &event);
    assert_eq!(explanation.reason, Reason::NodeDown);
    assert!(explanation.text.contains(&format!("{} cannot be reached", name(&signer, 2))), "{explanation}");

    let (mut signer, event) = alone();
    signer.take(Input::Halt { reason: "anna: the laptop is gone".to_owned() });
    let explanation = explained(&signer, &event);
    assert_eq!(explanation.reason, Reason::Halted);
    assert!(explanation.text.contains("anna: the laptop is gone"), "{explanation}");

    let (mut signer, event) = alone();
    signer.restart_alone(StoreWarnings { backup: true, other_volume: false });
    assert_eq!(explained(&signer, &event).reason, Reason::Quarantined);
}

#[test]
fn a_member_that_reports_why_it_cannot_approve_is_named_before_it_refuses() {
    let event = event(1);
    for (halted, node_synced, reason) in [(true, true, Reason::Halted), (false, false, Reason::NodeDown)] {
        let mut signer = in_company(Signer::new(1, Q2));
        without(&mut signer, 2);
        signer.hear(0, &Message::Health(Health { node_synced, virtual_daa: 100, halted }));
        signer.take(Input::Event(event.clone()));
        let explanation = explained(&signer, &event);
        assert!(explanation.text.contains(&name(&signer, 0)), "{explanation}");
        assert_eq!(explanation.reason, reason, "{explanation}");
    }
}

#[test]
fn a_node_that_lags_is_named_although_it_says_that_it_is_synced() {
    let (signer, event) = approver(Q2);
    let mut signer = in_company(signer);
    let own = signer.coordinator.chain.virtual_daa();
    let lag = format!("{}'s Kaspa node is 201 blocks behind", name(&signer, 1));
    for (ahead, is_named) in [(200, false), (201, true)] {
        signer
            .hear(0, &Message::Health(Health { node_synced: true, virtual_daa: own + ahead, halted: false }));

        let explanation = explained(&signer, &event);
        assert_eq!(explanation.text.contains(&lag), is_named, "{explanation}");
    }
}

#[test]
fn a_member_that_refuses_under_another_policy_is_named() {
    let (signer, event, proposal) = approved(Q3);
    let mut signer = in_company(signer);
    let approval = approve(&signer, 0, 1, &proposal);
    signer.hear(0, &approval);
    let hello = Hello { policy: crate::PolicyDigest::from_bytes([9; 32]), ..signer.hello() };
    signer.hear(2, &Message::Hello(hello));
    refuses(&mut signer, 2, &proposal, RefusalCode::Policy);
    let explanation = explained(&signer, &event);
    assert_eq!(explanation.reason, Reason::PolicyDiffers);
    assert!(explanation.text.starts_with("The payment has 2 of the 3 approvals"), "{explanation}");
    assert!(
        explanation.text.contains(&format!("{} has a different policy", name(&signer, 2))),
        "{explanation}"
    );
}

#[test]
fn a_refusal_is_shown_with_its_cause_and_without_control_characters() {
    for (detail, shown) in [
        ("unknown-coin", "refuses (check: its Kaspa node does not show a UTXO that the transaction spends)"),
        ("pay\u{1b}\u{202e}load", "refuses (check: payload)"),
    ] {
        let (signer, event, proposal) = approved(Q3);
        let mut signer = in_company(signer);
        let (proposal, code, detail) = (proposal.id(), RefusalCode::Check, detail.to_owned());
        let refuse = Refuse { proposal, view: 0, code, detail, outpoints: Vec::new(), events: Vec::new() };

        signer.hear(2, &Message::Refuse(refuse));

        assert!(explained(&signer, &event).text.contains(shown), "{}", explained(&signer, &event));
    }
}

#[test]
fn the_signer_waits_for_members_that_can_approve_and_names_them_after_a_minute() {
    let (signer, event, _) = approved(Q2);
    let mut signer = in_company(signer);
    let explanation = explained(&signer, &event);
    assert_eq!(explanation.reason, Reason::WaitsForMembers);
    assert!(explanation.text.contains("within moments"), "{explanation}");
    signer.now.utc.0 += 60;
    let both = format!("from {} and {}", name(&signer, 0), name(&signer, 2));
    assert!(explained(&signer, &event).text.contains(&both), "{}", explained(&signer, &event));
}

#[test]
fn a_deadline_that_passed_and_a_cancelled_payment_say_when_another_request_is_safe() {
    let (mut signer, event) = approver(Q2);
    signer.now.utc.0 += 1_000 + 7_200;
    let explanation = explained_after(&mut signer, &event);
    assert_eq!(explanation.reason, Reason::DeadlinePassed);
    assert!(explanation.text.contains("2 hours ago"), "{explanation}");

    let (mut signer, event) = approver(Q2);
    signer.take(Input::Cancel { event: key(&event), by: "anna: sent twice".to_owned() });
    let explanation = explained(&signer, &event);
    assert_eq!(explanation.reason, Reason::Cancelled);
    assert!(explanation.text.contains("anna: sent twice"), "{explanation}");
}

#[test]
fn a_cancel_is_explained_without_a_guess_at_how_many_members_have_it() {
    let (unapproved, event) = approver(Q2);
    let (approving, ..) = approved(Q2);
    for mut signer in [unapproved, approving] {
        signer.take(Input::Cancel { event: key(&event), by: "anna: sent twice".to_owned() });

        let text = explained(&signer, &event).text;

        assert!(text.contains("once 2 members have the cancel") && !text.contains("can still"), "{text}");
    }
}

fn explained_after(signer: &mut Signer, event: &VerifiedEvent) -> Explanation {
    signer.after(1);
    explained(signer, event)
}

#[test]
fn an_event_with_a_different_payment_at_each_member_has_to_be_cancelled() {
    let (mut signer, event) = approver(Q2);
    for (from, more) in [(0, 1), (2, 2)] {
        let mut other = event_of(1, event.payment.amount.0 + more);
        other.evidence.bytes.push(from);
        let announce = crate::messages::Announce { event: key(&event), evidence: other.evidence.clone() };
        signer.hear(from, &Message::Announce(announce));
        signer.take(Input::Verified { from: MemberIndex(from), event: other });
    }
    assert_eq!(explained(&signer, &event).reason, Reason::Contradicted);
}

#[test]
fn a_signed_payment_is_explained_at_each_step_until_it_is_paid() {
    let (mut signer, event, proposal) = assembled();
    let transaction = proposal.transaction_id();
    assert_eq!(explained(&signer, &event).reason, Reason::NotSubmitted);
    signer.take(Input::Submitted { transaction, outcome: SubmitOutcome::InMempool });
    assert_eq!(explained(&signer, &event).reason, Reason::Submitted);
    signer.accept(1, 100, 103, &[&proposal]);
    let explanation = explained(&signer, &event);
    assert_eq!(explanation.reason, Reason::WaitsForBlocks);
    assert!(explanation.text.contains("pays the request and is 3 blocks deep"), "{explanation}");
    signer.take(Input::Chain(tip_at(115)));
    assert!(explained(&signer, &event).text.contains("30 blocks make it final"));
    signer.take(Input::Chain(tip_at(200)));
    assert_eq!(explained(&signer, &event).reason, Reason::Paid);
}

#[test]
fn a_transaction_whose_coin_vanished_names_the_coin() {
    let (mut signer, event, proposal) = approved(Q2);
    let left = [coin(&signer.group, 20, 20)];
    signer.wallet_at(100, left.to_vec());
    let explanation = explained(&signer, &event);
    assert_eq!(explanation.reason, Reason::CoinsMissing);
    assert!(explanation.text.contains(&proposal.inputs[0].outpoint.to_string()), "{explanation}");
    assert!(!explanation.text.contains("igra-signer lost"), "it may come back: {explanation}");

    signer.wallet_at(130, left.to_vec());

    let explanation = explained(&signer, &event);
    assert!(explanation.text.contains("`igra-signer lost`"), "{explanation}");
    assert!(explanation.text.contains("may pay twice"), "{explanation}");
}

#[test]
fn an_explanation_from_the_database_alone_says_that_the_signer_is_down_and_what_is_known() {
    let (mut signer, event, _) = approved(Q2);
    signer.restart_alone(StoreWarnings::default());
    let session = signer.coordinator.session(&key(&event)).unwrap();
    let explanation = one_sentence(Explanation::from_store(&session, &signer.coordinator.view()));
    assert_eq!(explanation.reason, Reason::SignerDown);
    assert!(
        explanation.text.starts_with("The payment has 1 of the 2 approvals that it needs"),
        "{explanation}"
    );
}
