//! Tests that the chain and the wallet show the same UTXOs, whatever a stranger sends, and that the group can spend
//! them. Consensus lets a sender choose amount and covenant of an output, and version, lane and payload of its
//! transaction. A miner can also send a reward. Another script or script version is another address.

use std::collections::BTreeMap;

use igra_core::{Input, SubmitOutcome, WalletUpdate};
use igra_devnet::{Node, NodeOptions};
use igra_group::Sompi;
use igra_tx::{Outpoint, SMALLEST_PAYMENT, Script, kaspa};
use kaspa_addresses::{Address, Prefix, Version};
use kaspa_consensus_core::{
    constants::{TX_VERSION, TX_VERSION_TOCCATA},
    sign::sign,
    subnets::{SUBNETWORK_ID_NATIVE, SubnetworkId},
    tx::{
        GenesisCovenantGroup, SignableTransaction, Transaction, TransactionInput, TransactionOutpoint,
        TransactionOutput, UtxoEntry,
    },
};
use secp256k1::{Keypair, SECP256K1, rand::thread_rng};

use crate::{FUNDS, edge::Edge, owners::Owners, signed};

const FEE: u64 = 1_500_000;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_kind_of_deposit_is_in_the_wallet_and_can_be_spent() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let (owners, stranger) = (Owners::new(), Keypair::new(SECP256K1, &mut thread_rng()));
    let mut edge = Edge::watch(&node, &owners, None);
    let home = kaspa::script_public_key(&Script::of_wallet(owners.group.wallet()));
    let kinds: [(Sompi, Edit); 6] = [
        (FUNDS, |_| {}),
        (FUNDS, |deposit| deposit.payload = b"IGRA\x01\x00\xff".to_vec()),
        (FUNDS, |deposit| deposit.version = TX_VERSION_TOCCATA),
        (FUNDS, on_lane),
        (FUNDS, with_covenant),
        // The fee leaves dust.
        (Sompi(SMALLEST_PAYMENT.0 + FEE - 1), |_| {}),
    ];
    for (amount, edit) in kinds {
        let source = funded(&node, &stranger, amount).await;
        send(&node, &stranger, &source, |deposit| {
            deposit.outputs[0].script_public_key = home.clone();
            edit(deposit);
        })
        .await;
    }
    let source = funded(&node, &stranger, FUNDS).await;
    let genesis = send(&node, &stranger, &source, with_covenant).await;
    send(&node, &stranger, &genesis, |continued| {
        continued.version = TX_VERSION_TOCCATA;
        continued.outputs[0].script_public_key = home.clone();
        continued.outputs[0].covenant = genesis.outputs[0].covenant;
    })
    .await;
    node.mine_for(&owners.address(), 1).await.unwrap();
    node.mine(node.options().coinbase_maturity + owners.group.depths().final_ + 2).await.unwrap();
    let state = node.state().await.unwrap();
    edge.chain_update(|update| update.cursor.to_string() == state.sink).await;
    edge.until(
        |input| matches!(input, Input::Wallet(wallet) if wallet.virtual_daa >= state.virtual_daa_score),
    )
    .await;

    let wallet = edge.wallet_of(kinds.len() + 2).await;

    let shown: BTreeMap<_, _> = wallet.coins.iter().map(|coin| (coin.outpoint, coin.amount)).collect();
    assert_eq!(shown, deposits(&edge));
    for coin in wallet.coins.iter().filter(|coin| coin.amount >= owners.group.dust()) {
        let payment = owners.pay(&WalletUpdate { coins: vec![coin.clone()], ..wallet.clone() });
        assert_eq!(edge.chain.submitter().submit(&signed(&payment)).await, SubmitOutcome::InMempool);
        node.mine(2).await.unwrap();
        assert_eq!(edge.accepted(&payment).await.0.signers, owners.first_two());
    }
    edge.chain.shutdown().await;
    node.stop().await.unwrap();
}

type Edit = fn(&mut Transaction);

fn on_lane(deposit: &mut Transaction) {
    deposit.version = TX_VERSION_TOCCATA;
    (deposit.subnetwork_id, deposit.gas) = (SubnetworkId::from_namespace([1, 2, 3, 4]), 1);
}

fn with_covenant(deposit: &mut Transaction) {
    deposit.version = TX_VERSION_TOCCATA;
    deposit.populate_genesis_covenants(&[GenesisCovenantGroup::new(0, vec![0])]).unwrap();
}

/// An accepted transaction whose first output belongs to the stranger.
async fn funded(node: &Node, stranger: &Keypair, amount: Sompi) -> Transaction {
    let key = stranger.x_only_public_key().0.serialize();
    let address = Address::try_new(Prefix::Simnet, Version::PubKey, &key).unwrap();
    let payment = node.unsent_payment(&address.to_string(), amount).await.unwrap();
    node.submit(&payment).await.unwrap();
    node.mine(2).await.unwrap();
    payment
}

/// Pays the first output of `source` back to the stranger, unless `edit` changes that.
async fn send(
    node: &Node,
    stranger: &Keypair,
    source: &Transaction,
    edit: impl FnOnce(&mut Transaction),
) -> Transaction {
    let TransactionOutput { value, script_public_key, covenant } = source.outputs[0].clone();
    let inputs = vec![TransactionInput::new(TransactionOutpoint::new(source.id(), 0), vec![], 0, 1)];
    let outputs = vec![TransactionOutput::new(value - FEE, script_public_key.clone())];
    let mut unsigned = Transaction::new(TX_VERSION, inputs, outputs, 0, SUBNETWORK_ID_NATIVE, 0, vec![]);
    edit(&mut unsigned);
    let entry = UtxoEntry::new(value, script_public_key, 0, false, covenant.map(|bound| bound.covenant_id));
    let mut transaction = sign(SignableTransaction::with_entries(unsigned, vec![entry]), *stranger).tx;
    transaction.finalize();
    node.submit(&transaction).await.unwrap();
    node.mine(2).await.unwrap();
    transaction
}

/// The outputs to the group that the chain has shown. The feed is made from them.
fn deposits(edge: &Edge) -> BTreeMap<Outpoint, Sompi> {
    let outputs = edge.told.iter().flat_map(|told| {
        told.pays.iter().map(move |&(index, amount)| (Outpoint { transaction: told.id, index }, amount))
    });
    outputs.collect()
}
