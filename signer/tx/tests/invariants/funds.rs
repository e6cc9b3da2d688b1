//! Tests that the limits which `Funds` names are those of real drafts, for groups of any size.

use std::collections::BTreeSet;

use igra_group::Sompi;
use igra_tx::{ChainView, Coin, Draft, DraftError, Funds, Outpoint, Proposal, Purpose, Terms};
use proptest::prelude::*;

use crate::fixture::{KAS, Keyed, LIMITS, draft, keyed, payment};

fn pay(keyed: &Keyed, view: &ChainView, amount: u64) -> Result<Proposal, DraftError> {
    draft(&keyed.group, view, &[payment(1, amount)], &LIMITS, &BTreeSet::new(), &[])
}

fn merge(keyed: &Keyed, view: &mut ChainView) {
    let merge = igra_tx::draft(&keyed.group, view, &Draft::new(Purpose::Merge, &LIMITS)).unwrap();
    let terms = Terms { payments: &[], exit: None, successor: None, limits: &LIMITS };
    assert_eq!(igra_tx::check(&keyed.group, view, &merge, &terms), Ok(()));
    view.coins.retain(|_, coin| !merge.inputs.contains(coin));
    let outpoint = Outpoint { transaction: merge.transaction_id(), index: 0 };
    view.coins.insert(outpoint, Coin { outpoint, ..keyed.coin(0, merge.outputs[0].amount.0) });
}

fn groups() -> impl Strategy<Value = (u8, u8)> {
    prop::sample::select(vec![(1, 1), (2, 3), (3, 5), (8, 15), (15, 15)])
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn everything_can_be_paid_after_merging_and_nothing_above_the_most(
        (needed, members) in groups(), amounts in proptest::collection::vec(KAS / 10..3 * KAS, 1..200),
    ) {
        let keyed = keyed(needed, members);
        let mut view = keyed.view(&amounts);
        let funds = Funds::of(&keyed.group, &view);
        prop_assert_eq!(funds.usable, Sompi(amounts.iter().sum()));

        while let Some(at_once) = Funds::of(&keyed.group, &view).at_once {
            prop_assert!(pay(&keyed, &view, at_once.soon.0).is_ok());
            prop_assert!(pay(&keyed, &view, at_once.now.0 + 1).is_err());
            merge(&keyed, &mut view);
        }

        prop_assert_eq!(pay(&keyed, &view, funds.everything.0)?.outputs.len(), 1);
        prop_assert!(pay(&keyed, &view, funds.most.0 + 1).is_err());
    }
}

#[test]
fn a_merge_leaves_the_largest_coins_to_payments_and_takes_the_next_ones() {
    let keyed = keyed(2, 3);
    let amounts: Vec<u64> = (1..=200).map(|kas| kas * KAS).collect();

    let merge =
        igra_tx::draft(&keyed.group, &keyed.view(&amounts), &Draft::new(Purpose::Merge, &LIMITS)).unwrap();

    let spent: Vec<u64> = merge.inputs.iter().map(|coin| coin.amount.0 / KAS).collect();
    assert_eq!(spent, (74..=137).collect::<Vec<u64>>());
}
