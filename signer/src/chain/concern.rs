//! Finds the transactions that concern a group, and makes what the core is told about them.

use std::sync::Arc;

use igra_core::AcceptedTransaction;
use igra_group::{Group, Predecessor, Sompi, Wallet};
use igra_scripts::{deposit::Deposits, reserve::Reserve};
use igra_tx::{Outpoint, Script, kaspa, signers_of};
use kaspa_consensus_core::tx::{ScriptPublicKey, Transaction, UtxoEntry};
use kaspa_txscript::{pay_to_script_hash_script, script_class::ScriptClass};

use super::{watched::Watched, witness::Via};

/// A signature with its hash type.
const SIGNATURE_BYTES: usize = 65;

/// Recognises transactions that spend coins of a group or of its predecessor, or that pay one of them.
pub(super) struct Concern {
    group: Group,
    ours: Owner,
    theirs: Option<Owner>,
    deposits: Deposits,
    pub(super) watched: Watched,
    /// The core is not told of its spends.
    pub(super) reserve: Option<Arc<Reserve>>,
}

/// How a wallet's coins are recognised.
struct Owner {
    script: ScriptPublicKey,
    redeem_script: Vec<u8>,
}

impl Owner {
    fn of(wallet: &Wallet) -> Self {
        let script = kaspa::script_public_key(&Script::of_wallet(wallet));
        Self { script, redeem_script: wallet.redeem_script() }
    }

    fn owns(&self, script: &ScriptPublicKey) -> bool {
        *script == self.script
    }

    /// An input that spends a coin of the wallet pushes the redeem script last. It is not enough that its bytes are at
    /// the end: anybody can push them as a part of something longer, and the transaction would wrongly count as the
    /// wallet's.
    fn is_revealed_by(&self, signature_script: &[u8]) -> bool {
        kaspa::last_push(signature_script).is_some_and(|pushed| pushed == self.redeem_script)
    }

    fn spends(&self, transaction: &Transaction, spent: &[Option<UtxoEntry>]) -> bool {
        let mut inputs = transaction.inputs.iter().enumerate();
        inputs.any(|(at, input)| match spent.get(at).and_then(Option::as_ref) {
            Some(entry) => self.owns(&entry.script_public_key),
            None => self.is_revealed_by(&input.signature_script),
        })
    }
}

impl Concern {
    pub(super) fn of(group: &Group, watched: Watched) -> Self {
        let theirs = group.predecessor().map(|predecessor: &Predecessor| Owner::of(&predecessor.wallet));
        let (ours, deposits) = (Owner::of(group.wallet()), Deposits::of(group.wallet()));
        Self { group: group.clone(), ours, theirs, deposits, watched, reserve: None }
    }

    /// Whether this is the script of coins of the group or of its predecessor.
    pub(super) fn is_known(&self, script: &ScriptPublicKey) -> bool {
        self.owners().any(|owner| owner.owns(script))
    }

    /// Whether this spends such a coin, as far as the signature script shows it.
    pub(super) fn reveals_redeem_script(&self, signature_script: &[u8]) -> bool {
        self.owners().any(|owner| owner.is_revealed_by(signature_script))
    }

    fn owners(&self) -> impl Iterator<Item = &Owner> {
        std::iter::once(&self.ours).chain(&self.theirs)
    }

    /// Makes the core's view of an accepted transaction. None if the transaction concerns neither the group nor its
    /// predecessor and spends no watched coin. `spent` has the coin of each input, if the node shows it.
    pub(super) fn tell(
        &self,
        transaction: &Transaction,
        spent: &[Option<UtxoEntry>],
    ) -> Option<AcceptedTransaction> {
        let by_group = self.ours.spends(transaction, spent);
        let by_predecessor = self.theirs.as_ref().is_some_and(|owner| owner.spends(transaction, spent));
        let pays_any = transaction.outputs.iter().any(|output| self.is_known(&output.script_public_key));
        let concerned = pays_any || by_group || by_predecessor;
        let pays = self.pays(transaction);
        let strange = pays.is_empty() && !by_group;
        if !concerned && !self.watched.is_spent_by(transaction) {
            return None;
        }
        let inputs = transaction.inputs.iter();
        // The body is for submitting again. Nobody can submit a coinbase, and the group does not need other
        // transactions in which it has no part.
        let body = if transaction.is_coinbase() || strange { vec![] } else { kaspa::encode(transaction) };
        Some(AcceptedTransaction {
            id: kaspa::transaction_id(transaction),
            spends: inputs.map(|input| kaspa::from_outpoint(input.previous_outpoint)).collect(),
            pays,
            outputs: transaction
                .outputs
                .iter()
                .filter(|_| by_group || by_predecessor)
                .map(kaspa::output)
                .collect(),
            payload: transaction.payload.clone(),
            by_group,
            by_predecessor,
            signers: self.signers(transaction, spent),
            body,
        })
    }

    /// How an accepted transaction that pays the group arrived. It needs the signature scripts.
    pub(super) fn via(&self, transaction: &Transaction, spent: &[Option<UtxoEntry>]) -> Via {
        // A rescue can pay less than a forward, and nobody may get credit for a UTXO that the group never spends.
        let is_spendable = transaction.outputs.iter().all(|output| Sompi(output.value) >= self.group.dust());
        match self.deposits.forwarded(transaction).filter(|_| is_spendable) {
            Some((account, coin)) => Via::Account(account, coin),
            None if transaction.is_coinbase() => Via::Mining,
            None => shared_script(transaction, spent).map_or(Via::Direct, Via::ScriptHash),
        }
    }

    /// How much of each spent coin was the group's, as far as the node shows these coins.
    pub(super) fn shares(&self, coins: &[Outpoint], spent: &[Option<UtxoEntry>]) -> Vec<(Outpoint, Sompi)> {
        let share =
            |entry: &UtxoEntry| if self.ours.owns(&entry.script_public_key) { entry.amount } else { 0 };
        coins
            .iter()
            .zip(spent)
            .filter_map(|(coin, entry)| Some((*coin, Sompi(share(entry.as_ref()?)))))
            .collect()
    }

    fn pays(&self, transaction: &Transaction) -> Vec<(u32, Sompi)> {
        let outputs = (0..).zip(&transaction.outputs);
        let ours = outputs.filter(|(_, output)| self.ours.owns(&output.script_public_key));
        ours.map(|(index, output)| (index, Sompi(output.value))).collect()
    }

    fn signers(
        &self,
        transaction: &Transaction,
        spent: &[Option<UtxoEntry>],
    ) -> Vec<igra_group::MemberIndex> {
        let entries: Option<Vec<UtxoEntry>> = spent.iter().cloned().collect();
        let signers = entries.map(|entries| signers_of(&self.group, transaction, &entries));
        signers.into_iter().flatten().collect()
    }
}

/// The pay-to-script-hash script that all inputs spend, if there is one.
fn shared_script(transaction: &Transaction, spent: &[Option<UtxoEntry>]) -> Option<[u8; 35]> {
    let mut scripts = transaction.inputs.iter().enumerate().map(|(at, input)| match spent.get(at) {
        Some(Some(entry)) => Some(entry.script_public_key.clone()),
        Some(None) | None => kaspa::last_push(&input.signature_script)
            .filter(|pushed| pushed.len() != SIGNATURE_BYTES)
            .map(|redeem_script| pay_to_script_hash_script(&redeem_script)),
    });
    let first =
        scripts.next()?.filter(|first| matches!(ScriptClass::from_script(first), ScriptClass::ScriptHash))?;
    first.script().try_into().ok().filter(|_| scripts.all(|script| script.as_ref() == Some(&first)))
}

#[cfg(test)]
mod tests {
    use igra_group::{Network, SignatureScheme::Schnorr};
    use igra_scripts::{
        deposit::{Account, MINIMUM},
        signing::SigningFile,
    };
    use igra_tx::{Coin, FeeRate, TransactionId};
    use tokio::sync::watch;

    use super::*;
    use crate::{
        chain::watched::WatchedCoins,
        keys::test_keys::{group, schnorr_key},
    };

    #[test]
    fn no_account_gets_credit_for_a_utxo_below_the_groups_dust_limit() {
        let coin = Outpoint { transaction: TransactionId::from_bytes([7; 32]), index: 0 };
        let forward = Deposits::of(group().wallet()).forward(Account(7), coin, MINIMUM).unwrap();
        let mut file = SigningFile::parse(include_bytes!("../../../releases/signing-file-1.json")).unwrap();
        let beta = schnorr_key(2);
        file.sign(beta.public_key(), |hash| beta.sign(hash)).unwrap();
        let rescue = file.transactions().unwrap().remove(1);

        for transaction in [forward, rescue] {
            let paid = transaction.outputs[0].value;

            assert!(matches!(with_dust(paid).via(&transaction, &[]), Via::Account(Account(7), _)));
            assert!(matches!(with_dust(paid + 1).via(&transaction, &[]), Via::ScriptHash(_)));
        }
    }

    #[test]
    fn a_deposit_is_from_the_reserve_only_if_all_its_inputs_are() {
        let reserve = Reserve::parse(include_bytes!("../../../releases/reserve-1.json")).unwrap();
        let coins = [0, 1].map(|index| Coin {
            outpoint: Outpoint { transaction: TransactionId::from_bytes([7; 32]), index },
            amount: Sompi(100_000_000_000),
            script: reserve.script().clone(),
            daa_score: 1,
            coinbase: false,
        });
        let key = schnorr_key(100);
        let refill = reserve.refill(
            &coins,
            1_000,
            coins[0].amount,
            FeeRate::new(100),
            &reserve.parameters().refill_key,
        );
        let (refill, concern) = (refill.unwrap().sign(|hash| key.sign(hash)), with_dust(MINIMUM.0));
        let own = Some(kaspa::utxo_entry(&coins[0]));
        let other = Some(kaspa::utxo_entry(&Coin {
            script: Script { version: 0, bytes: vec![0x51] },
            ..coins[0].clone()
        }));
        let from_reserve = Via::ScriptHash(reserve.script().bytes.as_slice().try_into().unwrap());

        assert_eq!(concern.via(&refill, &[own.clone(), own.clone()]), from_reserve);
        assert_eq!(concern.via(&refill, &[]), from_reserve);
        assert_eq!(concern.via(&refill, &[own, other.clone()]), Via::Direct);
        assert_eq!(concern.via(&refill, &[other.clone(), other]), Via::Direct);
    }

    fn with_dust(sompi: u64) -> Concern {
        let (members, depths) = (group().members().to_vec(), group().depths());
        let group = Group::new(Network::Simnet, Schnorr, 2, None, members, depths, Sompi(sompi)).unwrap();
        Concern::of(&group, Watched::new(watch::channel(WatchedCoins::default()).1, 0))
    }
}
