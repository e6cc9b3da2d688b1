//! Computes the most that a thief with all online keys can get out of a reserve.
//!
//! Each UTXO that a refill spends during a window existed before that window, and its remainder must wait for another
//! one. So the refills of any window release at most the share of its opening balance, however many UTXOs there are.

use igra_group::Sompi;

use super::{DAA_PER_DAY, Reserve, Share};

/// The most that refills release, including their fees. The group's own balance and the fees of locks come on top.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Bound {
    /// Before anybody can react.
    pub at_once: Sompi,
    /// In any 24 hours, including `at_once`.
    pub per_day: Sompi,
}

impl Reserve {
    /// The bound for a reserve with this balance.
    pub fn bound(&self, balance: Sompi) -> Bound {
        Bound { at_once: self.most_released(balance, 1), per_day: self.most_released(balance, DAA_PER_DAY) }
    }

    /// The most that refills release of a balance during so many consecutive DAA scores, including their fees. A span
    /// of 0 counts as 1.
    pub fn most_released(&self, balance: Sompi, span_daa: u64) -> Sompi {
        let points = u128::from(self.parameters.share.basis_points());
        let mut left = balance.0;
        for _ in 0..span_daa.max(1).div_ceil(self.parameters.window_daa) {
            // With the script's coarser rounding, a smaller refill now could allow slightly more in total.
            match (u128::from(left) * points / u128::from(Share::WHOLE)) as u64 {
                0 => break,
                released => left -= released,
            }
        }
        Sompi(balance.0 - left)
    }
}
