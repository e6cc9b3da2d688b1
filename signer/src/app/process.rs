//! Runs a signer as a process: signals, exit codes, and the termination message that Kubernetes shows.

use std::{future::Future, process::ExitCode, time::Duration};

use igra_config::Config;
use tokio::signal::unix::{SignalKind, signal};

use super::{last_error, reload::log::WatchedLog, run_with};
use crate::{error::RunError, exit::write_last_word, keys, log::in_one_line};

/// How long the process waits at the end for blocking calls.
const LINGER: Duration = Duration::from_secs(1);

/// Runs a signer until SIGTERM or SIGINT. Must be called outside a runtime.
pub(crate) fn run_process(config: Config, log: WatchedLog) -> ExitCode {
    keys::forbid_core_dumps();
    let runtime = match tokio::runtime::Builder::new_multi_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => {
            eprintln!("igra-signer: could not start: {error}");
            return ExitCode::FAILURE;
        }
    };
    let data_dir = config.data_dir.clone();
    // As a spawned task, the main loop runs on the runtime's worker threads, like the I/O tasks that wake it.
    let ended = runtime.block_on(async { tokio::spawn(run_with(config, Some(log), stop_signal())).await });
    // A call that hangs on a bad disk or resolver must not keep the process alive.
    runtime.shutdown_timeout(LINGER);
    match ended {
        Ok(Ok(())) => ExitCode::SUCCESS,
        Ok(Err(error)) => report(&error),
        // A panic has been printed where it happened.
        Err(_) => {
            let error = RunError::Ended("the main loop");
            last_error::remember(&data_dir, error.kind());
            report(&error)
        }
    }
}

fn report(error: &RunError) -> ExitCode {
    let text = in_one_line(error);
    tracing::error!(error = text, "the signer stops");
    eprintln!("igra-signer: {text}");
    write_last_word(&text);
    ExitCode::from(error.exit_code())
}

/// Resolves at SIGTERM or SIGINT. Must be called inside a runtime.
pub(crate) fn stop_signal() -> impl Future<Output = ()> + Send {
    let heard = [SignalKind::terminate(), SignalKind::interrupt()].map(signal);
    async move {
        let waits = heard
            .into_iter()
            .filter_map(Result::ok)
            .map(|mut signal| Box::pin(async move { signal.recv().await }));
        let waits: Vec<_> = waits.collect();
        if waits.is_empty() {
            tracing::warn!("cannot listen for signals; only SIGKILL will end this process");
            return std::future::pending().await;
        }
        futures::future::select_all(waits).await;
    }
}
