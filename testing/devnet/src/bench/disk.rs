//! `igra-devnet disk` measures the disk space that a signer keeps for each deposit, and for the consolidation that spends it.

use std::{fs, path::Path, time::Duration};

use anyhow::ensure;
use clap::value_parser;
use igra_config::{ConsolidateRule, InternalFees};
use igra_group::{Depths, SOMPI_PER_KAS, Sompi};
use serde::Serialize;
use serde_json::json;

use super::{compare, deposits::forwards_of};
use crate::{Fleet, Profile, Testbed, TestbedOptions, deposits, progress::Progress, rewards};

const DEPOSIT: Sompi = Sompi(5 * SOMPI_PER_KAS);
/// Fewer deposits than these may stay unspent.
const CONSOLIDATED_FROM: u32 = 100;
/// More than the largest run needs.
const INTERNAL_FEES: Sompi = Sompi(10_000 * SOMPI_PER_KAS);
const READY_WITHIN: Duration = Duration::from_secs(120);
/// The measured signer's `audit.dir`, in the fleet's folder.
const AUDIT_FILES: &str = "audit";

/// The size of a run.
#[derive(Clone, Debug, clap::Args)]
pub struct DiskPlan {
    /// How many deposits of each kind the group receives.
    #[arg(long, default_value_t = 10_000, value_parser = value_parser!(u32).range(1_000..=40_000))]
    pub deposits: u32,
    /// How many members must sign a payment.
    #[arg(long, default_value_t = 2)]
    pub threshold: u8,
    /// How many members the group has.
    #[arg(long, default_value_t = 3)]
    pub members: u8,
}

#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
enum Kind {
    Reward,
    Direct,
    Forwarded,
}

#[derive(Clone, Copy, Serialize)]
#[serde(rename_all = "camelCase")]
struct Bytes {
    database: u64,
    audit_files: u64,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Figure {
    kind: Kind,
    bytes_per_deposit: Bytes,
}

/// Prints progress and a table to standard error and JSON to standard output, and stops the programs that it started.
pub async fn run(plan: DiskPlan, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let final_depth = Depths::default().settled;
    let mut options = TestbedOptions {
        size: (plan.threshold, plan.members),
        final_depth: Some(final_depth),
        prunes: false,
        ..TestbedOptions::new(Profile::Production, Sompi(1_000 * SOMPI_PER_KAS))
    };
    options.policy.consolidate = Some(ConsolidateRule { coins: CONSOLIDATED_FROM, max_sompi_per_gram: 100 });
    options.policy.internal_fees = Some(InternalFees { max_sompi: INTERNAL_FEES, seconds: 86_400 });
    let progress = Progress::start();
    progress.say(format!("starting a {}-of-{} group", plan.threshold, plan.members));
    let work = async |testbed: &mut Testbed| measure(testbed, plan.deposits, &progress).await;
    let Some(figures) = Testbed::run(&options, stop, work).await? else { return Ok(()) };
    eprintln!(
        "\nUnlike the profile production, the depth final is {final_depth}, the Kaspa node does not prune, \
         consolidate.coins is {CONSOLIDATED_FROM}, and internalFees is {INTERNAL_FEES} a day."
    );
    eprintln!("\n{:<44}{:>12}{:>12}", "bytes per deposit, with its consolidation", "database", "audit files");
    for Figure { kind, bytes_per_deposit: Bytes { database, audit_files } } in &figures {
        eprintln!("{:<44}{database:>12}{audit_files:>12}", kind.name());
    }
    println!("{}", json!({"deposits": plan.deposits, "kinds": figures}));
    Ok(())
}

async fn measure(testbed: &mut Testbed, count: u32, progress: &Progress) -> anyhow::Result<Vec<Figure>> {
    write_audit_files(&mut testbed.fleet).await?;
    await_finality(testbed, progress).await?;
    let (mut before, mut figures) = (size(&mut testbed.fleet).await?, Vec::new());
    for kind in [Kind::Reward, Kind::Direct, Kind::Forwarded] {
        progress.say(format!("making {count} {}", kind.name()));
        deposit(testbed, kind, count, progress).await?;
        testbed.await_consolidation(CONSOLIDATED_FROM as usize, progress).await?;
        await_finality(testbed, progress).await?;
        let after = size(&mut testbed.fleet).await?;
        let each = |of: fn(Bytes) -> u64| of(after).saturating_sub(of(before)) / u64::from(count);
        let bytes_per_deposit =
            Bytes { database: each(|it| it.database), audit_files: each(|it| it.audit_files) };
        figures.push(Figure { kind, bytes_per_deposit });
        before = after;
    }
    Ok(figures)
}

async fn write_audit_files(fleet: &mut Fleet) -> anyhow::Result<()> {
    let folder = fleet.folder().join(AUDIT_FILES);
    fs::create_dir(&folder)?;
    let signer = &mut fleet.signers[0];
    signer.stop().await?;
    signer.change_config(|config| config.audit.dir = Some(folder))?;
    signer.start()?;
    fleet.await_ready(READY_WITHIN).await
}

/// Returns when the group can spend the deposits.
async fn deposit(testbed: &Testbed, kind: Kind, count: u32, progress: &Progress) -> anyhow::Result<()> {
    let Testbed { fleet, node, .. } = testbed;
    let address = fleet.address();
    let before = node.balance(&address).await?;
    match kind {
        Kind::Reward => rewards::mine(node, &[fleet], Some(&address), count.into(), progress).await?,
        Kind::Direct => node.fund_many(&address, DEPOSIT, count as usize).await?,
        Kind::Forwarded => {
            let payments = Vec::from_iter((0..count).map(|account| (account, DEPOSIT)));
            let utxos = deposits::pay(node, &fleet.group, &payments).await?;
            await_finality(testbed, progress).await?;
            compare::submit(node, &forwards_of(&fleet.group, &payments, utxos)).await?;
        }
    }
    await_finality(testbed, progress).await?;
    // The fees of forwards and consolidations take less than a hundredth.
    let least = before.saturating_add(Sompi(DEPOSIT.0 / 100 * 99 * u64::from(count)));
    let balance = node.balance(&address).await?;
    ensure!(balance >= least, "not all {} have arrived: the group has {balance}", kind.name());
    Ok(())
}

/// Mines until the transactions in the mempool and on the chain are final, with a margin for full blocks.
async fn await_finality(testbed: &Testbed, progress: &Progress) -> anyhow::Result<()> {
    let Testbed { fleet, node, .. } = testbed;
    rewards::mine(node, &[fleet], None, 2 * fleet.group.depths().final_, progress).await
}

/// The first signer's files after a compaction, which leaves neither deleted rows nor rows that are only in the write-ahead log.
async fn size(fleet: &mut Fleet) -> anyhow::Result<Bytes> {
    let audit_files = fleet.folder().join(AUDIT_FILES);
    let signer = &mut fleet.signers[0];
    signer.stop().await?;
    signer.command(&["debug", "compact"]).await?;
    let database = size_of_files(&signer.store(), "sst")?;
    let bytes = Bytes { database, audit_files: size_of_files(&audit_files, "jsonl")? };
    signer.start()?;
    fleet.await_ready(READY_WITHIN).await?;
    Ok(bytes)
}

fn size_of_files(folder: &Path, extension: &str) -> anyhow::Result<u64> {
    let mut bytes = 0;
    for entry in fs::read_dir(folder)? {
        let file = entry?.path();
        if file.extension().is_some_and(|it| it == extension) {
            bytes += file.metadata()?.len();
        }
    }
    ensure!(bytes > 0, "{} has no .{extension} files", folder.display());
    Ok(bytes)
}

impl Kind {
    fn name(self) -> &'static str {
        match self {
            Self::Reward => "mining rewards",
            Self::Direct => "direct deposits",
            Self::Forwarded => "forwarded deposits",
        }
    }
}
