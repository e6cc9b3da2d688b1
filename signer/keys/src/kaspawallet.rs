//! Reads the `keys.json` of a kaspawallet multisig, so that a group can take over one of its addresses.

mod arguments;
#[cfg(test)]
mod tests;

use std::{io, path::PathBuf, str::FromStr};

use igra_config::text;
use igra_group::{MemberKey, Network, SignatureScheme, Wallet, WalletError};
use kaspa_bip32::{
    DerivationPath, ExtendedKey, ExtendedPrivateKey, ExtendedPublicKey, Language, Mnemonic, Prefix,
};
use secp256k1::{PublicKey, SecretKey};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

pub use self::arguments::FromKaspawallet;
use crate::{
    KeyError, Secret, SigningKey,
    encryption::{EncryptedSecret, LANES},
};

/// The path from a mnemonic to its extended key in a multisig.
const ACCOUNT: &str = "m/45'/111111'/0'";

/// One address of a multisig, with the encrypted mnemonics of one cosigner.
pub struct Multisig {
    /// Its keys are in kaspawallet's order.
    pub wallet: Wallet,
    file: KeysFile,
    path: AddressPath,
}

/// `m/COSIGNER/CHAIN/INDEX`: the path from each cosigner's extended key to its key in one address.
#[derive(Clone, Debug)]
pub struct AddressPath(DerivationPath);

/// The position of an imported key in the script of a kaspawallet multisig.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Seat {
    /// The wallet's Kaspa address that the group takes over.
    pub address: String,
    /// The key's position in the script, counted from 1.
    pub position: usize,
}

/// Why a wallet cannot be taken over. No text quotes the file.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// The wallet's `keys.json` could not be read.
    #[error("could not read {}", file.display())]
    Read { file: PathBuf, source: io::Error },
    /// The file is not JSON of a known version, or one of its extended public keys is invalid.
    #[error("the file is not a kaspawallet keys.json of version 0 or 1")]
    Shape,
    /// The text is not a derivation path of three steps, or one of the steps is hardened.
    #[error(
        "the path must have the form m/COSIGNER/CHAIN/INDEX; the first address of the first cosigner is m/0/0/1"
    )]
    Path,
    /// The file says that the wallet uses ECDSA.
    #[error("the wallet signs with ECDSA, and signers support only Schnorr")]
    Ecdsa,
    /// The file has only one public key.
    #[error(
        "the wallet has a single key and no multisig script: create a new group and send the funds to it"
    )]
    SingleKey,
    /// The prefix of an extended public key does not fit this network, which the caller named.
    #[error("the wallet is not for {0}: check --network")]
    OtherNetwork(Network),
    /// The file's keys and its number of signatures do not make a valid wallet.
    #[error(transparent)]
    Wallet(#[from] WalletError),
    /// The file has no encrypted mnemonic.
    #[error("the file has only public keys: use the keys.json of a cosigner")]
    WatchOnly,
    /// `--first-start` is missing on mainnet or testnet, where it has no default.
    #[error(
        "add --first-start YYYY-MM-DDThh:mm:ssZ, the time at which signers first start with this wallet. If \
         signers have run with it before, pass that earlier time, or the group may pay old requests again"
    )]
    FirstStart,
    /// `--first-start` is more than seven days ahead of this machine's clock.
    #[error(
        "--first-start is more than a week in the future: check the date, or import the key closer to the start"
    )]
    FirstStartTooLate,
    /// No password file was named, and the prompt on the terminal failed.
    #[error("could not ask for the wallet's password: use --password-file")]
    Ask(#[source] io::Error),
    /// The password does not decrypt a mnemonic in a file of version 1.
    #[error("the wallet's password is wrong")]
    WrongPassword,
    /// The password does not decrypt a mnemonic in a file of version 0, with any thread count from 1 to 255.
    #[error("the wallet's password is wrong: it does not decrypt this version 0 file with any thread count")]
    WrongPasswordOrThreads,
    /// A mnemonic was decrypted, but it is invalid, or its key is not in the wallet's script.
    #[error("a mnemonic in the file does not have 12 or 24 words, or matches none of the file's public keys")]
    StrangeMnemonic,
    /// The caller chose none of several keys, or a position that the file has no key for. The value lists the positions
    /// that it has, counted from 1.
    #[error("the file contains the keys at positions {0:?}: choose one with --position")]
    Position(Vec<usize>),
    /// The password file could not be read, or the derived secret is not a valid key.
    #[error(transparent)]
    Key(#[from] KeyError),
    /// The path names a cosigner that the wallet does not have, or a chain above 1.
    #[error(
        "the wallet has no such path: in m/COSIGNER/CHAIN/INDEX, COSIGNER is from 0 to {last_cosigner}, and CHAIN is 0 or 1"
    )]
    NoSuchPath {
        /// The highest cosigner that a path may name, counted from 0.
        last_cosigner: usize,
    },
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct KeysFile {
    #[serde(default)]
    version: u8,
    num_threads: Option<u8>,
    encrypted_mnemonics: Option<Vec<EncryptedSecret>>,
    public_keys: Vec<String>,
    minimum_signatures: u8,
    #[serde(default)]
    ecdsa: bool,
    #[serde(default)]
    cosigner_index: u32,
    #[serde(default)]
    last_used_external_index: u32,
    #[serde(default)]
    last_used_internal_index: u32,
}

impl Multisig {
    /// Reads the public part of the file, which needs no password.
    pub fn parse(json: &[u8], network: Network, path: AddressPath) -> Result<Self, ImportError> {
        let json = text::decode(json);
        // kaspawallet overwrites its file without truncating it, so the rest of a longer version may follow.
        let first = serde_json::Deserializer::from_str(&json).into_iter::<KeysFile>().next();
        let mut file =
            first.and_then(Result::ok).filter(|file| file.version <= 1).ok_or(ImportError::Shape)?;
        if file.ecdsa {
            return Err(ImportError::Ecdsa);
        }
        if file.public_keys.len() == 1 {
            return Err(ImportError::SingleKey);
        }
        // The script has the order of the extended keys as texts, not that of the derived keys.
        file.public_keys.sort();
        let keys: Vec<MemberKey> =
            file.public_keys.iter().map(|key| derive(key, network, &path)).collect::<Result<_, _>>()?;
        let wallet = Wallet::new(network, SignatureScheme::Schnorr, file.minimum_signatures, keys.clone())?
            .in_order(keys)?;
        let [cosigner, chain, _] = path.steps();
        if cosigner as usize >= file.public_keys.len() || chain > 1 {
            return Err(ImportError::NoSuchPath { last_cosigner: file.public_keys.len() - 1 });
        }
        Ok(Self { wallet, file, path })
    }

    /// A warning if this cosigner has used other addresses of the wallet. The file says nothing about the other cosigners.
    pub fn other_addresses(&self) -> Option<String> {
        let KeysFile {
            cosigner_index,
            last_used_external_index: external,
            last_used_internal_index: change,
            ..
        } = self.file;
        let is_among_them = match self.path.steps() {
            [cosigner, 0, index] => cosigner == cosigner_index && (1..=external).contains(&index),
            [cosigner, _, index] => cosigner == cosigner_index && (1..=change).contains(&index),
        };
        (u64::from(external) + u64::from(change) > u64::from(is_among_them)).then(|| {
            format!(
                "This wallet has used other addresses: {external} to receive and {change} for change. Funds \
                 at those addresses stay outside the group. Send them to {} with kaspawallet before the \
                 signers start.",
                self.wallet.address()
            )
        })
    }

    /// Decrypts the cosigner's key for this address. A file with several keys needs the position of one.
    pub fn open(&self, password: &str, position: Option<usize>) -> Result<(Secret, Seat), ImportError> {
        let mnemonics = self.file.encrypted_mnemonics.iter().flatten();
        let mut own: Vec<(Secret, Seat)> =
            mnemonics.map(|mnemonic| self.key_of(mnemonic, password)).collect::<Result<_, _>>()?;
        if own.is_empty() {
            return Err(ImportError::WatchOnly);
        }
        own.sort_by_key(|(_, seat)| seat.position);
        let positions = own.iter().map(|(_, seat)| seat.position).collect();
        own.retain(|(_, seat)| position.is_none_or(|position| position == seat.position));
        own.pop().filter(|_| own.is_empty()).ok_or(ImportError::Position(positions))
    }

    /// The order of the mnemonics is unrelated to the script, so each derived key is looked up in the script.
    fn key_of(&self, mnemonic: &EncryptedSecret, password: &str) -> Result<(Secret, Seat), ImportError> {
        let phrase = match self.file.version {
            0 => self
                .thread_counts()
                .find_map(|threads| mnemonic.decrypt(password, threads))
                .ok_or(ImportError::WrongPasswordOrThreads)?,
            _ => mnemonic.decrypt(password, LANES).ok_or(ImportError::WrongPassword)?,
        };
        let bytes = derive_secret(&phrase, &self.path).ok_or(ImportError::StrangeMnemonic)?;
        let secret = Secret::adopt(bytes, self.wallet.network());
        let key = SigningKey::from_secret(&secret, "the wallet")?.public_key();
        let index =
            self.wallet.keys().iter().position(|other| *other == key).ok_or(ImportError::StrangeMnemonic)?;
        Ok((secret, Seat { address: self.wallet.address().to_string(), position: index + 1 }))
    }

    /// A file of version 0 was encrypted with as many threads as its machine had processors, and may not say how many.
    fn thread_counts(&self) -> impl Iterator<Item = u8> {
        let likely = self.file.num_threads.unwrap_or(LANES);
        std::iter::once(likely).chain((1..=u8::MAX).filter(move |threads| *threads != likely))
    }
}

impl AddressPath {
    fn steps(&self) -> [u32; 3] {
        let steps = Vec::from_iter(self.0.iter().map(|step| step.index()));
        steps.try_into().expect("a path was parsed with three steps")
    }
}

impl FromStr for AddressPath {
    type Err = ImportError;

    fn from_str(text: &str) -> Result<Self, ImportError> {
        let fits = |path: &DerivationPath| path.len() == 3 && path.iter().all(|step| !step.is_hardened());
        text.parse().ok().filter(fits).map(Self).ok_or(ImportError::Path)
    }
}

fn derive(
    extended: &str,
    network: Network,
    AddressPath(path): &AddressPath,
) -> Result<MemberKey, ImportError> {
    // Tools in Rust write the prefix of testnet on all test networks.
    let prefixes: &[&str] = match network {
        Network::Mainnet => &["kpub"],
        Network::Testnet10 => &["ktub"],
        Network::Devnet => &["kdub", "ktub"],
        Network::Simnet => &["ksub", "ktub"],
    };
    let mut key: ExtendedKey = extended.parse().map_err(|_| ImportError::Shape)?;
    // The library refuses the prefixes of devnet and simnet.
    key.prefix = Prefix::KPUB;
    let key = ExtendedPublicKey::<PublicKey>::try_from(key).and_then(|key| key.derive_path(path));
    let key = key.map_err(|_| ImportError::Shape)?.public_key().x_only_public_key().0;
    if !prefixes.iter().any(|prefix| extended.starts_with(prefix)) {
        return Err(ImportError::OtherNetwork(network));
    }
    MemberKey::from_bytes(SignatureScheme::Schnorr, key.serialize().to_vec()).map_err(|_| ImportError::Shape)
}

fn derive_secret(phrase: &[u8], AddressPath(path): &AddressPath) -> Option<Zeroizing<[u8; 32]>> {
    let seed = Mnemonic::new(str::from_utf8(phrase).ok()?, Language::English).ok()?.to_seed("");
    let account =
        ExtendedPrivateKey::<SecretKey>::new(seed).ok()?.derive_path(&ACCOUNT.parse().ok()?).ok()?;
    Some(Zeroizing::new(account.derive_path(path).ok()?.to_bytes()))
}
