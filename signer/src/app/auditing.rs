//! Keeps the copies of the audit log up to date.

use std::time::Duration;

use igra_status::{Finding, check::AUDIT};
use tokio::{sync::watch, task::spawn_blocking, time::sleep};

use crate::{
    audit::Copies,
    health::Reports,
    log::in_one_line,
    metrics::{ErrorKind, Metrics},
};

/// New entries are collected for this long, and then written together.
const GATHER: Duration = Duration::from_millis(500);

const TRY_AGAIN: Duration = Duration::from_secs(5);

/// Writes new entries to the copies. A failed write shows in the health check and the metrics, and is repeated later.
pub(crate) async fn keep_copies(
    mut copies: Copies,
    mut newest: watch::Receiver<u64>,
    reports: Reports,
    metrics: Metrics,
) {
    let mut waits = false;
    loop {
        let upto = *newest.borrow_and_update();
        let writing = spawn_blocking(move || (copies.write_up_to(upto), copies));
        let Ok((written, back)) = writing.await else { return };
        copies = back;
        let missing = (upto + 1).saturating_sub(copies.next());
        metrics.audit_unwritten_entries.set(i64::try_from(missing).unwrap_or(i64::MAX));
        if let Err(error) = written {
            let text = in_one_line(&error);
            metrics.error(ErrorKind::Audit);
            if !waits {
                tracing::error!(
                    error = text,
                    "could not write a copy of the audit log; the database has the missing entries"
                );
            }
            waits = true;
            reports.set(Finding::AuditUnwritten { cause: text });
            sleep(TRY_AGAIN).await;
            continue;
        }
        if std::mem::take(&mut waits) {
            tracing::info!("the copies of the audit log can be written again");
        }
        let last = copies.next() - 1;
        reports.pass(AUDIT, format!("the audit log copies are complete up to entry {last}"));
        sleep(GATHER).await;
        if missing > 0 {
            continue;
        }
        // The sender is dropped only when the signer ends.
        if newest.changed().await.is_err() {
            return std::future::pending().await;
        }
    }
}
