//! Chooses among the Kaspa nodes of `--node`. Each connection is tried with the node after the last one, unless a job's
//! surveys have found a better one.

use std::{
    future::pending,
    sync::{Arc, Mutex, MutexGuard},
    time::Instant,
};

use anyhow::{Result, bail};
use clap::Args;
use futures::future::join_all;
use igra_group::Network;
use igra_tx::node::{BlockAge, Choice, Lag, Progress, SURVEY_EVERY, SURVEY_LIMIT, Tip};
use tokio::time::{MissedTickBehavior, interval, timeout};

use super::Kaspad;
use crate::terminal::{in_words, now};

/// Where the Kaspa node is.
#[derive(Args, Debug)]
pub struct NodeFlags {
    /// A Kaspa node that runs with --utxoindex. Repeat it for spare nodes: the first one that works and keeps up is used
    #[arg(long, required = true, value_name = "GRPC://HOST:PORT", value_parser = grpc_url)]
    node: Vec<String>,
}

/// The Kaspa nodes of a command that connects more than once.
pub struct Nodes {
    urls: Vec<String>,
    next: usize,
    choice: Choice,
    network: Network,
    progress: SharedProgress,
}

/// How far the chain has come, according to all connections of a command.
#[derive(Clone)]
pub(super) struct SharedProgress {
    started: Instant,
    progress: Arc<Mutex<Progress>>,
    block_age: Option<Arc<Mutex<BlockAge>>>,
}

impl NodeFlags {
    pub fn on(&self, network: Network) -> Nodes {
        let progress = SharedProgress {
            started: Instant::now(),
            progress: Arc::new(Progress::on(network).into()),
            block_age: None,
        };
        Nodes { urls: self.node.clone(), next: 0, choice: Choice::default(), network, progress }
    }

    pub async fn connect(&self, network: Network) -> Result<Kaspad> {
        self.on(network).connect().await
    }
}

impl Nodes {
    /// Only jobs do this. A command such as `igra reserve lock` is better off with a slow node than with none.
    pub fn leaving_slow_ones(mut self) -> Self {
        self.progress.block_age = Some(Arc::default());
        self
    }

    /// Connects to the next Kaspa node for which [`Kaspad::daa_score`] succeeds.
    pub async fn connect(&mut self) -> Result<Kaspad> {
        let mut causes = Vec::new();
        for _ in 0..self.urls.len() {
            let url = self.urls[self.next].clone();
            self.next = (self.next + 1) % self.urls.len();
            match Kaspad::connect(url, self.network, self.progress.clone()).await {
                Err(error) if self.urls.len() > 1 => causes.push(in_words(&error)),
                result => return result,
            }
        }
        bail!("none of the Kaspa nodes is usable: {}", causes.join("; "))
    }

    /// Waits until another node is better than the last one that was connected. The next connection goes there.
    pub async fn await_better(&mut self) {
        if self.urls.len() == 1 {
            return pending().await;
        }
        let (in_use, mut ticks) =
            ((self.next + self.urls.len() - 1) % self.urls.len(), interval(SURVEY_EVERY));
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        // The first tick is at once. A job that keeps failing must not add a survey to each connection.
        ticks.tick().await;
        loop {
            ticks.tick().await;
            let tips = self.survey().await;
            if let Some(better) = self.choice.note(&tips, in_use, now()) {
                self.next = better;
                return;
            }
        }
    }

    /// Asks all nodes at the same moment, however long they take to connect.
    async fn survey(&self) -> Vec<Option<Tip>> {
        let opening =
            self.urls.iter().map(|url| Kaspad::open(url.clone(), self.network, self.progress.clone()));
        let nodes = join_all(opening.map(|open| timeout(SURVEY_LIMIT, open))).await;
        let asking = nodes.into_iter().map(|node| tokio::spawn(last_tip(node.ok().and_then(Result::ok))));
        join_all(asking).await.into_iter().map(|tip| tip.ok().flatten()).collect()
    }
}

impl SharedProgress {
    pub(super) fn note(&self, url: &str, daa_score: u64) -> Result<(), Lag> {
        self.lock().note(url, daa_score, self.started.elapsed())
    }

    pub(super) fn needs_age(&self) -> bool {
        self.block_age().is_some_and(|age| age.is_due(self.started.elapsed()))
    }

    pub(super) fn note_age(&self, made_seconds: u64) -> Result<(), Lag> {
        self.block_age().map_or(Ok(()), |mut age| age.note(made_seconds, now(), self.started.elapsed()))
    }

    pub(super) fn awaits_block(&self) -> bool {
        self.lock().awaits_block()
    }

    fn block_age(&self) -> Option<MutexGuard<'_, BlockAge>> {
        Some(self.block_age.as_ref()?.lock().expect("nobody panics while noting a timestamp"))
    }

    fn lock(&self) -> MutexGuard<'_, Progress> {
        self.progress.lock().expect("nobody panics while noting a DAA score")
    }
}

/// It runs as a task, so that the connection is closed even if the survey is dropped.
async fn last_tip(node: Option<Kaspad>) -> Option<Tip> {
    let node = node?;
    let tip = timeout(SURVEY_LIMIT, node.tip()).await;
    node.close().await;
    tip.ok()?.ok()
}

fn grpc_url(text: &str) -> Result<String, String> {
    text.starts_with("grpc://").then(|| text.to_owned()).ok_or_else(|| "expected grpc://HOST:PORT".to_owned())
}
