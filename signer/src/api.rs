//! Serves HTTP: the API for payment requests and admin commands, and the admin port with health and metrics.
//!
//! Every error response has the same form: code, message, timestamp, request id, details. The API authorises no
//! payment. It verifies payment requests under the newest policy, and passes them to the main loop.

mod error;
pub(crate) mod folder;
mod intake;
mod ledger;
mod objections;
pub(crate) mod page;
mod routes;
pub(crate) mod server;
pub mod socket;
#[cfg(test)]
pub(crate) mod tests;

use std::{future::Future, num::NonZeroU32, sync::Arc, time::Duration};

use axum::{
    Extension, Router,
    extract::DefaultBodyLimit,
    http::StatusCode,
    middleware::{from_fn, from_fn_with_state},
};
use igra_api::routes::Priority;
use igra_config::Cidr;
use igra_events::Verifier;
use tokio::net::{TcpListener, UnixListener};
use tower_http::timeout::TimeoutLayer;

use self::{
    routes::challenges,
    server::{admin_port, middleware, rate_limit, serve, tls},
};
use crate::{health::Health, metrics::Metrics, runtime::handle::ApiHandle};

pub use self::server::auth::{Access, Tokens};
use self::server::{connection::ConnectionLimits, serve::PortLimits};
pub use igra_api::{EventAnswer, document};

/// The largest request body, in bytes. Peers apply the same limit to the evidence of a payment request.
pub const MAX_BODY_BYTES: usize = igra_core::MAX_EVIDENCE_BYTES;
/// The same for a page of a payment history.
pub(crate) const MAX_HISTORY_BYTES: usize = 2 * 1024 * 1024;

/// The largest body of JSON-RPC: room for a full batch of requests with long memos, or of messages with merkle proofs.
const MAX_BATCH_BYTES: usize = 256 * 1024;

/// How long a request may take, including the arrival of its body.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// `waiting` exceeds `REQUEST_TIMEOUT`, so that a slow client gets an error response before its connection is closed.
const LIMITS: ConnectionLimits =
    ConnectionLimits { waiting: Duration::from_secs(15), life: Duration::from_secs(120), keep_alive: true };

/// The most connections at once. Each needs a file descriptor, and the database needs some as well.
const API_CONNECTIONS: usize = 512;
const ADMIN_CONNECTIONS: usize = 256;

/// How many idle connections one client address may have. A higher burst limit raises this number.
const IDLE_PER_ADDRESS: usize = 32;

pub type Identity = igra_api::Identity<&'static str>;

/// Returns the verifier of the newest policy.
pub type NewestVerifier = Arc<dyn Fn() -> Arc<Verifier> + Send + Sync>;

#[derive(Clone)]
pub struct Api {
    /// Passes payment requests, queries and admin commands to the main loop.
    pub handle: ApiHandle,
    /// Called for the verifier each time, so that a changed policy applies without a restart.
    pub verifier: NewestVerifier,
    /// Decides who may call. [`Api::serve_socket`] replaces it with [`Access::Socket`].
    pub access: Access,
    /// The response to `GET /v1/identity`. Other responses get the members' names from it.
    pub identity: Arc<Identity>,
    /// Counts server errors, rate-limited requests, and payment requests that are invalid or known already.
    pub metrics: Metrics,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RateLimit {
    /// The number of requests per second that an address may keep up.
    pub per_second: NonZeroU32,
    /// The number of requests that an address may send at once after a pause.
    pub burst: NonZeroU32,
    /// Trusted proxies, which report their clients' addresses in `X-Forwarded-For`.
    pub proxies: Arc<[Cidr]>,
}

impl Api {
    /// Serves until `shutdown` is done. Open requests are answered first.
    pub async fn serve(
        self,
        listener: TcpListener,
        rate: RateLimit,
        shutdown: impl Future<Output = ()> + Send + 'static,
    ) {
        self.serve_with(listener, rate, None, shutdown).await;
    }

    pub(crate) async fn serve_with(
        self,
        listener: TcpListener,
        rate: RateLimit,
        tls: Option<tls::CertificateReceiver>,
        shutdown: impl Future<Output = ()> + Send + 'static,
    ) {
        let bounds = PortLimits {
            connections: API_CONNECTIONS,
            idle_per_address: IDLE_PER_ADDRESS.max(rate.burst.get() as usize),
            proxies: rate.proxies.clone(),
            limits: LIMITS,
            tls,
        };
        let (limiter, layer) = rate_limit::layer(rate, self.metrics.clone());
        let member = from_fn_with_state(self.identity.clone(), middleware::refuse_misdirected);
        let routes = self.routes().layer(layer).layer(member).layer(from_fn(middleware::frame));
        tokio::select! {
            () = serve::serve(listener, routes, bounds, shutdown) => {}
            () = rate_limit::forget_idle(limiter) => {}
        }
    }

    /// Serves local CLI commands on the Unix socket until `shutdown` is done, without tokens or rate limits.
    pub async fn serve_socket(
        self,
        listener: UnixListener,
        shutdown: impl Future<Output = ()> + Send + 'static,
    ) {
        let routes = Self { access: Access::Socket, ..self }.routes().layer(from_fn(middleware::frame));
        // `axum::serve` continues after errors of the listener, and never returns an error.
        let _ = axum::serve(listener, routes).with_graceful_shutdown(shutdown).await;
    }

    fn routes(self) -> Router {
        routes::router()
            .layer(Extension(Arc::new(challenges::Challenges::new())))
            .layer(DefaultBodyLimit::max(MAX_BODY_BYTES))
            .layer(TimeoutLayer::with_status_code(StatusCode::REQUEST_TIMEOUT, REQUEST_TIMEOUT))
            .layer(from_fn_with_state(Arc::new(self.metrics.clone()), middleware::count_failure))
            .with_state(routes::Shared(Arc::new(self), Priority::Read))
    }
}

/// Serves health and metrics until `shutdown` is done. Without tokens and limits: the port is for the cluster's probes.
pub(crate) async fn serve_admin(
    listener: TcpListener,
    health: Health,
    metrics: Metrics,
    shutdown: impl Future<Output = ()> + Send + 'static,
) {
    let routes = admin_port::routes(health, metrics)
        .layer(TimeoutLayer::with_status_code(StatusCode::REQUEST_TIMEOUT, REQUEST_TIMEOUT))
        .layer(from_fn(middleware::frame));
    let bounds = PortLimits {
        connections: ADMIN_CONNECTIONS,
        idle_per_address: IDLE_PER_ADDRESS,
        proxies: Arc::new([]),
        // A probe sends one request per connection. Other clients must not block probes by keeping connections alive.
        limits: ConnectionLimits { keep_alive: false, ..LIMITS },
        tls: None,
    };
    serve::serve(listener, routes, bounds, shutdown).await;
}
