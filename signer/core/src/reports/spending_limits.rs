//! Reports how much of each spending limit remains, and when more becomes available.

use std::cmp::Reverse;

use crate::{coordinator::Coordinator, parts::policy::sums::Sums, prelude::*};

/// Maximum number of destinations shown for one limit. Those that have used the most are shown.
const MAX_DESTINATIONS: usize = 100;
/// A placeholder recipient for limits that do not count by destination.
const NOBODY: Script = Script { version: 0, bytes: Vec::new() };

/// The used and the remaining amount of one spending limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BudgetView {
    /// The index of the limit in [`crate::Policy::volumes`].
    pub rule: usize,
    /// How far back payments count.
    pub window: VolumeWindow,
    /// The most that may be paid within the window.
    pub limit: Sompi,
    /// The payments that count against the limit.
    pub of: BudgetOf,
    /// The sum that counts against the limit, approved payments included.
    pub used: Sompi,
    /// The part of `used` that is approved, but not accepted by the chain yet.
    pub promised: Sompi,
    /// How much may still be paid now.
    pub free: Sompi,
    /// When the next payment leaves the window. None if no accepted payment counts.
    pub frees_at: Option<UnixSeconds>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BudgetOf {
    Group,
    Source(SourceName),
    /// The payments to this address, or to this script in hex if it has no address. None stands for all unpaid
    /// destinations.
    Destination(Option<String>),
}

/// A spending limit that a payment would exceed now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldBy {
    /// The index of the limit in [`crate::Policy::volumes`].
    pub rule: usize,
    /// How much of the limit other payments use now.
    pub used: Sompi,
    /// The most that may be paid within the window of the rule.
    pub limit: Sompi,
    /// When the limit will allow the payment, if nothing else is paid. None if that depends on approved, unaccepted
    /// payments.
    pub until: Option<UnixSeconds>,
}

impl<R: Rules> Coordinator<R> {
    /// The spending limits in their order. A limit per destination appears once for each destination that used it.
    pub fn budgets(&self, now: UnixSeconds) -> Vec<BudgetView> {
        let rules = self.policy.rules.volumes.iter().enumerate();
        rules.flat_map(|(place, rule)| self.budgets_of(place, rule, now)).collect()
    }

    fn budgets_of(&self, place: usize, rule: &Volume, now: UnixSeconds) -> Vec<BudgetView> {
        let sums =
            |recipient: &Script| self.policy.volumes.counted(&rule.scope, recipient).collect::<Vec<_>>();
        let view = |of, sums: &[&Sums]| budget((place, rule), of, sums, now);
        match &rule.scope {
            VolumeScope::Group => vec![view(BudgetOf::Group, &sums(&NOBODY))],
            VolumeScope::Source(name) => vec![view(BudgetOf::Source(name.clone()), &sums(&NOBODY))],
            VolumeScope::Destination => {
                let start = rule.window.start(now);
                let used = |recipient| sums(recipient).iter().map(|sums| sums.since(start)).sum::<u128>();
                let each = self
                    .policy
                    .volumes
                    .recipients()
                    .into_iter()
                    .map(|recipient| (used(recipient), recipient));
                let mut used: Vec<_> = each.filter(|(used, _)| *used > 0).collect();
                used.sort_by_key(|(used, _)| Reverse(*used));
                if used.is_empty() {
                    return vec![view(BudgetOf::Destination(None), &[])];
                }
                let most = used.into_iter().take(MAX_DESTINATIONS);
                let shown = |recipient| BudgetOf::Destination(Some(self.setup.format_address(recipient)));
                most.map(|(_, recipient)| view(shown(recipient), &sums(recipient))).collect()
            }
        }
    }

    /// The spending limits that the payment would exceed now, each with the time when it will allow the payment.
    pub(crate) fn exceeded_limits(&self, event: &VerifiedEvent, now: UnixSeconds) -> Vec<HeldBy> {
        let held = self.policy.rules.volumes_for(event).filter_map(|(place, rule)| {
            let used = self.policy.volumes.used(rule, event, &Beside::NOTHING, now);
            let over = used.saturating_add(event.payment.amount).checked_sub(rule.limit)?;
            let until = || self.policy.volumes.frees_at(rule, event, over, now);
            (over > Sompi::ZERO).then(|| HeldBy { rule: place, used, limit: rule.limit, until: until() })
        });
        held.collect()
    }
}

fn budget((place, rule): (usize, &Volume), of: BudgetOf, sums: &[&Sums], now: UnixSeconds) -> BudgetView {
    let start = rule.window.start(now);
    let used = sompi(sums.iter().map(|sums| sums.since(start)).sum());
    let next = sums.iter().filter_map(|sums| sums.by_second.range(start..).next()).map(|(at, _)| *at).min();
    BudgetView {
        rule: place,
        window: rule.window,
        limit: rule.limit,
        of,
        used,
        promised: sompi(sums.iter().map(|sums| sums.reserved).sum()),
        free: rule.limit.checked_sub(used).unwrap_or(Sompi::ZERO),
        frees_at: next.map(|at| rule.window.leaves(at)),
    }
}

fn sompi(sum: u128) -> Sompi {
    Sompi(u64::try_from(sum).unwrap_or(u64::MAX))
}
