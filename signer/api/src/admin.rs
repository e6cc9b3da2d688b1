//! The requests of admin commands and backups, and their responses.

use std::path::PathBuf;

use derive_new::new;
use igra_core::UnixSeconds;
use igra_group::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::member::Halt;

/// The body of an order.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct AdminRequest {
    /// 1 to 500 bytes without control characters, kept forever.
    pub reason: String,
}

/// The body of an order to clear a halt.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ClearHalt {
    pub reason: String,
    /// The halt's present text, as the administrator read it.
    pub halt: Option<String>,
}

/// The answer to an order to halt.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct HaltAnswer {
    pub member: String,
    /// Why and since when the signer is halted. An earlier cause stays.
    pub halt: Option<Halt>,
    /// The names of all members, so that a caller who may only halt sees which ones are left. Version 0.1 sends none.
    #[serde(default)]
    pub members: Vec<String>,
}

/// The body of the order.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct UnpaidIds {
    /// 1 to 500 bytes without control characters, kept forever.
    pub reason: String,
    /// The source of the ids. Without it they count for every source.
    pub source: Option<String>,
    /// Ids of requests, or event keys. An id that ends with `*` stands for all that begin like it.
    pub ids: Vec<String>,
}

/// The response to a signed command. It shows nothing of the group, because the caller has no token.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Obeyed")]
#[non_exhaustive]
pub struct CommandReceipt {
    /// The name of this member.
    pub member: String,
    /// The name under which the command is recorded.
    pub by: String,
}

/// The body of `POST /v1/policy/confirm`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct PolicyConfirmation {
    /// The hash of the text that the owners signed last.
    pub hash: Digest,
    /// With true, what the policy loosens is allowed at once, although its delay has not ended.
    #[serde(default)]
    pub end_delay: bool,
    pub reason: String,
}

/// The body of `POST /v1/successor/confirm`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct SuccessorConfirmation {
    pub address: String,
    pub reason: String,
}

/// The body of `POST /v1/backups/seal`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct SealRequest {
    /// The hash of the backup's description.
    pub hash: Digest,
}

/// A member's word that a caller with a token has made this backup.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Sealed")]
#[non_exhaustive]
pub struct Seal {
    /// The name of the caller's token. Empty if the API asks for none.
    pub by: String,
    /// The signature of the member's transport key, in hex.
    pub signature: String,
}

/// The last backup that this member has heard of.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Last")]
#[non_exhaustive]
pub struct LastBackup {
    pub saved: Option<UnixSeconds>,
}

/// The body of `POST /v1/store/backup`, and its answer once the copy is there.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "BackUp")]
#[non_exhaustive]
pub struct StoreCopy {
    /// A new folder in the signer's file system.
    pub folder: PathBuf,
}

/// The answer to `POST /v1/store/compact`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Compacts")]
#[non_exhaustive]
pub struct Compaction {
    /// It has begun. The answer does not wait for its end.
    pub compacts: bool,
}
