//! Follows a member's audit log, which shows the order of its stops and its signatures.

use serde_json::Value;

use crate::{ApiClient, Signer};

/// The entries about stops and signatures, from all disks that the member has had.
#[derive(Default)]
pub(super) struct AuditLog {
    pub facts: Vec<Fact>,
    /// The number of the last entry that was read from the present disk.
    last_read: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Fact {
    /// The member has approved a payment of the requests with these event keys. The group's quorum is its threshold, so
    /// the approval contains the partial signature.
    Approved(Vec<String>),
    /// It has stored a stop. A veto or freeze has a hash.
    Stopped(Stop, Option<String>),
    /// Its policy lifts the vetoes and freezes with these hashes.
    Lifted(Vec<String>),
    Resumed,
    LostDisk,
}

/// A cancel or veto with its event key, or a freeze or halt with its reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Stop {
    Cancel(String),
    Veto(String),
    Freeze(String),
    Halt(String),
}

impl AuditLog {
    /// Reads the new entries, unless the member does not respond.
    pub(super) async fn read(&mut self, api: &ApiClient) {
        loop {
            let Ok(page) = api.get(&format!("/v1/audit?after={}", self.last_read)).await else { return };
            let entries = page.body["entries"].as_array().map_or(&[][..], Vec::as_slice);
            entries.iter().for_each(|entry| self.add(&entry["line"]));
            if entries.is_empty() || page.body["next"].is_null() {
                return;
            }
        }
    }

    /// Reads the last entries from the disk of a killed member, before that disk is deleted.
    pub(super) async fn read_before_loss(&mut self, signer: &Signer) {
        // A member that was killed during its first start has no database.
        let printed = signer.command(&["audit", "--output", "json"]).await.unwrap_or_default();
        for line in printed.lines().filter_map(|line| line.parse::<Value>().ok()) {
            self.add(&line);
        }
        self.facts.push(Fact::LostDisk);
        self.last_read = 0;
    }

    /// Whether the member has ever signed a payment of this request.
    pub(super) fn has_approved(&self, key: &str) -> bool {
        self.facts.iter().flat_map(Fact::approved).any(|approved| approved == key)
    }

    fn add(&mut self, line: &Value) {
        let Some(number) = line["entry"].as_u64().filter(|number| *number > self.last_read) else { return };
        self.last_read = number;
        self.facts.extend(Fact::of(line));
    }
}

impl Fact {
    /// The event keys of the requests whose payment this entry approves.
    pub(super) fn approved(&self) -> &[String] {
        if let Self::Approved(keys) = self { keys } else { &[] }
    }

    fn of(line: &Value) -> Option<Self> {
        let stop = &line["ruling"]["says"]["stop"];
        Some(match line["fact"].as_str()? {
            "approved" if line["kind"] == "pay" => Self::Approved(texts(&line["events"])),
            "cancelled" => Self::Stopped(Stop::Cancel(text(&line["event"])?), None),
            "ruled" => {
                let freeze = Stop::Freeze(text(&stop["reason"])?);
                Self::Stopped(text(&stop["event"]).map_or(freeze, Stop::Veto), text(&line["rulingHash"]))
            }
            "halted" => {
                // The member puts the caller's name before the reason.
                let reason = line["text"].as_str()?.rsplit(": ").next()?;
                Self::Stopped(Stop::Halt(reason.to_owned()), None)
            }
            "intervened" if line["kind"] == "halt_cleared" => Self::Resumed,
            "policy" => Self::Lifted(texts(&line["rules"]["restrictions"]["lifted"])),
            _ => return None,
        })
    }
}

impl Stop {
    /// Whether it forbids paying the request with this event key.
    pub(super) fn covers(&self, key: &str) -> bool {
        match self {
            Self::Cancel(own) | Self::Veto(own) => own == key,
            Self::Freeze(_) | Self::Halt(_) => true,
        }
    }
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(str::to_owned)
}

fn texts(value: &Value) -> Vec<String> {
    value.as_array().into_iter().flatten().filter_map(text).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn stops_and_approvals_of_payments_are_kept_once() {
        let ruled = |entry: u64, says: Value| json!({"entry": entry, "fact": "ruled", "rulingHash": "h", "ruling": {"says": says}});
        let lines = [
            json!({"entry": 1, "fact": "approved", "kind": "pay", "events": ["k"]}),
            json!({"entry": 2, "fact": "approved", "kind": "void", "events": ["k"]}),
            ruled(3, json!({"yes": {"event": "k"}})),
            ruled(4, json!({"stop": {"reason": "stop 1", "event": "k"}})),
            ruled(5, json!({"stop": {"reason": "stop 2", "event": null}})),
            json!({"entry": 6, "fact": "halted", "text": "the caller: stop 3"}),
            json!({"entry": 7, "fact": "intervened", "kind": "halt_cleared"}),
            json!({"entry": 8, "fact": "policy", "rules": {"restrictions": {"lifted": ["h"]}}}),
        ];
        let mut log = AuditLog::default();

        lines.iter().chain(&lines).for_each(|line| log.add(line));

        let expected = [
            Fact::Approved(vec!["k".to_owned()]),
            Fact::Stopped(Stop::Veto("k".to_owned()), Some("h".to_owned())),
            Fact::Stopped(Stop::Freeze("stop 2".to_owned()), Some("h".to_owned())),
            Fact::Stopped(Stop::Halt("stop 3".to_owned()), None),
            Fact::Resumed,
            Fact::Lifted(vec!["h".to_owned()]),
        ];
        assert_eq!(log.facts, expected);
    }
}
