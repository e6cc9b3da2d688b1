//! Keys that everybody can guess, for tests: their secret is one byte, repeated.

use igra_group::{Group, Member, Network};
use igra_tx::Script;

use crate::{Secret, SigningKey, TransportKey};

pub fn secret(byte: u8) -> Secret {
    Secret::parse(hex::encode([byte; 32]).as_bytes()).expect("64 digits of hex are a secret")
}

pub fn schnorr_key(byte: u8) -> SigningKey {
    SigningKey::from_secret(&secret(byte), &format!("/keys/{byte}/signing.key"))
        .expect("most bytes make a key")
}

pub fn ed25519_key(byte: u8) -> TransportKey {
    TransportKey::from_secret(&secret(byte), "")
}

/// 2 of 3: alpha has the secrets of bytes 1, beta of 2, gamma of 3.
pub fn group() -> Group {
    let member = |(byte, name): (u8, &str)| Member {
        name: name.to_owned(),
        key: schnorr_key(byte).public_key(),
        transport: ed25519_key(byte).id(),
    };
    let members = [(1, "alpha"), (2, "beta"), (3, "gamma")].map(member).to_vec();
    Group::schnorr(Network::Simnet, 2, members).expect("three different keys make a group")
}

/// An address of a public key that consists of this byte. Any 32 bytes make an address.
pub fn address(network: Network, byte: u8) -> String {
    Script { version: 0, bytes: [&[0x20][..], &[byte; 32], &[0xac]].concat() }
        .to_address(network)
        .expect("a script of a public key has an address")
}
