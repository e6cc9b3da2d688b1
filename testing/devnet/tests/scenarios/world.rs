//! The world of a scenario: a Kaspa node, three signers of which any two can pay, and a recipient.

use std::{
    collections::BTreeMap,
    env,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use igra_config::{PolicyFile, PredecessorConfig, TimingConfig};
use igra_devnet::{
    ApiClient, Fleet, FleetOptions, Node, NodeOptions, Seen, signer_binary, up::fresh_address,
};
use igra_group::{Network, Sompi};
use igra_tx::EventKey;
use serde_json::Value;
use tokio::{process::Command, time::sleep};

pub const FUNDS: Sompi = Sompi(1_000 * igra_group::SOMPI_PER_KAS);
pub const AMOUNT: Sompi = Sompi(25 * igra_group::SOMPI_PER_KAS);
pub const PATIENCE: Duration = Duration::from_secs(120);
const BLOCK_INTERVAL: Duration = Duration::from_millis(100);

/// How many blocks a node that forgets remembers.
const MEMORY: u64 = 300;
/// The block interval of such a node. No running signer falls behind by as much as the node remembers.
const FAST_BLOCKS: Duration = Duration::from_millis(50);

/// How a world is set up. The default is the simplest one.
pub struct Plan {
    /// The threshold, and the number of members.
    pub size: (u8, u8),
    pub quorum: Option<u8>,
    pub environment: Vec<(&'static str, &'static str)>,
    pub policy: PolicyFile,
    pub timing: TimingConfig,
    /// Members that use another node: name and URL.
    pub own_nodes: BTreeMap<String, String>,
    /// The amounts of the group's coins.
    pub coins: Vec<Sompi>,
    /// The group whose coins move to this one.
    pub predecessor: Option<PredecessorConfig>,
}

pub struct World {
    pub node: Node,
    pub fleet: Fleet,
    recipient: String,
}

impl Default for Plan {
    fn default() -> Self {
        Self {
            size: (2, 3),
            quorum: None,
            environment: vec![],
            policy: PolicyFile::default(),
            timing: TimingConfig::default(),
            own_nodes: BTreeMap::new(),
            coins: vec![FUNDS],
            predecessor: None,
        }
    }
}

impl World {
    pub async fn start(plan: Plan) -> Self {
        Self::start_on(Self::node().await, plan).await
    }

    /// A node that makes blocks by itself.
    pub async fn node() -> Node {
        let block_interval = Some(BLOCK_INTERVAL);
        Node::start(NodeOptions { block_interval, ..NodeOptions::default() }).await.unwrap()
    }

    /// The options of a node that makes blocks by itself and has forgotten the first ones.
    pub fn forgetful() -> NodeOptions {
        let block_interval = Some(FAST_BLOCKS);
        NodeOptions { block_interval, memory: Some(MEMORY), ..NodeOptions::default() }
    }

    pub async fn start_on(node: Node, plan: Plan) -> Self {
        let coins = plan.coins.clone();
        let mut world = Self::prepare(node, plan).await;
        world.begin(&coins).await;
        world
    }

    /// Starts the signers of a prepared group, and then gives it coins.
    pub async fn begin(&mut self, coins: &[Sompi]) {
        self.fleet.start_signers().unwrap();
        self.ready().await;
        self.fund(coins).await;
        self.fleet.await_coins(coins.len(), PATIENCE).await.unwrap();
        self.say_that_it_never_paid().await;
    }

    /// A test's node forgets within a minute, so its signers cannot tell that their keys are younger than its memory.
    async fn say_that_it_never_paid(&self) {
        for signer in &self.fleet.signers {
            if signer.api.group().await.unwrap().body["lacksHistory"] == true {
                signer.command(&["unpaid", "--reason", "the wallet is new", "*"]).await.unwrap();
            }
        }
    }

    /// A group without coins, whose signers have never run.
    pub async fn prepare(node: Node, plan: Plan) -> Self {
        let recipient = fresh_address();
        let fleet = Fleet::prepare(Self::options(&node, &recipient, plan)).await.unwrap();
        Self { fleet, node, recipient }
    }

    /// Gives the group coins.
    pub async fn fund(&self, coins: &[Sompi]) {
        for amount in coins {
            self.node.fund(&self.fleet.address(), *amount).await.unwrap();
        }
    }

    /// Makes blocks until the node has forgotten all that it knows now. The running signers read each of them.
    pub async fn forget(&self) {
        let known = self.node.state().await.unwrap().sink;
        while self.node.remembers(&known).await.unwrap() {
            self.node.mine(MEMORY / 10).await.unwrap();
            let tip = self.node.state().await.unwrap().virtual_daa_score;
            self.fleet.await_daa_score(tip, PATIENCE).await.unwrap();
        }
    }

    /// Starts another group with the same node and the same recipient, which has no coins yet. Returns the old group,
    /// which still runs.
    pub async fn replace_group(&mut self, plan: Plan) -> Fleet {
        let fleet = Fleet::start(Self::options(&self.node, &self.recipient, plan)).await.unwrap();
        let before = std::mem::replace(&mut self.fleet, fleet);
        self.ready().await;
        before
    }

    fn options(node: &Node, recipient: &str, plan: Plan) -> FleetOptions {
        let own = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
        FleetOptions {
            threshold: plan.size.0,
            members: plan.size.1,
            quorum: plan.quorum,
            kaspa_node: node.rpc_url(),
            own_nodes: plan.own_nodes,
            allow: vec![recipient.to_owned()],
            policy: plan.policy,
            folder: None,
            signer_bin: signer_binary(None).unwrap(),
            environment: plan.environment.into_iter().map(own).collect(),
            timing: plan.timing,
            usual_limits: false,
            log_level: "info,igra_signer=debug".to_owned(),
            predecessor: plan.predecessor,
        }
    }

    /// Waits until every running signer is ready.
    pub async fn ready(&self) {
        if let Err(error) = self.fleet.await_ready(PATIENCE).await {
            panic!("{error:#}\n{}", self.logs());
        }
    }

    pub fn request(&self, id: &str, amount: Sompi) -> Value {
        ApiClient::request(Fleet::SOURCE, id, &self.recipient, amount)
    }

    /// The address that the group may pay.
    pub fn recipient(&self) -> &str {
        &self.recipient
    }

    pub fn key(id: &str) -> String {
        EventKey::derive(Network::Simnet, "request", Fleet::SOURCE, id.as_bytes()).to_string()
    }

    /// Sends an event to one signer, which takes it. Returns the receipt.
    pub async fn post(&self, id: &str, signer: usize) -> Value {
        let api = &self.fleet.signers[signer].api;
        let receipt = api.post_event(&self.request(id, AMOUNT)).await.unwrap();
        assert!(receipt.status.is_success(), "{} {}\n{}", receipt.status, receipt.body, self.logs());
        receipt.body
    }

    /// Sends an event to one signer and waits until it says that the event is paid. Returns the transaction.
    pub async fn pay(&self, id: &str, signer: usize) -> String {
        self.post(id, signer).await;
        self.paid_at(id, signer).await
    }

    /// Waits until a signer says that the event is paid. Returns the transaction.
    pub async fn paid_at(&self, id: &str, signer: usize) -> String {
        transaction(&self.until(id, signer, |view| view["state"] == "paid").await)
    }

    /// Waits until a signer's view of the event fits.
    pub async fn until(&self, id: &str, signer: usize, fits: impl Fn(&Value) -> bool) -> Value {
        self.until_key(&Self::key(id), signer, fits).await
    }

    /// The same for an event of any source.
    pub async fn until_key(&self, key: &str, signer: usize, fits: impl Fn(&Value) -> bool) -> Value {
        let api = &self.fleet.signers[signer].api;
        // A signer that was just started may not listen yet.
        self.eventually(async || {
            let view = api.event(key).await.map(|answer| answer.body).unwrap_or_default();
            if fits(&view) { Ok(view) } else { Err(view.to_string()) }
        })
        .await
    }

    /// Waits until a signer's view of the group fits.
    pub async fn until_group(&self, signer: usize, fits: impl Fn(&Value) -> bool) -> Value {
        let api = &self.fleet.signers[signer].api;
        self.eventually(async || {
            let view = api.group().await.map(|answer| answer.body).unwrap_or_default();
            if fits(&view) { Ok(view) } else { Err(view.to_string()) }
        })
        .await
    }

    /// Repeats the question until the answer is good.
    pub async fn eventually<T>(&self, mut ask: impl AsyncFnMut() -> Result<T, String>) -> T {
        let start = Instant::now();
        loop {
            match ask().await {
                Ok(found) => return found,
                Err(seen) => {
                    assert!(start.elapsed() < PATIENCE, "not in time: {seen}\n{}", self.logs());
                }
            }
            sleep(Duration::from_millis(20)).await;
        }
    }

    /// The block that accepted a transaction, as the node has it now.
    pub async fn accepting_block(&self, transaction: &str) -> Option<String> {
        match self.node.transaction(transaction).await.unwrap() {
            Seen::Accepted(accepted) => Some(accepted.block),
            Seen::Mempool | Seen::Unknown => None,
        }
    }

    /// The recipient's coins at the node, by transaction and amount. These are all payments that were ever made.
    pub async fn coins_of_recipient(&self) -> Vec<(String, u64)> {
        self.coins_at(&self.recipient).await
    }

    /// Checks that the node shows these payments to the recipient, and no others.
    pub async fn paid_once(&self, transactions: &[String]) {
        let mut found = self.coins_of_recipient().await;
        let mut expected: Vec<(String, u64)> = transactions.iter().map(|by| (by.clone(), AMOUNT.0)).collect();
        found.sort();
        expected.sort();
        assert_eq!(found, expected);
    }

    pub async fn coins_of_group(&self) -> Vec<(String, u64)> {
        self.coins_at(&self.fleet.address()).await
    }

    pub async fn coins_at(&self, address: &str) -> Vec<(String, u64)> {
        let coins = self.node.utxos(address).await.unwrap();
        coins.into_iter().map(|coin| (coin.transaction, coin.amount_sompi)).collect()
    }

    /// Runs commands in the fleet's folder, where our programs and `docs` can be found. Returns what they print.
    pub async fn shell(&self, commands: &str) -> String {
        let done =
            tokio::time::timeout(PATIENCE, self.command(commands).output()).await.expect(commands).unwrap();
        assert!(done.status.success(), "{commands}: {done:?}");
        String::from_utf8(done.stdout).unwrap()
    }

    /// The shell that would run them. It also finds the packages of `testing/scripts`.
    pub fn command(&self, commands: &str) -> Command {
        let (folder, signer) = (self.fleet.folder(), signer_binary(None).unwrap());
        if !folder.join("docs").exists() {
            symlink(concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs"), folder.join("docs")).unwrap();
            symlink(scripts().join("node_modules"), folder.join("node_modules")).unwrap();
        }
        let path = format!("{}:{}", signer.parent().unwrap().display(), env::var("PATH").unwrap());
        let mut shell = Command::new("sh");
        shell.args(["-ec", commands]).current_dir(folder).kill_on_drop(true);
        shell.env("PATH", path).env("no_proxy", "*").env("PYTHONPATH", scripts().join("python"));
        shell
    }

    /// Cancels a request at these members. One may have adopted the cancel from its peers already.
    pub async fn forbid(&self, signers: &[usize], key: &str, reason: &str) {
        for signer in signers {
            let told = self.fleet.signers[*signer].command(&["forbid", "--reason", reason, key]).await;
            if let Err(error) = told {
                assert!(error.to_string().contains("nothing_to_do"), "{error:#}");
            }
        }
    }

    /// Tells a member that has lost records that nothing forbidden is missing, once it asks for that.
    pub async fn confirm_records(&self, signer: usize) {
        let has_read_chain =
            |group: &Value| group["quarantine"]["tag"].is_string() && group["history"]["decided"] == true;
        self.until_group(signer, |group| needs_confirmation(group) && has_read_chain(group)).await;
        let confirm = ["quarantine", "confirm", "--reason", "all is repeated"];
        self.fleet.signers[signer].command(&confirm).await.unwrap();
    }

    /// Tells each member that the group paid nothing in the time that no node shows.
    pub async fn complete_history(&self) {
        for signer in 0..self.fleet.signers.len() {
            self.until_group(signer, |group| group["history"]["decided"] == true).await;
        }
        for signer in &self.fleet.signers {
            signer.command(&["predecessor", "complete", "--reason", "no signer ran"]).await.unwrap();
        }
    }

    /// `--url` for each signer.
    pub fn urls(&self) -> String {
        String::from_iter(self.fleet.signers.iter().map(|signer| format!(" --url {}", signer.api.url())))
    }

    /// The last lines of every signer's log, for error messages.
    fn logs(&self) -> String {
        let tail = |file: &Path| {
            let text = std::fs::read_to_string(file).unwrap_or_default();
            // A test that waits fills the log with its own requests.
            let lines: Vec<&str> = text
                .lines()
                .filter(|line| !(line.contains("DEBUG") && line.contains(" answered ")))
                .collect();
            lines[lines.len().saturating_sub(60)..].join("\n")
        };
        let signers = self.fleet.signers.iter();
        signers.map(|signer| format!("--- {}\n{}\n", signer.name, tail(&signer.log_file))).collect()
    }

    pub async fn stop(self) {
        self.fleet.stop().await.unwrap();
        self.node.stop().await.unwrap();
    }
}

pub fn needs_confirmation(group: &Value) -> bool {
    let missing = group["quarantine"]["missing"].as_array();
    missing.is_some_and(|missing| missing.iter().any(|it| it["missing"] == "confirmation"))
}

/// The transaction that a view of an event names.
pub fn transaction(view: &Value) -> String {
    view["transaction"].as_str().unwrap_or_else(|| panic!("no transaction: {view}")).to_owned()
}

/// The shell commands under a heading of a guide.
pub fn commands(guide: &str, section: &str) -> String {
    let text = guide
        .split("\n#")
        .find(|text| text.lines().next().unwrap().trim_start_matches(['#', ' ']) == section)
        .expect(section);
    text.split("```").filter_map(|block| block.strip_prefix("sh")).collect()
}

/// The folder into which `cargo xtask setup` installs the packages of `testing/scripts`.
pub fn scripts() -> PathBuf {
    let usual = || Path::new(&env::var_os("HOME").unwrap()).join(".cache/igra");
    env::var_os("IGRA_CACHE").map_or_else(usual, PathBuf::from).join("scripts")
}
