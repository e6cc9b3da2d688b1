//! The workloads that run beside a group's members: backups, the bridge relayer, the deposit forwarder and the
//! reserve's refill job.

use kube::KubeSchema;
use serde::{Deserialize, Serialize};

use crate::{KaspaNodeSpec, LocalRef, ResourcesSpec, bridges::EVM_ADDRESS, rules};

const HTTP_URL: &str = r"^https?://[^\s@]+$";

/// Regular backups of a group to an S3 bucket.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BackupSpec {
    /// The backup location, as `s3://BUCKET/PREFIX`. Each group gets its own subdirectory.
    #[schemars(length(max = 512), pattern(r"^s3://[^\s/]+(/\S*)?$"))]
    pub to: String,
    /// The time between two backups, for example `30m`. Keep it well below a Kaspa node's pruning window of about 30
    /// hours. Defaults to `1h`.
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::duration("every"))]
    pub every: Option<String>,
    /// How many of the latest backups to keep. The first backup of each hour is also kept, for `keep` times `every`. Each
    /// contains the full payment history. Audit logs are never deleted. Defaults to 48.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub keep: Option<u32>,
    /// The S3 server and the credentials for it.
    pub s3: Option<S3Spec>,
    /// The settings that every companion has.
    #[serde(flatten)]
    pub companion: CompanionSpec,
}

/// The relayer, which delivers the messages of a Hyperlane bridge to a group.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RelayerSpec {
    /// The name of a `hyperlane` source in the group's policy. The relayer uses its `treeHook`, `sender` and
    /// `destination`.
    #[schemars(length(min = 1, max = 64))]
    pub source: String,
    /// The address of the Mailbox contract on the origin chain.
    #[schemars(length(max = 42), pattern(EVM_ADDRESS))]
    pub mailbox: String,
    /// A block before the bridge's first message. A relayer without saved state starts to read there.
    #[schemars(range(min = 0))]
    pub from_block: u64,
    /// The location of each validator's checkpoints: an HTTP URL, `s3://BUCKET/REGION/FOLDER` or `gs://BUCKET/FOLDER`.
    #[schemars(length(min = 1, max = 50), inner(length(max = 512), pattern(r"^(https?|s3|gs)://\S+$")))]
    pub checkpoints: Vec<String>,
    /// How many blocks must follow a message before it is delivered. No reorganisation may ever be this deep. By
    /// default the relayer waits until the message's block is finalized.
    #[schemars(range(min = 0))]
    pub depth: Option<u64>,
    /// The maximum number of calls per second to the origin chain's node. Defaults to 5.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub calls_per_second: Option<u32>,
    /// The maximum number of blocks per call. Defaults to 2000.
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub max_blocks: Option<u32>,
    /// How long the relayer waits when there is nothing to do. Defaults to `2s`.
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::duration("poll"))]
    pub poll: Option<String>,
    /// The ids of messages to skip. Each must be cancelled, permanently unpayable, or reverted on the origin chain.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 5000), inner(length(max = 66), pattern("^(0x)?[0-9a-fA-F]{64}$")))]
    pub dismiss: Vec<String>,
    /// Has no effect, because the relayer always requires proofs.
    pub require_proofs: Option<bool>,
    /// The S3 server and the credentials, for checkpoints in a private bucket.
    pub s3: Option<S3Spec>,
    /// The API URL of each member that runs in another cluster. The relayer sends its token to these URLs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 15), inner(length(max = 512), pattern(HTTP_URL)))]
    pub remote_urls: Vec<String>,
    /// The settings that every companion has.
    #[serde(flatten)]
    pub companion: CompanionSpec,
}

/// The forwarder, which moves deposits from their deposit addresses to a group.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ForwarderSpec {
    /// How many accounts you have, from account 0. A tenth more, and at least 1000 more, are forwarded as a margin.
    #[schemars(range(min = 1, max = 100_000_000))]
    pub accounts: u32,
    /// The Kaspa nodes of the forwarder. Defaults to those of the local members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kaspa_node: Option<KaspaNodeSpec>,
    /// The API URL of each member that runs in another cluster. The forwarder sends its token to these URLs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 15), inner(length(max = 512), pattern(HTTP_URL)))]
    pub remote_urls: Vec<String>,
    /// The settings that every companion has.
    #[serde(flatten)]
    pub companion: CompanionSpec,
}

/// The job that refills a group from its reserve, and returns a surplus.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RefillSpec {
    /// The Secret whose key `refill.key` holds the private key for `reserve.refillKey` of the group's policy. If that key
    /// is encrypted, `refill.password` holds its passphrase.
    pub key_secret_ref: LocalRef,
    /// The Kaspa nodes of the job. Defaults to those of the local members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kaspa_node: Option<KaspaNodeSpec>,
    /// The API URL of each member that runs in another cluster. The job sends its token to these URLs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 15), inner(length(max = 512), pattern(HTTP_URL)))]
    pub remote_urls: Vec<String>,
    /// The settings that every companion has.
    #[serde(flatten)]
    pub companion: CompanionSpec,
}

/// The settings that every companion has.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CompanionSpec {
    /// The CPU and memory requests and limits of the pod. The defaults are the same as for `spec.resources`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resources: Option<ResourcesSpec>,
    /// Additional TCP ports to which the pod's NetworkPolicy allows connections. List the port of any URL that is in a
    /// Secret, because the operator cannot read it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), inner(range(min = 1, max = 65535)))]
    pub egress_ports: Vec<u16>,
}

/// An S3 server and the credentials for it.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct S3Spec {
    /// For workload identity, if the companion's Secret has no `AWS_ACCESS_KEY_ID`: the IAM role that the pod assumes
    /// with a token of its ServiceAccount. The token's audience is `sts.amazonaws.com`.
    #[schemars(length(max = 2048), pattern(r"^arn:\S+$"))]
    pub role_arn: Option<String>,
    /// The URL of a server other than Amazon's. Replaces `AWS_ENDPOINT_URL` of the Secret.
    #[schemars(length(max = 512), pattern(HTTP_URL))]
    pub endpoint: Option<String>,
    /// The bucket's region. Replaces `AWS_REGION` of the Secret.
    #[schemars(length(max = 64), pattern("^[-_a-zA-Z0-9]+$"))]
    pub region: Option<String>,
    /// Set to true to send a SHA-256 checksum with each upload, which a bucket with Object Lock requires.
    pub checksum: Option<bool>,
    /// The PEM certificate of the server's private CA. Public CAs are always trusted.
    #[schemars(length(min = 1, max = 16384))]
    pub ca: Option<String>,
}
