//! Serves the metrics and the health of a command that runs as a service: backups, relayer, forwarder or refill job.

use std::net::SocketAddr;

use anyhow::{Context, Result};
use axum::{Json, Router, extract::State, http::StatusCode, routing::get};
use igra_api::{CheckStatus, Health, HealthCheck};
use prometheus::{Registry, TextEncoder};
use serde_json::Map;
use tokio::{net::TcpListener, sync::watch};

/// Why the service does not do its work. The operator copies this into a condition, so it must hold no secret.
pub type Failure = watch::Sender<Option<String>>;

/// The service is not ready until its first failure, `starting`, is cleared. `/health` shows that one as a warning.
///
/// The server shares the command's only thread, and each of the command's waits has a timeout. So a response shows that the
/// command is alive.
pub async fn serve(
    listen: Option<SocketAddr>,
    registry: Registry,
    starting: &'static str,
) -> Result<Failure> {
    serve_with_warning(listen, registry, starting, Failure::default()).await
}

/// The same for a service that stays ready while a part of its work fails. `/health` shows that failure as a warning.
pub async fn serve_with_warning(
    listen: Option<SocketAddr>,
    registry: Registry,
    starting: &'static str,
    warning: Failure,
) -> Result<Failure> {
    let failure = Failure::new(Some(starting.to_owned()));
    let Some(address) = listen else { return Ok(failure) };
    let listener =
        TcpListener::bind(address).await.with_context(|| format!("could not listen on {address}"))?;
    let metrics = async move || TextEncoder::new().encode_to_string(&registry.gather()).unwrap_or_default();
    let routes: Router = Router::new()
        .route("/metrics", get(metrics))
        .route("/health", get(move |state: State<Failure>| health(state, starting, warning.borrow().clone())))
        .route("/health/live", get(async || "ok\n"))
        .route("/health/ready", get(ready))
        .with_state(failure.clone());
    tokio::spawn(axum::serve(listener, routes).into_future());
    Ok(failure)
}

async fn health(
    State(failure): State<Failure>,
    starting: &'static str,
    warning: Option<String>,
) -> (StatusCode, Json<Health>) {
    let (code, status, result, message) = match (failure.borrow().clone(), warning) {
        (Some(cause), _) if cause == starting => (StatusCode::OK, "degraded", CheckStatus::Warn, cause),
        (Some(cause), _) => (StatusCode::SERVICE_UNAVAILABLE, "unhealthy", CheckStatus::Fail, cause),
        (None, Some(cause)) => (StatusCode::OK, "degraded", CheckStatus::Warn, cause),
        (None, None) => (StatusCode::OK, "healthy", CheckStatus::Pass, "ok".to_owned()),
    };
    let check = HealthCheck::new("work".to_owned(), result, message, Map::new(), 0);
    (code, Json(Health::new(status.to_owned(), Some(igra_version::VERSION.to_owned()), vec![check], None)))
}

async fn ready(State(failure): State<Failure>) -> (StatusCode, String) {
    match failure.borrow().as_ref() {
        Some(cause) => (StatusCode::SERVICE_UNAVAILABLE, format!("{cause}\n")),
        None => (StatusCode::OK, "ok\n".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use igra_api::{Client, routes};

    use super::*;

    #[tokio::test]
    async fn the_operators_client_reads_the_cause_until_it_is_cleared() {
        let address = igra_ports::free_port().unwrap();
        let failure = serve(Some(address), Registry::new(), "starting").await.unwrap();
        let mut client = Client::at(format!("http://{address}").parse().unwrap());

        assert_eq!(client.call(routes::HEALTH, &()).await.unwrap().checks[0].status, CheckStatus::Warn);
        failure.send_replace(Some("no bucket".to_owned()));
        let before = client.call(routes::HEALTH, &()).await.unwrap().checks.remove(0);
        failure.send_replace(None);
        let after = client.call(routes::HEALTH, &()).await.unwrap().checks.remove(0);

        assert_eq!((before.status, before.message.as_str()), (CheckStatus::Fail, "no bucket"));
        assert_eq!(after.status, CheckStatus::Pass);
    }
}
