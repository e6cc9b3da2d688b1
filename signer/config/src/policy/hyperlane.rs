//! Defines the settings of a source of Hyperlane messages.

use serde::{Deserialize, Serialize};

use super::{
    bridge::{check_decimals, check_signers, check_threshold},
    fail,
};
use crate::{BatchRule, HexBytes, Problem};

/// The messages of one contract on another chain, and the validators that must sign them.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct HyperlaneSource {
    /// The Hyperlane domain of the origin chain.
    pub origin: u32,
    /// The address of the contract that sends the messages.
    pub sender: HexBytes<32>,
    /// The address of the Merkle tree hook on the origin chain, whose checkpoints the validators sign.
    pub tree_hook: HexBytes<32>,
    /// The Hyperlane domain that represents Kaspa.
    pub destination: u32,
    /// The value that each message must have in its recipient field. Required with the decoders `warp` and `igra-exit`.
    /// Not allowed with `igra-v1`, which uses that field for the address to pay.
    pub recipient: Option<HexBytes<32>>,
    /// Messages with a lower nonce are rejected. The proofs of old messages stay valid, so this must be higher than the
    /// nonce of every message that anyone else has paid. Use 0 for a new bridge.
    pub first_nonce: u32,
    /// The EVM addresses of the validators, from 1 to 50.
    pub validators: Vec<HexBytes<20>>,
    /// How many validators must sign a message.
    pub threshold: u8,
    /// The format of the message body: `warp`, `igra-v1` or `igra-exit`. See docs/reference/sources.md#hyperlane.
    pub decoder: Decoder,
    /// The number of decimals in the messages' amounts, at most 24: the token's own, unless it scales its messages.
    /// Required with `warp`, and not allowed otherwise.
    pub decimals: Option<u8>,
    /// Settings for exits from the Igra L2. Required with `igra-exit`, and not allowed otherwise.
    pub exit: Option<ExitRule>,
}

/// The format of a message's body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Decoder {
    /// A transfer on a warp route, to a Schnorr key.
    Warp,
    /// An amount and an address as text.
    IgraV1,
    /// A withdrawal from the Igra L2.
    IgraExit,
}

/// How withdrawals from the Igra L2 are paid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExitRule {
    /// The two bytes with which the id of each exit transaction must start, so that the L2 reads it. The L2 uses `97b1`
    /// on mainnet and `97b4` on testnet. The signer rejects `97b4` on mainnet.
    pub id_prefix: HexBytes<2>,
    /// How long an exit waits for its batch to fill. At most 600000, and at most half of the source's deadline.
    /// Default: the value of `batch.waitMs`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_ms: Option<u64>,
    /// The first four bytes of the id of the Kaspa subnetwork that the L2 reads. If it is set, exit transactions have
    /// version 1 and use that subnetwork. Otherwise they have version 0 and use the native subnetwork.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lane: Option<HexBytes<4>>,
}

impl HyperlaneSource {
    pub(super) fn has_testnet_prefix(&self) -> bool {
        self.exit.as_ref().is_some_and(|exit| exit.id_prefix.0 == [0x97, 0xb4])
    }

    pub(super) fn check(&self, deadline_seconds: u64) -> Result<(), Problem> {
        check_signers("validators", &self.validators)?;
        check_threshold("threshold", self.threshold, self.validators.len())?;
        for (key, is_set, is_needed) in [
            ("recipient", self.recipient.is_some(), self.decoder != Decoder::IgraV1),
            ("decimals", self.decimals.is_some(), self.decoder == Decoder::Warp),
            ("exit", self.exit.is_some(), self.decoder == Decoder::IgraExit),
        ] {
            if is_set != is_needed {
                return fail(
                    key,
                    if is_needed { "this decoder needs it" } else { "this decoder does not use it" },
                );
            }
        }
        let longest = BatchRule::LONGEST_WAIT_MS.min(deadline_seconds * 1_000 / 2);
        if self.exit.as_ref().and_then(|exit| exit.wait_ms).is_some_and(|wait| wait > longest) {
            return fail("exit.waitMs", "at most ten minutes, and at most half of the source's deadline");
        }
        if self.exit.as_ref().and_then(|exit| exit.lane).is_some_and(|lane| lane.0[1..] == [0; 3]) {
            return fail("exit.lane", "Kaspa reserves the lanes that end with 000000");
        }
        self.decimals.map_or(Ok(()), check_decimals)
    }
}
