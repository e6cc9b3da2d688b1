//! Polls this member's Kaspa node. Each round reads one page of the blocks that joined or left the virtual chain, while
//! a background task reads the group's UTXOs. Only the virtual chain proves that a transaction was accepted. The UTXOs
//! only serve proposers to select inputs.
//!
//! A round never waits for a response without new blocks, because blocks may arrive faster than responses.
//!
//! An endpoint stays active until `node_selection` finds a better one. The signer fails over to the next endpoint if a round
//! fails, or if the node stalls, falls behind or goes backwards.

mod beginning;

use std::time::{Duration, Instant};

use backoff::{ExponentialBackoff, ExponentialBackoffBuilder, backoff::Backoff};
use igra_core::{BlockId, ChainUpdate, Input, UnixSeconds};
use igra_group::{Group, Network};
use igra_tx::node::{BlockAge, Lag, Progress};
use tokio::{sync::mpsc, time::sleep};

use super::{
    Beginning, Node, NodeError, NodeHealth, Refusal,
    accepted::{self, Advance},
    catch_up::CatchUp,
    clock::{CORRECTED_BEYOND, ClockCheck, predates_start, shows_time},
    coins::Coins,
    metrics::HealthWriter,
    node_selection::NodeSelection,
    observer::{ChainObserver, Observation},
    pages::{Page, Pages},
    position::ChainPosition,
    purpose::Purpose,
    relevance::Relevance,
    rpc::NodeConnection,
    server_state::server_state,
    watched::Watched,
};
use crate::date::utc_now;

const POLL: Duration = Duration::from_millis(200);

/// How long a newly selected node may lack the cursor block before the core is notified with `NodeDown`.
const HANDOVER_QUIET: Duration = Duration::from_secs(8);
/// How long a newly selected node stays active without the cursor block, so that it becomes clear whether it has
/// another chain. Otherwise the previous node would keep advancing the cursor.
const HANDOVER: Duration = Duration::from_secs(60);

/// How long a node may need to reach the time of this start before that is an error.
const START_QUIET: Duration = Duration::from_secs(30);
const PREDATES_START: &str = "its last block is older than this signer's start: wait while it catches up, and \
                              otherwise check this machine's clock";

/// A busy network replaces its last few blocks all the time. If this many leave the virtual chain, that is a warning.
const DEEP_REORGANISATION: usize = 30;

/// The task that follows the chain, and owns the cursor. Each signer has one.
pub(super) struct Watch {
    node: Node,
    network: Network,
    relevance: Relevance,
    /// The last block of the virtual chain that was reported to the core.
    cursor: Option<BlockId>,
    cursor_daa: Option<u64>,
    /// When the cursor was reported to the core, or else when this process started.
    cursor_seen: UnixSeconds,
    /// When the member's signing key was made.
    born: Option<UnixSeconds>,
    has_predecessor: bool,
    inputs: mpsc::Sender<Input>,
    health: HealthWriter,
    observer: ChainObserver,
    /// The list index of the first node that seemed past the cursor without knowing its block, and since when.
    unknown_since: Option<(usize, Instant)>,
    coins: Coins,
    pages: Pages,
    catch_up: Option<CatchUp>,
    /// The block after which this process last started or restarted reading.
    began_at: Option<BlockId>,
    /// The last block that a first start has skipped so far, because it is older than the key.
    skipped: Option<ChainPosition>,
    /// The cursor block with its scores and timestamp, as a node reported it.
    place: Option<ChainPosition>,
    clock: ClockCheck,
    /// The last block timestamp that was reported to the core.
    last_made: Option<UnixSeconds>,
    /// The endpoint of the last round that succeeded, or else the first one.
    in_use: String,
    node_selection: NodeSelection,
    /// When `node_selection` selected another node. Set until a round with that node no longer lacks the cursor block.
    handover: Option<Instant>,
    progress: Progress,
    block_age: BlockAge,
    started: Instant,
    /// Whether no node has shown a block from after `started` yet.
    awaits_start: bool,
    /// The last timeout or lag, kept until a round succeeds: a slow or stalled node still reports itself synced.
    lasting_error: Option<NodeError>,
}

enum Next {
    /// The node has more blocks to read.
    Now,
    /// The chain is read as far as the node knew it when the round began.
    Later,
    /// Reading cannot begin before the node is synced.
    WhenSynced,
}

enum WatchError {
    Node(NodeError),
    /// The receiver of the inputs was dropped.
    LoopGone,
}

impl Watch {
    pub(super) fn new(
        node: Node,
        group: &Group,
        beginning: Beginning,
        cursor_daa: Option<u64>,
        inputs: mpsc::Sender<Input>,
        health: HealthWriter,
        observer: ChainObserver,
    ) -> Self {
        let Beginning { cursor, born, watched } = beginning;
        let watched = Watched::new(watched, group.depths().final_);
        Self {
            in_use: node
                .connections(Purpose::Chain)
                .first()
                .map(|connection| connection.endpoint().to_owned())
                .unwrap_or_default(),
            node_selection: NodeSelection::start(&node, group.network()),
            handover: None,
            node,
            network: group.network(),
            relevance: Relevance::of(group, watched),
            cursor,
            cursor_daa,
            cursor_seen: utc_now(),
            born,
            has_predecessor: group.predecessor().is_some(),
            inputs,
            health,
            observer,
            unknown_since: None,
            coins: Coins::of(group),
            pages: Pages::default(),
            catch_up: None,
            began_at: None,
            skipped: None,
            place: None,
            clock: ClockCheck::default(),
            last_made: None,
            progress: Progress::on(group.network()),
            block_age: BlockAge::default(),
            started: Instant::now(),
            awaits_start: shows_time(group.network()),
            lasting_error: None,
        }
    }

    /// Polls until the signer's loop has ended.
    pub(super) async fn run(mut self) {
        let mut patience = retry_policy();
        let mut down: Option<NodeError> = None;
        loop {
            let pause = match self.poll_active_node().await {
                Ok(next) => {
                    down = None;
                    patience.reset();
                    match next {
                        Next::Now => continue,
                        Next::Later | Next::WhenSynced => POLL,
                    }
                }
                Err(WatchError::LoopGone) => return,
                Err(WatchError::Node(error)) => {
                    if down.is_none() && self.inputs.send(Input::NodeDown).await.is_err() {
                        return;
                    }
                    // After `NodeDown`, the core does not trust its UTXOs until it receives a new read.
                    self.coins.forget();
                    tracing::debug!(%error, "a round with the kaspa node failed");
                    if matches!(error, NodeError::Silent { .. }) {
                        tracing::warn!(%error, "a call to the Kaspa node timed out");
                    } else if down.is_none() {
                        tracing::warn!(%error, "the Kaspa node cannot be used");
                    }
                    // An open circuit breaker is only a symptom, so the status keeps the error that opened it.
                    let error = down.take().filter(|_| error == NodeError::Rejected).unwrap_or(error);
                    down = Some(error.clone());
                    let lasts = matches!(error, NodeError::Silent { .. } | NodeError::Lagging { .. });
                    self.lasting_error = lasts.then(|| error.clone());
                    self.pause_after(&error, &mut patience)
                }
            };
            sleep(pause).await;
        }
    }

    fn pause_after(&self, error: &NodeError, patience: &mut ExponentialBackoff) -> Duration {
        self.health.down(error, self.node.latency_ms());
        if !error.is_transient() {
            tracing::warn!(%error, "the Kaspa node's responses cannot be used");
            return patience.max_interval;
        }
        patience.next_backoff().unwrap_or_else(|| {
            match error {
                NodeError::KeyFromFuture { .. } => {
                    tracing::warn!(%error, "waiting for the chain to reach the key's date")
                }
                _ => tracing::warn!(%error, "the Kaspa node has been down for a while"),
            }
            patience.reset();
            patience.max_interval
        })
    }

    async fn poll_active_node(&mut self) -> Result<Next, WatchError> {
        let Some(connection) = self.node.connections(Purpose::Chain).into_iter().next() else {
            return Err(NodeError::NotReady("none is configured").into());
        };
        connection.activate();
        let (outcome, handover) = (self.round(&connection).await, self.handover.take());
        match &outcome {
            Ok(Next::Later) => {
                if let Some(better) = self.node_selection.better_than(&connection) {
                    better.activate();
                    self.handover = Some(Instant::now());
                }
            }
            Ok(Next::Now | Next::WhenSynced) => {}
            Err(WatchError::Node(error))
                if lacks_cursor(&connection, error)
                    && handover.is_some_and(|since| since.elapsed() < HANDOVER) =>
            {
                self.handover = handover;
                if handover.is_some_and(|since| since.elapsed() < HANDOVER_QUIET) {
                    return Ok(Next::Later);
                }
            }
            Err(_) => connection.fail_over(),
        }
        outcome
    }

    async fn round(&mut self, connection: &NodeConnection) -> Result<Next, WatchError> {
        let health = server_state(connection, self.network).await?;
        // A round can take long, which is not the node's fault.
        let (asked, asked_utc) = (self.started.elapsed(), utc_now());
        self.show(&health);
        if !health.network_ok {
            return Err(NodeError::NotReady("it is on another network").into());
        }
        if !health.utxo_index {
            return Err(NodeError::NotReady("it runs without --utxoindex").into());
        }
        self.coins.check_utxo_limit(connection).await?;
        // The core dates the payments that it reads while it catches up, so it needs the time first.
        if self.last_made.is_none() && health.synced {
            let now = self.time_of_chain(connection).await?;
            self.send_time(now).await?;
        }
        let next = self.follow(connection, &health).await?;
        // A stall counts only after catching up, so that the node's remaining blocks are still read.
        match next {
            Next::Now => {}
            Next::Later if health.synced => {
                let made = self.place.map_or(asked_utc, |place| place.made);
                self.progress
                    .note(connection.endpoint(), health.virtual_daa, asked)
                    .and_then(|()| self.block_age.note(made.0, asked_utc.0, asked))
                    .map_err(|lag| connection.lagging(lag))?;
                self.awaits_start &= predates_start(made, asked_utc, asked);
                if self.awaits_start && asked >= START_QUIET {
                    return Err(NodeError::NotReady(PREDATES_START).into());
                }
                if self.awaits_start || self.progress.awaits_block() {
                    return Ok(next);
                }
                self.send_time(made).await?;
                // By the time of the first payment, the node might have no connection free.
                connection.for_purpose(Purpose::Submissions).connect().await?;
                self.log_switch(connection);
            }
            Next::Later | Next::WhenSynced => connection.fail_over(),
        }
        self.lasting_error = None;
        // The core receives UTXOs only after it has received the blocks that led to them.
        if matches!(next, Next::Later)
            && let Some(input) = self.coins.next(connection, &health).await
        {
            if let Input::Wallet(wallet) = &input {
                self.relevance.own_coins.note_wallet(&wallet.coins);
                let (began, ended) = (self.coins.read_from(), wallet.virtual_daa);
                (self.observer.report)(Observation::CoinsRead { began, ended });
            }
            self.send(input).await?;
        }
        self.show(&health);
        Ok(next)
    }

    async fn send_time(&mut self, made: UnixSeconds) -> Result<(), WatchError> {
        if self.last_made.replace(made) != Some(made) {
            self.send(Input::BlockTime { made, tolerance_seconds: CORRECTED_BEYOND }).await?;
        }
        Ok(())
    }

    fn log_switch(&mut self, connection: &NodeConnection) {
        if self.in_use != connection.endpoint() {
            self.in_use = connection.endpoint().to_owned();
            match connection.position() {
                0 => tracing::info!(endpoint = self.in_use, "returned to the first Kaspa node"),
                _ => tracing::warn!(endpoint = self.in_use, "switched to another Kaspa node"),
            }
        }
    }

    /// Publishes the node's health. The node is ready only when the core has received both the chain and the UTXOs.
    fn show(&mut self, health: &NodeHealth) {
        self.health.set_read(self.catch_up.as_ref().map(|catch_up| catch_up.read));
        let is_read = self.coins.are_known();
        let coins_error = self.coins.error().map(str::to_owned);
        let (last_block, latency_ms) = (self.place.map(|place| place.made), self.node.latency_ms());
        let error = self.lasting_error.clone();
        let mut health = NodeHealth { is_read, error, coins_error, last_block, latency_ms, ..health.clone() };
        if let Some(last_block) = last_block.filter(|_| health.is_ready() && shows_time(self.network)) {
            health.clock_ahead = self.clock.compare(utc_now(), last_block, Instant::now());
        }
        self.health.set(health);
    }

    /// Reads the next page of changes to the virtual chain since the cursor, and reports it to the core.
    async fn follow(&mut self, connection: &NodeConnection, health: &NodeHealth) -> Result<Next, WatchError> {
        let Some(cursor) = self.cursor else {
            return self.first_start(connection, health).await;
        };
        let Page { advance, is_last } = match self.next_page(connection, cursor, health).await {
            Ok(page) => page,
            Err(error) if error.refusal() == Some(Refusal::UnknownBlock) => {
                return self.handle_unknown_cursor(connection, health, error).await;
            }
            Err(error) => {
                // A node without the cursor block refuses at once. So a node that times out has the blocks after the
                // cursor, and a reset of the cursor would lose them.
                self.unknown_since.take_if(|_| matches!(error, NodeError::Silent { .. }));
                return Err(error.into());
            }
        };
        let Advance { removed, added, seen, joined, reserve_spends, .. } = advance;
        // A node that has not reached the cursor removes blocks too. It may even add some, because on a DAG its last
        // block is often beside the chain. After a real reorganisation, the node passes the cursor within moments.
        let has_passed_cursor = self.cursor_daa.is_some_and(|cursor| health.virtual_daa > cursor);
        if !removed.is_empty() && (joined.is_empty() || !has_passed_cursor) {
            return Err(connection.lagging(Lag::Behind).into());
        }
        let (Some(last), blocks) = (joined.last().copied(), joined.len()) else {
            return Ok(self.caught_up(0));
        };
        if removed.len() >= DEEP_REORGANISATION {
            tracing::warn!(blocks = removed.len(), "a deep reorganisation removed blocks from the chain");
        }
        self.relevance.watched.remember(&added, last.daa_score);
        self.relevance.own_coins.note_blocks(&added, last.daa_score);
        self.coins.chain_moved(&removed, &added, last.daa_score);
        // From an update that is later than its UTXOs, the core concludes that it has seen all their spends. So while
        // the core has UTXOs, a page that ends early reports only the DAA score of its last block.
        let virtual_daa =
            if is_last || !self.coins.are_known() { health.virtual_daa } else { last.daa_score };
        let after = self.place.unwrap_or(last);
        for (block, spend) in reserve_spends {
            (self.observer.report)(Observation::ReserveSpent { block, spend });
        }
        (self.observer.report)(Observation::Blocks {
            after,
            removed: removed.clone(),
            joined,
            transactions: seen,
        });
        self.send_chain(last, ChainUpdate { removed, added, ..update_at(last, virtual_daa) }).await?;
        if is_last {
            return Ok(self.caught_up(blocks));
        }
        self.catch_up.get_or_insert_with(|| CatchUp::after(after.daa_score)).add(
            blocks,
            last.daa_score,
            health.virtual_daa,
        );
        Ok(Next::Now)
    }

    async fn next_page(
        &mut self,
        connection: &NodeConnection,
        cursor: BlockId,
        health: &NodeHealth,
    ) -> Result<Page, NodeError> {
        let place = match self.place {
            Some(place) => place,
            // The database does not store the cursor's blue score and timestamp.
            None => *self.place.insert(accepted::place_of(connection, accepted::hash(&cursor)).await?),
        };
        self.cursor_daa = Some(place.daa_score);
        self.relevance.reserve = (self.observer.reserve)();
        self.pages.next(connection, place, health.virtual_daa, &self.relevance).await
    }

    fn caught_up(&mut self, blocks: usize) -> Next {
        if let Some(catch_up) = self.catch_up.take() {
            catch_up.end(blocks);
        }
        Next::Later
    }

    async fn send_chain(&mut self, place: ChainPosition, update: ChainUpdate) -> Result<(), WatchError> {
        self.send(Input::Chain(update)).await?;
        (self.cursor, self.cursor_daa, self.place) = (Some(place.block), Some(place.daa_score), Some(place));
        (self.cursor_seen, self.unknown_since) = (utc_now(), None);
        Ok(())
    }

    async fn send(&self, input: Input) -> Result<(), WatchError> {
        self.inputs.send(input).await.map_err(|_| WatchError::LoopGone)
    }
}

fn lacks_cursor(connection: &NodeConnection, error: &NodeError) -> bool {
    *error == connection.lagging(Lag::Behind) || error.refusal() == Some(Refusal::UnknownBlock)
}

/// An update that only moves the cursor, without a gap.
fn update_at(place: ChainPosition, virtual_daa: u64) -> ChainUpdate {
    ChainUpdate {
        removed: vec![],
        added: vec![],
        cursor: place.block,
        cursor_daa: place.daa_score,
        virtual_daa,
        restarted: false,
        gapless: true,
        since_birthday: true,
    }
}

fn retry_policy() -> ExponentialBackoff {
    ExponentialBackoffBuilder::new()
        .with_initial_interval(Duration::from_millis(100))
        .with_max_interval(Duration::from_millis(1_500))
        .with_randomization_factor(0.3)
        .with_max_elapsed_time(Some(Duration::from_secs(30)))
        .build()
}

impl From<NodeError> for WatchError {
    fn from(error: NodeError) -> Self {
        Self::Node(error)
    }
}
