//! The work that callers hand to the loop, and its outcomes.

use igra_core::{Coordinator, Halt, Intake, Now, SessionView};

use super::LOOP_TIMEOUT;
use crate::{
    policy::RuleNames,
    runtime::{Signer, Turn},
};

/// Sends a response. The loop calls it after the turn's writes are committed.
pub(crate) type Reply = Box<dyn FnOnce() + Send>;

pub(crate) enum Request {
    Read(Box<dyn FnOnce(Reading<'_>) -> Reply + Send>),
    Run(Box<Work>),
}

type Work = dyn FnOnce(&mut Signer, &mut Turn) -> Reply + Send;

/// What a caller sees that only reads the core.
pub(crate) struct Reading<'a> {
    pub(crate) coordinator: &'a Coordinator,
    pub(crate) now: Now,
    pub(crate) rule_names: RuleNames,
}

#[derive(Clone, Debug)]
pub enum Submitted {
    /// The signer is halted and accepts no payment requests.
    Halted(Halt),
    /// The outcome, and the request's state if this signer knows the request.
    Answered(Intake, Option<Box<SessionView>>),
}

/// Why the loop did not respond, or did not accept a payment request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoAnswer {
    /// The queue is full. A retry may succeed soon.
    #[error("too many requests are waiting")]
    Busy,
    /// The loop has closed its queue, or dropped the request without a response.
    #[error("the signer is stopping")]
    Stopping,
    /// The wait timed out. The loop may still carry out the request.
    #[error("no response within {} s", LOOP_TIMEOUT.as_secs())]
    Late,
    /// The remaining disk space is reserved for payments in progress. The request was not accepted.
    #[error("the signer's disk is nearly full, so it accepts no new payment requests")]
    DiskNearlyFull,
    /// The group has moved to its successor. The request was not accepted.
    #[error("the group has moved to its successor, so it accepts no new payment requests")]
    Moved,
}
