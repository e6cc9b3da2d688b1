//! Reads the sample lists in `igra/tests/lists`.

mod exports;

use std::{collections::BTreeSet, fs, path::PathBuf};

use super::*;

/// Each payment as the end of its address and its amount.
const USUAL: &str = "pays pfysqp 120.5, w562s2 75.25, esjg0y 310\n";

#[test]
fn a_harmless_list_is_paid_or_names_what_is_in_the_way() {
    let unusual = [
        ("float-subtraction.xlsx", "pays pfysqp 4.45, w562s2 75.25, esjg0y 310\n"),
        ("payroll-net-pay.xlsx", "--amount-column"),
        ("treasury-transfers.csv", "--address-column"),
        ("usd-reference.csv", "\"USD\" in the column \"Invoice currency\""),
        ("ap-paged-report.csv", "line 6: the address is missing"),
        (
            "department-subtotals.xlsx",
            "line 2: the address is missing. If the line is a heading or a subtotal",
        ),
        ("typed-no-header.csv", "add a header line"),
    ];
    for name in names("harmless") {
        let expected = unusual.iter().find(|(file, _)| *file == name).map_or(USUAL, |(_, words)| words);
        let (Ok(result) | Err(result)) = outcome(&format!("harmless/{name}"), Format::default());
        assert!(result.contains(expected), "{name}: {result}");
    }
}

#[test]
fn an_ambiguous_list_stops_unless_its_doubt_is_in_free_text() {
    let stopped = [
        ("two-addresses.csv", "\"address\" and \"payout_address\""),
        ("wallet-receiver.csv", "\"Wallet\" and \"Receiver address\""),
        ("wrong-month.xlsx", "\"December\" and \"January\""),
        ("two-versions.xlsx", "\"March\" and \"March (2)\""),
        ("hidden-column.xlsx", "the amount in C2 is in a hidden column"),
        ("hidden-row.xlsx", "row 4 is hidden"),
        ("struck.xlsx", "is struck through"),
        ("struck-row.xlsx", "B3 is struck through"),
        ("count.csv", "counts 5 payments, but the list has 3"),
        ("total-disagrees.csv", "add up to 505.75 KAS"),
        ("de-punkt-oder-komma.csv", "line 4: the amount is ambiguous"),
        ("dollar-format.xlsx", "formatted with \"$\""),
        ("mixed-currency.csv", "line 3: \"USD\" in the column \"Ccy\""),
        ("team-prize.csv", "line 4: "),
        ("unlabelled-second-amount.csv", "line 3: \"82.75\" follows the amount"),
        ("net.csv", "\"Amount\" and \"Net\""),
        ("status-paid.csv", "differ in the column \"Status\""),
        ("status-rejected.csv", "differ in the column \"Status\""),
        ("status-mixed.csv", "differ in the column"),
        ("pending-with-txid.csv", "differ in the column \"txid\""),
        ("approved-no.csv", "--where \"Approved\"=VALUE"),
    ];
    let shown = [
        ("pool-units-disagree.csv", "sompi: 12050000000, 7525000000, 3100000000"),
        ("memo-usd.csv", "Note: USD 2, EUR 1"),
        ("es-importe-en-letras.csv", "ciento treinta"),
        ("invoice-twice.csv", "Hosting March (reminder)"),
        ("wallet-in-memo.csv", "a new wallet"),
        ("cell-comment.xlsx", "has comments"),
    ];
    let outcome = |name| outcome(&format!("ambiguous/{name}"), Format::default());
    for (name, words) in stopped {
        assert!(outcome(name).is_err_and(|error| error.contains(words)), "{name}: {:?}", outcome(name));
    }
    for (name, words) in shown {
        assert!(outcome(name).is_ok_and(|text| text.contains(words)), "{name}: {:?}", outcome(name));
    }
    assert_eq!(names("ambiguous"), stopped.iter().chain(&shown).map(|(name, _)| name.to_string()).collect());
}

#[test]
fn a_flag_chooses_between_two_candidates() {
    let address = |name: &str| Format { address_column: Some(name.to_owned()), ..Format::default() };
    let amount = |name: &str| Format { amount_column: Some(name.to_owned()), ..Format::default() };
    let sheet = |name: &str| Format { sheet: Some(name.to_owned()), ..Format::default() };
    let other = "pays pfysqp 10, w562s2 20, esjg0y 30\n";
    for (name, options, expected) in [
        ("ambiguous/two-addresses.csv", address("payout_address"), USUAL),
        ("ambiguous/wallet-receiver.csv", address("C"), USUAL),
        ("ambiguous/wrong-month.xlsx", sheet("january"), other),
        ("ambiguous/hidden-column.xlsx", amount("Payout (KAS)"), other),
        ("harmless/payroll-net-pay.xlsx", amount("Net to pay (KAS)"), USUAL),
        (
            "harmless/treasury-transfers.csv",
            Format { decimal_mark: Some(list::DecimalMark::Point), ..address("to_address") },
            USUAL,
        ),
        ("harmless/treasury-transfers.csv", amount("amount_sompi"), "has another unit"),
        ("harmless/treasury-transfers.csv", address("payee"), "these columns: \"id\", \"from_address\""),
        ("harmless/treasury-transfers.csv", sheet("May"), "omit --sheet"),
        ("ambiguous/wrong-month.xlsx", sheet("May"), "has \"December\", \"January\""),
        ("ambiguous/hidden-column.xlsx", amount("C"), "hidden column"),
    ] {
        let (Ok(result) | Err(result)) = outcome(name, options);
        assert!(result.contains(expected), "{name}: {result}");
    }
}

/// The payments with the overview, or the first error at a group that has none of the ids.
fn outcome(name: &str, options: Format) -> Result<String, String> {
    let Reading { list, overview, statuses, .. } = match read(&path(name), "desk", Network::Simnet, &options)
    {
        Err(error) if matches!(error.downcast_ref(), Some(ListError::NoIds | ListError::UnchosenIds(_))) => {
            return outcome(name, Format { name: Some("may".to_owned()), ..options });
        }
        read => read.map_err(|error| format!("{error:#}"))?,
    };
    let objections = std::collections::BTreeMap::from_iter(statuses.objections(|_| list::Standing::New));
    let mut payments = Vec::new();
    for line in list.lines {
        let request = objections.get(&line.number).cloned().map_or(line.request, Err);
        let request = request.map_err(|why| format!("line {}: {why}", line.number))?;
        payments.push(format!(
            "{} {}",
            &request.recipient[request.recipient.len() - 6..],
            request.amount.to_kas()
        ));
    }
    Ok(format!("pays {}\n{}", payments.join(", "), overview.join("\n")))
}

fn names(folder: &str) -> BTreeSet<String> {
    fs::read_dir(path(folder)).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap()).collect()
}

fn path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/lists").join(name)
}
