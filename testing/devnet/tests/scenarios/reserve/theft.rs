//! The test holds every member's key and the refill key, and takes what it can while an owner locks the reserve. No signer
//! runs, because whoever has the keys needs none.

use std::{collections::BTreeMap, fs, slice, time::Duration};

use igra_devnet::{
    Node, NodeOptions,
    p2sh::{self, public_key},
    reserve::{DESCRIPTOR, ReserveOptions, TestReserve, submit_unchecked_refill},
    up::fresh_address,
};
use igra_group::{Network, SOMPI_PER_KAS, Sompi};
use igra_tx::{Coin, FeeRate, MINIMUM_SOMPI_PER_GRAM, Output, Script};
use kaspa_txscript::opcodes::codes::{OpFalse, OpTrue};
use secp256k1::{Keypair, SECP256K1};
use serde_json::Value;
use tokio::time::sleep;

use crate::world::{PATIENCE, Plan, World};

const FUNDS: Sompi = Sompi(120_000 * SOMPI_PER_KAS);
/// The group holds this much, which is the most that the refill job leaves there.
const HIGH: Sompi = Sompi(600 * SOMPI_PER_KAS);
const UTXOS: usize = 12;
const FEE: u64 = SOMPI_PER_KAS / 10;
const WINDOW_SECONDS: u32 = 20;
/// With such slow blocks, a window ends only when the test mines it.
const BLOCK_INTERVAL: Duration = Duration::from_millis(500);

/// Amounts in sompi.
#[derive(Debug)]
struct Outcome {
    stated_at_once: u64,
    stated_per_day: u64,
    /// What the thief has received, and what its transactions have paid in fees.
    lost: u64,
    recovered: u64,
    owners_fees: u64,
}

struct Thief<'a> {
    world: &'a World,
    reserve: &'a TestReserve,
    /// In script order.
    members: Vec<Keypair>,
    address: String,
    /// The fee of each refill that it has submitted.
    fees: BTreeMap<String, u64>,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only companions"]
async fn a_thief_who_races_the_lock_gets_at_most_the_stated_bound_and_the_owners_get_the_rest() {
    let outcome = theft(0).await;

    assert!(
        HIGH.0 + FUNDS.0 / 20 / 3 < outcome.lost && outcome.lost <= outcome.stated_at_once,
        "{outcome:?}"
    );
    assert_eq!(outcome.stated_at_once, HIGH.0 + FUNDS.0 / 20);
    assert_eq!(outcome.recovered + outcome.owners_fees, FUNDS.0 + HIGH.0 - outcome.lost);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes up to a minute; cargo xtask test --only companions"]
async fn a_thief_whom_nobody_notices_for_two_windows_gets_one_share_in_each() {
    let outcome = theft(2).await;

    let after = |shares: u32| HIGH.0 + FUNDS.0 - FUNDS.0 / 20_u64.pow(shares) * 19_u64.pow(shares);
    assert!(
        after(2) < outcome.lost && outcome.lost <= after(3).min(HIGH.0 + outcome.stated_per_day),
        "{outcome:?}"
    );
    assert_eq!(outcome.recovered + outcome.owners_fees, FUNDS.0 + HIGH.0 - outcome.lost);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lock_that_a_late_block_undoes_is_sent_again() {
    let world = World::prepare(World::node().await, Plan::default()).await;
    let (node, (reserve, _)) = (&world.node, create_reserve(&world).await);
    let TestReserve { descriptor, refill_key: key, .. } = &reserve;
    node.pause_miner(true);
    node.mine(descriptor.parameters().window_daa + 10).await.unwrap();
    let (utxos, fork) =
        (node.coins(&reserve.address()).await.unwrap(), node.state().await.unwrap().virtual_daa_score);
    let refill = descriptor.refill(&utxos, fork, HIGH, FeeRate::default(), &public_key(key)).unwrap();
    let undo = async {
        while node.rpc().await.unwrap().get_mempool_entries(false, false).await.unwrap().len() < UTXOS {
            sleep(Duration::from_millis(20)).await;
        }
        node.mine(20).await.unwrap();
        // The command sees an empty reserve in several rounds.
        sleep(Duration::from_secs(3)).await;
        node.reorg(22, &[refill.sign(|hash| p2sh::sign(key, hash))]).await.unwrap();
        node.pause_miner(false);
    };

    let lock = format!("lock --key owner-3.key --yes --node {}", node.rpc_url());
    tokio::join!(igra_reserve(&world, &lock), undo);

    assert_eq!(node.balance(&reserve.address()).await.unwrap(), Sompi::ZERO);
    assert_eq!(node.balance(&world.fleet.address()).await.unwrap(), HIGH.saturating_add(refill.amount));
    world.stop().await;
}

async fn theft(unnoticed_windows: u32) -> Outcome {
    let node = Node::start(NodeOptions { block_interval: Some(BLOCK_INTERVAL), ..NodeOptions::default() });
    let world = World::prepare(node.await.unwrap(), Plan::default()).await;
    let (reserve, stated) = create_reserve(&world).await;
    let (mut thief, window) = (Thief::new(&world, &reserve), reserve.descriptor.parameters().window_daa);
    world.node.mine(window).await.unwrap();

    thief.fail_to_exceed_the_share().await;
    for _ in 0..unnoticed_windows {
        thief.refill(&thief.utxos().await, MINIMUM_SOMPI_PER_GRAM).await;
        world.node.mine(window + 3).await.unwrap();
    }
    let locked = race(&world, &mut thief).await;
    world.node.mine(window).await.unwrap();
    thief.fail_to_spend(&reserve.cold_address(), reserve.descriptor.cold_redeem_script()).await;
    let lost = thief.empty_the_group().await;
    let taken = take(&world).await;

    for address in [reserve.address(), reserve.cold_address(), world.fleet.address()] {
        assert_eq!(world.node.balance(&address).await.unwrap(), Sompi::ZERO);
    }
    let outcome = Outcome {
        stated_at_once: sompi(&stated["atOnceSompi"]),
        stated_per_day: sompi(&stated["perDaySompi"]),
        lost,
        recovered: world.node.balance(world.recipient()).await.unwrap().0,
        owners_fees: sompi(&locked["feeSompi"]) + sompi(&taken["feeSompi"]),
    };
    println!("{outcome:?}");
    world.stop().await;
    outcome
}

/// Funds the group and the reserve. Also returns what `igra reserve new` says about a theft.
async fn create_reserve(world: &World) -> (TestReserve, Value) {
    let mut options = ReserveOptions::default();
    (options.funds, options.utxos, options.window_seconds) = (FUNDS, UTXOS, WINDOW_SECONDS);
    let reserve = TestReserve::create(&world.fleet, &options).unwrap();
    fs::remove_file(world.fleet.folder().join(DESCRIPTOR)).unwrap();
    let owners = reserve.owners.map(|key| format!("--owner {}", public_key(&key))).join(" ");
    let (key, balance, high) = (public_key(&reserve.refill_key), FUNDS.to_kas(), HIGH.to_kas());
    let new = format!(
        "new --config alpha/config.yaml {owners} --threshold 2 --refill-key {key} --share 5% \
         --window {WINDOW_SECONDS}s --balance {balance} --low 100 --target 300 --high {high}"
    );
    let created = igra_reserve(world, &new).await;
    assert_eq!(created["address"], reserve.address());
    reserve.fund(&world.node).await.unwrap();
    world.fund(&[HIGH]).await;
    (reserve, created["theft"].clone())
}

/// When the owner begins, the chain has accepted refills from a third of the UTXOs, and those from another third wait
/// with the highest fee. The thief then tries to replace every lock. Returns the output of the lock.
async fn race(world: &World, thief: &mut Thief<'_>) -> Value {
    let (node, utxos) = (&world.node, thief.utxos().await);
    thief.refill(&utxos[..UTXOS / 3], MINIMUM_SOMPI_PER_GRAM).await;
    node.mine(3).await.unwrap();
    node.leave_transactions_out(true);
    thief.refill(&utxos[UTXOS / 3..UTXOS / 3 * 2], u64::MAX).await;
    let outbid = async {
        while node.rpc().await.unwrap().get_mempool_entries(false, false).await.unwrap().len() < UTXOS {
            sleep(Duration::from_millis(20)).await;
        }
        loop {
            thief.refill(&thief.utxos().await, u64::MAX).await;
            node.leave_transactions_out(false);
            sleep(Duration::from_millis(50)).await;
        }
    };
    let lock = format!("lock --key owner-3.key --yes --node {}", node.rpc_url());
    tokio::select! {
        locked = igra_reserve(world, &lock) => locked,
        never = outbid => never,
    }
}

/// Two owners take everything. Returns the description of their signing file.
async fn take(world: &World) -> Value {
    let (to, url) = (world.recipient(), world.node.rpc_url());
    let taken = igra_reserve(world, &format!("take --to {to} --node {url}")).await;
    for key in ["owner-1.key", "owner-3.key"] {
        igra_reserve(world, &format!("sign take.json --key {key} --to {to} --yes")).await;
    }
    igra_reserve(world, &format!("send take.json --node {url}")).await;
    world.node.await_balance(to, Sompi(sompi(&taken["amountSompi"])), PATIENCE).await.unwrap();
    taken
}

impl<'a> Thief<'a> {
    fn new(world: &'a World, reserve: &'a TestReserve) -> Self {
        let mut members = Vec::from_iter(world.fleet.signers.iter().map(|signer| {
            let file = fs::read_to_string(signer.config_file.with_file_name("keys/signing.key")).unwrap();
            Keypair::from_seckey_str(SECP256K1, file.lines().next().unwrap()).unwrap()
        }));
        members.sort_by_key(public_key);
        Self { world, reserve, members, address: fresh_address(), fees: BTreeMap::new() }
    }

    async fn utxos(&self) -> Vec<Coin> {
        self.world.node.coins(&self.reserve.address()).await.unwrap()
    }

    async fn fail_to_exceed_the_share(&self) {
        let TestReserve { descriptor, refill_key, .. } = self.reserve;
        let too_much = Sompi(descriptor.parameters().share.of(self.utxos().await[0].amount).0 + 1);
        assert_script_failed(
            submit_unchecked_refill(&self.world.node, descriptor, refill_key, too_much).await.unwrap_err(),
        );
        self.fail_to_spend(&descriptor.address(), descriptor.redeem_script()).await;
    }

    /// Tries both branches of a script.
    async fn fail_to_spend(&self, address: &str, script: &[u8]) {
        let utxo = self.world.node.coins(address).await.unwrap().remove(0);
        for (keys, branch) in
            [(&self.members[..2], OpTrue), (slice::from_ref(&self.reserve.refill_key), OpFalse)]
        {
            let spend = p2sh::spend(&utxo, 0, &[self.all_of(&utxo)], keys, &[branch], script).unwrap();
            assert_script_failed(self.world.node.submit(&spend).await.unwrap_err());
        }
    }

    /// Submits a refill of the whole share from each UTXO, however young, and replaces its rival if the node allows that.
    async fn refill(&mut self, utxos: &[Coin], rate: u64) {
        let TestReserve { descriptor, refill_key: key, .. } = self.reserve;
        let rpc = self.world.node.rpc().await.unwrap();
        for utxo in utxos {
            let ripe_at = utxo.daa_score + descriptor.parameters().window_daa;
            let refill = descriptor
                .refill(slice::from_ref(utxo), ripe_at, FUNDS, FeeRate::new(rate), &public_key(key))
                .unwrap();
            let signed = refill.sign(|hash| p2sh::sign(key, hash));
            self.fees.insert(signed.id().to_string(), refill.fee.0);
            if self.world.node.submit(&signed).await.is_err() {
                let _ = rpc.submit_transaction_replacement((&signed).into()).await;
            }
        }
    }

    /// Returns [`Outcome::lost`].
    async fn empty_the_group(self) -> u64 {
        let (World { node, fleet, .. }, mut loot, mut fees) = (self.world, 0, 0);
        let script = fleet.group.wallet().redeem_script();
        for utxo in node.coins(&fleet.address()).await.unwrap() {
            let spend =
                p2sh::spend(&utxo, 0, &[self.all_of(&utxo)], &self.members[..2], &[], &script).unwrap();
            node.submit(&spend).await.unwrap();
            // Each accepted refill has left one UTXO here.
            fees += FEE + self.fees.get(&utxo.outpoint.transaction.to_string()).unwrap_or(&0);
            loot += spend.outputs[0].value;
        }
        node.await_balance(&self.address, Sompi(loot), PATIENCE).await.unwrap();
        node.balance(&self.address).await.unwrap().0 + fees
    }

    fn all_of(&self, utxo: &Coin) -> Output {
        Output {
            script: Script::of_address(Network::Simnet, &self.address).unwrap(),
            amount: Sompi(utxo.amount.0 - FEE),
        }
    }
}

async fn igra_reserve(world: &World, arguments: &str) -> Value {
    world.shell(&format!("igra reserve {arguments} --output json")).await.parse().unwrap()
}

fn sompi(amount: &Value) -> u64 {
    amount.as_str().unwrap().parse().unwrap()
}

fn assert_script_failed(refusal: anyhow::Error) {
    assert!(refusal.to_string().contains("failed to verify the signature script"), "{refusal}");
}
