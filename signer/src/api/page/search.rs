//! Finds payments by the id of a request, by an event key or by a transaction id, and deposits by the customer's
//! transaction or address.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::try_join_all;
use igra_api::RequestStop;
use igra_core::{Explanation, Overview, RefusedEvent, SessionView, SourceName, UnixSeconds};
use igra_group::Network;
use igra_tx::{EventKey, Script, TransactionId};

use super::query_ledger;
use crate::{
    api::{Api, error::ApiError, ledger::with_requests, objections},
    ledger::{DepositQuery, Forwarded, Ledger, LedgerError, LedgerPosition, Located},
    runtime::handle::NoAnswer,
};

/// The most payments of one transaction, and the most deposits, that are looked up.
pub(super) const MOST: usize = 20;
/// The most queries that a search puts into the main loop's queue at once. Other readers need the rest of the queue.
const AT_ONCE: usize = 16;

pub(super) struct SearchResults {
    pub kind: TextKind,
    pub transaction: Option<Located>,
    pub forwarded: Forwarded,
    pub payments: Vec<PaymentMatch>,
    /// The latest denial of each matching request that this member rejected and did not store.
    pub refused: Vec<RefusedEvent>,
}

/// What a search text could be, besides the id of a request.
#[derive(Clone, Copy)]
pub(super) enum TextKind {
    Hash,
    Address,
    GroupAddress,
    InvalidAddress,
    Other,
}

pub(super) struct PaymentMatch {
    pub view: SessionView,
    pub explanation: Explanation,
    /// The request's cancels and vetoes, except those that the explanation names.
    pub stops: Vec<RequestStop>,
    /// When the chain accepted its transaction, if that is final.
    pub accepted: Option<UnixSeconds>,
}

/// An id may look like a hash, so the text is tried as everything that it could be.
pub(super) async fn find(api: &Api, overview: &Overview, text: &str) -> Result<SearchResults, ApiError> {
    let sources = sources_by_key(api, overview, text);
    let mut keys: BTreeSet<EventKey> = sources.keys().copied().collect();
    let mut transaction = None;
    if let Some(id) = hash(text) {
        transaction = query_ledger(api, move |ledger| ledger.locate(id)).await?;
        keys.insert(EventKey(id.0));
        keys.extend(events_of(id, transaction.as_ref(), overview));
    }
    let (views, explanations) = explain_all(api, Vec::from_iter(keys.iter().copied())).await?;
    let views = with_requests(api, views).await;
    let times = accepted_at(api, &views).await;
    let mut payments = Vec::new();
    for (place, (mut view, mut explanation)) in views.into_iter().zip(explanations).enumerate() {
        if let Some(source) = sources.get(&view.event) {
            (view.source, view.id) = (Some(source.clone()), Some(text.to_owned()));
        }
        keys.remove(&view.event);
        let mut stopped = objections::of(&view);
        match objections::advice(view.state, &stopped) {
            Some(advice) => explanation.text = advice,
            None => {
                let named = view.denial.as_ref().and_then(|it| RequestStop::named_by(explanation.reason, it));
                stopped.retain(|stop| Some(stop) != named.as_ref());
            }
        }
        let accepted = times.get(place).copied().flatten();
        payments.push(PaymentMatch { view, explanation, stops: stopped, accepted });
    }
    let refused = overview.refused.iter().filter(|refused| keys.remove(&refused.event)).cloned().collect();
    let (kind, query) = classify(text, api.identity.network, &overview.group.address);
    let forwarded = match query {
        Some(query) => query_ledger(api, move |ledger| ledger.find_deposits(&query, MOST)).await?,
        None => Forwarded::default(),
    };
    Ok(SearchResults { kind, transaction, forwarded, payments, refused })
}

fn classify(text: &str, network: Network, group_address: &str) -> (TextKind, Option<DepositQuery>) {
    // QR codes have addresses in capitals, and an outpoint is `TRANSACTION:INDEX`.
    let text = text.to_ascii_lowercase();
    if let Some(id) = text.split(':').next().and_then(hash) {
        return (TextKind::Hash, Some(DepositQuery::Transaction(id)));
    }
    match Script::of_address(network, &text) {
        Ok(_) if text == group_address => (TextKind::GroupAddress, None),
        Ok(script) => (TextKind::Address, Some(DepositQuery::Address(script))),
        Err(_) if text.starts_with("kaspa") && text.contains(':') => (TextKind::InvalidAddress, None),
        Err(_) => (TextKind::Other, None),
    }
}

/// The event key that a request with this id has under each current or former source.
fn sources_by_key(api: &Api, overview: &Overview, id: &str) -> BTreeMap<EventKey, SourceName> {
    let key = |source: &SourceName| EventKey::of_request(api.identity.network, &source.0, id);
    overview.group.known_sources.iter().map(|source| (key(source), source.clone())).collect()
}

/// Explorers of other chains write the id of a bridge message with `0x`.
fn hash(text: &str) -> Option<TransactionId> {
    let text = text.to_ascii_lowercase();
    text.strip_prefix("0x").unwrap_or(&text).parse().ok()
}

/// The requests that a transaction names. Until the chain accepts it, they are found only among the waiting payments.
fn events_of(id: TransactionId, located: Option<&Located>, overview: &Overview) -> Vec<EventKey> {
    if let Some(located) = located {
        return located.stored.events.iter().take(MOST).copied().collect();
    }
    let waiting = overview.waiting.iter().flat_map(|some| &some.events);
    waiting.filter(|view| view.transaction == Some(id)).map(|view| view.event).take(MOST).collect()
}

/// Returns the state and explanation of each request, except for requests that this member does not know.
async fn explain_all(
    api: &Api,
    keys: Vec<EventKey>,
) -> Result<(Vec<SessionView>, Vec<Explanation>), NoAnswer> {
    let mut known = Vec::new();
    for some in keys.chunks(AT_ONCE) {
        let questions = Vec::from_iter(some.iter().map(|key| api.handle.explain(*key)));
        let answers = try_join_all(questions).await?;
        known.extend(answers.into_iter().flatten());
    }
    Ok(known.into_iter().unzip())
}

/// When each payment was accepted. Empty if the ledger cannot be read, which must not hide the state of a payment.
async fn accepted_at(api: &Api, views: &[SessionView]) -> Vec<Option<UnixSeconds>> {
    let places: Vec<Option<LedgerPosition>> = views.iter().map(place_of).collect();
    let read = move |ledger: &Ledger| -> Result<Vec<Option<UnixSeconds>>, LedgerError> {
        places.into_iter().map(|place| place.map_or(Ok(None), |place| ledger.time_at(place))).collect()
    };
    query_ledger(api, read).await.unwrap_or_default()
}

fn place_of(view: &SessionView) -> Option<LedgerPosition> {
    Some(LedgerPosition { daa_score: view.accepted_daa?, transaction: view.transaction? })
}
