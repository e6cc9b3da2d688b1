//! Checks a payment to the reserve against the group's balance, which the members do not do.
//!
//! Funds that reach the reserve cannot return for a whole window. And a request that the group cannot afford would wait,
//! and take a later deposit.

use anyhow::{Result, ensure};
use igra_api::GroupAnswer;
use igra_events::Request;
use igra_group::Sompi;

use crate::{connect::group_view, payments::Payer};

/// Fails if a new request to the reserve would leave the group less than its waiting payments and `low`.
pub async fn check(payer: &mut Payer, request: &Request) -> Result<()> {
    let reserve = payer.rules.policy.restrictions.reserve.as_ref();
    let Some(reserve) = reserve.filter(|reserve| reserve.address == request.recipient) else { return Ok(()) };
    let (low, views) = (reserve.low.0, group_view::of_each(&mut payer.signers).await);
    let mut limits = Vec::from_iter(views.iter().map(|view| limit(view, low)));
    limits.sort_unstable();
    // The median ignores a member that lags. A token without the role `read` gets no balance.
    let Some(&most) = limits.get(limits.len() / 2) else { return Ok(()) };
    ensure!(
        request.amount <= most,
        "the group can send at most {most} to the reserve now, because it keeps {low} (reserve.low) and the funds \
         for its waiting payments"
    );
    Ok(())
}

fn limit(view: &GroupAnswer, low: Sompi) -> Sompi {
    let waiting = view.reserve.as_ref().map_or(Sompi::ZERO, |reserve| reserve.waiting_sompi.0);
    view.balance_sompi.0.checked_sub(waiting.saturating_add(low)).unwrap_or_default()
}
