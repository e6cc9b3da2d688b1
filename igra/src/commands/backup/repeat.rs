//! `igra backup --every`: saves backups until it is stopped, and reports whether the last one succeeded.

use std::{net::SocketAddr, time::Duration};

use anyhow::{Context, Result, ensure};
use prometheus::{Registry, register_int_counter_with_registry, register_int_gauge_with_registry};
use tokio::{
    signal::unix::{SignalKind, signal},
    time::{sleep, timeout},
};

use super::{Attempt, LONGEST_RUN};
use crate::{
    health,
    terminal::{Progress, in_words, now},
};

const FIRST_RETRY: Duration = Duration::from_secs(5);
const LATEST_RETRY: Duration = Duration::from_secs(60);

pub async fn every(
    interval: Duration,
    listen: Option<SocketAddr>,
    back_up: impl AsyncFn(&mut Attempt) -> Result<()>,
) -> Result<()> {
    ensure!(interval >= Duration::from_secs(1), "--every must be at least 1s");
    let mut terminated = signal(SignalKind::terminate())?;
    // A backup counts only when its last file is written, so any moment is good for the end.
    tokio::select! {
        failed = repeat(interval, listen, back_up) => failed,
        _ = terminated.recv() => Ok(()),
    }
}

/// Returns only if it cannot start.
async fn repeat(
    interval: Duration,
    listen: Option<SocketAddr>,
    back_up: impl AsyncFn(&mut Attempt) -> Result<()>,
) -> Result<()> {
    let registry = Registry::new();
    let failed = register_int_counter_with_registry!(
        "igra_backup_failures_total",
        "Backups that have failed.",
        registry
    )?;
    let succeeded = register_int_gauge_with_registry!(
        "igra_backup_success_timestamp_seconds",
        "When this process last completed a backup, or 0.",
        registry
    )?;
    let failure = health::serve(listen, registry, "the first backup is running").await?;
    let mut pause = Duration::ZERO;
    loop {
        let was_healthy = failure.borrow().is_none();
        let mut attempt = Attempt::default();
        let result = timeout(LONGEST_RUN, back_up(&mut attempt)).await.context("it took too long").flatten();
        let cause = result.err().map(|error| format!("the last backup has failed: {}", in_words(&error)));
        if let Some(cause) = &cause {
            Progress::new().warn(cause);
            failed.inc();
            pause =
                until_retry(if was_healthy { Duration::ZERO } else { pause }, interval, attempt.has_written);
        } else {
            succeeded.set(now().cast_signed());
            pause = interval;
        }
        failure.send_replace(cause);
        sleep(pause).await;
    }
}

fn until_retry(last: Duration, interval: Duration, has_written: bool) -> Duration {
    let latest = if has_written { interval } else { interval.min(LATEST_RETRY) };
    last.saturating_mul(2).max(FIRST_RETRY).min(latest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retries_that_fill_the_bucket_slow_down_to_the_interval() {
        let hour = Duration::from_secs(3_600);
        let after = |failures: u8, has_written| {
            (0..failures).fold(Duration::ZERO, |last, _| until_retry(last, hour, has_written))
        };

        assert_eq!([after(1, true), after(20, true), after(20, false)], [FIRST_RETRY, hour, LATEST_RETRY]);
    }
}
