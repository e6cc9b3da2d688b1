//! Makes, reads and writes the 32 secret bytes of a key.

use std::{
    fs::{self, OpenOptions},
    io::{ErrorKind, Write},
    os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt, chown},
    path::Path,
    time::SystemTime,
};

use igra_config::file::{PRIVATE, begin, finish};
use igra_core::UnixSeconds;
use igra_group::{Digest, Network};
use rand::{RngCore, rngs::OsRng};
use zeroize::Zeroizing;

use crate::{
    KeyError,
    encryption::{EncryptedSecret, LANES},
    is_wrapped,
    source::{KeySource, file::Files},
};

/// 32 bytes that are wiped when dropped. A key file holds them as 64 digits of hex. More lines may say when the key
/// came into use, in UTC seconds since 1970, for which network it is, and to which owners it is pinned:
/// `born 1797494400`, `network mainnet` and `owners HASH`.
///
/// An encrypted key file has that text in a JSON object with `cipher` and `salt`, as kaspawallet keeps its mnemonics.
pub struct Secret {
    bytes: Zeroizing<[u8; 32]>,
    born: Option<UnixSeconds>,
    network: Option<Network>,
    owners: Option<Digest>,
}

const BORN: &str = "born ";
const NETWORK: &str = "network ";
const OWNERS: &str = "owners ";
/// An upper bound on the length of a valid key file.
const LONGEST: usize = 1_024;

impl Secret {
    /// Creates a secret from the operating system's randomness, with the current time as its date of first use.
    pub fn generate(network: Network) -> Self {
        Self { network: Some(network), ..Self::generate_for_any_network() }
    }

    /// A new secret that no signer refuses because of its network. A Kaspa signature is valid on all networks, so its
    /// owner must take care to use it on only one.
    pub fn generate_for_any_network() -> Self {
        let mut bytes = Zeroizing::new([0; 32]);
        OsRng.fill_bytes(bytes.as_mut());
        Self::for_any_network(bytes).born_now()
    }

    pub(crate) fn for_any_network(bytes: Zeroizing<[u8; 32]>) -> Self {
        Self { bytes, born: None, network: None, owners: None }
    }

    /// Imports an existing secret whose date of first use is not known.
    pub(crate) fn adopt(bytes: Zeroizing<[u8; 32]>, network: Network) -> Self {
        Self { bytes, born: None, network: Some(network), owners: None }
    }

    /// The same secret, with the current time as its date of first use.
    pub(crate) fn born_now(self) -> Self {
        self.born_at(SystemTime::now())
    }

    pub(crate) fn born_at(self, time: SystemTime) -> Self {
        let seconds = time.duration_since(SystemTime::UNIX_EPOCH).map_or(0, |since| since.as_secs());
        Self { born: Some(UnixSeconds(seconds)), ..self }
    }

    /// The key's date of first use: since when it signs for a group. `None` if that is not known.
    pub fn born(&self) -> Option<UnixSeconds> {
        self.born
    }

    /// The only network that the key may sign for. With `None`, no signer refuses it because of its network.
    pub fn network(&self) -> Option<Network> {
        self.network
    }

    /// The same secret for a signer that follows only policies of the owners with this hash.
    pub fn pinned(self, owners: Digest) -> Self {
        Self { owners: Some(owners), ..self }
    }

    /// The hash of the owners to which the key is pinned.
    pub fn owners(&self) -> Option<Digest> {
        self.owners
    }

    /// Reads a key file. Logs a warning if everyone on the machine may read it.
    pub fn read(file: &Path) -> Result<Self, KeyError> {
        Self::read_with(file, None)
    }

    /// Like [`Self::read`], for a file that is encrypted if there is a password.
    pub fn read_with(file: &Path, password: Option<&str>) -> Result<Self, KeyError> {
        Self::load(&Files, file, password)
    }

    pub(crate) fn load(
        source: &dyn KeySource,
        file: &Path,
        password: Option<&str>,
    ) -> Result<Self, KeyError> {
        Self::from_content(&source.text(file)?, file, password)
    }

    /// Like [`Self::read_with`], for the content of a file. `file` only names it in errors.
    pub fn from_content(text: &[u8], file: &Path, password: Option<&str>) -> Result<Self, KeyError> {
        let file = || file.to_owned();
        if is_wrapped(text) {
            return Err(KeyError::Wrapped(file()));
        }
        let encrypted: Option<EncryptedSecret> =
            text.starts_with(b"{").then(|| serde_json::from_slice(text).ok()).flatten();
        let secret = match (encrypted, password) {
            (None, None) => Self::parse(text),
            (Some(encrypted), Some(password)) => Self::parse(
                &encrypted.decrypt(password, LANES).ok_or_else(|| KeyError::WrongPassword(file()))?,
            ),
            (Some(_), None) => return Err(KeyError::PasswordNeeded(file())),
            (None, Some(_)) => return Err(KeyError::NotEncrypted(file())),
        };
        secret.ok_or_else(|| KeyError::Shape(file()))
    }

    /// Writes a new key file that only its owner may read.
    pub fn write_new(&self, file: &Path) -> Result<(), KeyError> {
        self.write_with(file, None)
    }

    /// Like [`Self::write_new`], but encrypts the file if there is a password.
    pub fn write_with(&self, file: &Path, password: Option<&str>) -> Result<(), KeyError> {
        let text = self.text_with(password);
        let failed = |source: std::io::Error| match source.kind() {
            ErrorKind::AlreadyExists => KeyError::Exists(file.to_owned()),
            _ => KeyError::Write { file: file.to_owned(), source },
        };
        let mut opened =
            OpenOptions::new().write(true).create_new(true).mode(PRIVATE).open(file).map_err(failed)?;
        opened.write_all(text.as_bytes()).and_then(|()| opened.sync_all()).map_err(failed)
    }

    /// Replaces a key file in one step, so that an interruption leaves the old file or the new one. A link is followed,
    /// and the file keeps its owner and its readers. Nobody may write it, so that no setting can make a signer overwrite it.
    pub fn replace(&self, file: &Path, password: Option<&str>) -> Result<(), KeyError> {
        let replace = || {
            let file = fs::canonicalize(file)?;
            let (old, mut unfinished) = (fs::metadata(&file)?, begin(&file, PRIVATE)?);
            unfinished.write_all(self.text_with(password).as_bytes())?;
            chown(&unfinished, Some(old.uid()), Some(old.gid()))?;
            fs::set_permissions(&unfinished, fs::Permissions::from_mode(old.mode() & 0o444))?;
            finish(unfinished, &file).map(drop)
        };
        replace().map_err(|source| KeyError::Write { file: file.to_owned(), source })
    }

    /// The text of its key file, encrypted if there is a password.
    pub fn text_with(&self, password: Option<&str>) -> Zeroizing<String> {
        let Some(password) = password else { return self.text() };
        let encrypted = EncryptedSecret::new(self.text().as_bytes(), password);
        Zeroizing::new(serde_json::to_string(&encrypted).expect("two texts can be written as JSON") + "\n")
    }

    /// The text of its key file in clear.
    pub fn text(&self) -> Zeroizing<String> {
        // There is room for the whole text, so it never moves and leaves no copy of the secret behind.
        let mut text = Zeroizing::new(String::with_capacity(LONGEST));
        let mut digits = Zeroizing::new([0; 64]);
        hex::encode_to_slice(self.bytes.as_ref(), digits.as_mut()).expect("64 digits hold 32 bytes");
        text.extend(digits.iter().map(|digit| char::from(*digit)));
        text.push('\n');
        if let Some(UnixSeconds(born)) = self.born {
            text.push_str(&format!("{BORN}{born}\n"));
        }
        if let Some(network) = self.network {
            text.push_str(&format!("{NETWORK}{network}\n"));
        }
        if let Some(owners) = self.owners {
            text.push_str(&format!("{OWNERS}{owners}\n"));
        }
        text
    }

    pub(super) fn bytes(&self) -> &[u8; 32] {
        &self.bytes
    }

    /// Reads the text of a key file.
    pub fn parse(text: &[u8]) -> Option<Self> {
        let mut lines = text.trim_ascii_end().split(|byte| *byte == b'\n').map(<[u8]>::trim_ascii_end);
        let mut bytes = Zeroizing::new([0; 32]);
        hex::decode_to_slice(lines.next()?, bytes.as_mut()).ok()?;
        let mut secret = Self { bytes, born: None, network: None, owners: None };
        for line in lines {
            let line = std::str::from_utf8(line).ok()?;
            let is_second = if let Some(born) = line.strip_prefix(BORN) {
                secret.born.replace(UnixSeconds(born.parse().ok()?)).is_some()
            } else if let Some(owners) = line.strip_prefix(OWNERS) {
                secret.owners.replace(owners.parse().ok()?).is_some()
            } else {
                secret.network.replace(line.strip_prefix(NETWORK)?.parse().ok()?).is_some()
            };
            if is_second {
                return None;
            }
        }
        Some(secret)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(content: &str) -> Result<Secret, KeyError> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("signing.key");
        std::fs::write(&file, content).unwrap();
        Secret::read(&file)
    }

    #[test]
    fn an_encrypted_key_file_opens_only_with_its_password() {
        let (folder, secret) = (tempfile::tempdir().unwrap(), Secret::generate(Network::Testnet10));
        let file = folder.path().join("signing.key");
        secret.write_with(&file, Some("right")).unwrap();

        assert!(!std::fs::read_to_string(&file).unwrap().contains(&secret.text()[..16]));
        assert!(Secret::read_with(&file, Some("right")).unwrap().text() == secret.text());
        assert!(matches!(Secret::read_with(&file, Some("wrong")), Err(KeyError::WrongPassword(_))));
        assert!(matches!(Secret::read(&file), Err(KeyError::PasswordNeeded(_))));
    }

    #[test]
    fn a_pin_replaces_the_file_behind_a_link_and_changes_nothing_else() {
        for password in [None, Some("right")] {
            let (folder, secret) = (tempfile::tempdir().unwrap(), Secret::generate(Network::Testnet10));
            let [file, link] = ["signing.key", "link"].map(|name| folder.path().join(name));
            secret.write_with(&file, password).unwrap();
            fs::set_permissions(&file, fs::Permissions::from_mode(0o640)).unwrap();
            std::os::unix::fs::symlink(&file, &link).unwrap();
            let expected = format!("{}owners {}\n", *secret.text(), "07".repeat(32));

            secret.pinned(Digest([7; 32])).replace(&link, password).unwrap();

            let read = Secret::read_with(&file, password).ok().unwrap();
            assert!(*read.text() == expected && read.owners() == Some(Digest([7; 32])));
            assert_eq!(fs::metadata(&file).unwrap().mode() & 0o777, 0o440);
        }
    }

    #[test]
    fn a_line_end_after_the_digits_changes_nothing() {
        let digits = "ab".repeat(32);
        for end in ["", "\n", "\r\n"] {
            assert_eq!(read(&format!("{digits}{end}")).ok().unwrap().bytes(), &[0xab; 32]);
        }
    }

    #[test]
    fn optional_lines_record_the_date_of_first_use_and_the_network() {
        let digits = "ab".repeat(32);
        assert_eq!(
            read(&format!("{digits}\nborn 1797494400\n")).ok().unwrap().born(),
            Some(UnixSeconds(1_797_494_400))
        );
        let both = read(&format!("{digits}\nborn 1797494400\nnetwork testnet-10\n")).ok().unwrap();
        assert_eq!((both.born().is_some(), both.network()), (true, Some(Network::Testnet10)));
        assert_eq!(read(both.text().as_str()).ok().unwrap().network(), both.network());
        let bare = read(&digits).ok().unwrap();
        assert_eq!((bare.born(), bare.network()), (None, None));
        for second in [
            "born",
            "born soon",
            "born -1",
            "1797494400",
            "born 1\nborn 2",
            "network",
            "network moon",
            "owners anna",
            "\nborn 1",
        ] {
            assert!(matches!(read(&format!("{digits}\n{second}")), Err(KeyError::Shape(_))), "{second}");
        }
    }

    #[test]
    fn anything_but_64_digits_is_refused_without_showing_it() {
        let short = "ab".repeat(31);
        let long = "ab".repeat(33);
        for content in [
            "",
            "zz",
            &short,
            &long,
            &format!("0x{short}"),
            &format!(" {}", "ab".repeat(32)),
            &"ab".repeat(500),
        ] {
            let error = read(content).err().expect("refused");
            assert!(matches!(error, KeyError::Shape(_)));
            assert!(content.is_empty() || !error.to_string().contains(content));
        }
    }

    #[test]
    fn a_written_key_reads_back_is_private_and_is_never_overwritten() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("signing.key");
        let secret = Secret::generate(Network::Simnet);

        secret.write_new(&file).unwrap();

        assert_eq!(std::fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
        assert_eq!(Secret::read(&file).ok().unwrap().bytes(), secret.bytes());
        assert!(matches!(Secret::generate(Network::Simnet).write_new(&file), Err(KeyError::Exists(_))));
        assert_eq!(Secret::read(&file).ok().unwrap().bytes(), secret.bytes());
    }
}
