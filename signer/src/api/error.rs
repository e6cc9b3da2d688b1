//! The API's error responses: a status, a stable code, a message, and details for programs.

use axum::{
    http::{HeaderValue, StatusCode, header::RETRY_AFTER},
    response::{IntoResponse, Response},
};
use igra_api::{ErrorCode, Refusal, refusal::Code};
use igra_config::Role;
use igra_core::{Denial, DenialCode, GroupView, Halt, Ignored, UnixSeconds};
use igra_events::{VerifyCode, VerifyError};
use serde_json::{Value, json};

use super::{MAX_BODY_BYTES, REQUEST_TIMEOUT};
use crate::{
    date,
    runtime::handle::{LOOP_TIMEOUT, NoAnswer, QUEUE},
};

/// An error response. The `frame` middleware writes its body, because only that layer knows the request id.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ApiError {
    pub status: StatusCode,
    pub refusal: Box<Refusal>,
}

impl ApiError {
    pub(super) fn new(status: StatusCode, code: impl Code, message: impl Into<String>) -> Self {
        Self { status, refusal: Box::new(Refusal::new(status.as_u16(), code, message)) }
    }

    pub(crate) fn bad_request(code: impl Code, field: &str, message: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, code, message).with("field", field)
    }

    /// The query or the body does not have the form that the route expects.
    pub(super) fn malformed(message: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, VerifyCode::MalformedRequest, message)
    }

    pub(super) fn forbidden(message: impl Into<String>) -> Self {
        Self::new(StatusCode::FORBIDDEN, ErrorCode::Forbidden, message)
    }

    /// The core has ignored an admin command.
    pub(super) fn nothing_to_do(why: &Ignored, message: &str) -> Self {
        Self::new(StatusCode::CONFLICT, ErrorCode::NothingToDo, message).with("why", why.as_str())
    }

    pub(super) fn unknown_event() -> Self {
        Self::new(
            StatusCode::NOT_FOUND,
            ErrorCode::UnknownEvent,
            "this signer has no payment request with this event key",
        )
    }

    pub(crate) fn lacks_role(role: Role) -> Self {
        let role = role.as_str();
        Self::forbidden(format!("the token lacks the role {role}")).with("role", role)
    }

    pub(super) fn halted(halt: &Halt) -> Self {
        let message = "the signer is halted and accepts no payment requests";
        Self::new(StatusCode::SERVICE_UNAVAILABLE, ErrorCode::Stopped, message)
            .with("cause", halt.cause.as_str())
            .with("since", halt.since.0)
    }

    /// The group has moved to a successor. `this` advises the caller what to do there.
    pub(super) fn moved(group: &GroupView, this: &str) -> Self {
        let message = format!("the group has moved to {}: {this}", group.successor_in_words());
        let error = Self::new(StatusCode::GONE, ErrorCode::GroupMoved, message);
        group
            .successor
            .iter()
            .fold(error, |error, successor| error.with("successor", successor.address.as_str()))
    }

    /// A source has reached its limit of open payment requests. Some of them finish soon, so the client should retry.
    pub(super) fn too_many_waiting(source: &str, allowed: usize) -> Self {
        let message = format!(
            "the limit of {allowed} open payment requests is reached: try again when some of them are paid"
        );
        Self::new(StatusCode::SERVICE_UNAVAILABLE, ErrorCode::TooManyWaiting, message)
            .with("source", source)
            .with("allowed", allowed)
    }

    pub(super) fn with(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.refusal.details.insert(name.to_owned(), value.into());
        self
    }

    /// For error responses from libraries, which have only a status.
    pub(crate) fn of_status(status: StatusCode) -> Self {
        let (code, message) = match status {
            StatusCode::NOT_FOUND => (ErrorCode::NotFound, "no route has this path"),
            StatusCode::METHOD_NOT_ALLOWED => {
                (ErrorCode::MethodNotAllowed, "this HTTP method is not allowed for this path")
            }
            StatusCode::REQUEST_TIMEOUT => (ErrorCode::Timeout, "the request took too long"),
            StatusCode::PAYLOAD_TOO_LARGE => (ErrorCode::BodyTooLarge, "the body is larger than 32 KiB"),
            StatusCode::TOO_MANY_REQUESTS => (ErrorCode::RateLimited, "too many requests from this address"),
            StatusCode::SERVICE_UNAVAILABLE => {
                (ErrorCode::Unavailable, "the signer is temporarily unavailable")
            }
            status if status.is_client_error() => {
                return Self::new(status, VerifyCode::MalformedRequest, "the request is malformed");
            }
            _ => (ErrorCode::Internal, "the signer had an internal error"),
        };
        let error = Self::new(status, code, message);
        match status {
            StatusCode::REQUEST_TIMEOUT => error.with("withinMs", REQUEST_TIMEOUT.as_millis() as u64),
            StatusCode::PAYLOAD_TOO_LARGE => error.with("allowedBytes", MAX_BODY_BYTES),
            _ => error,
        }
    }

    /// The error as JSON, for one item of a JSON-RPC batch or of a file in `events.folder`.
    pub(super) fn of_item(self) -> Value {
        json!(self.refusal)
    }

    pub(super) fn body(self, timestamp: String, request_id: &str) -> Value {
        let Refusal { code, message, details, .. } = *self.refusal;
        json!({"code": code, "message": message, "timestamp": timestamp, "requestId": request_id, "details": details})
    }
}

impl From<VerifyError> for ApiError {
    fn from(bad: VerifyError) -> Self {
        let status = if bad.code == VerifyCode::EvidenceTooLarge {
            StatusCode::PAYLOAD_TOO_LARGE
        } else {
            StatusCode::BAD_REQUEST
        };
        let error = Self::new(status, bad.code, bad.message);
        match bad.field {
            Some(field) => error.with("field", field),
            None => error,
        }
    }
}

impl ApiError {
    /// The policy denies a payment to this recipient.
    pub(super) fn denied(denial: Denial, recipient: Option<&str>) -> Self {
        let code = denial.code;
        let igra_api::Denial { rule, actual, allowed, .. } = igra_api::Denial::new(denial, recipient);
        // For a deadline, both values are Unix seconds. For a cancel, `allowed` is the time of the cancel.
        let as_date = |seconds: &str| seconds.parse().map(UnixSeconds).map(date::time);
        let message = match (code, as_date(&allowed), as_date(&actual)) {
            (DenialCode::DeadlinePassed, Ok(deadline), Ok(now)) => {
                format!("the request's deadline passed at {deadline}; this member's clock showed {now}")
            }
            (DenialCode::Cancelled, Ok(time), _) => format!("the request was cancelled at {time} {actual}"),
            (DenialCode::IdOfOtherSource, _, _) => format!(
                "the source {actual} has used this id, and may have paid it: look it up with `igra-signer debug \
                 inspect-request --source {actual} --id ID`, and use another id only for a different invoice"
            ),
            _ => format!(
                "denied by the policy's rule {rule}: the actual value is {actual}, the \
                 allowed value is {allowed}"
            ),
        };
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, code, message)
            .with("rule", rule)
            .with("actual", actual)
            .with("allowed", allowed)
    }
}

impl From<NoAnswer> for ApiError {
    fn from(error: NoAnswer) -> Self {
        let refused = |code| Self::new(StatusCode::SERVICE_UNAVAILABLE, code, error.to_string());
        match error {
            NoAnswer::Busy => refused(ErrorCode::Busy).with("waiting", QUEUE),
            NoAnswer::Stopping => refused(ErrorCode::Stopping),
            NoAnswer::DiskNearlyFull => refused(ErrorCode::DiskNearlyFull),
            NoAnswer::Moved => Self::new(StatusCode::GONE, ErrorCode::GroupMoved, error.to_string()),
            NoAnswer::Late => refused(ErrorCode::Late).with("withinMs", LOOP_TIMEOUT.as_millis() as u64),
        }
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let mut response = self.status.into_response();
        if self.status == StatusCode::SERVICE_UNAVAILABLE {
            response.headers_mut().insert(RETRY_AFTER, HeaderValue::from_static("1"));
        }
        response.extensions_mut().insert(self);
        response
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_passed_deadline_is_a_date_for_people_and_seconds_for_programs() {
        let error = ApiError::denied(
            Denial {
                code: DenialCode::DeadlinePassed,
                rule: "deadline".to_owned(),
                actual: "1790000060".to_owned(),
                allowed: "1790000000".to_owned(),
            },
            None,
        );
        assert_eq!(
            error.refusal.message,
            "the request's deadline passed at 2026-09-21T14:13:20Z; this member's clock showed \
             2026-09-21T14:14:20Z"
        );
        assert_eq!(error.refusal.details["allowed"], "1790000000");
    }

    #[test]
    fn the_error_for_a_cancelled_request_has_the_date_of_the_cancel() {
        let (rule, actual, allowed) = ("cancel".into(), "by anna: twice".into(), "1790000000".into());
        let error = ApiError::denied(Denial { code: DenialCode::Cancelled, rule, actual, allowed }, None);
        assert_eq!(error.refusal.message, "the request was cancelled at 2026-09-21T14:13:20Z by anna: twice");
    }

    #[test]
    fn a_client_with_too_many_open_events_is_told_to_try_again() {
        let response = ApiError::too_many_waiting("desk", 10_000).into_response();
        assert_eq!(response.status(), StatusCode::SERVICE_UNAVAILABLE);
        assert_eq!(response.headers()[RETRY_AFTER], "1");
        let error = response.extensions().get::<ApiError>().unwrap();
        assert_eq!(
            (error.refusal.code.as_str(), &error.refusal.details["allowed"]),
            ("too_many_waiting", &json!(10_000))
        );
    }
}
