//! Defines the settings of a source of Hyperlane messages.

use serde::{Deserialize, Serialize};

use super::{
    bridge::{check_decimals, check_signers, check_threshold},
    fail,
};
use crate::{BatchRule, HexBytes, Problem};

/// The messages of one contract on another chain, and the validators that must sign them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct HyperlaneSource {
    /// The domain of the chain that the messages come from.
    pub origin: u32,
    /// The contract that sends them.
    pub sender: HexBytes<32>,
    /// The merkle tree hook whose checkpoints the validators sign.
    pub tree_hook: HexBytes<32>,
    /// The domain that stands for Kaspa.
    pub destination: u32,
    /// The recipient field of each message. `igra-v1` has none, because it uses that field for the address to pay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recipient: Option<HexBytes<32>>,
    /// Messages with a lower nonce are refused. Their proofs stay valid for ever, also if somebody else has paid them.
    pub first_nonce: u32,
    /// The EVM addresses of the validators.
    pub validators: Vec<HexBytes<20>>,
    /// How many of them must sign.
    pub threshold: u8,
    /// How a message's body names address and amount.
    pub decoder: Decoder,
    /// For `warp`: the decimals of the amounts in the messages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decimals: Option<u8>,
    /// For `igra-exit`: the form of the transactions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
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
    /// The first two bytes of each transaction id. The L2 reads only such transactions.
    pub id_prefix: HexBytes<2>,
    /// How long an exit waits for others to share a transaction with. By default the policy's `batch.waitMs`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_ms: Option<u64>,
    /// The first four bytes of the subnetwork that the L2 reads. Transactions then have version 1. Without it they have
    /// version 0, on the native subnetwork.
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
