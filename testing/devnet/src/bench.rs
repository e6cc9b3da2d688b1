//! `igra-devnet bench` measures a group on this machine: lone payments, steady loads, and a list. Each measurement gets a new
//! node and a new group.

mod compare;
pub mod deposits;
pub mod disk;
pub mod features;
mod floor;
pub mod history;
mod list;
mod lone;
pub mod pool;
pub mod reserve;

use std::{path::PathBuf, pin::pin, time::Duration};

use anyhow::ensure;
use igra_group::{SOMPI_PER_KAS, Sompi};
use serde_json::json;

pub use crate::percentiles::Percentiles;
use crate::{
    Profile, Testbed, TestbedOptions,
    load::{self, Run, WARM_UP, meter::Totals},
    progress::Progress,
};

/// The amount of each extra UTXO.
const COIN: Sompi = Sompi(50 * SOMPI_PER_KAS);
const LEAST_FUNDS: Sompi = Sompi(600_000 * SOMPI_PER_KAS);

/// Lone payments a second in the production profile. Many more would be batched.
const LONE_RATE: u32 = 5;

/// If the client's delay has a higher p95 than this, the client does not keep up with its own rate.
const CLIENT_KEEPS_UP_MS: f64 = 100.0;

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

/// The group that is measured, and the measurements beside those of [`BenchOptions`].
#[derive(Clone, Debug, clap::Args)]
pub struct Plan {
    /// How many members must sign a payment.
    #[arg(long, default_value_t = 2)]
    pub threshold: u8,
    /// How many members the group has.
    #[arg(long, default_value_t = 3)]
    pub members: u8,
    /// The settings of chain, wallet and group.
    #[arg(long, value_enum, default_value_t)]
    pub profile: Profile,
    /// Repeat each load with the profile `prepared`, and compare the rates after the warm-up.
    #[arg(long)]
    pub compare: bool,
    /// Send each load at once to a second group that runs this igra-signer, and compare the processor time per payment.
    #[arg(long, value_name = "PROGRAM", conflicts_with = "compare")]
    pub against: Option<PathBuf>,
    /// Pay a list of so many lines with `igra pay --file`, under the default rate limit.
    #[arg(long, value_name = "LINES", value_parser = clap::value_parser!(u32).range(1..))]
    pub list: Option<u32>,
    /// Make payments final at this depth instead of the profile's, so that a short run passes finality.
    #[arg(long, value_name = "BLOCKS", value_parser = clap::value_parser!(u64).range(1_000..))]
    pub final_depth: Option<u64>,
}

/// The same as [`run_group`] for a 2-of-3 group.
pub async fn run(options: BenchOptions, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    run_group((2, 3), options, stop).await
}

/// The same as [`run_plan`] for an m-of-n group with the profile [`Profile::Quick`].
pub async fn run_group(
    (threshold, members): (u8, u8),
    options: BenchOptions,
    stop: impl Future<Output = ()>,
) -> anyhow::Result<()> {
    let (profile, compare) = (Profile::Quick, false);
    let plan = Plan { threshold, members, profile, compare, against: None, list: None, final_depth: None };
    run_plan(plan, options, stop).await
}

/// Prints progress and results to standard error and JSON to standard output, and stops the programs that it started.
pub async fn run_plan(
    plan: Plan,
    options: BenchOptions,
    stop: impl Future<Output = ()>,
) -> anyhow::Result<()> {
    let BenchOptions { events, load_seconds, coins, .. } = options;
    ensure!(events > 0 || !options.load.is_empty() || plan.list.is_some(), "no events, nothing to measure");
    ensure!(!options.load.contains(&0), "a load of 0 events a second measures nothing");
    ensure!(
        !plan.compare || load_seconds >= 35,
        "--compare leaves out the first 25 seconds, so it needs --load-seconds 35 or more"
    );
    ensure!(
        plan.against.is_none() || !options.load.is_empty() && coins == 0,
        "--against compares two groups with one deposit each under load: add --load, and leave out --coins"
    );
    let (mut stop, progress) = (pin!(stop), Progress::start());
    let setup = |profile: Profile, payments: u64| {
        progress.say(format!(
            "starting a {}-of-{} group with the profile {}",
            plan.threshold,
            plan.members,
            json!(profile)
        ));
        TestbedOptions {
            size: (plan.threshold, plan.members),
            batch_wait_ms: options.batch_wait,
            raises_rate_limit: true,
            prunes: false,
            final_depth: plan.final_depth,
            signer_bin: options.signer_bin.clone(),
            ..TestbedOptions::new(profile, funds_for(payments))
        }
    };
    let mut result = json!({});
    if events > 0 {
        let lone = async |testbed: &mut Testbed| {
            testbed.add_utxos(COIN, coins).await?;
            if plan.profile != Profile::Production {
                return lone::measure(testbed, events, Duration::ZERO).await;
            }
            let Testbed { fleet, node, recipient, .. } = &*testbed;
            load::run(fleet, node, recipient, LONE_RATE, WARM_UP.as_secs() as u32, &progress).await?;
            lone::measure(testbed, events, Duration::from_secs(1) / LONE_RATE).await
        };
        let Some(figures) = Testbed::run(&setup(plan.profile, events as u64), &mut stop, lone).await? else {
            return Ok(());
        };
        result = figures;
    }
    let (mut runs, mut floors, mut against) = (Vec::new(), Vec::new(), Vec::new());
    for &rate in &options.load {
        let payments = u64::from(rate) * u64::from(load_seconds);
        if plan.against.is_some() {
            let (has_control, control_signer_bin) = (true, plan.against.clone());
            let both = TestbedOptions { has_control, control_signer_bin, ..setup(plan.profile, payments) };
            let work = async |testbed: &mut Testbed| {
                compare::processor_time(testbed, rate, load_seconds, &progress).await
            };
            let Some(reports) = Testbed::run(&both, &mut stop, work).await? else { return Ok(()) };
            against.push(reports);
            continue;
        }
        let steady = async |testbed: &mut Testbed| {
            testbed.add_utxos(COIN, coins).await?;
            load::measure(&testbed.fleet, &testbed.node, &testbed.recipient, rate, load_seconds, &progress)
                .await
                .inspect(print_run)
        };
        let Some(run) = Testbed::run(&setup(plan.profile, payments), &mut stop, steady).await? else {
            return Ok(());
        };
        if plan.compare {
            let Some(floor) = Testbed::run(&setup(Profile::Prepared, payments), &mut stop, steady).await?
            else {
                return Ok(());
            };
            if let Some((rate, best)) = run.warm_paid_per_second.zip(floor.warm_paid_per_second) {
                eprintln!("the rate is {:.0} % of that with prepared UTXOs", 100.0 * rate / best);
            }
            floors.push(floor);
        }
        runs.push(run);
    }
    if let Some(lines) = plan.list {
        let defaults = TestbedOptions { raises_rate_limit: false, ..setup(plan.profile, lines.into()) };
        let pay = async |testbed: &mut Testbed| list::measure(testbed, lines, &progress).await;
        let Some(totals) = Testbed::run(&defaults, &mut stop, pay).await? else { return Ok(()) };
        eprintln!("\na list of {lines} lines");
        print_totals(&totals);
        result["list"] = json!(totals);
    }
    result["events"] = json!(events);
    result["load"] = json!(runs);
    result["preparedLoad"] = json!(floors);
    result["against"] = json!(against);
    result["settings"] = json!(plan.profile);
    result["finalDepth"] = json!(plan.final_depth);
    result["profile"] = json!(if cfg!(debug_assertions) { "debug" } else { "release" });
    println!("{result}");
    Ok(())
}

/// A quarter more than the payments need.
pub(crate) fn funds_for(payments: u64) -> Sompi {
    Sompi(payments.saturating_mul(load::AMOUNT.0 / 4 * 5)).max(LEAST_FUNDS)
}

fn print_run(run: &Run) {
    let report = &run.report;
    eprintln!("\n{} requests a second", report.events_per_second);
    // A group that is far behind gets to none of the requests that were due after the warm-up, but it has a rate.
    for (part, paid, latency) in [
        ("whole run", Some(report.paid_per_second), Some(report.event_to_submitted_ms)),
        ("after the warm-up", run.warm_paid_per_second, run.warm_ms),
    ] {
        let Some(paid) = paid else { continue };
        let latency = latency.map(|Percentiles { p50, p95 }| format!(", p50 {p50:.1} ms, p95 {p95:.1} ms"));
        eprintln!("  {part}: {paid:.1} paid a second{}", latency.unwrap_or_default());
    }
    print_totals(&run.totals);
    eprintln!(
        "  {:.2} cores for the signers, {:.2} for client and node",
        report.signers_cores, report.bench_cores
    );
    let unpaid = report.taken.saturating_sub(run.totals.paid);
    eprintln!("  {} refused, {unpaid} accepted and not paid, {} not sent", report.refused, run.not_sent);
    for (member, states) in &run.totals.still_waiting {
        eprintln!("  {member} still has these waiting: {}", json!(states));
    }
    if report.client_late_ms.p95 > CLIENT_KEEPS_UP_MS {
        eprintln!("  the client itself was {:.0} ms late: too slow for this rate", report.client_late_ms.p95);
    }
}

fn print_totals(totals: &Totals) {
    let Totals { paid, transactions, seconds, peak_memory_mib, .. } = totals;
    eprintln!(
        "  {paid} payments in {transactions} transactions and {seconds:.0} s, for {} each",
        Sompi(totals.fee_per_payment_sompi)
    );
    eprintln!("  the largest signer peaked at {peak_memory_mib} MiB");
}
