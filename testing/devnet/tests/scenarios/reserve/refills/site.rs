//! A 3-of-4 group with the production profile, its reserve and its refill jobs.
//!
//! The depth `coin` is that of mainnet. The Kaspa node does not prune, because a reorganisation needs all blocks.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use futures::future::join_all;
use igra_config::{LogConfig, PolicyFile, TimingConfig};
use igra_devnet::{
    Fleet, FleetOptions, Node, Service, Signer,
    reserve::{ReserveOptions, TestReserve, start_job},
    signer_binary, start_secured,
    up::fresh_address,
};
use igra_group::{Depths, Network, SOMPI_PER_KAS, Sompi};
use igra_tx::EventKey;
use serde_json::Value;
use tokio::time::sleep;

use crate::world::{PATIENCE, World};

pub const TARGET: Sompi = kas(300);
pub const RESERVE: Sompi = kas(20_000);
/// The depths `deposit`, `settled` and `final`. The scenarios mine them instead of waiting.
const DEPTH: u64 = 300;
/// A job needs two rounds to act.
pub const FOUR_ROUNDS: Duration = Duration::from_secs(8);

pub struct Options {
    funds: Sompi,
    pub policy: PolicyFile,
    pub reserve: ReserveOptions,
}

pub struct Site {
    pub node: Node,
    pub fleet: Fleet,
    pub recipient: String,
    pub reserve: TestReserve,
    pub jobs: Vec<Service>,
}

pub const fn kas(amount: u64) -> Sompi {
    Sompi(amount * SOMPI_PER_KAS)
}

/// The marks are 100, 300 and 600 KAS, and a refill may release 5% in five seconds.
pub fn options(funds: Sompi) -> Options {
    let mut reserve = ReserveOptions::default();
    (reserve.funds, reserve.target) = (RESERVE, TARGET);
    Options { funds, policy: PolicyFile::default(), reserve }
}

pub async fn run(options: Options, scenario: impl AsyncFnOnce(&mut Site)) {
    let mut site = Box::pin(Site::start(options)).await.unwrap();
    Box::pin(scenario(&mut site)).await;
    eprintln!("{}", site.logs());
    for job in site.jobs {
        assert!(job.stop().await.unwrap().success());
    }
    site.fleet.stop().await.unwrap();
    site.node.stop().await.unwrap();
}

/// Waits until the job pauses with this kind of trouble, and says these words.
pub async fn until_paused(job: &Service, kind: &str, words: &str) {
    job.await_metric(&format!("trouble{{kind=\"{kind}\"}}"), |it| it == 1.0, PATIENCE).await.unwrap();
    let began = Instant::now();
    loop {
        let (status, cause) = job.get("/health/ready").await.unwrap();
        if status == 503 && cause.starts_with("refills are paused: ") && cause.contains(words) {
            return;
        }
        assert!(began.elapsed() < PATIENCE, "{cause}");
        sleep(Duration::from_millis(200)).await;
    }
}

impl Site {
    async fn start(Options { funds, policy, reserve }: Options) -> anyhow::Result<Self> {
        let (node, recipient) = (World::node().await, fresh_address());
        let options = FleetOptions {
            threshold: 3,
            members: 4,
            quorum: None,
            kaspa_node: node.rpc_url(),
            own_nodes: BTreeMap::new(),
            allow: vec![recipient.clone()],
            policy,
            folder: None,
            signer_bin: signer_binary(None)?,
            environment: Vec::new(),
            timing: TimingConfig::default(),
            usual_limits: true,
            log_level: LogConfig::default().level,
            predecessor: None,
        };
        let mut fleet = Fleet::prepare(options).await?;
        let depths = Depths { deposit: DEPTH, settled: DEPTH, final_: DEPTH, ..Depths::default() };
        for signer in &fleet.signers {
            fleet.group = signer.change_config(|config| config.depths = depths)?.group()?;
        }
        fleet.require_approval()?;
        fleet.change_policy(|policy| policy.restrictions.guardians = vec!["desk".to_owned()])?;
        let reserve = TestReserve::create(&fleet, &reserve)?;
        reserve.add_to_policy(&fleet)?;
        start_secured(&mut fleet, RESERVE).await?;
        fleet.await_ready(PATIENCE).await?;
        reserve.fund(&node).await?;
        let site = Self { node, fleet, recipient, reserve, jobs: Vec::new() };
        site.deposit(funds).await;
        site.node.admit_strangers(2).await?;
        Ok(site)
    }

    pub async fn deposit(&self, amount: Sompi) {
        self.node.fund_many(&self.fleet.address(), amount, 1).await.unwrap();
        self.bury().await;
    }

    pub fn start_job(&mut self) {
        self.jobs.push(start_job(&self.fleet, &self.node.rpc_url()).unwrap());
    }

    pub async fn request(&self, id: &str, amount: Sompi) {
        self.post(&self.fleet.request(id, &self.recipient, amount)).await;
    }

    pub async fn post(&self, request: &Value) {
        let receipt = self.fleet.signers[0].api.post_event(request).await.unwrap();
        assert!(receipt.status.is_success(), "{}", receipt.body);
    }

    /// Waits until the first member's view of a request fits.
    pub async fn until(&self, source: &str, id: &str, fits: impl Fn(&Value) -> bool) -> Value {
        let key = EventKey::of_request(Network::Simnet, source, id).to_string();
        self.eventually(async || self.fleet.signers[0].api.event(&key).await.unwrap().body, fits).await
    }

    pub fn surplus_id(&self, number: u64) -> String {
        let address = self.reserve.address();
        format!("surplus-{}-{number}", &address[address.len() - 8..])
    }

    /// The balances of the group and of the reserve, as the node has them.
    pub async fn balances(&self) -> (Sompi, Sompi) {
        let Self { node, fleet, .. } = self;
        (node.balance(&fleet.address()).await.unwrap(), node.balance(&self.reserve.address()).await.unwrap())
    }

    /// Waits until the group has this balance, give or take the fees.
    pub async fn until_balance(&self, expected: Sompi) {
        let is_near = |(group, _): &(Sompi, Sompi)| group.0.abs_diff(expected.0) < kas(3).0;
        self.eventually(async || self.balances().await, is_near).await;
    }

    /// Waits until the group has paid the fees for the marks of its stops.
    pub async fn until_stops_are_marked(&self) {
        // A member that is down has no say.
        let is_unmarked = async |signer: &Signer| {
            signer.api.group().await.is_ok_and(|group| group.body["hasUnmarkedStop"] == true)
        };
        let unmarked = async || join_all(self.fleet.signers.iter().map(is_unmarked)).await;
        self.eventually(unmarked, |unmarked| !unmarked.contains(&true)).await;
    }

    pub async fn assert_nothing_moves(&self) {
        let before = self.balances().await;
        sleep(FOUR_ROUNDS).await;
        assert_eq!(self.balances().await, before, "{}", self.logs());
    }

    /// Makes all accepted transactions spendable and final.
    pub async fn bury(&self) {
        self.node.mine(DEPTH).await.unwrap();
        let tip = self.node.state().await.unwrap().virtual_daa_score;
        self.fleet.await_daa_score(tip, PATIENCE).await.unwrap();
    }

    /// Runs `igra` with the members' URLs and the client's token. Returns what it prints.
    pub async fn igra(&self, arguments: &str) -> String {
        self.try_igra(arguments).await.expect(arguments)
    }

    pub async fn try_igra(&self, arguments: &str) -> Result<String, String> {
        let mut igra = self.fleet.igra(&Vec::from_iter(arguments.split(' '))).unwrap();
        for signer in &self.fleet.signers {
            igra.arg("--url").arg(signer.api.url());
        }
        let done = igra.args(["--access", "."]).output().await.unwrap();
        if done.status.success() {
            Ok(String::from_utf8(done.stdout).unwrap())
        } else {
            Err(format!("{done:?}"))
        }
    }

    pub async fn json(&self, arguments: &str) -> Value {
        self.igra(&format!("{arguments} --output json")).await.parse().unwrap()
    }

    /// It looks seldom, because it shares the members' rate limit with the jobs.
    pub async fn eventually<T: std::fmt::Debug>(
        &self,
        look: impl AsyncFn() -> T,
        fits: impl Fn(&T) -> bool,
    ) -> T {
        let began = Instant::now();
        loop {
            let seen = look().await;
            if fits(&seen) {
                return seen;
            }
            assert!(began.elapsed() < PATIENCE, "not in time: {seen:?}\n{}", self.logs());
            sleep(Duration::from_millis(400)).await;
        }
    }

    pub fn logs(&self) -> String {
        self.jobs.iter().map(Service::log).collect()
    }
}
