//! Drains, upgrades and crashes the machines of a 3-of-4 group with a Kaspa node for each member, while a client pays.
//!
//! Each member and its node have a worker to themselves. A fifth worker is the spare that a managed upgrade adds.

mod client;
mod network;
mod site;

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use tokio::{process::Command, time::sleep};

use self::{
    client::{Client, Late, Waits},
    site::{Manifests, Site},
};
use crate::{process, progress::Progress, stage::Stage, status};

/// How long a slow node takes to catch up. A member trusts a stalled node for 30 seconds, so two slow nodes at once make a
/// payment wait for more than a minute.
const SLOW: Duration = Duration::from_secs(120);
/// The longest wait of a payment while machines are drained, or nodes are replaced.
const PLANNED: Duration = Duration::from_secs(15);
const AFTER_A_CRASH: Duration = Duration::from_secs(60);
/// How long a new machine takes to join the cluster.
const BOOT: Duration = Duration::from_secs(5);
/// Another name of the nodes' image.
const NEXT_IMAGE: &str = "igra.dev/devnet:next";

#[derive(Clone, Copy)]
enum Phase {
    Drains,
    Rollout,
    /// It uses up the spare worker, so it comes last.
    Crash,
}

pub async fn no_payment_is_late(stage: &Stage) -> Result<String> {
    play(stage, "depot", &[Phase::Drains, Phase::Rollout, Phase::Crash]).await
}

pub async fn only_drains(stage: &Stage) -> Result<String> {
    play(stage, "drained", &[Phase::Drains]).await
}

pub async fn only_rollout(stage: &Stage) -> Result<String> {
    play(stage, "reverted", &[Phase::Rollout]).await
}

pub async fn only_crash(stage: &Stage) -> Result<String> {
    play(stage, "crashed", &[Phase::Crash]).await
}

/// Shows that the scenario can fail.
pub async fn released_nodes_delay_a_payment(stage: &Stage) -> Result<String> {
    let progress = &Progress::new();
    let site = &Site::open(stage, "released", Manifests::Released, progress).await?;
    let client = Client::start(site, progress).await?;

    let paid = client.pay_during(AFTER_A_CRASH, revert_a_rollout(site, progress)).await;

    let Err(error) = paid else {
        bail!("no payment was late, so the scenario cannot detect unprotected nodes")
    };
    let late = error.downcast::<Late>()?;
    ensure!(site.network.is_withholding(), "before any node was slow, or afterwards, {late}");
    site.close().await?;
    Ok(format!("as expected, {late}"))
}

async fn play(stage: &Stage, group: &str, phases: &[Phase]) -> Result<String> {
    let progress = &Progress::new();
    let site = &Site::open(stage, group, Manifests::Present, progress).await?;
    let client = Client::start(site, progress).await?;
    let mut all = Waits::default();
    for phase in phases {
        let paying = async {
            let waits = client.pay_during(phase.longest_wait(), phase.run(site, progress)).await?;
            Ok((waits, waits.to_string()))
        };
        all = all.and(progress.step(phase.name(), paying).await?);
    }
    site.close().await?;
    Ok(all.to_string())
}

impl Phase {
    fn name(self) -> &'static str {
        match self {
            Self::Drains => "every machine is drained",
            Self::Rollout => "a rollout of the Kaspa nodes is reverted",
            Self::Crash => "a machine dies without notice",
        }
    }

    fn longest_wait(self) -> Duration {
        match self {
            Self::Drains | Self::Rollout => PLANNED,
            Self::Crash => AFTER_A_CRASH,
        }
    }

    async fn run(self, site: &Site<'_>, progress: &Progress) -> Result<()> {
        match self {
            Self::Drains => drain_every_machine(site, progress).await?,
            Self::Rollout => revert_a_rollout(site, progress).await?,
            Self::Crash => crash_a_machine(site, progress).await?,
        }
        progress.say(site.until_all_are_ready().await?);
        Ok(())
    }
}

/// A managed upgrade adds a machine, drains an old one, and continues as soon as that is empty. It waits for nothing but
/// the PodDisruptionBudgets. Here the drained machine returns as the next new one, and the first node that moves is slow.
async fn drain_every_machine(site: &Site<'_>, progress: &Progress) -> Result<()> {
    let drains = async {
        let (mut new, old) = site.workers.split_last().context("the cluster has no workers")?;
        for machine in old {
            sleep(BOOT).await;
            progress.say(format!("{new} joins, and {machine} is drained"));
            let drain = format!("kubectl drain {machine} --delete-emptydir-data --timeout 6m");
            site.shell.run(&format!("kubectl uncordon {new}; {drain}")).await?;
            new = machine;
        }
        anyhow::Ok(())
    };
    site.network.withhold_blocks();
    tokio::try_join!(drains, let_nodes_catch_up_later(site, progress)).map(drop)
}

/// The StatefulSet replaces its pods from the last to the first. The revert comes when the last one is ready, and the one
/// before it is slow.
async fn revert_a_rollout(site: &Site<'_>, progress: &Progress) -> Result<()> {
    let set_image = |image: &str| {
        format!("kubectl set image statefulset/kaspad kaspad={image} -n {}", site.nodes_namespace())
    };
    progress.say("the nodes get another image");
    site.shell.run(&set_image(NEXT_IMAGE)).await?;
    site.until_node("kaspad-3", |pod| pod.image == NEXT_IMAGE && pod.is_ready).await?;
    site.network.withhold_blocks();
    site.until_node("kaspad-2", |pod| pod.image == NEXT_IMAGE).await?;
    progress.say("kaspad-3 is ready and kaspad-2 is slow; the image is reverted");
    site.shell.run(&set_image(&site.image)).await?;
    let_nodes_catch_up_later(site, progress).await
}

/// A cloud deletes the Node once its machine is gone, and only then does Kubernetes start its pods elsewhere.
async fn crash_a_machine(site: &Site<'_>, progress: &Progress) -> Result<()> {
    let machine = site.until_node("kaspad-0", |pod| pod.is_ready).await?.machine;
    process::output(Command::new(site.shell.stage.environment.xtask()?).args(["cluster", "crash", &machine]))
        .await?;
    progress.say(format!("{machine} has crashed"));
    status::holds_once_it_says(&site.shell, &site.shell.stage.recipient, "can pay, with 3 of 4").await?;
    site.shell
        .run(&format!(
            "kubectl wait node {machine} --for=condition=Ready=Unknown --timeout 2m
             kubectl uncordon {}; kubectl delete node {machine}",
            site.workers.join(" ")
        ))
        .await?;
    progress.say(format!("Kubernetes has noticed; another machine replaces {machine}"));
    site.until_node("kaspad-0", |pod| pod.machine != machine).await.map(drop)
}

async fn let_nodes_catch_up_later(site: &Site<'_>, progress: &Progress) -> Result<()> {
    sleep(SLOW).await;
    site.network.release_blocks();
    progress.say(format!("after {} s, restarted nodes can catch up again", SLOW.as_secs()));
    Ok(())
}
