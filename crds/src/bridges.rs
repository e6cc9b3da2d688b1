//! The sources of a GroupPolicy that take messages from other chains. A signer's policy file has the same fields and limits, in
//! `signer/config/src/policy/`.

use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::rules;

const EVM_ADDRESS: &str = "^(0x)?[0-9a-fA-F]{40}$";

/// Hyperlane messages from one contract. Write all hex in quotes.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[x_kube(validation = rules::threshold_at_most("validators"))]
#[x_kube(validation = rules::with_decoders("recipient", &["warp", "igra-exit"]))]
#[x_kube(validation = rules::with_decoders("decimals", &["warp"]))]
#[x_kube(validation = rules::with_decoders("exit", &["igra-exit"]))]
pub struct HyperlaneSpec {
    /// The domain of the other chain.
    #[schemars(range(max = u32::MAX))]
    pub origin: u32,
    /// The contract there that may ask for payments.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub sender: String,
    /// The merkle tree hook there.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub tree_hook: String,
    /// The domain under which that contract knows Kaspa.
    #[schemars(range(max = u32::MAX))]
    pub destination: u32,
    /// The recipient under which that contract knows this group. Not with the decoder `igra-v1`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub recipient: Option<String>,
    /// The nonce of the first message that this group pays. Old proofs stay valid, so it must be above every message that
    /// somebody else has paid. 0 for a new bridge.
    #[schemars(range(max = u32::MAX))]
    #[x_kube(validation = rules::first_nonce_never_lower())]
    pub first_nonce: u32,
    /// The validators, by their EVM addresses.
    #[schemars(length(min = 1, max = 50), inner(length(max = 42), pattern(EVM_ADDRESS)))]
    pub validators: Vec<String>,
    /// How many validators must sign a message. So many of them can make the group pay.
    #[schemars(range(min = 1, max = 50))]
    pub threshold: u8,
    /// The format of the messages' bodies.
    pub decoder: DecoderName,
    /// With the decoder `warp`: how many decimals the amounts in the messages have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 24))]
    pub decimals: Option<u8>,
    /// With the decoder `igra-exit`: the form of the transactions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exit: Option<ExitSpec>,
}

/// The format of the bodies of a source's Hyperlane messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum DecoderName {
    /// A transfer on a warp route, to a Schnorr key. It needs `recipient` and `decimals`.
    Warp,
    /// An amount in sompi, and a Kaspa address as text.
    IgraV1,
    /// A withdrawal from the Igra L2. It needs `recipient` and `exit`.
    IgraExit,
}

/// The form of the transactions that pay withdrawals from the Igra L2.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ExitSpec {
    /// The first four hex digits of each transaction id: "97b1" on mainnet, "97b4" on testnet.
    #[schemars(pattern("^(0x)?[0-9a-fA-F]{4}$"))]
    pub id_prefix: String,
    /// Replaces `batch.waitMs` for these exits. Other payments do not wait with them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 600_000))]
    pub wait_ms: Option<u32>,
    /// The first eight hex digits of the subnetwork that the L2 reads: "97b10000" on mainnet. Transactions then have
    /// version 1. Without it they have version 0, on the native subnetwork.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(pattern("^(0x)?[0-9a-fA-F]{8}$"))]
    pub lane: Option<String>,
}

/// LayerZero v2 packets from one token contract. LayerZero has no endpoint for Kaspa yet. Write all hex in quotes.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LayerZeroSpec {
    /// The endpoint id of the other chain.
    #[schemars(range(max = u32::MAX))]
    pub origin: u32,
    /// The token contract there.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub sender: String,
    /// The endpoint id under which that contract knows Kaspa.
    #[schemars(range(max = u32::MAX))]
    pub destination: u32,
    /// The peer under which that contract knows this group.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub receiver: String,
    /// The nonce of the first packet that this group pays. It must be above every packet that somebody else has paid.
    #[x_kube(validation = rules::first_nonce_never_lower())]
    pub first_nonce: u64,
    /// The token's shared decimals, usually 6.
    #[schemars(range(min = 0, max = 24))]
    pub decimals: u8,
    /// The fewest confirmations on the other chain that an attestation may state.
    pub confirmations: u64,
    /// The verifiers' id of the destination, which is part of what they sign.
    #[schemars(range(max = u32::MAX))]
    pub vid: u32,
    /// The address of the receive library, which is part of what they sign.
    #[schemars(pattern(EVM_ADDRESS))]
    pub target: String,
    /// The verifiers (DVNs). Each one that is not optional must attest a packet.
    #[schemars(length(min = 1, max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub verifiers: Vec<VerifierSpec>,
    /// How many optional verifiers must attest it too.
    #[serde(default)]
    pub optional_threshold: u8,
}

/// A LayerZero verifier (DVN). It attests a packet when enough of its keys sign.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[x_kube(validation = rules::threshold_at_most("signers"))]
pub struct VerifierSpec {
    /// The name that its attestations give.
    #[schemars(length(min = 1, max = 40))]
    pub name: String,
    /// Its keys, by their EVM addresses. A key may belong to one verifier only.
    #[schemars(length(min = 1, max = 50), inner(length(max = 42), pattern(EVM_ADDRESS)))]
    pub signers: Vec<String>,
    /// How many of its keys must sign.
    #[schemars(range(min = 1, max = 50))]
    pub threshold: u8,
    /// With true, it counts towards `optionalThreshold`.
    #[serde(default)]
    pub optional: bool,
}
