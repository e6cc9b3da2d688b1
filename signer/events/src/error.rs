//! Why a request or its evidence is refused before any policy looks at it.

use igra_config::HexBytes;
use igra_core::EvidenceFault;
use strum::{IntoStaticStr, VariantArray};

/// An error in a request, and the field that has it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct VerifyError {
    pub code: VerifyCode,
    /// The field of the JSON form, for example `amountSompi` or `approvals.1.signature`.
    pub field: Option<String>,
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
    EvidenceTooLarge,
    WrongNetwork,
    WrongGroup,
    UnknownSource,
    InvalidId,
    InvalidMemo,
    AmountZero,
    /// Negative, over 64 bits, or not an integer.
    AmountInvalid,
    InvalidRecipient,
    UnknownApprover,
    /// One approver signed twice.
    DuplicateApprover,
    InvalidSignature,
    TooFewApprovals,
    /// The message of a bridge, or its proof, does not have the bridge's format.
    MalformedMessage,
    /// No source takes messages from this sender to this destination.
    UnknownRoute,
    /// The message is older than the source's first one.
    NonceTooLow,
    /// One key of a bridge signed twice.
    DuplicateSigner,
    TooFewSignatures,
    AttestationExpired,
    /// The message is proven, but its body names no payment.
    UndecodableBody,
}

impl VerifyCode {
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
