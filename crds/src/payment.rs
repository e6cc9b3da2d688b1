//! The PaymentRequest resource: one signed request, which the operator carries to the signers.

// Clippy mistakes the similar parts of two printer columns for a duplicated attribute.
#![allow(clippy::duplicated_attributes)]

use igra_group::{AmountError, Sompi};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use kube::{CustomResource, KubeSchema};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{LocalRef, rules, schema::brief};

/// A payment with the signatures of its approvers. `igra pay --manifest` makes one. Only `approvals` can be changed.
#[derive(CustomResource, KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[kube(
    group = "igra.dev",
    version = "v1alpha1",
    kind = "PaymentRequest",
    namespaced,
    status = "PaymentRequestStatus",
    shortname = "payreq",
    category = "igra",
    doc = "One payment of a SignerGroup. Deleting it does not cancel the payment",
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
    /// The SignerGroup that pays. It is in the same namespace.
    pub group_ref: LocalRef,
    /// A source of the group's policy. It needs `api.withoutToken: true`.
    #[schemars(length(min = 1, max = 40))]
    pub source: String,
    /// The group pays each id of a source once, on whatever way it comes.
    #[schemars(length(min = 1, max = 128))]
    pub id: String,
    /// The address to pay.
    #[schemars(length(max = 90))]
    pub recipient: String,
    /// KAS in quotes.
    #[schemars(length(max = 20))]
    #[x_kube(validation = rules::kas("amount"))]
    pub amount: String,
    /// No member approves the payment after this time. It is required, so that an old file in Git is harmless.
    pub deadline: Time,
    /// A note for people.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schemars(length(max = 1024), extend("default" = ""))]
    pub memo: String,
    /// The signatures. `igra approve` adds one.
    #[schemars(length(max = 32))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["approver".into()]))]
    pub approvals: Vec<ApprovalSpec>,
}

/// One approver's signature of the request.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ApprovalSpec {
    /// The approver's name in the policy.
    #[schemars(length(min = 1, max = 40))]
    pub approver: String,
    /// 128 digits of hex.
    #[schemars(pattern("^[0-9a-f]{128}$"))]
    pub signature: String,
}

/// The payment as the local members see it.
#[derive(KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PaymentRequestStatus {
    /// The generation of the request that the members were asked about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// `pending` until a member has answered, `denied` if none took it, `refused` once none can ever pay it, `unknown` if
    /// the members here cannot say whether it was or will be paid, `conflict` if its id came before with another
    /// request, `voiding` while a void is not final, `moved` if only the successor can still pay it, and otherwise its state in the signers' API.
    #[serde(default)]
    pub state: String,
    /// The key of the event, once the group has one with this id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub event: Option<String>,
    /// The id of its transaction. It can change until the state is `settled`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transaction: Option<String>,
    /// Why the members refuse it, or the rule that holds it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<Refusal>,
    /// The condition `Paid`. Its message says what the payment waits for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "brief::<Vec<Condition>>")]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["type".into()]))]
    pub conditions: Vec<Condition>,
}

/// Why the members do not pay a request, for now or for ever.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Refusal {
    /// The code of the signers' API, for example `amount_above_max`.
    pub code: String,
    /// The same in words, with the rule.
    pub message: String,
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
