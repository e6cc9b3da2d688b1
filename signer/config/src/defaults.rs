//! The values that are used if a file does not set them.

use std::{net::SocketAddr, num::NonZeroU32, path::PathBuf};

use igra_group::{Group, Sompi};

/// The path of the signer's `config.yaml`. The operator mounts the file here, so commands in a pod need no path.
pub const CONFIG_FILE: &str = "/etc/igra/config/config.yaml";
/// The service account token with which a signer logs in to Vault.
pub const VAULT_TOKEN_FILE: &str = "/etc/igra/vault/token";
pub const VAULT_AUTH_MOUNT: &str = "jwt";
pub const VAULT_TRANSIT_MOUNT: &str = "transit";

/// UDP port of gossip.
pub const GOSSIP_PORT: u16 = 31120;
/// TCP port of the API.
pub const API_PORT: u16 = 8080;
/// TCP port of health and metrics.
pub const ADMIN_PORT: u16 = 9090;

/// How long members first wait for a proposer before it is the next one's turn, in milliseconds.
pub const VIEW_TIMEOUT_MS: u64 = 1_000;
/// The longest such wait, in milliseconds.
pub const VIEW_TIMEOUT_CAP_MS: u64 = 30_000;
/// How long each member waits for the one before it to submit, in milliseconds.
pub const RANK_DELAY_MS: u64 = 500;
/// The time between two comparisons with each peer, in milliseconds.
pub const CATCH_UP_INTERVAL_MS: u64 = 5_000;
/// The name of the signer's API socket in its `dataDir`.
pub const SOCKET_FILE: &str = "api.sock";
/// Requests a second that each client address of the API may make in the long run.
pub const RATE_LIMIT_PER_SECOND: NonZeroU32 = NonZeroU32::new(10).expect("10 is not 0");
/// Requests that each client address may make at once.
pub const RATE_LIMIT_BURST: NonZeroU32 = NonZeroU32::new(20).expect("20 is not 0");
/// How long after an event was first seen it may still get its first approval, in seconds. This is one day.
pub const DEADLINE_SECONDS: u64 = 86_400;

/// Events of one source that may wait for a transaction at one time.
pub const MAX_WAITING: u32 = 10_000;

pub(crate) fn dust_sompi() -> Sompi {
    Group::DEFAULT_DUST
}

pub(crate) fn policy_file() -> PathBuf {
    PathBuf::from("policy.yaml")
}

pub(crate) fn gossip_listen() -> SocketAddr {
    SocketAddr::from(([0, 0, 0, 0], GOSSIP_PORT))
}

pub(crate) fn api_listen() -> SocketAddr {
    SocketAddr::from(([0, 0, 0, 0], API_PORT))
}

pub(crate) fn rate_limit_per_second() -> NonZeroU32 {
    RATE_LIMIT_PER_SECOND
}

pub(crate) fn rate_limit_burst() -> NonZeroU32 {
    RATE_LIMIT_BURST
}

pub(crate) fn admin_listen() -> SocketAddr {
    SocketAddr::from(([0, 0, 0, 0], ADMIN_PORT))
}

pub(crate) fn log_level() -> String {
    "info".to_owned()
}

pub(crate) fn max_waiting() -> u32 {
    MAX_WAITING
}

pub(crate) fn is_max_waiting(events: &u32) -> bool {
    *events == MAX_WAITING
}
