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
fn new_lines_that_differ_in_a_status_or_in_yes_and_no_stop_the_list_whatever_the_words() {
    for (name, values, is_stopped) in [
        ("Status", ["Approved", "Draft", "Approved"], true),
        ("State", ["go", "go", "ask Olaf"], true),
        ("状态", ["审核通过", "已拒绝", "已完成"], true),
        ("Approval", ["Approved", "Rejected", "Approved"], true),
        ("Approved", ["yes", "no", "yes"], true),
        ("Freigabe", ["Ja", "", "Ja"], true),
        ("OK?", ["x", "x", ""], true),
        ("Paid", ["FALSE", "TRUE", "FALSE"], true),
        ("Paid on", ["", "2027-01-02", ""], true),
        ("Check", ["Approved", "Pending", "Approved"], true),
        ("risk_decision", ["PASS", "MANUAL_REVIEW", "PASS"], true),
        ("承認", ["○", "×", "○"], true),
        ("Zahlsperre", ["", "R", ""], true),
        ("Zatwierdził", ["anna", "bo", ""], true),
        ("Situación", ["Liberada", "Retenida", "Liberada"], true),
        ("Akceptacja", ["tak", "tak", "oczekuje"], true),
        ("Milestone Sign-off", ["Signed", "Awaiting", "Signed"], true),
        ("Ampel", ["grün", "grün", "gelb"], true),
        ("Code", ["10", "10", "90"], true),
        ("Team status", ["go", "go", "wait"], true),
        ("Client sign-off", ["Signed", "Awaiting", "Signed"], true),
        ("Hours", ["40", "40", "35"], false),
        ("Cost center", ["R&D", "Sales", "Sales"], false),
        ("Step", ["40 - Released", "15 - Sent back", "40 - Released"], true),
        ("Ödendiği tarih", ["", "02.03.2026", ""], true),
        ("Due", ["2026-12-01", "2026-12-01", "2026-10-01"], false),
        ("Bonus", ["", "2.5", ""], false),
        ("Approval date", ["2026-12-01", "2026-11-01", "2026-10-01"], false),
        ("status", ["on hold", "On hold", "on hold"], true),
        ("status", ["Approved", "approved", "APPROVED"], false),
        ("status", ["paid", "paid", "paid"], false),
        ("Approved", ["yes", "yes", "yes"], false),
        ("Last paid", ["2026-12-01", "2026-11-01", "2026-10-01"], false),
        ("Department", ["Sales", "Support", "Sales"], false),
        ("Approved by", ["anna", "bo", "anna"], false),
    ] {
        let objections = with_column(name, values, &[]).statuses.objections(|_| Standing::New);

        assert_eq!(objections.len(), usize::from(is_stopped), "{name} {values:?}");
        assert!(with_column(name, values, &[("D", "*")]).statuses.objections(|_| Standing::New).is_empty());
    }
}

#[test]
fn a_new_line_is_compared_with_the_unpaid_lines_that_its_own_list_has_sent() {
    for (values, earlier, is_stopped) in [
        (["Approved", "Approved", "Draft"], Standing::Sent, true),
        (["completed", "sent", "pending"], Standing::Sent, false),
        (["processing", "completed", "pending"], Standing::Other, false),
        (["pending", "pending", "completed"], Standing::Other, true),
    ] {
        let standing = |line| if line == 4 { Standing::New } else { earlier };

        let objections = with_column("status", values, &[]).statuses.objections(standing);

        assert_eq!(objections.len(), usize::from(is_stopped), "{values:?}");
    }
}

#[test]
fn a_line_that_waits_stops_the_list_once_it_is_marked() {
    for (values, is_stopped) in [(["yes", "no", "yes"], true), (["yes", "yes", "yes"], false)] {
        let objections = with_column("Approved", values, &[]).statuses.objections(|_| Standing::Open);

        assert_eq!(objections.len(), usize::from(is_stopped), "{values:?}");
    }
}

#[test]
fn a_condition_selects_lines_and_the_footer_still_counts_all() {
    for (conditions, lines) in [
        (vec![("status", "approved")], vec![2]),
        (vec![("Status", "Approved"), ("D", "")], vec![2, 4]),
        (vec![("status", "(filled)")], vec![2, 3]),
        (vec![("status", "*"), ("id", "p1")], vec![3]),
    ] {
        let list = with_column("Status", ["Approved", "Draft", ""], &conditions).list;

        assert_eq!(Vec::from_iter(list.lines.iter().map(|line| line.number)), lines);
        assert!(list.lines.iter().all(|line| line.request.is_ok()));
    }
}

fn with_column(name: &str, values: [&str; 3], conditions: &[(&str, &str)]) -> Reading {
    let rows = values.iter().enumerate().map(|(at, value)| {
        format!(
            "p{at};{};2;{value}
",
            to(3)
        )
    });
    let text = format!(
        "id;address;amount;{name}
{}Total;;6;
",
        String::from_iter(rows)
    );
    let conditions = conditions.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect();
    let options = Options { conditions, ..Options::default() };
    read(text.as_bytes(), "desk", Network::Simnet, &options, &Choice::default()).unwrap()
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
