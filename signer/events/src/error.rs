//! Why a request or its evidence fails verification, before the policy's limits are applied.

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
    /// The explanation for people. It is also the error's text.
    pub message: String,
}

/// Stable names of what can be wrong. Their comments are the rows of a table in `docs/reference/api.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum VerifyCode {
    /// The body is not JSON.
    MalformedJson,
    /// A field of the body or the query is unknown, missing, repeated or of the wrong type.
    MalformedRequest,
    /// A request that another member forwarded cannot be decoded.
    MalformedEvidence,
    /// The request is larger than 32 KiB, as JSON or in the form in which members forward it. The HTTP status is 413.
    ///
    /// The limit is [`crate::limits::EVIDENCE_BYTES`].
    EvidenceTooLarge,
    /// `network` or the recipient's address is not for the group's network.
    WrongNetwork,
    /// `group` is not this group's id, or a cursor is from another group.
    WrongGroup,
    /// The policy has no source for requests with this name.
    ///
    /// A peer that sends evidence under the name of another source gets this code too.
    UnknownSource,
    /// The id is empty, too long, or has a character that is not visible ASCII.
    InvalidId,
    /// The memo is too long, or has a control character.
    InvalidMemo,
    /// The amount is 0.
    AmountZero,
    /// The amount is not an unsigned 64-bit integer.
    AmountInvalid,
    /// The recipient is not a Kaspa address or, in a bridge's token message, not a usable Schnorr key.
    InvalidRecipient,
    /// An approval names someone who is not an approver of the source.
    UnknownApprover,
    /// Two approvals name the same approver.
    DuplicateApprover,
    /// A signature is malformed, or is not valid for this request.
    InvalidSignature,
    /// All signatures are valid, but the source requires more.
    TooFewApprovals,
    /// A bridge message or its proof is not in the bridge's format.
    MalformedMessage,
    /// No source in the policy matches a bridge message's origin chain, sender, destination, recipient and, for
    /// Hyperlane, Merkle tree hook.
    UnknownRoute,
    /// A bridge message's nonce is below the source's `firstNonce`.
    NonceTooLow,
    /// The same key signed a bridge message twice.
    DuplicateSigner,
    /// Too few of the source's validators or verifiers signed a bridge message. A message that was altered after
    /// signing gets this code too.
    TooFewSignatures,
    /// A LayerZero attestation had expired when it was delivered.
    AttestationExpired,
    /// A bridge message's signatures are valid, but the source's decoder finds no payment in its body. Retrying does
    /// not help.
    UndecodableBody,
}

impl VerifyCode {
    /// Every code, in the order of declaration.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.first_chunk().unwrap();

    /// The code's name in responses, logs and metrics.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether every policy would reject the evidence, or only the current policy.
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
