//! Runs a group of signer processes on this machine. Each has its own keys, configuration and ports, and can be started
//! and stopped alone.

mod volumes;

use std::{
    collections::BTreeMap,
    fs::File,
    net::{Ipv4Addr, SocketAddr},
    num::NonZero,
    path::{Path, PathBuf},
    process::{ExitStatus, Stdio},
    time::{Duration, Instant},
};

use anyhow::{Context, bail, ensure};
use igra_config::{
    ApiSource, Config, DestinationRule, GroupConfig, LogConfig, LogFormat, MemberConfig, PolicyFile,
    PredecessorConfig, SourceRule, TimingConfig,
};
use igra_group::{Depths, Group, Network, Sompi};
use igra_ports::free_port;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use serde_json::Value;
use tempfile::TempDir;
use tokio::{
    process::{Child, Command},
    time::{sleep, timeout},
};

use crate::{ApiClient, SteppedClock, approver::ApproverKey};

/// The names of members, in the order they are made.
const NAMES: [&str; 15] = [
    "alpha", "beta", "gamma", "delta", "epsilon", "zeta", "eta", "theta", "iota", "kappa", "lambda", "mu",
    "nu", "xi", "omicron",
];

/// Requests per second that a signer of a fleet takes from one client: more than a test sends.
const RATE: NonZero<u32> = NonZero::new(10_000).expect("10 000 is not 0");

/// With these depths a payment is final within seconds.
pub(crate) const DEPTHS: Depths = Depths { coin: 1, deposit: 1, settled: 10, final_: 30 };

/// The certificate of a group with TLS, in the fleet's folder.
pub(crate) const CERTIFICATE: &str = "tls.crt";

/// How long a signer may take to end after SIGTERM.
const ENDS_WITHIN: Duration = Duration::from_secs(25);

/// How a fleet is set up.
#[derive(Clone, Debug)]
pub struct FleetOptions {
    pub threshold: u8,
    pub members: u8,
    /// None: the default of the group.
    pub quorum: Option<u8>,
    /// `grpc://host:port`.
    pub kaspa_node: String,
    /// Members that use another Kaspa node: name and URL.
    pub own_nodes: BTreeMap<String, String>,
    /// Addresses that may be paid.
    pub allow: Vec<String>,
    /// The rest of the policy. The fleet sets its destinations and sources.
    pub policy: PolicyFile,
    /// None: a folder that is removed with the fleet.
    pub folder: Option<PathBuf>,
    pub signer_bin: PathBuf,
    /// Environment variables for every signer.
    pub environment: Vec<(String, String)>,
    pub timing: TimingConfig,
    /// Signers have their default rate limit for each client, and not one of 10 000 requests a second.
    pub usual_limits: bool,
    /// As in `log.level` of the configuration.
    pub log_level: String,
    /// The group whose coins move to this one.
    pub predecessor: Option<PredecessorConfig>,
}

/// A group and its running signers.
pub struct Fleet {
    pub group: Group,
    pub signers: Vec<Signer>,
    folder: Folder,
    approver: Option<ApproverKey>,
}

/// One signer: its files, its ports, and its process while it runs.
pub struct Signer {
    pub name: String,
    pub api: ApiClient,
    pub config_file: PathBuf,
    /// The folder of its store. Nobody else may use it while the signer runs.
    pub data_dir: PathBuf,
    /// The file for its standard output and standard error.
    pub log_file: PathBuf,
    signer_bin: PathBuf,
    environment: Vec<(String, String)>,
    process: Option<Child>,
}

enum Folder {
    Kept(PathBuf),
    Passing(TempDir),
}

impl Fleet {
    /// The source in the policy of every fleet. Everybody who reaches a signer's API may ask for payments.
    pub const SOURCE: &str = "devnet";

    /// Makes keys and configurations and starts all signers. They may still be looking for each other.
    pub async fn start(options: FleetOptions) -> anyhow::Result<Self> {
        let mut fleet = Self::prepare(options).await?;
        fleet.start_signers()?;
        Ok(fleet)
    }

    /// Makes keys and configurations. No signer runs yet.
    pub async fn prepare(options: FleetOptions) -> anyhow::Result<Self> {
        let folder = match &options.folder {
            Some(folder) => Folder::Kept(std::path::absolute(folder)?),
            None => Folder::Passing(tempfile::tempdir()?),
        };
        let mut members = Vec::new();
        for name in NAMES.iter().take(usize::from(options.members)) {
            members.push(keygen(&options.signer_bin, name, &folder.path().join(name)).await?);
        }
        let shared = group_config(&options, members)?;
        let group = shared.group()?;
        let mut signers = Vec::new();
        for member in &shared.members {
            let config = config_for(&shared, member, &options, &folder.path().join(&member.name))?;
            signers.push(Signer::prepare(config, &options, &folder.path().join(&member.name))?);
        }
        Ok(Self { group, signers, folder, approver: None })
    }

    /// From now on, each request needs the signature of an approver, which [`Self::request`] adds.
    pub fn require_approval(&mut self) -> anyhow::Result<()> {
        let approver = ApproverKey::generate();
        self.change_policy(|policy| approver.guard(Self::SOURCE, policy))?;
        approver.save_in(self.folder())?;
        self.approver = Some(approver);
        Ok(())
    }

    /// The body of a request that the signers take.
    pub fn request(&self, id: &str, recipient: &str, amount: Sompi) -> Value {
        match &self.approver {
            Some(approver) => approver.request(&self.group, Self::SOURCE, id, recipient, amount),
            None => ApiClient::request(Self::SOURCE, id, recipient, amount),
        }
    }

    /// Starts all signers of a fleet that was only prepared.
    pub fn start_signers(&mut self) -> anyhow::Result<()> {
        self.signers.iter_mut().try_for_each(Signer::start)
    }

    /// The address of the group.
    pub fn address(&self) -> String {
        self.group.wallet().address().to_string()
    }

    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// An `igra` command that runs in the fleet's folder, and trusts the members' certificate.
    pub fn igra(&self, arguments: &[&str]) -> anyhow::Result<Command> {
        let mut igra = Command::new(igra_binary()?);
        igra.args(arguments).current_dir(self.folder()).kill_on_drop(true);
        if self.is_secured() {
            igra.env("SSL_CERT_FILE", CERTIFICATE);
        }
        Ok(igra)
    }

    /// Whether the members require TLS and a token.
    pub(crate) fn is_secured(&self) -> bool {
        self.folder().join(CERTIFICATE).exists()
    }

    /// Waits until every running signer says that it is ready.
    pub async fn await_ready(&self, within: Duration) -> anyhow::Result<()> {
        let deadline = Instant::now() + within;
        for signer in self.signers.iter().filter(|signer| signer.process.is_some()) {
            signer.await_ready(deadline.saturating_duration_since(Instant::now())).await?;
        }
        Ok(())
    }

    /// Waits until every running signer sees at least this many coins of the group.
    ///
    /// A group may get its first coins only once its members are ready. A signer that starts with an empty store while
    /// its node shows coins of the group must assume that it has forgotten its promises.
    pub async fn await_coins(&self, coins: usize, within: Duration) -> anyhow::Result<()> {
        let what = format!("{coins} coins of the group");
        self.await_seen("coins", coins as u64, &what, within).await
    }

    /// Waits until every running signer has read the chain up to a DAA score.
    pub async fn await_daa_score(&self, daa_score: u64, within: Duration) -> anyhow::Result<()> {
        self.await_seen("virtualDaa", daa_score, &format!("DAA score {daa_score}"), within).await
    }

    /// Waits until every running signer shows at least this number in a field of its view of the group.
    async fn await_seen(&self, field: &str, least: u64, what: &str, within: Duration) -> anyhow::Result<()> {
        let deadline = Instant::now() + within;
        for signer in self.signers.iter().filter(|signer| signer.process.is_some()) {
            loop {
                let seen = signer.api.group().await.ok().and_then(|group| group.body[field].as_u64());
                if seen.is_some_and(|seen| seen >= least) {
                    break;
                }
                if Instant::now() > deadline {
                    bail!("{} does not see {what}, but {}", signer.name, seen.unwrap_or(0));
                }
                sleep(Duration::from_millis(50)).await;
            }
        }
        Ok(())
    }

    /// Processor time that the running signers have used together.
    pub fn cpu_time(&self) -> Duration {
        let ids = self.signers.iter().filter_map(|signer| signer.process.as_ref()?.id());
        ids.map(|id| cpu_time(&id.to_string())).sum()
    }

    /// The highest resident memory of the largest running signer, in MiB.
    pub(crate) fn peak_memory_mib(&self) -> f64 {
        self.signers.iter().filter_map(Signer::peak_memory_kib).max().unwrap_or(0) as f64 / 1_024.0
    }

    /// Changes the policy of all signers, which read it within seconds. The addresses that may be paid and the source
    /// stay.
    pub fn change_policy(&self, change: impl Fn(&mut PolicyFile)) -> anyhow::Result<()> {
        for signer in &self.signers {
            let file = signer.config_file.with_file_name("policy.yaml");
            let mut policy = PolicyFile::load(&file)?;
            change(&mut policy);
            std::fs::write(&file, policy.to_yaml())
                .with_context(|| format!("could not write {}", file.display()))?;
        }
        Ok(())
    }

    /// Stops all signers in order.
    pub async fn stop(mut self) -> anyhow::Result<()> {
        for signer in &self.signers {
            signer.signal(Signal::SIGTERM)?;
            signer.unpause()?;
        }
        for signer in &mut self.signers {
            signer.ended(ENDS_WITHIN).await?;
        }
        Ok(())
    }
}

impl Signer {
    fn prepare(config: Config, options: &FleetOptions, folder: &Path) -> anyhow::Result<Self> {
        let config_file = folder.join("config.yaml");
        std::fs::write(&config_file, config.to_yaml())
            .with_context(|| format!("could not write {}", config_file.display()))?;
        std::fs::write(folder.join("policy.yaml"), policy(options).to_yaml())?;
        Ok(Self {
            name: config.member.clone(),
            api: ApiClient::new(config.api.listen, config.admin.listen),
            config_file,
            data_dir: config.data_dir.clone(),
            log_file: folder.join("signer.log"),
            signer_bin: options.signer_bin.clone(),
            environment: options.environment.clone(),
            process: None,
        })
    }

    /// Changes its configuration, which it reads at its next start.
    pub fn change_config(&self, change: impl FnOnce(&mut Config)) -> anyhow::Result<Config> {
        let mut config = Config::load_with(&self.config_file, [])?;
        change(&mut config);
        std::fs::write(&self.config_file, config.to_yaml())?;
        Ok(config)
    }

    /// Starts the process, which appends to its log file.
    pub fn start(&mut self) -> anyhow::Result<()> {
        let log = File::options().create(true).append(true).open(&self.log_file)?;
        let process = crate::children::prepare(&mut Command::new(&self.signer_bin))
            .arg("run")
            .arg("--config")
            .arg(&self.config_file)
            .envs(self.environment.iter().cloned())
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .kill_on_drop(true)
            .spawn()
            .with_context(|| format!("could not start {}", self.signer_bin.display()))?;
        self.process = Some(process);
        Ok(())
    }

    pub(crate) async fn await_ready(&self, within: Duration) -> anyhow::Result<()> {
        let deadline = Instant::now() + within;
        while !self.api.is_ready().await {
            if Instant::now() > deadline {
                let health = self.api.health().await.map(|answer| answer.body.to_string());
                bail!("{} is not ready: {}", self.name, health.unwrap_or_else(|error| format!("{error:#}")));
            }
            sleep(Duration::from_millis(10)).await;
        }
        Ok(())
    }

    /// The folder of its database.
    pub(crate) fn store(&self) -> PathBuf {
        self.data_dir.join("store")
    }

    /// Runs one of the signer's own commands for this signer, for example `successor confirm …`. Returns what it
    /// prints.
    pub async fn command(&self, arguments: &[&str]) -> anyhow::Result<String> {
        let mut command = Command::new(&self.signer_bin);
        let output = command.args(arguments).arg("--config").arg(&self.config_file).output().await?;
        let told = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "igra-signer {}: {told}", arguments.join(" "));
        Ok(String::from_utf8(output.stdout)?)
    }

    /// Ends the process with SIGKILL, so that it cannot write or send anything more.
    pub async fn kill(&mut self) -> anyhow::Result<()> {
        self.signal(Signal::SIGKILL)?;
        self.ended(ENDS_WITHIN).await?;
        Ok(())
    }

    /// Sends SIGTERM and waits until the process has ended.
    pub async fn stop(&mut self) -> anyhow::Result<ExitStatus> {
        self.signal(Signal::SIGTERM)?;
        self.ended(ENDS_WITHIN).await?.with_context(|| format!("{} was not running", self.name))
    }

    /// Freezes the process with SIGSTOP. Its ports stay open, and nothing responds.
    pub fn pause(&self) -> anyhow::Result<()> {
        self.signal(Signal::SIGSTOP)
    }

    /// Lets a paused process continue.
    pub fn unpause(&self) -> anyhow::Result<()> {
        self.signal(Signal::SIGCONT)
    }

    /// Makes the process use this wall clock from its next start on.
    pub fn use_clock(&mut self, clock: &SteppedClock) {
        self.environment.extend(clock.environment().map(|(name, value)| (name.to_owned(), value)));
    }

    /// Whether the process runs.
    pub fn is_running(&mut self) -> bool {
        self.process.as_mut().is_some_and(|process| matches!(process.try_wait(), Ok(None)))
    }

    /// Resident memory in KiB, if the kernel tells.
    pub fn memory_kib(&self) -> Option<u64> {
        self.status_kib("VmRSS:")
    }

    /// The highest resident memory since the start, in KiB.
    pub(crate) fn peak_memory_kib(&self) -> Option<u64> {
        self.status_kib("VmHWM:")
    }

    /// The bytes that the process has sent to the disk, in whole pages.
    pub(crate) fn written_bytes(&self) -> Option<u64> {
        number_in(&format!("/proc/{}/io", self.process.as_ref()?.id()?), "write_bytes:")
    }

    fn status_kib(&self, field: &str) -> Option<u64> {
        status_kib(self.process.as_ref()?.id()?, field)
    }

    fn signal(&self, signal: Signal) -> anyhow::Result<()> {
        let Some(id) = self.process.as_ref().and_then(Child::id) else {
            return Ok(());
        };
        kill(Pid::from_raw(i32::try_from(id)?), signal)
            .with_context(|| format!("could not signal {}", self.name))
    }

    async fn ended(&mut self, within: Duration) -> anyhow::Result<Option<ExitStatus>> {
        let Some(mut process) = self.process.take() else {
            return Ok(None);
        };
        match timeout(within, process.wait()).await {
            Ok(status) => Ok(Some(status?)),
            Err(_) => {
                process.kill().await?;
                bail!("{} did not end within {} s and was killed", self.name, within.as_secs());
            }
        }
    }
}

impl Folder {
    fn path(&self) -> &Path {
        match self {
            Self::Kept(path) => path,
            Self::Passing(folder) => folder.path(),
        }
    }
}

/// A size in the kernel's status of a process, such as `VmRSS:`.
pub(crate) fn status_kib(process: u32, field: &str) -> Option<u64> {
    number_in(&format!("/proc/{process}/status"), field)
}

fn number_in(file: &str, field: &str) -> Option<u64> {
    let text = std::fs::read_to_string(file).ok()?;
    let line = text.lines().find_map(|line| line.strip_prefix(field))?;
    line.split_whitespace().next()?.parse().ok()
}

/// Processor time that a process has used, by its folder in `/proc`; zero if the kernel does not tell.
pub(crate) fn cpu_time(process: &str) -> Duration {
    // The kernel counts in hundredths of a second, whatever its own clock is. The process name before the numbers may
    // contain blanks.
    const TICK: Duration = Duration::from_millis(10);
    let stat = std::fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
    let after_name = stat.rsplit_once(')').map_or("", |(_, rest)| rest);
    let ticks = after_name.split_whitespace().skip(11).take(2).filter_map(|ticks| ticks.parse::<u32>().ok());
    TICK * ticks.sum::<u32>()
}

/// The igra-signer to run: the given one, or the one beside the running program (tests run four folders deeper).
pub fn signer_binary(given: Option<PathBuf>) -> anyhow::Result<PathBuf> {
    if let Some(given) = given {
        return Ok(given);
    }
    let own = std::env::current_exe().context("could not find this program's folder")?;
    let beside = own.ancestors().skip(1).take(5).map(|folder| folder.join("igra-signer"));
    beside
        .into_iter()
        .find(|file| file.is_file())
        .context("no igra-signer beside this program; name one with --signer-bin")
}

pub(crate) fn igra_binary() -> anyhow::Result<PathBuf> {
    let igra = Some(signer_binary(None)?.with_file_name("igra")).filter(|igra| igra.is_file());
    igra.context("`igra` is not beside this program: build it with `cargo build --workspace`")
}

/// Makes a member's keys with the signer's own command, which prints the member's entry for the group.
pub(crate) async fn keygen(signer_bin: &Path, name: &str, folder: &Path) -> anyhow::Result<MemberConfig> {
    let mut command = Command::new(signer_bin);
    command.args(["keygen", "--member", name, "--network", "simnet", "--output", "json", "--out"]);
    command.arg(folder.join("keys"));
    let output = command.output().await.with_context(|| format!("could not run {}", signer_bin.display()))?;
    if !output.status.success() {
        bail!("igra-signer keygen failed: {}", String::from_utf8_lossy(&output.stderr));
    }
    serde_json::from_slice(&output.stdout).context("could not read what igra-signer keygen printed")
}

fn group_config(options: &FleetOptions, members: Vec<MemberConfig>) -> anyhow::Result<GroupConfig> {
    let mut builder = GroupConfig::builder(Network::Simnet, options.threshold).depths(DEPTHS);
    if let Some(quorum) = options.quorum {
        builder = builder.quorum(quorum);
    }
    if let Some(predecessor) = &options.predecessor {
        builder = builder.after(predecessor.clone());
    }
    for member in members {
        let gossip = format!("127.0.0.1:{}", free_port()?.port()).parse()?;
        builder = builder.member(member.name, member.public_key, member.transport_id, [gossip]);
    }
    Ok(builder.build()?)
}

fn config_for(
    shared: &GroupConfig,
    member: &MemberConfig,
    options: &FleetOptions,
    folder: &Path,
) -> anyhow::Result<Config> {
    let node = options.own_nodes.get(&member.name).unwrap_or(&options.kaspa_node);
    let mut config = shared.config(&member.name, folder.join("data"), folder.join("keys"), node);
    let gossip = member.addresses.first().context("every member of a fleet has an address")?;
    config.gossip.listen = SocketAddr::from((Ipv4Addr::LOCALHOST, gossip.port()));
    config.api.listen = free_port()?;
    if !options.usual_limits {
        config.api.rate_limit_per_second = RATE;
        config.api.rate_limit_burst = RATE;
    }
    config.admin.listen = free_port()?;
    config.policy_file = folder.join("policy.yaml");
    config.timing = options.timing.clone();
    config.log = LogConfig { format: LogFormat::Text, level: options.log_level.clone() };
    Ok(config)
}

fn policy(options: &FleetOptions) -> PolicyFile {
    PolicyFile {
        destinations: DestinationRule::only(options.allow.clone()),
        sources: vec![SourceRule::new(Fleet::SOURCE, ApiSource::open())],
        ..options.policy.clone()
    }
}
