//! Tests JSON lines, sentences, and daily files in real directories. Also builds audit logs for the other audit tests.

use std::{borrow::Cow, fs, io::Write, os::unix::fs::symlink, path::Path, sync::Arc, time::SystemTime};

use igra_core::{
    ApproverKey, AuditCheck, AuditEntry, AuditFact, AuditHash, AuditHead, Evidence, Family, Halt, HaltCause,
    Policy, RequestRules, Row, Rows, SourceName, SourceRules, UnixSeconds, Verdict, VerifiedEvent,
};
use igra_group::{GroupId, Network, Sompi};
use igra_tx::{EventKey, Payment};
use serde_json::{Value, json};

use super::{FileLines, Files, Line, files::FilesError, in_words};
use crate::{
    disk::Room,
    events::{Approval, Request, SignedRequest},
    keys::test_keys::address,
    store::{Identity, Store},
};

/// An audit log with this many entries. The entries from `other_from` on have different content.
fn journal(entries: u64, other_from: u64) -> Rows {
    let mut before = AuditHead::EMPTY.hash;
    let entry = |number| {
        let event = EventKey::from_bytes([number as u8; 32]);
        let by = if number < other_from { "anna" } else { "bo" };
        let fact = AuditFact::Cancelled { event, by: by.into() };
        let value = AuditEntry { number, before, utc: UnixSeconds(number), fact }.encode();
        before = AuditHash::of(&value);
        ((Family::Audit, AuditEntry::key(number).to_vec()), value)
    };
    (1..=entries).map(entry).collect()
}

/// A database whose audit log has this many entries.
pub(super) async fn store(dir: &Path, entries: u64) -> Store {
    let identity = Identity {
        network: Network::Simnet,
        group: GroupId::from_bytes([7; 32]),
        member_key: "02aa".to_owned(),
        volume: None,
        terms: None,
        predecessor: None,
    };
    let store = Store::open(dir, &identity).unwrap();
    let rows = journal(entries, 9_999).into_iter();
    let rows = rows.map(|((family, key), value)| Row { family, key, value: Some(value), promise: true });
    store.commit(rows.collect()).await.unwrap();
    store
}

/// A new writer, which has the same folder for its data.
fn files(dir: &Path, journal: &Rows) -> Files {
    Files::new(dir.to_owned(), dir, Arc::new(journal.clone()))
}

/// The numbers of the entries in the files, which must be whole lines.
fn numbers(dir: &Path) -> Vec<u64> {
    FileLines::open(dir).unwrap().map(|line| line.unwrap().unwrap().0).collect()
}

/// The file of today, and the one of tomorrow if midnight is near.
fn names_of_today() -> [String; 2] {
    let now = SystemTime::now();
    [now, now + std::time::Duration::from_secs(3_600)].map(|time| {
        let date = humantime::format_rfc3339_seconds(time).to_string();
        format!("audit.{}.jsonl", &date[..10])
    })
}

#[test]
fn a_restart_continues_after_the_last_complete_line_and_removes_a_partial_one() {
    let folder = tempfile::tempdir().unwrap();
    let dir = folder.path().join("audit");
    files(&dir, &journal(600, 999)).write_up_to(600).unwrap();
    let file = super::files::files_in(&dir).unwrap().pop().unwrap();
    fs::OpenOptions::new().append(true).open(&file).unwrap().write_all(b"{\"format\":1,\"ent").unwrap();

    let mut again = files(&dir, &journal(700, 999));
    again.write_up_to(650).unwrap();
    again.write_up_to(700).unwrap();

    assert_eq!(numbers(&dir), (1..=700).collect::<Vec<_>>());
}

#[test]
fn lines_that_were_moved_away_are_not_written_again() {
    let folder = tempfile::tempdir().unwrap();
    let dir = folder.path();
    let move_away =
        || super::files::files_in(dir).unwrap().iter().for_each(|file| fs::remove_file(file).unwrap());
    files(dir, &journal(600, 999)).write_up_to(600).unwrap();
    move_away();

    let mut again = files(dir, &journal(700, 999));
    again.write_up_to(650).unwrap();
    assert_eq!(numbers(dir), (601..=650).collect::<Vec<_>>());

    move_away();
    again.write_up_to(700).unwrap();
    assert_eq!(numbers(dir), (651..=700).collect::<Vec<_>>(), "the writer still had the old file");
}

#[test]
fn lines_wait_while_the_disk_is_nearly_full() {
    let folder = tempfile::tempdir().unwrap();
    let mut files = files(folder.path(), &journal(9, 999));
    files.measure = |_| Ok(Room { free: 1 << 20, size: 1 << 30 });
    assert!(matches!(files.write_up_to(5), Err(FilesError::Room { .. })));
    assert_eq!(numbers(folder.path()), [] as [u64; 0]);

    files.measure = |_| Ok(Room { free: 1 << 29, size: 1 << 30 });
    files.write_up_to(9).unwrap();

    assert_eq!(numbers(folder.path()), (1..=9).collect::<Vec<_>>());
}

#[test]
fn a_full_disk_is_an_error_and_loses_no_line() {
    let folder = tempfile::tempdir().unwrap();
    let dir = folder.path();
    let names = names_of_today();
    for name in &names {
        if !dir.join(name).exists() && !dir.join(name).is_symlink() {
            symlink("/dev/full", dir.join(name)).unwrap();
        }
    }
    let mut files = files(dir, &journal(9, 999));
    let error = files.write_up_to(5).unwrap_err();
    assert!(
        matches!(&error, FilesError::Write { source, .. } if source.kind() == std::io::ErrorKind::StorageFull),
        "{error:?}"
    );
    assert!(files.write_up_to(7).is_err());

    for name in &names {
        // Both names are the same unless midnight is near.
        let _ = fs::remove_file(dir.join(name));
    }
    files.write_up_to(9).unwrap();

    assert_eq!(numbers(dir), (1..=9).collect::<Vec<_>>());
}

#[test]
fn after_restoring_an_older_database_the_files_have_both_logs_and_the_check_reports_it() {
    let folder = tempfile::tempdir().unwrap();
    files(folder.path(), &journal(6, 999)).write_up_to(6).unwrap();
    files(folder.path(), &journal(8, 5)).write_up_to(8).unwrap();
    assert_eq!(numbers(folder.path()), [1, 2, 3, 4, 5, 6, 5, 6, 7, 8]);
    let mut check = AuditCheck::from_the_first();
    for line in FileLines::open(folder.path()).unwrap() {
        let (place, value) = line.unwrap().unwrap();
        check.take(place, &value);
    }
    let flaws: Vec<String> = check.finish(None).iter().map(ToString::to_string).collect();
    assert_eq!(flaws[..2], ["entry 5 stands after entry 6", "entry 6 stands after entry 6"]);
}

fn taken() -> Vec<u8> {
    let approval = Approval { approver: "anna".to_owned(), signature: [5; 64] };
    let request = Request {
        source: "desk".to_owned(),
        id: "invoice-42".to_owned(),
        recipient: address(Network::Simnet, 3),
        amount: Sompi(150_000_000),
        deadline: Some(1_790_000_000),
        memo: "rent".to_owned(),
    };
    let recipient = request.check(Network::Simnet).unwrap();
    let event = VerifiedEvent {
        payment: Payment {
            event: request.event_key(Network::Simnet),
            payload: request.payload_hash(&recipient),
            recipient,
            amount: request.amount,
        },
        source: SourceName("desk".to_owned()),
        deadline: None,
        memo: request.memo.clone(),
        evidence: Evidence {
            source: SourceName("desk".to_owned()),
            bytes: SignedRequest { request, approvals: vec![approval] }.encode(),
        },
    };
    let fact = AuditFact::Taken { event: Cow::Owned(event), from: None, verdict: Some(Verdict::Allow) };
    let before = AuditHead::EMPTY.hash;
    AuditEntry { number: 1, before, utc: UnixSeconds(1_790_000_000), fact }.encode()
}

#[test]
fn a_line_shows_the_whole_signed_request_and_a_sentence_says_who_approved_it() {
    let value = taken();
    let line: Value = serde_json::to_value(Line::of(1, &value)).unwrap();
    assert_eq!((&line["time"], &line["fact"]), (&json!("2026-09-21T14:13:20Z"), &json!("taken")));
    assert_eq!(line["asked"]["amountSompi"], Sompi(150_000_000).0.to_string());
    assert_eq!(line["asked"]["approvals"][0], json!({"approver": "anna", "signature": "05".repeat(64)}));
    let words = in_words(1, &value, &[]);
    assert!(words.contains("1.5 KAS to kaspasim:") && words.ends_with("approved by anna"), "{words}");
}

#[test]
fn a_reason_cannot_forge_another_line_of_the_log() {
    let text = "anna: stop\n2026-09-21T14:13:20Z       2  the quarantine is over\u{1b}[2K".to_owned();
    let halt = Halt { cause: HaltCause::Administrator, text, since: UnixSeconds(5) };
    let fact = AuditFact::Halted { halt: Cow::Owned(halt) };
    let before = AuditHead::EMPTY.hash;
    let words = in_words(1, &AuditEntry { number: 1, before, utc: UnixSeconds(5), fact }.encode(), &[]);
    assert!(
        words.ends_with(r"anna: stop\n2026-09-21T14:13:20Z       2  the quarantine is over\u{1b}[2K"),
        "{words}"
    );
}

#[test]
fn a_policy_that_an_earlier_version_recorded_reads_with_the_digest_that_it_had() {
    let line = include_str!("tests/policy-of-version-7.json");
    let (place, value) = Line::read(line).expect("the line is as that version wrote it");
    assert_eq!(place, 1);
    assert!(
        in_words(1, &value, &[]).ends_with("policy c9e7ab870360 in force: 0 destinations; sources: desk")
    );
}

#[test]
fn the_entry_of_a_policy_says_who_may_ask_for_payments() {
    let desk = SourceName("desk".to_owned());
    let rules = SourceRules { deadline_seconds: 60, most_waiting: 10 };
    let approvers = [
        ("anna".to_owned(), ApproverKey::Schnorr("79be".to_owned())),
        ("bo".to_owned(), ApproverKey::Ed25519("1111".to_owned())),
    ];
    let requests = RequestRules { approvers: approvers.into(), approvals: 2, trust_ingress: false };
    let rules = Policy {
        sources: [(desk.clone(), rules)].into(),
        requests: [(desk, requests)].into(),
        ..Policy::default()
    };
    let fact = AuditFact::Policy { network: Network::Simnet, rules: Cow::Owned(rules) };
    let value = AuditEntry { number: 1, before: AuditHead::EMPTY.hash, utc: UnixSeconds(5), fact }.encode();

    let line = serde_json::to_value(Line::of(1, &value)).unwrap();

    let expected = json!({
        "deadlineSeconds": 60, "maxWaiting": 10, "approvals": 2, "trustIngress": false,
        "approvers": {
            "anna": {"scheme": "schnorr", "publicKey": "79be"}, "bo": {"scheme": "ed25519", "publicKey": "1111"},
        },
    });
    assert_eq!(line["rules"]["sources"]["desk"], expected);
    assert!(in_words(1, &value, &[]).ends_with("sources: desk with 2 of anna, bo"));
}

#[test]
fn a_line_whose_fields_or_bytes_were_changed_does_not_read() {
    let value = taken();
    let text = serde_json::to_string(&Line::of(1, &value)).unwrap();
    assert_eq!(Line::read(&text), Some((1, value)));
    for (from, to) in [("150000000", "950000000"), ("anna", "bert")] {
        assert!(text.contains(from));
        let changed = text.replacen(from, to, 1);
        assert_eq!(Line::read(&changed), None, "{from}");
        for format in ["\"format\":0", "\"format\":2"] {
            assert_eq!(Line::read(&changed.replacen("\"format\":1", format, 1)), None, "{from}, {format}");
        }
    }
    let at = text.find("\"bytes\":\"").unwrap() + 100;
    let flipped = [&text[..at], if &text[at..=at] == "0" { "1" } else { "0" }, &text[at + 1..]].concat();
    assert_eq!(Line::read(&flipped), None);
}

#[test]
fn a_line_with_a_false_value_before_the_true_one_does_not_read() {
    let text = serde_json::to_string(&Line::of(1, &taken())).unwrap();
    for field in ["fact", "event", "verdict", "asked", "amountSompi", "hash"] {
        let key = format!("\"{field}\":");
        assert!(text.contains(&key), "{text}");

        let doubled = text.replacen(&key, &format!("{key}\"false\",{key}"), 1);

        assert_eq!(Line::read(&doubled), None, "{field}");
    }
}

#[test]
fn a_line_whose_details_are_hidden_in_a_text_does_not_read() {
    let mut line = serde_json::to_value(Line::of(1, &taken())).unwrap();

    line["asked"] = serde_json::json!({"$serde_json::private::RawValue": line["asked"].to_string()});

    assert_eq!(Line::read(&line.to_string()), None);
}

#[test]
fn a_line_that_another_program_has_reformatted_still_reads() {
    let line = serde_json::to_value(Line::of(1, &taken())).unwrap();

    let spaced = format!("{line:#}").replace('\n', " ").replace("anna", "\\u0061nna");

    assert_eq!(Line::read(&spaced), Some((1, taken())));
}

#[test]
fn a_journal_without_entries_makes_no_lines() {
    let folder = tempfile::tempdir().unwrap();
    files(folder.path(), &Rows::new()).write_up_to(0).unwrap();
    assert_eq!(numbers(folder.path()), [] as [u64; 0]);
}

#[tokio::test]
async fn the_pages_of_a_search_have_each_wanted_entry_once() {
    let folder = tempfile::tempdir().unwrap();
    let store = store(folder.path(), 51_000).await.reader();
    let all_pages = |event, since: Option<u64>| {
        let (mut places, mut next) = (Vec::new(), Some(0));
        while let Some(after) = next {
            let found = super::Search { after, since: since.map(UnixSeconds), event, ..Default::default() }
                .page(&store)
                .unwrap();
            places.extend(found.entries.iter().map(|(place, _)| *place));
            next = found.next;
        }
        places
    };

    assert_eq!(all_pages(None, None), Vec::from_iter(1..=51_000));
    for since in [0, 1, 2, 4_096, 4_097, 51_000, 51_001] {
        assert_eq!(all_pages(None, Some(since)), Vec::from_iter(since.max(1)..=51_000));
    }
    assert_eq!(
        all_pages(Some(EventKey::from_bytes([7; 32])), None),
        Vec::from_iter((7..=51_000).step_by(256))
    );
}

#[tokio::test]
async fn a_page_ends_after_large_entries_and_goes_past_damaged_ones() {
    let folder = tempfile::tempdir().unwrap();
    let store = store(folder.path(), 20).await;
    let key = |number| AuditEntry::key(number).to_vec();
    let damaged = |number| Row {
        family: Family::Audit,
        key: key(number),
        value: Some(vec![0xff; 200_000]),
        promise: true,
    };
    store.commit([3, 4, 5, 20].map(damaged).into()).await.unwrap();
    let page = |after| {
        let search = super::Search { after, since: Some(UnixSeconds(2)), ..Default::default() };
        let found = search.page(&store.reader()).unwrap();
        (Vec::from_iter(found.entries.iter().map(|(place, _)| *place)), found.next)
    };

    assert_eq!(page(0), (vec![2, 3, 4, 5], Some(5)));
    assert_eq!(page(5), (Vec::from_iter(6..=20), None));
}
