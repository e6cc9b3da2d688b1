//! Tests that a group with one coin can soon pay several transactions side by side.

use super::*;
use crate::{BatchRules, Consolidate, InternalRules, Millis};

/// The proposer of view 0, which pays each event alone. Its group has one coin. Also returns its first payment.
fn with_one_coin(internal: InternalRules) -> (Signer, Proposal) {
    let batch = BatchRules { most: 1, wait: Millis(0) };
    let mut signer = Signer::with_policy(0, Q2, Policy { batch, internal, ..policy() });
    let single = coin(&signer.group, 1, 100_000);
    signer.wallet(vec![single]);
    let first = signer.take_and_sign(Input::Event(event(1))).proposals().remove(0);
    (signer, first)
}

/// The first payment is accepted, and its change is deep enough.
fn and_its_change(internal: InternalRules, parts: usize) -> Signer {
    let (mut signer, first) = with_one_coin(internal);
    signer.accept(1, 95, 101, &[&first]);
    let change = signer.made_by(&first, 95);
    assert_eq!(change.len(), parts);
    signer.wallet(change);
    signer
}

#[test]
fn after_its_first_payment_a_group_with_one_coin_pays_side_by_side() {
    let (mut signer, _) = with_one_coin(InternalRules::default());
    assert_eq!(signer.take_and_sign(Input::Event(event(2))).proposals(), []);

    let mut signer = and_its_change(InternalRules::default(), 16);
    let pay = |id| signer.take_and_sign(Input::Event(event(id))).proposals();
    let proposed: Vec<Proposal> = (3..=6).flat_map(pay).collect();

    let spent: BTreeSet<Outpoint> = proposed.iter().flat_map(Proposal::outpoints).collect();
    assert_eq!((proposed.len(), spent.len()), (4, 4), "{proposed:?}");
}

#[test]
fn payments_make_fewer_coins_than_the_policy_consolidates() {
    let rules = |coins| Some(Consolidate { coins, max_sompi_per_gram: 100 });
    for (consolidate, parts) in [(None, 16), (rules(100), 16), (rules(16), 8), (rules(8), 4)] {
        let mut signer = and_its_change(InternalRules { consolidate, ..InternalRules::default() }, parts);
        let next = signer.take_and_sign(Input::Event(event(2))).proposals().remove(0);
        assert_eq!(next.outputs.len(), 2, "the pool is full");
    }
}
