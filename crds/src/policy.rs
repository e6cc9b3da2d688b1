//! The GroupPolicy resource: what a group may pay, and who may ask. Amounts are KAS in quotes, and durations are texts
//! like `24h`. The operator converts them to sompi and seconds for the signers.

// Clippy mistakes the similar parts of two printer columns for a duplicated attribute.
#![allow(clippy::duplicated_attributes)]

use std::collections::BTreeMap;

use igra_group::Restrictions;
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{GroupPolicyStatus, HyperlaneSpec, LayerZeroSpec, rules};

/// The limit of `spec.signed`. A member's ConfigMap holds this text and the unsigned policy, within 1 MiB.
pub const MAX_SIGNED_CHARS: usize = 400_000;
/// More than fit into a signed policy, and few enough for the API server's limit on the cost of a validation rule.
const MAX_ADDRESSES: usize = 6_000;

/// The rules for a group's payments: what the group may pay, and who may request payments. Amounts are in KAS, written
/// as quoted strings such as "12.5". An empty policy allows no payments.
#[serde_with::skip_serializing_none]
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[kube(
    group = "igra.dev",
    version = "v1alpha1",
    kind = "GroupPolicy",
    plural = "grouppolicies",
    namespaced,
    status = "GroupPolicyStatus",
    derive = "PartialEq",
    shortname = "gpol",
    category = "igra",
    doc = "The rules for a SignerGroup's payments: what the group may pay, and who may request payments",
    printcolumn(
        name = "Max",
        type_ = "string",
        json_path = ".spec.amount.max",
        description = "the maximum amount of one payment, in KAS"
    ),
    printcolumn(
        name = "Accepted",
        type_ = "string",
        json_path = r#".status.conditions[?(@.type=="Accepted")].status"#
    ),
    printcolumn(
        name = "Reason",
        type_ = "string",
        json_path = r#".status.conditions[?(@.type=="Accepted")].reason"#
    ),
    printcolumn(
        name = "Programmed",
        type_ = "string",
        json_path = r#".status.conditions[?(@.type=="Programmed")].status"#,
        description = "whether all local members enforce the current generation of the policy"
    ),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp")
)]
#[x_kube(validation = rules::source_approvers_exist())]
#[serde(rename_all = "camelCase")]
pub struct GroupPolicySpec {
    /// The minimum and maximum amount of a single payment. A request outside these bounds is denied.
    pub amount: Option<AmountSpec>,
    /// Spending limits: how much the group may pay within a time window. A payment is held until it fits into the
    /// remaining amount of every limit. A payment that is larger than a whole limit is denied.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub volumes: Vec<VolumeSpec>,
    /// The addresses that the group may pay. If this field is omitted, the group pays nobody.
    pub destinations: Option<DestinationsSpec>,
    /// The sources of payment requests: clients of the API, or bridges. A request from a source that is not listed here
    /// is denied.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub sources: Vec<SourceSpec>,
    /// The public keys of the people and applications that can approve payment requests. An approver's signature counts
    /// only where the policy names the approver, for example in a source.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]), validation = rules::unique_approver_keys())]
    pub approvers: Vec<ApproverSpec>,
    /// Limits on the fee of each transaction, and when the group raises a fee.
    pub fee: Option<FeeSpec>,
    /// How the group batches several payments into one transaction.
    pub batch: Option<BatchSpec>,
    /// Lets the group consolidate many UTXOs into one or a few while no payment is waiting. If this field is omitted,
    /// the group consolidates UTXOs only when a payment needs it.
    pub consolidate: Option<ConsolidateSpec>,
    /// The address of the group that replaces this group and takes over its funds. A member moves funds there only
    /// after the member's administrator has confirmed the address.
    #[schemars(length(max = 90))]
    pub successor: Option<String>,
    /// A limit on the total fees of transactions that pay no recipient: consolidations (including those that a payment
    /// needs), and sweeps that spend the outputs of an earlier sweep. A sweep moves the group's UTXOs to its own
    /// address during a recovery. Defaults to 10 KAS in 24 hours.
    pub internal_fees: Option<InternalFeesSpec>,
    /// Further rules on payments, and the people who may approve or stop them.
    #[serde(flatten)]
    pub restrictions: Restrictions,
    /// A copy of these rules with the signatures of the group's owners, written by `igra policy sign`. A member whose
    /// key is pinned to owners enforces only this copy. The policy is invalid if the other fields differ from it.
    #[schemars(length(max = MAX_SIGNED_CHARS))]
    pub signed: Option<String>,
}

/// Bounds of each payment, inclusive.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::min_at_most_max())]
pub struct AmountSpec {
    /// The minimum amount in KAS, inclusive, for example "0.5". Defaults to 0, but no transaction can pay less than
    /// 0.02 KAS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("min"))]
    pub min: Option<String>,
    /// The maximum amount in KAS, inclusive, for example "1500". By default there is no maximum.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("max"))]
    pub max: Option<String>,
}

/// A spending limit: how much the group may pay within a time window.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct VolumeSpec {
    /// The name of the spending limit, which appears in metrics and alerts.
    #[schemars(length(min = 1, max = 40))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
    /// The time window over which payments are added up. Set either `seconds` or `utcDay: true`.
    pub window: WindowSpec,
    /// The maximum total of the payments within the window, in KAS, for example "10000".
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("limit"))]
    pub limit: String,
    /// Which payments count together. `group` applies the limit to all payments of the group, `source` to each source
    /// separately, and `destination` to each recipient address separately.
    pub scope: ScopeName,
}

/// The time window over which payments are added up. Set either `seconds` or `utcDay: true`.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::one_window())]
#[serde(rename_all = "camelCase")]
pub struct WindowSpec {
    /// The length of a rolling window, in seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 60, max = 31_536_000))]
    pub seconds: Option<u32>,
    /// If true, the window is the calendar day, from midnight to midnight UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub utc_day: Option<bool>,
}

/// Which payments a volume adds up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum ScopeName {
    /// All payments of the group.
    Group,
    /// The payments of each source separately.
    Source,
    /// The payments to each address separately.
    Destination,
}

/// The addresses that the group may pay, and those that it never pays.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::anyone_or_list())]
pub struct DestinationsSpec {
    /// The addresses that the group may pay. If this list is empty and `anyone` is not true, the group pays nobody.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = MAX_ADDRESSES), inner(length(max = 90)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::addresses())]
    pub allow: Vec<String>,
    /// If true, the group may pay any address that is not in `deny`. Cannot be combined with `allow`. Add a spending
    /// limit (`volumes`) to bound what a stolen approver key can pay. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub anyone: bool,
    /// The addresses that the group never pays. This list takes precedence over `allow` and `anyone`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = MAX_ADDRESSES), inner(length(max = 90)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::addresses())]
    pub deny: Vec<String>,
    /// An address book for addresses that may be paid, as `name: address`. Approvers see the name next to the address,
    /// and `igra pay` accepts the name in place of the address.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = MAX_ADDRESSES))]
    pub names: BTreeMap<String, String>,
}

/// A source of payment requests. Set exactly one of `api`, `hyperlane` and `layerzero`.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[x_kube(validation = rules::one_kind_of_source())]
#[x_kube(validation = rules::longest_deadline())]
pub struct SourceSpec {
    /// The name by which requests refer to this source.
    #[schemars(length(min = 1, max = 40))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
    /// How long after first seeing a request a member may still approve it for the first time, for example `90m`. If
    /// the request has its own deadline, the earlier one applies. For an `api` source it is at most `720h` (30 days),
    /// and defaults to `24h`. For a bridge it is at most `87600h`, and defaults to `720h`.
    #[schemars(length(max = 24))]
    #[x_kube(validation = rules::duration("deadline"))]
    pub deadline: Option<String>,
    /// The maximum number of this source's requests that may be waiting for payment at the same time. Further requests
    /// get the error `too_many_waiting` and can be retried later. Defaults to 10000.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub max_waiting: Option<u32>,
    /// Makes this a source of signed requests, which clients send to the API or create as PaymentRequests, and defines
    /// which approvers must sign them.
    pub api: Option<ApiSourceSpec>,
    /// Makes this a bridge source that pays Hyperlane messages from one contract. Quote all hex values in YAML.
    pub hyperlane: Option<Box<HyperlaneSpec>>,
    /// Makes this a bridge source that pays LayerZero v2 packets from one token contract. LayerZero has no endpoint for
    /// Kaspa yet. Quote all hex values in YAML.
    pub layerzero: Option<Box<LayerZeroSpec>>,
}

/// The approvers of this source's requests.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::approvals_at_most_approvers())]
#[x_kube(validation = rules::approvals_or_trust())]
#[x_kube(validation = rules::trust_or_approvals())]
#[x_kube(validation = rules::token_or_approvals())]
#[serde(rename_all = "camelCase")]
pub struct ApiSourceSpec {
    /// The approvers that may sign this source's requests, as names from the policy's `approvers`.
    #[serde(default)]
    #[schemars(length(max = 32), inner(length(max = 40)))]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub approvers: Vec<String>,
    /// The number of these approvers that must sign each request. At least 1, unless `trustIngress` is true.
    #[serde(default)]
    #[schemars(range(min = 0, max = 32))]
    pub approvals: u8,
    /// For development only. If true, a request needs no approver's signature: a valid token for any one member's API
    /// is enough. Not allowed on mainnet, together with `approvals` or `withoutToken`, or for a group with `api.auth:
    /// none`.
    #[serde(default)]
    pub trust_ingress: bool,
    /// If true, a request that has the required approvers' signatures needs no API token. PaymentRequests need this
    /// setting, because the operator has no token. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub without_token: bool,
}

/// An approver: a named public key that can sign payment requests.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ApproverSpec {
    /// The name by which requests and the other fields of the policy refer to this approver.
    #[schemars(length(min = 1, max = 40))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
    /// The signature scheme of the approver's key: `schnorr` (BIP-340 over secp256k1) or `ed25519`.
    pub scheme: ApproverSchemeName,
    /// The approver's public key, as 64 lower-case hex digits in either scheme. No two approvers may have the same key.
    #[schemars(length(max = 64))]
    #[x_kube(validation = rules::hex64("publicKey"))]
    pub public_key: String,
}

/// The kind of signatures that an approver's key makes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ApproverSchemeName {
    /// BIP-340 over secp256k1, with an x-only key.
    Schnorr,
    /// Ed25519, as in RFC 8032.
    Ed25519,
}

/// The highest fees that the group pays, and when it raises a fee.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FeeSpec {
    /// The maximum fee rate, in sompi per gram of transaction mass. One KAS is 100000000 sompi. Kaspa nodes relay no
    /// transaction that pays less than 100 sompi per gram. Defaults to 1000.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub max_sompi_per_gram: Option<u32>,
    /// The maximum fee of one transaction, in KAS. Defaults to "1".
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("max"))]
    pub max: Option<String>,
    /// How long a submitted transaction may stay below the fee rate that the Kaspa node currently asks for, before the
    /// group replaces it with one that pays a higher fee. Defaults to `60s`.
    #[schemars(length(max = 24))]
    #[x_kube(validation = rules::duration("replaceAfter"))]
    pub replace_after: Option<String>,
}

/// How many payments share a transaction, and how long they wait for each other.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BatchSpec {
    /// The maximum number of payments in one transaction. Defaults to 64.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 64))]
    pub most: Option<u8>,
    /// How long a payment waits for other payments that can share its transaction, in milliseconds. Regardless of this
    /// setting, new payments wait while the members approve another transaction. Defaults to 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 600_000))]
    pub wait_ms: Option<u32>,
}

/// When the group makes one UTXO, or a few, out of many. It does so only while no payment waits.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ConsolidateSpec {
    /// The minimum number of spendable UTXOs at which the group consolidates.
    #[schemars(range(min = 8, max = 1_000_000))]
    pub coins: u32,
    /// The group consolidates only while the Kaspa node asks for at most this fee rate, in sompi per gram of
    /// transaction mass.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub max_sompi_per_gram: u32,
}

/// A limit on the sum of the fees of consolidations, merges and repeated sweeps within a rolling window.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct InternalFeesSpec {
    /// The maximum total of these fees within the window, in KAS.
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("max"))]
    pub max: String,
    /// The length of the rolling window, for example `24h`.
    #[schemars(length(max = 24))]
    #[x_kube(validation = rules::duration("window"))]
    pub window: String,
}
