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
mod outdated;
#[cfg(test)]
mod released;
mod repeats;
mod report;
mod results;
pub mod review;
mod signatures;
mod spending;
mod voids;
mod waits;
mod workbook;

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use igra_api::{Receipt, Refusal, routes, rpc};
use igra_config::text::plural;
use igra_core::{SessionState, UnixSeconds};
use igra_lists::DecimalMark;
use serde_json::json;
use tokio::time::sleep;

pub use self::lines::{ListPayment, refuse};
use self::{
    check::Outlook,
    ends::Witnesses,
    lines::{ReadList, Recorded},
    lock::ResultsLock,
    report::ListReport,
    results::Results,
};
use crate::{
    connect::{Target, first_answer},
    payments::{consent::Consent, follow::SAME_ID, known_ids, payer::Payer},
    terminal::{Bar, Output, Progress, confirm, now, shell_word, time},
};

pub const TIMEOUT: Duration = Duration::from_secs(600);
/// A void is final after an hour on mainnet.
pub const VOID_TIMEOUT: Duration = Duration::from_secs(7_200);
const BLOCKS_A_SECOND: u64 = 10;
/// How far this machine's clock may be behind a member's.
const CLOCK_MARGIN_SECONDS: u64 = 60;

/// How a list is read. Everybody who works on a list passes the same.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Lists")]
pub struct Format {
    /// The list's name, if it has no ids or if its ids recur in other lists. The list is paid only once under each name
    #[arg(long, value_name = "NAME")]
    pub name: Option<String>,
    /// Read only the lines that have this value in this column, or any with *; can be repeated
    #[arg(long = "where", value_name = "COLUMN=VALUE", value_parser = condition)]
    conditions: Vec<(String, String)>,
    /// The column that identifies each payment, if its header is not "id": its header or its letter
    #[arg(long, value_name = "NAME")]
    id_column: Option<String>,
    /// The decimal separator of a list, if an amount such as 1.250 is ambiguous: point or comma
    #[arg(long, value_name = "MARK")]
    decimal_mark: Option<DecimalMark>,
    /// The column with the recipients' addresses, if a list has several: its header or its letter
    #[arg(long, value_name = "NAME")]
    address_column: Option<String>,
    /// The column with the amounts in KAS, if the headers of a list leave a doubt: its header or its letter
    #[arg(long, value_name = "NAME")]
    amount_column: Option<String>,
    /// The sheet to pay, if a workbook has several lists
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
}

#[derive(Args, Debug, Default)]
#[command(next_help_heading = "Lists")]
pub struct Options {
    /// Only check the list and show its total
    #[arg(long)]
    pub check: bool,
    /// Do not ask for confirmation
    #[arg(long)]
    pub yes: bool,
    /// With --yes: cancel the requests that have left the list, and replace its changed, expired and void lines
    #[arg(long)]
    correct: bool,
    /// Pay a list even if some lines have the same address, amount and memo
    #[arg(long)]
    allow_doubles: bool,
    /// Send a list even if it exceeds the funds or a spending limit. Excess payments wait until the source's deadline
    #[arg(long)]
    allow_waiting: bool,
    #[command(flatten)]
    pub format: Format,
}

/// One run of a list.
struct Run<'a> {
    payer: Payer,
    payments: Vec<ListPayment>,
    results: Results,
    witnesses: Witnesses,
    options: &'a Options,
    consent: &'a mut Consent,
    target: &'a Target,
}

/// `payouts.csv` collects its signatures in `payouts.signatures.json`, if its source needs several.
pub fn signatures_of(list: &Path) -> PathBuf {
    list.with_extension("signatures.json")
}

/// `timeout` is `None` unless the user has set it.
pub async fn pay(
    (mut payer, target): (Payer, &Target),
    (file, options): (&Path, &Options),
    consent: &mut Consent,
    timeout: Option<Duration>,
    output: Output,
) -> Result<()> {
    let ReadList { mut payments, mut problems, statuses, guessed_id_column } =
        lines::read(file, &payer.source.name, payer.wallet.network, &options.format)?;
    let _lock = (!options.check).then(|| ResultsLock::take(&results::file_for(file))).transpose()?;
    let predecessor = payer.predecessor().await?;
    let results =
        Results::resume(results::file_for(file), &mut payments, (payer.wallet, predecessor), |name| {
            payer.rules.has_source(name)
        })?;
    let rules = payer.rules.indexed();
    for ListPayment { line, request, .. } in payments.iter().filter(|payment| !payment.paid_earlier) {
        problems.extend(rules.refusal(&request.recipient, request.amount).map(|why| (*line, why)));
    }
    lines::refuse(problems)?;
    if !options.allow_doubles {
        lines::refuse(check::doubles(&payments))?;
    }
    let witnesses = Witnesses::of(&mut payer).await;
    let mut run = Run { payer, payments, results, witnesses, options, consent, target };
    let oldest = run.look_up().await?;
    lines::refuse(check::objections(&run.payments, &statuses))?;
    if let Some(column) = guessed_id_column {
        lines::refuse(check::recurring(&run.payments, &column, now()))?;
    }
    if run.payer.source.is_inferred {
        let new = run.payments.iter().filter(|it| it.state.is_none()).map(|it| it.request.id.as_str());
        known_ids::check_other_sources(&mut run.payer, &Vec::from_iter(new)).await?;
    }
    let outdated = run.find_outdated().await?;
    let mut is_agreed = false;
    if !outdated.is_empty() {
        run.save_known()?;
        is_agreed = run.agree_to_correct(&outdated)?;
    }
    if is_agreed {
        run.correct(&outdated, timeout.unwrap_or(VOID_TIMEOUT)).await?;
        run.look_up().await?;
        let outdated = run.find_outdated().await?;
        run.save_known()?;
        ensure!(outdated.is_empty(), "the group's requests have changed meanwhile: run the command again");
    }
    let outlook = run.check_and_show().await?;
    let new = run.payments.iter().filter(|payment| payment.state.is_none()).count();
    if options.check && output == Output::Json {
        let (count, total) = (run.payments.len(), check::total(&run.payments).0.to_string());
        println!("{}", outlook.add_to(json!({"payments": count, "new": new, "totalSompi": total})));
    }
    announce_waits(&outlook, new == 0 || options.allow_waiting)?;
    if options.check {
        return Ok(());
    }
    confirm::ask(
        "Send these payments?",
        is_agreed || options.yes || run.payments.iter().all(ListPayment::has_paid_id),
    )?;
    if run.payer.source.needed > 1 && !run.collect_signatures(file, output)? {
        return Ok(());
    }
    let waited = oldest.map_or(0, |seen| (now() + CLOCK_MARGIN_SECONDS).saturating_sub(seen.0));
    // No consolidation before this DAA score was made for a line that is not settled yet.
    let since_daa_score = outlook.daa_score.saturating_sub(waited * BLOCKS_A_SECOND);
    run.send_and_report(file, (&outlook, since_daa_score), timeout.unwrap_or(TIMEOUT), output).await
}

impl Run<'_> {
    /// Learns what the group has under each id, and returns since when it has the oldest line that is not settled.
    async fn look_up(&mut self) -> Result<Option<UnixSeconds>> {
        let progress = Progress::new();
        progress.doing("checking which payments the group already has");
        let former_sources = &self.payer.former_sources().await | &self.results.former_sources;
        let oldest =
            known::find(&mut self.payments, &mut self.payer, self.witnesses, &former_sources).await?;
        self.compare_sent_lines().await?;
        self.follow_replacements().await?;
        known::check_paid(&mut self.payments).map(|()| oldest)
    }

    /// Updates existing results, and adds no line that is yet to be sent.
    fn save_known(&self) -> Result<()> {
        let known = self.payments.iter().filter(|it| it.state.is_some() || it.recorded != Recorded::Nothing);
        if self.options.check || !self.results.file.exists() { Ok(()) } else { self.results.write(known) }
    }

    /// Makes the checks that need the whole list, and shows the total.
    async fn check_and_show(&mut self) -> Result<Outlook> {
        let (Self { payer, payments, results, consent, .. }, progress) = (self, Progress::new());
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
        let earlier = Vec::from_iter(payments.iter().filter(|payment| payment.paid_earlier));
        if !earlier.is_empty() {
            let when = earlier.iter().filter_map(|it| it.since).max();
            Progress::new().warn(format!(
                "{} paid earlier, {}, and not again. If the ids recur in each list, add a new --name",
                plural(earlier.len(), "line was", "lines were"),
                when.map_or_else(
                    || format!("as {} shows", results.file.display()),
                    |at| format!("the last at {}", time(at))
                )
            ));
        }
        Ok(outlook)
    }

    /// Returns whether all new lines have enough signatures.
    fn collect_signatures(&mut self, list: &Path, output: Output) -> Result<bool> {
        let (file, needed) = (signatures_of(list), self.payer.source.needed);
        let lacking = signatures::add(&file, &mut self.payments, &self.payer)?;
        let Some(first) = lacking.first() else { return Ok(true) };
        self.results.write(&self.payments)?;
        match output {
            Output::Json => {
                println!("{}", json!({"unsigned": lacking.len(), "signatures": file.to_string_lossy()}))
            }
            Output::Text => println!(
                "Nothing is sent yet: {needed} approvers must sign, and {} too few signatures, starting with line {first}.\n\
                 Send {} to the next approver, who puts it beside their copy of the list, and runs this with the same \
                 --name, --where and column flags as you: igra approve --file {}",
                plural(lacking.len(), "line has", "lines have"),
                file.display(),
                shell_word(&list.file_name().unwrap_or_default().to_string_lossy())
            ),
        }
        Ok(false)
    }

    async fn send_and_report(
        self,
        file: &Path,
        (outlook, since_daa_score): (&Outlook, u64),
        timeout: Duration,
        output: Output,
    ) -> Result<()> {
        let Self { mut payer, mut payments, results, witnesses, .. } = self;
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
        if payments.iter().all(|it| it.state.is_some()) && payer.source.needed > 1 {
            // With the file, `igra approve` would sign the requests again, and approve no held payment.
            fs::remove_file(signatures_of(file))?;
        }
        // The report says what is still under way when the time is over.
        let _ = tokio::time::timeout(timeout, follow(&mut payer, &mut payments, witnesses)).await;
        known::confirm(&mut payments, &mut payer, witnesses).await;
        voids::explain(&mut payments, &mut payer).await;
        known::complete_fees(&mut payments, &mut payer.signers).await;
        results.write(&payments)?;
        let consolidations = known::consolidations(&payments, &mut payer.signers, since_daa_score).await;
        let report = ListReport::of(&payments, consolidations.as_deref());
        report.print(outlook, &results.file, began.elapsed(), output);
        let waiting = payments
            .iter()
            .filter(|it| matches!(it.state, Some(SessionState::Held | SessionState::Verified)));
        if let Some(deadline) = waiting.filter_map(|it| it.deadline).min() {
            Progress::new().warn(format!(
                "the first pending line expires at {}. The source's `deadline` in the policy sets that time",
                time(deadline)
            ));
        }
        if report.is_success(!timeout.is_zero()) {
            return Ok(());
        }
        payer.check_not_moved().await?;
        let open = payments
            .iter()
            .filter(|payment| !payment.is_settled())
            .min_by_key(|payment| payment.is_under_way());
        let why = why(&mut payer, open.expect("a list that failed has a line that is not settled")).await;
        let is_void = payments.iter().any(|it| it.state == Some(SessionState::Void));
        let replace =
            if is_void { " Remove the void lines, or replace them with --yes --correct." } else { "" };
        bail!("not all payments are settled. {SAME_ID}{replace}\n{why}")
    }
}

fn condition(text: &str) -> Result<(String, String)> {
    let (column, value) = text.split_once('=').context("a condition must be COLUMN=VALUE")?;
    Ok((column.to_owned(), value.to_owned()))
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
        payments.iter_mut().filter(|payment| !payment.has_paid_id() && payment.is_signed(payer)).collect();
    let bar = Bar::new("sent", unpaid.len());
    let signed = |payment: &&mut ListPayment| payment.signed(&payer.source, payer.wallet);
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
