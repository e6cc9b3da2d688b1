//! A chain that accepts every transaction, and never reorganises.

use std::collections::{BTreeMap, BTreeSet};

use igra_core::{AcceptedBlock, AcceptedTransaction, BlockId, ChainUpdate, WalletUpdate};
use igra_group::{Group, Sompi};
use igra_tx::{Coin, FeeRate, Outpoint, Proposal, Script, TransactionId};

pub struct Chain {
    /// The DAA score of the last block.
    pub tip: u64,
    pub coins: BTreeMap<Outpoint, Coin>,
    pub fee_rate: FeeRate,
    pub mempool: BTreeMap<TransactionId, Proposal>,
    accepted: BTreeSet<TransactionId>,
    home: Script,
}

impl Chain {
    pub(crate) fn new(group: &Group) -> Self {
        Self {
            tip: 10_000_000,
            coins: BTreeMap::new(),
            fee_rate: FeeRate::new(100),
            mempool: BTreeMap::new(),
            accepted: BTreeSet::new(),
            home: Script::of_wallet(group.wallet()),
        }
    }

    /// Adds a block with a transaction that pays the group.
    pub fn deposit(&mut self, id: TransactionId, amount: Sompi) -> AcceptedBlock {
        self.add_block(vec![deposit(id, amount)])
    }

    /// Adds a block with all transactions of the mempool.
    pub fn mine(&mut self) -> AcceptedBlock {
        let spend = |(id, proposal): (TransactionId, Proposal)| {
            let change = (0..).zip(&proposal.outputs).filter(|(_, output)| output.script == self.home);
            AcceptedTransaction {
                spends: proposal.outpoints().into_iter().collect(),
                pays: change.map(|(index, output)| (index, output.amount)).collect(),
                outputs: proposal.outputs,
                payload: proposal.payload,
                by_group: true,
                ..deposit(id, Sompi::ZERO)
            }
        };
        let transactions = std::mem::take(&mut self.mempool).into_iter().map(spend).collect();
        self.add_block(transactions)
    }

    pub fn wallet(&self) -> WalletUpdate {
        // The chain is always read a little further than the UTXO set.
        let (virtual_daa, coins) = (self.tip - 1, self.coins.values().cloned().collect());
        WalletUpdate { virtual_daa, coins, predecessor: Vec::new(), fee_rate: self.fee_rate, synced: true }
    }

    pub(crate) fn submit(&mut self, id: TransactionId, proposal: Proposal) {
        if !self.accepted.contains(&id) {
            self.mempool.insert(id, proposal);
        }
    }

    fn add_block(&mut self, transactions: Vec<AcceptedTransaction>) -> AcceptedBlock {
        self.tip += 1;
        for transaction in &transactions {
            self.accepted.insert(transaction.id);
            for outpoint in &transaction.spends {
                self.coins.remove(outpoint);
            }
            for &(index, amount) in &transaction.pays {
                let (outpoint, script) = (Outpoint { transaction: transaction.id, index }, self.home.clone());
                self.coins.insert(
                    outpoint,
                    Coin { outpoint, amount, script, daa_score: self.tip, coinbase: false },
                );
            }
        }
        AcceptedBlock { block: block_at(self.tip), daa_score: self.tip, transactions }
    }
}

/// The chain has reached this DAA score, and nothing in it concerns the group.
pub fn reached(tip: u64) -> ChainUpdate {
    ChainUpdate {
        removed: Vec::new(),
        added: Vec::new(),
        cursor: block_at(tip),
        cursor_daa: tip,
        virtual_daa: tip,
        restarted: false,
        gapless: true,
        since_birthday: true,
    }
}

/// Somebody else's transaction, whose first output pays the group.
pub fn deposit(id: TransactionId, amount: Sompi) -> AcceptedTransaction {
    AcceptedTransaction {
        id,
        spends: Vec::new(),
        pays: vec![(0, amount)],
        outputs: Vec::new(),
        payload: Vec::new(),
        by_group: false,
        by_predecessor: false,
        signers: Vec::new(),
        body: Vec::new(),
    }
}

pub fn block_at(daa_score: u64) -> BlockId {
    BlockId::from_bytes(igra_group::tagged_hash("block", &daa_score.to_le_bytes()))
}
