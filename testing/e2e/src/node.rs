//! Runs a Kaspa node for the tests: `igra-devnet node` as a child process. Pods can reach it, and its control port
//! makes it mine and send coins.

use std::{net::SocketAddr, path::Path, time::Duration};

use anyhow::{Context, Result, bail};
use igra_group::Sompi;
use igra_ports::{free_port, free_port_on};
use serde_json::{Value, json};
use tokio::process::{Child, Command};

use crate::{api::http_client, environment::Environment, process, wait::until};

/// A simnet node with a miner. It ends when the value is dropped.
pub struct Node {
    environment: Environment,
    rpc: SocketAddr,
    p2p: SocketAddr,
    control: SocketAddr,
    http: reqwest::Client,
    child: Option<Child>,
    /// How many blocks deep it remembers, if it forgets.
    memory: Option<u64>,
}

impl Node {
    /// Starts a node and waits until it answers.
    pub async fn start(environment: &Environment) -> Result<Self> {
        Self::start_with(environment.clone(), None).await
    }

    /// Starts a node that makes ten blocks a second and forgets the deeper ones. Its files go into this folder.
    pub async fn forgetful(environment: &Environment, folder: &Path, memory: u64) -> Result<Self> {
        Self::start_with(Environment { run_dir: folder.to_owned(), ..environment.clone() }, Some(memory))
            .await
    }

    /// Mines until the node has forgotten every block that it has now. It forgets many at once.
    pub async fn forget(&self) -> Result<()> {
        let blocks = self.memory.context("this node forgets nothing")? * 3 / 2;
        let score =
            async |field: &str| self.get("state").await?[field].as_u64().context("the node gave no state");
        let known = score("virtualDaaScore").await?;
        for _ in 0..blocks.div_ceil(100) {
            self.mine(100).await?;
        }
        // The node prunes in the background, and falls behind on a busy machine.
        until("the node to prune its blocks", 300, async || {
            self.mine(20).await?;
            let oldest = score("remembersFromDaa").await?;
            Ok(if oldest > known { Ok(()) } else { Err(format!("it still has the DAA score {oldest}")) })
        })
        .await
    }

    async fn start_with(environment: Environment, memory: Option<u64>) -> Result<Self> {
        let (rpc, p2p) = (free_port_on(environment.host_ip)?, free_port_on(environment.host_ip)?);
        let control = free_port()?;
        let mut node = Self { environment, rpc, p2p, control, http: http_client()?, child: None, memory };
        node.resume().await?;
        Ok(node)
    }

    /// The endpoint for the signers' configuration.
    pub fn endpoint(&self) -> String {
        format!("grpc://{}", self.rpc)
    }

    /// The address for other Kaspa nodes.
    pub(crate) fn peer_address(&self) -> SocketAddr {
        self.p2p
    }

    /// Stops the node like an outage: its port is closed, and its data stays.
    pub async fn halt(&mut self) -> Result<()> {
        let mut child = self.child.take().context("the node does not run")?;
        child.kill().await.context("could not stop the node")
    }

    /// Pauses the node's process, or lets it continue. A paused node keeps its ports open, and responds to nothing.
    pub async fn set_paused(&self, is_paused: bool) -> Result<()> {
        let id = self.child.as_ref().and_then(Child::id).context("the node does not run")?;
        let signal = if is_paused { "STOP" } else { "CONT" };
        process::output(Command::new("sh").arg("-c").arg(format!("kill -{signal} {id}"))).await.map(drop)
    }

    /// Starts the node with the same data and port as before.
    pub async fn resume(&mut self) -> Result<()> {
        let mut command = Command::new(&self.environment.devnet);
        command.arg("node").arg("--rpc-listen").arg(self.rpc.to_string());
        command.arg("--p2p-listen").arg(self.p2p.to_string());
        command.arg("--control").arg(self.control.to_string());
        command.arg("--data").arg(self.environment.run_dir.join("kaspa-node"));
        if let Some(memory) = self.memory {
            command.args(["--memory", &memory.to_string(), "--block-interval-ms", "100"]);
        }
        self.child = Some(process::keep(&mut command, &self.environment.run_dir.join("kaspa-node.log"))?);
        let mut child = self.child.take().context("it was just started")?;
        // A node that forgets first mines more blocks than it remembers.
        let patience = 60 + self.memory.unwrap_or(0) / 10;
        let answers = until("the Kaspa node answers", patience, async || {
            if let Some(ended) = child.try_wait()? {
                bail!("the Kaspa node ended ({ended}); its log is {}", self.log().display());
            }
            Ok(self.get("state").await.map_err(|error| format!("{error:#}")))
        })
        .await;
        self.child = Some(child);
        answers?;
        self.read_chain().await
    }

    /// A search for a transaction reads all blocks since the last search, which can take longer than other requests may.
    /// A search that times out loses its progress, so repeating it would not help.
    async fn read_chain(&self) -> Result<()> {
        let search = self.http.get(format!("http://{}/transaction?id={}", self.control, "0".repeat(64)));
        let answer = search.timeout(Duration::from_secs(180)).send().await;
        read(answer.context("the Kaspa node has not read its chain")?, "transaction").await.map(drop)
    }

    /// Sends coins of the miner to an address. Returns the transaction id.
    pub async fn fund(&self, address: &str, kas: &str) -> Result<String> {
        self.read_chain().await?;
        let answer = self.post("fund", &json!({"address": address, "amountKas": kas})).await?;
        Ok(answer["transaction"].as_str().context("the node named no transaction")?.to_owned())
    }

    /// Submits a refill, whether or not the reserve allows this amount.
    pub(crate) async fn refill(&self, descriptor: &Value, secret_key: &str, kas: &str) -> Result<()> {
        let body = json!({"descriptor": descriptor, "secretKey": secret_key, "amountKas": kas});
        self.post("refill", &body).await.map(drop)
    }

    pub(crate) async fn balance(&self, address: &str) -> Result<Sompi> {
        Ok(Sompi(self.coins(address).await?.iter().map(|(_, sompi)| sompi).sum()))
    }

    /// Mines blocks at once.
    pub async fn mine(&self, blocks: u64) -> Result<()> {
        self.post("mine", &json!({"blocks": blocks})).await.map(drop)
    }

    /// The coins at an address, each with its transaction id and its amount in sompi.
    pub async fn coins(&self, address: &str) -> Result<Vec<(String, u64)>> {
        let answer = self.get(&format!("utxos?address={address}")).await?;
        let list = answer["utxos"].as_array().context("the node gave no list of coins")?;
        list.iter()
            .map(|coin| {
                let id = coin["transaction"].as_str().context("a coin without a transaction")?;
                let amount = &coin["amountSompi"];
                let sompi = amount.as_u64().or_else(|| amount.as_str()?.parse().ok());
                Ok((id.to_owned(), sompi.context("a coin without an amount")?))
            })
            .collect()
    }

    fn log(&self) -> std::path::PathBuf {
        self.environment.run_dir.join("kaspa-node.log")
    }

    async fn get(&self, path: &str) -> Result<Value> {
        let answer = self.http.get(format!("http://{}/{path}", self.control)).send().await?;
        read(answer, path).await
    }

    async fn post(&self, path: &str, body: &Value) -> Result<Value> {
        let answer = self.http.post(format!("http://{}/{path}", self.control)).json(body).send().await?;
        read(answer, path).await
    }
}

async fn read(answer: reqwest::Response, path: &str) -> Result<Value> {
    let status = answer.status();
    let text = answer.text().await?;
    if !status.is_success() {
        bail!("the Kaspa node's control port answered {status} to {path}: {text}");
    }
    serde_json::from_str(&text)
        .with_context(|| format!("the control port's answer to {path} is not JSON: {text}"))
}
