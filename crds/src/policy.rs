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

/// The rules for a group's payments: what it may pay, and who may ask.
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
    doc = "The rules for a group's payments: what it may pay, and who may ask",
    printcolumn(
        name = "Max",
        type_ = "string",
        json_path = ".spec.amount.max",
        description = "the largest payment, in KAS"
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
        description = "whether all local members enforce this version"
    ),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp")
)]
#[x_kube(validation = rules::source_approvers_exist())]
#[serde(rename_all = "camelCase")]
pub struct GroupPolicySpec {
    /// The smallest and the largest payment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<AmountSpec>,
    /// Limits on how much may be paid within a time window. A payment needs room in all of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub volumes: Vec<VolumeSpec>,
    /// The addresses that the group may pay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub destinations: Option<DestinationsSpec>,
    /// The sources that may ask for payments.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub sources: Vec<SourceSpec>,
    /// Keys that can approve payment requests. Each source names the approvers that count for it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]), validation = rules::unique_approver_keys())]
    pub approvers: Vec<ApproverSpec>,
    /// Limits on the fees of transactions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fee: Option<FeeSpec>,
    /// How payments share a transaction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub batch: Option<BatchSpec>,
    /// When the group makes one coin out of many. If this is absent, it never does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consolidate: Option<ConsolidateSpec>,
    /// The address of the group that takes over this group's coins. A member moves coins there only after its
    /// administrator has confirmed the address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 90))]
    pub successor: Option<String>,
    /// A limit on the fees of consolidations, of merges of coins that a payment needs, and of sweeps that spend coins
    /// of an earlier sweep. By default 10 KAS in 24 hours.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub internal_fees: Option<InternalFeesSpec>,
    /// Further rules on payments, and the people who may approve or stop them.
    #[serde(flatten)]
    pub restrictions: Restrictions,
    /// The same rules with the signatures of the group's owners, as `igra policy sign` writes them. A member whose key
    /// is pinned to owners follows only this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 400_000))]
    pub signed: Option<String>,
}

/// Bounds of each payment, inclusive.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::min_at_most_max())]
pub struct AmountSpec {
    /// The smallest payment, in KAS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("min"))]
    pub min: Option<String>,
    /// The largest payment, in KAS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("max"))]
    pub max: Option<String>,
}

/// A limit on how much may be paid within a time window. A payment is held until the window has room for it.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct VolumeSpec {
    /// A name for metrics and alerts.
    #[schemars(length(min = 1, max = 40))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
    /// The time within which payments are added up. Set either `seconds` or `utcDay: true`.
    pub window: WindowSpec,
    /// The most that may be paid within the window, in KAS.
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("limit"))]
    pub limit: String,
    /// Which payments are added up: all payments of the group, or those of each source or to each destination by
    /// itself.
    pub scope: ScopeName,
}

/// The time within which payments are added up. Set either `seconds` or `utcDay: true`.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[x_kube(validation = rules::one_window())]
#[serde(rename_all = "camelCase")]
pub struct WindowSpec {
    /// The length of a rolling window, in seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 60, max = 31_536_000))]
    pub seconds: Option<u32>,
    /// With true, the window is a day from midnight to midnight, UTC.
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
    /// Addresses that the group may pay. Without them and without `anyone`, the group pays nobody.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 256), inner(length(max = 90)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::addresses())]
    pub allow: Vec<String>,
    /// With true, the group may pay every address. Set this instead of `allow`, and limit the loss with `volumes`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub anyone: bool,
    /// Addresses that the group never pays, whatever `allow` and `anyone` say.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 256), inner(length(max = 90)))]
    #[x_kube(merge_strategy = ListMerge::Set, validation = rules::addresses())]
    pub deny: Vec<String>,
    /// Names for addresses that may be paid, as `name: address`. Approvers see the name beside the address, and
    /// `igra pay` takes it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(extend("maxProperties" = 256))]
    pub names: BTreeMap<String, String>,
}

/// A source that may ask for payments. Set exactly one of `api`, `hyperlane` and `layerzero`.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[x_kube(validation = rules::one_kind_of_source())]
pub struct SourceSpec {
    /// Each request names its source by this name.
    #[schemars(length(min = 1, max = 40))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
    /// How long after first seeing an event a member may still approve it for the first time. If a request has its own
    /// deadline, the earlier of the two counts. At most `720h`, which is the default for a bridge. For `api` the
    /// default is `24h`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 24))]
    #[x_kube(validation = rules::duration("deadline"))]
    #[x_kube(validation = rules::at_most_30_days("deadline"))]
    pub deadline: Option<String>,
    /// How many events of this source may wait at the same time, by default 10000. Further requests are told to come
    /// later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000))]
    pub max_waiting: Option<u32>,
    /// Set this for a source of requests that clients send to the API. It says which approvers must sign them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub api: Option<ApiSourceSpec>,
    /// Set this for a source of Hyperlane messages from one contract. Write all hex in quotes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hyperlane: Option<Box<HyperlaneSpec>>,
    /// Set this for a source of LayerZero v2 packets from one token contract. LayerZero has no endpoint for Kaspa yet.
    /// Write all hex in quotes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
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
    /// The approvers that may sign a request: names from the policy's `approvers`.
    #[serde(default)]
    #[schemars(length(max = 32), inner(length(max = 40)))]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub approvers: Vec<String>,
    /// How many of them must sign.
    #[serde(default)]
    #[schemars(range(min = 0, max = 32))]
    pub approvals: u8,
    /// For development only: a valid token of one member's API is enough, and no approver signs. Not allowed together
    /// with `approvals`, on mainnet, or with an API that is open to everyone.
    #[serde(default)]
    pub trust_ingress: bool,
    /// With true, a request with its approvals needs no token of the API. PaymentRequests need this, because the operator
    /// has no token.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub without_token: bool,
}

/// A named key that can sign payment requests. It counts only for the sources that name it.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ApproverSpec {
    /// Sources and requests name the approver by this name.
    #[schemars(length(min = 1, max = 40))]
    #[x_kube(validation = rules::object_name())]
    pub name: String,
    /// The signature scheme of the approver's key.
    pub scheme: ApproverSchemeName,
    /// The approver's public key: 64 digits of lower-case hex in both schemes.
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
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FeeSpec {
    /// The highest fee rate: sompi for each gram of a transaction's mass. By default 1000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000_000))]
    pub max_sompi_per_gram: Option<u32>,
    /// The highest fee of one transaction, in KAS. By default 1 KAS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("max"))]
    pub max: Option<String>,
    /// How long a submitted transaction may pay less than the fee rate that the Kaspa node asks for. After that, the
    /// group raises the fee. By default `60s`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 24))]
    #[x_kube(validation = rules::duration("replaceAfter"))]
    pub replace_after: Option<String>,
}

/// How many payments share a transaction, and how long they wait for each other.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BatchSpec {
    /// The most payments in one transaction. By default 64.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 64))]
    pub most: Option<u8>,
    /// How long a payment waits for others that can share its transaction, in milliseconds. By default 0. While the
    /// members approve another transaction, new payments wait in any case.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 600_000))]
    pub wait_ms: Option<u32>,
}

/// When the group makes one coin, or a few, out of many. It does so only while no payment waits.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ConsolidateSpec {
    /// The group consolidates only if it can spend at least this many coins.
    #[schemars(range(min = 8, max = 1_000_000))]
    pub coins: u32,
    /// The group consolidates only if the Kaspa node asks for at most this fee rate.
    #[schemars(range(min = 1, max = 1_000_000))]
    pub max_sompi_per_gram: u32,
}

/// A limit on the sum of the fees of consolidations, merges and repeated sweeps within a rolling window.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct InternalFeesSpec {
    /// The most that these transactions may cost within the window, in KAS.
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("max"))]
    pub max: String,
    /// The length of the rolling window, for example `24h`.
    #[schemars(length(max = 24))]
    #[x_kube(validation = rules::duration("window"))]
    pub window: String,
}
