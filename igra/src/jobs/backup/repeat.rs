//! `igra backup --every`: saves backups until it is stopped, and reports whether the last one succeeded.

use std::{future::pending, net::SocketAddr, time::Duration};

use anyhow::{Context, Result, ensure};
use igra_api::ErrorCode;
use prometheus::{Registry, register_int_counter_with_registry, register_int_gauge_with_registry};
use tokio::time::{Instant, sleep, timeout};

use super::{Attempt, BackupJob, LONGEST_RUN};
use crate::{
    backup::{BackupLocation, layout},
    connect::is_refusal,
    jobs::{health, run::Sigterm},
    terminal::{Progress, in_words, now},
};

const FIRST_RETRY: Duration = Duration::from_secs(5);
const LATEST_RETRY: Duration = Duration::from_secs(60);
/// Changes start this many backups without a pause, and then one in each `SPACING`.
const BURST: u32 = 10;
const SPACING: Duration = Duration::from_secs(60);

/// Limits the rate of the backups that changes start.
struct Allowance {
    full_at: Instant,
}

pub async fn every(interval: Duration, listen: Option<SocketAddr>, job: &BackupJob) -> Result<()> {
    ensure!(interval >= Duration::from_secs(1), "--every must be at least 1s");
    // A backup counts only when its last file is written, so any moment is good for the end.
    Sigterm::catch()?.ends(repeat(interval, listen, job)).await
}

/// Returns only if it cannot start.
async fn repeat(interval: Duration, listen: Option<SocketAddr>, job: &BackupJob) -> Result<()> {
    let registry = Registry::new();
    let failed = register_int_counter_with_registry!(
        "igra_backup_failures_total",
        "Backups that failed, including retries.",
        registry
    )?;
    let succeeded = register_int_gauge_with_registry!(
        "igra_backup_success_timestamp_seconds",
        "When this process last saved a backup, or 0.",
        registry
    )?;
    let failure =
        health::serve(listen, registry, "the first backup is running", axum::Router::new()).await?.failure;
    let mut pause = Duration::ZERO;
    let mut allowance = Allowance { full_at: Instant::now() };
    loop {
        let was_healthy = failure.borrow().is_none();
        let mut attempt = Attempt::default();
        let result =
            timeout(LONGEST_RUN, job.back_up(&mut attempt)).await.context("it took too long").flatten();
        let cause = result.err().map(|error| describe(&error));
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
        let changed = async {
            sleep(allowance.pause(Instant::now())).await;
            match &attempt.seen {
                Some(seen) => tokio::select! {
                    () = seen.until_outdated(job) => {}
                    () = until_deleted(attempt.saved.as_ref()) => {}
                },
                None => pending::<()>().await,
            }
        };
        let has_changed = timeout(pause, changed).await.is_ok();
        if has_changed {
            allowance.spend(Instant::now());
        }
    }
}

async fn until_deleted(backup: Option<&(BackupLocation, String)>) {
    let Some((place, name)) = backup else { return pending().await };
    sleep(SPACING).await;
    while layout::names(place).await.is_ok_and(|names| names.contains(name)) {
        sleep(SPACING).await;
    }
}

fn describe(error: &anyhow::Error) -> String {
    let cause = match is_refusal(error, ErrorCode::Unauthorized) {
        true => {
            "the members reject its token. For `spec.backup`, run: igra access companion backup".to_owned()
        }
        false => in_words(error),
    };
    format!("the last backup has failed: {cause}")
}

impl Allowance {
    fn pause(&self, now: Instant) -> Duration {
        self.full_at.saturating_duration_since(now + SPACING * (BURST - 1))
    }

    fn spend(&mut self, now: Instant) {
        self.full_at = self.full_at.max(now) + SPACING;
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
    fn endless_changes_start_one_backup_a_minute_after_a_burst() {
        let mut now = Instant::now();
        let mut allowance = Allowance { full_at: now };

        let pauses: [u64; 12] = std::array::from_fn(|_| {
            let pause = allowance.pause(now);
            now += pause;
            allowance.spend(now);
            pause.as_secs()
        });

        assert_eq!(pauses, [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 60, 60]);
    }

    #[test]
    fn retries_that_fill_the_bucket_slow_down_to_the_interval() {
        let hour = Duration::from_secs(3_600);
        let after = |failures: u8, has_written| {
            (0..failures).fold(Duration::ZERO, |last, _| until_retry(last, hour, has_written))
        };

        assert_eq!([after(1, true), after(20, true), after(20, false)], [FIRST_RETRY, hour, LATEST_RETRY]);
    }
}
