//! Tests with lists as people bring them. In the texts, `@` stands for an address.

mod candidates;
mod guesses;
mod other_columns;

use std::collections::BTreeSet;

use igra_group::Sompi;
use igra_keys::test_keys;
use proptest::prelude::*;

use super::*;

const CLEAN: &str = "id,address,amount,memo\na,@,1250.5,Müller\nb,@,3,\n";

#[test]
fn ordinary_files_give_the_payments_of_the_clean_one() {
    let clean = requests(CLEAN.as_bytes());
    assert_eq!(
        Vec::from_iter(clean.iter().map(|it| (it.id.as_str(), it.amount.0, it.memo.as_str()))),
        [("a", 125_050_000_000, "Müller"), ("b", 300_000_000, "")]
    );
    for text in [
        "\u{feff}ID;Address;Amount;Memo\r\na;@;1250.50;Müller\r\nb;@;3;\r\n;;;\r\n",
        "amount\tid\taddress\tmemo\t\r 1250.5 \t\"a\"\t@\tMüller\t\r3\tb\t@",
        "sep=;\nid;address;amount;memo\na;@;1.250,5;Müller\nb;@;3,00\n",
        "Prizes, May; draft\n\nid;address;amount;memo\na;@;1\u{a0}250,5;Müller\nb;@;3\nTotal;;1253,5\n",
        "Payment ID,Name,Wallet address,Amount (KAS),Note\na,\"Mira,\nB.\",@,\"1,250.50\",Müller\nb,Bo,@,3 KAS\n",
        "```csv\n,id,address,amount,currency,memo\n0,a,@,1.2505E+03,KAS,Müller\n  \n1,b,@,3.000000000000,KAS,\n```\n",
    ] {
        assert_eq!(requests(text.as_bytes()), clean, "{text:?}");
    }
    let wide = format!("\u{feff}{}", CLEAN.replace('@', &to(3)).replace(',', "\t"));
    let wide = Vec::from_iter(wide.encode_utf16().flat_map(u16::to_le_bytes));
    let lines =
        read(&wide, "desk", Network::Simnet, &Options::default(), &Choice::default()).unwrap().list.lines;
    assert_eq!(Vec::from_iter(lines.into_iter().map(|line| line.request.unwrap())), clean);
}

#[test]
fn all_that_is_left_out_is_named() {
    let list = list(b"May\nid,name,address,amount\na,M\xfcller,@,2\nSum,,,2\n", &Options::default()).unwrap();
    assert_eq!(list.ignored, ["name"]);
    assert!(
        ["up to line 1", "line 4 is the total"]
            .iter()
            .zip(&list.notes)
            .all(|(words, note)| note.contains(words))
    );
    assert_eq!((list.lines.len(), list.notes.len()), (1, 2));
}

#[test]
fn a_character_of_another_encoding_stops_the_list_wherever_it_could_have_a_meaning() {
    for text in [
        &b"id,address,amount,memo\na,@,2,M\xfcller\n"[..],
        b"id,address,amount\n\xe4,@,2\n",
        b"id;address;amount\na;@;1\xa0250\n",
        b"id,address,amount,status\na,@,2,refus\xe9\n",
        b"id,address,amount,currency\na,@,2,\x80\n",
        b"id,address,amount,W\xe4hrung\na,@,2,EUR\n",
        b"id,address,amount (\x80)\na,@,2\n",
        b"In \x80\nid,address,amount\na,@,2\n",
    ] {
        let first = list(text, &Options::default()).map(|mut list| list.lines.remove(0).request);

        let problem = first.map_err(|error| error.to_string()).flatten().unwrap_err();

        assert!(problem.contains("CSV UTF-8"), "{}: {problem}", text.escape_ascii());
    }
}

#[test]
fn every_wrong_line_is_found_with_its_number() {
    let foreign = test_keys::address(Network::Mainnet, 3);
    let text = format!(
        "id,address,amount,memo\r\na,@,1,\r\n\r\na,@,2,\r\nb,@,1,500,\r\nc,@,\"1,500\",\r\nd,{foreign},1,\r\ne,@,0,\r\nf,@,1"
    );
    assert_eq!(Vec::from_iter(problems(&text).into_iter().map(|(line, _)| line)), [4, 5, 6, 7, 8, 9]);
}

#[test]
fn a_wrong_line_is_refused_with_its_cause() {
    let valid = to(3);
    let mistyped = format!("{}{}", &valid[..valid.len() - 1], if valid.ends_with('q') { 'p' } else { 'q' });
    for (line, words) in [
        ("a,@,1,250", "1,250 is ambiguous"),
        ("a,@,2,75", "--decimal-mark point"),
        ("a,@,1,250.50 KAS", "ambiguous"),
        ("a,@,5.300000000000001,", "more than 8 decimals"),
        ("a,@,1e30,", "more than all KAS"),
        ("a,@,-1,", "not an amount"),
        ("a,@,$5,", "not an amount"),
        ("a,@,0,", "the amount is 0"),
        ("a,@", "the amount is missing"),
        ("a,,1,", "the address is missing"),
        ("x 7,@,1,", "\"x 7\" is not a valid id"),
        ("a,@?amount=2,2,", "payment link"),
        ("a,@.rig1,2,", "mining worker"),
        (&format!("a,{mistyped},2,"), "wrong checksum"),
        (&format!("a,{},2,", &valid["kaspasim:".len()..]), "lacks its prefix"),
        ("a,@,2,\"big prize\nb,@,3,second", "a quote (\") opens in this line"),
        ("a,@,2,rent, May", "more fields"),
        ("a\u{1b}[31m,@,2,", r"a\u{1b}[31m"),
        ("a,@,2,\u{1b}[31m", r"\u{1b}[31m"),
        ("a,@\u{1b}[31m,2,", r"\u{1b}[31m"),
        ("a,@,2\u{1b}[31m,", r"2\u{1b}[31m"),
    ] {
        let found = problems(&format!("id,address,amount,memo\n{line}\n"));
        assert!(
            matches!(&found[..], [(2, why)] if why.contains(words) && !why.contains('\u{1b}')),
            "{line}: {found:?}"
        );
    }
}

#[test]
fn an_ignored_column_hides_no_payment_and_no_currency() {
    for (text, words) in [
        ("id,address,amount,name\na,@,2,\"Mira\nb,@,3,Bo\"\n", "a quote"),
        ("id,address,amount,name\na,@,1,250\n", "ambiguous"),
        ("id,address,amount,currency\na,@,2,USD\n", "\"USD\" in the column \"currency\""),
        ("id,address,amount\na,@,2\nTotal,,5\n", "add up to 2 KAS"),
    ] {
        assert!(matches!(&problems(text)[..], [(_, why)] if why.contains(words)), "{text}");
    }
}

#[test]
fn columns_that_describe_the_recipient_or_the_payment_need_no_unit() {
    for (names, fields) in [
        ("Name;E-Mail", "Mira Ødegård;mira@example.org"),
        ("firstName;last_name;Department", "Mira;van Dijk;Research"),
        ("Employee no.;Due date;Status", "0042;2026-05-01;approved"),
        ("worker;Hash rate;shares", "rig7;12.5 TH/s;9120"),
        ("createdAt;Customer ID;Reference", "2026-05-01T10:00:00.000Z;c-7f3a;Flat 9 ABC House"),
        ("type;Network fee (KAS);#", "bonus;0.002;1000"),
        ("Cost center;Job title;Payment method;Verified", "Marketing;Night porter;N/A;Y"),
        ("USER ID;STATUS", "u7;PAID"),
        ("Discord;Country;Reason", "wolf#12;Türkiye;won the quiz"),
    ] {
        let text = format!("id;address;amount;{names}\na;{};15;{fields}\n", to(3));
        let lines = read(text.as_bytes(), "desk", Network::Simnet, &Options::default(), &Choice::default())
            .unwrap()
            .list
            .lines;
        assert_eq!(lines[0].request.as_ref().map(|request| request.amount.0), Ok(1_500_000_000), "{names}");
    }
}

#[test]
fn each_line_of_a_footer_is_named_and_left_out() {
    for footer in [
        "End of payout report",
        "-----\nTotal,,5\nPage 1 of 1",
        "Generated,2026-05-01",
        "Total payments,,2",
        "Total transfers: 2",
        "Total: 5 KAS",
        "Gesamt,,5",
        ",,5",
        "Total excl. fees,,5\nTotal payouts 2027,,5\nTotal fees: 0.1\nKokku,,5",
        "Total (2 payments),,5",
        "Number of payments: 2\nWeek 12 payouts\nPayouts 2027",
        "Prepared by,Finance,2027-01-01\nConfidential",
        "c,,\nd,,0",
    ] {
        let text = format!("id,address,amount\na,@,2\nb,@,3\n\n{footer}\n");
        let list = list(text.as_bytes(), &Options::default()).unwrap();
        assert_eq!((list.lines.len(), list.notes.len()), (2, footer.lines().count()), "{footer}");
    }
}

#[test]
fn an_incomplete_payment_or_a_wrong_total_is_no_footer() {
    for rest in [
        "c",
        "c,,4",
        "c,ask Bo,",
        "end,,4",
        ",,4",
        "Total: 6",
        "Count,,3",
        "c,,5",
        "Payments: 3",
        "3 payments",
        "Total (3 rows),,5",
        "Total,3,5",
        "Number of payments 3",
        "Rows:3",
        "Total: 50 KAS plus fees",
        "Batch total: 6 KAS",
        "Second part\nc,@,4",
    ] {
        let found = problems(&format!("id,address,amount\na,@,2\nb,@,3\n{rest}\n"));
        assert!(matches!(&found[..], [(4, _)]), "{rest}: {found:?}");
    }
}

#[test]
fn synonyms_are_read_and_do_not_change_the_payments_of_a_named_list() {
    let options = Options { name: Some("may".to_owned()), decimal_mark: None, ..Options::default() };
    let first = |text: &str| list(text.as_bytes(), &options).unwrap().lines.remove(0).request.unwrap();
    for text in [
        "token_type,token_address,receiver,amount,id\nnative,,@,15,\n",
        "Payee,Value\n@,15\n",
        "Beneficiary,Receiving address,Payout (KAS)\nBo,@,15\n",
        "Adresse;Betrag\n@;15\n",
        "miner,hash rate,reward (KAS)\n@,7,15\n",
        "Order ID,payee,wallet,total,amount (KAS)\n7,Bo,@,99,15\n",
    ] {
        assert_eq!(first(text), first("@,15\n"), "{text}");
    }
    let unnamed = list(b"Order ID,payee,amount\n7,@,15\n", &Options::default());
    assert!(
        matches!(unnamed, Err(ListError::NoIds | ListError::UnchosenIds(_))),
        "with other ids it would be paid again"
    );
}

#[test]
fn capitals_and_invisible_blanks_in_an_address_are_read() {
    let valid = to(3);
    for text in [valid.to_uppercase(), valid.replacen('k', "K", 1), format!("\u{a0}{valid}\u{200b}")] {
        assert_eq!(address(&text, Network::Simnet).as_ref(), Ok(&valid));
    }
}

#[test]
fn an_ambiguous_amount_whose_other_reading_is_more_than_all_kas_names_no_wrong_number() {
    let problems = problems("id;address;amount\na;@;1.250e10\n");

    let [(_, why)] = &problems[..] else { panic!("{problems:?}") };
    assert!(why.contains("12500000000 KAS with") && why.contains("or more than all KAS with"), "{why}");
}

#[test]
fn a_mark_before_three_digits_needs_the_decimal_mark_option_or_another_amount() {
    let first = |rows: &str, decimal_mark| {
        let text = format!("id;address;amount\n{rows}");
        let mut list =
            list(text.as_bytes(), &Options { decimal_mark, name: None, ..Options::default() }).unwrap();
        list.lines.remove(0).request.map(|request| request.amount.to_kas())
    };
    assert_eq!(
        first("a;@;1.250\nb;@;800\n", None).unwrap_err(),
        "the amount is ambiguous: 1.25 KAS with --decimal-mark point, or 1250 KAS with --decimal-mark comma"
    );
    assert!(first("a;@;1.250\nb;@;2,5\n", None).is_err());
    assert!(first("a;@;2.5\n", Some(DecimalMark::Comma)).is_err());
    assert_eq!(first("a;@;1.250\nb;@;2.5\n", None).unwrap(), "1.25");
    assert_eq!(first("a;@;1.250\n", Some(DecimalMark::Point)).unwrap(), "1.25");
    assert_eq!(first("a;@;1.250\n", Some(DecimalMark::Comma)).unwrap(), "1250");
    assert_eq!(first("a;@;0.250\n", None).unwrap(), "0.25");
    assert_eq!(first("a;@;.5\n", None).unwrap(), "0.5");
}

#[test]
fn a_number_after_the_amount_is_a_field_if_the_file_or_the_user_says_so() {
    let point = Options { decimal_mark: Some(DecimalMark::Point), name: None, ..Options::default() };
    for (line, options) in
        [("a,@,1,250", &point), ("a,@,1.0,250", &Options::default()), ("a,@,1,\"250\"", &Options::default())]
    {
        let mut list = list(format!("id,address,amount,memo\n{line}\n").as_bytes(), options).unwrap();
        let request = list.lines.remove(0).request.unwrap();
        assert_eq!((request.amount.0, request.memo.as_str()), (100_000_000, "250"));
    }
}

#[test]
fn a_list_without_ids_keeps_the_ids_of_its_name_when_it_is_sorted_or_corrected() {
    let ids = |name: &str, text: String| {
        let list = list(
            text.as_bytes(),
            &Options { name: Some(name.to_owned()), decimal_mark: None, ..Options::default() },
        )
        .unwrap();
        BTreeSet::from_iter(list.lines.into_iter().map(|line| line.request.unwrap().id))
    };
    let may = ids("may", format!("@, 2.5\n{}, 3\n@, 4\n", to(4)));
    assert_eq!(may.len(), 3);
    assert_eq!(ids("may", format!("address;amount\n{};30\n@;2,5\n@;4\n", to(4))), may);
    assert!(ids("june", "@, 2.5\n".to_owned()).is_disjoint(&may));
}

#[test]
fn a_currency_sign_or_a_separator_in_windows_1252_stops_the_list() {
    for text in [
        "id;address;amount\na;@;15\nb;@;10\nTotal in ~;;25\n",
        "id;address;amount\na;@;15\n;;;\nAll amounts in ~\n",
        "id;address;amount;\na;@;15;~\n",
        "id;address;amount\na;@;15;~\n",
        "id;address;amount;x\na;@;15;~\n",
        "id;address;Total;Payout\na;@;1500;1~200\n",
    ] {
        for byte in [0x80, 0xa0] {
            let content = Vec::from_iter(text.bytes().map(|it| if it == b'~' { byte } else { it }));

            let read = list(&content, &Options::default());

            assert!(!read.is_ok_and(|it| it.lines.iter().all(|line| line.request.is_ok())), "{text}");
        }
    }
}

#[test]
fn a_file_that_is_no_list_is_refused_with_its_cause() {
    let too_long = format!("id,address,amount\n{}", "x\n".repeat(MAX_LINES));
    for (text, words) in [
        ("@, 2.5\n", "--name"),
        ("\n", "empty"),
        ("PK\u{3}\u{4}\u{14}\0", "workbook"),
        ("address,sompi\n@,5\n", "\"sompi\" has another unit"),
        ("id,address,Amount ($)\na,@,5\n", "\"Amount ($)\" has another unit"),
        ("id,address,amount,note,comment\na,@,5\n", "\"comment\" has the same meaning"),
        ("a,@,5\nid,address,amount\n", "line 1 has an address"),
        (&too_long, "at most 1048576 lines"),
    ] {
        let error = list(text.as_bytes(), &Options::default()).unwrap_err().to_string();
        assert!(error.contains(words), "{words}: {error}");
    }
}

proptest! {
    #[test]
    fn each_amount_reads_back_with_either_mark(sompi: u64) {
        let text = Sompi(sompi).to_kas();
        prop_assert_eq!(Amount::read(&text, None).unwrap().sompi.0, sompi);
        prop_assert_eq!(Amount::read(&text.replace('.', ","), None).unwrap().sompi.0, sompi);
    }

    #[test]
    fn lines_are_numbered_in_order_whatever_the_file_has(rest in "[a@1,;.\"\r\n é\u{feff}]{0,40}") {
        let lines = list(format!("id,address,amount\n{rest}").as_bytes(), &Options::default()).unwrap_or_default().lines;
        prop_assert!(lines.is_sorted_by(|a, b| a.number < b.number));
    }
}

fn requests(text: &[u8]) -> Vec<Request> {
    list(text, &Options::default()).unwrap().lines.into_iter().map(|line| line.request.unwrap()).collect()
}

fn problems(text: &str) -> Vec<(usize, String)> {
    let lines = list(text.as_bytes(), &Options::default()).unwrap().lines;
    lines.into_iter().filter_map(|line| Some((line.number, line.request.err()?))).collect()
}

fn list(text: &[u8], options: &Options) -> Result<List, ListError> {
    let content = Vec::from_iter(text.split(|byte| *byte == b'@')).join(to(3).as_bytes());
    read(&content, "desk", Network::Simnet, options, &Choice::default()).map(|reading| reading.list)
}

fn to(place: u8) -> String {
    test_keys::address(Network::Simnet, place)
}
