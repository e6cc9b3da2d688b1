//! Arranges UTXOs into transactions whose amounts, fees and destination an offline signer can trust.
//!
//! A signature covers the amount of its own input only, and an offline signer cannot look up the others. A file that
//! understates one input could therefore turn the other inputs into a fee. So a UTXO of at least [`SPENT_ALONE`] always
//! has a transaction of its own, and only smaller ones are combined.

use std::{cmp::Reverse, collections::BTreeMap};

use igra_group::{Sompi, Wallet};
use igra_tx::{Coin, FeeRate, Script};

use super::{Input, MAX_GRAMS, MAX_INPUTS, SMALLEST_PART, SigningFile, Spend, Timelock};

const SPENT_ALONE: Sompi = Sompi(20_000_000);

/// The transactions for a signing file, and the UTXOs that they leave.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    pub spends: Vec<Spend>,
    /// UTXOs that cannot pay their fee and still fill an output, even together.
    pub too_small: Vec<Input>,
    /// The number of UTXOs that must wait for another file, because this one is full.
    pub postponed: usize,
    /// UTXOs of a reserve that are too young: recent mining rewards, and those that a recovery cannot spend yet.
    pub immature: Vec<Coin>,
}

/// Why the totals of a signing file could mislead the person who signs. Transactions are numbered from 1.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Misleading {
    /// The fee may be higher than the file says.
    #[error("transaction {0} combines a UTXO of {least} or more with others, which could hide a large fee", least = SPENT_ALONE)]
    Combined(usize),
    /// A file has one destination.
    #[error("transaction {0} pays another address than transaction 1")]
    OtherDestination(usize),
}

/// The parameters that all transactions of a plan share.
pub(crate) struct Terms<'a> {
    pub wallet: &'a Wallet,
    pub timelock: Option<Timelock>,
    pub to: &'a Script,
    pub rate: FeeRate,
    /// The smallest output.
    pub least: Sompi,
}

impl SigningFile {
    /// Checks that the transactions are arranged as in a [`Plan`].
    pub(crate) fn check_arrangement(&self) -> Result<(), Misleading> {
        for (number, spend) in (1..).zip(&self.spends) {
            if spend.inputs.len() > 1 && spend.inputs.iter().any(|input| input.amount >= SPENT_ALONE) {
                return Err(Misleading::Combined(number));
            }
            if spend.to != self.spends[0].to {
                return Err(Misleading::OtherDestination(number));
            }
        }
        Ok(())
    }
}

impl Terms<'_> {
    /// The largest UTXOs come first. Small UTXOs of different addresses are combined only if they cannot be sent
    /// otherwise.
    pub(crate) fn plan(&self, mut inputs: Vec<Input>) -> Plan {
        inputs.sort_by_key(|input| Reverse(input.amount));
        let mut plan = Plan { postponed: inputs.len().saturating_sub(MAX_INPUTS), ..Plan::default() };
        let mut small: BTreeMap<Vec<u8>, Vec<Input>> = BTreeMap::new();
        for input in inputs.into_iter().take(MAX_INPUTS) {
            if input.amount <= self.fee(self.grams_alone(&input)) {
                plan.too_small.push(input);
            } else if input.amount >= SPENT_ALONE {
                plan.too_small.extend(self.combine(&[input], &mut plan.spends));
            } else {
                small.entry(input.redeem_script.clone()).or_default().push(input);
            }
        }
        let rest = Vec::from_iter(small.values().flat_map(|inputs| self.combine(inputs, &mut plan.spends)));
        plan.too_small.extend(self.combine(&rest, &mut plan.spends));
        plan
    }

    /// Sends exactly this amount from the largest UTXOs, if they suffice. The last transaction always has a remainder.
    pub(crate) fn plan_part(&self, mut inputs: Vec<Input>, amount: Sompi) -> Option<Plan> {
        inputs.sort_by_key(|input| Reverse(input.amount));
        let after_fee = |draft: &Spend| draft.total().0.saturating_sub(self.fee(draft.grams(self.wallet)).0);
        let (mut plan, mut missing, least) = (Plan::default(), amount.0, SMALLEST_PART.0);
        for input in inputs.into_iter().take(MAX_INPUTS) {
            let whole = self.spend(vec![input]);
            let split = Spend { remainder: Some(Sompi::ZERO), ..whole.clone() };
            let (all, divisible) = (after_fee(&whole), after_fee(&split));
            let part =
                |sent: u64| Spend { amount: Sompi(sent), remainder: Some(Sompi(divisible - sent)), ..split };
            // Both the remainder and the amount that is left for the next UTXO must fill an output.
            let (most, wanted) = (divisible.saturating_sub(least), missing.checked_sub(least)?);
            if missing <= most {
                plan.spends.push(part(missing));
                return Some(plan);
            }
            let spend =
                if all <= wanted { Spend { amount: Sompi(all), ..whole } } else { part(most.min(wanted)) };
            if spend.amount < SMALLEST_PART {
                return None;
            }
            missing -= spend.amount.0;
            plan.spends.push(spend);
        }
        None
    }

    /// Adds as few transactions as can spend these inputs. Returns the inputs that do not fill an output.
    fn combine(&self, inputs: &[Input], spends: &mut Vec<Spend>) -> Vec<Input> {
        let Some(heaviest) = inputs.iter().max_by_key(|input| input.redeem_script.len()) else {
            return Vec::new();
        };
        let each = MAX_GRAMS / self.grams_alone(heaviest);
        let mut left = Vec::new();
        for part in inputs.chunks(each as usize) {
            let draft = self.spend(part.to_vec());
            match draft.total().checked_sub(self.fee(draft.grams(self.wallet))) {
                Some(amount) if amount >= self.least => spends.push(Spend { amount, ..draft }),
                Some(_) | None => left.extend(draft.inputs),
            }
        }
        left
    }

    fn grams_alone(&self, input: &Input) -> u64 {
        self.spend(vec![input.clone()]).grams(self.wallet)
    }

    fn fee(&self, grams: u64) -> Sompi {
        Sompi(grams.saturating_mul(self.rate.get()))
    }

    fn spend(&self, inputs: Vec<Input>) -> Spend {
        Spend { inputs, to: self.to.clone(), amount: Sompi::ZERO, timelock: self.timelock, remainder: None }
    }
}
