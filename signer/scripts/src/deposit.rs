//! Derives a deposit address for each account. Anybody can forward a UTXO from such an address to the group, and only m
//! members can send it anywhere else.
//!
//! The bytes of the script are frozen: another script would give every customer another address.

pub mod rescue;

use std::{fmt, iter::once, num::ParseIntError, str::FromStr};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Group, Sompi, Wallet};
use igra_tx::{Outpoint, Script, kaspa};
use kaspa_consensus_core::{
    constants::STORAGE_MASS_PARAMETER,
    mass::{UtxoCell, calc_storage_mass},
    subnets::SUBNETWORK_ID_NATIVE,
    tx::{Transaction, TransactionInput, TransactionOutput},
};
use kaspa_txscript::{
    opcodes::codes::{
        Op0, OpAdd, OpData4, OpDrop, OpElse, OpEndIf, OpEqualVerify, OpGreaterThanOrEqual, OpIf, OpNumEqual,
        OpNumEqualVerify, OpOutputCovenantId, OpTrue, OpTxInputAmount, OpTxInputIndex, OpTxOutputAmount,
        OpTxOutputCount, OpTxOutputSpk, OpVerify,
    },
    pay_to_script_hash_signature_script,
    script_builder::{ScriptBuilder, ScriptBuilderResult},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::p2sh;

/// The part of a deposit that its forward pays as the fee: 0.01 KAS. The script allows no other amount.
pub const FORWARD_FEE: Sompi = Sompi(1_000_000);
/// The smallest UTXO that the script lets anybody forward: 0.2 KAS. Below it, the storage mass of a forward grows quickly.
pub const MINIMUM: Sompi = Sompi(20_000_000);

/// The number that a business gives to one customer. Each account has its own deposit address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[derive(Serialize, Deserialize, BorshSerialize, BorshDeserialize, JsonSchema)]
#[serde(transparent)]
pub struct Account(pub u32);

/// The deposit addresses of one wallet.
#[derive(Clone, Debug)]
pub struct Deposits {
    /// The output script of the group's own address.
    group: Script,
    /// The part of the redeem script that follows the account.
    rules: Vec<u8>,
}

impl Deposits {
    /// The deposit addresses whose forwards pay this wallet.
    pub fn of(wallet: &Wallet) -> Self {
        let rules = rules(wallet).expect("a script with at most 15 keys is within Kaspa's limits");
        Self { group: Script::of_wallet(wallet), rules }
    }

    /// The script that a spend from the account's address reveals.
    pub fn redeem_script(&self, account: Account) -> Vec<u8> {
        // The account is data and never a number, so it has four bytes even if it is 0.
        [&[OpData4][..], &account.0.to_le_bytes(), &self.rules].concat()
    }

    /// The P2SH output script of the account's address.
    pub fn script(&self, account: Account) -> Script {
        p2sh::output_script(&self.redeem_script(account))
    }

    /// The transaction that forwards a UTXO of the account to the group, ready to submit. Every caller builds the same
    /// transaction. `None` if the amount is below [`MINIMUM`].
    pub fn forward(&self, account: Account, outpoint: Outpoint, amount: Sompi) -> Option<Transaction> {
        if amount < MINIMUM {
            return None;
        }
        let script = pay_to_script_hash_signature_script(self.redeem_script(account), vec![OpTrue])
            .expect("a script with at most 15 keys fits one push");
        let inputs = vec![TransactionInput::new(kaspa::outpoint(outpoint), script, kaspa::SEQUENCE, 0)];
        let output = TransactionOutput::new(amount.0 - FORWARD_FEE.0, kaspa::script_public_key(&self.group));
        let (spent, created) = (once(UtxoCell::new(1, amount.0)), once(UtxoCell::from(&output)));
        let mass = calc_storage_mass(false, spent, created, STORAGE_MASS_PARAMETER)?;
        let transaction =
            Transaction::new(kaspa::VERSION, inputs, vec![output], 0, SUBNETWORK_ID_NATIVE, 0, Vec::new());
        Some(transaction.with_storage_mass(mass))
    }

    /// The account that an *accepted* transaction pays into, and the outpoint of the customer's deposit.
    ///
    /// The only output must pay the group at least [`Group::DEFAULT_DUST`], and input 0 must push the account's script
    /// last. A rescue counts only if all its inputs belong to that account. A wallet has no dust limit, so a caller that
    /// credits the account must also compare the output with [`Group::dust`].
    ///
    /// A miner can imitate a forward with a non-standard UTXO of its own. The group still receives the whole output, so
    /// credit the amount of the output, and never that of the outpoint.
    pub fn forwarded(&self, transaction: &Transaction) -> Option<(Account, Outpoint)> {
        let ([output], [first, others @ ..]) = (&transaction.outputs[..], &transaction.inputs[..]) else {
            return None;
        };
        let paid = kaspa::output(output);
        if paid.script != self.group || paid.amount < Group::DEFAULT_DUST || output.covenant.is_some() {
            return None;
        }
        let pushes = kaspa::pushes(&first.signature_script)?;
        let script = pushes.last()?;
        let account = self.account_of(script)?;
        // Any true value selects the forward, but the stack must end up clean: a forward has exactly two pushes, and a
        // rescue has more. The other inputs of a forward only pay the fee, while those of a rescue add to the output.
        let is_own =
            |input: &TransactionInput| kaspa::last_push(&input.signature_script).as_ref() == Some(script);
        (pushes.len() == 2 || others.iter().all(is_own))
            .then(|| (account, kaspa::from_outpoint(first.previous_outpoint)))
    }

    /// The account that has exactly this redeem script.
    fn account_of(&self, redeem_script: &[u8]) -> Option<Account> {
        let (number, rules) = redeem_script.strip_prefix(&[OpData4])?.split_first_chunk::<4>()?;
        (rules == self.rules.as_slice()).then(|| Account(u32::from_le_bytes(*number)))
    }
}

fn rules(wallet: &Wallet) -> ScriptBuilderResult<Vec<u8>> {
    // `OpTxOutputSpk` puts the script's version in front of the script.
    let group = [vec![0, 0], wallet.output_script()].concat();
    let mut forward = ScriptBuilder::new();
    // If any input could forward, one output would satisfy two deposits of the same amount.
    forward.add_op(OpTxInputIndex)?.add_i64(0)?.add_op(OpNumEqualVerify)?;
    // Without a minimum, a stranger could turn a small deposit into dust, which the group never spends.
    forward.add_ops(&[Op0, OpTxInputAmount])?.add_i64(MINIMUM.0.cast_signed())?;
    forward.add_ops(&[OpGreaterThanOrEqual, OpVerify])?;
    forward.add_op(OpTxOutputCount)?.add_i64(1)?.add_op(OpNumEqualVerify)?;
    forward.add_ops(&[Op0, OpTxOutputSpk])?.add_data(&group)?.add_op(OpEqualVerify)?;
    forward.add_ops(&[Op0, OpOutputCovenantId])?.add_data(&[0; 32])?.add_op(OpEqualVerify)?;
    forward.add_ops(&[Op0, OpTxOutputAmount])?.add_i64(FORWARD_FEE.0.cast_signed())?.add_op(OpAdd)?;
    forward.add_ops(&[Op0, OpTxInputAmount, OpNumEqual])?;
    Ok([vec![OpDrop, OpIf], forward.drain(), vec![OpElse], wallet.redeem_script(), vec![OpEndIf]].concat())
}

impl fmt::Display for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

impl FromStr for Account {
    type Err = ParseIntError;
    fn from_str(text: &str) -> Result<Self, ParseIntError> {
        text.parse().map(Self)
    }
}
