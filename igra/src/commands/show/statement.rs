//! `igra show statement`: lists all that happened to the group's money in a period, between two balances.

mod coverage;
mod destination;
mod details;
mod period;
mod rows;
mod workbook;
mod writer;

use std::{
    io::{BufWriter, ErrorKind, IsTerminal, Write, stdout},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use clap::{Args, ValueEnum};
use igra_api::{FeedGap, FeedQuery, routes};

use self::{
    coverage::{Coverage, query},
    destination::Destination,
    details::Details,
    period::Bound,
    writer::{StatementWriter, Totals},
};
use crate::{
    connect::{Signer, Target},
    terminal::{Progress, in_words, time},
};

pub const EXAMPLES: &str = "Examples:
  igra show statement --from 2026-11-01 --to 2026-11-30 --out november.xlsx
  igra show statement --from 2026-11-01 --to 2026-11-30 > november.csv
  igra show statement --from 2026-11-30T18:00:00+01:00 --output json
  igra show statement --url http://alpha:8080 --access anna

A statement contains only final transactions, so on mainnet it ends about an hour before the present. If the member
cannot account for part of the period, the statement names that part, and the command fails after writing the rest.";

#[derive(Args, Debug)]
pub struct Statement {
    /// The first day of the period (UTC), or its exact start time [default: the start of the group's history]
    #[arg(long, value_name = "DATE")]
    from: Option<Bound>,
    /// The last day of the period (UTC), or its exact end time, exclusive [default: the latest time that is final]
    #[arg(long, value_name = "DATE")]
    to: Option<Bound>,
    /// Query only this member [default: the member whose ledger covers the period best]
    #[arg(long, value_name = "NAME")]
    member: Option<String>,
    /// The format [default: the extension of --out, or csv on standard output]
    #[arg(long, value_enum)]
    output: Option<StatementFormat>,
    /// The file to write. Only a complete statement replaces an existing file [default: standard output]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    target: Target,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum StatementFormat {
    /// For importing into other programs. Amounts are in KAS.
    Csv,
    /// For scripts. Amounts are in sompi.
    Json,
    /// For Excel and LibreOffice. Amounts are in KAS.
    Xlsx,
}

impl Statement {
    pub async fn run(self) -> Result<()> {
        let (from, to) = (self.from.map_or(0, |from| from.begins), self.to.map(|to| to.ends));
        ensure!(to.is_none_or(|to| from < to), "--to must be later than --from");
        let format = StatementFormat::choose(self.output, self.out.as_deref(), stdout().is_terminal())?;
        let mut destination = Destination::open(self.out.as_deref())?;
        let progress = Progress::new();
        let (coverage, others) = self.best_coverage(from, to, &progress).await?;
        let missing = missing_part(&coverage);
        let summary =
            match write(coverage, others, format, BufWriter::new(destination.out()), &progress).await {
                Err(error) if is_closed_pipe(&error) => return Ok(()),
                written => written.with_context(|| match &self.out {
                    Some(file) => format!("{} was not written: run the command again", file.display()),
                    None => "the statement is truncated: run the command again".to_owned(),
                })?,
            };
        let report = |line| if missing.is_none() { progress.done(line) } else { progress.warn(line) };
        report(summary);
        if let Some(file) = destination.keep(missing.is_none())? {
            report(format!("wrote {}", file.display()));
        }
        match missing {
            Some(missing) => bail!("the statement is not complete: {missing}"),
            None => Ok(()),
        }
    }

    /// Also returns the other members that answered.
    async fn best_coverage(
        &self,
        from: u64,
        to: Option<u64>,
        progress: &Progress,
    ) -> Result<(Coverage, Vec<Signer>)> {
        let mut coverages = Vec::new();
        let members = self.target.readers(&[]).await?;
        for signer in members.signers.into_iter().filter(|signer| !members.silent.contains(&signer.member)) {
            let name = signer.member.clone();
            match Coverage::ask(signer, from, to).await {
                Ok(coverage)
                    if self.member.as_ref().is_some_and(|wanted| *wanted != coverage.head.member) => {}
                Ok(coverage) => coverages.push(coverage),
                Err(error) => progress.warn(format!("continuing without {name}: {}", in_words(&error))),
            }
        }
        // Without --to, a member that has stood still for a week knows the whole of a period that is a week shorter.
        let latest = coverages.iter().map(|coverage| coverage.head.to).max().unwrap_or(0);
        coverages.sort_by_key(|it| unknown_seconds(&it.head.unaccounted, latest - it.head.to));
        let mut coverages = coverages.into_iter();
        let best = coverages.next().with_context(|| match &self.member {
            Some(member) => format!("no member named {member} responds"),
            None => "no member responds".to_owned(),
        })?;
        Ok((best, coverages.map(|coverage| coverage.signer).collect()))
    }
}

impl StatementFormat {
    fn choose(output: Option<Self>, file: Option<&Path>, is_terminal: bool) -> Result<Self> {
        let Some(file) = file else {
            ensure!(
                output != Some(Self::Xlsx) || !is_terminal,
                "an Excel workbook cannot be shown in a terminal: pass --out statement.xlsx"
            );
            return Ok(output.unwrap_or(Self::Csv));
        };
        let named = file.extension().and_then(|extension| Self::from_str(extension.to_str()?, true).ok());
        match (output, named) {
            (Some(output), Some(named)) if output != named => {
                bail!(
                    "--output and the extension of {} name different formats: omit --output",
                    file.display()
                )
            }
            (Some(format), _) | (None, Some(format)) => Ok(format),
            (None, None) => {
                bail!("{} must end in .xlsx, .csv or .json, or you must pass --output", file.display())
            }
        }
    }
}

/// How much of the period a member cannot account for.
fn unknown_seconds(gaps: &[FeedGap], behind_seconds: u64) -> u64 {
    let lengths = gaps.iter().map(|gap| gap.to.0.abs_diff(gap.from.0).saturating_add(1));
    lengths.fold(behind_seconds, u64::saturating_add)
}

/// Says which part of the period the member cannot account for, and what to do.
fn missing_part(Coverage { head, reach, .. }: &Coverage) -> Option<String> {
    if head.unaccounted.is_empty() {
        return None;
    }
    let (member, end) = (&head.member, time(reach.through));
    if reach.through == 0 {
        return Some(format!(
            "nothing is final at {member} yet. With the default depths that takes about an hour: try again later"
        ));
    }
    if reach.gaps.is_empty() {
        let shorter = if head.from < reach.through { format!(", or pass --to {end}") } else { String::new() };
        return Some(format!("the ledger of {member} is final only up to {end}. Try again later{shorter}"));
    }
    let span = |gap: &FeedGap| format!("from {} to {}", time(gap.from.0), time(gap.to.0));
    Some(format!(
        "{member} cannot account for the time {}. That period is not final yet, or this member has missed it. \
         Request a separate statement for that period, because another member may cover it",
        Vec::from_iter(head.unaccounted.iter().map(span)).join(", and ")
    ))
}

/// Returns a line that says what the statement covers.
async fn write(
    Coverage { mut signer, head, address, start, reach }: Coverage,
    others: Vec<Signer>,
    format: StatementFormat,
    out: impl Write + Send,
    progress: &Progress,
) -> Result<String> {
    let mut writer = StatementWriter::begin(out, format, &head, &address)?;
    let (mut totals, mut details) = (Totals::default(), Details::new(others, address));
    // A cursor of the feed, and the member's balance there.
    let (mut cursor, mut balance) = (start, head.opening);
    for until in reach.cuts(head.from) {
        loop {
            let query = query(Some(cursor), None, Some(until), FeedQuery::LARGEST_PAGE);
            let mut page = signer.call(routes::FEED, &query).await?;
            reach.check(&page)?;
            details.add(&mut page.items, &query, progress).await;
            let reasons = details.void_reasons(&page.items, &mut signer).await;
            totals.balance = balance.filter(|_| page.gaps.is_empty());
            for item in &page.items {
                totals.add(item)?;
                writer.item(
                    item,
                    totals.balance,
                    item.event.and_then(|key| reasons.get(&key)).map(String::as_str),
                )?;
            }
            (cursor, balance) = (page.next, page.balance_sompi.map(|balance| balance.0));
            if let Some(counted) = totals.balance.filter(|counted| Some(*counted) != balance) {
                bail!(
                    "the items of {} add up to {counted}, but its ledger has changed in the meantime",
                    signer.member
                );
            }
            if !page.more {
                break;
            }
            let reached = page.items.last().map_or(head.from, |item| item.time.0);
            progress.doing(format!("{} items, up to {}", totals.items, time(reached)));
        }
    }
    if format == StatementFormat::Xlsx {
        progress.doing("compressing the workbook");
    }
    for warning in writer.end(&head, &totals, balance.filter(|_| reach.through == head.to))? {
        progress.warn(warning);
    }
    details.warn(progress);
    Ok(format!("{} items from {} to {}, by {}", totals.items, time(head.from), time(head.to), head.member))
}

fn is_closed_pipe(error: &anyhow::Error) -> bool {
    error.downcast_ref::<std::io::Error>().is_some_and(|error| error.kind() == ErrorKind::BrokenPipe)
        && error.chain().count() == 1
}

#[cfg(test)]
mod tests {
    use igra_core::UnixSeconds;

    use super::*;

    #[test]
    fn the_extension_of_the_file_chooses_the_format() {
        let chosen = |output, file: &str| StatementFormat::choose(output, Some(Path::new(file)), true).ok();

        assert_eq!(chosen(None, "May.XLSX"), Some(StatementFormat::Xlsx));
        assert_eq!(chosen(Some(StatementFormat::Json), "may.txt"), Some(StatementFormat::Json));
        assert_eq!([chosen(None, "may.ods"), chosen(Some(StatementFormat::Csv), "may.xlsx")], [None, None]);
    }

    #[test]
    fn a_workbook_goes_into_a_pipe_but_not_to_a_terminal() {
        assert_eq!(
            StatementFormat::choose(Some(StatementFormat::Xlsx), None, false).ok(),
            Some(StatementFormat::Xlsx)
        );
        assert!(StatementFormat::choose(Some(StatementFormat::Xlsx), None, true).is_err());
        assert_eq!(StatementFormat::choose(None, None, true).ok(), Some(StatementFormat::Csv));
    }

    #[test]
    fn endless_and_reversed_gaps_count_against_a_member() {
        let gap = |from, to| FeedGap::new(UnixSeconds(from), UnixSeconds(to));

        assert_eq!(unknown_seconds(&[gap(10, 19), gap(30, 30)], 5), 16);
        assert_eq!(unknown_seconds(&[gap(19, 10)], 0), 10);
        assert_eq!(unknown_seconds(&[gap(0, u64::MAX), gap(1, 2)], 5), u64::MAX);
    }
}
