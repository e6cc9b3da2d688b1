//! The feed: all final payments, fees and deposits, in an order that is the same at every member.

use derive_new::new;
use igra_core::UnixSeconds;
use igra_tx::{EventKey, TransactionId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::values::{Amount, Open, is_default};

/// The query of `GET /v1/feed`.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct FeedQuery {
    /// The `next` of the page before, from any member
    pub after: Option<String>,
    /// Without `after`: begin at this time, in seconds since 1970
    pub since: Option<u64>,
    /// End before this time
    pub until: Option<u64>,
    /// 0 to 2 000, and 100 without it. A page has all items of its last transaction
    pub limit: Option<usize>,
    /// Wait up to so many seconds for news, at most 8
    #[serde(default, skip_serializing_if = "is_default")]
    pub wait: u64,
    /// `true`: go on through times for which this member cannot account
    #[serde(default, skip_serializing_if = "is_default")]
    pub gaps: bool,
}

/// A part of the feed.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, new)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FeedPage {
    pub items: Vec<FeedItem>,
    /// The `after` of the next page, at any member. Keep it together with what you made of the items.
    pub next: String,
    /// Whether the next page is there already.
    pub more: bool,
    /// The balance after the items. Null within a gap, and where this member has not come yet.
    pub balance_sompi: Option<Amount>,
    /// The times for which this member cannot account, from this page on and before `until`.
    pub gaps: Vec<FeedGap>,
    /// Everything before this time is final, was compared with the coins of this member's node, and is in the feed.
    pub through: UnixSeconds,
}

/// Items of this time may be missing.
#[derive(Clone, Debug, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, new)]
#[non_exhaustive]
pub struct FeedGap {
    pub from: UnixSeconds,
    pub to: UnixSeconds,
}

/// One final fact about the group's money. It never changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, new)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FeedItem {
    /// No other item has this key, and every member gives it the same one.
    pub key: String,
    pub kind: FeedItemKind,
    /// The latest time of a block of the chain, up to the one that accepted the transaction. It never goes back.
    pub time: UnixSeconds,
    pub daa_score: u64,
    pub transaction: TransactionId,
    /// How much came for a deposit, and otherwise how much left. Null if this member does not know.
    pub amount_sompi: Option<Amount>,
    /// The event that is paid or void.
    #[new(default)]
    pub event: Option<EventKey>,
    /// Null if this member never had the request.
    #[new(default)]
    pub source: Option<String>,
    /// The id that the client gave the request.
    #[new(default)]
    pub id: Option<String>,
    #[new(default)]
    pub recipient: Option<String>,
    #[new(default)]
    pub memo: Option<String>,
    /// Where a deposit came from, if it is not new money. Do not credit such a deposit to a customer.
    #[new(default)]
    pub origin: Option<Open<FeedOrigin>>,
}

#[derive(Clone, Debug, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum FeedOrigin {
    /// The group's predecessor has moved its balance here.
    Predecessor,
}

#[derive(Clone, Debug, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[non_exhaustive]
pub enum FeedItemKind {
    /// An event is paid.
    Paid,
    /// An event can never be paid.
    Void,
    /// Somebody paid the group.
    Deposit,
    /// The fee of one transaction of the group.
    Fee,
    /// Coins left without an event: to the successor, or because the keys were used elsewhere.
    Transfer,
}

impl FeedQuery {
    /// The largest `limit`.
    pub const LARGEST_PAGE: usize = 2_000;
}
