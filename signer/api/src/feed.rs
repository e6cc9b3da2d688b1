//! The feed: all final payments, fees and deposits, in an order that is the same at every member.

use derive_new::new;
use igra_core::UnixSeconds;
use igra_tx::{EventKey, TransactionId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::values::{Amount, LATEST_TIME, Open, is_default};

/// The query of `GET /v1/feed`.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct FeedQuery {
    /// The `next` cursor of the previous page, from any member. Without it, the feed starts at `since`, or at the
    /// group's first transaction
    pub after: Option<String>,
    /// Only items from this time on, in seconds since 1970. With `after`, the feed starts at the later of the two
    /// positions, and a time more than ten minutes in the future gets the status 400
    #[schemars(range(max = LATEST_TIME))]
    pub since: Option<u64>,
    /// Only items before this time, in seconds since 1970. The period is complete once `more` is false and `through`
    /// has reached `until`
    #[schemars(range(max = LATEST_TIME))]
    pub until: Option<u64>,
    /// The page size, from 0 to 2 000. The default is 100. A page always includes all items of its last transaction
    #[schemars(range(max = FeedQuery::LARGEST_PAGE))]
    pub limit: Option<usize>,
    /// How many seconds to wait for new items, at most 8
    #[schemars(range(max = FeedQuery::LONGEST_WAIT))]
    #[serde(default, skip_serializing_if = "is_default")]
    pub wait: u64,
    /// If `true`, continue past this member's gaps, and list them in the response's `gaps`. Other members may have
    /// items for these periods
    #[serde(default, skip_serializing_if = "is_default")]
    pub gaps: bool,
}

/// A page of the feed.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FeedPage {
    /// The items, in the order of the chain.
    pub items: Vec<FeedItem>,
    /// The value of `after` for the next page, valid at any member. Save it together with the processed items.
    pub next: String,
    /// Whether the next page is already available.
    pub more: bool,
    /// The balance after the items. Null within a gap, or at a position that this member has not reached yet.
    pub balance_sompi: Option<Amount>,
    /// The periods that this member cannot account for, from this page up to `until`.
    pub gaps: Vec<FeedGap>,
    /// Everything before this time is final, is in the feed, and was checked against the UTXOs at this member's Kaspa node.
    pub through: UnixSeconds,
}

/// A period in which items may be missing.
#[derive(Clone, Debug, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct FeedGap {
    /// The start of the period.
    pub from: UnixSeconds,
    /// The end of the period.
    pub to: UnixSeconds,
}

/// One final entry in the group's ledger. It never changes, except that a policy with a reserve can mark it as a
/// transfer from or to the reserve.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, new)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FeedItem {
    /// The item's unique key. It is the same at every member.
    pub key: String,
    /// What happened to the funds.
    pub kind: FeedItemKind,
    /// The latest timestamp of any chain block up to the block that accepted the transaction. It never decreases.
    pub time: UnixSeconds,
    /// The DAA score of the block that accepted the transaction.
    pub daa_score: u64,
    /// The transaction that changed the funds.
    pub transaction: TransactionId,
    /// The amount received for a deposit, and otherwise the amount spent. Null if this member does not know it.
    pub amount_sompi: Option<Amount>,
    /// The event key of the payment request that was paid or voided.
    #[new(default)]
    pub event: Option<EventKey>,
    /// The source of the request. Null if this member never received the request.
    #[new(default)]
    pub source: Option<String>,
    /// The id that the client gave the request. Null if this member never received the request.
    #[new(default)]
    pub id: Option<String>,
    /// The address that the request names. For a void, null if this member never received the request.
    #[new(default)]
    pub recipient: Option<String>,
    /// The request's memo. Null if this member never received the request.
    #[new(default)]
    pub memo: Option<String>,
    /// Where a deposit came from, if it is not new funds. Do not credit such a deposit to a customer.
    #[new(default)]
    pub origin: Option<Open<FeedOrigin>>,
    /// How a deposit arrived. Null for the other kinds.
    #[new(default)]
    pub via: Option<Open<FeedVia>>,
    /// The account whose deposit address received the funds, if `via` is `account`.
    #[new(default)]
    pub account: Option<u32>,
    /// The UTXO at that deposit address, as `TXID:INDEX`, if `via` is `account`.
    #[new(default)]
    pub deposit_outpoint: Option<String>,
    /// True for a deposit from the group's reserve, and for a payment to it. Absent otherwise.
    #[new(default)]
    #[serde(default, skip_serializing_if = "is_default")]
    pub reserve: bool,
    /// The approvers who signed the request, by their names in the policy. Absent if this member knows of none.
    #[new(default)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requested_by: Vec<String>,
    /// The people who approved the payment while it was held. Absent if this member knows of none.
    #[new(default)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub approved_by: Vec<String>,
}

/// How a deposit arrived.
#[derive(Clone, Debug, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[non_exhaustive]
pub enum FeedVia {
    /// It was forwarded from the deposit address of `account`, and `depositOutpoint` is the customer's UTXO. Credit
    /// `amountSompi` to that account, once for each `key`.
    Account,
    /// An ordinary transaction paid the group's address.
    Direct,
    /// It is a mining reward.
    Mining,
    /// The group paid its own address. The same transaction has a `paid` item.
    OwnPayment,
    /// This member did not record how it arrived, so **it may belong to an account**. Request the same page from
    /// another member.
    Unknown,
}

/// Where a deposit came from, if it is not new funds.
#[derive(Clone, Debug, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum FeedOrigin {
    /// The group's predecessor has moved its balance here.
    Predecessor,
    /// The funds come from the group's reserve, or from its cold address.
    Reserve,
}

/// The kind of an item in the feed.
#[derive(Clone, Debug, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[non_exhaustive]
pub enum FeedItemKind {
    /// The payment request `event` was paid. `amountSompi` is the amount that its recipient received.
    Paid,
    /// The payment request `event` was voided, and can never be paid. `amountSompi` is 0.
    Void,
    /// The group received `amountSompi`.
    Deposit,
    /// The miners' fee. There is one such item for each transaction of the group.
    Fee,
    /// Funds left without a payment request: either to a successor group, or because someone used the keys outside
    /// Igra.
    Transfer,
}

impl FeedQuery {
    /// The largest `limit`.
    pub const LARGEST_PAGE: usize = 2_000;
    /// The largest `wait`.
    pub(crate) const LONGEST_WAIT: u64 = 8;
}
