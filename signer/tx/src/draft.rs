//! Drafts one transaction: for payments, to void events, or for the group itself. The same coins, purpose and fee rate
//! give the same proposal on every machine.

mod error;

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use igra_group::{Group, Sompi};

use crate::{
    ChainView, Coin, EventKey, FeeLimits, FeeRate, LEAST_CONSOLIDATED, MAX_INPUTS, MAX_PAYMENTS,
    MINIMUM_SOMPI_PER_GRAM, Masses, Outpoint, Output, Payment, Proposal, ProposalKind, Script, Tag, exit,
    fee::{refuse_over_limits, settle, wanted_fee},
    funds::Costs,
    payload,
};

pub use error::{DraftError, TOO_MANY_COINS};

// If a batch breaks a limit, at most so many coins are added to it. Beyond that, two transactions are cheaper.
const MAX_EXTRA_COINS: usize = 2;

#[derive(Clone, Copy, Debug)]
pub enum Purpose<'a> {
    /// 1 to 64 payments of distinct events.
    Pay(&'a [Payment]),
    /// The same in an exit transaction, on a lane if one is given. The draft still needs [`exit::mine`].
    Exit(Option<exit::Lane>, &'a [Payment]),
    /// 1 to 64 events that are never to be paid.
    Void(&'a [EventKey]),
    /// Combine the smallest coins into one, as many as fit.
    Consolidate,
    /// Move only these coins, as many as fit, the largest first. If they are too small to pay for their own move, the
    /// largest of the others is added.
    Sweep(&'a BTreeSet<Outpoint>),
    /// Move all coins, as many as fit, to the script of the successor.
    Migrate(&'a Script),
    /// Combine coins so that the next transaction can pay as much more as possible. It is a consolidation of the coins
    /// that come after those which that transaction spends anyway.
    Merge,
}

/// An order for a draft, with its limits.
#[derive(Clone, Copy, Debug)]
pub struct Draft<'a> {
    pub purpose: Purpose<'a>,
    /// The tags that the payload carries for signers in quarantine.
    pub tags: &'a BTreeSet<Tag>,
    pub limits: &'a FeeLimits,
    /// Coins that are spent only if there is no other way to share an input.
    pub avoid: &'a BTreeSet<Outpoint>,
    /// Earlier proposals. The draft shares an input with each of them.
    pub must_share: &'a [&'a Proposal],
}

static NO_TAGS: BTreeSet<Tag> = BTreeSet::new();
static NO_OUTPOINTS: BTreeSet<Outpoint> = BTreeSet::new();

impl<'a> Draft<'a> {
    /// A draft that may spend any coin. There are no earlier proposals, and no tags.
    pub fn new(purpose: Purpose<'a>, limits: &'a FeeLimits) -> Self {
        Self { purpose, tags: &NO_TAGS, limits, avoid: &NO_OUTPOINTS, must_share: &[] }
    }
}

/// Drafts one transaction.
///
/// For payments and voids, at least one coin of each proposal in `must_share` is spent. So at most one of them and the
/// draft can ever be in the chain.
///
/// If there is nothing to share, the draft spends a single coin, if one is worth twice the payments and leaves enough
/// to raise the fee from. Of several such coins it takes the one nearest to the first event. So proposers that do not
/// know of each other's drafts take the same coin for the same events, and mostly different coins for different events.
///
/// Otherwise the largest coins are added until payments and fee are covered. Equal coins are taken in the order of
/// their outpoints. The rest goes back to the group. It goes into the fee only if no coin can be added, and the fee is then
/// at most dust above what the rate asks for. Otherwise there is no draft.
///
/// A draft for the group itself spends as many coins as fit into one transaction.
pub fn draft(group: &Group, view: &ChainView, draft: &Draft<'_>) -> Result<Proposal, DraftError> {
    let order = Order::of(group, view, draft)?;
    match order.draft(draft) {
        // The fee that a busy network asks for may be more than the coins can pay. Then a transaction that waits for a
        // quiet moment is better than none.
        Err(_) if order.rate.is_busy() => {
            Order { rate: FeeRate::new(MINIMUM_SOMPI_PER_GRAM), ..order }.draft(draft)
        }
        drafted => drafted,
    }
}

/// The smallest coin that [`draft`] takes as the only input for payments of this total. It is worth twice the payments,
/// and leaves change at any fee that the limits allow. None if no coin can be so large.
pub fn ample_amount(group: &Group, limits: &FeeLimits, total: Sompi) -> Option<Sompi> {
    total.checked_add(total.max(limits.max.saturating_add(group.dust())))
}

/// The payments and their events in ascending order, if one transaction can pay them.
fn in_order(payments: &[Payment]) -> Result<(Vec<&Payment>, Vec<EventKey>), DraftError> {
    let events = events_in_order(payments.iter().map(|payment| payment.event).collect())?;
    let mut ordered: Vec<&Payment> = payments.iter().collect();
    ordered.sort_by_key(|payment| payment.event);
    if let Some(payment) = ordered.iter().find(|payment| payment.amount == Sompi::ZERO) {
        return Err(DraftError::ZeroAmount(payment.event));
    }
    match ordered.iter().find(|payment| !payment.recipient.is_standard()) {
        Some(payment) => Err(DraftError::Recipient(payment.event)),
        None => Ok((ordered, events)),
    }
}

/// The events in ascending order, if one transaction can name them.
fn events_in_order(mut events: Vec<EventKey>) -> Result<Vec<EventKey>, DraftError> {
    if !(1..=MAX_PAYMENTS).contains(&events.len()) {
        return Err(DraftError::Payments(events.len()));
    }
    events.sort();
    match events.windows(2).find(|pair| pair[0] == pair[1]) {
        Some(pair) => Err(DraftError::SameEvent(pair[0])),
        None => Ok(events),
    }
}

/// Chooses coins so that each of the proposals shares an input with the draft. It repeatedly takes the coin that is in
/// most of the proposals that do not share one yet. Of several such coins it takes one that need not be avoided, then
/// the largest, then the first.
fn anchors<'a>(
    group: &'a Group,
    view: &'a ChainView,
    avoid: &BTreeSet<Outpoint>,
    must_share: &[&Proposal],
) -> Result<BTreeMap<Outpoint, &'a Coin>, DraftError> {
    let mut unshared: Vec<(&Proposal, BTreeSet<Outpoint>)> =
        must_share.iter().map(|p| (*p, p.outpoints())).collect();
    let named: BTreeSet<Outpoint> = unshared.iter().flat_map(|(_, outpoints)| outpoints).copied().collect();
    let there = named.iter().filter_map(|outpoint| view.coins.get(outpoint));
    let candidates: Vec<&Coin> = view.spendable_among(group, there).collect();
    let is_left =
        |outpoints: &BTreeSet<Outpoint>| candidates.iter().any(|coin| outpoints.contains(&coin.outpoint));
    if let Some((gone, _)) = unshared.iter().find(|(_, outpoints)| !is_left(outpoints)) {
        return Err(DraftError::AnchorGone(gone.id()));
    }
    let mut chosen = BTreeMap::new();
    while !unshared.is_empty() {
        if chosen.len() == MAX_INPUTS {
            return Err(DraftError::TooManyAnchors);
        }
        let hits =
            |coin: &Coin| unshared.iter().filter(|(_, outpoints)| outpoints.contains(&coin.outpoint)).count();
        let rank = |coin: &&Coin| {
            (Reverse(hits(coin)), avoid.contains(&coin.outpoint), Reverse(coin.amount), coin.outpoint)
        };
        let best = candidates.iter().copied().filter(|coin| hits(coin) > 0).min_by_key(rank);
        let coin = best.expect("some coin of each proposal is left");
        chosen.insert(coin.outpoint, coin);
        unshared.retain(|(_, outpoints)| !outpoints.contains(&coin.outpoint));
    }
    Ok(chosen)
}

/// The spendable coins that need not be avoided.
pub(crate) fn free_coins<'a>(
    group: &'a Group,
    view: &'a ChainView,
    avoid: &'a BTreeSet<Outpoint>,
) -> impl Iterator<Item = &'a Coin> {
    view.spendable(group).filter(|coin| !avoid.contains(&coin.outpoint))
}

/// The order in which coins are taken: the largest first.
fn largest(coin: &Coin) -> (Reverse<Sompi>, Outpoint) {
    (Reverse(coin.amount), coin.outpoint)
}

/// The first coins in an order: as many as one transaction can spend, and one more that shows that there are others. A
/// group may hold a hundred thousand coins, so the others are not sorted.
fn first_by<K: Ord>(coins: Vec<&Coin>, order: impl Fn(&Coin) -> K) -> Vec<&Coin> {
    at_most(MAX_INPUTS + 1, coins, order)
}

fn at_most<K: Ord>(most: usize, mut coins: Vec<&Coin>, order: impl Fn(&Coin) -> K) -> Vec<&Coin> {
    if coins.len() > most {
        coins.select_nth_unstable_by_key(most, |coin| order(coin));
        coins.truncate(most);
    }
    coins.sort_by_key(|coin| order(coin));
    coins
}

/// How far a coin is from an event. Both begin with bits of a hash, so each event has another order of coins. The
/// outputs of one transaction are spread as well.
pub(crate) fn distance(event: &EventKey, outpoint: &Outpoint) -> u64 {
    // 2^64 divided by the golden ratio, which is an odd number with well mixed bits.
    const SPREAD: u64 = 0x9e37_79b9_7f4a_7c15;
    let head = |bytes: &[u8; 32]| bytes.iter().take(8).fold(0, |head, byte| head << 8 | u64::from(*byte));
    let spread = u64::from(outpoint.index).wrapping_mul(SPREAD);
    head(event.as_bytes()) ^ head(outpoint.transaction.as_bytes()) ^ spread
}

/// The payments and events of a draft, and everything that is needed to build it.
struct Order<'a> {
    group: &'a Group,
    view: &'a ChainView,
    /// The fee rate that it pays if it can.
    rate: FeeRate,
    limits: &'a FeeLimits,
    kind: ProposalKind,
    payments: Vec<&'a Payment>,
    events: Vec<EventKey>,
    /// The script that gets the rest after the payments.
    rest: Script,
    payload: Vec<u8>,
}

impl<'a> Order<'a> {
    fn of(group: &'a Group, view: &'a ChainView, draft: &Draft<'a>) -> Result<Self, DraftError> {
        let home = Script::of_wallet(group.wallet());
        let none = Vec::new;
        let (kind, payments, events, rest) = match draft.purpose {
            Purpose::Pay(payments) | Purpose::Exit(_, payments) => {
                let (payments, events) = in_order(payments)?;
                (ProposalKind::Pay, payments, events, home)
            }
            Purpose::Void(events) => (ProposalKind::Void, none(), events_in_order(events.to_vec())?, home),
            Purpose::Consolidate | Purpose::Merge => (ProposalKind::Consolidate, none(), Vec::new(), home),
            Purpose::Sweep(_) => (ProposalKind::Sweep, none(), Vec::new(), home),
            Purpose::Migrate(successor) => (ProposalKind::Migrate, none(), Vec::new(), successor.clone()),
        };
        let Draft { limits, tags, .. } = *draft;
        let payload = match draft.purpose {
            Purpose::Exit(lane, _) => exit::on_lane(lane, exit::encode(&events, 0)),
            Purpose::Pay(_)
            | Purpose::Void(_)
            | Purpose::Consolidate
            | Purpose::Merge
            | Purpose::Sweep(_)
            | Purpose::Migrate(_) => payload::encode(kind, &events, tags),
        };
        Ok(Self { group, view, rate: view.fee_rate, limits, kind, payments, events, rest, payload })
    }

    fn draft(&self, draft: &Draft<'_>) -> Result<Proposal, DraftError> {
        let free = || free_coins(self.group, self.view, draft.avoid);
        match draft.purpose {
            Purpose::Pay(_) | Purpose::Exit(..) | Purpose::Void(_) => self.cover(draft),
            Purpose::Consolidate => {
                let smallest = |coin: &Coin| (coin.amount, coin.outpoint);
                self.gather(&first_by(free().collect(), smallest), LEAST_CONSOLIDATED)
            }
            Purpose::Merge => {
                let fit = Costs::of(self.group).most_inputs;
                // The payment will spend the `fit - 1` largest coins and the merged one, so the next `fit` are merged.
                // Of fewer coins, the smallest `fit` are. `Costs::merges` counts on this size.
                let coins = at_most(2 * fit - 1, free().collect(), largest);
                self.gather(&coins[coins.len().saturating_sub(fit)..], LEAST_CONSOLIDATED)
            }
            Purpose::Sweep(chosen) => {
                let (coins, others): (Vec<&Coin>, Vec<&Coin>) =
                    free().partition(|coin| chosen.contains(&coin.outpoint));
                let mut coins = first_by(coins, largest);
                let helper = others.into_iter().min_by_key(|coin| largest(coin));
                match (self.gather(&coins, 1), helper) {
                    (Err(DraftError::NotEnoughFunds { .. }), Some(helper)) if !coins.is_empty() => {
                        coins.insert(0, helper);
                        self.gather(&coins, 2)
                    }
                    (alone, _) => alone,
                }
            }
            Purpose::Migrate(_) => self.migrate(free().collect()),
        }
    }

    /// Moves the largest and the oldest coins in turn. The largest are most at risk if keys have leaked. The successor waits
    /// for the oldest, so a stream of new deposits must not displace them.
    ///
    /// The last two migrations take every other coin each, because a small coin that is left alone cannot pay its fee.
    fn migrate(&self, free: Vec<&Coin>) -> Result<Proposal, DraftError> {
        let oldest = at_most(MAX_INPUTS, free.clone(), |coin| (coin.daa_score, largest(coin)));
        let coins = at_most(2 * MAX_INPUTS, free, largest);
        let mut taken = BTreeSet::new();
        let in_turn = coins.iter().zip(oldest).flat_map(|(large, old)| [*large, old]);
        let full = self.gather(&Vec::from_iter(in_turn.filter(|coin| taken.insert(coin.outpoint))), 1)?;
        let left = coins.len() - full.inputs.len();
        if left == 0 || left >= full.inputs.len() {
            return Ok(full);
        }
        let half = Vec::from_iter(coins.iter().copied().step_by(2));
        Ok(self.gather(&half, half.len()).unwrap_or(full))
    }

    /// Takes the coins to share, or the one nearest to the first event, and adds the largest ones until they are
    /// enough.
    fn cover(&self, draft: &Draft<'_>) -> Result<Proposal, DraftError> {
        let mut inputs = anchors(self.group, self.view, draft.avoid, draft.must_share)?;
        let free = free_coins(self.group, self.view, draft.avoid);
        let more: Vec<&Coin> = free.filter(|coin| !inputs.contains_key(&coin.outpoint)).collect();
        if inputs.is_empty()
            && let Some(near) = self.nearest(&more)
            && let Ok(proposal) = self.pay_from(&[(near.outpoint, near)].into())
        {
            return Ok(proposal);
        }
        let mut more = first_by(more, largest).into_iter();
        let mut extra = 0;
        loop {
            // Without inputs this fails, even if nothing is to be paid, because nodes take no such transaction.
            let refused = match self.pay_from(&inputs) {
                Ok(proposal) if proposal.outputs.len() > self.payments.len() => return Ok(proposal),
                Ok(proposal) => {
                    return Ok(more
                        .next()
                        .and_then(|coin| self.with_change(inputs, coin))
                        .unwrap_or(proposal));
                }
                Err(refused) => refused,
            };
            extra += usize::from(!matches!(refused, DraftError::NotEnoughFunds { .. }));
            let is_too_long =
                matches!(refused, DraftError::MassOverLimit { which: "compute" | "transient", .. });
            if is_too_long || extra > MAX_EXTRA_COINS && self.payments.len() > 1 {
                return Err(refused);
            }
            match more.next() {
                Some(coin) if inputs.len() < MAX_INPUTS => inputs.insert(coin.outpoint, coin),
                Some(_) => return Err(refused.with_coins_left()),
                None => return Err(refused),
            };
        }
    }

    /// Adds a coin to inputs that leave no change. A payment that spends a deposit whole leaves the wallet as it was, and
    /// members that are restored from an older copy could not tell that it was made.
    fn with_change(&self, mut inputs: BTreeMap<Outpoint, &'a Coin>, coin: &'a Coin) -> Option<Proposal> {
        inputs.insert(coin.outpoint, coin);
        self.pay_from(&inputs).ok().filter(|_| inputs.len() <= MAX_INPUTS)
    }

    /// The coin nearest to the first event, of those that have the [`ample_amount`].
    fn nearest(&self, coins: &[&'a Coin]) -> Option<&'a Coin> {
        let event = self.events.first()?;
        let total = Sompi::checked_sum(self.payments.iter().map(|p| p.amount))?;
        let least = ample_amount(self.group, self.limits, total)?;
        coins
            .iter()
            .filter(|coin| coin.amount >= least)
            .min_by_key(|coin| (distance(event, &coin.outpoint), coin.outpoint))
            .copied()
    }

    /// A transaction that spends as many of the coins as possible, in their order, and at least `least`.
    fn gather(&self, coins: &[&Coin], least: usize) -> Result<Proposal, DraftError> {
        let mut refused = DraftError::TooFewCoins(coins.len());
        for count in (least..=coins.len().min(MAX_INPUTS)).rev() {
            let inputs = coins[..count].iter().map(|coin| (coin.outpoint, *coin)).collect();
            match self.pay_from(&inputs) {
                Ok(proposal) => return Ok(proposal),
                Err(error) => refused = error,
            }
        }
        Err(refused)
    }

    /// The transaction that pays from exactly these coins, if they are enough and all limits hold.
    fn pay_from(&self, inputs: &BTreeMap<Outpoint, &Coin>) -> Result<Proposal, DraftError> {
        let available =
            Sompi::checked_sum(inputs.values().map(|coin| coin.amount)).ok_or(DraftError::Overflow)?;
        let total = Sompi::checked_sum(self.payments.iter().map(|p| p.amount)).ok_or(DraftError::Overflow)?;
        if available <= total {
            return Err(DraftError::NotEnoughFunds { needed: total, available });
        }
        let script = self.rest.clone();
        let proposal = self.proposal(inputs, Some(Output { script, amount: Sompi(1) }));
        let refused = match settle(self.group, proposal, self.rate, self.limits) {
            Ok(proposal) => return Ok(proposal),
            Err(refused) => refused,
        };
        // Without payments the rest is the only output.
        if self.kind != ProposalKind::Pay {
            return Err(refused);
        }
        match (self.without_change(inputs, available, total), refused) {
            (Ok(Some(proposal)), _) => Ok(proposal),
            (Err(whole), DraftError::NotEnoughFunds { .. }) => Err(whole),
            (Ok(None) | Err(_), refused) => Err(refused),
        }
    }

    /// The transaction that leaves the rest to the fee. None if the miner would get more than dust beyond the fee that
    /// the rate asks for.
    fn without_change(
        &self,
        inputs: &BTreeMap<Outpoint, &Coin>,
        available: Sompi,
        total: Sompi,
    ) -> Result<Option<Proposal>, DraftError> {
        let proposal = self.proposal(inputs, None);
        let masses = Masses::of(self.group, &proposal).ok_or(DraftError::Overflow)?;
        let needed = total.checked_add(masses.minimum_fee()).ok_or(DraftError::Overflow)?;
        if available < needed {
            return Err(DraftError::NotEnoughFunds { needed, available });
        }
        let fee = proposal.fee().ok_or(DraftError::Overflow)?;
        if fee > wanted_fee(self.rate, self.limits, &masses).saturating_add(self.group.dust()) {
            return Ok(None);
        }
        refuse_over_limits(self.group, self.limits, &masses, fee)?;
        Ok(Some(proposal))
    }

    fn proposal(&self, inputs: &BTreeMap<Outpoint, &Coin>, change: Option<Output>) -> Proposal {
        let paid = self.payments.iter().map(|p| Output { script: p.recipient.clone(), amount: p.amount });
        Proposal {
            group: self.group.id(),
            kind: self.kind,
            inputs: inputs.values().map(|coin| (*coin).clone()).collect(),
            outputs: paid.chain(change).collect(),
            payload: self.payload.clone(),
            events: self.events.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::TransactionId;

    fn coin(number: usize, amount: u64) -> Coin {
        let mut id = [0; 32];
        // The ids are spread, so that coins of equal amounts are not in order already.
        id[..8].copy_from_slice(&(number as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15).to_be_bytes());
        let outpoint = Outpoint { transaction: TransactionId::from_bytes(id), index: 0 };
        let script = Script { version: 0, bytes: Vec::new() };
        Coin { outpoint, amount: Sompi(amount), script, daa_score: 0, coinbase: false }
    }

    proptest! {
        #[test]
        fn the_first_coins_are_those_of_all_coins_in_order(
            amounts in proptest::collection::vec(1u64..9, 0..4 * MAX_INPUTS),
        ) {
            let coins: Vec<Coin> = amounts.iter().enumerate().map(|(at, amount)| coin(at, *amount)).collect();
            let mut all: Vec<&Coin> = coins.iter().collect();
            all.sort_by_key(|coin| largest(coin));
            all.truncate(MAX_INPUTS + 1);
            prop_assert_eq!(first_by(coins.iter().collect(), largest), all);
        }
    }
}
