//! The requests of admin commands and backups, and their responses.

use std::path::PathBuf;

use derive_new::new;
use igra_core::{Ruling, UnixSeconds};
use igra_group::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::member::Halt;

/// The body of an admin command.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct AdminRequest {
    /// Why the command is given: 1 to 500 bytes without control characters. The signer keeps it permanently.
    pub reason: String,
}

/// The body of `POST /v1/halt/clear`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ClearHalt {
    /// Why the command is given: 1 to 500 bytes without control characters. The signer keeps it permanently.
    pub reason: String,
    /// The current `halt.text` of `GET /v1/group`, so that you cannot clear a reason that you have not read. If the
    /// text differs, the error is `nothing_to_do`, and its detail `why` is `other_halt`.
    pub halt: Option<String>,
}

/// The response to `POST /v1/halt`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct HaltAnswer {
    /// The name of this member.
    pub member: String,
    /// Why and since when the signer is halted. A signer that was already halted keeps the first cause, and appends the
    /// new reason to `text`.
    pub halt: Option<Halt>,
    /// The names of all members, so that a caller with only the role `halt` can halt the others.
    pub members: Vec<String>,
}

/// The body of `POST /v1/rulings/restore`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct SavedStop {
    /// The veto or freeze, with the signature of a key that the guardian had.
    pub ruling: Ruling,
    /// The guardian's name, as the policy lists it under `guardians`.
    pub by: String,
}

/// The body of `POST /v1/unpaid`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct UnpaidIds {
    /// Why the command is given: 1 to 500 bytes without control characters. The signer keeps it permanently.
    pub reason: String,
    /// The source of the ids. If it is omitted, the ids apply to every source.
    pub source: Option<String>,
    /// Request ids or event keys. An id that ends with `*` matches every id with that prefix.
    pub ids: Vec<String>,
}

/// The response to a signed command. It has no details of the group, because the caller has no token.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Obeyed")]
#[non_exhaustive]
pub struct CommandReceipt {
    /// The name of this member.
    pub member: String,
    /// The name under which the command is recorded.
    pub by: String,
    /// For a cancel: whether this member has had a request with the id. If not, the id may be mistyped. The error for a
    /// repeated cancel has this field in `details`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[new(default)]
    pub known: Option<bool>,
}

/// The body of `POST /v1/policy/confirm`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct PolicyConfirmation {
    /// The hash of the latest policy that the owners signed.
    pub hash: Digest,
    /// If true, ends the timelock (`delay`) early, so that the policy's looser rules apply immediately.
    #[serde(default)]
    pub end_delay: bool,
    /// Why the command is given: 1 to 500 bytes without control characters. The signer keeps it permanently.
    pub reason: String,
    /// The `signed-policy.yaml` of the previous policy. The timelock then restarts, unless it already runs with that
    /// previous policy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[new(default)]
    pub previous: Option<String>,
}

/// The body of `POST /v1/successor/confirm`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct SuccessorConfirmation {
    /// The successor's address. The member moves the funds there only if the policy names the same address, and stops
    /// paying when it approves a transaction to the successor.
    pub address: String,
    /// Why the command is given: 1 to 500 bytes without control characters. The signer keeps it permanently.
    pub reason: String,
}

/// The body of `POST /v1/backups/seal`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct SealRequest {
    /// The hash of the backup's description. The member signs it together with the name of the caller's token.
    pub hash: Digest,
}

/// A member's signature over a backup's hash and the name of the caller's token.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Sealed")]
#[non_exhaustive]
pub struct Seal {
    /// The name of the caller's token. Empty if the API requires no token.
    pub by: String,
    /// The signature of the member's transport key, in hex.
    pub signature: String,
}

/// The tokens that a member accepts. The list is empty if its API requires none.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct AcceptedTokens {
    /// The entries of `tokens.yaml`, without those of other members.
    pub tokens: Vec<AcceptedToken>,
}

/// An entry of `tokens.yaml`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct AcceptedToken {
    /// The name of the token's holder.
    pub name: String,
    /// The one member that accepts the token. Absent if all members do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub member: Option<String>,
    /// `sha256:` and the token's hash in hex.
    pub hash: String,
    /// The token's roles, such as `read`.
    pub roles: Vec<String>,
}

/// The last backup that was reported to this member.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Last")]
#[non_exhaustive]
pub struct LastBackup {
    /// When the last backup was recorded. Null if none was.
    pub saved: Option<UnixSeconds>,
    /// Changes with each cancel, veto, freeze, halt, resume, restart, and change of the policy or the tokens, so that a backup can follow.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[new(default)]
    pub revision: Option<String>,
    /// During a timelock, the `signed-policy.yaml` of the previous policy.
    #[serde(default, rename = "previousPolicy", skip_serializing_if = "Option::is_none")]
    #[new(default)]
    pub previous_policy: Option<String>,
}

/// The body of `POST /v1/store/backup`, and its response once the copy is complete.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "BackUp")]
#[non_exhaustive]
pub struct StoreCopy {
    /// The absolute path of a new directory in the signer's file system.
    pub folder: PathBuf,
}

/// The response to `POST /v1/store/compact`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Compacts")]
#[non_exhaustive]
pub struct Compaction {
    /// True if compaction has started. The response does not wait for it to finish.
    pub compacts: bool,
}
