//! Warns before UTXOs arrive faster than the policy lets the group consolidate them.

use igra_api::{WalletActivity, WalletAnswer, routes};
use igra_group::{SOMPI_PER_KAS, Sompi};

use crate::{
    connect::{Signer, first_answer},
    terminal::duration,
};

/// UTXOs that arrive in fewer periods in a row are a batch, and have no rate.
const LEAST_PERIODS: usize = 4;
/// The warning begins when consolidations need this share of `internalFees`.
const WARN_AT_PERCENT: u128 = 90;
/// The advised limit, as a share of what consolidations need.
const ADVISED_PERCENT: u128 = 125;

/// None also if no member can tell.
pub(super) async fn warning(signers: &mut [Signer]) -> Option<String> {
    let activity = first_answer(signers, routes::WALLET_ACTIVITY, &()).await.ok()?;
    let growth = Growth::of(&activity)?;
    growth.warning(&first_answer(signers, routes::WALLET, &()).await.ok()?)
}

/// The rate at which the wallet gains UTXOs if the group consolidates none.
struct Growth {
    utxos: u128,
    seconds: u128,
}

impl Growth {
    /// Looks back to the last period without arrivals. Their median ignores a batch. Payments count with their sum,
    /// because one payout may spend the UTXOs of a day.
    fn of(activity: &WalletActivity) -> Option<Self> {
        let steady = Vec::from_iter(activity.periods.iter().take_while(|period| period.received > 0));
        if steady.len() < LEAST_PERIODS {
            return None;
        }
        let mut received = Vec::from_iter(steady.iter().map(|period| period.received));
        received.sort_unstable();
        let (median, periods) = (u128::from(received[(received.len() - 1) / 2]), steady.len() as u128);
        let spent: u128 =
            steady.iter().map(|period| u128::from(period.spent.saturating_sub(period.change))).sum();
        let seconds = u128::from(activity.period_seconds.max(1)) * periods;
        Some(Self { utxos: (median * periods).checked_sub(spent)?, seconds })
    }

    fn warning(&self, wallet: &WalletAnswer) -> Option<String> {
        let (max, seconds) = (wallet.internal_fees.max_sompi.0, wallet.internal_fees.seconds);
        let fee_of_utxo = wallet.consolidation_fee_sompi.0.0 / (wallet.most_inputs.max(2) as u64 - 1);
        let over_window = |count: u128| count.saturating_mul(u128::from(seconds)) / self.seconds;
        let fees = over_window(self.utxos.saturating_mul(u128::from(fee_of_utxo)));
        let fees = Sompi(u64::try_from(fees).unwrap_or(u64::MAX));
        if u128::from(fees.0) * 100 <= u128::from(max.0) * WARN_AT_PERCENT {
            return None;
        }
        Some(format!(
            "about {} more UTXOs arrive in {} than payments spend. Consolidating them costs {fees}, and the \
             policy's internalFees allows {max}: raise internalFees.max to {} KAS",
            over_window(self.utxos),
            duration(seconds),
            (u128::from(fees.0) * ADVISED_PERCENT / 100).div_ceil(u128::from(SOMPI_PER_KAS))
        ))
    }
}

#[cfg(test)]
mod tests {
    use igra_api::ActivityPeriod;
    use serde_json::{from_value, json};

    use super::*;

    /// The rewards of an hour for 1 % of the network.
    const POOL: u64 = 360;

    #[test]
    fn a_new_pool_is_warned_after_four_hours_and_the_advised_limit_ends_the_warning() {
        let hours = [POOL, POOL, POOL, POOL, 0, 1];

        let warning = warned(&hours, 0, 10).unwrap();

        assert!(warning.starts_with("about 8640 more UTXOs arrive in 1day"), "{warning}");
        assert!(warning.ends_with("raise internalFees.max to 37 KAS"), "{warning}");
        assert_eq!(warned(&hours, 0, 37), None);
    }

    #[test]
    fn the_warning_comes_before_the_limit_is_reached() {
        assert_eq!(warned(&[105; 24], 0, 10), None);
        assert!(warned(&[115; 24], 0, 10).is_some());
    }

    #[test]
    fn a_batch_of_deposits_is_no_rate() {
        assert_eq!(warned(&[9_000, 9_000, 9_000, 0], 0, 10), None);
        assert_eq!(warned(&[9_000, 9_000, 3, 2, 0], 0, 10), None);
        assert_eq!(warned(&[0, POOL, POOL, POOL, POOL], 0, 10), None);
    }

    #[test]
    fn utxos_that_a_daily_payout_spends_need_no_consolidation() {
        assert_eq!(warned(&[POOL; 24], 8_000, 10), None);
        assert_eq!(warned(&[POOL; 24], 9_000, 10), None);
        assert!(warned(&[POOL; 24], 2_000, 10).is_some());
    }

    /// `received` has the arrivals of each hour, the newest one first. Payments spend UTXOs only in that hour.
    fn warned(received: &[u64], spent: u64, max_kas: u64) -> Option<String> {
        let mut periods =
            Vec::from_iter(received.iter().map(|received| ActivityPeriod::new(*received, 0, 0)));
        periods[0].spent = spent;
        let wallet = json!({
            "utxos": [], "mostInputs": 64, "inputFeeSompi": "330000", "consolidationFeeSompi": "21200000",
            "internalFees": {"maxSompi": (max_kas * SOMPI_PER_KAS).to_string(), "seconds": 86_400, "freeSompi": "0"},
            "deadlineSeconds": {},
        });
        Growth::of(&WalletActivity::new(3_600, periods))?
            .warning(&from_value::<WalletAnswer>(wallet).unwrap())
    }
}
