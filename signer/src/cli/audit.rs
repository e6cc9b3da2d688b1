//! `igra-signer audit`: shows the audit log, or checks that nothing in it is missing or changed.

use std::{
    io::{self, BufWriter, Write, stdout},
    path::{Path, PathBuf},
    time::{Duration, UNIX_EPOCH},
};

use anyhow::{Context, bail, ensure};
use clap::Args;
use igra_config::{Config, defaults::CONFIG_FILE};
use igra_core::{AuditCheck, AuditEntry, AuditHead, UnixSeconds};
use igra_tx::EventKey;
use serde_json::json;

use crate::{
    audit::{EventFilter, FileLines, Line, first_since, in_words, stored},
    cli::Output,
    store::{Store, StoreReader},
};

pub(super) const EXAMPLES: &str = "Examples:
  igra-signer audit --since 1h
  igra-signer audit --event 4f0c…
  igra-signer audit --verify
  kubectl exec treasury-alpha-0 -- igra-signer audit --output json > audit-alpha.jsonl

The command reads the database, and is safe to run while the signer runs. `--verify` reports each entry that was
changed, removed or reordered, and prints the newest entry. Compare that entry with `members[].audit` in another
member's `GET /v1/group`, because anyone who can write to this disk can truncate the log without leaving a trace on
it.";

#[derive(Debug, Args)]
pub(super) struct Audit {
    /// The config.yaml of the signer whose database to read
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
    /// Read the daily audit files in this directory instead of the database; this works on any machine
    #[arg(long, value_name = "DIR", conflicts_with = "config")]
    files: Option<PathBuf>,
    /// Show only entries newer than this duration, such as 15m, 1h or 7days
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    since: Option<Duration>,
    /// Show only entries about the request with this event key (64 hex digits)
    #[arg(long, value_name = "KEY")]
    event: Option<EventKey>,
    /// Check for entries that were changed, removed or reordered, and for a truncated log
    #[arg(long, conflicts_with_all = ["since", "event"])]
    verify: bool,
    /// With json, one object per line
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

/// An entry's position in the log, and its bytes.
type RawEntry = (u64, Vec<u8>);

impl Audit {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let since =
            self.since.map(|since| UNIX_EPOCH.elapsed().map_or(0, |now| now.saturating_sub(since).as_secs()));
        if let Some(dir) = &self.files {
            return match self.verify {
                true => self.report(verify_files(dir)?),
                false => self.print(lines(dir)?.map(|line| anyhow::Ok(line??)), since, &[]),
            };
        }
        let config = Config::load(&self.config)?;
        let store = Store::open_read_only(&config.data_dir.join("store"))?;
        if self.verify {
            return self.report(verify_store(&store)?);
        }
        let first = since.map_or(Ok(1), |since| first_since(&store, UnixSeconds(since)))?;
        let names: Vec<String> = config.group()?.members().iter().map(|member| member.name.clone()).collect();
        let found = stored(&store, first).map(|entry| anyhow::Ok(entry?));
        self.print(found, since, &names)
    }

    fn print(
        &self,
        entries: impl Iterator<Item = anyhow::Result<RawEntry>>,
        since: Option<u64>,
        members: &[String],
    ) -> anyhow::Result<()> {
        let mut out = BufWriter::new(stdout().lock());
        let mut concerned = self.event.map(EventFilter::new);
        let mut is_recent = since.is_none();
        for found in entries {
            let (place, value) = found?;
            let entry = AuditEntry::read(&value);
            // After the first recent entry all others are recent, even if the clock was set back.
            is_recent |= entry.as_ref().is_none_or(|entry| since.is_none_or(|since| entry.utc.0 >= since));
            let is_asked = concerned.as_mut().is_none_or(|concerned| concerned.is_in(&value));
            if !is_recent || !is_asked {
                continue;
            }
            let line = match self.output {
                Output::Text => in_words(place, &value, members),
                Output::Json => serde_json::to_string(&Line::of(place, &value))?,
            };
            if is_closed(writeln!(out, "{line}"))? {
                return Ok(());
            }
        }
        is_closed(out.flush())?;
        Ok(())
    }

    fn report(&self, (newest, flaws): Verified) -> anyhow::Result<()> {
        let AuditHead { number, hash } = newest;
        match self.output {
            Output::Text => {
                flaws.iter().for_each(|flaw| println!("{flaw}"));
                println!("the newest entry is {number} with hash {hash}");
            }
            Output::Json => println!("{}", json!({"newest": newest, "flaws": flaws})),
        }
        match flaws.len() {
            0 => Ok(()),
            1 => bail!("the audit log has an integrity error"),
            flaws => bail!("the audit log has {flaws} integrity errors"),
        }
    }
}

/// Returns whether the reader has closed the output, as `head` does. That is not an error.
fn is_closed(written: io::Result<()>) -> io::Result<bool> {
    match written {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(true),
        written => written.map(|()| false),
    }
}

/// The newest entry, and the integrity errors.
type Verified = (AuditHead, Vec<String>);

fn verify_store(store: &StoreReader) -> anyhow::Result<Verified> {
    let mut check = AuditCheck::from_the_first();
    for found in stored(store, 0) {
        let last = check.newest().number;
        let (place, value) = found.with_context(|| format!("the database is damaged after entry {last}"))?;
        check.take(place, &value);
    }
    let newest = check.newest();
    let flaws = check.finish(Some(AuditHead::recorded(store)));
    Ok((newest, flaws.iter().map(ToString::to_string).collect()))
}

/// Files may begin with any entry, because old files may have been moved away.
fn verify_files(dir: &Path) -> anyhow::Result<Verified> {
    let (mut check, mut flaws) = (AuditCheck::default(), Vec::new());
    for line in lines(dir)? {
        match line? {
            Ok((place, value)) => check.take(place, &value),
            Err(changed) => flaws.push(changed.to_string()),
        }
    }
    let newest = check.newest();
    flaws.extend(check.finish(None).iter().map(ToString::to_string));
    Ok((newest, flaws))
}

fn lines(dir: &Path) -> anyhow::Result<FileLines> {
    let open = || FileLines::open(dir).with_context(|| format!("could not read {}", dir.display()));
    ensure!(open()?.next().is_some(), "{} has no entries in files named audit….jsonl", dir.display());
    open()
}
