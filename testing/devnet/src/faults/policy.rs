//! The rules that the run adds to the policy of the production profile.

use igra_config::{PolicyFile, Scope, VolumeRule, Window};
use igra_group::{Above, Kas, Period, SOMPI_PER_KAS, Sompi};

/// The guardian, who is one of the profile's owners.
pub(super) const GUARDIAN: &str = "anna";

/// A larger payment waits for [`WAIT_SECONDS`].
pub(super) const WAITS_ABOVE: Sompi = Sompi(100 * SOMPI_PER_KAS);
pub(super) const WAIT_SECONDS: u64 = 20;
/// The amount of a request that waits, and needs no further approvals. [`SHORT_LIMIT`] has room for two.
pub(super) const LARGE: Sompi = Sompi(900 * SOMPI_PER_KAS);

/// It has room for the longest run.
pub(super) const DAILY_LIMIT: Limit = Limit { seconds: 86_400, most: Sompi(1_000_000 * SOMPI_PER_KAS) };
/// A request that this limit holds is still paid within the run.
pub(super) const SHORT_LIMIT: Limit = Limit { seconds: 30, most: Sompi(2_500 * SOMPI_PER_KAS) };

/// A spending limit of the group with a rolling window.
pub(super) struct Limit {
    pub seconds: u64,
    pub most: Sompi,
}

pub(super) fn amend(policy: &mut PolicyFile) {
    policy.volumes.push(VolumeRule {
        name: "short".to_owned(),
        window: Window::Rolling { seconds: SHORT_LIMIT.seconds },
        limit_sompi: SHORT_LIMIT.most,
        scope: Scope::Group,
    });
    policy.restrictions.above.push(Above {
        amount: Kas(WAITS_ABOVE),
        approvals: 0,
        approvers: Vec::new(),
        wait: Period::from_seconds(WAIT_SECONDS),
    });
    policy.restrictions.guardians.push(GUARDIAN.to_owned());
}
