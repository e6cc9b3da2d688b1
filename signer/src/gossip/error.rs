//! Why gossip does not start.

use std::net::SocketAddr;

use igra_group::MemberIndex;
use iroh::endpoint::{BindError, InvalidSocketAddr};

/// An error at the start. Later problems come from a peer, and are only counted.
#[derive(Debug, thiserror::Error)]
pub enum GossipError {
    /// The transport id of this peer is not a valid Ed25519 public key.
    #[error("the transport id of member {} is not an ed25519 key", .0.0)]
    NotAKey(MemberIndex),
    /// iroh rejects the configured address.
    #[error("{listen} is not a valid address for gossip.listen")]
    Address {
        /// The address in `gossip.listen`.
        listen: SocketAddr,
        source: InvalidSocketAddr,
    },
    /// The UDP socket could not be opened, for example because its port is in use.
    #[error("could not listen for peers on {listen} (UDP)")]
    Bind {
        /// The address in `gossip.listen`.
        listen: SocketAddr,
        source: BindError,
    },
}
