//! Middleware for every route: adds a request id and one log line, and gives all error responses the same form.

use std::{sync::Arc, time::Instant};

use axum::{
    body::{Body, to_bytes},
    extract::{Request, State},
    http::{
        HeaderMap, HeaderName, HeaderValue, StatusCode,
        header::{CONTENT_LENGTH, CONTENT_TYPE, RETRY_AFTER},
    },
    middleware::Next,
    response::{IntoResponse, Response},
};
use igra_api::{ErrorCode, routes::MEMBER_HEADER};
use rand::{Rng, distributions::Alphanumeric, thread_rng};
use tokio::time::timeout;
use tracing::Instrument;

use crate::{
    api::{Identity, MAX_BATCH_BYTES, REQUEST_TIMEOUT, error::ApiError},
    date,
    metrics::{ErrorKind, Metrics},
};

/// Users filter the log by this target.
const LOG: &str = "igra_signer::api::server::frame";

/// A client may choose its own id, to find it again in the log.
const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
const MAX_ID_BYTES: usize = 64;

/// The outermost layer. Bodies, queries and headers are never logged.
pub(crate) async fn frame(request: Request, next: Next) -> Response {
    let id = given_id(request.headers()).unwrap_or_else(new_id);
    // Every log line about a request has its id, at every level.
    let (method, path) = (request.method(), request.uri().path());
    let span = tracing::error_span!(target: LOG, "request", id, %method, path);
    let start = Instant::now();
    let response = next.run(request).instrument(span.clone()).await;
    let took_ms = start.elapsed().as_millis() as u64;
    span.in_scope(|| tracing::debug!(target: LOG, status = response.status().as_u16(), took_ms, "answered"));
    let mut response = with_error_body(response, &id);
    let id = HeaderValue::from_str(&id).expect("an id has visible ASCII characters only");
    response.headers_mut().insert(REQUEST_ID, id);
    response
}

/// Counts responses with a 5xx status.
pub(crate) async fn count_failure(
    State(metrics): State<Arc<Metrics>>,
    request: Request,
    next: Next,
) -> Response {
    let response = next.run(request).await;
    if response.status().is_server_error() {
        metrics.error(ErrorKind::Api);
    }
    response
}

/// Refuses a request that is meant for another member. This comes before the rate limit, because a client behind a load
/// balancer repeats its request until it reaches the right member.
pub(crate) async fn refuse_misdirected(
    State(me): State<Arc<Identity>>,
    request: Request,
    next: Next,
) -> Response {
    let Some(wanted) = request.headers().get(MEMBER_HEADER).cloned() else { return next.run(request).await };
    if wanted == me.member {
        // Without the header, a client cannot tell which member has responded.
        return ([(MEMBER_HEADER, wanted)], next.run(request).await).into_response();
    }
    let message = format!("the request has reached {}, but is meant for another member", me.member);
    let error = ApiError::new(StatusCode::MISDIRECTED_REQUEST, ErrorCode::Misdirected, message);
    // If the body stayed unread, the connection would be reset before the client has the response.
    let _ = timeout(REQUEST_TIMEOUT, to_bytes(request.into_body(), MAX_BATCH_BYTES)).await;
    error.with("member", me.member.as_str()).into_response()
}

fn given_id(headers: &HeaderMap) -> Option<String> {
    let id = headers.get(REQUEST_ID)?.to_str().ok()?;
    let fits = (1..=MAX_ID_BYTES).contains(&id.len()) && id.bytes().all(|byte| byte.is_ascii_graphic());
    fits.then(|| id.to_owned())
}

fn new_id() -> String {
    thread_rng().sample_iter(Alphanumeric).take(16).map(char::from).collect()
}

fn has_body_of_its_own(kind: &HeaderValue) -> bool {
    kind == "application/json" || kind.as_bytes().starts_with(b"text/html")
}

/// Writes the body of an error response. Ours carry an [`ApiError`], and those of libraries have only a status.
fn with_error_body(mut response: Response, id: &str) -> Response {
    let status = response.status();
    if !status.is_client_error() && !status.is_server_error() {
        return response;
    }
    let error = match response.extensions_mut().remove::<ApiError>() {
        Some(error) => error,
        // The health routes and the status page write their own error bodies.
        None if response.headers().get(CONTENT_TYPE).is_some_and(has_body_of_its_own) => return response,
        None => ApiError::of_status(status),
    };
    let retry_after = response.headers().get(RETRY_AFTER).and_then(|seconds| seconds.to_str().ok());
    let error = match retry_after.and_then(|seconds| seconds.parse::<u64>().ok()) {
        Some(seconds) => error.with("retryAfterSeconds", seconds),
        None => error,
    };
    let (mut parts, _) = response.into_parts();
    parts.headers.remove(CONTENT_LENGTH);
    parts.headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    Response::from_parts(parts, Body::from(error.body(date::now(), id).to_string()))
}

#[cfg(test)]
mod tests {
    use axum::{Router, middleware, routing::get};
    use tower::ServiceExt;

    use super::*;
    use crate::log::tests::all_lines;

    #[tokio::test]
    async fn log_lines_about_a_request_have_its_id_without_any_setting() {
        let log = all_lines();
        let handler = get(|| async { tracing::info!("handled for the test of request ids") });
        let routes = Router::new().route("/", handler).layer(middleware::from_fn(frame));
        let request = Request::get("/").header(REQUEST_ID, "invoice-7-again").body(Body::empty()).unwrap();

        routes.oneshot(request).await.unwrap();

        let text = log.text();
        let line = text.lines().find(|line| line.contains("for the test of request ids")).unwrap();
        assert!(line.contains("\"id\":\"invoice-7-again\""), "{line}");
    }
}
