//! Keeps a connection to one peer, opens it again when it breaks, and sends each message over a stream of its own.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use futures::future::{BoxFuture, OptionFuture};
use igra_group::MemberIndex;
use iroh::{
    Endpoint, EndpointId,
    endpoint::{Connection, ReadToEndError, RecvStream, SendStream, VarInt},
    protocol::{AcceptError, ProtocolHandler},
};
use tokio::{
    sync::{mpsc, watch},
    task::JoinSet,
    time::{sleep, timeout},
};

use super::{
    MAX_MESSAGE_BYTES, QUEUE, addresses::Addresses, filter::Filter, metrics::Dropped, presence::Change,
};

/// The protocol of the streams: one message each, up to the end of the stream.
pub(super) const ALPN: &[u8] = b"/igra/stream/1";

/// The most connections to one peer: the one that it opened, the one that we opened, and some that are dead already.
const MAX_CONNECTIONS: usize = 4;

const DIAL_TIMEOUT: Duration = Duration::from_secs(5);
const SEND_TIMEOUT: Duration = Duration::from_secs(5);
const READ_TIMEOUT: Duration = Duration::from_secs(5);

/// The first wait between dials, and the longest.
const DIAL_WAIT: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(5));

/// How often the peer's names are resolved while it is connected. Gossip dials the addresses that this finds.
const REFRESH: Duration = Duration::from_secs(30);

#[derive(Clone)]
pub(super) struct Common {
    pub(super) is_online: watch::Receiver<bool>,
    pub(super) me: MemberIndex,
    pub(super) endpoint: Endpoint,
    pub(super) filter: Arc<Filter>,
    pub(super) presence: mpsc::Sender<Change>,
}

/// A message on its way to a peer.
#[derive(Clone)]
pub(super) struct Outgoing {
    pub(super) envelope: Arc<[u8]>,
    /// Changes when the message must not arrive any more. None for a message without signatures.
    pub(super) recall: Option<watch::Receiver<()>>,
}

/// The task that maintains the connections to one peer.
pub(super) struct Link {
    member: MemberIndex,
    addresses: Addresses,
    common: Common,
    outgoing: mpsc::Receiver<Outgoing>,
    accepted: mpsc::Receiver<Connection>,
    /// The newest connection is used for sending. All connections are read.
    connections: Vec<Connection>,
    /// One for each connection. It ends with the connection.
    readers: JoinSet<usize>,
    /// One for each message with signatures whose arrival the peer has not acknowledged.
    in_flight: JoinSet<()>,
}

impl Link {
    pub(super) fn new(
        member: MemberIndex,
        addresses: Addresses,
        common: Common,
    ) -> (Self, mpsc::Sender<Outgoing>, mpsc::Sender<Connection>) {
        let (send, outgoing) = mpsc::channel(QUEUE);
        let (accept, accepted) = mpsc::channel(MAX_CONNECTIONS);
        let (connections, readers, in_flight) = (Vec::new(), JoinSet::new(), JoinSet::new());
        (
            Self { member, addresses, common, outgoing, accepted, connections, readers, in_flight },
            send,
            accept,
        )
    }

    /// Runs until the senders are gone or the task is aborted.
    pub(super) async fn run(mut self) {
        if self.common.is_online.wait_for(|is_online| *is_online).await.is_err() {
            return;
        }
        let mut failures = 0;
        let mut dialling = self.dial(self.first_wait());
        let mut refreshing = self.refresh();
        loop {
            let alone = self.connections.is_empty();
            tokio::select! {
                accepted = self.accepted.recv() => {
                    let Some(connection) = accepted else { return };
                    self.adopt(connection).await;
                    (failures, dialling) = (0, self.dial(DIAL_WAIT.0));
                }
                dialled = &mut dialling, if alone => {
                    match dialled {
                        Some(connection) => { self.adopt(connection).await; failures = 0 }
                        None => failures += 1,
                    }
                    dialling = self.dial(wait_after(failures));
                }
                Some(ended) = self.readers.join_next() => {
                    self.forget(ended.ok()).await;
                }
                message = self.outgoing.recv(), if !alone => {
                    let Some(message) = message else { return };
                    self.deliver(message).await;
                }
                Some(_) = self.in_flight.join_next() => {}
                () = &mut refreshing => refreshing = self.refresh(),
            }
        }
    }

    /// If two members start together, one dials at once and the other a little later, so that they do not both connect.
    fn first_wait(&self) -> Duration {
        if self.common.me < self.member { Duration::ZERO } else { DIAL_WAIT.0 }
    }

    fn dial(&self, wait: Duration) -> BoxFuture<'static, Option<Connection>> {
        let (addresses, endpoint, member) =
            (self.addresses.clone(), self.common.endpoint.clone(), self.member);
        Box::pin(async move {
            sleep(wait).await;
            let address = addresses.resolve().await;
            match timeout(DIAL_TIMEOUT, endpoint.connect(address, ALPN)).await {
                Ok(Ok(connection)) => Some(connection),
                Ok(Err(error)) => {
                    tracing::debug!(member = member.0, %error, "could not connect to a peer");
                    None
                }
                Err(_) => {
                    tracing::debug!(member = member.0, "a peer does not answer");
                    None
                }
            }
        })
    }

    fn refresh(&self) -> BoxFuture<'static, ()> {
        let addresses = self.addresses.clone();
        Box::pin(async move {
            sleep(REFRESH).await;
            addresses.resolve().await;
        })
    }

    async fn adopt(&mut self, connection: Connection) {
        tracing::debug!(member = self.member.0, "connected to a peer");
        self.readers.spawn(read(connection.clone(), self.member, self.common.filter.clone()));
        self.connections.push(connection);
        if self.connections.len() > MAX_CONNECTIONS {
            self.connections.remove(0).close(VarInt::from_u32(0), b"too many connections");
        }
        self.show().await;
    }

    /// Removes the connection whose reader has ended. `None` if the reader panicked.
    async fn forget(&mut self, ended: Option<usize>) {
        self.connections.retain(|connection| {
            Some(connection.stable_id()) != ended && connection.close_reason().is_none()
        });
        self.show().await;
    }

    async fn show(&self) {
        let connected = !self.connections.is_empty();
        // Nobody listens once the signer stops.
        let _ = self.common.presence.send(Change::Connected(self.member, connected)).await;
    }

    /// Sends a message on the newest connection that accepts it, and closes the connections that fail. It does not wait
    /// for delivery, because the core's catch-up replaces lost messages.
    async fn deliver(&mut self, Outgoing { envelope, mut recall }: Outgoing) {
        while let Some(connection) = self.connections.last() {
            match timeout(SEND_TIMEOUT, send(connection, &envelope, &mut recall)).await {
                Ok(Sent::Written(stream)) => {
                    return drop(recall.map(|recall| self.in_flight.spawn(await_arrival(stream, recall))));
                }
                Ok(Sent::Recalled) => return,
                Ok(Sent::Failed) | Err(_) => {}
            }
            connection.close(VarInt::from_u32(0), b"does not take messages");
            self.connections.pop();
        }
        self.common.filter.metrics.dropped(Dropped::Unsent);
    }
}

fn wait_after(failures: u32) -> Duration {
    let (first, longest) = DIAL_WAIT;
    longest.min(first * 2u32.saturating_pow(failures.min(16)))
}

enum Sent {
    Written(SendStream),
    Recalled,
    Failed,
}

/// Writes the message to a new stream.
async fn send(connection: &Connection, message: &[u8], recall: &mut Option<watch::Receiver<()>>) -> Sent {
    let Ok(mut stream) = connection.open_uni().await else { return Sent::Failed };
    let is_written = tokio::select! {
        biased;
        Some(_) = OptionFuture::from(recall.as_mut().map(watch::Receiver::changed)) => None,
        written = stream.write_all(message) => Some(written.is_ok()),
    };
    match is_written {
        Some(true) if stream.finish().is_ok() => Sent::Written(stream),
        Some(_) => Sent::Failed,
        None => {
            abandon(stream);
            Sent::Recalled
        }
    }
}

/// QUIC repeats a message until the peer acknowledges it, which may be long after a stop if the network is down.
async fn await_arrival(stream: SendStream, mut recall: watch::Receiver<()>) {
    tokio::select! {
        _ = stream.stopped() => {}
        _ = recall.changed() => abandon(stream),
    }
}

fn abandon(mut stream: SendStream) {
    // This fails only if the stream is closed already.
    let _ = stream.reset(VarInt::from_u32(0));
}

/// Reads messages one after the other until the connection ends. Returns the connection's id.
async fn read(connection: Connection, from: MemberIndex, filter: Arc<Filter>) -> usize {
    while let Ok(stream) = connection.accept_uni().await {
        match read_message(stream).await {
            Ok(message) => filter.stream(from, message).await,
            Err(reason) => filter.metrics.dropped(reason),
        }
    }
    connection.stable_id()
}

pub(super) async fn read_message(mut stream: RecvStream) -> Result<Vec<u8>, Dropped> {
    match timeout(READ_TIMEOUT, stream.read_to_end(MAX_MESSAGE_BYTES)).await {
        Ok(Ok(message)) => Ok(message),
        Ok(Err(ReadToEndError::TooLong)) => Err(Dropped::Oversized),
        Ok(Err(ReadToEndError::Read(_))) | Err(_) => Err(Dropped::Broken),
    }
}

/// Hands connections that peers open to their links.
#[derive(Debug)]
pub(super) struct Accepting {
    pub(super) links: BTreeMap<EndpointId, mpsc::Sender<Connection>>,
}

impl ProtocolHandler for Accepting {
    async fn accept(&self, connection: Connection) -> Result<(), AcceptError> {
        // The handshake has refused non-members. This refuses a peer that connects faster than its `Link` keeps up.
        if let Some(link) = self.links.get(&connection.remote_id())
            && let Err(refused) = link.try_send(connection)
        {
            refused.into_inner().close(VarInt::from_u32(0), b"too many connections");
        }
        Ok(())
    }
}
