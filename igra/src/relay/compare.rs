//! Makes sure that the origin still has each message that the group has taken, from whatever relay.
//!
//! A transaction that is undone and included again may send its message under a new id, and the group would pay both. A
//! relay that is new, or was down, has not seen that happen. But the group then has an id that the relay never reads.

use std::time::Duration;

use anyhow::{Context, Result, anyhow};
use futures::future::join_all;
use igra_config::HexBytes;
use igra_events::hyperlane::{Numbered, Route};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::timeout;

use super::state::State;
use crate::signer::Signer;

/// A member that hangs delays each round by this.
const PATIENCE: Duration = Duration::from_secs(5);

/// How the messages that were read stand to those of the group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The relay has read all that the group has.
    Level,
    /// The group has this later one. Until the relay has read it, it may be undone, and an earlier one may be its copy.
    Behind(Numbered),
    /// Some that were read are not compared yet.
    Unfinished,
}

/// The origin has other messages with the nonces of these.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the group has taken messages that the origin does not have, and may pay each again under a new id: {}. See \"A relay \
     has stopped\" in docs/runbook.md",
    Vec::from_iter(.0.iter().map(ToString::to_string)).join(", ")
)]
pub struct Gone(Vec<HexBytes<32>>);

/// An answer to `hyperlane.taken`.
#[derive(Deserialize)]
pub struct Taken {
    messages: Vec<Numbered>,
    more: bool,
}

/// Asks all members, because one that was away does not know every message. Only those that answer stay `present`, so that
/// one which hangs delays no delivery. Fails if none answers.
pub async fn ask(
    present: &mut Vec<Signer>,
    away: &mut Vec<Signer>,
    route: Route,
    state: &State,
) -> Result<Vec<Taken>> {
    let from = state.uncompared.as_ref().map_or(u32::MAX, |nonces| nonces.start);
    let params = &json!({"route": route, "fromNonce": from});
    let all = present.drain(..).chain(away.drain(..));
    let asked = join_all(all.map(async |mut signer| (ask_one(&mut signer, params).await, signer))).await;
    let (mut answers, mut failure) = (Vec::new(), anyhow!("there is no member"));
    for (answer, signer) in asked {
        if answer.is_ok() { &mut *present } else { &mut *away }.push(signer);
        match answer {
            Ok(taken) => answers.push(taken),
            Err(error) => failure = error,
        }
    }
    if answers.is_empty() {
        Err(failure.context("no member says which messages it has"))
    } else {
        Ok(answers)
    }
}

async fn ask_one(signer: &mut Signer, params: &Value) -> Result<Taken> {
    let answers = timeout(PATIENCE, signer.batch("hyperlane.taken", &[params])).await;
    Ok(answers.with_context(|| format!("{} does not answer", signer.member))??.remove(0)?)
}

/// Nothing was delivered since the uncompared messages were read, so the state still has all of them.
pub fn compare(answers: &[Taken], dismissed: &[HexBytes<32>], state: &mut State) -> Result<Standing, Gone> {
    let Some(nonces) = &mut state.uncompared else { return Ok(Standing::Level) };
    let cut_at =
        answers.iter().filter(|taken| taken.more).filter_map(|taken| Some(taken.messages.last()?.nonce));
    let end = cut_at.fold(nonces.end, u32::min);
    let mut unread = Vec::from_iter(answers.iter().flat_map(|taken| &taken.messages).copied());
    unread.retain(|message| !state.messages.contains_key(&message.id) && !dismissed.contains(&message.id));
    unread.sort_unstable();
    unread.dedup();
    if unread.first().is_some_and(|first| first.nonce < end) {
        return Err(Gone(unread.iter().filter(|it| it.nonce < nonces.end).map(|it| it.id).collect()));
    }
    nonces.start = end;
    Ok(match unread.first() {
        _ if end < nonces.end => Standing::Unfinished,
        Some(later) => Standing::Behind(*later),
        None => Standing::Level,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const READ: Numbered = Numbered { nonce: 3, id: HexBytes([0x55; 32]) };

    /// The nonces 2 to 4 were read, and only 3 is of the route. Returns also where the next comparison begins.
    fn compared(
        answers: &[(&[Numbered], bool)],
        dismissed: &[HexBytes<32>],
    ) -> (Result<Standing, Gone>, u32) {
        let mut state: State = serde_json::from_str(include_str!("../../../releases/relay-1.json")).unwrap();
        state.uncompared = Some(2..5);
        let answers = Vec::from_iter(
            answers.iter().map(|(messages, more)| Taken { messages: messages.to_vec(), more: *more }),
        );
        (compare(&answers, dismissed, &mut state), state.uncompared.unwrap().start)
    }

    #[test]
    fn a_message_that_one_member_has_and_the_origin_lacks_stops_the_relay_until_it_is_dismissed() {
        let undone = Numbered { nonce: 4, id: HexBytes([1; 32]) };
        let answers: [(&[_], _); 2] = [(&[READ], false), (&[READ, undone], false)];

        assert_eq!(compared(&answers[..1], &[]), (Ok(Standing::Level), 5));
        assert_eq!(compared(&answers, &[]), (Err(Gone(vec![undone.id])), 2));
        assert_eq!(compared(&answers, &[undone.id]), (Ok(Standing::Level), 5));
    }

    #[test]
    fn a_later_message_or_a_cut_list_leaves_the_comparison_open() {
        let later = Numbered { nonce: 5, id: HexBytes([1; 32]) };

        assert_eq!(compared(&[(&[READ, later], false)], &[]), (Ok(Standing::Behind(later)), 5));
        assert_eq!(compared(&[(&[READ], true), (&[], false)], &[]), (Ok(Standing::Unfinished), 3));
    }
}
