//! Reads and writes the addresses and ids of other chains, which are bytes in hex.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};
use sha3::{Digest, Keccak256};

const EVM_ADDRESS_BYTES: usize = 20;

/// `N` bytes. The text may begin with `0x` and may have capitals. Bridges keep an EVM address in 32 bytes, so 20 bytes are
/// filled up with zeros on the left.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct HexBytes<const N: usize>(pub [u8; N]);

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HexError {
    /// The text is not this many bytes in hex.
    #[error("{}{} digits of hex are needed", if *.0 > EVM_ADDRESS_BYTES { "40 or " } else { "" }, 2 * .0)]
    Digits(usize),
    /// The capitals of this EVM address do not fit its digits.
    #[error("the address {0} has a wrong checksum (EIP-55), so it may have a typing mistake: copy it again")]
    Checksum(String),
}

impl<const N: usize> FromStr for HexBytes<N> {
    type Err = HexError;

    fn from_str(text: &str) -> Result<Self, HexError> {
        let digits = text.strip_prefix("0x").unwrap_or(text);
        let is_address = digits.len() == 2 * EVM_ADDRESS_BYTES;
        let zeros = if is_address { N.saturating_sub(EVM_ADDRESS_BYTES) } else { 0 };
        let mut bytes = [0; N];
        hex::decode_to_slice(digits, &mut bytes[zeros..]).map_err(|_| HexError::Digits(N))?;
        if is_address && has_wrong_checksum(digits) {
            return Err(HexError::Checksum(text.to_owned()));
        }
        Ok(Self(bytes))
    }
}

/// Checks EIP-55: the address's hash says which letters are capitals. An address in only one case has no checksum.
fn has_wrong_checksum(digits: &str) -> bool {
    let small = digits.to_ascii_lowercase();
    let has_checksum = digits != small && digits != digits.to_ascii_uppercase();
    let hash = hex::encode(Keccak256::digest(small));
    let mut letters = digits.chars().zip(hash.chars()).filter(|(digit, _)| digit.is_ascii_alphabetic());
    has_checksum && letters.any(|(letter, of_hash)| letter.is_ascii_uppercase() != (of_hash >= '8'))
}

impl<const N: usize> fmt::Display for HexBytes<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "0x{}", hex::encode(self.0))
    }
}

impl<const N: usize> TryFrom<String> for HexBytes<N> {
    type Error = HexError;

    fn try_from(text: String) -> Result<Self, HexError> {
        text.parse()
    }
}

impl<const N: usize> From<HexBytes<N>> for String {
    fn from(bytes: HexBytes<N>) -> Self {
        bytes.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Examples from EIP-55.
    const ADDRESSES: [&str; 4] = [
        "5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed",
        "fB6916095ca1df60bB79Ce92cE3Ea74c37c5d359",
        "dbF03B407c01E7cD3CBea99509d93f8DDDC8C6FB",
        "D1220A0cf47c7B9Be7A2E6BA89F429762e7b9aDb",
    ];

    #[test]
    fn an_address_may_have_a_checksum_or_none() {
        for address in ADDRESSES {
            let bytes: HexBytes<20> = format!("0x{address}").parse().unwrap();
            assert_eq!(address.to_lowercase().parse(), Ok(bytes));
            assert_eq!(address.to_uppercase().parse(), Ok(bytes));
        }
    }

    #[test]
    fn an_address_with_a_wrong_digit_is_refused_and_named() {
        for address in ADDRESSES {
            let wrong = address.replacen('9', "8", 1);
            assert!(wrong.parse::<HexBytes<20>>().unwrap_err().to_string().contains(&wrong));
            assert!(wrong.parse::<HexBytes<32>>().is_err());
        }
    }
}
