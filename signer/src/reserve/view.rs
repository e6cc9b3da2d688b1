//! Derives the reserve's status, and the refill that a payment waits for, from this member's last read of the reserve.

use std::sync::Arc;

use igra_api::{Amount, Refill, RefillState, ReserveFunds, ReserveStatus};
use igra_core::{Demand, Explanation, Reason, SessionView, Shortage, UnixSeconds};
use igra_group::{SOMPI_PER_KAS, Sompi};
use igra_scripts::reserve::{DAA_PER_SECOND, Outlook, Reserve};
use igra_status::Finding;
use igra_tx::Coin;

use super::spends::Spends;
use crate::date::time;

/// Anybody can pay the cold address, so a smaller amount does not count as a lock.
const LEAST_LOCKED: Sompi = Sompi(SOMPI_PER_KAS);
/// Nor does less than this fraction of the reserve's balance count as a lock, because a lock empties the reserve.
const LEAST_LOCKED_FRACTION: u64 = 1_000;
/// A reading of this age is out of date even if no read has failed. It exceeds the longest pause between reads.
const STALE_AFTER_SECONDS: u64 = 90;

/// All that this member knows of the reserve. It is cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct View {
    pub(super) descriptor: Arc<Reserve>,
    pub(super) marks: Marks,
    pub(super) wallet: Arc<GroupDemand>,
    pub(super) reading: Option<Arc<Reading>>,
    pub(super) failure: Option<String>,
    pub(super) spends: Spends,
}

/// The balances between which the policy keeps the group.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Marks {
    pub low: Sompi,
    pub target: Sompi,
    pub high: Sompi,
    pub least_surplus: Option<Sompi>,
}

#[derive(Debug, Default)]
pub(crate) struct GroupDemand {
    pub demand: Demand,
    /// The depth at which the group can spend a refill.
    pub deposit_depth: u64,
}

#[derive(Debug)]
pub(super) struct Reading {
    funds: ReserveFunds,
    outlook: Outlook,
}

impl View {
    pub(super) fn new(descriptor: Reserve, marks: Marks) -> Self {
        let (wallet, reading, failure, spends) = Default::default();
        Self { descriptor: Arc::new(descriptor), marks, wallet, reading, failure, spends }
    }

    pub(crate) fn status(&self, now: UnixSeconds) -> ReserveStatus {
        let Marks { low, target, high, least_surplus } = self.marks;
        let demand = &self.wallet.demand;
        let waiting = self.covered(now).fold(demand.affordable, Sompi::saturating_add);
        let mut status = ReserveStatus::new((*self.descriptor).clone(), [low, target, high].map(Amount));
        status.least_surplus_sompi = least_surplus.map(Amount);
        status.waiting_sompi = Amount(waiting);
        status.shortfall_sompi = Amount(waiting.checked_sub(demand.payable).unwrap_or_default());
        status.spare_sompi = Some(Amount(demand.spare));
        status.largest_open_event = demand.largest_open;
        status.funds = self.reading.as_ref().map(|reading| reading.funds);
        status.stale = self.current(now).err().map(str::to_owned);
        status
    }

    /// The number of waiting payments that refills cannot cover before their deadline.
    pub(super) fn uncovered(&self, now: UnixSeconds) -> usize {
        self.wallet.demand.larger.len() - self.covered(now).count()
    }

    /// None unless the payment waits for funds. The payment of a surplus to the reserve gets no refill.
    pub(crate) fn refill(&self, payment: &SessionView, now: UnixSeconds) -> Option<Refill> {
        let Some(Shortage::Missing { most, .. }) = &payment.shortage else { return None };
        let is_waiting = payment.denial.is_none() && payment.accepted_daa.is_none();
        if !is_waiting || payment.recipient == Some(self.descriptor.address()) {
            return None;
        }
        Some(self.forecast(payment.amount?.checked_sub(*most)?, payment.deadline, now))
    }

    /// Adds the refill to the explanation of a payment that waits for funds.
    pub(crate) fn explain(&self, payment: &SessionView, explanation: &mut Explanation, now: UnixSeconds) {
        if explanation.reason == Reason::FundsMissing
            && let Some(refill) = self.refill(payment, now)
        {
            explanation.text = self.explained(&explanation.text, refill, now);
        }
    }

    /// `advice` asks for a deposit, which is needless if the same refill covers all waiting payments.
    pub(super) fn explained(&self, advice: &str, refill: Refill, now: UnixSeconds) -> String {
        let (own, all) = (sentence(refill, now), self.status(now).shortfall_sompi.0);
        if refill.state != RefillState::Expected {
            return format!("{advice} {own}");
        }
        let others = format!("Other payments may get those funds first. Together they lack {all}");
        match self.forecast(all, None, now).at {
            None => format!("{advice} {own} {others}, which is more than the reserve can refill."),
            Some(at) if Some(at) > refill.at => {
                format!("{advice} {own} {others}, which refills can bring by {}.", time(at))
            }
            Some(_) => format!("The payment waits for a refill, and then continues automatically. {own}"),
        }
    }

    /// The amounts of the payments that need refills, and can get them. Without a current reading all of them count, so
    /// that a failing read holds back no refill.
    fn covered(&self, now: UnixSeconds) -> impl Iterator<Item = Sompi> {
        let demand = &self.wallet.demand;
        demand.larger.iter().filter_map(move |(amount, deadline)| {
            let refill =
                self.forecast(amount.checked_sub(demand.payable).unwrap_or_default(), *deadline, now);
            matches!(refill.state, RefillState::Expected | RefillState::Unknown).then_some(*amount)
        })
    }

    pub(super) fn forecast(&self, missing: Sompi, deadline: Option<UnixSeconds>, now: UnixSeconds) -> Refill {
        let refill = |state, at| Refill::new(state, Amount(missing), at);
        let Ok(Reading { funds, outlook }) = self.current(now) else {
            return refill(RefillState::Unknown, None);
        };
        let Some(arrival) = outlook.arrival(missing) else { return refill(RefillState::Never, None) };
        let [at, spendable] = [arrival, arrival.saturating_add(self.wallet.deposit_depth)]
            .map(|score| time_of(score, funds.daa_score, funds.read_at));
        let is_late = deadline.is_some_and(|deadline| deadline < spendable);
        refill(if is_late { RefillState::TooLate } else { RefillState::Expected }, Some(at))
    }

    /// The last reading, or why it cannot be relied on.
    fn current(&self, now: UnixSeconds) -> Result<&Reading, &str> {
        match (self.failure.as_deref(), self.reading.as_deref()) {
            (Some(failure), _) => Err(failure),
            (None, None) => Err("the UTXOs have not been read yet"),
            (None, Some(old)) if now.0.saturating_sub(old.funds.read_at.0) > STALE_AFTER_SECONDS => {
                Err("the Kaspa node is slow to send the UTXOs")
            }
            (None, Some(reading)) => Ok(reading),
        }
    }
}

impl Reading {
    pub(super) fn of(reserve: &Reserve, mut utxos: Vec<Coin>, daa_score: u64, now: UnixSeconds) -> Self {
        let is_cold = |utxo: &Coin| utxo.script == *reserve.cold_script();
        let cold = utxos.iter().filter(|utxo| is_cold(utxo));
        let cold_balance = cold.fold(Sompi::ZERO, |sum, utxo| sum.saturating_add(utxo.amount));
        utxos.retain(|utxo| !is_cold(utxo) || utxo.amount >= LEAST_LOCKED);
        let outlook = reserve.outlook(&utxos, daa_score);
        let time = |score| time_of(score, daa_score, now);
        let funds = ReserveFunds::new(
            now,
            daa_score,
            Amount(outlook.balance),
            Amount(outlook.available),
            outlook.next_refill.map(time),
            Amount(cold_balance),
            outlook.recovery_at.map(time),
        );
        Self { funds, outlook }
    }
}

/// The reserve's worst problem, for `/health` and the group's web page.
pub(crate) fn finding(status: &ReserveStatus) -> Option<Finding> {
    let locked = status.funds.and_then(|funds| {
        let least = LEAST_LOCKED.max(Sompi(funds.balance_sompi.0.0 / LEAST_LOCKED_FRACTION));
        (funds.cold_balance_sompi.0 >= least).then_some(funds.cold_balance_sompi)
    });
    let stale = status.stale.clone().map(|cause| Finding::ReserveStale { cause });
    locked.map(|cold| Finding::ReserveLocked { amount: cold.0 }).or(stale)
}

fn sentence(Refill { state, missing_sompi: missing, at, .. }: Refill, now: UnixSeconds) -> String {
    match (state, at) {
        (RefillState::Expected, Some(at)) if at <= now => {
            format!("The reserve can refill the missing {missing} now, if the refill job is running.")
        }
        (RefillState::Expected, Some(at)) => {
            format!("The reserve can refill the missing {missing} by {} at the earliest.", time(at))
        }
        (RefillState::TooLate, Some(at)) => format!(
            "The reserve cannot refill the missing {missing} before {}, which is too late for the request's deadline.",
            time(at)
        ),
        (RefillState::Never, _) => {
            format!("The reserve can never refill the missing {missing}, because it holds too little.")
        }
        _ => "This member cannot read the reserve now, so it cannot say when a refill comes.".to_owned(),
    }
}

/// When the chain reaches or reached a DAA score, if it has the score `known` at the time `at`.
fn time_of(score: u64, known: u64, at: UnixSeconds) -> UnixSeconds {
    let (ahead, behind) = (score.saturating_sub(known), known.saturating_sub(score));
    UnixSeconds(at.0.saturating_add(ahead.div_ceil(DAA_PER_SECOND)).saturating_sub(behind / DAA_PER_SECOND))
}
