//! The metrics of the calls to Kaspa nodes, and the last known health of the active node.

use std::time::{Duration, Instant};

use igra_core::UnixSeconds;
use igra_status::{ChainRead, Finding};
use prometheus::{HistogramOpts, HistogramVec, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry};
use strum::IntoStaticStr;
use tokio::sync::watch;

use super::{BreakerState, NodeError, purpose::Purpose};
use crate::metrics::{BUCKETS, OptionalGauge, register};

/// Counters and gauges of the calls to Kaspa nodes. Clones share them.
#[derive(Clone)]
pub struct ChainMetrics {
    requests: IntCounterVec,
    durations: HistogramVec,
    breakers: IntGaugeVec,
    synced: IntGauge,
    blocks: IntGauge,
    last_block: OptionalGauge,
    clock_error: OptionalGauge,
    utxos: OptionalGauge,
    utxos_limit: OptionalGauge,
}

/// The last known health of the Kaspa node.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeHealth {
    /// The node that responded last. Empty before the first response.
    pub endpoint: String,
    /// Whether the node responded in time in the last polling round.
    pub answers: bool,
    pub network_ok: bool,
    /// The node runs with `--utxoindex`, which the signer needs to read the group's UTXOs.
    pub utxo_index: bool,
    /// The node itself says that it is synced.
    pub synced: bool,
    /// Whether the signer has read the node's chain up to its last block, and the group's UTXOs.
    pub is_read: bool,
    /// The DAA score of the node's virtual block, or 0 before the first response.
    pub virtual_daa: u64,
    /// The timestamp of the last block that the signer has read. None before the first block.
    pub last_block: Option<UnixSeconds>,
    /// By how many seconds this machine's clock is ahead of the chain. None while that is not known.
    pub clock_ahead: Option<i64>,
    /// How long the last call took, even if it failed.
    pub latency_ms: u64,
    /// Why the last round failed, if it did.
    pub error: Option<NodeError>,
    /// Why the last read of the group's UTXOs failed, if it did. The previously read UTXOs stay in use.
    pub coins_error: Option<String>,
    /// When this health was recorded.
    pub seen: Instant,
}

#[derive(Clone)]
pub struct HealthReader {
    node: watch::Receiver<NodeHealth>,
    read: watch::Receiver<Option<ChainRead>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(super) enum CallOutcome {
    Ok,
    Refused,
    Unreachable,
    Silent,
}

impl ChainMetrics {
    /// Registers everything in `registry`; fails if one of the names is taken there.
    pub fn register(registry: &Registry) -> prometheus::Result<Self> {
        let counters = Opts::new(
            "igra_rpc_requests_total",
            "Calls to Kaspa nodes, by `method` and `outcome`: `ok`, `refused` (the node returned an error), \
             `unreachable`, `silent` (timed out) or `rejected` (not sent, because the circuit breaker was \
             open).",
        );
        let durations = HistogramOpts::new(
            "igra_rpc_request_duration_seconds",
            "Histogram of the duration of calls to Kaspa nodes, by `method`.",
        );
        let breakers = Opts::new(
            "igra_breaker_state",
            "The circuit breaker of a `connection` (`chain`, `coins`, `submissions` or `reserve`) to the \
             Kaspa node at `endpoint`: 0 closed, 1 half-open, 2 open.",
        );
        let synced = IntGauge::new(
            "igra_node_synced",
            "1 if the Kaspa node responds, is on the right network, has a UTXO index, is synced, receives \
             blocks, and the signer has caught up with it.",
        )?;
        let blocks = IntGauge::new("igra_node_virtual_daa_score", "The Kaspa node's DAA score.")?;
        Ok(Self {
            requests: register(registry, IntCounterVec::new(counters, &["method", "outcome"])?)?,
            durations: register(
                registry,
                HistogramVec::new(durations.buckets(BUCKETS.to_vec()), &["method"])?,
            )?,
            breakers: register(registry, IntGaugeVec::new(breakers, &["endpoint", "connection"])?)?,
            synced: register(registry, synced)?,
            blocks: register(registry, blocks)?,
            last_block: OptionalGauge::register(
                registry,
                "igra_node_last_block_timestamp_seconds",
                "The timestamp of the Kaspa node's latest block. Its age shows how far the node is behind.",
            )?,
            clock_error: OptionalGauge::register(
                registry,
                "igra_clock_error_seconds",
                "The absolute difference between the signer's clock and the timestamp of the latest block. A \
                 lagging Kaspa node also causes one, so a value above 60 is reported only after it has been \
                 steady for five minutes. Absent on simnet and devnet.",
            )?,
            utxos: OptionalGauge::register(
                registry,
                "igra_node_utxos",
                "The UTXOs of the group and its predecessor at the last read. Above the limit, the value is \
                 the limit plus one.",
            )?,
            utxos_limit: OptionalGauge::register(
                registry,
                "igra_node_utxos_limit",
                "The maximum number of UTXOs that fit into the signer's memory.",
            )?,
        })
    }

    pub(super) fn called(&self, method: &'static str, outcome: CallOutcome, time: Duration) {
        self.requests.with_label_values(&[method, outcome.into()]).inc();
        self.durations.with_label_values(&[method]).observe(time.as_secs_f64());
    }

    pub(super) fn rejected(&self, method: &'static str) {
        self.requests.with_label_values(&[method, "rejected"]).inc();
    }

    pub(super) fn breaker(&self, endpoint: &str, purpose: Purpose, state: BreakerState) {
        self.breakers.with_label_values(&[endpoint, purpose.as_str()]).set(state.as_gauge());
    }

    pub(super) fn utxos(&self, found: usize, most: usize) {
        self.utxos.set(Some(found as u64));
        self.utxos_limit.set(Some(most as u64));
    }

    pub(super) fn health(&self, health: &NodeHealth) {
        self.synced.set(health.is_ready().into());
        self.blocks.set(i64::try_from(health.virtual_daa).unwrap_or(i64::MAX));
        self.last_block.set(health.last_block.map(|made| made.0));
        self.clock_error.set(health.clock_ahead.map(i64::unsigned_abs));
    }
}

impl Default for ChainMetrics {
    /// Counts in a registry that nobody reads.
    fn default() -> Self {
        Self::register(&Registry::new()).expect("a fresh registry has no names taken")
    }
}

impl NodeHealth {
    pub(super) fn unknown() -> Self {
        Self {
            endpoint: String::new(),
            answers: false,
            network_ok: false,
            utxo_index: false,
            synced: false,
            is_read: false,
            virtual_daa: 0,
            last_block: None,
            clock_ahead: None,
            latency_ms: 0,
            error: None,
            coins_error: None,
            seen: Instant::now(),
        }
    }

    /// Whether the node has everything that a signer needs.
    pub fn is_ready(&self) -> bool {
        self.is_usable() && self.is_read
    }

    /// Whether the node can be used at all.
    pub(super) fn is_usable(&self) -> bool {
        self.answers && self.network_ok && self.utxo_index && self.synced
    }

    /// The first requirement that the node fails.
    fn finding(&self, read: Option<ChainRead>) -> Option<Finding> {
        let endpoint = self.endpoint.clone();
        Some(match (&self.error, &self.coins_error) {
            _ if self.is_ready() => return None,
            (Some(error), _) => Finding::NodeFails { cause: error.to_string() },
            _ if !self.answers => Finding::NoNode,
            _ if !self.network_ok => Finding::NodeOnOtherNetwork { endpoint },
            _ if !self.utxo_index => Finding::NodeWithoutIndex { endpoint },
            _ if !self.synced => Finding::NodeNotSynced { endpoint },
            (None, Some(cause)) => Finding::UtxosUnreadable { endpoint, cause: cause.clone() },
            (None, None) => Finding::CatchingUp { endpoint, read },
        })
    }
}

impl HealthReader {
    pub fn get(&self) -> NodeHealth {
        self.node.borrow().clone()
    }

    /// Why the node is not ready.
    pub fn finding(&self) -> Option<Finding> {
        self.get().finding(*self.read.borrow())
    }
}

impl CallOutcome {
    pub(super) fn of<T>(result: &Result<T, NodeError>) -> Self {
        match result {
            Ok(_) => Self::Ok,
            Err(NodeError::Silent { .. }) => Self::Silent,
            Err(error) if error.is_answer() => Self::Refused,
            Err(_) => Self::Unreachable,
        }
    }
}

pub(super) struct HealthWriter {
    metrics: ChainMetrics,
    latest: watch::Sender<NodeHealth>,
    read: watch::Sender<Option<ChainRead>>,
}

impl HealthWriter {
    pub(super) fn new(metrics: ChainMetrics) -> (Self, HealthReader) {
        let (latest, read) = (watch::Sender::new(NodeHealth::unknown()), watch::Sender::new(None));
        let reader = HealthReader { node: latest.subscribe(), read: read.subscribe() };
        (Self { metrics, latest, read }, reader)
    }

    pub(super) fn set_read(&self, read: Option<ChainRead>) {
        self.read.send_replace(read);
    }

    pub(super) fn set(&self, health: NodeHealth) {
        self.metrics.health(&health);
        self.latest.send_replace(health);
    }

    /// Marks the node as not responding, and keeps the rest of its last known health.
    pub(super) fn down(&self, error: &NodeError, latency_ms: u64) {
        let (last, seen) = (self.latest.borrow().clone(), Instant::now());
        let (error, clock_ahead) = (Some(error.clone()), None);
        self.set(NodeHealth { answers: false, error, clock_ahead, latency_ms, seen, ..last });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_ready_only_with_all_that_a_signer_needs() {
        let ready = NodeHealth {
            answers: true,
            network_ok: true,
            utxo_index: true,
            synced: true,
            is_read: true,
            ..NodeHealth::unknown()
        };
        assert!(ready.is_ready());

        for lacking in [
            NodeHealth { answers: false, ..ready.clone() },
            NodeHealth { network_ok: false, ..ready.clone() },
            NodeHealth { utxo_index: false, ..ready.clone() },
            NodeHealth { synced: false, ..ready.clone() },
            NodeHealth { is_read: false, ..ready.clone() },
        ] {
            assert!(!lacking.is_ready() && lacking.finding(None).is_some(), "{lacking:?}");
        }
    }

    #[test]
    fn calls_are_counted_by_method_and_outcome() {
        let registry = Registry::new();
        let metrics = ChainMetrics::register(&registry).unwrap();

        metrics.called("get_sink", CallOutcome::Ok, Duration::from_millis(2));
        metrics.called("get_sink", CallOutcome::Silent, Duration::from_secs(5));
        metrics.rejected("get_sink");

        let text = prometheus::TextEncoder::new().encode_to_string(&registry.gather()).unwrap();
        for line in [
            r#"igra_rpc_requests_total{method="get_sink",outcome="ok"} 1"#,
            r#"igra_rpc_requests_total{method="get_sink",outcome="silent"} 1"#,
            r#"igra_rpc_requests_total{method="get_sink",outcome="rejected"} 1"#,
            r#"igra_rpc_request_duration_seconds_count{method="get_sink"} 2"#,
        ] {
            assert!(text.contains(line), "{text}");
        }
    }

    #[test]
    fn a_clock_that_is_behind_has_the_same_error_as_one_that_is_ahead() {
        let registry = Registry::new();
        let metrics = ChainMetrics::register(&registry).unwrap();
        let shown = |clock_ahead| {
            metrics.health(&NodeHealth { clock_ahead, ..NodeHealth::unknown() });
            let text = prometheus::TextEncoder::new().encode_to_string(&registry.gather()).unwrap();
            let value = text.lines().find_map(|line| line.strip_prefix("igra_clock_error_seconds "));
            value.map(str::to_owned)
        };
        assert_eq!(
            [Some(-90), Some(90), None].map(shown),
            [Some("90".to_owned()), Some("90".to_owned()), None]
        );
    }
}
