//! Parses a client's submission for any source, and the evidence that members forward to each other.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_core::Evidence;
use igra_group::{GroupId, Network};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize, de::IgnoredAny};
use serde_json::value::RawValue;

use crate::{
    RequestJson, SignedRequest, VerifyCode, VerifyError, hyperlane, layerzero, limits, parse_object,
    request::{check_size, encoded},
};

/// A payment request, or a bridge message with its proof.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Submission {
    /// A Hyperlane message with the signatures of its validators.
    Hyperlane(hyperlane::Delivery),
    /// A LayerZero packet with the attestations of its verifiers.
    LayerZero(layerzero::Delivery),
    /// A client's request for a payment. Its fields are at the top level of the JSON.
    #[serde(untagged)]
    Request(RequestJson),
}

/// Why a file has no submissions. The text never quotes the file.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum FileError {
    /// Somebody may still be writing it.
    #[error("the file ends in the middle of its JSON")]
    Unfinished,
    /// The JSON has a syntax error.
    #[error("the file is not JSON: see line {line}, column {column}")]
    Malformed {
        /// The line of the error, counted from 1.
        line: usize,
        /// The position in that line, in bytes from 1.
        column: usize,
    },
    /// The file's list has this many submissions: none, or more than [`limits::MAX_SUBMISSIONS`].
    #[error("a file must have 1 to {most} requests, not {0}", most = limits::MAX_SUBMISSIONS)]
    Count(usize),
}

/// Shows which kind a submission is, so that an error can name a field of that kind.
#[derive(Default, Deserialize)]
struct Kind {
    hyperlane: Option<IgnoredAny>,
    layerzero: Option<IgnoredAny>,
}

/// A bridge's submission. New variants go last, because the evidence encodes the variant's index.
#[derive(Deserialize, BorshSerialize, BorshDeserialize)]
#[serde(rename_all = "lowercase")]
enum OfBridge {
    Hyperlane(hyperlane::Delivery),
    LayerZero(layerzero::Delivery),
}

impl Submission {
    /// Reads a client's JSON. Errors name the field.
    pub fn parse(body: &[u8]) -> Result<Self, VerifyError> {
        if let Kind { hyperlane: None, layerzero: None } = parse_object(body).unwrap_or_default() {
            return RequestJson::parse(body).map(Self::Request);
        }
        parse_object(body).map(OfBridge::submission)
    }

    /// The evidence: the bytes that members forward to each other.
    pub fn into_evidence(self, network: Network, group: GroupId) -> Result<Vec<u8>, VerifyError> {
        Ok(match self {
            Self::Hyperlane(delivery) => OfBridge::Hyperlane(delivery).evidence(),
            Self::LayerZero(delivery) => OfBridge::LayerZero(delivery).evidence(),
            Self::Request(request) => request.into_signed(network, group)?.encode(),
        })
    }

    /// Accepts only the output of [`Self::into_evidence`].
    pub fn from_evidence(bytes: &[u8]) -> Result<Self, VerifyError> {
        check_size(bytes)?;
        let malformed = |_| VerifyError::new(VerifyCode::MalformedEvidence, "not a bridge message");
        match bytes.strip_prefix(Evidence::OF_BRIDGE) {
            Some(rest) => borsh::from_slice(rest).map(OfBridge::submission).map_err(malformed),
            None => SignedRequest::decode(bytes).map(|signed| Self::Request(signed.into())),
        }
    }
}

impl OfBridge {
    fn evidence(&self) -> Vec<u8> {
        [Evidence::OF_BRIDGE, &encoded(self)].concat()
    }

    fn submission(self) -> Submission {
        match self {
            Self::Hyperlane(delivery) => Submission::Hyperlane(delivery),
            Self::LayerZero(delivery) => Submission::LayerZero(delivery),
        }
    }
}

/// The JSON of each submission in a file, which has one or a list of them.
pub fn split_file(content: &[u8]) -> Result<Vec<&str>, FileError> {
    let whole: &RawValue = serde_json::from_slice(content).map_err(|error| match error.is_eof() {
        true => FileError::Unfinished,
        false => FileError::Malformed { line: error.line(), column: error.column() },
    })?;
    let parts: Vec<&RawValue> = serde_json::from_str(whole.get()).unwrap_or_else(|_| vec![whole]);
    if !(1..=limits::MAX_SUBMISSIONS).contains(&parts.len()) {
        return Err(FileError::Count(parts.len()));
    }
    Ok(parts.into_iter().map(RawValue::get).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_beginning_of_a_file_is_unfinished() {
        let file =
            r#"[{"id": "a", "amountSompi": 150, "memo": "Grüße \u00e9"}, {"deadline": null}]"#.as_bytes();
        for end in 0..file.len() {
            assert_eq!(split_file(&file[..end]), Err(FileError::Unfinished), "{end}");
        }
        assert_eq!(split_file(file).unwrap().len(), 2);
    }

    #[test]
    fn a_mistake_in_a_delivery_is_named() {
        let error = Submission::parse(br#"{"hyperlane": {"message": "0xzz", "metadata": ""}}"#).unwrap_err();
        assert_eq!(error.field.as_deref(), Some("hyperlane.message"));
    }
}
