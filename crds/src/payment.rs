//! The PaymentRequest resource: one signed request, which the operator carries to the signers.

// Clippy mistakes the similar parts of two printer columns for a duplicated attribute.
#![allow(clippy::duplicated_attributes)]

use igra_group::{AmountError, Sompi};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use kube::{CustomResource, KubeSchema};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{LocalRef, rules, schema::brief};

/// A payment request with the signatures of its approvers. Create one with `igra pay --manifest`. Only `approvals` can
/// be changed afterwards.
#[derive(CustomResource, KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[kube(
    group = "igra.dev",
    version = "v1alpha1",
    kind = "PaymentRequest",
    namespaced,
    status = "PaymentRequestStatus",
    shortname = "payreq",
    category = "igra",
    doc = "A signed request for one payment by a SignerGroup. Deleting the resource does not cancel the \
         payment",
    printcolumn(name = "Group", type_ = "string", json_path = ".spec.groupRef.name"),
    printcolumn(name = "KAS", type_ = "string", json_path = ".spec.amount"),
    printcolumn(name = "State", type_ = "string", json_path = ".status.state"),
    printcolumn(name = "Refusal", type_ = "string", json_path = ".status.refusal.code"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "Transaction", type_ = "string", json_path = ".status.transaction", priority = 1)
)]
#[x_kube(validation = rules::payment_immutable())]
#[serde(rename_all = "camelCase")]
pub struct PaymentRequestSpec {
    /// The SignerGroup, in the same namespace, that makes the payment.
    pub group_ref: LocalRef,
    /// The name of the source in the group's policy to which the request is submitted. The source must have
    /// `api.withoutToken: true`.
    #[schemars(length(min = 1, max = 40))]
    pub source: String,
    /// Your identifier for the payment, for example an invoice number. The group pays each id of a source at most once,
    /// whether the request arrives as a PaymentRequest or through the API.
    #[schemars(length(min = 1, max = 128))]
    pub id: String,
    /// The Kaspa address to pay.
    #[schemars(length(max = 90))]
    pub recipient: String,
    /// The amount in KAS, as a quoted string with at most 8 decimals, for example "12.5".
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("amount"))]
    pub amount: String,
    /// The time after which no member approves the payment for the first time. A payment that members have approved by
    /// then can still be made. The deadline is required so that an old manifest in Git cannot cause a payment.
    pub deadline: Time,
    /// A free-text note about the payment.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schemars(length(max = 1024), extend("default" = ""))]
    pub memo: String,
    /// The approvers' signatures of this request. `igra approve` adds one.
    #[schemars(length(max = 32))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["approver".into()]))]
    pub approvals: Vec<ApprovalSpec>,
}

/// One approver's signature of the request.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ApprovalSpec {
    /// The approver's name, from `approvers` in the group's policy.
    #[schemars(length(min = 1, max = 40))]
    pub approver: String,
    /// The approver's signature, as 128 lower-case hex digits.
    #[schemars(pattern("^[0-9a-f]{128}$"))]
    pub signature: String,
}

/// The state of the payment, as reported by the members in this cluster.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PaymentRequestStatus {
    /// The `metadata.generation` that this status describes. It is -1 until the operator has written a status.
    pub observed_generation: Option<i64>,
    /// The state of the request. `pending`: no member has accepted or denied it yet. `denied`: the members denied it
    /// when it was submitted. After a policy change, the operator resubmits it only if its `approvals` change or the
    /// resource is recreated, and it can then still be paid. `refused`: no member can ever pay it. `unknown`: the
    /// members in this cluster cannot tell whether it was or will be paid. `conflict`: a different request has already
    /// used its id. `voiding`: a void, which is a transaction that makes the request unpayable, is not final yet.
    /// `moved`: only the group's successor can still pay it. Any other value is the request's state in the signers'
    /// API, for example `held`, `settled` or `paid`.
    #[serde(default)]
    pub state: String,
    /// The event key (the hash of source and id) by which the signers' API and commands identify the request. It is set
    /// once the group has a request with this id.
    pub event: Option<String>,
    /// The id of the request's Kaspa transaction. It can change until the state is `settled`.
    pub transaction: Option<String>,
    /// Why the members deny or refuse the request, or the policy rule that holds it.
    pub refusal: Option<Refusal>,
    /// The request's conditions. `Paid` becomes True when the payment is settled. Until then, its message says what the
    /// payment is waiting for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "brief::<Vec<Condition>>")]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["type".into()]))]
    pub conditions: Vec<Condition>,
}

/// Why the members do not pay a request, for now or for ever.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Refusal {
    /// The error code from the signers' API, for example `amount_above_max`.
    pub code: String,
    /// A human-readable explanation, which names the rule that applies.
    pub message: String,
    /// Whether no member can ever pay the request.
    #[serde(default, rename = "final", skip_serializing_if = "std::ops::Not::not")]
    pub is_final: bool,
}

impl PaymentRequestSpec {
    /// The request as the signers' API takes it.
    pub fn body(&self) -> Result<Value, AmountError> {
        // A new field also belongs into `rules::payment_immutable`.
        let Self { group_ref: _, source, id, recipient, amount, deadline, memo, approvals } = self;
        Ok(json!({
            "source": source, "id": id, "recipient": recipient, "amountSompi": Sompi::from_kas(amount)?.0.to_string(),
            "deadline": deadline.0.as_second(), "memo": memo, "approvals": approvals,
        }))
    }
}
