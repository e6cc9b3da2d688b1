//! Reports final transactions and UTXOs for the ledger. The ledger is outside the core, and no decision depends on it.

use crate::{coordinator::Coordinator, prelude::*};

/// The group's UTXOs after all final transactions, as the Kaspa node shows them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FinalCoins {
    /// The DAA score up to which transactions are final.
    pub through: u64,
    /// The sum of these UTXOs that are still unspent.
    pub unspent: Sompi,
    /// The UTXOs that transactions which are not final yet have spent.
    pub spent: Vec<Outpoint>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredTransaction {
    /// The DAA score of the block that accepted the transaction.
    pub daa_score: u64,
    pub is_final: bool,
    /// All inputs of the transaction, if one of them is a UTXO of the group.
    pub spends: Vec<Outpoint>,
    /// Its outputs to the group, by index and amount.
    pub pays: Vec<(u32, Sompi)>,
    /// Its purpose, if the group's signers made it.
    pub kind: Option<ProposalKind>,
    /// The requests that the transaction pays or voids.
    pub events: Vec<EventKey>,
    /// Whether the transaction moves the predecessor's funds to this group.
    pub is_inherited: bool,
}

/// The database's record of a request that a final transaction has paid or voided.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredEnd {
    pub transaction: TransactionId,
    pub is_payment: bool,
    /// The payment, unless the request is known only from a payment history.
    pub payment: Option<Payment>,
}

impl<R: Rules> Coordinator<R> {
    /// The DAA score up to which all transactions that the node has shown are final.
    pub fn final_through(&self) -> u64 {
        let deep = self.chain.tip_daa.saturating_sub(self.setup.final_depth()).min(self.chain.followed);
        self.chain.open.first().map_or(deep, |(daa_score, _)| deep.min(daa_score.saturating_sub(1)))
    }

    /// None unless the node's chain data and UTXO set are consistent. Scans all UTXOs and non-final transactions.
    pub fn final_coins(&self) -> Option<FinalCoins> {
        let (chain, through) = (&self.chain, self.final_through());
        let is_clear = chain.synced
            && chain.fits_wallet(self.setup.final_depth())
            && chain.unseen.is_empty()
            && chain.latest_final().next().is_none_or(|latest| latest.daa_score <= through);
        if !is_clear {
            return None;
        }
        let is_final = |coin: &Outpoint| chain.accepted.get(&coin.transaction).map(|maker| maker.is_final);
        let coins = chain.view.coins.values().filter(|coin| !chain.leaving.contains(&coin.outpoint));
        let coins = coins.filter(|coin| is_final(&coin.outpoint).unwrap_or(coin.daa_score <= through));
        let open = chain.open_signed.iter().filter_map(|(_, id)| chain.accepted.get(id));
        let spent = open.filter(|record| record.by_group).flat_map(|record| &record.spends);
        Some(FinalCoins {
            through,
            unspent: coins.fold(Sompi::ZERO, |sum, coin| sum.saturating_add(coin.amount)),
            spent: spent.filter(|coin| is_final(coin) != Some(false)).copied().collect(),
        })
    }
}

impl StoredTransaction {
    /// The key of a transaction's record in [`Family::Chain`].
    pub fn key(id: &TransactionId) -> Vec<u8> {
        accepted_key(id)
    }

    /// Decodes the value that is stored under [`Self::key`].
    pub fn read(value: &[u8]) -> Option<Self> {
        let ChainRecord { daa_score, spends, pays, link, by_group, is_final, by_predecessor, .. } =
            decode(value)?;
        let is_inherited =
            by_predecessor && link.as_ref().is_some_and(|link| link.kind == ProposalKind::Migrate);
        let link = link.filter(|_| by_group);
        Some(Self {
            daa_score,
            is_final,
            is_inherited,
            spends: if by_group { spends } else { Vec::new() },
            pays,
            kind: link.as_ref().map(|link| link.kind),
            events: link.map_or(Vec::new(), |link| link.events),
        })
    }

    /// The sum of its outputs to the group.
    pub fn received(&self) -> Sompi {
        self.pays.iter().fold(Sompi::ZERO, |sum, (_, amount)| sum.saturating_add(*amount))
    }
}

impl StoredEnd {
    /// Whether `asked` matches the recorded payment. The payload is not compared if only the chain showed the payment.
    pub fn fits(&self, asked: &Payment) -> bool {
        let from_chain = Payment { payload: UNKNOWN_PAYLOAD, ..asked.clone() };
        self.payment.as_ref().is_some_and(|paid| paid == asked || *paid == from_chain)
    }

    /// Decodes the value that is stored under an event key in [`Family::Tombstone`].
    pub fn read(value: &[u8]) -> Option<Self> {
        let Tombstone { transaction, kind, payment, .. } = decode(value)?;
        Some(Self { transaction, is_payment: kind == ProposalKind::Pay, payment })
    }
}
