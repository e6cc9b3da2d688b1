//! Saves the relayer's position on the origin chain, and its messages that are not final, in one file.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    fs::{self, File},
    io::ErrorKind,
    ops::{Not, Range},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, anyhow, bail, ensure};
use igra_config::HexBytes;
use igra_events::{
    Bytes,
    hyperlane::{BodyFormat, Message, Numbered},
    transfer::Transfer,
};
use igra_group::Sompi;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio::sync::watch;

use super::grace::GracePeriods;
use crate::terminal::now;

/// A new file forgets which messages a person may have paid, so the guide's steps come first.
pub const NEW_FILE: &str = "see \"Start with a new state file\" in docs/guides/run-a-bridge.md";

const FORMAT: u32 = 1;
/// The state remembers this many ended messages for each reason, so that a flood of one kind displaces no other.
const MAX_ENDED: usize = 1_000;
/// Anybody can send unpayable messages. Without a limit, a flood would use up the relayer's memory.
const MAX_UNPAYABLE: usize = 10_000;

/// Selects the messages that a relayer delivers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Route {
    pub mailbox: HexBytes<20>,
    pub tree_hook: HexBytes<20>,
    pub sender: HexBytes<32>,
    pub destination: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RelayerState {
    format: u32,
    pub route: Route,
    /// The block at which the state began. Earlier versions did not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_block: Option<u64>,
    pub next_block: u64,
    /// The number and the hash of the last block that was read.
    pub last_block: Option<(u64, HexBytes<32>)>,
    /// The index and the block of the last scanned leaf in the Merkle tree, of any route.
    pub last_leaf: Option<(u32, u64)>,
    /// The id of the Mailbox's latest message before `next_block`, of whatever route.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_sent: Option<HexBytes<32>>,
    /// The nonces that were read, and not compared with the group's messages yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uncompared: Option<Range<u32>>,
    /// Whether no message was compared yet.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub is_new: bool,
    /// The group's last message before the first scanned nonce, until it is dismissed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub skipped: Option<Numbered>,
    /// The messages that the group has accepted, and that the relayer has not found on the origin chain.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unfound: BTreeSet<Numbered>,
    /// Whether the last round searched for `unfound` up to the newest block. Only then do they count as reverted.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub has_searched: bool,
    /// Every validator that enough members have ever named. An old message may be signed only by former validators.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub validators: BTreeSet<HexBytes<20>>,
    /// `None` if an earlier version created the state. The relayer then holds back no message for a takeover.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub takeover: Option<Takeover>,
    /// Not saved, because the members may have other indexes after a restart.
    #[serde(skip)]
    pub grace: GracePeriods,
    /// The checkpoint locations that had a reorganisation flag when they last responded.
    pub flagged: BTreeSet<String>,
    pub messages: BTreeMap<HexBytes<32>, PendingMessage>,
    /// When the relayer first met members that round amounts down, in seconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rounds_since: Option<u64>,
    /// How the members read the messages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub body_format: Option<BodyFormat>,
    /// How many getters of the token have ever responded in one reading.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token_getters: Option<u8>,
    /// The messages in blocks that are not deep enough yet.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub upcoming: BTreeMap<HexBytes<32>, PendingMessage>,
    /// The latest messages that ended unpaid. The members know nothing of these, or only their ids.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub ended: BTreeMap<End, VecDeque<PendingMessage>>,
    /// The sum of the messages that ended as [`End::Dropped`]. They are still burned and unpaid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dropped_sompi: Option<Sompi>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PendingMessage {
    pub message: Bytes,
    /// The message's index in the Merkle tree. `None` if the tree hook has not inserted it.
    pub leaf: Option<u32>,
    /// The transaction on the origin chain that sent the message.
    pub transaction: HexBytes<32>,
    /// The block of that transaction. Earlier versions did not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub block: Option<u64>,
    /// When the relayer found the message, in seconds since 1970.
    pub found: u64,
    /// The reason why the message is not final. `None` before the first delivery attempt.
    pub waits: Option<Waits>,
    pub why: String,
    /// Whether version 0.4 may have listed the message as unpayable: see `by_hand`.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub may_be_paid_by_hand: bool,
    /// What enough members have said of the message.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub remarks: BTreeSet<Remark>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Remark {
    /// The chain has accepted the message's transaction, so the wallet no longer has its amount.
    Accepted,
    Cancelled,
    /// Nobody has the recipient's key. Only the members know the script addresses that show this.
    InvalidRecipient,
}

/// Why the relayer has finished with a message. The names are the `result` label of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, strum::Display)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum End {
    Paid,
    /// The message is void.
    Cancelled,
    Dismissed,
    /// A bridge may have many messages from before the group's time, and `firstNonce` is never lowered.
    NonceTooLow,
    /// The amount is less than one sompi.
    Zero,
    /// The group rejects the message, and the state is full of larger ones that it rejects too.
    Dropped,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Waits {
    /// The group has accepted another message, which the relayer has not found on the origin chain yet.
    Origin,
    /// The bridge's previous wallet or a person may have paid the message, so somebody must confirm that it is unpaid.
    Confirmation,
    Validators,
    Payment,
    /// The payment is settled, but not final.
    Finality,
    /// The group rejects the message. Another policy may allow it, so the relayer still retries.
    Unpayable,
}

/// The point at which the group has taken over the bridge's payments from another wallet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Takeover {
    /// When the state was created, in seconds since 1970.
    pub started: u64,
    /// The lowest nonce that is known to be this group's responsibility.
    pub nonce: Option<u32>,
    /// `--unpaid-from`. It is not saved, so that a wrong value can be corrected.
    #[serde(skip)]
    pub confirmed: Option<u64>,
}

/// The state file, locked so that only one relayer at a time uses it.
pub struct StateFile {
    path: PathBuf,
    saved: watch::Sender<Option<RelayerState>>,
    _lock: File,
}

impl RelayerState {
    /// The payment that a message asks for, if its body can be read.
    pub fn transfer(&self, pending: &PendingMessage) -> Option<Transfer> {
        pending.transfer(self.body_format?)
    }

    /// The smallest unpayable messages, as far as there are too many. Those that a person has cancelled or may have paid
    /// do not count, and nothing does while the amounts are unknown.
    pub fn excess(&self) -> Vec<HexBytes<32>> {
        let may_go = |it: &PendingMessage| {
            self.body_format.is_some()
                && it.waits == Some(Waits::Unpayable)
                && !(it.may_be_paid_by_hand || it.remarks.contains(&Remark::Cancelled))
        };
        let mut unpayable = Vec::from_iter(self.messages.iter().filter(|(_, it)| may_go(it)));
        let Some(excess @ 1..) = unpayable.len().checked_sub(MAX_UNPAYABLE) else { return Vec::new() };
        unpayable.sort_by_cached_key(|(_, it)| self.amount(it));
        unpayable[..excess].iter().map(|(id, _)| **id).collect()
    }

    /// What the sender has burned, or 0 if the body cannot be read.
    pub fn amount(&self, pending: &PendingMessage) -> Sompi {
        self.transfer(pending).map_or(Sompi::ZERO, |transfer| transfer.amount)
    }

    pub fn end(&mut self, id: HexBytes<32>, end: End) {
        if let Some(message) = self.messages.remove(&id).filter(|_| end != End::Paid) {
            if end == End::Dropped {
                let sum = self.dropped_sompi.unwrap_or(Sompi::ZERO).0.saturating_add(self.amount(&message).0);
                self.dropped_sompi = Some(Sompi(sum));
            }
            let ended = self.ended.entry(end).or_default();
            ended.push_front(message);
            ended.truncate(MAX_ENDED);
        }
    }
}

impl PendingMessage {
    pub fn new(message: &[u8], transaction: HexBytes<32>, block: u64) -> Self {
        Self {
            message: Bytes(message.to_vec()),
            leaf: None,
            transaction,
            block: Some(block),
            found: now(),
            may_be_paid_by_hand: false,
            remarks: BTreeSet::new(),
            waits: None,
            why: "no delivery attempt yet".to_owned(),
        }
    }

    pub fn transfer(&self, format: BodyFormat) -> Option<Transfer> {
        format.read(&Message::parse(&self.message.0).ok()?).ok()
    }

    pub fn nonce(&self) -> Option<u32> {
        Message::parse(&self.message.0).ok().map(|message| message.nonce)
    }
}

impl Takeover {
    pub fn new(started: u64) -> Self {
        Self { started, nonce: None, confirmed: None }
    }

    /// The first nonce to deliver. `--unpaid-from` wins, because the group may have paid an old message by mistake.
    pub fn first(self) -> Option<u64> {
        self.confirmed.or(self.nonce.map(u64::from))
    }
}

impl StateFile {
    /// Locks and reads the state file. Without a file, a new state begins at `next_block`.
    pub fn open(path: &Path, route: Route, next_block: u64) -> Result<(Self, RelayerState)> {
        let lock = path.with_added_extension("lock");
        let lock = File::options()
            .create(true)
            .append(true)
            .open(&lock)
            .with_context(|| format!("could not write {}", lock.display()))?;
        lock.try_lock().map_err(|_| {
            anyhow!("another relayer is using {}: each relayer needs its own --state file", path.display())
        })?;
        let saved = read(path)?;
        let new = || RelayerState {
            format: FORMAT,
            route,
            first_block: Some(next_block),
            next_block,
            last_block: None,
            last_leaf: None,
            last_sent: None,
            uncompared: None,
            is_new: true,
            skipped: None,
            unfound: BTreeSet::new(),
            has_searched: false,
            validators: BTreeSet::new(),
            takeover: Some(Takeover::new(now())),
            grace: GracePeriods::default(),
            flagged: BTreeSet::new(),
            messages: BTreeMap::new(),
            rounds_since: None,
            body_format: None,
            token_getters: None,
            upcoming: BTreeMap::new(),
            ended: BTreeMap::new(),
            dropped_sompi: None,
        };
        let mut state = saved.clone().unwrap_or_else(new);
        if state.last_block.is_none() && state.first_block == Some(state.next_block) {
            (state.first_block, state.next_block) = (Some(next_block), next_block);
        }
        if let Some(first) = state.first_block.filter(|first| next_block < *first) {
            bail!(
                "{} began at block {first}, so it cannot read from block {next_block}: {NEW_FILE}",
                path.display()
            );
        }
        ensure!(
            state.route == route,
            "{} belongs to a different route, {}: {NEW_FILE}",
            path.display(),
            json!(state.route)
        );
        Ok((Self { path: path.to_owned(), saved: watch::Sender::new(saved), _lock: lock }, state))
    }

    /// Follows the content of the file.
    pub fn subscribe(&self) -> watch::Receiver<Option<RelayerState>> {
        self.saved.subscribe()
    }

    /// Saves a changed state atomically: a crash leaves the old file or the new one.
    pub fn save(&mut self, state: &RelayerState) -> Result<()> {
        if self.saved.borrow().as_ref() == Some(state) {
            return Ok(());
        }
        crate::file::replace(&self.path, (serde_json::to_string_pretty(state)? + "\n").as_bytes())?;
        self.saved.send_replace(Some(state.clone()));
        Ok(())
    }
}

pub fn read(path: &Path) -> Result<Option<RelayerState>> {
    let text = match fs::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        text => text.with_context(|| format!("could not read {}", path.display()))?,
    };
    let state = serde_json::from_slice(&text).ok().filter(|state: &RelayerState| state.format == FORMAT);
    state.map(Some).with_context(|| {
        format!(
            "{} is not a valid state file for this version of the relayer. Rename or remove it to start \
             again at --from-block",
            path.display()
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const FROZEN: &str = include_str!("../../../../releases/formats/0.1-third/relay-1.json");

    #[test]
    fn the_waiting_messages_of_format_1_are_read_whole() {
        for written in [
            include_str!("../../../../releases/formats/0.1-third/relay-1-waiting.json"),
            include_str!("../../../../releases/formats/0.1-third/relay-1-unfound.json"),
            include_str!("../../../../releases/formats/0.2/relay-1-validators.json"),
            include_str!("../../../../releases/formats/0.3/relay-1-takeover.json"),
            include_str!("../../../../releases/formats/0.5/relay-1-warp.json"),
        ] {
            let state: RelayerState = serde_json::from_str(written).unwrap();

            assert_eq!(json!(state), written.parse::<serde_json::Value>().unwrap());
        }
    }

    #[test]
    fn a_flood_of_unpayable_messages_drops_the_smallest_and_keeps_their_sum() {
        let warp = include_str!("../../../../releases/formats/0.5/relay-1-warp.json");
        let mut state: RelayerState = serde_json::from_str(warp).unwrap();
        state.messages.clear();
        let mut send = |sompi: u64, waits| {
            let units = u128::from(sompi) * 10u128.pow(10);
            let bytes = [&[3][..], &[0; 76], &[7; 32], &[0; 16], &units.to_be_bytes()].concat();
            let new =
                PendingMessage { waits: Some(waits), ..PendingMessage::new(&bytes, HexBytes([0; 32]), 0) };
            state.messages.insert(Message::parse(&bytes).unwrap().id, new);
        };
        send(1, Waits::Payment);
        (2..10_006).for_each(|sompi| send(sompi, Waits::Unpayable));
        let held = *state.messages.iter().find(|(_, it)| state.amount(it) == Sompi(3)).unwrap().0;
        state.messages.get_mut(&held).unwrap().may_be_paid_by_hand = true;
        assert_eq!(RelayerState { body_format: None, ..state.clone() }.excess(), []);

        state.excess().into_iter().for_each(|id| state.end(id, End::Dropped));

        assert_eq!((state.messages.len(), state.dropped_sompi), (10_002, Some(Sompi(2 + 4 + 5))));
        assert_eq!(state.excess(), []);
    }

    #[test]
    fn an_earlier_first_block_is_used_while_nothing_was_read_and_refused_afterwards() {
        let (folder, route) =
            (tempfile::tempdir().unwrap(), serde_json::from_str::<RelayerState>(FROZEN).unwrap().route);
        let start_at = |block, last_block| {
            let (mut file, state) = StateFile::open(&folder.path().join("relay.json"), route, block)?;
            file.save(&RelayerState { last_block, ..state.clone() }).map(|()| state.next_block)
        };
        let read = Some((500, HexBytes([0; 32])));

        let starts = [(5_000, None), (500, read), (600, read), (50, read)]
            .map(|(block, last)| start_at(block, last).ok());

        assert_eq!(starts, [Some(5_000), Some(500), Some(500), None]);
    }

    #[test]
    fn a_state_of_format_1_is_continued_by_one_relayer_of_its_route() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("relay.json");
        fs::write(&path, FROZEN).unwrap();
        let route = read(&path).unwrap().unwrap().route;

        let (file, state) = StateFile::open(&path, route, 0).unwrap();

        assert_eq!(json!(state), FROZEN.parse::<serde_json::Value>().unwrap());
        let refusal = |route| StateFile::open(&path, route, 0).err().unwrap().to_string();
        assert!(refusal(route).contains("another relayer"));
        drop(file);
        assert!(refusal(Route { destination: 9, ..route }).contains("belongs to a different route"));
        fs::write(&path, &FROZEN[..99]).unwrap();
        assert!(refusal(route).contains("Rename or remove it"));
    }
}
