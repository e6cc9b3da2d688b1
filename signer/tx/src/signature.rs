//! A signature, and why none could be made.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::MemberIndex;

/// A signature of 64 bytes: BIP-340 Schnorr or compact ECDSA, depending on the group's scheme.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Signature(pub [u8; 64]);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SignError {
    /// The proposal names a wallet that is not this group's.
    #[error("the proposal belongs to another group")]
    Group,
    /// The group has no member with this index.
    #[error("the group has no member {}", .0.0)]
    NotAMember(MemberIndex),
    /// The signature was made with a key that is not this member's. The number is that of the input.
    #[error("the signature for input {0} does not match the member's public key in the group")]
    WrongKey(usize),
}
