//! `igra-signer test`: tests what a signer needs before it goes live.

mod disk;
mod kaspad;
mod peers;

use std::{path::PathBuf, time::Duration};

use anyhow::{Context, bail};
use clap::{Args, Subcommand};
use igra_api::CheckStatus;
use igra_api::Open;
use igra_config::{Config, defaults::CONFIG_FILE};
use igra_group::{Group, MemberIndex};
use serde::Serialize;

use crate::cli::{Output, table::Table};

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer test kaspad
  igra-signer test disk --max-ms 50
  igra-signer test peers --config config.yaml

Each line shows the result of one check and, if there is a problem, how to fix it. With `warn`, the signer can still
pay. With `fail`, it would not pay, or not reliably, and the exit code is 1.

`peers` connects to the other members as this member. If the local signer is running, `peers` queries that signer
instead. Members whose signers are not running yet are unreachable, so test again when all signers are up.";

#[derive(Debug, Subcommand)]
pub(super) enum Test {
    /// Checks the network, UTXO index, sync state, version and latency of each configured Kaspa node.
    #[command(after_help = EXAMPLES)]
    Kaspad(TestFlags),
    /// Measures synced writes to the data directory, and checks its free space.
    #[command(after_help = EXAMPLES)]
    Disk(TestFlags),
    /// Checks connectivity and latency to the other members, and whether all have the same version and rules.
    #[command(after_help = EXAMPLES)]
    Peers(TestFlags),
}

#[derive(Debug, Args)]
pub(super) struct TestFlags {
    /// The signer's config.yaml
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
    /// The highest acceptable latency of a Kaspa node call, a disk write or a round trip to a peer
    #[arg(long, value_name = "MS")]
    max_ms: Option<u64>,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

struct TestedMember {
    config: Config,
    group: Group,
    me: MemberIndex,
    max: Option<Duration>,
}

#[derive(Debug, Serialize)]
struct Finding {
    /// The Kaspa node, directory or member that was checked.
    of: String,
    check: &'static str,
    status: CheckStatus,
    message: String,
}

/// A latency check warns up to this multiple of its limit, and fails above it.
const SLOW: u32 = 10;

impl Test {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let (findings, trial) = match self {
            Self::Kaspad(trial) => (kaspad::test(&trial.candidate()?)?, trial),
            Self::Disk(trial) => (disk::test(&trial.candidate()?), trial),
            Self::Peers(trial) => (peers::test(&trial.candidate()?)?, trial),
        };
        trial.show(&findings)
    }
}

impl TestFlags {
    fn candidate(&self) -> anyhow::Result<TestedMember> {
        let config = Config::load(&self.config)?;
        let group = config.group()?;
        let me = group
            .index_by_name(&config.member)
            .with_context(|| format!("the group has no member named {}", config.member))?;
        Ok(TestedMember { config, group, me, max: self.max_ms.map(Duration::from_millis) })
    }

    fn show(&self, findings: &[Finding]) -> anyhow::Result<()> {
        self.output.say(&findings, table(findings))?;
        match findings.iter().filter(|finding| finding.status == CheckStatus::Fail).count() {
            0 => Ok(()),
            failed => bail!("{failed} of {} checks failed", findings.len()),
        }
    }
}

impl Finding {
    fn new(of: &str, check: &'static str, status: CheckStatus, message: impl Into<String>) -> Self {
        Self { of: of.to_owned(), check, status, message: message.into() }
    }

    fn pass(of: &str, check: &'static str, message: impl Into<String>) -> Self {
        Self::new(of, check, CheckStatus::Pass, message)
    }

    fn warn(of: &str, check: &'static str, message: impl Into<String>) -> Self {
        Self::new(of, check, CheckStatus::Warn, message)
    }

    fn fail(of: &str, check: &'static str, message: impl Into<String>) -> Self {
        Self::new(of, check, CheckStatus::Fail, message)
    }

    /// Checks a duration against its limit. If it is too long, the message ends with the `remedy`.
    fn timed(of: &str, check: &'static str, took: Duration, max: Duration, remedy: &str) -> Self {
        let (took_ms, max_ms) = (took.as_secs_f64() * 1_000.0, max.as_millis());
        if took <= max {
            return Self::pass(of, check, format!("{took_ms:.1} ms"));
        }
        let status = if took <= max * SLOW { CheckStatus::Warn } else { CheckStatus::Fail };
        Self::new(of, check, status, format!("{took_ms:.1} ms, above the limit of {max_ms} ms: {remedy}"))
    }
}

fn table(findings: &[Finding]) -> Table {
    let mut table = Table::new(["TARGET", "CHECK", "STATUS", "RESULT"]);
    for Finding { of, check, status, message } in findings {
        let status = Open::Known(*status).to_string();
        table.row([of.clone(), (*check).to_owned(), status, message.clone()]);
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_check_above_its_limit_warns_and_above_ten_times_the_limit_fails() {
        let status = |ms| {
            let (took, max) = (Duration::from_millis(ms), Duration::from_millis(20));
            Finding::timed("", "", took, max, "buy a faster disk").status
        };
        assert_eq!([1, 20, 21, 200, 201].map(status), {
            use CheckStatus::{Fail, Pass, Warn};
            [Pass, Pass, Warn, Warn, Fail]
        });
    }
}
