//! Measures payments that come one after another, and compares them with the floor.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use anyhow::{Context, bail};
use serde_json::{Value, json};
use tokio::time::{sleep, sleep_until};

use super::floor;
use crate::{
    Fleet, Node, Seen, Testbed,
    load::AMOUNT,
    percentiles::{Percentiles, percentiles},
    phases::Phases,
};

const SUBMITTED_WITHIN: Duration = Duration::from_secs(30);

/// Sends requests at least `apart` from each other. Prints a table, and returns its figures.
pub(super) async fn measure(testbed: &Testbed, events: usize, apart: Duration) -> anyhow::Result<Value> {
    let Testbed { fleet, node, recipient, .. } = testbed;
    let memory_kib = fleet.signers.iter().filter_map(|signer| signer.memory_kib()).max();
    let (mut times, signer) = (Vec::new(), &fleet.signers[0].api);
    let before = Phases::read(&signer.metrics().await?);
    for at in 0..events {
        let next = Instant::now() + apart;
        times.push(one(fleet, node, recipient, at).await?);
        sleep_until(next.into()).await;
    }
    let (latency, phases) = (percentiles(times), Phases::read(&signer.metrics().await?).since(&before));
    let floor = floor::measure(fleet, node).await?;
    let sum = |of: fn(&Percentiles) -> f64| floor.iter().map(|(_, part)| of(part)).sum::<f64>();
    let whole = Percentiles { p50: sum(|part| part.p50), p95: sum(|part| part.p95) };
    eprintln!("\n{:<28}{:>10}{:>10}", "ms", "p50", "p95");
    for (name, part) in &floor {
        eprintln!("  {name:<26}{:>10.2}{:>10.2}", part.p50, part.p95);
    }
    eprintln!("{:<28}{:>10.2}{:>10.2}", "floor", whole.p50, whole.p95);
    for (phase, mean) in &phases {
        eprintln!("  {:<26}{mean:>10.2}", format!("taken → {phase}, mean"));
    }
    eprintln!("{:<28}{:>10.2}{:>10.2}", "event in → submitted", latency.p50, latency.p95);
    eprintln!("{:<28}{:>10.2}", "times the floor", latency.p50 / whole.p50);
    Ok(json!({
        "eventToSubmittedMs": latency,
        "phasesMeanMs": BTreeMap::from_iter(phases),
        "floorMs": whole,
        "floorPartsMs": BTreeMap::from_iter(floor),
        "signerMemoryKib": memory_kib,
    }))
}

/// The time from the request until the node has the transaction, whichever signer submitted it.
async fn one(fleet: &Fleet, node: &Node, recipient: &str, at: usize) -> anyhow::Result<Duration> {
    let (signer, body) = (&fleet.signers[0].api, fleet.request(&format!("bench-{at}"), recipient, AMOUNT));
    let start = Instant::now();
    let receipt = signer.post_event(&body).await?;
    if !receipt.status.is_success() {
        bail!("the event was not taken: {} {}", receipt.status, receipt.body);
    }
    let event = receipt.body["event"].as_str().context("the receipt names no event")?.to_owned();
    loop {
        let view = signer.event(&event).await?.body;
        if let Some(transaction) = view["transaction"].as_str()
            && node.transaction(transaction).await? != Seen::Unknown
        {
            return Ok(start.elapsed());
        }
        if start.elapsed() > SUBMITTED_WITHIN {
            bail!("event {at} was not submitted in time: {view}");
        }
        sleep(Duration::from_millis(1)).await;
    }
}
