//! Tests whose transaction the edge takes for whose, if a script without an address keeps the node from listing the spent
//! UTXOs.

use igra_core::{AcceptedTransaction, Input};
use igra_devnet::{Node, NodeOptions, p2sh};
use igra_group::Predecessor;
use igra_signer::chain::Beginning;
use igra_tx::{ProposalKind, Script, kaspa, payload};
use kaspa_consensus_core::tx::Transaction;

use crate::{
    FUNDS,
    edge::Edge,
    mine_unprintable,
    owners::Owners,
    proxy::{Mischief, Proxy},
};

/// How many imitations one chain block accepts.
const CROWD: usize = 8;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_transaction_is_a_wallets_only_if_it_spends_a_utxo_of_that_wallet() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let (owners, former, proxy) = (Owners::new(), Owners::new(), Proxy::before(&node).await);
    let predecessor = Predecessor { wallet: former.group.wallet().clone(), dust: former.group.dust() };
    let group = owners.group.clone().after(predecessor).unwrap();
    let mut edge = Edge::begin(&[proxy.url()], &group, Beginning::at(None));
    node.fund(&former.address(), FUNDS).await.unwrap();
    node.fund(&owners.address(), FUNDS).await.unwrap();
    let mut wallet = edge.wallet_with_coins().await;
    let [ours, theirs] = [&owners, &former].map(|each| each.group.wallet().redeem_script());
    let home = Script::of_wallet(group.wallet());

    for redeem_script in [&ours, &theirs] {
        let migration = payload::encode(ProposalKind::Migrate, &[], &Default::default());
        let imitation = node.imitation(redeem_script, &home, migration).await.unwrap();
        node.mine_side_by_side(&[&imitation]).await.unwrap();
        let told = report(&mut edge, &imitation).await;
        assert_eq!((told.by_group, told.by_predecessor, told.pays.len()), (false, false, 1));
        assert_eq!(kaspa::decode(&told.body), Some(imitation));
    }

    let disputed = node.imitation(&ours, &home, vec![]).await.unwrap();
    let mut copy = disputed.clone();
    copy.inputs[0].signature_script = vec![2, 7, 7];
    node.mine_side_by_side(&[&disputed, &copy]).await.unwrap();
    let told = report(&mut edge, &disputed).await;
    assert_eq!((told.by_group, told.body), (false, vec![]));

    // The group's UTXO comes after a foreign one.
    let mut mixed = node.imitation(&theirs, &home, vec![]).await.unwrap();
    mixed.outputs[0].value += FUNDS.0;
    let mixed = p2sh::with_input(mixed, &wallet.coins[0], 0, &owners.first_two_keys(), &[], &ours).unwrap();
    node.mine_side_by_side(&[&mixed]).await.unwrap();
    let told = report(&mut edge, &mixed).await;
    assert_eq!((told.by_group, told.by_predecessor), (true, false));

    let mut crowd = Vec::new();
    for _ in 0..CROWD {
        crowd.push(node.imitation(&ours, &home, vec![]).await.unwrap());
    }
    asks_for_all_addresses_at_once(&node, &proxy, &mut edge, &crowd).await;

    // The first refusal may only end the page, so the second one is about a page's first block.
    let replaced = node.imitation(&ours, &home, vec![]).await.unwrap();
    proxy.set(Mischief::RefuseNextReturnAddresses(2));
    node.mine_side_by_side(&[&replaced]).await.unwrap();
    assert!(!report(&mut edge, &replaced).await.by_group);
    assert!(!edge.was_down, "a reorganisation is no failure of the node");

    // A refusal is no sign of a stranger.
    wallet.coins = std::mem::take(&mut wallet.predecessor);
    let payment = former.pay(&wallet).to_kaspa();
    proxy.set(Mischief::RefuseReturnAddresses);
    mine_unprintable(&node).await;
    node.submit(&payment).await.unwrap();
    node.mine(3).await.unwrap();
    edge.until(|input| matches!(input, Input::NodeDown)).await;
    proxy.set(Mischief::None);
    let told = report(&mut edge, &payment).await;
    assert_eq!((told.by_group, told.by_predecessor), (false, true));

    edge.chain.shutdown().await;
    drop(proxy);
    node.stop().await.unwrap();
}

/// A miner must not cost the edge a round trip for every few transactions. So the proxy answers no call until it has all.
async fn asks_for_all_addresses_at_once(node: &Node, proxy: &Proxy, edge: &mut Edge, crowd: &[Transaction]) {
    edge.was_down = false;
    proxy.set(Mischief::HoldReturnAddresses);
    node.mine_side_by_side(&Vec::from_iter(crowd)).await.unwrap();
    let answer = async {
        proxy.met(crowd.len()).await;
        proxy.set(Mischief::None);
    };

    let (told, ()) = tokio::join!(report(edge, &crowd[0]), answer);

    assert!(!told.by_group);
    assert!(!edge.was_down, "the edge made some of its calls only after a timeout");
}

/// Waits until the edge reports the transaction, which it must do once.
async fn report(edge: &mut Edge, transaction: &Transaction) -> AcceptedTransaction {
    let id = kaspa::transaction_id(transaction);
    let is_it = |told: &AcceptedTransaction| told.id == id;
    edge.chain_update(|update| update.added.iter().flat_map(|block| &block.transactions).any(is_it)).await;
    let mut reports = edge.told.clone();
    reports.retain(is_it);
    assert_eq!(reports.len(), 1);
    reports.remove(0)
}
