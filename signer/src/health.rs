//! The signer's health: the loop's heartbeat, and the checks of its parts.

pub(crate) mod checks;
pub(crate) mod loop_state;

use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex, MutexGuard, OnceLock,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};

use futures::future::BoxFuture;
use igra_api::HealthCheck;
use igra_status::{
    Finding,
    check::{KEYS, passed},
};

/// Without a heartbeat for this long, the main loop counts as dead. A commit and a full queue take far less.
pub(crate) const DEAD_AFTER: Duration = Duration::from_secs(20);

/// The message of a passed check of a file.
pub(crate) const IN_FORCE: &str = "the current file is in force";

/// The main loop's heartbeat, which `/health/live` reads.
#[derive(Clone, Debug)]
pub(crate) struct Heartbeat {
    start: Instant,
    last_ms: Arc<AtomicU64>,
}

/// The signer's liveness and health checks, which the health routes serve. By default, it is still starting.
#[derive(Clone, Default)]
pub(crate) struct Health {
    running: Arc<OnceLock<Running>>,
    pub(crate) reports: Reports,
}

/// The latest result of each check that a background task makes, such as a file watcher.
#[derive(Clone, Default)]
pub(crate) struct Reports(Arc<Mutex<BTreeMap<String, HealthCheck>>>);

struct Running {
    heartbeat: Heartbeat,
    checks: Box<dyn Fn() -> BoxFuture<'static, Vec<HealthCheck>> + Send + Sync>,
}

impl Health {
    /// Marks the main loop as started. `checks` must finish in bounded time.
    pub(crate) fn begin<F>(&self, heartbeat: Heartbeat, checks: impl Fn() -> F + Send + Sync + 'static)
    where
        F: Future<Output = Vec<HealthCheck>> + Send + 'static,
    {
        heartbeat.beat();
        // A signer starts only once, so the cell is still empty.
        let _ = self.running.set(Running { heartbeat, checks: Box::new(move || Box::pin(checks())) });
    }

    /// Whether the signer is still starting, or its main loop has a recent heartbeat. For `/health/live`.
    pub(crate) fn alive(&self) -> bool {
        self.running.get().is_none_or(|running| running.heartbeat.alive())
    }

    /// Runs the checks for `/health` and `/health/ready`. The signer is ready if none fails.
    pub(crate) async fn checks(&self) -> Vec<HealthCheck> {
        let Some(running) = self.running.get() else {
            return vec![self.reports.get(KEYS).unwrap_or_else(|| Finding::Starting.into())];
        };
        (running.checks)().await
    }
}

impl Reports {
    /// Returns whether the result is new.
    pub(crate) fn set(&self, check: impl Into<HealthCheck>) -> bool {
        let check = check.into();
        self.all().insert(check.name.clone(), check.clone()) != Some(check)
    }

    pub(crate) fn pass(&self, name: &str, message: impl Into<String>) {
        self.set(passed(name, message));
    }

    pub(crate) fn remove(&self, name: &str) {
        self.all().remove(name);
    }

    pub(crate) fn get(&self, name: &str) -> Option<HealthCheck> {
        self.all().get(name).cloned()
    }

    fn all(&self) -> MutexGuard<'_, BTreeMap<String, HealthCheck>> {
        self.0.lock().expect("nothing panics while it holds the reports")
    }
}

impl Heartbeat {
    /// The first beat is now.
    pub(crate) fn new() -> Self {
        Self { start: Instant::now(), last_ms: Arc::default() }
    }

    pub(crate) fn beat(&self) {
        self.last_ms.store(self.start.elapsed().as_millis() as u64, Ordering::Relaxed);
    }

    fn alive(&self) -> bool {
        let last = Duration::from_millis(self.last_ms.load(Ordering::Relaxed));
        self.start.elapsed().saturating_sub(last) < DEAD_AFTER
    }
}
