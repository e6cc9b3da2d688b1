//! Reads the ledger for the API's responses.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use axum::http::StatusCode;
use igra_api::{ErrorCode, EventAnswer};
use igra_core::{GroupView, SessionView, VerifiedEvent};
use igra_tx::{EventKey, TransactionId};
use tokio::time::timeout;

use super::{Api, error::ApiError};
use crate::{
    ledger::{Ledger, LedgerError},
    log::in_one_line,
    runtime::handle::{NoAnswer, on_reader_thread},
};

/// How long a response waits for the ledger to catch up with the audit log.
const LEDGER_TIMEOUT: Duration = Duration::from_secs(3);

/// Waits until the ledger has indexed the audit log's current head. Returns the ledger and the group's state.
pub(super) async fn caught_up(api: &Api) -> Result<(Arc<Ledger>, GroupView), ApiError> {
    let ledger = api.handle.ledger().ok_or(NoAnswer::Stopping)?;
    let group = api.handle.group().await?;
    let head = group.members.iter().find(|member| member.index == group.me).and_then(|me| me.audit);
    timeout(LEDGER_TIMEOUT, ledger.until_entry(head.map_or(0, |head| head.number))).await.map_err(|_| {
        let message = "the member's ledger has not caught up with its audit log yet: try again";
        ApiError::new(StatusCode::SERVICE_UNAVAILABLE, ErrorCode::Late, message)
            .with("withinMs", LEDGER_TIMEOUT.as_millis() as u64)
    })?;
    Ok((ledger, group))
}

/// Adds source, id and memo from the audit log to finished payment requests, for which the core has dropped them.
pub(super) async fn with_requests(api: &Api, mut sessions: Vec<SessionView>) -> Vec<SessionView> {
    let ended: Vec<EventKey> = sessions.iter().filter(|it| it.source.is_none()).map(|it| it.event).collect();
    if let Some(ledger) = api.handle.ledger().filter(|_| !ended.is_empty()) {
        let asked = read_ledger(&ledger, move |ledger| {
            ended.iter().map(|event| ledger.request_for_display(event)).collect()
        });
        // An unreadable audit entry must not hide the state of a payment.
        let asked: Vec<Option<VerifiedEvent>> = asked.await.unwrap_or_default();
        for (session, asked) in sessions.iter_mut().filter(|it| it.source.is_none()).zip(asked) {
            let Some(asked) = asked else { continue };
            (session.source, session.id) = (Some(asked.source), asked.evidence.request_id());
            session.memo = (session.payload == Some(asked.payment.payload)).then_some(asked.memo);
        }
    }
    sessions
}

/// Adds the output index of each payment that the chain has accepted.
pub(super) async fn add_outputs(api: &Api, answers: &mut [EventAnswer]) {
    let accepted = |answer: &EventAnswer| answer.accepted_daa.and(answer.transaction);
    let transactions: BTreeSet<TransactionId> = answers.iter().filter_map(accepted).collect();
    let Some(ledger) = api.handle.ledger().filter(|_| !transactions.is_empty()) else { return };
    let paid = read_ledger(&ledger, move |ledger| {
        transactions.into_iter().map(|id| ledger.paid_by(&id).map(|events| (id, events))).collect()
    });
    // An unreadable ledger must not hide the state of a payment.
    let paid: BTreeMap<TransactionId, Vec<EventKey>> = paid.await.unwrap_or_default();
    for answer in answers {
        let events = accepted(answer).and_then(|id| paid.get(&id));
        let index = events.and_then(|events| events.iter().position(|event| *event == answer.event));
        answer.output_index = index.map(|index| index as u32);
    }
}

pub(crate) async fn read_ledger<T: Send + 'static>(
    ledger: &Arc<Ledger>,
    read: impl FnOnce(&Ledger) -> Result<T, LedgerError> + Send + 'static,
) -> Result<T, ApiError> {
    let ledger = ledger.clone();
    let read = on_reader_thread(move || read(&ledger)).await?;
    read.map_err(|error| ApiError::new(StatusCode::CONFLICT, ErrorCode::AuditUnreadable, in_one_line(&error)))
}
