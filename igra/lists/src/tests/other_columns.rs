//! Tests the columns that are not paid, but can stop a list: net amounts, debts, statuses and currencies.

use super::{candidates::paid, *};

#[test]
fn the_amount_after_a_deduction_is_a_second_candidate_in_any_language() {
    for text in [
        "address;amount;kulu;netto\n@;100;2;98\n%;50,5;0;50,5",
        "address;netto;fee;amount\n@;1;4;5",
        "address;amount;fee;netto\n@;1,000;-5;995\n%;20.5;;20.5",
        "address;amount;fee;netto\n@;33.35;0.33;33.01",
        "address;amount;fee;netto\n@;0.3;0.0001;0.29989999999999994",
    ] {
        let why = paid(text).unwrap_err();
        assert!(why.contains("\"netto\"") && why.contains("may both have the amount"), "{text}: {why}");
    }
}

#[test]
fn other_sums_beside_the_amount_do_not_stop_a_list() {
    for text in [
        "address;amount;fee;debited\n@;100;2;102",
        "address;amount;fee;debited\n@;100;0.0001;100.0001",
        "address;before;amount;after\n@;130;100;30",
        "address;before;amount;after\n@;100;100;0",
        "address;before;amount;after\n@;100.004;100;0.004",
        "address;amount;fee;netto\n@;100;0;100",
        "address;base;bonus;amount\n@;80;20;100",
        "address;amount;workers;shares\n@;100;2;98\n%;50;3;98",
    ] {
        assert_eq!(paid(text).unwrap()[0].amount.to_kas(), "100", "{text}");
    }
}

#[test]
fn a_column_of_what_is_owed_is_a_second_candidate() {
    for (name, is_candidate) in [
        ("unpaid_balance", true),
        ("unpaidbalance", true),
        ("Pending rewards", true),
        ("Owed to client", true),
        ("due", true),
        ("due_at", false),
        ("Days outstanding", false),
        ("Owed (USD)", false),
    ] {
        assert_eq!(paid(&format!("address;amount;{name}\n@;100;118")).is_err(), is_candidate, "{name}");
    }
}

#[test]
fn a_status_objects_to_a_refused_line_and_to_a_paid_one_among_open_ones() {
    for (name, statuses, lines) in [
        ("status", ["approved", "Rejected", "CANCELLED_BY_USER"], vec![3, 4]),
        ("State", ["failed", "on hold", "Not approved"], vec![2, 3, 4]),
        ("状态", ["审核通过", "已拒绝", "已完成"], vec![3, 4]),
        ("payoutStatus", ["Paid on 2026-05-01", "", "not paid"], vec![2]),
        ("status", ["completed", "sent", "paid"], vec![]),
        ("status", ["pending", "unpaid", "partly paid"], vec![]),
        ("KYC status", ["completed", "pending", "denied"], vec![4]),
        ("Task", ["failed", "done", "open"], vec![]),
    ] {
        let rows = statuses.iter().enumerate().map(|(at, status)| format!("p{at};{};2;{status}\n", to(3)));
        let text = format!("id;address;amount;{name}\n{}", String::from_iter(rows));

        let reading = read(text.as_bytes(), "desk", Network::Simnet, &Options::default(), &Choice::default());

        assert_eq!(Vec::from_iter(reading.unwrap().objections.into_keys()), lines, "{text}");
    }
}

#[test]
fn a_date_names_no_currency_but_a_number_may_be_a_code_or_a_factor() {
    for (field, is_paid) in [
        ("25.07.2025", true),
        ("7/25/25", true),
        ("2025-07-25T08:00:00Z", true),
        ("840", false),
        ("-8", false),
        ("1/1000", false),
        ("100.000.000", false),
        ("CHF", false),
    ] {
        assert_eq!(paid(&format!("address;amount;Valuta\n@;15;{field}")).is_ok(), is_paid, "{field}");
    }
}
