//! The errors that stop a signer or prevent its start, and their exit codes.

use std::{collections::BTreeSet, path::PathBuf};

use igra_config::ConfigError;
use igra_core::RecordError;
use igra_group::GroupError;

use crate::{
    events::VerifierError,
    exit::{EXIT_CONFIG, EXIT_SOFTWARE, EXIT_STORAGE, EXIT_UNAVAILABLE},
    gossip::GossipError,
    keys::KeyError,
    metrics::ErrorKind,
    store::StoreError,
};

/// The reason why a signer did not start, or ended.
#[derive(Debug, thiserror::Error)]
pub enum RunError {
    /// The members and settings in the configuration do not make a valid group.
    #[error("the configured group is not valid")]
    Group(#[source] GroupError),
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The configuration's `member` has this name, but no member of the group has it.
    #[error("the group has no member named {0}")]
    NoSuchMember(String),
    /// A key could not be loaded, or is not this member's key on this network.
    #[error(transparent)]
    Key(#[from] KeyError),
    /// The policy file cannot be used at the start. A bad file later on leaves the old policy in force.
    #[error("the policy cannot be loaded")]
    Policy(#[from] PolicyError),
    /// The database could not be opened, or failed while the signer ran.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The database opened, but the core could not load its records.
    #[error("the records in the database cannot be read")]
    Records(#[source] RecordError),
    #[error(transparent)]
    Gossip(#[from] GossipError),
    /// The TCP port of the API or the admin port could not be opened.
    #[error("could not listen on {listen}")]
    Listen { listen: std::net::SocketAddr, source: std::io::Error },
    /// The signer has no permission to make the socket for commands in its data folder.
    #[error("this user may not write to the data directory {}: check the pod's user and fsGroup", folder.display())]
    DataFolder { folder: PathBuf, source: std::io::Error },
    /// A member with owners could not open the Unix socket, which it needs for admin commands.
    #[error("could not open the socket {}, which a member with owners needs for admin commands: set dataDir to \
         another directory", socket.display())]
    Socket { socket: PathBuf, source: std::io::Error },
    /// The named task panicked or ended unexpectedly.
    #[error("{0} exited unexpectedly")]
    Ended(&'static str),
    /// A metric could not be registered. That is a fault of the program.
    #[error("could not register a metric, which is a bug")]
    Metrics(#[from] prometheus::Error),
}

#[derive(Debug, thiserror::Error)]
pub enum PolicyError {
    /// The file cannot be read or parsed, or its rules do not fit this group.
    #[error(transparent)]
    File(#[from] ConfigError),
    /// An address in the policy is not a Kaspa address of the group's network.
    #[error("{}, key destinations or successor", file.display())]
    Address { file: PathBuf, source: igra_tx::AddressError },
    /// An approver of a source has a public key that cannot be used.
    #[error("{}, key sources", file.display())]
    Source {
        file: PathBuf,
        /// Names the approver.
        source: VerifierError,
    },
    /// On testnet, a source pays without approvals while the API needs no token.
    #[error(
        "{}, key sources: {name} has trustIngress and api.auth is none, so anyone who can reach the API \
         could request payments: use tokens, or list approvers",
        file.display()
    )]
    OpenDoor {
        file: PathBuf,
        /// The name of the first source with `trustIngress`.
        name: String,
    },
    /// On mainnet, a source pays without approvals. That is refused even if the API needs tokens.
    #[error(
        "{}, key sources: {name} has trustIngress, which is for tests and not for mainnet: list approvers \
         instead",
        file.display()
    )]
    MainnetIngress {
        file: PathBuf,
        /// The name of the first source with `trustIngress`.
        name: String,
    },
    /// The database has a policy that owners signed, but the key is not pinned to any owners.
    #[error(
        "this member's database has held a policy signed by owners, but its key is not pinned: use the key \
         file that has the `owners` line"
    )]
    Unpinned,
    /// The owners' policy names none of the member's Kaspa nodes.
    #[error(
        "kaspaNode.endpoints has none of the Kaspa nodes that the owners' policy allows for this member: \
         {allowed:?}"
    )]
    NoNode {
        /// The nodes that the policy names for this member.
        allowed: BTreeSet<String>,
    },
}

impl RunError {
    /// The label under which `igra_errors_total` counts this error.
    pub fn kind(&self) -> ErrorKind {
        match self {
            Self::Config(_) | Self::Group(_) | Self::NoSuchMember(_) | Self::Policy(_) => ErrorKind::Config,
            Self::DataFolder { .. } | Self::Socket { .. } => ErrorKind::Config,
            Self::Key(_) => ErrorKind::Keys,
            Self::Store(error) if error.is_configuration() => ErrorKind::Config,
            Self::Store(_) | Self::Records(_) => ErrorKind::Storage,
            Self::Gossip(_) => ErrorKind::Gossip,
            Self::Listen { .. } => ErrorKind::Api,
            Self::Ended(_) | Self::Metrics(_) => ErrorKind::Fault,
        }
    }

    /// The process's exit code, after sysexits.
    pub fn exit_code(&self) -> u8 {
        match self {
            Self::DataFolder { .. } | Self::Socket { .. } => EXIT_CONFIG,
            Self::Config(_) | Self::Group(_) | Self::NoSuchMember(_) | Self::Key(_) | Self::Policy(_) => {
                EXIT_CONFIG
            }
            Self::Store(error) if error.is_configuration() => EXIT_CONFIG,
            Self::Store(_) | Self::Records(_) => EXIT_STORAGE,
            Self::Ended(_) => EXIT_SOFTWARE,
            Self::Gossip(GossipError::NotAKey(_)) => EXIT_CONFIG,
            Self::Gossip(_) | Self::Listen { .. } | Self::Metrics(_) => EXIT_UNAVAILABLE,
        }
    }
}
