//! Judges the chain's payments against the policy's spending limits and its wait, by the times of the blocks.

use crate::faults::{
    client::Request,
    policy::{Limit, WAIT_SECONDS},
    schedule::MEMBERS,
    site::QUORUM,
};

/// A member counts a wait in whole seconds.
const ROUNDING_MS: u64 = 1_000;

/// The highest total in one window, if it is more than the limit allows. A payment is its block's time in milliseconds
/// and its amount in sompi.
///
/// Each member counts only its own approvals and the accepted payments. So different quorums that sign at the same time
/// may exceed a limit by the factor n/q.
pub(super) fn excess(limit: &Limit, mut payments: Vec<(u64, u64)>) -> Option<u64> {
    payments.sort_unstable();
    let (mut oldest, mut total, mut highest) = (0_usize, 0_u64, 0_u64);
    for (time_ms, amount) in &payments {
        total += amount;
        while payments[oldest].0 + 1_000 * limit.seconds <= *time_ms {
            total -= payments[oldest].1;
            oldest += 1;
        }
        highest = highest.max(total);
    }
    (highest * QUORUM as u64 > limit.most.0 * MEMBERS.len() as u64).then_some(highest)
}

/// Whether a block with this time is too early to accept the payment of the request.
pub(super) fn is_early(request: &Request, accepted_ms: u64) -> bool {
    request.must_wait() && accepted_ms + ROUNDING_MS < request.created_ms + 1_000 * WAIT_SECONDS
}

#[cfg(test)]
mod tests {
    use igra_group::Sompi;

    use super::*;

    #[test]
    fn a_limit_is_broken_by_more_than_four_thirds_of_it_in_one_window() {
        let limit = Limit { seconds: 30, most: Sompi(300) };

        assert_eq!(excess(&limit, vec![(0, 200), (29_999, 200)]), None);
        assert_eq!(excess(&limit, vec![(29_999, 201), (0, 200), (90_000, 1)]), Some(401));
        assert_eq!(excess(&limit, vec![(0, 300), (30_000, 300), (60_000, 300)]), None);
    }

    #[test]
    fn only_a_large_payment_before_the_end_of_its_wait_is_early() {
        let (large, small) = (Request::large(0), Request::new(1, false, false));

        assert!(is_early(&large, large.created_ms + 1_000 * (WAIT_SECONDS - 2)));
        assert!(!is_early(&large, large.created_ms + 1_000 * WAIT_SECONDS));
        assert!(!is_early(&small, small.created_ms));
    }
}
