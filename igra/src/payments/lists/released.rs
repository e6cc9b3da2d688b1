//! Tests that a list resumes from the results file that a release wrote.

use std::{fs, path::Path};

use igra_group::Network;
use igra_lists as list;

use super::{
    Format, file,
    lines::{ListPayment, Recorded},
    results::Results,
};
use crate::payments::request::Wallet;

#[test]
fn the_lines_that_a_release_settled_count_as_paid_with_their_transactions() {
    for release in ["0.1-second", "0.1-third", "0.2", "0.3", "0.4"] {
        resume(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../releases").join(release));
    }
}

#[test]
fn a_list_whose_amounts_a_release_guessed_continues_with_the_flag_and_pays_no_line_again() {
    let release = Path::new(env!("CARGO_MANIFEST_DIR")).join("../releases/0.3");
    let read = |name: &str| fs::read_to_string(release.join(name)).unwrap();
    let answers: serde_json::Value = serde_json::from_str(&read("answers.json")).unwrap();
    let group = answers["identity"]["group"].as_str().unwrap().parse().unwrap();
    let (network, folder) = (Network::Simnet, tempfile::tempdir().unwrap());
    let (payouts, path) = (read("payouts.csv"), folder.path().join("payouts.csv"));
    let rows = Vec::from_iter(payouts.lines().skip(1).map(|line| format!("{line},7.5\n")));
    fs::write(&path, format!("id,address,Withdrawn (KAS),memo,pending\n{}", rows.concat())).unwrap();
    let resumed = |column: Option<&str>| -> anyhow::Result<Vec<(bool, Recorded)>> {
        let options = Format { amount_column: column.map(str::to_owned), ..Format::default() };
        let lines = file::read(&path, "desk", network, &options)?.list.lines.into_iter();
        let mut payments =
            Vec::from_iter(lines.map(|line| ListPayment::new(line.number, line.request.unwrap(), network)));
        let results = release.join("payouts.results.csv");
        Results::resume(results, &mut payments, (Wallet { network, group }, None), |_| true)?;
        Ok(payments.iter().map(|payment| (payment.paid_earlier, payment.recorded)).collect())
    };

    assert!(resumed(None).unwrap_err().to_string().contains("--amount-column"));
    assert_eq!(resumed(Some("Withdrawn (KAS)")).unwrap(), [(true, Recorded::Seen); 2]);
    assert_eq!(resumed(Some("pending")).unwrap(), [(false, Recorded::OtherPayment); 2]);
}

fn resume(release: &Path) {
    let read = |file| fs::read_to_string(release.join(file)).unwrap();
    let answers: serde_json::Value = serde_json::from_str(&read("answers.json")).unwrap();
    let group = answers["identity"]["group"].as_str().unwrap().parse().unwrap();
    let (network, results) = (Network::Simnet, release.join("payouts.results.csv"));
    let lines =
        list::read(read("payouts.csv").as_bytes(), "desk", network, &Default::default(), &Default::default())
            .unwrap()
            .list
            .lines
            .into_iter();
    let mut payments =
        Vec::from_iter(lines.map(|line| ListPayment::new(line.number, line.request.unwrap(), network)));

    let results =
        Results::resume(results, &mut payments, (Wallet { network, group }, None), |_| true).unwrap();

    let found =
        Vec::from_iter(payments.iter().map(|payment| (payment.request.id.as_str(), payment.paid_earlier)));
    assert_eq!(found, [("001", true), ("may-bo", true)]);
    for (payment, line) in payments.iter().zip(read("payouts.results.csv").lines().skip(1)) {
        assert!(line.contains(&format!(",settled,{},", payment.transaction.as_ref().unwrap())), "{line}");
    }
    assert!(results.left.is_empty());
}
