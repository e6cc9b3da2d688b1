//! The examples of the reference, and validators that sign anything, for tests of the bridges.

use std::path::Path;

use igra_config::{HexBytes, PolicyFile};
use igra_core::UnixSeconds;
use igra_keys::test_keys::group;
use secp256k1::{Message, SECP256K1, SecretKey};

use crate::{ProvenEvent, Submission, Verifier, VerifyCode, VerifyError, evm};

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/examples");
pub(crate) const NOW: UnixSeconds = UnixSeconds(1_800_000_000);

pub(crate) fn policy() -> PolicyFile {
    PolicyFile::load(Path::new(EXAMPLES).join("policy.yaml")).unwrap()
}

/// Ethereum's Python libraries have encoded and signed the examples, so they do not repeat a mistake of this crate.
pub(crate) fn example(name: &str) -> Submission {
    Submission::parse(&std::fs::read(Path::new(EXAMPLES).join(format!("{name}.json"))).unwrap()).unwrap()
}

pub(crate) fn verify(policy: &PolicyFile, submission: Submission) -> Result<ProvenEvent, VerifyCode> {
    code(Verifier::new(&group(), policy).unwrap().verify_submission(submission, NOW))
}

pub(crate) fn code<T>(result: Result<T, VerifyError>) -> Result<T, VerifyCode> {
    result.map_err(|error| error.code)
}

pub(crate) fn validator(secret: u8) -> HexBytes<20> {
    evm::address(&key(secret).public_key(SECP256K1))
}

pub(crate) fn sign(secret: u8, hash: &[u8; 32]) -> Vec<u8> {
    let signature = SECP256K1.sign_ecdsa_recoverable(&Message::from_digest(evm::digest(hash)), &key(secret));
    let (id, r_and_s) = signature.serialize_compact();
    [&r_and_s[..], &[27 + id.to_i32() as u8]].concat()
}

/// Changes a proof that ends with two signatures.
type Spoil = fn(&mut Vec<u8>);

/// Mistakes in a set of signatures, each with its refusal.
pub(crate) const SPOILED: [(Spoil, VerifyCode); 4] = [
    (high_s, VerifyCode::InvalidSignature),
    (one_signer_twice, VerifyCode::DuplicateSigner),
    (|proof| proof.truncate(proof.len() - 65), VerifyCode::TooFewSignatures),
    (|proof| proof.push(0), VerifyCode::MalformedMessage),
];

/// The bytes with one of them changed, for each position.
pub(crate) fn each_byte_changed(bytes: &[u8]) -> impl Iterator<Item = crate::Bytes> {
    (0..bytes.len()).map(|at| crate::Bytes([&bytes[..at], &[bytes[at] ^ 1], &bytes[at + 1..]].concat()))
}

/// The same key can be recovered from the changed signature.
fn high_s(proof: &mut Vec<u8>) {
    let s_and_v = proof.split_off(proof.len() - 33);
    proof.extend(SecretKey::from_slice(&s_and_v[..32]).unwrap().negate().secret_bytes());
    proof.push(27 + 28 - s_and_v[32]);
}

fn one_signer_twice(proof: &mut Vec<u8>) {
    proof.truncate(proof.len() - 65);
    proof.extend_from_within(proof.len() - 65..);
}

fn key(secret: u8) -> SecretKey {
    SecretKey::from_slice(&[secret; 32]).unwrap()
}
