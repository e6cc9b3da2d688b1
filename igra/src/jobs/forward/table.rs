//! Finds the accounts that a transaction pays or spends from, with eight bytes of memory for each account.

use igra_scripts::deposit::{Account, Deposits};
use kaspa_rpc_core::RpcTransaction;
use kaspa_txscript::{
    opcodes::codes::{OpBlake2b, OpData32},
    pay_to_script_hash_script,
};

pub struct Table {
    /// The start of each account's script hash, in ascending order. A wrong match only costs one lookup.
    hashes: Vec<(u32, Account)>,
    redeem_script_bytes: usize,
}

impl Table {
    pub fn new(deposits: &Deposits, accounts: u32) -> Self {
        let entry = |account: Account| {
            (start_of_hash(&deposits.script(account).bytes).expect("a deposit address is P2SH"), account)
        };
        let mut hashes = Vec::from_iter((0..accounts).map(Account).map(entry));
        hashes.sort_unstable();
        Self { hashes, redeem_script_bytes: deposits.redeem_script(Account(0)).len() }
    }

    /// Every account whose UTXOs change when the transaction is accepted or undone, and rarely another one.
    pub fn touched_by(&self, transaction: &RpcTransaction) -> impl Iterator<Item = Account> {
        let paid =
            transaction.outputs.iter().filter_map(|output| start_of_hash(output.script_public_key.script()));
        let spent = transaction.inputs.iter().filter_map(move |input| {
            // A signature script ends with the redeem script.
            let start = input.signature_script.len().checked_sub(self.redeem_script_bytes)?;
            start_of_hash(pay_to_script_hash_script(&input.signature_script[start..]).script())
        });
        paid.chain(spent).flat_map(move |hash| self.accounts_with(hash))
    }

    fn accounts_with(&self, hash: u32) -> impl Iterator<Item = Account> {
        let first = self.hashes.partition_point(|(other, _)| *other < hash);
        self.hashes[first..].iter().take_while(move |(other, _)| *other == hash).map(|(_, account)| *account)
    }
}

/// None unless the script is P2SH.
fn start_of_hash(script: &[u8]) -> Option<u32> {
    script.strip_prefix(&[OpBlake2b, OpData32])?.first_chunk::<4>().copied().map(u32::from_le_bytes)
}

#[cfg(test)]
mod tests {
    use igra_keys::test_keys;
    use igra_scripts::deposit::MINIMUM;
    use igra_tx::{Outpoint, TransactionId, kaspa};
    use kaspa_consensus_core::tx::{ScriptPublicKey, Transaction, TransactionOutput};

    use super::*;

    #[test]
    fn a_forward_touches_its_account_and_a_payment_each_watched_account_that_it_pays() {
        let deposits = Deposits::of(test_keys::group().wallet());
        let outpoint = Outpoint { transaction: TransactionId::from_bytes([7; 32]), index: 0 };
        let forward = deposits.forward(Account(42), outpoint, MINIMUM).unwrap();
        let scripts = [0, 99, 100].map(|number| kaspa::script_public_key(&deposits.script(Account(number))));
        let odd = [vec![], vec![OpBlake2b, OpData32, 1]].map(|bytes| ScriptPublicKey::from_vec(0, bytes));
        let mut payment = forward.clone();
        payment.inputs[0].signature_script.truncate(66);
        payment.outputs =
            scripts.into_iter().chain(odd).map(|script| TransactionOutput::new(1, script)).collect();
        let table = Table::new(&deposits, 100);

        let touched =
            |transaction: &Transaction| Vec::from_iter(table.touched_by(&RpcTransaction::from(transaction)));

        assert_eq!(touched(&forward), [Account(42)]);
        assert_eq!(touched(&payment), [Account(0), Account(99)]);
    }

    #[test]
    fn accounts_whose_hashes_start_alike_are_all_found() {
        let hashes = vec![(1, Account(9)), (2, Account(3)), (2, Account(7)), (3, Account(0))];
        let table = Table { hashes, redeem_script_bytes: 0 };

        assert_eq!(Vec::from_iter(table.accounts_with(2)), [Account(3), Account(7)]);
    }
}
