//! Encrypts secrets with a password, in the format of kaspawallet: Argon2id and XChaCha20-Poly1305.

use std::{fs, path::Path};

use argon2::{Algorithm, Argon2, Params, Version};
use chacha20poly1305::{KeyInit, XChaCha20Poly1305, XNonce, aead::Aead};
use rand::{Rng, rngs::OsRng};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::KeyError;

const MEMORY_KIB: u32 = 65_536;
const PASSES: u32 = 1;
/// Version 0 of kaspawallet's files used the number of the machine's processors instead.
pub(crate) const LANES: u8 = 8;

/// An encrypted secret. Both fields are in hex.
#[derive(Clone, Deserialize, Serialize)]
pub(crate) struct EncryptedSecret {
    /// The nonce of 24 bytes, the ciphertext, and the tag.
    cipher: String,
    salt: String,
}

impl EncryptedSecret {
    pub(crate) fn new(secret: &[u8], password: &str) -> Self {
        let (salt, nonce): ([u8; 16], [u8; 24]) = OsRng.r#gen();
        let cipher =
            cipher(password, &salt, [MEMORY_KIB, PASSES, LANES.into()]).expect("our own costs are valid");
        let ciphertext = cipher.encrypt(&XNonce::from(nonce), secret).expect("a short text can be encrypted");
        Self { cipher: hex::encode([&nonce[..], &ciphertext].concat()), salt: hex::encode(salt) }
    }

    /// `None` if the password is wrong, or the fields were changed.
    pub(crate) fn decrypt(&self, password: &str, lanes: u8) -> Option<Zeroizing<Vec<u8>>> {
        let (bytes, salt) = (hex::decode(&self.cipher).ok()?, hex::decode(&self.salt).ok()?);
        let (nonce, ciphertext) = bytes.split_first_chunk::<24>()?;
        let cipher = cipher(password, &salt, [MEMORY_KIB, PASSES, lanes.into()])?;
        cipher.decrypt(&XNonce::from(*nonce), ciphertext).ok().map(Zeroizing::new)
    }
}

/// Reads a password from the first line of a file.
pub fn read_password(file: &Path) -> Result<Zeroizing<String>, KeyError> {
    let text = fs::read_to_string(file).map(Zeroizing::new);
    let text = text.map_err(|source| KeyError::ReadPassword { file: file.to_owned(), source })?;
    Ok(Zeroizing::new(text.lines().next().unwrap_or_default().to_owned()))
}

/// Like [`read_password`], for a password that will encrypt a key. It must not be empty.
pub fn read_new_password(file: &Path) -> Result<Zeroizing<String>, KeyError> {
    Some(read_password(file)?)
        .filter(|password| !password.is_empty())
        .ok_or_else(|| KeyError::EmptyPassword(file.to_owned()))
}

/// The cipher whose key Argon2id makes from a password. `None` if salt or costs make no sense.
pub(crate) fn cipher(
    password: &str,
    salt: &[u8],
    [memory_kib, passes, lanes]: [u32; 3],
) -> Option<XChaCha20Poly1305> {
    // The library multiplies the number of lanes before it checks that number.
    if lanes > Params::MAX_P_COST {
        return None;
    }
    let params = Params::new(memory_kib, passes, lanes, Some(32)).ok()?;
    let mut key = Zeroizing::new([0; 32]);
    Argon2::new(Algorithm::Argon2id, Version::V0x13, params)
        .hash_password_into(password.as_bytes(), salt, key.as_mut())
        .ok()?;
    XChaCha20Poly1305::new_from_slice(key.as_ref()).ok()
}
