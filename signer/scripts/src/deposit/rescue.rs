//! Plans and checks rescues: transactions in which m members spend UTXOs from deposit addresses.

use std::collections::BTreeMap;

use igra_group::{Group, Sompi};
use igra_tx::{FeeRate, Outpoint, SMALLEST_PAYMENT, Script};

use super::{Account, Deposits};
pub use crate::signing::Plan;
use crate::signing::{Input, Misleading, SigningFile, Terms};

/// The value with which a deposit script runs its `Else`.
const MULTISIG: bool = false;

/// The accounts of one transaction of a rescue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attribution {
    /// The account of each input.
    pub inputs: Vec<Account>,
    /// The account that the feed names, as [`Deposits::forwarded`] decides.
    pub credited: Option<Account>,
}

/// Why a signing file is not a safe rescue. Transactions are numbered from 1.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RescueError {
    /// An input may be one of the group's own UTXOs.
    #[error("transaction {0} does not only rescue UTXOs from the group's deposit addresses")]
    NotADeposit(usize),
    /// The totals of the file cannot be trusted.
    #[error(transparent)]
    Misleading(#[from] Misleading),
}

/// Plans the transactions that send these UTXOs to one address. Small UTXOs of different accounts are combined only if
/// they cannot be sent otherwise, because the feed cannot credit such a transaction.
pub fn plan(group: &Group, utxos: &BTreeMap<Outpoint, (Account, Sompi)>, to: &Script, rate: FeeRate) -> Plan {
    let deposits = Deposits::of(group.wallet());
    let input = |(&outpoint, &(account, amount)): (&Outpoint, &(Account, Sompi))| Input {
        outpoint,
        amount,
        redeem_script: deposits.redeem_script(account),
        branch: MULTISIG,
    };
    // The group would never spend a smaller output.
    let least = group.dust().max(SMALLEST_PAYMENT);
    Terms { wallet: group.wallet(), timelock: None, to, rate, least }.plan(utxos.iter().map(input).collect())
}

/// Checks that a file is a rescue in the form that [`plan`] gives it. Returns the accounts of each transaction. The
/// destination and the fee rate are left to the person who signs.
pub fn check(file: &SigningFile) -> Result<Vec<Attribution>, RescueError> {
    let deposits = Deposits::of(file.wallet());
    let account =
        |input: &Input| deposits.account_of(&input.redeem_script).filter(|_| input.branch == MULTISIG);
    let mut attributions = Vec::new();
    for (number, spend) in (1..).zip(file.spends()) {
        let inputs = spend.inputs.iter().map(account).collect::<Option<Vec<_>>>();
        let (Some(inputs), None, None) = (inputs, spend.timelock, spend.remainder) else {
            return Err(RescueError::NotADeposit(number));
        };
        let credited = deposits.forwarded(&spend.blank(file.wallet())).map(|(account, _)| account);
        attributions.push(Attribution { inputs, credited });
    }
    file.check_arrangement()?;
    Ok(attributions)
}
