//! The SignerGroup resource: an m-of-n Kaspa multisig wallet and its members.

// Clippy mistakes the similar parts of two printer columns for a duplicated attribute.
#![allow(clippy::duplicated_attributes)]

use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::Display;

use crate::{
    BackupSpec, ForwarderSpec, GossipSpec, KaspaNodeSpec, LocalRef, MemberExpose, MemberStorage,
    NetworkPolicySpec, PodSettings, RefillSpec, RelayerSpec, ResourcesSpec, SignerGroupStatus, StorageSpec,
    VaultSpec, checklist, rules,
};

/// The desired state of an m-of-n Kaspa multisig wallet and of the signers that run its members.
#[serde_with::skip_serializing_none]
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
        description = "the signatures that a transaction needs, out of all members"
    ),
    printcolumn(
        name = "Members",
        type_ = "string",
        json_path = ".status.readyMembers",
        description = "the ready members, out of all members in this cluster"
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
    printcolumn(
        name = "Backup",
        type_ = "string",
        json_path = r#".status.conditions[?(@.type=="BackupReady")].reason"#,
        description = "whether the backups of spec.backup succeed"
    ),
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
    /// The signature scheme of the wallet. Signers support only `schnorr` (BIP-340): a group with `ecdsa` is invalid.
    /// Cannot be changed.
    #[serde(default)]
    #[x_kube(validation = rules::of_the_wallet("signatureScheme"))]
    pub signature_scheme: Scheme,
    /// The number of members that must sign a transaction: the m of m-of-n. At least 2 on mainnet. Cannot be changed.
    #[schemars(range(min = 1, max = 15))]
    #[x_kube(validation = rules::of_the_wallet("threshold"))]
    pub threshold: u8,
    /// The number of members that must approve a transaction before any member signs it. This step keeps a request from
    /// being paid twice. It must be at least `threshold` and more than half of the members. Defaults to the smallest
    /// such number. Cannot be changed.
    #[schemars(range(min = 1, max = 15))]
    pub quorum: Option<u8>,
    /// All members of the group (the n of m-of-n), including those that run in other clusters. The group's address
    /// depends on the members, so they cannot be added, removed or renamed.
    #[schemars(length(min = 1, max = 15))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    #[x_kube(validation = rules::unique_in_members("publicKey"))]
    #[x_kube(validation = rules::unique_in_members("transportId"))]
    #[x_kube(validation = rules::members_fixed())]
    pub members: Vec<MemberSpec>,
    /// Only for importing an existing wallet: the names of all members, in the order of their keys in the wallet's
    /// redeem script. By default the keys are sorted. The address depends on the order, so this field cannot be added,
    /// changed or removed later.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 15), inner(length(max = 15)))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub script_order: Vec<String>,
    /// The Kaspa address that the group is expected to have, as a check against mistakes. If the keys, their order and
    /// the threshold result in a different address, the group is invalid and the operator creates no pods for it.
    #[schemars(length(max = 90))]
    pub expected_address: Option<String>,
    /// The GroupPolicy, in the same namespace, that the local members enforce. Local members are those that run in this
    /// cluster.
    pub policy_ref: LocalRef,
    /// The Kaspa nodes from which the signers read the chain and to which they submit transactions. Required unless
    /// every local member has its own `kaspaNode`.
    pub kaspa_node: Option<KaspaNodeSpec>,
    /// The PVC on which each local member keeps its database. The PVCs are kept when the group is deleted.
    #[serde(default)]
    pub storage: StorageSpec,
    /// The container image of the signers. The container can read a member's keys, so the image must be one that the
    /// operator was installed with: `signerImage` or one of `signerImages` in the Helm chart's values. Defaults to
    /// `signerImage`.
    #[schemars(length(min = 1, max = 512))]
    pub image: Option<String>,
    /// The `imagePullPolicy` of the signer's container. An image whose name starts with `igra.dev/` is never pulled,
    /// whatever this field says.
    pub image_pull_policy: Option<ImagePullPolicy>,
    /// The CPU and memory requests and limits of each local member that has no `resources` of its own. By default a
    /// member requests `50m` of CPU and `64Mi` of memory, and has a memory limit of `512Mi` and no CPU limit.
    pub resources: Option<ResourcesSpec>,
    /// Settings for the pod of each local member, such as labels and scheduling constraints. The pods of `backup`,
    /// `relayer`, `forwarder` and `reserve` get them too, except for pod affinity, pod anti-affinity and topology spread.
    pub pod: Option<Box<PodSettings>>,
    /// The NetworkPolicy that the operator creates for the signers. It lets them connect only to each other, to DNS and
    /// to the ports of their Kaspa nodes and of Vault. If the group has remote members, the signers may also connect to any UDP port
    /// and to the API's TCP port on any host, and any host may connect to their gossip port.
    pub network_policy: Option<NetworkPolicySpec>,
    /// The HTTP API of the members, and the Service `GROUP-api` in front of them. Set either `tokensSecretRef` or
    /// `auth: none`.
    pub api: ApiSpec,
    /// The peer-to-peer network (gossip) over which the members exchange proposals, approvals and partial signatures.
    #[serde(default)]
    pub gossip: GossipSpec,
    /// The log level and format of the local members. A change takes effect within about a minute, without a restart.
    pub log: Option<LogSpec>,
    /// Where each local member writes copies of its audit log: to standard output, to files on its PVC, or both. A
    /// change restarts the members one at a time.
    pub audit: Option<AuditSpec>,
    /// How deep in the chain a transaction must be before the group relies on it. Depths are measured in DAA score,
    /// which grows by about 10 per second. By default `coin` is 100, `deposit` and `settled` are 1000, and `final` is
    /// 36000. Cannot be changed, because members with different depths could pay a request twice.
    pub depths: Option<DepthsSpec>,
    /// The group that this group replaces, and whose funds move to this group. This group's members sign nothing until
    /// the funds have moved, and do not pay a request that the predecessor has already paid. Cannot be added, changed
    /// or removed later.
    pub predecessor: Option<PredecessorSpec>,
    /// Backs the group up to an S3 bucket at a fixed interval, from the pod `GROUP--backup-0`. The condition
    /// `BackupReady` shows whether the last backup succeeded. The Secret `GROUP--backup` holds the pod's credentials, and
    /// its key `ALLOW` must permit `to`, `keep` and `every`.
    pub backup: Option<Box<BackupSpec>>,
    /// Delivers the messages of a Hyperlane bridge to the group, from the pod `GROUP--relayer-0`. The condition
    /// `RelayerReady` shows whether the relayer works. Its PVC is kept when you remove this field. The Secret
    /// `GROUP--relayer` holds the pod's `api.token` and `ORIGIN_RPC`, and its key `ALLOW` must permit `mailbox` and `depth`.
    pub relayer: Option<Box<RelayerSpec>>,
    /// Moves deposits from their deposit addresses to the group, from the pod `GROUP--forwarder-0`. The condition
    /// `ForwarderReady` shows whether the forwarder works.
    /// The Secret `GROUP--forwarder` holds the pod's `api.token`.
    pub forwarder: Option<Box<ForwarderSpec>>,
    /// Refills the group from the `reserve` of its policy, and returns a surplus, from the pod `GROUP--reserve-0`. The
    /// condition `ReserveReady` shows whether the job works. The Secret `GROUP--reserve` holds the pod's `api.token`.
    pub reserve: Option<Box<RefillSpec>>,
    /// The items of `igra check` whose risk you accept. On mainnet, the operator creates no pod for a new group while
    /// its manifests fail an item that is not listed here.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "checklist::schema_of_risks")]
    pub accepted_risks: Vec<checklist::Id>,
    /// An arbitrary string. Change it to restart the local members one at a time. The pods of `backup`, `relayer`,
    /// `forwarder` and `reserve` restart too.
    pub restart_revision: Option<String>,
    /// Settings for rollouts, in which the operator restarts the local members one at a time to apply a change.
    pub rollout: Option<RolloutSpec>,
    /// Set to true to stop the pods of all local members. This works even if the group is invalid. When the last pod is
    /// gone, the condition `Ready` has the reason `Suspended`. It also stops `backup`, `relayer`, `forwarder` and
    /// `reserve`.
    #[serde(default)]
    pub suspend: bool,
    /// The same as the annotation `igra.dev/reconcile: disabled`. While true, the
    /// operator applies no changes to the group or its policy, but `suspend` still stops members.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub paused: bool,
}

/// How new settings reach the members.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RolloutSpec {
    /// How long a restarted member may take to become ready before the condition `Progressing` becomes False with the
    /// reason `Stalled`. The rollout keeps waiting for the member even after this deadline. Defaults to `5m`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::duration("deadline"))]
    pub deadline: Option<String>,
}

/// The Kaspa network on which a wallet has its funds.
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

/// The kind of signatures that spend a wallet's UTXOs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Scheme {
    /// BIP-340 over secp256k1, with x-only keys of 32 bytes. This is the default.
    #[default]
    Schnorr,
    /// ECDSA over secp256k1, with compressed keys of 33 bytes. Signers cannot sign with it yet.
    Ecdsa,
}

/// One member of the group. Set `local` if the member runs in this cluster, or `remote` if it runs elsewhere.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::local_or_remote())]
#[serde(rename_all = "camelCase")]
pub struct MemberSpec {
    /// The member's name: up to 15 lower-case letters and digits. The names `api`, `gossip`, `node` and `policy` are
    /// reserved.
    #[schemars(length(min = 1, max = 15))]
    #[x_kube(validation = rules::member_name())]
    #[x_kube(validation = rules::member_name_free())]
    pub name: String,
    /// The member's public signing key in lower-case hex: 64 digits (x-only) for `schnorr`, or 66 digits starting with
    /// 02 or 03 for `ecdsa`. Cannot be changed.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::public_key_hex())]
    #[x_kube(validation = rules::of_the_wallet("publicKey"))]
    pub public_key: String,
    /// The Ed25519 public key with which the other members authenticate this member's messages, as 64 lower-case hex
    /// digits. `igra keys join` prints it.
    #[schemars(length(max = 64))]
    #[x_kube(validation = rules::hex64("transportId"))]
    pub transport_id: String,
    /// Set this if the member runs in this cluster. Each member needs exactly one of `local` and `remote`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub local: Option<LocalMember>,
    /// Set this if the member runs outside this cluster. Each member needs exactly one of `local` and `remote`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remote: Option<RemoteMember>,
}

/// A member that this cluster runs.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LocalMember {
    /// The Secret that holds this member's private keys, `signing.key` and `transport.key`. Each member needs its own
    /// Secret. Only the member's pod mounts the Secret, and the operator cannot read it.
    pub key_secret_ref: LocalRef,
    /// The Secret that holds the password of `signing.key` under the key `key.password`. Needed only if `signing.key`
    /// is encrypted.
    pub key_password_secret_ref: Option<LocalRef>,
    /// The Vault server that unwraps this member's keys when its signer starts. `igra keys wrap` wraps the keys. The
    /// audience of the member's token depends on `address`, `ca`, `namespace` and the mounts, so update the role in Vault before you
    /// change one of them.
    pub vault: Option<VaultSpec>,
    /// The Kaspa nodes of this member. Replaces `spec.kaspaNode`.
    pub kaspa_node: Option<KaspaNodeSpec>,
    /// The CPU and memory requests and limits of this member. Replaces `spec.resources` as a whole.
    pub resources: Option<ResourcesSpec>,
    /// Settings for this member's PVC. Each field that is set here replaces the same field of `spec.storage`.
    pub storage: Option<MemberStorage>,
    /// Settings for this member's pod. Each field that is set here replaces the same field of `spec.pod`, except that
    /// labels and annotations are merged.
    pub pod: Option<Box<PodSettings>>,
    /// Settings for the Service that `spec.gossip.expose` creates for this member. Requires `spec.gossip.expose`.
    pub expose: Option<MemberExpose>,
    /// Set to true to stop this member's pod.
    #[serde(default)]
    pub suspend: bool,
}

/// A member that another cluster runs.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RemoteMember {
    /// The addresses at which the member's gossip port (UDP) can be reached, as `host:port`. The host is a DNS name or
    /// an IP address.
    #[schemars(length(min = 1, max = 8), inner(length(max = 261)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::host_ports())]
    pub addresses: Vec<String>,
}

// In a definition, kube replaces the description of an optional field with that of its enum. So this enum, `ApiAuth`,
// `LogLevel`, `LogFormat` and `AccessMode` repeat the text of their optional field.
/// The `imagePullPolicy` of the signer's container. An image whose name starts with `igra.dev/` is never pulled,
/// whatever this field says.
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
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::tokens_or_none())]
#[serde(rename_all = "camelCase")]
pub struct ApiSpec {
    /// The TCP port of the API, on both the Service and the pods. It cannot be 9090, which serves health checks and
    /// metrics.
    #[serde(default = "default_api_port")]
    #[schemars(range(min = 1024, max = 65535))]
    #[x_kube(validation = rules::not_the_admin_port())]
    pub port: u16,
    /// The Secret whose key `tokens.yaml` defines the API tokens and their permissions. All pods of the group mount this
    /// Secret, so it cannot be one that holds a member's keys.
    pub tokens_secret_ref: Option<LocalRef>,
    /// Set to `none` to turn off token authentication, so that anyone who can reach the port may call the API. Set
    /// either this field or `tokensSecretRef`.
    pub auth: Option<ApiAuth>,
    /// The rate limit that each member applies to each client address. Halts, other admin commands, payment requests
    /// and reads are counted separately. Defaults to 10 requests per second with a burst of 20.
    pub rate_limit: Option<RateLimitSpec>,
    /// The CIDR ranges of the proxies in front of the API, for example `10.0.0.0/8`. For a request from one of these
    /// ranges, the member takes the client's address from the `X-Forwarded-For` header.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), inner(length(max = 43)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::networks())]
    pub trusted_proxies: Vec<String>,
    /// A Secret of type `kubernetes.io/tls` with the API's certificate and private key. If it is set, clients must use
    /// TLS. Members load a renewed certificate without a restart.
    pub tls_secret_ref: Option<LocalRef>,
    /// The names of earlier groups in this namespace whose Service `NAME-api` this group takes over, so that its
    /// clients keep their URL after a move. This happens once this group can pay, and the group that has the Service
    /// names a `successor` in its policy or is deleted. The Service gets this group's `port`. A client with one URL
    /// per member, which is the default of Igra's packages, needs the new members' URLs instead.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(max = 36), pattern("^[a-z]([-a-z0-9]*[a-z0-9])?$")))]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub inherit_services: Vec<String>,
}

/// Limits for the requests from one client address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RateLimitSpec {
    /// The sustained rate, in requests per second.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub per_second: u32,
    /// The number of requests that a client may send in one burst.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub burst: u32,
}

/// Set to `none` to turn off token authentication, so that anyone who can reach the port may call the API. Set either
/// this field or `tokensSecretRef`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ApiAuth {
    /// The API asks for no token.
    None,
}

/// The log of the signers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LogSpec {
    /// The lowest severity that is logged. Defaults to `info`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<LogLevel>,
    /// The log format: `json` writes one JSON object per line, and `text` writes human-readable lines. Defaults to
    /// `json`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub format: Option<LogFormat>,
}

/// Copies of the signers' audit logs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AuditSpec {
    /// If true, each member also writes every audit log entry to standard output, for the cluster's log collector. The
    /// entries show who was paid, how much, and who approved the payment.
    #[serde(default)]
    pub stdout: bool,
    /// If true, each member also writes its audit log to daily files in `/var/lib/igra/audit`, on its PVC. The files
    /// stay there until you remove them. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub files: bool,
}

/// The lowest severity that is logged. Defaults to `info`.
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

/// The log format: `json` writes one JSON object per line, and `text` writes human-readable lines. Defaults to `json`.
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
    /// The depth at which the group may spend its own change outputs. At most `settled`.
    #[schemars(range(min = 0, max = 1_000_000_000))]
    pub coin: u64,
    /// The depth at which the group may spend a deposit, which is a UTXO that it received from outside. At most
    /// `final`.
    #[schemars(range(min = 0, max = 1_000_000_000))]
    pub deposit: u64,
    /// The depth at which a payment is reported as `settled`. At most `final`.
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub settled: u64,
    /// The depth at which a transaction is final: no reorganisation of the chain is expected to undo it. At least 36000
    /// (about an hour) on mainnet.
    #[serde(rename = "final")]
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub final_: u64,
}

/// The wallet of another group on the same network.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PredecessorSpec {
    /// The signature scheme of the predecessor's wallet.
    #[serde(default)]
    pub signature_scheme: Scheme,
    /// The predecessor's `threshold`: the number of its members that must sign a transaction.
    #[schemars(range(min = 1, max = 15))]
    pub threshold: u8,
    /// The public signing keys of all members of the predecessor, in lower-case hex and in any order.
    #[schemars(length(min = 1, max = 15), inner(length(max = 66)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::public_keys())]
    pub public_keys: Vec<String>,
    /// Only if the predecessor has a `scriptOrder`: the same keys as in `publicKeys`, in the order of its redeem
    /// script.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 15), inner(length(max = 66)))]
    #[x_kube(merge_strategy = ListMerge::Atomic, validation = rules::public_keys())]
    pub script_order: Vec<String>,
}

impl DepthsSpec {
    /// The depths of a group whose specification has none: a copy of `igra_group::Depths::default`, which decides.
    pub const DEFAULT: Self = Self { coin: 100, deposit: 1_000, settled: 1_000, final_: 36_000 };
}

fn default_api_port() -> u16 {
    8080
}

impl SignerGroup {
    /// How advised commands name this group. `cluster` has the flags that select the cluster, each after a space.
    pub fn place(&self, cluster: &str) -> igra_status::Place {
        igra_status::Place {
            group: self.metadata.name.clone().unwrap_or_default(),
            namespace: self.metadata.namespace.clone().unwrap_or_default(),
            cluster: cluster.to_owned(),
            members: self.spec.members.iter().map(|member| member.name.clone()).collect(),
            declares_backups: self.spec.backup.is_some(),
            lacks_admin_tokens: false,
        }
    }
}
