//! Pays a list: checks all of it first, sends it to all members of the cluster at once, and writes down what became of
//! each line.

use std::{
    collections::{BTreeMap, VecDeque},
    path::{Path, PathBuf},
    sync::Mutex,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail, ensure};
use igra_core::SessionState;
use igra_events::{Request, event_key};
use igra_group::Sompi;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{
    Output, confirm,
    follow::{Event, has_failed, is_done},
    pay::Desk,
    progress::{Bar, Progress},
    rules,
    signer::{Refused, Signer},
};

/// Problems that are printed one by one.
const MAX_SHOWN: usize = 20;
/// If a member does not answer this often in a row, the others send the rest.
const MAX_FAILURES: usize = 5;
const PAGE: usize = 500;
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// One line of the file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    id: String,
    address: String,
    amount: String,
    #[serde(default)]
    memo: String,
}

/// A payment of the list, and what is known of it.
#[derive(Debug)]
struct Payment {
    request: Request,
    key: String,
    state: Option<SessionState>,
    transaction: Option<String>,
    /// Why it was not taken.
    refused: Option<String>,
}

/// One line of the file with the results.
#[derive(Serialize)]
struct Fate<'a> {
    id: &'a str,
    address: &'a str,
    amount: String,
    memo: &'a str,
    state: Option<SessionState>,
    transaction: Option<&'a str>,
    problem: Option<&'a str>,
}

#[derive(Deserialize)]
struct Page {
    events: Vec<Event>,
    next: Option<String>,
}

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
    let mut payments = read(file, &desk)?;
    confirm(&payments, &mut desk, yes).await?;
    let progress = Progress::new();
    let (wallet, source) = (desk.wallet, &desk.source);
    let waiting: VecDeque<usize> = (0..payments.len()).collect();
    let mut bodies = Vec::new();
    for payment in &payments {
        bodies.push(source.sign(wallet, payment.request.clone())?);
    }
    let sent = send_all(&mut desk.signers, waiting, &bodies).await;
    let complete = sent.len() == payments.len();
    for (at, answer) in sent {
        match answer {
            Ok(event) => {
                (payments[at].state, payments[at].transaction) = (Some(event.state), event.transaction)
            }
            Err(refused) => payments[at].refused = Some(refused.to_string()),
        }
    }
    let results = results_file(file);
    write(&payments, &results)?;
    ensure!(
        complete,
        "the members stopped answering before the whole list was sent. Run the same command again: it pays nothing twice"
    );
    progress.done(format!("{} payments sent", payments.len()));
    if !timeout.is_zero() {
        follow(&mut desk.signers, &mut payments, timeout, &results).await?;
    }
    report(&payments, &results, output)
}

/// Reads and checks the whole list.
fn read(file: &Path, desk: &Desk) -> Result<Vec<Payment>> {
    let reader = csv::ReaderBuilder::new().trim(csv::Trim::All).from_path(file);
    let mut reader = reader.with_context(|| format!("could not read {}", file.display()))?;
    let mut lines: BTreeMap<String, u64> = BTreeMap::new();
    let (mut payments, mut problems) = (Vec::new(), Vec::new());
    let head = reader.headers().with_context(|| format!("could not read {}", file.display()))?.clone();
    for needed in ["id", "address", "amount"] {
        ensure!(
            head.iter().any(|name| name == needed),
            "{} has no column \"{needed}\". Its first line names the columns: id,address,amount,memo",
            file.display()
        );
    }
    for record in reader.records() {
        let record = record.with_context(|| format!("could not read {}", file.display()))?;
        let line = record.position().map_or(0, csv::Position::line);
        let checked = record.deserialize::<Row>(Some(&head)).map_err(anyhow::Error::from);
        match checked.and_then(|row| check(row, desk)) {
            Err(problem) => problems.push(format!("line {line}: {problem:#}")),
            Ok(request) => {
                if let Some(first) = lines.insert(request.id.clone(), line) {
                    problems.push(format!("line {line}: the id {} is on line {first} too", request.id));
                }
                let key = event_key(desk.wallet.network, &request.source, &request.id).to_string();
                payments.push(Payment { request, key, state: None, transaction: None, refused: None });
            }
        }
    }
    if !problems.is_empty() {
        let more = problems.len().saturating_sub(MAX_SHOWN);
        let more = if more > 0 { format!("\n… and {more} more") } else { String::new() };
        let count = problems.len();
        problems.truncate(MAX_SHOWN);
        bail!("nothing was paid, because the list has {count} problems:\n{}{more}", problems.join("\n"));
    }
    ensure!(!payments.is_empty(), "{} has no payments", file.display());
    Ok(payments)
}

fn check(row: Row, desk: &Desk) -> Result<Request> {
    let request = Request {
        source: desk.source.name.clone(),
        id: row.id,
        recipient: row.address,
        amount: Sompi::from_kas(&row.amount)?,
        deadline: None,
        memo: row.memo,
    };
    request.check(desk.wallet.network)?;
    match rules::refusal(&desk.policy, &request.recipient, request.amount) {
        Some(refusal) => bail!(refusal),
        None => Ok(request),
    }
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
    if total > balance {
        eprintln!(
            "! That is not enough, unless a part of the list is paid already. The rest will wait for money."
        );
    }
    confirm::ask("Pay them?", yes)
}

type Answer = Result<Event, Refused>;

/// Sends the requests with all signers at the same time, so that the limit of each for one client matters less. Returns
/// the answers that came. Requests without an answer may have been taken, and can be sent again.
async fn send_all(
    signers: &mut [Signer],
    waiting: VecDeque<usize>,
    bodies: &[igra_events::RequestJson],
) -> BTreeMap<usize, Answer> {
    let bar = Bar::new("sent", bodies.len());
    let (waiting, answers) = (Mutex::new(waiting), Mutex::new(BTreeMap::new()));
    let take = || waiting.lock().expect("nothing panics while it holds this lock").pop_front();
    let workers = signers.iter_mut().map(async |signer| {
        let mut failures = 0;
        while failures < MAX_FAILURES
            && let Some(at) = take()
        {
            let answer = match signer.post::<Event>("/v1/events", &bodies[at]).await {
                Ok(event) => Ok(event),
                Err(error) => match error.downcast::<Refused>() {
                    Ok(refused) if refused.retry_after().is_none() => Err(refused),
                    later => {
                        waiting.lock().expect("nothing panics while it holds this lock").push_front(at);
                        let pause = later.ok().and_then(|refused| refused.retry_after());
                        failures = if pause.is_some() { 0 } else { failures + 1 };
                        tokio::time::sleep(pause.unwrap_or(Duration::from_secs(1))).await;
                        continue;
                    }
                },
            };
            failures = 0;
            let mut answers = answers.lock().expect("nothing panics while it holds this lock");
            answers.insert(at, answer);
            bar.set(answers.len());
        }
    });
    futures::future::join_all(workers).await;
    answers.into_inner().expect("nothing panics while it holds this lock")
}

/// Looks at the open events until none of the list can change any more, or until the time is over.
async fn follow(
    signers: &mut [Signer],
    payments: &mut [Payment],
    timeout: Duration,
    results: &Path,
) -> Result<()> {
    let began = Instant::now();
    let bar = Bar::new("settled", payments.len());
    loop {
        let open = open_events(signers).await.unwrap_or_default();
        for payment in payments.iter_mut().filter(|payment| !payment.has_ended()) {
            let event = match open.get(&payment.key) {
                Some(event) => event.clone(),
                // It has ended, so it is not among the open ones.
                None => match first_answer::<Event>(signers, &format!("/v1/events/{}", payment.key)).await {
                    Ok(event) => event,
                    Err(_) => continue,
                },
            };
            (payment.state, payment.transaction) = (Some(event.state), event.transaction);
        }
        let ended = payments.iter().filter(|payment| payment.has_ended()).count();
        bar.set(ended);
        write(payments, results)?;
        if ended == payments.len() || began.elapsed() > timeout {
            return Ok(());
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

async fn open_events(signers: &mut [Signer]) -> Result<BTreeMap<String, Event>> {
    let mut open = BTreeMap::new();
    let mut after = String::new();
    loop {
        let page: Page = first_answer(signers, &format!("/v1/events?open=true&limit={PAGE}{after}")).await?;
        open.extend(page.events.into_iter().map(|event| (event.event.clone(), event)));
        match page.next {
            Some(next) => after = format!("&after={next}"),
            None => return Ok(open),
        }
    }
}

/// Asks one member after the other until one answers.
async fn first_answer<T: serde::de::DeserializeOwned>(signers: &mut [Signer], path: &str) -> Result<T> {
    let mut last = None;
    for signer in signers {
        match signer.get(path).await {
            Ok(answer) => return Ok(answer),
            Err(error) => last = Some(error),
        }
    }
    Err(last.context("the group has no members here")?)
}

impl Payment {
    /// Whether nothing more needs to be known.
    fn has_ended(&self) -> bool {
        self.refused.is_some() || self.state.is_some_and(|state| is_done(state) || has_failed(state))
    }
}

/// `payouts.csv` gets its results in `payouts.results.csv`.
fn results_file(file: &Path) -> PathBuf {
    file.with_extension("results.csv")
}

/// Replaces the file with the results as a whole.
fn write(payments: &[Payment], file: &Path) -> Result<()> {
    let unfinished = file.with_extension("unfinished");
    let written = || -> Result<()> {
        let mut writer = csv::Writer::from_path(&unfinished)?;
        for payment in payments {
            let Request { id, recipient, amount, memo, .. } = &payment.request;
            writer.serialize(Fate {
                id,
                address: recipient,
                amount: amount.to_kas(),
                memo,
                state: payment.state,
                transaction: payment.transaction.as_deref(),
                problem: payment.refused.as_deref(),
            })?;
        }
        writer.flush()?;
        Ok(std::fs::rename(&unfinished, file)?)
    };
    written().with_context(|| format!("could not write {}", file.display()))
}

fn report(payments: &[Payment], results: &Path, output: Output) -> Result<()> {
    let count = |is: &dyn Fn(&Payment) -> bool| payments.iter().filter(|payment| is(payment)).count();
    let settled = count(&|payment| payment.state.is_some_and(is_done));
    let failed = count(&|payment| payment.refused.is_some() || payment.state.is_some_and(has_failed));
    let waiting = payments.len() - settled - failed;
    match output {
        Output::Json => {
            println!(
                "{}",
                json!({"settled": settled, "failed": failed, "waiting": waiting, "results": results})
            );
        }
        Output::Text => println!(
            "{settled} settled, {waiting} under way, {failed} failed. {} says what became of each.",
            results.display()
        ),
    }
    ensure!(failed == 0, "{failed} payments will not be made");
    Ok(())
}
