//! A payment request, in the one canonical form that approvers sign and members forward.
//!
//! `docs/reference/request.md` specifies the format for the authors of clients.

pub mod address;

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{GroupId, Network, Sompi, tagged_hash};
use igra_tx::{EventKey, PayloadHash, Script};

use crate::{VerifyCode, VerifyError};

/// Limits of a request, in bytes unless said otherwise.
pub mod limits {
    /// The largest evidence of any source, and the largest JSON of one submission.
    pub const EVIDENCE_BYTES: usize = igra_core::MAX_EVIDENCE_BYTES;
    /// The longest id that a client may give a request.
    pub const ID_BYTES: usize = 128;
    /// The longest name of a source.
    pub const SOURCE_BYTES: usize = 64;
    /// The longest text that is read as an address.
    pub const RECIPIENT_BYTES: usize = 128;
    /// The longest memo, in UTF-8.
    pub const MEMO_BYTES: usize = 1024;
    /// Approvals that one request may carry.
    pub const APPROVALS: usize = 64;
    /// Requests in one file, and calls in one batch.
    pub const MAX_SUBMISSIONS: usize = 64;
}

const REQUEST_TAG: &str = "igra.dev 2026 request v1";
const EVIDENCE_VERSION: u8 = 1;

/// A payment that a client asks for.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Request {
    /// A source of the policy. The same id from two sources means two requests.
    pub source: String,
    /// The client's own id, 1 to 128 visible ASCII characters: it makes the request safe to repeat.
    pub id: String,
    /// A Kaspa address.
    pub recipient: String,
    /// The amount that the recipient gets. [`Request::check`] refuses zero.
    pub amount: Sompi,
    /// In UTC seconds since 1970. After this time, the request is not approved any more. If `None`, the policy sets it.
    pub deadline: Option<u64>,
    /// The client's note, without control characters. It is empty if there is none.
    pub memo: String,
}

/// One approver's signature of [`crate::Request::hash`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Approval {
    /// The approver's name in the policy.
    pub approver: String,
    /// BIP-340 or Ed25519, by the approver's scheme in the policy.
    pub signature: [u8; 64],
}

/// A request with its approvals. They are in ascending order of the approvers' names, each name once, so that one
/// signed request has one encoding.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct SignedRequest {
    pub request: Request,
    /// At most [`limits::APPROVALS`]. Only a [`crate::Verifier`] checks their signatures.
    pub approvals: Vec<Approval>,
}

impl Request {
    /// The hash that approvers sign. It binds the network and the group as well.
    ///
    /// blake3 in key-derivation mode with the context `igra.dev 2026 request v1`, over the fields in the order network,
    /// group (32 bytes), source, id, recipient, amount (u64), deadline (0, or 1 and a u64), memo; integers are little
    /// endian, texts are their length in bytes (u32) and UTF-8.
    pub fn hash(&self, network: Network, group: GroupId) -> [u8; 32] {
        tagged_hash(REQUEST_TAG, &encoded(&(network.as_str(), group, self)))
    }

    /// The request's event key. It depends only on the network, the source and the id.
    pub fn event_key(&self, network: Network) -> EventKey {
        event_key(network, &self.source, &self.id)
    }

    /// The hash of the fields that must not change under the same id: recipient, amount, deadline and memo.
    pub fn payload_hash(&self, recipient: &Script) -> PayloadHash {
        PayloadHash::derive(recipient, self.amount, &encoded(&(self.deadline, &self.memo)))
    }

    /// Checks the fields, and returns the recipient's script.
    pub fn check(&self, network: Network) -> Result<Script, VerifyError> {
        self.check_all_but_recipient()?;
        script_of(network, &self.recipient)
    }

    pub fn check_all_but_recipient(&self) -> Result<(), VerifyError> {
        check_source(&self.source)?;
        check_id(&self.id)?;
        check_memo(&self.memo)?;
        if self.amount == Sompi::ZERO {
            return Err(VerifyError::at(VerifyCode::AmountZero, "amountSompi", "the amount is 0"));
        }
        Ok(())
    }
}

/// The event key of the request with this source and id.
pub fn event_key(network: Network, source: &str, id: &str) -> EventKey {
    EventKey::of_request(network, source, id)
}

pub(crate) fn script_of(network: Network, address: &str) -> Result<Script, VerifyError> {
    use igra_tx::AddressError;
    if address.len() > limits::RECIPIENT_BYTES {
        return Err(VerifyError::at(VerifyCode::InvalidRecipient, "recipient", "too long for an address"));
    }
    Script::of_address(network, address).map_err(|error| {
        let code = match error {
            AddressError::NotAnAddress { .. } => VerifyCode::InvalidRecipient,
            AddressError::OtherNetwork { .. } => VerifyCode::WrongNetwork,
        };
        VerifyError::at(code, "recipient", address::why_refused(address, network))
    })
}

fn check_source(source: &str) -> Result<(), VerifyError> {
    if source.is_empty() || source.len() > limits::SOURCE_BYTES || source.chars().any(char::is_control) {
        let message =
            format!("a source name must have 1 to {} bytes and no control characters", limits::SOURCE_BYTES);
        return Err(VerifyError::at(VerifyCode::UnknownSource, "source", message));
    }
    Ok(())
}

fn check_id(id: &str) -> Result<(), VerifyError> {
    let visible = id.bytes().all(|byte| byte.is_ascii_graphic());
    if id.is_empty() || id.len() > limits::ID_BYTES || !visible {
        let message =
            format!("an id must have 1 to {} visible ASCII characters and no spaces", limits::ID_BYTES);
        return Err(VerifyError::at(VerifyCode::InvalidId, "id", message));
    }
    Ok(())
}

fn check_memo(memo: &str) -> Result<(), VerifyError> {
    if memo.len() > limits::MEMO_BYTES || memo.chars().any(char::is_control) {
        let message =
            format!("a memo must have at most {} bytes and no control characters", limits::MEMO_BYTES);
        return Err(VerifyError::at(VerifyCode::InvalidMemo, "memo", message));
    }
    Ok(())
}

impl SignedRequest {
    /// The evidence: the bytes that members forward to each other.
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = vec![EVIDENCE_VERSION];
        bytes.extend(encoded(self));
        bytes
    }

    /// Accepts only the output of [`SignedRequest::encode`]. Bytes that decode also encode to the same bytes.
    pub fn decode(bytes: &[u8]) -> Result<Self, VerifyError> {
        check_size(bytes)?;
        let malformed = |message: &str| VerifyError::new(VerifyCode::MalformedEvidence, message);
        let signed: Self = match bytes.split_first() {
            Some((&EVIDENCE_VERSION, rest)) => {
                borsh::from_slice(rest).map_err(|_| malformed("not a signed request"))?
            }
            Some(_) | None => return Err(malformed("evidence of an unknown version")),
        };
        let in_order = signed.approvals.is_sorted_by(|a, b| a.approver < b.approver);
        if !in_order || signed.approvals.len() > limits::APPROVALS {
            return Err(malformed("the approvals are out of order, repeat an approver, or exceed the limit"));
        }
        Ok(signed)
    }
}

pub(super) fn check_size(evidence: &[u8]) -> Result<(), VerifyError> {
    let (bytes, most) = (evidence.len(), limits::EVIDENCE_BYTES);
    if bytes > most {
        let message = format!("{bytes} bytes of evidence, but at most {most} are allowed");
        return Err(VerifyError::new(VerifyCode::EvidenceTooLarge, message));
    }
    Ok(())
}

pub(crate) fn encoded(value: &impl BorshSerialize) -> Vec<u8> {
    borsh::to_vec(value).expect("a vector takes all bytes")
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    pub(crate) use igra_keys::test_keys::address;
    use proptest::prelude::*;

    pub(crate) const GROUP: GroupId = GroupId::from_bytes([7; 32]);

    pub(crate) fn request() -> Request {
        Request {
            source: "desk".to_owned(),
            id: "invoice-42".to_owned(),
            recipient: address(Network::Simnet, 3),
            amount: Sompi(150_000_000),
            deadline: Some(1_790_000_000),
            memo: "rent".to_owned(),
        }
    }

    #[test]
    fn the_signed_bytes_are_as_the_reference_says() {
        let request = request();
        let text = |text: &str| [&(text.len() as u32).to_le_bytes()[..], text.as_bytes()].concat();
        let bytes = [
            text("simnet"),
            vec![7; 32],
            text("desk"),
            text("invoice-42"),
            text(&request.recipient),
            150_000_000u64.to_le_bytes().to_vec(),
            [&[1][..], &1_790_000_000u64.to_le_bytes()].concat(),
            text("rent"),
        ]
        .concat();
        assert_eq!(
            request.hash(Network::Simnet, GROUP),
            blake3::derive_key("igra.dev 2026 request v1", &bytes)
        );
    }

    #[test]
    fn the_core_finds_the_id_in_the_evidence() {
        let bytes = SignedRequest { request: request(), approvals: Vec::new() }.encode();
        let evidence = igra_core::Evidence { source: igra_core::SourceName("desk".to_owned()), bytes };
        assert_eq!(evidence.request_id().as_deref(), Some("invoice-42"));
    }

    #[test]
    fn the_reference_shows_a_request_with_its_hash_and_names_every_code() {
        let page = include_str!("../../../docs/reference/request.md");
        let (_, example) = page.split_once("```json\n").unwrap();
        let (example, _) = example.split_once("```").unwrap();
        let json = crate::RequestJson::parse(example.as_bytes()).unwrap();
        let (network, group) = json.signed_for().unwrap();
        let request = json.request().unwrap();
        request.check(network).unwrap();
        let hash = hex::encode(request.hash(network, group));
        assert!(page.contains(&hash), "{hash}");
        for code in VerifyCode::ALL {
            assert!(page.contains(&format!("`{}`", code.as_str())), "{code:?}");
        }
    }

    #[test]
    fn every_field_is_bound_by_what_approvers_sign() {
        let hash = |change: fn(&mut Request)| {
            let mut request = request();
            change(&mut request);
            request.hash(Network::Simnet, GROUP)
        };
        let hashes = [
            hash(|_| ()),
            hash(|r| r.source = "desk2".to_owned()),
            hash(|r| r.id = "invoice-43".to_owned()),
            hash(|r| r.recipient = address(Network::Simnet, 4)),
            hash(|r| r.amount = Sompi(150_000_001)),
            hash(|r| r.deadline = None),
            hash(|r| r.deadline = Some(0)),
            hash(|r| r.memo = String::new()),
            request().hash(Network::Devnet, GROUP),
            request().hash(Network::Simnet, GroupId::from_bytes([8; 32])),
        ];
        for (at, hash) in hashes.iter().enumerate() {
            assert!(!hashes[..at].contains(hash), "{at}");
        }
    }

    #[test]
    fn the_key_depends_only_on_source_and_id_and_the_payload_on_the_rest() {
        let (one, mut other) = (request(), request());
        other.amount = Sompi(1);
        assert_eq!(one.event_key(Network::Simnet), other.event_key(Network::Simnet));
        let script = one.check(Network::Simnet).unwrap();
        assert_ne!(one.payload_hash(&script), other.payload_hash(&script));
        other = Request { memo: "other".to_owned(), ..request() };
        assert_ne!(one.payload_hash(&script), other.payload_hash(&script));
        other = Request { id: "invoice-43".to_owned(), ..request() };
        assert_ne!(one.event_key(Network::Simnet), other.event_key(Network::Simnet));
    }

    #[test]
    fn out_of_bounds_fields_are_refused_by_name() {
        let field = |change: &dyn Fn(&mut Request)| {
            let mut request = request();
            change(&mut request);
            let error = request.check(Network::Simnet).unwrap_err();
            (error.code, error.field.unwrap())
        };
        let recipient = |text: &str| field(&|r| r.recipient = text.to_owned());
        for id in ["", "a b", "é", "tab\t", &"x".repeat(129)] {
            assert_eq!(field(&|r| r.id = id.to_owned()), (VerifyCode::InvalidId, "id".to_owned()), "{id}");
        }
        assert_eq!(field(&|r| r.memo = "x".repeat(1025)), (VerifyCode::InvalidMemo, "memo".to_owned()));
        assert_eq!(field(&|r| r.memo = "a\nb".to_owned()), (VerifyCode::InvalidMemo, "memo".to_owned()));
        assert_eq!(field(&|r| r.amount = Sompi::ZERO), (VerifyCode::AmountZero, "amountSompi".to_owned()));
        assert_eq!(recipient("kaspasim:nonsense"), (VerifyCode::InvalidRecipient, "recipient".to_owned()));
        assert_eq!(recipient(&"x".repeat(4096)), (VerifyCode::InvalidRecipient, "recipient".to_owned()));
        let foreign = address(Network::Mainnet, 3);
        assert_eq!(recipient(&foreign), (VerifyCode::WrongNetwork, "recipient".to_owned()));
    }

    #[test]
    fn an_invalid_recipient_is_rejected_with_its_cause_and_no_other_spelling_is_accepted() {
        let cases = include_str!("../../../docs/examples/clients/addresses.json");
        for case in serde_json::from_str::<Vec<serde_json::Value>>(cases).unwrap() {
            let checked = script_of(Network::Simnet, case["address"].as_str().unwrap());
            match case["problem"].as_str() {
                Some(problem) => assert!(checked.unwrap_err().message.contains(problem), "{case}"),
                None => assert!(checked.is_ok(), "{case}"),
            }
        }
    }

    proptest! {
        #[test]
        fn any_bytes_decode_to_an_error_or_to_what_encodes_to_the_same_bytes(bytes: Vec<u8>, versioned: bool) {
            let bytes = if versioned { [&[EVIDENCE_VERSION][..], &bytes].concat() } else { bytes };
            if let Ok(signed) = SignedRequest::decode(&bytes) {
                prop_assert_eq!(signed.encode(), bytes);
            }
        }

        #[test]
        fn a_flipped_bit_never_decodes_to_the_same_request(at: prop::sample::Index, bit in 0u8..8) {
            let approval = Approval { approver: "anna".to_owned(), signature: [5; 64] };
            let signed = SignedRequest { request: request(), approvals: vec![approval] };
            let mut bytes = signed.encode();
            let at = at.index(bytes.len());
            bytes[at] ^= 1 << bit;
            match SignedRequest::decode(&bytes) {
                Ok(other) => {
                    prop_assert_ne!(&other, &signed);
                    prop_assert_eq!(other.encode(), bytes);
                }
                Err(error) => prop_assert_eq!(error.code, VerifyCode::MalformedEvidence),
            }
        }
    }

    #[test]
    fn evidence_with_unordered_or_repeated_approvals_is_refused() {
        let approval = |name: &str| Approval { approver: name.to_owned(), signature: [5; 64] };
        for names in [["bo", "anna"], ["anna", "anna"]] {
            let signed = SignedRequest { request: request(), approvals: names.map(approval).to_vec() };
            assert_eq!(
                SignedRequest::decode(&signed.encode()).unwrap_err().code,
                VerifyCode::MalformedEvidence
            );
        }
    }

    #[test]
    fn evidence_over_32_kib_is_refused_before_it_is_read() {
        let error = SignedRequest::decode(&vec![EVIDENCE_VERSION; limits::EVIDENCE_BYTES + 1]).unwrap_err();
        assert_eq!(error.code, VerifyCode::EvidenceTooLarge);
    }
}
