//! `igra-devnet faults` lets a 3-of-4 group pay while its signers and Kaspa nodes fail, and checks what it promises.
//!
//! `schedule` and `timeline` say which fault comes when, and `site` and `volumes` cause it. `client` pays, cancels and
//! deposits meanwhile, and `stops` issues the planned cancels, vetoes, freezes and halts. `observe` reads the chain and the
//! members, `checker` judges each of these views, and `feeds` compares the ledgers at the end.

mod audit;
mod checker;
mod client;
mod commands;
mod feeds;
mod incidents;
mod observe;
mod planned_stop;
mod policy;
mod schedule;
mod site;
mod stops;
mod timeline;
mod volumes;

use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

use anyhow::ensure;
use serde_json::json;
use tokio::time::sleep;

use self::{
    checker::{Checker, Finding, Promise},
    client::{Client, Request},
    observe::{BlockTimes, State, View},
    schedule::{Change, Item, Kind, Schedule},
    site::Site,
    stops::Stops,
    timeline::Timeline,
};

/// The time between two looks at the group.
const STEP: Duration = Duration::from_secs(1);
const PROGRESS_EVERY: Duration = Duration::from_secs(60);
/// Once all nodes work again, everything must end within so many blocks. A lost disk takes twice the depth `final`.
const ENDS_WITHIN: u64 = 5 * site::DEPTHS.final_;

/// The flags of `igra-devnet faults`.
#[derive(Clone, Debug, clap::Args)]
pub struct FaultsPlan {
    /// Decides the faults, the stops, the client's requests and the miners' turns [default: a random one]
    #[arg(long, default_value_t = rand::random::<u32>().into(), hide_default_value = true)]
    seed: u64,
    /// How long random faults come. The run needs some minutes more for each revert, and to end.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=600))]
    minutes: u64,
    /// These faults and stops instead of random ones, as a run prints them: 20-80:stall:alpha,30-50:veto:beta+gamma:held
    #[arg(long, value_delimiter = ',', value_name = "FROM-TO:KIND:MEMBERS", conflicts_with = "minutes")]
    faults: Vec<Item>,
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
    eprintln!("to repeat these faults: --seed {} --faults {schedule}", plan.seed);
    let mut site = Site::prepare(plan.seed, plan.signer_bin, plan.folder).await?;
    let (mut client, mut checker) = (Client::new(plan.seed), Checker::default());
    let mut stops = Stops::new(&schedule.stops);
    let work = async {
        site.start().await?;
        exercise(&mut site, &schedule, &mut client, &mut stops, &mut checker).await
    };
    let outcome = tokio::select! {
        outcome = work => outcome,
        () = stop => Err(anyhow::anyhow!("the run was interrupted")),
    };
    let reverts = site.volumes.reverts;
    let (blocks, stopped) = (site.dag.hub.daa_score().await?, site.stop().await);
    let report = json!({
        "seed": plan.seed,
        "faults": schedule.to_string(),
        "blocks": blocks,
        "requests": client.requests.len(),
        "void": client.requests.iter().filter(|request| request.is_void()).count(),
        "deposits": client.deposits.len(),
        "stops": schedule.stops.len(),
        "bindingStops": stops.succeeded,
        "reverts": reverts,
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
    stops: &mut Stops,
    checker: &mut Checker,
) -> anyhow::Result<()> {
    let (began, mut timeline) = (Instant::now(), Timeline::new(schedule));
    let (mut healed_at, mut shown, mut times) = (None, began, BlockTimes::new());
    let mut view = View::default();
    loop {
        while let Some(change) = timeline.next_due(site, &view, client).await? {
            eprintln!("{:>5} s  {change}", timeline.second());
            cause(&change, site, client).await?;
        }
        let second = timeline.second();
        site.replace_next_disk(&view, second).await?;
        for member in std::mem::take(&mut site.forgetful) {
            checker.forget(member);
            client.lose_sight_of(member);
            client.requests.iter_mut().for_each(|request| request.states[member] = State::Unknown);
        }
        site.administer(&client.requests).await;
        view = observe::look(site, &mut client.requests, began.elapsed()).await?;
        view.is_halted_by_run = stops.is_halted;
        observe::date_payments(&site.dag.hub, &view, &mut times).await?;
        let known = checker.findings.len();
        checker.judge(&view, &client.requests);
        checker.judge_stops(&view, &client.requests, &site.logs, stops);
        checker.judge_limits(&view, &client.requests, &times);
        stops.step(site, &view, second, &mut client.requests).await?;
        let is_busy = !timeline.has_ended() || !stops.have_ended() || !site.volumes.to_replace.is_empty();
        client.step(site, &view, is_busy && !timeline.is_paused()).await?;
        if shown.elapsed() >= PROGRESS_EVERY {
            eprintln!("{second:>5} s  {view}; {client}");
            shown = Instant::now();
        }
        let mut has_ended = false;
        if !is_busy && !view.node_works.contains(&false) && !checker.awaits_switch() {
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
            let has_read_logs =
                site.logs.iter().flat_map(|log| &log.facts).any(|it| !it.approved().is_empty());
            ensure!(
                has_read_logs || view.payments.is_empty(),
                "no audit log shows an approval, so no stop was judged"
            );
            return Ok(());
        }
        sleep(STEP).await;
    }
}

async fn cause(change: &Change, site: &mut Site, client: &mut Client) -> anyhow::Result<()> {
    match change.kind {
        Kind::Copy if change.begins => {
            // The copies have this request too, and could sign it when its wait ends.
            let mut request = Request::large(client.requests.len());
            stops::send(site, &mut request).await;
            client.requests.push(request);
        }
        Kind::Kill | Kind::LoseDisk | Kind::ShutDown | Kind::Pause if change.begins => {
            change.members.iter().for_each(|member| client.lose_sight_of(*member));
        }
        _other => {}
    }
    site.apply(change).await
}
