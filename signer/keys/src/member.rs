//! The keys of a new member, before they go to their files or into a Kubernetes Secret.

use std::{fs, path::Path};

use igra_config::KeysConfig;
use igra_group::{Digest, MemberKey, Network, TransportId};

use crate::{KeyError, Secret, SigningKey, TransportKey};

pub struct MemberSecrets {
    signing: Secret,
    transport: Secret,
}

impl MemberSecrets {
    /// Makes new secrets for one Kaspa network.
    pub fn generate(network: Network) -> Self {
        Self { signing: Secret::generate(network), transport: Secret::generate(network) }
    }

    /// Pairs two existing secrets. It does not check that they are valid keys, or for the same network.
    pub fn new(signing: Secret, transport: Secret) -> Self {
        Self { signing, transport }
    }

    /// The same secrets, with the signing key pinned to the owners with this hash.
    pub fn pinned(self, owners: Digest) -> Self {
        Self { signing: self.signing.pinned(owners), ..self }
    }

    /// The secret of the key that signs transactions.
    pub fn signing(&self) -> &Secret {
        &self.signing
    }

    /// The secret of the key that signs messages to peers.
    pub fn transport(&self) -> &Secret {
        &self.transport
    }

    /// The member's key in the group's script.
    pub fn public_key(&self) -> Result<MemberKey, KeyError> {
        Ok(SigningKey::from_secret(&self.signing, "the new key")?.public_key())
    }

    /// The id by which the other members know the member in gossip.
    pub fn transport_id(&self) -> TransportId {
        TransportKey::from_secret(&self.transport, "").id()
    }

    /// Writes both key files into a folder. If one of them exists, writes neither.
    pub fn write_new(&self, folder: &Path) -> Result<(), KeyError> {
        self.write_with(folder, None)
    }

    /// Like [`Self::write_new`], but encrypts the signing key if there is a password.
    pub fn write_with(&self, folder: &Path, password: Option<&str>) -> Result<(), KeyError> {
        fs::create_dir_all(folder).map_err(|source| KeyError::Write { file: folder.to_owned(), source })?;
        let [signing, transport] =
            [KeysConfig::SIGNING_KEY, KeysConfig::TRANSPORT_KEY].map(|name| folder.join(name));
        for file in [&signing, &transport] {
            if file.exists() {
                return Err(KeyError::Exists(file.clone()));
            }
        }
        self.signing.write_with(&signing, password)?;
        self.transport.write_new(&transport)
    }
}
