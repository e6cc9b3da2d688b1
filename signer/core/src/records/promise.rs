//! This signer's signing records, and the proof that another member used a promise number twice.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::ConfigDigest;
use igra_tx::{EventKey, Outpoint, Proposal, ProposalId, SignedTransaction};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::values::UnixSeconds;

/// This signer's approval of a proposal: its promise to sign it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct ApprovalRecord {
    pub proposal: ProposalId,
    pub events: Vec<EventKey>,
    pub config: ConfigDigest,
    pub promise: u64,
    pub view: u64,
    pub utc: UnixSeconds,
}

/// The signed approvals of other members that form a quorum together with this signer's own approval.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct CertificateRecord {
    pub approvals: Vec<Vec<u8>>,
}

/// A signed transaction to be submitted until it is accepted, or can never become final.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct OutboxRecord {
    pub proposal: ProposalId,
    pub transaction: SignedTransaction,
}

/// Proof that a member used the same signing record number for two proposals.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
pub struct Equivocation {
    /// The signing record number that was used twice.
    pub promise: u64,
    /// The proposal that came first with this number.
    pub first: ProposalId,
    /// The proposal that came later with this number.
    pub second: ProposalId,
    /// When the second proposal was received.
    pub utc: UnixSeconds,
    /// Both signed approvals in hex. The first one may be missing.
    pub envelope: [Option<String>; 2],
}

pub(crate) fn spends_any(proposal: &Proposal, coins: &[Outpoint]) -> bool {
    proposal.inputs.iter().any(|coin| coins.contains(&coin.outpoint))
}
