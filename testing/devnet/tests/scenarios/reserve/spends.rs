//! Sends every allowed and forbidden spend of the reserve's scripts to a real Kaspa node.

#[allow(dead_code, reason = "the tests of igra-scripts use the rest")]
#[path = "../../../../../signer/scripts/tests/scripts/reserve/attempts.rs"]
mod attempts;

use igra_devnet::{Node, NodeOptions};
use igra_group::Sompi;
use igra_tx::{FeeRate, MINIMUM_SOMPI_PER_GRAM, kaspa};
use kaspa_consensus_core::tx::{Transaction, TransactionOutpoint};
use kaspa_txscript::pay_to_script_hash_script;

use self::attempts::{Attempt, COIN, FEE, KAS, REFILL_KEY, allowed, example, forbidden, public, signer};
use crate::deposit_scripts::{accept, fund};

const SCRIPT_FAILED: &str = "failed to verify the signature script";
const TOO_YOUNG: &str = "sequence lock";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_node_refuses_every_forbidden_spend_for_its_reason() {
    let (node, reserve, mut cases) = (start().await, example(3), Vec::new());
    for (name, attempt, reason) in forbidden(&reserve) {
        cases.push((name, funded(&node, &attempt).await, reason));
    }
    node.mine(reserve.parameters().recovery.unwrap().after_daa).await.unwrap();

    for (name, transaction, reason) in cases {
        refuse(&node, &transaction, name, &[SCRIPT_FAILED, reason]).await;
    }
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_node_accepts_every_allowed_spend() {
    let (node, reserve, mut cases) = (start().await, example(3), Vec::new());
    for (name, attempt) in allowed(&reserve) {
        cases.push((name, funded(&node, &attempt).await));
    }
    node.mine(reserve.parameters().recovery.unwrap().after_daa).await.unwrap();

    for (name, transaction) in cases {
        accept(&node, &transaction, name).await;
    }
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_timelock_ends_exactly_when_the_youngest_input_is_old_enough() {
    let (node, reserve) = (start().await, example(3));
    for (name, attempt, address) in [
        ("a refill", Attempt::refill(&reserve, &[COIN; 2]), reserve.address()),
        ("a recovery", Attempt::recovery(&reserve, COIN), reserve.cold_address()),
    ] {
        let transaction = funded(&node, &attempt).await;
        let youngest = node.coins(&address).await.unwrap().iter().map(|it| it.daa_score).max().unwrap();
        node.mine(youngest + attempt.sequence - 1 - daa_score(&node).await).await.unwrap();

        refuse(&node, &transaction, name, &[TOO_YOUNG]).await;
        node.mine(1).await.unwrap();
        accept(&node, &transaction, name).await;
    }
    node.stop().await.unwrap();
}

/// A mempool does not apply timelocks to unaccepted UTXOs. The second refill would block a lock there for a whole window.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_remainder_of_a_refill_can_be_locked_at_once_but_not_refilled_from() {
    let (node, reserve) = (start().await, example(3));
    let first = funded(&node, &Attempt::refill(&reserve, &[COIN])).await;
    let (remainder, amount) = ([TransactionOutpoint::new(first.id(), 0)], [first.outputs[0].value]);
    let second = Attempt::refill(&reserve, &amount).sign(&remainder);
    node.mine(reserve.parameters().window_daa).await.unwrap();
    node.submit(&first).await.unwrap();

    refuse(&node, &second, "a refill from an unaccepted UTXO", &[SCRIPT_FAILED]).await;
    node.mine(3).await.unwrap();
    refuse(&node, &second, "a second refill in one window", &[TOO_YOUNG]).await;
    accept(&node, &Attempt::lock(&reserve, &amount).by(&[3]).sign(&remainder), "a lock").await;
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_utxo_with_a_covenant_is_not_stranded() {
    let (node, reserve) = (start().await, example(3));
    let deposit = Attempt::take(&reserve, reserve.redeem_script(), COIN).with(|it| {
        (it.outputs[0].0, it.version, it.covenant_output) =
            (kaspa::script_public_key(reserve.script()), 1, Some(0));
    });
    let utxo = accept(&node, &funded(&node, &deposit).await, "a deposit with a covenant").await;

    accept(&node, &Attempt::lock(&reserve, &[COIN - FEE]).sign(&[kaspa::outpoint(utxo)]), "its lock").await;
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_node_accepts_igras_own_refills_and_locks_at_their_limits() {
    let (node, reserve) = (start().await, example(7));
    for (key, rate, amount) in [
        (REFILL_KEY, MINIMUM_SOMPI_PER_GRAM, Sompi(COIN)),
        (REFILL_KEY, u64::MAX, Sompi(COIN)),
        (7, MINIMUM_SOMPI_PER_GRAM, reserve.smallest_refillable()),
        (7, u64::MAX, Sompi(10 * KAS)),
    ] {
        let (name, rate) = (format!("{amount} by key {key} at the rate {rate}"), FeeRate::new(rate));
        let mut outpoints = Vec::new();
        for _ in 0..2 {
            outpoints.push(fund(&node, reserve.script(), amount).await);
        }
        node.mine(reserve.parameters().window_daa).await.unwrap();
        let (mut utxos, now) = (node.coins(&reserve.address()).await.unwrap(), daa_score(&node).await);
        utxos.retain(|utxo| outpoints.contains(&utxo.outpoint));

        let refill = reserve.refill(&utxos[..1], now, amount, rate, &public(key)).expect(&name);
        let locks = reserve.lock(&utxos[1..], now, rate, &public(key)).expect(&name);

        for transfer in [&refill, &locks.transfers[0]] {
            accept(&node, &transfer.sign(signer(key)), &name).await;
        }
    }
    node.stop().await.unwrap();
}

async fn start() -> Node {
    Node::start(NodeOptions::default()).await.unwrap()
}

/// Creates the UTXOs of an attempt, and returns its transaction.
async fn funded(node: &Node, attempt: &Attempt) -> Transaction {
    let mut outpoints = Vec::new();
    for (redeem_script, amount) in &attempt.inputs {
        let script = kaspa::from_script_public_key(&pay_to_script_hash_script(redeem_script));
        outpoints.push(kaspa::outpoint(fund(node, &script, Sompi(*amount)).await));
    }
    attempt.sign(&outpoints)
}

async fn refuse(node: &Node, transaction: &Transaction, name: &str, expected: &[&str]) {
    let error = node.submit(transaction).await.expect_err(name).to_string();
    assert!(expected.iter().all(|words| error.contains(words)), "{name}: {error}");
}

async fn daa_score(node: &Node) -> u64 {
    node.state().await.unwrap().virtual_daa_score
}
