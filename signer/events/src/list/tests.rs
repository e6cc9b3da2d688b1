//! Tests with lists as people bring them. In the texts, `@` stands for an address.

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
    assert_eq!(requests(b"id,address,amount,memo\r\na,@,1250.5,M\xfcller\r\nb,@,3,\r\n"), clean);
    let wide = format!("\u{feff}{}", CLEAN.replace('@', &to(3)).replace(',', "\t"));
    let wide = Vec::from_iter(wide.encode_utf16().flat_map(u16::to_le_bytes));
    let lines = read(&wide, "desk", Network::Simnet).unwrap();
    assert_eq!(Vec::from_iter(lines.into_iter().map(|line| line.request.unwrap())), clean);
}

#[test]
fn all_that_is_left_out_is_named() {
    let list = list(b"May\nid,name,address,amount\na,M\xfcller,@,2\nSum,,,2\n", &Options::default()).unwrap();
    assert_eq!(list.ignored, ["name"]);
    assert!(
        ["Windows-1252", "up to line 1", "line 4 is the total"]
            .iter()
            .zip(&list.notes)
            .all(|(words, note)| note.contains(words))
    );
    assert_eq!((list.lines.len(), list.notes.len()), (1, 3));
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
        ("id,address,amount\nNACHO-airdrop-1,@,2\n", "in the column \"id\""),
        ("id,address,Amount ($),total\na,@,2,3\n", "may name another unit"),
        ("id,address,amount\na,@,2\nTotal,,5\n", "add up to 2 KAS"),
    ] {
        assert!(matches!(&problems(text)[..], [(_, why)] if why.contains(words)), "{text}");
    }
}

#[test]
fn a_column_that_may_change_the_meaning_of_an_amount_refuses_its_line() {
    for (names, wrong, right) in [
        ("ticker", "NACHO", "KAS"),
        ("Currency Code", "USD", "Kaspa (KAS)"),
        ("currency,token", "KAS,nacho", "KAS,"),
        ("tokenAddress", "0xdac1", ""),
        ("coinType", "nacho", "native"),
        ("Währung", "€", "kas"),
        ("network", "Kasplex", "simnet"),
        ("decimals", "8", ""),
        ("Total (KAS)", "18.75", ""),
        ("Kaspa", "18.75", ""),
        ("payout", "18.75", ""),
        ("type", "in 1000", "Invoice"),
        ("Paid in", "wolfy", "KAS"),
        ("name", "nacho", "Nacho"),
        ("name", "Nacho token", "Nacho Libre"),
        ("name", "May rewards (NACHO)", "MAY REWARDS"),
        ("memo,type", "rent,NACHO", "rent,KAS"),
        ("name", "ZEAL", "PAID"),
        ("community,in", "new,sompi", "new,May"),
        ("reference", "1500 NACHO", "1500 KAS"),
        ("reference", "1500 USD", "INV 1500"),
        ("reference", "EUR 15.20", "12 DEC 2026"),
        ("reference", "1 500 €", "2026-12-01 10:00 UTC"),
        ("reference", "1500nacho", "x15ABC"),
        ("reference", "nacho 1500", "Nacho Libre"),
        ("reference", "(1'500\u{a0}WOLFY)", "Flat 15 ABC House"),
        ("reference", "US$ 15", "2026-12-01 10:00"),
        ("reference", "1500 NACHO tokens", "1500 KAS coins"),
        ("reference", "900 wolfy tokens for May", "900 hours in May"),
        ("reference", "reward of 900 nacho for May", "thanks to Nacho for 900 hours"),
        ("reference", "was 15 € before", "15 Main Street"),
        ("reference", "1.5 wolfy", "2.5 kas"),
        ("reference", "1.50wolfy", "25 hours"),
        ("reference", "\"sent: 1,5 Wolfy (May)\"", "2.5 for May"),
    ] {
        let found = problems(&format!("id,address,amount,{names}\na,@,1.5,{wrong}\nb,@,2.5,{right}\n"));
        assert!(matches!(&found[..], [(2, why)] if why.contains("the column")), "{names}: {found:?}");
    }
}

#[test]
fn a_column_whose_name_may_be_a_unit_or_a_factor_refuses_the_list_even_if_it_is_empty() {
    for name in
        ["Exchange rate", "Unit price", "amount (NACHO)", "Amount ($)", "USD", "%", "in 1000", "Token: wolfy"]
    {
        for field in ["KAS", ""] {
            let text = format!("id,address,amount,{name}\na,@,1.5,{field}\nTotal,,1.5\n");
            let found = problems(&text);
            assert!(matches!(&found[..], [(1, why)] if why.contains(name)), "{name}: {found:?}");
        }
    }
}

#[test]
fn a_memo_that_names_a_token_or_gives_the_amount_another_unit_refuses_its_line() {
    for (memo, refused) in [
        ("1500 NACHO", true),
        ("1 500.00 WOLFY for May", true),
        ("$1500", true),
        ("usd 1500", true),
        ("1500 wolfy tokens", true),
        ("refund of 120 USD", false),
        ("1500 KAS", false),
        ("1500 shares", true),
        ("900 hours", false),
        ("INV 1500", false),
        ("Kunde 1500", false),
        ("1500 for May", false),
        ("1500 wolfy", true),
        ("1500 in wolfy", true),
        ("WOLFY 1500", true),
        ("1500 MINER", true),
        ("WOLFY token airdrop", true),
        ("KRC-20 transfer", true),
        ("amount in sompi", true),
        ("paid in USD", true),
        ("paid in WOLFY", true),
        ("thanks from $wolfy", true),
        ("nacho rewards", true),
        ("KAS airdrop", false),
        ("dinner in Berlin for $20", false),
        ("NACHO airdrop", true),
        ("900 NACHO", true),
        ("thanks to Nacho", false),
    ] {
        let text = format!("id,address,memo,amount\na,@,{memo},1500\n");
        assert_eq!(problems(&text).len(), usize::from(refused), "{memo}");
        assert_eq!(problems(&text.replace("amount", "amount (KAS)")), [], "{memo}");
    }
}

#[test]
fn an_unknown_word_stops_a_list_until_its_amounts_are_named_kas() {
    for word in ["WOLFY", "Wolfy", "wolfy", "brrrrrrr", "Kasia", "wKAS", "Ω", "狼币", "🐺", "₺", "k"] {
        for text in [
            "# rewards\nid;address;amount\na;@;15\n",
            "id;address;amount\na;@;15\nEnd of # list\n",
            "id;address;amount\na;@;15\nTotal;#;15\n",
            "id;address;amount;#\na;@;15;15\n",
            "id;address;amount;#\na;@;15;yes\n",
            "id;address;amount;# balance\na;@;15;900\n",
            "id;address;amount;# name\na;@;15;Bo\n",
            "id;address;amount;type\na;@;15;#\n",
            "id;address;amount;status\na;@;15;to be paid as #\n",
            "id;;address;amount\na;#;@;15\n",
            "id;address;amount;memo\na;@;15;15 #\n",
            "id;address;amount;reference\na;@;15;May: 15.00#\n",
        ] {
            let text = text.replace('#', word);
            let found = problems(&text);
            assert!(found.first().is_some_and(|(_, why)| why.contains(word)), "{text}: {found:?}");
            // A column of units contradicts the name of the amounts' column.
            if !word.contains('币') {
                assert_eq!(problems(&text.replace("amount", "amount (KAS)")), [], "{text}");
            }
        }
    }
}

#[test]
fn a_known_word_in_capitals_may_be_a_ticker() {
    for (word, refused) in [("GIFT", true), ("POOL", true), ("MINER", true), ("Gift", false), ("PAID", false)]
    {
        for text in [
            "# rewards\nid;address;amount\na;@;15\n",
            "id;address;amount\na;@;15\nTotal;#;15\n",
            "id;address;amount;type\na;@;15;#\n",
            "id;address;amount;name\na;@;15;#\n",
        ] {
            let text = text.replace('#', word);
            assert_eq!(problems(&text).len(), usize::from(refused), "{text}");
        }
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
        let lines = read(text.as_bytes(), "desk", Network::Simnet).unwrap();
        assert_eq!(lines[0].request.as_ref().map(|request| request.amount.0), Ok(1_500_000_000), "{names}");
    }
}

#[test]
fn amounts_that_are_named_kas_end_a_doubt_but_no_contradiction() {
    let text = "In USD\nid,address,amount,rate,ticker\na,@,1.5,0.08,\nb,@,2.5,,NACHO\nAll in EUR\n";
    let lines = |text: &str| Vec::from_iter(problems(text).into_iter().map(|(line, _)| line));
    assert_eq!(lines(text), [1, 2, 4, 5]);
    assert_eq!(lines(&text.replace("amount", "amount (KAS)")), [4]);
}

#[test]
fn a_title_or_footer_that_may_name_a_token_is_refused() {
    let lines = |text: &str| Vec::from_iter(problems(text).into_iter().map(|(line, _)| line));
    for (text, refused) in [
        ("All amounts in NACHO", true),
        ("NACHO airdrop", true),
        ("Nacho rewards for May", true),
        ("May payouts (PPKAS)", true),
        ("all values are in wolfy", true),
        ("Token: wolfy", true),
        ("Community airdrop", true),
        ("WOLFY rewards for KAS holders", true),
        ("Kaspa token airdrop", true),
        ("Amounts in wolfy, sent on Kaspa", true),
        ("Amounts paid in October in wolfy", true),
        ("Amounts in wolfy, fees in KAS", true),
        ("Fees in KAS, rewards in wolfy", true),
        ("Payable in the wolfy currency of KAS holders", true),
        ("Wolfy coin, week 12", true),
        ("Total: 2 wolfy", true),
        ("Amounts in 1000 KAS", true),
        ("Payouts ('000)", true),
        ("Payouts in %", true),
        ("Amounts in 000s", true),
        ("Amounts in 0.01 KAS", true),
        ("Amounts in 1e-8", true),
        ("Amounts in shares", true),
        ("Amounts in 100s", true),
        ("Amounts in TEST", true),
        ("Amounts are not in KAS", true),
        ("Payouts 1st May, batch 1000", false),
        ("May's payouts", false),
        ("Generated 2026-05-01T10:00:00.000Z", false),
        ("Total: 2 KAS", false),
        ("Paid in Q4, in week 12", false),
        ("Amounts paid in October", false),
        ("Amounts in Kaspa", false),
        ("WEEKLY PAYOUTS", false),
        ("PAYOUT REPORT, MAY", false),
        ("All amounts in KAS", false),
        ("KAS rewards – week 12", false),
    ] {
        let found = lines(&format!("\"{text}\"\nid,address,amount\na,@,2\n\"{text}\"\n"));
        assert_eq!(found, if refused { vec![1, 4] } else { Vec::new() }, "{text}");
    }
    assert_eq!(lines("id,address,amount\na,@,2\nTOTAL,WOLFY,2\n"), [3]);
    assert_eq!(lines(",,€\nid,address,amount\na,@,2\n"), [1]);
    assert_eq!(problems("id,address,amount\na,@,1000\nTotal,,1000\n"), []);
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
    ] {
        let text = format!("id,address,amount\na,@,2\nb,@,3\n\n{footer}\n");
        let list = list(text.as_bytes(), &Options::default()).unwrap();
        assert_eq!((list.lines.len(), list.notes.len()), (2, footer.lines().count()), "{footer}");
    }
}

#[test]
fn an_incomplete_payment_or_a_wrong_total_is_no_footer() {
    for rest in ["c", "c,,4", "c,ask Bo,", "end,,4", ",,4", "Total: 6", "Count,,3", "Second part\nc,@,4"] {
        let found = problems(&format!("id,address,amount\na,@,2\nb,@,3\n{rest}\n"));
        assert!(matches!(&found[..], [(4, _)]), "{rest}: {found:?}");
    }
}

#[test]
fn synonyms_are_read_and_do_not_change_the_payments_of_a_named_list() {
    let options = Options { name: Some("may".to_owned()), decimal_mark: None };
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
    assert!(matches!(unnamed, Err(ListError::NoIds)), "with other ids it would be paid again");
}

#[test]
fn a_synonym_of_amount_is_not_trusted_beside_another_number() {
    for names in ["shares,value", "due,total", "balance,payout"] {
        let found = problems(&format!("id,address,{names}\na,@,1.5,2.5\n"));
        assert!(matches!(&found[..], [(2, why)] if why.contains("amount (KAS)")), "{names}: {found:?}");
    }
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
fn a_mark_before_three_digits_needs_the_users_word_or_another_amount() {
    let first = |rows: &str, decimal_mark| {
        let text = format!("id;address;amount\n{rows}");
        let mut list = list(text.as_bytes(), &Options { decimal_mark, name: None }).unwrap();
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
    let point = Options { decimal_mark: Some(DecimalMark::Point), name: None };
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
        let list =
            list(text.as_bytes(), &Options { name: Some(name.to_owned()), decimal_mark: None }).unwrap();
        BTreeSet::from_iter(list.lines.into_iter().map(|line| line.request.unwrap().id))
    };
    let may = ids("may", format!("@, 2.5\n{}, 3\n@, 4\n", to(4)));
    assert_eq!(may.len(), 3);
    assert_eq!(ids("may", format!("address;amount\n{};30\n@;2,5\n@;4\n", to(4))), may);
    assert!(ids("june", "@, 2.5\n".to_owned()).is_disjoint(&may));
}

#[test]
fn a_file_that_is_no_list_is_refused_with_its_cause() {
    let too_long = format!("id,address,amount\n{}", "x\n".repeat(MAX_LINES));
    for (text, words) in [
        ("@, 2.5\n", "--name"),
        ("\n", "empty"),
        ("PK\u{3}\u{4}", "workbook"),
        ("address,sompi\n@,5\n", "no column \"amount\""),
        ("id,address,Amount ($)\na,@,5\n", "no column \"amount\""),
        ("id,address,amount,KAS\na,@,5,50\n", "\"KAS\" has the same meaning"),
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
        let lines = list(format!("id,address,amount\n{rest}").as_bytes(), &Options::default()).unwrap().lines;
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
    read_with(&content, "desk", Network::Simnet, options)
}

fn to(place: u8) -> String {
    test_keys::address(Network::Simnet, place)
}
