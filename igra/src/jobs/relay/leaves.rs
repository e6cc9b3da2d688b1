//! Decodes the logs of the Mailbox and the Merkle tree hook, and finds the leaf index of each message of the route.
//!
//! Anybody may add the Mailbox's latest message to the tree again, in any later block. So a message may have several
//! leaves. Its proof uses the first leaf, which may be in a later block than the message.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use igra_config::HexBytes;
use igra_events::hyperlane::Message;

use super::{
    leaf_count::LeafCounter,
    origin::Log,
    state::{PendingMessage, RelayerState, Route},
};

/// The hash of `Dispatch(address,uint32,bytes32,bytes)`.
pub const DISPATCH: &str = "0x769f711d20c679153d382254f59892613b58a97cc876b249134ac25c80f9c814";
/// The hash of `InsertedIntoTree(bytes32,uint32)`.
pub const INSERTED: &str = "0x253a3a04cab70d47c1504809242d9350cd81627b4f1d50753e159cf8cd76ed33";

pub enum LogEntry<'a> {
    Sent { message: Message<'a>, bytes: &'a [u8], transaction: HexBytes<32>, block: u64 },
    Leaf { id: HexBytes<32>, index: u32, block: u64 },
}

/// The logs of the route's two contracts, in the order of the chain.
pub fn entries(logs: &[Log], route: Route) -> Result<Vec<LogEntry<'_>>> {
    let mut entries = Vec::new();
    for log in logs {
        if is(log, route.mailbox, DISPATCH) {
            let bytes = dispatched(&log.data.0).context("could not read a log of the Mailbox")?;
            entries.push(LogEntry::Sent {
                message: Message::parse(bytes)?,
                bytes,
                transaction: log.transaction_hash,
                block: log.block_number,
            });
        } else if is(log, route.tree_hook, INSERTED) {
            let (id, index) = inserted(&log.data.0).context("could not read a log of the tree hook")?;
            entries.push(LogEntry::Leaf { id, index, block: log.block_number });
        }
    }
    Ok(entries)
}

/// Adds the route's messages to the state, or fails without adding any if a log is missing. `latest` is the id of the
/// Mailbox's latest message before these entries.
pub fn store(
    entries: &[LogEntry],
    mut latest: Option<HexBytes<32>>,
    leaf_counter: &LeafCounter,
    state: &mut RelayerState,
) -> Result<()> {
    let leaves = Vec::from_iter(entries.iter().filter_map(|entry| match entry {
        LogEntry::Leaf { index, block, .. } => Some((*index, *block)),
        LogEntry::Sent { .. } => None,
    }));
    leaf_counter.rewind_at_gap(state, leaves.iter().copied())?;
    let (route, last_leaf, mut first_leaves) =
        (state.route, state.last_leaf, BTreeMap::<HexBytes<32>, u32>::new());
    let was_read = |index: u32| last_leaf.is_some_and(|(last, _)| index <= last);
    for entry in entries {
        match entry {
            LogEntry::Sent { message, .. } => latest = Some(message.id),
            LogEntry::Leaf { id, index, .. } => {
                ensure!(
                    latest == Some(*id) || was_read(*index),
                    "the tree contains the message {id}, but --mailbox has no log of it: --mailbox is the \
                     wrong contract, or the origin chain's node omitted a log"
                );
                latest = Some(*id);
                first_leaves.entry(*id).or_insert(*index);
            }
        }
    }
    for entry in entries {
        let LogEntry::Sent { message, bytes, transaction, block } = entry else { continue };
        let nonces = state.uncompared.get_or_insert(message.nonce..message.nonce);
        nonces.end = nonces.end.max(message.nonce.saturating_add(1));
        let is_new = first_leaves.get(&message.id).is_none_or(|index| !was_read(*index));
        if is_new && (message.sender, message.destination) == (route.sender, route.destination) {
            state.messages.entry(message.id).or_insert(PendingMessage::new(bytes, *transaction, *block));
        }
    }
    for (id, index) in first_leaves {
        if let Some(pending) = state.messages.get_mut(&id) {
            pending.leaf.get_or_insert(index);
        }
    }
    (state.last_leaf, state.last_sent) = (last_leaf.max(leaves.last().copied()), latest);
    Ok(())
}

fn is(log: &Log, address: HexBytes<20>, kind: &str) -> bool {
    log.address == address && log.topics.first().is_some_and(|it| it.to_string() == kind)
}

/// Decodes a `Dispatch` log: a 32-byte word with the offset, a word with the length, and the message.
fn dispatched(data: &[u8]) -> Option<&[u8]> {
    let (head, rest) = data.split_first_chunk::<64>()?;
    rest.get(..u32::from_be_bytes(*head.last_chunk()?) as usize)
}

/// Decodes an `InsertedIntoTree` log, which has two 32-byte words: the message's id, and its leaf index.
fn inserted(data: &[u8]) -> Option<(HexBytes<32>, u32)> {
    let ([id, index], []) = data.as_chunks::<32>() else { return None };
    Some((HexBytes(*id), u32::from_be_bytes(*index.last_chunk()?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leaf_that_the_mailbox_did_not_send_stops_the_scan() {
        let (mut state, first, second) = (frozen(), message(1), message(2));
        read(&mut state, &[sent(&first), leaf(&first, 1)]).unwrap();
        let before = state.clone();

        let error = read(&mut state, &[leaf(&second, 2)]).unwrap_err();

        assert!(error.to_string().contains("--mailbox has no log of it"), "{error}");
        assert_eq!(state, before);
    }

    #[test]
    fn repeated_leaves_are_counted_and_the_first_one_proves_the_message() {
        let (mut state, first, second) = (frozen(), message(1), message(2));

        read(&mut state, &[sent(&first), leaf(&first, 1), leaf(&first, 2)]).unwrap();
        read(&mut state, &[]).unwrap();
        read(&mut state, &[leaf(&first, 3), sent(&second), leaf(&second, 4)]).unwrap();

        assert_eq!([&first, &second].map(|it| state.messages[&id(it)].leaf), [Some(1), Some(4)]);
        assert_eq!(state.last_leaf, Some((4, 9)));
    }

    #[test]
    fn a_message_that_was_sent_without_the_hook_gets_its_late_leaf() {
        let (mut state, only) = (frozen(), message(1));

        read(&mut state, &[sent(&only)]).unwrap();
        read(&mut state, &[leaf(&only, 1)]).unwrap();

        assert_eq!(state.messages[&id(&only)].leaf, Some(1));
    }

    #[test]
    fn a_repeated_leaf_does_not_bring_back_a_message_that_has_ended_even_if_its_block_is_read_again() {
        let (mut state, only) = (frozen(), message(1));
        read(&mut state, &[sent(&only), leaf(&only, 1)]).unwrap();
        state.messages.clear();

        read(&mut state, &[sent(&only), leaf(&only, 1), leaf(&only, 2)]).unwrap();
        read(&mut state, &[leaf(&only, 3)]).unwrap();

        assert!(state.messages.is_empty());
    }

    /// The state of a relayer that has scanned the leaf 0.
    fn frozen() -> RelayerState {
        serde_json::from_str(include_str!("../../../../releases/formats/0.1-third/relay-1.json")).unwrap()
    }

    fn read(state: &mut RelayerState, entries: &[LogEntry]) -> Result<()> {
        store(entries, state.last_sent, &LeafCounter::new(0), state)
    }

    /// A message of the frozen state's route.
    fn message(nonce: u32) -> Vec<u8> {
        [&[3][..], &nonce.to_be_bytes(), &[0; 4], &[0x33; 32], &7_u32.to_be_bytes(), &[0; 32]].concat()
    }

    fn id(bytes: &[u8]) -> HexBytes<32> {
        Message::parse(bytes).unwrap().id
    }

    fn sent(bytes: &[u8]) -> LogEntry<'_> {
        LogEntry::Sent {
            message: Message::parse(bytes).unwrap(),
            bytes,
            transaction: HexBytes([9; 32]),
            block: 9,
        }
    }

    fn leaf(bytes: &[u8], index: u32) -> LogEntry<'static> {
        LogEntry::Leaf { id: id(bytes), index, block: 9 }
    }
}
