//! Says what a list will wait for because of the group's UTXOs.

use igra_api::{InternalFeeBudget, ReserveStatus, UtxoClass, WalletAnswer};
use igra_config::text::plural;
use igra_group::{SOMPI_PER_KAS, Sompi};
use serde::Serialize;

use super::spending::Spending;
use crate::{payments::refills, terminal::duration};

/// Roughly the fee of one payment in a full transaction, and the least for the rest of a list, on a quiet network.
const FEE_OF_PAYMENT: u64 = 100_000;
const FEE_OF_TRANSACTION: Sompi = Sompi(1_000_000);

/// Why some payments of a list cannot be made at once.
#[derive(Debug, Serialize)]
pub struct Wait {
    pub reason: Reason,
    pub message: String,
    /// Whether the list needs `--allow-waiting`.
    #[serde(skip)]
    pub is_shortage: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    Funds,
    SpendingLimit,
    Maturity,
    Consolidation,
    InternalFees,
    Freeze,
    Members,
    Approvals,
    TierWait,
}

pub struct Unpaid<'a> {
    /// The smallest one comes first, because the members pay it as soon as they can.
    amounts: Vec<Sompi>,
    total: Sompi,
    source: &'a str,
    reserve: Option<&'a ReserveStatus>,
}

impl Wait {
    pub fn shortage(reason: Reason, message: String) -> Self {
        Self { reason, message, is_shortage: true }
    }

    pub fn warning(reason: Reason, message: String) -> Self {
        Self { reason, message, is_shortage: false }
    }

    /// Whether the wait ends before the deadline without anybody's help.
    pub fn ends_in_time(&self) -> bool {
        !self.is_shortage && !matches!(self.reason, Reason::Freeze | Reason::Members | Reason::Approvals)
    }
}

impl<'a> Unpaid<'a> {
    /// None if there is nothing to pay.
    pub fn new(mut amounts: Vec<Sompi>, source: &'a str, reserve: Option<&'a ReserveStatus>) -> Option<Self> {
        amounts.sort();
        let total = amounts.iter().copied().reduce(Sompi::saturating_add)?;
        Some(Self { amounts, total, source, reserve })
    }

    /// Finds the earliest time at which the spendable UTXOs cover the list, and what spending them takes.
    pub fn waits(&self, wallet: &WalletAnswer) -> Vec<Wait> {
        let mut count = 0;
        for latest in wallet.utxos.chunk_by(|a, b| a.wait_seconds == b.wait_seconds) {
            count += latest.len();
            let (utxos, funds) = (&wallet.utxos[..count], sum(&wallet.utxos[..count]));
            if funds <= self.total {
                continue;
            }
            let spending = Spending::estimate(&self.amounts, utxos, wallet);
            if funds >= self.total.saturating_add(self.fees(spending)) {
                let deadline = wallet.deadline_seconds.get(self.source).copied();
                let maturity = self.maturity(latest, deadline);
                return maturity.into_iter().chain(consolidation(spending, wallet.internal_fees)).collect();
            }
        }
        let spending = Spending::estimate(&self.amounts, &wallet.utxos, wallet);
        Vec::from_iter(self.missing_funds(sum(&wallet.utxos), spending))
    }

    fn missing_funds(&self, funds: Sompi, spending: Spending) -> Option<Wait> {
        let (total, fees) = (self.total, self.fees(spending));
        let missing =
            total.saturating_add(fees).checked_sub(funds).filter(|missing| *missing > Sompi::ZERO)?;
        let refill =
            self.reserve.map(|it| format!(", and {}", refills::towards(missing, it))).unwrap_or_default();
        let message =
            format!("the list needs {total} and about {fees} for fees, but the group has {funds}{refill}");
        Some(Wait::shortage(Reason::Funds, message))
    }

    fn fees(&self, spending: Spending) -> Sompi {
        let of_utxos =
            spending.input_fees.saturating_add(spending.consolidation_fees).max(FEE_OF_TRANSACTION);
        of_utxos.saturating_add(Sompi(FEE_OF_PAYMENT * self.amounts.len() as u64))
    }

    /// `latest` are the last UTXOs that the list needs.
    fn maturity(&self, latest: &[UtxoClass], deadline_seconds: Option<u64>) -> Option<Wait> {
        let seconds = latest.first().map(|class| class.wait_seconds).filter(|seconds| *seconds > 0)?;
        let are_rewards = latest.iter().any(|class| class.mining_rewards);
        let message = format!(
            "the list waits about {} for {} that are too recent to spend",
            duration(seconds),
            if are_rewards { "mining rewards" } else { "deposits or change" }
        );
        Some(match deadline_seconds.filter(|deadline| seconds >= *deadline).map(duration) {
            None => Wait::warning(Reason::Maturity, message),
            Some(deadline) => Wait::shortage(
                Reason::Maturity,
                format!("{message}, but the deadline of the source {} is {deadline}", self.source),
            ),
        })
    }
}

fn consolidation(spending: Spending, budget: InternalFeeBudget) -> Option<Wait> {
    let Spending { consolidations, consolidation_fees: fees, .. } = spending;
    if consolidations == 0 {
        return None;
    }
    let message = format!(
        "the group's UTXOs are small, so the list needs about {} first, with {fees} in fees",
        plural(consolidations, "consolidation", "consolidations")
    );
    let (max, free) = (budget.max_sompi.0, budget.free_sompi.0);
    if fees <= free {
        return Some(Wait::warning(Reason::Consolidation, message));
    }
    // The margin is for members that choose other UTXOs than the estimate does.
    let enough = max.0.saturating_sub(free.0).saturating_add(fees.0).saturating_add(fees.0 / 4);
    let message = format!(
        "{message}, but the policy's internalFees has {free} left of {max} in {}: raise internalFees.max to {} KAS",
        duration(budget.seconds),
        enough.div_ceil(SOMPI_PER_KAS)
    );
    Some(Wait::shortage(Reason::InternalFees, message))
}

fn sum(utxos: &[UtxoClass]) -> Sompi {
    utxos.iter().map(|class| class.sum_sompi.0).fold(Sompi::ZERO, Sompi::saturating_add)
}

#[cfg(test)]
mod tests {
    use igra_api::Amount;

    use super::{Reason::*, *};
    use crate::payments::lists::spending::tests::wallet;

    const LARGE: [&str; 4] = ["3600", "2700", "1800", "1200"];

    #[test]
    fn a_list_waits_only_for_the_rewards_that_it_needs_and_not_beyond_its_deadline() {
        let wallet = wallet(&[(1, "200", 0), (1, "10000", 600), (1, "10000", 3_600)]);

        let [none, soon, late] = ["150", "4000", "15000"].map(|kas| unpaid(&[kas]).waits(&wallet));

        assert_eq!(kinds(&none), []);
        assert_eq!(kinds(&soon), [(Maturity, false)]);
        assert!(soon[0].message.contains("about 10m for mining rewards"), "{soon:?}");
        assert_eq!(kinds(&late), [(Maturity, true)]);
        assert!(late[0].message.ends_with("the source pool is 30m"), "{late:?}");
    }

    #[test]
    fn consolidations_beyond_internal_fees_are_a_shortage_until_the_limit_is_the_advised_one() {
        // The members consolidate what they can spend, and do not wait for the large reward.
        let mut wallet = wallet(&[(5_400, "1.9", 0), (1, "10000", 600)]);

        let waits = unpaid(&LARGE).waits(&wallet);

        assert_eq!(kinds(&waits), [(InternalFees, true)]);
        let (_, advised) = waits[0].message.split_once("raise internalFees.max to ").unwrap();
        let advised = Amount(Sompi::from_kas(advised.trim_end_matches(" KAS")).unwrap());
        (wallet.internal_fees.max_sompi, wallet.internal_fees.free_sompi) = (advised, advised);
        assert_eq!(kinds(&unpaid(&LARGE).waits(&wallet)), [(Consolidation, false)]);
        wallet.internal_fees.free_sompi = Amount(Sompi(SOMPI_PER_KAS));
        assert_eq!(kinds(&unpaid(&LARGE).waits(&wallet)), [(InternalFees, true)]);
    }

    #[test]
    fn the_fees_of_many_inputs_count_against_the_funds() {
        let list = unpaid(&["50", "49.9"]);

        assert_eq!(kinds(&list.waits(&wallet(&[(1, "100", 0)]))), []);
        assert_eq!(kinds(&list.waits(&wallet(&[(100, "1", 0)]))), [(Funds, true)]);
        assert_eq!(kinds(&list.waits(&wallet(&[]))), [(Funds, true)]);
    }

    fn unpaid(kas: &[&str]) -> Unpaid<'static> {
        Unpaid::new(kas.iter().map(|kas| Sompi::from_kas(kas).unwrap()).collect(), "pool", None).unwrap()
    }

    fn kinds(waits: &[Wait]) -> Vec<(Reason, bool)> {
        waits.iter().map(|wait| (wait.reason, wait.is_shortage)).collect()
    }
}
