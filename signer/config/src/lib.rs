//! Reads and writes the files of a signer: `config.yaml`, `policy.yaml` and `tokens.yaml`. The operator or a person
//! writes them, and the signer reads them.
//!
//! Reading is strict. An unknown key, a wrong type or an impossible value is an error. It names the file, the key, and
//! the line if that is known. All defaults are in [`defaults`].
//!
//! # Quick start
//!
//! Programs can write these files too:
//!
//! ```
//! use igra_config::{AmountRule, Config, GroupConfig, PolicyFile};
//! use igra_group::{Network, Sompi};
//!
//! let folder = tempfile::tempdir()?;
//! let file = folder.path().join("config.yaml");
//! let key = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798";
//! let group = GroupConfig::builder(Network::Simnet, 1)
//!     .member("alpha", key, "a1".repeat(32).parse()?, ["127.0.0.1:31120".parse()?])
//!     .build()?;
//! let config = group.config("alpha", "data", "keys", "grpc://127.0.0.1:16510");
//! std::fs::write(&file, config.to_yaml())?;
//!
//! // Relative paths in the file start at its folder.
//! assert_eq!(Config::load(&file)?.data_dir, folder.path().join("data"));
//!
//! let policy = PolicyFile {
//!     amount: AmountRule { max_sompi: Some(Sompi::from_kas("1500")?), ..Default::default() },
//!     ..Default::default()
//! };
//! assert_eq!(PolicyFile::parse("policy.yaml".as_ref(), policy.to_yaml().as_bytes())?, policy);
//!
//! // An error names the place of the mistake.
//! let error = PolicyFile::parse("policy.yaml".as_ref(), b"amount: {maximum: 5}").unwrap_err();
//! assert!(error.to_string().starts_with("policy.yaml, line 1"));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
#![warn(unreachable_pub)]

mod builder;
mod cidr;
mod config;
pub mod defaults;
mod error;
pub mod file;
mod hex_bytes;
mod host_port;
pub mod limits;
mod load;
mod policy;
pub mod text;
mod tokens;
mod vault;

pub use crate::policy::bridge::MAX_VALIDATORS;
pub use builder::{GroupConfig, GroupConfigBuilder};
pub use cidr::{Cidr, CidrError};
pub use config::{
    AdminConfig, ApiConfig, AuditConfig, Auth, Config, EventsConfig, GossipConfig, KaspaNodeConfig,
    KeysConfig, LogConfig, LogFormat, MemberConfig, PredecessorConfig, TimingConfig, TlsConfig,
};
pub use error::{ConfigError, Problem};
pub use hex_bytes::{HexBytes, HexError};
pub use host_port::{HostPort, HostPortError};
pub use igra_group::{Approver, ApproverScheme, PublicKey};
pub use policy::{
    AmountRule, BatchRule, ConsolidateRule, DestinationRule, FeeRule, InternalFees, PolicyFile,
    SOURCE_NAMES_FILE, Scope, VolumeRule, Window,
    hyperlane::{Decoder, ExitRule, HyperlaneSource},
    layerzero::{LayerZeroSource, VerifierRule},
    owners::Owners,
    reserve,
    shared::SharedSettings,
    signed::{Binding, SIGNED_POLICY_FILE, SignedPolicy},
    source::{ApiSource, SourceKind, SourceRule},
};
pub use tokens::{Role, TokenEntry, TokenHash, TokenHashError, TokensFile};
pub use vault::VaultSettings;
