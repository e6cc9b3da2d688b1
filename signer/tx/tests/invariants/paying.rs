//! Invariant 5: every signed transaction pays exactly its events, change only to the group, fee within bounds.

use std::collections::{BTreeMap, BTreeSet};

use igra_group::Sompi;
use igra_tx::{
    ChainView, FeeLimits, FeeRate, MAX_CHANGE, MINIMUM_SOMPI_PER_GRAM, Masses, Output, Payment, Proposal,
    Script, combine,
};
use kaspa_consensus_core::{
    config::params::SIMNET_PARAMS,
    mass::{ContextualMasses, Mass, MassCalculator, NonContextualMasses},
};
use proptest::prelude::*;

use crate::fixture::{KAS, Keyed, LIMITS, check, draft, keyed, payment};

/// Checks the promise on the signed transaction, without the check of this crate.
fn assert_pays_exactly(
    keyed: &Keyed,
    view: &ChainView,
    payments: &[Payment],
    limits: &FeeLimits,
    proposal: &Proposal,
) {
    let by_event: BTreeMap<_, _> = payments.iter().map(|p| (p.event, p)).collect();
    let due: Vec<Output> =
        by_event.values().map(|p| Output { script: p.recipient.clone(), amount: p.amount }).collect();
    assert_eq!(&proposal.outputs[..due.len()], due.as_slice());
    for change in &proposal.outputs[due.len()..] {
        assert_eq!(change.script, Script::of_wallet(keyed.group.wallet()));
    }
    assert!(proposal.outputs.len() <= due.len() + MAX_CHANGE);
    assert!(proposal.inputs.iter().all(|coin| view.coins.get(&coin.outpoint) == Some(coin)));
    assert_eq!(proposal.outpoints().len(), proposal.inputs.len());

    let sum = |amounts: &mut dyn Iterator<Item = Sompi>| amounts.map(|a| u128::from(a.0)).sum::<u128>();
    let inputs = sum(&mut proposal.inputs.iter().map(|coin| coin.amount));
    let fee = inputs - sum(&mut proposal.outputs.iter().map(|output| output.amount));
    let members: Vec<u8> = (0..keyed.group.threshold().needed()).collect();
    let signed = combine(&keyed.group, proposal, &keyed.partials(proposal, &members)).unwrap().to_kaspa();
    let masses =
        MassCalculator::new_with_consensus_params(&SIMNET_PARAMS).calc_non_contextual_masses(&signed);
    let cofactors = SIMNET_PARAMS.block_mass_cofactors();
    let relayed = u128::from(masses.normalized_max(&cofactors));
    let largest = u128::from(largest(masses, signed.storage_mass()));
    assert!(fee >= relayed * u128::from(MINIMUM_SOMPI_PER_GRAM), "{fee} for {relayed} g");
    assert!(fee <= u128::from(limits.max.0) && fee <= largest * u128::from(limits.max_sompi_per_gram));
    assert!(signed.storage_mass() <= SIMNET_PARAMS.block_mass_limits.storage);
}

/// The mass by which Kaspa's mempool sorts a transaction.
fn largest(masses: NonContextualMasses, storage: u64) -> u64 {
    Mass::new(masses, ContextualMasses::new(storage)).normalized_max(&SIMNET_PARAMS.block_mass_cofactors())
}

fn amounts() -> impl Strategy<Value = Vec<u64>> {
    proptest::collection::vec(prop_oneof![1_000_000..10 * KAS, Just(KAS), KAS..100_000 * KAS], 0..12)
}

fn payments() -> impl Strategy<Value = Vec<Payment>> {
    let one = (0u8..40, prop_oneof![1..3_000_000u64, KAS / 50..20 * KAS]);
    proptest::collection::vec(one, 1..6).prop_map(|list| {
        let list: BTreeMap<u8, u64> = list.into_iter().collect();
        list.into_iter().rev().map(|(number, amount)| payment(number, amount)).collect()
    })
}

fn limits() -> impl Strategy<Value = FeeLimits> {
    (50u64..2_000, prop_oneof![Just(Sompi(KAS)), (100_000..2_000_000u64).prop_map(Sompi)])
        .prop_map(|(max_sompi_per_gram, max)| FeeLimits { max_sompi_per_gram, max })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(150))]

    #[test]
    fn invariant_5_what_is_drafted_passes_the_check_and_pays_exactly(
        amounts in amounts(), payments in payments(), limits in limits(), rate in 1u64..3_000,
    ) {
        let keyed = keyed(2, 3);
        let mut view = keyed.view(&amounts);
        view.fee_rate = FeeRate::new(rate);

        // Cases without a draft do not count, and too many of them fail the test.
        let proposal = draft(&keyed.group, &view, &payments, &limits, &BTreeSet::new(), &[]);
        prop_assume!(proposal.is_ok());
        let proposal = proposal.unwrap();

        prop_assert_eq!(check(&keyed.group, &view, &proposal, &payments, &limits), Ok(()));
        assert_pays_exactly(&keyed, &view, &payments, &limits, &proposal);
    }

    #[test]
    fn ordinary_payments_that_the_coins_cover_are_always_drafted(
        amounts in amounts(), due in proptest::collection::vec(KAS / 5..20 * KAS, 1..6), rate in 1u64..3_000,
    ) {
        let keyed = keyed(2, 3);
        let payments: Vec<Payment> = (0..).zip(&due).map(|(number, amount)| payment(number, *amount)).collect();
        let mut view = keyed.view(&[amounts, vec![due.iter().sum::<u64>() + KAS]].concat());
        view.fee_rate = FeeRate::new(rate);

        let proposal = draft(&keyed.group, &view, &payments, &LIMITS, &BTreeSet::new(), &[]);

        prop_assert_eq!(check(&keyed.group, &view, &proposal?, &payments, &LIMITS), Ok(()));
    }

    #[test]
    fn invariant_5_one_bit_changed_is_refused_or_is_change_within_the_fee_limits(at in any::<prop::sample::Index>(), bit in 0u8..8) {
        let keyed = keyed(2, 3);
        let good = keyed.good();
        let mut bytes = borsh::to_vec(&good.proposal).unwrap();
        let at = at.index(bytes.len());
        bytes[at] ^= 1 << bit;

        let Ok(mut changed) = Proposal::decode(&bytes) else { return Ok(()) };
        if check(&keyed.group, &good.view, &changed, &good.payments, &LIMITS).is_ok() {
            assert_pays_exactly(&keyed, &good.view, &good.payments, &LIMITS, &changed);
            changed.outputs[2].amount = good.proposal.outputs[2].amount;
            prop_assert_eq!(changed, good.proposal);
        }
    }
}

#[test]
fn invariant_5_the_mass_paid_for_is_that_of_the_signed_transaction() {
    for (needed, members) in [(1, 1), (2, 3), (3, 5), (8, 15), (15, 15)] {
        let keyed = keyed(needed, members);
        let proposal = keyed.good().proposal;
        let who: Vec<u8> = (members - needed..members).collect();
        let signed = combine(&keyed.group, &proposal, &keyed.partials(&proposal, &who)).unwrap().to_kaspa();

        let real =
            MassCalculator::new_with_consensus_params(&SIMNET_PARAMS).calc_non_contextual_masses(&signed);
        let reckoned = Masses::of(&keyed.group, &proposal).unwrap();
        assert_eq!((reckoned.compute, reckoned.transient), (real.compute_mass, real.transient_mass));
        assert_eq!(reckoned.storage, signed.storage_mass());
        assert_eq!(reckoned.relay_mass(), real.normalized_max(&SIMNET_PARAMS.block_mass_cofactors()));
        assert_eq!(reckoned.largest(), largest(real, signed.storage_mass()));
    }
}

/// A real node of Kaspa 2.1 asked for these fees, for a spend of one coin by 2 of 3 members.
#[test]
fn one_coin_of_two_of_three_weighs_what_a_node_says() {
    let keyed = keyed(2, 3);
    let view = keyed.view(&[50 * KAS]);
    let mut proposal =
        draft(&keyed.group, &view, &[payment(1, KAS)], &LIMITS, &BTreeSet::new(), &[]).unwrap();
    // There is no payload, as in the spend on that node.
    proposal.payload.clear();
    let two_outputs = Masses::of(&keyed.group, &proposal).unwrap();
    proposal.outputs.pop();
    let one_output = Masses::of(&keyed.group, &proposal).unwrap();
    assert_eq!([two_outputs, one_output].map(|m| m.minimum_fee()), [Sompi(421_700), Sompi(379_400)]);
}

#[test]
fn a_payment_leaves_no_change_only_if_it_spends_the_last_coin() {
    let keyed = keyed(2, 3);
    let drafted = |amounts: &[u64]| {
        let whole = [payment(1, 5 * KAS - 1_000_000)];
        let proposal =
            draft(&keyed.group, &keyed.view(amounts), &whole, &LIMITS, &BTreeSet::new(), &[]).unwrap();
        (proposal.inputs.len(), proposal.change(&keyed.group).len())
    };

    assert_eq!(drafted(&[5 * KAS]), (1, 0));
    assert_eq!(drafted(&[5 * KAS, KAS, KAS]), (2, 1));
    assert_eq!(drafted(&[5 * KAS, KAS / 20]), (2, 1));
}
