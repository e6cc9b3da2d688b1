//! Notices a Kaspa node that stands still, falls behind or goes backwards. Such a node says for eleven minutes that it is
//! synced.

use std::time::Duration;

use igra_group::Network;

/// Kaspa makes ten blocks a second, so the network never pauses for so long.
const STALLED_AFTER: Duration = Duration::from_secs(30);
/// The same until the first new block. Nothing is lost yet by leaving the node, and a command has somebody waiting.
const STALLED_AT_FIRST: Duration = Duration::from_secs(5);

/// A miner's clock may be wrong, so the age of the last block counts only if it lasts so long.
const AGE_LASTS: Duration = Duration::from_secs(15);
/// Two nodes that work differ by less than this, in DAA score.
const LARGEST_LAG: u64 = 100;

/// If a synced node lacks an hour, it has another chain, for example that of a test network that began anew. In DAA
/// score.
pub const OTHER_CHAIN: u64 = 36_000;

/// How far the chain has come, according to all nodes that a program has asked. So a spare is taken only if it is ahead.
#[derive(Clone, Debug)]
pub struct Progress {
    /// The highest DAA score, and when it was first seen.
    highest: Option<(u64, Duration)>,
    awaits_block: bool,
    /// The node from which that block is awaited.
    node: String,
    ages: Option<Ages>,
}

/// The ages of the last blocks, in seconds by the monotonic clock. Only their differences mean something.
#[derive(Clone, Copy, Debug)]
struct Ages {
    /// That of a node which keeps up. It rises by a second in each period, so that clocks may drift.
    usual: i64,
    /// The greatest one in the period of [`AGE_LASTS`] that began at `period`.
    greatest: i64,
    period: Duration,
    noted: Duration,
    old_since: Option<Duration>,
}

/// Why a synced node is of no use. The text follows the node's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Lag {
    #[error("receives no new blocks: check its peers and its disk, or restart it")]
    Stalled,
    #[error(
        "is behind the chain that was seen before: wait while its DAA score grows, and otherwise check its peers and \
         its disk"
    )]
    Behind,
    #[error("receives blocks too slowly, and falls behind: check its CPU, its peers and its disk")]
    Slow,
}

impl Progress {
    /// A private network may mine only on request, so there a program does not wait for a new block before it begins.
    pub fn on(network: Network) -> Self {
        let awaits_block = !matches!(network, Network::Simnet | Network::Devnet);
        Self { highest: None, awaits_block, node: String::new(), ages: None }
    }

    /// Whether it is too early to rely on a node. Otherwise every restart would make a stalled one look good.
    pub fn awaits_block(&self) -> bool {
        self.awaits_block
    }

    /// Judges the DAA score of a node that says that it is synced. `now` is the time since any fixed moment.
    pub fn note(&mut self, node: &str, daa_score: u64, now: Duration) -> Result<(), Lag> {
        // Two stalled nodes seldom have the same score, and their difference is no new block.
        if self.awaits_block && self.node != node {
            (self.node, self.highest) = (node.to_owned(), None);
        }
        let (highest, since) = *self.highest.get_or_insert((daa_score, now));
        let lag = highest.saturating_sub(daa_score);
        if daa_score > highest || lag > OTHER_CHAIN {
            self.highest = Some((daa_score, now));
            self.awaits_block &= daa_score < highest;
            return Ok(());
        }
        if lag > LARGEST_LAG {
            return Err(Lag::Behind);
        }
        if now.saturating_sub(since) >= if self.awaits_block { STALLED_AT_FIRST } else { STALLED_AFTER } {
            return Err(Lag::Stalled);
        }
        Ok(())
    }

    /// Whether a program that must ask for the last block should do so now.
    pub fn needs_age(&self, now: Duration) -> bool {
        self.ages.is_none_or(|ages| ages.old_since.is_some() || now >= ages.noted + AGE_LASTS / 10)
    }

    /// Judges a node by the timestamp of its last block. The block must be old by the calendar clock, and also older
    /// than usual by the monotonic clock `now`. So neither a wrong clock nor its correction makes a node look slow.
    pub fn note_age(&mut self, made_seconds: u64, utc_seconds: u64, now: Duration) -> Result<(), Lag> {
        let (age, limit) =
            (now.as_secs().cast_signed().saturating_sub_unsigned(made_seconds), STALLED_AFTER.as_secs());
        let first = Ages { usual: age, greatest: age, period: now, noted: now, old_since: None };
        let ages = self.ages.get_or_insert(first);
        (ages.greatest, ages.noted) = (ages.greatest.max(age), now);
        if now >= ages.period + AGE_LASTS {
            (ages.usual, ages.greatest, ages.period) = (ages.greatest.min(ages.usual + 1), age, now);
        }
        let is_old = utc_seconds.saturating_sub(made_seconds) > limit
            && age > ages.usual.saturating_add_unsigned(limit);
        ages.old_since = is_old.then(|| ages.old_since.unwrap_or(now));
        if ages.old_since.is_some_and(|since| now >= since + AGE_LASTS) { Err(Lag::Slow) } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use super::{Lag::*, *};

    /// The verdict on the last of these pairs of second and DAA score.
    fn after(scores: &[(u64, u64)]) -> Result<(), Lag> {
        let mut progress = Progress::on(Network::Simnet);
        let verdicts =
            scores.iter().map(|(second, score)| progress.note("a", *score, Duration::from_secs(*second)));
        Vec::from_iter(verdicts).pop().unwrap()
    }

    #[test]
    fn a_node_is_stalled_after_30_seconds_until_any_node_is_ahead() {
        assert_eq!(after(&[(100, 500), (129, 500)]), Ok(()));
        assert_eq!(after(&[(100, 500), (129, 500), (130, 500)]), Err(Stalled));
        assert_eq!(after(&[(100, 500), (130, 500), (131, 490), (132, 495)]), Err(Stalled));
        assert_eq!(after(&[(100, 500), (130, 500), (131, 501)]), Ok(()));
        assert_eq!(after(&[(100, 500), (900, 8_500)]), Ok(()), "the program itself was paused");
    }

    #[test]
    fn on_a_public_network_a_program_relies_on_a_node_only_after_a_new_block() {
        let mut progress = Progress::on(Network::Mainnet);
        let mut note =
            |second, score| (progress.note("a", score, Duration::from_secs(second)), progress.awaits_block());

        assert_eq!(
            [note(0, 500), note(4, 500), note(5, 500)],
            [(Ok(()), true), (Ok(()), true), (Err(Stalled), true)]
        );
        assert_eq!([note(6, 501), note(35, 501)], [(Ok(()), false); 2]);
        assert!(!Progress::on(Network::Simnet).awaits_block());
    }

    #[test]
    fn two_stalled_nodes_do_not_vouch_for_each_other() {
        let mut progress = Progress::on(Network::Mainnet);
        let notes = [("a", 0, 500), ("a", 5, 500), ("b", 5, 503), ("b", 10, 503)];

        let verdicts =
            notes.map(|(node, second, score)| progress.note(node, score, Duration::from_secs(second)));

        assert_eq!(verdicts, [Ok(()), Err(Stalled), Ok(()), Err(Stalled)]);
        assert!(progress.awaits_block());
    }

    /// The seconds at which a node is slow. `seen` has its lag, and how far the calendar clock is ahead, at each second.
    fn slow_at(seen: impl Fn(i64) -> (i64, i64)) -> Vec<i64> {
        let mut progress = Progress::on(Network::Simnet);
        let is_slow = |second: &i64| {
            let ((lag, ahead), time) = (seen(*second), 1_800_000_000 + second);
            let [made, utc] = [time - lag, time + ahead].map(i64::cast_unsigned);
            progress.note_age(made, utc, Duration::from_secs(second.cast_unsigned())) == Err(Slow)
        };
        (0..600).filter(is_slow).collect()
    }

    #[test]
    fn a_node_is_slow_soon_after_it_is_30_seconds_behind_until_it_catches_up() {
        for (tenths_lost, ahead, first) in [(9, 0, 150..160), (3, 0, 215..255), (9, 3_600, 150..160)] {
            let lag = |second: i64| {
                if second < 500 { ((second - 100).max(0) * tenths_lost / 10).min(77) } else { 0 }
            };

            let slow = slow_at(|second| (lag(second), ahead));

            assert!(first.contains(&slow[0]), "{tenths_lost}: {}", slow[0]);
            assert_eq!(slow, Vec::from_iter(slow[0]..500));
        }
    }

    #[test]
    fn no_wrong_clock_makes_a_node_slow() {
        let cases: [fn(i64) -> (i64, i64); 5] = [
            |_| (0, 3_600),
            |second| (0, if second < 100 { 0 } else { 3_600 }),
            |second| (second / 20, 0),
            |second| (if second % 10 < 3 && second > 0 { -130 } else { 0 }, 3_600),
            |second| (if second % 10 > 6 { 130 } else { 0 }, 0),
        ];

        assert_eq!(cases.map(|case| slow_at(case).len()), [0; 5]);
    }

    #[test]
    fn a_node_that_goes_back_is_behind_unless_it_has_another_chain() {
        assert_eq!(after(&[(0, 500), (1, 400)]), Ok(()));
        assert_eq!(after(&[(0, 500), (1, 399)]), Err(Behind));
        assert_eq!(after(&[(0, 500), (1, 0), (60, 399)]), Err(Behind));
        assert_eq!(after(&[(0, u64::MAX), (40, 500), (41, 501)]), Ok(()));
    }
}
