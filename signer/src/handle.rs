//! The handle with which the API, or a program that embeds a signer, sends requests to the loop.

pub(crate) mod queues;
pub(crate) mod readers;
pub(crate) mod request;
pub(crate) mod throttle;

pub(crate) use queues::Queues;
pub(crate) use readers::on_reader_thread;
pub(crate) use request::{NoAnswer, Request, RuleNames, Submitted};
pub(crate) use throttle::Throttle;

use std::{
    collections::BTreeSet,
    path::PathBuf,
    sync::{Arc, Weak},
    time::Duration,
};

use igra_api::{Capacity, routes::Priority};
use igra_core::{
    BudgetView, ClosedEvent, Explanation, Forecast, GroupView, Ignored, Incomplete, Input, Overview,
    PastEvent, SessionView, StopView, UnixSeconds, UtxoSummary,
};
use igra_events::ProvenEvent;
use igra_group::Digest;
use igra_keys::BackupSeal;
use igra_tx::EventKey;
use tokio::{
    sync::{Semaphore, mpsc, oneshot, watch},
    time::timeout,
};

use self::queues::Senders;
use crate::{
    audit::{Found, Search},
    date::utc_now,
    ledger::Ledger,
    reserve::{self, SharedReserve},
};

/// The most queued requests of one priority: halts, other admin commands, payments or reads. Beyond that, callers of
/// that priority get `NoAnswer::Busy`.
pub const QUEUE: usize = 256;

/// The most payment requests without a response, including those that are being slowed down. Each may hold one of the
/// API's connections, and some of those must remain for a halt.
pub(crate) const OPEN_PAYMENTS: usize = 384;

/// How long a handle waits for the loop. Shorter than the API's `REQUEST_TIMEOUT`, so that the client gets `late`.
pub const LOOP_TIMEOUT: Duration = Duration::from_secs(5);

/// The callers' end of the queue to the loop.
#[derive(Clone, Debug)]
pub struct ApiHandle {
    senders: Senders,
    /// The queue for this handle's requests. A payment request always goes to the queue of payments.
    priority: Priority,
    open_payments: Arc<Semaphore>,
    throttle: Throttle,
    capacity: watch::Receiver<Capacity>,
    /// Weak, because a handle must not keep the database open after the signer has stopped.
    ledger: Weak<Ledger>,
    reserve: SharedReserve,
}

impl ApiHandle {
    /// A handle, and the loop's end of its queue. All kinds of requests share this one queue.
    pub fn new() -> (Self, mpsc::Receiver<Request>) {
        let (requests, queue) = mpsc::channel(QUEUE);
        (Self::with_senders(std::array::from_fn(|_| requests.clone())), queue)
    }

    pub(crate) fn with_senders(senders: Senders) -> Self {
        let open_payments = Arc::new(Semaphore::new(OPEN_PAYMENTS));
        let (throttle, (_, capacity)) = (Throttle::default(), watch::channel(Capacity::default()));
        let (ledger, reserve) = Default::default();
        Self { senders, priority: Priority::Read, open_payments, throttle, capacity, ledger, reserve }
    }

    pub(crate) fn with_priority(&self, priority: Priority) -> Self {
        Self { priority, ..self.clone() }
    }

    pub(crate) fn at_read_priority(&self) -> Self {
        self.with_priority(Priority::Read)
    }

    pub(crate) fn with_ledger(self, ledger: &Arc<Ledger>) -> Self {
        Self { ledger: Arc::downgrade(ledger), ..self }
    }

    /// The ledger, which callers read without going through the loop.
    pub(crate) fn ledger(&self) -> Option<Arc<Ledger>> {
        self.ledger.upgrade()
    }

    pub(crate) fn with_reserve(self, reserve: SharedReserve) -> Self {
        Self { reserve, ..self }
    }

    /// None if the group has no reserve. Reading it does not wait for a busy loop.
    pub(crate) fn reserve(&self) -> Option<reserve::View> {
        self.reserve.view()
    }

    pub(crate) fn with_capacity(self, capacity: watch::Receiver<Capacity>) -> Self {
        Self { capacity, ..self }
    }

    /// As of the loop's last turn. Reading it does not wait for a busy loop.
    pub(crate) fn capacity(&self) -> Capacity {
        *self.capacity.borrow()
    }

    pub(crate) fn throttle(&self) -> Throttle {
        self.throttle.clone()
    }

    /// See [`Request::Submit`]. While the group has a backlog of payments, each call is delayed a little.
    pub async fn submit(&self, event: ProvenEvent) -> Result<Submitted, NoAnswer> {
        let _place = self.open_payments.try_acquire().map_err(|_| NoAnswer::Busy)?;
        self.throttle.wait().await;
        self.ask(|answer| Request::Submit { event: Box::new(event), answer }).await?
    }

    /// See [`Request::Simulate`].
    pub async fn simulate(&self, event: ProvenEvent) -> Result<(Forecast, RuleNames), NoAnswer> {
        self.ask(|answer| Request::Simulate { event: Box::new(event), answer }).await
    }

    /// See [`Request::Budgets`].
    pub async fn budgets(&self) -> Result<(Vec<BudgetView>, RuleNames), NoAnswer> {
        self.ask(|answer| Request::Budgets { answer }).await
    }

    pub(crate) async fn utxos(&self) -> Result<UtxoSummary, NoAnswer> {
        self.ask(|answer| Request::Utxos { answer }).await
    }

    /// See [`Request::Session`].
    pub async fn session(&self, key: EventKey) -> Result<Option<SessionView>, NoAnswer> {
        self.ask(|answer| Request::Session { key, answer }).await
    }

    /// See [`Request::MayHaveMissed`].
    pub async fn may_have_missed(&self, key: EventKey) -> Result<bool, NoAnswer> {
        self.ask(|answer| Request::MayHaveMissed { key, answer }).await
    }

    /// See [`Request::Explain`].
    pub async fn explain(&self, key: EventKey) -> Result<Option<(SessionView, Explanation)>, NoAnswer> {
        let mut explained = self.ask(|answer| Request::Explain { key, answer }).await?;
        if let Some(((payment, explanation), reserve)) = explained.as_mut().zip(self.reserve()) {
            reserve.explain(payment, explanation, utc_now());
        }
        Ok(explained)
    }

    /// See [`Request::Sessions`].
    pub async fn sessions(
        &self,
        after: Option<EventKey>,
        limit: usize,
        open: bool,
    ) -> Result<Vec<SessionView>, NoAnswer> {
        self.ask(|answer| Request::Sessions { after, limit, open, answer }).await
    }

    /// See [`Request::Group`].
    pub async fn group(&self) -> Result<GroupView, NoAnswer> {
        self.ask(|answer| Request::Group { answer }).await
    }

    /// See [`Request::Held`].
    pub async fn held(&self, after: Option<EventKey>, limit: usize) -> Result<Vec<SessionView>, NoAnswer> {
        self.ask(|answer| Request::Held { after, limit, answer }).await
    }

    /// See [`Request::Stops`].
    pub async fn stops(&self) -> Result<(Vec<StopView>, BTreeSet<Vec<u8>>), NoAnswer> {
        self.ask(|answer| Request::Stops { answer }).await
    }

    /// See [`Request::Overview`].
    pub async fn overview(&self) -> Result<Overview, NoAnswer> {
        self.ask(|answer| Request::Overview { answer }).await
    }

    /// See [`Request::Closed`].
    pub async fn closed(&self, after: Option<EventKey>, limit: usize) -> Result<Vec<ClosedEvent>, NoAnswer> {
        self.ask(|answer| Request::Closed { after, limit, answer }).await
    }

    /// See [`Request::Audit`].
    pub async fn audit(&self, search: Search) -> Result<Result<Found, String>, NoAnswer> {
        self.ask(|answer| Request::Audit { search, answer }).await
    }

    /// See [`Request::BackUp`].
    pub async fn back_up(&self, folder: PathBuf) -> Result<Result<(), String>, NoAnswer> {
        self.ask(|answer| Request::BackUp { folder, answer }).await
    }

    /// See [`Request::Compact`].
    pub async fn compact(&self) -> Result<(), NoAnswer> {
        self.ask(|answer| Request::Compact { answer }).await
    }

    /// See [`Request::Past`].
    pub async fn past(
        &self,
        after: Option<EventKey>,
        limit: usize,
    ) -> Result<(Result<u64, Incomplete>, Vec<PastEvent>), NoAnswer> {
        self.ask(|answer| Request::Past { after, limit, answer }).await
    }

    /// See [`Request::SealBackup`].
    pub(crate) async fn seal_backup(&self, hash: Digest, by: String) -> Result<BackupSeal, NoAnswer> {
        self.ask(|answer| Request::SealBackup { hash, by, answer }).await
    }

    /// See [`Request::LastBackup`].
    pub async fn last_backup(&self, is_now: bool) -> Result<Option<UnixSeconds>, NoAnswer> {
        self.ask(|answer| Request::LastBackup { is_now, answer }).await
    }

    pub(crate) async fn backup_state(&self) -> Result<(String, Option<String>), NoAnswer> {
        self.ask(|answer| Request::BackupState { answer }).await
    }

    pub(crate) async fn read_previous_policy(
        &self,
        newest: Digest,
        file: String,
    ) -> Result<Result<Input, String>, NoAnswer> {
        self.ask(|answer| Request::ReadPreviousPolicy { newest, file, answer }).await
    }

    pub(crate) async fn admin_command(&self, input: Input) -> Result<Result<(), Ignored>, NoAnswer> {
        self.ask(|answer| Request::Command { input: Box::new(input), answer }).await
    }

    async fn ask<T>(&self, request: impl FnOnce(oneshot::Sender<T>) -> Request) -> Result<T, NoAnswer> {
        let (answer, answered) = oneshot::channel();
        let request = request(answer);
        let priority =
            if matches!(request, Request::Submit { .. }) { Priority::Payment } else { self.priority };
        self.senders[priority as usize].try_send(request).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => NoAnswer::Busy,
            mpsc::error::TrySendError::Closed(_) => NoAnswer::Stopping,
        })?;
        match timeout(LOOP_TIMEOUT, answered).await {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(_)) => Err(NoAnswer::Stopping),
            Err(_) => Err(NoAnswer::Late),
        }
    }
}
