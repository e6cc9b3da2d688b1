//! The record of a *stop*: something that keeps one payment, or all payments, from being signed.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ruling::Ruling, time::UnixSeconds};

/// The caller of an admin command that comes through the signer's own socket.
pub const CONSOLE: &str = "console";
/// The most cancels and vetoes that a member keeps for one request.
pub const MAX_REQUEST_STOPS: usize = 16;
/// Maximum length of the name, and of the reason, of a stop from a peer or from a history file.
const MAX_TEXT_BYTES: usize = 600;

/// The reasons with which `igra` asks for its holds. Members of 0.4 store them, so they must not be reworded. A reason that
/// ends with a space is followed by the hash of a policy.
const HOLDS: [(StopKind, &str); 5] = [
    (StopKind::Recovery, "repeat the cancels and stops since the backup, and run igra recover again"),
    (StopKind::Move, "igra move has not given this member the history yet: run it again"),
    (StopKind::MoveAfterRecovery, "the backup lacks what the predecessor has cancelled: run igra move"),
    (StopKind::AwaitedPolicy, "apply the owners' policy "),
    (StopKind::LaterPolicy, "apply a later policy of the owners than "),
];

/// A cancel, veto, freeze or halt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Stop {
    /// What was stopped, and how.
    pub kind: StopKind,
    /// The name of the guardian, approver or token, or `console` for a command in a member's pod. Null for an alarm, and
    /// for a command through an API that needs no token.
    pub by: Option<String>,
    /// The reason that this person gave, or the alarm's message. Show it as plain text.
    pub reason: String,
    /// When the guardian signed, or when the member received the command.
    pub since: UnixSeconds,
    /// The hash by which a policy lifts a veto or freeze, or the hash of the policy that a hold names.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hash: Option<Digest>,
}

/// A kind of stop. A cancel or veto applies to one request, a freeze to the group, and all others to one member.
// A new kind goes last, because records store the variant's index.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    Serialize,
    Deserialize,
    BorshSerialize,
    BorshDeserialize,
    JsonSchema
)]
#[serde(rename_all = "snake_case")]
pub enum StopKind {
    /// An administrator or the requester has cancelled the request.
    Cancel,
    /// A guardian has vetoed the request, and the policy has not lifted the veto.
    Veto,
    /// A guardian has frozen the group.
    Freeze,
    /// A person has halted the member.
    Halt,
    /// The member has halted itself.
    Alarm,
    /// `igra recover` holds the member until the stops since the backup are repeated.
    Recovery,
    /// `igra move` holds the member until it has the predecessor's history.
    Move,
    /// `igra recover` holds the member until `igra move` has run, because the backup is older than the move.
    MoveAfterRecovery,
    /// `igra recover` holds the member until it has the policy with `hash`.
    AwaitedPolicy,
    /// `igra recover` holds the member until it has a later policy than the one with `hash`.
    LaterPolicy,
}

impl Stop {
    /// The stop of an admin command. `recorded` is `NAME: REASON`, as the audit log has it.
    pub fn of_command(kind: StopKind, recorded: &str, since: UnixSeconds) -> Self {
        let (by, reason) = recorded.split_once(": ").map_or((None, recorded), |(by, why)| (Some(by), why));
        Self { kind, by: by.map(str::to_owned), reason: reason.to_owned(), since, hash: None }
    }

    /// The stop of a halt command. Only a command from the member's own pod or host can be a hold.
    pub fn of_halt(recorded: &str, since: UnixSeconds) -> Self {
        let halt = Self::of_command(StopKind::Halt, recorded, since);
        let hold = HOLDS.iter().find_map(|(kind, words)| {
            let rest = halt.reason.strip_prefix(words).filter(|_| halt.by.as_deref() == Some(CONSOLE))?;
            let hash = if words.ends_with(' ') {
                Some(rest.parse().ok()?)
            } else {
                rest.is_empty().then_some(None)?
            };
            Some((*kind, hash))
        });
        let (kind, hash) = hold.unwrap_or((StopKind::Halt, None));
        Self { kind, hash, ..halt }
    }

    pub(crate) fn of_alarm(message: &str, since: UnixSeconds) -> Self {
        Self { kind: StopKind::Alarm, by: None, reason: message.to_owned(), since, hash: None }
    }

    /// The veto or freeze that a guardian has signed. None for an approval.
    pub fn of_guardian(by: &str, ruling: &Ruling, hash: Digest) -> Option<Self> {
        let super::Says::Stop { time, reason, event } = &ruling.says else { return None };
        let kind = if event.is_some() { StopKind::Veto } else { StopKind::Freeze };
        Some(Self { kind, by: Some(by.to_owned()), reason: reason.clone(), since: *time, hash: Some(hash) })
    }

    /// Whether both are the same stop. Each member has its own time for a command.
    pub fn is_same(&self, other: &Self) -> bool {
        (self.kind, &self.by, &self.reason, self.hash) == (other.kind, &other.by, &other.reason, other.hash)
    }

    /// `NAME: REASON`, as the audit log and a halt's text have it.
    pub(crate) fn recorded(&self) -> String {
        self.by.as_ref().map_or_else(|| self.reason.clone(), |by| format!("{by}: {}", self.reason))
    }

    /// Whether this is a cancel or veto that a member could have recorded.
    pub(crate) fn is_of_request(&self) -> bool {
        let is_text = |text: &String| text.len() <= MAX_TEXT_BYTES && !text.contains(char::is_control);
        matches!(self.kind, StopKind::Cancel | StopKind::Veto)
            && self.by.iter().chain([&self.reason]).all(is_text)
    }
}

impl StopKind {
    /// The reason of the halt command that sets a hold of this kind. Empty if the kind is no hold.
    pub fn hold_reason(self, policy: Option<Digest>) -> String {
        let words = HOLDS.iter().find(|(kind, _)| *kind == self).map_or("", |(_, words)| words);
        policy.map_or_else(|| words.to_owned(), |hash| format!("{words}{hash}"))
    }

    /// Whether a command has halted the member, and ends that halt by itself.
    pub fn is_hold(self) -> bool {
        HOLDS.iter().any(|(kind, _)| *kind == self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_exact_reason_from_the_console_makes_a_hold() {
        let of = |recorded: &str| Stop::of_halt(recorded, UnixSeconds(1));
        for (kind, words) in HOLDS {
            let hash = words.ends_with(' ').then_some(Digest([7; 32]));
            let reason = kind.hold_reason(hash);

            let hold = of(&format!("console: {reason}"));

            assert_eq!((hold.kind, hold.hash), (kind, hash));
            for forged in [
                format!("anna: {reason}"),
                format!("anna: x; console: {reason}"),
                format!("console: {reason}!"),
            ] {
                assert_eq!((of(&forged).kind, of(&forged).recorded()), (StopKind::Halt, forged));
            }
        }
    }
}
