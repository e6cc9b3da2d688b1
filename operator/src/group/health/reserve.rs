//! Keeps what the group's status shows of a signer's report about the reserve.

use igra_api::HealthCheck;
use igra_crds::ReserveStatus;
use igra_group::Sompi;
use k8s_openapi::jiff::Timestamp;
use serde::Deserialize;

const MAX_ADDRESS_BYTES: usize = 90;
/// The time of the next refill is estimated from the DAA score, so it moves a little with each report.
const TOLERATED_DRIFT_SECONDS: u64 = 600;

/// A status in which nothing changes with the mere passing of time, except for the drift of `next_refill`.
pub(super) fn read(check: &HealthCheck) -> Option<ReserveStatus> {
    let report = igra_api::ReserveStatus::deserialize(&check.details).ok()?;
    let address = Some(report.address).filter(|address| address.len() <= MAX_ADDRESS_BYTES)?;
    let mut status = ReserveStatus { address, ..ReserveStatus::default() };
    let Some(funds) = report.funds.filter(|_| report.stale.is_none()) else { return Some(status) };
    [status.balance, status.available, status.cold_balance] =
        [funds.balance_sompi, funds.available_sompi, funds.cold_balance_sompi]
            .map(|amount| Some(amount.0.to_string()));
    status.next_refill = (funds.next_refill.filter(|_| funds.available_sompi.0 == Sompi::ZERO))
        .and_then(|at| Timestamp::from_second(at.0.try_into().ok()?).ok())
        .map(|at| at.to_string());
    Some(status)
}

/// Whether the difference is worth a write of the status.
pub(super) fn differs(old: Option<&ReserveStatus>, new: Option<&ReserveStatus>) -> bool {
    let split = |status: Option<&ReserveStatus>| {
        let mut rest = status.cloned().unwrap_or_default();
        let time = rest.next_refill.take().and_then(|text| text.parse::<Timestamp>().ok());
        (rest, time.unwrap_or_default().as_second())
    };
    let ((old, old_time), (new, new_time)) = (split(old), split(new));
    old != new || old_time.abs_diff(new_time) > TOLERATED_DRIFT_SECONDS
}
