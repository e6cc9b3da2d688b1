//! Defines `config.yaml`. It says which member this signer is, which group it belongs to, and where its node, peers,
//! keys and files are.

use std::{net::SocketAddr, num::NonZeroU32, path::PathBuf};

use igra_group::{Depths, Group, GroupError, Network, SignatureScheme, Sompi, TransportId};
use serde::{Deserialize, Serialize};

use crate::{Cidr, HostPort, VaultSettings, defaults};

/// A signer's configuration. [`Config::load`] checks it; a program that fills it in by hand calls [`Config::check`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Config {
    /// The network of the group. The signer's Kaspa node must follow the same one.
    pub network: Network,
    /// How all members of the group sign transactions.
    #[serde(default)]
    pub signature_scheme: SignatureScheme,
    /// m, the signatures that the script needs.
    pub threshold: u8,
    /// q, the approvals that a proposal needs. If absent, it is max(m, ⌊n/2⌋+1).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quorum: Option<u8>,
    /// How deep coins and payments must lie, in DAA score.
    #[serde(default)]
    pub depths: Depths,
    /// Coins below this are never an input.
    #[serde(default = "defaults::dust_sompi")]
    pub dust_sompi: Sompi,
    /// The group whose coins move to this one. The signer promises nothing before they have moved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub predecessor: Option<PredecessorConfig>,
    /// All members of the group, this one included.
    pub members: Vec<MemberConfig>,
    /// The members' names in the order of the redeem script, for a wallet that another program made.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub script_order: Vec<String>,
    /// The signer does not start if the group has another address than this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_address: Option<String>,
    /// The name of the member that this signer is.
    pub member: String,
    /// The folder in which the signer keeps its promises. If it is replaced by a new or an older one, the signer goes
    /// into quarantine.
    pub data_dir: PathBuf,
    /// The id of the volume under `data_dir`. With it, the signer notices that the volume is not the one it was before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub volume_id: Option<String>,
    /// The files with this member's two secrets.
    pub keys: KeysConfig,
    /// The node that shows this signer the chain.
    pub kaspa_node: KaspaNodeConfig,
    /// The port for the other members.
    #[serde(default)]
    pub gossip: GossipConfig,
    /// The port for clients.
    pub api: ApiConfig,
    /// The port for probes and Prometheus.
    #[serde(default)]
    pub admin: AdminConfig,
    /// The file with the rules for payments, see [`crate::PolicyFile`]. The signer notices when the file changes.
    #[serde(default = "defaults::policy_file")]
    pub policy_file: PathBuf,
    /// How long members wait for one another.
    #[serde(default)]
    pub timing: TimingConfig,
    /// The level and the format of the log.
    #[serde(default)]
    pub log: LogConfig,
    /// A file with the settings of the log, which replaces `log`. The signer notices when the file changes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_settings_file: Option<PathBuf>,
    /// The audit log outside of the store. The key is left out if it has only defaults, so that signers of an earlier
    /// version can read the file.
    #[serde(default, skip_serializing_if = "AuditConfig::is_default")]
    pub audit: AuditConfig,
    /// Ways on which events come, besides the API.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub events: Option<EventsConfig>,
}

/// Ways on which events come, besides the API.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct EventsConfig {
    /// The signer takes events from the JSON files in this folder. Each signer needs its own.
    pub folder: PathBuf,
}

/// One member as the configuration names it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct MemberConfig {
    /// The name in `member`, in logs and in orders.
    pub name: String,
    /// The public signing key in lower-case hex: 64 digits for Schnorr, 66 for ECDSA.
    pub public_key: String,
    /// The public half of its transport key.
    pub transport_id: TransportId,
    /// The addresses of its gossip port. The signer's own entry needs none.
    #[serde(default)]
    pub addresses: Vec<HostPort>,
}

/// The wallet of another group, with everything that its address follows from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PredecessorConfig {
    /// How its members sign transactions.
    #[serde(default)]
    pub signature_scheme: SignatureScheme,
    /// m, the signatures that its script needs.
    pub threshold: u8,
    /// The public keys of all its members, in any order, in lower-case hex as in `members`.
    pub public_keys: Vec<String>,
    /// The same keys in the order of its redeem script, if that group has a `scriptOrder`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub script_order: Vec<String>,
    /// Its dust limit, as its own configuration says.
    #[serde(default = "defaults::dust_sompi")]
    pub dust_sompi: Sompi,
}

/// The files of the two secrets. Each one has 64 hex digits, which are 32 bytes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KeysConfig {
    /// The secret that signs the group's transactions.
    pub signing_key_file: PathBuf,
    /// The secret that signs messages to the other members.
    pub transport_key_file: PathBuf,
    /// The file with the password, if the signing key is encrypted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password_file: Option<PathBuf>,
    /// The Vault that unwraps the key files. A file that is not wrapped is read as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vault: Option<VaultSettings>,
    /// The file with the JWT for the login to Vault. If absent, it is [`defaults::VAULT_TOKEN_FILE`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vault_token_file: Option<PathBuf>,
}

/// The Kaspa node that this signer asks, and to which it submits transactions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KaspaNodeConfig {
    /// At least one address of the form `grpc://host:port`.
    pub endpoints: Vec<String>,
}

/// The port for the other members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct GossipConfig {
    /// The UDP address on which the signer listens.
    pub listen: SocketAddr,
}

/// The port for clients, with its access rules and limits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ApiConfig {
    /// The TCP address on which the signer listens.
    #[serde(default = "defaults::api_listen")]
    pub listen: SocketAddr,
    /// Who may call the API. It has no default, so that an open API must be written out.
    pub auth: Auth,
    /// The file with the tokens, see [`crate::TokensFile`]. It is needed with `auth: tokens`, and not allowed without.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tokens_file: Option<PathBuf>,
    /// Requests a second that each client address may make in the long run.
    #[serde(default = "defaults::rate_limit_per_second")]
    pub rate_limit_per_second: NonZeroU32,
    /// Requests that each client address may make at once.
    #[serde(default = "defaults::rate_limit_burst")]
    pub rate_limit_burst: NonZeroU32,
    /// Proxies in front of the API. If a request comes from one of them, it counts for the client that the proxy names
    /// in `X-Forwarded-For`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub trusted_proxies: Vec<Cidr>,
    /// With this, calls that need a token must come over TLS, unless they come from this machine.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<TlsConfig>,
}

/// The API's certificate. The signer reads both files again when one of them changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TlsConfig {
    /// The certificate in PEM, followed by those of its authorities.
    pub certificate_file: PathBuf,
    /// Its private key in PEM, without a password.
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
    /// The TCP address on which the signer listens.
    pub listen: SocketAddr,
}

/// How long members wait for one another. All values are in milliseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct TimingConfig {
    /// How long a payment waits for one member to propose it before it is the next one's turn.
    pub view_timeout_ms: u64,
    /// The longest such wait. Each turn without progress makes the next wait longer.
    pub view_timeout_cap_ms: u64,
    /// How long each member waits for the one before it to submit a signed transaction.
    pub rank_delay_ms: u64,
    /// The time between two comparisons with each peer.
    pub catch_up_interval_ms: u64,
}

/// The signer's log, which goes to the standard error stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct LogConfig {
    /// The form of each line.
    pub format: LogFormat,
    /// A level or a filter, for example `info,igra_signer=debug`.
    pub level: String,
}

/// The audit log outside of the store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct AuditConfig {
    /// A folder of its own for daily files of JSON lines. If there is none, no files are written.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dir: Option<PathBuf>,
    /// Whether each entry is also written to standard output, as a JSON line. The signer's log goes to standard error.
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
    /// The file's text.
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

    /// The other members.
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
