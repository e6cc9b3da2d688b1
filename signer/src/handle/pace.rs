//! Slows clients down while there is more to pay than the group can pay.
//!
//! Taking an event costs every member work. Without a limit, a group under too much load would take events instead of
//! paying them.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    time::Duration,
};

use tokio::{sync::Mutex, time::sleep};

/// If more payments than these wait for a proposal, clients are slowed down. It is what four transactions pay.
const BACKLOG: usize = 256;

/// The same for payments that wait for the group's change. They fill the batches while the pool of UTXOs grows, so many more
/// may wait. It leaves room below the default `maxWaiting` for those that are still taken in that time.
const AWAITING_CHANGE: usize = 4_096;

/// The time between two events that are taken meanwhile. The group may stand still for another reason, so they must
/// not stop altogether.
const SLOWLY: Duration = Duration::from_millis(10);

/// Shared by the loop, which knows the backlog, and the callers, which wait.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pace {
    is_behind: Arc<AtomicBool>,
    line: Arc<Mutex<()>>,
}

impl Pace {
    pub(crate) fn show(&self, backlog: usize, awaiting_change: usize) {
        self.is_behind.store(backlog > BACKLOG || awaiting_change > AWAITING_CHANGE, Relaxed);
    }

    /// Waits until another event may be sent to the loop. Callers are served in the order in which they came.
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
        let (pace, start) = (Pace::default(), Instant::now());
        pace.show(BACKLOG, AWAITING_CHANGE);
        pace.wait().await;
        assert_eq!(start.elapsed(), Duration::ZERO);

        pace.show(BACKLOG + 1, 0);
        tokio::join!(pace.wait(), pace.wait(), pace.wait());
        assert_eq!(start.elapsed(), 3 * SLOWLY);

        pace.show(0, 0);
        pace.wait().await;
        assert_eq!(start.elapsed(), 3 * SLOWLY);

        pace.show(0, AWAITING_CHANGE + 1);
        pace.wait().await;
        assert_eq!(start.elapsed(), 4 * SLOWLY);
    }
}
