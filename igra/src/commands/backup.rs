//! `igra backup`: saves a group's resources, history, stops and audit logs. It reads no Secret.

use std::{net::SocketAddr, num::NonZeroUsize, path::PathBuf};

use anyhow::Result;
use clap::Args;

use crate::{
    cluster::{ClusterFlags, GroupName},
    connect::urls::CompanionUrlFlags,
    jobs::backup::{BackupJob, source::SourceFiles},
    terminal::Output,
};

pub const EXAMPLES: &str = "Examples:
  igra backup --to backups
  igra backup --to s3://BUCKET/igra

A backup contains the SignerGroup, its policy, the paid and cancelled requests, the guardians' vetoes and freezes, and
the audit logs. It contains no keys, and only the hashes of tokens. S3 settings come from the AWS_… environment variables. For scheduled
backups, set spec.backup in the SignerGroup: see docs/guides/back-up-and-recover.md.

`igra recover` needs no manual repair if the backup is within a Kaspa node's pruning window, which is about 30 hours.";

#[derive(Args, Debug)]
pub struct BackUp {
    #[command(flatten)]
    group: GroupName,
    /// The backup location. Each group gets its own subdirectory
    #[arg(long, value_name = "DIR|s3://BUCKET/PREFIX")]
    to: String,
    /// How many backups to keep. Each restores the full payment history. Audit logs are never deleted
    #[arg(long, value_name = "NUMBER", default_value = "48")]
    keep: NonZeroUsize,
    /// A file with an API token that has the roles read and backup [default: your own token]
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Keep running, and save a backup after each such pause, and after each cancel, veto, freeze, halt or policy
    /// change. The operator runs this for spec.backup
    #[arg(long, value_name = "TIME")]
    every: Option<humantime::Duration>,
    /// Serve /metrics, /health/live and /health/ready at this address
    #[arg(long, value_name = "IP:PORT", requires = "every")]
    metrics: Option<SocketAddr>,
    #[command(flatten)]
    files: FileFlags,
    #[command(flatten)]
    target: ClusterFlags,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

/// With these flags a backup needs no Kubernetes permission.
#[derive(Args, Debug)]
struct FileFlags {
    /// The SignerGroup's manifest or a member's config.yaml, for a backup without a cluster. Pass --url NAME=URL for each local member
    #[arg(
        long,
        value_name = "FILE",
        requires = "url",
        conflicts_with_all = ["group", "namespace", "context", "token_file"]
    )]
    config: Option<PathBuf>,
    /// The policy's file [default: the file in --config, or the policy that it names]
    #[arg(long, value_name = "FILE", requires = "config")]
    policy: Option<PathBuf>,
    #[command(flatten)]
    urls: CompanionUrlFlags,
}

impl BackUp {
    pub async fn run(self) -> Result<()> {
        (self.files.urls.allowed().s3())
            .exactly("to", [self.to.clone()])
            .at_least("keep", Some(self.keep.get() as u64))
            .at_least_as_long("every", self.every.map(Into::into).unwrap_or_default())
            .enforce()?;
        let Self { group, to, keep, token_file, every, metrics, files, target, output } = self;
        let files = SourceFiles { config: files.config, policy: files.policy, urls: files.urls };
        let every = every.map(Into::into);
        BackupJob { group, target, token_file, files, to, keep, every, metrics, output }.run().await
    }
}
