//! Calls Kaspa nodes, with a timeout for each call and a new client after each failure. One endpoint is active
//! (`turn`). `watch` retries, and fails over to the next endpoint or switches to the one that `node_selection` has found best.
//!
//! An endpoint has one connection and circuit breaker for each purpose. So the chain is still followed while a
//! submission hangs, or while a large wallet takes long to read.

use std::{
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use igra_api::Usage;
use igra_tx::node::{Lag, SURVEY_LIMIT, with_advice};
use kaspa_addresses::Address;
use kaspa_grpc_client::GrpcClient;
use kaspa_rpc_core::{RpcResult, notify::mode::NotificationMode};
use prost::bytes::Bytes;
use tokio::{sync::watch, time::timeout};

use super::{
    Breaker, BreakerSettings, ChainMetrics, NodeError, Refusal,
    metrics::CallOutcome,
    purpose::Purpose,
    timeouts::{LONGEST, Timeouts},
    utxo_stream::{self, ResponseLimits, UtxoStream},
};

/// The time limit of the client itself, in milliseconds. It is longer than any limit of ours.
const CLIENT_LIMIT_MS: u64 = 2 * LONGEST.as_millis() as u64;

/// The longest wait for a connection, so that the return of a node is noticed soon.
const CONNECTING: Duration = Duration::from_secs(60);

const DISCONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The most UTXOs that are read unless [`Node::limit_utxos`] says otherwise. Their response has about 1 GiB.
const MOST_UTXOS: usize = 4_000_000;

/// The Kaspa nodes of a signer. Clones share connections and breakers.
#[derive(Clone)]
pub struct Node {
    endpoints: Arc<Vec<Arc<Endpoint>>>,
    /// The index of the active endpoint, which is tried first.
    turn: Arc<AtomicUsize>,
    /// How long the last call over the chain's connection took.
    latency_ms: Arc<AtomicU64>,
    most_utxos: Arc<AtomicUsize>,
    may_postpone_utxos: Arc<AtomicBool>,
    /// The result of the last read of the UTXOs.
    utxo_usage: watch::Sender<Option<Usage>>,
    metrics: ChainMetrics,
}

/// The connection to one endpoint for one purpose. A sequence of related calls uses the same one.
#[derive(Clone)]
pub(super) struct NodeConnection {
    node: Node,
    endpoint: Arc<Endpoint>,
    purpose: Purpose,
    has_fixed_limits: bool,
}

struct Endpoint {
    /// The index in the configured list.
    position: usize,
    url: String,
    /// In the order of [`Purpose`].
    channels: [RpcChannel; Purpose::ALL.len()],
    /// The connection for polling the tip. It bypasses the breaker and the metrics, because a spare may be dead.
    survey: RpcChannel,
    /// Whether the endpoint is a spare that did not respond to the last poll of its tip.
    is_dead: AtomicBool,
    /// Whether the owners' policy lists the allowed nodes, and omits this one.
    is_forbidden: AtomicBool,
    /// How long its quickest response took, in microseconds.
    round_trip_us: AtomicU64,
}

struct RpcChannel {
    breaker: Breaker,
    client: Mutex<Option<GrpcClient>>,
    /// Empty during a call, so that a cancelled call closes the stream.
    utxos: Mutex<Option<UtxoStream>>,
    timeouts: Timeouts,
}

impl Node {
    /// Nodes at these URLs (`grpc://host:port`). It does not connect yet.
    pub fn new(urls: &[String], breaker: BreakerSettings, metrics: ChainMetrics) -> Self {
        let endpoint = |(position, url): (usize, &String)| {
            let channel = |purpose: Purpose| RpcChannel {
                breaker: Breaker::new(breaker, url, purpose.as_str()),
                client: Mutex::default(),
                utxos: Mutex::default(),
                timeouts: Timeouts::default(),
            };
            Arc::new(Endpoint {
                position,
                url: url.clone(),
                channels: Purpose::ALL.map(channel),
                survey: channel(Purpose::Chain),
                is_dead: AtomicBool::new(false),
                is_forbidden: AtomicBool::new(false),
                round_trip_us: AtomicU64::new(u64::MAX),
            })
        };
        for (url, purpose) in urls.iter().flat_map(|url| Purpose::ALL.map(|purpose| (url, purpose))) {
            metrics.breaker(url, purpose, super::BreakerState::Closed);
        }
        Self {
            endpoints: Arc::new(urls.iter().enumerate().map(endpoint).collect()),
            turn: Arc::default(),
            latency_ms: Arc::default(),
            most_utxos: Arc::new(AtomicUsize::new(MOST_UTXOS)),
            may_postpone_utxos: Arc::default(),
            utxo_usage: watch::Sender::new(None),
            metrics,
        }
    }

    /// Says whether the UTXOs may be read less often, because nothing waits for them.
    pub(crate) fn postpone_utxos(&self, may_postpone: bool) {
        self.may_postpone_utxos.store(may_postpone, Ordering::Relaxed);
    }

    /// Makes no more calls to the nodes for which this returns false.
    pub(crate) fn allow_only(&self, is_allowed: impl Fn(&str) -> bool) {
        for endpoint in self.endpoints.iter() {
            endpoint.is_forbidden.store(!is_allowed(&endpoint.url), Ordering::Relaxed);
        }
    }

    /// Refuses to read more UTXOs than this, of the group and its predecessor together.
    pub fn limit_utxos(&self, most: usize) {
        self.most_utxos.store(most, Ordering::Relaxed);
    }

    /// How many UTXOs the last read found, or one more than the limit. None before the first read.
    pub(crate) fn utxo_usage(&self) -> Option<Usage> {
        *self.utxo_usage.borrow()
    }

    /// The endpoints, starting with the active one. Forbidden endpoints and those with an open breaker come last.
    pub(super) fn connections(&self, purpose: Purpose) -> Vec<NodeConnection> {
        let (before, from) = self.endpoints.split_at(self.turn.load(Ordering::Relaxed));
        let mut endpoints: Vec<&Arc<Endpoint>> = from.iter().chain(before).collect();
        endpoints.sort_by_cached_key(|endpoint| {
            let is_pausing = [purpose, Purpose::Chain].map(|it| endpoint.channel(it).breaker.is_pausing());
            (endpoint.is_forbidden.load(Ordering::Relaxed), is_pausing.contains(&true))
        });
        let connection = |endpoint: &Arc<Endpoint>| NodeConnection {
            node: self.clone(),
            endpoint: endpoint.clone(),
            purpose,
            has_fixed_limits: false,
        };
        endpoints.into_iter().map(connection).collect()
    }

    pub(super) fn listed(&self) -> Vec<NodeConnection> {
        let mut connections = self.connections(Purpose::Chain);
        connections.sort_by_key(NodeConnection::position);
        connections
    }

    /// How long the last call over the chain's connection took, even if it failed.
    pub(super) fn latency_ms(&self) -> u64 {
        self.latency_ms.load(Ordering::Relaxed)
    }

    pub async fn close(&self) {
        for endpoint in self.endpoints.iter() {
            for channel in endpoint.channels.iter().chain([&endpoint.survey]) {
                *channel.utxo_slot() = None;
                let client = channel.slot().take();
                if let Some(client) = client {
                    disconnect(client).await;
                }
            }
        }
    }
}

impl NodeConnection {
    pub(super) fn endpoint(&self) -> &str {
        &self.endpoint.url
    }

    pub(super) fn position(&self) -> usize {
        self.endpoint.position
    }

    pub(super) fn for_purpose(&self, purpose: Purpose) -> Self {
        Self { purpose, ..self.clone() }
    }

    /// The same connection, with timeouts that do not grow after a call has timed out.
    pub(super) fn with_fixed_limits(&self) -> Self {
        Self { has_fixed_limits: true, ..self.clone() }
    }

    pub(super) fn lagging(&self, lag: Lag) -> NodeError {
        NodeError::Lagging { endpoint: self.endpoint().to_owned(), how: lag.to_string() }
    }

    pub(super) fn activate(&self) {
        self.node.turn.store(self.endpoint.position, Ordering::Relaxed);
    }

    /// Fails over to the next endpoint that is neither forbidden nor dead, which may be this one.
    pub(super) fn fail_over(&self) {
        let (before, after) = self.node.endpoints.split_at(self.position() + 1);
        let next = after.iter().chain(before).min_by_key(|endpoint| {
            [&endpoint.is_forbidden, &endpoint.is_dead].map(|flag| flag.load(Ordering::Relaxed))
        });
        self.node.turn.store(next.map_or(0, |endpoint| endpoint.position), Ordering::Relaxed);
    }

    /// The client for polling the tip. None if the node is forbidden, or cannot be reached.
    pub(super) async fn survey_client(&self) -> Option<GrpcClient> {
        if self.endpoint.is_forbidden.load(Ordering::Relaxed) {
            return None;
        }
        self.endpoint.survey.client(self.endpoint(), "connect", SURVEY_LIMIT).await.ok()
    }

    /// Awaits the calls on the client from `survey_client`. None while the endpoint's circuit breaker is open.
    pub(super) async fn survey<T>(
        &self,
        calls: Option<impl Future<Output = RpcResult<Option<T>>>>,
    ) -> Option<T> {
        let response = match calls {
            Some(calls) => within(self.endpoint(), "survey", SURVEY_LIMIT, calls).await.ok(),
            None => None,
        };
        self.endpoint.is_dead.store(response.is_none() && self.position() > 0, Ordering::Relaxed);
        if response.is_none() {
            self.endpoint.survey.give_up_client();
        }
        response?.filter(|_| !self.channel().breaker.is_pausing())
    }

    pub(super) async fn connect(&self) -> Result<(), NodeError> {
        self.channel().client(self.endpoint(), "connect", CONNECTING).await.map(drop)
    }

    /// Makes one call through the circuit breaker. The timeout is `limit`, or longer if this method timed out before.
    pub(super) async fn call<T, F>(
        &self,
        method: &'static str,
        limit: Duration,
        call: impl FnOnce(GrpcClient) -> F,
    ) -> Result<T, NodeError>
    where
        F: Future<Output = RpcResult<T>>,
    {
        let with_client = |limit: Duration| async move {
            // Connecting takes several round trips, so it has the same time again.
            let client = self.channel().client(self.endpoint(), method, limit.min(CONNECTING)).await?;
            within(self.endpoint(), method, limit, call(client)).await
        };
        self.through_breaker(method, limit, with_client).await
    }

    async fn through_breaker<T, F>(
        &self,
        method: &'static str,
        limit: Duration,
        call: impl FnOnce(Duration) -> F,
    ) -> Result<T, NodeError>
    where
        F: Future<Output = Result<T, NodeError>>,
    {
        if self.endpoint.is_forbidden.load(Ordering::Relaxed) {
            return Err(NodeError::NotReady("the owners' policy does not list it"));
        }
        let channel = self.channel();
        let Some(permit) = channel.breaker.admit(self.is_last_usable()) else {
            self.node.metrics.rejected(method);
            return Err(NodeError::Rejected);
        };
        let limit = if self.has_fixed_limits { limit } else { channel.timeouts.of(method, limit) };
        let start = Instant::now();
        let result = call(limit).await;
        match &result {
            Err(error) if !error.is_answer() => {
                permit.failed();
                channel.give_up_client();
            }
            Ok(_) | Err(_) => permit.answered(),
        }
        let took = start.elapsed();
        match &result {
            Ok(_) => {
                channel.timeouts.answered(method, limit, took);
                self.endpoint.round_trip_us.fetch_min(took.as_micros() as u64, Ordering::Relaxed);
            }
            Err(NodeError::Silent { limit, .. }) => channel.timeouts.expired(method, *limit),
            Err(_) => {}
        }
        if self.purpose == Purpose::Chain {
            self.node.latency_ms.store(took.as_millis() as u64, Ordering::Relaxed);
        }
        self.node.metrics.called(method, CallOutcome::of(&result), took);
        self.node.metrics.breaker(&self.endpoint.url, self.purpose, channel.breaker.state());
        result
    }

    fn is_last_usable(&self) -> bool {
        let mut others = self.node.endpoints.iter().filter(|other| other.position != self.position());
        others.all(|other| {
            [&other.is_forbidden, &other.is_dead].iter().any(|flag| flag.load(Ordering::Relaxed))
                || other.channel(Purpose::Chain).breaker.state() != super::BreakerState::Closed
        })
    }

    pub(super) fn most_utxos(&self) -> usize {
        self.node.most_utxos.load(Ordering::Relaxed)
    }

    pub(super) fn may_postpone_utxos(&self) -> bool {
        self.node.may_postpone_utxos.load(Ordering::Relaxed)
    }

    /// As [`NodeConnection::call`], for the encoded UTXOs at some addresses. It fails if there are more than `most`.
    pub(super) async fn call_for_utxos(
        &self,
        method: &'static str,
        limit: Duration,
        addresses: &[Address],
        most: usize,
    ) -> Result<Vec<Bytes>, NodeError> {
        let channel = self.channel();
        let round_trip = Duration::from_micros(self.endpoint.round_trip_us.load(Ordering::Relaxed));
        let accepted = ResponseLimits::new(most, round_trip);
        let call = |limit: Duration| async move {
            let mut stream = channel.utxo_slot().take();
            let request = utxo_stream::request(&mut stream, self.endpoint(), addresses, accepted);
            let entries = within(self.endpoint(), method, limit, request).await;
            *channel.utxo_slot() = stream;
            entries
        };
        let entries = self.through_breaker(method, limit, call).await?;
        // The capacity metrics count only the wallet's UTXOs.
        if self.purpose != Purpose::Reserve {
            let found = entries.as_ref().map_or(most.saturating_add(1), Vec::len);
            self.node.metrics.utxos(found, most);
            self.node.utxo_usage.send_replace(Some(Usage::new(found, most)));
        }
        entries.ok_or(NodeError::TooManyUtxos { most })
    }

    fn channel(&self) -> &RpcChannel {
        self.endpoint.channel(self.purpose)
    }
}

impl Endpoint {
    fn channel(&self, purpose: Purpose) -> &RpcChannel {
        &self.channels[purpose as usize]
    }
}

impl RpcChannel {
    async fn client(
        &self,
        url: &str,
        method: &'static str,
        limit: Duration,
    ) -> Result<GrpcClient, NodeError> {
        let kept = self.slot().clone();
        if let Some(client) = kept.filter(GrpcClient::is_connected) {
            return Ok(client);
        }
        self.give_up_client();
        let unreachable = |text| NodeError::Unreachable { endpoint: url.to_owned(), text };
        let client = timeout(limit, connect(url))
            .await
            .map_err(|_| NodeError::Silent { endpoint: url.to_owned(), method, limit })?
            .map_err(|error| unreachable(with_advice(error.to_string())))?;
        let mut slot = self.slot();
        // Another call may have connected meanwhile. Closing its client would leave that call without a response.
        if let Some(first) = slot.clone() {
            tokio::spawn(disconnect(client));
            return Ok(first);
        }
        Ok(slot.insert(client).clone())
    }

    /// Drops the client, so that the next call makes a new one. That is more reliable than the client's own
    /// reconnecting, which shares one queue between the old and the new stream.
    fn give_up_client(&self) {
        *self.utxo_slot() = None;
        if let Some(client) = self.slot().take() {
            tokio::spawn(disconnect(client));
        }
    }

    fn utxo_slot(&self) -> std::sync::MutexGuard<'_, Option<UtxoStream>> {
        self.utxos.lock().expect("nobody panics while holding the stream's place")
    }

    fn slot(&self) -> std::sync::MutexGuard<'_, Option<GrpcClient>> {
        self.client.lock().expect("nobody panics while holding the client's place")
    }
}

async fn within<T>(
    url: &str,
    method: &'static str,
    limit: Duration,
    call: impl Future<Output = RpcResult<T>>,
) -> Result<T, NodeError> {
    let refused = |text: String| NodeError::Refused {
        method,
        refusal: Refusal::of_text(&text),
        text: with_advice(text),
    };
    timeout(limit, call)
        .await
        .map_err(|_| NodeError::Silent { endpoint: url.to_owned(), method, limit })?
        .map_err(|error| refused(error.to_string()))
}

async fn connect(url: &str) -> Result<GrpcClient, kaspa_grpc_client::error::Error> {
    let (mode, reconnect, override_stop) = (NotificationMode::Direct, false, false);
    let limit = Some(CLIENT_LIMIT_MS);
    GrpcClient::connect_with_args(
        mode,
        url.to_owned(),
        None,
        reconnect,
        None,
        override_stop,
        limit,
        Arc::default(),
    )
    .await
}

/// Disconnects a client. If it were only dropped, its tasks would keep running.
async fn disconnect(client: GrpcClient) {
    if !matches!(timeout(DISCONNECT_TIMEOUT, client.disconnect()).await, Ok(Ok(()))) {
        tracing::debug!("a connection to a kaspa node did not close in order");
    }
}
