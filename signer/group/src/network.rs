//! The Kaspa networks on which a group can be.

use std::{fmt, str::FromStr};

use borsh::{BorshDeserialize, BorshSerialize};
use kaspa_addresses::Prefix;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

/// A Kaspa network, by the name its nodes use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Network {
    /// Mainnet. A group on mainnet needs a threshold of at least 2.
    Mainnet,
    /// The public test network.
    #[serde(rename = "testnet-10")]
    #[strum(serialize = "testnet-10")]
    Testnet10,
    /// A private network of several Kaspa nodes.
    Devnet,
    /// A network for tests, usually a single Kaspa node that mines blocks on demand.
    Simnet,
}

/// A text that does not name a network.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("\"{0}\" is not a network; the networks are mainnet, testnet-10, devnet and simnet")]
pub struct UnknownNetwork(String);

impl Network {
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The network id as a Kaspa node reports it.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    pub fn address_prefix(self) -> Prefix {
        match self {
            Self::Mainnet => Prefix::Mainnet,
            Self::Testnet10 => Prefix::Testnet,
            Self::Devnet => Prefix::Devnet,
            Self::Simnet => Prefix::Simnet,
        }
    }
}

impl fmt::Display for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl FromStr for Network {
    type Err = UnknownNetwork;
    fn from_str(text: &str) -> Result<Self, UnknownNetwork> {
        Self::ALL
            .into_iter()
            .find(|network| network.as_str() == text)
            .ok_or_else(|| UnknownNetwork(text.to_owned()))
    }
}
