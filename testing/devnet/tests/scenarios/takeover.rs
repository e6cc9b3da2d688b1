//! Tests that a group takes over a wallet that kaspawallet made, with the coins that it has.

use igra_devnet::Node;
use serde_json::Value;

use crate::world::{FUNDS, Plan, World};

/// The address at m/0/0/1, as kaspawallet's own code computes it.
const ADDRESS: &str = include_str!("../../../../docs/examples/kaspawallet/address").trim_ascii();

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_with_encrypted_keys_pays_from_a_kaspawallet_multisig() {
    // As on mainnet, the node has forgotten how the wallet got its coins.
    let node = Node::start_in_the_past(World::forgetful()).await.unwrap();
    let mut world = World::prepare(node, Plan::default()).await;
    world.node.fund(ADDRESS, FUNDS).await.unwrap();
    world.node.come_to_the_present().await.unwrap();
    take_over(&mut world).await;
    assert!(!world.fleet.group.wallet().keys().is_sorted(), "the default order would do for this wallet");

    world.fleet.start_signers().unwrap();
    world.until_group(0, |view| view["quarantine"]["causes"][0] == "store_empty").await;
    world.complete_history().await;
    world.ready().await;
    let transaction = world.pay("first", 0).await;

    world.paid_once(std::slice::from_ref(&transaction)).await;
    assert!(world.coins_at(ADDRESS).await.iter().any(|(by, _)| *by == transaction));
    world.stop().await;
}

/// Replaces the keys of a prepared group, and fills in what `keygen` prints.
async fn take_over(world: &mut World) {
    let mut entries: Vec<Value> = Vec::new();
    for name in world.fleet.signers.iter().map(|signer| &signer.name) {
        let keygen = format!(
            "rm -r {name}/keys; echo secret of {name} > {name}/password
            igra-signer keygen --member {name} --network simnet --out {name}/keys --encrypt-with {name}/password \
                --from-kaspawallet docs/examples/kaspawallet/{name}.json --path m/0/0/1 \
                --password-file docs/examples/kaspawallet/password --first-start $(date -u +%FT%TZ) --output json"
        );
        entries.push(world.shell(&keygen).await.parse().unwrap());
    }
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let owner = |key: &Value| text(&entries.iter().find(|entry| entry["publicKey"] == *key).unwrap()["name"]);
    for signer in &world.fleet.signers {
        let config = signer.change_config(|config| {
            for (member, entry) in config.members.iter_mut().zip(&entries) {
                member.public_key = text(&entry["publicKey"]);
                member.transport_id = text(&entry["transportId"]).parse().unwrap();
            }
            config.script_order = entries[0]["publicKeys"].as_array().unwrap().iter().map(owner).collect();
            config.expected_address = Some(ADDRESS.to_owned());
            config.keys.password_file = Some("password".into());
        });
        world.fleet.group = config.unwrap().group().unwrap();
    }
}
