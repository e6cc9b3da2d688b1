//! Runs the owners' commands as their guide shows them. No signer is running.

use std::fs;

use igra_devnet::{Node, Seen};
use igra_group::{Network, SOMPI_PER_KAS, Sompi};
use igra_scripts::reserve::Reserve;
use igra_tx::Script;
use serde_json::{Value, json};

use crate::world::{Plan, World, commands};

const GUIDE: &str = concat!(
    include_str!("../../../../../docs/guides/keep-a-reserve.md"),
    include_str!("../../../../../docs/reference/reserve.md")
);
const NEW: &str = "Create the descriptor";
const LOCK: &str = "Lock the reserve";
const REFILL: &str = "Refill by hand";
const TAKE: &str = "Take the funds";
/// The guide's window and recovery delay are shortened to so many blocks.
const WAIT: u64 = 100;
const RECOVERY: u64 = 200;
const COIN: u64 = 1_000 * SOMPI_PER_KAS;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_rehearsal_needs_every_key_and_leaves_real_funds_at_the_cold_address() {
    let owners = Owners::start().await;
    let (new, rehearsal) = (owners.run(&step(NEW)).await, step("Rehearse"));
    let daily = owners.run(&format!("{} --out daily.json", step(NEW).replace("24h", "1d"))).await;
    let risk = GUIDE.split("```").find_map(|block| block.strip_prefix("text")).unwrap();
    assert!(daily.contains(risk), "{daily}");
    assert_eq!([&new, &daily].map(|it| it.contains("most of this reserve in one day")), [true, false]);
    assert!(["Do NOT fund", "Send 10 KAS", "unaudited"].iter().all(|words| new.contains(words)), "{new}");
    owners.fund(COIN, 1).await;
    let real_funds = owners.json(&step(LOCK)).await["lockedSompi"].take();
    owners.fund(10 * SOMPI_PER_KAS, 1).await;

    let unlocked = without(&rehearsal, " lock ");
    owners.refuses(&unlocked, "must spend a locked UTXO").await;
    let disguised =
        unlocked.replace("take --rehearsal", "take --out all.json").replace("rehearsal.json", "all.json");
    owners.refuses(&without(&disguised, " send "), "a rehearsal spends at most 10 KAS").await;
    owners.refuses(&without(&rehearsal, "cleo.key"), "needs every owner's signature").await;
    let passed = owners.run(&twice(&rehearsal)).await;

    assert_eq!(passed.matches(&format!("and fund {}", owners.address())).count(), 2, "{passed}");
    assert_eq!(owners.world.coins_of_group().await.len(), 1);
    owners.await_status("coldBalanceSompi", real_funds).await;
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn owners_refill_lock_and_take_everything_and_each_step_can_be_repeated() {
    let owners = Owners::start().await;
    owners.fund(COIN, 1).await;
    owners.world.node.mine(WAIT).await.unwrap();

    let refill = owners.json(&step(REFILL)).await;
    owners
        .refuses(&step(REFILL).replace("25", "30"), "lacks 5 KAS, and the next refill is possible in about")
        .await;
    owners.fund(10 * SOMPI_PER_KAS, 40).await;
    let (lock, again) = (owners.json(&step(LOCK)).await, owners.json(&step(LOCK)).await);
    let take = owners.json(step(TAKE).lines().next().unwrap()).await;
    owners.run(&twice(&step(TAKE))).await;

    assert_eq!([&lock["lockedUtxos"], &lock["remainingUtxos"], &again["lockedUtxos"]], [41, 0, 0]);
    assert_eq!(again["address"], owners.address());
    let fees: u64 = [refill, lock, take].iter().map(|it| sompi(&it["feeSompi"])).sum();
    assert_eq!(total(owners.world.coins_of_group().await), 25 * SOMPI_PER_KAS);
    assert_eq!(total(owners.world.coins_of_recipient().await), COIN + 375 * SOMPI_PER_KAS - fees);
    owners.refuses(&format!("{} --output json", step(TAKE).lines().next().unwrap()), r#""file":null"#).await;
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_repeated_refill_never_exceeds_its_target_although_more_utxos_are_old_enough() {
    let (owners, refill) = (Owners::start().await, step(REFILL));
    let node = &owners.world.node;
    owners.fund(100 * SOMPI_PER_KAS, 32).await;
    node.mine(WAIT).await.unwrap();
    node.leave_transactions_out(true);
    owners.refuses(&format!("{refill} --timeout 0s"), "the chain to accept the refill").await;
    owners.refuses(&format!("{refill} --timeout 0s --fee-rate 5000"), "to leave the mempool").await;
    node.leave_transactions_out(false);

    for repeated in [&refill, &refill.replace("refill.key", "anna.key"), &refill.replace("25", "10")] {
        assert!(owners.json(repeated).await["transaction"].is_null());
    }
    assert_eq!(total(owners.world.coins_of_group().await), 25 * SOMPI_PER_KAS);

    // One refill releases at most 40 KAS.
    let higher = refill.replace("25", "90");
    let partial = owners.json(&higher).await;
    owners.run(&twice(&higher)).await;
    assert_eq!(sompi(&partial["missingSompi"]), 25 * SOMPI_PER_KAS + sompi(&partial["feeSompi"]));
    assert_eq!(total(owners.world.coins_of_group().await), 90 * SOMPI_PER_KAS);
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lock_outbids_a_refill_in_the_mempool_or_else_locks_its_remainder() {
    let owners = Owners::start().await;
    let node = &owners.world.node;
    for (fee_rate, stolen) in [(5_000, 0), (1_000_000, 25 * SOMPI_PER_KAS)] {
        owners.fund(COIN, 1).await;
        node.mine(WAIT).await.unwrap();
        node.leave_transactions_out(true);
        owners.refuses(&format!("{} --fee-rate {fee_rate} --timeout 0s", step(REFILL)), "timed out").await;
        owners.refuses(&format!("{} --timeout 0s", step(LOCK)), "NOT completely locked").await;

        let lock = format!("{} 2>lock.log", step(LOCK));
        let (lock, ()) = tokio::join!(owners.json(&lock), async {
            owners.run("until grep -qs locking lock.log; do sleep 0.1; done; rm lock.log").await;
            node.leave_transactions_out(false);
        });

        assert_eq!(lock["remainingUtxos"], 0);
        assert_eq!(total(owners.world.coins_of_group().await), stolen);
    }
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lock_fails_if_its_timeout_ends_before_enough_blocks_have_confirmed_it() {
    let owners = Owners::start().await;
    let (node, lock) = (&owners.world.node, step(LOCK));
    owners.fund(COIN, 1).await;
    node.leave_transactions_out(true);
    owners.refuses(&format!("{lock} --timeout 0s"), "NOT completely locked").await;
    node.leave_transactions_out(false);
    owners.await_status("coldUtxos", json!(1)).await;
    node.mine(10).await.unwrap();
    node.pause_miner(true);

    for flags in ["--timeout 0s", "--timeout 1s", "--timeout 1s --output json"] {
        owners.refuses(&format!("{lock} {flags}"), "NOT confirmed").await;
    }

    node.pause_miner(false);
    assert_eq!(owners.json(&lock).await["remainingUtxos"], 0);
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lock_continues_after_a_restart_of_the_node() {
    let mut owners = Owners::start().await;
    owners.fund(COIN, 3).await;
    owners.world.node.leave_transactions_out(true);
    let lock = owners.script(&format!("exec {} --timeout 1m >lock.log 2>&1", step(LOCK)));
    let mut lock = owners.world.command(&lock).spawn().unwrap();
    owners.run("until grep -qs locking lock.log; do sleep 0.1; done").await;

    let options = owners.world.node.stop().await.unwrap();
    owners.world.node = Node::start(options).await.unwrap();

    assert!(lock.wait().await.unwrap().success(), "{}", owners.run("cat lock.log").await);
    owners.await_status("coldUtxos", json!(3)).await;
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_take_that_a_refill_has_overtaken_fails_and_a_lock_can_be_undone() {
    let owners = Owners::start().await;
    owners.fund(COIN, 1).await;
    owners.world.node.mine(WAIT).await.unwrap();
    assert!(owners.run(&without(&step(TAKE), " send ")).await.contains("Run `igra reserve lock` first"));
    let refill = owners.json(&step(REFILL)).await;
    // The UTXO index is one block ahead of the chain's acceptance data.
    owners.world.node.mine(1).await.unwrap();
    let seen = owners.world.node.transaction(refill["transaction"].as_str().unwrap()).await.unwrap();
    assert!(matches!(seen, Seen::Accepted(_)), "{seen:?}");

    owners.refuses(step(TAKE).lines().last().unwrap(), "still hold 974.99").await;
    owners.refuses(step(TAKE).lines().last().unwrap(), "check that they have arrived").await;
    owners.refuses(&step(TAKE), "never overwritten").await;
    owners.run(&format!("rm take.json; TO={}\n{}\n{}", owners.address(), step(LOCK), step(TAKE))).await;

    let status = owners.json(&step("Check the reserve")).await;
    assert_eq!([&status["utxos"], &status["coldUtxos"]], [1, 0]);
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn owners_take_a_part_once_and_the_rest_stays_as_locked_as_it_was() {
    let (owners, part) = (Owners::start().await, step("Take a part"));
    let lines = Vec::from_iter(part.lines());
    owners.fund(500 * SOMPI_PER_KAS, 3).await;
    owners.refuses(&part.replace("600", "1500"), "or take everything").await;
    let everything = format!("{} --out all.json", lines[0].replace(" --amount 600", ""));
    owners
        .refuses(&format!("{everything}\n{}", lines[1].replace("take.json", "all.json")), "not 600 KAS")
        .await;

    let printed = owners.run(&twice(&part)).await;

    assert!(printed.contains("Returns:      399.9") && !printed.contains("new file"), "{printed}");
    assert_eq!(total(owners.world.coins_of_recipient().await), 600 * SOMPI_PER_KAS);
    owners.refuses(&part, "IN ADDITION").await;

    owners.run(&format!("rm take.json\n{}\n{}", without(&part, " send "), step(LOCK))).await;
    owners.refuses(lines[3], "that 600 KAS have arrived").await;
    owners.run(&format!("rm take.json\n{part}")).await;

    let status = owners.json(&step("Check the reserve")).await;
    assert_eq!([&status["utxos"], &status["coldUtxos"]], [0, 1]);
    assert_eq!(sompi(&status["coldBalanceSompi"]) / SOMPI_PER_KAS, 299);
    assert_eq!(total(owners.world.coins_of_recipient().await), 1_200 * SOMPI_PER_KAS);
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_owner_recovers_only_funds_that_have_been_locked_long_enough() {
    let (owners, recovery) = (Owners::start().await, step("Recover with fewer owners"));
    let node = &owners.world.node;
    owners.fund(COIN, 1).await;
    node.mine(RECOVERY).await.unwrap();
    owners.refuses(&recovery, "a recovery spends only locked UTXOs").await;
    let lock = owners.json(&step(LOCK)).await;
    node.pause_miner(true);
    owners.refuses(&recovery, "A recovery is only possible in about").await;
    owners.refuses(&without(&step(TAKE), "ben.key"), "only 1 of the 2").await;
    node.pause_miner(false);
    node.mine(RECOVERY).await.unwrap();

    let file = owners.json(recovery.lines().next().unwrap()).await;
    owners.run(&twice(&recovery)).await;

    let fees = sompi(&lock["feeSompi"]) + sompi(&file["feeSompi"]);
    assert_eq!(total(owners.world.coins_of_recipient().await), COIN - fees);
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wrong_files_keys_and_networks_are_refused_and_nothing_changes() {
    let (owners, new, lock) = (Owners::start().await, step(NEW), step(LOCK));
    owners.fund(COIN, 1).await;
    let (take, other) = (step(TAKE), new.replace("5%", "6%"));
    let (prepare, sign) = (take.lines().next().unwrap(), take.lines().nth(1).unwrap());
    let files = format!(
        "{prepare}; {prepare} --fee-rate 5000 --out costly.json; {other} --out other.json
        sed 's/^network: simnet/network: devnet/' alpha/config.yaml > devnet.yaml; {} --out devnet.json
        sed 's/: 500,/: 501,/' reserve.json > edited.json; head -c 300 reserve.json > cut.json
        sed s/{COIN}/{}/ take.json > edited-take.json; head -c 300 take.json > cut-take.json",
        new.replace("group.yaml", "devnet.yaml"),
        COIN + 1
    );
    owners.run(&files).await;
    let mainnet = Script::of_wallet(owners.world.fleet.group.wallet()).to_address(Network::Mainnet).unwrap();
    let new_at = |address: &str| new.replace("--config group.yaml", &format!("--group-address {address}"));
    let folder = owners.world.fleet.folder();
    let mut hasty =
        Reserve::parse(&fs::read(folder.join("reserve.json")).unwrap()).unwrap().parameters().clone();
    hasty.network = Network::Mainnet;
    fs::write(folder.join("hasty.json"), Reserve::new(hasty).unwrap().to_json()).unwrap();
    let on_mainnet = format!("{} --out mainnet.json", new_at(&mainnet).replace("180d", "90d"));
    let to_group = format!("{} --out group.json", prepare.replace("$TO", "$GROUP"));
    let wrong_status = format!("{} --descriptor other.json", step("Check the reserve"));
    assert!(owners.run(&to_group).await.contains("destinations.deny"));
    assert!(!owners.run(prepare).await.contains("destinations.deny"));
    let shown = owners.run(&wrong_status).await;
    assert!(shown.contains("holds no funds") && !shown.contains("block rate is unknown"), "{shown}");
    let before = owners.run("cat *.json").await;

    for (command, reason) in [
        (other, "never overwritten"),
        (format!("{new} --out cut.json"), "never overwritten"),
        (new.replace("$BEN", "$ANNA"), "used twice"),
        (new.replace("$BEN", &owners.world.fleet.group.members()[0].key.to_string()), "is a member's key"),
        (new.replace("--threshold 2", "--threshold 4"), "the threshold 4"),
        (new_at(&mainnet).replace("180d", "6m"), "at least 7d"),
        (new_at("$TO"), "a single key"),
        (new.replace("60000", "20000"), "above `target`"),
        (format!("{new} --max-fee 0.001"), "too low for every owner"),
        (format!("{on_mainnet} --max-fee 0.04"), "at least 1 KAS"),
        (format!("{on_mainnet} --max-fee 0.99"), "at least 1 KAS"),
        (format!("{lock} --descriptor other.json"), "holds no funds"),
        (format!("{lock} --descriptor other.json --output json"), "NOTHING was locked"),
        (format!("{prepare} --descriptor other.json"), "holds no funds"),
        (format!("{} --descriptor other.json", prepare.replacen("take", "recover", 1)), "holds no funds"),
        (format!("{lock} --descriptor missing.json"), "igra reserve descriptor"),
        (format!("{lock} --descriptor edited.json"), "changed or damaged"),
        (format!("{lock} --descriptor cut.json"), "not a reserve descriptor"),
        (format!("{lock} --descriptor devnet.json"), "the key in anna.key is for simnet"),
        (format!("{} --descriptor devnet.json", step("Check the reserve")), "is on simnet"),
        (lock.replace("anna.key", "alpha/keys/signing.key"), "neither the refill key nor an owner's key"),
        (lock.replace("lock", "'lock'"), "add --yes"),
        (lock.replace("lock", "run --config group.yaml --url http://127.0.0.1:1"), "could pose as several"),
        (format!("{sign} --descriptor hasty.json --rehearsal"), "1 of its owners could take all funds"),
        (format!("{prepare} --rehearsal"), "Do NOT lock"),
        (sign.replace("sign", "'sign'"), "Recovery:      1 of 3 owners"),
        (format!("{sign} --descriptor other.json"), "not safe to sign"),
        (format!("{sign} --descriptor devnet.json"), "not safe to sign"),
        (sign.replace("take.json", "edited-take.json"), "changed or damaged"),
        (sign.replace("take.json", "cut-take.json"), "not a signing file"),
        (sign.replace("take.json", "costly.json"), "--max-fee-rate"),
        (sign.replace("$TO", "$GROUP"), "the file pays"),
        (sign.replace("anna.key", "refill.key"), "can only refill and lock"),
        (sign.replace("sign", "'sign'"), "Spends:       1000 KAS"),
    ] {
        owners.refuses(&command, reason).await;
    }

    assert_eq!(owners.run("cat *.json").await, before);
    owners.run(&format!("{on_mainnet} --max-fee 1")).await;
    owners.await_status("balanceSompi", json!(COIN.to_string())).await;
    owners.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_descriptor_comes_back_from_a_policy_or_a_backup_and_survives_an_editor() {
    let owners = Owners::start().await;
    let printed = owners.run(&format!("{} 2>/dev/null", step(NEW))).await;
    let block = printed[printed.find("\nreserve:\n").unwrap()..].replace('\n', "\n  ");
    let path = |name: &str| owners.world.fleet.folder().join(name);
    let descriptor = fs::read_to_string(path("reserve.json")).unwrap();
    owners.run("mkdir saved; cp alpha/config.yaml saved/group.yaml").await;
    let resource = "apiVersion: igra.dev/v1alpha1\nkind: GroupPolicy\nmetadata: {name: treasury}\nspec:";
    fs::write(path("saved/policy.yaml"), format!("{resource}{block}")).unwrap();
    fs::write(path("policy.yaml"), format!("restrictions:{block}")).unwrap();

    for command in step("Get the descriptor back").lines() {
        owners.run(&format!("rm reserve.json; BACKUP=saved\n{}", twice(command))).await;

        assert_eq!(fs::read_to_string(path("reserve.json")).unwrap(), descriptor);
    }
    let foreign =
        format!("igra reserve descriptor --policy policy.yaml --group-address {}", owners.address());
    owners.refuses(&foreign, "another group").await;
    let from_notepad = format!("\u{feff}{}", descriptor.replace('\n', "\r\n"));
    fs::write(path("reserve.json"), Vec::from_iter(from_notepad.encode_utf16().flat_map(u16::to_le_bytes)))
        .unwrap();
    owners.await_status("groupAddress", json!(owners.world.fleet.address())).await;
    owners.world.stop().await;
}

/// A shell in which the guide's keys and descriptor exist, and its variables are set.
struct Owners {
    world: World,
    variables: String,
}

impl Owners {
    async fn start() -> Self {
        let world = World::prepare(World::node().await, Plan::default()).await;
        let entries = world
            .shell(&step("Create the keys").replace("mainnet", "simnet --no-passphrase --output json"))
            .await;
        let mut variables = format!("GROUP={} TO={}", world.fleet.address(), world.recipient());
        for entry in entries.lines().map(|line| line.parse::<Value>().unwrap()) {
            variables +=
                &format!(" {}={}", entry["name"].as_str().unwrap().to_uppercase(), entry["publicKey"]);
        }
        let owners = Self { world, variables };
        owners.run(&step(NEW)).await;
        owners
    }

    fn address(&self) -> String {
        let descriptor = fs::read_to_string(self.world.fleet.folder().join("reserve.json")).unwrap();
        descriptor.parse::<Value>().unwrap()["address"].as_str().unwrap().to_owned()
    }

    async fn fund(&self, sompi: u64, utxos: usize) {
        let (node, address) = (&self.world.node, self.address());
        let before = node.utxos(&address).await.unwrap().len();
        node.fund_many(&address, Sompi(sompi), utxos).await.unwrap();
        self.await_status("utxos", json!(before + utxos)).await;
    }

    async fn await_status(&self, field: &str, expected: Value) {
        let has_it = async || {
            let status = self.json(&step("Check the reserve")).await;
            if status[field] == expected { Ok(()) } else { Err(status.to_string()) }
        };
        self.world.eventually(has_it).await;
    }

    /// Returns standard output and standard error together.
    async fn run(&self, commands: &str) -> String {
        self.world.shell(&self.script(&format!("exec 2>&1\n{commands}"))).await
    }

    async fn json(&self, command: &str) -> Value {
        self.world.shell(&self.script(&format!("{command} --output json"))).await.parse().unwrap()
    }

    async fn refuses(&self, commands: &str, reason: &str) {
        let done =
            self.world.command(&self.script(&format!("exec 2>&1\n{commands}"))).output().await.unwrap();
        let printed = String::from_utf8_lossy(&done.stdout);
        assert!(done.status.code() == Some(1) && printed.contains(reason), "{commands}: {printed}");
    }

    /// Adapts the guide's commands to this network, and confirms each subcommand that is not in quotes.
    fn script(&self, commands: &str) -> String {
        let [wait, recovery] = [WAIT, RECOVERY].map(|blocks| format!(" {}s ", blocks / 10));
        let commands = commands
            .replace("--config group.yaml", "--config alpha/config.yaml")
            .replace("grpc://localhost:16110", &self.world.node.rpc_url())
            .replace(" 24h ", &wait)
            .replace(" 180d ", &recovery)
            .replace("reserve lock", "reserve lock --yes")
            .replace("reserve refill", "reserve refill --yes")
            .replace("reserve sign", "reserve sign --yes");
        format!("exec </dev/null; {}\n{commands}", self.variables)
    }
}

/// The commands of a section of the guide, each on one line.
fn step(section: &str) -> String {
    commands(GUIDE, section).trim().replace("\\\n", "")
}

fn twice(commands: &str) -> String {
    Vec::from_iter(commands.lines().flat_map(|line| [line, line])).join("\n")
}

fn without(commands: &str, words: &str) -> String {
    Vec::from_iter(commands.lines().filter(|line| !line.contains(words))).join("\n")
}

fn sompi(amount: &Value) -> u64 {
    amount.as_str().unwrap().parse().unwrap()
}

fn total(utxos: Vec<(String, u64)>) -> u64 {
    utxos.iter().map(|(_, sompi)| sompi).sum()
}
