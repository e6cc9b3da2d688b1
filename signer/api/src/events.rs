//! Payment requests, which the API calls events: the queries for them, and how a member shows them.

use derive_new::new;
use igra_core::{
    AboveView, DenialCode, Reason, RefusalCode, SessionState, SessionView, SourceName, UnixSeconds,
};
use igra_tx::{EventKey, Outpoint, PayloadHash, ProposalId, ProposalKind, TransactionId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    group::Identity,
    request_stops::RequestStop,
    reserve::Refill,
    values::{Amount, Open, is_default},
};

/// The body of `POST /v1/search`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Search {
    /// At most 3 000 addresses.
    #[schemars(length(max = Search::MOST_RECIPIENTS))]
    pub recipients: Vec<String>,
    /// The `next` value of the previous page.
    pub after: Option<EventKey>,
}

impl Search {
    /// The most addresses in one search.
    pub const MOST_RECIPIENTS: usize = 3_000;
}

/// The query of `GET /v1/events`.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct EventQuery {
    /// The `next` value of the previous page
    pub after: Option<String>,
    /// The page size, from 1 to 500. The default is 50
    #[schemars(range(min = 1, max = EventQuery::LARGEST_PAGE))]
    pub limit: Option<usize>,
    /// If `true`, only payment requests that are still open
    #[serde(default, skip_serializing_if = "is_default")]
    pub open: bool,
    /// If `true`, only payment requests that are held
    #[serde(default, skip_serializing_if = "is_default")]
    pub held: bool,
}

/// The query of `GET /v1/request`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct RequestQuery {
    /// The name of the source
    pub source: String,
    /// The id that the client gave the request
    pub id: String,
}

/// The payment requests to look up.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Lookup {
    /// At most 400 event keys.
    #[schemars(length(max = Lookup::MOST))]
    pub events: Vec<EventKey>,
}

impl Lookup {
    /// The most keys of one request.
    pub const MOST: usize = 400;
}

/// The response to a submitted payment request or bridge message.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct Receipt {
    /// The request's event key.
    pub event: EventKey,
    /// The source of the request.
    #[schemars(with = "SourceName")]
    pub source: Option<SourceName>,
    /// The id that the client gave a request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The request's state at this member.
    pub state: SessionState,
    /// True if the state can never change. Only `paid` and `void` are final.
    #[serde(rename = "final")]
    #[schemars(with = "bool")]
    #[new(value = "Some(is_final(state))")]
    pub is_final: Option<bool>,
    /// The transaction that paid the request, if the request is repeated after its payment became final.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transaction: Option<TransactionId>,
}

/// A page of payment requests.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[schemars(rename = "Page")]
#[non_exhaustive]
pub struct EventPage {
    /// The requests, in the order of their event keys. They have no `explanation`, and their `outputIndex` is null.
    pub events: Vec<EventAnswer>,
    /// The value of `after` for the next page. Absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<EventKey>,
}

/// A payment request or bridge message, as this member sees it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct EventAnswer {
    /// The request's event key.
    pub event: EventKey,
    /// The request's state at this member.
    pub state: SessionState,
    /// True if the state can never change. Only `paid` and `void` are final.
    #[serde(rename = "final")]
    #[schemars(with = "bool")]
    pub is_final: Option<bool>,
    /// False if this member has only a cancel or a void for the id, and no request. The id may then be mistyped, so
    /// check it before a refund.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub known: Option<bool>,
    /// True if this member has rejected a request with this id on arrival. Its audit log records the first 100 rejections
    /// of each source per day. Absent while the payment is under way, once it is paid, and while the member indexes its log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rejected: Option<bool>,
    /// Who has cancelled or vetoed the request, and why. Another member may know more. Empty once the request is paid.
    /// Null if this member cannot know, for example because it has learnt of a void only from the chain.
    pub stops: Option<Vec<RequestStop>>,
    /// The source of the request. Null if this member does not know it.
    pub source: Option<SourceName>,
    /// The id that the client gave the request. Null for a bridge message, or if this member never received the request.
    pub id: Option<String>,
    /// The amount to pay. Null if this member does not know it.
    pub amount_sompi: Option<Amount>,
    /// The recipient's address, or the output script in hex if it has no address. Null if this member does not know it.
    pub recipient: Option<String>,
    /// The name that the policy gives the recipient.
    pub recipient_name: Option<String>,
    /// The client's note.
    pub memo: Option<String>,
    /// The hash of recipient, amount, deadline and memo. Null if this member knows the payment only from the chain.
    pub payload_hash: Option<PayloadHash>,
    /// When this member first saw the request.
    pub first_seen: Option<UnixSeconds>,
    /// Until when the request can get its first approval. It is the earlier of `ownDeadline` and the source's deadline.
    pub deadline: Option<UnixSeconds>,
    /// The deadline that the client put in the request, which is part of the payload hash. Null once the request is
    /// finished.
    pub own_deadline: Option<UnixSeconds>,
    /// While the payment is waiting: the approval tiers (`above`) that it must satisfy.
    #[serde(default)]
    pub above: Vec<AboveView>,
    /// The rule that currently holds or denies the payment.
    pub denial: Option<Denial>,
    /// The obstacle to the payment as text, for example missing funds. `explanation` covers more cases.
    pub blocked: Option<String>,
    /// True if members received different payments with this id, and none of these can reach a quorum.
    #[serde(default)]
    pub contradicted: bool,
    /// Whether the transaction pays or voids the request. A void goes from `accepted` directly to the state `void`.
    pub kind: Option<Open<ProposalKind>>,
    /// The proposal for this request that has advanced furthest. A proposal is an unsigned transaction.
    pub proposal: Option<ProposalId>,
    /// The transaction of that proposal, or the one in the chain.
    pub transaction: Option<TransactionId>,
    /// The index of the transaction's output that pays the request. Null until the chain has accepted the payment, in a
    /// page of requests, and if this member has no record of the transaction, for example because a predecessor made it.
    pub output_index: Option<u32>,
    /// The fee of that whole transaction. When you add up fees, count each transaction once. Null if this member
    /// neither approved the transaction nor saw it signed.
    pub fee_sompi: Option<Amount>,
    /// The number of payment requests that share the transaction and its fee. Null if `feeSompi` is null.
    pub fee_shared_by: Option<u32>,
    /// The members that are known to have approved the proposal.
    #[serde(default)]
    pub approvals: Vec<String>,
    /// The members whose partial signatures this member has.
    #[serde(default)]
    pub partials: Vec<String>,
    /// The proposals for this request that this member approved, and that it has not ruled out since.
    #[serde(default)]
    pub own_approvals: Vec<ProposalId>,
    /// The latest reason of each member that declined to approve a transaction for the request.
    #[serde(default)]
    pub refusals: Vec<RefusalAnswer>,
    /// The UTXOs that an approved transaction for this request spends, but that this member's Kaspa node does not show.
    #[serde(default)]
    pub missing_coins: Vec<String>,
    /// For how many blocks the Kaspa node has shown none of the UTXOs that may be lost (see `missingCoins`).
    pub missing_for: Option<u64>,
    /// A transaction that may have paid the request in a part of the chain that this member's Kaspa node did not show.
    pub maybe_paid_by: Option<TransactionId>,
    /// The DAA score of the block that accepted the transaction.
    pub accepted_daa: Option<u64>,
    /// The transaction's depth. Null if it is not accepted, or if the Kaspa node does not show whether its block stayed
    /// in the chain.
    pub depth: Option<u64>,
    /// Explains what the payment is waiting for. Present only in the response for a single payment request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub explanation: Option<Explanation>,
    /// When the reserve can cover the payment. Present only if the group has a reserve, and lacks the funds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refill: Option<Refill>,
}

/// Why a member declined to approve a transaction.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RefusalAnswer {
    /// The name of that member.
    pub member: String,
    /// The machine-readable reason.
    pub code: Open<RefusalCode>,
    /// The cause, as that member reported it.
    #[serde(default)]
    pub detail: String,
}

/// The rule that forbids a payment, with the actual and the allowed value.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Denial {
    /// The machine-readable reason.
    pub code: Open<DenialCode>,
    /// The rule's path in the policy, for example `amount.max`.
    pub rule: String,
    /// The actual value, for example the requested amount.
    pub actual: String,
    /// The value that the rule allows.
    pub allowed: String,
}

/// Why a payment is in its current state.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Explanation {
    /// The machine-readable reason. It stays the same when the wording of `text` changes.
    pub reason: Open<Reason>,
    /// The human-readable reason with its details, and what would let the payment continue.
    pub text: String,
}

impl EventQuery {
    /// The most payment requests in a page.
    pub const LARGEST_PAGE: usize = 500;

    /// Queries the largest page of the requests whose event keys follow `after`.
    pub fn all(after: Option<EventKey>) -> Self {
        Self { after: after.map(|key| key.to_string()), limit: Some(Self::LARGEST_PAGE), ..Self::default() }
    }

    /// Like [`Self::all`], for open requests only.
    pub fn open(after: Option<EventKey>) -> Self {
        Self { open: true, ..Self::all(after) }
    }

    /// Like [`Self::all`], for held requests only.
    pub fn held(after: Option<EventKey>) -> Self {
        Self { held: true, ..Self::all(after) }
    }
}

impl EventAnswer {
    /// Creates the response from the core's view, with members by name. [`Self::explained`] adds the explanation.
    pub fn new(view: SessionView, identity: &Identity<&'static str>) -> Self {
        let refusal = |(member, code)| {
            let detail =
                view.refusal_details.iter().find(|(of, _)| *of == member).map(|(_, detail)| detail.clone());
            RefusalAnswer {
                member: identity.name(member),
                code: Open::Known(code),
                detail: detail.unwrap_or_default(),
            }
        };
        let answer = Self {
            event: view.event,
            state: view.state,
            is_final: Some(is_final(view.state)),
            known: None,
            rejected: None,
            stops: view.stops.map(|stops| stops.into_iter().map(RequestStop::from).collect()),
            source: view.source,
            id: view.id,
            amount_sompi: view.amount.map(Amount),
            payload_hash: view.payload,
            memo: view.memo,
            first_seen: view.first_seen,
            deadline: view.deadline,
            own_deadline: view.own_deadline,
            above: view.above,
            denial: view.denial.map(|denial| Denial::new(denial, view.recipient.as_deref())),
            recipient: view.recipient,
            recipient_name: view.recipient_name,
            blocked: view.blocked,
            contradicted: view.contradicted,
            kind: view.kind.map(Open::Known),
            proposal: view.proposal,
            transaction: view.transaction,
            output_index: None,
            fee_sompi: view.fee.map(|fee| Amount(fee.amount)),
            fee_shared_by: view.fee.map(|fee| fee.events),
            approvals: identity.names(&view.approvals),
            partials: identity.names(&view.partials),
            own_approvals: view.own_approvals,
            refusals: view.refusals.into_iter().map(refusal).collect(),
            missing_coins: view.missing_coins.iter().map(Outpoint::to_string).collect(),
            missing_for: view.missing_for,
            maybe_paid_by: view.maybe_paid_by,
            accepted_daa: view.accepted_daa,
            depth: view.depth,
            explanation: None,
            refill: None,
        };
        Self { known: Some(answer.is_known()), ..answer }
    }

    /// The value of `known`, which only some routes set.
    pub fn is_known(&self) -> bool {
        let is_paid = self.kind.as_ref().is_some_and(|kind| *kind == ProposalKind::Pay);
        let has_request = self.source.is_some() || self.amount_sompi.is_some() || self.payload_hash.is_some();
        self.known.unwrap_or(is_paid || has_request)
    }

    /// The cancels and vetoes in `stops`, together with that in `denial`, which may come from an imported history.
    pub fn all_stops(&self) -> Vec<RequestStop> {
        let mut stops = self.stops.clone().unwrap_or_default();
        let denied = self.denial.as_ref().and_then(|it| RequestStop::of_denial(&it.code, &it.actual));
        let denied = denied.filter(|it| !stops.contains(it));
        stops.extend(denied);
        stops
    }

    /// Adds the explanation.
    pub fn explained(self, igra_core::Explanation { reason, text }: igra_core::Explanation) -> Self {
        Self { explanation: Some(Explanation { reason: Open::Known(reason), text }), ..self }
    }

    /// Why the payment is in its state. Empty in a page of requests.
    pub fn why(&self) -> &str {
        self.explanation.as_ref().map_or("", |explanation| &explanation.text)
    }

    /// The name of the request's state, as in JSON.
    pub fn state_name(&self) -> String {
        Open::Known(self.state).to_string()
    }

    /// Whether the recipient can rely on the payment.
    pub fn is_paid(&self) -> bool {
        matches!(self.state, SessionState::Settled | SessionState::Paid) && !self.is_voiding()
    }

    /// Whether the request's transaction is a void.
    pub fn is_voiding(&self) -> bool {
        self.kind == Some(Open::Known(ProposalKind::Void))
    }
}

impl From<Receipt> for EventAnswer {
    fn from(receipt: Receipt) -> Self {
        serde_json::from_value(serde_json::json!(receipt))
            .expect("a receipt has all fields that an event needs")
    }
}

impl Denial {
    /// Converts the core's denial. The core knows a denied recipient only by its script, so this inserts the address.
    pub fn new(denial: igra_core::Denial, recipient: Option<&str>) -> Self {
        let igra_core::Denial { code, rule, actual, allowed } = denial;
        let is_about_recipient =
            matches!(code, DenialCode::DestinationNotAllowed | DenialCode::DestinationDenied);
        let actual = recipient.filter(|_| is_about_recipient).map_or(actual, str::to_owned);
        Self { code: Open::Known(code), rule, actual, allowed }
    }
}

/// Every other state is one member's view, and a quorum of the others may still pay.
fn is_final(state: SessionState) -> bool {
    matches!(state, SessionState::Paid | SessionState::Void)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, from_value, json};

    use super::*;

    #[test]
    fn a_denied_destination_is_shown_as_an_address_and_other_denials_stay() {
        let denial = |code| igra_core::Denial {
            code,
            rule: String::new(),
            actual: "20ab".to_owned(),
            allowed: String::new(),
        };
        let shown = |code, address| Denial::new(denial(code), address).actual;
        assert_eq!(shown(DenialCode::DestinationNotAllowed, Some("kaspasim:qq")), "kaspasim:qq");
        assert_eq!(shown(DenialCode::DestinationNotAllowed, None), "20ab");
        assert_eq!(shown(DenialCode::VolumeExceeded, Some("kaspasim:qq")), "20ab");
    }

    #[test]
    fn an_older_member_shows_the_cancel_or_veto_of_an_open_request_in_its_denial() {
        assert_eq!(shown("cancelled", "by anna: see: 7", Value::Null), [r#"cancelled by anna ("see: 7")"#]);
        assert_eq!(shown("cancelled", "by mistake", Value::Null), [r#"cancelled ("mistake")"#]);
        assert_eq!(shown("refused_by_guardian", "cy: forged", Value::Null), [r#"vetoed by cy ("forged")"#]);
        assert!(shown("frozen", "cy: theft", Value::Null).is_empty());
    }

    #[test]
    fn a_cancel_or_veto_counts_once_and_also_if_its_kind_is_of_a_later_version() {
        let stops = json!([{"kind": "veto", "by": "cy", "reason": "forged"}, {"kind": "new", "reason": "x"}]);

        let shown = shown("refused_by_guardian", "cy: forged", stops);

        assert_eq!(shown, [r#"vetoed by cy ("forged")"#, r#"stopped ("x")"#]);
    }

    fn shown(code: &str, actual: &str, stops: Value) -> Vec<String> {
        let denial = json!({"code": code, "rule": "", "actual": actual, "allowed": ""});
        let event = json!({"event": "11".repeat(32), "state": "held", "denial": denial, "stops": stops});
        from_value::<EventAnswer>(event).unwrap().all_stops().iter().map(ToString::to_string).collect()
    }
}
