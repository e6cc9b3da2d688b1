//! Decides whether forwarding must pause, because too few members would record which account has paid.
//!
//! The client packages credit a deposit only if enough members agree on it, so that many must record its account.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use crate::{
    jobs::{BLOCKS_PER_SECOND, MAX_LAG},
    members::replies::{SAME_MEMBER, distinct, list_faults},
};

/// The feed of a new group stands still until its first block is final. Any feed may stand still for this much longer.
const PATIENCE: Duration = Duration::from_secs(3_600);

pub struct Feeds {
    feeds: BTreeMap<String, Feed>,
    /// How many different members must record accounts.
    needed: usize,
    patience: Duration,
}

/// How far a member that records accounts is.
#[derive(Clone, Debug)]
pub struct FeedReport {
    /// The name that the member gives itself. Two URLs with the same name count once.
    pub name: String,
    /// The last block that it has read.
    pub daa_score: u64,
    /// The time at which its final feed ends.
    pub through: u64,
}

struct Feed {
    /// The member's last report, or why it has given none.
    report: Result<FeedReport, String>,
    through: Option<u64>,
    advanced: Instant,
}

impl Feeds {
    pub fn new(needed: usize, final_depth: u64) -> Self {
        Self {
            feeds: BTreeMap::new(),
            needed,
            patience: PATIENCE + Duration::from_secs(final_depth / BLOCKS_PER_SECOND),
        }
    }

    pub fn note(&mut self, member: &str, report: Result<FeedReport, String>, now: Instant) {
        let known = self.feeds.get(member).map(|feed| (feed.through, feed.advanced));
        let reported = report.as_ref().ok().map(|report| report.through);
        let (through, advanced) = known
            .filter(|(through, _)| reported.is_none() || reported == *through)
            .unwrap_or((reported, now));
        self.feeds.insert(member.to_owned(), Feed { report, through, advanced });
    }

    pub fn keep(&mut self, members: &[&str]) {
        self.feeds.retain(|member, _| members.contains(&member.as_str()));
    }

    /// Why nothing may be forwarded while the forwarder's Kaspa node is at this DAA score.
    pub fn obstacle(&self, daa_score: u64, now: Instant) -> Option<String> {
        let checked = self.feeds.iter().map(|(member, feed)| (member, self.check(feed, daa_score, now)));
        let current = checked.clone().filter_map(|(member, report)| Some((member, report.ok()?)));
        // The first URL of a member counts.
        let recording = distinct(current.rev(), |report| report.name.as_str());
        let (found, needed) = (recording.len(), self.needed);
        if found >= needed {
            return None;
        }
        let others = checked.filter(|(member, _)| !recording.contains_key(member));
        let cause = list_faults(others.map(|(member, report)| (member, report.err().unwrap_or(SAME_MEMBER))))
            .unwrap_or_else(|| "the others have not responded".to_owned());
        Some(format!(
            "too few members would record which account has paid: {found} instead of {needed} ({cause})"
        ))
    }

    fn check<'a>(&self, feed: &'a Feed, daa_score: u64, now: Instant) -> Result<&'a FeedReport, &'a str> {
        match &feed.report {
            Err(cause) => Err(cause.as_str()),
            Ok(report) if daa_score.saturating_sub(report.daa_score) > MAX_LAG => {
                Err("it is more than a minute behind the chain")
            }
            Ok(_) if now.duration_since(feed.advanced) > self.patience => Err("its feed does not advance"),
            Ok(report) => Ok(report),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Duration = Duration::from_secs(3_600);

    #[test]
    fn forwarding_pauses_unless_enough_members_keep_up_and_each_fault_is_named() {
        let (mut feeds, now) = (Feeds::new(2, 36_000), Instant::now());
        feeds.note("gamma", at("gamma", 2_000, 0), now);
        assert!(feeds.obstacle(0, now).unwrap().ends_with("1 instead of 2 (the others have not responded)"));

        feeds.note("alpha", Err("too\nold".to_owned()), now);
        feeds.note("beta", at("beta", 1_000, 0), now);

        assert_eq!(feeds.obstacle(1_600, now), None);
        let cause = feeds.obstacle(1_601, now).unwrap();
        assert!(cause.contains("alpha: too") && cause.contains("beta: it is more than a minute"), "{cause}");
        assert!(!cause.contains('\n'), "{cause}");
    }

    #[test]
    fn two_urls_of_one_member_count_once() {
        let (mut feeds, now) = (Feeds::new(2, 36_000), Instant::now());
        feeds.note("first", at("alpha", 0, 0), now);
        feeds.note("second", at("alpha", 0, 0), now);
        assert!(feeds.obstacle(0, now).unwrap().contains("second: another --url leads to the same member"));

        feeds.note("third", at("beta", 0, 0), now);

        assert_eq!(feeds.obstacle(0, now), None);
    }

    #[test]
    fn a_feed_may_stand_still_for_an_hour_beyond_finality_and_a_failure_does_not_restart_that_time() {
        let (mut feeds, start) = (Feeds::new(1, 36_000), Instant::now());
        feeds.note("alpha", at("alpha", 0, 7), start);
        feeds.note("alpha", Err("down".to_owned()), start + HOUR);
        feeds.note("alpha", at("alpha", 0, 7), start + 2 * HOUR);

        assert_eq!(feeds.obstacle(0, start + 2 * HOUR), None);
        assert!(feeds.obstacle(0, start + 3 * HOUR).unwrap().contains("does not advance"));

        feeds.note("alpha", at("alpha", 0, 8), start + 3 * HOUR);
        assert_eq!(feeds.obstacle(0, start + 3 * HOUR), None);
    }

    fn at(name: &str, daa_score: u64, through: u64) -> Result<FeedReport, String> {
        Ok(FeedReport { name: name.to_owned(), daa_score, through })
    }
}
