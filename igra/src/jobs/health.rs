//! Serves the metrics and probes of a job, and reports its problems there and in its log.

use std::{
    collections::BTreeMap,
    mem,
    net::SocketAddr,
    num::NonZeroU32,
    time::{Duration, Instant},
};

use anyhow::{Context, Result};
use axum::{Json, Router, extract::State, http::StatusCode, routing::get};
use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};
use igra_api::{CheckStatus, Health, HealthCheck};
use prometheus::{IntGaugeVec, Opts, Registry, TextEncoder, register_int_gauge_vec_with_registry};
use serde_json::Map;
use tokio::{net::TcpListener, sync::watch};

use crate::terminal::Progress;

/// The log gets at most one line about each kind of problem in this time.
const QUIET: Duration = Duration::from_secs(10);
const STARTING: &str = "not connected yet";
/// A member can change a problem's cause in every round. After this many lines, the log gets one a minute about it.
const BURST: NonZeroU32 = NonZeroU32::new(60).expect("60 is not 0");

/// Why the job does not do its work. The operator copies this into a condition, so it must hold no secret.
pub type Failure = watch::Sender<Option<String>>;

pub trait Kind: Copy + Ord + 'static {
    /// [`JobProblems`] starts with the first one.
    const ALL: &'static [Self];

    /// The alerts in `manifests/monitoring/rules.yaml` match these labels.
    fn label(self) -> &'static str;

    /// Whether the job is not ready meanwhile.
    fn pauses(self) -> bool;

    /// The words in front of the cause.
    fn effect(self) -> &'static str;
}

pub struct Probes {
    pub failure: Failure,
    /// Why a part of the work fails, while the job stays ready.
    warning: Failure,
}

pub struct JobProblems<K> {
    causes: BTreeMap<K, String>,
    /// The last cause that the log shows, and since when.
    logged: BTreeMap<K, (Option<String>, Instant)>,
    probes: Probes,
    gauge: IntGaugeVec,
}

/// The state of one kind of problem at the relayer, which logs changes in bursts, and updates its probes once a round.
pub struct Course {
    pub cause: Option<String>,
    /// The cause that the log shows.
    logged: Option<String>,
    lines: DefaultDirectRateLimiter,
}

impl Probes {
    /// Reports the first problem that pauses the job, and the first that does not.
    pub fn show<'a, K: Kind>(&self, causes: impl Iterator<Item = (&'a K, &'a String)> + Clone) {
        for (pauses, shown) in [(true, &self.failure), (false, &self.warning)] {
            let first = causes.clone().find(|(kind, _)| kind.pauses() == pauses);
            shown.send_replace(first.map(|(kind, cause)| format!("{}: {cause}", kind.effect())));
        }
    }
}

impl<K: Kind> JobProblems<K> {
    /// Serves the probes and the registry, to which it adds a gauge for each kind.
    pub async fn serve(listen: Option<SocketAddr>, registry: &Registry, gauge: Opts) -> Result<Self> {
        let troubles = Self {
            causes: K::ALL.iter().take(1).map(|kind| (*kind, STARTING.to_owned())).collect(),
            logged: BTreeMap::new(),
            probes: serve(listen, registry.clone(), STARTING, Router::new()).await?,
            gauge: register_int_gauge_vec_with_registry!(gauge, &["kind"], registry)?,
        };
        troubles.show();
        Ok(troubles)
    }

    /// Records the current cause of a problem. `None` ends the problem.
    pub fn note(&mut self, kind: K, cause: Option<String>) {
        self.causes.remove(&kind);
        self.causes.extend(cause.clone().map(|cause| (kind, cause)));
        self.probes.show(self.causes.iter());
        self.show();
        self.log(kind, cause);
    }

    fn show(&self) {
        for kind in K::ALL {
            self.gauge.with_label_values(&[kind.label()]).set(self.causes.contains_key(kind).into());
        }
    }

    fn log(&mut self, kind: K, cause: Option<String>) {
        let (before, may_log) = match self.logged.get(&kind) {
            Some((before, since)) => (before.clone(), since.elapsed() >= QUIET),
            None => (None, true),
        };
        if cause == before || !may_log {
            return;
        }
        log_change(kind, &before.unwrap_or_default(), cause.as_deref());
        self.logged.insert(kind, (cause, Instant::now()));
    }
}

impl Course {
    pub fn new() -> Self {
        let lines = RateLimiter::direct(Quota::per_minute(NonZeroU32::MIN).allow_burst(BURST));
        Self { cause: None, logged: None, lines }
    }

    pub fn note(&mut self, kind: impl Kind, cause: Option<String>) {
        if let Some(before) = self.change(cause) {
            log_change(kind, &before, self.cause.as_deref());
        }
    }

    /// If the log gets a line, returns the cause that it has shown until now.
    fn change(&mut self, cause: Option<String>) -> Option<String> {
        self.cause.clone_from(&cause);
        let is_news = cause != self.logged && self.lines.check().is_ok();
        is_news.then(|| mem::replace(&mut self.logged, cause).unwrap_or_default())
    }
}

/// The job is not ready until its first failure, `starting`, is cleared. `/health` shows that one as a warning.
///
/// The server shares the command's only thread, and each of the command's waits has a timeout. So a response shows that the
/// command is alive.
pub async fn serve(
    listen: Option<SocketAddr>,
    registry: Registry,
    starting: &'static str,
    own_routes: Router,
) -> Result<Probes> {
    let (failure, warning) = (Failure::new(Some(starting.to_owned())), Failure::default());
    let probes = Probes { failure: failure.clone(), warning: warning.clone() };
    let Some(address) = listen else { return Ok(probes) };
    let listener =
        TcpListener::bind(address).await.with_context(|| format!("could not listen on {address}"))?;
    let metrics = async move || TextEncoder::new().encode_to_string(&registry.gather()).unwrap_or_default();
    let routes: Router = Router::new()
        .route("/metrics", get(metrics))
        .route("/health", get(move |state: State<Failure>| health(state, starting, warning.borrow().clone())))
        .route("/health/live", get(async || "ok\n"))
        .route("/health/ready", get(ready))
        .with_state(failure)
        .merge(own_routes);
    tokio::spawn(axum::serve(listener, routes).into_future());
    Ok(probes)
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

fn log_change(kind: impl Kind, before: &str, cause: Option<&str>) {
    match cause {
        Some(cause) => Progress::new().warn(format!("{}: {cause}", kind.effect())),
        None => Progress::new().done(format!("resolved: {before}")),
    }
}

#[cfg(test)]
mod tests {
    use igra_api::{Client, routes};

    use super::*;

    #[tokio::test]
    async fn the_operators_client_reads_the_cause_until_it_is_cleared() {
        let address = igra_ports::free_port().unwrap();
        let failure = serve(Some(address), Registry::new(), "starting", Router::new()).await.unwrap().failure;
        let mut client = Client::at(format!("http://{address}").parse().unwrap());

        assert_eq!(client.call(routes::HEALTH, &()).await.unwrap().checks[0].status, CheckStatus::Warn);
        failure.send_replace(Some("no bucket".to_owned()));
        let before = client.call(routes::HEALTH, &()).await.unwrap().checks.remove(0);
        failure.send_replace(None);
        let after = client.call(routes::HEALTH, &()).await.unwrap().checks.remove(0);

        assert_eq!((before.status, before.message.as_str()), (CheckStatus::Fail, "no bucket"));
        assert_eq!(after.status, CheckStatus::Pass);
    }

    #[test]
    fn a_cause_that_keeps_changing_does_not_flood_the_log_and_the_metric_stays_right() {
        let mut course = Course::new();

        let lines = (0..10_000).filter_map(|round: u32| course.change(Some(round.to_string()))).count();
        course.change(None);

        assert!((60..100).contains(&lines) && course.cause.is_none(), "{lines}");
    }
}
