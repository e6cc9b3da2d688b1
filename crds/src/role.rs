//! The kinds of companions, and the names of their objects. The operator and `igra` share this, and it is not part of
//! the promised API.

use strum::{Display, EnumString, VariantArray};

use crate::{CompanionSpec, ConditionType, SignerGroupSpec};

/// In a companion's pod, the keys of its Secret that it gets as environment variables.
pub const VARIABLES_DIR: &str = "/etc/igra/variables";
/// In the refill job's pod, its key.
pub const REFILL_DIR: &str = "/etc/igra/refill";
pub const BACKUP_EVERY: &str = "1h";
pub const BACKUPS_KEPT: u32 = 48;
/// The keys of its Secret that a companion uses for S3.
pub const S3_SECRET_KEYS: [&str; 12] = [
    "AWS_ACCESS_KEY_ID",
    "AWS_SECRET_ACCESS_KEY",
    "AWS_SESSION_TOKEN",
    "AWS_REGION",
    "AWS_ENDPOINT_URL",
    "AWS_ENDPOINT_URL_STS",
    "AWS_PROXY_URL",
    "AWS_CHECKSUM_ALGORITHM",
    "AWS_SERVER_SIDE_ENCRYPTION",
    "AWS_SSE_KMS_KEY_ID",
    "AWS_SSE_BUCKET_KEY_ENABLED",
    "AWS_VIRTUAL_HOSTED_STYLE_REQUEST",
];

/// Its text is the field in the SignerGroup, and the value of the label `igra.dev/companion`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, EnumString, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum Role {
    Backup,
    Relayer,
    Forwarder,
    Reserve,
}

impl Role {
    pub fn all() -> impl Iterator<Item = Self> {
        Self::VARIANTS.iter().copied()
    }

    pub fn declared(spec: &SignerGroupSpec) -> impl Iterator<Item = Self> {
        Self::all().filter(|role| role.settings(spec).is_some())
    }

    /// Its name in a sentence.
    pub fn noun(self) -> &'static str {
        match self {
            Self::Backup => "backup",
            Self::Relayer => "relayer",
            Self::Forwarder => "forwarder",
            Self::Reserve => "refill job",
        }
    }

    /// `None` if the group does not declare this companion.
    pub fn settings(self, spec: &SignerGroupSpec) -> Option<&CompanionSpec> {
        Some(match self {
            Self::Backup => &spec.backup.as_ref()?.companion,
            Self::Relayer => &spec.relayer.as_ref()?.companion,
            Self::Forwarder => &spec.forwarder.as_ref()?.companion,
            Self::Reserve => &spec.reserve.as_ref()?.companion,
        })
    }

    pub fn command(self) -> &'static [&'static str] {
        match self {
            Self::Backup => &["igra", "backup"],
            Self::Relayer => &["igra", "relay"],
            Self::Forwarder => &["igra", "deposits", "forward"],
            Self::Reserve => &["igra", "reserve", "run"],
        }
    }

    pub fn condition(self) -> ConditionType {
        match self {
            Self::Backup => ConditionType::BackupReady,
            Self::Relayer => ConditionType::RelayerReady,
            Self::Forwarder => ConditionType::ForwarderReady,
            Self::Reserve => ConditionType::ReserveReady,
        }
    }

    /// Vault trusts the name of a member's ServiceAccount, `GROUP-MEMBER`. This name is never one, because a group's name
    /// does not end with a dash, and a member's name has none.
    ///
    /// It is also the name of the companion's Secret, so no setting can select credentials that are meant for something else.
    pub fn object_name(self, group: &str) -> String {
        format!("{group}--{self}")
    }

    /// The members' NetworkPolicy has the name of their group, which may contain two dashes, but no dot.
    pub fn network_policy_name(self, group: &str) -> String {
        format!("{group}.{self}")
    }

    /// The companion to which an object of the group belongs.
    pub fn of_object(group: &str, name: &str) -> Option<Self> {
        let rest = name.strip_prefix(group)?;
        rest.strip_prefix("--").or(rest.strip_prefix('.'))?.parse().ok()
    }
}
