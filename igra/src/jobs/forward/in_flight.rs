//! Limits the forwards that the members may not have counted yet.
//!
//! A member can be a minute behind the chain, and a congested mempool holds forwards for longer. Without this limit, a large
//! backlog could take the wallet past its UTXO limit before any member reports half of it.

use std::collections::BTreeMap;

use igra_tx::Outpoint;

use super::survey::Deposit;

/// A forward is submitted at least every 30 s until the chain accepts it. So members have counted it this long after its
/// last submission.
const COUNTED_MS: u64 = 120_000;
/// Bounds the forwarder's own memory, whatever limit the members report.
const MAX_IN_FLIGHT: usize = 100_000;

#[derive(Default)]
pub struct InFlight {
    /// When the forward of each deposit was last submitted.
    submitted_ms: BTreeMap<Outpoint, u64>,
}

impl InFlight {
    /// The deposits whose forwards may be submitted now. At most a quarter of the members' UTXO limit is in flight.
    pub fn admit(&mut self, mut ready: Vec<Deposit>, utxo_limit: usize, now_ms: u64) -> Vec<Deposit> {
        let most = (utxo_limit / 4).min(MAX_IN_FLIGHT);
        self.submitted_ms.retain(|_, submitted_ms| now_ms - *submitted_ms < COUNTED_MS);
        ready.retain(|deposit| {
            let fits = self.submitted_ms.len() < most || self.submitted_ms.contains_key(&deposit.outpoint);
            self.submitted_ms.extend(fits.then_some((deposit.outpoint, now_ms)));
            fits
        });
        ready
    }
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use igra_scripts::deposit::{Account, MINIMUM};

    use super::*;
    use crate::deposits::waiting::tests::utxo;

    const UTXO_LIMIT: usize = 40;

    #[test]
    fn a_backlog_is_forwarded_in_quarters_of_the_utxo_limit() {
        let mut in_flight = InFlight::default();

        assert_eq!(in_flight.admit(deposits(0..100), UTXO_LIMIT, 0), deposits(0..10));
        assert!(in_flight.admit(deposits(10..100), UTXO_LIMIT, COUNTED_MS - 1).is_empty());
        assert_eq!(in_flight.admit(deposits(10..100), UTXO_LIMIT, COUNTED_MS), deposits(10..20));
    }

    #[test]
    fn forwards_that_the_chain_does_not_accept_are_repeated_and_no_others_pile_up_behind_them() {
        let mut in_flight = InFlight::default();

        for now_ms in (0..10 * COUNTED_MS).step_by(30_000) {
            assert_eq!(in_flight.admit(deposits(0..10), UTXO_LIMIT, now_ms), deposits(0..10));
            assert!(in_flight.admit(deposits(10..100), UTXO_LIMIT, now_ms + 1).is_empty());
        }
    }

    fn deposits(indices: Range<u32>) -> Vec<Deposit> {
        let outpoints = indices.map(|index| utxo(index, MINIMUM, 0).outpoint);
        outpoints.map(|outpoint| Deposit { amount: MINIMUM, outpoint, account: Account(7) }).collect()
    }
}
