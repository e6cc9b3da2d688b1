//! Error responses (*refusals*): a status, a stable code, a message, and machine-readable details.

use igra_core::{DenialCode, Ignored};
use igra_events::VerifyCode;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use strum::{IntoStaticStr, VariantArray};

/// The details that an error response may have: name, types and meaning.
pub const DETAILS: &[(&str, &[&str], &str)] = &[
    ("actual", &["string"], "The actual value, for example the requested amount"),
    (
        "allowed",
        &["string", "integer"],
        "The value that the rule allows, or the maximum number of open payment requests",
    ),
    ("allowedBytes", &["integer"], "The maximum size of the body, in bytes"),
    ("cause", &["string"], "Why the signer is halted"),
    ("event", &["string"], "The event key of the payment request"),
    ("field", &["string"], "The field of the request that is invalid"),
    ("firstPayload", &["string"], "The hash of the first payload that was received with this id"),
    ("firstSeen", &["integer"], "When the first payload was received"),
    ("from", &["integer"], "The start of the period that the member cannot account for"),
    ("known", &["boolean", "null"], "Whether the member knows the payment request that was to be cancelled"),
    ("mayHaveMissed", &["boolean"], "Whether the member may have missed payments of the group"),
    ("member", &["string"], "The member that received a request meant for another member"),
    ("rejected", &["boolean"], "Whether the member has rejected a request with this event key on arrival"),
    (
        "retryAfterSeconds",
        &["integer"],
        "How many seconds to wait before retrying, as in the header `Retry-After`",
    ),
    ("role", &["string"], "The role that the token lacks"),
    ("rule", &["string"], "The path of the policy rule that denies the payment"),
    ("since", &["integer"], "When the signer halted"),
    ("source", &["string"], "The source that has too many open payment requests"),
    ("successor", &["string"], "The address of the successor to which the group has moved"),
    ("to", &["integer"], "The end of the period that the member cannot account for"),
    ("transaction", &["string"], "The transaction that paid the request with this id"),
    ("waiting", &["integer"], "The number of queued API requests"),
    ("why", &["string"], "Why an admin command would have no effect"),
    ("withinMs", &["integer"], "The time limit that was exceeded"),
];

/// An error response of a signer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{message} ({code})")]
#[non_exhaustive]
pub struct Refusal {
    /// The HTTP status. A JSON-RPC error has the status that the same request would get by itself.
    #[serde(default)]
    pub status: u16,
    /// Compare it with [`Self::is`].
    pub code: String,
    pub message: String,
    /// See [`DETAILS`].
    #[serde(default)]
    pub details: Map<String, Value>,
}

/// The codes of the API itself. Their comments are the rows of the table in `docs/reference/api.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
#[non_exhaustive]
pub enum ErrorCode {
    /// 409: The member could not read its audit log or the data of its feed. Query another member.
    AuditUnreadable,
    /// 409: The member could not copy its database.
    BackupFailed,
    /// 413: The body is larger than 32 KiB, than 256 KiB for a route that takes many requests, or than 2 MiB for
    /// a payment history. Detail: `allowedBytes`.
    BodyTooLarge,
    /// 503: The queue for this kind of request is full (see docs/reference/api.md#limits). Detail: `waiting`.
    Busy,
    /// 409: The challenge of a signed command is used, expired or from another member. Get a new one, and sign again.
    ChallengeInvalid,
    /// 503: The member's disk is nearly full, so it accepts no new payment requests (see
    /// docs/reference/signer.md#disk-space).
    DiskNearlyFull,
    /// 409: The id was already used with different content. The first request remains valid. Details: `event`,
    /// `firstPayload`, `firstSeen`.
    EventReplayed,
    /// 403: The token lacks a role, or the caller may not use this route for another reason. Detail: `role`.
    Forbidden,
    /// 410: The group has moved its funds to a successor group. Send requests there with the same ids, and also
    /// cancels, vetoes and freezes. Detail: `successor`.
    GroupMoved,
    /// 500: The member has a bug.
    Internal,
    /// 503: The member did not finish in time. **It may still have accepted the request**, so retry with the same id.
    /// Detail: `withinMs`.
    Late,
    /// 400: The cursor is invalid, was altered, or is from another route. Pass a page's `next` unchanged. Detail:
    /// `field`.
    MalformedCursor,
    /// 405: The route does not support this HTTP method.
    MethodNotAllowed,
    /// 421: The request's header `Igra-Member` names another member, so this member did nothing. Behind a load
    /// balancer, send the request again. The named member echoes the header in its response. Detail: `member`.
    Misdirected,
    /// 404: No route has this path.
    NotFound,
    /// 409: The command would change nothing, or one of its preconditions is not met. Detail: `why`.
    NothingToDo,
    /// 409: The id was paid, but the member knows this only from a payment history without the recipient and the
    /// amount. Query another member, or look up the transaction. Details: `event`, `transaction`.
    PaymentUnknown,
    /// 429: The client has exceeded its rate limit (see docs/reference/api.md#limits).
    RateLimited,
    /// 400: An admin command has no valid `reason`. Detail: `field`.
    ReasonMissing,
    /// 503: The member is halted. Details: `cause`, `since`.
    Stopped,
    /// 503: The member is shutting down.
    Stopping,
    /// 408: The request, including the upload of its body, took more than 10 seconds. Detail: `withinMs`.
    Timeout,
    /// 403: The member has TLS enabled, and the request used plain HTTP.
    TlsRequired,
    /// 503: The member has not been able to read its tokens file since it started.
    TokensUnreadable,
    /// 503: The source has reached its limit of open requests (`maxWaiting`), or the member has no memory for more of
    /// them. Details: `source`, `allowed`.
    TooManyWaiting,
    /// 401: The token is missing or unknown.
    Unauthorized,
    /// 503: The member is temporarily unavailable.
    Unavailable,
    /// 404: This member does not have the payment request. Another member may have it.
    UnknownEvent,
}

/// The code of an error response: from the API itself, from the verification of a request's proof, or from the policy.
pub trait Code: Into<&'static str> {}
impl Code for ErrorCode {}
impl Code for VerifyCode {}
impl Code for DenialCode {}

impl Refusal {
    pub fn new(status: u16, code: impl Code, message: impl Into<String>) -> Self {
        Self { status, code: code.into().to_owned(), message: message.into(), details: Map::new() }
    }

    pub fn is(&self, code: impl Code) -> bool {
        self.code == code.into()
    }

    /// Whether the refusal is about the request itself, so that sending it again now is of no use.
    pub fn is_about_request(&self) -> bool {
        matches!(self.status, 400 | 409 | 413 | 422)
    }

    /// Whether an admin command was rejected because it would change nothing, for the reason `why`.
    pub fn is_because(&self, why: &Ignored) -> bool {
        self.detail("why") == Some(why.as_str())
    }

    /// The event key of the payment request that the error is about.
    pub fn event(&self) -> Option<&str> {
        self.detail("event")
    }

    pub(crate) fn detail(&self, name: &str) -> Option<&str> {
        self.details.get(name)?.as_str()
    }
}

/// Every code that a refusal can have, sorted.
pub fn codes() -> Vec<&'static str> {
    let own = ErrorCode::VARIANTS.iter().map(<&str>::from);
    let others =
        VerifyCode::ALL.map(VerifyCode::as_str).into_iter().chain(DenialCode::ALL.map(DenialCode::as_str));
    Vec::from_iter(std::collections::BTreeSet::from_iter(own.chain(others)))
}
