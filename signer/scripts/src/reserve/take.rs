//! Plans and checks the signing files with which owners take or recover a reserve's funds.

use igra_group::Sompi;
use igra_tx::{Coin, FeeRate, MINIMUM_SOMPI_PER_GRAM, SMALLEST_PAYMENT, Script};

use super::{Recovery, Reserve, largest_first, script::TAKE};
use crate::signing::{Input, Misleading, Plan, SMALLEST_PART, SigningFile, Terms};

/// The way in which a signing file spends from a reserve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Withdrawal {
    /// k owners spend from either address.
    Take,
    /// Fewer owners spend old UTXOs of the cold address.
    Recovery,
}

/// Why a take or a recovery is refused. Transactions are numbered from 1.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TakeError {
    /// The descriptor has no `recovery`.
    #[error("this reserve has no recovery: its funds can only be taken by the full threshold of owners")]
    NoRecovery,
    /// The file has other keys, another threshold or another network.
    #[error(
        "the signing file is not for the owners of this reserve: use the descriptor from which it was prepared"
    )]
    OtherOwners,
    /// An input may belong to another reserve or wallet of the same owners.
    #[error(
        "transaction {0} is not part of a take or a recovery from this reserve: use the descriptor from which the file was prepared"
    )]
    Foreign(usize),
    /// The totals of the file cannot be trusted.
    #[error(transparent)]
    Misleading(#[from] Misleading),
    /// The amount of a partial take is too small or too large.
    #[error(
        "cannot take {amount} of the spendable {spendable}: a part must be at least {least}, and must leave as much after the fees. Change the amount, or take everything",
        least = SMALLEST_PART
    )]
    Part {
        amount: Sompi,
        /// The balance of both addresses, without recent mining rewards.
        spendable: Sompi,
    },
}

impl Reserve {
    /// Plans the transactions in which k owners send the UTXOs of both addresses to one address. A refill invalidates the
    /// take of its inputs, so owners lock first.
    pub fn take(&self, utxos: &[Coin], daa_score: u64, to: &Script, rate: FeeRate) -> Plan {
        self.plan(utxos, daa_score, to, rate, None)
    }

    /// Plans the transactions in which k owners send exactly this amount. The remainder of a UTXO returns to its address.
    pub fn take_part(
        &self,
        utxos: &[Coin],
        daa_score: u64,
        to: &Script,
        rate: FeeRate,
        amount: Sompi,
    ) -> Result<Plan, TakeError> {
        let (inputs, _) = self.spendable_inputs(utxos, daa_score, None);
        let spendable = inputs.iter().map(|input| input.amount).fold(Sompi::ZERO, Sompi::saturating_add);
        self.terms(to, rate, None).plan_part(inputs, amount).ok_or(TakeError::Part { amount, spendable })
    }

    /// Plans the transactions in which fewer owners send the old UTXOs of the cold address to one address.
    pub fn recover(
        &self,
        utxos: &[Coin],
        daa_score: u64,
        to: &Script,
        rate: FeeRate,
    ) -> Result<Plan, TakeError> {
        let recovery = self.parameters.recovery.ok_or(TakeError::NoRecovery)?;
        Ok(self.plan(utxos, daa_score, to, rate, Some(recovery)))
    }

    /// Checks that a file spends only from this reserve, and that its amounts and fees can be trusted offline. The
    /// destination and the fee rate are left to the person who signs.
    pub fn check(&self, file: &SigningFile) -> Result<Withdrawal, TakeError> {
        if *file.wallet() != self.owners {
            return Err(TakeError::OtherOwners);
        }
        let timelock = file.spends()[0].timelock.and(self.parameters.recovery);
        let (branch, sources) = self.sources(timelock);
        let is_own = |input: &Input| {
            input.branch == branch && sources.iter().any(|(_, script)| input.redeem_script == *script)
        };
        for (number, spend) in (1..).zip(file.spends()) {
            if spend.timelock != timelock || !spend.inputs.iter().all(is_own) {
                return Err(TakeError::Foreign(number));
            }
        }
        file.check_arrangement()?;
        Ok(if timelock.is_some() { Withdrawal::Recovery } else { Withdrawal::Take })
    }

    fn plan(
        &self,
        utxos: &[Coin],
        daa_score: u64,
        to: &Script,
        rate: FeeRate,
        timelock: Option<Recovery>,
    ) -> Plan {
        let (inputs, immature) = self.spendable_inputs(utxos, daa_score, timelock);
        Plan { immature, ..self.terms(to, rate, timelock).plan(inputs) }
    }

    /// Also returns the UTXOs that are too young.
    fn spendable_inputs(
        &self,
        utxos: &[Coin],
        daa_score: u64,
        timelock: Option<Recovery>,
    ) -> (Vec<Input>, Vec<Coin>) {
        let (branch, sources) = self.sources(timelock);
        let (mut inputs, mut immature) = (Vec::new(), Vec::new());
        for (script, redeem_script) in sources {
            for utxo in largest_first(utxos, script) {
                if self.spendable_at(&utxo, timelock.map_or(0, |it| it.after_daa)) > daa_score {
                    immature.push(utxo);
                    continue;
                }
                let Coin { outpoint, amount, .. } = utxo;
                inputs.push(Input { outpoint, amount, redeem_script: redeem_script.to_vec(), branch });
            }
        }
        (inputs, immature)
    }

    fn terms<'a>(&'a self, to: &'a Script, rate: FeeRate, timelock: Option<Recovery>) -> Terms<'a> {
        let rate = rate.max(FeeRate::new(MINIMUM_SOMPI_PER_GRAM));
        Terms { wallet: &self.owners, timelock, to, rate, least: SMALLEST_PAYMENT }
    }

    /// The branch of a take or a recovery, and the output script and redeem script of each address that has it.
    fn sources(&self, recovery: Option<Recovery>) -> (bool, Vec<(&Script, &[u8])>) {
        let cold = (self.cold_script(), self.cold_redeem_script());
        match recovery {
            None => (TAKE, vec![cold, (self.script(), self.redeem_script())]),
            Some(_) => (!TAKE, vec![cold]),
        }
    }
}
