//! Writes a signed request as a PaymentRequest, and reads it from one.

use std::time::Duration;

use anyhow::Result;
use igra_crds::{ApprovalSpec, LocalRef, PaymentRequest, PaymentRequestSpec};
use igra_events::{ApprovalJson, Request, RequestJson};
use igra_group::tagged_hash;
use k8s_openapi::{apimachinery::pkg::apis::meta::v1::Time, jiff::Timestamp};

use crate::payments::payer::Payer;

/// Signs the request with a deadline, and returns the resource.
pub fn new(payer: &Payer, request: Request, valid_for: Duration) -> Result<PaymentRequest> {
    let deadline = Timestamp::now().checked_add(valid_for)?.as_second();
    let amount = request.amount.to_kas();
    let signed =
        payer.source.sign(payer.wallet, Request { deadline: Some(deadline.try_into()?), ..request })?;
    let spec = PaymentRequestSpec {
        group_ref: LocalRef { name: payer.group.clone() },
        approvals: approvals(&signed),
        source: signed.source,
        id: signed.id.clone(),
        recipient: signed.recipient,
        amount,
        deadline: Time(Timestamp::from_second(deadline)?),
        memo: signed.memo,
    };
    let mut resource = PaymentRequest::new(&name_of(&signed.id), spec);
    resource.metadata.namespace.clone_from(&payer.namespace);
    Ok(resource)
}

/// The request that the operator would send for the resource.
pub fn request(resource: &PaymentRequest) -> Result<RequestJson> {
    Ok(serde_json::from_value(resource.spec.body()?)?)
}

pub fn approvals(signed: &RequestJson) -> Vec<ApprovalSpec> {
    signed
        .approvals
        .iter()
        .cloned()
        .map(|ApprovalJson { approver, signature }| ApprovalSpec { approver, signature })
        .collect()
}

/// The id, if Kubernetes takes it as a name. Otherwise a hash keeps the names of different ids apart.
fn name_of(id: &str) -> String {
    let name = id.to_lowercase().replace(|letter: char| !letter.is_ascii_alphanumeric(), "-");
    if name.trim_matches('-') == id {
        return name;
    }
    let hash = tagged_hash("igra.dev 2026 name of a payment", id.as_bytes());
    format!("{name}-{}", hex::encode(&hash[..4])).trim_start_matches('-').to_owned()
}
