//! `igra-devnet features` times each feature through each interface, with a short and a long history, and with a usual and
//! a tenfold input.

mod site;
mod steps;
mod table;

use std::{path::PathBuf, pin::pin};

use anyhow::ensure;
use clap::value_parser;
use serde_json::json;

use self::{site::Site, steps::Part, table::Run};
use super::{funds_for, history};
use crate::{Profile, Testbed, TestbedOptions, progress::Progress, testbed::daily_limit};

/// The rate at which the sample of a synthetic history is paid.
const SAMPLE_RATE: u32 = 500;
const SHORT_HISTORY: u64 = 1_000;

/// The sizes of the runs, and the programs that are measured.
#[derive(Clone, Debug, clap::Args)]
pub struct FeaturesPlan {
    /// The number of final payments in the long history.
    #[arg(long = "payments", default_value_t = 1_000_000, value_parser = value_parser!(u64).range(SHORT_HISTORY..))]
    pub history: u64,
    /// The usual number of lines in a list, and of requests that a package sends at once.
    #[arg(long, default_value_t = 1_000, value_parser = value_parser!(u32).range(2..=10_000))]
    pub size: u32,
    /// Measure only these parts [default: all]
    #[arg(long, value_enum, value_delimiter = ',')]
    pub only: Vec<Part>,
    /// The folder with `igra` and `igra-signer`. With it, a feature that fails is only reported [default: this program's]
    #[arg(long, value_name = "FOLDER")]
    pub programs: Option<PathBuf>,
    /// The folder `clients` of a clone.
    #[arg(long, value_name = "FOLDER", env = "IGRA_CLIENTS")]
    pub clients: PathBuf,
    /// The folder into which `cargo xtask setup` installs the packages of testing/scripts.
    #[arg(long, value_name = "FOLDER", env = "IGRA_SCRIPTS")]
    pub scripts: PathBuf,
    /// The folder in which synthetic histories are kept between runs. A million payments take about 0.6 GB.
    #[arg(long, value_name = "FOLDER", env = "IGRA_HISTORIES")]
    pub cache: PathBuf,
}

/// Prints progress and a table to standard error and JSON to standard output, and stops the programs that it started.
pub async fn run(plan: FeaturesPlan, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let (mut stop, progress, mut runs) = (pin!(stop), Progress::start(), Vec::new());
    let histories = history::Synthetic::new(&plan.cache, plan.programs.as_deref(), (2, 3), SAMPLE_RATE);
    let sample = TestbedOptions { raises_rate_limit: true, prunes: false, ..options(&plan, plan.history)? };
    let prepare = async |testbed: &mut Testbed| {
        histories.write(testbed, &[SHORT_HISTORY, plan.history], &progress).await
    };
    if Testbed::run(&sample, &mut stop, prepare).await?.is_none() {
        return Ok(());
    }
    for (history, size) in
        [(SHORT_HISTORY, plan.size), (plan.history, plan.size), (SHORT_HISTORY, 10 * plan.size)]
    {
        progress.say(format!("a history of {history} payments, and inputs of {size}"));
        let work = async |testbed: &mut Testbed| {
            histories.add(testbed, history).await?;
            let mut site = Site::prepare(testbed, &plan, progress).await?;
            steps::measure(&mut site, size, &plan.only).await?;
            Ok(Run { history, size, rows: site.rows })
        };
        let Some(run) = Testbed::run(&options(&plan, history)?, &mut stop, work).await? else {
            return Ok(());
        };
        runs.push(run);
    }
    eprintln!("\nUnlike in the profile production, the depth final is {}.\n", history::final_depth());
    eprint!("{}", table::of(&runs));
    println!("{}", json!({"runs": runs}));
    let failed = runs.iter().flat_map(|run| &run.rows).filter(|row| row.cost.is_none()).count();
    ensure!(failed == 0 || plan.programs.is_some(), "{failed} measurements have failed");
    Ok(())
}

fn options(plan: &FeaturesPlan, history: u64) -> anyhow::Result<TestbedOptions> {
    let paid = 1_000 * u64::from(plan.size.max(SAMPLE_RATE));
    let mut options = TestbedOptions {
        final_depth: Some(history::final_depth()),
        signer_bin: plan.programs.as_ref().map(|folder| folder.join("igra-signer")),
        amend: site::amend,
        ..TestbedOptions::new(Profile::Production, funds_for(paid))
    };
    // The last payments of a synthetic history count for the daily limit too.
    options.policy.volumes = daily_limit(funds_for(paid + history))?;
    Ok(options)
}
