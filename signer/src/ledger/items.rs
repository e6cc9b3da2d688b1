//! Splits a ledger transaction into feed items: payments, voids, the fee, and a deposit or transfer.

use igra_api::{Amount, FeedItem, FeedItemKind, FeedOrigin, FeedVia, Open};
use igra_core::{StoredEnd, StoredTransaction, UnixSeconds, VerifiedEvent};
use igra_group::Sompi;
use igra_tx::{EventKey, Payment, ProposalKind, TransactionId};

use super::{
    Ledger, LedgerError, LedgerPosition,
    rows::{self, LedgerEntry, StoredVia},
};

#[derive(Clone, Copy, Debug)]
pub(crate) struct Deposit {
    pub transaction: TransactionId,
    pub amount: Sompi,
    pub seen: UnixSeconds,
    pub is_final: bool,
    pub via: Option<StoredVia>,
    pub is_from_reserve: bool,
}

impl Ledger {
    /// The last deposits that the chain still has, the newest one first.
    pub(crate) fn recent_deposits(&self) -> Result<Vec<Deposit>, LedgerError> {
        let (recent, mut deposits) = (self.state.borrow().deposits.clone(), Vec::new());
        for (transaction, seen) in recent {
            let via = self.value(&rows::via_key(&transaction))?;
            deposits.extend(self.transaction(&transaction)?.map(|stored| Deposit {
                transaction,
                amount: stored.received(),
                seen: UnixSeconds(seen),
                is_final: stored.is_final,
                via,
                is_from_reserve: self.is_from_reserve(via),
            }));
        }
        Ok(deposits)
    }

    /// The amounts of the items add up to the change of the balance, if that is known.
    pub(super) fn items(
        &self,
        place: LedgerPosition,
        booked: &LedgerEntry,
    ) -> Result<Vec<FeedItem>, LedgerError> {
        let stored = self.transaction(&place.transaction)?.ok_or(LedgerError::Unreadable)?;
        let (mut items, mut payments, time) = (Vec::new(), Vec::new(), booked.time);
        for event in &stored.events {
            let end = self.end(event)?.filter(|end| end.transaction == place.transaction);
            let payment = end.as_ref().and_then(|end| end.payment.clone());
            let named = match stored.kind {
                Some(ProposalKind::Void) => item(FeedItemKind::Void, Some(Sompi::ZERO), place, time),
                _ => {
                    payments.push(payment.clone());
                    item(FeedItemKind::Paid, payment.as_ref().map(|it| it.amount), place, time)
                }
            };
            let mut named = self.of_event(named, event, self.request_for_display(event)?, end.as_ref());
            named.approved_by = self.approvers(event)?;
            items.push(named);
        }
        let fee = self.fee(&stored, booked, &payments);
        if !stored.spends.is_empty() && fee != Some(Sompi::ZERO) {
            items.push(item(FeedItemKind::Fee, fee, place, time));
        }
        let Some(spent) = booked.spent else { return Ok(items) };
        let named = sum(payments.iter().flatten()).saturating_add(fee.unwrap_or_default());
        let explained = stored.received().saturating_add(named);
        let rest = Sompi(explained.0.abs_diff(spent.0));
        if explained > spent {
            let via = self.value(&rows::via_key(&place.transaction))?;
            let mut received = self.deposit(rest, via, stored.is_inherited, place, time);
            if payments.iter().flatten().any(|payment| payment.recipient == self.wallet) {
                received.via = Some(Open::Known(FeedVia::OwnPayment));
            }
            items.push(received);
        } else if rest != Sompi::ZERO {
            items.push(item(FeedItemKind::Transfer, Some(rest), place, time));
        }
        Ok(items)
    }

    /// Adds the known details of the request that an item pays or voids.
    pub(super) fn of_event(
        &self,
        mut item: FeedItem,
        event: &EventKey,
        asked: Option<VerifiedEvent>,
        end: Option<&StoredEnd>,
    ) -> FeedItem {
        let payment = end.and_then(|end| end.payment.as_ref());
        item.key = format!("{}:{event}", <&str>::from(item.kind));
        item.event = Some(*event);
        item.source = asked.as_ref().map(|asked| asked.source.0.clone());
        item.id = asked.as_ref().and_then(|asked| asked.evidence.request_id());
        item.recipient = payment.and_then(|payment| payment.recipient.to_address(self.network));
        item.reserve =
            item.kind == FeedItemKind::Paid && payment.is_some_and(|paid| self.is_reserve(&paid.recipient));
        // Other members may have paid another request with this id.
        if let Some(asked) = asked.filter(|asked| end.is_some_and(|end| end.fits(&asked.payment))) {
            let signed = igra_events::SignedRequest::decode(&asked.evidence.bytes).ok();
            item.requested_by =
                signed.into_iter().flat_map(|it| it.approvals).map(|it| it.approver).collect();
            item.memo = Some(asked.memo);
        }
        item
    }

    pub(super) fn deposit(
        &self,
        amount: Sompi,
        via: Option<StoredVia>,
        is_inherited: bool,
        place: LedgerPosition,
        time: u64,
    ) -> FeedItem {
        let mut deposit = item(FeedItemKind::Deposit, Some(amount), place, time);
        deposit.reserve = self.is_from_reserve(via);
        let inherited = is_inherited.then_some(FeedOrigin::Predecessor);
        deposit.origin = inherited.or(deposit.reserve.then_some(FeedOrigin::Reserve)).map(Open::Known);
        let via = match via {
            None => FeedVia::Unknown,
            Some(StoredVia::Direct | StoredVia::ScriptHash(_)) => FeedVia::Direct,
            Some(StoredVia::Mining) => FeedVia::Mining,
            Some(StoredVia::Account(account, coin)) => {
                (deposit.account, deposit.deposit_outpoint) = (Some(account), Some(coin.to_string()));
                FeedVia::Account
            }
        };
        deposit.via = Some(Open::Known(via));
        deposit
    }

    fn fee(
        &self,
        stored: &StoredTransaction,
        booked: &LedgerEntry,
        payments: &[Option<Payment>],
    ) -> Option<Sompi> {
        // Earlier versions did not store the outputs' sum. The signers' transactions have only payments and change.
        let is_plain = stored.kind.is_some_and(|kind| kind != ProposalKind::Migrate);
        let to_others = sum(payments.iter().flatten().filter(|payment| payment.recipient != self.wallet));
        let plain = (is_plain && payments.iter().all(Option::is_some))
            .then(|| stored.received().saturating_add(to_others));
        let outputs = booked.outputs.or(plain)?;
        Some(booked.spent?.checked_sub(outputs).unwrap_or_default())
    }
}

pub(super) fn item(kind: FeedItemKind, amount: Option<Sompi>, place: LedgerPosition, time: u64) -> FeedItem {
    let key = format!("{}:{}", <&str>::from(kind), place.transaction);
    FeedItem::new(key, kind, UnixSeconds(time), place.daa_score, place.transaction, amount.map(Amount))
}

fn sum<'a>(payments: impl Iterator<Item = &'a Payment>) -> Sompi {
    payments.fold(Sompi::ZERO, |sum, payment| sum.saturating_add(payment.amount))
}
