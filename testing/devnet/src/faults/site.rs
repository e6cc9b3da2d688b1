//! Starts the Kaspa nodes, the group and its forwarder, and causes the faults.

use std::{fs, path::PathBuf, time::Duration};

use anyhow::ensure;
use igra_group::{Depths, SOMPI_PER_KAS, Sompi};

use super::{
    audit::AuditLog,
    policy::{self, DAILY_LIMIT},
    schedule::{Change, Kind, MEMBERS},
};
use crate::{
    Fleet, FleetOptions, Flow, Profile, Service, TestbedOptions,
    dag::Dag,
    testbed::{confirm_policy, fleet_options, start_signers},
    up::fresh_address,
};

/// Mainnet's `coin`. The others are shorter, so that a run sees many payments and quarantines end.
pub(super) const DEPTHS: Depths = Depths { coin: 100, deposit: 100, settled: 100, final_: 600 };
/// The group's quorum, which is also its threshold.
pub(super) const QUORUM: usize = 3;
pub(super) const ACCOUNTS: u32 = 3;
/// For each member, the members whose nodes it uses. Two have a spare, and two have none.
pub(super) const NODES: [&[usize]; MEMBERS.len()] = [&[0, 2], &[1, 3], &[2], &[3]];
pub(super) const FORWARDERS_NODES: &[usize] = &[1, 2];

const FUNDS: Sompi = Sompi(100_000 * SOMPI_PER_KAS);
const READY_WITHIN: Duration = Duration::from_secs(120);
/// A node fetches one block in each round trip, so with this one its download is slow.
const SLOW: Flow = Flow::Delayed(Duration::from_millis(600));

/// Everything that runs. It must be stopped with [`Site::stop`].
pub(super) struct Site {
    pub dag: Dag,
    pub fleet: Fleet,
    pub forwarder: Option<Service>,
    pub recipient: String,
    pub logs: [AuditLog; MEMBERS.len()],
    pub is_killed: [bool; MEMBERS.len()],
    /// The member that has lost its disk last, until it is ready again.
    recovering: Option<usize>,
}

impl Site {
    /// Starts the nodes. No signer runs yet.
    pub(super) async fn prepare(
        seed: u64,
        signer_bin: Option<PathBuf>,
        folder: Option<PathBuf>,
    ) -> anyhow::Result<Self> {
        if let Some(folder) = &folder {
            ensure!(!folder.exists(), "{} exists already: name a new directory", folder.display());
        }
        let mut options = TestbedOptions::new(Profile::Production, FUNDS);
        (options.size, options.signer_bin) = ((QUORUM as u8, MEMBERS.len() as u8), signer_bin);
        let nowhere = "grpc://127.0.0.1:1".to_owned();
        let fleet = Fleet::prepare(FleetOptions { folder, ..fleet_options(&options, nowhere)? }).await?;
        eprintln!("starting {} Kaspa nodes", MEMBERS.len() + 1);
        let dag = Dag::start(MEMBERS.len(), seed).await?;
        Ok(Self {
            dag,
            fleet,
            forwarder: None,
            recipient: fresh_address(),
            logs: Default::default(),
            is_killed: Default::default(),
            recovering: None,
        })
    }

    /// Starts the signers and the forwarder, and funds the group with one deposit.
    pub(super) async fn start(&mut self) -> anyhow::Result<()> {
        eprintln!("starting the signers in {}", self.fleet.folder().display());
        let urls = |nodes: &[usize]| Vec::from_iter(nodes.iter().map(|at| self.dag.peers[*at].rpc.rpc_url()));
        for (signer, nodes) in self.fleet.signers.iter().zip(NODES) {
            signer.change_config(|config| config.kaspa_node.endpoints = urls(nodes))?;
        }
        let (accounts, nodes) = (ACCOUNTS.to_string(), urls(FORWARDERS_NODES));
        // The profile takes its daily limit from the funds.
        let options = TestbedOptions::new(Profile::Production, DAILY_LIMIT.most);
        start_signers(&mut self.fleet, &options, DEPTHS, policy::amend).await?;
        let hub = &self.dag.hub;
        hub.submit(&hub.unsent_payment(&self.fleet.address(), FUNDS).await?).await?;
        let mut forward = vec!["deposits", "forward", "--accounts", &accounts];
        forward.extend(nodes.iter().flat_map(|url| ["--node", url]));
        let forwarder =
            self.forwarder.insert(Service::start("forwarder", &forward, &self.fleet, &self.fleet)?);
        forwarder.await_ready(READY_WITHIN).await?;
        self.fleet.await_coins(1, READY_WITHIN).await
    }

    /// Begins or ends a fault. Returns whether the member has lost its database.
    pub(super) async fn apply(&mut self, change: Change) -> anyhow::Result<bool> {
        let Change { kind, member, begins, .. } = change;
        if matches!(kind, Kind::Kill | Kind::LoseDisk) {
            self.is_killed[member] = begins;
        }
        let during = |flow: Flow| if begins { flow } else { Flow::OPEN };
        match kind {
            Kind::Kill | Kind::LoseDisk if !begins => self.fleet.signers[member].start()?,
            Kind::Kill => self.fleet.signers[member].kill().await?,
            Kind::LoseDisk => return self.lose_disk(member).await,
            Kind::Cut => self.dag.peers[member].rpc.set(during(Flow::Cut)),
            Kind::Mute => self.dag.peers[member].rpc.set(during(Flow::Held)),
            Kind::Stall | Kind::Lag | Kind::Resync | Kind::CatchUp if !begins => self.dag.heal(member).await,
            Kind::Stall => self.dag.disturb(member, Flow::Held).await?,
            Kind::Lag => {
                // Over a slow link, a node would keep up by downloading many blocks at once.
                self.dag.disturb(member, Flow::Held).await?;
                self.dag.trickle(member, false, Duration::from_millis(300));
            }
            Kind::CatchUp => {
                self.dag.empty(member).await?;
                self.dag.trickle(member, true, Duration::from_millis(200));
            }
            Kind::Resync => {
                self.dag.empty(member).await?;
                self.dag.disturb(member, SLOW).await?;
            }
        }
        Ok(false)
    }

    /// Does what the administrator of a new disk must do: confirm the owners' policy.
    pub(super) async fn confirm_policies(&mut self) {
        let Some(member) = self.recovering else { return };
        let signer = &self.fleet.signers[member];
        let Ok(group) = signer.api.group().await else { return };
        if group.body["signedPolicy"]["confirmed"] == false {
            // A signer that has just started refuses, and the next step tries again.
            let _ = confirm_policy(&self.fleet, signer).await;
        } else if signer.api.is_ready().await {
            self.recovering = None;
        }
    }

    /// The programs that have ended by themselves.
    pub(super) fn crashed(&mut self) -> Vec<&'static str> {
        let signers = self.fleet.signers.iter_mut().zip(self.is_killed).zip(MEMBERS);
        let signers = signers
            .filter_map(|((signer, is_killed), name)| (!is_killed && !signer.is_running()).then_some(name));
        let forwarder = self.forwarder.as_mut().is_some_and(|forwarder| !forwarder.is_running());
        signers.chain(forwarder.then_some("the forwarder")).collect()
    }

    pub(super) async fn stop(self) -> anyhow::Result<()> {
        drop(self.forwarder);
        self.fleet.stop().await.and(self.dag.stop().await)
    }

    /// The group tolerates one faulty member, so no second one loses its disk before the first has recovered.
    async fn lose_disk(&mut self, member: usize) -> anyhow::Result<bool> {
        let signer = &mut self.fleet.signers[member];
        signer.kill().await?;
        if *self.recovering.get_or_insert(member) != member {
            eprintln!("         {} keeps its disk, because another member is still recovering", signer.name);
            return Ok(false);
        }
        self.logs[member].read_before_loss(signer).await;
        fs::remove_dir_all(&signer.data_dir)?;
        Ok(true)
    }
}
