//! The text that the programs print for `--version`.
#![deny(missing_docs)]

/// The version and the commit: `0.5.0 (4f0c2a91be07)`.
pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), " (", env!("IGRA_COMMIT"), ")");
