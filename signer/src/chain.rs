//! The signer's client of the Kaspa node: follows the virtual chain, reads the group's UTXOs, and submits transactions.
//!
//! ```text
//! let metrics = ChainMetrics::register(&registry)?;
//! let chain = Chain::spawn((&config.kaspa_node.endpoints, breaker), &group, beginning, None, inputs, metrics);
//! let outcome = chain.submitter().submit(&transaction).await;
//! ```
//! The signer's loop receives [`Input::Chain`], [`Input::BlockTime`] and [`Input::Wallet`].
//! If a polling round fails, the loop gets one [`Input::NodeDown`], and the round is retried after 100 ms to 5 s. UTXOs
//! are read in the background. If that fails, the loop keeps its last UTXOs, unless they now exceed the limit.

mod accepted;
mod behind_cursor;
mod birthday;
mod breaker;
mod catch_up;
mod clock;
mod coins;
mod error;
mod expiring;
mod metrics;
mod node_selection;
mod observer;
mod pages;
mod position;
mod probe;
mod purpose;
mod relevance;
mod reserve;
mod rpc;
mod server_state;
mod submit;
mod sync_check;
mod timeouts;
mod utxo_stream;
mod wallet;
mod watch;
mod watched;

use igra_core::{BlockId, Input, UnixSeconds};
use igra_group::Group;
use tokio::{
    sync::{mpsc, watch as latest},
    task::JoinSet,
};

pub(crate) use self::position::ChainPosition;
pub use birthday::{CLOCKS_DIFFER, READ_BEFORE};
pub use breaker::{Breaker, BreakerSettings, BreakerState, Permit};
pub use clock::{CLOCK_TOLERANCE, shows_time};
pub use error::NodeError;
#[doc(inline)]
pub use igra_tx::node::Refusal;
pub use metrics::{ChainMetrics, HealthReader, NodeHealth};
pub(crate) use observer::{ChainObserver, Observation, Via};
pub use probe::{Trial, try_node};
pub(crate) use reserve::ReserveSpend;
pub use rpc::Node;
pub use submit::{Submission, Submitter};
pub(crate) use sync_check::{SyncCheck, SyncError};
pub use watched::WatchedCoins;

use metrics::HealthWriter;
use watch::Watch;

/// The block after which the signer starts to read the chain, and the foreign UTXOs that it watches.
pub struct Beginning {
    /// The last block of the virtual chain that the database has recorded. None for a signer that never ran.
    pub cursor: Option<BlockId>,
    /// When this member's key was created. Earlier blocks are irrelevant to the member.
    pub born: Option<UnixSeconds>,
    /// UTXOs of other wallets whose spends must be reported to the core.
    pub watched: latest::Receiver<WatchedCoins>,
}

impl Beginning {
    /// Starts after this block, and watches no foreign UTXOs.
    pub fn at(cursor: Option<BlockId>) -> Self {
        Self { cursor, born: None, watched: latest::channel(WatchedCoins::default()).1 }
    }
}

/// The running task that follows the chain. Dropping it ends the task. [`Chain::shutdown`] also closes the connections.
pub struct Chain {
    node: Node,
    health: HealthReader,
    watch: JoinSet<()>,
}

impl Chain {
    /// Starts to watch the nodes at `endpoints` (`grpc://host:port`) for a group. Inputs wait while the loop is busy. Only
    /// `cursor_daa` shows whether a node that does not know the cursor is merely behind.
    pub fn spawn(
        (endpoints, breaker): (&[String], BreakerSettings),
        group: &Group,
        beginning: Beginning,
        cursor_daa: Option<u64>,
        inputs: mpsc::Sender<Input>,
        metrics: ChainMetrics,
    ) -> Self {
        let node = Node::new(endpoints, breaker, metrics.clone());
        Self::start(node, group, beginning, cursor_daa, inputs, metrics, ChainObserver::default())
    }

    /// As [`Chain::spawn`], with an existing [`Node`], whose endpoints the policy may have restricted already.
    pub(crate) fn start(
        node: Node,
        group: &Group,
        beginning: Beginning,
        cursor_daa: Option<u64>,
        inputs: mpsc::Sender<Input>,
        metrics: ChainMetrics,
        observer: ChainObserver,
    ) -> Self {
        let (writer, health) = HealthWriter::new(metrics);
        let mut watch = JoinSet::new();
        watch.spawn(Watch::new(node.clone(), group, beginning, cursor_daa, inputs, writer, observer).run());
        Self { node, health, watch }
    }

    pub fn node(&self) -> Node {
        self.node.clone()
    }

    /// Submits transactions without holding up the loop.
    pub fn submitter(&self) -> Submitter {
        Submitter::new(self.node.clone())
    }

    /// Reads the node's health, which is updated several times a second while the node responds.
    pub fn health(&self) -> HealthReader {
        self.health.clone()
    }

    /// Waits until the task ends, which happens only after a panic, or when the receiver of its inputs is dropped.
    pub async fn ended(&mut self) {
        // A panic has been printed where it happened. Here only the end of the watch matters.
        let _ = self.watch.join_next().await;
    }

    /// Stops watching and closes the connections.
    pub async fn shutdown(mut self) {
        self.watch.shutdown().await;
        self.node.close().await;
    }
}
