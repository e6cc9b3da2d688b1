//! Tests that no column is paid by guess, and that the advice of a refusal works.

use proptest::{sample, test_runner::RngSeed};

use super::{candidates::paid, *};

/// The headers of figures that stand beside an amount. Some of them can be the amount in another list.
const FIGURES: &str = "Min payout \\(KAS\\)|Total paid \\(KAS\\)|Balance \\(KAS\\)|Net \\(KAS\\)|Total \\(KAS\\)|Fee \\(KAS\\)|\
    Курс KAS|Cours du KAS|KAS price|Amount \\(USD\\)|Open Balance|amount_sompi|unpaid|total|qty|value|payout|shares|\
    user_id|Order ID|id|memo|x[a-zа-я]{1,8}( \\(KAS\\))?";
/// These headers can take precedence over another header, so that the user can name the right column in the file.
const PREFERRED: &str = "amount|KAS|Amount \\(KAS\\)|Payout \\(KAS\\)|Monto \\(KAS\\)|Amount due \\(KAS\\)";
const NUMBER: &str = "[1-9][0-9]{0,3}(\\.[0-9]{1,3})?|0|100";

/// Columns with their fields in two rows.
const COLUMNS: [[&str; 3]; 18] = [
    ["id", "", ""],
    ["Invoice", "inv-1", "inv-2"],
    ["Payment ID", "p1", "p2"],
    ["Withdrawal ID", "880011", "880012"],
    ["Order no.", "7", "7"],
    ["UID", "5512", "5513"],
    ["refund", "%", "@"],
    ["amount", "100", "1.250"],
    ["total", "4100", "950"],
    ["Payout (KAS)", "12", "3.25"],
    ["Prize (KAS)", "5", "6"],
    ["Min payout (KAS)", "100", "50"],
    ["Amount (USD)", "1.5", "2"],
    ["amount_sompi", "1250000000", "325000000"],
    ["pending", "12.5", "3"],
    ["fee", "1", "0.5"],
    ["memo", "250", "rent"],
    ["Status", "ok", "ok"],
];

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), cases: 1000, ..ProptestConfig::default() })]

    #[test]
    fn an_added_numeric_column_never_changes_what_is_paid(
        (amount, added) in prop_oneof![
            ("amount|Amount \\(KAS\\)", prop_oneof![FIGURES, PREFERRED]),
            ("payout|total|Reward \\(KAS\\)|Total \\(KAS\\)|Prize \\(KAS\\)|Balance \\(KAS\\)|Сумма KAS", FIGURES),
        ],
        (first, second) in (NUMBER, NUMBER),
        place in 0..4_usize,
        separator in "[,;\t|]",
    ) {
        // The list then has ids of its own.
        prop_assume!(added != "id");
        let rows = [["wallet", amount.as_str(), "Status"], ["@", "100", "ok"], ["%", "3.25", "ok"]];
        let before = paid(&rows.map(|row| row.join(separator.as_str())).join("\n")).unwrap();
        let wider = rows.iter().zip([&added, &first, &second]).map(|(row, field)| {
            let mut fields = row.to_vec();
            fields.insert(place, field.as_str());
            fields.join(separator.as_str())
        });

        let after = paid(&Vec::from_iter(wider).join("\n"));

        prop_assert_eq!(money(&before).len(), 2);
        if let Ok(after) = after {
            prop_assert_eq!(money(&after), money(&before));
        }
    }

    #[test]
    fn each_flag_that_a_refusal_advises_works_or_leads_to_another_cause(
        mut columns in sample::subsequence(COLUMNS.to_vec(), 1..6).prop_shuffle(),
        place in 0..3_usize,
        separator in "[,;]",
    ) {
        columns.insert(place.min(columns.len()), ["wallet", "@", "%"]);
        let line = |row: usize| Vec::from_iter(columns.iter().map(|column| column[row])).join(separator.as_str()) + "\n";
        let text = String::from_iter((0..3).map(line)).replace('@', &to(3)).replace('%', &to(4));
        let names = Vec::from_iter(columns.iter().map(|column| column[0]));

        follow_advice(&text, &names, &Flags::new());
    }
}

#[test]
fn a_known_name_is_not_paid_beside_another_figure_that_may_be_what_is_owed() {
    for other in [
        "Amount after fee (KAS)",
        "Amount to send (KAS)",
        "Actual amount (KAS)",
        "Amount without fee (KAS)",
        "Amount above threshold (KAS)",
        "Open balance (KAS)",
        "Überweisung (KAS)",
    ] {
        let why = paid(&format!("address;Amount (KAS);Fee (KAS);{other}\n@;100;2;98")).unwrap_err();
        assert!(why.contains(&format!("\"Amount (KAS)\" and \"{other}\"")), "{why}");
    }
}

#[test]
fn only_a_column_of_nothing_but_fees_may_stand_beside_an_unknown_header() {
    for (other, is_paid) in [
        ("fee", true),
        ("Network fee (KAS)", true),
        ("withdrawalFee", true),
        ("Fee amount (USD)", true),
        ("手续费", true),
        ("Amount including fee", false),
        ("Amount + fee", false),
        ("Fee-adjusted payout", false),
        ("扣除手续费后", false),
    ] {
        assert_eq!(paid(&format!("address;{other};Balance (KAS)\n@;2;900")).is_ok(), is_paid, "{other}");
    }
}

#[test]
fn a_list_with_a_plain_id_column_carries_no_other_ids() {
    let text = format!("id,subscription_id,address,amount\n101,1,{},2.5\n102,2,{},3.5\n", to(3), to(4));

    assert!(reading(&text, &Flags::new()).unwrap().other_ids.is_empty());
}

#[test]
fn a_round_amount_before_a_numeric_column_is_read_unless_it_may_have_spilled() {
    for (text, is_read) in [
        ("address,amount,fee\n@,100,0.5", true),
        ("address,amount,user_id\n@,100,551\n%,200,552", true),
        ("address,amount,shares,memo\n@,100,250,rent\n%,3,,", true),
        ("memo,address,amount,shares\nrent,@,100,250", true),
        ("address,amount,memo\n@,100,0.5", true),
        ("address,amount,memo\n@,100,250", false),
        ("address,amount,remarks\n@,100,250", false),
        ("address,amount,fee,memo\n@,100,250,0.5", false),
        ("address,amount,fee,status\n@,100,250", false),
        ("address,amount,team\n@,100,250\n%,3,Sales", false),
        ("address,amount,bonus\n@,100,250\n%,3", false),
    ] {
        match paid(text) {
            Ok(requests) => assert!(is_read && requests[0].amount.to_kas() == "100", "{text}"),
            Err(why) => assert!(!is_read && why.contains("100,250 is ambiguous"), "{text}: {why}"),
        }
    }
}

#[test]
fn a_line_carries_the_ids_that_another_choice_would_give_it() {
    let text = format!("UID,Withdrawal ID,address,amount\n5512,880011,{0},2.5\n5513,880012,{0},3.5\n", to(3));
    let other_ids = |flag: &'static str, value: &str| {
        let ids = reading(&text, &Flags::from([(flag, value.to_owned())])).unwrap().other_ids;
        Vec::from_iter(ids.iter().map(|(line, id)| format!("{line}:{id}"))).join(" ")
    };

    assert_eq!(other_ids("--name", "may"), "2:880011 2:5512 3:880012 3:5513");
    assert_eq!(other_ids("--id-column", "Withdrawal ID"), "2:5512 3:5513");
    assert_eq!(other_ids("--id-column", "UID"), "2:880011 3:880012");
}

#[test]
fn only_the_ids_of_a_named_list_count_as_derived() {
    let id = paid("@;15").unwrap().remove(0).id;

    assert!(is_derived_id(&id, &to(3)));
    assert!(!is_derived_id(&id, &to(4)) && !is_derived_id("may-880011-1", &to(3)));
}

type Flags = std::collections::BTreeMap<&'static str, String>;

/// Tries each flag and value that the refusal names, and then the advice that follows.
fn follow_advice(text: &str, names: &[&str], flags: &Flags) {
    let Some(first) = refusal(text, flags) else { return };
    let mut advised = Vec::new();
    for flag in ["--id-column", "--address-column", "--amount-column"] {
        let is_open = first.contains(&format!("{flag} NAME"));
        let is_offered = |name: &&str| match is_open {
            true => first.contains(&format!("\"{name}\"")),
            false => first.contains(&format!("{flag} \"{name}\"")),
        };
        let offered = Vec::from_iter(names.iter().copied().filter(is_offered));
        assert_eq!(first.contains(flag), !offered.is_empty(), "{text}{first}");
        advised.extend(offered.into_iter().map(|name| (flag, name)));
    }
    let fixed = [("--name", "prizes-may"), ("--decimal-mark", "point"), ("--decimal-mark", "comma")];
    advised.extend(fixed.into_iter().filter(|(flag, value)| first.contains(&format!("{flag} {value}"))));
    for (flag, value) in advised {
        let mut more = flags.clone();
        assert!(more.insert(flag, value.to_owned()).is_none(), "{text}{flags:?}: {first}");
        let next = refusal(text, &more).unwrap_or_default();
        let is_about_flag = ["header or letter", "only one of"].iter().any(|words| next.contains(words))
            // Of two candidates, one may have another unit.
            || (next.contains("has another unit") && !first.contains("may both have"));
        assert!(next != first && !is_about_flag, "{text}{first}\n{more:?}: {next}");
        follow_advice(text, names, &more);
    }
}

/// The error of the file, or of its first wrong line.
fn refusal(text: &str, flags: &Flags) -> Option<String> {
    match reading(text, flags) {
        Ok(read) => read.list.lines.into_iter().find_map(|line| line.request.err()),
        Err(error) => Some(error.to_string()),
    }
}

fn reading(text: &str, flags: &Flags) -> Result<Reading, ListError> {
    let value = |flag: &str| flags.get(flag).cloned();
    let decimal_mark = value("--decimal-mark").map(|mark| mark.parse().unwrap());
    let choice = Choice {
        address_column: value("--address-column"),
        amount_column: value("--amount-column"),
        id_column: value("--id-column"),
    };
    read(
        text.as_bytes(),
        "desk",
        Network::Simnet,
        &Options { name: value("--name"), decimal_mark, ..Options::default() },
        &choice,
    )
}

fn money(requests: &[Request]) -> Vec<(&str, &str, Sompi)> {
    requests.iter().map(|request| (request.id.as_str(), request.recipient.as_str(), request.amount)).collect()
}
