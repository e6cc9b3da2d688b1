//! Checks a payment to the reserve against the group's balance, which the members do not do.
//!
//! Funds that reach the reserve cannot return for a whole window. And a request that the group cannot afford would wait,
//! and take a later deposit.

use anyhow::{Context, Result, bail, ensure};
use igra_api::{EventAnswer, EventQuery, GroupAnswer};
use igra_config::text::visible;
use igra_core::SessionState::{Denied, Expired};
use igra_events::Request;
use igra_group::{ReserveRule, Sompi};

use crate::{
    connect::{Signer, group_view},
    payments::{Payer, read_events},
    terminal::Progress,
};

const MAX_PAGES: usize = 100;

/// Fails if a new request breaks a rule of the reserve's source, or sends the reserve more than the group can spare.
pub async fn check(payer: &mut Payer, request: &Request) -> Result<()> {
    let Some(reserve) = &payer.rules.policy.restrictions.reserve else { return Ok(()) };
    if request.recipient != reserve.address {
        return Ok(());
    }
    if request.source == ReserveRule::SOURCE {
        let (prefix, least) = (ReserveRule::ID_PREFIX, reserve.least_surplus());
        ensure!(request.id.starts_with(prefix), "pass an --id that starts with {prefix}");
        ensure!(request.amount >= least, "send at least {least} (reserve.high - reserve.target)");
    }
    check_none_waits(&mut payer.signers, &reserve.address).await?;
    let (low, views) = (reserve.low.0, group_view::of_each(&mut payer.signers).await);
    let mut limits = Vec::from_iter(views.iter().map(|view| limit(view, low)));
    limits.sort_unstable();
    // The median ignores a member that lags.
    let most = *limits.get(limits.len() / 2).context("no member reports the group's balance: try again")?;
    ensure!(
        request.amount <= most,
        "the group can spare at most {most} now, because it keeps {low} (reserve.low) and the funds for its waiting payments"
    );
    Ok(())
}

/// The members' total of waiting payments leaves out those to the reserve.
async fn check_none_waits(signers: &mut [Signer], address: &str) -> Result<()> {
    let mut waiting = None;
    let note = |payment: EventAnswer| {
        let is_waiting = payment.accepted_daa.is_none() && !matches!(payment.state, Denied | Expired);
        if is_waiting && payment.recipient.as_deref() == Some(address) {
            waiting = Some(payment.id.unwrap_or_else(|| payment.event.to_string()));
        }
    };
    let saw_all = read_events(signers, EventQuery::open, MAX_PAGES, note).await?;
    if let Some(id) = waiting {
        bail!(
            "another payment to the reserve is waiting, {}: try again when it is paid or cancelled",
            visible(&id)
        );
    }
    if !saw_all {
        Progress::new().warn("too many payments are open to check whether another one goes to the reserve");
    }
    Ok(())
}

fn limit(view: &GroupAnswer, low: Sompi) -> Sompi {
    let waiting = view.reserve.as_ref().map_or(Sompi::ZERO, |reserve| reserve.waiting_sompi.0);
    view.balance_sompi.0.checked_sub(waiting.saturating_add(low)).unwrap_or_default()
}
