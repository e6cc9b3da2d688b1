//! Defines the table of a statement, which CSV and Excel files share.

use igra_api::{FeedItem, FeedItemKind as Kind, FeedOrigin, FeedVia, Open};
use igra_group::Sompi;

/// The name of each column, and its width in characters. Scripts read columns by position, so a new one goes last.
pub const COLUMNS: [(&str, u8); 19] = [
    ("time", 24),
    ("kind", 14),
    ("in", 24),
    ("out", 24),
    ("balance", 24),
    ("source", 14),
    ("id", 38),
    ("recipient", 72),
    ("memo", 40),
    ("transaction", 68),
    ("event", 68),
    ("via", 14),
    ("account", 12),
    ("deposit_outpoint", 72),
    ("unit", 6),
    ("wallet", 72),
    ("requested_by", 20),
    ("approved_by", 20),
    ("void_reason", 40),
];

const UNIT: &str = "KAS";

pub type StatementRow = [StatementCell; COLUMNS.len()];

pub enum StatementCell {
    Empty,
    /// In seconds since 1970.
    Time(u64),
    Amount(Sompi),
    Text(String),
}

pub fn of_item(
    item: &FeedItem,
    balance: Option<Sompi>,
    wallet: &str,
    void_reason: Option<&str>,
) -> StatementRow {
    let memo = if is_inherited(item) { Some("from the predecessor") } else { item.memo.as_deref() };
    let moved = item.amount_sompi.map(|moved| moved.0);
    let (came, left) = if item.kind == Kind::Deposit { (moved, None) } else { (None, moved) };
    [
        StatementCell::Time(item.time.0),
        StatementCell::Text(kind(item).to_owned()),
        amount(came),
        amount(left),
        amount(balance),
        text(item.source.as_ref()),
        text(item.id.as_ref()),
        text(item.recipient.as_ref()),
        text(memo),
        StatementCell::Text(item.transaction.to_string()),
        text(item.event),
        text(item.via.as_ref()),
        // An empty cell would say that the deposit belongs to no account.
        if lacks_via(item) { text(Some("unknown")) } else { text(item.account) },
        text(item.deposit_outpoint.as_ref()),
        text(Some(UNIT)),
        text(Some(wallet)),
        names(&item.requested_by),
        names(&item.approved_by),
        text(void_reason),
    ]
}

/// A row that is about the period, and not about an item.
pub fn of_period(at: u64, kind: &str, balance: Option<Sompi>, memo: &str, wallet: &str) -> StatementRow {
    COLUMNS.map(|(name, _)| match name {
        "time" => StatementCell::Time(at),
        "kind" => StatementCell::Text(kind.to_owned()),
        "balance" => amount(balance),
        "memo" => StatementCell::Text(memo.to_owned()),
        "unit" => text(Some(UNIT)),
        "wallet" => text(Some(wallet)),
        _ => StatementCell::Empty,
    })
}

pub fn is_inherited(item: &FeedItem) -> bool {
    item.origin == Some(Open::Known(FeedOrigin::Predecessor))
}

/// Whether the member does not know how a deposit arrived.
pub fn lacks_via(item: &FeedItem) -> bool {
    item.kind == Kind::Deposit && item.via.as_ref().is_none_or(|via| *via == FeedVia::Unknown)
}

/// Funds that only change their address are neither income nor an expense, so they are no `deposit` or `paid`.
fn kind(item: &FeedItem) -> &'static str {
    match item.kind {
        Kind::Deposit if item.reserve => "from_reserve",
        Kind::Paid if item.reserve => "to_reserve",
        // The predecessor's statement has this money as a deposit already, and as a transfer out.
        _ if is_inherited(item) => Kind::Transfer.into(),
        kind => kind.into(),
    }
}

fn amount(amount: Option<Sompi>) -> StatementCell {
    amount.map_or(StatementCell::Empty, StatementCell::Amount)
}

fn names(all: &[String]) -> StatementCell {
    text((!all.is_empty()).then(|| all.join(" ")))
}

fn text(value: Option<impl ToString>) -> StatementCell {
    value.map_or(StatementCell::Empty, |value| StatementCell::Text(value.to_string()))
}
