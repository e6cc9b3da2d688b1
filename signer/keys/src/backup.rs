//! Keeps a member's keys in a file outside of its cluster, encrypted with a passphrase.

use std::{
    fs::{self, OpenOptions},
    io::{self, ErrorKind, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
};

use chacha20poly1305::{XChaCha20Poly1305, XNonce, aead::Aead};
use igra_config::file::{PRIVATE, sync_directory_of};
use igra_group::Network;
use rand::{RngCore, rngs::OsRng};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::{KeyError, MemberSecrets, Secret, encryption, kaspawallet::Seat};

/// A backup of one member's keys. Everything but the keys can be read without the passphrase.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Backup {
    /// The group's name, not its id.
    pub group: String,
    /// The member's name in the group.
    pub member: String,
    pub network: Network,
    /// The public key of the signing key, in hex. [`Backup::open`] compares the secret with it.
    pub public_key: String,
    /// The public key of the transport key, in hex. [`Backup::open`] compares the secret with it.
    pub transport_id: String,
    /// Set when the group is created. The group's UTXOs can be spent only with the public keys of all members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wallet: Option<PublicWallet>,
    /// Set if the key comes from a kaspawallet multisig.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kaspawallet: Option<Seat>,
    /// Whether the member's Secret is wrapped by Vault, so that nobody restores it in clear by accident. The keys in
    /// this file never need Vault.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub wrapped: bool,
    keys: StoredKeys,
    /// The self-signed certificate of the group's API and its key, so that applications still trust a recovered group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    certificate: Option<StoredKeys>,
}

/// The public data that is needed to create a group again.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct PublicWallet {
    pub address: String,
    /// The number of signatures that a transaction needs.
    pub threshold: u8,
    /// The entries of all members, including those in other clusters.
    pub members: Vec<Entry>,
}

/// The public part of a member, for the group's specification in every cluster.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Entry {
    pub name: String,
    pub network: Network,
    /// The member's key in the group's script, in hex.
    pub public_key: String,
    /// The Ed25519 public key of the member's messages, in hex.
    pub transport_id: String,
    /// Where members in other clusters reach its gossip port, as `host:port`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<String>,
    /// Set if the key comes from a kaspawallet multisig.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kaspawallet: Option<Seat>,
}

/// The texts of two key files, or of a certificate and its key, one after the other.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
enum StoredKeys {
    /// Unencrypted, for trials.
    Plain(Zeroizing<String>),
    Encrypted(Encrypted),
}

/// XChaCha20-Poly1305 under a key that Argon2id makes from the passphrase. Bytes are in hex.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Encrypted {
    argon2id: Derivation,
    nonce: String,
    ciphertext: String,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Derivation {
    memory_kib: u32,
    passes: u32,
    lanes: u32,
    salt: String,
}

/// Why a backup could not be written or opened. No text contains a secret.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// A file is at this path already. It is left as it is.
    #[error("the key backup {} already exists and is never overwritten", .0.display())]
    Exists(PathBuf),
    /// The file could not be made, synced or replaced.
    #[error("could not write the key backup {}", file.display())]
    Write {
        /// The path of the backup, or of the temporary file that replaces it.
        file: PathBuf,
        source: io::Error,
    },
    /// The file could not be read as UTF-8 text.
    #[error("could not read the key backup {}", file.display())]
    Read { file: PathBuf, source: io::Error },
    /// The file is not YAML with the fields of a backup.
    #[error("{} is not a member's key backup{}", file.display(), place(.line))]
    Shape {
        file: PathBuf,
        /// The line of the mistake, counted from 1. `None` if the parser names no place.
        line: Option<usize>,
    },
    /// The keys are encrypted, and the caller gave no passphrase.
    #[error("the key backup is encrypted, and no passphrase was given")]
    PassphraseNeeded,
    /// The keys could not be decrypted. A wrong passphrase and a changed file look the same.
    #[error("the passphrase is wrong, or the key backup was changed")]
    WrongPassphrase,
    /// The secrets cannot be parsed, or do not match the public key and the transport id in the file.
    #[error("the private keys in the key backup do not match the member's public keys in it")]
    OtherKeys,
    /// The signing secret in the backup is not a valid key.
    #[error(transparent)]
    Key(#[from] KeyError),
}

/// The second recommendation of RFC 9106: 64 MiB, three passes, four lanes.
const MEMORY_KIB: u32 = 65_536;
const PASSES: u32 = 3;
const LANES: u32 = 4;
/// Upper bounds, far above the costs that Igra writes. A tampered file must not exhaust the memory.
const MAX_MEMORY_KIB: u32 = 1_048_576;
const MAX_PASSES: u32 = 100;

impl Backup {
    /// Without a passphrase, the backup has the keys in clear.
    pub fn new(
        group: &str,
        member: &str,
        network: Network,
        secrets: &MemberSecrets,
        passphrase: Option<&str>,
    ) -> Result<Self, KeyError> {
        Ok(Self {
            group: group.to_owned(),
            member: member.to_owned(),
            network,
            public_key: secrets.public_key()?.to_string(),
            transport_id: secrets.transport_id().to_string(),
            wallet: None,
            kaspawallet: None,
            wrapped: false,
            keys: StoredKeys::of(secrets, passphrase),
            certificate: None,
        })
    }

    /// Whether [`Backup::open`] needs a passphrase.
    pub fn is_encrypted(&self) -> bool {
        matches!(self.keys, StoredKeys::Encrypted(_))
    }

    /// Returns the secrets, after checking them against the public keys in the file.
    pub fn open(&self, passphrase: Option<&str>) -> Result<MemberSecrets, BackupError> {
        let text = self.keys.open(passphrase)?;
        let (signing, transport) = text.split_once("\n\n").ok_or(BackupError::OtherKeys)?;
        let secret = |text: &str| Secret::parse(text.as_bytes()).ok_or(BackupError::OtherKeys);
        let secrets = MemberSecrets::new(secret(signing)?, secret(transport)?);
        let is_same = secrets.public_key()?.to_string() == self.public_key
            && secrets.transport_id().to_string() == self.transport_id;
        if is_same { Ok(secrets) } else { Err(BackupError::OtherKeys) }
    }

    /// Whether [`Backup::certificate`] has anything to open.
    pub fn has_certificate(&self) -> bool {
        self.certificate.is_some()
    }

    /// The text that [`Backup::add_certificate`] has stored, if any.
    pub fn certificate(&self, passphrase: Option<&str>) -> Result<Option<Zeroizing<String>>, BackupError> {
        self.certificate.as_ref().map(|stored| stored.open(passphrase)).transpose()
    }

    /// Adds a certificate and its key to the file from which this backup was read, under the passphrase of its keys. The
    /// file is replaced atomically.
    pub fn add_certificate(
        mut self,
        pem: &str,
        passphrase: Option<&str>,
        file: &Path,
    ) -> Result<(), BackupError> {
        self.open(passphrase)?;
        self.certificate = Some(StoredKeys::new(Zeroizing::new(pem.to_owned()), passphrase));
        self.replace_target(file)
    }

    /// Reads a backup file. It needs no passphrase, because only [`Backup::open`] decrypts and checks the keys.
    pub fn read(file: &Path) -> Result<Self, BackupError> {
        let text = fs::read_to_string(file)
            .map(Zeroizing::new)
            .map_err(|source| BackupError::Read { file: file.to_owned(), source })?;
        // The YAML parser's own message may quote the text, which may hold keys.
        serde_yaml::from_str(&text).map_err(|error| BackupError::Shape {
            file: file.to_owned(),
            line: error.location().map(|at| at.line()),
        })
    }

    /// Writes a new file that only its owner may read, and returns once the disk has it.
    pub fn write_new(&self, file: &Path) -> Result<(), BackupError> {
        let failed = |source| BackupError::Write { file: file.to_owned(), source };
        let mut opened = match OpenOptions::new().write(true).create_new(true).mode(PRIVATE).open(file) {
            Ok(opened) => opened,
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                return Err(BackupError::Exists(file.to_owned()));
            }
            Err(error) => return Err(failed(error)),
        };
        let written = opened.write_all(self.text().as_bytes()).and_then(|()| opened.sync_all());
        written.and_then(|()| sync_directory_of(file)).map_err(|error| {
            // Nobody uses these keys yet, and a partial file would block the next attempt.
            let _ = fs::remove_file(file);
            failed(error)
        })
    }

    /// Adds the wallet to the file from which this backup was read. The file is replaced atomically.
    pub fn add_wallet(mut self, wallet: PublicWallet, file: &Path) -> Result<(), BackupError> {
        self.wallet = Some(wallet);
        self.replace(file)
    }

    /// Writes the same keys with other metadata, such as an owners' pin, into the file from which this backup was read.
    /// The file is replaced atomically.
    pub fn replace_keys(
        self,
        secrets: &MemberSecrets,
        passphrase: Option<&str>,
        file: &Path,
    ) -> Result<Self, BackupError> {
        let changed = Self { keys: StoredKeys::of(secrets, passphrase), ..self };
        // The old file may be the only copy of the keys.
        changed.open(passphrase)?;
        changed.replace_target(file)?;
        Ok(changed)
    }

    /// Records in the file from which this backup was read whether the member's Secret is wrapped by Vault. The file is
    /// replaced atomically.
    pub fn set_wrapped(&mut self, wrapped: bool, file: &Path) -> Result<(), BackupError> {
        if self.wrapped == wrapped {
            return Ok(());
        }
        self.wrapped = wrapped;
        self.replace_target(file).inspect_err(|_| self.wrapped = !wrapped)
    }

    /// Like `replace`, but follows a symbolic link.
    fn replace_target(&self, file: &Path) -> Result<(), BackupError> {
        self.replace(
            &fs::canonicalize(file).map_err(|source| BackupError::Write { file: file.to_owned(), source })?,
        )
    }

    fn replace(&self, file: &Path) -> Result<(), BackupError> {
        igra_config::file::replace(file, self.text().as_bytes(), PRIVATE)
            .map(drop)
            .map_err(|source| BackupError::Write { file: file.to_owned(), source })
    }

    fn text(&self) -> Zeroizing<String> {
        let Self { group, member, .. } = self;
        let needed = if self.is_encrypted() { "this file and its passphrase" } else { "this file" };
        let fields =
            Zeroizing::new(serde_yaml::to_string(self).expect("texts and numbers can be written as YAML"));
        Zeroizing::new(format!(
            "# The keys of member {member} of the group {group}. `igra keys restore FILE` brings them back into a cluster.\n\
             # Anybody who has {needed} can sign for the member.\n{}",
            *fields
        ))
    }
}

impl StoredKeys {
    fn of(secrets: &MemberSecrets, passphrase: Option<&str>) -> Self {
        let text = Zeroizing::new(
            [secrets.signing().text().as_str(), secrets.transport().text().as_str()].join("\n"),
        );
        Self::new(text, passphrase)
    }

    fn new(text: Zeroizing<String>, passphrase: Option<&str>) -> Self {
        match passphrase {
            Some(passphrase) => Self::Encrypted(Encrypted::new(&text, passphrase)),
            None => Self::Plain(text),
        }
    }

    fn open(&self, passphrase: Option<&str>) -> Result<Zeroizing<String>, BackupError> {
        match self {
            Self::Plain(text) => Ok(text.clone()),
            Self::Encrypted(keys) => keys.open(passphrase.ok_or(BackupError::PassphraseNeeded)?),
        }
    }
}

impl Encrypted {
    fn new(text: &str, passphrase: &str) -> Self {
        let (mut salt, mut nonce) = ([0; 16], [0; 24]);
        OsRng.fill_bytes(&mut salt);
        OsRng.fill_bytes(&mut nonce);
        let argon2id =
            Derivation { memory_kib: MEMORY_KIB, passes: PASSES, lanes: LANES, salt: hex::encode(salt) };
        let cipher = argon2id.cipher(passphrase).expect("our own parameters are within the bounds");
        let ciphertext =
            cipher.encrypt(&XNonce::from(nonce), text.as_bytes()).expect("a short text can be encrypted");
        Self { argon2id, nonce: hex::encode(nonce), ciphertext: hex::encode(ciphertext) }
    }

    fn open(&self, passphrase: &str) -> Result<Zeroizing<String>, BackupError> {
        let mut nonce = [0; 24];
        hex::decode_to_slice(&self.nonce, &mut nonce).map_err(|_| BackupError::WrongPassphrase)?;
        let ciphertext = hex::decode(&self.ciphertext).map_err(|_| BackupError::WrongPassphrase)?;
        let cipher = self.argon2id.cipher(passphrase).ok_or(BackupError::WrongPassphrase)?;
        let text = cipher
            .decrypt(&XNonce::from(nonce), ciphertext.as_slice())
            .map_err(|_| BackupError::WrongPassphrase)?;
        String::from_utf8(text).map(Zeroizing::new).map_err(|_| BackupError::WrongPassphrase)
    }
}

impl Derivation {
    /// `None` if the parameters are invalid, or exceed the upper bounds.
    fn cipher(&self, passphrase: &str) -> Option<XChaCha20Poly1305> {
        if self.memory_kib > MAX_MEMORY_KIB || self.passes > MAX_PASSES {
            return None;
        }
        encryption::cipher(
            passphrase,
            &hex::decode(&self.salt).ok()?,
            [self.memory_kib, self.passes, self.lanes],
        )
    }
}

fn place(line: &Option<usize>) -> String {
    line.map(|line| format!(" (line {line})")).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    fn backup(secrets: &MemberSecrets, passphrase: Option<&str>) -> Backup {
        Backup::new("treasury", "alpha", Network::Simnet, secrets, passphrase).unwrap()
    }

    #[test]
    fn a_backup_gives_the_keys_back_for_its_passphrase_only() {
        let secrets = MemberSecrets::generate(Network::Simnet);
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("alpha.yaml");
        backup(&secrets, Some("correct horse")).write_new(&file).unwrap();

        let read = Backup::read(&file).unwrap();
        let opened = read.open(Some("correct horse")).ok().unwrap();

        assert_eq!(*opened.signing().text(), *secrets.signing().text());
        assert_eq!(*opened.transport().text(), *secrets.transport().text());
        assert!(matches!(read.open(Some("battery staple")), Err(BackupError::WrongPassphrase)));
        assert!(matches!(read.open(None), Err(BackupError::PassphraseNeeded)));
        let text = fs::read_to_string(&file).unwrap();
        let digits = secrets.signing().text()[..64].to_owned();
        assert!(!text.contains(&digits), "the key is in the file in clear");
        assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
    }

    #[test]
    fn a_backup_is_never_overwritten() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("alpha.yaml");
        let secrets = MemberSecrets::generate(Network::Simnet);
        backup(&secrets, None).write_new(&file).unwrap();
        let text = fs::read_to_string(&file).unwrap();

        let again = backup(&MemberSecrets::generate(Network::Simnet), None).write_new(&file);

        assert!(matches!(again, Err(BackupError::Exists(_))));
        assert_eq!(fs::read_to_string(&file).unwrap(), text);
    }

    #[test]
    fn secrets_that_do_not_match_the_members_public_keys_are_rejected() {
        let (alpha, beta) =
            (MemberSecrets::generate(Network::Simnet), MemberSecrets::generate(Network::Simnet));
        let other = Backup { keys: backup(&beta, None).keys, ..backup(&alpha, None) };
        assert!(matches!(other.open(None), Err(BackupError::OtherKeys)));
    }

    #[test]
    fn a_backup_with_an_impossible_number_of_lanes_counts_as_changed() {
        for lanes in [0, 1 << 29, u32::MAX] {
            let argon2id =
                Derivation { memory_kib: MEMORY_KIB, passes: PASSES, lanes, salt: "00".repeat(16) };
            let keys = Encrypted { argon2id, nonce: "00".repeat(24), ciphertext: "00".repeat(32) };

            assert!(matches!(keys.open("correct horse"), Err(BackupError::WrongPassphrase)), "{lanes}");
        }
    }

    #[test]
    fn a_damaged_file_is_refused_without_showing_it() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("alpha.yaml");
        let digits = "ab".repeat(32);
        fs::write(&file, format!("group: treasury\nkeys: {digits}\n")).unwrap();
        let error = Backup::read(&file).err().unwrap();
        assert!(!format!("{error:?} {error}").contains(&digits), "{error:?}");
    }
}
