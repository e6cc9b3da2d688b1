//! Holds messages that a person may have paid by hand, because version 0.4 listed them as unpayable.
//!
//! That version rejects an amount with a fraction of a sompi, and lets the message be dismissed without a cancel. Its
//! state file names the unpayable messages, but this file may be new, or belong to a second relayer. So every unpaid
//! message with a fraction is held too, if it was sent before this relayer met members that round.

use std::{collections::BTreeSet, fmt, str::FromStr};

use anyhow::{Context, Result};
use igra_config::HexBytes;
use igra_events::hyperlane::{BodyFormat, Message};

use super::{
    outcome::DeliveryOutcome,
    state::{PendingMessage, RelayerState, Waits},
    takeover::TOLERANCE_SECONDS,
};

pub struct ByHand {
    release: Option<Release>,
    dismissed: Vec<HexBytes<32>>,
    /// The blocks from this one on are known to be younger than `rounds_since`.
    first_recent_block: u64,
}

/// A person's confirmation that the held messages up to a nonce are unpaid, as `NONCE-STAMP`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Release {
    up_to: u32,
    /// The `rounds_since` of the state that the person has seen. A later state may hold other messages.
    stamp: u64,
}

/// Holds what version 0.4 has or would have rejected, the first time that the relayer meets members that round.
pub fn begin(format: BodyFormat, now: u64, state: &mut RelayerState) {
    if state.rounds_since.is_some() {
        return;
    }
    state.rounds_since = Some(now);
    for message in state.messages.values_mut().filter(|it| it.waits.is_some()) {
        let has_fraction = message.transfer(format).is_some_and(|transfer| transfer.is_rounded);
        message.may_be_paid_by_hand |= has_fraction || message.waits == Some(Waits::Unpayable);
    }
}

impl ByHand {
    pub fn new(release: Option<Release>, dismissed: Vec<HexBytes<32>>) -> Self {
        Self { release, dismissed, first_recent_block: u64::MAX }
    }

    /// Marks the messages with a fraction that were sent before `rounds_since`. It bisects their blocks, to save calls.
    pub async fn mark_old(
        &mut self,
        state: &mut RelayerState,
        mut time_of: impl AsyncFnMut(u64) -> Result<u64>,
    ) -> Result<()> {
        let Some(since) = state.rounds_since else { return Ok(()) };
        let is_open = |it: &PendingMessage| {
            !it.may_be_paid_by_hand
                && it.block.is_some_and(|block| block < self.first_recent_block)
                && state.transfer(it).is_some_and(|transfer| transfer.is_rounded)
        };
        let open = state.messages.iter().filter(|(_, it)| is_open(it));
        let open = Vec::from_iter(BTreeSet::from_iter(open.filter_map(|(id, it)| Some((it.block?, *id)))));
        let (mut old, mut recent) = (0, open.len());
        while old < recent {
            let middle = old.midpoint(recent);
            match time_of(open[middle].0).await? < since.saturating_sub(TOLERANCE_SECONDS) {
                true => old = middle + 1,
                false => (recent, self.first_recent_block) = (middle, open[middle].0),
            }
        }
        for (_, id) in &open[..old] {
            state.messages.entry(*id).and_modify(|message| message.may_be_paid_by_hand = true);
        }
        Ok(())
    }

    /// A dismissed message stays held until it is cancelled, because that is how a payment by hand ended in version 0.4.
    pub fn holds(&self, pending: &PendingMessage, state: &RelayerState) -> bool {
        let up_to = self.release.filter(|it| Some(it.stamp) == state.rounds_since).map(|it| it.up_to);
        let is_released = |it: Message<'_>| Some(it.nonce) <= up_to && !self.dismissed.contains(&it.id);
        pending.may_be_paid_by_hand && !Message::parse(&pending.message.0).is_ok_and(is_released)
    }

    pub fn outcome(&self, id: HexBytes<32>) -> DeliveryOutcome {
        let why = "an earlier relayer may have listed it as unpayable, so somebody may have paid it by hand";
        match self.dismissed.contains(&id) {
            true => DeliveryOutcome::Waits(Waits::Unpayable, why.to_owned()),
            false => DeliveryOutcome::Waits(Waits::Confirmation, why.to_owned()),
        }
    }

    /// The problem, while messages wait for a person.
    pub fn problem(&self, state: &RelayerState) -> Option<String> {
        let held = state
            .messages
            .values()
            .filter(|it| it.waits == Some(Waits::Confirmation) && self.holds(it, state));
        let nonces = BTreeSet::from_iter(held.filter_map(PendingMessage::nonce));
        let (first, last) = (nonces.first()?, nonces.last()?);
        let ignored = self.release.filter(|it| Some(it.stamp) != state.rounds_since);
        let ignored = ignored.map(|code| format!("the code {code} is not that of this state file, and "));
        Some(format!(
            "{}somebody may have paid the messages with the nonces {first} to {last} ({} in all) by hand, because an \
             earlier relayer may have listed them as unpayable. {}",
            ignored.unwrap_or_default(),
            nonces.len(),
            advice(*last, state)
        ))
    }
}

pub fn advice(up_to: u32, state: &RelayerState) -> String {
    let release = Release { up_to, stamp: state.rounds_since.unwrap_or_default() };
    format!(
        "Cancel each held message that was paid by hand, before any change of the policy lets the members pay their own \
         copy of it. Then release those up to the nonce {up_to} with --release \
         {release} as a flag of the relayer, or on Kubernetes of `igra access companion relayer`"
    )
}

impl FromStr for Release {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> Result<Self> {
        let parse = |(up_to, stamp): (&str, &str)| {
            Some(Self { up_to: up_to.parse().ok()?, stamp: stamp.parse().ok()? })
        };
        text.split_once('-')
            .and_then(parse)
            .context("pass the code that the relayer prints, such as 812-1790000000")
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.up_to, self.stamp)
    }
}

#[cfg(test)]
mod tests {
    use igra_config::Decoder;
    use igra_group::Network;

    use super::*;

    const FORMAT: BodyFormat =
        BodyFormat { decoder: Decoder::Warp, decimals: Some(9), network: Network::Simnet };
    const STARTED: u64 = 10_000;
    const RECENT: u64 = STARTED - TOLERANCE_SECONDS;

    #[test]
    fn the_messages_that_version_0_4_has_tried_are_held_if_they_are_unpayable_or_have_a_fraction() {
        let (unpayable, unsigned) = (Some(Waits::Unpayable), Some(Waits::Validators));
        let mut state = state_with(&[
            (RECENT, 10, unpayable),
            (RECENT, 11, unsigned),
            (RECENT, 10, unsigned),
            (RECENT, 11, None),
        ]);

        state.messages.values_mut().for_each(|it| it.waits = unpayable);
        begin(FORMAT, STARTED + 1, &mut state);

        assert_eq!(held(&ByHand::new(None, Vec::new()), &state), [0, 1]);
    }

    #[tokio::test]
    async fn a_state_holds_the_old_messages_that_have_a_fraction() {
        let messages = Vec::from_iter((0..200).map(|at| (RECENT - 100 + u64::from(at), 10 + at % 2, None)));
        let (mut state, mut by_hand, mut calls) = (state_with(&messages), ByHand::new(None, Vec::new()), 0);

        for _ in 0..2 {
            let time_of = async |block| {
                calls += 1;
                Ok(block)
            };
            by_hand.mark_old(&mut state, time_of).await.unwrap();
        }

        assert_eq!(held(&by_hand, &state), Vec::from_iter((1..100).step_by(2)));
        assert!(calls <= 7, "{calls}");
    }

    #[test]
    fn a_release_covers_no_later_nonce_no_dismissed_message_and_no_other_state() {
        let state = state_with(&[(RECENT, 11, Some(Waits::Unpayable)); 3]);
        let first = *state.messages.iter().find(|(_, it)| it.nonce() == Some(0)).unwrap().0;
        let after = |code: &str| held(&ByHand::new(code.parse().ok(), vec![first]), &state);

        assert_eq!(after("1-10000"), [0, 2]);
        assert_eq!(after("1-9999"), [0, 1, 2]);
        let mut state = state.clone();
        state.messages.values_mut().for_each(|it| it.waits = Some(Waits::Confirmation));
        assert!(
            ByHand::new("1-9999".parse().ok(), Vec::new()).problem(&state).unwrap().contains("code 1-9999")
        );
    }

    fn held(by_hand: &ByHand, state: &RelayerState) -> Vec<u32> {
        let held =
            state.messages.values().filter(|it| by_hand.holds(it, state)).filter_map(PendingMessage::nonce);
        Vec::from_iter(BTreeSet::from_iter(held))
    }

    /// Each message has a block, whose time is its number, and an amount.
    fn state_with(messages: &[(u64, u8, Option<Waits>)]) -> RelayerState {
        let frozen = include_str!("../../../../releases/formats/0.1-third/relay-1.json");
        let mut state: RelayerState = serde_json::from_str(frozen).unwrap();
        (state.body_format, state.messages) = (Some(FORMAT), [].into());
        for (nonce, &(block, units, waits)) in (0..).zip(messages) {
            let bytes = [&[3, 0, 0, 0, nonce][..], &[0; 72 + 63], &[units]].concat();
            let new = PendingMessage { waits, ..PendingMessage::new(&bytes, HexBytes([0; 32]), block) };
            state.messages.insert(Message::parse(&bytes).unwrap().id, new);
        }
        begin(FORMAT, STARTED, &mut state);
        state
    }
}
