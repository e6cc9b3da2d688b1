//! Tests that an event shows the fee of its transaction.

use super::*;
use crate::TransactionFee;

fn fee(signer: &Signer, event: &VerifiedEvent) -> Option<TransactionFee> {
    signer.coordinator.session(&key(event)).unwrap().fee
}

#[test]
fn an_event_shows_its_fee_from_the_approval_on_and_after_it_has_ended() {
    let (mut signer, event, proposal) = approved(Q2);
    let paid = Some(TransactionFee { amount: proposal.fee().unwrap(), events: 1 });
    assert_eq!(fee(&signer, &event), paid);

    signer.accept(1, 100, 105, &[&proposal]);
    assert_eq!(signer.coordinator.events.sessions.len(), 0, "it is only on disk");
    assert_eq!(fee(&signer, &event), paid);

    signer.take(Input::Chain(tip_at(200)));
    signer.restart();
    assert_eq!((state(&signer, &event), fee(&signer, &event)), (SessionState::Paid, paid));
}

#[test]
fn the_fee_of_a_batch_says_how_many_events_share_it() {
    let mut signer = Signer::new(1, Q2);
    let events = [event(1), event(2)];
    events.iter().for_each(|event| drop(signer.take(Input::Event(event.clone()))));
    let payments = events.clone().map(|event| event.payment);
    let proposal = draft(&signer.group, &signer.coordinator.chain.view, &payments).unwrap();

    signer.hear(0, &propose(0, &proposal));

    let paid = Some(TransactionFee { amount: proposal.fee().unwrap(), events: 2 });
    assert_eq!(events.map(|event| fee(&signer, &event)), [paid; 2]);
}

#[test]
fn a_proposal_that_lies_about_its_coins_gives_the_accepted_transaction_no_fee() {
    let (mut signer, event) = approver(Q2);
    let real = proposal_from(&signer, &event, 10);
    let mut lie = real.clone();
    lie.inputs[0].amount.0 += 1_000;
    signer.hear(0, &propose(0, &lie));

    signer.accept(1, 100, 100, &[&real]);

    assert_eq!(lie.transaction_id(), real.transaction_id());
    assert_eq!((state(&signer, &event), fee(&signer, &event)), (SessionState::Accepted, None));
}
