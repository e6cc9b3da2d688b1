//! Makes a new group wait until the coins of its predecessor have moved to it. Before that, both groups could pay the
//! same events.
//!
//! A member that approved the move of a coin pays nothing more from the old group. So a payment that the old group can
//! still make spends a coin that was there before the first migration, or change of such a coin. Once final
//! transactions have spent all these coins, each such payment is either final itself, and has its tombstone here, or it
//! is dead. Later deposits do not count. Otherwise a stranger could make the new group wait.

use std::collections::{BTreeMap, BTreeSet};

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{GroupId, Predecessor, Sompi};
use igra_tx::{Outpoint, ProposalKind};
use schemars::JsonSchema;
use serde::Serialize;

use crate::{
    Coordinator, Ignored, InterventionKind, Note, Row, Step, UnixSeconds,
    messages::EndedEvent,
    records::ChainRecord,
    rules::{Rule, Rules},
};

/// A coin of the predecessor that no final transaction spends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OldCoin {
    /// The amount of the coin. Coins below the predecessor's dust limit do not make the new group wait.
    pub amount: Sompi,
    /// DAA score of the chain block that accepted the coin, if it is a deposit. None for coins that the predecessor's
    /// own transactions made, and for coins of unknown origin.
    pub deposited: Option<u64>,
}

/// The state of the move, as a signer of the new group sees it.
#[derive(Clone, Copy, Debug)]
pub struct Handover<'a> {
    /// The predecessor's migrations at final depth, each with the DAA score of the accepting block, and whether it pays
    /// this group.
    pub migrations: &'a [(u64, bool)],
    /// The predecessor's coins that no final transaction spends.
    pub coins: &'a BTreeMap<Outpoint, OldCoin>,
    /// Whether the predecessor's history is known without a gap.
    pub gapless: bool,
}

/// Why the new group waits.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Waits {
    /// The predecessor may still pay.
    #[error("no migration is final")]
    NotBegun,
    /// Two groups could pay the same events.
    #[error("a migration moved coins to another group")]
    Elsewhere,
    /// Payments that the predecessor has signed could still spend these coins.
    #[error("{} coins from before the first migration have not moved", .0.len())]
    Unmoved(BTreeSet<Outpoint>),
    /// A payment of the predecessor may have gone unseen.
    #[error("the chain data of the predecessor has a gap")]
    Gap,
}

/// Something that a signer of the new group waits for before it makes promises.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "awaited")]
pub enum Awaited {
    /// A synced node that shows the wallets and the chain up to the same moment.
    Node,
    /// A migration at final depth.
    Migration,
    /// An administrator. The predecessor also moved coins to another group, which may pay the same events.
    Elsewhere,
    /// Old coins that payments signed by the predecessor could still spend.
    Coins {
        /// How many there are.
        unmoved: usize,
    },
    /// The records of one of the predecessor's members. This member's node does not show everything that the
    /// predecessor paid.
    History,
}

/// The recorded state of the move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Succession {
    pub from: GroupId,
    /// Up to this DAA score, this member's node did not show what the predecessor did.
    pub unseen: Option<u64>,
    /// Up to this DAA score, others have told what the predecessor paid.
    pub known: Option<u64>,
    /// When this signer was first allowed to make promises. This is never taken back.
    pub begun: Option<UnixSeconds>,
    /// Set if this signer makes promises only because an administrator released it, and records have not confirmed that
    /// since.
    pub word: Option<Word>,
}

/// The claim that an administrator vouched for when he released a signer from waiting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) enum Word {
    /// Events that the predecessor paid, and that this member's node does not show, will not be asked for again.
    Paid,
    /// The predecessor pays nothing more.
    Over,
}

/// The state of the predecessor's move, as the API shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct PredecessorView {
    /// The predecessor's id.
    pub group: GroupId,
    /// The address that the coins come from.
    pub address: String,
    /// When this signer was first allowed to make promises.
    pub begun: Option<UnixSeconds>,
    /// Everything that it still waits for. If the list is empty, it begins with the next update from its node.
    pub awaited: Vec<Awaited>,
}

/// Checks whether the chain lets a signer of the new group make promises.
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

impl<R: Rules> Coordinator<R> {
    /// Restores the state of the move at a start. A store that ran before, but did not follow this predecessor, has not
    /// seen what the predecessor paid.
    pub(crate) fn inherit(&mut self, recorded: Option<Succession>, is_new: bool, step: &mut Step) {
        let Some(from) = self.group.predecessor().map(Predecessor::id) else { return };
        let recorded = recorded.filter(|inheritance| inheritance.from == from);
        let mut inheritance = recorded.unwrap_or(Succession {
            from,
            unseen: (!is_new).then_some(u64::MAX),
            known: None,
            begun: None,
            word: None,
        });
        // Up to version 6, only the interventions recorded a release.
        let is_release = |kind| kind == InterventionKind::PredecessorReleased;
        let released = self.interventions.iter().any(|intervention| is_release(intervention.kind));
        inheritance.word = inheritance.word.filter(|_| released);
        self.write_inheritance(inheritance, step);
    }

    fn write_inheritance(&mut self, inheritance: Succession, step: &mut Step) {
        step.writes.push(Row::inheritance(&inheritance));
        self.inheritance = Some(inheritance);
    }

    /// Whether this signer still waits for the move to end. Until then it makes no promises.
    pub(crate) fn awaits_predecessor(&self) -> bool {
        R::holds(Rule::AwaitsPredecessor)
            && self.inheritance.is_some_and(|inheritance| inheritance.begun.is_none())
    }

    /// Records that this member's node does not show what the predecessor paid up to this DAA score.
    pub(crate) fn note_lost_history(&mut self, through: u64, step: &mut Step) {
        let Some(inheritance) = self.inheritance else { return };
        if inheritance.unseen < Some(through) {
            self.write_inheritance(Succession { unseen: Some(through), ..inheritance }, step);
        }
    }

    /// Ends the events that ended in the predecessor. The records come in pages from one of its members. They may also
    /// come from a member of this group, if this group's own history is incomplete here.
    pub(crate) fn on_predecessor_ended(
        &mut self,
        ended: Vec<EndedEvent>,
        reason: String,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        if self.untold().is_none() {
            self.unseen_history()?;
        }
        self.note_page(InterventionKind::EndedElsewhere, &ended, reason, step);
        for EndedEvent { event, transaction, kind, daa_score } in ended {
            self.end(event, kind, transaction, daa_score, step);
        }
        Ok(())
    }

    /// Records that the pages were complete. They must cover everything that this member's node does not show.
    pub(crate) fn on_predecessor_known(
        &mut self,
        through: u64,
        reason: String,
        step: &mut Step,
    ) -> Result<(), Ignored> {
        let (inheritance, unseen) = self.unseen_history()?;
        if through < unseen {
            return Err(Ignored::NotFollowed);
        }
        let word = inheritance.word.filter(|word| *word != Word::Paid);
        self.write_inheritance(Succession { known: Some(through), word, ..inheritance }, step);
        let about = format!("what the predecessor paid up to DAA score {through}");
        self.intervene(InterventionKind::PredecessorKnown, about, reason, step);
        self.begin_due(step);
        Ok(())
    }

    /// The DAA score up to which this member's node did not show what the predecessor paid, and others have not told it
    /// either. After a release this signer no longer waits, but it still lacks that history.
    fn unseen_history(&self) -> Result<(Succession, u64), Ignored> {
        let unknown = self.inheritance.filter(|inheritance| !inheritance.is_whole());
        let unseen = unknown.and_then(|inheritance| Some((inheritance, inheritance.unseen?)));
        unseen.ok_or(Ignored::NothingToClear)
    }

    /// The DAA score up to which this signer asks other members of its own group for history. It does so while it waits
    /// for a move that its node may have forgotten. Only members that no longer wait answer.
    pub(crate) fn unseen_move(&self) -> Option<u64> {
        let unseen = self.inheritance.filter(|_| self.awaits_predecessor())?.unseen;
        // `u64::MAX` means that it is not known how far.
        unseen.filter(|unseen| *unseen < u64::MAX && !self.chain.accepted.values().any(migrates))
    }

    /// The DAA score up to which only an administrator says that the predecessor's history is known or does not matter.
    pub(crate) fn released_through(&self) -> Option<u64> {
        let released = self.inheritance.filter(|inheritance| inheritance.word.is_some())?;
        // `u64::MAX` means that it is not known how far.
        Some(released.unseen.filter(|unseen| *unseen < u64::MAX).unwrap_or(0))
    }

    /// Whether this signer was released, and still does not know all that the predecessor paid.
    pub(crate) fn lacks_predecessors_history(&self) -> bool {
        self.inheritance.is_some_and(|inheritance| inheritance.word.is_some() && !inheritance.is_whole())
    }

    /// Notes that all that ended in an interval is known, including what the predecessor paid.
    ///
    /// If this signer's node has forgotten the move, the signer now stops waiting, as the other members did. f + 1 of
    /// them say that the move is over, and at least one of them is honest. So a payment that the predecessor signed has
    /// its tombstone here, is on the chain that this member's node shows, or can never be accepted.
    pub(crate) fn note_told(&mut self, from: u64, to: u64, step: &mut Step) {
        let needs = self.awaits_predecessor() || self.released_through().is_some_and(|through| through <= to);
        let Some(inheritance) = self.inheritance.filter(|_| from == 0 && needs) else { return };
        let has_forgotten = self.unseen_move().is_some_and(|unseen| unseen <= to);
        let known = inheritance.known.max(Some(to));
        self.write_inheritance(Succession { known, word: None, ..inheritance }, step);
        if has_forgotten {
            step.note(Note::PredecessorMoved);
            self.begin(None, step);
        } else {
            self.begin_due(step);
        }
    }

    /// Lets this signer make promises if it has nothing left to wait for.
    pub(crate) fn begin_due(&mut self, step: &mut Step) {
        // There may be many coins to look at, so this waits until the node shows wallet and chain as of one moment.
        if self.awaits_predecessor() && self.shows_all() && self.awaited().is_empty() {
            step.note(Note::PredecessorMoved);
            self.begin(None, step);
        }
    }

    fn begin(&mut self, word: Option<Word>, step: &mut Step) {
        let Some(inheritance) = self.inheritance else { return };
        self.write_inheritance(Succession { begun: Some(self.now.utc), word, ..inheritance }, step);
        self.ask_for_waiting_signatures(step);
        self.recheck_all();
    }

    /// Releases this signer from waiting, on an administrator's word. That word only counts for this signer, so other
    /// members must not begin because of it (`on_ask_history`).
    pub(crate) fn on_release_predecessor(&mut self, reason: String, step: &mut Step) -> Result<(), Ignored> {
        if !self.awaits_predecessor() {
            return Err(Ignored::NothingToClear);
        }
        let awaited = self.awaited();
        let about = awaited.iter().map(Awaited::as_str).collect::<Vec<_>>().join(", ");
        let word = if awaited == [Awaited::History] { Word::Paid } else { Word::Over };
        self.begin(Some(word), step);
        if self.lacks_predecessors_history() {
            self.lose_history(0, step);
        }
        self.intervene(InterventionKind::PredecessorReleased, about, reason, step);
        Ok(())
    }

    /// Everything that this signer still waits for.
    fn awaited(&self) -> Vec<Awaited> {
        let Some(predecessor) = self.group.predecessor() else { return Vec::new() };
        let mut awaited = Vec::new();
        if !self.shows_all() {
            awaited.push(Awaited::Node);
        }
        let (migrations, coins) = (self.final_migrations(), self.old_coins());
        let gapless = self.inheritance.is_some_and(|inheritance| inheritance.is_whole());
        let handover = Handover { migrations: &migrations, coins: &coins, gapless };
        awaited.extend(match may_begin(&handover, predecessor.dust) {
            Ok(()) => None,
            Err(Waits::NotBegun) => Some(Awaited::Migration),
            Err(Waits::Elsewhere) => Some(Awaited::Elsewhere),
            Err(Waits::Unmoved(coins)) => Some(Awaited::Coins { unmoved: coins.len() }),
            Err(Waits::Gap) => Some(Awaited::History),
        });
        awaited
    }

    fn final_migrations(&self) -> Vec<(u64, bool)> {
        let migrations = self.chain.accepted.values().filter(|record| record.is_final && migrates(record));
        migrations.map(|record| (record.daa_score, !record.pays.is_empty())).collect()
    }

    /// The predecessor's coins that the wallet shows, and those that a transaction spends which is not final yet.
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

    /// A coin that a transaction spends which is not final yet. Its amount is unknown, so it never counts as dust.
    fn spent_old_coin(&self, outpoint: &Outpoint) -> OldCoin {
        let creator = self.chain.accepted.get(&outpoint.transaction);
        let deposit = creator.filter(|record| !record.by_predecessor);
        OldCoin { amount: Sompi(u64::MAX), deposited: deposit.map(|record| record.daa_score) }
    }

    pub(crate) fn predecessor_view(&self) -> Option<PredecessorView> {
        let (predecessor, inheritance) = (self.group.predecessor()?, self.inheritance?);
        let awaited = if inheritance.begun.is_some() { Vec::new() } else { self.awaited() };
        Some(PredecessorView {
            group: inheritance.from,
            address: predecessor.wallet.address().to_string(),
            begun: inheritance.begun,
            awaited,
        })
    }
}

/// Whether it moves coins of the predecessor to another group.
fn migrates(record: &ChainRecord) -> bool {
    let kind = record.link.as_ref().map(|link| link.kind);
    record.by_predecessor && kind == Some(ProposalKind::Migrate)
}

impl Succession {
    /// Whether everything that the predecessor paid is known, from this member's node or from others.
    fn is_whole(&self) -> bool {
        self.unseen <= self.known
    }
}

impl Awaited {
    /// The stable name.
    pub fn as_str(&self) -> &'static str {
        match self {
            Self::Node => "node",
            Self::Migration => "migration",
            Self::Elsewhere => "elsewhere",
            Self::Coins { .. } => "coins",
            Self::History => "history",
        }
    }
}

#[cfg(test)]
mod tests;
