//! The sources of a GroupPolicy that take messages from other chains. A signer's policy file has the same fields and limits, in
//! `signer/config/src/policy/`.

use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::rules;

pub(crate) const EVM_ADDRESS: &str = "^(0x)?[0-9a-fA-F]{40}$";

/// Hyperlane messages from one contract. Write all hex in quotes.
#[serde_with::skip_serializing_none]
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[x_kube(validation = rules::threshold_at_most("validators"))]
#[x_kube(validation = rules::with_decoders("recipient", &["warp", "igra-exit"]))]
#[x_kube(validation = rules::with_decoders("decimals", &["warp"]))]
#[x_kube(validation = rules::with_decoders("exit", &["igra-exit"]))]
pub struct HyperlaneSpec {
    /// The Hyperlane domain id of the origin chain, from which the messages are sent.
    #[schemars(range(max = u32::MAX))]
    pub origin: u32,
    /// The address of the contract on the origin chain whose messages may request payments, as 40 or 64 hex digits.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub sender: String,
    /// The address of Hyperlane's merkle tree hook on the origin chain, as 40 or 64 hex digits.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub tree_hook: String,
    /// The Hyperlane domain id that the sending contract uses for Kaspa.
    #[schemars(range(max = u32::MAX))]
    pub destination: u32,
    /// The value of each message's recipient field, by which the sending contract addresses this group, as 40 or 64 hex
    /// digits. Required with the decoders `warp` and `igra-exit`, and not allowed with `igra-v1`.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub recipient: Option<String>,
    /// The nonce of the first message that this group pays. Messages with a lower nonce are rejected. The proofs of old
    /// messages stay valid, so this must be higher than the nonce of every message that anyone else has already paid.
    /// Use 0 for a new bridge. Cannot be lowered.
    #[schemars(range(max = u32::MAX))]
    #[x_kube(validation = rules::first_nonce_never_lower())]
    pub first_nonce: u32,
    /// The EVM addresses of the Hyperlane validators whose signatures the group accepts.
    #[schemars(length(min = 1, max = 50), inner(length(max = 42), pattern(EVM_ADDRESS)))]
    pub validators: Vec<String>,
    /// The number of validators that must sign a message. Anyone who controls this many validators can make the group
    /// pay.
    #[schemars(range(min = 1, max = 50))]
    pub threshold: u8,
    /// The format of the message bodies. `warp` is a transfer on a warp route to a Schnorr key. `igra-v1` is an amount
    /// in sompi and a Kaspa address as text. `igra-exit` is an exit: a withdrawal from the Igra L2.
    pub decoder: DecoderName,
    /// The number of decimals of the amounts in the messages. Required with the decoder `warp`, and not allowed with
    /// the others.
    #[schemars(range(min = 0, max = 24))]
    pub decimals: Option<u8>,
    /// Settings for the transactions that pay exits (withdrawals from the Igra L2). Required with the decoder
    /// `igra-exit`, and not allowed with the others.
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
    /// The four hex digits with which the id of each exit transaction must start: "97b1" on mainnet, "97b4" on testnet.
    #[schemars(pattern("^(0x)?[0-9a-fA-F]{4}$"))]
    pub id_prefix: String,
    /// How long an exit waits for other exits that can share its transaction, in milliseconds. Other payments are not
    /// delayed. Defaults to `batch.waitMs`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 600_000))]
    pub wait_ms: Option<u32>,
    /// The first eight hex digits of the id of the subnetwork on which the L2 reads exits: "97b10000" on mainnet. If it
    /// is set, exit transactions have version 1. Otherwise they have version 0 and use the native subnetwork.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(pattern("^(0x)?[0-9a-fA-F]{8}$"))]
    pub lane: Option<String>,
}

/// LayerZero v2 packets from one token contract. LayerZero has no endpoint for Kaspa yet. Write all hex in quotes.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LayerZeroSpec {
    /// The LayerZero endpoint id of the origin chain, from which the packets are sent.
    #[schemars(range(max = u32::MAX))]
    pub origin: u32,
    /// The address of the token contract on the origin chain whose packets may request payments, as 40 or 64 hex
    /// digits.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub sender: String,
    /// The LayerZero endpoint id that the token contract uses for Kaspa.
    #[schemars(range(max = u32::MAX))]
    pub destination: u32,
    /// The value of each packet's receiver field, which the token contract has as its peer for this group, as 40 or 64
    /// hex digits.
    #[schemars(length(max = 66))]
    #[x_kube(validation = rules::contract())]
    pub receiver: String,
    /// The nonce of the first packet that this group pays. Packets with a lower nonce are rejected. It must be higher
    /// than the nonce of every packet that anyone else has already paid. Cannot be lowered.
    #[x_kube(validation = rules::first_nonce_never_lower())]
    pub first_nonce: u64,
    /// The token's shared decimals, usually 6.
    #[schemars(range(min = 0, max = 24))]
    pub decimals: u8,
    /// The minimum number of block confirmations on the origin chain that a verifier's attestation must state.
    pub confirmations: u64,
    /// The id that the verifiers use for the destination. It is part of the data that they sign.
    #[schemars(range(max = u32::MAX))]
    pub vid: u32,
    /// The EVM address of the receive library. It is part of the data that the verifiers sign.
    #[schemars(pattern(EVM_ADDRESS))]
    pub target: String,
    /// The verifiers (DVNs). Every verifier that is not `optional` must attest each packet.
    #[schemars(length(min = 1, max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub verifiers: Vec<VerifierSpec>,
    /// The number of optional verifiers that must also attest each packet. At least 1 if any verifier is optional.
    #[serde(default)]
    pub optional_threshold: u8,
}

/// A LayerZero verifier (DVN). It attests a packet when `threshold` of its keys have signed the packet.
#[derive(KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[x_kube(validation = rules::threshold_at_most("signers"))]
pub struct VerifierSpec {
    /// The name by which attestations refer to this verifier.
    #[schemars(length(min = 1, max = 40))]
    pub name: String,
    /// The EVM addresses of the verifier's keys. A key may belong to only one verifier.
    #[schemars(length(min = 1, max = 50), inner(length(max = 42), pattern(EVM_ADDRESS)))]
    pub signers: Vec<String>,
    /// The number of the verifier's keys that must sign a packet.
    #[schemars(range(min = 1, max = 50))]
    pub threshold: u8,
    /// If true, the verifier counts towards `optionalThreshold`. If false, it must attest every packet.
    #[serde(default)]
    pub optional: bool,
}
