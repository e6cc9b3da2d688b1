//! Reads and checks a list of payments, and writes the file that says what became of each line.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use igra_core::SessionState;
use igra_events::{Request, event_key, list::Line};
use serde::{Deserialize, Serialize};

use crate::{
    follow::{Event, is_done},
    pay::Desk,
    rules,
};

/// Problems that are printed one by one.
const MAX_SHOWN: usize = 20;

/// A payment of the list, and what is known of it.
#[derive(Debug)]
pub struct Payment {
    /// Its line in the file.
    pub line: usize,
    pub request: Request,
    pub key: String,
    /// The id of the group, and the source.
    payer: String,
    /// `None` until a member has taken it.
    pub state: Option<SessionState>,
    pub transaction: Option<String>,
    /// Whether it was settled before this run.
    pub paid_earlier: bool,
    /// Why a member did not take it, or the rule that holds it.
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

impl Payment {
    fn new(line: usize, request: Request, desk: &Desk) -> Self {
        let key = event_key(desk.wallet.network, &request.source, &request.id).to_string();
        let payer = format!("{}/{}", desk.wallet.group, desk.source.name);
        Self { line, request, key, payer, paid_earlier: false, state: None, transaction: None, refused: None }
    }

    /// Keeps what a member says about it.
    pub fn note(&mut self, event: Event) {
        (self.state, self.transaction) = (Some(event.state), event.transaction);
        self.refused = event.denial.map(|denial| format!("{} ({})", denial.code, denial.rule));
    }

    pub fn is_settled(&self) -> bool {
        self.state.is_some_and(is_done) && self.transaction.is_some()
    }

    /// A payment that one member denies is under way too, because the others may pay it. So is a settled one whose
    /// transaction is not known here yet.
    pub fn is_under_way(&self) -> bool {
        self.state.is_some_and(|state| !self.is_settled() && state != SessionState::Void)
    }
}

/// Reads the whole list, and the results of an earlier run.
pub fn read(file: &Path, desk: &Desk) -> Result<Vec<Payment>> {
    let lines = || {
        anyhow::Ok(igra_events::list::read(&std::fs::read(file)?, &desk.source.name, desk.wallet.network)?)
    };
    let (mut payments, mut problems) = (Vec::new(), Vec::new());
    for Line { number, request } in lines().with_context(|| format!("could not read {}", file.display()))? {
        match request {
            Ok(request) => payments.push(Payment::new(number, request, desk)),
            Err(problem) => problems.push((number, problem)),
        }
    }
    let results = results_file(file);
    resume(&mut payments, &results).with_context(|| format!("could not go on from {}", results.display()))?;
    for Payment { line, request, .. } in payments.iter().filter(|payment| !payment.paid_earlier) {
        problems
            .extend(rules::refusal(&desk.policy, &request.recipient, request.amount).map(|why| (*line, why)));
    }
    refuse(problems)?;
    ensure!(!payments.is_empty(), "{} has no payments", file.display());
    Ok(payments)
}

/// Fails if there are problems, each with the number of its line.
pub fn refuse(mut problems: Vec<(usize, String)>) -> Result<()> {
    problems.sort();
    let shown: String =
        problems.iter().take(MAX_SHOWN).map(|(line, problem)| format!("\nline {line}: {problem}")).collect();
    match problems.len() {
        0 => Ok(()),
        1 => bail!("nothing was sent, because the list has a problem:{shown}"),
        count @ ..=MAX_SHOWN => bail!("nothing was sent, because the list has {count} problems:{shown}"),
        count => bail!("nothing was sent, because the list has {count} problems. The first ones:{shown}"),
    }
}

/// `payouts.csv` gets its results in `payouts.results.csv`.
pub fn results_file(file: &Path) -> PathBuf {
    file.with_extension("results.csv")
}

/// Replaces the file with the results as a whole. The results of lines that have left the list stay in it.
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
        if file.exists() {
            let ids = BTreeSet::from_iter(payments.iter().map(|payment| payment.request.id.as_str()));
            for_each_fate(
                file,
                |fate| if ids.contains(fate.id) { Ok(()) } else { Ok(writer.serialize(fate)?) },
            )?;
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
    for_each_fate(results, |fate| {
        let Some(payment) = by_id.get_mut(fate.id) else { return Ok(()) };
        ensure!(
            payment.payer == fate.payer,
            "this list went to {}, so {} would pay it again",
            fate.payer,
            payment.payer
        );
        if fate.state.is_some_and(is_done) {
            let Request { id, recipient, amount, memo, .. } = &payment.request;
            let is_same = fate.address == recipient && fate.amount == amount.to_kas() && fate.memo == memo;
            ensure!(
                is_same,
                "line {}: another payment with the id {id} was paid. A new payment needs a new id",
                payment.line
            );
            (payment.state, payment.transaction) = (fate.state, fate.transaction.map(str::to_owned));
            payment.paid_earlier = payment.is_settled();
        }
        Ok(())
    })
}

fn for_each_fate(results: &Path, mut take: impl FnMut(Fate<'_>) -> Result<()>) -> Result<()> {
    let mut reader = csv::Reader::from_path(results)?;
    let head = reader.headers()?.clone();
    reader.records().try_for_each(|record| take(record?.deserialize(Some(&head))?))
}

#[cfg(test)]
mod tests {
    use igra_group::Sompi;

    use super::*;

    #[test]
    fn a_list_goes_on_only_with_its_first_payer_and_keeps_what_was_settled() {
        let folder = tempfile::tempdir().unwrap();
        let results = folder.path().join("may.results.csv");
        write(
            &[Payment {
                state: Some(SessionState::Settled),
                transaction: Some("t".into()),
                ..payment("first/desk", 5)
            }],
            &results,
        )
        .unwrap();
        let mut shorter_list = payment("first/desk", 7);
        shorter_list.request.id = "another".to_owned();
        write(&[shorter_list], &results).unwrap();
        let resumed = |payment| {
            let mut list = [payment];
            resume(&mut list, &results).map(|()| list[0].paid_earlier).ok()
        };

        assert_eq!(resumed(payment("first/desk", 5)), Some(true));
        assert_eq!(resumed(payment("first/desk", 6)), None);
        let mut next_month = payment("first/desk", 5);
        next_month.request.memo = "June".to_owned();
        assert_eq!(resumed(next_month), None);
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
            line: 2,
            key: String::new(),
            payer: payer.into(),
            state: None,
            transaction: None,
            paid_earlier: false,
            refused: None,
        }
    }
}
