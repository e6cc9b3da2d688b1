//! The page's sections with the latest final payments and voids.
//!
//! They come from the ledger, which survives restarts, and from the core if the ledger has not indexed them yet.

use std::{cmp::Reverse, collections::BTreeMap};

use igra_api::{FeedItem, FeedItemKind, RequestStop};
use igra_core::{Overview, SessionState, SessionView, UnixSeconds};
use igra_tx::{EventKey, TransactionId};
use maud::{Markup, html};

use super::{
    format,
    payments::{MAX_ENDED_ROWS, PaymentLabel},
    query_ledger,
};
use crate::api::{Api, ledger::with_requests, objections};

pub(super) struct Ended {
    of_ledger: Vec<FeedItem>,
    of_core: Vec<(UnixSeconds, SessionView)>,
    /// The cancels and vetoes of the void requests.
    stops: BTreeMap<EventKey, Vec<RequestStop>>,
}

struct EndedRow<'a> {
    at: UnixSeconds,
    named: PaymentLabel<'a>,
    transaction: Option<TransactionId>,
    is_void: bool,
}

impl Ended {
    pub(super) async fn read(api: &Api, overview: &Overview) -> Self {
        let (times, views): (Vec<UnixSeconds>, Vec<SessionView>) =
            overview.ended.iter().take(MAX_ENDED_ROWS).cloned().unzip();
        let views = with_requests(api, views).await;
        let of_ledger =
            query_ledger(api, |ledger| ledger.last_ended(MAX_ENDED_ROWS)).await.unwrap_or_default();
        let of_core = times.into_iter().zip(views).collect();
        let ended = Self { of_ledger, of_core, stops: BTreeMap::new() };
        let void = Vec::from_iter(ended.rows().iter().filter(|row| row.is_void).map(|row| row.named.event));
        let mut stops = BTreeMap::new();
        for event in void {
            let session = api.handle.session(event).await.ok().flatten();
            stops.extend(session.map(|view| (event, objections::of(&view))));
        }
        Self { stops, ..ended }
    }

    pub(super) fn section(&self, now: UnixSeconds) -> Markup {
        let (voided, paid): (Vec<_>, Vec<_>) =
            self.rows().into_iter().take(MAX_ENDED_ROWS).partition(|row| row.is_void);
        html! {
            (list("ended", "Recently paid", &paid, &self.stops, now))
            (list("voided", "Recently voided", &voided, &self.stops, now))
        }
    }

    /// The payments and voids, newest first.
    fn rows(&self) -> Vec<EndedRow<'_>> {
        let mut rows: Vec<EndedRow<'_>> = self.of_ledger.iter().filter_map(EndedRow::of_item).collect();
        for (at, view) in &self.of_core {
            let (named, is_void) = (PaymentLabel::of(view), view.state == SessionState::Void);
            match rows.iter().position(|row| row.named.event == view.event) {
                // Only the core knows the policy's names for recipients.
                Some(place) => rows[place].named.recipient_name = named.recipient_name,
                None => rows.push(EndedRow { at: *at, named, transaction: view.transaction, is_void }),
            }
        }
        rows.sort_by_key(|row| Reverse(row.at));
        rows
    }
}

impl<'a> EndedRow<'a> {
    fn of_item(item: &'a FeedItem) -> Option<Self> {
        let named = PaymentLabel {
            event: item.event?,
            amount: item.amount_sompi.map(|amount| amount.0),
            recipient: item.recipient.as_deref(),
            recipient_name: None,
            id: item.id.as_deref(),
            memo: item.memo.as_deref(),
        };
        let is_void = item.kind == FeedItemKind::Void;
        Some(Self { at: item.time, named, transaction: Some(item.transaction), is_void })
    }
}

fn list(
    id: &str,
    heading: &str,
    rows: &[EndedRow<'_>],
    stops: &BTreeMap<EventKey, Vec<RequestStop>>,
    now: UnixSeconds,
) -> Markup {
    html! {
        @if !rows.is_empty() {
            section aria-labelledby=(id) {
                h2 id=(id) { (heading) }
                table.payments {
                    thead { tr { th scope="col" { "Payment" } th scope="col" { "Transaction" } } }
                    tbody {
                        @for row in rows {
                            tr {
                                (row.named.cell())
                                td {
                                    @if row.is_void { p { "Void: can never be paid" } }
                                    @if let Some(stops) = stops.get(&row.named.event) { (format::stops(stops)) }
                                    @if let Some(transaction) = row.transaction { (format::id(&transaction.to_string())) }
                                    small { "final " (format::relative(row.at, now)) }
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}
