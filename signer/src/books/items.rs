//! Takes a booked transaction apart into items: what it paid, what it cost, and what it brought.

use igra_core::{StoredEnd, StoredTransaction, UnixSeconds};
use igra_group::Sompi;
use igra_tx::{EventKey, Payment, ProposalKind, TransactionId};
use schemars::JsonSchema;
use serde::Serialize;

use super::{Books, BooksError, Place, rows::Booked};

/// One final fact about the group's money. It never changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "FeedItem")]
pub(crate) struct Item {
    /// No other item has this key, and every member gives it the same one.
    pub key: String,
    pub kind: ItemKind,
    /// The latest time of a block of the chain, up to the one that accepted the transaction. It never goes back.
    pub time: UnixSeconds,
    pub daa_score: u64,
    pub transaction: TransactionId,
    /// How much came for a deposit, and otherwise how much left. Null if this member does not know.
    pub amount_sompi: Option<String>,
    /// The event that is paid or void.
    pub event: Option<EventKey>,
    /// Null if this member never had the request.
    pub source: Option<String>,
    /// The id that the client gave the request.
    pub id: Option<String>,
    pub recipient: Option<String>,
    pub memo: Option<String>,
    /// Where a deposit came from, if it is not new money. Do not credit such a deposit to a customer.
    pub origin: Option<Origin>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "FeedOrigin")]
pub(crate) enum Origin {
    /// The group's predecessor has moved its balance here.
    Predecessor,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[schemars(rename = "FeedItemKind")]
pub(crate) enum ItemKind {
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

/// A deposit for the page.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Deposit {
    pub transaction: TransactionId,
    pub amount: Sompi,
    pub seen: UnixSeconds,
    pub is_final: bool,
}

impl Books {
    /// The last deposits that the chain still has, the newest one first.
    pub(crate) fn recent_deposits(&self) -> Result<Vec<Deposit>, BooksError> {
        let (recent, mut deposits) = (self.state.borrow().deposits.clone(), Vec::new());
        for (transaction, seen) in recent {
            deposits.extend(self.transaction(&transaction)?.map(|stored| Deposit {
                transaction,
                amount: stored.received(),
                seen: UnixSeconds(seen),
                is_final: stored.is_final,
            }));
        }
        Ok(deposits)
    }

    /// The amounts of the items add up to the change of the balance, if that is known.
    pub(super) fn items(&self, place: Place, booked: &Booked) -> Result<Vec<Item>, BooksError> {
        let stored = self.transaction(&place.transaction)?.ok_or(BooksError::Unreadable)?;
        let (mut items, mut payments) = (Vec::new(), Vec::new());
        for event in &stored.events {
            let end = self.end(event)?.filter(|end| end.transaction == place.transaction);
            let payment = end.as_ref().and_then(|end| end.payment.clone());
            let item = match stored.kind {
                Some(ProposalKind::Void) => Item::new(ItemKind::Void, Some(Sompi::ZERO), place, booked),
                _ => {
                    payments.push(payment.clone());
                    Item::new(ItemKind::Paid, payment.as_ref().map(|it| it.amount), place, booked)
                }
            };
            items.push(self.of_event(item, event, end.as_ref())?);
        }
        let fee = self.fee(&stored, booked, &payments);
        if !stored.spends.is_empty() && fee != Some(Sompi::ZERO) {
            items.push(Item::new(ItemKind::Fee, fee, place, booked));
        }
        let Some(spent) = booked.spent else { return Ok(items) };
        let named = sum(payments.iter().flatten()).saturating_add(fee.unwrap_or_default());
        let explained = stored.received().saturating_add(named);
        let rest = Some(Sompi(explained.0.abs_diff(spent.0)));
        let kind = if explained > spent { ItemKind::Deposit } else { ItemKind::Transfer };
        let origin = stored.is_inherited.then_some(Origin::Predecessor);
        items.extend((explained != spent).then(|| Item { origin, ..Item::new(kind, rest, place, booked) }));
        Ok(items)
    }

    fn of_event(&self, item: Item, event: &EventKey, end: Option<&StoredEnd>) -> Result<Item, BooksError> {
        let (asked, payment) = (self.asked(event)?, end.and_then(|end| end.payment.as_ref()));
        Ok(Item {
            key: format!("{}:{event}", <&str>::from(item.kind)),
            event: Some(*event),
            source: asked.as_ref().map(|asked| asked.source.0.clone()),
            id: asked.as_ref().and_then(|asked| asked.evidence.request_id()),
            recipient: payment.and_then(|payment| payment.recipient.to_address(self.network)),
            // Other members may have paid another request with this id.
            memo: asked
                .filter(|asked| end.is_some_and(|end| end.fits(&asked.payment)))
                .map(|asked| asked.memo),
            ..item
        })
    }

    fn fee(
        &self,
        stored: &StoredTransaction,
        booked: &Booked,
        payments: &[Option<Payment>],
    ) -> Option<Sompi> {
        // Earlier versions did not note the outputs. The signers' own transactions have only payments and change.
        let is_plain = stored.kind.is_some_and(|kind| kind != ProposalKind::Migrate);
        let to_others = sum(payments.iter().flatten().filter(|payment| payment.recipient != self.wallet));
        let plain = (is_plain && payments.iter().all(Option::is_some))
            .then(|| stored.received().saturating_add(to_others));
        let outputs = booked.outputs.or(plain)?;
        Some(booked.spent?.checked_sub(outputs).unwrap_or_default())
    }
}

impl Item {
    fn new(kind: ItemKind, amount: Option<Sompi>, place: Place, booked: &Booked) -> Self {
        Self {
            key: format!("{}:{}", <&str>::from(kind), place.transaction),
            kind,
            time: UnixSeconds(booked.time),
            daa_score: place.daa_score,
            transaction: place.transaction,
            amount_sompi: amount.map(|amount| amount.0.to_string()),
            event: None,
            source: None,
            id: None,
            recipient: None,
            memo: None,
            origin: None,
        }
    }
}

fn sum<'a>(payments: impl Iterator<Item = &'a Payment>) -> Sompi {
    payments.fold(Sompi::ZERO, |sum, payment| sum.saturating_add(payment.amount))
}
