//! Scans the origin chain's blocks that are deep enough for the messages of one route.

use std::{
    collections::BTreeSet,
    mem,
    time::{Duration, Instant},
};

use anyhow::{Result, ensure};
use igra_config::HexBytes;
use igra_events::hyperlane::Numbered;
use serde_json::{Value, json};

use super::{
    leaf_count::LeafCounter,
    leaves::{self, DISPATCH, INSERTED, LogEntry},
    origin::{CallRejected, Log, Origin, RateLimited},
    state::{PendingMessage, RelayerState, Route},
};
use crate::terminal::{Progress, duration, in_words};

/// How often the relayer logs how long it needs to catch up.
const REPORT_EVERY: Duration = Duration::from_secs(60);
/// Scanning pauses while this many messages await their first delivery attempt, so that the state stays small.
const MAX_UNTRIED: usize = 1_000;
/// The most messages in the state that are not deep enough yet.
const MAX_UPCOMING: usize = 5_000;
/// A preview reads this many blocks again, because the newest blocks change most often.
const PREVIEW_OVERLAP: u64 = 32;

/// A reorganisation has removed a block that was already scanned. The value is the block's number.
#[derive(Debug, thiserror::Error)]
#[error(
    "block {0} has changed since it was read: the origin chain had a reorganisation below its finalized \
     block or deeper than --depth, or the node belongs to another chain. Reverted messages may have been \
     delivered: see \"A relayer has stopped\" in docs/runbook.md"
)]
pub struct DeepReorganisation(u64);

/// The confirmations that an origin block needs before it is scanned.
#[derive(Clone, Copy)]
pub struct Depth {
    /// How many blocks must follow the block.
    pub blocks: u64,
    /// Whether the node must also report the block as finalized.
    pub finalized: bool,
}

pub struct BlockScanner {
    pub origin: Origin,
    leaf_counter: LeafCounter,
    depth: Depth,
    max_blocks: u64,
    /// The size of the next block range. Providers reject large ranges, and share no error code for that.
    blocks: u64,
    /// Whether the relayer has already logged why it requests smaller ranges.
    has_narrowed: bool,
    /// When the backlog was last sampled, and its size in blocks. `None` while the relayer is not behind.
    backlog: Option<(Instant, u64)>,
    /// The last block that was deep enough.
    deep: Option<u64>,
    head: u64,
    /// The first block that [`Self::preview`] has not read.
    previewed: u64,
    /// The head's timestamp when `deep` last moved. A node without peers still responds, and finality can stall.
    pub head_time: u64,
    /// The Mailbox's domain, once both contracts were found.
    domain: Option<u32>,
}

impl BlockScanner {
    pub fn new(origin: Origin, from_block: u64, depth: Depth, max_blocks: u64) -> Self {
        let leaf_counter = LeafCounter::new(from_block);
        Self {
            origin,
            leaf_counter,
            depth,
            max_blocks,
            blocks: max_blocks,
            has_narrowed: false,
            backlog: None,
            deep: None,
            head: 0,
            previewed: 0,
            head_time: 0,
            domain: None,
        }
    }

    /// The blocks that are deep enough and not read yet.
    pub fn behind(&self, state: &RelayerState) -> u64 {
        self.deep.map_or(0, |deep| (deep + 1).saturating_sub(state.next_block))
    }

    /// Scans the next blocks, and checks that the earlier blocks are still in the chain. Returns whether more remain.
    pub async fn next(&mut self, state: &mut RelayerState) -> Result<bool> {
        let head = self.origin.head().await?;
        ensure!(
            state.last_block.is_some() || state.next_block <= head.number + 1,
            "--from-block is {}, but the origin chain's node has only {} blocks",
            state.next_block,
            head.number
        );
        let mut deep = head.number.checked_sub(self.depth.blocks);
        if self.depth.finalized {
            deep = deep.min(Some(self.origin.finalized().await?.number));
        }
        if self.depth.finalized && self.deep.is_none() && deep == Some(head.number) {
            Progress::new().warn(
                "the origin chain's node reports its newest block as finalized: if that block can be \
                 reverted, pass --depth",
            );
        }
        if deep != self.deep || deep.is_none() {
            self.head_time = head.timestamp;
        }
        (self.deep, self.head) = (deep, head.number);
        self.leaf_counter.rewind_if_short(&mut self.origin, state, head.number, deep).await?;
        let has_room =
            state.messages.values().filter(|message| message.waits.is_none()).count() < MAX_UNTRIED;
        let from = state.next_block;
        let Some(to) =
            self.deep.filter(|deep| *deep >= from && has_room).map(|deep| deep.min(from + self.blocks - 1))
        else {
            return self.check_last(state).await.map(|()| false);
        };
        self.leaf_counter.begin(&mut self.origin, state).await?;
        // The hash is fetched before the logs, so a later check detects a reorganisation between the two calls.
        let hash = self.origin.block(to).await?.hash;
        let Some(logs) = self.logs((from, to), state.route).await? else {
            return self.check_last(state).await.map(|()| true);
        };
        self.check_last(state).await?;
        let entries = leaves::entries(&logs, state.route)?;
        let latest = match entries.first() {
            Some(LogEntry::Leaf { id, .. }) if state.last_sent != Some(*id) => {
                self.sent_before(*id, state).await?
            }
            _ => state.last_sent,
        };
        leaves::store(&entries, latest, &self.leaf_counter, state)?;
        (state.next_block, state.last_block) = (to + 1, state.last_block.max(Some((to, hash))));
        state.upcoming.retain(|_, it| it.block > Some(to));
        self.report_backlog(self.behind(state));
        Ok(self.behind(state) > 0)
    }

    /// The group's unfound messages that are in blocks which are not deep enough yet. A relayer with a smaller depth
    /// has delivered these messages, so they are not reverted.
    pub async fn look_ahead(&mut self, state: &RelayerState) -> Result<BTreeSet<Numbered>> {
        let (mut from, mut found) = (state.next_block, BTreeSet::new());
        while self.behind(state) == 0 && from <= self.head && found.len() < state.unfound.len() {
            let to = self.head.min(from + self.blocks - 1);
            let Some(logs) = self.logs((from, to), state.route).await? else { continue };
            for entry in leaves::entries(&logs, state.route)? {
                if let LogEntry::Sent { message, .. } = entry {
                    found.extend(state.unfound.get(&Numbered { nonce: message.nonce, id: message.id }));
                }
            }
            from = to + 1;
        }
        if !found.is_empty() {
            self.check_last(state).await?;
        }
        Ok(found)
    }

    /// Reads the route's messages in the next blocks that are not deep enough, so that people can look them up. No
    /// delivery depends on them.
    pub async fn preview(&mut self, state: &mut RelayerState) -> Result<()> {
        let overlap = PREVIEW_OVERLAP.min(self.blocks / 2);
        let from = self.previewed.min(self.head).saturating_sub(overlap).max(state.next_block);
        let (to, route) = (self.head.min(from + self.blocks - 1), state.route);
        if from > to || self.behind(state) > 0 {
            return Ok(());
        }
        let Some(logs) = self.logs_of((from, to), &[route.mailbox], json!([DISPATCH, route.sender])).await?
        else {
            return Ok(());
        };
        state
            .upcoming
            .retain(|_, it| it.block < Some(from) || it.block > Some(to) && it.block <= Some(self.head));
        for entry in leaves::entries(&logs, route)? {
            if let LogEntry::Sent { message, bytes, transaction, block } = entry
                && (message.sender, message.destination) == (route.sender, route.destination)
                && state.upcoming.len() < MAX_UPCOMING
            {
                state.upcoming.insert(message.id, PendingMessage::new(bytes, transaction, block));
            }
        }
        self.previewed = to + 1;
        Ok(())
    }

    async fn logs(&mut self, range: (u64, u64), route: Route) -> Result<Option<Vec<Log>>> {
        self.logs_of(range, &[route.mailbox, route.tree_hook], json!([[DISPATCH, INSERTED]])).await
    }

    /// The logs of a block range. `None` if the caller should retry with a smaller range.
    async fn logs_of(
        &mut self,
        (from, to): (u64, u64),
        of: &[HexBytes<20>],
        topics: Value,
    ) -> Result<Option<Vec<Log>>> {
        let logs = self.origin.logs((from, to), of, topics).await;
        if let Err(error) = &logs
            && !error.is::<RateLimited>()
            && to > from
        {
            self.blocks = (to - from).div_ceil(2);
            if !mem::replace(&mut self.has_narrowed, true) {
                Progress::new().warn(format!(
                    "reading fewer blocks per call, because a call for {} blocks failed: {}",
                    to - from + 1,
                    in_words(error)
                ));
            }
            return Ok(None);
        }
        let logs = logs?;
        self.blocks = self.max_blocks.min(self.blocks + self.blocks / 16 + 1);
        Ok(Some(logs))
    }

    /// The Mailbox's latest message before the next block, if the scan starts with a leaf of the message `id`. The
    /// state lacks `last_sent` if that message is older than `--from-block`, or if an earlier version wrote the state.
    async fn sent_before(&mut self, id: HexBytes<32>, state: &RelayerState) -> Result<Option<HexBytes<32>>> {
        let Some(block) = state.next_block.checked_sub(1) else { return Ok(None) };
        match self.origin.latest_sent(state.route.mailbox, block).await {
            Err(error) if error.is::<CallRejected>() && state.last_sent.is_none() => {
                Progress::new().warn(format!(
                    "assuming that the tree repeats the message {id} from block {block} or earlier. Only an \
                     archive node can verify that. {}",
                    in_words(&error)
                ));
                Ok(Some(id))
            }
            Err(error) if error.is::<CallRejected>() => Ok(state.last_sent),
            latest => latest,
        }
    }

    fn report_backlog(&mut self, behind: u64) {
        if behind == 0 {
            self.backlog = None;
            return;
        }
        let (since, before) = *self.backlog.get_or_insert((Instant::now(), behind));
        if since.elapsed() >= REPORT_EVERY {
            self.backlog = Some((Instant::now(), behind));
            let left = time_left(before, behind, since.elapsed());
            Progress::new()
                .warn(format!("{behind} blocks behind, at {} blocks per call: {left}", self.blocks));
        }
    }

    async fn check_last(&mut self, state: &RelayerState) -> Result<()> {
        let Some((number, hash)) = state.last_block else { return Ok(()) };
        ensure!(self.origin.block(number).await?.hash == hash, DeepReorganisation(number));
        Ok(())
    }

    /// The Mailbox's domain. The first call checks that both contracts exist: a wrong address silently yields no logs.
    pub async fn domain(&mut self, route: Route) -> Result<u32> {
        if let Some(domain) = self.domain {
            return Ok(domain);
        }
        for (flag, address) in [("--mailbox", route.mailbox), ("--tree-hook", route.tree_hook)] {
            ensure!(
                self.origin.has_contract(address).await?,
                "the origin chain has no contract at {flag} {address}"
            );
        }
        Ok(*self.domain.insert(self.origin.domain(route.mailbox).await?))
    }
}

/// Estimates the time to catch up, from a backlog that went from `before` to `behind` blocks in `elapsed`.
fn time_left(before: u64, behind: u64, elapsed: Duration) -> String {
    match behind.saturating_mul(elapsed.as_secs()).checked_div(before.saturating_sub(behind)) {
        Some(seconds) => format!("about {} left", duration((seconds / 60 * 60).saturating_add(60))),
        None => "the relayer is not catching up. Raise --calls-per-second, or use a node that allows larger \
                 ranges of blocks"
            .to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_follows_from_the_shrinking_backlog() {
        assert_eq!(time_left(60_000, 59_400, REPORT_EVERY), "about 1h 40m left");
        assert!(time_left(60_000, 60_001, REPORT_EVERY).contains("not catching up"));
    }

    #[test]
    fn an_endless_backlog_takes_the_longest_time() {
        let longest = humantime::format_duration(Duration::from_secs(u64::MAX));

        assert_eq!(time_left(u64::MAX / 2, u64::MAX / 2 - 1, REPORT_EVERY), format!("about {longest} left"));
    }
}
