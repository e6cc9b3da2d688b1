//! `igra-devnet books` measures what the books cost: how much clients that follow the feed slow payments, and how much
//! memory `igra show statement` needs. The floors are the same load without such clients, and the statement of an empty group.

use std::{
    future::Future,
    path::Path,
    process::Stdio,
    time::{Duration, Instant, UNIX_EPOCH},
};

use anyhow::{Context, ensure};
use futures::future::try_join_all;
use serde_json::{Value, json};
use tokio::{
    io::{AsyncBufReadExt, BufReader},
    process::Command,
    time::sleep,
};

use crate::{
    ApiClient, Fleet, Node, Profile, Testbed, TestbedOptions, bench,
    fleet::{igra_binary, status_kib},
    http_client,
    load::{self, LoadReport},
    progress::Progress,
    up::fresh_address,
};

/// Whether each run has followers. The first only warms up, because a new group is faster than one at work. In the order
/// of the others, a store that grows slows both kinds alike.
const RUNS: [bool; 5] = [false, false, true, true, false];

/// Sends `rate` requests a second in five runs, of `seconds` each. Prints JSON.
pub async fn run(rate: u32, seconds: u32, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    ensure!(rate > 0 && seconds > 0, "no payments, nothing to measure");
    // The feed has only final payments, which take an hour with mainnet's depths.
    let funds = bench::funds_for(u64::from(rate) * u64::from(seconds) * RUNS.len() as u64);
    let options = TestbedOptions { raises_rate_limit: true, ..TestbedOptions::new(Profile::Quick, funds) };
    if let Some(figures) =
        Testbed::run(&options, stop, async |testbed| measure(testbed, rate, seconds).await).await?
    {
        println!("{figures:#}");
    }
    Ok(())
}

async fn measure(Testbed { fleet, node, .. }: &Testbed, rate: u32, seconds: u32) -> anyhow::Result<Value> {
    let (progress, igra, recipients) = (Progress::start(), igra_binary()?, RUNS.map(|_| fresh_address()));
    let floor = final_statement(&igra, fleet, node).await?;
    let (mut alone, mut followed) = (Vec::new(), Vec::new());
    for (has_followers, recipient) in RUNS.into_iter().zip(&recipients) {
        let paying = load::run(fleet, node, recipient, rate, seconds, &progress);
        let following = try_join_all(fleet.signers.iter().map(|signer| follow(&signer.api)));
        tokio::select! {
            report = paying => if has_followers { &mut followed } else { &mut alone }.push(report?),
            failed = following, if has_followers => drop(failed?),
        }
    }
    let warm_up = alone.remove(0);
    let statement = final_statement(&igra, fleet, node).await?;
    let ratio =
        |of: fn(&LoadReport) -> f64| followed.iter().map(of).sum::<f64>() / alone.iter().map(of).sum::<f64>();
    Ok(json!({
        "followedToAlone": {
            "submittedPerSecond": ratio(|report| report.submitted_per_second),
            "p50": ratio(|report| report.event_to_submitted_ms.p50),
            "signersCores": ratio(|report| report.signers_cores),
        },
        "statement": statement, "floorStatement": floor, "warmUp": warm_up, "alone": alone, "followed": followed,
    }))
}

/// Follows the feed from its present end. It returns only with an error.
async fn follow(signer: &ApiClient) -> anyhow::Result<()> {
    let (client, mut start) = (http_client(), format!("since={}", UNIX_EPOCH.elapsed()?.as_secs()));
    loop {
        let answer = client.get(format!("{}/v1/feed?wait=8&limit=2000&{start}", signer.url())).send().await?;
        let page: Value = answer.error_for_status()?.json().await?;
        start = format!("after={}", page["next"].as_str().context("the page has no cursor")?);
    }
}

/// Waits until the books end with the coins at the node, and measures one statement of all of them.
async fn final_statement(igra: &Path, fleet: &Fleet, node: &Node) -> anyhow::Result<Value> {
    let (url, began) = (fleet.signers[0].api.url(), Instant::now());
    let coins = loop {
        let coins: u64 = node.utxos(&fleet.address()).await?.iter().map(|coin| coin.amount_sompi).sum();
        let now = UNIX_EPOCH.elapsed()?.as_secs();
        let end: Value = http_client().get(format!("{url}/v1/feed?since={now}")).send().await?.json().await?;
        let is_idle = fleet.signers[0].api.group().await?.body["liveSessions"] == 0;
        if is_idle && end["balanceSompi"].as_str() == Some(&coins.to_string()) {
            let compared = end["through"].as_u64().map(|through| through + 1);
            while http_client().get(format!("{url}/v1/feed?limit=0")).send().await?.json::<Value>().await?["through"].as_u64() < compared {
                sleep(Duration::from_millis(500)).await;
            }
            break coins;
        }
        ensure!(
            began.elapsed() < Duration::from_secs(600),
            "the books end with {end}, and the node shows {coins} sompi"
        );
        sleep(Duration::from_millis(500)).await;
    };
    let mut command = Command::new(igra);
    command
        .args(["show", "statement", "--output", "json", "--url", &url])
        .stdout(Stdio::piped())
        .kill_on_drop(true);
    let (began, mut child) =
        (Instant::now(), command.spawn().with_context(|| format!("could not run {}", igra.display()))?);
    let process = child.id().context("it has just started")?;
    let mut lines = BufReader::new(child.stdout.take().context("its output is a pipe")?).lines();
    let (mut count, mut payments, mut peak_kib, mut last) = (0_u64, 0, None, String::new());
    while let Some(line) = lines.next_line().await? {
        if count.is_multiple_of(100) {
            peak_kib = peak_kib.max(status_kib(process, "VmHWM:"));
        }
        (count, payments) = (count + 1, payments + u64::from(line.contains(r#""kind":"paid""#)));
        last = line;
    }
    ensure!(
        child.wait().await?.success() && last.contains(&format!(r#""closingSompi":"{coins}""#)),
        "the statement ends with {last}"
    );
    let signer_mib = fleet.signers[0].memory_kib().map(|kib| kib / 1024);
    Ok(
        json!({"payments": payments, "seconds": began.elapsed().as_secs_f64(), "peakMib": peak_kib.map(|kib| kib / 1024), "signerMib": signer_mib}),
    )
}
