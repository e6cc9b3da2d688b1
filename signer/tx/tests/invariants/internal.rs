//! Tests voids and the group's own transactions. They pay only the group, or the successor that the policy names.

use std::collections::BTreeSet;

use igra_group::Sompi;
use igra_tx::{
    ChainView, CheckError, Coin, Draft, DraftError, EventKey, Outpoint, Output, Proposal, ProposalKind,
    Purpose, Script, Tag, Terms,
};
use proptest::prelude::*;

use crate::fixture::{KAS, Keyed, LIMITS, keyed, outpoint, recipient};

fn tag(number: u8) -> Tag {
    Tag::from_bytes([number; 32])
}

fn event(number: u8) -> EventKey {
    EventKey::from_bytes([number; 32])
}

fn drafted(keyed: &Keyed, view: &ChainView, purpose: Purpose<'_>) -> Result<Proposal, DraftError> {
    let (tags, avoid) = (BTreeSet::from([tag(2), tag(1)]), BTreeSet::new());
    let draft = Draft { purpose, tags: &tags, limits: &LIMITS, avoid: &avoid, must_share: &[] };
    igra_tx::draft(&keyed.group, view, &draft)
}

fn checked(keyed: &Keyed, view: &ChainView, proposal: &Proposal) -> Result<(), CheckError> {
    let successor = recipient(9);
    let terms = Terms { payments: &[], exit: None, successor: Some(&successor), limits: &LIMITS };
    igra_tx::check(&keyed.group, view, proposal, &terms)
}

#[test]
fn a_void_names_its_events_and_pays_the_group_alone() {
    let (keyed, view) = (keyed(2, 3), keyed(2, 3).view(&[9 * KAS, 3 * KAS]));
    let void = drafted(&keyed, &view, Purpose::Void(&[event(2), event(1)])).unwrap();
    assert_eq!((void.kind, void.events.clone()), (ProposalKind::Void, vec![event(1), event(2)]));
    assert_eq!((void.outputs.len(), void.inputs.len()), (1, 1));
    assert_eq!(void.tags(), [tag(1), tag(2)].into());
    assert_eq!(checked(&keyed, &view, &void), Ok(()));
}

#[test]
fn a_void_shares_a_coin_with_an_earlier_proposal() {
    let (keyed, view) = (keyed(2, 3), keyed(2, 3).view(&[9 * KAS, 3 * KAS, KAS]));
    let mut rival = drafted(&keyed, &view, Purpose::Void(&[event(1)])).unwrap();
    rival.inputs = vec![keyed.coin(3, KAS)];
    let (avoid, tags) = (BTreeSet::new(), BTreeSet::new());
    let share = [&rival];
    let purpose = Purpose::Void(&[event(1)]);
    let draft = Draft { purpose, tags: &tags, limits: &LIMITS, avoid: &avoid, must_share: &share };
    let void = igra_tx::draft(&keyed.group, &view, &draft).unwrap();
    assert!(void.shares_input_with(&rival));
}

#[test]
fn a_consolidation_takes_the_smallest_coins_and_at_least_eight() {
    let keyed = keyed(2, 3);
    let amounts: Vec<u64> = (1..=70).map(|number| number * KAS).collect();
    let view = keyed.view(&amounts);
    let one = drafted(&keyed, &view, Purpose::Consolidate).unwrap();
    assert_eq!((one.inputs.len(), one.outputs.len(), one.events.len()), (64, 1, 0));
    assert_eq!(one.inputs.iter().map(|coin| coin.amount.0).max(), Some(64 * KAS));
    assert_eq!(checked(&keyed, &view, &one), Ok(()));
    let few = keyed.view(&amounts[..7]);
    assert_eq!(drafted(&keyed, &few, Purpose::Consolidate), Err(DraftError::TooFewCoins(7)));
    let mut seven = one;
    seven.inputs.truncate(7);
    assert_eq!(checked(&keyed, &view, &seven), Err(CheckError::TooFewCoins(7)));
}

#[test]
fn a_large_group_gathers_as_many_coins_as_one_block_may_weigh() {
    let keyed = keyed(8, 15);
    let view = keyed.view(&[KAS; 70]);
    let sweep: BTreeSet<Outpoint> = view.coins.keys().copied().collect();
    let swept = drafted(&keyed, &view, Purpose::Sweep(&sweep)).unwrap();
    assert!((8..64).contains(&swept.inputs.len()), "{}", swept.inputs.len());
    assert_eq!(checked(&keyed, &view, &swept), Ok(()));
}

#[test]
fn a_sweep_spends_only_the_coins_that_it_is_for() {
    let (keyed, view) = (keyed(2, 3), keyed(2, 3).view(&[9 * KAS, 3 * KAS, KAS]));
    let chosen = BTreeSet::from([outpoint(2), outpoint(3)]);
    let sweep = drafted(&keyed, &view, Purpose::Sweep(&chosen)).unwrap();
    assert_eq!((sweep.kind, sweep.outpoints()), (ProposalKind::Sweep, chosen));
    assert_eq!(checked(&keyed, &view, &sweep), Ok(()));
}

#[test]
fn a_migration_pays_the_successor_and_nobody_else() {
    let (keyed, view) = (keyed(2, 3), keyed(2, 3).view(&[9 * KAS, 3 * KAS]));
    let moved = drafted(&keyed, &view, Purpose::Migrate(&recipient(9))).unwrap();
    assert_eq!((moved.inputs.len(), moved.outputs[0].script.clone()), (2, recipient(9)));
    assert_eq!(checked(&keyed, &view, &moved), Ok(()));
    let elsewhere = drafted(&keyed, &view, Purpose::Migrate(&recipient(8))).unwrap();
    assert_eq!(checked(&keyed, &view, &elsewhere), Err(CheckError::StrangeChange));
    let terms = Terms { payments: &[], exit: None, successor: None, limits: &LIMITS };
    let alone = igra_tx::check(&keyed.group, &view, &moved, &terms);
    assert_eq!(alone, Err(CheckError::NoSuccessor));
}

#[test]
fn migrations_leave_no_coin_behind_that_cannot_pay_its_own_fee() {
    const SMALL: u64 = 2_200_000;
    for keyed in [keyed(2, 3), keyed(3, 4), keyed(8, 15)] {
        for (large, small) in [(64, 1), (128, 1), (63, 2), (1, 64), (1, 128), (0, 65), (47, 1), (96, 1)] {
            let mut view = keyed.view(&[vec![KAS; large], vec![SMALL; small]].concat());
            let mut spent = Vec::new();
            while !view.coins.is_empty() {
                let moved = drafted(&keyed, &view, Purpose::Migrate(&recipient(9)));
                let moved =
                    moved.unwrap_or_else(|error| panic!("{large} and {small}, after {spent:?}: {error}"));
                assert_eq!(checked(&keyed, &view, &moved), Ok(()));
                view.coins.retain(|outpoint, _| !moved.outpoints().contains(outpoint));
                spent.push(moved.inputs.len());
            }
        }
    }
}

#[test]
fn a_migration_takes_the_largest_coin_first() {
    let keyed = keyed(2, 3);
    for count in [65, 200] {
        let view = keyed.view(&Vec::from_iter((1..=count).map(|number| number * KAS)));
        let moved = drafted(&keyed, &view, Purpose::Migrate(&recipient(9))).unwrap();
        assert_eq!(moved.inputs.iter().map(|coin| coin.amount.0).max(), Some(count * KAS));
    }
}

#[test]
fn later_and_larger_deposits_do_not_keep_old_coins_from_moving() {
    for keyed in [keyed(2, 3), keyed(3, 4), keyed(8, 15)] {
        for (old, amount) in [(1, 2_200_000), (100, 2_200_000), (100, KAS)] {
            let mut view = keyed.view(&vec![amount; old]);
            let is_old = |coin: &&Coin| coin.amount.0 == amount;
            while let left @ 1.. = view.coins.values().filter(is_old).count() {
                let deposits = (101..=255).map(|number| Coin { daa_score: 8, ..keyed.coin(number, 2 * KAS) });
                view.coins.extend(deposits.map(|coin| (coin.outpoint, coin)));

                let moved = drafted(&keyed, &view, Purpose::Migrate(&recipient(9))).unwrap();

                assert_eq!(moved.inputs.iter().filter(is_old).count(), left.min(moved.inputs.len() / 2));
                assert_eq!(checked(&keyed, &view, &moved), Ok(()));
                view.coins.retain(|outpoint, _| !moved.outpoints().contains(outpoint));
            }
        }
    }
}

#[test]
fn a_proposal_has_at_most_one_tag_for_each_member() {
    let (keyed, view) = (keyed(2, 3), keyed(2, 3).view(&[9 * KAS]));
    let (avoid, purpose) = (BTreeSet::new(), Purpose::Void(&[event(1)]));
    for (count, good) in [(3, true), (4, false)] {
        let tags: BTreeSet<Tag> = (0..count).map(tag).collect();
        let draft = Draft { purpose, tags: &tags, limits: &LIMITS, avoid: &avoid, must_share: &[] };
        let void = igra_tx::draft(&keyed.group, &view, &draft).unwrap();
        assert_eq!(checked(&keyed, &view, &void).is_ok(), good, "{count}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// Invariant 5 for proposals without payments: whatever their outputs are, only the group may get the money.
    #[test]
    fn invariant_5_only_the_group_is_paid_where_no_event_is(
        kind in prop::sample::select(vec![ProposalKind::Void, ProposalKind::Consolidate, ProposalKind::Sweep]),
        owners in proptest::collection::vec(any::<bool>(), 0..4),
    ) {
        let (keyed, view) = (keyed(2, 3), keyed(2, 3).view(&[KAS; 9]));
        let all: BTreeSet<Outpoint> = view.coins.keys().copied().collect();
        let purpose = match kind {
            ProposalKind::Void => Purpose::Void(&[event(1)]),
            ProposalKind::Consolidate => Purpose::Consolidate,
            _ => Purpose::Sweep(&all),
        };
        let mut proposal = drafted(&keyed, &view, purpose).unwrap();
        let home = Script::of_wallet(keyed.group.wallet());
        let script = |own: bool| if own { home.clone() } else { recipient(3) };
        // The fee is enough for more outputs and within the limits, so only the outputs decide.
        let part = Sompi((proposal.outputs[0].amount.0 - 200_000) / owners.len().max(1) as u64);
        proposal.outputs = owners.iter().map(|own| Output { script: script(*own), amount: part }).collect();

        let fits = if kind == ProposalKind::Void { owners.len() == 1 } else { !owners.is_empty() };
        let checked = checked(&keyed, &view, &proposal);
        prop_assert_eq!(checked.is_ok(), fits && !owners.contains(&false), "{:?}", checked);
    }
}
