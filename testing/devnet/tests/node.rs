//! Tests of the development network itself: a real kaspad pays from the faucet, reorganises, and goes on where it
//! stopped.

use futures::FutureExt;
use igra_devnet::{Node, NodeOptions, SHORTEST_MEMORY, Seen, up::fresh_address};
use igra_group::Sompi;
use kaspa_consensus_core::config::params::SIMNET_PARAMS;

const TEN: Sompi = Sompi(10 * igra_group::SOMPI_PER_KAS);
const TWENTY: Sompi = Sompi(20 * igra_group::SOMPI_PER_KAS);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_funded_address_holds_its_coin() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let address = fresh_address();

    let transaction = node.fund(&address, TEN).await.unwrap();

    let coins = node.utxos(&address).await.unwrap();
    assert_eq!(coins.len(), 1);
    assert_eq!((coins[0].transaction.as_str(), coins[0].amount_sompi), (transaction.as_str(), TEN.0));
    assert!(node.state().await.unwrap().synced);
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_block_in_progress_leaves_out_a_transaction_that_is_submitted_after_the_switch() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    node.mine(20).await.unwrap();
    for _ in 0..5 {
        let payment = node.unsent_payment(&fresh_address(), TEN).await.unwrap();
        node.leave_transactions_out(false);
        let mut block = Box::pin(node.mine(1).fuse());
        let _ = futures::poll!(&mut block);

        node.leave_transactions_out(true);
        node.submit(&payment).await.unwrap();
        futures::select! { mined = block => mined.unwrap(), complete => () }
        node.mine(2).await.unwrap();

        assert_eq!(node.transaction(&payment.id().to_string()).await.unwrap(), Seen::Mempool);
    }
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reorganisation_with_a_rival_undoes_a_payment_for_good() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let rival = node.unsent_payment(&fresh_address(), TWENTY).await.unwrap();
    let paid = node.fund(&fresh_address(), TEN).await.unwrap();

    let done = node.reorg(2, std::slice::from_ref(&rival)).await.unwrap();
    node.mine(2).await.unwrap();

    assert_eq!(done.removed, 2);
    assert!(!matches!(node.transaction(&paid).await.unwrap(), Seen::Accepted(_)));
    assert!(matches!(node.transaction(&rival.id().to_string()).await.unwrap(), Seen::Accepted(_)));
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_reorganisation_without_rival_another_block_accepts_the_payment() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let paid = node.fund(&fresh_address(), TEN).await.unwrap();
    let Seen::Accepted(before) = node.transaction(&paid).await.unwrap() else {
        panic!("the payment was not accepted");
    };

    node.reorg(3, &[]).await.unwrap();
    assert!(!matches!(node.transaction(&paid).await.unwrap(), Seen::Accepted(_)));
    node.mine(2).await.unwrap();

    let Seen::Accepted(after) = node.transaction(&paid).await.unwrap() else {
        panic!("the payment did not come back");
    };
    assert_ne!(before.block, after.block);
    assert_eq!(before.outputs, after.outputs);
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_started_again_goes_on_where_it_stopped() {
    let node = Node::start(NodeOptions::default()).await.unwrap();
    let address = fresh_address();
    let paid = node.fund(&address, TEN).await.unwrap();
    let url = node.rpc_url();

    let node = Node::start(node.stop().await.unwrap()).await.unwrap();

    assert_eq!(node.rpc_url(), url);
    assert!(matches!(node.transaction(&paid).await.unwrap(), Seen::Accepted(_)));
    assert_eq!(node.utxos(&address).await.unwrap().len(), 1);
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_a_memory_forgets_its_first_blocks_and_goes_on_forgetting() {
    let node = Node::start(forgetful()).await.unwrap();
    let (rpc, before) = (node.rpc().await.unwrap(), node.state().await.unwrap());
    let after = async |block| rpc.get_virtual_chain_from_block(block, false, None).await;

    // A node of the main network gives the same error.
    let genesis = SIMNET_PARAMS.genesis.hash;
    let error = after(genesis).await.unwrap_err().to_string();
    assert!(error.contains("does not have retention root on its chain"), "{error}");
    assert!(after(rpc.get_block_dag_info().await.unwrap().pruning_point_hash).await.is_ok());

    node.mine(2 * SHORTEST_MEMORY).await.unwrap();
    while node.remembers(&before.sink).await.unwrap() {
        tokio::task::yield_now().await;
    }
    let state = node.state().await.unwrap();
    assert!(state.remembers_from_daa > before.virtual_daa_score, "{before:?} {state:?}");
    assert!(state.synced);
    node.stop().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_coin_outlives_the_memory_of_its_transaction_and_a_new_start() {
    let node = Node::start_in_the_past(forgetful()).await.unwrap();
    let address = fresh_address();
    let forgotten = node.fund(&address, TEN).await.unwrap();
    node.come_to_the_present().await.unwrap();

    let node = Node::start(node.stop().await.unwrap()).await.unwrap();
    let remembered = node.fund(&address, TWENTY).await.unwrap();

    assert_eq!(node.transaction(&forgotten).await.unwrap(), Seen::Unknown);
    assert!(matches!(node.transaction(&remembered).await.unwrap(), Seen::Accepted(_)));
    assert_eq!(node.utxos(&address).await.unwrap().len(), 2);
    let error = node.reorg(2, &[]).await.unwrap_err().to_string();
    assert!(error.contains("without a memory"), "{error}");
    node.stop().await.unwrap();
}

fn forgetful() -> NodeOptions {
    NodeOptions { memory: Some(SHORTEST_MEMORY), ..NodeOptions::default() }
}

#[test]
fn kaspad_takes_the_arguments_of_the_sample_as_signers_need_them() {
    takes_the_arguments(include_str!("../../../manifests/samples/kaspad.yaml"));
    takes_the_arguments(include_str!("../../../manifests/samples/production/kaspad.yaml"));
}

fn takes_the_arguments(manifests: &str) {
    let set = manifests.rsplit("\n---\n").next().unwrap();
    let set: serde_json::Value = serde_yaml::from_str(set).unwrap();
    let container = &set["spec"]["template"]["spec"]["containers"][0];
    let given = container["args"].as_array().unwrap().iter().map(|argument| argument.as_str().unwrap());

    let arguments = kaspad_lib::args::Args::parse(["kaspad"].into_iter().chain(given)).unwrap();

    assert_eq!(arguments.network().to_string(), "testnet-10");
    assert!(arguments.utxoindex);
    let port = &container["ports"][0]["containerPort"];
    assert_eq!(arguments.rpclisten.unwrap().to_string(), format!("0.0.0.0:{port}"));
    assert!(
        container["image"].as_str().unwrap().ends_with(&format!(":v{}", kaspa_core::kaspad_env::version()))
    );
}
