//! Why a request or its evidence is refused before any policy looks at it.

use igra_config::HexBytes;
use igra_core::EvidenceFault;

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
    pub const ALL: [Self; 23] = [
        Self::MalformedJson,
        Self::MalformedRequest,
        Self::MalformedEvidence,
        Self::EvidenceTooLarge,
        Self::WrongNetwork,
        Self::WrongGroup,
        Self::UnknownSource,
        Self::InvalidId,
        Self::InvalidMemo,
        Self::AmountZero,
        Self::AmountInvalid,
        Self::InvalidRecipient,
        Self::UnknownApprover,
        Self::DuplicateApprover,
        Self::InvalidSignature,
        Self::TooFewApprovals,
        Self::MalformedMessage,
        Self::UnknownRoute,
        Self::NonceTooLow,
        Self::DuplicateSigner,
        Self::TooFewSignatures,
        Self::AttestationExpired,
        Self::UndecodableBody,
    ];

    /// The name in answers, logs and metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::MalformedJson => "malformed_json",
            Self::MalformedRequest => "malformed_request",
            Self::MalformedEvidence => "malformed_evidence",
            Self::EvidenceTooLarge => "evidence_too_large",
            Self::WrongNetwork => "wrong_network",
            Self::WrongGroup => "wrong_group",
            Self::UnknownSource => "unknown_source",
            Self::InvalidId => "invalid_id",
            Self::InvalidMemo => "invalid_memo",
            Self::AmountZero => "amount_zero",
            Self::AmountInvalid => "amount_invalid",
            Self::InvalidRecipient => "invalid_recipient",
            Self::UnknownApprover => "unknown_approver",
            Self::DuplicateApprover => "duplicate_approver",
            Self::InvalidSignature => "invalid_signature",
            Self::TooFewApprovals => "too_few_approvals",
            Self::MalformedMessage => "malformed_message",
            Self::UnknownRoute => "unknown_route",
            Self::NonceTooLow => "nonce_too_low",
            Self::DuplicateSigner => "duplicate_signer",
            Self::TooFewSignatures => "too_few_signatures",
            Self::AttestationExpired => "attestation_expired",
            Self::UndecodableBody => "undecodable_body",
        }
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
