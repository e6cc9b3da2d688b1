//! `igra-devnet pool` measures what a day's block rewards cost the signers of a mining pool, and what ten times as many cost.
//! The floor of each figure is a group in the same run, which reads the same blocks and pays the same list from one deposit.

use std::{fs, pin::pin, time::Duration};

use anyhow::{Context, ensure};
use clap::value_parser;
use igra_config::{ConsolidateRule, InternalFees, Scope, VolumeRule, Window};
use igra_group::{Depths, SOMPI_PER_KAS, Sompi};
use serde::Serialize;
use serde_json::json;

use super::compare::{self, Compared};
use crate::{
    Fleet, Node, Profile, Testbed, TestbedOptions,
    progress::Progress,
    rewards::{self, BLOCKS_OF_ONE_PERCENT, REWARD},
    testbed::igra_pay,
    up::fresh_address,
};

const MINERS: u64 = 1_000;
const DAY_SECONDS: u64 = 86_400;
const PAID_WITHIN: Duration = Duration::from_secs(600);

// These are the values of docs/guides/pay-miners.md, which is for a pool of 1 %.
const FLOAT: Sompi = Sompi(1_000 * SOMPI_PER_KAS);
const DAILY_LIMIT: Sompi = Sompi(25_000 * SOMPI_PER_KAS);
const INTERNAL_FEES: Sompi = Sompi(60 * SOMPI_PER_KAS);
const CONSOLIDATED_FROM: u32 = 1_000;

/// The size of a run.
#[derive(Clone, Debug, clap::Args)]
pub struct PoolPlan {
    /// The rewards of the smaller pool. The default is a day's with 1 % of the network.
    #[arg(long, default_value_t = BLOCKS_OF_ONE_PERCENT, value_parser = value_parser!(u64).range(1_000..=10_000))]
    pub rewards: u64,
    /// The depth at which a reward is final and can be spent.
    #[arg(long, value_name = "BLOCKS", default_value_t = Depths::default().final_, value_parser = value_parser!(u64).range(1_000..))]
    pub final_depth: u64,
    /// How many members must sign a payment.
    #[arg(long, default_value_t = 2)]
    pub threshold: u8,
    /// How many members the group has.
    #[arg(long, default_value_t = 3)]
    pub members: u8,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Figures {
    rewards: u64,
    /// The settings that differ from the production profile.
    differences: Vec<String>,
    processor_seconds: Compared<f64>,
    signer_peak_mib: Compared<f64>,
}

/// Prints progress and a table to standard error and JSON to standard output, and stops the programs that it started.
pub async fn run(plan: PoolPlan, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let (mut stop, progress) = (pin!(stop), Progress::start());
    let Some(small) = run_pool(&plan, plan.rewards, &mut stop, &progress).await? else { return Ok(()) };
    small.print();
    let Some(large) = run_pool(&plan, 10 * plan.rewards, &mut stop, &progress).await? else { return Ok(()) };
    large.print();
    let (less, more) = (small.processor_seconds, large.processor_seconds);
    let ratio = more.measured / less.measured;
    let above_floor = (more.measured - more.floor) / (less.measured - less.floor);
    eprintln!(
        "\nTen times the rewards cost {ratio:.1} times the processor time, or {above_floor:.1} times above the floors, \
         with {:.0} MiB. The goal is at most 12 times, within 512 MiB.",
        large.signer_peak_mib.measured
    );
    let build = if cfg!(debug_assertions) { "debug" } else { "release" };
    println!(
        "{}",
        json!({"pools": [small, large], "ratio": ratio, "ratioAboveFloors": above_floor, "profile": build})
    );
    Ok(())
}

/// Returns None if `stop` resolves first.
async fn run_pool(
    plan: &PoolPlan,
    count: u64,
    stop: impl Future<Output = ()>,
    progress: &Progress,
) -> anyhow::Result<Option<Figures>> {
    let scaled = |amount: Sompi| Sompi(amount.0 * count / BLOCKS_OF_ONE_PERCENT);
    let (limit, fees) = (scaled(DAILY_LIMIT), scaled(INTERNAL_FEES));
    let mut options = TestbedOptions {
        size: (plan.threshold, plan.members),
        final_depth: Some(plan.final_depth),
        prunes: false,
        has_small_rewards: true,
        has_control: true,
        ..TestbedOptions::new(Profile::Production, FLOAT)
    };
    options.policy.consolidate = Some(ConsolidateRule { coins: CONSOLIDATED_FROM, max_sompi_per_gram: 100 });
    options.policy.internal_fees = Some(InternalFees { max_sompi: fees, seconds: DAY_SECONDS });
    options.policy.volumes = vec![VolumeRule {
        name: "day".to_owned(),
        window: Window::Rolling { seconds: DAY_SECONDS },
        limit_sompi: limit,
        scope: Scope::Group,
    }];
    let mut differences = vec![
        format!(
            "consolidate.coins is {CONSOLIDATED_FROM}, internalFees {fees} a day, and the spending limit {limit} a day"
        ),
        format!(
            "rewards of {REWARD} are in consecutive blocks, which are mined as fast as the signers read them"
        ),
        "the Kaspa node does not prune".to_owned(),
    ];
    if plan.final_depth != Depths::default().final_ {
        differences.push(format!("the depth final is {}", plan.final_depth));
    }
    progress
        .say(format!("starting two {}-of-{} groups, one for {count} rewards", plan.threshold, plan.members));
    let work = async |testbed: &mut Testbed| measure(testbed, count, differences, progress).await;
    Testbed::run(&options, stop, work).await
}

async fn measure(
    testbed: &Testbed,
    count: u64,
    differences: Vec<String>,
    progress: &Progress,
) -> anyhow::Result<Figures> {
    let Testbed { fleet, control, node, .. } = testbed;
    let control = control.as_ref().context("the testbed has no control group")?;
    let (groups, income) = ([fleet, control], Sompi(REWARD.0 * count));
    node.fund(&control.address(), income).await?;
    let before = groups.map(Fleet::cpu_time);

    rewards::mine(node, &groups, Some(&fleet.address()), count, progress).await?;
    rewards::mine(node, &groups, None, fleet.group.depths().final_, progress).await?;
    testbed.await_consolidation(CONSOLIDATED_FROM as usize, progress).await?;
    let each = Sompi(income.0 / 10 * 9 / MINERS);
    progress.say(format!("paying {MINERS} lines of {each}"));
    tokio::try_join!(pay_list(fleet, node, each), pay_list(control, node, each))?;

    let [measured, floor] = [0, 1].map(|at| groups[at].cpu_time().saturating_sub(before[at]).as_secs_f64());
    Ok(Figures {
        rewards: count,
        differences,
        processor_seconds: Compared { measured, floor },
        signer_peak_mib: Compared { measured: fleet.peak_memory_mib(), floor: control.peak_memory_mib() },
    })
}

/// Returns when the chain has accepted every line. They pay one address, so that watching it costs the signers nothing.
async fn pay_list(fleet: &Fleet, node: &Node, each: Sompi) -> anyhow::Result<()> {
    let (address, amount) = (fresh_address(), each.to_kas());
    let lines: String = (0..MINERS).map(|miner| format!("payout-{miner},{address},{amount}\n")).collect();
    fs::write(fleet.folder().join("list.csv"), format!("id,address,amount\n{lines}"))?;
    let flags = ["--file", "list.csv", "--yes", "--allow-doubles", "--allow-waiting", "--timeout", "0s"];
    let sent = igra_pay(fleet)?.args(flags).output().await?;
    ensure!(sent.status.success(), "igra pay failed: {}", String::from_utf8_lossy(&sent.stderr));
    node.await_balance(&address, Sompi(each.0 * MINERS), PAID_WITHIN).await
}

impl Figures {
    fn print(&self) {
        let percent = self.rewards as f64 / BLOCKS_OF_ONE_PERCENT as f64;
        eprintln!(
            "\n{} rewards, a day of a pool with {percent:.1} %. Unlike the profile production:",
            self.rewards
        );
        for difference in &self.differences {
            eprintln!("  {difference}");
        }
        compare::print_heading();
        self.processor_seconds.print("processor time of all signers, s");
        self.signer_peak_mib.print("largest signer's peak memory, MiB");
        eprintln!();
    }
}
