//! Polls the group's UTXOs in a background task, because reading a large wallet would delay following the chain. If a
//! read fails, the core keeps the previous UTXOs, unless the wallet no longer fits into memory. If the next read fails
//! too, the signer switches to the next endpoint.

use std::time::{Duration, Instant};

use igra_core::{AcceptedBlock, BlockId, Input, WalletUpdate};
use igra_group::{Group, Network};
use igra_tx::Script;
use kaspa_addresses::Address;
use tokio::{task::JoinSet, time::timeout};

use super::{
    NodeError, NodeHealth, expiring::Expiring, purpose::Purpose, rpc::NodeConnection,
    server_state::server_state, wallet,
};

/// How often the UTXOs are read even if the DAA score has not changed.
const AGAIN: Duration = Duration::from_secs(1);

/// Reading UTXOs may use at most a tenth of the node's time, so that a large wallet does not keep the node busy. The
/// network round trip does not count.
const SHARE: u32 = 10;

/// The minimum pause between two reads, per UTXO. However fast the node is, each read takes time from the payments.
const PAUSE_PER_COIN: Duration = Duration::from_micros(100);

/// The factor by which the pause grows while nothing waits for a new read.
const POSTPONED_TIMES: u32 = 4;

/// Only a slow node makes the pause longer than this, because new UTXOs cannot be spent until they are read.
const LONGEST_PAUSE: Duration = Duration::from_secs(30);

/// A polling round waits this long for a read of the UTXOs to finish, because most wallets are read quickly.
const CHAIN_WAITS: Duration = Duration::from_millis(200);

/// The chain may add this fraction of the UTXO limit in outputs before the wallet's size must be checked again.
const UNCOUNTED_SHARE: usize = 8;

/// Schedules the reads of the group's UTXOs.
pub(super) struct Coins {
    wallet: WalletAddresses,
    under_way: Option<RunningRead>,
    last: Option<Read>,
    failed: Option<ReadFailure>,
    changed_by: Changes,
    /// How many outputs the chain has added since the wallet last fitted into memory.
    uncounted: usize,
}

/// The recent blocks that changed the group's UTXOs.
struct Changes {
    blocks: Expiring<BlockId>,
    /// Whether a reorganisation has removed one of `blocks` since the last read ended.
    undone: bool,
}

#[derive(Clone)]
struct WalletAddresses {
    network: Network,
    /// The addresses of the group and of its predecessor.
    addresses: Vec<Address>,
    script: Script,
}

struct RunningRead {
    task: JoinSet<Result<ReadResult, NodeError>>,
    since: Instant,
    /// The node's score when the read began.
    virtual_daa: u64,
    endpoint: String,
}

struct ReadResult {
    update: WalletUpdate,
    /// The node's time for the read: the duration of the UTXO call, less that of a small call.
    work: Duration,
}

struct Read {
    virtual_daa: u64,
    /// The value of `synced` that was reported to the core.
    synced: bool,
    at: Instant,
    pause: Duration,
}

struct ReadFailure {
    error: String,
    at: Instant,
    pause: Duration,
}

impl Coins {
    pub(super) fn of(group: &Group) -> Self {
        let predecessor = group.predecessor().map(|predecessor| predecessor.wallet.address());
        let wallet = WalletAddresses {
            network: group.network(),
            addresses: std::iter::once(group.wallet().address()).chain(predecessor).collect(),
            script: Script::of_wallet(group.wallet()),
        };
        let changed_by = Changes { blocks: Expiring::after(group.depths().final_), undone: false };
        Self { wallet, under_way: None, last: None, failed: None, changed_by, uncounted: 0 }
    }

    /// Whether a read has succeeded since [`Coins::forget`].
    pub(super) fn are_known(&self) -> bool {
        self.last.is_some()
    }

    /// The node's DAA score when the last read began.
    pub(super) fn read_from(&self) -> u64 {
        self.last.as_ref().map_or(0, |last| last.virtual_daa)
    }

    pub(super) async fn are_none(&self, connection: &NodeConnection) -> Result<bool, NodeError> {
        match wallet::utxos(&connection.for_purpose(Purpose::Coins), &self.wallet.addresses).await {
            Err(NodeError::TooManyUtxos { .. }) => Ok(false),
            read => Ok(read?.is_empty()),
        }
    }

    /// Fails if deposits keep arriving although the wallet exceeds the UTXO limit. The core keeps each deposit in
    /// memory too, so the signer must stop following the chain.
    pub(super) async fn check_utxo_limit(&mut self, connection: &NodeConnection) -> Result<(), NodeError> {
        if self.uncounted > connection.most_utxos() / UNCOUNTED_SHARE {
            self.under_way = None;
            wallet::utxos(&connection.for_purpose(Purpose::Coins), &self.wallet.addresses).await?;
            self.uncounted = 0;
        }
        Ok(())
    }

    pub(super) fn error(&self) -> Option<&str> {
        self.failed.as_ref().map(|failure| failure.error.as_str())
    }

    pub(super) fn forget(&mut self) {
        (self.under_way, self.last) = (None, None);
    }

    /// Records new and removed blocks. If a reorganisation undid a change to the group's UTXOs, a running read may
    /// return stale UTXOs, and is restarted.
    ///
    /// A busy network replaces its last blocks all the time, and a large wallet takes long to read. So other removed
    /// blocks are ignored, and a read restarts only once. The next read corrects whatever this one missed.
    pub(super) fn chain_moved(&mut self, removed: &[BlockId], added: &[AcceptedBlock], daa_score: u64) {
        let transactions = added.iter().flat_map(|block| &block.transactions);
        self.uncounted += transactions.map(|transaction| transaction.pays.len().max(1)).sum::<usize>();
        let changes = &mut self.changed_by;
        let undid = removed.iter().filter(|block| changes.blocks.remove(block)).count() > 0;
        changes.blocks.advance(added.iter().map(|block| (block.block, block.daa_score)), daa_score);
        if undid && !std::mem::replace(&mut changes.undone, true) {
            self.under_way = None;
        }
    }

    /// Returns the input for the loop when a read has ended. Begins a new read when it is time.
    pub(super) async fn next(&mut self, connection: &NodeConnection, health: &NodeHealth) -> Option<Input> {
        let is_elsewhere = |reading: &RunningRead| reading.endpoint != connection.endpoint();
        if self.under_way.as_ref().is_some_and(is_elsewhere) {
            self.under_way = None;
        }
        if self.under_way.is_none() && !self.is_due(health, connection.may_postpone_utxos()) {
            return None;
        }
        let wallet = &self.wallet;
        let reading =
            self.under_way.get_or_insert_with(|| RunningRead::begin(wallet.clone(), connection, health));
        let ended = timeout(CHAIN_WAITS, reading.task.join_next()).await.ok()??;
        let RunningRead { since, virtual_daa, .. } = self.under_way.take()?;
        let (at, took) = (Instant::now(), since.elapsed());
        match ended {
            Ok(Ok(ReadResult { update, work })) => {
                let (pause, synced) =
                    (pause_after(update.coins.len() + update.predecessor.len(), work), health.is_usable());
                self.last = Some(Read { virtual_daa, synced, at, pause });
                (self.changed_by.undone, self.uncounted) = (false, 0);
                if self.failed.take().is_some() {
                    tracing::info!("the group's UTXOs can be read again");
                }
                Some(Input::Wallet(WalletUpdate { synced, ..update }))
            }
            // This error lasts until an administrator acts, so the core must stop trusting its last UTXOs.
            Ok(Err(error @ NodeError::TooManyUtxos { .. })) => {
                self.fail(ReadFailure { error: error.to_string(), at, pause: took * SHARE });
                self.last.take().map(|_| Input::NodeDown)
            }
            Ok(Err(error)) => {
                if self.failed.is_some() {
                    connection.fail_over();
                }
                self.fail(ReadFailure { error: error.to_string(), at, pause: took });
                None
            }
            Err(error) => {
                self.fail(ReadFailure { error: error.to_string(), at, pause: took });
                None
            }
        }
    }

    fn is_due(&self, health: &NodeHealth, may_postpone: bool) -> bool {
        let waits =
            self.failed.as_ref().is_some_and(|failure| failure.at.elapsed() < failure.pause.max(AGAIN));
        let is_fresh = |last: &Read| {
            let age = last.at.elapsed();
            age < last.lasts(health.is_usable(), may_postpone)
                || (last.virtual_daa == health.virtual_daa && age < AGAIN)
        };
        !waits && !self.last.as_ref().is_some_and(is_fresh)
    }

    fn fail(&mut self, failure: ReadFailure) {
        if self.failed.is_none() {
            tracing::warn!(error = %failure.error, "the group's UTXOs cannot be read");
        }
        self.failed = Some(failure);
    }
}

impl RunningRead {
    fn begin(wallet: WalletAddresses, connection: &NodeConnection, health: &NodeHealth) -> Self {
        let (mut task, own_connection) = (JoinSet::new(), connection.for_purpose(Purpose::Coins));
        task.spawn(async move { wallet.read(&own_connection).await });
        let (since, endpoint) = (Instant::now(), connection.endpoint().to_owned());
        Self { task, since, virtual_daa: health.virtual_daa, endpoint }
    }
}

impl WalletAddresses {
    async fn read(&self, connection: &NodeConnection) -> Result<ReadResult, NodeError> {
        // This comes first, so that the time for connecting does not count.
        let fee_rate = wallet::fee_rate(connection).await?;
        let asked = Instant::now();
        let mut coins = wallet::utxos(connection, &self.addresses).await?;
        let predecessor = coins.extract_if(.., |coin| coin.script != self.script).collect();
        let answered = Instant::now();
        // The DAA score is read after the UTXOs, so that it is never older than they are. Otherwise the core could
        // wrongly assume that it has read all blocks that led to these UTXOs.
        let state = server_state(connection, self.network).await?;
        let (virtual_daa, synced) = (state.virtual_daa, state.is_usable());
        let work = (answered - asked).saturating_sub(answered.elapsed());
        let update = WalletUpdate { virtual_daa, coins, predecessor, fee_rate, synced };
        Ok(ReadResult { update, work })
    }
}

impl Read {
    /// The time until the next read. Only a read reports `synced` to the core, so a change of it is not postponed.
    fn lasts(&self, synced: bool, may_postpone: bool) -> Duration {
        match may_postpone && synced == self.synced {
            true => (self.pause * POSTPONED_TIMES).min(LONGEST_PAUSE).max(self.pause),
            false => self.pause,
        }
    }
}

fn pause_after(coins: usize, work: Duration) -> Duration {
    (PAUSE_PER_COIN * coins as u32).min(LONGEST_PAUSE).max(work * SHARE)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::keys::test_keys::group;

    fn block(number: u8) -> BlockId {
        BlockId::from_bytes([number; 32])
    }

    fn accepted(number: u8) -> AcceptedBlock {
        AcceptedBlock { block: block(number), daa_score: 100, transactions: Vec::new() }
    }

    /// A read is running, and block 1 has changed the group's UTXOs.
    fn reading() -> Coins {
        let mut coins = Coins::of(&group());
        coins.chain_moved(&[], &[accepted(1)], 100);
        coins.under_way = Some(under_way());
        coins
    }

    fn under_way() -> RunningRead {
        RunningRead { task: JoinSet::new(), since: Instant::now(), virtual_daa: 100, endpoint: String::new() }
    }

    #[test]
    fn the_pause_after_a_read_grows_with_the_wallet_and_with_the_work_of_the_node() {
        for (coins, work_ms, pause_ms) in [
            (100, 0, 10),
            (100, 5, 50),
            (90_000, 200, 9_000),
            (90_000, 2_000, 20_000),
            (4_000_000, 1_000, 30_000),
        ] {
            assert_eq!(pause_after(coins, Duration::from_millis(work_ms)), Duration::from_millis(pause_ms));
        }
    }

    #[test]
    fn a_read_is_postponed_to_at_most_30_seconds_unless_the_node_gained_or_lost_its_sync() {
        for (pause, postponed) in [(1, 4), (9, 30), (45, 45)] {
            for synced in [true, false] {
                let read =
                    Read { virtual_daa: 100, synced, at: Instant::now(), pause: Duration::from_secs(pause) };

                assert_eq!(read.lasts(synced, true).as_secs(), postponed);
                assert_eq!([read.lasts(synced, false), read.lasts(!synced, true)], [read.pause; 2]);
            }
        }
    }

    #[test]
    fn coins_are_read_to_the_end_while_the_last_blocks_of_a_busy_network_are_replaced() {
        let mut coins = reading();
        for number in 2..100 {
            coins.chain_moved(&[block(number)], &[], 100);
        }
        assert!(coins.under_way.is_some());
    }

    #[test]
    fn coins_are_read_again_only_once_if_a_block_that_changed_them_left_the_chain() {
        let mut coins = reading();
        coins.chain_moved(&[block(1)], &[accepted(2)], 101);
        assert!(coins.under_way.is_none());

        coins.under_way = Some(under_way());
        coins.chain_moved(&[block(2)], &[], 102);
        assert!(coins.under_way.is_some(), "or a group that pays all the time never knows its coins");
    }
}
