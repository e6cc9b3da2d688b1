//! Writes a statement in one of its formats, one item after the other, so that its length does not matter.

use std::{collections::VecDeque, io::Write};

use anyhow::{Context, Result, bail};
use igra_api::{FeedGap, FeedItem, FeedItemKind as Kind};
use igra_group::{GroupId, Sompi};
use serde_json::{Value, json};

use super::{
    StatementFormat,
    rows::{self, COLUMNS, StatementCell, StatementRow, is_inherited},
    workbook::Sheets,
};
use crate::terminal::{as_text, time};

pub struct StatementHead {
    pub group: GroupId,
    pub member: String,
    pub from: u64,
    pub to: u64,
    pub opening: Option<Sompi>,
    pub unaccounted: Vec<FeedGap>,
}

/// The sums of the items so far, in sompi. They may be more than all coins that exist.
#[derive(Default)]
pub struct Totals {
    pub items: u64,
    /// The running balance. None within a gap.
    pub balance: Option<Sompi>,
    deposits: u128,
    /// The part of the deposits that the predecessor has moved here.
    inherited: u128,
    /// The part of the deposits that came from the reserve.
    from_reserve: u128,
    payments: u128,
    /// The part of the payments that went to the reserve.
    to_reserve: u128,
    fees: u128,
    transfers: u128,
}

pub struct StatementWriter<W> {
    out: W,
    body: Body,
    wallet: String,
    /// The gaps that have no row yet, the earliest first.
    gaps: VecDeque<FeedGap>,
}

#[derive(serde::Serialize)]
#[serde(rename_all = "camelCase")]
struct Explained<'a> {
    #[serde(flatten)]
    item: &'a FeedItem,
    #[serde(skip_serializing_if = "Option::is_none")]
    void_reason: Option<&'a str>,
}

enum Body {
    Csv,
    Json { is_first: bool },
    Xlsx(Box<Sheets>),
}

impl Totals {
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
        if item.reserve {
            let sum = if item.kind == Kind::Deposit { &mut self.from_reserve } else { &mut self.to_reserve };
            *sum += u128::from(amount.0);
        }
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

impl<W: Write + Send> StatementWriter<W> {
    pub fn begin(mut out: W, format: StatementFormat, head: &StatementHead, wallet: &str) -> Result<Self> {
        let StatementHead { group, member, from, to, opening, unaccounted } = head;
        let body = match format {
            StatementFormat::Csv => {
                write_line(&mut out, COLUMNS.map(|(name, _)| StatementCell::Text(name.to_owned())))?;
                Body::Csv
            }
            StatementFormat::Json => {
                let fields = json!({
                    "group": group, "address": wallet, "member": member, "from": from, "to": to, "unaccounted": unaccounted,
                    "openingSompi": opening.map(|balance| balance.0.to_string()),
                });
                write!(out, "{{{},\"items\":[", inside(&fields))?;
                Body::Json { is_first: true }
            }
            StatementFormat::Xlsx => Body::Xlsx(Box::new(Sheets::new())),
        };
        let mut writer =
            Self { out, body, wallet: wallet.to_owned(), gaps: unaccounted.iter().copied().collect() };
        writer.row(rows::of_period(
            *from,
            "opening",
            *opening,
            &format!("group {group}, by {member}"),
            wallet,
        ))?;
        Ok(writer)
    }

    pub fn item(&mut self, item: &FeedItem, balance: Option<Sompi>, void_reason: Option<&str>) -> Result<()> {
        self.gaps_through(item.time.0)?;
        let Body::Json { is_first } = &mut self.body else {
            return self.row(rows::of_item(item, balance, &self.wallet, void_reason));
        };
        let comma = if std::mem::take(is_first) { "" } else { "," };
        Ok(write!(self.out, "{comma}\n{}", serde_json::to_string(&Explained { item, void_reason })?)?)
    }

    /// Returns the warnings about the result.
    pub fn end(
        mut self,
        head: &StatementHead,
        totals: &Totals,
        closing: Option<Sompi>,
    ) -> Result<Vec<String>> {
        self.gaps_through(u64::MAX)?;
        // The sums have no rows, or a spreadsheet's sum of a column would count everything twice.
        self.row(rows::of_period(head.to, "closing", closing, "", &self.wallet))?;
        let warnings = match self.body {
            Body::Csv => Vec::new(),
            Body::Json { .. } => {
                let Totals {
                    deposits, inherited, payments, fees, transfers, from_reserve, to_reserve, ..
                } = totals;
                let fields = json!({
                    "depositsSompi": deposits.to_string(), "paymentsSompi": payments.to_string(),
                    "feesSompi": fees.to_string(), "transfersSompi": transfers.to_string(),
                    "inheritedSompi": inherited.to_string(),
                    "fromReserveSompi": from_reserve.to_string(), "toReserveSompi": to_reserve.to_string(),
                    "closingSompi": closing.map(|balance| balance.0.to_string()),
                });
                writeln!(self.out, "\n],{}}}", inside(&fields))?;
                Vec::new()
            }
            Body::Xlsx(sheets) => sheets.save(&mut self.out)?,
        };
        self.out.flush()?;
        Ok(warnings)
    }

    /// Writes the rows of the gaps that have begun by this time.
    fn gaps_through(&mut self, at: u64) -> Result<()> {
        while let Some(gap) = self.gaps.pop_front_if(|gap| gap.from.0 <= at) {
            let memo = format!("items may be missing until {}", time(gap.to.0));
            self.row(rows::of_period(gap.from.0, "unaccounted", None, &memo, &self.wallet))?;
        }
        Ok(())
    }

    fn row(&mut self, cells: StatementRow) -> Result<()> {
        match &mut self.body {
            Body::Csv => write_line(&mut self.out, cells),
            Body::Json { .. } => Ok(()),
            Body::Xlsx(sheets) => sheets.add(cells),
        }
    }
}

fn write_line(out: &mut impl Write, cells: StatementRow) -> Result<()> {
    let mut line = csv::WriterBuilder::new().buffer_capacity(512).from_writer(Vec::new());
    line.write_record(cells.map(|cell| match cell {
        StatementCell::Empty => String::new(),
        StatementCell::Time(seconds) => time(seconds).to_string(),
        StatementCell::Amount(amount) => amount.to_kas(),
        StatementCell::Text(text) => as_text(&text),
    }))?;
    Ok(out.write_all(&line.into_inner()?)?)
}

/// The fields of an object without its braces.
fn inside(object: &Value) -> String {
    let text = object.to_string();
    text[1..text.len() - 1].to_owned()
}

#[cfg(test)]
mod tests {
    use igra_api::Amount;
    use igra_core::UnixSeconds;
    use igra_tx::TransactionId;

    use super::*;

    #[test]
    fn the_row_of_a_gap_stands_where_the_gap_begins() {
        for (gaps, items, expected) in [
            (vec![], vec![20], "opening deposit closing"),
            (vec![10], vec![10], "opening unaccounted deposit closing"),
            (vec![30], vec![20, 30, 40], "opening deposit unaccounted deposit deposit closing"),
            (vec![30, 50], vec![20, 60], "opening deposit unaccounted unaccounted deposit closing"),
            (vec![30, 90], vec![40], "opening unaccounted deposit unaccounted closing"),
            (vec![30], vec![], "opening unaccounted closing"),
        ] {
            assert_eq!(kinds_of_rows(&gaps, &items), expected);
        }
    }

    #[test]
    fn transfers_with_the_reserve_have_their_own_kinds_and_totals() {
        let (mut totals, mut kinds) =
            (Totals { balance: Some(Sompi::ZERO), ..Totals::default() }, Vec::new());
        for (kind, reserve, sompi) in [
            (Kind::Deposit, true, 8),
            (Kind::Deposit, false, 4),
            (Kind::Paid, true, 2),
            (Kind::Paid, false, 1),
        ] {
            let (transaction, amount) = (TransactionId::from_bytes([2; 32]), Some(Amount(Sompi(sompi))));
            let mut item = FeedItem::new(String::new(), kind, UnixSeconds(1), 0, transaction, amount);
            item.reserve = reserve;
            totals.add(&item).unwrap();
            if let [_, StatementCell::Text(kind), ..] = rows::of_item(&item, None, "", None) {
                kinds.push(kind);
            }
        }

        assert_eq!(kinds, ["from_reserve", "deposit", "to_reserve", "paid"]);
        assert_eq!((totals.from_reserve, totals.to_reserve, totals.balance), (8, 2, Some(Sompi(9))));
    }

    fn kinds_of_rows(gaps: &[u64], items: &[u64]) -> String {
        let unaccounted = gaps.iter().map(|at| FeedGap::new(UnixSeconds(*at), UnixSeconds(at + 5))).collect();
        let (group, member) = (GroupId::from_bytes([1; 32]), "alpha".to_owned());
        let head = StatementHead { group, member, from: 10, to: 100, opening: None, unaccounted };
        let (mut out, transaction) = (Vec::new(), TransactionId::from_bytes([2; 32]));
        let mut writer = StatementWriter::begin(&mut out, StatementFormat::Csv, &head, "").unwrap();
        for at in items {
            let item = FeedItem::new(at.to_string(), Kind::Deposit, UnixSeconds(*at), 0, transaction, None);
            writer.item(&item, None, None).unwrap();
        }
        writer.end(&head, &Totals::default(), None).unwrap();
        let text = String::from_utf8(out).unwrap();
        Vec::from_iter(text.lines().skip(1).filter_map(|line| line.split(',').nth(1))).join(" ")
    }
}
