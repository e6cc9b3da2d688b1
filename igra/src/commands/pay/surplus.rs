//! Checks the id and the amount of a payment from the reserve's source, to name the argument that is wrong.

use anyhow::{Result, ensure};
use igra_events::Request;
use igra_group::ReserveRule;

use crate::payments::Payer;

pub fn check(payer: &Payer, request: &Request) -> Result<()> {
    let Some(reserve) = &payer.rules.policy.restrictions.reserve else { return Ok(()) };
    if request.source == ReserveRule::SOURCE && request.recipient == reserve.address {
        let (prefix, least) = (ReserveRule::ID_PREFIX, reserve.least_surplus());
        ensure!(request.id.starts_with(prefix), "pass an --id that starts with {prefix}");
        ensure!(request.amount >= least, "send at least {least} (reserve.high - reserve.target)");
    }
    Ok(())
}
