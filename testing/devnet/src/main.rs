//! The program `igra-devnet`. See `igra-devnet --help`.

use std::{io::IsTerminal, net::SocketAddr, path::PathBuf, process::ExitCode, sync::Arc, time::Duration};

use anyhow::Context;
use clap::{Args, Parser, Subcommand};
use igra_devnet::{
    Node, NodeOptions, Profile, SHORTEST_MEMORY, Testbed, TestbedOptions,
    attack::{self, Attack, AttackOptions},
    bench::{
        self, BenchOptions, Plan, deposits::DepositsPlan, disk::DiskPlan, features::FeaturesPlan,
        history::HistoryPlan, pool::PoolPlan, reserve::ReservePlan,
    },
    books,
    client::{self, ClientOptions},
    control::Control,
    faults::{self, FaultsPlan},
    prepare::{self, PrepareOptions},
    reserve::{self, DESCRIPTOR, OWNER_KEYS, ReserveOptions},
    up::{self, UpOptions},
};
use igra_group::{Depths, SOMPI_PER_KAS, Sompi};
use serde_json::json;
use tokio::{
    signal::unix::{SignalKind, signal},
    time::sleep,
};

/// A Kaspa network for development on one machine: simnet, test funds, no cluster.
#[derive(Parser)]
#[command(version)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Runs only a Kaspa node on simnet, with a miner, a faucet and reorganisations on request.
    Node(NodeCommand),
    /// Starts three signers and a Kaspa node, pays one request and shows each step.
    Up(UpCommand),
    /// Runs a node and a funded group with the production profile, and prints how to pay.
    Production {
        /// How many members must sign a payment.
        #[arg(long, default_value_t = 3)]
        threshold: u8,
        /// How many members the group has.
        #[arg(long, default_value_t = 4)]
        members: u8,
        /// The depth `final`, at ten blocks a second [default: mainnet's, which takes an hour]
        #[arg(long, value_name = "BLOCKS", value_parser = clap::value_parser!(u64).range(Depths::default().settled..))]
        final_depth: Option<u64>,
        /// Keeps the funds in a reserve (optional, unaudited) with a window of a minute, and runs its refill job.
        #[arg(long)]
        reserve: bool,
    },
    /// Measures the time from an event to its submitted transaction.
    Bench(BenchCommand),
    /// Measures how much following the feed slows payments, and the memory of a statement of all of them.
    Books {
        /// Requests a second.
        #[arg(long, default_value_t = 1_000)]
        load: u32,
        /// Seconds that each of the five runs lasts.
        #[arg(long, default_value_t = 10)]
        load_seconds: u32,
    },
    /// Measures the forwarder of deposits, and how much its UTXOs slow payments.
    Deposits(DepositsPlan),
    /// Measures how long locking a reserve takes, and how much a reserve slows payments.
    Reserve(ReservePlan),
    /// Measures what a day's block rewards cost the signers of a mining pool, and what ten times as many cost.
    Pool(PoolPlan),
    /// Measures the disk space that a signer keeps for each deposit.
    Disk(DiskPlan),
    /// Measures what a payment costs a group that has already made millions of them.
    History(HistoryPlan),
    /// Times each feature through each interface, with a long history and with a tenfold input.
    Features(FeaturesPlan),
    /// Attacks a group as any client could, and shows the effect on honest payments.
    Attack(AttackCommand),
    /// Lets a group with a Kaspa node for each member pay while signers and nodes fail, and checks its promises.
    Faults(FaultsPlan),
    /// Makes keys and configurations for a group whose signers are started by another program, for example Docker.
    Prepare(PrepareCommand),
    /// Gives a group coins and lets it pay a little every few seconds.
    Client(ClientCommand),
}

#[derive(Args)]
struct NodeCommand {
    /// Address of the gRPC interface, for signers.
    #[arg(long, default_value = "127.0.0.1:16510")]
    rpc_listen: SocketAddr,
    /// Address for other nodes; a free port if not given.
    #[arg(long)]
    p2p_listen: Option<SocketAddr>,
    /// Address of the control interface over HTTP: POST /mine /fund /reorg, GET /utxos /transaction /state.
    #[arg(long)]
    control: Option<SocketAddr>,
    /// Folder of the chain, which is kept when the program ends. Without it the chain is lost.
    #[arg(long)]
    data: Option<PathBuf>,
    /// Milliseconds between two blocks; 0 for blocks on request only.
    #[arg(long, default_value_t = 500)]
    block_interval_ms: u64,
    /// Forget blocks that lie deeper than this, as nodes of the main network do after 30 hours. Without it nothing is
    /// forgotten.
    #[arg(long, value_name = "BLOCKS", value_parser = clap::value_parser!(u64).range(SHORTEST_MEMORY..))]
    memory: Option<u64>,
    /// Send 1000 KAS to this address at the start, unless it has funds.
    #[arg(long, value_name = "ADDRESS")]
    fund: Option<String>,
    /// Mine nothing. Copy the missing blocks from this node, as `grpc://host:port`, and then become its peer.
    #[arg(long, value_name = "URL", requires = "peer", conflicts_with_all = ["fund", "memory"])]
    follow: Option<String>,
    /// With --follow: the --p2p-listen of that node.
    #[arg(long, value_name = "ADDRESS", requires = "follow")]
    peer: Option<SocketAddr>,
}

#[derive(Args)]
struct UpCommand {
    /// Keeps running after the payment, and prints how to request another.
    #[arg(long)]
    keep: bool,
    /// The igra-signer to run; by default the one beside this program.
    #[arg(long)]
    signer_bin: Option<PathBuf>,
    /// Directory for keys, configuration files, logs and data; by default a temporary directory.
    #[arg(long)]
    folder: Option<PathBuf>,
}

#[derive(Args)]
struct BenchCommand {
    #[command(flatten)]
    plan: Plan,
    /// Number of events that come one after another; 0 skips that measurement.
    #[arg(long, default_value_t = 50)]
    events: usize,
    /// Events a second for the runs under load that follow, for example 1,10,100. They come whether or not the group
    /// keeps up.
    #[arg(long, value_delimiter = ',')]
    load: Vec<u32>,
    /// Seconds that each rate lasts.
    #[arg(long, default_value_t = 90)]
    load_seconds: u32,
    /// How long an event waits for others to share its transaction, in milliseconds; the policy's `batch.waitMs`.
    #[arg(long, default_value_t = 0, value_name = "MS")]
    batch_wait: u64,
    /// Coins that the group has besides those that it needs. A wallet with many coins is slow to read.
    #[arg(long, default_value_t = 0)]
    coins: usize,
    /// The igra-signer to run; by default the one beside this program.
    #[arg(long)]
    signer_bin: Option<PathBuf>,
}

#[derive(Args)]
struct AttackCommand {
    /// Only these attacks; all of them if not given.
    #[arg(long, value_delimiter = ',', value_name = "ATTACK")]
    only: Vec<Attack>,
    /// Seconds that each attack lasts.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..))]
    seconds: u32,
    /// The igra-signer to run; by default the one beside this program.
    #[arg(long)]
    signer_bin: Option<PathBuf>,
}

#[derive(Args)]
struct PrepareCommand {
    /// Folder that gets a folder for each member. Files that are there already stay.
    #[arg(long)]
    folder: PathBuf,
    /// The Kaspa node, as `grpc://host:port`.
    #[arg(long, value_name = "URL")]
    kaspa_node: String,
    /// How many members must sign a payment.
    #[arg(long, default_value_t = 2)]
    threshold: u8,
    /// The igra-signer that makes the keys; by default the one beside this program.
    #[arg(long)]
    signer_bin: Option<PathBuf>,
    /// Names of the members. Each is also the name of the host that the member's signer runs on.
    #[arg(value_name = "MEMBER", required = true)]
    members: Vec<String>,
}

#[derive(Args)]
struct ClientCommand {
    /// The API of a signer, as `http://host:port`. Repeat it for each signer.
    #[arg(long = "signer", value_name = "URL", required = true)]
    signers: Vec<String>,
    /// The control interface of `igra-devnet node`, as `http://host:port`.
    #[arg(long, value_name = "URL")]
    faucet: String,
    /// The address that is paid. The policy must allow it.
    #[arg(long, value_name = "ADDRESS")]
    recipient: String,
    /// The source in the policy that the requests come from.
    #[arg(long)]
    source: String,
    /// Seconds between two payments.
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u64).range(1..))]
    every: u64,
}

#[tokio::main]
async fn main() -> ExitCode {
    igra_devnet::children::shield_from_ctrl_c();
    let filter = tracing_subscriber::EnvFilter::try_from_env("IGRA_DEVNET_LOG");
    let filter = filter.unwrap_or_else(|_| tracing_subscriber::EnvFilter::new("warn,kaspa_utils=error"));
    let log = tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr);
    if std::io::stderr().is_terminal() {
        log.init()
    } else {
        log.with_ansi(false).init()
    }
    let outcome = match Cli::parse().command {
        Command::Node(command) => node(command).await,
        Command::Up(command) => {
            let UpCommand { keep, signer_bin, folder } = command;
            up::run(UpOptions { keep, signer_bin, folder }, stop_signal()).await
        }
        Command::Production { threshold, members, final_depth, reserve } => {
            production((threshold, members), final_depth, reserve).await
        }
        Command::Bench(command) => {
            let BenchCommand { plan, events, load, load_seconds, batch_wait, coins, signer_bin } = command;
            let options = BenchOptions { events, load, load_seconds, batch_wait, coins, signer_bin };
            bench::run_plan(plan, options, stop_signal()).await
        }
        Command::Books { load, load_seconds } => books::run(load, load_seconds, stop_signal()).await,
        Command::Deposits(plan) => bench::deposits::run(plan, stop_signal()).await,
        Command::Reserve(plan) => bench::reserve::run(plan, stop_signal()).await,
        Command::Pool(plan) => bench::pool::run(plan, stop_signal()).await,
        Command::Disk(plan) => bench::disk::run(plan, stop_signal()).await,
        Command::History(plan) => bench::history::run(plan, stop_signal()).await,
        Command::Features(plan) => bench::features::run(plan, stop_signal()).await,
        Command::Attack(command) => {
            let AttackCommand { only, seconds, signer_bin } = command;
            attack::run(AttackOptions { only, seconds, signer_bin }, stop_signal()).await
        }
        Command::Faults(plan) => faults::run(plan, stop_signal()).await,
        Command::Prepare(command) => {
            let PrepareCommand { folder, kaspa_node, threshold, signer_bin, members } = command;
            prepare::run(PrepareOptions { folder, kaspa_node, threshold, signer_bin, members }).await
        }
        Command::Client(command) => {
            let ClientCommand { signers, faucet, recipient, source, every } = command;
            let every = Duration::from_secs(every);
            let options = ClientOptions { signers, faucet, recipient, source, every };
            client::run(options, stop_signal()).await;
            Ok(())
        }
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

async fn node(command: NodeCommand) -> anyhow::Result<()> {
    let stop = stop_signal();
    let block_interval =
        Some(Duration::from_millis(command.block_interval_ms)).filter(|interval| !interval.is_zero());
    let options = NodeOptions {
        rpc: Some(command.rpc_listen),
        p2p: command.p2p_listen,
        data: command.data,
        block_interval,
        memory: command.memory,
        ..NodeOptions::default()
    };
    let followed = command.follow.zip(command.peer);
    let node = Arc::new(match followed {
        Some(_) => Node::start_empty(options).await?,
        None => Node::start(options).await?,
    });
    if let Some(address) = &command.fund
        && node.utxos(address).await?.is_empty()
    {
        node.fund(address, Sompi(1_000 * SOMPI_PER_KAS)).await?;
    }
    let control = match command.control {
        Some(listen) => Some(Control::serve(node.clone(), listen).await?),
        None => None,
    };
    let ready = json!({
        "ready": true,
        "rpc": node.rpc_url(),
        "control": control.as_ref().map(|control| format!("http://{}", control.address())),
        "faucet": node.state().await?.faucet,
    });
    println!("{ready}");
    let following = async {
        if let Some((url, peer)) = &followed {
            node.follow(url, *peer).await;
        }
        std::future::pending::<()>().await
    };
    tokio::select! {
        () = stop => {}
        () = following => {}
    }
    if let Some(control) = control {
        control.stop().await?;
    }
    // The task of a connection releases the node a moment after its last answer.
    let node = last_owner(node).await.context("a request still holds the node")?;
    node.stop().await?;
    Ok(())
}

async fn production(size: (u8, u8), final_depth: Option<u64>, has_reserve: bool) -> anyhow::Result<()> {
    let mut options = TestbedOptions::new(Profile::Production, Sompi(1_000_000 * SOMPI_PER_KAS));
    (options.size, options.final_depth) = (size, final_depth);
    if has_reserve {
        let mut reserve = ReserveOptions::default();
        (reserve.funds, reserve.window_seconds, reserve.recovery_seconds) = (options.funds, 60, Some(600));
        reserve.utxos = 10;
        (options.funds, options.reserve) = (reserve.target, Some(reserve));
    }
    eprintln!("starting a node and a group, and depositing {}", options.funds);
    let serve = async |testbed: &mut Testbed| {
        let Testbed { fleet, node, recipient, .. } = &*testbed;
        eprintln!(
            "Ctrl-C stops everything. To pay:\n{:?}",
            testbed.igra_pay()?.args([recipient, "10"]).as_std()
        );
        let _job = has_reserve.then(|| reserve::start_job(fleet, &node.rpc_url())).transpose()?;
        if has_reserve {
            let status = fleet.igra(&["reserve", "status", "--node", &node.rpc_url()])?;
            eprintln!("To see the reserve:\n{:?}", status.as_std());
            eprintln!("That folder has {DESCRIPTOR}, {} and the refill job's log.", OWNER_KEYS.join(", "));
        }
        let urls: Vec<String> = fleet.signers.iter().map(|signer| signer.api.url()).collect();
        let control = testbed.serve_control_api().await?;
        let ready = json!({
            "ready": true,
            "rpc": node.rpc_url(),
            "control": format!("http://{}", control.address()),
            "address": fleet.address(),
            "urls": urls,
            "folder": fleet.folder(),
        });
        println!("{ready}");
        std::future::pending::<anyhow::Result<()>>().await
    };
    Testbed::run(&options, stop_signal(), serve).await.map(drop)
}

async fn last_owner<T>(mut shared: Arc<T>) -> Option<T> {
    for _ in 0..100 {
        match Arc::try_unwrap(shared) {
            Ok(owned) => return Some(owned),
            Err(still_shared) => shared = still_shared,
        }
        sleep(Duration::from_millis(20)).await;
    }
    None
}

/// Resolves on SIGTERM or Ctrl-C. From this call on, neither of them ends the program by itself, so that everything
/// that was started is also stopped.
fn stop_signal() -> impl Future<Output = ()> {
    let listen = |kind| signal(kind).expect("the runtime takes signal handlers");
    let (mut terminate, mut interrupt) = (listen(SignalKind::terminate()), listen(SignalKind::interrupt()));
    async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
    }
}
