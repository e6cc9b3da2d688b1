//! The handle with which the API, or a program that embeds a signer, sends requests to the loop.

pub(crate) mod queues;
pub(crate) mod readers;
pub(crate) mod request;
pub(crate) mod throttle;

pub(crate) use queues::Queues;
pub(crate) use readers::on_reader_thread;
pub use request::{NoAnswer, Submitted};
pub(crate) use request::{Reading, Reply, Request};
pub(crate) use throttle::Throttle;

use std::{
    sync::{Arc, Weak},
    time::Duration,
};

use igra_api::{Capacity, LastBackup, routes::Priority};
use igra_core::{BudgetView, Explanation, Forecast, GroupView, Ignored, Input, SessionView};
use igra_events::ProvenEvent;
use igra_tx::EventKey;
use tokio::{
    sync::{Semaphore, mpsc::error::TrySendError, oneshot, watch},
    time::timeout,
};

use self::queues::Senders;
use super::{Signer, Turn};
use crate::{
    date::utc_now,
    ledger::Ledger,
    policy::RuleNames,
    reserve::{self, SharedReserve},
};

/// The most queued requests of one priority: halts, other admin commands, payments or reads. Beyond that, callers of
/// that priority get `NoAnswer::Busy`.
pub(crate) const QUEUE: usize = 256;

/// The most payment requests without a response, including those that are being slowed down. Each may hold one of the
/// API's connections, and some of those must remain for a halt.
pub(crate) const OPEN_PAYMENTS: usize = 384;

/// How long a handle waits for the loop. Shorter than the API's `REQUEST_TIMEOUT`, so that the client gets `late`.
pub(crate) const LOOP_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Clone)]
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

    /// Submits a verified payment request. While the group has a backlog of payments, each call is delayed a little.
    pub async fn submit(&self, event: ProvenEvent) -> Result<Submitted, NoAnswer> {
        let _place = self.open_payments.try_acquire().map_err(|_| NoAnswer::Busy)?;
        self.throttle.wait().await;
        let (answer, answered) = oneshot::channel();
        let accept =
            |signer: &mut Signer, turn: &mut Turn| reply(answer, signer.accept_event(event.into(), turn));
        self.ask(Priority::Payment, Request::Run(Box::new(accept)), answered).await?
    }

    /// What would happen to a payment request now. Nothing is stored.
    pub async fn simulate(&self, event: ProvenEvent) -> Result<(Forecast, RuleNames), NoAnswer> {
        self.read(move |it| (it.coordinator.forecast(&event, it.now), it.rule_names)).await
    }

    pub async fn session(&self, key: EventKey) -> Result<Option<SessionView>, NoAnswer> {
        self.read(move |it| it.coordinator.session(&key)).await
    }

    pub async fn group(&self) -> Result<GroupView, NoAnswer> {
        self.run(|signer, _| {
            let view = signer.coordinator.view();
            // The refill job subtracts the waiting payments from the balance. So update their sum now, or it would be
            // older than the balance in this response.
            signer.reserve.show(&signer.coordinator, &view);
            view
        })
        .await
    }

    /// Also returns the revision of what a backup would hold, and the previous policy's file.
    pub(crate) async fn last_backup(&self) -> Result<(LastBackup, String, Option<String>), NoAnswer> {
        self.run(|Signer { last_backup, coordinator, .. }, _| {
            let previous_policy = coordinator.baseline().map(|(_, file)| file.to_owned());
            (LastBackup::new(last_backup.time), last_backup.revision(), previous_policy)
        })
        .await
    }

    pub(crate) async fn budgets(&self) -> Result<(Vec<BudgetView>, RuleNames), NoAnswer> {
        self.read(|it| (it.coordinator.budgets(it.coordinator.utc(it.now)), it.rule_names)).await
    }

    pub(crate) async fn explain(
        &self,
        key: EventKey,
    ) -> Result<Option<(SessionView, Explanation)>, NoAnswer> {
        let reserve = self.reserve();
        self.read(move |Reading { coordinator, now, .. }| {
            let payment = coordinator.session(&key)?;
            let mut explanation = coordinator.explanation(&payment, coordinator.utc(now));
            reserve.iter().for_each(|reserve| reserve.explain(&payment, &mut explanation, utc_now()));
            Some((payment, explanation))
        })
        .await
    }

    /// Passes an admin command, or a person's approval, veto or freeze, to the core.
    pub(crate) async fn admin_command(&self, input: Input) -> Result<Result<(), Ignored>, NoAnswer> {
        self.run(|signer, turn| signer.input(input, turn).map_or(Ok(()), Err)).await
    }

    pub(crate) async fn admin_commands(
        &self,
        inputs: Vec<Input>,
    ) -> Result<Vec<Result<(), Ignored>>, NoAnswer> {
        self.run(|signer, turn| {
            inputs.into_iter().map(|it| signer.input(it, turn).map_or(Ok(()), Err)).collect()
        })
        .await
    }

    /// Calls a function in the loop. Its result is returned only after all writes of that turn are committed.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Signer, &mut Turn) -> T + Send + 'static,
    ) -> Result<T, NoAnswer> {
        let (answer, answered) = oneshot::channel();
        let request = Request::Run(Box::new(|signer, turn| reply(answer, work(signer, turn))));
        self.ask(self.priority, request, answered).await
    }

    /// The same for a function that only reads the core.
    pub(crate) async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(Reading<'_>) -> T + Send + 'static,
    ) -> Result<T, NoAnswer> {
        let (answer, answered) = oneshot::channel();
        self.ask(self.priority, Request::Read(Box::new(|reading| reply(answer, read(reading)))), answered)
            .await
    }

    async fn ask<T>(
        &self,
        priority: Priority,
        request: Request,
        answered: oneshot::Receiver<T>,
    ) -> Result<T, NoAnswer> {
        self.senders[priority as usize].try_send(request).map_err(|error| match error {
            TrySendError::Full(_) => NoAnswer::Busy,
            TrySendError::Closed(_) => NoAnswer::Stopping,
        })?;
        timeout(LOOP_TIMEOUT, answered).await.map_err(|_| NoAnswer::Late)?.map_err(|_| NoAnswer::Stopping)
    }
}

fn reply<T: Send + 'static>(answer: oneshot::Sender<T>, value: T) -> Reply {
    // The caller may be gone.
    Box::new(move || drop(answer.send(value)))
}
