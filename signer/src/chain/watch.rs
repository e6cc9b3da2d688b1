//! Watches this member's Kaspa node. Each round reads one page of what the virtual chain accepted and undid, and
//! beside that the group's coins are read. Only the virtual chain proves what happened. The coins are there for
//! proposers to choose from.
//!
//! A round never waits for an answer without a new block, because blocks may come faster than answers.
//!
//! An endpoint keeps the turn while its rounds succeed. A round that fails, stands still or goes backwards passes the
//! turn to the next one.

use std::time::{Duration, Instant};

use backoff::{ExponentialBackoff, ExponentialBackoffBuilder, backoff::Backoff};
use igra_core::{BlockId, ChainUpdate, Input, UnixSeconds};
use igra_group::{Group, Network};
use igra_tx::{
    kaspa,
    node::{Lag, Progress},
};
use kaspa_consensus_core::Hash;
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::{GetBlockDagInfoResponse, api::rpc::RpcApi};
use tokio::{sync::mpsc, time::sleep};

use super::{
    Beginning, Node, NodeError, NodeHealth, Refusal,
    accepted::{self, Advance},
    birthday::{self, Skipped},
    clock::{ClockCheck, shows_time},
    coins::Coins,
    concern::Concern,
    history::History,
    lagging::Known,
    metrics::HealthWriter,
    pages::{Page, Pages},
    place::Place,
    purpose::Purpose,
    rpc::Line,
    server_state::server_state,
    watched::Watched,
    witness::{Witness, Witnessed},
};
use crate::date::{time, utc_now};

/// The time between two rounds.
const POLL: Duration = Duration::from_millis(200);

const LIMIT: Duration = Duration::from_secs(5);

/// How long nodes may be past our place on the chain without knowing it, before we take a new one. Meanwhile the other
/// nodes are asked, which may remember more.
const UNKNOWN_FOR: Duration = Duration::from_secs(10);

/// The same if a node has pruned our place and there is another node. The blocks in between would be lost for good, and the
/// signer is a day behind anyway.
const PRUNED_FOR: Duration = Duration::from_secs(300);

/// A busy network replaces its last few blocks all the time. If this many leave the virtual chain, that is a warning.
const DEEP_REORGANISATION: usize = 30;

/// One per signer; it owns the place on the chain.
pub(super) struct Watch {
    node: Node,
    network: Network,
    concern: Concern,
    /// The last block of the virtual chain that the loop was told of.
    cursor: Option<BlockId>,
    /// Its DAA score, if that is known.
    cursor_daa: Option<u64>,
    /// When the member's signing key was made.
    born: Option<UnixSeconds>,
    has_predecessor: bool,
    inputs: mpsc::Sender<Input>,
    health: HealthWriter,
    witness: Witness,
    unknown_since: Option<Instant>,
    coins: Coins,
    pages: Pages,
    /// Set while the signer catches up.
    history: Option<History>,
    /// The block after which this process last began to read anew.
    began_at: Option<BlockId>,
    /// How far a first start has come, while it skips blocks that are older than the key.
    skipped: Option<Place>,
    /// The cursor, as a node showed it.
    place: Option<Place>,
    clock: ClockCheck,
    /// The endpoint of the last round that succeeded, or else the first one.
    in_use: String,
    progress: Progress,
    started: Instant,
    /// The last timeout or lag, until a round succeeds. A slow or stalled node still says at once that it is synced.
    lasting_error: Option<NodeError>,
}

/// When the next round begins.
enum Next {
    /// The node has more to tell.
    Now,
    /// The chain is read as far as the node knew it when the round began.
    Later,
    /// Reading cannot begin before the node is synced.
    WhenSynced,
}

/// Why a round ended early.
enum Stop {
    Node(NodeError),
    /// The loop takes no more inputs.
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
        witness: Witness,
    ) -> Self {
        let Beginning { cursor, born, watched } = beginning;
        let watched = Watched::new(watched, group.depths().final_);
        Self {
            in_use: node
                .lines(Purpose::Chain)
                .first()
                .map(|line| line.endpoint().to_owned())
                .unwrap_or_default(),
            node,
            network: group.network(),
            concern: Concern::of(group, watched),
            cursor,
            cursor_daa,
            born,
            has_predecessor: group.predecessor().is_some(),
            inputs,
            health,
            witness,
            unknown_since: None,
            coins: Coins::of(group),
            pages: Pages::default(),
            history: None,
            began_at: None,
            skipped: None,
            place: None,
            clock: ClockCheck::default(),
            progress: Progress::on(group.network()),
            started: Instant::now(),
            lasting_error: None,
        }
    }

    /// Makes one round after the other until the loop has ended.
    pub(super) async fn run(mut self) {
        let mut patience = retry_policy();
        // Why the last round failed, if it did.
        let mut down: Option<NodeError> = None;
        loop {
            let pause = match self.take_turn().await {
                Ok(next) => {
                    down = None;
                    patience.reset();
                    match next {
                        Next::Now => continue,
                        Next::Later | Next::WhenSynced => POLL,
                    }
                }
                Err(Stop::LoopGone) => return,
                Err(Stop::Node(error)) => {
                    if down.is_none() && self.inputs.send(Input::NodeDown).await.is_err() {
                        return;
                    }
                    // The loop does not trust its coins any more until it is told of them again.
                    self.coins.forget();
                    tracing::debug!(%error, "a round with the kaspa node failed");
                    if matches!(error, NodeError::Silent { .. }) {
                        tracing::warn!(%error, "a call to the Kaspa node timed out");
                    } else if down.is_none() {
                        tracing::warn!(%error, "the Kaspa node cannot be used");
                    }
                    // An open breaker is no cause, so the status keeps the failure that opened it.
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

    async fn take_turn(&mut self) -> Result<Next, Stop> {
        let Some(line) = self.node.lines(Purpose::Chain).into_iter().next() else {
            return Err(NodeError::NotReady("none is configured").into());
        };
        line.take_turn();
        self.round(&line).await.inspect_err(|_| line.pass_turn())
    }

    async fn round(&mut self, line: &Line) -> Result<Next, Stop> {
        let health = server_state(line, self.network).await?;
        self.show(&health);
        if !health.network_ok {
            return Err(NodeError::NotReady("it is on another network").into());
        }
        if !health.utxo_index {
            return Err(NodeError::NotReady("it runs without --utxoindex").into());
        }
        self.coins.check_room(line).await?;
        let next = self.follow(line, &health).await?;
        // A stall counts only after catching up, so that the node's remaining blocks are still read.
        match next {
            Next::Now => {}
            Next::Later if health.synced => {
                self.progress
                    .note(line.endpoint(), health.virtual_daa, self.started.elapsed())
                    .map_err(|lag| line.lagging(lag))?;
                if self.progress.awaits_block() {
                    return Ok(next);
                }
                // By the time of the first payment, the node might have no connection free.
                line.for_purpose(Purpose::Submissions).connect().await?;
                self.log_switch(line);
            }
            Next::Later | Next::WhenSynced => line.pass_turn(),
        }
        self.lasting_error = None;
        // The loop is told of coins only when it knows the chain that led to them.
        if matches!(next, Next::Later)
            && let Some(inputs) = self.coins.next(line, &health).await
        {
            for input in inputs {
                if let Input::Wallet(wallet) = &input {
                    self.concern.own_coins.note_wallet(&wallet.coins);
                }
                self.tell(input).await?;
            }
        }
        self.show(&health);
        Ok(next)
    }

    fn log_switch(&mut self, line: &Line) {
        if self.in_use != line.endpoint() {
            self.in_use = line.endpoint().to_owned();
            tracing::warn!(
                endpoint = self.in_use,
                "switched to another Kaspa node, and stays there while it works"
            );
        }
    }

    /// The node is ready only when the loop has been told of the chain and of the coins.
    fn show(&mut self, health: &NodeHealth) {
        self.health.set_read(self.history.as_ref().map(|history| history.read));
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

    /// Tells the loop of the next page of what joined and left the virtual chain since the cursor.
    async fn follow(&mut self, line: &Line, health: &NodeHealth) -> Result<Next, Stop> {
        let Some(cursor) = self.cursor else {
            return self.first_start(line, health).await;
        };
        let Page { advance, is_last } = match self.next_page(line, cursor, health).await {
            Ok(page) => page,
            Err(error) if error.refusal() == Some(Refusal::UnknownBlock) => {
                return self.lost_place(line, health, error).await;
            }
            Err(error) => {
                // A node that lacks the cursor refuses at once. So this one has blocks that must not be given up.
                self.unknown_since.take_if(|_| matches!(error, NodeError::Silent { .. }));
                return Err(error.into());
            }
        };
        let Advance { removed, added, seen, joined, reserve_spends, .. } = advance;
        // A node that has not reached the cursor removes blocks too. It may even add some, because on a DAG its last
        // block is often beside the chain. After a real reorganisation, the node passes the cursor within moments.
        let has_passed_cursor = self.cursor_daa.is_some_and(|cursor| health.virtual_daa > cursor);
        if !removed.is_empty() && (joined.is_empty() || !has_passed_cursor) {
            return Err(line.lagging(Lag::Behind).into());
        }
        let (Some(last), blocks) = (joined.last().copied(), joined.len()) else {
            return Ok(self.caught_up(0));
        };
        if removed.len() >= DEEP_REORGANISATION {
            tracing::warn!(blocks = removed.len(), "a deep reorganisation removed blocks from the chain");
        }
        self.concern.watched.remember(&added, last.daa_score);
        self.concern.own_coins.note_blocks(&added, last.daa_score);
        self.coins.chain_moved(&removed, &added, last.daa_score);
        // The core takes an update that is later than its coins as a sign that it knows all that happened to them. So
        // while it has coins, a page that ends early is only as late as its last block.
        let virtual_daa =
            if is_last || !self.coins.are_known() { health.virtual_daa } else { last.daa_score };
        let after = self.place.unwrap_or(last);
        for (block, spend) in reserve_spends {
            (self.witness.tell)(Witnessed::ReserveSpent { block, spend });
        }
        (self.witness.tell)(Witnessed::Blocks {
            after,
            removed: removed.clone(),
            joined,
            transactions: seen,
        });
        self.tell_chain(last, ChainUpdate { removed, added, ..update_at(last, virtual_daa) }).await?;
        if is_last {
            return Ok(self.caught_up(blocks));
        }
        self.history.get_or_insert_with(|| History::after(after.daa_score)).add(
            blocks,
            last.daa_score,
            health.virtual_daa,
        );
        Ok(Next::Now)
    }

    async fn next_page(
        &mut self,
        line: &Line,
        cursor: BlockId,
        health: &NodeHealth,
    ) -> Result<Page, NodeError> {
        let place = match self.place {
            Some(place) => place,
            // The store does not keep all that a place has.
            None => *self.place.insert(accepted::place_of(line, accepted::hash(&cursor)).await?),
        };
        self.cursor_daa = Some(place.daa_score);
        self.concern.reserve = (self.witness.reserve)();
        self.pages.next(line, place, health.virtual_daa, &self.concern).await
    }

    fn caught_up(&mut self, blocks: usize) -> Next {
        if let Some(history) = self.history.take() {
            history.end(blocks);
        }
        Next::Later
    }

    /// Begins where the node's memory begins, once the node is synced. So the loop hears all that the node knows about
    /// the group. If the group has spent a coin before, an empty store has forgotten something. Only a new group skips
    /// blocks: see [`birthday`].
    async fn first_start(&mut self, line: &Line, health: &NodeHealth) -> Result<Next, Stop> {
        if !health.synced {
            return Ok(Next::WhenSynced);
        }
        let Some((from, born)) = self.skipped.zip(self.born) else {
            let info = dag_info(line).await?;
            self.await_birthday(line, info.sink).await?;
            let place = accepted::place_of(line, info.pruning_point_hash).await?;
            let may_skip = !self.has_predecessor && self.is_before_birthday(&place);
            let skips = may_skip && self.coins.are_none(line).await?;
            self.history = Some(History::after(place.daa_score));
            if !skips {
                return self.take_place(place, health, false).await;
            }
            self.skipped = Some(place);
            return Ok(Next::Now);
        };
        let skipped = birthday::skip(line, from, born).await.inspect_err(|error| {
            // The node has pruned the block meanwhile, or it is another node.
            self.skipped.take_if(|_| error.refusal() == Some(Refusal::UnknownBlock));
        })?;
        let (Skipped::Partly(place) | Skipped::All(place)) = skipped;
        self.skipped = Some(place);
        if let Some(history) = &mut self.history {
            history.add(0, place.daa_score, health.virtual_daa);
        }
        match skipped {
            Skipped::Partly(_) => Ok(Next::Now),
            Skipped::All(_) => self.take_place(place, health, false).await,
        }
    }

    /// The node does not know the cursor. Either it is behind, or it has pruned the block, or the block was never on
    /// its chain. In the last two cases, reading begins anew where the node's memory begins.
    async fn lost_place(&mut self, line: &Line, health: &NodeHealth, error: NodeError) -> Result<Next, Stop> {
        let info = dag_info(line).await?;
        let mut place = accepted::place_of(line, info.pruning_point_hash).await?;
        let known = Known { from: place.daa_score, to: health.virtual_daa, synced: health.synced };
        if self.cursor_daa.is_some_and(|cursor| known.lags_behind(cursor)) && self.cursor != Some(place.block)
        {
            return Err(line.lagging(Lag::Behind).into());
        }
        let since = *self.unknown_since.get_or_insert_with(Instant::now);
        let is_pruned = self.cursor_daa.is_none_or(|cursor| cursor < known.from);
        let has_spare = self.node.lines(Purpose::Chain).len() > 1;
        let patience = if is_pruned && has_spare { PRUNED_FOR } else { UNKNOWN_FOR };
        if since.elapsed() < patience || !health.synced {
            return Err(error.into());
        }
        tracing::warn!(
            %error,
            "the Kaspa node does not know the signer's last block; starting again from the blocks that it still has"
        );
        // If the node cannot tell what came after the beginning of its memory, its last block is taken instead.
        if self.began_at == Some(place.block) && self.cursor == Some(place.block) {
            place = accepted::place_of(line, info.sink).await?;
        }
        self.history = Some(History::after(place.daa_score));
        self.take_place(place, health, true).await
    }

    /// Tells the loop that reading begins after this block. Unless it is the chain's first one, earlier blocks are
    /// missing. If the signer had a place before, it says `restarted`, and the core must learn from its peers what is
    /// missing.
    async fn take_place(&mut self, place: Place, health: &NodeHealth, restarted: bool) -> Result<Next, Stop> {
        let gapless = accepted::hash(&place.block) == kaspa::params(self.network).genesis.hash;
        let has_skipped = self.skipped.take().is_some();
        let since_birthday = gapless || has_skipped || self.is_before_birthday(&place);
        let (daa_score, virtual_daa) = (place.daa_score, health.virtual_daa);
        tracing::info!(block = %place.block, daa_score, gapless, since_birthday, virtual_daa, "beginning to read the chain");
        (self.began_at, self.pages) = (Some(place.block), Pages::default());
        self.coins.forget();
        if !since_birthday {
            (self.witness.tell)(Witnessed::Unread { to: place });
        }
        let update = ChainUpdate { restarted, gapless, since_birthday, ..update_at(place, virtual_daa) };
        self.tell_chain(place, update).await?;
        Ok(Next::Now)
    }

    async fn await_birthday(&self, line: &Line, sink: Hash) -> Result<(), NodeError> {
        let Some(born) = self.born else { return Ok(()) };
        let now =
            if shows_time(self.network) { accepted::place_of(line, sink).await?.made } else { utc_now() };
        if birthday::is_before_reading_begins(now, born) {
            let until = time(UnixSeconds(born.0.saturating_sub(birthday::READ_BEFORE)));
            return Err(NodeError::KeyFromFuture { until });
        }
        Ok(())
    }

    fn is_before_birthday(&self, place: &Place) -> bool {
        self.born.is_some_and(|born| birthday::is_surely_before_key(place, born))
    }

    async fn tell_chain(&mut self, place: Place, update: ChainUpdate) -> Result<(), Stop> {
        self.tell(Input::Chain(update)).await?;
        (self.cursor, self.cursor_daa, self.place) = (Some(place.block), Some(place.daa_score), Some(place));
        self.unknown_since = None;
        Ok(())
    }

    async fn tell(&self, input: Input) -> Result<(), Stop> {
        self.inputs.send(input).await.map_err(|_| Stop::LoopGone)
    }
}

/// An update that only moves the cursor, without a gap.
fn update_at(place: Place, virtual_daa: u64) -> ChainUpdate {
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

async fn dag_info(line: &Line) -> Result<GetBlockDagInfoResponse, NodeError> {
    let call = |client: GrpcClient| async move { client.get_block_dag_info().await };
    line.ask("get_block_dag_info", LIMIT, call).await
}

fn retry_policy() -> ExponentialBackoff {
    ExponentialBackoffBuilder::new()
        .with_initial_interval(Duration::from_millis(100))
        .with_max_interval(Duration::from_secs(5))
        .with_randomization_factor(0.3)
        .with_max_elapsed_time(Some(Duration::from_secs(30)))
        .build()
}

impl From<NodeError> for Stop {
    fn from(error: NodeError) -> Self {
        Self::Node(error)
    }
}
