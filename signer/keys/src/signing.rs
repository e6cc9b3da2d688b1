//! The key that signs transactions, from a file that only this member's signer has.

use std::path::Path;

use igra_config::KeysConfig;
use igra_core::UnixSeconds;
use igra_group::{Digest, Group, MemberIndex, MemberKey, Network, SignatureScheme, tagged_hash};
use igra_tx::{SigHash, Signature};
use secp256k1::{Keypair, Message, SECP256K1};

use crate::{KeyError, Secret, WrongMember, read_password, source};

const STAMP_TAG: &str = "igra.dev 2026 stamp of a confirmation v1";
const MARK_KEY_TAG: &str = "igra.dev 2026 key of the marks v1";

/// A member's signing key: BIP-340 over secp256k1. It cannot be printed, copied or serialised, which a test checks.
pub struct SigningKey {
    // Boxed, so that moving the key moves no secret bytes over the stack.
    pair: Box<Keypair>,
    /// The key's file or other origin, for error texts.
    origin: String,
    /// The key's date of first use. The member has no signing record from before this time.
    born: Option<UnixSeconds>,
    /// The only network that the key signs for. A signature does not say for which network it is.
    network: Option<Network>,
    owners: Option<Digest>,
}

impl SigningKey {
    /// Reads a key file of 64 digits of hex.
    pub fn read(file: &Path) -> Result<Self, KeyError> {
        Self::from_secret(&Secret::read(file)?, &file.display().to_string())
    }

    /// Reads the key that a configuration names, with its password if it has one. It blocks while Vault unwraps the key.
    pub fn load(keys: &KeysConfig) -> Result<Self, KeyError> {
        let (file, password) =
            (&keys.signing_key_file, keys.password_file.as_deref().map(read_password).transpose()?);
        let secret = Secret::load(&*source::of(keys), file, password.as_deref().map(String::as_str))?;
        Self::from_secret(&secret, &file.display().to_string())
    }

    /// Creates the key from a secret. `origin` says in error texts where the secret came from.
    pub fn from_secret(secret: &Secret, origin: &str) -> Result<Self, KeyError> {
        let pair = Keypair::from_seckey_slice(SECP256K1, secret.bytes())
            .map(Box::new)
            .map_err(|_| KeyError::NotAKey(origin.to_owned()))?;
        Ok(Self {
            pair,
            origin: origin.to_owned(),
            born: secret.born(),
            network: secret.network(),
            owners: secret.owners(),
        })
    }

    /// The key's date of first use: the member has no earlier signing record. `None` if the file has no line `born`.
    pub fn born(&self) -> Option<UnixSeconds> {
        self.born
    }

    /// The hash of the owners to which the key is pinned. `None` if its file has no line `owners`.
    pub fn owners(&self) -> Option<Digest> {
        self.owners
    }

    /// A value that nobody can compute without the key. A database that has it was written by this member, under its
    /// current owners, and is not forged. `None` if the key is not pinned.
    pub fn stamp(&self) -> Option<Digest> {
        let signature = self.approve(&tagged_hash(STAMP_TAG, &self.owners?.0));
        Some(Digest(tagged_hash(STAMP_TAG, &signature)))
    }

    /// The secret with which this member recognises its own marks on the chain. It says nothing of the signing key.
    pub fn mark_key(&self) -> Digest {
        Digest(tagged_hash(MARK_KEY_TAG, &self.approve(&tagged_hash(MARK_KEY_TAG, &[]))))
    }

    /// The x-only public key. In BIP-340 it stands for the point with even y, and signing adjusts the secret to match.
    pub fn public_key(&self) -> MemberKey {
        let x_only = self.pair.x_only_public_key().0.serialize().to_vec();
        MemberKey::from_bytes(SignatureScheme::Schnorr, x_only)
            .expect("the public key of a secret is on the curve")
    }

    /// Signs without auxiliary randomness, so that a step repeated after a crash gives the same bytes.
    pub fn sign(&self, hash: &SigHash) -> Signature {
        let message = Message::from_digest(hash.0);
        Signature(SECP256K1.sign_schnorr_no_aux_rand(&message, &self.pair).serialize())
    }

    pub(super) fn approve(&self, hash: &[u8; 32]) -> [u8; 64] {
        SECP256K1.sign_schnorr_no_aux_rand(&Message::from_digest(*hash), &self.pair).serialize()
    }

    /// Fails unless this is the member's key in the group.
    pub fn check_member(&self, group: &Group, member: MemberIndex) -> Result<(), KeyError> {
        let entry = group.member(member).ok_or(KeyError::NoMember(member.0))?;
        if group.wallet().scheme() != SignatureScheme::Schnorr {
            return Err(KeyError::Scheme(entry.name.clone()));
        }
        let on = group.wallet().network();
        if let Some(key) = self.network.filter(|network| *network != on) {
            return Err(KeyError::OtherNetwork { file: self.origin.clone(), key, group: on });
        }
        let actual = self.public_key();
        if entry.key == actual {
            return Ok(());
        }
        Err(WrongMember {
            member: entry.name.clone(),
            kind: "public key",
            expected: entry.key.to_string(),
            actual: actual.to_string(),
            file: self.origin.clone(),
            belongs_to: group
                .members()
                .iter()
                .find(|other| other.key == actual)
                .map(|other| other.name.clone()),
        }
        .into())
    }
}

impl Drop for SigningKey {
    fn drop(&mut self) {
        self.pair.non_secure_erase();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        TransportKey,
        test_keys::{group, schnorr_key as key, secret},
    };
    use secp256k1::XOnlyPublicKey;

    #[test]
    fn a_signature_verifies_under_the_printed_key_and_is_the_same_each_time() {
        let key = key(7);
        let hash = SigHash([9; 32]);

        let signature = key.sign(&hash);

        assert_eq!(signature, key.sign(&hash));
        let signature = secp256k1::schnorr::Signature::from_slice(&signature.0).unwrap();
        let public = XOnlyPublicKey::from_slice(key.public_key().as_bytes()).unwrap();
        SECP256K1.verify_schnorr(&signature, &Message::from_digest([9; 32]), &public).unwrap();
    }

    #[test]
    fn a_member_is_accepted_only_with_its_own_signing_key() {
        let group = group();
        let alpha = group.index_by_name("alpha").unwrap();
        key(1).check_member(&group, alpha).unwrap();

        let error = key(2).check_member(&group, alpha).unwrap_err().to_string();

        let expected = format!(
            "member alpha has the public key {} in the group, but its key file /keys/2/signing.key holds the key of {}, \
             which is member beta's",
            key(1).public_key(),
            key(2).public_key()
        );
        assert_eq!(error, expected);
    }

    #[test]
    fn a_key_that_is_not_in_the_group_is_reported_as_such() {
        let group = group();
        let error =
            key(9).check_member(&group, group.index_by_name("gamma").unwrap()).unwrap_err().to_string();
        assert!(error.ends_with("which is not in the group"), "{error}");
    }

    /// The hash that is signed does not say which network the transaction is for.
    #[test]
    fn a_key_signs_on_the_network_that_its_file_names_only() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("signing.key");
        let text = |network: &str| format!("{}\nnetwork {network}\n", "01".repeat(32));
        let alpha = group().index_by_name("alpha").unwrap();
        std::fs::write(&file, text("simnet")).unwrap();
        SigningKey::read(&file).ok().unwrap().check_member(&group(), alpha).unwrap();

        std::fs::write(&file, text("mainnet")).unwrap();
        let error = SigningKey::read(&file).ok().unwrap().check_member(&group(), alpha).unwrap_err();

        assert!(error.to_string().contains("is for mainnet, and the group is on simnet"), "{error}");
    }

    /// Compiles only as long as none of these types has any of these traits: with one of them, `is_absent` would be
    /// there twice.
    #[test]
    fn secrets_cannot_be_printed_copied_or_serialised() {
        trait Absent<Marker> {
            fn is_absent() {}
        }
        impl<T> Absent<()> for T {}
        struct Printed;
        impl<T: std::fmt::Debug> Absent<Printed> for T {}
        struct Shown;
        impl<T: std::fmt::Display> Absent<Shown> for T {}
        struct Copied;
        impl<T: Clone> Absent<Copied> for T {}
        struct Serialised;
        impl<T: serde::Serialize> Absent<Serialised> for T {}

        <SigningKey as Absent<_>>::is_absent();
        <TransportKey as Absent<_>>::is_absent();
        <Secret as Absent<_>>::is_absent();
    }

    #[test]
    fn zero_and_numbers_past_the_order_are_refused() {
        for byte in [0, 0xff] {
            let error = SigningKey::from_secret(&secret(byte), "signing.key").err().unwrap();
            assert!(matches!(error, KeyError::NotAKey(_)));
        }
    }
}
