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
    /// The LayerZero endpoint id of the origin chain.
    pub origin: u32,
    /// The address of the contract that sends the packets.
    pub sender: HexBytes<32>,
    /// The endpoint id that represents Kaspa.
    pub destination: u32,
    /// The value that each packet must have in its receiver field.
    pub receiver: HexBytes<32>,
    /// Packets with a lower nonce are rejected. This must be higher than the nonce of every packet that anyone else has
    /// paid.
    pub first_nonce: u64,
    /// The token's shared decimals, at most 24.
    pub decimals: u8,
    /// How many block confirmations on the origin chain a verifier must have waited for.
    pub confirmations: u64,
    /// The id of the destination, which verifiers include in each signed attestation.
    pub vid: u32,
    /// The address of the receive library, which verifiers include in each signed attestation.
    pub target: HexBytes<20>,
    /// The verifiers, which LayerZero calls DVNs. Together they may have at most 50 keys, and no key may appear twice.
    pub verifiers: Vec<VerifierRule>,
    /// How many optional verifiers must also attest each packet. At least 1 if any verifier is optional. Default: `0`.
    #[serde(default)]
    pub optional_threshold: u8,
}

/// One verifier with its own set of keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct VerifierRule {
    /// The name by which attestations refer to the verifier.
    pub name: String,
    /// The EVM addresses of the verifier's keys.
    pub signers: Vec<HexBytes<20>>,
    /// How many of these keys must sign an attestation.
    pub threshold: u8,
    /// With `false`, this verifier must attest every packet. With `true`, it counts towards `optionalThreshold`.
    /// Default: `false`.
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
