//! `igra-devnet reserve` measures how much a reserve and its refill job slow the group's payments, and how long an owner
//! needs to lock it. Each figure has a floor from the same run.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::value_parser;
use igra_group::{SOMPI_PER_KAS, Sompi};
use igra_tx::{FeeRate, MINIMUM_SOMPI_PER_GRAM};
use serde::Serialize;

use super::{
    LONE_RATE, Percentiles,
    compare::{self, Compared},
    funds_for,
};
use crate::{
    Node, Profile, Testbed, TestbedOptions,
    load::WARM_UP,
    p2sh,
    progress::Progress,
    reserve::{OWNER_KEYS, ReserveOptions, TestReserve, start_job},
};

const UTXO: Sompi = Sompi(1_000 * SOMPI_PER_KAS);
/// The last owner locks, because that key's transactions have the highest mass.
const OWNER: usize = OWNER_KEYS.len() - 1;
const PATIENCE: Duration = Duration::from_secs(120);

/// The size of a run.
#[derive(Clone, Debug, clap::Args)]
pub struct ReservePlan {
    /// How many UTXOs the reserve has.
    #[arg(long, default_value_t = 1_000, value_parser = value_parser!(u32).range(1..=100_000))]
    pub utxos: u32,
    /// How long the measurement of payments lasts.
    #[arg(long, default_value_t = 90, value_parser = value_parser!(u32).range(1..))]
    pub seconds: u32,
    /// How many members must sign a payment.
    #[arg(long, default_value_t = 2)]
    pub threshold: u8,
    /// How many members the group has.
    #[arg(long, default_value_t = 3)]
    pub members: u8,
    /// The settings of chain, wallet and group.
    #[arg(long, value_enum, default_value_t)]
    pub profile: Profile,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Figures {
    payment_ms: Compared<Percentiles>,
    lock_seconds: Compared<f64>,
}

/// Prints progress and a table to standard error and JSON to standard output, and stops the programs that it started.
pub async fn run(plan: ReservePlan, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let funds = funds_for(u64::from(LONE_RATE) * (WARM_UP.as_secs() + u64::from(plan.seconds)));
    // The balance stays between the marks, so that both groups pay from equal wallets.
    let reserve = ReserveOptions {
        target: funds,
        high: Sompi(2 * funds.0),
        funds: Sompi(UTXO.0 * u64::from(plan.utxos)),
        utxos: plan.utxos as usize,
        ..ReserveOptions::default()
    };
    let options = TestbedOptions {
        size: (plan.threshold, plan.members),
        has_control: true,
        reserve: Some(reserve),
        ..TestbedOptions::new(plan.profile, funds)
    };
    let progress = Progress::start();
    progress.say(format!("starting two {}-of-{} groups, one with a reserve", plan.threshold, plan.members));
    let work = async |testbed: &mut Testbed| measure(testbed, &plan, &progress).await;
    if let Some(figures) = Testbed::run(&options, stop, work).await? {
        compare::print_heading();
        figures.payment_ms.print("payment with a reserve");
        figures.lock_seconds.print(&format!("lock of {} UTXOs, s", plan.utxos));
        println!("{}", serde_json::to_string(&figures)?);
    }
    Ok(())
}

async fn measure(testbed: &Testbed, plan: &ReservePlan, progress: &Progress) -> anyhow::Result<Figures> {
    let Testbed { fleet, node, reserve, .. } = testbed;
    let reserve = reserve.as_ref().context("the testbed has no reserve")?;
    let job = start_job(fleet, &node.rpc_url())?;
    job.await_ready(PATIENCE).await?;
    if plan.profile == Profile::Production {
        compare::payments(testbed, "to warm up", WARM_UP.as_secs() as u32, progress).await?;
    }
    let payment_ms = compare::payments(testbed, "while the refill job runs", plan.seconds, progress).await?;
    job.await_ready(Duration::ZERO).await?;

    progress.say(format!("locking {} UTXOs with `igra reserve lock`", plan.utxos));
    let measured = lock(testbed, reserve).await?.as_secs_f64();
    progress.say("funding the reserve again, and locking it with a plain client");
    reserve.fund(node).await?;
    let floor = lock_floor(node, reserve).await?.as_secs_f64();
    Ok(Figures { payment_ms, lock_seconds: Compared { measured, floor } })
}

/// The time of the whole command, which ends when the chain has accepted every lock.
async fn lock(testbed: &Testbed, reserve: &TestReserve) -> anyhow::Result<Duration> {
    let Testbed { fleet, node, .. } = testbed;
    let mut command =
        fleet.igra(&["reserve", "lock", "--yes", "--key", OWNER_KEYS[OWNER], "--node", &node.rpc_url()])?;
    let began = Instant::now();
    let output = command.output().await?;
    let (took, left) = (began.elapsed(), node.balance(&reserve.address()).await?);
    let log = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success() && left == Sompi::ZERO, "the lock failed with {left} left: {log}");
    Ok(took)
}

/// The time from the first submission of locks that are already signed until the chain has accepted all of them.
async fn lock_floor(node: &Node, reserve: &TestReserve) -> anyhow::Result<Duration> {
    let (key, cold) = (&reserve.owners[OWNER], reserve.cold_address());
    let (utxos, now) = (node.coins(&reserve.address()).await?, node.state().await?.virtual_daa_score);
    let rate = FeeRate::new(MINIMUM_SOMPI_PER_GRAM);
    let locks = reserve.descriptor.lock(&utxos, now, rate, &p2sh::public_key(key))?.transfers;
    let expected =
        locks.iter().map(|lock| lock.amount).fold(node.balance(&cold).await?, Sompi::saturating_add);
    let signed = Vec::from_iter(locks.iter().map(|lock| lock.sign(|hash| p2sh::sign(key, hash))));
    let began = Instant::now();
    compare::submit(node, &signed).await?;
    node.await_balance(&cold, expected, PATIENCE).await?;
    Ok(began.elapsed())
}
