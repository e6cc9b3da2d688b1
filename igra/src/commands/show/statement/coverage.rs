//! Asks a member how much of a period its ledger covers.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use igra_api::{FeedGap, FeedPage, FeedQuery, Identity, routes};
use igra_core::UnixSeconds;

use super::writer::StatementHead;
use crate::connect::Signer;

pub struct Coverage {
    pub signer: Signer,
    pub head: StatementHead,
    pub address: String,
    /// The cursor at the beginning of the period.
    pub start: String,
    pub reach: Reach,
}

/// The time that the member's ledger covers.
pub struct Reach {
    /// The items end here: at the end of the period, or earlier if that is not final.
    pub through: u64,
    pub gaps: Vec<FeedGap>,
}

impl Coverage {
    pub async fn ask(mut signer: Signer, from: u64, to: Option<u64>) -> Result<Self> {
        let Identity { member, group, address, .. } = signer.call(routes::IDENTITY, &()).await?;
        let checked = signer.call(routes::FEED, &query(None, None, None, 0)).await?.through.0;
        let to = to.unwrap_or(checked.max(from + 1));
        // A signer refuses times that are far in the future, so no query goes beyond its ledger.
        let (since, through) = (from.min(checked), to.min(checked));
        let first = signer.call(routes::FEED, &query(None, Some(since), Some(through), 0)).await?;
        let mut reach = Reach { through, gaps: first.gaps.clone() };
        reach.check(&first)?;
        if since == through {
            reach.gaps.clear();
        }
        let within = |at: u64| UnixSeconds(at.clamp(from, to));
        let mut unaccounted =
            Vec::from_iter(reach.gaps.iter().map(|gap| FeedGap::new(within(gap.from.0), within(gap.to.0))));
        unaccounted.extend((through < to).then_some(FeedGap::new(within(through), UnixSeconds(to))));
        let opening = first.balance_sompi.map(|balance| balance.0).filter(|_| from <= checked);
        let head = StatementHead { group, member: member.clone(), from, to, opening, unaccounted };
        signer.member = member;
        Ok(Self { signer, head, address, start: first.next, reach })
    }
}

impl Reach {
    /// Behind one URL, each page may come from another member.
    pub fn check(&self, page: &FeedPage) -> Result<()> {
        ensure!(
            page.through.0 >= self.through && page.gaps.iter().all(|gap| self.gaps.contains(gap)),
            "a page came from a ledger that lacks part of the period: point each --url at a single \
             member, not at the group's Service"
        );
        Ok(())
    }

    /// The times after `from` at which a page must end, the last of which is `through`. With a page that ends at each
    /// side of a gap, only the items within the gap lack a running balance.
    pub fn cuts(&self, from: u64) -> BTreeSet<u64> {
        let sides = self.gaps.iter().flat_map(|gap| [gap.from.0, gap.to.0.saturating_add(1)]);
        sides.chain([self.through]).filter(|cut| from < *cut && *cut <= self.through).collect()
    }
}

pub fn query(after: Option<String>, since: Option<u64>, until: Option<u64>, limit: usize) -> FeedQuery {
    let mut query = FeedQuery::default();
    (query.after, query.since, query.until, query.limit, query.gaps) =
        (after, since, until, Some(limit), true);
    query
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

    #[test]
    fn pages_end_at_each_side_of_a_gap_within_the_period() {
        let cuts = |from, gaps: &[(u64, u64)]| {
            let gaps = gaps.iter().map(|&(from, to)| FeedGap::new(UnixSeconds(from), UnixSeconds(to)));
            Vec::from_iter(Reach { through: 100, gaps: gaps.collect() }.cuts(from))
        };

        assert_eq!(cuts(10, &[]), [100]);
        assert_eq!(cuts(10, &[(20, 30), (31, 40)]), [20, 31, 41, 100]);
        assert_eq!(cuts(10, &[(0, 30), (90, 200)]), [31, 90, 100]);
        assert!(cuts(100, &[]).is_empty() && cuts(500, &[]).is_empty());
    }
}
