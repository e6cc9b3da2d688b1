//! Tests a relayer whose members are behind one nginx.

use std::{fs, time::UNIX_EPOCH};

use igra_ports::free_port;
use serde_json::json;
use tokio::process::Child;

use super::{DEPTH, LEAST, Relay, await_coins, start_with, takeover};
use crate::{
    proxies::{TEMPORARY_FOLDERS, serve},
    world::{Plan, World},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn after_a_takeover_a_new_relayer_delivers_through_one_load_balancer() {
    let (mut world, mut origin) = start_with(Plan::default(), 0).await;
    takeover::pays_only_confirmed_messages(&mut world, &mut origin).await;
    // An old message needs no confirmation if the group has paid an earlier one.
    origin.call("evm_setTime", json!([UNIX_EPOCH.elapsed().unwrap().as_secs() - 1_800])).await;
    let (url, _nginx) = load_balancer(&world).await;
    origin.exit(world.recipient(), LEAST, false).await;
    origin.mine(DEPTH).await;

    let _relay = Relay::start(&world, &origin, "only", 0, &format!("--url {url}"));

    await_coins(&world, |coins| coins == [LEAST, LEAST + 2, LEAST + 3]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_relayer_needs_a_url_for_each_member_if_one_may_lie() {
    let (world, mut origin) = start_with(Plan { quorum: Some(3), ..Plan::default() }, 0).await;
    let (url, _nginx) = load_balancer(&world).await;
    origin.exit(world.recipient(), LEAST, false).await;
    origin.mine(DEPTH).await;

    let beta = world.fleet.signers[1].api.url();
    for (name, urls) in [
        ("mixed", format!("--url {url} --url {beta}")),
        ("one", format!("--url {url}")),
        ("named", format!("--url alpha={url} --url beta={url} --url gamma={url}")),
        ("repeated", format!("--url {url} --url {url}/")),
    ] {
        let relay = Relay::start(&world, &origin, name, 0, &urls);

        relay.await_log(&world, "each member needs its own --url").await;
        relay.await_list(&world, |messages| messages.len() == 1, 0).await;
    }

    assert!(world.coins_of_recipient().await.is_empty());
    let _relay = Relay::start(&world, &origin, "only", 0, "");
    await_coins(&world, |coins| coins == [LEAST]).await;
    world.stop().await;
}

async fn load_balancer(world: &World) -> (String, Child) {
    let address = free_port().unwrap();
    let servers =
        String::from_iter(world.fleet.signers.iter().map(|it| format!("server {}; ", it.api.api())));
    let settings = format!(
        "daemon off; master_process off; pid nginx.pid; events {{}}
         http {{
           {TEMPORARY_FOLDERS} access_log off;
           upstream all {{ {servers} }}
           server {{ listen {address}; location / {{ proxy_pass http://all; }} }}
         }}"
    );
    fs::write(world.fleet.folder().join("nginx.conf"), settings).unwrap();
    (format!("http://{address}"), serve(world, "nginx -p . -e stderr -c nginx.conf", address).await)
}
