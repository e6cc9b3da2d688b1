//! The SignerGroup resource: an m-of-n Kaspa multisig wallet and its members.

// Clippy mistakes the similar parts of two printer columns for a duplicated attribute.
#![allow(clippy::duplicated_attributes)]

use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::Display;

use crate::{
    GossipSpec, MemberExpose, MemberStorage, NetworkPolicySpec, PodSettings, ResourcesSpec,
    SignerGroupStatus, StorageSpec, rules,
};

/// An m-of-n Kaspa multisig wallet and its signers.
#[derive(CustomResource, KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[kube(
    group = "igra.dev",
    version = "v1alpha1",
    kind = "SignerGroup",
    namespaced,
    status = "SignerGroupStatus",
    derive = "PartialEq",
    shortname = "sg",
    category = "igra",
    doc = "An m-of-n Kaspa multisig wallet and its signers",
    selectable = ".spec.network",
    selectable = ".spec.policyRef.name",
    printcolumn(name = "Network", type_ = "string", json_path = ".spec.network"),
    printcolumn(
        name = "Threshold",
        type_ = "string",
        json_path = ".status.threshold",
        description = "signatures that a payment needs, of all members"
    ),
    printcolumn(
        name = "Members",
        type_ = "string",
        json_path = ".status.readyMembers",
        description = "ready members, of all members that this cluster runs"
    ),
    printcolumn(
        name = "Ready",
        type_ = "string",
        json_path = r#".status.conditions[?(@.type=="Ready")].status"#
    ),
    printcolumn(
        name = "Reason",
        type_ = "string",
        json_path = r#".status.conditions[?(@.type=="Ready")].reason"#
    ),
    printcolumn(name = "Balance", type_ = "string", json_path = ".status.balance"),
    printcolumn(name = "Policy", type_ = "string", json_path = ".status.policyInForce"),
    printcolumn(name = "Address", type_ = "string", json_path = ".status.address", priority = 1),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "Quorum", type_ = "integer", json_path = ".status.quorum", priority = 1)
)]
#[x_kube(validation = rules::threshold_at_most_members())]
#[x_kube(validation = rules::quorum_bounds())]
#[x_kube(validation = rules::mainnet_threshold())]
#[x_kube(validation = rules::key_length_of_scheme())]
#[x_kube(validation = rules::keys_differ_beyond_sign())]
#[x_kube(validation = rules::quorum_immutable())]
#[x_kube(validation = rules::node_for_every_local_member())]
#[x_kube(validation = rules::key_secrets_differ())]
#[x_kube(validation = rules::tokens_apart_from_keys())]
#[x_kube(validation = rules::depths_immutable())]
#[x_kube(validation = rules::set_once("predecessor"))]
#[x_kube(validation = rules::set_once("scriptOrder"))]
#[x_kube(validation = rules::order_of_all_members())]
#[serde(rename_all = "camelCase")]
pub struct SignerGroupSpec {
    /// The Kaspa network of the wallet. Cannot be changed.
    #[x_kube(validation = rules::of_the_wallet("network"))]
    pub network: NetworkName,
    /// The signature scheme of the wallet. Signers support only `schnorr` so far. Cannot be changed.
    #[serde(default)]
    #[x_kube(validation = rules::of_the_wallet("signatureScheme"))]
    pub signature_scheme: Scheme,
    /// m: how many signatures a payment needs. Cannot be changed.
    #[schemars(range(min = 1, max = 15))]
    #[x_kube(validation = rules::of_the_wallet("threshold"))]
    pub threshold: u8,
    /// q: how many members must approve a payment before anyone signs it. By default a bare majority, or the threshold
    /// if that is larger. Cannot be changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 15))]
    pub quorum: Option<u8>,
    /// All members of the group, also those that other clusters run. The group's address depends on them, so they
    /// cannot be added, removed or renamed.
    #[schemars(length(min = 1, max = 15))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    #[x_kube(validation = rules::unique_in_members("publicKey"))]
    #[x_kube(validation = rules::unique_in_members("transportId"))]
    #[x_kube(validation = rules::members_fixed())]
    pub members: Vec<MemberSpec>,
    /// For a wallet that exists already: the names of all members, in the order of their keys in its script. By default the
    /// keys are sorted. The address depends on the order, so it cannot be added, changed or removed later.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 15), inner(length(max = 15)))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub script_order: Vec<String>,
    /// The address that the group must have. If its keys give another one, the group is invalid and gets no pods.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 90))]
    pub expected_address: Option<String>,
    /// The GroupPolicy that the local members enforce. It is in the same namespace.
    pub policy_ref: LocalRef,
    /// The Kaspa node of all local members that do not name their own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kaspa_node: Option<KaspaNodeSpec>,
    /// The volume of each local member.
    #[serde(default)]
    pub storage: StorageSpec,
    /// The signer's image. It gets the members' keys, so it must be one that the operator was installed with:
    /// `signerImage` or one of `signerImages` in the chart's values. By default `signerImage`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// The `imagePullPolicy` of the signer's container. An image under `igra.dev/` is never pulled.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub image_pull_policy: Option<ImagePullPolicy>,
    /// CPU and memory of each local member that has no `resources` of its own. By default a member requests `50m` of
    /// CPU and `64Mi` of memory, and its memory is limited to `512Mi`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resources: Option<ResourcesSpec>,
    /// Settings of each local member's pod, for example on which machines it runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pod: Option<Box<PodSettings>>,
    /// The signers' NetworkPolicy. They may connect only to DNS, to the ports of their Kaspa nodes, and to each other.
    /// If the group has remote members, the signers may also reach every UDP port and the API's TCP port of any host,
    /// and every host may reach their gossip port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub network_policy: Option<NetworkPolicySpec>,
    /// The HTTP API of the members, and the Service in front of them. Set either `tokensSecretRef` or `auth: none`.
    pub api: ApiSpec,
    /// The messages between the members.
    #[serde(default)]
    pub gossip: GossipSpec,
    /// The log of each local member. A change takes effect within about a minute, without a restart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log: Option<LogSpec>,
    /// Copies of each local member's audit log, on standard output or in files on its volume. After a change the
    /// operator restarts the members one after another.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub audit: Option<AuditSpec>,
    /// How deep in the chain a transaction must be before it counts. Cannot be changed, because members with different
    /// depths could pay an event twice. By default `coin` is 100, `deposit` and `settled` are 1000, and `final` is
    /// 36000. The chain grows by about ten a second.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub depths: Option<DepthsSpec>,
    /// The group whose coins move to this one. The members of this group sign nothing until the coins have moved, and
    /// they do not pay an event that the predecessor has paid. Cannot be added, changed or removed later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub predecessor: Option<PredecessorSpec>,
    /// Any text. When it changes, the members restart one after another, as after a change of their settings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub restart_revision: Option<String>,
    /// How new settings reach the members, which restart one after another.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rollout: Option<RolloutSpec>,
    /// While true, no local member runs. This also works if the group is invalid. When the last pod is gone,
    /// the condition `Ready` has the reason `Suspended`.
    #[serde(default)]
    pub suspend: bool,
    /// Deprecated: use the annotation `igra.dev/reconcile: disabled`, which does the same. `suspend` still stops members.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub paused: bool,
}

/// How new settings reach the members.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RolloutSpec {
    /// If a member is not ready this long after it restarted with new settings, the condition `Progressing` is False. The
    /// next member waits for it in any case. By default `5m`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::duration("deadline"))]
    pub deadline: Option<String>,
}

/// The Kaspa network on which a wallet has its coins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum NetworkName {
    /// The main network. A group there needs a threshold of at least 2.
    Mainnet,
    /// The public test network.
    #[serde(rename = "testnet-10")]
    Testnet10,
    /// A private network of several nodes.
    Devnet,
    /// A network for tests, usually of one node that makes blocks on demand.
    Simnet,
}

/// The kind of signatures that spend a wallet's coins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Scheme {
    /// BIP-340 over secp256k1, with x-only keys of 32 bytes. This is the default.
    #[default]
    Schnorr,
    /// ECDSA over secp256k1, with compressed keys of 33 bytes. Signers cannot sign with it yet.
    Ecdsa,
}

/// One member of the group. This cluster or another one runs it.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::local_or_remote())]
#[serde(rename_all = "camelCase")]
pub struct MemberSpec {
    /// The member's name: lower-case letters and digits.
    #[schemars(length(min = 1, max = 15))]
    #[x_kube(validation = rules::member_name())]
    #[x_kube(validation = rules::member_name_free())]
    pub name: String,
    /// The member's public signing key in lower-case hex: 64 digits (x-only) with schnorr, or 66 digits that start with
    /// 02 or 03 with ecdsa. Cannot be changed.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::public_key_hex())]
    #[x_kube(validation = rules::of_the_wallet("publicKey"))]
    pub public_key: String,
    /// The member's public key for gossip: 64 digits of lower-case hex. `igra join` prints it.
    #[schemars(length(max = 64))]
    #[x_kube(validation = rules::hex64("transportId"))]
    pub transport_id: String,
    /// Set this if this cluster runs the member.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub local: Option<LocalMember>,
    /// Set this if another cluster runs the member.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remote: Option<RemoteMember>,
}

/// A member that this cluster runs.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LocalMember {
    /// The Secret with this member's `signing.key` and `transport.key`. Each member needs its own Secret. Only the
    /// member's pod mounts it, and the operator cannot read it.
    pub key_secret_ref: LocalRef,
    /// If `signing.key` is encrypted: the Secret that has its password under the key `key.password`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key_password_secret_ref: Option<LocalRef>,
    /// This member's Kaspa node, instead of the group's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kaspa_node: Option<KaspaNodeSpec>,
    /// This member's resources, instead of the group's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resources: Option<ResourcesSpec>,
    /// The fields in which this member's volume differs from the group's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage: Option<MemberStorage>,
    /// The fields in which this member's pod differs from the group's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pod: Option<Box<PodSettings>>,
    /// Settings of the Service that `gossip.expose` makes for this member.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expose: Option<MemberExpose>,
    /// While true, this member does not run.
    #[serde(default)]
    pub suspend: bool,
}

/// A member that another cluster runs.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RemoteMember {
    /// Addresses of the member's gossip port, as `host:port`. The host is a DNS name or an IP address.
    #[schemars(length(min = 1, max = 8), inner(length(max = 261)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::host_ports())]
    pub addresses: Vec<String>,
}

/// An object in the same namespace.
#[derive(KubeSchema, Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalRef {
    /// The name of the object.
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
}

/// The Kaspa nodes from which a signer reads the chain, and to which it submits transactions.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct KaspaNodeSpec {
    /// Endpoints, as `grpc://host:port`. With several of them, the signer prefers the healthiest.
    #[schemars(length(min = 1, max = 8), inner(length(max = 268)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::endpoints())]
    pub endpoints: Vec<String>,
}

// In a definition, kube replaces the description of an optional field with that of its enum. So this enum, `ApiAuth`,
// `LogLevel`, `LogFormat` and `AccessMode` repeat the text of their optional field.
/// The `imagePullPolicy` of the signer's container. An image under `igra.dev/` is never pulled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, Display)]
pub enum ImagePullPolicy {
    /// The machine asks the registry each time the container starts.
    Always,
    /// The machine pulls the image only if it does not have it.
    IfNotPresent,
    /// The image must be on the machine already.
    Never,
}

/// The HTTP API of the members, and the Service in front of them.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::tokens_or_none())]
#[serde(rename_all = "camelCase")]
pub struct ApiSpec {
    /// The port of the API, at the Service and at the pods.
    #[serde(default = "default_api_port")]
    #[schemars(range(min = 1024, max = 65535))]
    #[x_kube(validation = rules::not_the_admin_port())]
    pub port: u16,
    /// The Secret with the key `tokens.yaml`, which says who may call the API and for what.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tokens_secret_ref: Option<LocalRef>,
    /// With `none`, everyone who can reach the port may call the API. Set either this or `tokensSecretRef`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub auth: Option<ApiAuth>,
    /// How many requests each member answers from one client address. Halts, other admin commands, payment requests and
    /// reads count separately. By default 10 a second, and 20 at once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rate_limit: Option<RateLimitSpec>,
    /// Networks of the proxies in front of the API, for example `10.0.0.0/8`. For requests from these networks, the
    /// client's address is the one in `X-Forwarded-For`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), inner(length(max = 43)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::networks())]
    pub trusted_proxies: Vec<String>,
    /// A Secret of the type `kubernetes.io/tls`. With it, clients must use TLS. A renewed certificate needs no restart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls_secret_ref: Option<LocalRef>,
}

/// Limits for the requests from one client address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RateLimitSpec {
    /// Requests a second in the long run.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub per_second: u32,
    /// Requests at once.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub burst: u32,
}

/// With `none`, everyone who can reach the port may call the API. Set either this or `tokensSecretRef`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ApiAuth {
    /// The API asks for no token.
    None,
}

/// The log of the signers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LogSpec {
    /// The least important level that is logged. By default `info`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<LogLevel>,
    /// `json` writes JSON objects, `text` writes lines for people. By default `json`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub format: Option<LogFormat>,
}

/// Copies of the signers' audit logs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AuditSpec {
    /// While true, each member writes every entry of its audit log to standard output too, where the cluster's log
    /// collector takes it. The entries say who was paid, how much, and who approved it.
    #[serde(default)]
    pub stdout: bool,
    /// While true, each member writes its audit log to daily files in `/var/lib/igra/audit` too. They are on its volume,
    /// and stay there until you move them away.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub files: bool,
}

/// The least important level that is logged. By default `info`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, Display)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase")]
pub enum LogLevel {
    /// Only failures that need a person at once.
    Error,
    /// Also problems that a person should look at today.
    Warn,
    /// Also normal work, such as a submitted transaction.
    Info,
    /// Also details, such as why a peer's message was ignored.
    Debug,
    /// Everything that a signer can log.
    Trace,
}

/// `json` writes JSON objects, `text` writes lines for people. By default `json`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// One JSON object on each line, for log collectors.
    Json,
    /// Lines for people to read.
    Text,
}

/// Depths in the chain, in DAA score, which grows by about ten a second.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::depths_rising())]
pub struct DepthsSpec {
    /// The depth at which the group may spend its own change.
    #[schemars(range(min = 0, max = 1_000_000_000))]
    pub coin: u64,
    /// The depth at which the group may spend a coin that came from outside.
    #[schemars(range(min = 0, max = 1_000_000_000))]
    pub deposit: u64,
    /// The depth at which an accepted payment is reported as settled.
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub settled: u64,
    /// The depth at which nothing is expected to undo a transaction any more. On mainnet at least 36000.
    #[serde(rename = "final")]
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub final_: u64,
}

/// The wallet of another group on the same network.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PredecessorSpec {
    /// The signature scheme of that wallet.
    #[serde(default)]
    pub signature_scheme: Scheme,
    /// m: how many signatures its payments need.
    #[schemars(range(min = 1, max = 15))]
    pub threshold: u8,
    /// The public signing keys of all members of that group, in any order.
    #[schemars(length(min = 1, max = 15), inner(length(max = 66)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::public_keys())]
    pub public_keys: Vec<String>,
    /// If that group has a `scriptOrder`: the same public keys in that order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 15), inner(length(max = 66)))]
    #[x_kube(merge_strategy = ListMerge::Atomic, validation = rules::public_keys())]
    pub script_order: Vec<String>,
}

impl DepthsSpec {
    /// The depths of a group whose specification has none.
    pub const DEFAULT: Self = Self { coin: 100, deposit: 1_000, settled: 1_000, final_: 36_000 };
}

fn default_api_port() -> u16 {
    8080
}
