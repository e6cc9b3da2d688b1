//! Defines `config.yaml`. It says which member this signer is, which group it belongs to, and where its node, peers,
//! keys and files are.

use std::{net::SocketAddr, num::NonZeroU32, path::PathBuf};

use igra_group::{Depths, Group, GroupError, Network, SignatureScheme, Sompi, TransportId};
use serde::{Deserialize, Serialize};

use crate::{Cidr, HostPort, VaultSettings, defaults};

/// A signer's configuration. [`Config::load`] checks it; a program that fills it in by hand calls [`Config::check`].
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Config {
    /// The Kaspa network: `mainnet`, `testnet-10`, `devnet` or `simnet`. The signer's Kaspa node must be on the same
    /// network.
    pub network: Network,
    /// The wallet's signature scheme. The only other value is `ecdsa`, for which signers cannot sign.
    /// Default: `schnorr`.
    #[serde(default)]
    pub signature_scheme: SignatureScheme,
    /// The number of signatures that a transaction needs (the m of m-of-n). At least 2 on mainnet.
    pub threshold: u8,
    /// The number of members that must agree on a transaction before it is signed. From the default up to n.
    /// Default: the larger of m and ⌊n/2⌋+1.
    pub quorum: Option<u8>,
    /// The confirmation depths, in DAA score.
    #[serde(default)]
    pub depths: Depths,
    /// The group never spends a UTXO below this amount. Default: `2000000`.
    #[serde(default = "defaults::dust_sompi")]
    pub dust_sompi: Sompi,
    /// The old group whose funds move to this group. The signer approves and signs nothing until they have moved. See
    /// docs/guides/replace-a-member.md.
    pub predecessor: Option<PredecessorConfig>,
    /// All n members, including this one. From 1 to 15.
    pub members: Vec<MemberConfig>,
    /// For a wallet that was imported from another program: the names of all members, in the order of their keys in the
    /// redeem script. If the list is empty, the keys are sorted. Default: `[]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub script_order: Vec<String>,
    /// A safety check: the signer does not start if its settings result in a different wallet address.
    pub expected_address: Option<String>,
    /// The name of the entry in `members` that this signer runs.
    pub member: String,
    /// The directory for the database, the Unix socket `api.sock`, and the file `last-backup`, which records the time
    /// of the last backup.
    pub data_dir: PathBuf,
    /// Any string that identifies the disk under `dataDir`. If the string changes, the signer assumes that its database
    /// was restored from a copy, and enters quarantine.
    pub volume_id: Option<String>,
    /// The member's two key files. See docs/reference/signer.md#keys.
    pub keys: KeysConfig,
    /// The member's Kaspa nodes.
    pub kaspa_node: KaspaNodeConfig,
    /// The UDP port on which the members talk to each other.
    #[serde(default)]
    pub gossip: GossipConfig,
    /// The port of the HTTP API.
    pub api: ApiConfig,
    /// The HTTP port for health checks and metrics. It requires no token.
    #[serde(default)]
    pub admin: AdminConfig,
    /// The file with the policy. The signer reloads it when it changes. Default: `policy.yaml`.
    #[serde(default = "defaults::policy_file")]
    pub policy_file: PathBuf,
    /// Timeouts and intervals in milliseconds, each at least 1. The members take turns to propose transactions, and a
    /// turn is called a view.
    #[serde(default)]
    pub timing: TimingConfig,
    /// The signer's log, which goes to standard error.
    #[serde(default)]
    pub log: LogConfig,
    /// A separate file with `level` and `format`, which overrides `log`. The signer reloads it when it changes.
    pub log_settings_file: Option<PathBuf>,
    /// Copies of the audit log outside the database. See docs/reference/audit.md#copies.
    ///
    /// The key is left out if it has only defaults, so that signers of 0.4 can read the file.
    #[serde(default, skip_serializing_if = "AuditConfig::is_default")]
    pub audit: AuditConfig,
    /// Ways to receive payment requests other than the HTTP API.
    pub events: Option<EventsConfig>,
}

/// Ways on which events come, besides the API.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct EventsConfig {
    /// A directory from which the signer reads requests as JSON files. Each signer needs its own directory. See
    /// docs/reference/sources.md#files-in-a-directory.
    pub folder: PathBuf,
}

/// One member as the configuration names it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct MemberConfig {
    /// The member's name in logs and admin commands.
    pub name: String,
    /// The public key with which the member signs transactions, in lower-case hex: 64 digits for Schnorr, 66 for ECDSA.
    pub public_key: String,
    /// The public key with which the member authenticates to the other members, in hex.
    pub transport_id: TransportId,
    /// The addresses of the member's gossip port, as `host:port`. Required for every member except this signer's own.
    /// Default: `[]`.
    #[serde(default)]
    pub addresses: Vec<HostPort>,
}

/// The wallet of another group, with everything that its address follows from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PredecessorConfig {
    /// The old group's signature scheme. Default: `schnorr`.
    #[serde(default)]
    pub signature_scheme: SignatureScheme,
    /// The old group's threshold.
    pub threshold: u8,
    /// The public keys of all members of the old group, in any order, in lower-case hex.
    pub public_keys: Vec<String>,
    /// The same keys in the order of the redeem script, if the old group has a `scriptOrder`. Default: `[]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub script_order: Vec<String>,
    /// The old group's `dustSompi`. Default: `2000000`.
    #[serde(default = "defaults::dust_sompi")]
    pub dust_sompi: Sompi,
}

/// The files of the two secrets. Each one has 64 hex digits, which are 32 bytes.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KeysConfig {
    /// The file with the private key that signs transactions.
    pub signing_key_file: PathBuf,
    /// The file with the private key that signs messages to the other members.
    pub transport_key_file: PathBuf,
    /// The file with the password, if the signing key is encrypted.
    pub password_file: Option<PathBuf>,
    /// The Vault server that unwraps the key files. See docs/reference/signer.md#keys-wrapped-by-vault.
    pub vault: Option<VaultSettings>,
    /// The file with the JWT for the login to Vault, such as a projected service account token.
    /// Default: `/etc/igra/vault/token`.
    ///
    /// That path is [`defaults::VAULT_TOKEN_FILE`].
    pub vault_token_file: Option<PathBuf>,
}

/// The Kaspa node that this signer asks, and to which it submits transactions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KaspaNodeConfig {
    /// One or more URLs of the form `grpc://host:port`. The signer uses one at a time: see
    /// docs/reference/signer.md#the-choice-of-a-kaspa-node.
    pub endpoints: Vec<String>,
}

/// The port for the other members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct GossipConfig {
    /// The listen address of the gossip port. Default: `0.0.0.0:31120`.
    pub listen: SocketAddr,
}

/// The port for clients, with its access rules and limits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ApiConfig {
    /// The listen address of the API. Default: `0.0.0.0:8080`.
    #[serde(default = "defaults::api_listen")]
    pub listen: SocketAddr,
    /// `tokens` requires a bearer token. `none` admits every client.
    ///
    /// It has no default, so that an open API must be written out.
    pub auth: Auth,
    /// The file with the hashes of the tokens. Required with `auth: tokens`, and not allowed with `auth: none`. See
    /// docs/reference/api.md#authentication.
    ///
    /// Its content is a [`crate::TokensFile`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tokens_file: Option<PathBuf>,
    /// The sustained number of HTTP requests per second for each client address. Each kind of request, such as reads or
    /// payment requests, is counted separately: see docs/reference/api.md#limits. Default: `10`.
    #[serde(default = "defaults::rate_limit_per_second")]
    pub rate_limit_per_second: NonZeroU32,
    /// The number of HTTP requests that a client address may send in a burst. Default: `20`.
    #[serde(default = "defaults::rate_limit_burst")]
    pub rate_limit_burst: NonZeroU32,
    /// The networks of reverse proxies, such as `10.0.0.0/8`. A request from such a proxy counts for the client that
    /// its `X-Forwarded-For` header names. Default: `[]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub trusted_proxies: Vec<Cidr>,
    /// Enables TLS on the API port. The port still accepts plain HTTP for routes that need no token, and from
    /// `127.0.0.1` and `::1`. The signer reloads the two files when either changes.
    ///
    /// The reasons are in `docs/internals/decisions/0036-tls-and-plain-on-one-port.md`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<TlsConfig>,
}

/// The API's certificate. The signer reads both files again when one of them changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TlsConfig {
    /// The certificate, followed by its chain, in PEM format.
    pub certificate_file: PathBuf,
    /// The certificate's private key, in PEM format and without a password.
    pub key_file: PathBuf,
}

/// Who may call the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Auth {
    /// Clients that show a token of the tokens file.
    Tokens,
    /// Everyone who reaches the port.
    None,
}

/// The port for health and metrics. It asks for no token, so only the cluster's own network should reach it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct AdminConfig {
    /// The listen address of the admin port. Default: `0.0.0.0:9090`.
    pub listen: SocketAddr,
}

/// How long members wait for one another. All values are in milliseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct TimingConfig {
    /// If the same payment remains the oldest waiting payment for this long, the turn passes to the next member.
    /// Default: `1000`.
    pub view_timeout_ms: u64,
    /// The view timeout grows with each turn that makes no progress, up to this limit. This is also the extra time that
    /// a member gets for its turn while it works through a backlog. At least `viewTimeoutMs`. Default: `30000`.
    pub view_timeout_cap_ms: u64,
    /// The members submit a signed transaction to their Kaspa nodes in a set order. Each member waits this long for the
    /// member before it. Default: `500`.
    pub rank_delay_ms: u64,
    /// How often the signer compares its state with each other member, to fetch anything that it has missed.
    /// Default: `5000`.
    pub catch_up_interval_ms: u64,
}

/// The signer's log, which goes to the standard error stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct LogConfig {
    /// `json` or `text`. Default: `json`.
    pub format: LogFormat,
    /// A log level, or a filter such as `info,igra_signer=debug`. Default: `info`.
    pub level: String,
}

/// The audit log outside of the store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct AuditConfig {
    /// A dedicated directory, in which the signer writes one audit log file per day.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dir: Option<PathBuf>,
    /// With `true`, the signer also writes each audit log entry to standard output, as a JSON line. Default: `false`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub stdout: bool,
}

/// The form of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LogFormat {
    /// One JSON object a line.
    Json,
    /// Text for people.
    Text,
}

impl Config {
    pub fn to_yaml(&self) -> String {
        serde_yaml::to_string(self).expect("a configuration has only keys that YAML can write")
    }

    /// Checks the shared part, and returns the group.
    pub fn group(&self) -> Result<Group, GroupError> {
        self.group_config().group()
    }

    /// This signer's own entry. A checked configuration always has it.
    pub fn own_member(&self) -> Option<&MemberConfig> {
        self.members.iter().find(|member| member.name == self.member)
    }

    pub fn peers(&self) -> impl Iterator<Item = &MemberConfig> {
        self.members.iter().filter(|member| member.name != self.member)
    }
}

impl Default for GossipConfig {
    fn default() -> Self {
        Self { listen: defaults::gossip_listen() }
    }
}

impl Default for AdminConfig {
    fn default() -> Self {
        Self { listen: defaults::admin_listen() }
    }
}

impl Default for TimingConfig {
    fn default() -> Self {
        Self {
            view_timeout_ms: defaults::VIEW_TIMEOUT_MS,
            view_timeout_cap_ms: defaults::VIEW_TIMEOUT_CAP_MS,
            rank_delay_ms: defaults::RANK_DELAY_MS,
            catch_up_interval_ms: defaults::CATCH_UP_INTERVAL_MS,
        }
    }
}

impl AuditConfig {
    fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl Default for LogConfig {
    fn default() -> Self {
        Self { format: LogFormat::Json, level: defaults::log_level() }
    }
}
