//! One line of the checklist, and its result.

use schemars::{Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, IntoStaticStr, VariantArray};

#[derive(Debug, Serialize)]
pub struct Item {
    pub id: Id,
    pub status: ItemStatus,
    pub message: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fix: Option<String>,
}

/// Scripts and manifests accept items by these names, so they must not change. `spec.acceptedRisks` may name only those
/// before `Health`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[derive(Display, EnumString, IntoStaticStr, VariantArray)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum Id {
    GroupSize,
    Depths,
    SharedNodes,
    Policy,
    Owners,
    Timelock,
    Administrators,
    Guardians,
    SpendingLimit,
    Approvers,
    LargePayments,
    Tokens,
    Tls,
    NetworkPolicy,
    Consolidation,
    RefillJob,
    Backups,
    PlainKeys,
    Image,
    // `RISKS` are the items before this one.
    Health,
    Secrets,
    PinnedKeys,
    KeyBackup,
    BackupPort,
    NodeRestarts,
    NodeImage,
    NodeRequests,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Display)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase")]
pub enum ItemStatus {
    Met,
    Unmet,
    Unknown,
    /// It is not met, but causes no failure.
    Warning,
    /// It is not met, and the user has accepted its risk.
    Accepted,
}

impl Id {
    pub const ALL: &[Self] = Self::VARIANTS;
    /// The items that `spec.acceptedRisks` may name. An editor of the SignerGroup must not be able to hide the others,
    /// which report an incident.
    pub const RISKS: &[Self] = Self::VARIANTS.split_at(Self::Health as usize).0;

    pub fn met(self, message: impl Into<String>) -> Item {
        Item { id: self, status: ItemStatus::Met, message: message.into(), fix: None }
    }

    pub fn unmet(self, message: impl Into<String>, fix: impl Into<String>) -> Item {
        Item { id: self, status: ItemStatus::Unmet, message: message.into(), fix: Some(fix.into()) }
    }

    pub fn warning(self, message: impl Into<String>, fix: impl Into<String>) -> Item {
        Item { status: ItemStatus::Warning, ..self.unmet(message, fix) }
    }

    pub fn unknown(self, message: impl Into<String>) -> Item {
        Item { id: self, status: ItemStatus::Unknown, message: message.into(), fix: None }
    }
}

pub(crate) fn schema_of_risks(_: &mut SchemaGenerator) -> Schema {
    json_schema!({"type": "array", "items": {"type": "string", "enum": Id::RISKS}, "x-kubernetes-list-type": "set"})
}
