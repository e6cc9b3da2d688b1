//! Sends signed messages to the other members and receives theirs, over a stream to each peer and over iroh-gossip.
//!
//! Streams are the reliable path: one connection to each peer, opened again when it breaks. Gossip is used only while
//! a peer has no such connection, and nothing depends on it. Incoming messages pass a filter, which looks only
//! at their size and rate, and arrive as [`Input::Received`]. The core checks who signed them and what they say.
//! [`Input::PeerUp`] and [`Input::PeerDown`] say which peers can be reached.
//!
//! A signature waits nowhere that a stop cannot reach: it goes over streams only, and can be recalled until the peer has
//! it.

mod addresses;
mod endpoint;
mod error;
mod filter;
mod foreign;
mod link;
mod metrics;
mod presence;
mod probe;
#[cfg(test)]
mod tests;
mod topic;

use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    sync::Arc,
    time::Duration,
};

use igra_config::{Config, HostPort};
use igra_core::{Input, To, messages::claimed};
use igra_group::{Group, MemberIndex, TransportId};
use iroh::{
    Endpoint, EndpointId,
    address_lookup::memory::MemoryLookup,
    protocol::{IncomingFilterOutcome, Router},
};
use iroh_gossip::ALPN as GOSSIP_ALPN;
use tokio::{
    sync::{mpsc, watch},
    task::JoinSet,
    time::timeout,
};

pub use addresses::{Resolver, dns};
pub use error::GossipError;
pub use metrics::GossipMetrics;
pub use probe::{Meeting, meet};
use {
    addresses::Addresses,
    endpoint::Admission,
    filter::Filter,
    link::{Link, Outgoing},
    metrics::Dropped,
    presence::Peers,
    topic::Topic,
};

/// Largest message, in bytes. A larger one would block iroh-gossip for good, so it is refused before it gets there.
pub(crate) const MAX_MESSAGE_BYTES: usize = igra_core::messages::MAX_ENVELOPE_BYTES;

/// The most messages queued for one peer, or for gossip. More are dropped, and the core's catch-up replaces them.
const QUEUE: usize = 256;

const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);

/// The members of the group and their addresses.
#[derive(Clone)]
pub struct Settings {
    /// For UDP. Port 0 takes any free port.
    pub listen: SocketAddr,
    pub me: MemberIndex,
    pub peers: BTreeMap<MemberIndex, Peer>,
    /// The id of the iroh-gossip topic. It is a hash of the network and the group's id.
    pub topic: [u8; 32],
    /// Looks up the host names of the peers.
    pub resolver: Resolver,
    /// A switch for tests: iroh-gossip runs, but no message goes into it or comes out of it.
    pub drop_gossip: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    /// The key that the peer must prove in each connection. It is also the peer's endpoint id in iroh.
    pub transport: TransportId,
    /// The peer's gossip addresses from the configuration. Host names are not resolved yet.
    pub addresses: Vec<HostPort>,
}

/// The running transport. Dropping it stops all traffic at once. [`Gossip::shutdown`] notifies the peers first.
pub struct Gossip {
    handle: GossipHandle,
    router: Router,
    tasks: JoinSet<()>,
}

/// Sends messages to peers. Clones share the queues.
#[derive(Clone)]
pub struct GossipHandle {
    links: Arc<BTreeMap<MemberIndex, mpsc::Sender<Outgoing>>>,
    is_online: watch::Sender<bool>,
    recalls: watch::Sender<()>,
    topic: mpsc::Sender<Arc<[u8]>>,
    peers: watch::Receiver<Peers>,
    metrics: GossipMetrics,
}

impl Settings {
    /// The settings of the configuration, with addresses from DNS.
    pub fn of(config: &Config, group: &Group, me: MemberIndex) -> Self {
        let peer = |index: MemberIndex| {
            let member = group.member(index).filter(|_| index != me)?;
            let entry = config.members.iter().find(|entry| entry.name == member.name)?;
            Some((index, Peer { transport: member.transport, addresses: entry.addresses.clone() }))
        };
        Self {
            listen: config.gossip.listen,
            me,
            peers: group.indices().filter_map(peer).collect(),
            topic: topic::id(group),
            resolver: dns(),
            drop_gossip: false,
        }
    }
}

impl Gossip {
    /// Binds the port. Nothing goes in or out before [`GossipHandle::go_online`]. `secret` is the member's transport key.
    pub async fn spawn(
        settings: Settings,
        secret: &[u8; 32],
        inputs: mpsc::Sender<Input>,
        metrics: GossipMetrics,
    ) -> Result<Self, GossipError> {
        let ids = endpoint::ids(&settings.peers)?;
        let lookup = MemoryLookup::new();
        let members: BTreeMap<EndpointId, MemberIndex> =
            ids.iter().map(|(member, id)| (*id, *member)).collect();
        let (admitted, connections) = mpsc::unbounded_channel();
        let admission =
            Admission { members: members.keys().copied().collect(), admitted, metrics: metrics.clone() };
        let endpoint = endpoint::bind(settings.listen, secret, admission, &lookup).await?;
        let mut tasks = JoinSet::new();
        tasks.spawn(foreign::count(endpoint.metrics().socket.clone(), connections, metrics.clone()));
        let (presence, peers) = presence::spawn(inputs.clone(), &mut tasks);
        let filter = Arc::new(Filter::new(inputs, metrics.clone()));

        let (is_online, online) = watch::channel(false);
        let common = link::Common {
            is_online: online.clone(),
            me: settings.me,
            endpoint: endpoint.clone(),
            filter: filter.clone(),
            presence: presence.clone(),
        };
        let (mut links, mut accepting) = (BTreeMap::new(), BTreeMap::new());
        for (member, peer) in settings.peers {
            let id = ids[&member];
            let addresses = Addresses::new(id, peer.addresses, settings.resolver.clone(), lookup.clone());
            let (link, outgoing, accepted) = Link::new(member, addresses, common.clone());
            links.insert(member, outgoing);
            accepting.insert(id, accepted);
            tasks.spawn(link.run());
        }

        let gossip = topic::start(&endpoint);
        let router = Router::builder(endpoint)
            .incoming_filter(Arc::new(move |_| match *online.borrow() {
                true => IncomingFilterOutcome::Accept,
                false => IncomingFilterOutcome::Ignore,
            }))
            .accept(link::ALPN, link::Accepting { links: accepting })
            .accept(GOSSIP_ALPN, gossip.clone())
            .spawn();
        let (topic, outgoing) = mpsc::channel(QUEUE);
        let follow = Topic { gossip, id: settings.topic, members, filter, presence, peers: peers.clone() };
        tasks.spawn(follow.run(outgoing, settings.drop_gossip));
        let recalls = watch::Sender::new(());
        let handle = GossipHandle { links: Arc::new(links), is_online, recalls, topic, peers, metrics };
        Ok(Self { handle, router, tasks })
    }

    pub fn handle(&self) -> GossipHandle {
        self.handle.clone()
    }

    /// The addresses on which it listens.
    pub fn local_addresses(&self) -> Vec<SocketAddr> {
        self.endpoint().bound_sockets()
    }

    fn endpoint(&self) -> &Endpoint {
        self.router.endpoint()
    }

    /// Leaves the topic and closes the connections, so that peers know at once. Takes a few seconds at most.
    pub async fn shutdown(mut self) {
        if timeout(SHUTDOWN_TIMEOUT, self.router.shutdown()).await.is_err() {
            tracing::debug!("not every peer heard the goodbye");
        }
        self.tasks.shutdown().await;
    }
}

impl GossipHandle {
    /// Queues a signed message. Never waits: if the queue is full, the message is dropped and counted.
    pub fn send(&self, to: To, envelope: Vec<u8>) {
        if envelope.len() > MAX_MESSAGE_BYTES {
            tracing::error!(size_bytes = envelope.len(), "a message of our own is too large to send");
            return self.metrics.dropped(Dropped::Oversized);
        }
        if !*self.is_online.borrow() {
            return;
        }
        let has_signatures = claimed(&envelope).is_some_and(|(_, kind)| kind.carries_signatures());
        let message =
            Outgoing { envelope: envelope.into(), recall: has_signatures.then(|| self.recalls.subscribe()) };
        match to {
            To::Member(member) => {
                self.links.get(&member).into_iter().for_each(|link| self.queue(link, message.clone()))
            }
            To::All => {
                self.links.values().for_each(|link| self.queue(link, message.clone()));
                if !has_signatures && self.peers.borrow().connected.len() < self.links.len() {
                    self.queue(&self.topic, message.envelope);
                }
            }
        }
    }

    /// Drops the approvals, certificates and partial signatures that a peer has not received yet.
    pub(crate) fn recall_signatures(&self) {
        self.recalls.send_replace(());
    }

    /// Starts to connect to the peers, and to accept their connections.
    pub fn go_online(&self) {
        self.is_online.send_if_modified(|is_online| !std::mem::replace(is_online, true));
    }

    fn queue<T>(&self, way: &mpsc::Sender<T>, message: T) {
        if way.try_send(message).is_err() {
            self.metrics.dropped(Dropped::QueueFull);
        }
    }

    /// The other members that can be reached now.
    pub fn peers(&self) -> BTreeSet<MemberIndex> {
        self.peers.borrow().up()
    }
}
