//! Accepts a payment request from a client. HTTP, JSON-RPC and `events.folder` share this code, and so its responses.

use std::{num::NonZero, sync::LazyLock};

use axum::http::StatusCode;
use governor::{DefaultKeyedRateLimiter, Quota, RateLimiter};
use igra_api::{ErrorCode, Receipt};
use igra_core::{Intake, SessionState, SessionView};
use igra_events::{ProvenEvent, Submission, VerifyError};
use igra_tx::{EventKey, PayloadHash, TransactionId};

use super::{Api, error::ApiError};
use crate::{
    date::utc_now,
    metrics::EventOutcome,
    runtime::handle::{NoAnswer, Submitted},
};

/// Limits how many new requests per second are logged at `info`, because hundreds would fill the log. Each caller has
/// its own limit, so that a busy caller cannot hide the use of a leaked token.
static LOGGED: LazyLock<DefaultKeyedRateLimiter<Option<String>>> =
    LazyLock::new(|| RateLimiter::keyed(Quota::per_second(NonZero::new(10).expect("10 is not 0"))));

impl Api {
    /// Verifies a payment request and passes it to the main loop. The status says whether the request is new.
    pub(super) async fn submit(
        &self,
        parsed: Result<Submission, VerifyError>,
        caller: Option<&str>,
    ) -> Result<(StatusCode, Receipt), ApiError> {
        let event = parsed
            .and_then(|submission| self.verify(submission))
            .inspect_err(|_| self.metrics.event(EventOutcome::Invalid))?;
        let (key, source, id) = (event.payment.event, event.source.clone(), event.evidence.request_id());
        let (recipient, amount, deadline) =
            (event.payment.recipient.clone(), event.payment.amount, event.deadline);
        let submitted = self.handle.submit(event).await;
        if matches!(submitted, Err(NoAnswer::Moved)) {
            let group = self.handle.group().await?;
            return Err(ApiError::moved(&group, "send the request there, with the same id"));
        }
        let (intake, session) = match submitted? {
            Submitted::Halted(halt) => return Err(ApiError::halted(&halt)),
            Submitted::Answered(intake, session) => (intake, session),
        };
        // `session` is more recent than `intake`: a new request may already be held or approved.
        let receipt = |state, transaction| {
            let state = session.as_ref().map_or(state, |session| session.state);
            Receipt::new(key, Some(source.clone()), id.clone(), state, transaction)
        };
        match intake {
            Intake::New => {
                match is_logged(caller) {
                    true => tracing::info!(event = %key, caller, "a client sent a payment request"),
                    false => tracing::debug!(event = %key, caller, "a client sent a payment request"),
                }
                Ok((StatusCode::ACCEPTED, receipt(SessionState::Verified, None)))
            }
            Intake::Same(state) => {
                self.metrics.event(EventOutcome::Same);
                Ok((StatusCode::OK, receipt(state, None)))
            }
            Intake::Final(transaction) => {
                self.metrics.event(EventOutcome::Same);
                if session.as_deref().is_some_and(is_paid_with_unknown_amount) {
                    return Err(payment_unknown(key, transaction));
                }
                Ok((StatusCode::OK, receipt(SessionState::Paid, Some(transaction))))
            }
            Intake::Replayed { first } => {
                self.metrics.event(EventOutcome::Replayed);
                tracing::warn!(event = %key, caller, "a client sent a known request id with different content");
                let differs = session.as_deref().and_then(|old| {
                    let fields = [
                        ("amount", old.amount? != amount),
                        ("recipient", old.recipient != recipient.to_address(self.identity.network)),
                        ("deadline", old.own_deadline != deadline),
                        ("memo", true),
                    ];
                    fields.into_iter().find_map(|(field, differs)| differs.then_some(field))
                });
                Err(replayed(key, first, session.as_deref(), differs))
            }
            Intake::Full { waiting } => {
                tracing::warn!(
                    event = %key, caller, waiting,
                    "rejected a payment request: its source has too many open requests"
                );
                Err(ApiError::too_many_waiting(&source.0, waiting))
            }
            Intake::Denied(denial) => {
                tracing::info!(
                    event = %key, caller, code = denial.code.as_str(),
                    "a client sent a payment request that is denied"
                );
                let recipient = recipient.to_address(self.identity.network);
                Err(ApiError::denied(denial, recipient.as_deref()).with("event", key.to_string()))
            }
        }
    }

    pub(super) fn verify(&self, submission: Submission) -> Result<ProvenEvent, VerifyError> {
        (self.verifier)().verify_submission(submission, utc_now())
    }
}

/// Whether the payment is known only from a payment history that lacks its amount.
fn is_paid_with_unknown_amount(session: &SessionView) -> bool {
    session.state == SessionState::Paid && session.amount.is_none()
}

fn payment_unknown(key: EventKey, transaction: TransactionId) -> ApiError {
    let message = format!(
        "transaction {transaction} paid this id, but this member does not know the recipient and the \
         amount: query another member, or look up the transaction"
    );
    ApiError::new(StatusCode::CONFLICT, ErrorCode::PaymentUnknown, message)
        .with("event", key.to_string())
        .with("transaction", transaction.to_string())
}

fn replayed(
    key: EventKey,
    first: PayloadHash,
    session: Option<&SessionView>,
    differs: Option<&str>,
) -> ApiError {
    let message = format!(
        "this id was already used with a different {}, and only the first request counts",
        differs.unwrap_or("payload")
    );
    let error = ApiError::new(StatusCode::CONFLICT, ErrorCode::EventReplayed, message)
        .with("event", key.to_string())
        .with("firstPayload", first.to_string());
    match session.and_then(|session| session.first_seen) {
        Some(first_seen) => error.with("firstSeen", first_seen.0),
        None => error,
    }
}

fn is_logged(caller: Option<&str>) -> bool {
    LOGGED.check_key(&caller.map(str::to_owned)).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_busy_caller_does_not_hide_another_one_from_the_log() {
        assert!((0..1_000).any(|_| !is_logged(Some("busy"))));

        assert!(is_logged(Some("rare")));
    }
}
