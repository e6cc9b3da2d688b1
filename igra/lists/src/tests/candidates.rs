//! Tests which columns are paid, and which other text has an effect.

use proptest::test_runner::RngSeed;

use super::*;

#[test]
fn one_candidate_is_paid_whatever_the_other_columns_have() {
    for text in [
        "地址;金额KAS\n@;15",
        "Address;Lompakko;Amount\n1 Example St;@;15",
        "address;confirm address;amount\n@;@;15",
        "address;amount;KAS\n@;15;15.0",
        "address;amount;Paid with KAS\n@;15;yes",
        "address;Amount (KAS);Kaspa username;Gas (KAS)\n@;15;bob42;1",
        "worker;address;amount\n@.rig1;@;15",
        "Recipient;Deposit address;Amount (KAS);Fee incl. VAT (KAS);Pay rate (KAS);Paid (KAS)\nAl;@;15;1;2;",
        "KAS;payout\n@;15",
        "address;amount;total;Fee (KAS);KAS price (USD)\n@;15;16;1;0.1",
        "address;Total (KAS);Amount (KAS);Balance (KAS)\n@;16;15;900",
        "address;Amount (USD);Amount\n@;1.5;15",
        "address;Fee (KAS);To pay ($KAS);Kasım\n@;1;15;7",
        "address;amount;details\n@;15;refund of %",
        "From;%\nTotal;15\naddress;amount\n@;15",
        "address;amount;Business unit\n@;15;Retail",
        "address;amount\n;0\n@;15;;checked\n;0.00\n;;;call Bo",
    ] {
        assert_eq!(paid(text), paid("@;15"), "{text}");
    }
}

#[test]
fn two_candidates_are_both_named() {
    for (text, names) in [
        ("address;amount;KAS\n@;5;50", "\"amount\" and \"KAS\""),
        ("address;amount;Total (KAS)\n@;5;50", "\"amount\" and \"Total (KAS)\""),
        ("address;Amount (KAS);Corrected (KAS)\n@;5;\n%;6;7", "\"Amount (KAS)\" and \"Corrected (KAS)\""),
        ("address;Amount ($);total\n@;5;50", "\"Amount ($)\" and \"total\""),
        ("address;Qty;Amount due\n@;5;50", "\"Qty\" and \"Amount due\""),
        ("address;amount;amount\n@;5;50", "B (\"amount\") and C (\"amount\")"),
        ("address;amount;new\n@;5;\n@;6;%", "\"address\" and \"new\""),
        ("from;to;amount\n@;bob.kas;5", "\"from\" and \"to\""),
        ("address;link;amount\n@;%?amount=5;5", "\"address\" and \"link\""),
        (&format!("address;new;amount\n@;{};5", &to(4)["kaspasim:".len()..]), "\"address\" and \"new\""),
        ("address;Payout (USD);Qty\n@;100;3", "\"Payout (USD)\" and \"Qty\""),
        ("address;Gross (KAS);Net after fees (KAS)\n@;100;98", "\"Gross (KAS)\" and \"Net after"),
        ("address;Due (KAS);Gross (KAS)\n@;;90", "\"Due (KAS)\" and \"Gross (KAS)\""),
        ("address;KAS;Paid (KAS)\n@;#REF!;90", "\"KAS\" and \"Paid (KAS)\""),
        ("address;Amount;Price (KAS)\n@;3;500", "\"Amount\" and \"Price (KAS)\""),
        ("old;address;amount\n@;%q;5", "\"old\" and \"address\""),
        ("address;amount;;\n@;5;;%", "\"address\" and D"),
    ] {
        assert!(paid(text).is_err_and(|error| error.contains(names)), "{text}: {:?}", paid(text));
    }
}

#[test]
fn an_amount_in_another_unit_is_never_paid_nor_replaced_by_another_column() {
    for name in
        ["Amount (USD)", "wKAS", "KAS ('000)", "USD/KAS", "Amount (WOLFY)", "Fee (KAS)", "KAS in sompi"]
    {
        assert!(paid(&format!("address;{name}\n@;15")).unwrap_err().contains(name), "{name}");
    }
    for text in ["address;amount;qty\n@;5 USD;2", "address;amount;qty\n@;;2", "address;amount;\n@;5;USD"] {
        assert!(paid(text).unwrap_err().starts_with("line 2"), "{text}");
    }
}

#[test]
fn an_incomplete_payment_is_no_header_title_or_total() {
    for rows in
        ["p1,TBD,50,Kaspa meetup", "p1,TBD,TBD,Kaspa meetup", "p1,,5 KAS (pending)", "Nr,Adresse,Betrag"]
    {
        let found = problems(&format!("id,Konto,amount,memo\n{rows}\np2,@,5.5,2027\n"));
        assert!(matches!(&found[..], [(2, _)]), "{rows}: {found:?}");
    }
    assert!(paid("@ 10\naddress;amount\n%;20").unwrap_err().contains("above the header"));
    assert!(paid("address;amount\n@;1\n@;2\n%;3\nbob.kas;6").unwrap_err().starts_with("line 5"));
}

#[test]
fn a_currency_column_must_say_kas_even_if_the_amounts_do() {
    for (names, wrong, right) in [
        ("ticker", "NACHO", "KAS"),
        ("Currency Code", "USD", "Kaspa (KAS)"),
        ("currency,token", "KAS,nacho", "KAS,"),
        ("tokenAddress", "0xdac1", ""),
        ("coinType", "nacho", "native"),
        ("Währung", "€", "kas"),
        ("network", "Kasplex", "simnet"),
        ("decimals", "8", ""),
        ("Paid in", "wolfy", "KAS"),
        ("Unit", "sompi", "KAS"),
    ] {
        let found = problems(&format!("id,address,amount (KAS),{names}\na,@,1.5,{wrong}\nb,@,2.5,{right}\n"));
        assert!(matches!(&found[..], [(2, why)] if why.contains("the column")), "{names}: {found:?}");
    }
}

#[test]
fn a_well_known_unit_in_a_title_or_footer_stops_a_list_until_its_amounts_are_named_kas() {
    let lines = |text: &str| Vec::from_iter(problems(text).into_iter().map(|(line, _)| line));
    for text in [
        "All amounts in NACHO",
        "Nacho rewards",
        "May (usd)",
        "€",
        "KRC-20 airdrop",
        "单位：美元",
        "in sompi",
    ] {
        let list = format!("{text}\nid,address,amount\na,@,2\n{text}\n");
        assert_eq!(lines(&list), [1, 4], "{text}");
        assert!(lines(&list.replace(",amount", ",amount (KAS)")).is_empty(), "{text}");
    }
}

#[test]
fn the_overview_has_the_title_the_columns_and_the_other_values() {
    let rows =
        (0..20).map(|at| format!("p{at},{},2,{},n{at},\u{1b}\n", to(3), if at == 15 { "no" } else { "yes" }));
    let text = format!("May,,draft\nID,Wallet,KAS,Approved,Name,\n{}", String::from_iter(rows));

    let Reading { overview, .. } =
        read(text.as_bytes(), "desk", Network::Simnet, &Options::default(), &Choice::default()).unwrap();

    assert_eq!(
        overview,
        [
            "Title: \"May draft\"",
            "Columns: id from \"ID\", address from \"Wallet\", amount from \"KAS\"",
            "Every line is paid in full, whatever these columns say:",
            "  Approved: yes 19, no 1",
            "  Name: n0, n1, n2, and 17 more",
            r"  column F: \u{1b} (20×)",
        ]
    );
}

/// These titles have too few letters to spell a currency.
const TITLE: &str =
    "([mioMIOä月Я0-9(),;:|/-]{1,9} |Total |Amount |KAS |Address |Marketing |ACME |Europe ){1,6}";
const NAME: &str = "[mioMIOä月Я]{1,9}|Business unit|Approved by|Postal address|Status|Fee";
const FIELD: &str = "\\PC{0,30}|USD|15 NACHO|no|Total";

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_title_without_a_currency_or_an_unrelated_column_changes_no_result(
        table in prop::sample::select(&[
            "address;amount\n@;2.5\n%;3",
            "Betrag in KAS;Konto;memo\n2,5;@;rent\n3;%;",
            "wallet;shares;payout\n@;90;2.5\n%;80;3",
            "from;to;amount\n@;%;2.5\n@;%;3",
            "address;Gross (KAS);Net (KAS)\n@;3;2.5\n%;4;3",
        ][..]),
        title in prop::collection::vec(TITLE, 0..4),
        (name, first, second) in (NAME, FIELD, FIELD),
        place in 0..4_usize,
        separator in "[,;\t|]",
    ) {
        let line = |fields: Vec<&str>| {
            Vec::from_iter(fields.iter().map(|field| format!("\"{}\"", field.replace('"', "\"\"")))).join(&separator) + "\n"
        };
        let mut text = line(title.iter().map(String::as_str).collect());
        for (row, added) in table.lines().zip([name, first, second]) {
            let (mut fields, added) = (Vec::from_iter(row.split(';')), added.replace(['@', '%', char::REPLACEMENT_CHARACTER], ""));
            fields.insert(place.min(fields.len()), &added);
            text += &line(fields);
        }

        prop_assert_eq!(paid(&text).ok(), paid(table).ok());
    }
}

/// The requests of a list without ids, or its first error. `%` stands for a second address.
pub(super) fn paid(text: &str) -> Result<Vec<Request>, String> {
    let options = Options { name: Some("may".to_owned()), decimal_mark: None, ..Options::default() };
    let list =
        list((text.replace('%', &to(4)) + "\n").as_bytes(), &options).map_err(|error| error.to_string())?;
    list.lines
        .into_iter()
        .map(|line| line.request.map_err(|why| format!("line {}: {why}", line.number)))
        .collect()
}
