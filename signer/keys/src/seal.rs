//! Lets a member sign (*seal*) a backup of its group, so that write access to the backups is not enough to forge one.

use ed25519_dalek::{Signature, VerifyingKey};
use igra_group::{Digest, GroupId, TransportId};
use serde::{Deserialize, Serialize};

use crate::TransportKey;

/// Domain separation: no message between members and no TLS handshake begins with these bytes.
const TAG: &[u8] = b"igra.dev 2026 seal of a backup v1";

/// A member's signature over the hash of a backup, and over the name of the caller who asked for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupSeal {
    /// The name of the caller's token.
    pub by: String,
    /// The signature of the member's transport key.
    #[serde(with = "hex")]
    pub signature: [u8; 64],
}

impl BackupSeal {
    /// Signs the backup with this hash.
    pub fn new(key: &TransportKey, group: GroupId, hash: Digest, by: String) -> Self {
        Self { signature: key.sign(&signed_bytes(group, hash, &by)), by }
    }

    /// Whether the member with this transport id has signed the backup with this hash.
    pub fn is_of(&self, member: TransportId, group: GroupId, hash: Digest) -> bool {
        let (bytes, signature) =
            (signed_bytes(group, hash, &self.by), Signature::from_bytes(&self.signature));
        VerifyingKey::from_bytes(&member.0.0).is_ok_and(|key| key.verify_strict(&bytes, &signature).is_ok())
    }
}

fn signed_bytes(group: GroupId, hash: Digest, by: &str) -> Vec<u8> {
    [TAG, group.as_bytes(), &hash.0, by.as_bytes()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_keys::secret;

    #[test]
    fn a_backup_signature_is_valid_only_for_its_member_group_backup_and_caller() {
        let [key, other] = [1, 2].map(|byte| TransportKey::from_secret(&secret(byte), ""));
        let (group, hash) = (GroupId::from_bytes([3; 32]), Digest([4; 32]));

        let seal = BackupSeal::new(&key, group, hash, "anna".to_owned());

        assert!(seal.is_of(key.id(), group, hash));
        assert!(!seal.is_of(other.id(), group, hash));
        assert!(!seal.is_of(key.id(), GroupId::from_bytes([5; 32]), hash));
        assert!(!seal.is_of(key.id(), group, Digest([5; 32])));
        assert!(!BackupSeal { by: "bo".to_owned(), ..seal }.is_of(key.id(), group, hash));
    }
}
