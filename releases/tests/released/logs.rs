//! Tests the audit logs and the history files of each release.

use std::path::Path;

use serde_json::{Value, json};

use crate::{frozen, member::Member};

#[test]
fn the_audit_log_in_the_store_and_its_daily_files_are_whole_and_say_the_same() {
    for release in frozen::having("member/audit") {
        let (member, folder) = (Member::of(&release), release.join("member/audit"));
        let written = daily_lines(&folder);
        let mut verify = frozen::program("igra-signer");
        verify.args(["audit", "--verify", "--output", "json", "--files"]).arg(&folder);

        let stored = lines(&frozen::output(&mut member.command(&["audit", "--output", "json"])));
        let reports = [
            member.json(&["audit", "--verify"]),
            serde_json::from_str(&frozen::output(&mut verify)).unwrap(),
        ];

        // The files may lack the last entries, which the next start adds.
        frozen::assert_kept(&json!(written), &json!(stored[..written.len()]), &format!("{release:?}"));
        let closed = member.answers["events"].get("expired").map(|_| "closed");
        for fact in ["policy", "taken", "refused", "approved", "final", "cancelled"].into_iter().chain(closed)
        {
            assert!(written.iter().any(|entry| entry["fact"] == fact), "{release:?}: {fact}");
        }
        for (report, entries) in reports.iter().zip([stored, written]) {
            let newest = json!({"number": entries.len(), "hash": entries.last().unwrap()["hash"]});
            frozen::assert_kept(&json!({"flaws": [], "newest": newest}), report, "audit --verify");
        }
    }
}

#[test]
fn a_history_file_tells_a_new_volume_what_was_cancelled() {
    for release in frozen::having("history.jsonl") {
        let member = Member::with_new_volume(&release);
        let _running = member.start();

        let mut import = member.command(&["predecessor", "cancelled", "--reason", "a test"]);
        frozen::output(import.arg(release.join("history.jsonl")));

        for id in ["cancelled", "cancelled-and-closed"] {
            let key = member.answers["events"][id]["answer"]["event"].as_str().unwrap();
            let (_, event) = member.ask(&format!("GET /v1/events/{key}"), "");
            assert_eq!(event["denial"]["code"], "cancelled", "{release:?}: {id}: {event}");
        }
    }
}

#[test]
fn a_store_tells_the_events_that_its_history_file_has() {
    for release in frozen::having("history.jsonl") {
        let member = Member::of(&release);
        let _running = member.start();

        let told = frozen::output(&mut member.command(&["successor", "history", "--incomplete"]));

        let (old, new) = (lines(&frozen::text(&release.join("history.jsonl"))), lines(&told));
        assert!(old.iter().any(|line| line["kind"] == "pay"));
        for line in old.iter().filter(|line| line.get("event").is_some()) {
            let same = new.iter().find(|new| new["event"] == line["event"]).unwrap_or(&Value::Null);
            frozen::assert_kept(line, same, &format!("{release:?}"));
        }
    }
}

fn daily_lines(folder: &Path) -> Vec<Value> {
    let mut files: Vec<_> = folder.read_dir().unwrap().map(|entry| entry.unwrap().path()).collect();
    files.sort();
    files.iter().flat_map(|file| lines(&frozen::text(file))).collect()
}

fn lines(text: &str) -> Vec<Value> {
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}
