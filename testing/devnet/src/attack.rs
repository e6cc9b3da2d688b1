//! `igra-devnet attack` runs attacks of clients on a 2-of-3 group, one after the other. Meanwhile an honest client asks
//! for one payment a second.

mod honest;
mod report;
mod vitals;
mod waves;

use std::{
    collections::BTreeMap,
    future::Future,
    path::{Path, PathBuf},
    pin::pin,
    time::Duration,
};

use anyhow::{Context, bail};
use clap::ValueEnum;
use igra_config::{PolicyFile, TimingConfig};
use igra_group::Sompi;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use serde::Serialize;
use tokio::time::sleep;

use crate::{Fleet, FleetOptions, Node, NodeOptions, progress::Progress, signer_binary, up::fresh_address};
use honest::Payments;
use report::Wave;
use vitals::Vitals;

/// The block interval of the real networks.
const BLOCK_INTERVAL: Duration = Duration::from_millis(100);
const READY_WITHIN: Duration = Duration::from_secs(60);

/// Enough coins for the honest payments. A group that only pays now and then has no more.
const COINS: usize = 10;
const COIN: Sompi = Sompi(1_000 * igra_group::SOMPI_PER_KAS);

/// The time with honest payments alone, before and after each attack.
const CALM: Duration = Duration::from_secs(5);

/// The options of the command line.
#[derive(Clone, Debug)]
pub struct AttackOptions {
    /// The attacks to run; all of them if there is none.
    pub only: Vec<Attack>,
    /// How long each attack lasts.
    pub seconds: u32,
    pub signer_bin: Option<PathBuf>,
}

/// An attack that every client can try on a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum Attack {
    /// No attack, to compare the others with
    Nothing,
    /// Events that no transaction can pay, from many clients, each as fast as the rate limit allows
    UnpayableEvents,
    /// 100 ids, each with a different amount at each member, at the same moment
    ContradictedIds,
    /// Answers that nobody reads, on all connections that the API and the admin port accept
    UnreadAnswers,
    /// 500 bodies of 1 MiB whose last byte never comes
    UnfinishedBodies,
}

/// Runs the attacks, prints a table to standard error and JSON to standard output, and stops the programs that it
/// started. Returns an error if there are findings.
pub async fn run(options: AttackOptions, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let mut stop = pin!(stop);
    allow_many_connections()?;
    let signer_bin = signer_binary(options.signer_bin.clone())?;
    let block_interval = Some(BLOCK_INTERVAL);
    let node = Node::start(NodeOptions { block_interval, ..NodeOptions::default() }).await?;
    let (progress, mut waves) = (Progress::start(), Vec::new());
    let wanted = |attack: &&Attack| options.only.is_empty() || options.only.contains(attack);
    for attack in Attack::value_variants().iter().filter(wanted) {
        progress.say(format!("{}: {} s", attack.name(), options.seconds));
        let lasts = Duration::from_secs(options.seconds.into());
        let mut fleet = None;
        let wave = tokio::select! {
            wave = wave(*attack, lasts, &signer_bin, &node, &mut fleet) => wave.map(Some),
            () = &mut stop => Ok(None),
        };
        let stopped = match fleet {
            Some(fleet) => fleet.stop().await,
            None => Ok(()),
        };
        let Some(mut wave) = wave? else { break };
        wave.findings.extend(stopped.err().map(|error| format!("{error:#}")));
        waves.push(wave);
    }
    node.stop().await?;
    if !waves.is_empty() {
        report::print(&waves);
    }
    match waves.iter().map(|wave| wave.findings.len()).sum() {
        0 => Ok(()),
        1 => bail!("1 finding"),
        findings => bail!("{findings} findings"),
    }
}

/// Runs one attack on a new group, with some calm before and after it.
async fn wave(
    attack: Attack,
    lasts: Duration,
    signer_bin: &Path,
    node: &Node,
    started: &mut Option<Fleet>,
) -> anyhow::Result<Wave> {
    let (recipient, accomplice) = (fresh_address(), fresh_address());
    let allow = vec![recipient.clone(), accomplice.clone()];
    let fleet = &*started.insert(Fleet::start(fleet_options(signer_bin, node, allow)).await?);
    fleet.await_ready(READY_WITHIN).await?;
    node.fund_many(&fleet.address(), COIN, COINS).await?;
    fleet.await_coins(COINS, READY_WITHIN).await?;
    let payments = Payments::to(recipient, node).await?;
    let mut vitals = Vitals::of(fleet);
    let attacked = async {
        sleep(CALM).await;
        // All connections of the attack are closed when it ends.
        let taken = waves::run(attack, fleet, &accomplice, lasts).await;
        sleep(CALM).await;
        taken
    };
    let both = async { tokio::join!(attacked, payments.each_second(fleet, lasts + 2 * CALM)) };
    let (taken, honest) = vitals.watch(fleet, both).await;
    vitals.settle(fleet).await;
    Ok(Wave::new(attack, taken?, honest, vitals))
}

impl Attack {
    pub(crate) fn name(self) -> String {
        self.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
    }
}

fn fleet_options(signer_bin: &Path, node: &Node, allow: Vec<String>) -> FleetOptions {
    FleetOptions {
        threshold: 2,
        members: 3,
        quorum: None,
        kaspa_node: node.rpc_url(),
        own_nodes: BTreeMap::new(),
        allow,
        policy: PolicyFile::default(),
        folder: None,
        signer_bin: signer_bin.to_owned(),
        environment: vec![],
        timing: TimingConfig::default(),
        usual_limits: true,
        log_level: "warn".to_owned(),
        predecessor: None,
    }
}

/// Lets this program and the signers open as many files as the system allows.
fn allow_many_connections() -> anyhow::Result<()> {
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum })
        .context("could not raise the limit of open files")
}
