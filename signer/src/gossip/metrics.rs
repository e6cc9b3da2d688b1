//! The metrics of the transport between members.

use prometheus::{IntCounterVec, Opts};
use strum::AsRefStr;

use crate::metrics::{LimitedAt, Metrics, register};

/// The counters of received and dropped messages. Clones share them.
#[derive(Clone)]
pub struct GossipMetrics {
    received: IntCounterVec,
    dropped: IntCounterVec,
    signer: Metrics,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(AsRefStr)]
#[strum(serialize_all = "snake_case")]
pub(super) enum Path {
    Gossip,
    Stream,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(AsRefStr)]
#[strum(serialize_all = "snake_case")]
pub(super) enum Dropped {
    /// More bytes than a message may have.
    Oversized,
    /// The same message arrived a moment ago, usually by the other path.
    Repeated,
    /// More messages than a member may send.
    RateLimited,
    QueueFull,
    /// The connection broke before it was sent.
    Unsent,
    /// The connection is not from a member of the group.
    Stranger,
    /// A datagram that belongs to no connection of a member.
    ForeignDatagram,
    /// A stream that did not end, or was reset.
    Broken,
    /// iroh-gossip lost messages.
    Lagged,
}

impl GossipMetrics {
    /// Registers these metrics in the signer's registry. Call it once for each signer.
    pub fn register(signer: &Metrics) -> prometheus::Result<Self> {
        let received = Opts::new(
            "igra_gossip_received_total",
            "Messages received from other members, by `path`: `gossip` or `stream`.",
        );
        let dropped = Opts::new(
            "igra_gossip_dropped_total",
            "Messages and datagrams dropped on the gossip port, by `reason`. `stranger` counts refused \
             connections from non-members. `foreign_datagram` counts invalid datagrams and failed \
             handshakes, and a few datagrams whenever a member's connection opens or closes.",
        );
        let received = register(signer.registry(), IntCounterVec::new(received, &["path"])?)?;
        let dropped = register(signer.registry(), IntCounterVec::new(dropped, &["reason"])?)?;
        Ok(Self { received, dropped, signer: signer.clone() })
    }

    pub(super) fn received(&self, path: Path) {
        self.received.with_label_values(&[path]).inc();
    }

    pub(super) fn dropped(&self, reason: Dropped) {
        self.dropped_many(reason, 1);
    }

    pub(super) fn dropped_many(&self, reason: Dropped, count: u64) {
        self.dropped.with_label_values(&[reason]).inc_by(count);
    }

    pub(super) fn limited(&self) {
        self.signer.rate_limited(LimitedAt::Gossip);
    }

    #[cfg(test)]
    pub(super) fn count(&self, path: Path) -> u64 {
        self.received.with_label_values(&[path]).get()
    }

    #[cfg(test)]
    pub(super) fn drops(&self, reason: Dropped) -> u64 {
        self.dropped.with_label_values(&[reason]).get()
    }
}

impl Default for GossipMetrics {
    /// Counts in a registry that nobody reads.
    fn default() -> Self {
        Self::register(&Metrics::new()).expect("a fresh registry has no names taken")
    }
}
