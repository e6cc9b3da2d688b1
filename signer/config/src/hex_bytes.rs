//! Reads and writes the addresses and ids of other chains, which are bytes in hex.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

const EVM_ADDRESS_BYTES: usize = 20;

/// `N` bytes. The text may begin with `0x` and may have capitals. Bridges keep an EVM address in 32 bytes, so 20 bytes are
/// filled up with zeros on the left.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct HexBytes<const N: usize>(pub [u8; N]);

/// A text has other characters than hex digits, or the wrong number of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}{} digits of hex are needed", if *.0 > EVM_ADDRESS_BYTES { "40 or " } else { "" }, 2 * .0)]
pub struct HexError(usize);

impl<const N: usize> FromStr for HexBytes<N> {
    type Err = HexError;

    fn from_str(text: &str) -> Result<Self, HexError> {
        let digits = text.strip_prefix("0x").unwrap_or(text);
        let zeros =
            if digits.len() == 2 * EVM_ADDRESS_BYTES { N.saturating_sub(EVM_ADDRESS_BYTES) } else { 0 };
        let mut bytes = [0; N];
        hex::decode_to_slice(digits, &mut bytes[zeros..]).map_err(|_| HexError(N))?;
        Ok(Self(bytes))
    }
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
