//! The custom resources of Igra. A [`SignerGroup`] is an m-of-n wallet and its members. A [`GroupPolicy`] says what the
//! group may pay, and who may ask. A [`PaymentRequest`] asks for one payment. The crate also has their conditions and
//! reasons, and the definitions for the API server.
// `unreachable_pub` is off, because `KubeSchema` repeats each struct inside a function.

mod bridges;
#[doc(hidden)]
pub mod checklist;
mod companion;
pub mod convert;
mod group;
mod network;
#[doc(hidden)]
pub mod node_pod;
mod payment;
mod pod;
mod policy;
mod references;
#[doc(hidden)]
pub mod role;
#[doc(hidden)]
pub mod rollout;
mod rules;
mod schema;
mod status;
mod storage;
mod vault;

pub use bridges::{DecoderName, ExitSpec, HyperlaneSpec, LayerZeroSpec, VerifierSpec};
pub use companion::{BackupSpec, CompanionSpec, ForwarderSpec, RefillSpec, RelayerSpec, S3Spec};
pub use group::{
    ApiAuth, ApiSpec, AuditSpec, DepthsSpec, ImagePullPolicy, LocalMember, LogFormat, LogLevel, LogSpec,
    MemberSpec, NetworkName, PredecessorSpec, RateLimitSpec, RemoteMember, RolloutSpec, Scheme, SignerGroup,
    SignerGroupSpec,
};
pub use network::{ExposeSpec, ExposeType, GossipSpec, MemberExpose, NetworkPolicySpec};
pub use payment::{ApprovalSpec, PaymentRequest, PaymentRequestSpec, PaymentRequestStatus, Refusal};
pub use pod::{PodSettings, PodUser, ResourceAmounts, ResourcesSpec};
pub use policy::{
    AmountSpec, ApiSourceSpec, ApproverSchemeName, ApproverSpec, BatchSpec, ConsolidateSpec,
    DestinationsSpec, FeeSpec, GroupPolicy, GroupPolicySpec, InternalFeesSpec, MAX_SIGNED_CHARS, ScopeName,
    SourceSpec, VolumeSpec, WindowSpec,
};
pub use references::{KaspaNodeSpec, LocalRef};
pub use schema::{definitions, generated_files};
pub use status::{
    ConditionStatus, ConditionType, GroupPolicyStatus, MemberStatus, OperatorStatus, Reason, ReserveStatus,
    SettingsState, SignerGroupStatus, Tolerates, condition,
};
pub use storage::{AccessMode, MemberStorage, StorageSpec};
pub use vault::VaultSpec;

/// Annotation of a SignerGroup. With the value `disabled`, the operator only writes the group's status and stops
/// suspended members.
pub const RECONCILE: &str = "igra.dev/reconcile";
/// Annotation of a SignerGroup that `igra recover` sets. Such a group is not new, so it starts whatever it lacks.
pub const RECOVERED: &str = "igra.dev/recovered";
pub const GROUP_NAME_MAX: usize = 36;
/// The longest name of a member. It keeps `<group>-<member>` within the 52 characters that a StatefulSet's name may
/// have.
pub const MEMBER_NAME_MAX: usize = 15;
/// Names that a member cannot have, because `<group>-<name>` is another object of the group.
pub const RESERVED_MEMBER_NAMES: [&str; 4] = ["api", "gossip", "node", "policy"];
/// The key of the Secret that `api.tokensSecretRef` names.
pub const TOKENS_FILE: &str = "tokens.yaml";
/// The key of the Secret that `keyPasswordSecretRef` names. Other programs' Secrets have no such key, so none can be mounted.
pub const PASSWORD_FILE: &str = "key.password";
