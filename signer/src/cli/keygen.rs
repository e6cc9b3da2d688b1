//! `igra-signer keygen`: makes the keys of a new member.

use std::path::PathBuf;

use clap::Args;
use igra_group::{MemberKey, Network};
use igra_keys::{KeyError, MemberSecrets, kaspawallet::FromKaspawallet, read_new_password};
use serde::Serialize;

use crate::cli::Output;

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer keygen --member alpha --network mainnet --out keys/alpha
  igra-signer keygen --member alpha --network simnet --out keys/alpha --output json | jq -r .publicKey
  igra-signer keygen --member alpha --network mainnet --from-kaspawallet keys.json --path m/0/0/1 --first-start TIME

The keys are written to two files, and the member entry is printed to stdout. Copy the files to safe offline
storage.
For a group on Kubernetes, `igra init` and `igra keys join` create the keys, key backups and Secrets in one step.";

#[derive(Debug, Args)]
pub(super) struct Keygen {
    /// The member's name in the group: up to 15 lower-case letters and digits
    #[arg(long, value_name = "NAME", value_parser = member_name)]
    member: String,
    /// The only Kaspa network that the key signs for: mainnet, testnet-10, devnet or simnet
    #[arg(long, value_name = "NETWORK")]
    network: Network,
    /// The directory for the key files; existing files are never overwritten
    #[arg(long, value_name = "DIR", default_value = ".")]
    out: PathBuf,
    /// Encrypt the signing key with the password in this file
    #[arg(long, value_name = "FILE")]
    encrypt_with: Option<PathBuf>,
    #[command(flatten)]
    wallet: FromKaspawallet,
    /// Only print the wallet's address and public keys, which needs no password
    #[arg(long, requires = "from_kaspawallet")]
    public_only: bool,
    /// The output format of the member entry
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Entry {
    name: String,
    public_key: String,
    transport_id: String,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct ExistingWallet {
    threshold: u8,
    expected_address: String,
    /// In script order.
    public_keys: Vec<MemberKey>,
}

#[derive(Debug, Serialize)]
struct Printed {
    #[serde(flatten)]
    entry: Option<Entry>,
    #[serde(flatten)]
    wallet: Option<ExistingWallet>,
}

impl Keygen {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let multisig = self.wallet.multisig(self.network)?;
        if let Some(warning) = multisig.as_ref().and_then(|multisig| multisig.other_addresses()) {
            eprintln!("{warning}");
        }
        let wallet = multisig.map(|multisig| ExistingWallet {
            threshold: multisig.wallet.threshold().needed(),
            expected_address: multisig.wallet.address().to_string(),
            public_keys: multisig.wallet.keys().to_vec(),
        });
        let entry = (!self.public_only).then(|| self.write_keys()).transpose()?;
        print!("{}", Printed { entry, wallet }.text(self.output)?);
        Ok(())
    }

    fn write_keys(&self) -> anyhow::Result<Entry> {
        let password = self.encrypt_with.as_deref().map(read_new_password).transpose()?;
        let password = password.as_deref().map(String::as_str);
        let (secrets, seat) = self.wallet.secrets(self.network)?;
        let entry = Entry::of(&self.member, &secrets)?;
        secrets.write_with(&self.out, password)?;
        if seat.is_some() {
            eprintln!("{}", FromKaspawallet::WARNING);
        }
        Ok(entry)
    }
}

impl Entry {
    fn of(member: &str, secrets: &MemberSecrets) -> Result<Self, KeyError> {
        Ok(Self {
            name: member.to_owned(),
            public_key: secrets.public_key()?.to_string(),
            transport_id: secrets.transport_id().to_string(),
        })
    }
}

impl Printed {
    fn text(&self, output: Output) -> anyhow::Result<String> {
        if output == Output::Json {
            return Ok(format!("{}\n", serde_json::to_string(self)?));
        }
        let mut text = String::new();
        if let Some(entry) = &self.entry {
            text += &format!("members:\n{}", serde_yaml::to_string(&[entry])?);
        }
        if let Some(ExistingWallet { threshold, expected_address, public_keys }) = &self.wallet {
            text += &format!("threshold: {threshold}\nexpectedAddress: {expected_address}\nscriptOrder:\n");
            for key in public_keys {
                let own = self.entry.as_ref().filter(|entry| entry.public_key == key.to_string());
                text += &format!(
                    "- {} # the member with the key {key}\n",
                    own.map_or("NAME", |entry| &entry.name)
                );
            }
        }
        Ok(text)
    }
}

fn member_name(text: &str) -> Result<String, String> {
    let fits = (1..=15).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit());
    match fits {
        true => Ok(text.to_owned()),
        false => Err("a member name must have 1 to 15 lower-case letters and digits".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::keys::{SigningKey, TransportKey};

    #[test]
    fn the_printed_entry_is_that_of_the_written_files() {
        let folder = tempfile::tempdir().unwrap();
        let secrets = MemberSecrets::generate(Network::Simnet);
        let entry = Printed { entry: Entry::of("alpha", &secrets).ok(), wallet: None };

        secrets.write_new(folder.path()).unwrap();

        let signing = SigningKey::read(&folder.path().join("signing.key")).ok().unwrap();
        let transport = TransportKey::read(&folder.path().join("transport.key")).ok().unwrap();
        let printed: serde_yaml::Value = serde_yaml::from_str(&entry.text(Output::Text).unwrap()).unwrap();
        assert_eq!(printed["members"][0]["publicKey"], signing.public_key().to_string().as_str());
        assert_eq!(printed["members"][0]["transportId"], transport.id().to_string().as_str());
        let printed: serde_json::Value = serde_json::from_str(&entry.text(Output::Json).unwrap()).unwrap();
        assert_eq!(printed["name"], "alpha");
    }

    #[test]
    fn if_one_file_exists_neither_is_written() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("transport.key"), "mine").unwrap();

        let error =
            MemberSecrets::generate(Network::Simnet).write_new(folder.path()).unwrap_err().to_string();

        assert!(error.contains("transport.key") && error.contains("never overwritten"), "{error}");
        assert!(!folder.path().join("signing.key").exists());
    }

    #[test]
    fn names_that_a_group_would_refuse_are_refused_here() {
        assert!(member_name("Alpha").is_err() && member_name("").is_err() && member_name("alpha1").is_ok());
    }
}
