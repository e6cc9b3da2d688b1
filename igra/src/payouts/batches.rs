//! Asks the members about many payments, in batches of JSON-RPC.

use std::{
    cell::{Cell, RefCell},
    collections::VecDeque,
    time::{Duration, Instant},
};

use anyhow::{Result, bail};
use futures::future::try_join_all;
use igra_events::limits::MAX_SUBMISSIONS;
use serde::Serialize;
use tokio::time::sleep;

use super::list::Payment;
use crate::{
    follow::Event,
    progress::Progress,
    signer::{Refused, Signer},
};

/// The work ends if no member has answered for a payment for this long.
const PATIENCE: Duration = Duration::from_secs(30);
/// The same while the group has too many waiting payments. It may have to raise its fees first.
const PATIENCE_WHILE_FULL: Duration = Duration::from_secs(600);
pub const PAUSE: Duration = Duration::from_secs(2);

/// Calls a method for each payment, at all members at the same time, and gives each answer to `answered`. In a round, each
/// member gets batches until it leaves a call open.
pub async fn call_for_each<'a, P: Serialize>(
    signers: &mut [Signer],
    payments: impl Iterator<Item = &'a mut Payment>,
    method: &str,
    params: impl Fn(&Payment) -> Result<P>,
    answered: impl Fn(&mut Payment, Result<Event, Refused>),
) -> Result<()> {
    let open = RefCell::new(VecDeque::from_iter(payments));
    let is_full = Cell::new(false);
    let left = || open.borrow().len();
    let work = async |signer: &mut Signer| {
        let mut trouble = None;
        while left() > 0 && trouble.is_none() {
            let batch: Vec<_> = (0..MAX_SUBMISSIONS).map_while(|_| open.borrow_mut().pop_front()).collect();
            let params: Vec<P> = batch.iter().map(|payment| params(payment)).collect::<Result<_>>()?;
            let answers =
                signer.batch(method, &params).await.inspect_err(|error| trouble = Some(format!("{error:#}")));
            let mut answers = answers.into_iter().flatten();
            for payment in batch {
                match answers.next() {
                    // Somebody may have halted the group because of this very list.
                    Some(Err(refused)) if matches!(refused.code.as_str(), "stopped" | "forbidden") => {
                        bail!("{}: {refused}", signer.member)
                    }
                    Some(Err(refused)) if refused.status >= 500 => {
                        is_full.set(is_full.get() || refused.code == "too_many_waiting");
                        trouble = Some(format!("{}: {refused}", signer.member));
                        open.borrow_mut().push_front(payment);
                    }
                    Some(answer) => answered(payment, answer),
                    None => open.borrow_mut().push_front(payment),
                }
            }
        }
        Ok(trouble)
    };
    let (mut last_answer, mut has_warned) = (Instant::now(), false);
    loop {
        let before = left();
        let troubles = try_join_all(signers.iter_mut().map(&work)).await?;
        // Otherwise the last batch would always go to the same member.
        signers.rotate_left(1);
        if left() == 0 {
            return Ok(());
        }
        let troubles = Vec::from_iter(troubles.into_iter().flatten()).join("; ");
        if left() < before {
            last_answer = Instant::now();
        }
        if last_answer.elapsed() > if is_full.take() { PATIENCE_WHILE_FULL } else { PATIENCE } {
            bail!(troubles);
        }
        if left() == before && !std::mem::replace(&mut has_warned, true) {
            Progress::new().warn(format!("trying again: {troubles}"));
        }
        sleep(PAUSE).await;
    }
}

/// Asks for the state of each payment. `known` is called for those that the asked member knows.
pub async fn look_up<'a>(
    signers: &mut [Signer],
    payments: impl Iterator<Item = &'a mut Payment>,
    known: impl Fn(&mut Payment, Event),
) -> Result<()> {
    let params = |payment: &Payment| Ok(serde_json::json!({"event": payment.key}));
    let answered = |payment: &mut Payment, answer| {
        if let Ok(event) = answer {
            known(payment, event);
        }
    };
    call_for_each(signers, payments, "events.status", params, answered).await
}
