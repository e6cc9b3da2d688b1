//! Runs clients' reads of the database on a bounded number of threads. The loop's commits need a thread of the same pool.

use tokio::{sync::Semaphore, task::spawn_blocking};

use super::request::NoAnswer;

const THREADS: usize = 16;

static FREE: Semaphore = Semaphore::const_new(THREADS);

pub(crate) async fn on_reader_thread<T: Send + 'static>(
    read: impl FnOnce() -> T + Send + 'static,
) -> Result<T, NoAnswer> {
    let place = FREE.acquire().await.expect("the semaphore is never closed");
    let reading = spawn_blocking(move || {
        // The thread stays in use even if the client is gone.
        let _place = place;
        read()
    });
    reading.await.map_err(|_| NoAnswer::Stopping)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use futures::FutureExt;
    use tokio::{runtime::Builder, sync::oneshot, time::timeout};

    use super::*;

    #[test]
    fn a_flood_of_reads_leaves_a_thread_for_commits() {
        let runtime = Builder::new_current_thread().enable_time().max_blocking_threads(THREADS + 1).build();
        runtime.unwrap().block_on(async {
            let mut ends = Vec::new();
            for _ in 0..2 * THREADS {
                let (end, ended) = oneshot::channel::<()>();
                assert!(on_reader_thread(move || ended.blocking_recv()).now_or_never().is_none());
                ends.push(end);
            }

            assert!(timeout(Duration::from_secs(30), spawn_blocking(|| ())).await.is_ok());
        });
    }
}
