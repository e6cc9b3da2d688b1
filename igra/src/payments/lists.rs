//! Pays a list: checks all of it first, sends it to all members at once, and records each line's outcome.

mod batches;
mod check;
mod ends;
mod file;
mod holds;
mod ids;
mod known;
mod lines;
mod lock;
mod lookalikes;
#[cfg(test)]
mod released;
mod repeats;
mod report;
mod results;
mod spending;
mod voids;
mod waits;
mod workbook;

use std::{
    collections::BTreeSet,
    path::Path,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use igra_api::{Receipt, Refusal, routes, rpc};
use igra_config::text::plural;
use igra_core::SessionState;
use igra_lists::DecimalMark;
use serde_json::json;
use tokio::time::sleep;

use self::{
    check::Outlook, ends::Witnesses, lines::ListPayment, lock::ResultsLock, report::ListReport,
    results::Results,
};
use crate::{
    connect::first_answer,
    payments::{consent::Consent, follow::SAME_ID, payer::Payer},
    terminal::{Bar, Output, Progress, confirm, now},
};

const BLOCKS_A_SECOND: u64 = 10;
/// How far this machine's clock may be behind a member's.
const CLOCK_MARGIN_SECONDS: u64 = 60;

#[derive(Args, Debug, Default)]
pub struct Options {
    /// Only check the list and show its total
    #[arg(long, conflicts_with = "address")]
    check: bool,
    /// Pay a list without asking for confirmation
    #[arg(long, conflicts_with = "address")]
    yes: bool,
    /// Pay a list even if some lines have the same address, amount and memo
    #[arg(long, conflicts_with = "address")]
    allow_doubles: bool,
    /// Send a list even if it exceeds the funds or a spending limit. Excess payments wait until the source's deadline
    #[arg(long, conflicts_with = "address")]
    allow_waiting: bool,
    /// A name for a list that has no ids. The list is paid only once under each name
    #[arg(long, value_name = "NAME", conflicts_with = "address")]
    name: Option<String>,
    /// The column that identifies each payment, also across lists, if its header is not "id": its header or its letter
    #[arg(long, value_name = "NAME", conflicts_with_all = ["address", "name"])]
    id_column: Option<String>,
    /// The decimal separator of a list, if an amount such as 1.250 is ambiguous: point or comma
    #[arg(long, value_name = "MARK", conflicts_with = "address")]
    decimal_mark: Option<DecimalMark>,
    /// The column with the recipients' addresses, if a list has several: its header or its letter
    #[arg(long, value_name = "NAME", conflicts_with = "address")]
    address_column: Option<String>,
    /// The column with the amounts in KAS, if the headers of a list leave a doubt: its header or its letter
    #[arg(long, value_name = "NAME", conflicts_with = "address")]
    amount_column: Option<String>,
    /// The sheet to pay, if a workbook has several lists
    #[arg(long, value_name = "NAME", conflicts_with = "address")]
    sheet: Option<String>,
}

struct CheckedList {
    /// The number of lines that are new to the group.
    new: usize,
    outlook: Outlook,
    /// No consolidation before this DAA score was made for a line that is not settled yet.
    since_daa_score: u64,
}

pub async fn pay(
    mut payer: Payer,
    file: &Path,
    options: &Options,
    consent: &Consent,
    timeout: Duration,
    output: Output,
) -> Result<()> {
    ensure!(
        payer.source.needed <= 1,
        "the source {} needs {} approvers for each payment, so it cannot pay a list: send the payments \
         one by one",
        payer.source.name,
        payer.source.needed
    );
    let (mut payments, mut problems) = lines::read(file, &payer, options)?;
    let _lock = (!options.check).then(|| ResultsLock::take(&results::file_for(file))).transpose()?;
    let predecessor = payer.predecessor().await?;
    let results =
        Results::resume(results::file_for(file), &mut payments, (payer.wallet, predecessor), |name| {
            payer.rules.has_source(name)
        })?;
    for ListPayment { line, request, .. } in payments.iter().filter(|payment| !payment.paid_earlier) {
        problems.extend(payer.rules.refusal(&request.recipient, request.amount).map(|why| (*line, why)));
    }
    lines::refuse(problems)?;
    let witnesses = Witnesses::of(&mut payer).await;
    let CheckedList { new, outlook, since_daa_score } =
        check_and_show(&mut payments, &results, &mut payer, witnesses, options, consent).await?;
    if options.check && output == Output::Json {
        let total = check::total(&payments).0.to_string();
        println!("{}", outlook.add_to(json!({"payments": payments.len(), "new": new, "totalSompi": total})));
    }
    announce_waits(&outlook, new == 0 || options.allow_waiting)?;
    if options.check {
        return Ok(());
    }
    confirm::ask("Send these payments?", options.yes || payments.iter().all(ListPayment::has_paid_id))?;

    let began = Instant::now();
    results.write(&payments)?;
    let sent = send(&mut payer, &mut payments, witnesses).await;
    results.write(&payments)?;
    if sent.is_err() {
        payer.check_not_moved().await?;
    }
    sent.context(
        "the list was not sent completely. Run the same command again to continue; it pays nothing twice",
    )?;
    // The report says what is still under way when the time is over.
    let _ = tokio::time::timeout(timeout, follow(&mut payer, &mut payments, witnesses)).await;
    known::confirm(&mut payments, &mut payer, witnesses).await;
    voids::explain(&mut payments, &mut payer).await;
    known::complete_fees(&mut payments, &mut payer.signers).await;
    results.write(&payments)?;
    let consolidations = known::consolidations(&payments, &mut payer.signers, since_daa_score).await;
    let report = ListReport::of(&payments, consolidations.as_deref());
    report.print(&outlook, &results.file, began.elapsed(), output);
    if report.is_success(!timeout.is_zero()) {
        return Ok(());
    }
    payer.check_not_moved().await?;
    let open = payments
        .iter()
        .filter(|payment| !payment.is_settled())
        .min_by_key(|payment| (payment.is_replaced, payment.is_under_way()));
    let why = why(&mut payer, open.expect("a list that failed has a line that is not settled")).await;
    bail!("not all payments are settled. {SAME_ID}\n{why}")
}

/// Makes the checks that need the whole list, and shows the total.
async fn check_and_show(
    payments: &mut [ListPayment],
    results: &Results,
    payer: &mut Payer,
    witnesses: Witnesses,
    options: &Options,
    consent: &Consent,
) -> Result<CheckedList> {
    if !options.allow_doubles {
        lines::refuse(check::doubles(payments))?;
    }
    let progress = Progress::new();
    progress.doing("checking which payments the group already has");
    let former_sources = &payer.former_sources().await | &results.former_sources;
    let oldest = known::find(payments, payer, witnesses, &former_sources).await?;
    lines::refuse(check::objections(payments))?;
    if !consent.allow_repeats {
        lines::refuse(repeats::other_ids::in_results(payments, &results.left))?;
        lines::refuse(repeats::other_ids::in_group(payments, payer).await?)?;
        lines::refuse(repeats::in_results(payments, &results.left))?;
        lines::refuse(voids::replaced_twice(payments, &results.left, payer).await)?;
        lines::refuse(voids::replaced_early(payments, payer).await)?;
        lines::refuse(repeats::damaged(payments))?;
        lines::refuse(repeats::in_group(payments, payer).await?)?;
        lines::refuse(repeats::vanished(payments))?;
        lines::refuse(repeats::named::in_recent_payments(payments, &mut payer.signers).await)?;
        progress.doing("comparing the ids that a spreadsheet can change with the group's payments");
        lines::refuse(repeats::in_history(payments, &mut payer.signers).await?)?;
    }
    lines::refuse(voids::unconfirmed(payments, payer, consent).await?)?;
    if !payments.iter().all(ListPayment::has_paid_id) {
        payer.check_not_moved().await?;
    }
    let outlook = check::outlook(payments, payer).await?;
    drop(progress);

    let addresses = BTreeSet::from_iter(payments.iter().map(|payment| &payment.request.recipient)).len();
    let (count, total, network, group) =
        (payments.len(), check::total(&*payments), payer.wallet.network, &payer.group);
    let funds = match (outlook.balance, outlook.spendable) {
        (balance, spendable) if balance == spendable => balance.to_string(),
        (balance, spendable) => format!("{balance}, of which {spendable} can be spent now"),
    };
    eprintln!(
        "{} to {} on {network}: {total}. The group {group} has {funds}.",
        plural(count, "payment", "payments"),
        plural(addresses, "address", "addresses")
    );
    let new: Vec<&ListPayment> = payments.iter().filter(|payment| payment.state.is_none()).collect();
    if new.len() < count {
        eprintln!(
            "The group has {} of these ids already. {} new: {}.",
            count - new.len(),
            plural(new.len(), "is", "are"),
            check::total(new.clone())
        );
    }
    let waited = oldest.map_or(0, |seen| (now() + CLOCK_MARGIN_SECONDS).saturating_sub(seen.0));
    let since_daa_score = outlook.daa_score.saturating_sub(waited * BLOCKS_A_SECOND);
    Ok(CheckedList { new: new.len(), outlook, since_daa_score })
}

/// Says what the list will wait for. Fails for a wait that does not end by itself in time, unless `may_wait` is set.
fn announce_waits(Outlook { waits, .. }: &Outlook, may_wait: bool) -> Result<()> {
    ensure!(
        may_wait || !waits.iter().any(|wait| wait.is_shortage),
        "nothing was sent, because the list cannot be paid now: {}. With --allow-waiting, the list is \
         sent anyway, and the excess payments wait",
        Vec::from_iter(waits.iter().map(|wait| wait.message.as_str())).join("; ")
    );
    for wait in waits {
        let end = match wait.ends_in_time() {
            true => "The payments then continue automatically",
            false => "Payments that are still waiting at the source's deadline expire",
        };
        Progress::new().warn(format!("{}. {end}", wait.message));
    }
    Ok(())
}

/// Lines that are under way are sent again too, because the member that accepted them may be gone.
async fn send(payer: &mut Payer, payments: &mut [ListPayment], witnesses: Witnesses) -> Result<()> {
    let unpaid: Vec<&mut ListPayment> =
        payments.iter_mut().filter(|payment| !payment.has_paid_id()).collect();
    let bar = Bar::new("sent", unpaid.len());
    let signed = |payment: &&mut ListPayment| payer.source.sign(payer.wallet, payment.request.clone());
    let answered = |payment: &mut ListPayment, answer: Result<Receipt, Refusal>| {
        match answer {
            Ok(receipt) => witnesses.hear(payment, receipt.into()),
            Err(refused) => {
                let why = format!(
                    "a member rejected the request, and it is not known whether another member will \
                     pay it: {refused}"
                );
                (payment.state, payment.refused) = (None, Some(why));
            }
        }
        bar.step();
    };
    batches::call_for_each(&mut payer.signers, unpaid, &rpc::SUBMIT, signed, answered).await?;
    known::find_taken(payments, payer, witnesses).await;
    let unknown = witnesses.confirm(payments, &mut payer.signers).await;
    witnesses.send_to_all(payments, &unknown, payer).await;
    Ok(())
}

/// Waits until no payment is under way. Shows at once why the first held line waits, as a person may have to act.
async fn follow(payer: &mut Payer, payments: &mut [ListPayment], witnesses: Witnesses) {
    let bar = Bar::new("settled", payments.iter().filter(|payment| payment.is_under_way()).count());
    let mut has_told = false;
    while payments.iter().any(ListPayment::is_under_way) {
        let is_stopped =
            |state| matches!(state, SessionState::Held | SessionState::Denied | SessionState::Expired);
        if let Some(stopped) =
            payments.iter().find(|payment| !has_told && payment.state.is_some_and(is_stopped))
        {
            Progress::new().warn(why(payer, stopped).await);
            has_told = true;
        }
        let is_in_chain = |payment: &ListPayment| payment.state == Some(SessionState::Accepted);
        if !payments.iter().any(is_in_chain) && payer.check_not_moved().await.is_err() {
            return;
        }
        sleep(batches::PAUSE).await;
        let asked = known::keys(payments, ListPayment::is_under_way);
        let count = asked.len();
        known::ask_if_there(&mut payer.signers, asked, |at, event| witnesses.hear(&mut payments[at], event))
            .await;
        let unknown = witnesses.confirm(payments, &mut payer.signers).await;
        witnesses.send_to_all(payments, &unknown, payer).await;
        let left = payments.iter().filter(|payment| payment.is_under_way()).count();
        (left..count).for_each(|_| bar.step());
    }
}

async fn why(payer: &mut Payer, payment: &ListPayment) -> String {
    let why = match payment.doubt().or_else(|| payment.refused.clone().filter(|_| !payment.is_under_way())) {
        Some(why) => why,
        None => match first_answer(&mut payer.signers, routes::EVENT.of(payment.key), &()).await {
            Ok(event) => {
                super::explanation::with_other_views(event, &mut payer.signers).await.why().to_owned()
            }
            Err(error) => format!("{error:#}"),
        },
    };
    format!("line {}: {why}", payment.line)
}
