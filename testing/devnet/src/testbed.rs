//! Starts a Kaspa node and a funded group with the settings of a profile.

mod security;

use std::{
    collections::BTreeMap,
    path::PathBuf,
    sync::Arc,
    time::{Duration, Instant},
};

use anyhow::ensure;
use igra_config::{ConsolidateRule, InternalFees, LogConfig, PolicyFile, TimingConfig};
use igra_group::{Depths, SOMPI_PER_KAS, Sompi};
use serde::Serialize;
use tokio::{process::Command, time::sleep};

use crate::{
    Fleet, FleetOptions, Node, NodeOptions,
    control::Control,
    fleet::DEPTHS,
    progress::Progress,
    reserve::{ReserveOptions, TestReserve},
    signer_binary,
    up::fresh_address,
};
use security::start_amended;
pub use security::start_secured;
pub(crate) use security::{confirm_policy, daily_limit, sign_next_policy};

pub(crate) const BLOCK_INTERVAL: Duration = Duration::from_millis(100);
/// The node prunes after five minutes, so that it does so within a run.
const PRUNING_DEPTH: u64 = 3_000;
/// Transactions of strangers in each block.
const STRANGERS: usize = 2;
const PREPARED_UTXOS: usize = 600;
const READY_WITHIN: Duration = Duration::from_secs(120);

/// The settings of a chain, a wallet and a group. Each profile has ten blocks a second and signed requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum Profile {
    /// Mainnet's depths, one deposit, a pruning node with other traffic, TLS, tokens, and a policy signed by owners.
    #[default]
    Production,
    /// The same with 600 UTXOs and change that is spendable after one block, so that no payment waits for change.
    Prepared,
    /// 600 UTXOs, finality after three seconds, a quiet chain, plain HTTP and no owners.
    Quick,
}

/// How a [`Testbed`] is set up.
#[derive(Clone, Debug)]
pub struct TestbedOptions {
    pub profile: Profile,
    /// The threshold and the number of members.
    pub size: (u8, u8),
    pub funds: Sompi,
    /// The policy's `batch.waitMs`.
    pub batch_wait_ms: u64,
    /// Whether the API's rate limit is 10 000 requests a second instead of the default.
    pub raises_rate_limit: bool,
    /// The node prunes deeper blocks, unless the profile is [`Profile::Quick`]. It mines more than these at its start.
    pub pruning_depth: u64,
    /// Whether the node prunes at all. One that does adjusts its difficulty so fast that it overflows within some ten
    /// thousand blocks at full speed.
    pub prunes: bool,
    /// See [`Node::start_with_small_rewards`].
    pub has_small_rewards: bool,
    /// None: that of the profile.
    pub final_depth: Option<u64>,
    /// None: the `igra-signer` beside this program.
    pub signer_bin: Option<PathBuf>,
    /// Whether a second group with the same settings and funds uses the node, for comparison.
    pub has_control: bool,
    /// The `igra-signer` of that second group. None: the same as that of the first.
    pub control_signer_bin: Option<PathBuf>,
    /// Whether the policy has the `consolidate` and `internalFees` for 100 000 deposits a day.
    pub consolidates: bool,
    /// Further rules. Spending limits and approval tiers replace those of the profile.
    pub policy: PolicyFile,
    /// Changes a signed policy before its owners sign it. Its rules may name them as approvers.
    pub amend: fn(&mut PolicyFile),
    /// A funded reserve in the policy. The control group has none.
    pub reserve: Option<ReserveOptions>,
}

/// A node and a group that is ready to pay.
pub struct Testbed {
    pub node: Node,
    pub fleet: Fleet,
    /// See [`TestbedOptions::has_control`].
    pub control: Option<Fleet>,
    /// See [`TestbedOptions::reserve`]. Its refill job is not started.
    pub reserve: Option<TestReserve>,
    /// An address that has not been paid yet. The policy allows every address.
    pub recipient: String,
    profile: Profile,
}

impl TestbedOptions {
    /// A 2-of-3 group with default limits.
    pub fn new(profile: Profile, funds: Sompi) -> Self {
        Self {
            profile,
            size: (2, 3),
            funds,
            batch_wait_ms: 0,
            raises_rate_limit: false,
            pruning_depth: PRUNING_DEPTH,
            prunes: true,
            has_small_rewards: false,
            final_depth: None,
            signer_bin: None,
            has_control: false,
            control_signer_bin: None,
            consolidates: false,
            policy: PolicyFile::default(),
            amend: |_| (),
            reserve: None,
        }
    }
}

impl Testbed {
    /// Starts everything, does the work, and stops everything again, also after an error. Returns None if `stop` resolves
    /// first.
    pub async fn run<T>(
        options: &TestbedOptions,
        stop: impl Future<Output = ()>,
        work: impl AsyncFnOnce(&mut Self) -> anyhow::Result<T>,
    ) -> anyhow::Result<Option<T>> {
        let profile = options.profile;
        let rpc = igra_ports::free_port()?;
        let prepare = async |signer_bin: Option<&PathBuf>| {
            let usual = fleet_options(options, format!("grpc://{rpc}"))?;
            let signer_bin = signer_bin.unwrap_or(&usual.signer_bin).clone();
            Fleet::prepare(FleetOptions { signer_bin: signer_binary(Some(signer_bin))?, ..usual }).await
        };
        let fleet = prepare(None).await?;
        let control = match options.has_control {
            true => Some(prepare(options.control_signer_bin.as_ref()).await?),
            false => None,
        };
        let reserve = options.reserve.as_ref().map(|it| TestReserve::create(&fleet, it)).transpose()?;
        if let Some(reserve) = &reserve {
            reserve.add_to_policy(&fleet)?;
        }
        let memory = (options.prunes && profile != Profile::Quick).then_some(options.pruning_depth);
        let node = NodeOptions {
            rpc: Some(rpc),
            block_interval: Some(BLOCK_INTERVAL),
            memory,
            ..NodeOptions::default()
        };
        if memory.is_some() {
            eprintln!("  mining until the Kaspa node has pruned its first blocks");
        }
        let node = match options.has_small_rewards {
            true => Node::start_with_small_rewards(node).await?,
            false => Node::start(node).await?,
        };
        let mut testbed = Self { node, fleet, control, reserve, recipient: fresh_address(), profile };
        let whole = async {
            eprintln!("  starting the signers");
            let mut depths = profile.depths();
            depths.final_ = options.final_depth.unwrap_or(depths.final_);
            for fleet in std::iter::once(&mut testbed.fleet).chain(&mut testbed.control) {
                start_signers(fleet, options, depths).await?;
            }
            eprintln!("  depositing the funds, and mining until they can be spent");
            testbed.fund(options.funds).await?;
            work(&mut testbed).await
        };
        let outcome = tokio::select! {
            outcome = whole => outcome.map(Some),
            () = stop => Ok(None),
        };
        let mut stopped = testbed.fleet.stop().await;
        if let Some(control) = testbed.control {
            stopped = stopped.and(control.stop().await);
        }
        testbed.node.stop().await?;
        outcome.and_then(|result| stopped.map(|()| result))
    }

    /// Adds UTXOs of this amount, and waits until the group can spend them.
    pub async fn add_utxos(&self, amount: Sompi, count: usize) -> anyhow::Result<()> {
        if count == 0 {
            return Ok(());
        }
        self.node.fund_many(&self.fleet.address(), amount, count).await?;
        self.bury_deposits(count).await
    }

    /// Serves the node's control API, which has the faucet, on a free port of loopback.
    pub async fn serve_control_api(&self) -> anyhow::Result<Control> {
        Control::serve(Arc::new(self.node.handle()), igra_ports::free_port()?).await
    }

    /// `igra pay` with the group's URLs, policy and credentials. It runs in the fleet's folder.
    pub fn igra_pay(&self) -> anyhow::Result<Command> {
        igra_pay(&self.fleet)
    }

    async fn fund(&self, funds: Sompi) -> anyhow::Result<()> {
        let utxos = if self.profile == Profile::Production { 1 } else { PREPARED_UTXOS };
        for fleet in self.fleets() {
            match utxos {
                1 => self.node.deposit(&fleet.address(), funds).await?,
                _ => self.node.fund_many(&fleet.address(), Sompi(funds.0 / utxos as u64), utxos).await?,
            }
        }
        if let Some(reserve) = &self.reserve {
            reserve.fund(&self.node).await?;
        }
        self.bury_deposits(utxos).await?;
        if self.profile != Profile::Quick {
            self.node.admit_strangers(STRANGERS).await?;
        }
        Ok(())
    }

    /// Waits until the group has so many UTXOs, and mines blocks until every UTXO has the depth `deposit`.
    pub(crate) async fn bury_deposits(&self, utxos: usize) -> anyhow::Result<()> {
        // Members seldom read a wallet with many UTXOs, because that takes long.
        let within = READY_WITHIN + Duration::from_millis(5) * utxos as u32;
        self.fleet.await_coins(utxos, within).await?;
        // In steps, so that the node prunes no block before the signers have read it.
        for _ in 0..10 {
            self.node.mine(self.profile.depths().deposit.div_ceil(10)).await?;
            let daa_score = self.node.state().await?.virtual_daa_score;
            for fleet in self.fleets() {
                fleet.await_daa_score(daa_score, within).await?;
            }
        }
        Ok(())
    }

    /// Waits until the group has at most `target` UTXOs.
    pub(crate) async fn await_consolidation(&self, target: usize, progress: &Progress) -> anyhow::Result<()> {
        let (mut fewest, mut since) = (usize::MAX, Instant::now());
        loop {
            let utxos = self.node.utxos(&self.fleet.address()).await?.len();
            if utxos <= target {
                return Ok(());
            }
            if utxos < fewest {
                (fewest, since) = (utxos, Instant::now());
            }
            ensure!(since.elapsed() < READY_WITHIN, "consolidation has stopped at {fewest} UTXOs");
            progress.say(format!("consolidating {utxos} UTXOs down to {target}"));
            sleep(Duration::from_secs(10)).await;
        }
    }

    fn fleets(&self) -> impl Iterator<Item = &Fleet> {
        std::iter::once(&self.fleet).chain(&self.control)
    }
}

impl Profile {
    fn depths(self) -> Depths {
        match self {
            Self::Production => Depths::default(),
            Self::Prepared => Depths { coin: 1, ..Depths::default() },
            Self::Quick => DEPTHS,
        }
    }
}

pub(crate) fn igra_pay(fleet: &Fleet) -> anyhow::Result<Command> {
    let mut pay = fleet.igra(&["pay", "--policy", "alpha/policy.yaml", "--access", "."])?;
    for signer in &fleet.signers {
        pay.arg("--url").arg(signer.api.url());
    }
    Ok(pay)
}

pub(crate) async fn start_signers(
    fleet: &mut Fleet,
    options: &TestbedOptions,
    depths: Depths,
) -> anyhow::Result<()> {
    for signer in &fleet.signers {
        fleet.group = signer.change_config(|config| config.depths = depths)?.group()?;
    }
    fleet.require_approval()?;
    fleet.change_policy(|policy| policy.destinations.anyone = true)?;
    let daily_limit =
        options.funds.saturating_add(options.reserve.as_ref().map_or(Sompi::ZERO, |it| it.funds));
    match options.profile {
        Profile::Quick => fleet.start_signers()?,
        Profile::Production | Profile::Prepared => start_amended(fleet, daily_limit, options.amend).await?,
    }
    fleet.await_ready(READY_WITHIN).await
}

pub(crate) fn fleet_options(options: &TestbedOptions, kaspa_node: String) -> anyhow::Result<FleetOptions> {
    let mut policy = options.policy.clone();
    policy.batch.wait_ms = Some(options.batch_wait_ms);
    if options.consolidates {
        policy.consolidate = Some(ConsolidateRule { coins: 1_000, max_sompi_per_gram: 100 });
        policy.internal_fees = Some(InternalFees { max_sompi: Sompi(400 * SOMPI_PER_KAS), seconds: 86_400 });
    }
    Ok(FleetOptions {
        threshold: options.size.0,
        members: options.size.1,
        quorum: None,
        kaspa_node,
        own_nodes: BTreeMap::new(),
        allow: Vec::new(),
        policy,
        folder: None,
        signer_bin: signer_binary(options.signer_bin.clone())?,
        environment: Vec::new(),
        timing: TimingConfig::default(),
        usual_limits: !options.raises_rate_limit,
        log_level: LogConfig::default().level,
        predecessor: None,
    })
}
