//! Scripts of outputs, and the addresses that stand for them.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Network, Wallet};
use kaspa_addresses::Address;
use kaspa_txscript::{extract_script_pub_key_address, pay_to_address_script, script_class::ScriptClass};

use kaspa_consensus_core::tx::ScriptPublicKey;

/// The script of an output: who may spend it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
pub struct Script {
    /// Kaspa's version of the script language; 0 for every address.
    pub version: u16,
    pub bytes: Vec<u8>,
}

/// Why a text is not an address that a group on this network can pay.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AddressError {
    /// The text has a typing error, or is something else.
    #[error("\"{text}\" is not a kaspa address; one on {network} begins with \"{}:\"", network.address_prefix())]
    NotAnAddress {
        /// The network that the group is on.
        network: Network,
        /// The beginning of the text.
        text: String,
    },
    /// The address is valid on another network. A payment to it on this one would be lost.
    #[error("\"{text}\" is on another network; an address on {network} begins with \"{}:\"", network.address_prefix())]
    OtherNetwork {
        /// The network that the group is on.
        network: Network,
        /// The address.
        text: String,
    },
}

impl Script {
    /// Bytes of the longest script that a node relays in an output.
    pub const MAX_BYTES: usize = 35;

    /// The script that pays a Schnorr key.
    pub fn of_key(key: secp256k1::XOnlyPublicKey) -> Self {
        use kaspa_txscript::opcodes::codes::{OpCheckSig, OpData32};
        Self { version: 0, bytes: [&[OpData32][..], &key.serialize(), &[OpCheckSig]].concat() }
    }

    /// The script that an address stands for. The address must be on the given network, and in its canonical form.
    pub fn of_address(network: Network, text: &str) -> Result<Self, AddressError> {
        let not_an_address = || AddressError::NotAnAddress { network, text: shortened(text) };
        let address = Address::try_from(text).map_err(|_| not_an_address())?;
        if address.payload.len() != address.version.public_key_len() || address.to_string() != text {
            return Err(not_an_address());
        }
        if address.prefix != network.address_prefix() {
            return Err(AddressError::OtherNetwork { network, text: text.to_owned() });
        }
        Ok(from_script_public_key(&pay_to_address_script(&address)))
    }

    /// The script of the wallet's own outputs.
    pub fn of_wallet(wallet: &Wallet) -> Self {
        Self { version: 0, bytes: wallet.output_script() }
    }

    /// The address that stands for this script on a network, if there is one.
    pub fn to_address(&self, network: Network) -> Option<String> {
        let script = script_public_key(self);
        extract_script_pub_key_address(&script, network.address_prefix())
            .ok()
            .map(|address| address.to_string())
    }

    /// The Schnorr key that this script pays, if it is of that kind.
    pub fn key(&self) -> Option<[u8; 32]> {
        let is_key = ScriptClass::from_script(&script_public_key(self)) == ScriptClass::PubKey;
        self.bytes.get(1..)?.first_chunk().copied().filter(|_| is_key)
    }

    /// The hash of the redeem script, if this is the script of a script address.
    pub fn hash(&self) -> Option<[u8; 32]> {
        let is_hash = ScriptClass::from_script(&script_public_key(self)) == ScriptClass::ScriptHash;
        self.bytes.get(2..)?.first_chunk().copied().filter(|_| is_hash)
    }

    /// Whether nodes relay outputs with this script: a Schnorr key, an ECDSA key or a script hash.
    pub fn is_standard(&self) -> bool {
        !matches!(ScriptClass::from_script(&script_public_key(self)), ScriptClass::NonStandard)
    }
}

/// Shortens a text from outside for an error.
fn shortened(text: &str) -> String {
    const SHOWN: usize = 100;
    match text.char_indices().nth(SHOWN) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// A script as Kaspa's crates have it.
pub fn script_public_key(script: &Script) -> ScriptPublicKey {
    ScriptPublicKey::from_vec(script.version, script.bytes.clone())
}

/// A script as a node reports it.
pub fn from_script_public_key(script: &ScriptPublicKey) -> Script {
    Script { version: script.version(), bytes: script.script().to_vec() }
}
