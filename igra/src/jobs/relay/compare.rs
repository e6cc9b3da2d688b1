//! Makes sure that the origin still has each message that the group has taken, from whatever relay.
//!
//! A transaction that is undone and included again may send its message under a new id, and the group would pay both. A
//! relay that is new, or was down, has not seen that happen. But the group then has an id that the relay never finds.
//!
//! Such a message stops the relay until it is found or dismissed, whatever the members say later. A dishonest member can
//! name ids too, so `confirm` decides which reports count.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use igra_api::rpc::TakenMessages;
use igra_config::HexBytes;
use igra_events::hyperlane::{Message, Numbered};

use super::state::State;

/// A list is read up to this length, and the state takes reports without a proof until it has this many unfound messages.
pub const MAX_UNFOUND: usize = 5_000;
/// A list can keep the comparison open only with this many different messages: half of a page.
const LEAST_PROGRESS: usize = 100;
/// How many ids a line of the log names.
const MAX_SHOWN: usize = 20;

/// What one member says that it has taken.
pub struct Report {
    /// Its messages from the first uncompared nonce on.
    messages: BTreeSet<Numbered>,
    /// The message after which its list goes on.
    pub cut: Option<Numbered>,
    /// Its last message before the list.
    before: Option<Numbered>,
}

/// What the reports of one round have shown.
#[derive(Default)]
pub struct Hearing {
    /// Messages that a member has accepted, and that the state does not know.
    pub accepted: BTreeSet<Numbered>,
    /// The first message after which the list of a credible member goes on.
    pub cut: Option<Numbered>,
    /// The first reported message that is neither accepted nor ruled out.
    pub open: Option<Numbered>,
}

/// How the messages that were read stand to those of the group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The relay has found all that the group has.
    Level,
    /// The relay has not found this one. It may be undone, and one that was read may be its copy.
    Behind(Numbered),
    /// Some that were read are not compared yet.
    Unfinished,
}

/// Why reading on will not make the relay level.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Doubt {
    /// The origin has other messages with the nonces of these.
    #[error(
        "the group has accepted messages that the origin chain does not have, and may pay each again under \
         a new id: {}. See \"A relayer has stopped\" in docs/runbook.md",
        some_of(.0)
    )]
    Gone(Vec<HexBytes<32>>),
    #[error(
        "one of the group's messages, {0}, is older than --from-block, so the relayer cannot tell whether \
         the origin chain has reverted it. Start with a new --state file and a --from-block before the \
         group's first message. See \"A relayer has stopped\" in docs/runbook.md"
    )]
    Skipped(HexBytes<32>),
}

impl Report {
    /// Keeps only what was asked for. The relay has forgotten the earlier messages, and would take them for undone.
    pub fn new(list: &TakenMessages, from: u32) -> Self {
        let messages = BTreeSet::from_iter(list.messages.iter().copied().filter(|it| it.nonce >= from));
        let is_full = || BTreeSet::from_iter(messages.iter().map(|it| it.id)).len() >= LEAST_PROGRESS;
        let cut = messages.last().copied().filter(|_| list.more && is_full());
        Self { messages, cut, before: list.before.filter(|it| it.nonce < from) }
    }

    pub fn has(&self, message: &Numbered) -> bool {
        self.messages.contains(message) || self.before == Some(*message)
    }

    /// Its messages that would be news to the state, in the order of their nonces. No message has ended since the uncompared
    /// ones were read, so the state still has all of those.
    pub fn unknown(&self, dismissed: &[HexBytes<32>], state: &State) -> Vec<Numbered> {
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

impl Hearing {
    /// Keeps the accepted messages, and ends the comparison of the nonces that the reports cover.
    pub fn note(&self, dismissed: &[HexBytes<32>], state: &mut State) {
        let Some(nonces) = state.uncompared.clone() else { return };
        let is_older = |it: &Numbered| it.nonce < nonces.start;
        let (older, listed): (Vec<Numbered>, Vec<Numbered>) =
            self.accepted.iter().copied().partition(is_older);
        state.skipped = state.skipped.filter(|it| !dismissed.contains(&it.id)).max(older.last().copied());
        state.unfound.extend(listed);
        state.unfound.retain(|it| !state.messages.contains_key(&it.id) && !dismissed.contains(&it.id));
        state.is_new &= self.open.as_ref().is_some_and(is_older);
        let start = self.reach().map_or(nonces.end, |it| it.nonce.max(nonces.start).min(nonces.end));
        state.uncompared = Some(start..nonces.end);
    }

    pub fn standing(&self, state: &State) -> Standing {
        if state.uncompared.as_ref().is_some_and(|nonces| !nonces.is_empty()) {
            return Standing::Unfinished;
        }
        let unfound = state.skipped.or(state.unfound.first().copied());
        unfound.or(self.reach()).map_or(Standing::Level, Standing::Behind)
    }

    /// Whether the state has every reported message that is missing among those that were read.
    pub fn is_complete(&self, state: &State) -> bool {
        let is_compared = self.open.is_none() && self.standing(state) != Standing::Unfinished;
        is_compared && !state.is_new && state.skipped.is_none()
    }

    /// The message at which the comparison must go on.
    fn reach(&self) -> Option<Numbered> {
        self.cut.into_iter().chain(self.open).min()
    }
}

pub fn doubt(state: &State) -> Option<Doubt> {
    let end = state.uncompared.as_ref()?.end;
    let gone =
        Vec::from_iter(state.unfound.iter().filter(|message| message.nonce < end).map(|message| message.id));
    let skipped = state.skipped.map(|message| Doubt::Skipped(message.id));
    skipped.or((!gone.is_empty()).then_some(Doubt::Gone(gone)))
}

fn some_of(ids: &[HexBytes<32>]) -> String {
    let shown = Vec::from_iter(ids.iter().take(MAX_SHOWN).map(ToString::to_string)).join(", ");
    if ids.len() > MAX_SHOWN { format!("{shown} and more, which --list prints") } else { shown }
}
