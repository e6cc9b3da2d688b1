//! `igra keys join`: makes the keys of one member of a group that several clusters run, or takes them from a wallet.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::Args;
use igra_config::HostPort;
use igra_group::Network;
use igra_keys::{Entry, kaspawallet::FromKaspawallet};

use crate::{
    cluster::{ClusterFlags, GroupName},
    keys::{KeyLocations, Passphrase, Wrapping, member_name},
    terminal::Progress,
};

pub const EXAMPLES: &str = "Examples:
  igra keys join treasury --member alpha --network mainnet --owners owners.yaml \\
    --address alpha.example.org:31120 > alpha.yaml
  igra keys join treasury --member alpha --network mainnet --owners owners.yaml \\
    --from-kaspawallet keys.json --path m/0/0/1 --first-start TIME > alpha.yaml

Exchange the printed member entry with the other key holders. Each of you then runs `igra init` with all the entries.
An entry contains no secrets, but must not be altered in transit: afterwards, compare the group's address with the
other key holders.
Move the key backup offline only after `igra init`, which adds all member entries to it.";

#[derive(Args, Debug)]
pub struct Join {
    #[command(flatten)]
    group: GroupName,
    /// The member's name
    #[arg(long, value_name = "NAME", value_parser = member_name)]
    member: String,
    /// The Kaspa network: mainnet, testnet-10, devnet or simnet
    #[arg(long, value_name = "NETWORK")]
    network: Network,
    /// The address at which other clusters reach the member's gossip port (UDP); repeat for more
    #[arg(long, value_name = "HOST:PORT")]
    address: Vec<HostPort>,
    /// The directory for the key backup
    #[arg(long, value_name = "DIR", default_value = "keys")]
    backup: PathBuf,
    /// Pin the keys to the owners in this file, for `igra init --owners`
    #[arg(long, value_name = "FILE")]
    owners: Option<PathBuf>,
    /// On mainnet, create the keys without --owners. Anyone who can edit the policy then controls the funds
    #[arg(long, value_name = "ITEM", value_parser = ["owners"], conflicts_with = "owners")]
    accept: Option<String>,
    #[command(flatten)]
    passphrase: Passphrase,
    #[command(flatten)]
    wrapping: Wrapping,
    #[command(flatten)]
    existing: FromKaspawallet,
    #[command(flatten)]
    target: ClusterFlags,
}

impl Join {
    pub async fn run(self) -> Result<()> {
        let (group, name) = (self.group.required()?, &self.member);
        let progress = Progress::new();
        let owners =
            self.owners.as_deref().map(igra_config::Owners::load).transpose()?.map(|owners| owners.hash());
        let cluster = self.target.connect(&group).await?;
        let places = KeyLocations {
            cluster: &cluster,
            group: &group,
            network: self.network,
            folder: &self.backup,
            passphrase: &self.passphrase,
            wrapping: &self.wrapping,
            existing: &self.existing,
            owners,
        };
        ensure!(
            self.network != Network::Mainnet
                || owners.is_some()
                || self.accept.is_some()
                || places.backup(name).exists(),
            "a key gets its owners when it is created, and a mainnet group needs owners: pass --owners FILE, as in \
             docs/guides/require-signed-policies.md#1-name-the-owners, or --accept owners"
        );
        cluster.make_namespace().await?;
        let entry = places.provide(name, &progress).await?;
        if let Some(seat) = &entry.kaspawallet {
            progress.done(format!(
                "key {} of the wallet {}: check that this is the address that holds your funds",
                seat.position, seat.address
            ));
            progress.warn(FromKaspawallet::WARNING);
            if let Some(warning) =
                self.existing.multisig(self.network)?.and_then(|wallet| wallet.other_addresses())
            {
                progress.warn(warning);
            }
        }
        let addresses = self.address.iter().map(ToString::to_string).collect();
        print!("{}", serde_yaml::to_string(&Entry { addresses, ..entry })?);
        Ok(())
    }
}
