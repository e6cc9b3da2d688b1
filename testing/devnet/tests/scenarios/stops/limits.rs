//! Tests a spending limit whose payments no Kaspa node shows any more.

use igra_devnet::Node;

use super::{ALPHA, BETA, EVERYBODY, one_payment_in, pays_nothing_but, plan, replace_disk, until_held};
use crate::world::World;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn disks_that_are_replaced_in_turn_behind_a_pruning_node_do_not_renew_a_weekly_limit() {
    let node = Node::start(World::forgetful()).await.unwrap();
    let mut world = World::start_on(node, plan(one_payment_in(7 * 86_400))).await;
    let first = world.pay("first", ALPHA).await;
    world.post("second", ALPHA).await;
    until_held(&world, "second", "volume_exceeded", &EVERYBODY).await;
    world.forget().await;

    for member in [ALPHA, BETA] {
        replace_disk(&mut world, member).await;
        world.paid_at("first", member).await;
        world.ready().await;
        world.post("second", member).await;
    }

    pays_nothing_but(&world, &[first]).await;
    until_held(&world, "second", "volume_exceeded", &EVERYBODY).await;
    world.stop().await;
}
