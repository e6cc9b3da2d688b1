//! Splits the change into several UTXOs while the group has few. Change can be spent only once it is deep enough, so a
//! group with one UTXO could not pay anything while a payment is under way.

use igra_group::{Group, SOMPI_PER_KAS, Sompi};

use crate::{ChainView, FeeLimits, MAX_CHANGE, Proposal, ProposalKind, Script, exit, fee::settle};

/// A member rejects split change once the wallet has this many UTXOs of the parts' size. So a higher value needs a
/// check of the other members' versions.
pub const MAX_POOL: usize = 2_048;

/// The most change outputs of a sweep or consolidation.
pub const NARROW_CHANGE: usize = 4;

// The least size of parts beyond `NARROW_CHANGE`. The storage mass of smaller parts would be costly on a busy network.
const LEAST_WIDE_PART: u64 = 25 * SOMPI_PER_KAS;

// A UTXO is *large* if it can pay this many times as much as the transaction. Smaller parts would soon be used up.
const TIMES_LARGER: u64 = 4;

/// Returns the proposal with its change in up to `most` equal outputs, and never more than [`MAX_CHANGE`], so that the
/// group comes to have about `coins` large UTXOs. It does not get more, even if it splits all its large UTXOs at the
/// same time. Each part is large too: several times the amount that the proposal pays.
///
/// There are fewer parts if the change is too small, or if a limit does not allow more outputs. Voids, migrations and
/// exits are never divided.
pub fn divide_change(
    group: &Group,
    view: &ChainView,
    proposal: Proposal,
    limits: &FeeLimits,
    coins: usize,
    most: usize,
) -> Proposal {
    let Some(change) = proposal.outputs.last() else { return proposal };
    // A fee capped by `limits.max` would leave the payment waiting on a busy network, with no room for a fee bump.
    let uncut = FeeLimits { max: Sompi(u64::MAX), ..*limits };
    let divided = (2..=parts(group, view, &proposal, limits, coins).min(most)).rev().find_map(|parts| {
        let mut divided = proposal.clone();
        divided.outputs.extend(vec![change.clone(); parts - 1]);
        let divided = settle(group, divided, view.fee_rate, &uncut).ok()?;
        (divided.fee()? <= limits.max).then_some(divided)
    });
    divided.unwrap_or(proposal)
}

fn parts(group: &Group, view: &ChainView, proposal: &Proposal, limits: &FeeLimits, coins: usize) -> usize {
    let allowed = match proposal.kind {
        ProposalKind::Pay if exit::read(proposal.chain_payload()).is_some() => return 1,
        ProposalKind::Pay => MAX_CHANGE,
        ProposalKind::Consolidate | ProposalKind::Sweep => NARROW_CHANGE,
        ProposalKind::Void | ProposalKind::Migrate => return 1,
    };
    let [change] = proposal.change(group) else { return 1 };
    let payments = proposal.outputs.iter().take(proposal.payment_count());
    let paid = payments.fold(Sompi::ZERO, |sum, payment| sum.saturating_add(payment.amount));
    let least = paid.max(limits.max.saturating_add(group.dust())).max(Sompi(1));
    let large = least.0.saturating_mul(TIMES_LARGER);
    let times = |part: u64| usize::try_from(change.amount.0 / part).unwrap_or(usize::MAX);
    let possible = times(large).min(times(LEAST_WIDE_PART).max(NARROW_CHANGE)).min(allowed);
    if possible < 2 {
        return 1;
    }
    let (home, spent) = (Script::of_wallet(group.wallet()), proposal.outpoints());
    let others = view
        .coins
        .values()
        .filter(|coin| coin.amount.0 >= large && coin.script == home && !spent.contains(&coin.outpoint));
    possible.min(coins / (others.take(coins).count() + 1))
}
