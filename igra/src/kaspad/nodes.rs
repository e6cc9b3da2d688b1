//! Chooses among the Kaspa nodes of `--node`. Each connection is tried with the node after the last one, so a node is
//! used until it fails, stands still, falls behind or goes backwards.

use std::{
    sync::{Arc, Mutex, MutexGuard},
    time::Instant,
};

use anyhow::{Result, bail};
use clap::Args;
use igra_group::Network;
use igra_tx::node::{BlockAge, Lag, Progress};

use super::Kaspad;
use crate::terminal::{in_words, now};

/// Where the Kaspa node is.
#[derive(Args, Debug)]
pub struct NodeFlags {
    /// A Kaspa node that runs with --utxoindex. Repeat it for spare nodes: the next one is used when a node fails or stalls
    #[arg(long, required = true, value_name = "GRPC://HOST:PORT", value_parser = grpc_url)]
    node: Vec<String>,
}

/// The Kaspa nodes of a command that connects more than once.
pub struct Nodes {
    /// The first one has the turn.
    urls: Vec<String>,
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
        Nodes { urls: self.node.clone(), network, progress }
    }

    /// Connects to the first usable Kaspa node.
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
            let url = self.urls[0].clone();
            self.urls.rotate_left(1);
            match Kaspad::connect(url, self.network, self.progress.clone()).await {
                Err(error) if self.urls.len() > 1 => causes.push(in_words(&error)),
                result => return result,
            }
        }
        bail!("none of the Kaspa nodes is usable: {}", causes.join("; "))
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

fn grpc_url(text: &str) -> Result<String, String> {
    text.starts_with("grpc://").then(|| text.to_owned()).ok_or_else(|| "expected grpc://HOST:PORT".to_owned())
}
