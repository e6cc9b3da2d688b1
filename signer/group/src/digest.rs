//! Hashes with domain tags. Each kind of hash has its own tag, so a hash of one kind never equals a hash of another.

use std::{cmp::Ordering, fmt, str::FromStr};

use borsh::{BorshDeserialize, BorshSerialize};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};

/// 32 bytes of blake3 in its key-derivation mode, which takes the domain tag as its context.
pub fn tagged_hash(tag: &'static str, bytes: &[u8]) -> [u8; 32] {
    blake3::derive_key(tag, bytes)
}

/// A 32-byte hash. Its text form is lower-case hex.
#[derive(Clone, Copy, PartialEq, Eq, Hash, BorshSerialize, BorshDeserialize, JsonSchema)]
#[schemars(inline, with = "String", description = "", extend("pattern" = "^[0-9a-f]{64}$"))]
pub struct Digest(pub [u8; 32]);

/// The order of the bytes. Maps compare hashes very often, and the first eight bytes nearly always decide.
impl Ord for Digest {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        let words = |digest: &Self| -> [u64; 4] {
            std::array::from_fn(|at| u64::from_be_bytes(digest.0.as_chunks().0[at]))
        };
        words(self).cmp(&words(other))
    }
}

impl PartialOrd for Digest {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut digits = [0; 64];
        hex::encode_to_slice(self.0, &mut digits).expect("32 bytes have 64 digits");
        f.write_str(str::from_utf8(&digits).expect("digits are text"))
    }
}

impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}…", &hex::encode(self.0)[..12])
    }
}

impl FromStr for Digest {
    type Err = hex::FromHexError;
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if let Some((index, c)) = text.char_indices().find(|(_, c)| c.is_ascii_uppercase()) {
            return Err(hex::FromHexError::InvalidHexCharacter { c, index });
        }
        let mut bytes = [0; 32];
        hex::decode_to_slice(text, &mut bytes)?;
        Ok(Self(bytes))
    }
}

impl Serialize for Digest {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.to_string())
    }
}

impl<'de> Deserialize<'de> for Digest {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = <String as Deserialize>::deserialize(deserializer)?;
        text.parse().map_err(|_| D::Error::custom(format!("\"{text}\" is not 64 digits of lower-case hex")))
    }
}

/// Defines a type of its own around [`Digest`], so that one kind of hash cannot be taken for another.
#[macro_export]
macro_rules! digest_type {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(
            Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash,
            ::borsh::BorshSerialize, ::borsh::BorshDeserialize, ::serde::Serialize, ::serde::Deserialize,
            ::schemars::JsonSchema,
        )]
        #[serde(transparent)]
        pub struct $name(pub $crate::Digest);

        impl $name {
            pub const fn from_bytes(bytes: [u8; 32]) -> Self {
                Self($crate::Digest(bytes))
            }
            /// The 32 bytes, for keys of a store and for other hashes.
            pub fn as_bytes(&self) -> &[u8; 32] {
                &self.0.0
            }
        }
        impl ::std::fmt::Display for $name {
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                ::std::fmt::Display::fmt(&self.0, f)
            }
        }
        impl ::std::fmt::Debug for $name {
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                write!(f, "{}({:?})", stringify!($name), self.0)
            }
        }
        impl ::std::str::FromStr for $name {
            type Err = <$crate::Digest as ::std::str::FromStr>::Err;
            fn from_str(text: &str) -> Result<Self, Self::Err> {
                text.parse().map(Self)
            }
        }
    };
}

digest_type!(
    /// The id of a group: a hash of its network, signature scheme, m and ordered member keys. None of them can change.
    GroupId
);
digest_type!(
    /// The hash of everything else that the members of a group must agree on before their approvals count together:
    /// quorum, depths, dust limit, ordered transport ids and predecessor.
    ConfigDigest
);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_reads_back_from_its_one_text_form() {
        let text = "00ff".repeat(16);
        let digest: Digest = text.parse().unwrap();
        assert_eq!(digest.to_string(), text);
        for other in ["", &text[2..], &text.to_uppercase(), &format!("{text}00"), &format!(" {}", &text[1..])]
        {
            assert!(other.parse::<Digest>().is_err(), "{other}");
        }
    }

    #[test]
    fn digests_are_in_the_order_of_their_bytes_as_keys_in_a_store_are() {
        let with = |at: usize, byte: u8| std::array::from_fn(|place| if place == at { byte } else { 7 });
        let all: Vec<[u8; 32]> = (0..32).flat_map(|at| [0, 7, 255].map(|byte| with(at, byte))).collect();
        for (one, other) in all.iter().flat_map(|one| all.iter().map(move |other| (one, other))) {
            assert_eq!(Digest(*one).cmp(&Digest(*other)), one.cmp(other));
        }
    }

    #[test]
    fn the_same_bytes_under_two_tags_are_two_hashes() {
        assert_ne!(tagged_hash("igra.dev test a", b"x"), tagged_hash("igra.dev test b", b"x"));
    }
}
