//! Runs a signer in another program, as the examples and the tests do.

pub use crate::{
    app::{
        Embedded,
        offline::{policy_of, restored},
        run,
    },
    date::utc_now,
    error::{PolicyError, RunError},
    exit::EXIT_CONFIG,
    runtime::{
        handle::{ApiHandle, NoAnswer, Submitted},
        notes::log as log_note,
    },
};
