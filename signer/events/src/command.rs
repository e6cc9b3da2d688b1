//! Signed admin commands, with which a person cancels a request or clears a halt without an admin token.
//!
//! A signature covers the group, the member and a challenge from that member, so it is valid at one member, once.

use borsh::BorshSerialize;
use igra_group::{GroupId, tagged_hash};
use igra_tx::EventKey;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::request::encoded;

const COMMAND_TAG: &str = "igra.dev 2026 command v1";

/// An admin command for a member.
// The signature covers a variant's position, so new variants are added last.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub enum Command {
    /// Never pay this request, even if it has not arrived yet.
    Cancel {
        /// The request's event key.
        event: EventKey,
        /// 1 to 500 bytes without control characters, kept forever.
        reason: String,
        /// The source and the id from which the event key is derived. With them, a requester can cancel at a member
        /// that has not accepted the request.
        request: Option<(String, String)>,
    },
    /// Clear the halt.
    Resume {
        /// The current text of the halt. A halt with any other text is not cleared.
        halt: String,
        /// 1 to 500 bytes without control characters, kept forever.
        reason: String,
    },
    /// Never pay these requests. If the person may not cancel one of them, none is cancelled. Those that have ended are
    /// skipped without an error.
    CancelMany(Cancels),
}

/// The cancels of many requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Cancels {
    /// At most 128.
    #[schemars(length(max = Cancels::MOST))]
    pub cancels: Vec<Cancel>,
}

/// One of many cancels.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Cancel {
    /// The request's event key.
    pub event: EventKey,
    /// 1 to 500 bytes without control characters, kept forever.
    pub reason: String,
    /// The source and the id, as in the command `cancel`.
    pub request: Option<(String, String)>,
}

/// A value that a member issues, to be signed together with a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, JsonSchema)]
#[non_exhaustive]
pub struct Challenge {
    /// The name of the member.
    pub member: String,
    /// Valid for one command within a minute, unless the member restarts.
    pub nonce: String,
}

/// A command with its signature.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct SignedCommand {
    /// The person's public key, as listed in the policy under `approvers`.
    pub public_key: String,
    /// The response of the member to `POST /v1/commands/challenge`.
    pub challenge: Challenge,
    /// The command for the member.
    pub command: Command,
    /// The signature over the hash of the command, in hex.
    // See `Command::hash`.
    #[serde(with = "hex")]
    #[schemars(with = "String")]
    pub signature: [u8; 64],
}

impl Command {
    /// The hash that a person signs.
    pub fn hash(&self, group: GroupId, challenge: &Challenge) -> [u8; 32] {
        tagged_hash(COMMAND_TAG, &encoded(&(group, challenge, self)))
    }
}

impl From<Cancel> for Command {
    fn from(Cancel { event, reason, request }: Cancel) -> Self {
        Self::Cancel { event, reason, request }
    }
}

impl Cancels {
    /// The most cancels of one command.
    pub const MOST: usize = 128;

    /// Joins cancels, without checking their number.
    pub fn new(cancels: Vec<Cancel>) -> Self {
        Self { cancels }
    }
}

impl Cancel {
    /// The cancel of one request.
    pub fn new(event: EventKey, reason: String, request: Option<(String, String)>) -> Self {
        Self { event, reason, request }
    }
}

impl Challenge {
    /// A challenge of this member.
    pub fn new(member: String, nonce: String) -> Self {
        Self { member, nonce }
    }
}

impl SignedCommand {
    /// Joins a command and its signature, without checking it.
    pub fn new(public_key: String, challenge: Challenge, command: Command, signature: [u8; 64]) -> Self {
        Self { public_key, challenge, command, signature }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signed_bytes_are_as_the_reference_says() {
        let text = |text: &str| [&(text.len() as u32).to_le_bytes()[..], text.as_bytes()].concat();
        let challenge = Challenge::new("alpha".to_owned(), "n".to_owned());
        let cancel = Command::Cancel {
            event: EventKey::from_bytes([9; 32]),
            reason: "r".to_owned(),
            request: Some(("s".to_owned(), "i".to_owned())),
        };
        let resume = Command::Resume { halt: "h".to_owned(), reason: "r".to_owned() };
        let one = Cancel::new(EventKey::from_bytes([9; 32]), "r".to_owned(), None);
        let many = Command::CancelMany(Cancels::new(vec![one]));

        for (command, fields) in [
            (cancel, [vec![0], vec![9; 32], text("r"), vec![1], text("s"), text("i")].concat()),
            (resume, [vec![1], text("h"), text("r")].concat()),
            (many, [vec![2], vec![1, 0, 0, 0], vec![9; 32], text("r"), vec![0]].concat()),
        ] {
            let bytes = [vec![7; 32], text("alpha"), text("n"), fields].concat();
            let expected = blake3::derive_key("igra.dev 2026 command v1", &bytes);
            assert_eq!(command.hash(GroupId::from_bytes([7; 32]), &challenge), expected);
        }
    }
}
