//! `igra access companion`: creates or updates the Secret of a group's backup, relayer, forwarder or refill job.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::{
    Args,
    builder::{PossibleValuesParser, TypedValueParser},
};
use igra_crds::{SignerGroup, role::Role};

use crate::{
    cluster::Cluster,
    jobs::relay::by_hand::Release,
    keys::companion::{CompanionSecret, Given},
    terminal::Progress,
};

#[derive(Args, Debug)]
pub struct Companion {
    /// The companion's field in the SignerGroup
    #[arg(value_parser = PossibleValuesParser::new(["backup", "relayer", "forwarder", "reserve"]).try_map(|it| it.parse::<Role>()))]
    kind: Role,
    /// A file with a NAME=VALUE line for each credential: the AWS_ variables, or the relayer's ORIGIN_RPC
    #[arg(long, value_name = "FILE")]
    env_file: Option<PathBuf>,
    /// The refill job's key
    #[arg(long, value_name = "FILE")]
    refill_key: Option<PathBuf>,
    /// A file with the passphrase of that key, if it is encrypted
    #[arg(long, value_name = "FILE", requires = "refill_key")]
    refill_password: Option<PathBuf>,
    /// Confirm that the relayer may deliver old bridge messages, from this nonce on
    #[arg(long, value_name = "NONCE")]
    unpaid_from: Option<u64>,
    /// Let the relayer deliver the messages that it holds because somebody may have paid them by hand. It prints the code
    #[arg(long, value_name = "CODE")]
    release: Option<Release>,
    /// Allow the companion's settings in the SignerGroup without asking
    #[arg(long)]
    yes: bool,
}

impl Companion {
    pub async fn run(self, cluster: &Cluster, group: &SignerGroup) -> Result<()> {
        let role = self.kind;
        ensure!(self.refill_key.is_none() || role == Role::Reserve, "only the refill job has a refill key");
        let unpaid_from = self.unpaid_from.map(|nonce| format!("unpaidFrom={nonce}"));
        let confirmations =
            Vec::from_iter(unpaid_from.into_iter().chain(self.release.map(|code| format!("release={code}"))));
        ensure!(
            confirmations.is_empty() || role == Role::Relayer,
            "--unpaid-from and --release are only for the relayer"
        );
        let given = Given::variables(role, self.env_file.as_deref())?
            .with_file("refill.key", self.refill_key.as_deref())?
            .with_file("refill.password", self.refill_password.as_deref())?;
        let mut secret = CompanionSecret::read(cluster, group, role, given).await?;
        secret.allow(&confirmations, self.yes)?;
        secret.write(&Progress::new()).await
    }
}
