//! Reads and checks a list of payments, and writes the file that says what became of each line.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use igra_core::SessionState;
use igra_events::{Request, event_key};
use igra_group::Sompi;
use serde::{Deserialize, Serialize};

use crate::{follow::is_done, pay::Desk, rules};

/// Problems that are printed one by one.
const MAX_SHOWN: usize = 20;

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
pub struct Payment {
    pub request: Request,
    pub key: String,
    /// The id of the group, and the source.
    payer: String,
    /// `None` until a member has taken it.
    pub state: Option<SessionState>,
    pub transaction: Option<String>,
    /// Whether it was settled before this run.
    pub paid_earlier: bool,
    /// Why a member did not take it.
    pub refused: Option<String>,
}

/// One line of the file with the results.
#[derive(Deserialize, Serialize)]
struct Fate<'a> {
    id: &'a str,
    address: &'a str,
    amount: String,
    memo: &'a str,
    state: Option<SessionState>,
    transaction: Option<&'a str>,
    earlier: bool,
    payer: &'a str,
    problem: Option<&'a str>,
}

/// Reads and checks the whole list.
pub fn read(file: &Path, desk: &Desk) -> Result<Vec<Payment>> {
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
                payments.push(Payment {
                    request,
                    key,
                    payer: format!("{}/{}", desk.wallet.group, desk.source.name),
                    paid_earlier: false,
                    state: None,
                    transaction: None,
                    refused: None,
                });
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
    let results = results_file(file);
    resume(&mut payments, &results).with_context(|| format!("could not go on from {}", results.display()))?;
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

/// `payouts.csv` gets its results in `payouts.results.csv`.
pub fn results_file(file: &Path) -> PathBuf {
    file.with_extension("results.csv")
}

/// Replaces the file with the results as a whole.
pub fn write(payments: &[Payment], file: &Path) -> Result<()> {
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
                earlier: payment.paid_earlier,
                payer: &payment.payer,
                problem: payment.refused.as_deref(),
            })?;
        }
        writer.flush()?;
        Ok(std::fs::rename(&unfinished, file)?)
    };
    written().with_context(|| format!("could not write {}", file.display()))
}

/// Reads the results of an earlier run. A list has to go on with the same group and source, because its ids are new to any
/// other. Settled lines are not sent again, so the record of them stays even if the group has lost its own.
fn resume(payments: &mut [Payment], results: &Path) -> Result<()> {
    if !results.exists() {
        return Ok(());
    }
    let mut by_id: BTreeMap<String, &mut Payment> =
        payments.iter_mut().map(|payment| (payment.request.id.clone(), payment)).collect();
    let mut reader = csv::Reader::from_path(results)?;
    let head = reader.headers()?.clone();
    for record in reader.records() {
        let record = record?;
        let fate: Fate<'_> = record.deserialize(Some(&head))?;
        let Some(payment) = by_id.get_mut(fate.id) else { continue };
        ensure!(
            payment.payer == fate.payer,
            "this list went to {}, so {} would pay it again",
            fate.payer,
            payment.payer
        );
        let is_same =
            fate.address == payment.request.recipient && fate.amount == payment.request.amount.to_kas();
        if is_same && fate.state.is_some_and(is_done) {
            (payment.state, payment.transaction) = (fate.state, fate.transaction.map(str::to_owned));
            payment.paid_earlier = true;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_goes_on_only_with_its_first_payer_and_keeps_what_was_settled() {
        let folder = tempfile::tempdir().unwrap();
        let results = folder.path().join("may.results.csv");
        write(&[Payment { state: Some(SessionState::Settled), ..payment("first/desk", 5) }], &results)
            .unwrap();
        let resumed = |payment| {
            let mut list = [payment];
            resume(&mut list, &results).map(|()| list[0].paid_earlier).ok()
        };

        assert_eq!(resumed(payment("first/desk", 5)), Some(true));
        assert_eq!(
            resumed(payment("first/desk", 6)),
            Some(false),
            "the signers have to refuse another amount"
        );
        assert_eq!(resumed(payment("second/desk", 5)), None);
    }

    fn payment(payer: &str, sompi: u64) -> Payment {
        let request = Request {
            source: "desk".into(),
            id: "may".into(),
            recipient: "anna".into(),
            amount: Sompi(sompi),
            deadline: None,
            memo: String::new(),
        };
        Payment {
            request,
            key: String::new(),
            payer: payer.into(),
            state: None,
            transaction: None,
            paid_earlier: false,
            refused: None,
        }
    }
}
