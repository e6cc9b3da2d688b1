//! Chooses among Kaspa nodes: a program uses the first one in its list that keeps up with the others.
//!
//! A node lags only behind a node that has both a higher DAA score and a newer last block, and no block counts as newer
//! than the clock. So another node's false score cannot make a node with a recent last block lag.

use std::time::Duration;

/// The time between two surveys, in which a program asks all its nodes for their [`Tip`].
pub const SURVEY_EVERY: Duration = Duration::from_secs(15);
/// How long a survey waits for a connection, and again for the responses.
pub const SURVEY_LIMIT: Duration = Duration::from_secs(10);

const BLOCKS_PER_SECOND: u64 = 10;
/// The lag that the node in use may have. Any other node may have half of it, so that the choice does not flap.
const LAG_SECONDS: u64 = 10;
/// The DAA scores of two nodes that keep up with the same chain differ by at most this.
const SAME_CHAIN: u64 = 600;

/// In how many surveys in a row a node must be the best before a switch. Each switch doubles the number, and each win
/// of the node in use lowers it by one. So a node that looks good but fails in use is tried ever more seldom.
const FEWEST_WINS: u32 = 2;
const MOST_WINS: u32 = 32;

/// The end of a node's chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tip {
    /// The DAA score of the node's virtual block.
    pub daa_score: u64,
    /// The timestamp of its last block, in seconds since 1970.
    pub made_seconds: u64,
}

/// Chooses the Kaspa node to use, from the results of successive surveys.
#[derive(Clone, Debug, Default)]
pub struct Choice {
    rival: Option<Rival>,
    /// How many wins beyond [`FEWEST_WINS`] the next switch needs.
    extra_wins: u32,
}

/// The best node of the last survey, if it is not the node in use.
#[derive(Clone, Copy, Debug)]
struct Rival {
    position: usize,
    daa_score: u64,
    wins: u32,
}

impl Choice {
    /// Records the result of a survey, and returns the position of the node to switch to, if any. `tips` has the order
    /// of the list, with `None` for a node that is not usable.
    pub fn note(&mut self, tips: &[Option<Tip>], in_use: usize, utc_seconds: u64) -> Option<usize> {
        let before = self.rival.take();
        let (position, Tip { daa_score, .. }) = best(tips, in_use, utc_seconds)?;
        if position == in_use {
            self.extra_wins = self.extra_wins.saturating_sub(1);
            return None;
        }
        // A stalled node looks good for a while, so a win counts only with a new block.
        let before = before.filter(|rival| rival.position == position && rival.daa_score < daa_score);
        let (wins, needed) = (before.map_or(1, |rival| rival.wins + 1), FEWEST_WINS + self.extra_wins);
        if wins < needed {
            self.rival = Some(Rival { position, daa_score, wins });
            return None;
        }
        self.extra_wins = MOST_WINS.min(2 * needed) - FEWEST_WINS;
        Some(position)
    }
}

impl Tip {
    fn lags_behind(self, other: Self, seconds: u64, utc_seconds: u64) -> bool {
        other.daa_score.saturating_sub(self.daa_score) > seconds * BLOCKS_PER_SECOND
            && other.made_seconds.min(utc_seconds).saturating_sub(self.made_seconds) > seconds
    }
}

/// The first node that keeps up. If such nodes are on different chains, it is the first node on the most common chain.
fn best(tips: &[Option<Tip>], in_use: usize, utc_seconds: u64) -> Option<(usize, Tip)> {
    let usable = || tips.iter().enumerate().filter_map(|(position, tip)| Some((position, (*tip)?)));
    let keeps_up = |&(position, tip): &(usize, Tip)| {
        let seconds = if position == in_use { LAG_SECONDS } else { LAG_SECONDS / 2 };
        !usable().any(|(_, other)| tip.lags_behind(other, seconds, utc_seconds))
    };
    let good = Vec::from_iter(usable().filter(keeps_up));
    let dissenters = |&(_, tip): &(usize, Tip)| {
        good.iter().filter(|(_, other)| other.daa_score.abs_diff(tip.daa_score) > SAME_CHAIN).count()
    };
    good.iter().copied().min_by_key(dissenters)
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, option, prelude::*};

    use super::*;

    const NOON: u64 = 1_800_000_000;
    const SURVEYS: u64 = 100;

    #[test]
    fn a_program_returns_to_its_first_node_at_the_second_survey() {
        assert_eq!(switches(1, |now| vec![lagging(now, 2), lagging(now, 0)]), [(15, 0)]);
    }

    #[test]
    fn a_node_that_lags_is_left_for_the_first_good_spare() {
        let tips = |now| vec![lagging(now, 45), None, lagging(now, 20), lagging(now, 1), lagging(now, 0)];

        assert_eq!(switches(0, tips), [(15, 3)]);
    }

    #[test]
    fn a_node_that_lags_a_little_is_neither_left_nor_returned_to() {
        for in_use in [0, 1] {
            assert_eq!(switches(in_use, |now| vec![lagging(now, 8), lagging(now, 0)]), []);
        }
    }

    #[test]
    fn a_program_does_not_return_to_a_stalled_node() {
        assert_eq!(switches(1, |_| vec![lagging(NOON, 1), lagging(NOON, 0)]), []);
    }

    #[test]
    fn a_clock_that_is_ahead_hides_no_lag() {
        assert_eq!(switches(0, |now| vec![lagging(now - 900, 45), lagging(now - 900, 0)]), [(15, 1)]);
    }

    #[test]
    fn a_first_node_with_another_chain_is_outvoted_by_two_spares() {
        for score in [0, u64::MAX] {
            let other_chain = |now| Some(Tip { daa_score: score, made_seconds: now });

            assert_eq!(
                switches(0, |now| vec![other_chain(now), lagging(now, 1), lagging(now, 0)]),
                [(15, 1)]
            );
        }
    }

    #[test]
    fn a_node_that_looks_good_but_fails_in_use_is_tried_ever_more_seldom() {
        let mut choice = Choice::default();
        let is_tried = |survey: &u64| {
            let now = NOON + survey * SURVEY_EVERY.as_secs();
            choice.note(&[lagging(now, 0); 2], 1, now).is_some()
        };

        assert_eq!(Vec::from_iter((1..SURVEYS).filter(is_tried)), [2, 6, 14, 30, 62, 94]);
    }

    proptest! {
        #[test]
        fn no_spare_keeps_a_program_from_a_good_first_node(
            in_use in 0..2_usize,
            claims in vec(option::of(any::<(u64, u64)>()), SURVEYS as usize),
        ) {
            let claim = |now: u64| claims[((now - NOON) / SURVEY_EVERY.as_secs()) as usize];
            let spare = |now| claim(now).map(|(daa_score, made_seconds)| Tip { daa_score, made_seconds });

            let made = switches(in_use, |now| vec![lagging(now, 1), spare(now)]);

            prop_assert_eq!(made, Vec::from_iter((in_use == 1).then_some((15_u64, 0_usize))));
        }

        #[test]
        fn with_steady_lags_a_program_ends_near_the_best_node_and_stays(
            in_use in 0..4_usize,
            lags in vec(option::of(0..40_u64), 4),
        ) {
            let made = switches(in_use, |now| lags.iter().map(|lag| lagging(now, (*lag)?)).collect());

            let last = made.last().map_or(in_use, |(_, position)| *position);
            let most = lags.iter().flatten().min().map(|least| least + LAG_SECONDS);
            prop_assert!(made.len() <= 1);
            prop_assert!(lags[last] <= most && lags[last].is_some() == most.is_some());
        }
    }

    /// The switches of a program, each with its second. `tips` has the survey at a time.
    fn switches(mut in_use: usize, tips: impl Fn(u64) -> Vec<Option<Tip>>) -> Vec<(u64, usize)> {
        let (mut choice, mut made) = (Choice::default(), Vec::new());
        for second in (0..SURVEYS).map(|survey| survey * SURVEY_EVERY.as_secs()) {
            if let Some(position) = choice.note(&tips(NOON + second), in_use, NOON + second) {
                in_use = position;
                made.push((second, position));
            }
        }
        made
    }

    fn lagging(now: u64, seconds: u64) -> Option<Tip> {
        Some(Tip { daa_score: (now - seconds) * BLOCKS_PER_SECOND, made_seconds: now - seconds })
    }
}
