//! `igra-devnet bench` measures how long a group on this machine takes from an event to its submitted
//! transaction. It compares that with the floor: the time that one check, one synced write, one signature, one hop and
//! one submission take by themselves.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    future::Future,
    io::Write,
    net::{Ipv4Addr, TcpListener, TcpStream},
    path::PathBuf,
    pin::pin,
    time::{Duration, Instant},
};

use anyhow::{Context, bail};
use igra_config::{BatchRule, LogConfig, PolicyFile, TimingConfig};
use igra_group::{
    Digest, Group, Member, MemberIndex, MemberKey, Network, SignatureScheme, Sompi, TransportId,
};
use igra_tx::{
    ChainView, Coin, Draft, EventKey, FeeLimits, FeeRate, Outpoint, PayloadHash, Payment, Proposal, Purpose,
    Script, SigHash, Signature, Terms, TransactionId,
};
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::{RpcTransaction, api::rpc::RpcApi};
use secp256k1::{Keypair, Message, SECP256K1, rand::thread_rng};
use serde_json::json;
use tokio::time::sleep;

pub use crate::percentiles::Percentiles;
use crate::{
    Fleet, FleetOptions, Node, NodeOptions, Seen,
    load::{self, LoadReport},
    percentiles::percentiles,
    phases::Phases,
    progress::Progress,
    signer_binary,
    up::fresh_address,
};

const READY_WITHIN: Duration = Duration::from_secs(60);
const SUBMITTED_WITHIN: Duration = Duration::from_secs(30);

/// Each event has its own coin, so that none waits for change.
const COIN: Sompi = Sompi(50 * igra_group::SOMPI_PER_KAS);
const AMOUNT: Sompi = Sompi(10 * igra_group::SOMPI_PER_KAS);

/// How often each part of the floor is measured.
const FLOOR_RUNS: usize = 40;

/// The number of coins that the group gets for the runs under load, and the least that each is worth. Change is too
/// young to be spent at once, and no payment should wait for it.
const LOAD_COINS: usize = 600;
const LOAD_COIN: Sompi = Sompi(1_000 * igra_group::SOMPI_PER_KAS);

/// The block interval of the real networks, so that the chain can take all payments under load.
pub(crate) const BLOCK_INTERVAL: Duration = Duration::from_millis(100);

/// If the client's delay has a higher p95 than this, the client does not keep up with its own rate.
const CLIENT_KEEPS_UP_MS: f64 = 100.0;

/// About the size of an approval with its partial on disk.
const WRITE_BYTES: usize = 4096;

/// The options of the command line.
#[derive(Clone, Debug)]
pub struct BenchOptions {
    pub events: usize,
    /// Rates in events a second. Each has its own run.
    pub load: Vec<u32>,
    /// How long each of those runs lasts.
    pub load_seconds: u32,
    /// How long an event waits for company, in milliseconds.
    pub batch_wait: u64,
    /// Coins that the group has besides those that it needs.
    pub coins: usize,
    pub signer_bin: Option<PathBuf>,
}

/// The results of the events that came one after another.
struct Measured {
    whole: Percentiles,
    /// The mean time from an event being taken to each phase, in milliseconds, as measured by the signer that took it.
    phases: Vec<(String, f64)>,
}

/// The same as [`run_group`] for a 2-of-3 group.
pub async fn run(options: BenchOptions, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    run_group((2, 3), options, stop).await
}

/// Measures an m-of-n group, prints a table to standard error and JSON to standard output, and stops the programs that
/// it started.
pub async fn run_group(
    size: (u8, u8),
    options: BenchOptions,
    stop: impl Future<Output = ()>,
) -> anyhow::Result<()> {
    let mut stop = pin!(stop);
    let signer_bin = signer_binary(options.signer_bin.clone())?;
    let node =
        Node::start(NodeOptions { block_interval: Some(BLOCK_INTERVAL), ..NodeOptions::default() }).await?;
    let mut fleet = None;
    let measured = tokio::select! {
        measured = measure(size, &options, signer_bin, &node, &mut fleet) => measured,
        () = &mut stop => Ok(()),
    };
    if let Some(fleet) = fleet {
        fleet.stop().await?;
    }
    node.stop().await?;
    measured
}

async fn measure(
    (threshold, members): (u8, u8),
    options: &BenchOptions,
    signer_bin: PathBuf,
    node: &Node,
    started: &mut Option<Fleet>,
) -> anyhow::Result<()> {
    let events = options.events;
    if events == 0 {
        bail!("no events, nothing to measure");
    }
    if options.load.contains(&0) {
        bail!("a load of 0 events a second measures nothing");
    }
    let progress = Progress::start();
    let recipient = fresh_address();
    // Each rate has its own recipient, so that late payments of one rate do not count for the next one.
    let loads: Vec<(u32, String)> = options.load.iter().map(|rate| (*rate, fresh_address())).collect();
    let allow = std::iter::once(&recipient).chain(loads.iter().map(|(_, to)| to)).cloned().collect();
    let fleet = started
        .insert(Fleet::prepare(fleet_options((threshold, members), options, signer_bin, node, allow)).await?);
    fleet.require_approval()?;
    fleet.start_signers()?;
    fleet.await_ready(READY_WITHIN).await?;
    let coins = events + options.coins;
    node.fund_many(&fleet.address(), COIN, coins).await?;
    fleet.await_coins(coins, coins_seen_within(coins)).await?;
    let memory = fleet.signers.iter().filter_map(|signer| signer.memory_kib()).max();
    progress.say(format!("a {threshold}-of-{members} group is ready, with {coins} coins"));
    let floor = floor(fleet, node).await?;
    progress.say("the floor is measured");
    let (mut times, signer) = (Vec::new(), &fleet.signers[0].api);
    let before = Phases::read(&signer.metrics().await?);
    for at in 0..events {
        times.push(one(fleet, node, &recipient, at).await?);
    }
    let phases = Phases::read(&signer.metrics().await?).since(&before);
    if !loads.is_empty() {
        fund_load(options, fleet, node).await?;
    }
    let mut load = Vec::new();
    for (rate, recipient) in &loads {
        load.push(load::run(fleet, node, recipient, *rate, options.load_seconds, &progress).await?);
    }
    let measured = Measured { whole: percentiles(times), phases };
    report(events, &measured, &floor, memory, &load);
    Ok(())
}

/// Gives the group twice what all runs under load pay, so that fees are covered too.
pub(crate) async fn fund_load(options: &BenchOptions, fleet: &Fleet, node: &Node) -> anyhow::Result<()> {
    let events: u64 =
        options.load.iter().map(|rate| u64::from(*rate) * u64::from(options.load_seconds)).sum();
    let coin = Sompi(2 * events * load::AMOUNT.0 / LOAD_COINS as u64).max(LOAD_COIN);
    node.fund_many(&fleet.address(), coin, LOAD_COINS).await?;
    let coins = LOAD_COINS + options.coins;
    fleet.await_coins(coins, coins_seen_within(coins)).await
}

/// Members seldom read a wallet with many coins, since that takes long.
fn coins_seen_within(coins: usize) -> Duration {
    READY_WITHIN + Duration::from_millis(5) * coins as u32
}

pub(crate) fn fleet_options(
    (threshold, members): (u8, u8),
    options: &BenchOptions,
    signer_bin: PathBuf,
    node: &Node,
    allow: Vec<String>,
) -> FleetOptions {
    let batch = BatchRule { wait_ms: Some(options.batch_wait), ..BatchRule::default() };
    FleetOptions {
        threshold,
        members,
        quorum: None,
        kaspa_node: node.rpc_url(),
        own_nodes: BTreeMap::new(),
        allow,
        policy: PolicyFile { batch, ..PolicyFile::default() },
        folder: None,
        signer_bin,
        environment: vec![],
        timing: TimingConfig::default(),
        usual_limits: false,
        log_level: LogConfig::default().level,
        predecessor: None,
    }
}

/// The time from the request until the node has the transaction, whichever signer submitted it.
async fn one(fleet: &Fleet, node: &Node, recipient: &str, at: usize) -> anyhow::Result<Duration> {
    let (signer, body) = (&fleet.signers[0].api, fleet.request(&format!("bench-{at}"), recipient, AMOUNT));
    let start = Instant::now();
    let receipt = signer.post_event(&body).await?;
    if !receipt.status.is_success() {
        bail!("the event was not taken: {} {}", receipt.status, receipt.body);
    }
    let event = receipt.body["event"].as_str().context("the receipt names no event")?.to_owned();
    loop {
        let view = signer.event(&event).await?.body;
        if let Some(transaction) = view["transaction"].as_str()
            && node.transaction(transaction).await? != Seen::Unknown
        {
            return Ok(start.elapsed());
        }
        if start.elapsed() > SUBMITTED_WITHIN {
            bail!("event {at} was not submitted in time: {view}");
        }
        sleep(Duration::from_millis(1)).await;
    }
}

/// Measures the parts of the floor, by name.
async fn floor(fleet: &Fleet, node: &Node) -> anyhow::Result<Vec<(&'static str, Percentiles)>> {
    let (group, key, member) = sample_group()?;
    let (proposal, view, payment) = sample(&group)?;
    let limits = FeeLimits { max_sompi_per_gram: u64::MAX, max: Sompi(u64::MAX) };
    let payments = [payment];
    let terms = Terms { payments: &payments, exit: None, successor: None, limits: &limits };
    let check = repeat(|| Ok(igra_tx::check(&group, &view, &proposal, &terms)?))?;
    let sign = repeat(|| {
        let signature = |hash: &SigHash| Signature(*key.sign_schnorr(Message::from_digest(hash.0)).as_ref());
        igra_tx::sign(&group, &proposal, member, signature)?;
        Ok(())
    })?;
    let mut file = File::create(fleet.folder().join("floor"))?;
    let write = repeat(|| {
        file.write_all(&[0x1d; WRITE_BYTES])?;
        Ok(file.sync_data()?)
    })?;
    Ok(vec![
        ("check", check),
        ("synced write", write),
        ("sign", sign),
        ("hop", hop()?),
        ("submit", submit(node).await?),
    ])
}

/// A 2-of-3 group, with the key of one of its members.
fn sample_group() -> anyhow::Result<(Group, Keypair, MemberIndex)> {
    let keys: Vec<Keypair> = (0..3).map(|_| Keypair::new(SECP256K1, &mut thread_rng())).collect();
    let member = |(at, key): (usize, &Keypair)| {
        let public = key.x_only_public_key().0.serialize().to_vec();
        let transport = TransportId(Digest([at as u8; 32]));
        let key = MemberKey::from_bytes(SignatureScheme::Schnorr, public)?;
        anyhow::Ok(Member { name: at.to_string(), key, transport })
    };
    let members = keys.iter().enumerate().map(member).collect::<anyhow::Result<_>>()?;
    let group = Group::schnorr(Network::Simnet, 2, members)?;
    let index = group.index_by_name("0").context("the group was made with a member of this name")?;
    Ok((group, keys[0], index))
}

/// A proposal as the group would make it, and the values that its check needs.
fn sample(group: &Group) -> anyhow::Result<(Proposal, ChainView, Payment)> {
    let script = Script::of_wallet(group.wallet());
    let outpoint = Outpoint { transaction: TransactionId::from_bytes([7; 32]), index: 0 };
    let coin = Coin { outpoint, amount: COIN, script, daa_score: 0, coinbase: false };
    let coins = BTreeMap::from([(outpoint, coin)]);
    let view = ChainView { virtual_daa: 1_000_000, coins, own: BTreeSet::new(), fee_rate: FeeRate::new(100) };
    let recipient = Script::of_address(Network::Simnet, &fresh_address())?;
    let event = EventKey::derive(Network::Simnet, "request", Fleet::SOURCE, b"floor");
    let payload = PayloadHash::derive(&recipient, AMOUNT, b"");
    let payment = Payment { event, payload, recipient, amount: AMOUNT };
    let limits = FeeLimits { max_sompi_per_gram: u64::MAX, max: Sompi(u64::MAX) };
    let draft = Draft::new(Purpose::Pay(std::slice::from_ref(&payment)), &limits);
    let proposal = igra_tx::draft(group, &view, &draft)?;
    Ok((proposal, view, payment))
}

/// Measures one way over loopback, as half of the round trip of a small message.
fn hop() -> anyhow::Result<Percentiles> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let mut here = TcpStream::connect(listener.local_addr()?)?;
    let (mut there, _) = listener.accept()?;
    here.set_nodelay(true)?;
    there.set_nodelay(true)?;
    let echo = std::thread::spawn(move || {
        let mut reader = there.try_clone()?;
        std::io::copy(&mut reader, &mut there)
    });
    let mut message = [0x1d; 512];
    let both_ways = repeat(|| {
        here.write_all(&message)?;
        Ok(std::io::Read::read_exact(&mut here, &mut message)?)
    })?;
    drop(here);
    echo.join().map_err(|_| anyhow::anyhow!("the echo broke down"))??;
    Ok(Percentiles { p50: both_ways.p50 / 2.0, p95: both_ways.p95 / 2.0 })
}

/// Measures the submission of one transaction to the node over gRPC.
async fn submit(node: &Node) -> anyhow::Result<Percentiles> {
    let client = GrpcClient::connect(node.rpc_url()).await?;
    let to = fresh_address();
    let mut times = Vec::new();
    for _ in 0..FLOOR_RUNS {
        let payment = node.unsent_payment(&to, AMOUNT).await?;
        let transaction = RpcTransaction::from(&payment);
        let start = Instant::now();
        client.submit_transaction(transaction, false).await?;
        times.push(start.elapsed());
        node.handed_over(&payment);
        node.mine(1).await?;
    }
    client.disconnect().await?;
    Ok(percentiles(times))
}

fn repeat(mut work: impl FnMut() -> anyhow::Result<()>) -> anyhow::Result<Percentiles> {
    let mut times = Vec::new();
    for _ in 0..FLOOR_RUNS {
        let start = Instant::now();
        work()?;
        times.push(start.elapsed());
    }
    Ok(percentiles(times))
}

fn report(
    events: usize,
    measured: &Measured,
    floor: &[(&'static str, Percentiles)],
    memory_kib: Option<u64>,
    load: &[LoadReport],
) {
    let sum = |of: fn(&Percentiles) -> f64| floor.iter().map(|(_, part)| of(part)).sum::<f64>();
    let whole = Percentiles { p50: sum(|part| part.p50), p95: sum(|part| part.p95) };
    eprintln!("\n{:<28}{:>10}{:>10}", "ms", "p50", "p95");
    for (name, part) in floor {
        eprintln!("  {name:<26}{:>10.2}{:>10.2}", part.p50, part.p95);
    }
    eprintln!("{:<28}{:>10.2}{:>10.2}", "floor", whole.p50, whole.p95);
    for (phase, mean) in &measured.phases {
        eprintln!("  {:<26}{mean:>10.2}", format!("taken → {phase}, mean"));
    }
    eprintln!("{:<28}{:>10.2}{:>10.2}", "event in → submitted", measured.whole.p50, measured.whole.p95);
    eprintln!("{:<28}{:>10.2}", "times the floor", measured.whole.p50 / whole.p50);
    if !load.is_empty() {
        let [rate, p50, p95, paid, signers, bench] =
            ["events a second", "p50", "p95", "paid a second", "signers' cores", "bench's cores"];
        eprintln!("\n{rate:<28}{p50:>10}{p95:>10}{paid:>16}{signers:>16}{bench:>16}");
    }
    for run in load {
        let Percentiles { p50, p95 } = run.event_to_submitted_ms;
        let (rate, paid) = (run.events_per_second, run.paid_per_second);
        let (signers, bench) = (run.signers_cores, run.bench_cores);
        eprintln!("{rate:<28}{p50:>10.2}{p95:>10.2}{paid:>16.1}{signers:>16.2}{bench:>16.2}");
        for (number, what) in [(run.refused, "refused"), (run.not_submitted, "followed and not submitted")] {
            if number > 0 {
                eprintln!("  {number} {what}");
            }
        }
        if run.client_late_ms.p95 > CLIENT_KEEPS_UP_MS {
            eprintln!(
                "  the client itself was {:.0} ms late: too slow for this rate",
                run.client_late_ms.p95
            );
        }
    }
    let parts: BTreeMap<_, _> = floor.iter().copied().collect();
    let profile = if cfg!(debug_assertions) { "debug" } else { "release" };
    let result = json!({
        "events": events,
        "eventToSubmittedMs": measured.whole,
        "phasesMeanMs": measured.phases.iter().cloned().collect::<BTreeMap<_, _>>(),
        "floorMs": whole,
        "floorPartsMs": parts,
        "signerMemoryKib": memory_kib,
        "load": load,
        "profile": profile,
    });
    println!("{result}");
}
