//! Runs a kaspad in this process. It keeps its data in a folder and is used by method calls.

use std::{
    env,
    fs::{self, Permissions},
    net::SocketAddr,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    sync::Arc,
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use anyhow::{Context, anyhow, bail};
use futures::future::try_join_all;
use kaspa_consensus_core::{
    block::Block,
    config::params::{BlockrateParams, SIMNET_PARAMS},
};
use kaspa_consensusmanager::ConsensusManager;
use kaspa_core::{core::Core, signals::Shutdown};
use kaspa_rpc_core::api::rpc::RpcApi;
use kaspad_lib::{args::Args, daemon::create_core_with_runtime};
use serde_json::json;
use tokio::{sync::oneshot, time::timeout};

use crate::memory::Memory;

/// Files that one node may hold open. Several nodes share one process's limit.
const OPEN_FILES: i32 = 256;

/// How long a folder may stay locked after another node of this process has left it.
const LOCKED_FOR: Duration = Duration::from_secs(10);

/// A kaspad may never stop after one of its threads has panicked. One that has begun a pruning proof finishes it first,
/// which can take over a minute on a busy machine.
const STOPS_WITHIN: Duration = Duration::from_secs(300);

/// Sompi that each block usually brings: 10 000 KAS, so that one block funds a whole demonstration.
pub(crate) const SUBSIDY: u64 = 10_000 * igra_group::SOMPI_PER_KAS;

/// How a daemon is set up.
#[derive(Clone, Debug)]
pub(crate) struct DaemonOptions {
    pub data: PathBuf,
    /// None for a node that is used by method calls only.
    pub rpc: Option<SocketAddr>,
    pub p2p: SocketAddr,
    /// In DAA score.
    pub coinbase_maturity: u64,
    /// The reward of each new block, in sompi.
    pub subsidy: u64,
    /// None: it remembers its whole chain.
    pub memory: Option<Memory>,
}

/// A running kaspad. It must be stopped with [`Daemon::stop`]. If it is only dropped, its threads go on.
pub(crate) struct Daemon {
    core: Arc<Core>,
    rpc: Arc<dyn RpcApi>,
    workers: Vec<JoinHandle<()>>,
}

impl Daemon {
    /// Starts a node on simnet. It makes blocks at once, and looks for no other nodes.
    pub(crate) async fn start(options: &DaemonOptions) -> anyhow::Result<Self> {
        let args = arguments(options)?;
        if options.memory.is_some() {
            share_scratch_folder(&env::temp_dir())?;
        }
        let deadline = Instant::now() + LOCKED_FOR;
        loop {
            let args = args.clone();
            // kaspad panics if it cannot open its folder. In a separate task the panic is an error that can be handled.
            match tokio::task::spawn_blocking(move || open(&args)).await {
                Ok(daemon) => return Ok(daemon),
                Err(error) if Instant::now() > deadline => {
                    return Err(anyhow!(error)).with_context(|| {
                        format!("could not start a kaspa node in {}", options.data.display())
                    });
                }
                Err(_) => tokio::time::sleep(Duration::from_millis(100)).await,
            }
        }
    }

    /// The node's interface, called directly and not over a network.
    pub(crate) fn rpc(&self) -> &Arc<dyn RpcApi> {
        &self.rpc
    }

    /// Lets the node validate many blocks or bare headers at once, as in a download. Parents must come first.
    pub(crate) async fn insert(&self, blocks: Vec<Block>) -> anyhow::Result<()> {
        let manager = self.core.find(ConsensusManager::IDENT).context("kaspad has no consensus")?;
        let manager = manager
            .into_any_arc()
            .downcast::<ConsensusManager>()
            .ok()
            .context("kaspad has another consensus")?;
        let session = manager.consensus().session().await;
        let tasks = blocks.into_iter().map(|block| session.validate_and_insert_block(block));
        try_join_all(tasks.map(|task| task.virtual_state_task)).await?;
        Ok(())
    }

    /// Stops the node and closes its folder.
    pub(crate) async fn stop(self) -> anyhow::Result<()> {
        let Self { core, rpc, workers } = self;
        drop(rpc);
        let (stopped, has_stopped) = oneshot::channel();
        // A blocking task of tokio would keep its runtime from ending.
        thread::spawn(move || {
            core.shutdown();
            core.join(workers);
            drop(core);
            stopped.send(())
        });
        let ended = timeout(STOPS_WITHIN, has_stopped).await;
        ended.context("the kaspa node does not stop")?.context("could not stop the kaspa node")
    }
}

/// kaspad prunes in one temporary folder for all users, and panics if it may not write there. So the folder gets the
/// permissions of `/tmp`, and an ordinary user can run tests after root has.
fn share_scratch_folder(temporary: &Path) -> anyhow::Result<()> {
    let folder = temporary.join("rusty-kaspa");
    if fs::create_dir(&folder).is_ok() {
        fs::set_permissions(&folder, Permissions::from_mode(0o1777))?;
    }
    let advice =
        || format!("kaspad cannot write to {}: remove it, or set TMPDIR to another folder", folder.display());
    tempfile::tempdir_in(&folder).map(drop).with_context(advice)
}

fn open(args: &Args) -> Daemon {
    let (core, rpc) = create_core_with_runtime(&Default::default(), args, OPEN_FILES);
    let workers = core.start();
    Daemon { core, rpc, workers }
}

fn arguments(options: &DaemonOptions) -> anyhow::Result<Args> {
    fs::create_dir_all(&options.data)
        .with_context(|| format!("could not make {}", options.data.display()))?;
    Ok(Args {
        simnet: true,
        appdir: Some(text(&options.data)?.to_owned()),
        no_log_files: true,
        rpclisten: options.rpc.map(|address| address.to_string().parse()).transpose()?,
        disable_grpc: options.rpc.is_none(),
        listen: Some(options.p2p.to_string().parse()?),
        unsafe_rpc: true,
        utxoindex: true,
        enable_unsynced_mining: true,
        // A block template must contain transactions that were submitted a moment before.
        block_template_cache_lifetime: Some(1),
        outbound_target: 0,
        disable_upnp: true,
        disable_dns_seeding: true,
        yes: true,
        ram_scale: 0.1,
        async_threads: 2,
        override_params_file: Some(text(&write_parameters(options)?)?.to_owned()),
        ..Args::default()
    })
}

/// The parameters of simnet with two changes: coins of the miner can be spent soon, and there are plenty of them. A
/// node with a memory also forgets.
fn write_parameters(options: &DaemonOptions) -> anyhow::Result<PathBuf> {
    let blockrate =
        BlockrateParams { coinbase_maturity: options.coinbase_maturity, ..SIMNET_PARAMS.blockrate.clone() };
    let mut parameters = match options.memory {
        Some(memory) => memory.parameters(blockrate),
        None => json!({ "blockrate": blockrate }),
    };
    parameters["pre_deflationary_phase_base_subsidy"] = options.subsidy.into();
    let file = options.data.join("parameters.json");
    fs::write(&file, parameters.to_string())
        .with_context(|| format!("could not write {}", file.display()))?;
    Ok(file)
}

fn text(path: &Path) -> anyhow::Result<&str> {
    let Some(text) = path.to_str().filter(|text| !text.contains('~')) else {
        bail!("kaspad cannot use the folder {}", path.display());
    };
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_user_may_write_to_the_scratch_folder_and_an_unusable_one_is_named() {
        let [new, taken] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        fs::write(taken.path().join("rusty-kaspa"), "").unwrap();

        for _ in 0..2 {
            share_scratch_folder(new.path()).unwrap();
        }

        assert_eq!(
            fs::metadata(new.path().join("rusty-kaspa")).unwrap().permissions().mode() & 0o7777,
            0o1777
        );
        assert!(share_scratch_folder(taken.path()).unwrap_err().to_string().contains("TMPDIR"));
    }
}
