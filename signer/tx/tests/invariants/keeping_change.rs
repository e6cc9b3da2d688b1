//! Tests that change is never given to the miner: no fee exceeds what the rate asks for by more than dust.

use std::collections::BTreeSet;

use igra_group::{Group, Sompi};
use igra_tx::{
    ChainView, DraftError, FeeRate, MINIMUM_SOMPI_PER_GRAM, Masses, Payment, Proposal, divide_change,
};
use proptest::prelude::*;

use crate::fixture::{KAS, Keyed, LIMITS, check, draft, keyed, payment};

const DUST: u64 = Group::DEFAULT_DUST.0;

fn drafted(keyed: &Keyed, view: &ChainView, payments: &[Payment]) -> Result<Proposal, DraftError> {
    draft(&keyed.group, view, payments, &LIMITS, &BTreeSet::new(), &[])
}

/// The fee that a node asks for at this rate. It counts storage only while it is busy.
fn asked(keyed: &Keyed, proposal: &Proposal, rate: u64) -> u64 {
    let masses = Masses::of(&keyed.group, proposal).unwrap();
    if rate > MINIMUM_SOMPI_PER_GRAM { masses.largest() * rate } else { masses.minimum_fee().0 }
}

#[test]
fn ten_small_payments_take_another_coin_and_keep_their_change() {
    let keyed = keyed(2, 3);
    let payments: Vec<Payment> = (0..10).map(|number| payment(number, KAS / 5)).collect();

    let proposal = drafted(&keyed, &keyed.view(&[29 * KAS / 10; 4]), &payments).unwrap();

    assert_eq!((proposal.inputs.len(), proposal.change(&keyed.group).len()), (2, 1));
    assert_eq!(proposal.fee(), Some(Sompi(asked(&keyed, &proposal, 100))));
}

#[test]
fn the_smallest_payment_waits_for_a_second_coin_if_its_change_does_not_fit() {
    let keyed = keyed(2, 3);
    let payments = [payment(1, KAS / 50)];

    let alone = drafted(&keyed, &keyed.view(&[KAS]), &payments);
    let with_another = drafted(&keyed, &keyed.view(&[KAS, KAS]), &payments).unwrap();

    assert!(matches!(alone, Err(DraftError::MassOverLimit { which: "storage", .. })), "{alone:?}");
    assert_eq!(with_another.fee(), Some(Sompi(asked(&keyed, &with_another, 100))));
}

#[test]
fn a_batch_does_not_spend_the_whole_wallet_to_make_its_storage_mass_fit() {
    let keyed = keyed(2, 3);
    let payments: Vec<Payment> = (0..14).map(|number| payment(number, KAS / 5)).collect();

    let refused =
        drafted(&keyed, &keyed.view(&[29 * KAS / 10; 100]), &payments).map(|draft| draft.inputs.len());

    assert!(matches!(refused, Err(DraftError::MassOverLimit { which: "storage", .. })), "{refused:?}");
}

/// Payments, and coins of which the first leaves a rest around dust or below the limit for a fee.
fn wallets() -> impl Strategy<Value = (Vec<u64>, Vec<u64>)> {
    let payments = proptest::collection::vec(prop_oneof![DUST..KAS / 4, KAS / 4..5 * KAS], 1..12);
    let others = proptest::collection::vec(DUST..3 * KAS, 0..3);
    (payments, prop_oneof![0..3 * DUST, 0..KAS], others).prop_map(|(payments, rest, others)| {
        let first = payments.iter().sum::<u64>() + rest;
        (payments, [vec![first], others].concat())
    })
}

proptest! {
    // Cases without a draft do not count, and too many of them fail the test.
    #![proptest_config(ProptestConfig::with_cases(400))]

    #[test]
    fn no_fee_exceeds_what_the_rate_asks_plus_dust(
        (amounts, coins) in wallets(), rate in prop_oneof![Just(100), 1u64..1_500],
    ) {
        let keyed = keyed(2, 3);
        let payments: Vec<Payment> = (0..).zip(amounts).map(|(number, amount)| payment(number, amount)).collect();
        let view = ChainView { fee_rate: FeeRate::new(rate), ..keyed.view(&coins) };

        let proposal = drafted(&keyed, &view, &payments);
        prop_assume!(proposal.is_ok());
        let proposal = divide_change(&keyed.group, &view, proposal.unwrap(), &LIMITS, 16, igra_tx::NARROW_CHANGE);

        prop_assert_eq!(check(&keyed.group, &view, &proposal, &payments, &LIMITS), Ok(()));
        let surplus = if proposal.change(&keyed.group).is_empty() { DUST } else { 0 };
        let (fee, asked) = (proposal.fee().unwrap().0, asked(&keyed, &proposal, rate));
        prop_assert!(fee <= asked + surplus, "{} is paid where {} is asked", fee, asked);
    }
}
