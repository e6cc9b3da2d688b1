//! Runs several Kaspa nodes that mine at the same time, so that their blocks form a DAG as on mainnet.
//!
//! Each node is the peer of one more node, the hub, through a link of its own. The hub has the faucet and no faults, so
//! it shows what the chain really did.

use std::{sync::Arc, time::Duration};

use anyhow::Context;
use kaspa_addresses::Address;
use kaspa_rpc_core::RpcBlock;
use rand::{Rng, SeedableRng, rngs::StdRng, seq::SliceRandom};
use tokio::{
    sync::watch,
    task::JoinSet,
    time::{Instant, sleep, sleep_until},
};

use crate::{
    Flow, Link, Node, NodeOptions,
    miner::{Filling, give, make_block, simnet_address},
    reorg::{blocks_after, raw},
    up::fresh_address,
};

/// The mean time between two blocks.
const BLOCK_INTERVAL: Duration = Duration::from_millis(100);
/// A miner holds its block for a random part of this time, as if it were far away. That makes the DAG wide.
const MINERS_DELAY: Duration = Duration::from_millis(500);
/// Without a limit, a slow machine widens the DAG, which makes the nodes slower still.
const BLOCKS_IN_FLIGHT: usize = 6;
/// A node that is further behind the hub, in DAA score, mines nothing. So no reorganisation reaches the depth `coin`.
const IN_STEP: u64 = 20;

/// The hub, the other nodes, and their miners. It must be stopped with [`Dag::stop`].
pub(crate) struct Dag {
    pub hub: Node,
    pub peers: Vec<Peer>,
    /// The nodes that the miners use, besides the hub.
    mining: watch::Sender<Vec<Miner>>,
    /// One task.
    miners: JoinSet<()>,
}

/// A node with its links.
pub(crate) struct Peer {
    pub node: Node,
    /// The link through which programs call the node.
    pub rpc: Link,
    /// The link through which the node exchanges blocks and transactions with the hub.
    pub p2p: Arc<Link>,
    /// At most one task, which hands the node blocks.
    healing: JoinSet<()>,
}

/// A node, and its link to the hub.
type Miner = (Arc<Node>, Arc<Link>);

impl Dag {
    /// Starts the hub and so many other nodes, and begins to mine.
    pub(crate) async fn start(peers: usize, seed: u64) -> anyhow::Result<Self> {
        let hub = Node::start(NodeOptions::default()).await?;
        let mut dag =
            Self { hub, peers: Vec::new(), mining: watch::Sender::default(), miners: JoinSet::new() };
        for _ in 0..peers {
            let node = dag.hub.fork().await?;
            let rpc = Link::to(node.options().rpc.context("a started node has an address")?).await?;
            let p2p = Link::to(dag.hub.options().p2p.context("a started node has an address")?).await?;
            node.connect_to(p2p.address()).await?;
            dag.peers.push(Peer { node, rpc, p2p: Arc::new(p2p), healing: JoinSet::new() });
        }
        dag.tell_miners();
        let (hub, reward_to) = (Arc::new(dag.hub.handle()), simnet_address(&fresh_address())?);
        dag.miners.spawn(mine(hub, dag.mining.subscribe(), reward_to, StdRng::seed_from_u64(seed)));
        Ok(dag)
    }

    /// Changes the flow between a node and the hub, until [`Dag::heal`].
    pub(crate) async fn disturb(&mut self, peer: usize, flow: Flow) -> anyhow::Result<()> {
        let Peer { node, p2p, healing, .. } = &mut self.peers[peer];
        healing.shutdown().await;
        p2p.set(flow);
        node.dial(p2p.address()).await
    }

    /// Gives a node a block after each pause, until [`Dag::heal`]. A real download begins with all headers, and passes
    /// through the same states, but with a short chain too quickly for a signer to meet them.
    pub(crate) fn trickle(&mut self, peer: usize, headers_first: bool, pause: Duration) {
        let Peer { node, healing, .. } = &mut self.peers[peer];
        let (node, hub) = (node.handle(), self.hub.handle());
        healing.spawn(async move {
            let mut result = if headers_first { node.learn_headers_of(&hub).await } else { Ok(()) };
            while result.is_ok() {
                result = hand_over_slowly(&node, &hub, pause).await;
            }
            tracing::warn!(?result, "a node gets no more blocks");
        });
    }

    /// Lets a node catch up, and then opens its link to the hub. It does so again if the node does not follow by itself.
    pub(crate) async fn heal(&mut self, peer: usize) {
        let Peer { node, p2p, healing, .. } = &mut self.peers[peer];
        healing.shutdown().await;
        let (node, p2p, hub) = (node.handle(), p2p.clone(), self.hub.handle());
        healing.spawn(async move {
            loop {
                if let Err(error) = keep_in_step(&node, &p2p, &hub).await {
                    tracing::warn!(error = %format!("{error:#}"), "a node could not catch up");
                }
                sleep(Duration::from_secs(1)).await;
            }
        });
    }

    /// Replaces a node by one without blocks or peers.
    pub(crate) async fn empty(&mut self, peer: usize) -> anyhow::Result<()> {
        let mut old = self.peers.remove(peer);
        old.healing.shutdown().await;
        old.p2p.set(Flow::Cut);
        let options = NodeOptions { folder: None, ..old.node.stop().await? };
        self.peers.insert(peer, Peer { node: Node::start_empty(options).await?, ..old });
        self.tell_miners();
        Ok(())
    }

    pub(crate) async fn stop(mut self) -> anyhow::Result<()> {
        self.miners.shutdown().await;
        for peer in &mut self.peers {
            peer.healing.shutdown().await;
            peer.p2p.set(Flow::Cut);
        }
        for peer in self.peers {
            peer.node.stop().await?;
        }
        self.hub.stop().await.map(drop)
    }

    fn tell_miners(&self) {
        let miners = self.peers.iter().map(|peer| (Arc::new(peer.node.handle()), peer.p2p.clone()));
        self.mining.send_replace(miners.collect());
    }
}

/// Hands a node the blocks that it lacks. By itself it would fetch them backwards, in quadratic time, and an unoptimised
/// one never gets there.
async fn keep_in_step(node: &Node, p2p: &Link, hub: &Node) -> anyhow::Result<()> {
    if p2p.flow() == Flow::OPEN {
        if node.daa_score().await? + 2 * IN_STEP >= hub.daa_score().await? {
            return Ok(());
        }
        let peers = node.rpc().await?.get_connected_peer_info().await?.peer_info.len();
        tracing::warn!(peers, "a node without a fault has fallen behind");
    }
    p2p.set(Flow::Cut);
    while node.daa_score().await? + IN_STEP / 2 < hub.daa_score().await? {
        node.download(next_blocks(node, hub).await?).await?;
    }
    p2p.set(Flow::OPEN);
    // By itself, a node redials a lost peer only after minutes.
    node.connect_to(p2p.address()).await
}

/// Gives a node its next blocks, with a pause after each.
async fn hand_over_slowly(node: &Node, hub: &Node, pause: Duration) -> anyhow::Result<()> {
    for block in next_blocks(node, hub).await? {
        give(&*node.rpc().await?, raw(block)?).await?;
        sleep(pause).await;
    }
    Ok(())
}

/// The next few hundred blocks of the hub that a node lacks.
async fn next_blocks(node: &Node, hub: &Node) -> anyhow::Result<Vec<RpcBlock>> {
    let (own, hubs) = (node.rpc().await?, hub.rpc().await?);
    let mut shared = own.get_sink().await?.sink;
    while hubs.get_block(shared, false).await.is_err() {
        let data = own.get_block(shared, false).await?.verbose_data;
        shared = data.context("the node shows no parent")?.selected_parent_hash;
    }
    blocks_after(&*hubs, shared, true).await
}

/// Finds blocks at random times on random nodes.
async fn mine(hub: Arc<Node>, others: watch::Receiver<Vec<Miner>>, reward_to: Address, mut dice: StdRng) {
    let (mut in_flight, mut due) = (JoinSet::new(), Instant::now());
    loop {
        due = (due + BLOCK_INTERVAL.mul_f64(-(1.0 - dice.r#gen::<f64>()).ln())).max(Instant::now());
        sleep_until(due).await;
        while in_flight.try_join_next().is_some() {}
        if in_flight.len() >= BLOCKS_IN_FLIGHT {
            in_flight.join_next().await;
        }
        let connected =
            others.borrow().choose(&mut dice).cloned().filter(|(_, link)| link.flow() == Flow::OPEN);
        let node = connected.map_or_else(|| hub.clone(), |(node, _)| node);
        let (hub, reward_to, delay) = (hub.clone(), reward_to.clone(), MINERS_DELAY.mul_f64(dice.r#gen()));
        in_flight.spawn(async move {
            if let Err(error) = mine_one(&node, &hub, &reward_to, delay).await {
                tracing::debug!(error = %format!("{error:#}"), "no block was made");
            }
        });
    }
}

async fn mine_one(node: &Node, hub: &Node, reward_to: &Address, delay: Duration) -> anyhow::Result<()> {
    let tip = hub.daa_score().await?;
    let node = if node.daa_score().await.is_ok_and(|own| own + IN_STEP >= tip) { node } else { hub };
    let block = make_block(&*node.rpc().await?, reward_to, || Filling::Mempool, None).await?;
    sleep(delay).await;
    give(&*node.rpc().await?, block).await.map(drop)
}
