//! Shows the usage of the policy's spending limits as bars.

use std::cmp::Reverse;

use igra_core::{BudgetOf, BudgetView, UnixSeconds, VolumeWindow};
use maud::{Markup, html};

use super::format;
use crate::policy::RuleNames;

/// The most bars. Only the spending limits with the highest usage are shown.
const MOST: usize = 8;

/// A spending limit counts as nearly reached from this percentage on.
const NEARLY: u64 = 90;

pub(super) struct SpendingLimits {
    pub(super) views: Vec<BudgetView>,
    pub(super) names: RuleNames,
}

impl SpendingLimits {
    pub(super) fn nearly_used(&self) -> usize {
        self.views.iter().filter(|budget| percent(budget) >= NEARLY).count()
    }

    /// Empty if the policy has no spending limits.
    pub(super) fn section(&self, now: UnixSeconds) -> Markup {
        let mut fullest: Vec<&BudgetView> = self.views.iter().collect();
        fullest.sort_by_key(|budget| Reverse(percent(budget)));
        html! {
            @if !fullest.is_empty() {
                section aria-labelledby="budgets" {
                    h2 #budgets { "Spending limits" }
                    ul.budgets { @for budget in fullest.iter().take(MOST) { li { (self.bar(budget, now)) } } }
                    @if fullest.len() > MOST { p.soft { "and " (fullest.len() - MOST) " more with lower usage" } }
                }
            }
        }
    }

    fn bar(&self, budget: &BudgetView, now: UnixSeconds) -> Markup {
        let (percent, name) = (percent(budget), self.names.get(budget.rule).map_or("", String::as_str));
        html! {
            p { bdi { (name) } " " span.soft { (whose(budget)) ", " (window(budget.window)) } }
            progress.full[percent >= NEARLY] max="100" value=(percent) aria-label={ "Usage of " (name) } {}
            p.soft {
                (format::kas(budget.used)) " of " (format::kas(budget.limit)) " used"
                @if let Some(at) = budget.frees_at { ", partly available again " (format::relative(at, now)) }
            }
        }
    }
}

fn percent(budget: &BudgetView) -> u64 {
    let percent = u128::from(budget.used.0) * 100 / u128::from(budget.limit.0.max(1));
    u64::try_from(percent).unwrap_or(u64::MAX).min(100)
}

fn whose(budget: &BudgetView) -> Markup {
    html! {
        @match &budget.of {
            BudgetOf::Group => "for the whole group",
            BudgetOf::Source(name) => { "from " bdi { (name.0) } },
            BudgetOf::Destination(Some(address)) => { "to " (format::id(address)) },
            BudgetOf::Destination(None) => "for each recipient",
        }
    }
}

fn window(window: VolumeWindow) -> String {
    match window {
        VolumeWindow::UtcDay => "each day (UTC)".to_owned(),
        VolumeWindow::Rolling { seconds: 86_400 } => "in 24\u{a0}h".to_owned(),
        VolumeWindow::Rolling { seconds } => format!("in {}", format::duration(seconds)),
    }
}
