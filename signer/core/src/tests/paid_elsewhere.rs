//! Tests of ids that the others paid while this member was away, and that come again with another amount.

use igra_tx::{PayloadHash, Payment, ProposalKind, TransactionId};

use super::*;
use crate::{EndedEvent, tests::kit::ended_there};

/// A request for this many KAS. Its payload covers more than recipient and amount, as that of a real one does.
fn request(kas: u64) -> VerifiedEvent {
    let event = event_of(1, kas * 100_000_000);
    let payload = PayloadHash::derive(&event.payment.recipient, event.payment.amount, b"memo");
    VerifiedEvent { payment: Payment { payload, ..event.payment.clone() }, ..event }
}

fn is_replay(signer: &Signer, kas: u64) -> bool {
    matches!(signer.coordinator.intake(&request(kas), signer.now), Intake::Replayed { .. })
}

fn shown(signer: &Signer) -> (SessionState, Option<Sompi>) {
    let view = signer.coordinator.session(&key(&request(5))).unwrap();
    (view.state, view.amount)
}

#[test]
fn an_id_that_only_the_chain_shows_matches_only_the_payment_that_was_made() {
    for (tip, state) in [(215, SessionState::Settled), (300, SessionState::Paid)] {
        let mut signer = Signer::new(1, Q2);
        signer.accept(1, 200, tip, &[&proposal_from(&signer, &request(5), 10)]);

        assert_eq!((is_replay(&signer, 70), is_replay(&signer, 5)), (true, false), "{state:?}");
        assert_eq!(shown(&signer), (state, Some(Sompi(500_000_000))));
    }
}

#[test]
fn a_request_that_came_before_the_block_is_shown_with_the_amount_that_was_paid() {
    for (tip, state) in [(215, SessionState::Settled), (300, SessionState::Paid)] {
        let mut signer = Signer::new(1, Q2);
        signer.take(Input::Event(request(70)));

        signer.accept(1, 200, tip, &[&proposal_from(&signer, &request(5), 10)]);

        assert!(is_replay(&signer, 70), "{state:?}");
        assert_eq!(shown(&signer), (state, Some(Sompi(500_000_000))));
    }
}

#[test]
fn a_history_does_not_confirm_the_amount_of_a_waiting_request() {
    let mut signer = Signer::new(1, Q2);
    signer.take(Input::Chain(ChainUpdate { gapless: false, since_birthday: false, ..tip_at(9_000) }));
    signer.take(Input::Event(request(70)));
    let (transaction, kind) = (TransactionId::from_bytes([88; 32]), ProposalKind::Pay);

    signer.take(ended_there(vec![EndedEvent { event: key(&request(5)), transaction, kind, daa_score: 500 }]));

    assert_eq!(shown(&signer), (SessionState::Paid, None));
}
