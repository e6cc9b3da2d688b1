//! Why a request or its evidence is refused before any policy looks at it.

use igra_config::HexBytes;
use igra_core::EvidenceFault;
use strum::{IntoStaticStr, VariantArray};

/// An error in a request, and the field that has it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct VerifyError {
    /// The kind of error, for programs.
    pub code: VerifyCode,
    /// The field of the JSON form, for example `amountSompi` or `approvals.1.signature`.
    pub field: Option<String>,
    /// The explanation for people. It is also the error's text.
    pub message: String,
}

/// Stable names of what can be wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum VerifyCode {
    /// The body is not JSON.
    MalformedJson,
    /// JSON, but not a request: a field is unknown, missing, repeated or of another type.
    MalformedRequest,
    /// The bytes from a peer are not evidence of any source.
    MalformedEvidence,
    /// The JSON or the evidence has more bytes than [`crate::limits::EVIDENCE_BYTES`].
    EvidenceTooLarge,
    /// The request names an unknown network, or it or the recipient's address is for another network than the group's.
    WrongNetwork,
    /// The request names another group, or a text that is not a group id.
    WrongGroup,
    /// The policy has no such source for requests, or a peer sent the evidence under the name of another source.
    UnknownSource,
    /// The id is empty, too long, or has a character that is not visible ASCII.
    InvalidId,
    /// The memo is too long, or has a control character.
    InvalidMemo,
    /// The request asks for 0 sompi.
    AmountZero,
    /// Negative, over 64 bits, or not an integer.
    AmountInvalid,
    /// The recipient is not a Kaspa address. In a token message of a bridge, it is not a usable Schnorr key.
    InvalidRecipient,
    /// An approval names somebody who is not an approver of the source.
    UnknownApprover,
    /// One approver signed twice.
    DuplicateApprover,
    /// A signature has the wrong form, or an approver's signature is not for this request.
    InvalidSignature,
    /// All approvals are valid, but the source needs more of them.
    TooFewApprovals,
    /// The message of a bridge, or its proof, does not have the bridge's format.
    MalformedMessage,
    /// No source takes messages from this sender to this destination.
    UnknownRoute,
    /// The message is older than the source's first one.
    NonceTooLow,
    /// One key of a bridge signed twice.
    DuplicateSigner,
    /// Too few of the source's validators or verifiers signed the message. A changed body gets this code too.
    TooFewSignatures,
    /// A client delivered a LayerZero attestation at or after its expiration.
    AttestationExpired,
    /// The message is proven, but its body names no payment.
    UndecodableBody,
}

impl VerifyCode {
    /// Every code, in the order of declaration.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The name in answers, logs and metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether the evidence is refused under any policy, or under the present one.
    pub fn fault(self) -> EvidenceFault {
        match self {
            Self::UnknownSource
            | Self::UnknownApprover
            | Self::InvalidSignature
            | Self::TooFewApprovals
            | Self::UnknownRoute
            | Self::NonceTooLow
            | Self::TooFewSignatures
            | Self::UndecodableBody => EvidenceFault::RefusedByPolicy,
            Self::MalformedJson
            | Self::MalformedRequest
            | Self::MalformedEvidence
            | Self::EvidenceTooLarge
            | Self::WrongNetwork
            | Self::WrongGroup
            | Self::InvalidId
            | Self::InvalidMemo
            | Self::AmountZero
            | Self::AmountInvalid
            | Self::InvalidRecipient
            | Self::MalformedMessage
            | Self::DuplicateSigner
            | Self::AttestationExpired
            | Self::DuplicateApprover => EvidenceFault::Malformed,
        }
    }
}

impl VerifyError {
    pub(super) fn new(code: VerifyCode, message: impl Into<String>) -> Self {
        Self { code, field: None, message: message.into() }
    }

    pub(super) fn unknown_route(
        (origin, sender): (u32, HexBytes<32>),
        (destination, recipient): (u32, HexBytes<32>),
    ) -> Self {
        let message = format!(
            "the policy has no source for messages from {sender} on {origin} to {recipient} on {destination}"
        );
        Self::new(VerifyCode::UnknownRoute, message)
    }

    pub(super) fn nonce_too_low(nonce: u64, first: u64) -> Self {
        Self::new(
            VerifyCode::NonceTooLow,
            format!("the message has the nonce {nonce}, but firstNonce is {first}"),
        )
    }

    pub(super) fn at(code: VerifyCode, field: impl Into<String>, message: impl Into<String>) -> Self {
        Self { code, field: Some(field.into()), message: message.into() }
    }
}

/// A policy whose approvers cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the public key of approver {0} is not a valid key for its signature scheme")]
pub struct VerifierError(pub(crate) String);
