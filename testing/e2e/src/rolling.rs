//! A new image reaches the members one after another, while the group pays.

use std::{
    cell::Cell,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail, ensure};
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::{
    api::{Ask, submit},
    fleet::{MEMBERS, condition_of},
    kubectl::MISSING_IMAGE,
    stage::Stage,
    status,
};

const SUBMITTED: [&str; 4] = ["submitted", "accepted", "settled", "paid"];

/// After this long, a client asks another member.
const ATTEMPT: Duration = Duration::from_secs(3);

/// What happened to the payments during the changes.
struct Paid {
    count: u64,
    slowest: Duration,
    /// The smallest number of members that were ready at the same time.
    fewest_ready: usize,
}

pub async fn settings_arrive_one_by_one(stage: &Stage) -> Result<String> {
    let paid = while_paying(stage, "rolling", change_settings(stage)).await?;
    Ok(format!("a missing image stopped at the first member; {paid}"))
}

/// Pays once a second during some work, which must always leave a quorum ready. Says how the payments went.
pub async fn while_paying(
    stage: &Stage,
    name: &str,
    work: impl Future<Output = Result<()>>,
) -> Result<String> {
    let is_over = Cell::new(false);
    let changes = async {
        let changed = work.await;
        is_over.set(true);
        changed
    };
    let (paid, changed) = tokio::join!(pay_until(stage, name, &is_over), changes);
    changed?;
    let Paid { count, slowest, fewest_ready } = paid?;
    ensure!(fewest_ready >= 2, "only {fewest_ready} members were ready at the same time");
    Ok(format!("{count} payments meanwhile, the slowest submitted after {:.1} s", slowest.as_secs_f64()))
}

async fn change_settings(stage: &Stage) -> Result<()> {
    let first = pods(stage).await?;
    let image = |name: Option<&str>| json!({"image": name, "imagePullPolicy": "Never", "rollout": {"deadline": "20s"}});
    let next = stage.environment.next_signer_image.as_str();
    stage.fleet.change(image(Some(next))).await?;
    stage.fleet.wait_for_change().await?;
    let second = pods(stage).await?;
    ensure!(replaced(&first, &second) == 3, "Ready came before every member had the new image");
    let pod = stage.fleet.pod_json("gamma").await?;
    ensure!(pod["spec"]["containers"][0]["image"] == next, "{}", pod["spec"]);

    stage.fleet.change(image(Some(MISSING_IMAGE))).await?;
    let status = stage.fleet.condition("Progressing", "False", 90).await?;
    let stalled = condition_of(&status, "Progressing")["message"].as_str().unwrap_or_default();
    ensure!(stalled.contains("ImagePull") || stalled.contains("ErrImage"), "{status}");
    let third = pods(stage).await?;
    ensure!(replaced(&second, &third) == 1, "the missing image reached more than one member");
    status::holds(stage, &["can pay, with 2 of 3"]).await?;
    stage.fleet.change(image(None)).await?;
    stage.fleet.wait_for_change().await
}

async fn pods(stage: &Stage) -> Result<Vec<Value>> {
    let mut uids = Vec::new();
    for member in MEMBERS {
        uids.push(stage.fleet.pod_json(member).await?["metadata"]["uid"].clone());
    }
    Ok(uids)
}

fn replaced(before: &[Value], after: &[Value]) -> usize {
    before.iter().zip(after).filter(|(before, after)| before != after).count()
}

/// Pays about once a second.
async fn pay_until(stage: &Stage, name: &str, is_over: &Cell<bool>) -> Result<Paid> {
    let mut paid = Paid { count: 0, slowest: Duration::ZERO, fewest_ready: usize::MAX };
    while !is_over.get() {
        let begun = Instant::now();
        let ready = pay(stage, &format!("e2e-{name}-{}", paid.count)).await?;
        paid.count += 1;
        paid.slowest = paid.slowest.max(begun.elapsed());
        paid.fewest_ready = paid.fewest_ready.min(ready);
        sleep(Duration::from_secs(1).saturating_sub(begun.elapsed())).await;
    }
    Ok(paid)
}

/// Asks members that are ready, as the group's Service would, until one has submitted the payment. Returns how many were
/// ready.
async fn pay(stage: &Stage, id: &str) -> Result<usize> {
    let ask = Ask { id, recipient: &stage.recipient, sompi: 100_000_000 };
    for _ in 0..10 {
        let status = stage.fleet.status().await?;
        let members = status["members"].as_array().context("the status has a line for each member")?;
        let ready: Vec<&str> = members
            .iter()
            .filter(|line| line["ready"] == true)
            .filter_map(|line| line["name"].as_str())
            .collect();
        // The last one is the last to be restarted.
        for member in ready.iter().rev() {
            let asked = async {
                let api = stage.member_api(member).await?;
                api.event_in(&submit(&api, &ask).await?, &SUBMITTED, 3).await
            };
            // A connection to a pod that has just ended may never answer.
            if timeout(ATTEMPT, asked).await.is_ok_and(|asked| asked.is_ok()) {
                return Ok(ready.len());
            }
        }
    }
    bail!("no member pays {id}")
}
