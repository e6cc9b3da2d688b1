//! Tests that change comes home in several coins as long as the group has few.

use std::collections::BTreeSet;

use igra_group::Sompi;
use igra_tx::{
    ChainView, CheckError, Coin, Draft, FeeLimits, FeeRate, MAX_CHANGE, MAX_POOL, Masses, NARROW_CHANGE,
    Outpoint, Proposal, Purpose, Terms, divide_change, fee_rate, raise_fee,
};

use crate::fixture::{KAS, Keyed, LIMITS, check, draft, keyed, payment, recipient, view_of};

const ENOUGH: usize = 16;

/// A payment of 1 KAS, from the coin that this event takes.
fn divided(keyed: &Keyed, view: &ChainView, event: u8, limits: &FeeLimits) -> Proposal {
    let drafted = draft(&keyed.group, view, &[payment(event, KAS)], limits, &BTreeSet::new(), &[]).unwrap();
    divide_change(&keyed.group, view, drafted, limits, ENOUGH, igra_tx::NARROW_CHANGE)
}

fn amounts(proposal: &Proposal) -> Vec<u64> {
    proposal.outputs.iter().map(|output| output.amount.0).collect()
}

/// The coins of the group that a transaction makes.
fn made_by<'a>(keyed: &'a Keyed, proposal: &'a Proposal) -> impl Iterator<Item = Coin> + 'a {
    let (transaction, first) = (proposal.transaction_id(), proposal.events.len() as u32);
    let change = proposal.change(&keyed.group).iter().zip(first..);
    change.map(move |(output, index)| Coin {
        outpoint: Outpoint { transaction, index },
        ..keyed.coin(0, output.amount.0)
    })
}

#[test]
fn the_change_of_a_single_coin_comes_home_in_equal_parts() {
    let keyed = keyed(2, 3);
    let view = keyed.view(&[1_000 * KAS]);
    let proposal = divided(&keyed, &view, 1, &LIMITS);
    let [paid, parts @ ..] = &amounts(&proposal)[..] else { panic!("{proposal:?}") };
    assert_eq!((*paid, parts.len()), (KAS, NARROW_CHANGE));
    assert!(parts.iter().all(|part| part.abs_diff(parts[0]) < 4), "{parts:?}");
    assert_eq!(proposal.fee(), Some(Masses::of(&keyed.group, &proposal).unwrap().minimum_fee()));
    assert_eq!(check(&keyed.group, &view, &proposal, &[payment(1, KAS)], &LIMITS), Ok(()));
}

/// In each round, every coin pays something before the change of the others is there.
#[test]
fn a_group_with_one_coin_comes_to_have_sixteen_and_no_more() {
    let keyed = keyed(2, 3);
    let mut view = keyed.view(&[100_000 * KAS]);
    let mut numbers = Vec::new();
    for _ in 0..6 {
        let coins: Vec<Coin> = view.coins.values().cloned().collect();
        let pay = |coin: &Coin| {
            let due = [payment(1, KAS)];
            let from = view_of([coin.clone()]);
            let drafted = draft(&keyed.group, &from, &due, &LIMITS, &BTreeSet::new(), &[]).unwrap();
            let proposal =
                divide_change(&keyed.group, &view, drafted, &LIMITS, ENOUGH, igra_tx::NARROW_CHANGE);
            assert_eq!(check(&keyed.group, &view, &proposal, &due, &LIMITS), Ok(()));
            made_by(&keyed, &proposal).collect::<Vec<Coin>>()
        };
        let made: Vec<Coin> = coins.iter().flat_map(pay).collect();
        numbers.push(made.len());
        view = view_of(made);
    }
    assert_eq!(numbers, [4, 16, 16, 16, 16, 16]);
}

#[test]
fn change_that_can_pay_little_more_stays_in_one_coin() {
    let keyed = keyed(2, 3);
    for (kas, parts) in [(9, 1), (10, 2), (14, 3), (18, 4)] {
        let proposal = divided(&keyed, &keyed.view(&[kas * KAS]), 1, &LIMITS);
        assert_eq!(proposal.change(&keyed.group).len(), parts, "{kas} KAS");
    }
}

#[test]
fn small_coins_do_not_count() {
    let keyed = keyed(2, 3);
    let mut amounts = vec![KAS; 30];
    amounts.push(1_000 * KAS);
    let proposal = divided(&keyed, &keyed.view(&amounts), 1, &LIMITS);
    assert_eq!(proposal.change(&keyed.group).len(), NARROW_CHANGE);
}

#[test]
fn change_is_not_divided_if_a_limit_forbids_the_fee_for_more_outputs() {
    let keyed = keyed(2, 3);
    let view = keyed.view(&[1_000 * KAS]);
    let whole = draft(&keyed.group, &view, &[payment(1, KAS)], &LIMITS, &BTreeSet::new(), &[]).unwrap();
    let tight = FeeLimits { max: whole.fee().unwrap(), ..LIMITS };
    assert_eq!(divided(&keyed, &view, 1, &tight), whole);
}

#[test]
fn change_has_as_many_parts_as_the_caller_and_the_fee_limit_allow() {
    let keyed = keyed(2, 3);
    let (view, due) = (keyed.view(&[1_000 * KAS]), [payment(1, KAS)]);
    let up_to = |most: usize, limits: &FeeLimits| {
        let drafted = draft(&keyed.group, &view, &due, limits, &BTreeSet::new(), &[]).unwrap();
        let proposal = divide_change(&keyed.group, &view, drafted, limits, MAX_POOL, most);
        assert_eq!(check(&keyed.group, &view, &proposal, &due, limits), Ok(()));
        proposal
    };
    let parts = |proposal: Proposal| proposal.change(&keyed.group).len();
    assert_eq!([0, 1, 7, 16, 99].map(|most| parts(up_to(most, &LIMITS))), [1, 1, 7, 16, MAX_CHANGE]);
    let tight = FeeLimits { max: up_to(7, &LIMITS).fee().unwrap(), ..LIMITS };
    assert_eq!(parts(up_to(MAX_CHANGE, &tight)), 7);
}

#[test]
fn on_a_busy_network_more_parts_never_lower_the_fee_rate() {
    let keyed = keyed(2, 3);
    let view = ChainView { fee_rate: FeeRate::new(500), ..keyed.view(&[10_000 * KAS]) };
    let up_to = |most: usize, limits: &FeeLimits| {
        let due = [payment(1, 100 * KAS)];
        let drafted = draft(&keyed.group, &view, &due, limits, &BTreeSet::new(), &[]).unwrap();
        divide_change(&keyed.group, &view, drafted, limits, MAX_POOL, most)
    };
    for parts in [1, 2, 7, 15, MAX_CHANGE] {
        let tight = FeeLimits { max: up_to(parts, &LIMITS).fee().unwrap(), ..LIMITS };

        let proposal = up_to(MAX_CHANGE, &tight);

        assert_eq!(
            (proposal.change(&keyed.group).len(), fee_rate(&keyed.group, &proposal)),
            (parts, Some(500))
        );
    }
}

#[test]
fn more_than_four_parts_add_no_costly_storage_mass() {
    let keyed = keyed(2, 3);
    for (kas, parts) in [(80, 4), (127, 5), (402, 16)] {
        let view = keyed.view(&[kas * KAS]);
        let drafted = draft(&keyed.group, &view, &[payment(1, KAS)], &LIMITS, &BTreeSet::new(), &[]).unwrap();
        let proposal = divide_change(&keyed.group, &view, drafted, &LIMITS, MAX_POOL, MAX_CHANGE);
        assert_eq!(proposal.change(&keyed.group).len(), parts, "{kas} KAS");
    }
}

#[test]
fn a_consolidation_always_leaves_fewer_coins() {
    let keyed = keyed(2, 3);
    let view = keyed.view(&[1_000 * KAS; 8]);
    let drafted = igra_tx::draft(&keyed.group, &view, &Draft::new(Purpose::Consolidate, &LIMITS)).unwrap();
    let mut proposal = divide_change(&keyed.group, &view, drafted, &LIMITS, MAX_POOL, MAX_CHANGE);
    assert_eq!(check(&keyed.group, &view, &proposal, &[], &LIMITS), Ok(()));
    proposal.outputs.push(proposal.outputs[1].clone());
    let refused = check(&keyed.group, &view, &proposal, &[], &LIMITS);
    assert_eq!(refused, Err(CheckError::OutputCount { payments: 0, found: 5 }));
}

#[test]
fn a_raised_fee_comes_out_of_all_parts() {
    let keyed = keyed(2, 3);
    let view = keyed.view(&[1_000 * KAS]);
    let low = divided(&keyed, &view, 1, &LIMITS);
    let high = raise_fee(&keyed.group, &low, FeeRate::new(700), &LIMITS).unwrap();
    assert_eq!((high.outputs.len(), high.outputs[0].clone()), (5, low.outputs[0].clone()));
    assert_eq!(fee_rate(&keyed.group, &high), Some(700));
    assert_eq!(check(&keyed.group, &view, &high, &[payment(1, KAS)], &LIMITS), Ok(()));
}

#[test]
fn a_sweep_comes_home_in_parts_and_voids_and_migrations_do_not() {
    let (keyed, successor) = (keyed(2, 3), recipient(9));
    let view = keyed.view(&[100 * KAS, 50 * KAS]);
    let (all, voided) = (view.coins.keys().copied().collect(), [payment(1, KAS).event]);
    let purposes = [Purpose::Sweep(&all), Purpose::Void(&voided), Purpose::Migrate(&successor)];
    let outputs = purposes.map(|purpose| {
        let drafted = igra_tx::draft(&keyed.group, &view, &Draft::new(purpose, &LIMITS)).unwrap();
        let proposal = divide_change(&keyed.group, &view, drafted, &LIMITS, ENOUGH, igra_tx::NARROW_CHANGE);
        let terms = Terms { payments: &[], exit: None, successor: Some(&successor), limits: &LIMITS };
        assert_eq!(igra_tx::check(&keyed.group, &view, &proposal, &terms), Ok(()));
        proposal.outputs.len()
    });
    assert_eq!(outputs, [NARROW_CHANGE, 1, 1]);
}

#[test]
fn a_proposer_cannot_break_the_coins_into_more_than_the_largest_pool() {
    let keyed = keyed(2, 3);
    let proposal = divided(&keyed, &keyed.view(&[1_000 * KAS]), 1, &LIMITS);
    let part = proposal.outputs[4].amount.0;
    let refused = |others: usize, amount: u64| {
        let others = (0..others).map(|number| Coin {
            outpoint: Outpoint { index: 1_000 + number as u32, ..keyed.coin(9, 1).outpoint },
            ..keyed.coin(9, amount)
        });
        let view = view_of(others.chain([keyed.coin(1, 1_000 * KAS)]));
        check(&keyed.group, &view, &proposal, &[payment(1, KAS)], &LIMITS)
    };
    assert_eq!(refused(MAX_POOL - 2, part + 1), Ok(()));
    assert_eq!(refused(MAX_POOL - 1, part + 1), Err(CheckError::NeedlessParts));
    assert_eq!(refused(MAX_POOL - 1, part - 1), Ok(()), "smaller coins do not count");
}

#[test]
fn the_parts_of_the_change_hold_as_much_as_the_inputs_leave() {
    let keyed = keyed(2, 3);
    let proposal = divided(&keyed, &keyed.view(&[1_000 * KAS + 3]), 1, &LIMITS);
    let all = amounts(&proposal).into_iter().map(Sompi);
    let sum = Sompi::checked_sum(all.chain(proposal.fee())).unwrap();
    assert_eq!(sum, Sompi(1_000 * KAS + 3));
}
