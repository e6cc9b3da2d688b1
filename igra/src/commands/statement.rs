//! `igra statement`: lists all that happened to the group's money in a period, between two balances.

mod period;
mod writer;

use std::{
    collections::BTreeMap,
    io::{BufWriter, ErrorKind, stdout},
};

use anyhow::{Context, Result, bail, ensure};
use clap::{Args, ValueEnum};
use igra_api::{ErrorCode, FeedGap, FeedItem, FeedItemKind, FeedPage, FeedQuery, Identity, routes};
use igra_config::text::plural;
use igra_core::UnixSeconds;

use self::{
    period::Bound,
    writer::{Head, Totals, Writer},
};
use crate::{
    connect::{Signer, Target, is_refusal},
    terminal::{Progress, in_words, time},
};

pub const EXAMPLES: &str = "Examples:
  igra statement --from 2026-11-01 --to 2026-11-30 > november.csv
  igra statement --from 2026-11-30T18:00:00+01:00 --output json
  igra statement --url http://alpha:8080 --access anna

A statement contains only final transactions, so on mainnet it ends about an hour before the present. If the member
cannot account for part of the period, the statement names that part, and the command fails after printing the rest.";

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
    #[arg(long, value_enum, default_value_t = Format::Csv)]
    output: Format,
    #[command(flatten)]
    target: Target,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For spreadsheets. Amounts are in KAS.
    Csv,
    /// For scripts. Amounts are in sompi.
    Json,
}

/// What one member knows of the period.
struct Offer {
    signer: Signer,
    head: Head,
    /// The cursor at the beginning of the period.
    start: String,
    /// The items end here.
    until: u64,
    reach: Reach,
}

/// The time that the books of an offer cover.
struct Reach {
    through: u64,
    gaps: Vec<FeedGap>,
}

impl Statement {
    pub async fn run(self) -> Result<()> {
        let (from, to) = (self.from.map_or(0, |from| from.begins), self.to.map(|to| to.ends));
        ensure!(to.is_none_or(|to| from < to), "--to must be later than --from");
        let progress = Progress::new();
        let (offer, others) = self.best_offer(from, to, &progress).await?;
        let (member, unaccounted) = (offer.head.member.clone(), offer.head.unaccounted.clone());
        let only_lacks_end =
            (offer.reach.gaps.is_empty() && !unaccounted.is_empty()).then_some(offer.reach.through);
        match self.print(offer, others, &progress).await {
            Err(error) if is_closed_pipe(&error) => return Ok(()),
            printed => printed.context("the statement is truncated: run the command again")?,
        }
        if let Some(end) = only_lacks_end.map(time) {
            bail!(
                "the statement is not complete: the ledger of {member} is final only up to {end}. Try \
                 again later, or pass --to {end}"
            );
        }
        let span = |gap: &FeedGap| format!("from {} to {}", time(gap.from.0), time(gap.to.0));
        let spans = Vec::from_iter(unaccounted.iter().map(span));
        ensure!(
            spans.is_empty(),
            "the statement is not complete: {member} cannot account for the time {}. That period is not \
             final yet, or this member has missed it. Request a separate statement for that period, \
             because another member may cover it",
            spans.join(", and ")
        );
        Ok(())
    }

    /// Also returns the other members that answered.
    async fn best_offer(
        &self,
        from: u64,
        to: Option<u64>,
        progress: &Progress,
    ) -> Result<(Offer, Vec<Signer>)> {
        let mut offers = Vec::new();
        let members = self.target.readers(&[]).await?;
        for signer in members.signers.into_iter().filter(|signer| !members.silent.contains(&signer.member)) {
            let name = signer.member.clone();
            match Offer::ask(signer, from, to).await {
                Ok(offer) if self.member.as_ref().is_some_and(|wanted| *wanted != offer.head.member) => {}
                Ok(offer) => offers.push(offer),
                Err(error) => progress.warn(format!("continuing without {name}: {}", in_words(&error))),
            }
        }
        // Without --to, a member that has stood still for a week knows the whole of a period that is a week shorter.
        let latest = offers.iter().map(|offer| offer.head.to).max().unwrap_or(0);
        let unknown = |Offer { head, .. }: &Offer| {
            let seconds: u64 = head.unaccounted.iter().map(|gap| gap.to.0 - gap.from.0 + 1).sum();
            seconds + (latest - head.to)
        };
        offers.sort_by_key(unknown);
        let mut offers = offers.into_iter();
        let best = offers.next().with_context(|| match &self.member {
            Some(member) => format!("no member named {member} responds"),
            None => "no member responds".to_owned(),
        })?;
        Ok((best, offers.map(|offer| offer.signer).collect()))
    }

    async fn print(
        &self,
        Offer { mut signer, head, mut start, until, reach }: Offer,
        mut others: Vec<Signer>,
        progress: &Progress,
    ) -> Result<()> {
        let mut writer = Writer::begin(BufWriter::new(stdout()), self.output, &head)?;
        let mut totals = Totals::of(&head);
        let mut unnamed = 0_usize;
        let closing = loop {
            let query = query(Some(start), None, Some(until), FeedQuery::LARGEST_PAGE);
            let mut page = signer.call(routes::FEED, &query).await?;
            reach.check(&page)?;
            complete(&mut page, &query, &mut others, progress).await;
            unnamed += page.items.iter().filter(|item| lacks_request(item)).count();
            for item in &page.items {
                totals.add(item)?;
                writer.item(item, totals.balance)?;
            }
            let balance = page.balance_sompi.map(|balance| balance.0);
            if let Some(counted) = totals.balance.filter(|counted| Some(*counted) != balance) {
                bail!(
                    "the items of {} add up to {counted}, but its ledger has changed in the meantime",
                    signer.member
                );
            }
            if !page.more {
                break balance.filter(|_| until == head.to);
            }
            let reached = page.items.last().map_or(head.from, |item| item.time.0);
            progress.doing(format!("{} items, up to {}", totals.items, time(reached)));
            start = page.next;
        };
        writer.end(&head, &totals, closing)?;
        if unnamed > 0 {
            progress.warn(format!(
                "{} no source, id or memo: the queried members know such payments only from the chain",
                plural(unnamed, "payment has", "payments have")
            ));
        }
        progress.done(format!(
            "{} items from {} to {}, by {}",
            totals.items,
            time(head.from),
            time(head.to),
            head.member
        ));
        Ok(())
    }
}

impl Offer {
    async fn ask(mut signer: Signer, from: u64, to: Option<u64>) -> Result<Self> {
        let Identity { member, group, .. } = signer.call(routes::IDENTITY, &()).await?;
        let checked = match signer.call(routes::FEED, &query(None, None, None, 0)).await {
            Err(error) if is_refusal(&error, ErrorCode::NotFound) => {
                bail!("the signer's version is too old for statements")
            }
            page => page?.through.0,
        };
        let to = to.unwrap_or(checked.max(from + 1));
        let until = to.min(checked).max(from);
        let first = signer.call(routes::FEED, &query(None, Some(from), Some(until), 0)).await?;
        let within = |at: u64| UnixSeconds(at.clamp(from, to));
        let mut unaccounted =
            Vec::from_iter(first.gaps.iter().map(|gap| FeedGap::new(within(gap.from.0), within(gap.to.0))));
        unaccounted.extend((until < to).then_some(FeedGap::new(UnixSeconds(until), UnixSeconds(to))));
        let opening = first.balance_sompi.map(|balance| balance.0).filter(|_| from <= checked);
        let head = Head { group, member: member.clone(), from, to, opening, unaccounted };
        let reach = Reach { through: until.min(checked), gaps: first.gaps.clone() };
        reach.check(&first)?;
        signer.member = member;
        Ok(Self { signer, head, start: first.next, until, reach })
    }
}

impl Reach {
    /// Behind one URL, each page may come from another member.
    fn check(&self, page: &FeedPage) -> Result<()> {
        ensure!(
            page.through.0 >= self.through && page.gaps.iter().all(|gap| self.gaps.contains(gap)),
            "a page came from a ledger that lacks part of the period: point each --url at a single \
             member, not at the group's Service"
        );
        Ok(())
    }
}

/// A member that was down during a payment lacks its source, id and memo. Cursors are the same at every member, so the
/// same page of another one has them. A member that fails is not asked again.
async fn complete(page: &mut FeedPage, query: &FeedQuery, others: &mut Vec<Signer>, progress: &Progress) {
    for mut signer in std::mem::take(others) {
        if page.items.iter().any(lacks_request) {
            let theirs = match signer.call(routes::FEED, query).await {
                Ok(theirs) => theirs.items,
                Err(error) => {
                    progress.warn(format!(
                        "ids that only {} knows are missing: {}",
                        signer.member,
                        in_words(&error)
                    ));
                    continue;
                }
            };
            let mut theirs = BTreeMap::from_iter(theirs.into_iter().map(|item| (item.key.clone(), item)));
            for item in page.items.iter_mut().filter(|item| lacks_request(item)) {
                if let Some(other) = theirs.remove(&item.key) {
                    (item.source, item.id, item.memo) = (other.source, other.id, other.memo);
                }
            }
        }
        others.push(signer);
    }
}

fn query(after: Option<String>, since: Option<u64>, until: Option<u64>, limit: usize) -> FeedQuery {
    let mut query = FeedQuery::default();
    (query.after, query.since, query.until, query.limit, query.gaps) =
        (after, since, until, Some(limit), true);
    query
}

/// Whether the member knows a payment only from the chain.
fn lacks_request(item: &FeedItem) -> bool {
    item.kind == FeedItemKind::Paid && item.source.is_none()
}

fn is_closed_pipe(error: &anyhow::Error) -> bool {
    error.downcast_ref::<std::io::Error>().is_some_and(|error| error.kind() == ErrorKind::BrokenPipe)
        && error.chain().count() == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_of_a_member_that_is_behind_or_has_another_gap_is_refused() {
        let (known, other) =
            (FeedGap::new(UnixSeconds(1), UnixSeconds(2)), FeedGap::new(UnixSeconds(5), UnixSeconds(6)));
        let fits = |through, gaps| {
            let page = FeedPage::new(vec![], String::new(), false, None, gaps, UnixSeconds(through));
            Reach { through: 10, gaps: vec![known] }.check(&page).is_ok()
        };

        assert!(fits(10, vec![known]) && fits(11, vec![]));
        assert!(!fits(9, vec![]) && !fits(10, vec![other]));
    }
}
