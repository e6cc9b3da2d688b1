//! The part of `igra-devnet up` that shows a reserve: the node refuses a refill above the share, and accepts the share.

use anyhow::{Context, ensure};
use igra_group::Sompi;

use super::{FUNDS, READY_WITHIN};
use crate::{
    Node,
    progress::Progress,
    reserve::{ReserveOptions, TestReserve, submit_unchecked_refill},
};

/// With these marks, the group needs a refill after its first payment.
pub(super) fn options() -> ReserveOptions {
    let [low, target, high] = [1, 2, 3].map(|times| Sompi(times * FUNDS.0));
    ReserveOptions { low, target, high, ..ReserveOptions::default() }
}

pub(super) async fn show(reserve: &TestReserve, node: &Node, progress: Progress) -> anyhow::Result<()> {
    let (descriptor, funds) = (&reserve.descriptor, options().funds);
    let (share, group) = (descriptor.parameters().share, descriptor.group_address());
    reserve.fund(node).await?;
    node.mine(descriptor.parameters().window_daa + 1).await?;
    progress
        .say(format!("a reserve (optional, unaudited) holds {funds}, and releases {share} in each window"));

    let refill = |amount| submit_unchecked_refill(node, descriptor, &reserve.refill_key, amount);
    let (allowed, before) = (share.of(funds), node.balance(&group).await?);
    let larger = Sompi(allowed.0 + 1);
    let refusal = refill(larger).await.err().context("the node has accepted a refill above the share")?;
    ensure!(refusal.to_string().contains("script"), refusal);
    progress.say(format!("the Kaspa node refuses a refill of {larger}: {refusal}"));

    let transaction = refill(allowed).await?;
    node.await_balance(&group, Sompi(before.0 + 1), READY_WITHIN).await?;
    progress.say(format!("the Kaspa node accepts a refill of {allowed} in transaction {transaction}"));
    progress.say(format!("the group held {before}, and now holds {}", node.balance(&group).await?));
    Ok(())
}
