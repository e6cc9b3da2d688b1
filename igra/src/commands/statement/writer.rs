//! Writes a statement as CSV or JSON, one item after the other, so that its length does not matter.

use std::io::Write;

use anyhow::{Context, Result, bail};
use igra_api::{FeedGap, FeedItem, FeedItemKind as Kind, FeedOrigin, Open};
use igra_group::{GroupId, Sompi};
use serde_json::{Value, json};

use super::Format;
use crate::terminal::{as_text, time};

const COLUMNS: [&str; 11] =
    ["time", "kind", "in", "out", "balance", "source", "id", "recipient", "memo", "transaction", "event"];

/// What is known before the items.
pub struct Head {
    pub group: GroupId,
    pub member: String,
    pub from: u64,
    pub to: u64,
    pub opening: Option<Sompi>,
    /// The times for which the member cannot account.
    pub unaccounted: Vec<FeedGap>,
}

/// The sums of the items so far, in sompi. They may be more than all coins that exist.
#[derive(Default)]
pub struct Totals {
    pub items: u64,
    /// None if some time is not accounted for.
    pub balance: Option<Sompi>,
    deposits: u128,
    /// The part of the deposits that the predecessor has moved here.
    inherited: u128,
    payments: u128,
    fees: u128,
    transfers: u128,
}

pub struct Writer<W> {
    out: W,
    format: Format,
    is_first: bool,
}

impl Totals {
    pub fn of(head: &Head) -> Self {
        Self { balance: head.opening.filter(|_| head.unaccounted.is_empty()), ..Self::default() }
    }

    pub fn add(&mut self, item: &FeedItem) -> Result<()> {
        let amount = item.amount_sompi.unwrap_or_default().0;
        *match item.kind {
            Kind::Deposit => &mut self.deposits,
            Kind::Paid | Kind::Void => &mut self.payments,
            Kind::Fee => &mut self.fees,
            Kind::Transfer => &mut self.transfers,
            other => bail!("this version of igra does not know items of the kind {other:?}"),
        } += u128::from(amount.0);
        self.inherited += if is_inherited(item) { u128::from(amount.0) } else { 0 };
        self.items += 1;
        if let Some(balance) = &mut self.balance {
            let after = if item.kind == Kind::Deposit {
                balance.checked_add(amount)
            } else {
                balance.checked_sub(amount)
            };
            *balance = after.with_context(|| {
                format!("the item {} would make the balance negative or too large", item.key)
            })?;
        }
        Ok(())
    }
}

impl<W: Write> Writer<W> {
    pub fn begin(out: W, format: Format, head: &Head) -> Result<Self> {
        let mut writer = Self { out, format, is_first: true };
        match format {
            Format::Csv => {
                writer.row(COLUMNS)?;
                writer.balance(
                    head.from,
                    "opening",
                    head.opening,
                    &format!("group {}, by {}", head.group, head.member),
                )?;
                for gap in &head.unaccounted {
                    let memo = format!("items may be missing until {}", time(gap.to.0));
                    writer.balance(gap.from.0, "unaccounted", None, &memo)?;
                }
            }
            Format::Json => {
                let Head { group, member, from, to, opening, unaccounted } = head;
                let fields = json!({
                    "group": group, "member": member, "from": from, "to": to, "unaccounted": unaccounted,
                    "openingSompi": opening.map(|balance| balance.0.to_string()),
                });
                write!(writer.out, "{{{},\"items\":[", inside(&fields))?;
            }
        }
        Ok(writer)
    }

    pub fn item(&mut self, item: &FeedItem, balance: Option<Sompi>) -> Result<()> {
        if self.format == Format::Json {
            let comma = if std::mem::take(&mut self.is_first) { "" } else { "," };
            return Ok(write!(self.out, "{comma}\n{}", serde_json::to_string(item)?)?);
        }
        let FeedItem { source, id, recipient, memo, event, transaction, .. } = item;
        let (event, transaction) = (&event.map(|key| key.to_string()), &transaction.to_string());
        let [source, id, recipient, memo, event] =
            [source, id, recipient, memo, event].map(|it| it.as_deref().unwrap_or(""));
        // The predecessor's statement has this money as a deposit already, and as a transfer out.
        let (kind, memo) =
            if is_inherited(item) { (Kind::Transfer, "from the predecessor") } else { (item.kind, memo) };
        let (kind, moved) = (<&str>::from(kind), kas(item.amount_sompi.map(|amount| amount.0)));
        let (came, left) =
            if item.kind == Kind::Deposit { (moved.as_str(), "") } else { ("", moved.as_str()) };
        let (time, balance) = (time(item.time.0).to_string(), kas(balance));
        self.row([&time, kind, came, left, &balance, source, id, recipient, memo, transaction, event])
    }

    pub fn end(mut self, head: &Head, totals: &Totals, closing: Option<Sompi>) -> Result<()> {
        let Totals { deposits, inherited, payments, fees, transfers, .. } = totals;
        match self.format {
            // The sums have no rows, or a spreadsheet's sum of a column would count everything twice.
            Format::Csv => self.balance(head.to, "closing", closing, "")?,
            Format::Json => {
                let fields = json!({
                    "depositsSompi": deposits.to_string(), "paymentsSompi": payments.to_string(),
                    "feesSompi": fees.to_string(), "transfersSompi": transfers.to_string(),
                    "inheritedSompi": inherited.to_string(),
                    "closingSompi": closing.map(|balance| balance.0.to_string()),
                });
                writeln!(self.out, "\n],{}}}", inside(&fields))?;
            }
        }
        Ok(self.out.flush()?)
    }

    fn balance(&mut self, at: u64, kind: &str, balance: Option<Sompi>, memo: &str) -> Result<()> {
        self.row([&time(at).to_string(), kind, "", "", &kas(balance), "", "", "", memo, "", ""])
    }

    fn row(&mut self, cells: [&str; COLUMNS.len()]) -> Result<()> {
        let mut line = csv::WriterBuilder::new().buffer_capacity(512).from_writer(Vec::new());
        line.write_record(cells.map(as_text))?;
        Ok(self.out.write_all(&line.into_inner()?)?)
    }
}

fn is_inherited(item: &FeedItem) -> bool {
    item.origin == Some(Open::Known(FeedOrigin::Predecessor))
}

fn kas(amount: Option<Sompi>) -> String {
    amount.map(Sompi::to_kas).unwrap_or_default()
}

/// The fields of an object without its braces.
fn inside(object: &Value) -> String {
    let text = object.to_string();
    text[1..text.len() - 1].to_owned()
}
