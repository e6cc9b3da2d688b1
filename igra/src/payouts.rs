//! Pays a list: checks all of it first, sends it to all members of the cluster at once, and writes down what became of
//! each line.

use std::{
    cell::RefCell,
    collections::{BTreeMap, VecDeque},
    path::Path,
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use futures::future::try_join_all;
use igra_core::SessionState;
use igra_crds::ScopeName;
use igra_group::Sompi;
use serde::Deserialize;
use serde_json::json;
use tokio::time::sleep;

use crate::{
    Output, confirm,
    follow::{Event, SAME_ID, is_done, open_events},
    list::{self, Payment},
    pay::Desk,
    progress::{Bar, Progress},
    signer::{Refused, Signer, first_answer},
};

/// Sending ends after this many rounds in a row in which no member took a payment.
const MAX_IDLE_ROUNDS: usize = 15;
const PAUSE: Duration = Duration::from_secs(2);

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Funds {
    balance_sompi: String,
}

/// Pays the list in `file`.
pub async fn pay(mut desk: Desk, file: &Path, yes: bool, timeout: Duration, output: Output) -> Result<()> {
    ensure!(
        desk.source.needed <= 1,
        "the source {} needs {} approvers for each payment, so pay its payments one by one",
        desk.source.name,
        desk.source.needed
    );
    let mut payments = list::read(file, &desk)?;
    confirm(&payments, &mut desk, yes).await?;
    let results = list::results_file(file);
    list::write(&payments, &results)?;
    let sent = send_all(&mut desk, &mut payments).await;
    list::write(&payments, &results)?;
    sent.context("the list was not sent to its end. The same command goes on, and pays nothing twice")?;
    Progress::new().done(format!("{} payments sent", payments.len()));
    // The report says what is still under way when the time is over.
    let _ = tokio::time::timeout(timeout, follow(&mut desk.signers, &mut payments)).await;
    list::write(&payments, &results)?;
    report(&payments, &results, !timeout.is_zero(), output)
}

/// Shows what would be paid, and asks.
async fn confirm(payments: &[Payment], desk: &mut Desk, yes: bool) -> Result<()> {
    let total = Sompi::checked_sum(payments.iter().map(|payment| payment.request.amount));
    let total = total.context("the sum of the list is more than there is")?;
    let funds: Funds = first_answer(&mut desk.signers, "/v1/group").await?;
    let balance = Sompi(funds.balance_sompi.parse()?);
    let mut addresses: Vec<&str> =
        payments.iter().map(|payment| payment.request.recipient.as_str()).collect();
    addresses.sort_unstable();
    addresses.dedup();
    eprintln!(
        "{} payments to {} addresses on {}: {total}. The group {} has {balance}.",
        payments.len(),
        addresses.len(),
        desk.wallet.network,
        desk.group
    );
    let source = desk.policy.sources.iter().find(|source| source.name == desk.source.name);
    let rest =
        format!("Payments that have to wait expire after {}.", source.map_or("", |source| &source.deadline));
    if total > balance {
        eprintln!("! That is not enough, unless a part of the list is paid already. {rest}");
    }
    for volume in desk.policy.volumes.iter().filter(|volume| volume.scope != ScopeName::Destination) {
        if total > Sompi::from_kas(&volume.limit)? {
            eprintln!(
                "! The policy's volume {} allows only {} KAS in its window. {rest}",
                volume.name, volume.limit
            );
        }
    }
    confirm::ask("Pay them?", yes)
}

/// Sends to all members at the same time, so that the limit of each for one client matters less. In a round, each member
/// gets payments until it fails to answer one.
async fn send_all(desk: &mut Desk, payments: &mut [Payment]) -> Result<()> {
    let (count, bar) = (payments.len(), Bar::new("sent", payments.len()));
    let unsent =
        RefCell::new(payments.iter_mut().filter(|payment| !payment.paid_earlier).collect::<VecDeque<_>>());
    let (take, left) = (|| unsent.borrow_mut().pop_front(), || unsent.borrow().len());
    let send = async |signer: &mut Signer| {
        while let Some(payment) = take() {
            match signer
                .post::<Event>("/v1/events", &desk.source.sign(desk.wallet, payment.request.clone())?)
                .await
            {
                Ok(event) => {
                    payment.paid_earlier = is_done(event.state);
                    note(payment, event);
                }
                Err(error) => match error.downcast_ref::<Refused>() {
                    Some(refused) if refused.is_about_request() => {
                        payment.refused = Some(format!("{}: {refused}", signer.member))
                    }
                    // Somebody may have halted the group because of this very list.
                    Some(refused) if refused.code == "stopped" => return Err(error),
                    Some(_) | None => {
                        unsent.borrow_mut().push_front(payment);
                        return Ok(Some(format!("{error:#}")));
                    }
                },
            }
            bar.set(count - left());
        }
        Ok(None)
    };
    let mut idle_rounds = 0;
    loop {
        let before = left();
        let problems = try_join_all(desk.signers.iter_mut().map(&send)).await?;
        if left() == 0 {
            return Ok(());
        }
        idle_rounds = if left() == before { idle_rounds + 1 } else { 0 };
        if idle_rounds == MAX_IDLE_ROUNDS {
            bail!(problems.into_iter().flatten().collect::<Vec<_>>().join("; "));
        }
        // Otherwise the last payment would always go to the same member.
        desk.signers.rotate_left(1);
        sleep(PAUSE).await;
    }
}

/// Returns when no payment is under way any more.
async fn follow(signers: &mut [Signer], payments: &mut [Payment]) {
    let (count, bar) = (payments.len(), Bar::new("settled", payments.len()));
    loop {
        let under_way = payments.iter_mut().filter(|payment| is_under_way(payment));
        let mut unseen: BTreeMap<String, &mut Payment> =
            under_way.map(|payment| (payment.key.clone(), payment)).collect();
        bar.set(count - unseen.len());
        // Pages save requests, unless the group has very many other payments. All that they miss are asked for below.
        let _ = open_events(signers, unseen.len() / 10, |event| {
            if let Some(payment) = unseen.remove(&event.event) {
                note(payment, event);
            }
        })
        .await;
        for (key, payment) in unseen {
            if let Ok(event) = first_answer(signers, &format!("/v1/events/{key}")).await {
                note(payment, event);
            }
        }
        if !payments.iter().any(is_under_way) {
            return;
        }
        sleep(PAUSE).await;
    }
}

fn note(payment: &mut Payment, event: Event) {
    (payment.state, payment.transaction) = (Some(event.state), event.transaction);
}

/// A payment that one member denies is under way too, because the others may pay it.
fn is_under_way(payment: &Payment) -> bool {
    payment.state.is_some_and(|state| !is_done(state) && state != SessionState::Void)
}

fn report(payments: &[Payment], results: &Path, has_waited: bool, output: Output) -> Result<()> {
    let count = |is: fn(&Payment) -> bool| payments.iter().filter(|payment| is(payment)).count();
    let (earlier, waiting) = (count(|payment| payment.paid_earlier), count(is_under_way));
    let settled = count(|payment| payment.state.is_some_and(is_done)) - earlier;
    let refused = payments.len() - settled - earlier - waiting;
    match output {
        Output::Json => println!(
            "{}",
            json!({"settled": settled, "paidEarlier": earlier, "waiting": waiting, "refused": refused, "results": results})
        ),
        Output::Text => println!(
            "{settled} settled now, {earlier} paid earlier, {waiting} under way, {refused} refused or void. {} has each.",
            results.display()
        ),
    }
    ensure!(refused == 0 && (waiting == 0 || !has_waited), "not all payments are settled. {SAME_ID}");
    Ok(())
}
