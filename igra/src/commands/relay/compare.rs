//! Makes sure that the origin still has each message that the group has taken, from whatever relay.
//!
//! A transaction that is undone and included again may send its message under a new id, and the group would pay both. A
//! relay that is new, or was down, has not seen that happen. But the group then has an id that the relay never finds.

use std::mem;

use igra_api::rpc::TakenMessages;
use igra_config::HexBytes;
use igra_events::hyperlane::Numbered;

use super::state::State;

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
        Vec::from_iter(.0.iter().map(ToString::to_string)).join(", ")
    )]
    Gone(Vec<HexBytes<32>>),
    #[error(
        "one of the group's messages, {0}, is older than --from-block, so the relayer cannot tell whether \
         the origin chain has reverted it. Start with a new --state file and a --from-block before the \
         group's first message. See \"A relayer has stopped\" in docs/runbook.md"
    )]
    Skipped(HexBytes<32>),
}

/// Keeps the members' messages that were not read, and ends the comparison of the nonces that these answers cover. No
/// message has ended since the uncompared ones were read, so the state still has all of those.
pub fn note(answers: &[TakenMessages], dismissed: &[HexBytes<32>], state: &mut State) {
    let Some(nonces) = &mut state.uncompared else { return };
    nonces.start = cut_at(answers).map_or(nonces.end, |last| last.nonce.min(nonces.end));
    if mem::take(&mut state.is_new) {
        state.skipped = answers.iter().filter_map(|taken| taken.before).max();
    }
    state.skipped.take_if(|message| dismissed.contains(&message.id));
    state.unfound.extend(answers.iter().flat_map(|taken| &taken.messages));
    state
        .unfound
        .retain(|message| !state.messages.contains_key(&message.id) && !dismissed.contains(&message.id));
}

pub fn standing(answers: &[TakenMessages], state: &State) -> Standing {
    match &state.uncompared {
        Some(nonces) if !nonces.is_empty() => Standing::Unfinished,
        _ => state
            .skipped
            .or(state.unfound.first().copied())
            .or(cut_at(answers))
            .map_or(Standing::Level, Standing::Behind),
    }
}

pub fn doubt(state: &State) -> Option<Doubt> {
    let end = state.uncompared.as_ref()?.end;
    let gone =
        Vec::from_iter(state.unfound.iter().filter(|message| message.nonce < end).map(|message| message.id));
    let skipped = state.skipped.map(|message| Doubt::Skipped(message.id));
    skipped.or((!gone.is_empty()).then_some(Doubt::Gone(gone)))
}

/// The message after which the shortest list goes on.
fn cut_at(answers: &[TakenMessages]) -> Option<Numbered> {
    answers.iter().filter(|taken| taken.more).filter_map(|taken| taken.messages.last()).min().copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    const READ: Numbered = Numbered { nonce: 3, id: HexBytes([0x55; 32]) };

    /// A new relay has read the nonces 2 to 4, and only 3 is of the route.
    fn state() -> State {
        let mut state: State =
            serde_json::from_str(include_str!("../../../../releases/relay-1.json")).unwrap();
        (state.uncompared, state.is_new) = (Some(2..5), true);
        state
    }

    fn other(nonce: u32) -> Numbered {
        Numbered { nonce, id: HexBytes([nonce as u8; 32]) }
    }

    fn has(messages: &[Numbered]) -> TakenMessages {
        page(false, messages, None)
    }

    fn page(more: bool, messages: &[Numbered], before: Option<Numbered>) -> TakenMessages {
        TakenMessages::new(more, messages.to_vec(), before, String::new(), 0, 0)
    }

    fn compared(
        state: &mut State,
        answers: &[TakenMessages],
        dismissed: &[HexBytes<32>],
    ) -> (Standing, Option<Doubt>) {
        note(answers, dismissed, state);
        (standing(answers, state), doubt(state))
    }

    #[test]
    fn a_message_that_the_origin_lacks_stops_the_relay_until_it_is_dismissed_even_if_its_member_goes_away() {
        let (state, gone) =
            (&mut state(), (Standing::Behind(other(4)), Some(Doubt::Gone(vec![other(4).id]))));

        assert_eq!(compared(state, &[has(&[READ]), has(&[READ, other(4)])], &[]), gone);
        assert_eq!(compared(state, &[has(&[])], &[]), gone);
        assert_eq!(compared(state, &[has(&[])], &[other(4).id]), (Standing::Level, None));
    }

    #[test]
    fn a_later_message_or_a_cut_list_leaves_the_comparison_open() {
        let cut = |messages: &[Numbered]| page(true, messages, None);
        let (unfinished, behind) = (&mut state(), (Standing::Behind(other(5)), None));

        assert_eq!(compared(&mut state(), &[has(&[READ, other(5)])], &[]), behind);
        assert_eq!(compared(&mut state(), &[cut(&[READ, other(5)])], &[other(5).id]), behind);
        assert_eq!(compared(unfinished, &[cut(&[READ]), has(&[])], &[]), (Standing::Unfinished, None));
        assert_eq!(unfinished.uncompared, Some(3..5));
    }

    #[test]
    fn a_message_before_the_first_one_that_was_read_stops_the_relay_although_it_finds_a_later_one() {
        let (state, answers) = (&mut state(), [page(false, &[READ], Some(other(1)))]);
        let skipped = (Standing::Behind(other(1)), Some(Doubt::Skipped(other(1).id)));

        assert_eq!(compared(state, &answers, &[]), skipped);
        assert_eq!(compared(state, &[has(&[])], &[]), skipped);
        assert_eq!(compared(state, &[page(false, &[], Some(READ))], &[other(1).id]), (Standing::Level, None));
    }
}
