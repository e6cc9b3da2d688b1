//! Why a descriptor or its parameters are refused.

use igra_group::{KeyError, MemberKey, Sompi};
use igra_tx::AddressError;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ReserveError {
    /// The bytes are not JSON with the fields of a descriptor. The parser's own message is left out, because it quotes the
    /// text, which may be a key file that was passed by mistake.
    #[error(
        "this is not a reserve descriptor, or it is damaged in line {line}: use another copy of the descriptor"
    )]
    Shape {
        /// The line at which the parser stopped.
        line: usize,
    },
    /// A later version wrote the file.
    #[error("the reserve descriptor has format {0}, which this version cannot read: upgrade igra")]
    Format(u32),
    /// The parameters do not derive the addresses in the file.
    #[error(
        "the reserve descriptor was changed or damaged, because its parameters do not derive its addresses: use another copy of the descriptor"
    )]
    Damaged {
        /// The reserve address that the parameters derive.
        address: String,
        /// The cold address that they derive.
        cold_address: String,
    },
    #[error(transparent)]
    Key(#[from] KeyError),
    /// The group's address is not one of the reserve's network.
    #[error(transparent)]
    Address(#[from] AddressError),
    /// Nodes would not relay a refill.
    #[error("the group's script is not that of an address")]
    Group,
    /// The script could not verify this key's signatures.
    #[error("the key {0} is not a Schnorr key: owners and the refill key need x-only keys of 64 hex digits")]
    NotSchnorr(MemberKey),
    /// One secret would count twice, or an online key would count as an owner.
    #[error("the key {0} is used twice: each owner and the refill key need a key of their own")]
    SameKey(MemberKey),
    /// There is no owner, or nodes would not relay any spend.
    #[error("a reserve needs from 1 to {most} owners, not {0}", most = super::MAX_OWNERS)]
    Owners(usize),
    /// Anybody, nobody, or on mainnet a single key could take the funds.
    #[error("the threshold {threshold} must be from 1 (on mainnet 2) to the number of owners, {owners}")]
    Threshold {
        /// k, as requested.
        threshold: u8,
        /// n.
        owners: usize,
    },
    /// The share is malformed or out of range.
    #[error("the share must be a percentage from 0.01% to 50% with at most two decimals, such as 5%")]
    Share,
    /// Kaspa reads only the low 32 bits of a relative timelock.
    #[error("the {name} must be from 1 to 4294967295 DAA scores (about 13 years), not {daa}")]
    Timelock { name: &'static str, daa: u64 },
    /// The recovery would be useless, or the other owners could not forestall it.
    #[error(
        "the recovery threshold {recovery} must be at least 1 and below the threshold {threshold}, and must leave {threshold} of the {owners} owners to forestall a recovery: change it, add owners, or omit the recovery"
    )]
    RecoveryThreshold {
        /// j, as requested.
        recovery: u8,
        /// k.
        threshold: u8,
        /// n.
        owners: usize,
    },
    /// Nodes would not relay every lock and refill.
    #[error(
        "the fee cap {max_fee} is too low for every owner to lock and refill: raise it to at least {least}, and far higher to allow for a busy network"
    )]
    FeeCapTooLow {
        max_fee: Sompi,
        /// The relay fee of the heaviest refill.
        least: Sompi,
    },
    /// The cap would not protect the funds.
    #[error(
        "the fee cap {max_fee} is what a stolen refill key can burn in each transaction: lower it to at most {most}"
    )]
    FeeCapTooHigh { max_fee: Sompi, most: Sompi },
}
