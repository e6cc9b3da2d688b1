//! Measures how many bytes a payment leaves on the disk for ever. `docs/performance.md` has the numbers.

use super::*;

/// The size of a signed request with the signatures of two approvers.
const EVIDENCE_BYTES: usize = 300;

/// The bytes that a member of a 2-of-3 group keeps for each payment, if this many payments share a transaction.
fn bytes_for_each_of(payments: u64) -> usize {
    let mut signer = Signer::new(1, Q2);
    let coins = [1, 2].map(|number| coin(&signer.group, number, 1_000));
    signer.wallet(coins.to_vec());
    let sizes = [1, 2].map(|round| {
        let events: Vec<VerifiedEvent> =
            (0..payments).map(|id| event(round * 100 + id)).map(signed).collect();
        events.iter().for_each(|event| drop(signer.take(Input::Event(event.clone()))));
        let coin = coins[round as usize - 1].clone();
        let view = view_of(100, [coin]);
        let payments: Vec<_> = events.into_iter().map(|event| event.payment).collect();
        let proposal = draft(&signer.group, &view, &payments).unwrap();
        signer.hear(0, &propose(0, &proposal));
        signer.hear(0, &approve(&signer, 0, round, &proposal));
        signer.accept(round as u8, round * 200, round * 200, &[&proposal]);
        signer.take(Input::Chain(tip_at(round * 200 + 100)));
        assert_eq!(signer.coordinator.events.sessions.len(), 0, "every payment is final");
        // The row of a coin lasts only until the coin is spent.
        let lasting =
            signer.rows.iter().filter(|((family, key), _)| (*family, key[0]) != (Family::Chain, b'o'));
        lasting.map(|((_, key), value)| key.len() + value.len()).sum::<usize>()
    });
    // The first round also contains what a signer writes only once.
    (sizes[1] - sizes[0]) / payments as usize
}

fn signed(event: VerifiedEvent) -> VerifiedEvent {
    let mut bytes = event.evidence.bytes.clone();
    bytes.resize(EVIDENCE_BYTES, 7);
    VerifiedEvent { evidence: crate::Evidence { bytes, ..event.evidence }, ..event }
}

#[test]
fn a_payment_leaves_no_more_bytes_than_the_documentation_says() {
    let (alone, shared) = (bytes_for_each_of(1), bytes_for_each_of(64));
    assert!(alone <= 2_400 && shared <= 1_200, "{alone} and {shared}");
}
