//! Checks a proposal against what this signer itself knows: the payments that it verified, the coins that its own node
//! shows, and its own limits. It does not rely on anything that the proposer says.

mod error;

use std::collections::BTreeMap;

use igra_group::Group;

use crate::{
    ChainView, Coin, EventKey, FeeLimits, LEAST_CONSOLIDATED, MAX_CHANGE, MAX_INPUTS, MAX_PAYMENTS, MAX_POOL,
    Masses, NARROW_CHANGE, Output, Payment, Proposal, ProposalKind, Script,
    exit::{self, IdPrefix},
    payload,
};

pub use error::CheckError;

/// The data that a signer checks a proposal against.
#[derive(Clone, Copy, Debug)]
pub struct Terms<'a> {
    /// For a proposal that pays: the payments that this signer verified for its events, in any order.
    pub payments: &'a [Payment],
    /// The prefix of the transaction id, if these payments are exits.
    pub exit: Option<IdPrefix>,
    /// The script of the group that the policy names as successor.
    pub successor: Option<&'a Script>,
    /// The policy's limits on the fee.
    pub limits: &'a FeeLimits,
}

/// Checks everything that can be checked on the proposal itself: group, form, inputs, outputs, fee and mass. The caller
/// checks the proposer, the policy, the reasons of a void, the tags of a sweep, the lane of an exit, and the anchor rule.
pub fn check(
    group: &Group,
    view: &ChainView,
    proposal: &Proposal,
    terms: &Terms<'_>,
) -> Result<(), CheckError> {
    let payments = check_form(group, proposal, terms)?;
    check_inputs(group, view, proposal)?;
    check_outputs(group, proposal, &payments, terms.successor)?;
    check_parts(group, view, proposal)?;
    check_fee_and_mass(group, proposal, terms.limits)
}

/// The same check without the coins. It is repeated for an approved proposal before a signature leaves.
pub fn check_again(group: &Group, proposal: &Proposal, terms: &Terms<'_>) -> Result<(), CheckError> {
    let payments = check_form(group, proposal, terms)?;
    check_outputs(group, proposal, &payments, terms.successor)?;
    check_fee_and_mass(group, proposal, terms.limits)
}

/// Checks group, events and payload. Returns the payment for each event of a proposal that pays.
fn check_form<'a>(
    group: &Group,
    proposal: &Proposal,
    terms: &Terms<'a>,
) -> Result<Vec<&'a Payment>, CheckError> {
    if proposal.group != group.id() {
        return Err(CheckError::Group);
    }
    check_event_list(proposal)?;
    let payments = check_events(proposal, terms.payments)?;
    match terms.exit.filter(|_| proposal.kind == ProposalKind::Pay) {
        Some(prefix) => exit::check(proposal, prefix)?,
        None => check_payload(group, proposal)?,
    }
    Ok(payments)
}

fn check_event_list(proposal: &Proposal) -> Result<(), CheckError> {
    let fits = if proposal.kind.names_events() { 1..=MAX_PAYMENTS } else { 0..=0 };
    if !fits.contains(&proposal.events.len()) {
        return Err(CheckError::EventCount(proposal.events.len()));
    }
    if !proposal.events.is_sorted_by(|a, b| a < b) {
        return Err(CheckError::EventOrder);
    }
    Ok(())
}

/// The payment for each event of a proposal that pays, in its order.
fn check_events<'a>(proposal: &Proposal, expected: &'a [Payment]) -> Result<Vec<&'a Payment>, CheckError> {
    match proposal.kind {
        ProposalKind::Pay => {}
        ProposalKind::Void | ProposalKind::Consolidate | ProposalKind::Sweep | ProposalKind::Migrate => {
            return Ok(Vec::new());
        }
    }
    let by_event: BTreeMap<EventKey, &Payment> =
        expected.iter().map(|payment| (payment.event, payment)).collect();
    if by_event.len() != expected.len() || !by_event.keys().eq(&proposal.events) {
        return Err(CheckError::Events);
    }
    Ok(by_event.into_values().collect())
}

/// Checks that the payload follows from the kind and the events. It may have any tags, but at most one for each member.
fn check_payload(group: &Group, proposal: &Proposal) -> Result<(), CheckError> {
    let tags = proposal.tags();
    let too_many = tags.len() > usize::from(group.threshold().members());
    if too_many || proposal.payload != payload::encode(proposal.kind, &proposal.events, &tags) {
        return Err(CheckError::Payload);
    }
    Ok(())
}

fn check_inputs(group: &Group, view: &ChainView, proposal: &Proposal) -> Result<(), CheckError> {
    let inputs = &proposal.inputs;
    if !(1..=MAX_INPUTS).contains(&inputs.len()) {
        return Err(CheckError::InputCount(inputs.len()));
    }
    if proposal.kind == ProposalKind::Consolidate && inputs.len() < LEAST_CONSOLIDATED {
        return Err(CheckError::TooFewCoins(inputs.len()));
    }
    let mut seen = std::collections::BTreeSet::new();
    if let Some(twice) = inputs.iter().find(|coin| !seen.insert(coin.outpoint)) {
        return Err(CheckError::DuplicateInput(twice.outpoint));
    }
    if let Some(pair) = inputs.windows(2).find(|pair| pair[0].outpoint > pair[1].outpoint) {
        return Err(CheckError::InputOrder(pair[1].outpoint));
    }
    inputs.iter().try_for_each(|coin| check_coin(group, view, coin))
}

fn check_coin(group: &Group, view: &ChainView, coin: &Coin) -> Result<(), CheckError> {
    let outpoint = coin.outpoint;
    if coin.script != Script::of_wallet(group.wallet()) {
        return Err(CheckError::ForeignCoin(outpoint));
    }
    if coin.amount < group.dust() {
        return Err(CheckError::DustCoin { outpoint, amount: coin.amount });
    }
    let Some(own) = view.coins.get(&outpoint) else {
        return Err(CheckError::UnknownCoin(outpoint));
    };
    if own != coin {
        return Err(CheckError::CoinDiffers(outpoint));
    }
    let (depth, needed) = (view.depth(coin), view.needed_depth(group, coin));
    if depth < needed {
        return Err(CheckError::TooYoung { outpoint, depth, needed });
    }
    Ok(())
}

fn check_outputs(
    group: &Group,
    proposal: &Proposal,
    payments: &[&Payment],
    successor: Option<&Script>,
) -> Result<(), CheckError> {
    let (found, due) = (proposal.outputs.len(), payments.len());
    let fits = match proposal.kind {
        ProposalKind::Pay => due..=due + MAX_CHANGE,
        ProposalKind::Consolidate | ProposalKind::Sweep => 1..=NARROW_CHANGE,
        ProposalKind::Void | ProposalKind::Migrate => 1..=1,
    };
    if !fits.contains(&found) {
        return Err(CheckError::OutputCount { payments: due, found });
    }
    proposal.outputs.iter().zip(payments).try_for_each(|(output, payment)| check_payment(output, payment))?;
    let home = Script::of_wallet(group.wallet());
    let script = match proposal.kind {
        ProposalKind::Pay | ProposalKind::Void | ProposalKind::Consolidate | ProposalKind::Sweep => &home,
        ProposalKind::Migrate => successor.ok_or(CheckError::NoSuccessor)?,
    };
    check_change(group, &proposal.outputs[due..], script)
}

fn check_payment(output: &Output, payment: &Payment) -> Result<(), CheckError> {
    let event = payment.event;
    if output.script != payment.recipient {
        return Err(CheckError::Recipient(event));
    }
    if output.amount != payment.amount {
        return Err(CheckError::Amount { event, due: payment.amount, found: output.amount });
    }
    if !output.script.is_standard() {
        return Err(CheckError::NotStandard(event));
    }
    Ok(())
}

/// Checks the change, which may only go to this script, in equal parts.
fn check_change(group: &Group, change: &[Output], script: &Script) -> Result<(), CheckError> {
    if change.iter().any(|output| output.script != *script) {
        return Err(CheckError::StrangeChange);
    }
    let amounts = || change.iter().map(|output| output.amount);
    let (Some(least), Some(most)) = (amounts().min(), amounts().max()) else {
        return Ok(());
    };
    if least < group.dust() {
        return Err(CheckError::DustChange(least));
    }
    // What is left over after the division is in one of the parts.
    if most.0 - least.0 >= change.len() as u64 {
        return Err(CheckError::UnevenChange { least, most });
    }
    Ok(())
}

/// Checks that the group may need the parts of the change. Otherwise a proposer could break the wallet into any number of
/// UTXOs.
fn check_parts(group: &Group, view: &ChainView, proposal: &Proposal) -> Result<(), CheckError> {
    let [_, parts @ ..] = proposal.change(group) else { return Ok(()) };
    let Some(part) = parts.first() else { return Ok(()) };
    let as_large =
        view.coins.values().filter(|coin| coin.amount >= part.amount && coin.script == part.script);
    if as_large.take(MAX_POOL).count() == MAX_POOL {
        return Err(CheckError::NeedlessParts);
    }
    Ok(())
}

fn check_fee_and_mass(group: &Group, proposal: &Proposal, limits: &FeeLimits) -> Result<(), CheckError> {
    let masses = Masses::of(group, proposal).ok_or(CheckError::Amounts)?;
    let fee = proposal.fee().ok_or(CheckError::Overspent)?;
    let (least, most) = (masses.minimum_fee(), limits.most(&masses));
    if fee < least {
        return Err(CheckError::FeeTooLow { fee, least });
    }
    if fee > most {
        return Err(CheckError::FeeTooHigh { fee, most });
    }
    if let Some((which, found, limit)) = masses.over_limit(group.network()) {
        return Err(CheckError::Mass { which, found, limit });
    }
    Ok(())
}
