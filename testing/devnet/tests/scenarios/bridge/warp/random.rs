//! Sends random transfers through a 3-of-4 group, and judges them by the two chains. `IGRA_SEED` chooses another run.

use std::{collections::BTreeMap, env, sync::atomic::Ordering::Relaxed};

use igra_config::HexBytes;
use igra_devnet::up::fresh_address;
use igra_group::SOMPI_PER_KAS;
use rand::{Rng, SeedableRng, rngs::StdRng};
use serde_json::json;

use super::{DEPTH, MAX_KAS, Origin, Relay, SOMPI, SUPPLY_KAS, TOKEN, key_of, metric, start};
use crate::world::{Plan, World};

const TRANSFERS: usize = 300;
const USERS: usize = 12;
/// The selector of `totalSupply()`.
const TOTAL_SUPPLY: &str = "0x18160ddd";

struct Transfer {
    id: String,
    /// `None` if nobody has the recipient's key.
    address: Option<String>,
    sompi: u64,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes three minutes; cargo xtask test --only companions"]
async fn each_transfer_is_paid_once_or_listed_with_its_reason() {
    let mut rng = StdRng::seed_from_u64(env::var("IGRA_SEED").map_or(1, |seed| seed.parse().unwrap()));
    let (world, mut origin) = start(Plan { size: (3, 4), ..Plan::default() }, (18, 1), 18).await;
    origin.provider.is_minimal.store(true, Relaxed);
    let users = Vec::from_iter((0..USERS).map(|_| fresh_address()));
    let run = |origin: &Origin| Relay::start(&world, origin, "only", 0, &world.urls());
    let (mut relay, mut transfers) = (run(&origin), Vec::new());
    let [killed_at, reverted_at] = [(); 2].map(|()| rng.gen_range(50..TRANSFERS - 50));

    for number in 0..TRANSFERS {
        if number == killed_at {
            relay.await_log(&world, ": paid").await;
            relay.process.kill().await.unwrap();
        } else if number == killed_at + 30 {
            relay = run(&origin);
        }
        if number == reverted_at {
            let before = origin.call("evm_snapshot", json!([])).await;
            for _ in 0..DEPTH {
                send(&mut rng, &world, &mut origin, &users).await;
            }
            origin.call("evm_revert", json!([before])).await;
        }
        transfers.push(send(&mut rng, &world, &mut origin, &users).await);
    }
    origin.mine(DEPTH).await;
    // On a busy machine the backlog outlasts one deadline, so each step has its own.
    let mut behind = None;
    while behind != Some(0) {
        let has_moved = async || {
            let now = metric(&relay, "igra_relay_blocks_behind").await;
            now.filter(|_| now != behind).ok_or_else(String::new)
        };
        behind = Some(world.eventually(has_moved).await);
    }

    let refused = BTreeMap::from_iter(transfers.iter().filter_map(|it| Some((&it.id, (it, it.refusal()?)))));
    let is_final = |listed: &serde_json::Map<_, serde_json::Value>| {
        listed.keys().eq(refused.keys().copied()) && listed.values().all(|it| it["state"] == "refused")
    };
    let listed = relay.await_list(&world, is_final, 0).await;
    for (id, (transfer, code)) in &refused {
        let shown = &listed[id];
        assert!(shown["why"].as_str().unwrap().contains(code), "{code}: {shown}");
        assert_eq!(shown["amountSompi"], transfer.sompi.to_string());
        assert_eq!(shown["recipient"], json!(transfer.address));
    }
    let mut paid = 0;
    for user in &users {
        let is_due =
            |it: &&Transfer| it.address.as_ref() == Some(user) && it.sompi > 0 && it.refusal().is_none();
        let mut due = Vec::from_iter(transfers.iter().filter(is_due).map(|it| it.sompi));
        let mut coins = Vec::from_iter(world.coins_at(user).await.into_iter().map(|(_, sompi)| sompi));
        due.sort_unstable();
        coins.sort_unstable();
        assert_eq!(coins, due);
        paid += coins.iter().sum::<u64>();
    }
    let burned: u64 = transfers.iter().map(|it| it.sompi).sum();
    relay.await_metric(&world, &format!("igra_relay_unpaid_sompi {}\n", burned - paid)).await;
    let supply = origin
        .call("eth_call", json!([{"to": origin.addresses["sender"], "data": TOTAL_SUPPLY}, "latest"]))
        .await;
    let supply = (u128::from_str_radix(&supply.as_str().unwrap()[2..], 16).unwrap() / SOMPI) as u64;
    assert!((SUPPLY_KAS * SOMPI_PER_KAS - burned - supply) <= TRANSFERS as u64);
    relay.await_metric(&world, &format!("igra_relay_supply_sompi {supply}\n")).await;
    let funds: u64 = world.coins_of_group().await.iter().map(|(_, sompi)| sompi).sum();
    assert!(
        SUPPLY_KAS * SOMPI_PER_KAS / 4 * 5 - paid - funds < 100 * SOMPI_PER_KAS / 4,
        "only fees are missing"
    );
    let has_backing = async || {
        let funds = world.coins_of_group().await.iter().map(|(_, sompi)| sompi).sum();
        (metric(&relay, "igra_relay_backing_sompi").await == Some(funds))
            .then_some(())
            .ok_or_else(String::new)
    };
    world.eventually(has_backing).await;
    world.stop().await;
}

impl Transfer {
    /// The code with which the relayer must list it.
    fn refusal(&self) -> Option<&'static str> {
        match self.sompi {
            0 => None,
            _ if self.address.is_none() => Some("invalid_recipient"),
            1..SOMPI_PER_KAS => Some("amount_below_min"),
            sompi => (sompi > MAX_KAS * SOMPI_PER_KAS).then_some("amount_above_max"),
        }
    }
}

async fn send(rng: &mut StdRng, world: &World, origin: &mut Origin, users: &[String]) -> Transfer {
    let max = u128::from(MAX_KAS) * TOKEN;
    let units = match rng.gen_range(0..20) {
        0 => 0,
        1 => rng.gen_range(1..SOMPI),
        2 => rng.gen_range(SOMPI..TOKEN),
        3 => [TOKEN - 1, TOKEN, max, max + SOMPI - 1, max + SOMPI][rng.gen_range(0..5)],
        4 => rng.gen_range(max..2 * max),
        5..10 => rng.gen_range(TOKEN..max) / SOMPI * SOMPI,
        _ => rng.gen_range(TOKEN..max),
    };
    let (evm, user) = (rng.r#gen::<[u8; 20]>(), &users[rng.gen_range(0..users.len())]);
    let padded = |parts: [&[u8]; 2]| HexBytes(parts.concat().try_into().unwrap());
    let (to, address) = match rng.gen_range(0..20) {
        0 => (padded([&[0; 12], &evm]), None),
        1 => (padded([&evm, &[0; 12]]), None),
        2 => (HexBytes(world.fleet.group.wallet().script_hash()), None),
        _ => (key_of(user), Some(user.clone())),
    };
    Transfer { id: origin.transfer(to, units).await, address, sompi: (units / SOMPI) as u64 }
}
