//! Pays a list: checks all of it first, sends it to all members of the cluster at once, and writes down what became of
//! each line.

mod batches;
mod check;
mod list;

use std::{
    collections::BTreeSet,
    path::Path,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use clap::Args;
use serde_json::json;
use tokio::time::sleep;

use self::list::Payment;
use crate::{
    Output, confirm,
    follow::{Event, SAME_ID},
    pay::Desk,
    progress::{Bar, Progress},
    signer::{Refused, Signer},
};

#[derive(Args, Debug)]
pub struct Options {
    /// Only check the list and show its total
    #[arg(long, conflicts_with = "address")]
    check: bool,
    /// Pay a list without asking first
    #[arg(long, conflicts_with = "address")]
    yes: bool,
    /// Pay a list although some lines have the same address, amount and memo
    #[arg(long, conflicts_with = "address")]
    allow_doubles: bool,
    /// Send a list although funds or volumes are not enough now. The rest waits until the source's deadline
    #[arg(long, conflicts_with = "address")]
    allow_waiting: bool,
}

/// Pays the list in `file`.
pub async fn pay(
    mut desk: Desk,
    file: &Path,
    options: &Options,
    timeout: Duration,
    output: Output,
) -> Result<()> {
    ensure!(
        desk.source.needed <= 1,
        "the source {} needs {} approvers for each payment, so pay its payments one by one",
        desk.source.name,
        desk.source.needed
    );
    let mut payments = list::read(file, &desk)?;
    let new = check_and_show(&mut payments, &mut desk, options).await?;
    if options.check {
        if output == Output::Json {
            println!(
                "{}",
                json!({"payments": payments.len(), "new": new, "totalSompi": check::total(&payments).0.to_string()})
            );
        }
        return Ok(());
    }
    confirm::ask("Pay them?", options.yes || payments.iter().all(|payment| payment.paid_earlier))?;

    let (results, began) = (list::results_file(file), Instant::now());
    list::write(&payments, &results)?;
    let sent = send(&mut desk, &mut payments).await;
    list::write(&payments, &results)?;
    sent.context("the list was not sent to its end. The same command goes on, and pays nothing twice")?;
    // The report says what is still under way when the time is over.
    let _ = tokio::time::timeout(timeout, follow(&mut desk.signers, &mut payments)).await;
    list::write(&payments, &results)?;
    let (waiting, refused) = report(&payments, &results, began.elapsed(), output);
    ensure!(refused == 0 && (waiting == 0 || timeout.is_zero()), "not all payments are settled. {SAME_ID}");
    Ok(())
}

/// Makes the checks that need the whole list, and shows the total. Returns the number of lines that are new to the group.
async fn check_and_show(payments: &mut [Payment], desk: &mut Desk, options: &Options) -> Result<usize> {
    if !options.allow_doubles {
        let double = |(line, first)| {
            (line, format!("the same payment as on line {first}; if you mean that, add --allow-doubles"))
        };
        list::refuse(check::doubles(payments).into_iter().map(double).collect())?;
    }
    let progress = Progress::new();
    progress.doing("asking the group which payments it has already");
    check::find_known(payments, desk).await?;
    let (balance, shortages) = check::shortages(payments, desk).await?;
    drop(progress);

    let addresses = BTreeSet::from_iter(payments.iter().map(|payment| &payment.request.recipient)).len();
    let (count, total, network, group) =
        (payments.len(), check::total(&*payments), desk.wallet.network, &desk.group);
    eprintln!(
        "{count} payments to {addresses} addresses on {network}: {total}. The group {group} has {balance}."
    );
    let new: Vec<&Payment> = payments.iter().filter(|payment| payment.state.is_none()).collect();
    if new.len() < count {
        eprintln!(
            "The group has {} of these ids already. {} are new: {}.",
            count - new.len(),
            new.len(),
            check::total(new.clone())
        );
    }
    ensure!(
        shortages.is_empty() || new.is_empty() || options.allow_waiting,
        "nothing was sent, because the list cannot be paid now: {}. With --allow-waiting, the rest waits for that",
        shortages.join("; ")
    );
    for shortage in shortages.iter().filter(|_| !new.is_empty()) {
        Progress::new().warn(format!("{shortage}. Lines that wait beyond the source's deadline expire"));
    }
    Ok(new.len())
}

/// Lines that are under way are sent again too, because the member that took them may be gone.
async fn send(desk: &mut Desk, payments: &mut [Payment]) -> Result<()> {
    let unpaid: Vec<&mut Payment> = payments.iter_mut().filter(|payment| !payment.paid_earlier).collect();
    let bar = Bar::new("sent", unpaid.len());
    let signed = |payment: &Payment| desk.source.sign(desk.wallet, payment.request.clone());
    let answered = |payment: &mut Payment, answer: Result<Event, Refused>| {
        match answer {
            Ok(receipt) => payment.note(receipt),
            Err(refused) => (payment.state, payment.refused) = (None, Some(refused.to_string())),
        }
        bar.step();
    };
    batches::call_for_each(&mut desk.signers, unpaid.into_iter(), "signing_event.submit", signed, answered)
        .await?;
    check::find_taken(payments, desk).await
}

/// Returns when no payment is under way any more.
async fn follow(signers: &mut [Signer], payments: &mut [Payment]) {
    let bar = Bar::new("settled", payments.iter().filter(|payment| payment.is_under_way()).count());
    let known = |payment: &mut Payment, event| {
        payment.note(event);
        if !payment.is_under_way() {
            bar.step();
        }
    };
    while payments.iter().any(Payment::is_under_way) {
        sleep(batches::PAUSE).await;
        let under_way = payments.iter_mut().filter(|payment| payment.is_under_way());
        if let Err(error) = batches::look_up(signers, under_way, known).await {
            Progress::new().warn(format!("{error:#}"));
        }
    }
}

/// Prints the sums. Returns how many payments are under way, and how many are refused or void.
fn report(payments: &[Payment], results: &Path, took: Duration, output: Output) -> (usize, usize) {
    let count = |is: fn(&Payment) -> bool| payments.iter().filter(|payment| is(payment)).count();
    let (earlier, waiting) = (count(|payment| payment.paid_earlier), count(Payment::is_under_way));
    let now = || payments.iter().filter(|payment| payment.is_settled() && !payment.paid_earlier);
    let (settled, transactions) =
        (now().count(), BTreeSet::from_iter(now().map(|payment| &payment.transaction)).len());
    let (refused, seconds) = (payments.len() - settled - earlier - waiting, took.as_secs());
    match output {
        Output::Json => println!(
            "{}",
            json!({
                    "settled": settled, "paidEarlier": earlier, "waiting": waiting, "refused": refused,
                    "transactions": transactions, "seconds": seconds, "results": results,
            })
        ),
        Output::Text => println!(
            "{settled} settled now, {earlier} paid earlier, {waiting} under way, {refused} refused or void.\n\
             That took {} and {transactions} transactions. {} has each line.",
            humantime::format_duration(Duration::from_secs(seconds)),
            results.display()
        ),
    }
    (waiting, refused)
}
