//! Starts the Kaspa nodes, the group and its forwarder, and causes the faults.

use std::{path::PathBuf, time::Duration};

use anyhow::ensure;
use futures::future::try_join_all;
use igra_group::{Depths, SOMPI_PER_KAS, Sompi};

use super::{
    audit::AuditLog,
    policy::{self, DAILY_LIMIT, GUARDIAN},
    schedule::{Change, Kind, MEMBERS},
    volumes::Volumes,
};
use crate::{
    Fleet, FleetOptions, Flow, Profile, Service, SteppedClock, TestbedOptions,
    dag::Dag,
    testbed::{fleet_options, sign_next_policy, start_signers},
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
const BEHIND_SECONDS: i64 = -13 * 3_600;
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
    pub is_paused: [bool; MEMBERS.len()],
    pub volumes: Volumes,
    /// The members that have lost records since the run last took this list.
    pub forgetful: Vec<usize>,
    clocks: Vec<SteppedClock>,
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
        let mut fleet = Fleet::prepare(FleetOptions { folder, ..fleet_options(&options, nowhere)? }).await?;
        let clocks = try_join_all(MEMBERS.map(|_| SteppedClock::build())).await?;
        fleet.signers.iter_mut().zip(&clocks).for_each(|(signer, clock)| signer.use_clock(clock));
        eprintln!("starting {} Kaspa nodes", MEMBERS.len() + 1);
        let dag = Dag::start(MEMBERS.len(), seed).await?;
        Ok(Self {
            dag,
            fleet,
            forwarder: None,
            recipient: fresh_address(),
            logs: Default::default(),
            is_killed: Default::default(),
            is_paused: Default::default(),
            volumes: Volumes::default(),
            forgetful: Vec::new(),
            clocks,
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
        let mut options = TestbedOptions::new(Profile::Production, DAILY_LIMIT.most);
        options.amend = policy::amend;
        start_signers(&mut self.fleet, &options, DEPTHS).await?;
        let hub = &self.dag.hub;
        hub.submit(&hub.unsent_payment(&self.fleet.address(), FUNDS).await?).await?;
        let mut forward = vec!["deposits", "forward", "--accounts", &accounts];
        forward.extend(nodes.iter().flat_map(|url| ["--node", url]));
        let forwarder =
            self.forwarder.insert(Service::start("forwarder", &forward, &self.fleet, &self.fleet)?);
        forwarder.await_ready(READY_WITHIN).await?;
        self.fleet.await_coins(1, READY_WITHIN).await
    }

    /// Begins or ends a fault.
    pub(super) async fn apply(&mut self, change: &Change) -> anyhow::Result<()> {
        let Change { kind, ref members, begins, .. } = *change;
        match kind {
            Kind::Revert if begins => self.take_snapshots(members)?,
            Kind::Revert => self.revert(members).await?,
            Kind::Copy if begins => {
                let running = Vec::from_iter(members.iter().copied().filter(|member| {
                    self.responds(*member) && !self.volumes.recovering.contains_key(member)
                }));
                self.volumes.copies = self.fleet.start_copies(&running)?;
            }
            Kind::Copy => self.volumes.copies.clear(),
            Kind::NewDisks => self.volumes.to_replace.extend(members.iter().filter(|_| begins)),
            Kind::RemoveGuardian => {
                let guardians = Vec::from_iter((!begins).then(|| GUARDIAN.to_owned()));
                sign_next_policy(&self.fleet, |policy| policy.restrictions.guardians.clone_from(&guardians))
                    .await?;
            }
            _of_each_member => {
                for member in members {
                    self.apply_to(*member, kind, begins).await?;
                }
            }
        }
        Ok(())
    }

    /// Whether the member's process runs, and is not paused.
    pub(super) fn responds(&self, member: usize) -> bool {
        !self.is_killed[member] && !self.is_paused[member]
    }

    async fn apply_to(&mut self, member: usize, kind: Kind, begins: bool) -> anyhow::Result<()> {
        self.is_killed[member] = if matches!(kind, Kind::Kill | Kind::LoseDisk | Kind::ShutDown) {
            begins
        } else {
            self.is_killed[member]
        };
        self.is_paused[member] = if kind == Kind::Pause { begins } else { self.is_paused[member] };
        let during = |flow: Flow| if begins { flow } else { Flow::OPEN };
        match kind {
            Kind::Kill | Kind::LoseDisk | Kind::ShutDown if !begins => self.fleet.signers[member].start()?,
            Kind::Kill => self.fleet.signers[member].kill().await?,
            Kind::LoseDisk => self.lose_disk(member).await?,
            Kind::ShutDown => _ = self.fleet.signers[member].stop().await?,
            Kind::Pause if begins => self.fleet.signers[member].pause()?,
            Kind::Pause => self.fleet.signers[member].unpause()?,
            Kind::ClocksBehind => self.clocks[member].set(if begins { BEHIND_SECONDS } else { 0 })?,
            Kind::Revert | Kind::Copy | Kind::NewDisks | Kind::RemoveGuardian => {
                unreachable!("it strikes a set of members")
            }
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
        Ok(())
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
}
