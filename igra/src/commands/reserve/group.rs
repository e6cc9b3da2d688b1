//! Identifies the group that a reserve refills, without a network.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use igra_group::{MemberKey, Network, SignatureScheme};
use igra_tx::Script;
use kaspa_txscript::script_class::ScriptClass;

use crate::policy::group_file;

/// Where the group's address comes from.
#[derive(Args, Debug)]
pub struct RefilledGroupFlags {
    /// The SignerGroup's manifest, or a member's config.yaml
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// The group's address, instead of --config
    #[arg(long, value_name = "ADDRESS", conflicts_with = "config")]
    group_address: Option<String>,
}

pub struct RefilledGroup {
    pub network: Network,
    pub address: String,
    /// Empty if only the address is known.
    pub member_keys: Vec<MemberKey>,
}

impl RefilledGroupFlags {
    pub fn read(&self) -> Result<RefilledGroup> {
        match (&self.config, &self.group_address) {
            (Some(file), _) => RefilledGroup::read(file),
            (None, Some(address)) => RefilledGroup::at(address),
            (None, None) => bail!("specify the group with --config or --group-address"),
        }
    }
}

impl RefilledGroup {
    pub fn read(file: &Path) -> Result<Self> {
        let (group, _) = group_file::read(file)?;
        let wallet = group.wallet();
        ensure!(
            wallet.scheme() == SignatureScheme::Schnorr,
            "the group has the signature scheme ecdsa, for which this version cannot sign, so it could never spend a \
             refill: use a schnorr group"
        );
        Ok(Self {
            network: wallet.network(),
            address: wallet.address().to_string(),
            member_keys: wallet.keys().to_vec(),
        })
    }

    fn at(address: &str) -> Result<Self> {
        let network = Network::ALL.into_iter().find(|network| Script::of_address(*network, address).is_ok());
        let network =
            network.context("--group-address is not a Kaspa address: copy it again, with its prefix")?;
        ensure!(
            ScriptClass::is_pay_to_script_hash(&Script::of_address(network, address)?.bytes),
            "{address} is the address of a single key, not of a group: `igra status` shows the group's address"
        );
        Ok(Self { network, address: address.to_owned(), member_keys: Vec::new() })
    }
}
