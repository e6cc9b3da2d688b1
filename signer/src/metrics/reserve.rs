//! The gauges of the group's reserve. They are there only while the policy has one.

use igra_api::{ReserveFunds, ReserveStatus};
use igra_core::UnixSeconds;
use prometheus::{IntGaugeVec, Registry};

use super::{
    OptionalGauge,
    build::{gauges, number},
};

type FundsValue = fn(ReserveFunds) -> Option<u64>;

/// The name, the help and the value of each gauge that comes from a read of the UTXOs.
const FUNDS: [(&str, &str, FundsValue); 6] = [
    ("igra_reserve_balance_sompi", "The balance of the reserve address.", |it| Some(it.balance_sompi.0.0)),
    ("igra_reserve_available_sompi", "How much refills can bring now.", |it| Some(it.available_sompi.0.0)),
    (
        "igra_reserve_cold_balance_sompi",
        "The balance of the cold address. Anyone can send small amounts there.",
        |it| Some(it.cold_balance_sompi.0.0),
    ),
    (
        "igra_reserve_next_refill_timestamp_seconds",
        "When the next refill is possible. Absent if the reserve holds too little.",
        |it| Some(it.next_refill?.0),
    ),
    (
        "igra_reserve_recovery_timestamp_seconds",
        "When the recovery threshold of owners can first spend a cold UTXO of at least 1 KAS. Absent if it \
         never can.",
        |it| Some(it.recovery_at?.0),
    ),
    (
        "igra_reserve_read_timestamp_seconds",
        "When the signer last read the reserve's UTXOs. The values that depend on them are absent before the \
         first read.",
        |it| Some(it.read_at.0),
    ),
];

pub(crate) struct ReserveGauges {
    funds: [(OptionalGauge, FundsValue); FUNDS.len()],
    stale: OptionalGauge,
    shortfall: OptionalGauge,
    uncovered: OptionalGauge,
    marks: IntGaugeVec,
    spends: IntGaugeVec,
}

impl ReserveGauges {
    pub(crate) fn new(registry: &Registry) -> Self {
        let optional = |name, help| OptionalGauge::new(registry, name, help);
        Self {
            funds: FUNDS.map(|(name, help, value)| (optional(name, help), value)),
            stale: optional(
                "igra_reserve_stale",
                "1 while the reserve's balances are not current. The health check `reserve` says why.",
            ),
            shortfall: optional(
                "igra_reserve_shortfall_sompi",
                "How much the group lacks for the waiting payments that refills can cover.",
            ),
            uncovered: optional(
                "igra_reserve_uncovered_payments",
                "Waiting payments that refills cannot cover before their deadline.",
            ),
            marks: gauges(
                registry,
                "reserve_mark_sompi",
                "The policy's `mark` for the group's balance: `low`, `target` or `high`.",
                &["mark"],
            ),
            spends: gauges(
                registry,
                "reserve_last_spend_timestamp_seconds",
                "The time of the last spend of this `kind` that the signer has seen since it started, or 0.",
                &["kind"],
            ),
        }
    }

    pub(crate) fn show(
        &self,
        status: &ReserveStatus,
        uncovered: usize,
        spends: &[(&str, Option<UnixSeconds>)],
    ) {
        for (gauge, value) in &self.funds {
            gauge.set(status.funds.and_then(value));
        }
        self.stale.set(Some(status.stale.is_some().into()));
        self.shortfall.set(Some(status.shortfall_sompi.0.0));
        self.uncovered.set(Some(uncovered as u64));
        for (mark, amount) in
            [("low", status.low_sompi), ("target", status.target_sompi), ("high", status.high_sompi)]
        {
            self.marks.with_label_values(&[mark]).set(number(amount.0.0));
        }
        for (kind, at) in spends {
            self.spends.with_label_values(&[*kind]).set(at.map_or(0, |at| number(at.0)));
        }
    }

    pub(crate) fn hide(&self) {
        let funds = self.funds.iter().map(|(gauge, _)| gauge);
        funds.chain([&self.stale, &self.shortfall, &self.uncovered]).for_each(|gauge| gauge.set(None));
        self.marks.reset();
        self.spends.reset();
    }
}
