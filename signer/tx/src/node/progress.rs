//! Notices a Kaspa node that stands still or goes backwards. Such a node says for eleven minutes that it is synced.

use std::time::Duration;

/// Kaspa makes ten blocks a second, so the network never pauses for so long. The text of [`Lag::Stalled`] repeats it.
const STALLED_AFTER: Duration = Duration::from_secs(30);

/// Two nodes that work differ by less than this, in DAA score.
const IN_STEP: u64 = 100;

/// If a synced node lacks an hour, it has another chain, for example that of a test network that began anew. In DAA
/// score.
pub const OTHER_CHAIN: u64 = 36_000;

/// How far the chain has come, according to all nodes that a program has asked. So a spare is taken only if it is ahead.
#[derive(Clone, Copy, Debug, Default)]
pub struct Progress {
    /// The highest DAA score, and when it was first seen.
    highest: Option<(u64, Duration)>,
}

/// Why a synced node is of no use. The text follows the node's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Lag {
    #[error("has received no new block for 30 seconds: check its peers, or restart it")]
    Stalled,
    #[error("is behind the chain that was seen before: wait until it catches up, or add another node")]
    Behind,
}

impl Progress {
    /// Judges the DAA score of a node that says that it is synced. `now` is the time since any fixed moment.
    pub fn note(&mut self, daa_score: u64, now: Duration) -> Result<(), Lag> {
        let is_ahead =
            |(highest, _): &(u64, _)| highest.checked_sub(daa_score).is_none_or(|lack| lack > OTHER_CHAIN);
        let (highest, since) =
            *self.highest.insert(self.highest.filter(|it| !is_ahead(it)).unwrap_or((daa_score, now)));
        if highest - daa_score > IN_STEP {
            return Err(Lag::Behind);
        }
        if now.saturating_sub(since) >= STALLED_AFTER {
            return Err(Lag::Stalled);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::{Lag::*, *};

    /// The verdict on the last of these pairs of second and DAA score.
    fn after(scores: &[(u64, u64)]) -> Result<(), Lag> {
        let mut progress = Progress::default();
        let verdicts =
            scores.iter().map(|(second, score)| progress.note(*score, Duration::from_secs(*second)));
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
    fn a_node_that_goes_back_is_behind_unless_it_has_another_chain() {
        assert_eq!(after(&[(0, 500), (1, 400)]), Ok(()));
        assert_eq!(after(&[(0, 500), (1, 399)]), Err(Behind));
        assert_eq!(after(&[(0, 500), (1, 0), (60, 399)]), Err(Behind));
        assert_eq!(after(&[(0, u64::MAX), (40, 500), (41, 501)]), Ok(()));
    }
}
