//! Tests that the read of a large wallet is postponed only while nothing waits for it.

use igra_tx::Coin;

use super::*;

const LARGE: u32 = 5_000;

#[test]
fn only_the_read_of_a_large_wallet_is_postponed() {
    let postponed = [100, LARGE].map(|coins| with_coins(0, coins).coordinator.may_postpone_wallet_read());

    assert_eq!(postponed, [false, true]);
}

#[test]
fn a_delayed_request_needs_a_read_at_the_proposer_and_at_the_others() {
    // The amounts need one coin, a merge, and a deposit.
    for (me, kas) in [0, 1].into_iter().flat_map(|me| [1, 1_000, 100_000].map(|kas| (me, kas))) {
        let mut signer = with_coins(me, LARGE);
        signer.take_and_sign(Input::Event(event_of(1, kas * igra_group::SOMPI_PER_KAS)));
        assert!(signer.coordinator.may_postpone_wallet_read(), "{me} {kas}");

        signer.after(250);

        assert!(!signer.coordinator.may_postpone_wallet_read(), "{me} {kas}");
    }
}

#[test]
fn a_signed_payment_needs_a_read_only_if_no_block_accepts_it() {
    let mut signer = with_coins(0, LARGE);
    let [payment] = signer.take_and_sign(Input::Event(event(1))).proposals().try_into().unwrap();
    signer.hear(1, &approve(&signer, 1, 1, &payment));

    signer.after(4_999);
    assert!(signer.coordinator.may_postpone_wallet_read());
    signer.after(1);
    assert!(!signer.coordinator.may_postpone_wallet_read());
}

#[test]
fn the_sweep_for_another_member_needs_reads() {
    let mut signer = with_coins(1, LARGE);

    signer.hear(2, &Message::Hello(Hello { tag: Some([9; 32]), ..signer.hello() }));

    assert!(!signer.coordinator.may_postpone_wallet_read());
}

fn with_coins(me: u8, count: u32) -> Signer {
    let mut signer = Signer::new(me, Q2);
    let first = coin(&signer.group, 1, 5);
    let numbered = |index| Coin { outpoint: Outpoint { index, ..first.outpoint }, ..first.clone() };
    signer.wallet((0..count).map(numbered).collect());
    signer
}
