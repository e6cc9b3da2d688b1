//! Tests a bridge from its origin to the coins, with relays that run by the words of `docs/guides/run-signers-by-hand.md`.

mod liar;
mod origin;
mod proxies;
mod repeated;
mod takeover;
mod undone;
mod warp;

use std::{
    fs, io,
    net::{SocketAddr, TcpListener},
    process::Stdio,
    sync::atomic::Ordering::Relaxed,
};

use igra_config::{DestinationRule, SourceRule};
use igra_devnet::http_client;
use igra_ports::free_port;
use serde_json::{Value, json};
use tokio::process::Child;

use self::origin::{DOMAIN, Origin, RECIPIENT};
use crate::world::{FUNDS, Plan, World, commands};

const GUIDE: &str = include_str!("../../../../docs/guides/run-signers-by-hand.md");
/// The least depth of a relayer with `--allowed-by`. It is beyond the origin's finalized block.
const ALLOWED_DEPTH: u64 = 80;
const DEPTH: u64 = 10;
/// Each message has its own amount, by which its coin is found.
const LEAST: u64 = 1_000_000_000;

struct Relay {
    name: &'static str,
    metrics: SocketAddr,
    process: Child,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes two minutes; cargo xtask test --only companions"]
async fn each_message_that_stays_is_paid_once_and_none_that_was_undone() {
    let (world, mut origin) = start().await;
    let (mut first, second) =
        (Relay::start(&world, &origin, "first", 0, ""), Relay::start(&world, &origin, "second", 0, ""));
    let (shop, mut stay) = (world.recipient().to_owned(), Vec::new());
    let mut send = async |origin: &mut Origin, numbers: std::ops::Range<u64>| {
        for number in numbers {
            origin.exit(&shop, LEAST + number, false).await;
            stay.push(LEAST + number);
        }
    };
    send(&mut origin, 0..30).await;
    origin.exit(&shop, LEAST + 500, true).await;
    let mistyped = origin.exit(&format!("{}x", &shop[..shop.len() - 2]), LEAST + 501, false).await;
    origin.repeat().await;
    send(&mut origin, 30..50).await;
    await_coins(&world, |coins| coins.len() >= 10).await;
    first.process.kill().await.unwrap();

    // The validators sign these, and the second relay has time to deliver them.
    let before = origin.call("evm_snapshot", json!([])).await;
    for number in 0..DEPTH {
        origin.exit(&shop, LEAST + 600 + number, false).await;
    }
    await_coins(&world, |coins| coins.len() >= 50).await;
    origin.call("evm_revert", json!([before])).await;
    fs::remove_dir_all(world.fleet.folder().join("v1")).unwrap();
    send(&mut origin, 50..100).await;
    first = Relay::start(&world, &origin, "first", 0, "");
    origin.mine(DEPTH).await;

    for relay in [&first, &second] {
        let is_left = |all: &serde_json::Map<_, Value>| {
            all.len() == 1 && all.get(&mistyped).is_some_and(|it| it["waits"] == "unpayable")
        };
        let left = relay.await_list(&world, is_left, 100).await;
        assert!(left[&mistyped]["why"].to_string().contains("invalid_recipient"), "{left}");
        relay.await_metric(&world, r#"igra_relay_messages{state="unpayable"} 1"#).await;
    }
    assert_eq!(await_coins(&world, |_| true).await, stay);
    let list = commands(GUIDE, "List the pending messages").replace("relay.json", "first.json");
    let listed = world.shell(&list).await;
    assert!(listed.contains(&format!("{mistyped} cannot be paid")), "{listed}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_relay_finds_logs_that_were_left_out_and_stops_at_a_flag_and_at_a_deep_reorganisation() {
    let (mut world, mut origin) = start().await;
    world.fleet.signers[0].kill().await.unwrap();
    let (relay, shop) = (Relay::start(&world, &origin, "only", 2, ""), world.recipient().to_owned());
    let send = async |origin: &mut Origin, number| {
        let id = origin.exit(&shop, LEAST + number, false).await;
        origin.mine(DEPTH).await;
        id
    };
    let lose = async |origin: &mut Origin, number, logs| {
        origin.provider.loses_logs.store(logs, Relaxed);
        send(origin, number).await;
        let is_lost =
            async || (origin.provider.loses_logs.load(Relaxed) == 0).then_some(()).ok_or_else(String::new);
        world.eventually(is_lost).await;
    };
    lose(&mut origin, 0, 2).await;
    send(&mut origin, 1).await;
    await_coins(&world, |coins| coins.len() == 2).await;
    // No later message shows that the leaf of this one is missing.
    lose(&mut origin, 2, 1).await;
    let is_found = async || {
        origin.mine(1).await;
        (world.coins_of_recipient().await.len() == 3).then_some(()).ok_or_else(String::new)
    };
    world.eventually(is_found).await;

    let flag = world.fleet.folder().join("v3/reorg_flag.json");
    fs::write(&flag, "{}").unwrap();
    relay.await_metric(&world, r#"igra_relay_trouble{kind="flag"} 1"#).await;
    origin.provider.has_no_files.store(true, Relaxed);
    relay.await_metric(&world, r#"igra_relay_trouble{kind="validator"} 1"#).await;
    let before = origin.call("evm_snapshot", json!([])).await;
    send(&mut origin, 3).await;
    relay.await_metric(&world, r#"igra_relay_messages{state="new"} 1"#).await;
    origin.provider.has_no_files.store(false, Relaxed);
    origin.call("evm_revert", json!([before])).await;
    let mistyped = origin.exit(&shop[..shop.len() - 1], LEAST, false).await;
    let payable = send(&mut origin, 4).await;
    relay.await_metric(&world, r#"igra_relay_trouble{kind="reorganisation"} 1"#).await;
    fs::remove_file(flag).unwrap();

    // By the runbook, a new state goes on after a deep reorganisation. The first message is paid, and has no proof now.
    world.shell("rm v1/0_* v2/0_*").await;
    let again =
        Relay::start(&world, &origin, "again", 1, &format!("--dismiss {mistyped} --dismiss {payable}"));
    again.await_list(&world, |messages| messages.is_empty(), 4).await;
    assert_eq!(await_coins(&world, |_| true).await, [0, 1, 2, 4].map(|number| LEAST + number));
    let [log, again] =
        ["only.log", "again.log"].map(|name| fs::read_to_string(world.fleet.folder().join(name)).unwrap());
    assert!(again.contains("reading fewer blocks per call") && again.contains("range too large"), "{again}");
    assert!(again.contains("missing trie node") && !log.contains("cannot verify that the origin"), "{again}");
    assert!(
        log.contains("has left out") && log.contains("deeper than --depth") && !log.contains("secret-key"),
        "{log}"
    );
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_member_that_hangs_gets_no_delivery() {
    let (mut world, mut origin) = start().await;
    world.fleet.signers[0].kill().await.unwrap();
    let address = world.fleet.signers[0].api.url().replace("http://", "");
    // The system takes the connections, and nobody reads them until the end.
    let hanging = TcpListener::bind(address).unwrap();
    origin.exit(world.recipient(), LEAST, false).await;
    origin.mine(DEPTH).await;

    let mut relay = Relay::start(&world, &origin, "only", 0, "");
    await_coins(&world, |coins| coins == [LEAST]).await;
    relay.process.kill().await.unwrap();

    hanging.set_nonblocking(true).unwrap();
    let calls = hanging.incoming().map_while(Result::ok).map(|call| io::read_to_string(call).unwrap());
    let calls = String::from_iter(calls);
    assert!(calls.contains("hyperlane.taken") && !calls.contains("hyperlane.validators"), "{calls}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_first_nonce_that_is_too_high_at_one_member_loses_no_message_while_the_others_are_halted() {
    let (mut world, mut origin) = start().await;
    world.fleet.signers[2].kill().await.unwrap();
    let file = world.fleet.signers[2].config_file.with_file_name("policy.yaml");
    fs::write(&file, fs::read_to_string(&file).unwrap().replace("firstNonce: 0", "firstNonce: 5")).unwrap();
    world.fleet.signers[2].start().unwrap();
    for signer in &world.fleet.signers[..2] {
        signer.command(&["halt", "--reason", "a check"]).await.unwrap();
    }
    origin.exit(world.recipient(), LEAST, false).await;
    origin.mine(DEPTH).await;

    let relay = Relay::start(&world, &origin, "only", 0, "");
    relay.await_log(&world, "nonce_too_low").await;
    relay.await_list(&world, |messages| messages.len() == 1, 0).await;
    for signer in &world.fleet.signers[..2] {
        signer.command(&["halt", "clear", "--reason", "all is well"]).await.unwrap();
    }

    await_coins(&world, |coins| coins == [LEAST]).await;
    world.stop().await;
}

/// A funded group that pays the exits of an origin, on a lane.
async fn start() -> (World, Origin) {
    start_with(Plan::default(), 0).await
}

async fn start_with(plan: Plan, first_nonce: u32) -> (World, Origin) {
    start_in(World::prepare(World::node().await, plan).await, first_nonce).await
}

async fn start_in(mut world: World, first_nonce: u32) -> (World, Origin) {
    let origin = Origin::start(&world).await;
    let Value::Object(addresses) = &origin.addresses else { panic!("{}", origin.addresses) };
    let source = json!({"name": "igra", "hyperlane": {
        "origin": DOMAIN, "sender": addresses["sender"], "treeHook": addresses["hook"], "destination": 7, "recipient": RECIPIENT,
        "firstNonce": first_nonce, "validators": addresses["validators"], "threshold": 2,
        "decoder": "igra-exit", "exit": {"idPrefix": "97b1", "lane": "97b10000", "waitMs": 500},
    }});
    let source: SourceRule = serde_json::from_value(source).unwrap();
    let anyone = DestinationRule { anyone: true, ..DestinationRule::default() };
    world
        .fleet
        .change_policy(|policy| {
            (policy.destinations, policy.sources) = (anyone.clone(), vec![source.clone()])
        })
        .unwrap();
    world.begin(&[FUNDS; 3]).await;
    world.shell("mkdir relay; echo any-token-will-do > relay/api.token").await;
    (world, origin)
}

/// Waits until the amounts of the recipient's coins fit, and returns them in order.
async fn await_coins(world: &World, fit: impl Fn(&[u64]) -> bool) -> Vec<u64> {
    let look = async || {
        let mut coins = Vec::from_iter(world.coins_of_recipient().await.into_iter().map(|(_, sompi)| sompi));
        coins.sort_unstable();
        let logs = || {
            ["first", "second", "only"]
                .map(|name| fs::read_to_string(world.fleet.folder().join(format!("{name}.log"))).ok())
        };
        if fit(&coins) { Ok(coins) } else { Err(format!("{coins:?}\n{:#?}", logs())) }
    };
    world.eventually(look).await
}

impl Relay {
    /// One validator publishes in a folder, one over HTTP, and one on S3.
    fn start(world: &World, origin: &Origin, name: &'static str, first_block: u64, flags: &str) -> Self {
        Self::with_depth(world, origin, name, (first_block, Some(DEPTH)), flags)
    }

    fn with_depth(
        world: &World,
        origin: &Origin,
        name: &'static str,
        (first_block, depth): (u64, Option<u64>),
        flags: &str,
    ) -> Self {
        let (metrics, url) = (free_port().unwrap(), &origin.url);
        let depth = depth.map(|blocks| format!("--depth {blocks}")).unwrap_or_default();
        let words = commands(GUIDE, "Start a relayer").replace(
            "igra relay",
            &format!("exec igra relay --poll 300ms --calls-per-second 50 {depth} {flags}"),
        );
        let each = r#"--url "$ALPHA" --url "$BETA" --url "$GAMMA""#;
        let words = if flags.contains("--url") { words.replace(each, "") } else { words };
        let mut command = world.command(&words.replace("relay.json", &format!("{name}.json")));
        for (variable, address) in [("MAILBOX", "mailbox"), ("TREE_HOOK", "hook"), ("SENDER", "sender")] {
            command.env(variable, origin.addresses[address].as_str().unwrap());
        }
        let allow = format!(
            "depth={ALLOWED_DEPTH} unpaidFrom=2 checkpoints=s3://files/eu-central-1/v3 mailbox={} {}",
            origin.addresses["mailbox"].as_str().unwrap(),
            Vec::from_iter(world.fleet.signers.iter().map(|it| format!("remoteUrls={}", it.api.url())))
                .join(" ")
        );
        command.envs([
            ("NODE_URL", format!("{url}/secret-key")),
            ("FIRST_BLOCK", first_block.to_string()),
            ("VALIDATOR_1", "v1".to_owned()),
            ("VALIDATOR_2", format!("{url}/files/v2")),
            ("VALIDATOR_3", "s3://files/eu-central-1/v3".to_owned()),
            ("AWS_ENDPOINT_URL", url.clone()),
            ("ALPHA", world.fleet.signers[0].api.url()),
            ("BETA", world.fleet.signers[1].api.url()),
            ("GAMMA", world.fleet.signers[2].api.url()),
            ("METRICS", metrics.to_string()),
            ("ALLOW", allow),
        ]);
        let log = fs::File::options()
            .create(true)
            .append(true)
            .open(world.fleet.folder().join(format!("{name}.log")));
        Self { name, metrics, process: command.stdin(Stdio::null()).stderr(log.unwrap()).spawn().unwrap() }
    }

    /// Waits until the recipient has so many coins, and the relay has read all blocks and has messages that fit.
    async fn await_list(
        &self,
        world: &World,
        fit: impl Fn(&serde_json::Map<String, Value>) -> bool,
        coins: usize,
    ) -> Value {
        await_coins(world, |paid| paid.len() >= coins).await;
        self.await_metric(world, "igra_relay_blocks_behind 0").await;
        let look = async || {
            let list: Value = world
                .shell(&format!("igra relay --state {}.json --list --output json", self.name))
                .await
                .parse()
                .unwrap();
            if fit(list["messages"].as_object().unwrap()) {
                Ok(list["messages"].clone())
            } else {
                Err(list.to_string())
            }
        };
        world.eventually(look).await
    }

    async fn await_log(&self, world: &World, words: &str) {
        let look = async || {
            let log = fs::read_to_string(world.fleet.folder().join(format!("{}.log", self.name))).unwrap();
            if log.contains(words) { Ok(()) } else { Err(format!("no {words} in {log}")) }
        };
        world.eventually(look).await;
    }

    async fn await_metric(&self, world: &World, line: &str) {
        let look = async || {
            let answer = http_client().get(format!("http://{}/metrics", self.metrics)).send().await;
            let text = answer.map_err(|error| error.to_string())?.text().await.unwrap();
            if text.contains(line) { Ok(()) } else { Err(format!("no {line} in {text}")) }
        };
        world.eventually(look).await;
    }
}
