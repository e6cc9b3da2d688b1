//! Reads the exports of exchanges and pools as a scheduler does, with only the flags that are given.

use rust_xlsxwriter::Workbook;

use super::*;

/// A file, its flags, and a part of the result. The flags are pairs such as `id=Order no.`, separated by `;`.
type Case = (&'static str, &'static str, &'static str);

const NAME: &str = "name=may";
const OWED: &str = "pays 12.5, 3.25\n";
const SAVE: &str = "save it as \"CSV UTF-8\"";

const OWN_IDS: &[Case] = &[
    ("0900.csv", "", "use --id-column \"Withdrawal ID\". Otherwise give the list a unique name"),
    ("0900.csv", NAME, "pays 12.5, 3.25\n--name ignores the list's own ids"),
    ("0900.csv", "id=Withdrawal ID", "pays 880011 12.5, 880012 3.25\n"),
    ("0900.csv", "id=Address", "\"Address\" can have only one of"),
    ("0900.csv", "id=Coin", "line 3: the id KAS is on line 2 too"),
    ("1000.csv", "id=A", "pays 880012 3.25, 880013 4.5\n"),
    ("1100.csv", "", "use --id-column \"Withdrawal ID\". "),
    ("1100.csv", "id=withdrawal_id", "pays 880020 12.5\n"),
    ("order-no.csv", "", "the column \"Order no.\" identifies"),
    ("order-no.csv", "id=Order no.", "pays 50021 12.5, 50022 3.25\n"),
    ("postgres.csv", "", "use --id-column \"withdrawalid\". "),
    ("foreign-code.csv", "", "use --id-column \"Tosite\". "),
    ("only-users.csv", "", "Add that column, or give the list a unique name"),
    ("two-ids.csv", "", "\"Invoice\" and \"Payment ID\" may both have the id: choose one with --id-column"),
    ("two-ids.csv", "id=Payment ID", "pays p-1 12.5, p-2 3.25\n"),
    ("empty-id.csv", "", "use --id-column \"Request ID\". "),
    ("empty-id.csv", "id=Request ID", "pays r-1 12.5, r-2 3.25\n"),
    ("missing-id.csv", "", "\"Withdrawal ID\" identifies each payment, correct line 3"),
    ("missing-id.csv", "id=Withdrawal ID", "line 3: the id is missing"),
    ("shell-header.csv", "", "use --id-column A. "),
    ("and-unknown-amount.csv", "", "choose it with --amount-column"),
    ("and-unknown-amount.csv", "amount=Withdrawn (KAS)", "use --id-column \"Withdrawal ID\". "),
    ("and-unknown-amount.csv", "id=Withdrawal ID", "pays 880011 12.5, 880012 3.25\n"),
    ("and-round-amount.csv", "id=Withdrawal ID", "pays 880011 100, 880012 3\n"),
];

const WRONG_COLUMN: &[Case] = &[
    ("min-payout.csv", NAME, "\"Balance (KAS)\" and \"Min payout (KAS)\" may both have the amount"),
    ("min-payout.csv", "name=may;amount=Balance (KAS)", "pays 112.5, 53.25\n"),
    ("total-paid.csv", NAME, "numbers: \"hashrate\", \"pending\", \"Total paid (KAS)\". "),
    ("total-paid.csv", "name=may;amount=pending", OWED),
    ("total.csv", NAME, "\"unpaid\" and \"total\" may both have the amount"),
    ("total.csv", "name=may;amount=unpaid", OWED),
    ("rate-russian.csv", NAME, "\"Курс KAS\" and \"К выплате\" may both have the amount"),
    ("rate-russian.csv", "name=may;amount=К выплате", "pays 1250, 325\n"),
    ("rate-french.csv", NAME, "numbers: \"Cours du KAS\", \"Quantité\". "),
    ("rate-french.csv", "name=may;amount=C", "pays 1250, 325\n"),
    ("open-balance.csv", NAME, "\"Amount\" and \"Open Balance\" may both have the amount"),
    ("open-balance.csv", "name=may;amount=Open Balance", OWED),
    ("threshold.csv", NAME, "\"Threshold (KAS)\" and \"owed\" may both have the amount"),
    ("rate-spanish.csv", NAME, "numbers: \"Cotización KAS\", \"Cantidad\". "),
    ("three-with-kas.csv", NAME, "numbers: \"Lifetime (KAS)\", \"Immature (KAS)\", \"Mature (KAS)\". "),
    ("three-with-kas.csv", "name=may;amount=Mature (KAS)", OWED),
    ("total-kas.csv", NAME, "numbers: \"this round\", \"Total (KAS)\". "),
    ("net.csv", NAME, "\"Amount (KAS)\" and \"Net amount (KAS)\" may both have the amount"),
    ("late-number.csv", NAME, "numbers: \"Limit (KAS)\", \"approved\". "),
    ("net-of-fee.csv", "id=order_no", "\"amount\" and \"receive_amount\" may both have the amount"),
    ("net-of-fee.csv", "name=may;amount=receive_amount", "pays 995, 249.75, 4815.5031\n"),
    ("gross-reward.csv", NAME, "\"Reward\" and \"Net\" may both have the amount"),
    ("unpaid-balance.csv", NAME, "\"payment_amount\" and \"unpaid_balance\" may both have the amount"),
    ("unpaid-balance.csv", "name=may;amount=unpaid_balance", "pays 118.73310945, 263.05582117, "),
    ("known-beside-threshold.csv", NAME, OWED),
    ("alone.csv", "", "pays 1041 12.5, 1042 3.25\n"),
    ("and-sompi.csv", NAME, "numbers: \"Min payout (KAS)\", \"shares\". "),
];

const REFUSED: &[Case] = &[
    ("whole-then-fee.csv", "", "pays w-a 100, w-b 3.25\n"),
    ("whole-then-user.csv", "", "pays w-a 100, w-b 3.25\n"),
    ("whole-then-memo.csv", "", "line 2: 1,250 is ambiguous"),
    ("sompi.csv", NAME, "\"amount_sompi\" has another unit"),
    ("dollars.csv", NAME, "\"Amount (USD)\" has another unit"),
    ("twelve-decimals.csv", NAME, "more than 8 decimals, and Kaspa has no smaller unit: round it"),
    ("no-amounts-yet.csv", NAME, "line 2: \"TBD\" is not an amount"),
    ("no-header-two-addresses.csv", NAME, "add a header line"),
    ("psql-table.txt", NAME, OWED),
    ("psql-and-sompi.txt", NAME, "\"amount_sompi\" has another unit"),
    ("psql-cut-short.txt", NAME, "counts 2 payments, but the list has 1"),
    ("mysql-table.txt", NAME, OWED),
    ("markdown-table.txt", NAME, OWED),
    ("blank-separated.txt", NAME, "line 1 has only spaces between the address and the amount"),
    ("blank-and-comma.txt", NAME, "line 2 has only spaces between the address and the amount"),
    ("windows-1251.csv", NAME, SAVE),
    ("windows-1251.csv", "name=may;amount=D", SAVE),
    ("windows-1251-as-utf-8.csv", NAME, "pays 1212.5, 3.25\n"),
    ("windows-1251-names.csv", NAME, SAVE),
    ("value-date.csv", NAME, "pays 4250, 11800, 560.5\n"),
    ("gbk.csv", NAME, SAVE),
    ("gbk.csv", "name=may;amount=C", SAVE),
];

#[test]
fn an_export_with_its_own_ids_is_offered_their_column() {
    check("own-ids", OWN_IDS);
}

#[test]
fn a_threshold_a_rate_or_a_lifetime_sum_is_not_paid() {
    check("wrong-column", WRONG_COLUMN);
}

#[test]
fn an_unusual_export_is_paid_or_refused_with_its_real_cause() {
    check("refused", REFUSED);
}

#[test]
fn a_workbook_follows_the_same_rules() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("list.xlsx");
    for (kind, cases) in [("own-ids", OWN_IDS), ("wrong-column", WRONG_COLUMN)] {
        for (name, flags, expected) in cases {
            save_as_workbook(&fs::read_to_string(path(kind).join(name)).unwrap(), &file);
            let found = result(&file, flags);
            assert!(found.contains(expected), "{name} {flags}: {found}");
        }
    }
}

fn check(folder: &str, cases: &[Case]) {
    for (name, flags, expected) in cases {
        let found = result(&path(folder).join(name), flags);
        assert!(found.contains(expected), "{name} {flags}: {found}");
    }
    assert_eq!(
        names(folder),
        cases.iter().map(|(name, _, _)| name.to_string()).collect::<BTreeSet<String>>()
    );
}

/// The payments with the warnings, or the first error. Ids that are derived from a name are left out.
fn result(file: &Path, flags: &str) -> String {
    let value = |flag: &str| flags.split(';').find_map(|pair| pair.strip_prefix(flag)).map(str::to_owned);
    let options = Format {
        name: value("name="),
        id_column: value("id="),
        amount_column: value("amount="),
        ..Format::default()
    };
    let list = match read(file, "desk", Network::Simnet, &options) {
        Ok(reading) => reading.list,
        Err(error) => return format!("{error:#}"),
    };
    let mut payments = Vec::new();
    for line in list.lines {
        match line.request {
            Ok(request) if options.name.is_some() => payments.push(request.amount.to_kas()),
            Ok(request) => payments.push(format!("{} {}", request.id, request.amount.to_kas())),
            Err(why) => return format!("line {}: {why}", line.number),
        }
    }
    format!("pays {}\n{}", payments.join(", "), list.notes.join("\n"))
}

/// Numbers become numeric cells, as when a spreadsheet opens the text.
fn save_as_workbook(text: &str, file: &Path) {
    let mut book = Workbook::new();
    let sheet = book.add_worksheet();
    for row in list::table::Rows::new(text, if text.contains(';') { b';' } else { b',' }) {
        let row = row.unwrap();
        let line = row.number as u32 - 1;
        for (field, column) in row.fields().zip(0_u16..).filter(|(field, _)| !field.is_empty()) {
            match field.replace(',', ".").parse::<f64>() {
                Ok(number) => sheet.write_number(line, column, number).unwrap(),
                Err(_) => sheet.write_string(line, column, field).unwrap(),
            };
        }
    }
    fs::write(file, book.save_to_buffer().unwrap()).unwrap();
}
