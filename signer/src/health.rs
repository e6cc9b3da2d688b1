//! The signer's health: the loop's heartbeat, and the checks of its parts.

pub(crate) mod checks;
pub(crate) mod loop_state;

use std::{
    sync::{
        Arc, Mutex, OnceLock,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};

use futures::future::BoxFuture;
pub use igra_api::CheckStatus;
use igra_config::health::{KEYS, VAULT};
use serde::Serialize;
use serde_json::{Map, Value};

/// Without a heartbeat for this long, the main loop counts as dead. A commit and a full queue take far less.
pub const DEAD_AFTER: Duration = Duration::from_secs(20);

const STARTING: &str = "the signer is still loading its database";

/// The main loop's heartbeat, which `/health/live` reads.
#[derive(Clone, Debug)]
pub struct Heartbeat {
    start: Instant,
    last_ms: Arc<AtomicU64>,
}

/// The signer's liveness and health checks, which the health routes serve.
#[derive(Clone)]
pub struct Health {
    running: Arc<OnceLock<Running>>,
    keys: CheckSlot,
    /// Set only if Vault is configured.
    pub(crate) vault: CheckSlot,
}

/// The health of a signer whose loop is running.
struct Running {
    heartbeat: Heartbeat,
    checks: Box<dyn Fn() -> BoxFuture<'static, Vec<Check>> + Send + Sync>,
}

/// One check of `/health`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Check {
    /// `keys` or `start` until the main loop runs. Then `storage`, `kaspa-node`, `gossip`, `alarm`, `quarantine`,
    /// `successor`, `predecessor`, `policy`, `tokens`, `memory`, `audit`, `clock`, and others where they apply.
    pub name: &'static str,
    /// The result. One check that fails makes the signer not ready.
    pub status: CheckStatus,
    /// What the check found, for people.
    pub message: String,
    /// What the check found, for programs.
    pub details: Map<String, Value>,
    /// How long the check itself took.
    pub latency_ms: u64,
}

impl Health {
    /// The health of a signer that is still loading its database, which takes longer for a larger one.
    pub fn starting() -> Self {
        Self { running: Arc::default(), keys: CheckSlot::default(), vault: CheckSlot::default() }
    }

    /// Shows why a starting signer does not have its keys yet, or with `None` that it has them.
    pub(crate) fn waits_for_keys(&self, why: Option<String>) {
        self.keys.set(why.map(|why| (CheckStatus::Fail, why)));
    }

    /// Marks the main loop as started. `checks` runs the health checks, and must finish in bounded time.
    pub fn begin<F>(&self, heartbeat: Heartbeat, checks: impl Fn() -> F + Send + Sync + 'static)
    where
        F: Future<Output = Vec<Check>> + Send + 'static,
    {
        heartbeat.beat();
        // A signer starts only once, so the cell is still empty.
        let _ = self.running.set(Running { heartbeat, checks: Box::new(move || Box::pin(checks())) });
    }

    /// Whether the signer is still starting, or its main loop has a recent heartbeat. For `/health/live`.
    pub fn alive(&self) -> bool {
        self.running.get().is_none_or(|running| running.heartbeat.alive())
    }

    /// Runs the checks for `/health` and `/health/ready`. The signer is ready if none fails.
    pub async fn checks(&self) -> Vec<Check> {
        let Some(running) = self.running.get() else {
            let (name, found) = match self.keys.get() {
                Some(found) => (KEYS, found),
                None => ("start", (CheckStatus::Fail, STARTING.to_owned())),
            };
            return vec![Check::timed(name, async { found }).await];
        };
        let mut checks = (running.checks)().await;
        if let Some(verdict) = self.vault.get() {
            checks.push(Check::timed(VAULT, async { verdict }).await);
        }
        checks
    }
}

impl Check {
    /// Runs a check and measures how long it takes.
    pub async fn timed(name: &'static str, check: impl Future<Output = (CheckStatus, String)>) -> Self {
        let start = Instant::now();
        let (status, message) = check.await;
        let latency_ms = start.elapsed().as_millis() as u64;
        Self { name, status, message, details: Map::new(), latency_ms }
    }

    /// Adds a detail to the check.
    pub fn with(mut self, detail: &str, value: impl Into<Value>) -> Self {
        self.details.insert(detail.to_owned(), value.into());
        self
    }
}

impl Heartbeat {
    /// The first beat is now.
    pub fn new() -> Self {
        Self { start: Instant::now(), last_ms: Arc::default() }
    }

    /// Records an iteration of the main loop.
    pub(crate) fn beat(&self) {
        self.last_ms.store(self.start.elapsed().as_millis() as u64, Ordering::Relaxed);
    }

    /// Whether the main loop has run within [`DEAD_AFTER`].
    pub fn alive(&self) -> bool {
        let last = Duration::from_millis(self.last_ms.load(Ordering::Relaxed));
        self.start.elapsed().saturating_sub(last) < DEAD_AFTER
    }
}

impl Default for Heartbeat {
    fn default() -> Self {
        Self::new()
    }
}

/// The latest result of a health check. A background task, such as a file watcher, sets it, and `/health` reads it.
#[derive(Clone, Default)]
pub(crate) struct CheckSlot(Arc<Mutex<Option<(CheckStatus, String)>>>);

impl CheckSlot {
    pub(crate) fn get(&self) -> Option<(CheckStatus, String)> {
        self.0.lock().expect(UNBROKEN).clone()
    }

    pub(crate) fn set(&self, concern: Option<(CheckStatus, String)>) {
        *self.0.lock().expect(UNBROKEN) = concern;
    }
}

const UNBROKEN: &str = "nothing panics while it holds a concern";
