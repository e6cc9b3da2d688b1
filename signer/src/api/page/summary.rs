//! The top of the page: the group's health, its balance, and what needs attention.

use igra_api::{GroupAnswer, ReserveStatus};
use igra_config::text::visible;
use igra_core::GroupView;
use igra_status::{Evidence, Finding, State, Verdict};
use maud::{Markup, html};
use strum::IntoStaticStr;

use super::{format, payments::Payments, spending_limits::SpendingLimits};
use crate::{api::Identity, reserve};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(super) enum Level {
    Well,
    /// The group pays, but something needs attention.
    Attention,
    /// The group cannot pay, or this member cannot tell that it can.
    Down,
}

pub(super) struct Summary {
    pub(super) level: Level,
    verdict: Verdict,
    concerns: Vec<String>,
}

impl Level {
    pub(super) fn as_str(self) -> &'static str {
        self.into()
    }

    /// An icon in the level's colour. The shape differs too, for colour-blind people.
    pub(super) fn icon(self) -> String {
        let shape = match self {
            Self::Well => "<circle cx='8' cy='8' r='7' fill='%230f7d6c'/>",
            Self::Attention => "<path d='M8 1l7 14H1z' fill='%23c77700'/>",
            Self::Down => "<path d='M2 2h12v12H2z' fill='%23c0362c'/>",
        };
        format!(
            "data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'>{shape}</svg>"
        )
    }
}

impl Summary {
    pub(super) fn of(
        (group, identity): (&GroupView, &Identity),
        payments: &Payments<'_>,
        budgets: &SpendingLimits,
        reserve: Option<&ReserveStatus>,
    ) -> Self {
        let mut evidence = Evidence::of_views(&GroupAnswer::new(group.clone(), identity), &[]);
        evidence.members.iter_mut().for_each(|it| it.is_hearsay = it.name != identity.member);
        evidence.findings.extend(reserve.and_then(reserve::finding));
        let verdict = evidence.verdict();
        let timelock = verdict.timelock.map(|until| Finding::Timelock { until }.statement());
        let mut concerns = Vec::from_iter(verdict.causes.iter().map(ToString::to_string).chain(timelock));
        // The findings leave out who has stopped the group, and why.
        concerns
            .extend(group.halt.iter().map(|halt| format!("{} is halted: {}", identity.member, halt.text)));
        concerns.extend(group.freezes().map(|stop| visible(&stop.to_string())));
        if payments.stuck_total > 0 {
            let waits = if payments.stuck_total == 1 { "is waiting" } else { "are waiting" };
            concerns.push(format!("{} {waits}", format::count(payments.stuck_total, "payment")));
        }
        let full = budgets.nearly_used();
        if full > 0 {
            let is = if full == 1 { "is" } else { "are" };
            concerns.push(format!("{} {is} nearly reached", format::count(full, "spending limit")));
        }
        let level = match (verdict.state.can_pay(), concerns.is_empty()) {
            (Some(false) | None, _) => Level::Down,
            (Some(true), false) => Level::Attention,
            (Some(true), true) => Level::Well,
        };
        Self { level, verdict, concerns }
    }

    /// For the page's title, and for its heading.
    pub(super) fn titles(&self) -> (&'static str, &'static str) {
        match self.level {
            Level::Well => ("Healthy", "The group is healthy"),
            Level::Attention => ("Attention", "Something needs attention"),
            Level::Down if self.verdict.state == State::PartlyFrozen => {
                ("Frozen here", "This member has a freeze")
            }
            Level::Down => ("Cannot pay", "The group cannot pay now"),
        }
    }

    pub(super) fn headline(&self, group: &GroupView) -> Markup {
        html! {
            div.headline role="status" {
                h1 { (self.titles().1) }
                @if !self.concerns.is_empty() { ul { @for concern in &self.concerns { li { (concern) "." } } } }
                p {
                    (self.verdict.able) " of " (group.members.len()) " members can sign; the quorum is " (group.quorum) "."
                    @if let Some(step) = &self.verdict.next { " Next, " (step.purpose()) "." }
                }
            }
        }
    }
}

pub(super) fn funds(group: &GroupView) -> Markup {
    if !group.node_synced && group.coins == 0 {
        return html! { section.funds aria-label="Funds" { p.soft { "The balance is unknown until the Kaspa node is synced." } } };
    }
    let all = group.spendable == group.balance;
    let balance = format::grouped(group.balance);
    let (whole, fraction) = balance.split_at(balance.find('.').unwrap_or(balance.len()));
    html! {
        section.funds aria-label="Funds" {
            p.balance { (whole) span { (fraction) " KAS" } }
            p.soft {
                @if all && group.coins > 0 { "The whole balance can be spent now. " }
                @else if group.coins > 0 { (format::kas(group.spendable)) " can be spent now. " }
                @else { "Send funds to the group at this address: " }
            }
            p { (format::id(&group.address)) }
        }
    }
}
