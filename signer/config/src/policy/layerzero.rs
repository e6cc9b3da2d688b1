//! Defines the settings of a source of LayerZero packets.

use serde::{Deserialize, Serialize};

use super::{
    bridge::{check_decimals, check_signers, check_threshold},
    fail, no_doubles,
};
use crate::{HexBytes, Problem};

/// The token transfers of one contract on another chain, and the verifiers that must attest them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LayerZeroSource {
    /// The endpoint id of the chain that the packets come from.
    pub origin: u32,
    /// The contract that sends them.
    pub sender: HexBytes<32>,
    /// The endpoint id that stands for Kaspa.
    pub destination: u32,
    /// The receiver field of each packet.
    pub receiver: HexBytes<32>,
    /// Packets with a lower nonce are refused, because somebody else may have paid them.
    pub first_nonce: u64,
    /// The token's shared decimals.
    pub decimals: u8,
    /// How many blocks of the origin a verifier must have waited for.
    pub confirmations: u64,
    /// The id of the destination that verifiers sign in each attestation.
    pub vid: u32,
    /// The address of the receive library that verifiers sign in each attestation.
    pub target: HexBytes<20>,
    /// The verifiers, which LayerZero calls DVNs.
    pub verifiers: Vec<VerifierRule>,
    /// How many of the optional verifiers must attest a packet, besides all others.
    #[serde(default)]
    pub optional_threshold: u8,
}

/// One verifier with its own set of keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct VerifierRule {
    /// An attestation names its verifier by this name.
    pub name: String,
    /// The EVM addresses of its keys.
    pub signers: Vec<HexBytes<20>>,
    /// How many of them must sign.
    pub threshold: u8,
    /// Whether other optional verifiers can take its place.
    #[serde(default)]
    pub optional: bool,
}

impl LayerZeroSource {
    pub(super) fn check(&self) -> Result<(), Problem> {
        check_decimals(self.decimals)?;
        no_doubles("verifiers", self.verifiers.iter().map(|verifier| &verifier.name))?;
        // A signature does not say for which verifier it is. A key of two verifiers would count for both.
        let signers: Vec<_> = self.verifiers.iter().flat_map(|verifier| verifier.signers.clone()).collect();
        check_signers("verifiers", &signers)?;
        for (at, verifier) in self.verifiers.iter().enumerate() {
            check_threshold(
                &format!("verifiers.{at}.threshold"),
                verifier.threshold,
                verifier.signers.len(),
            )?;
        }
        match self.verifiers.iter().filter(|verifier| verifier.optional).count() {
            0 if self.optional_threshold == 0 => Ok(()),
            0 => fail("optionalThreshold", "no verifier is optional"),
            optional => check_threshold("optionalThreshold", self.optional_threshold, optional),
        }
    }
}
