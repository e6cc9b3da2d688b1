//! Holds messages that another wallet may have paid before the group took over the bridge, in case `firstNonce` is too low.
//!
//! Deliveries begin at the first message that the group has paid, or at the nonce that a person confirms. Without either,
//! they begin only if the first payable message is no older than the relayer's state.

use anyhow::Result;

use super::state::{RelayerState, Waits};

/// A message may be this much older than the relayer, because clocks differ and a pod takes time to start.
pub const TOLERANCE_SECONDS: u64 = 600;

pub const ADVICE: &str = "Stop that wallet, and raise firstNonce in the policy above its last paid nonce. Confirm the \
    first unpaid nonce with --unpaid-from NONCE, on Kubernetes as a flag of `igra access companion relayer`";

pub fn holds(state: &RelayerState, nonce: u32) -> bool {
    state.takeover.is_some_and(|it| it.first().is_none_or(|first| u64::from(nonce) < first))
}

/// Records that the group is responsible for this nonce and all later nonces.
pub fn release_from(state: &mut RelayerState, nonce: u32) {
    if let Some(takeover) = &mut state.takeover {
        takeover.nonce = Some(takeover.nonce.unwrap_or(nonce).min(nonce));
    }
}

/// Releases all messages if the first payable one is recent. Returns the cause if all deliveries wait for a person.
pub async fn check<F>(state: &mut RelayerState, time_of: impl FnOnce(u64) -> F) -> Result<Option<String>>
where
    F: Future<Output = Result<u64>>,
{
    let Some(takeover) = state.takeover.filter(|it| it.first().is_none()) else { return Ok(None) };
    let payable = state.messages.values().filter(|it| it.waits != Some(Waits::Unpayable));
    let mut payable = Vec::from_iter(payable.filter_map(|it| Some((it.nonce()?, it.block?, it.waits))));
    payable.sort_unstable_by_key(|(nonce, _, _)| *nonce);
    let (Some(&(first, block, waits)), Some(&(last, _, _))) = (payable.first(), payable.last()) else {
        return Ok(None);
    };
    if time_of(block).await? >= takeover.started.saturating_sub(TOLERANCE_SECONDS) {
        release_from(state, first);
        return Ok(None);
    }
    // Until the members were asked, the message may turn out to be paid, or below `firstNonce`.
    Ok((waits == Some(Waits::Confirmation)).then(|| {
        format!(
            "another wallet may have paid the messages with the nonces {first} to {last} ({} in all), because the \
             first is older than this relayer. {ADVICE}",
            payable.len()
        )
    }))
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use igra_config::HexBytes;

    use super::*;
    use crate::jobs::relay::state::{PendingMessage, Takeover};

    const STARTED: u64 = 10_000;
    const RECENT: u64 = STARTED - TOLERANCE_SECONDS;
    const OLD: u64 = RECENT - 1;
    const HELD: Option<Waits> = Some(Waits::Confirmation);

    #[tokio::test]
    async fn an_old_message_holds_recent_ones_until_it_is_below_the_first_nonce() {
        let mut state = state_with(&[(3, OLD, HELD), (8, RECENT, HELD)]);

        assert!(cause(&mut state).await.unwrap().contains("nonces 3 to 8 (2 in all)"));
        assert!(holds(&state, 8));

        state.messages.pop_first();
        assert_eq!((cause(&mut state).await, holds(&state, 8)), (None, false));
    }

    #[tokio::test]
    async fn an_old_message_is_not_reported_before_the_members_were_asked() {
        let mut state = state_with(&[(3, OLD, None)]);

        assert_eq!((cause(&mut state).await, holds(&state, 3)), (None, true));
    }

    #[tokio::test]
    async fn a_cancelled_message_holds_no_other() {
        let mut state = state_with(&[(3, OLD, Some(Waits::Unpayable)), (8, RECENT, HELD)]);

        assert_eq!((cause(&mut state).await, holds(&state, 3), holds(&state, 8)), (None, true, false));
    }

    #[tokio::test]
    async fn a_recent_message_below_the_confirmed_nonce_is_held() {
        let mut state = state_with(&[(3, RECENT, HELD)]);
        state.takeover.as_mut().unwrap().confirmed = Some(4);

        assert_eq!((cause(&mut state).await, holds(&state, 3), holds(&state, 4)), (None, true, false));
    }

    #[test]
    fn an_old_message_that_was_paid_by_mistake_releases_none_below_the_confirmed_nonce() {
        let mut state = state_with(&[]);
        state.takeover.as_mut().unwrap().confirmed = Some(812);

        release_from(&mut state, 3);

        assert_eq!([4, 811, 812].map(|nonce| holds(&state, nonce)), [true, true, false]);
    }

    #[test]
    fn the_state_of_an_earlier_version_holds_nothing() {
        assert!(!holds(&frozen(), 0));
    }

    /// The time of each block is its number.
    async fn cause(state: &mut RelayerState) -> Option<String> {
        check(state, |block| ready(Ok(block))).await.unwrap()
    }

    fn state_with(messages: &[(u8, u64, Option<Waits>)]) -> RelayerState {
        let mut state = frozen();
        state.takeover = Some(Takeover::new(STARTED));
        state.messages.clear();
        for &(nonce, block, waits) in messages {
            let bytes = [&[3, 0, 0, 0, nonce][..], &[0; 72]].concat();
            let new = PendingMessage::new(&bytes, HexBytes([0; 32]), block);
            state.messages.insert(HexBytes([nonce; 32]), PendingMessage { waits, ..new });
        }
        state
    }

    fn frozen() -> RelayerState {
        serde_json::from_str(include_str!("../../../../releases/formats/0.1-third/relay-1.json")).unwrap()
    }
}
