//! Chooses and checks sweeps, and decides when a member leaves quarantine.
//!
//! A member in quarantine draws a random *tag*, and sweeps carry that tag in their payload. The member leaves
//! quarantine once no transaction that was signed before the tag was drawn can spend any UTXO of the group.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::sweep_rule::{FinalCoin, Move, Moves, Scan, Stays, may_leave, unswept};
use crate::{facts::Facts, prelude::*};

/// What a signer in quarantine waits for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "missing")]
pub enum Missing {
    /// A handshake with enough other members since the signer started.
    Hello,
    /// A synced Kaspa node that shows the wallet and the chain up to the same point.
    Node,
    /// The signer's own sweep tag, a random value that the group's transactions then carry.
    Tag,
    /// The sweep of UTXOs that transactions which this member approved or signed earlier could still spend.
    Coins {
        /// The number of UTXOs that have not been swept yet.
        unswept: usize,
        /// The number of UTXOs that the group has.
        of: usize,
    },
    /// The payment history for a gap in the chain data since the last final point in the database.
    History,
    /// The record of a request that was paid or voided in the meantime.
    Tombstone {
        /// The request's event key.
        event: EventKey,
    },
    /// The cancels, vetoes, freezes and timelock that the database may have lost. Either enough other members that are
    /// able to sign pass theirs on, or an administrator confirms the database.
    Confirmation,
}

impl<R: Rules> Facts<'_, R> {
    /// The group's transactions that were accepted since the first one that carries one of these tags.
    pub(crate) fn moves(
        &self,
        tags: &BTreeSet<Tag>,
        counts: impl Fn(&ChainRecord) -> bool,
    ) -> Moves<'_, Tag> {
        let own = || self.chain.accepted.iter().filter(|(_, record)| record.by_group && counts(record));
        let carries = |record: &ChainRecord| !tags_of(record).is_disjoint(tags);
        let first = own().filter(|(_, record)| carries(record)).map(|(_, record)| record.daa_score).min();
        let since = own().filter(|(_, record)| first.is_some_and(|first| record.daa_score >= first));
        since.map(|(id, record)| (*id, as_move(record))).collect()
    }

    /// For each tag that this signer sweeps for, the spendable unswept UTXOs: its own tag first, the others rotated by
    /// `turn`. One sweep for all tags would let a member block all sweeps by sending each peer a different tag: each
    /// sweep would contain UTXOs that already have the tags that the other members know, and they would refuse it.
    pub(crate) fn coins_to_sweep(&self, turn: u64) -> Vec<BTreeSet<Outpoint>> {
        let tags = self.readiness.served_tags();
        if tags.is_empty() {
            return Vec::new();
        }
        let moves = self.moves(&tags, |_| true);
        let coins = self.chain.view.spendable(&self.setup.group);
        let unspent = coins.filter(|coin| !self.chain.spent.contains_key(&coin.outpoint));
        let coins: BTreeMap<Outpoint, FinalCoin> = unspent
            .map(|coin| (coin.outpoint, FinalCoin { amount: coin.amount, daa_score: coin.daa_score }))
            .collect();
        let dust = self.setup.group.dust();
        let open = |tag: &Tag| Some(unswept(&coins, &moves, tag, dust)).filter(|open| !open.is_empty());
        let own = self.readiness.own_tag();
        let mut others: Vec<_> = tags.iter().filter(|tag| Some(**tag) != own).filter_map(open).collect();
        let turns = u64::try_from(others.len().max(1)).unwrap_or(u64::MAX);
        others.rotate_left(usize::try_from(turn % turns).unwrap_or(0));
        own.as_ref().and_then(open).into_iter().chain(others).collect()
    }

    pub(crate) fn missing(&self) -> Vec<Missing> {
        let mut missing = Vec::new();
        if !self.readiness.handshake_done {
            missing.push(Missing::Hello);
        }
        let stays = self.readiness.own_tag().map_or(Some(Missing::Tag), |tag| self.stays(&tag));
        let is_unconfirmed = self.needs_confirmation();
        if self.waits_for_node(!missing.is_empty() || stays.is_some() || is_unconfirmed) {
            missing.push(Missing::Node);
        }
        // An unconfirmed member signs no sweep, and the history may be all that it needs for its confirmation.
        let lacks_history =
            is_unconfirmed && self.gaps.list.open().is_some() && stays != Some(Missing::History);
        missing.extend(stays.into_iter().chain(lacks_history.then_some(Missing::History)));
        missing.extend(is_unconfirmed.then_some(Missing::Confirmation));
        missing
    }

    /// Whether the wallet's UTXO set and the chain data describe the same moment. That may be true for only one step.
    pub(crate) fn wallet_matches_chain(&self) -> bool {
        self.chain.is_read() && self.chain.fits_wallet(self.setup.group.depths().final_)
    }

    /// Whether to report that this signer waits for its Kaspa node. Between blocks, only if it waits for nothing else.
    pub(crate) fn waits_for_node(&self, waits_for_more: bool) -> bool {
        !(self.wallet_matches_chain() || waits_for_more && self.chain.is_between_blocks())
    }

    /// The reason in the chain data why this signer cannot leave quarantine yet.
    fn stays(&self, tag: &Tag) -> Option<Missing> {
        let is_final = |record: &ChainRecord| record.is_final || !R::holds(Rule::SweepAtFinal);
        let (coins, moves) = (self.final_coins(), self.moves(&BTreeSet::from([*tag]), is_final));
        let ended =
            self.chain.accepted.values().filter(|record| R::holds(Rule::Tombstones) && record.is_final);
        let links = ended.flat_map(events_of).collect();
        let gapless = !R::holds(Rule::Tombstones) || self.gaps.list.open().is_none();
        let scan = Scan { coins: &coins, moves: &moves, links: &links, gapless };
        let has_tombstone = |event: &EventKey| self.archive.has_ended(event);
        match may_leave(&scan, tag, self.setup.group.dust(), has_tombstone) {
            Ok(()) => None,
            Err(Stays::Unswept(open)) => Some(Missing::Coins { unswept: open.len(), of: coins.len() }),
            Err(Stays::NotBegun) => {
                let young = self.chain.view.coins.len();
                Some(Missing::Coins { unswept: young, of: young })
            }
            Err(Stays::Gap) => Some(Missing::History),
            Err(Stays::NoTombstone(event)) => Some(Missing::Tombstone { event }),
        }
    }

    /// The group's UTXOs at final depth, which are those that no final transaction spends.
    fn final_coins(&self) -> BTreeMap<Outpoint, FinalCoin> {
        let depth = if R::holds(Rule::SweepAtFinal) { self.setup.group.depths().final_ } else { 0 };
        let there = self.chain.view.coins.values().filter(|coin| self.chain.is_deep(coin.daa_score, depth));
        let mut coins: BTreeMap<Outpoint, FinalCoin> = there
            .map(|coin| (coin.outpoint, FinalCoin { amount: coin.amount, daa_score: coin.daa_score }))
            .collect();
        let open = self.chain.open.iter().filter_map(|(_, id)| self.chain.accepted.get(id));
        let open = open.filter(|record| record.by_group && R::holds(Rule::SweepAtFinal));
        for outpoint in open.flat_map(|record| &record.spends) {
            coins.extend(self.coin_before(outpoint).map(|coin| (*outpoint, coin)));
        }
        coins
    }

    /// The amount and DAA score of a UTXO that an accepted transaction spends. None if it was not at final depth.
    fn coin_before(&self, outpoint: &Outpoint) -> Option<FinalCoin> {
        let Some(creator) = self.accepted(&outpoint.transaction) else {
            // The UTXO is older than all chain data in this database.
            return Some(FinalCoin { amount: Sompi(u64::MAX), daa_score: 0 });
        };
        let paid = creator.pays.iter().find(|(index, _)| *index == outpoint.index);
        let coin = |(_, amount): &(u32, Sompi)| FinalCoin { amount: *amount, daa_score: creator.daa_score };
        // A transaction from a gap may have been final for a long time without this signer's knowledge.
        paid.filter(|_| creator.is_final || creator.unseen).map(coin)
    }
}

fn as_move(record: &ChainRecord) -> Move<'_, Tag> {
    Move { daa_score: record.daa_score, spends: &record.spends, tags: tags_of(record) }
}
