//! The requests that callers (the API, or programs that embed a signer) may send to the loop.

use std::{collections::BTreeSet, path::PathBuf, sync::Arc};

use igra_core::{
    BudgetView, ClosedEvent, Explanation, Forecast, GroupView, Halt, Ignored, Incomplete, Input, Intake,
    Overview, PastEvent, SessionView, StopView, UnixSeconds, UtxoSummary,
};
use igra_events::ProvenEvent;
use igra_group::Digest;
use igra_keys::BackupSeal;
use igra_tx::EventKey;
use tokio::sync::oneshot;

use super::LOOP_TIMEOUT;
use crate::audit::{Found, Search};

/// The names of the policy's spending limits (`volumes`), in the order in which the core has them.
pub type RuleNames = Arc<[String]>;

/// One request to the loop, with the channel for its response.
#[derive(Debug)]
pub enum Request {
    /// Submits a verified payment request. The response is sent when all resulting writes are committed.
    Submit {
        /// The payment request to record.
        event: Box<ProvenEvent>,
        /// Gets the outcome, or why the loop did not accept the request.
        answer: oneshot::Sender<Result<Submitted, NoAnswer>>,
    },
    /// Asks what would happen to a payment request now. Nothing is stored.
    Simulate {
        /// The payment request to check against the current policy.
        event: Box<ProvenEvent>,
        /// Gets the forecast, and the names of the spending limits that it refers to.
        answer: oneshot::Sender<(Forecast, RuleNames)>,
    },
    /// Asks how much of each spending limit is used and how much remains.
    Budgets {
        /// Gets the usage of the limits in the policy's order, and their names.
        answer: oneshot::Sender<(Vec<BudgetView>, RuleNames)>,
    },
    /// Asks for the state of one payment request, even if it is paid or void.
    Session {
        /// The key of the request to look up.
        key: EventKey,
        /// Gets `None` if this signer does not know the request.
        answer: oneshot::Sender<Option<SessionView>>,
    },
    /// Asks for the state of one payment request, and the reason for that state.
    Explain {
        /// The key of the request to explain.
        key: EventKey,
        /// Gets `None` if this signer does not know the request.
        answer: oneshot::Sender<Option<(SessionView, Explanation)>>,
    },
    /// Lists at most `limit` payment requests with keys above `after`, in order of keys.
    Sessions {
        /// The last key of the previous page. `None` asks for the first page.
        after: Option<EventKey>,
        /// The most requests in the page.
        limit: usize,
        /// Whether to list only the requests that are still open.
        open: bool,
        /// Gets the page. It is empty if no request follows.
        answer: oneshot::Sender<Vec<SessionView>>,
    },
    /// Asks how this signer sees the group now: its members, its UTXOs, and any halt or quarantine.
    Group {
        /// Gets the view, with members by index.
        answer: oneshot::Sender<GroupView>,
    },
    /// The group and its payments at a glance.
    Overview {
        /// Gets the overview that the group's page shows.
        answer: oneshot::Sender<Overview>,
    },
    /// Lists closed and cancelled payment requests, in order of keys.
    Closed {
        /// The last key of the previous page. `None` asks for the first page.
        after: Option<EventKey>,
        /// The most requests in the page.
        limit: usize,
        /// Gets the page. It is empty if no request follows.
        answer: oneshot::Sender<Vec<ClosedEvent>>,
    },
    /// Reads a page of the audit log.
    Audit {
        /// Selects the entries, and says where the page begins.
        search: Search,
        /// Gets the page, or the text of the database's error.
        answer: oneshot::Sender<Result<Found, String>>,
    },
    /// Copies the database into a new folder.
    BackUp {
        /// The folder for the copy. It must not exist yet, and must not be inside the database's folder.
        folder: PathBuf,
        /// Gets `Ok` when the copy is complete, or the text of the error.
        answer: oneshot::Sender<Result<(), String>>,
    },
    /// Compacts the database's files. The response is sent when the compaction has begun.
    Compact {
        /// Gets no result, because the compaction continues after the response.
        answer: oneshot::Sender<()>,
    },
    /// Asks whether a payment request that is unknown or closed here may nevertheless have been paid or approved.
    MayHaveMissed {
        /// The key of the request.
        key: EventKey,
        /// Gets `true` if this signer cannot rule that out.
        answer: oneshot::Sender<bool>,
    },
    /// The same as [`Request::Sessions`], for the held requests.
    Held {
        /// The last key of the previous page. `None` asks for the first page.
        after: Option<EventKey>,
        /// The most requests in the page.
        limit: usize,
        /// Gets the page. It is empty if no request follows.
        answer: oneshot::Sender<Vec<SessionView>>,
    },
    /// Asks for the guardians' vetoes and freezes.
    Stops {
        /// Gets the vetoes and freezes in force, and the members' signed messages that carried them.
        answer: oneshot::Sender<(Vec<StopView>, BTreeSet<Vec<u8>>)>,
    },
    /// Lists at most `limit` paid or voided requests with keys above `after`, in order of keys, and the DAA score up to
    /// which this member's payment history is complete.
    Past {
        /// The last key of the previous page. `None` asks for the first page.
        after: Option<EventKey>,
        /// The most requests in the page.
        limit: usize,
        /// Gets the DAA score up to which the history is complete, or why it is incomplete, and the page.
        answer: oneshot::Sender<(Result<u64, Incomplete>, Vec<PastEvent>)>,
    },
    /// Signs the hash of a backup of the group.
    SealBackup {
        /// The hash of the backup's description.
        hash: Digest,
        /// The name of the caller.
        by: String,
        /// Gets this member's signature of the backup.
        answer: oneshot::Sender<BackupSeal>,
    },
    /// Asks when the last backup of the group was saved.
    LastBackup {
        /// Whether to record that a backup was saved just now.
        is_now: bool,
        /// Gets `None` if no backup was reported to this member.
        answer: oneshot::Sender<Option<UnixSeconds>>,
    },
    /// An admin command, or a person's approval, veto or freeze. The response is sent when its writes are committed.
    Command {
        /// The command as an input of the core.
        input: Box<Input>,
        /// Gets `Ok` if the core applied the command, or the reason why the core ignored it.
        answer: oneshot::Sender<Result<(), Ignored>>,
    },
    /// Asks for the state that only a backup needs.
    BackupState {
        /// Gets a text that changes whenever a backup is due, and the previous policy during a timelock.
        answer: oneshot::Sender<(String, Option<String>)>,
    },
    /// Checks the owners' signatures of an earlier policy. Nothing is kept.
    ReadPreviousPolicy {
        /// The hash of the newest policy.
        newest: Digest,
        /// The earlier `signed-policy.yaml`.
        file: String,
        /// Gets the admin command that restarts the timelock, or why the file is not valid.
        answer: oneshot::Sender<Result<Input, String>>,
    },
    /// Asks for the wallet's UTXOs, by amount and by the time from which they can be spent.
    Utxos {
        /// Gets the summary.
        answer: oneshot::Sender<UtxoSummary>,
    },
}

/// The loop's response to a submitted payment request.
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
