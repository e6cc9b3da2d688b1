//! Tests that signers ignore the payload of a transaction that only looks like the group's.

use igra_devnet::{Fleet, up::fresh_address};
use igra_group::Network;
use igra_tx::{EventKey, ProposalKind, Script, payload};

use crate::world::{PATIENCE, Plan, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn imitated_payloads_end_no_request_and_stop_no_member() {
    let mut world = World::start(Plan::default()).await;
    let mut paid = vec![world.pay("finished", 0).await];
    let key = |id: &str| vec![EventKey::derive(Network::Simnet, "request", Fleet::SOURCE, id.as_bytes())];
    let (redeem_script, address) = (world.fleet.group.wallet().redeem_script(), fresh_address());
    let miner = Script::of_address(Network::Simnet, &address).unwrap();
    world.fleet.signers[2].stop().await.unwrap();

    for (kind, events) in [
        (ProposalKind::Pay, key("one")),
        (ProposalKind::Void, key("two")),
        (ProposalKind::Pay, key("finished")),
        (ProposalKind::Migrate, vec![]),
    ] {
        let payload = payload::encode(kind, &events, &Default::default());
        let imitation = world.node.imitation(&redeem_script, &miner, payload).await.unwrap();
        world.node.mine_side_by_side(&[&imitation]).await.unwrap();
    }
    world.node.mine(world.fleet.group.depths().final_).await.unwrap();
    world.fleet.signers[2].start().unwrap();
    world.ready().await;
    let tip = world.node.state().await.unwrap().virtual_daa_score;
    world.fleet.await_daa_score(tip, PATIENCE).await.unwrap();
    assert_eq!(world.coins_at(&address).await.len(), 4, "the chain accepted the imitations");

    paid.extend([world.pay("one", 0).await, world.pay("two", 2).await]);
    world.paid_once(&paid).await;
    world.stop().await;
}
