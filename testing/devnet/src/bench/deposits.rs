//! `igra-devnet deposits` measures the forwarder, and how much its UTXOs slow the group's payments. Each figure has a floor
//! from the same run.

mod chain_log;
mod floor;

use std::time::{Duration, Instant, UNIX_EPOCH};

use anyhow::{Context, ensure};
use clap::value_parser;
use igra_group::{Group, SOMPI_PER_KAS, Sompi};
use igra_scripts::deposit::{Account, Deposits};
use igra_tx::{MAX_POOL, Outpoint};
use kaspa_consensus_core::tx::Transaction;
use serde::Serialize;
use tokio::time::{interval, sleep};

use self::chain_log::ChainLog;
use super::{
    LONE_RATE, Percentiles,
    compare::{self, Compared},
    funds_for,
};
use crate::{
    Profile, Service, Testbed, TestbedOptions, deposits, load::WARM_UP, percentiles::percentiles,
    progress::Progress, testbed::BLOCK_INTERVAL,
};

/// It is too small to pay one of the benchmark's payments.
const DEPOSIT: Sompi = Sompi(5 * SOMPI_PER_KAS);
/// So many UTXOs are more than the group needs, so each payment spends one of them as a second input.
const SMALL_PILE: u32 = 1_000;
const SCANNED_WITHIN: Duration = Duration::from_secs(3_600);
const SEEN_WITHIN: Duration = Duration::from_secs(120);

/// The size of a run.
#[derive(Clone, Debug, clap::Args)]
pub struct DepositsPlan {
    /// The forwarder's --accounts.
    #[arg(long, default_value_t = 1_000_000, value_parser = value_parser!(u32).range(1..=100_000_000))]
    pub accounts: u32,
    /// Deposits a second, to random accounts.
    #[arg(long, default_value_t = 50, value_parser = value_parser!(u32).range(1..=500))]
    pub rate: u32,
    /// How long those deposits arrive, and how long each measurement of payments lasts.
    #[arg(long, default_value_t = 120, value_parser = value_parser!(u32).range(1..))]
    pub seconds: u32,
    /// Deposits that are forwarded at full speed, and that the group holds in the last measurement. Signers with
    /// the default memory limit have room for the default pile, so the forwarder does not pause.
    #[arg(long, default_value_t = 80_000, value_parser = value_parser!(u32).range(2..))]
    pub pile: u32,
    /// Lets the group consolidate half of the pile, with the policy for 100 000 deposits a day.
    #[arg(long)]
    pub consolidate: bool,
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
    forwarder_peak_mib: Compared<f64>,
    scan_seconds: Compared<f64>,
    forwards_per_second: Compared<f64>,
    depth_to_accepted_ms: Compared<Percentiles>,
    payment_before_deposits_ms: Compared<Percentiles>,
    payment_while_forwarding_ms: Compared<Percentiles>,
    payment_after_pile_ms: Compared<Percentiles>,
    payment_against_small_pile_ms: Compared<Percentiles>,
    signer_peak_mib: Compared<f64>,
}

struct Bench<'a> {
    testbed: &'a Testbed,
    plan: &'a DepositsPlan,
    progress: Progress,
}

/// Prints progress and a table to standard error and JSON to standard output, and stops the programs that it started.
pub async fn run(plan: DepositsPlan, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let payments = u64::from(LONE_RATE) * (WARM_UP.as_secs() + 4 * u64::from(plan.seconds));
    let options = TestbedOptions {
        size: (plan.threshold, plan.members),
        has_control: true,
        consolidates: plan.consolidate,
        ..TestbedOptions::new(plan.profile, funds_for(payments))
    };
    let progress = Progress::start();
    progress.say(format!("starting a {}-of-{} group", plan.threshold, plan.members));
    let measure = async |testbed: &mut Testbed| Bench { testbed, plan: &plan, progress }.measure().await;
    if let Some(figures) = Testbed::run(&options, stop, measure).await? {
        figures.print();
        println!("{}", serde_json::to_string(&figures)?);
    }
    Ok(())
}

impl Bench<'_> {
    async fn measure(&self) -> anyhow::Result<Figures> {
        let (Testbed { fleet, node, .. }, seconds) = (self.testbed, self.plan.seconds);
        if self.plan.profile == Profile::Production {
            self.pay("to warm up", WARM_UP.as_secs() as u32).await?;
        }
        let before = self.pay("before any deposit", seconds).await?;
        let signer_before = fleet.peak_memory_mib();

        let mut smallest = deposits::start_forwarder(fleet, &node.rpc_url(), 1)?;
        deposits::await_scan(&smallest, SCANNED_WITHIN).await?;
        let least_mib = peak_mib(&smallest)?;
        smallest.kill().await?;
        let (mut forwarder, scan_seconds) = self.scan().await?;

        let while_forwarding = async {
            sleep(BLOCK_INTERVAL * fleet.group.depths().deposit as u32).await;
            self.pay("while deposits are forwarded", seconds).await
        };
        let (depth_to_accepted_ms, during) = tokio::try_join!(self.steady_deposits(), while_forwarding)?;
        let steady_mib = peak_mib(&forwarder)?;

        let forwards_per_second = self.pile_up(&mut forwarder).await?;
        match self.plan.consolidate {
            true => self.consolidate_half().await?,
            false => self.testbed.bury_deposits(self.plan.pile as usize).await?,
        }
        let after = self.pay("after the pile", seconds).await?;
        let against_small_pile = self.pay_against_small_pile().await?;
        Ok(Figures {
            forwarder_peak_mib: Compared {
                measured: steady_mib.max(peak_mib(&forwarder)?),
                floor: least_mib,
            },
            scan_seconds,
            forwards_per_second,
            depth_to_accepted_ms,
            payment_before_deposits_ms: before,
            payment_while_forwarding_ms: during,
            payment_after_pile_ms: after,
            payment_against_small_pile_ms: against_small_pile,
            signer_peak_mib: Compared { measured: fleet.peak_memory_mib(), floor: signer_before },
        })
    }

    async fn pay(&self, when: &str, seconds: u32) -> anyhow::Result<Compared<Percentiles>> {
        compare::payments(self.testbed, when, seconds, &self.progress).await
    }

    /// Starts the forwarder, and measures the time until it has derived and scanned all addresses.
    async fn scan(&self) -> anyhow::Result<(Service, Compared<f64>)> {
        let Testbed { fleet, node, .. } = self.testbed;
        self.progress.say(format!("starting a forwarder for {} accounts", self.plan.accounts));
        let (began, forwarder) =
            (Instant::now(), deposits::start_forwarder(fleet, &node.rpc_url(), self.plan.accounts)?);
        deposits::await_scan(&forwarder, SCANNED_WITHIN).await?;
        let measured = began.elapsed().as_secs_f64();
        let watched = forwarder.metric("watched_accounts").await.context("the forwarder does not respond")?;
        self.progress.say(format!("requesting the UTXOs of {watched} addresses with a plain client"));
        let floor = floor::scan(node, &fleet.group, watched as u32).await?.as_secs_f64();
        Ok((forwarder, Compared { measured, floor }))
    }

    /// The time from the depth of a deposit until the chain accepts its forward. The floor is the time from the submission
    /// of the deposit itself until the chain accepts it.
    async fn steady_deposits(&self) -> anyhow::Result<Compared<Percentiles>> {
        let (Testbed { fleet, node, .. }, plan) = (self.testbed, self.plan);
        self.progress.say(format!("making {} deposits a second for {} s", plan.rate, plan.seconds));
        let (mut log, mut clock) = (ChainLog::start(node).await?, interval(Duration::from_secs(1)));
        let (mut forwards, mut submitted) = (Vec::new(), Vec::new());
        for _ in 0..plan.seconds {
            clock.tick().await;
            let payments =
                Vec::from_iter((0..plan.rate).map(|_| (rand::random::<u32>() % plan.accounts, DEPOSIT)));
            let utxos = deposits::submit(node, &fleet.group, &payments).await?;
            submitted.extend(vec![UNIX_EPOCH.elapsed()?; utxos.len()]);
            forwards.extend(forwards_of(&fleet.group, &payments, utxos));
            log.catch_up().await?;
        }
        log.await_all(&forwards, &self.progress).await?;
        let (mut delays, mut floors) = (Vec::new(), Vec::new());
        for (forward, submitted) in forwards.iter().zip(submitted) {
            let paid = log.daa_score_of(forward.inputs[0].previous_outpoint.transaction_id)?;
            let (deep, forwarded) = (paid + fleet.group.depths().deposit, log.daa_score_of(forward.id())?);
            ensure!(forwarded >= deep, "the forward {} came before the depth of its deposit", forward.id());
            // The virtual block is one ahead of the last block.
            delays.push(log.time_at(forwarded)?.saturating_sub(log.time_at(deep - 1)?));
            floors.push(log.time_at(paid)?.saturating_sub(submitted));
        }
        Ok(Compared { measured: percentiles(delays), floor: percentiles(floors) })
    }

    /// Forwards a second, of deposits that are all deep enough. A plain client submits one half, and then a new forwarder
    /// finds the other half with its scan.
    async fn pile_up(&self, forwarder: &mut Service) -> anyhow::Result<Compared<f64>> {
        let (Testbed { fleet, node, .. }, plan) = (self.testbed, self.plan);
        forwarder.kill().await?;
        self.progress.say(format!("making {} deposits while no forwarder runs", plan.pile));
        let payments = Vec::from_iter((0..plan.pile).map(|number| (number % plan.accounts, DEPOSIT)));
        let forwards =
            forwards_of(&fleet.group, &payments, deposits::pay(node, &fleet.group, &payments).await?);
        self.testbed.bury_deposits(1).await?;
        let (own, plain) = forwards.split_at(forwards.len() / 2);
        let mut log = ChainLog::start(node).await?;
        self.progress.say("forwarding one half with a plain client");
        tokio::try_join!(compare::submit(node, plain), log.await_all(plain, &self.progress))?;
        self.progress.say("forwarding the other half with the forwarder");
        forwarder.restart().await?;
        let forwarded = log.await_all(own, &self.progress).await;
        forwarded
            .with_context(|| format!("if the forwarder is paused, lower --pile\n{}", forwarder.log()))?;
        deposits::await_scan(forwarder, SCANNED_WITHIN).await?;
        Ok(Compared { measured: log.per_second(own)?, floor: log.per_second(plain)? })
    }

    /// Leaves the group with many UTXOs, and with many consolidations that are not final.
    async fn consolidate_half(&self) -> anyhow::Result<()> {
        self.testbed.bury_deposits(1).await?;
        // A group may keep twice its largest pool.
        let target = (self.plan.pile as usize / 2).max(2 * MAX_POOL);
        self.testbed.await_consolidation(target, &self.progress).await.context("lower --pile")
    }

    /// Gives the control group a small pile, so that its payments have two inputs too. The remaining difference is the cost
    /// of the pile's size.
    async fn pay_against_small_pile(&self) -> anyhow::Result<Compared<Percentiles>> {
        let Testbed { control, node, .. } = self.testbed;
        let control = control.as_ref().context("the testbed has no control group")?;
        let utxos = (SMALL_PILE + LONE_RATE * self.plan.seconds) as usize;
        self.progress.say(format!("giving the control group {utxos} small UTXOs"));
        node.fund_many(&control.address(), DEPOSIT, utxos).await?;
        control.await_coins(utxos, SEEN_WITHIN).await?;
        self.testbed.bury_deposits(1).await?;
        self.pay("against a small pile", self.plan.seconds).await
    }
}

impl Figures {
    fn print(&self) {
        compare::print_heading();
        self.forwarder_peak_mib.print("forwarder's peak memory, MiB");
        self.scan_seconds.print("start and scan, s");
        self.forwards_per_second.print("forwards a second");
        self.depth_to_accepted_ms.print("depth → forward accepted");
        self.payment_before_deposits_ms.print("payment before any deposit");
        self.payment_while_forwarding_ms.print("payment while forwarding");
        self.payment_after_pile_ms.print("payment after the pile");
        self.payment_against_small_pile_ms.print("payment against a small pile");
        self.signer_peak_mib.print("largest signer's peak memory, MiB");
    }
}

pub(super) fn forwards_of(
    group: &Group,
    payments: &[(u32, Sompi)],
    utxos: Vec<Outpoint>,
) -> Vec<Transaction> {
    let deposits = Deposits::of(group.wallet());
    let paid = payments.iter().zip(utxos);
    paid.filter_map(|(&(account, amount), utxo)| deposits.forward(Account(account), utxo, amount)).collect()
}

fn peak_mib(forwarder: &Service) -> anyhow::Result<f64> {
    let kib = forwarder
        .peak_memory_kib()
        .with_context(|| format!("the forwarder has ended\n{}", forwarder.log()))?;
    Ok(kib as f64 / 1_024.0)
}
