//! `igra-devnet faults` lets a 3-of-4 group pay while its signers and Kaspa nodes fail, and checks what it promises.
//!
//! `schedule` says which fault comes when, and `site` causes it. `client` pays, cancels and deposits meanwhile. `observe`
//! reads the chain and the members, `checker` judges each of these views, and `feeds` compares the ledgers at the end.

mod checker;
mod client;
mod feeds;
mod observe;
mod schedule;
mod site;

use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

use anyhow::ensure;
use serde_json::json;
use tokio::time::sleep;

use self::{
    checker::{Checker, Finding, Promise},
    client::Client,
    observe::State,
    schedule::{Planned, Schedule},
    site::Site,
};

/// The time between two looks at the group.
const STEP: Duration = Duration::from_secs(1);
const PROGRESS_EVERY: Duration = Duration::from_secs(60);
/// Once all nodes work again, everything must end within so many blocks. A lost disk takes twice the depth `final`.
const ENDS_WITHIN: u64 = 5 * site::DEPTHS.final_;

/// The flags of `igra-devnet faults`.
#[derive(Clone, Debug, clap::Args)]
#[non_exhaustive]
pub struct FaultsPlan {
    /// Decides the faults, the client's requests and the miners' turns.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// How long random faults come. Afterwards the run needs a few minutes to end.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=600))]
    minutes: u64,
    /// These faults instead of random ones, as a run prints them: 20-80:stall:alpha,30-50:kill:beta
    #[arg(long, value_delimiter = ',', value_name = "FROM-TO:KIND:MEMBER", conflicts_with = "minutes")]
    faults: Vec<Planned>,
    /// The igra-signer to run; by default the one beside this program.
    #[arg(long)]
    signer_bin: Option<PathBuf>,
    /// A new directory for keys, logs and databases, which is kept; by default a temporary directory.
    #[arg(long)]
    folder: Option<PathBuf>,
}

/// Prints each fault and finding, and JSON at the end. Fails if the group has broken a promise.
pub async fn run(plan: FaultsPlan, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let schedule = match plan.faults.is_empty() {
        true => Schedule::random(plan.seed, plan.minutes * 60),
        false => Schedule::of(plan.faults)?,
    };
    eprintln!("to repeat these faults: --faults {schedule}");
    let mut site = Site::prepare(plan.seed, plan.signer_bin, plan.folder).await?;
    let (mut client, mut checker) = (Client::new(plan.seed), Checker::default());
    let work = async {
        site.start().await?;
        exercise(&mut site, &schedule, &mut client, &mut checker).await
    };
    let outcome = tokio::select! {
        outcome = work => outcome,
        () = stop => Err(anyhow::anyhow!("the run was interrupted")),
    };
    let (blocks, stopped) = (site.dag.hub.daa_score().await?, site.stop().await);
    let report = json!({
        "seed": plan.seed,
        "faults": schedule.to_string(),
        "blocks": blocks,
        "requests": client.requests.len(),
        "void": client.requests.iter().filter(|request| request.is_void()).count(),
        "deposits": client.deposits.len(),
        "longestWaitInBlocks": checker.longest_wait,
        "findings": checker.findings,
    });
    println!("{report:#}");
    outcome.and(stopped)?;
    ensure!(checker.findings.is_empty(), "the group has broken {} promises", checker.findings.len());
    Ok(())
}

async fn exercise(
    site: &mut Site,
    schedule: &Schedule,
    client: &mut Client,
    checker: &mut Checker,
) -> anyhow::Result<()> {
    let (began, mut changes) = (Instant::now(), schedule.changes());
    let (mut healed_at, mut shown) = (None, began);
    loop {
        let second = began.elapsed().as_secs();
        while let Some(change) = changes.pop_front_if(|change| change.second <= second) {
            eprintln!("{second:>5} s  {change}");
            if site.apply(change).await? {
                checker.forget(change.member);
                client.requests.iter_mut().for_each(|request| request.states[change.member] = State::Unknown);
            }
        }
        site.confirm_policies().await;
        let view = observe::look(site, &mut client.requests, began.elapsed()).await?;
        let known = checker.findings.len();
        checker.judge(&view, &client.requests);
        client.step(site, &view, !changes.is_empty()).await?;
        if shown.elapsed() >= PROGRESS_EVERY {
            eprintln!("{second:>5} s  {view}; {client}");
            shown = Instant::now();
        }
        let mut has_ended = false;
        if changes.is_empty() && !view.node_works.contains(&false) {
            let left = match client.unfinished(&view) {
                Some(left) => Some((Promise::EndsAfterHealing, left)),
                None => feeds::difference(site, client).await?.map(|text| (Promise::FeedsEqualChain, text)),
            };
            has_ended =
                left.is_none() || view.daa_score > *healed_at.get_or_insert(view.daa_score) + ENDS_WITHIN;
            let findings =
                left.filter(|_| has_ended).map(|(promise, text)| Finding { second, promise, text });
            checker.findings.extend(findings);
        }
        checker.findings[known..]
            .iter()
            .for_each(|found| eprintln!("{second:>5} s  FINDING: {}", found.text));
        if has_ended {
            return Ok(());
        }
        sleep(STEP).await;
    }
}
