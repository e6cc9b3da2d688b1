//! Makes sure that the origin still has each message that the group has taken, from whatever relay.
//!
//! A transaction that is undone and included again may send its message under a new id, and the group would pay both. A
//! relay that is new, or was down, has not seen that happen. But the group then has an id that the relay never finds.

use igra_config::HexBytes;
use igra_events::hyperlane::Numbered;

use super::{members::Taken, state::State};

/// How the messages that were read stand to those of the group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The relay has found all that the group has.
    Level,
    /// The group has this later one. Until the relay has found it, it may be undone, and an earlier one may be its copy.
    Behind(Numbered),
    /// Some that were read are not compared yet.
    Unfinished,
}

/// Why a message that was read may be a copy.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Doubt {
    /// The origin has other messages with the nonces of these.
    #[error(
        "the group has taken messages that the origin does not have, and may pay each again under a new id: {}. See \"A \
         relay has stopped\" in docs/runbook.md",
        Vec::from_iter(.0.iter().map(ToString::to_string)).join(", ")
    )]
    Gone(Vec<HexBytes<32>>),
    #[error(
        "the group's last message, {0}, is older than --from-block, so the relay cannot tell whether the origin has undone \
         it. Begin a new --state at or before its block. If no node has that block, look the message up elsewhere, and \
         --dismiss it only if the origin still has it"
    )]
    Skipped(HexBytes<32>),
}

/// The nonce from which the members are asked. A new relay that has read no message lists all of theirs.
pub fn first_nonce(state: &State) -> u32 {
    state.uncompared.as_ref().map_or(if state.is_new { 0 } else { u32::MAX }, |nonces| nonces.start)
}

/// Keeps the members' messages that were not read. Nothing was delivered since the uncompared messages were read, so the
/// state still has all of those.
pub fn note(answers: &[Taken], dismissed: &[HexBytes<32>], state: &mut State) {
    if state.is_new {
        state.unfound.clear();
        state.skipped = answers.iter().filter_map(|taken| taken.before).max();
        state.is_new = state.uncompared.is_none();
    }
    state.unfound.extend(answers.iter().flat_map(|taken| &taken.messages));
    state.unfound.retain(|message| !dismissed.contains(&message.id));
    state.skipped.take_if(|message| dismissed.contains(&message.id));
    let read = state.unfound.iter().filter(|message| state.messages.contains_key(&message.id));
    found(Vec::from_iter(read.copied()), state);
}

/// The origin has these messages of the group. So it also has the earlier ones, or the relay that delivered these has
/// dealt with them.
pub fn found(messages: impl IntoIterator<Item = Numbered>, state: &mut State) {
    for message in messages {
        state.unfound.remove(&message);
        state.skipped = None;
    }
}

/// Ends the comparison of the nonces that these answers cover.
pub fn judge(answers: &[Taken], state: &mut State) -> Result<Standing, Doubt> {
    let Some(nonces) = &mut state.uncompared else { return Ok(Standing::Level) };
    let cut_at = answers.iter().filter(|taken| taken.more).filter_map(|taken| taken.messages.last()).min();
    let end = cut_at.map_or(nonces.end, |last| last.nonce.min(nonces.end));
    let gone = Vec::from_iter(state.unfound.iter().filter(|it| it.nonce < nonces.end).map(|it| it.id));
    if !gone.is_empty() {
        return Err(Doubt::Gone(gone));
    }
    nonces.start = end;
    match (state.unfound.first().or(cut_at), state.skipped) {
        _ if end < nonces.end => Ok(Standing::Unfinished),
        (Some(later), _) => Ok(Standing::Behind(*later)),
        (None, Some(skipped)) => Err(Doubt::Skipped(skipped.id)),
        (None, None) => Ok(Standing::Level),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const READ: Numbered = Numbered { nonce: 3, id: HexBytes([0x55; 32]) };

    /// A new relay has read the nonces 2 to 4, and only 3 is of the route.
    fn state() -> State {
        let mut state: State = serde_json::from_str(include_str!("../../../releases/relay-1.json")).unwrap();
        (state.uncompared, state.is_new) = (Some(2..5), true);
        state
    }

    fn other(nonce: u32) -> Numbered {
        Numbered { nonce, id: HexBytes([nonce as u8; 32]) }
    }

    fn has(messages: &[Numbered]) -> Taken {
        Taken { messages: messages.to_vec(), ..Taken::default() }
    }

    /// Returns also where the next comparison begins.
    fn compared(
        state: &mut State,
        answers: &[Taken],
        dismissed: &[HexBytes<32>],
    ) -> (Result<Standing, Doubt>, u32) {
        note(answers, dismissed, state);
        (judge(answers, state), state.uncompared.as_ref().unwrap().start)
    }

    #[test]
    fn a_message_that_the_origin_lacks_stops_the_relay_until_it_is_dismissed_even_if_its_member_goes_away() {
        let (state, gone) = (&mut state(), || (Err(Doubt::Gone(vec![other(4).id])), 2));

        assert_eq!(compared(state, &[has(&[READ]), has(&[READ, other(4)])], &[]), gone());
        assert_eq!(compared(state, &[has(&[READ])], &[]), gone());
        assert_eq!(compared(state, &[has(&[READ, other(4)])], &[other(4).id]), (Ok(Standing::Level), 5));
    }

    #[test]
    fn a_later_message_or_a_cut_list_leaves_the_comparison_open() {
        let cut = Taken { more: true, ..has(&[READ]) };

        assert_eq!(
            compared(&mut state(), &[has(&[READ, other(5)])], &[]),
            (Ok(Standing::Behind(other(5))), 5)
        );
        assert_eq!(compared(&mut state(), &[cut, has(&[])], &[]), (Ok(Standing::Unfinished), 3));
        let dismissed = Taken { more: true, ..has(&[READ, other(5)]) };
        assert_eq!(compared(&mut state(), &[dismissed], &[other(5).id]), (Ok(Standing::Behind(other(5))), 5));
    }

    #[test]
    fn a_new_relay_must_find_a_message_of_the_group_if_that_has_earlier_ones() {
        let after_one = |messages: &[Numbered]| [Taken { before: Some(other(1)), ..has(messages) }];
        let (late, skipped) = (&mut state(), || (Err(Doubt::Skipped(other(1).id)), 5));

        assert_eq!(compared(&mut state(), &after_one(&[READ]), &[]), (Ok(Standing::Level), 5));
        assert_eq!(compared(late, &after_one(&[other(4)]), &[other(4).id]), skipped());
        assert_eq!(compared(late, &[has(&[])], &[]), skipped());
        assert_eq!(compared(late, &[has(&[])], &[other(1).id]), (Ok(Standing::Level), 5));
    }
}
