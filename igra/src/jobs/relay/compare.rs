//! Checks that the origin chain still has each message that the group has accepted from any relayer.
//!
//! A transaction that is reverted and included again may send its message under a new id, and the group would pay both.
//! A relayer that is new, or was down, has missed that, but the group then has an id that the relayer never finds.
//!
//! Such an *unfound* message stops deliveries until it is found or dismissed, whatever the members report later. A
//! dishonest member can report false ids, so `confirm` decides which reports count.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use igra_api::rpc::TakenMessages;
use igra_config::HexBytes;
use igra_events::hyperlane::{Message, Numbered};

use super::state::RelayerState;

/// Paging of a member's list stops at this length. Unproven reports are stored only up to this many unfound messages.
pub const MAX_UNFOUND: usize = 5_000;
/// A truncated list keeps the comparison open only if it has this many distinct messages: half of a page.
const MIN_TRUNCATED_LIST: usize = 100;
/// The most message ids in one log line.
const MAX_SHOWN: usize = 20;

pub struct MemberReport {
    /// The member's messages from the first uncompared nonce on.
    messages: BTreeSet<Numbered>,
    /// The last listed message, if the list is truncated.
    pub truncated_at: Option<Numbered>,
    /// The member's last message before the first uncompared nonce.
    before: Option<Numbered>,
}

#[derive(Default)]
pub struct RoundReports {
    /// Reported messages that the relayer believes, and that its state does not have yet.
    pub accepted: BTreeSet<Numbered>,
    /// The earliest message at which the list of a credible member is truncated.
    pub truncated_at: Option<Numbered>,
    /// The first reported message that the relayer has neither believed nor ruled out.
    pub undecided: Option<Numbered>,
}

/// The result of comparing the scanned messages with the messages that the group has accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Comparison {
    /// The relayer has caught up: it has found every message of the group on the origin chain.
    CaughtUp,
    /// The relayer has not found this message. It may be reverted, and a scanned message may be its copy.
    Behind(Numbered),
    /// Some scanned nonces are not compared yet.
    Unfinished,
}

/// Why the relayer cannot catch up with the members by reading more blocks.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Mismatch {
    /// The ids of messages whose nonces the origin chain has given to other messages.
    #[error(
        "the group has accepted messages that the origin chain does not have, and may pay each again under \
         a new id: {}. See \"A relayer has stopped\" in docs/runbook.md",
        some_of(.0)
    )]
    Reverted(Vec<HexBytes<32>>),
    #[error(
        "one of the group's messages, {0}, is older than --from-block, so the relayer cannot tell whether \
         the origin chain has reverted it. Start with a new --state file and a --from-block before the \
         group's first message. See \"A relayer has stopped\" in docs/runbook.md"
    )]
    Skipped(HexBytes<32>),
}

impl MemberReport {
    /// Keeps the requested nonces only. The state may have dropped earlier messages, which would then look reverted.
    pub fn new(list: &TakenMessages, from: u32) -> Self {
        let messages = BTreeSet::from_iter(list.messages.iter().copied().filter(|it| it.nonce >= from));
        let is_full = || BTreeSet::from_iter(messages.iter().map(|it| it.id)).len() >= MIN_TRUNCATED_LIST;
        let truncated_at = messages.last().copied().filter(|_| list.more && is_full());
        Self { messages, truncated_at, before: list.before.filter(|it| it.nonce < from) }
    }

    pub fn has(&self, message: &Numbered) -> bool {
        self.messages.contains(message) || self.before == Some(*message)
    }

    /// The reported messages that are not scanned, unfound or dismissed, in nonce order. No message has left the state
    /// since the uncompared nonces were scanned, so the state still has every scanned message with such a nonce.
    pub fn unknown(&self, dismissed: &[HexBytes<32>], state: &RelayerState) -> Vec<Numbered> {
        let is_read = |it: &Numbered| {
            let read = state.messages.get(&it.id).and_then(|pending| Message::parse(&pending.message.0).ok());
            read.is_some_and(|message| message.nonce == it.nonce)
        };
        let named = self.before.filter(|_| state.is_new).into_iter().chain(self.messages.iter().copied());
        named
            .filter(|it| !is_read(it) && !state.unfound.contains(it) && !dismissed.contains(&it.id))
            .collect()
    }
}

impl RoundReports {
    /// Stores the believed messages as unfound or skipped, and marks the nonces that the reports cover as compared.
    pub fn store(&self, dismissed: &[HexBytes<32>], state: &mut RelayerState) {
        let Some(nonces) = state.uncompared.clone() else { return };
        let is_older = |it: &Numbered| it.nonce < nonces.start;
        let (older, listed): (Vec<Numbered>, Vec<Numbered>) =
            self.accepted.iter().copied().partition(is_older);
        state.skipped = state.skipped.filter(|it| !dismissed.contains(&it.id)).max(older.last().copied());
        state.unfound.extend(listed);
        state.unfound.retain(|it| !state.messages.contains_key(&it.id) && !dismissed.contains(&it.id));
        state.is_new &= self.undecided.as_ref().is_some_and(is_older);
        let start = self.resume_at().map_or(nonces.end, |it| it.nonce.max(nonces.start).min(nonces.end));
        state.uncompared = Some(start..nonces.end);
    }

    pub fn comparison(&self, state: &RelayerState) -> Comparison {
        if state.uncompared.as_ref().is_some_and(|nonces| !nonces.is_empty()) {
            return Comparison::Unfinished;
        }
        let unfound = state.skipped.or(state.unfound.first().copied());
        unfound.or(self.resume_at()).map_or(Comparison::CaughtUp, Comparison::Behind)
    }

    /// Whether `state.unfound` has every reported message that is missing from the scanned blocks.
    pub fn is_complete(&self, state: &RelayerState) -> bool {
        let is_compared = self.undecided.is_none() && self.comparison(state) != Comparison::Unfinished;
        is_compared && !state.is_new && state.skipped.is_none()
    }

    fn resume_at(&self) -> Option<Numbered> {
        self.truncated_at.into_iter().chain(self.undecided).min()
    }
}

pub fn mismatch(state: &RelayerState) -> Option<Mismatch> {
    let end = state.uncompared.as_ref()?.end;
    let gone =
        Vec::from_iter(state.unfound.iter().filter(|message| message.nonce < end).map(|message| message.id));
    let skipped = state.skipped.map(|message| Mismatch::Skipped(message.id));
    skipped.or((!gone.is_empty()).then_some(Mismatch::Reverted(gone)))
}

fn some_of(ids: &[HexBytes<32>]) -> String {
    let shown = Vec::from_iter(ids.iter().take(MAX_SHOWN).map(ToString::to_string)).join(", ");
    if ids.len() > MAX_SHOWN { format!("{shown} and more, which --list prints") } else { shown }
}
