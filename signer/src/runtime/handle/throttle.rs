//! Throttles clients while the group has a backlog of payments.
//!
//! Accepting a request costs every member work. Without a limit, an overloaded group would accept requests instead of
//! paying them.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    time::Duration,
};

use tokio::{sync::Mutex, time::sleep};

/// Clients are throttled if more payments than this wait for a proposal. Four transactions pay this many.
const BACKLOG: usize = 256;

/// The limit for payments that wait until a change output is spendable. It is higher, because a wallet with few UTXOs
/// keeps up only with full transactions. It is below the default `maxWaiting`, at which requests are refused.
const AWAITING_CHANGE: usize = 4_096;

/// The interval between two requests while clients are throttled. The group may be stalled for another reason, so the
/// signer must not stop accepting requests altogether.
const SLOWLY: Duration = Duration::from_millis(10);

/// Shared by the loop, which knows the backlog, and the callers, which wait.
#[derive(Clone, Debug, Default)]
pub(crate) struct Throttle {
    is_behind: Arc<AtomicBool>,
    line: Arc<Mutex<()>>,
}

impl Throttle {
    pub(crate) fn show(&self, backlog: usize, awaiting_change: usize) {
        self.is_behind.store(backlog > BACKLOG || awaiting_change > AWAITING_CHANGE, Relaxed);
    }

    /// Waits until another request may be sent to the loop. Callers are served in the order in which they came.
    pub(crate) async fn wait(&self) {
        if self.is_behind.load(Relaxed) {
            let _first = self.line.lock().await;
            if self.is_behind.load(Relaxed) {
                sleep(SLOWLY).await;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn callers_wait_one_after_the_other_only_while_too_much_is_to_be_paid() {
        let (throttle, start) = (Throttle::default(), Instant::now());
        throttle.show(BACKLOG, AWAITING_CHANGE);
        throttle.wait().await;
        assert_eq!(start.elapsed(), Duration::ZERO);

        throttle.show(BACKLOG + 1, 0);
        tokio::join!(throttle.wait(), throttle.wait(), throttle.wait());
        assert_eq!(start.elapsed(), 3 * SLOWLY);

        throttle.show(0, 0);
        throttle.wait().await;
        assert_eq!(start.elapsed(), 3 * SLOWLY);

        throttle.show(0, AWAITING_CHANGE + 1);
        throttle.wait().await;
        assert_eq!(start.elapsed(), 4 * SLOWLY);
    }
}
