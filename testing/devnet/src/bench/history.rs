//! `igra-devnet history` measures what a payment costs a group that has already made millions of them.

mod signatures;
mod synthetic;

use std::{
    fs,
    path::{Path, PathBuf},
    pin::pin,
    time::{Duration, Instant},
};

use anyhow::{Context, ensure};
use clap::value_parser;
use igra_group::Depths;
use serde::Serialize;
use serde_json::json;
use tokio::{task::spawn_blocking, time::sleep_until};

pub(super) use self::synthetic::time_to_write;
use self::{signatures::Signatures, synthetic::Cache};
use super::funds_for;
use crate::{
    Fleet, Profile, Signer, Testbed, TestbedOptions,
    arrivals::Arrivals,
    fleet::cpu_time,
    load::{self, WARM_UP},
    progress::Progress,
    rewards,
    testbed::{BLOCK_INTERVAL, daily_limit},
    up::fresh_address,
};

/// How long the group pays to get the rows that a synthetic history repeats.
const SAMPLE_SECONDS: u32 = 60;
const READY_WITHIN: Duration = Duration::from_secs(300);
/// The median of this many starts counts.
const STARTS: usize = 5;

/// The histories, and the load that follows each of them.
#[derive(Clone, Debug, clap::Args)]
pub struct HistoryPlan {
    /// The numbers of final payments that the group starts from. Each has its own run.
    #[arg(long, value_delimiter = ',', default_values_t = [0, 1_000_000, 10_000_000])]
    pub payments: Vec<u64>,
    /// Requests a second.
    #[arg(long, default_value_t = 500, value_parser = value_parser!(u32).range(1..))]
    pub load: u32,
    /// How long each run is measured, once payments become final.
    #[arg(long, default_value_t = 180, value_parser = value_parser!(u32).range(1..))]
    pub seconds: u32,
    /// How many members must sign a payment.
    #[arg(long, default_value_t = 2)]
    pub threshold: u8,
    /// How many members the group has.
    #[arg(long, default_value_t = 3)]
    pub members: u8,
    /// The folder in which synthetic histories are kept between runs. A million payments take about 0.6 GB.
    #[arg(long, value_name = "FOLDER", env = "IGRA_HISTORIES", required_unless_present = "pay_at")]
    pub cache: Option<PathBuf>,
    /// Really pay each history, at so many requests a second, instead of using a synthetic one.
    #[arg(long, value_name = "RATE", value_parser = value_parser!(u32).range(1..))]
    pub pay_at: Option<u32>,
    /// The igra-signer to run; by default the one beside this program.
    #[arg(long)]
    pub signer_bin: Option<PathBuf>,
}

/// The results for one history. Times are those of all signers together, and bytes those of one signer.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Figures {
    history: u64,
    paid_per_second: f64,
    payments_per_transaction: f64,
    signers_us_per_payment: f64,
    floor_us_per_payment: f64,
    node_and_client_us_per_payment: f64,
    written_bytes_per_payment: f64,
    log_bytes_per_payment: f64,
    database_mib: f64,
    peak_memory_mib: f64,
    ready_ms: f64,
}

/// The counters of a group at one moment.
struct Counters {
    payments: usize,
    transactions: usize,
    messages: u64,
    signers: Duration,
    node_and_client: Duration,
    written_bytes: u64,
    log_bytes: u64,
}

/// Prints progress and a table to standard error and JSON to standard output, and stops the programs that it started.
pub async fn run(plan: HistoryPlan, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let (mut stop, progress, mut runs) = (pin!(stop), Progress::start(), Vec::new());
    for &history in &plan.payments {
        progress.say(format!("a {}-of-{} group with {history} payments", plan.threshold, plan.members));
        let seconds = u64::from(SAMPLE_SECONDS + plan.seconds) + until_final().as_secs();
        let paid = u64::from(plan.load) * seconds + plan.pay_at.map_or(0, |_| history);
        let mut options = TestbedOptions {
            size: (plan.threshold, plan.members),
            raises_rate_limit: true,
            prunes: false,
            final_depth: Some(final_depth()),
            signer_bin: plan.signer_bin.clone(),
            ..TestbedOptions::new(Profile::Production, funds_for(paid))
        };
        // The last payments of a synthetic history count for the daily limit too.
        options.policy.volumes = daily_limit(funds_for(paid + history))?;
        let work = async |testbed: &mut Testbed| {
            let history = add_history(testbed, &plan, history, &progress).await?;
            measure(testbed, &plan, history, &progress).await
        };
        let Some(figures) = Testbed::run(&options, &mut stop, work).await? else { return Ok(()) };
        runs.push(figures);
    }
    print(&runs);
    println!("{}", json!({"load": plan.load, "seconds": plan.seconds, "histories": runs}));
    Ok(())
}

pub(super) fn final_depth() -> u64 {
    Depths::default().settled
}

/// From the first request until payments become final at a steady rate.
fn until_final() -> Duration {
    BLOCK_INTERVAL * final_depth() as u32 + WARM_UP + Duration::from_secs(5)
}

/// Returns the number of payments, which is lower than asked for if the group could not keep up with `--pay-at`.
async fn add_history(
    testbed: &mut Testbed,
    plan: &HistoryPlan,
    payments: u64,
    progress: &Progress,
) -> anyhow::Result<u64> {
    if payments == 0 {
        return Ok(0);
    }
    if let Some(rate) = plan.pay_at {
        return pay_until_final(testbed, rate, u32::try_from(payments.div_ceil(rate.into()))?, progress)
            .await;
    }
    let cache = plan.cache.as_deref().context("pass --cache or --pay-at")?;
    let histories = Synthetic::new(cache, None, (plan.threshold, plan.members), plan.load);
    histories.write(testbed, &[payments], progress).await?;
    histories.add(testbed, payments).await?;
    Ok(payments)
}

/// The synthetic histories of one kind of group.
pub(super) struct Synthetic {
    folder: PathBuf,
    /// The requests per second, which decide how many payments share a transaction.
    rate: u32,
}

impl Synthetic {
    /// Other programs than these get histories of their own, because they may store other rows.
    pub(super) fn new(
        cache: &Path,
        programs: Option<&Path>,
        (threshold, members): (u8, u8),
        rate: u32,
    ) -> Self {
        let of =
            programs.map(|it| format!("-{:.8}", blake3::hash(it.as_os_str().as_encoded_bytes()).to_hex()));
        Self {
            folder: cache.join(format!("{threshold}-of-{members}-at-{rate}{}", of.unwrap_or_default())),
            rate,
        }
    }

    /// Writes the histories that the cache lacks. The group then pays a sample, and is left stopped.
    pub(super) async fn write(
        &self,
        testbed: &mut Testbed,
        sizes: &[u64],
        progress: &Progress,
    ) -> anyhow::Result<()> {
        let (sample, progress) = (testbed.fleet.signers[0].store(), *progress);
        let caches = sizes.iter().map(|payments| Cache::of(&self.folder, &sample, *payments));
        let caches = caches.collect::<anyhow::Result<Vec<_>>>()?;
        if caches.iter().all(Cache::exists) {
            return Ok(());
        }
        pay_until_final(testbed, self.rate, SAMPLE_SECONDS, &progress).await?;
        stop_all(&mut testbed.fleet).await?;
        let write =
            move || caches.iter().filter(|it| !it.exists()).try_for_each(|it| it.write(&sample, &progress));
        spawn_blocking(write).await?
    }

    /// Restarts the members with a history that was written before.
    pub(super) async fn add(&self, testbed: &mut Testbed, payments: u64) -> anyhow::Result<()> {
        stop_all(&mut testbed.fleet).await?;
        let stores = Vec::from_iter(testbed.fleet.signers.iter().map(Signer::store));
        let cache = Cache::of(&self.folder, &stores[0], payments)?;
        spawn_blocking(move || stores.iter().try_for_each(|store| cache.add_to(store))).await??;
        testbed.fleet.start_signers()?;
        testbed.fleet.await_ready(READY_WITHIN).await
    }
}

async fn stop_all(fleet: &mut Fleet) -> anyhow::Result<()> {
    for signer in &mut fleet.signers {
        if signer.is_running() {
            signer.stop().await?;
        }
    }
    Ok(())
}

async fn pay_until_final(
    testbed: &Testbed,
    rate: u32,
    seconds: u32,
    progress: &Progress,
) -> anyhow::Result<u64> {
    let Testbed { fleet, node, .. } = testbed;
    let report = load::run(fleet, node, &fresh_address(), rate, seconds, progress).await?;
    rewards::mine(node, &[fleet], None, 2 * final_depth(), progress).await?;
    Ok(report.taken as u64)
}

async fn measure(
    testbed: &mut Testbed,
    plan: &HistoryPlan,
    history: u64,
    progress: &Progress,
) -> anyhow::Result<Figures> {
    let ready = time_until_ready(&mut testbed.fleet).await?;
    let Testbed { fleet, node, recipient, .. } = &*testbed;
    let (arrivals, seconds) =
        (Arrivals::in_chain(recipient, node).await?, Duration::from_secs(plan.seconds.into()));
    let (from, lasts) = (Instant::now() + until_final(), (until_final() + seconds).as_secs() as u32);
    let counting = async {
        sleep_until(from.into()).await;
        progress.say("payments become final, and the measurement begins");
        let before = Counters::of(fleet, &arrivals).await?;
        let signatures = Signatures::time_until(from + seconds).await?;
        anyhow::Ok((before, signatures, Counters::of(fleet, &arrivals).await?))
    };
    let (_, (before, signatures, after)) =
        tokio::try_join!(load::run(fleet, node, recipient, plan.load, lasts, progress), counting)?;
    let (payments, transactions) =
        (after.payments - before.payments, after.transactions - before.transactions);
    ensure!(payments > 0, "the group paid nothing with a history of {history} payments");
    // Each member checks each request, and the signatures of at least one input of each transaction.
    let schnorr = fleet.signers.len() * (payments + usize::from(plan.threshold) * transactions);
    let floor = signatures.cost(schnorr as u64, after.messages - before.messages);
    let micros = |time: Duration| time.as_secs_f64() * 1e6 / payments as f64;
    let bytes = |bytes: u64| bytes as f64 / (payments * fleet.signers.len()) as f64;
    Ok(Figures {
        history,
        paid_per_second: payments as f64 / seconds.as_secs_f64(),
        payments_per_transaction: payments as f64 / transactions as f64,
        signers_us_per_payment: micros(after.signers - before.signers),
        floor_us_per_payment: micros(floor),
        node_and_client_us_per_payment: micros(after.node_and_client - before.node_and_client),
        written_bytes_per_payment: bytes(after.written_bytes - before.written_bytes),
        log_bytes_per_payment: bytes(after.log_bytes - before.log_bytes),
        database_mib: fleet.signers[0].api.metric("igra_storage_size_bytes").await? as f64
            / f64::from(1 << 20),
        peak_memory_mib: fleet.peak_memory_mib(),
        ready_ms: ready.as_secs_f64() * 1e3,
    })
}

/// Restarts each member in turn, while the others run.
async fn time_until_ready(fleet: &mut Fleet) -> anyhow::Result<Duration> {
    let mut times = Vec::new();
    for member in (0..fleet.signers.len()).cycle().take(STARTS) {
        let signer = &mut fleet.signers[member];
        signer.stop().await?;
        let began = Instant::now();
        signer.start()?;
        signer.await_ready(READY_WITHIN).await?;
        times.push(began.elapsed());
        fleet.await_ready(READY_WITHIN).await?;
    }
    times.sort();
    Ok(times[STARTS / 2])
}

impl Counters {
    async fn of(fleet: &Fleet, arrivals: &Arrivals) -> anyhow::Result<Self> {
        let accepted = arrivals.accepted();
        let mut counters = Self {
            payments: accepted.payments,
            transactions: accepted.transactions,
            messages: 0,
            signers: fleet.cpu_time(),
            node_and_client: cpu_time("self"),
            written_bytes: 0,
            log_bytes: 0,
        };
        for signer in &fleet.signers {
            counters.messages += signer.api.metric("igra_gossip_received_total").await?;
            counters.written_bytes +=
                signer.written_bytes().context("the kernel does not count written bytes")?;
            counters.log_bytes += fs::metadata(&signer.log_file)?.len();
        }
        Ok(counters)
    }
}

impl Figures {
    fn multiple_of_floor(&self) -> f64 {
        self.signers_us_per_payment / self.floor_us_per_payment
    }
}

fn print(runs: &[Figures]) {
    let Some(first) = runs.first() else { return };
    let row = |name: &str, decimals: usize, of: &dyn Fn(&Figures) -> f64| {
        let cells: String = runs.iter().map(|run| format!("{:>12.decimals$}", of(run))).collect();
        eprintln!("{name:<48}{cells}");
    };
    eprintln!(
        "\nUnlike in the profile production, the depth final is {}, and the API's rate limit is raised.\n",
        final_depth()
    );
    row("final payments at the start", 0, &|run| run.history as f64);
    row("payments a second", 0, &|run| run.paid_per_second);
    row("payments per transaction", 1, &|run| run.payments_per_transaction);
    row("processor time of all signers per payment, µs", 0, &|run| run.signers_us_per_payment);
    row("  the floor: their signature checks, µs", 0, &|run| run.floor_us_per_payment);
    row("  as a multiple of the floor", 2, &Figures::multiple_of_floor);
    row("  that multiple, relative to the first column", 2, &|run| {
        run.multiple_of_floor() / first.multiple_of_floor()
    });
    row("the same for the Kaspa node and the client, µs", 0, &|run| run.node_and_client_us_per_payment);
    row("bytes that a signer writes per payment", 0, &|run| run.written_bytes_per_payment);
    row("  of which to its log", 0, &|run| run.log_bytes_per_payment);
    row("database at the end, MiB", 0, &|run| run.database_mib);
    row("peak memory of a signer, MiB", 0, &|run| run.peak_memory_mib);
    row("from a start until ready, ms", 0, &|run| run.ready_ms);
    row("  relative to the first column", 2, &|run| run.ready_ms / first.ready_ms);
}
