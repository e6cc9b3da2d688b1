//! Runs a signer in your own program. The items here are defined in the modules that do the work.

pub use crate::{
    app::{
        Embedded,
        offline::{policy_of, restored},
        process::run_process,
        reload::log::WatchedLog,
        run,
    },
    date::utc_now,
    error::{PolicyError, RunError},
    exit::{EXIT_CONFIG, EXIT_SOFTWARE, EXIT_STORAGE, EXIT_UNAVAILABLE, write_last_word},
    handle::{
        ApiHandle, LOOP_TIMEOUT, QUEUE,
        request::{NoAnswer, Request, RuleNames, Submitted},
    },
    health::{Check, CheckStatus, DEAD_AFTER, Health, Heartbeat},
    log::in_one_line,
    runtime::notes::log as log_note,
};
