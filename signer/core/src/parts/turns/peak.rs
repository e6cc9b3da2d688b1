//! Remembers the highest recent demand, so that the pool of UTXOs does not shrink between two bursts of payments.

/// A peak counts for one to two periods. A period is so many times the depth `coin`: ten minutes on mainnet.
const PERIOD_CYCLES: u64 = 60;

/// The most payments that the group has lately had to make within depth `coin`.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Peak {
    pub payments: usize,
    /// The highest demand of the present period, and of the one before it.
    periods: [usize; 2],
    period: u64,
}

impl Peak {
    pub(crate) fn note(&mut self, payments: usize, daa_score: u64, coin_depth: u64) {
        let period = daa_score / coin_depth.max(1) / PERIOD_CYCLES;
        let [present, before] = self.periods;
        self.periods = match period.saturating_sub(self.period) {
            0 => [present.max(payments), before],
            1 => [payments, present],
            2.. => [payments, 0],
        };
        (self.period, self.payments) = (period.max(self.period), self.periods[0].max(self.periods[1]));
    }
}
