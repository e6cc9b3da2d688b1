//! Verifies LayerZero v2 packets by the signatures of their verifiers.
//!
//! On other chains, each verifier's keys sign a call of `verify` on the receive library. Kaspa has no such contract, so each
//! member builds that call itself and checks the signatures of it.

#[cfg(test)]
mod tests;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_config::{HexBytes, LayerZeroSource, MAX_VALIDATORS, VerifierRule};
use igra_core::UnixSeconds;
use igra_group::Network;
use igra_tx::{EventKey, Payment};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    Bytes, VerifyCode, VerifyError,
    bytes::ByteReader,
    evm::{self, keccak},
    transfer,
};

const VERSION: u8 = 1;
const HEADER_BYTES: usize = 81;

/// A packet with its proof.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Delivery {
    /// The header, guid and message, as in the `PacketSent` event on the origin chain.
    pub packet: Bytes,
    /// The verifiers' attestations, in any order. Only the first attestation of each verifier counts.
    pub attestations: Vec<Attestation>,
}

/// One verifier's statement that the packet was sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Attestation {
    /// The verifier's name in the policy.
    pub verifier: String,
    /// The number of blocks on the origin chain that the verifier has waited for.
    pub confirmations: u64,
    /// The attestation must be delivered before this time, in UTC seconds since 1970.
    pub expiration: u64,
    /// 65 bytes for each signer.
    pub signatures: Bytes,
}

pub(crate) struct Packet<'a> {
    header: &'a [u8; HEADER_BYTES],
    pub nonce: u64,
    pub origin: u32,
    sender: HexBytes<32>,
    destination: u32,
    receiver: HexBytes<32>,
    pub guid: HexBytes<32>,
    message: &'a [u8],
}

/// The event key of the packet with this GUID.
pub fn event_key(network: Network, guid: &[u8; 32]) -> EventKey {
    EventKey::derive(network, "layerzero", "", guid)
}

impl Delivery {
    /// Only the member that receives the delivery checks expiry. An attestation then stays valid, as on other chains.
    pub(crate) fn refuse_expired(&self, now: UnixSeconds) -> Result<(), VerifyError> {
        let Some(late) = self.attestations.iter().find(|attestation| attestation.expiration <= now.0) else {
            return Ok(());
        };
        let message =
            format!("the attestation of {:?} has expired: ask that verifier for a new one", late.verifier);
        Err(VerifyError::at(VerifyCode::AttestationExpired, "attestations", message))
    }
}

impl<'a> Packet<'a> {
    pub(crate) fn parse(bytes: &'a [u8]) -> Result<Self, VerifyError> {
        let fields = || {
            let mut reader = ByteReader { rest: bytes.strip_prefix(&[VERSION])? };
            Some(Self {
                header: bytes.first_chunk()?,
                nonce: reader.u64()?,
                origin: reader.u32()?,
                sender: HexBytes(reader.array()?),
                destination: reader.u32()?,
                receiver: HexBytes(reader.array()?),
                guid: HexBytes(reader.array()?),
                message: reader.rest,
            })
        };
        let packet = fields().filter(|packet| packet.guid.0 == keccak(&[&packet.header[1..]]));
        let message = "not a LayerZero packet of version 1 whose guid matches its header";
        packet.ok_or_else(|| VerifyError::at(VerifyCode::MalformedMessage, "packet", message))
    }

    /// Finds the source with this packet's route.
    pub(crate) fn source<'s>(
        &self,
        sources: &'s [(String, LayerZeroSource)],
    ) -> Result<&'s (String, LayerZeroSource), VerifyError> {
        let (from, to) = ((self.origin, self.sender), (self.destination, self.receiver));
        let found = sources
            .iter()
            .find(|(_, it)| (it.origin, it.sender) == from && (it.destination, it.receiver) == to);
        found.ok_or_else(|| VerifyError::unknown_route(from, to))
    }

    /// Checks the proof, and returns the payment that the packet asks for.
    pub(crate) fn verify(
        &self,
        attestations: &[Attestation],
        source: &LayerZeroSource,
        network: Network,
    ) -> Result<Payment, VerifyError> {
        if self.nonce < source.first_nonce {
            return Err(VerifyError::nonce_too_low(self.nonce, source.first_nonce));
        }
        let too_few = |message| VerifyError::at(VerifyCode::TooFewSignatures, "attestations", message);
        let mut optional = 0;
        for verifier in &source.verifiers {
            match (self.is_attested_by(verifier, attestations, source)?, verifier.optional) {
                (true, true) => optional += 1,
                (false, false) => {
                    let (VerifierRule { name, threshold, .. }, blocks) = (verifier, source.confirmations);
                    return Err(too_few(format!(
                        "{threshold} signers of the verifier {name} must attest {blocks} confirmations of this packet"
                    )));
                }
                (true, false) | (false, true) => {}
            }
        }
        if optional < source.optional_threshold {
            let needed = source.optional_threshold;
            return Err(too_few(format!(
                "{optional} optional verifiers attest this packet, but optionalThreshold is {needed}"
            )));
        }
        let event = event_key(network, &self.guid.0);
        transfer::oft(self.message, source.decimals)?.payment(event)
    }

    fn is_attested_by(
        &self,
        verifier: &VerifierRule,
        attestations: &[Attestation],
        source: &LayerZeroSource,
    ) -> Result<bool, VerifyError> {
        let Some(attestation) = attestations.iter().find(|it| it.verifier == verifier.name) else {
            return Ok(false);
        };
        let signatures = evm::signatures(&attestation.signatures.0).ok_or_else(|| {
            let message =
                format!("an attestation must have at most {MAX_VALIDATORS} signatures of 65 bytes each");
            VerifyError::at(VerifyCode::MalformedMessage, "attestations", message)
        })?;
        let signed =
            evm::count_signers(&self.instruction_hash(attestation, source), signatures, &verifier.signers)?;
        Ok(signed >= usize::from(verifier.threshold) && attestation.confirmations >= source.confirmations)
    }

    /// The hash that a verifier's keys sign.
    fn instruction_hash(&self, attestation: &Attestation, source: &LayerZeroSource) -> [u8; 32] {
        let word = |number: u64| [&[0; 24][..], &number.to_be_bytes()].concat();
        // In Solidity's encoding, the header follows the three arguments, with its length, and filled up to whole words.
        let call = [
            &keccak(&[b"verify(bytes,bytes32,uint64)"])[..4],
            &word(3 * 32),
            &keccak(&[&self.guid.0, self.message]),
            &word(attestation.confirmations),
            &word(HEADER_BYTES as u64),
            self.header,
            &[0; 3 * 32 - HEADER_BYTES],
        ]
        .concat();
        keccak(&[&source.vid.to_be_bytes(), &source.target.0, &word(attestation.expiration), &call])
    }
}
