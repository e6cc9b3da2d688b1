//! Makes a new group wait until its predecessor's funds have moved to it. Before that, both could pay the same request.
//!
//! A member that approved a migration pays nothing more from the old group. So any payment that the old group can still
//! make spends a UTXO from before the first migration, or change of such a UTXO. Once final transactions have spent all
//! these UTXOs, each such payment is either final and recorded here, or impossible. Later deposits do not count, or a
//! stranger could make the new group wait.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use super::Facts;
use crate::prelude::*;

/// A UTXO of the predecessor that no final transaction spends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OldCoin {
    /// The amount. UTXOs below the predecessor's dust limit do not make the new group wait.
    pub amount: Sompi,
    /// DAA score of the chain block that accepted the UTXO, if it is a deposit. None for outputs of the predecessor's
    /// own transactions, and for UTXOs of unknown origin.
    pub deposited: Option<u64>,
}

/// The state of the move, as a signer of the new group sees it.
#[derive(Clone, Copy, Debug)]
pub struct Handover<'a> {
    /// The predecessor's migrations at final depth, each with the DAA score of the accepting block, and whether it pays
    /// this group.
    pub migrations: &'a [(u64, bool)],
    /// The predecessor's UTXOs that no final transaction spends.
    pub coins: &'a BTreeMap<Outpoint, OldCoin>,
    /// Whether the predecessor's history is known without a gap.
    pub gapless: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Waits {
    /// The predecessor may still pay.
    #[error("no migration is final")]
    NotBegun,
    /// The predecessor also moved funds to another group, so two groups could pay the same requests.
    #[error("a migration moved coins to another group")]
    Elsewhere,
    /// Payments that the predecessor has signed could still spend these UTXOs.
    #[error("{} coins from before the first migration have not moved", .0.len())]
    Unmoved(BTreeSet<Outpoint>),
    /// A payment of the predecessor may have gone unseen.
    #[error("the chain data of the predecessor has a gap")]
    Gap,
}

/// What a signer of the successor group waits for before it approves or signs anything.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "awaited")]
#[derive(IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Awaited {
    /// A synced Kaspa node that shows the wallets and the chain up to the same point.
    Node,
    /// A final transaction that moves funds from the predecessor.
    Migration,
    /// An administrator's decision. The predecessor also moved funds to another group, which may pay the same requests.
    Elsewhere,
    /// The move of the predecessor's remaining UTXOs, which payments that it signed could still spend.
    Coins {
        /// The number of UTXOs that have not moved yet.
        unmoved: usize,
    },
    /// The payment history from a member of the predecessor. This member's Kaspa node does not show everything that the
    /// predecessor paid.
    History,
}

impl<'a, R: Rules> Facts<'a, R> {
    /// Whether this signer still waits for the move to end. Until then it approves and signs nothing.
    pub(crate) fn awaits_predecessor(&self) -> bool {
        R::holds(Rule::AwaitsPredecessor)
            && self.readiness.succession.is_some_and(|succession| succession.begun.is_none())
    }

    /// The DAA score up to which this signer requests history from its own group's members, while it waits for a move
    /// that its Kaspa node may have pruned. Only members that no longer wait for the move respond.
    pub(crate) fn unseen_move(&self) -> Option<u64> {
        let unseen = self.readiness.succession.filter(|_| self.awaits_predecessor())?.unseen;
        // `u64::MAX` means that the end of the unread history is unknown.
        unseen.filter(|unseen| *unseen < u64::MAX && !self.chain.accepted.values().any(migrates))
    }

    pub(crate) fn awaited(&self) -> Vec<Awaited> {
        let Some(predecessor) = self.setup.group.predecessor() else { return Vec::new() };
        let (migrations, coins) = (self.final_migrations(), self.old_coins());
        let gapless = self.readiness.succession.is_some_and(|succession| succession.is_whole());
        let handover = Handover { migrations: &migrations, coins: &coins, gapless };
        let more = match may_begin(&handover, predecessor.dust) {
            Ok(()) => None,
            Err(Waits::NotBegun) => Some(Awaited::Migration),
            Err(Waits::Elsewhere) => Some(Awaited::Elsewhere),
            Err(Waits::Unmoved(coins)) => Some(Awaited::Coins { unmoved: coins.len() }),
            Err(Waits::Gap) => Some(Awaited::History),
        };
        self.waits_for_node(more.is_some()).then_some(Awaited::Node).into_iter().chain(more).collect()
    }

    fn final_migrations(&self) -> Vec<(u64, bool)> {
        let migrations = self.chain.accepted.values().filter(|record| record.is_final && migrates(record));
        migrations.map(|record| (record.daa_score, !record.pays.is_empty())).collect()
    }

    /// The predecessor's UTXOs: those in its wallet, and those spent by a transaction that is not final yet.
    fn old_coins(&self) -> BTreeMap<Outpoint, OldCoin> {
        let open = self.chain.open.iter().filter_map(|(_, id)| self.chain.accepted.get(id));
        let spending = open.filter(|record| record.by_predecessor).flat_map(|record| &record.spends);
        let mut coins: BTreeMap<Outpoint, OldCoin> =
            spending.map(|outpoint| (*outpoint, self.spent_old_coin(outpoint))).collect();
        let shown = self.chain.predecessor.values();
        coins.extend(shown.map(|coin| {
            let creator = self.chain.accepted.get(&coin.outpoint.transaction);
            let own = creator.is_some_and(|record| record.by_predecessor);
            let deposited = (!own).then_some(coin.daa_score);
            (coin.outpoint, OldCoin { amount: coin.amount, deposited })
        }));
        coins
    }

    /// A UTXO spent by a transaction that is not final yet. Its amount is unknown, so it never counts as dust.
    fn spent_old_coin(&self, outpoint: &Outpoint) -> OldCoin {
        let creator = self.chain.accepted.get(&outpoint.transaction);
        let deposit = creator.filter(|record| !record.by_predecessor);
        OldCoin { amount: Sompi(u64::MAX), deposited: deposit.map(|record| record.daa_score) }
    }

    /// The successor to which this member moves funds now. The previous policy must name it too. None during a freeze.
    pub(crate) fn successor(&self) -> Option<&'a Script> {
        let proposed = self.policy.rules.internal.successor.as_ref();
        let confirmed = |script: &&Script| self.readiness.confirmed_successor.as_ref() == Some(script);
        let is_allowed = |script: &&Script| {
            self.policies().all(|policy| policy.internal.successor.as_ref() == Some(script))
                && !self.is_frozen()
        };
        proposed.filter(|script| confirmed(script) || !R::holds(Rule::ConfirmedSuccessor)).filter(is_allowed)
    }
}

impl Awaited {
    /// The stable name.
    pub fn as_str(&self) -> &'static str {
        self.into()
    }
}

/// Checks whether the chain data lets a signer of the new group approve and sign.
///
/// # Errors
/// The reason why it has to wait.
#[doc(hidden)]
pub fn may_begin(handover: &Handover<'_>, dust: Sompi) -> Result<(), Waits> {
    let Some(first) = handover.migrations.iter().map(|(daa_score, _)| *daa_score).min() else {
        return Err(Waits::NotBegun);
    };
    if handover.migrations.iter().any(|(_, here)| !here) {
        return Err(Waits::Elsewhere);
    }
    let is_late = |coin: &OldCoin| coin.deposited.is_some_and(|daa_score| daa_score > first);
    let unmoved = handover.coins.iter().filter(|(_, coin)| coin.amount >= dust && !is_late(coin));
    let unmoved: BTreeSet<Outpoint> = unmoved.map(|(outpoint, _)| *outpoint).collect();
    if !unmoved.is_empty() {
        return Err(Waits::Unmoved(unmoved));
    }
    if handover.gapless { Ok(()) } else { Err(Waits::Gap) }
}

/// Whether the transaction moves the predecessor's funds to another group.
fn migrates(record: &ChainRecord) -> bool {
    let kind = record.link.as_ref().map(|link| link.kind);
    record.by_predecessor && kind == Some(ProposalKind::Migrate)
}
