//! Finds the messages of one route in the blocks of the origin that are deep enough.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, bail, ensure};
use igra_config::HexBytes;
use igra_events::{
    Bytes,
    hyperlane::{Message, Numbered},
};

use super::{
    origin::{Log, Origin, TooOften},
    state::{Pending, Route, State},
    tally::Tally,
};
use crate::terminal::Progress;

/// The hash of `Dispatch(address,uint32,bytes32,bytes)`.
const DISPATCH: &str = "0x769f711d20c679153d382254f59892613b58a97cc876b249134ac25c80f9c814";
/// The hash of `InsertedIntoTree(bytes32,uint32)`.
const INSERTED: &str = "0x253a3a04cab70d47c1504809242d9350cd81627b4f1d50753e159cf8cd76ed33";
/// Reading rests while so many messages were never looked at, so that the state stays small on a long chain.
const MAX_UNTRIED: usize = 1_000;

/// A block that was deep enough has left the chain.
#[derive(Debug, thiserror::Error)]
#[error(
    "block {0} has changed since it was read: the origin chain had a reorganisation below its finalized \
     block or deeper than --depth, or the node belongs to another chain. Reverted messages may have been \
     delivered: see \"A relayer has stopped\" in docs/runbook.md"
)]
pub struct Undone(u64);

pub struct Scanner {
    origin: Origin,
    tally: Tally,
    /// `None` stands for the block that the node calls finalized.
    depth: Option<u64>,
    max_blocks: u64,
    /// The blocks of the next call. Providers refuse too many, each with its own words.
    blocks: u64,
    /// The last block that was deep enough.
    deep: Option<u64>,
    head: u64,
    /// The time of the newest block when `deep` last moved. A node without peers goes on answering, and finality can stall.
    pub head_time: u64,
    /// The Mailbox's domain, once both contracts were found.
    domain: Option<u32>,
}

impl Scanner {
    pub fn new(origin: Origin, from_block: u64, depth: Option<u64>, max_blocks: u64) -> Self {
        let tally = Tally::new(from_block);
        Self {
            origin,
            tally,
            depth,
            max_blocks,
            blocks: max_blocks,
            deep: None,
            head: 0,
            head_time: 0,
            domain: None,
        }
    }

    /// The blocks that are deep enough and not read yet.
    pub fn behind(&self, state: &State) -> u64 {
        self.deep.map_or(0, |deep| (deep + 1).saturating_sub(state.next_block))
    }

    /// Reads the next blocks, and checks that the earlier ones are still there. Returns whether more can be read at once.
    pub async fn next(&mut self, state: &mut State) -> Result<bool> {
        let head = self.origin.head().await?;
        let deep = match self.depth {
            Some(depth) => head.number.checked_sub(depth),
            None => Some(self.origin.finalized().await?.number.min(head.number)),
        };
        if self.depth.is_none() && self.deep.is_none() && deep == Some(head.number) {
            Progress::new().warn(
                "the origin chain's node reports its newest block as finalized: if that block can be \
                 reverted, pass --depth",
            );
        }
        if deep != self.deep || deep.is_none() {
            self.head_time = head.timestamp;
        }
        (self.deep, self.head) = (deep, head.number);
        self.tally.rewind_if_short(&mut self.origin, state, head).await?;
        let has_room =
            state.messages.values().filter(|message| message.waits.is_none()).count() < MAX_UNTRIED;
        let from = state.next_block;
        let Some(to) =
            self.deep.filter(|deep| *deep >= from && has_room).map(|deep| deep.min(from + self.blocks - 1))
        else {
            return self.check_last(state).await.map(|()| false);
        };
        self.tally.begin(&mut self.origin, state).await?;
        // With the hash first, a reorganisation during the next call shows in a later check.
        let hash = self.origin.block(to).await?.hash;
        let Some(logs) = self.logs((from, to), state.route).await? else {
            return self.check_last(state).await.map(|()| true);
        };
        self.check_last(state).await?;
        take(&logs, &self.tally, state)?;
        (state.next_block, state.last_block) = (to + 1, state.last_block.max(Some((to, hash))));
        Ok(self.behind(state) > 0)
    }

    /// Which of the unfound messages are in the blocks that are not deep enough. A relay with a smaller depth has delivered
    /// those, and they are not undone.
    pub async fn look_ahead(&mut self, state: &State) -> Result<BTreeSet<Numbered>> {
        let (mut from, mut found) = (state.next_block, BTreeSet::new());
        while self.behind(state) == 0 && from <= self.head && found.len() < state.unfound.len() {
            let to = self.head.min(from + self.blocks - 1);
            let Some(logs) = self.logs((from, to), state.route).await? else { continue };
            for log in logs.iter().filter(|log| is(log, state.route.mailbox, DISPATCH)) {
                let Message { nonce, id, .. } = Message::parse(dispatched(log)?)?;
                found.extend(state.unfound.get(&Numbered { nonce, id }));
            }
            from = to + 1;
        }
        if !found.is_empty() {
            self.check_last(state).await?;
        }
        Ok(found)
    }

    /// None if the next call should ask for fewer blocks.
    async fn logs(&mut self, (from, to): (u64, u64), route: Route) -> Result<Option<Vec<Log>>> {
        let logs =
            self.origin.logs((from, to), &[route.mailbox, route.tree_hook], &[DISPATCH, INSERTED]).await;
        if logs.as_ref().is_err_and(|error| !error.is::<TooOften>()) && to > from {
            self.blocks = (to - from).div_ceil(2);
            return Ok(None);
        }
        let logs = logs?;
        self.blocks = self.max_blocks.min(self.blocks + self.blocks / 16 + 1);
        Ok(Some(logs))
    }

    async fn check_last(&mut self, state: &State) -> Result<()> {
        let Some((number, hash)) = state.last_block else { return Ok(()) };
        ensure!(self.origin.block(number).await?.hash == hash, Undone(number));
        Ok(())
    }

    /// Checks the contracts at the first call. With a wrong address there would be no message, and no error.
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

/// Adds the route's messages to the state. If a log is missing, it adds none.
fn take(logs: &[Log], tally: &Tally, state: &mut State) -> Result<()> {
    let (route, mut leaves, mut indexes) = (state.route, Vec::new(), BTreeMap::new());
    for log in logs.iter().filter(|log| is(log, route.tree_hook, INSERTED)) {
        let (id, index) = inserted(&log.data.0).context("could not read a log of the tree hook")?;
        leaves.push((index, log.block_number));
        indexes.insert(id, index);
    }
    let mut messages = Vec::new();
    for log in logs.iter().filter(|log| is(log, route.mailbox, DISPATCH)) {
        let bytes = dispatched(log)?;
        messages.push((Message::parse(bytes)?, bytes, log.transaction_hash));
    }
    let sent = BTreeSet::from_iter(messages.iter().map(|(message, _, _)| message.id));
    if let Some(id) = indexes.keys().find(|id| !sent.contains(id)) {
        bail!(
            "the tree contains the message {id}, but --mailbox has no log of it: --mailbox is the wrong \
             contract, or the origin chain's node omitted a log"
        );
    }
    tally.rewind_at_hole(state, leaves.iter().copied())?;
    for (message, bytes, transaction) in messages {
        let nonces = state.uncompared.get_or_insert(message.nonce..message.nonce);
        nonces.end = nonces.end.max(message.nonce.saturating_add(1));
        let index = indexes.get(&message.id).copied();
        let was_read = index.zip(state.last_leaf).is_some_and(|(index, (last, _))| index <= last);
        if (message.sender, message.destination) == (route.sender, route.destination) && !was_read {
            let pending = Pending::new(Bytes(bytes.to_vec()), index, transaction);
            // The node may have left its leaf out before.
            state.messages.entry(message.id).or_insert(pending).leaf = index;
        }
    }
    state.last_leaf = state.last_leaf.max(leaves.last().copied());
    Ok(())
}

fn is(log: &Log, address: HexBytes<20>, kind: &str) -> bool {
    log.address == address && log.topics.first().is_some_and(|it| it.to_string() == kind)
}

/// Two words: the message's id, and its index.
fn inserted(data: &[u8]) -> Option<(HexBytes<32>, u32)> {
    let ([id, index], []) = data.as_chunks::<32>() else { return None };
    Some((HexBytes(*id), u32::from_be_bytes(*index.last_chunk()?)))
}

/// A word with the offset, a word with the length, and the message.
fn dispatched(log: &Log) -> Result<&[u8]> {
    let parts = log.data.0.split_first_chunk::<64>();
    let message = parts.and_then(|(head, rest)| rest.get(..u32::from_be_bytes(*head.last_chunk()?) as usize));
    message.context("could not read a log of the Mailbox")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_leaf_that_the_mailbox_did_not_send_stops_the_reading() {
        let frozen: State = serde_json::from_str(include_str!("../../../../releases/relay-1.json")).unwrap();
        let leaf = json!({
            "address": frozen.route.tree_hook, "topics": [INSERTED], "data": format!("0x{:064x}{:064x}", 7, 1),
            "blockNumber": "0x6", "transactionHash": HexBytes([9; 32]),
        });
        let mut state = frozen.clone();

        let error = take(&[serde_json::from_value(leaf).unwrap()], &Tally::new(0), &mut state).unwrap_err();

        assert!(error.to_string().contains("--mailbox has no log of it"), "{error}");
        assert_eq!(state, frozen);
    }
}
