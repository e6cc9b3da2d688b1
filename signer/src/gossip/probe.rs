//! Tests the connectivity to each peer before this member's signer runs, and reads each peer's `Hello`.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use futures::future::join_all;
use igra_core::messages::{Hello, Message, open};
use igra_group::{Group, MemberIndex};
use iroh::{
    Endpoint, EndpointId,
    address_lookup::memory::MemoryLookup,
    endpoint::{Connection, VarInt},
};
use tokio::{
    sync::mpsc,
    time::{Instant, timeout, timeout_at},
};

use super::{
    GossipError, GossipMetrics, Settings,
    addresses::Addresses,
    endpoint::{self, Admission},
    link,
};

/// A peer that runs dials at least this often.
const PEERS_DIAL_WITHIN: Duration = Duration::from_secs(6);
const DIAL: Duration = Duration::from_secs(5);
/// Peers say hello as soon as they are connected.
const HELLO: Duration = Duration::from_secs(3);

/// The result of the connectivity test for one peer.
#[derive(Clone, Debug, Default)]
pub struct Meeting {
    /// Whether at least one of the peer's host names resolves.
    pub is_found: bool,
    /// Whether the peer dialled this member.
    pub reaches_us: bool,
    /// The round-trip time, if this member could dial the peer.
    pub reached_in: Option<Duration>,
    /// What the peer says about itself. `None` if there was no connection, or no valid hello came in time.
    pub hello: Option<Hello>,
}

/// Tests connectivity: waits for the peers to dial, then dials each of them. The member's signer must not be running.
///
/// # Errors
/// The port cannot be opened.
pub async fn meet(
    settings: Settings,
    secret: &[u8; 32],
    group: &Group,
    metrics: GossipMetrics,
) -> Result<BTreeMap<MemberIndex, Meeting>, GossipError> {
    let ids = endpoint::ids(&settings.peers)?;
    let lookup = MemoryLookup::new();
    // Connections are not counted here, but the channel must be there.
    let (admitted, _connections) = mpsc::unbounded_channel();
    let members: BTreeSet<EndpointId> = ids.values().copied().collect();
    let endpoint =
        endpoint::bind(settings.listen, secret, Admission { members, admitted, metrics }, &lookup).await?;
    endpoint.set_alpns(vec![link::ALPN.to_vec()]);
    let dialled = answer(&endpoint).await;
    let meetings = settings.peers.into_iter().map(|(member, peer)| {
        let addresses =
            Addresses::new(ids[&member], peer.addresses, settings.resolver.clone(), lookup.clone());
        let (endpoint, theirs) = (endpoint.clone(), dialled.get(&ids[&member]).cloned());
        async move { (member, meet_one(&endpoint, &addresses, theirs, group).await) }
    });
    let meetings = join_all(meetings).await.into_iter().collect();
    endpoint.close().await;
    Ok(meetings)
}

async fn answer(endpoint: &Endpoint) -> BTreeMap<EndpointId, Connection> {
    let (mut dialled, until) = (BTreeMap::new(), Instant::now() + PEERS_DIAL_WITHIN);
    while let Ok(Some(incoming)) = timeout_at(until, endpoint.accept()).await {
        // A failed handshake comes from a non-member, or the peer retries it.
        if let Ok(Ok(connection)) = timeout_at(until, async { incoming.await }).await {
            dialled.insert(connection.remote_id(), connection);
        }
    }
    dialled
}

async fn meet_one(
    endpoint: &Endpoint,
    addresses: &Addresses,
    theirs: Option<Connection>,
    group: &Group,
) -> Meeting {
    let address = addresses.resolve().await;
    let is_found = !address.is_empty();
    let ours = timeout(DIAL, endpoint.connect(address, link::ALPN)).await.ok().and_then(Result::ok);
    let mut hello = None;
    for connection in theirs.iter().chain(&ours) {
        if hello.is_none() {
            hello = timeout(HELLO, listen(connection, group)).await.ok().flatten();
        }
    }
    let round_trip = |connection: &Connection| connection.paths().iter().map(|path| path.stats().rtt).min();
    let reached_in = ours.as_ref().and_then(round_trip);
    let reaches_us = theirs.is_some();
    for connection in theirs.into_iter().chain(ours) {
        connection.close(VarInt::from_u32(0), b"only a trial");
    }
    Meeting { is_found, reaches_us, reached_in, hello }
}

/// Waits for the peer's hello, and skips its other messages.
async fn listen(connection: &Connection, group: &Group) -> Option<Hello> {
    loop {
        let message = link::read_message(connection.accept_uni().await.ok()?).await.ok()?;
        let Ok(opened) = open(group, &message) else { continue };
        if let Some(Message::Hello(hello)) = Message::decode(opened.header.kind, &opened.body) {
            return Some(hello);
        }
    }
}
