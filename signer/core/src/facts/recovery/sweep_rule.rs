//! Decides when a signer can be trusted again after its database may have been rolled back.
//!
//! Signatures that the signer has forgotten may still exist. So every UTXO that they could spend must be swept by a
//! transaction that carries a *tag* drawn after the loss. No older transaction can spend the new UTXO, because an input
//! names its creator by hash. All functions here are pure, and use the chain data of this member's Kaspa node.

use crate::prelude::*;

/// An accepted transaction that spent a UTXO of the group, with the fields that matter for a recovery sweep.
#[derive(Clone, Copy, Debug)]
pub struct Move<'a, T> {
    /// DAA score of the chain block that accepted it. It grows with each block of the chain.
    pub daa_score: u64,
    pub spends: &'a [Outpoint],
    /// The tags in its payload.
    pub tags: &'a BTreeSet<T>,
}

/// The group's transactions by id. To check a tag, those accepted since the first one that carries it are enough.
pub type Moves<'a, T> = BTreeMap<TransactionId, Move<'a, T>>;

/// A UTXO of the group at final depth. A transaction that is not final yet may already spend it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FinalCoin {
    /// UTXOs below the group's dust limit cannot be spent, so they need no sweep.
    pub amount: Sompi,
    /// DAA score of the chain block that accepted it.
    pub daa_score: u64,
}

/// The chain data at final depth from which a quarantined signer decides whether it may leave.
#[derive(Clone, Copy, Debug)]
pub struct Scan<'a, T> {
    pub coins: &'a BTreeMap<Outpoint, FinalCoin>,
    /// The transactions at final depth that spent them.
    pub moves: &'a Moves<'a, T>,
    /// Each request that one of these transactions named since the last final point in the database.
    pub links: &'a BTreeSet<EventKey>,
    /// Whether the chain data reaches from that point to here without a gap.
    pub gapless: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Stays {
    /// A forgotten signature could still spend these UTXOs.
    #[error("{} coins do not descend from the tag", .0.len())]
    Unswept(BTreeSet<Outpoint>),
    /// No UTXO has been swept yet.
    #[error("no final transaction carries the tag")]
    NotBegun,
    /// A payment may have gone unseen.
    #[error("the chain data since the store's last final point has a gap")]
    Gap,
    /// This request is final but has no record, so the signer could pay it again.
    #[error("event {0} is final and has no tombstone")]
    NoTombstone(EventKey),
}

/// Checks whether the chain data lets a signer leave quarantine.
///
/// # Errors
/// The reason why it has to stay.
#[doc(hidden)]
pub fn may_leave<T: Ord>(
    scan: &Scan<'_, T>,
    tag: &T,
    dust: Sompi,
    has_tombstone: impl Fn(&EventKey) -> bool,
) -> Result<(), Stays> {
    let unswept = unswept(scan.coins, scan.moves, tag, dust);
    if !unswept.is_empty() {
        return Err(Stays::Unswept(unswept));
    }
    // UTXOs that are not at final depth yet may still be older than the tag. The check above covers them only once a
    // final transaction carries the tag.
    if !scan.moves.values().any(|moved| moved.tags.contains(tag)) {
        return Err(Stays::NotBegun);
    }
    if !scan.gapless {
        return Err(Stays::Gap);
    }
    match scan.links.iter().find(|event| !has_tombstone(event)) {
        Some(event) => Err(Stays::NoTombstone(*event)),
        None => Ok(()),
    }
}

/// Whether the group has no UTXO left that a transaction signed before the tag was drawn can spend.
#[doc(hidden)]
pub fn is_swept<T: Ord>(
    coins: &BTreeMap<Outpoint, FinalCoin>,
    moves: &Moves<'_, T>,
    tag: &T,
    dust: Sompi,
) -> bool {
    unswept(coins, moves, tag, dust).is_empty()
}

/// The UTXOs that a transaction signed before the tag was drawn may still spend. Safe UTXOs are dust, descendants of a
/// transaction with the tag, and deposits that the chain accepted after the first such transaction.
///
/// "After" means the order of the chain's blocks, and not the order in which the Kaspa node received them. A node that
/// was restored too would report every deposit as new.
#[doc(hidden)]
pub fn unswept<T: Ord>(
    coins: &BTreeMap<Outpoint, FinalCoin>,
    moves: &Moves<'_, T>,
    tag: &T,
    dust: Sompi,
) -> BTreeSet<Outpoint> {
    let carriers = carriers(moves, tag);
    let first = moves.values().filter(|moved| moved.tags.contains(tag)).map(|moved| moved.daa_score).min();
    let is_late = |coin: &FinalCoin| first.is_some_and(|first| coin.daa_score > first);
    let is_deposit = |outpoint: &Outpoint| !moves.contains_key(&outpoint.transaction);
    let open = coins.iter().filter(|(outpoint, coin)| {
        coin.amount >= dust
            && !carriers.contains(&outpoint.transaction)
            && !(is_deposit(outpoint) && is_late(coin))
    });
    open.map(|(outpoint, _)| *outpoint).collect()
}

/// Whether a sweep brings its inputs a tag that they lack, which ensures that sweeping terminates. One input that
/// already has all tags may pay the fee for inputs that are too small. `moves` are all accepted transactions of the
/// group, final or not.
#[doc(hidden)]
pub fn may_sweep<'a, T: Ord>(
    inputs: impl IntoIterator<Item = &'a Outpoint>,
    tags: &BTreeSet<T>,
    moves: &Moves<'_, T>,
) -> bool {
    let carriers: Vec<_> = tags.iter().map(|tag| carriers(moves, tag)).collect();
    let lacks_one =
        |outpoint: &&Outpoint| carriers.iter().any(|under| !under.contains(&outpoint.transaction));
    let (lacking, helping): (Vec<&Outpoint>, Vec<&Outpoint>) = inputs.into_iter().partition(lacks_one);
    !lacking.is_empty() && helping.len() <= 1
}

/// The transactions that carry a tag, and the group's transactions that descend from them.
#[doc(hidden)]
pub fn carriers<T: Ord>(moves: &Moves<'_, T>, tag: &T) -> BTreeSet<TransactionId> {
    let mut found: BTreeSet<TransactionId> =
        moves.iter().filter(|(_, moved)| moved.tags.contains(tag)).map(|(id, _)| *id).collect();
    let mut children: BTreeMap<TransactionId, Vec<TransactionId>> = BTreeMap::new();
    // If no transaction carries the tag, none can descend from one.
    for (id, moved) in moves.iter().filter(|_| !found.is_empty()) {
        for outpoint in moved.spends {
            children.entry(outpoint.transaction).or_default().push(*id);
        }
    }
    let mut open: Vec<TransactionId> = found.iter().copied().collect();
    while let Some(id) = open.pop() {
        let below = children.get(&id).into_iter().flatten();
        open.extend(below.filter(|child| found.insert(**child)));
    }
    found
}

#[cfg(test)]
mod tests;
