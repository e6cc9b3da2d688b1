//! An audit entry as one line of JSON: in the copies of the log, and as `igra-signer audit --output json` prints it.

use igra_core::{
    ApproverKey, AuditEntry, AuditFact, AuditHash, Consolidate, Family, FeeWindow, InternalRules, Journal,
    Policy, RequestRules, SourceName, SourceRules, SourceSettings, Verdict, VerifiedEvent, Volume,
    VolumeScope, VolumeWindow,
};
use igra_group::{Network, Sompi};
use igra_tx::{FeeLimits, Script};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::{
    date::{day, time},
    events::Submission,
};

/// The format of the lines. If you change a field, raise this number, and let [`Line::read`] rebuild the lines of each
/// earlier format. Otherwise old lines look as if somebody had changed them.
pub const FORMAT: u32 = 1;

const PAGE: usize = 256;

/// One audit entry as a JSON line. The fields are for people. `bytes` is the stored entry, and `hash` is its hash.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    /// The [`FORMAT`] of the program that wrote the line.
    pub format: u32,
    /// The entry's number in the log, counted from 1.
    pub entry: u64,
    /// In UTC. None if the entry cannot be read.
    pub time: Option<String>,
    /// The name of the fact, or `unreadable`.
    pub fact: String,
    #[serde(flatten)]
    pub details: Map<String, Value>,
    /// The hash of the previous entry, or all zeros in the first one. None if the entry cannot be read.
    pub before: Option<AuditHash>,
    /// The hash of the stored entry. The next line has it as `before`.
    pub hash: AuditHash,
    /// The stored entry, in hex.
    pub bytes: String,
}

impl Line {
    /// Builds the line for the stored entry `value`, whose number is `place`.
    pub fn of(place: u64, value: &[u8]) -> Self {
        let entry = AuditEntry::read(value);
        let details = entry.as_ref().map(|entry| details(&entry.fact));
        Self {
            format: FORMAT,
            entry: place,
            time: entry.as_ref().map(|entry| time(entry.utc)),
            fact: entry.as_ref().map_or("unreadable", |entry| entry.fact.as_str()).to_owned(),
            details: details.unwrap_or_default(),
            before: entry.map(|entry| entry.before),
            hash: AuditHash::of(value),
            bytes: hex::encode(value),
        }
    }

    /// Parses a line of a file, and returns the entry's number and its stored bytes. None if the text is not such a
    /// line, or if its fields do not match its bytes. The fields of another [`FORMAT`] cannot be checked, so they fail.
    pub fn read(text: &str) -> Option<(u64, Vec<u8>)> {
        // Unlike a JSON value, which keeps the last, a YAML value refuses a key that occurs twice.
        let fields: serde_yaml::Value = serde_json::from_str(text).ok()?;
        let (entry, value) = (fields["entry"].as_u64()?, hex::decode(fields["bytes"].as_str()?).ok()?);
        (fields == serde_yaml::to_value(Self::of(entry, &value)).ok()?).then_some((entry, value))
    }
}

/// One page of lines from entry `next` up to at most `newest`, and the next entry's number. None if there is no entry.
pub(super) fn page(journal: &dyn Journal, next: u64, newest: u64) -> Option<(Vec<u8>, u64)> {
    let rows = journal.rows_from(Family::Audit, &AuditEntry::key(next), PAGE);
    let places =
        rows.into_iter().map(|(key, value)| (key.try_into().map_or(u64::MAX, u64::from_be_bytes), value));
    let (mut lines, mut after) = (Vec::new(), next);
    for (place, value) in places.take_while(|(place, _)| *place <= newest) {
        serde_json::to_writer(&mut lines, &Line::of(place, &value)).expect("the keys of a line are texts");
        lines.push(b'\n');
        after = place + 1;
    }
    (!lines.is_empty()).then_some((lines, after))
}

fn details(fact: &AuditFact<'_>) -> Map<String, Value> {
    let details = match fact {
        AuditFact::Policy { network, rules } => {
            json!({"policyDigest": rules.digest(), "network": network, "rules": rules_in_json(*network, rules)})
        }
        AuditFact::Taken { event, from, verdict } => {
            let (verdict, denial) = match verdict {
                Some(Verdict::Allow) => (Some("allow"), None),
                Some(Verdict::Hold { denial, .. }) => (Some("hold"), Some(denial)),
                Some(Verdict::Deny { denial }) => (Some("deny"), Some(denial)),
                None => (None, None),
            };
            json!({
                "event": event.payment.event, "from": from, "verdict": verdict, "denial": denial,
                "asked": asked(event),
            })
        }
        AuditFact::Refused { event, denial } => {
            json!({"event": event.payment.event, "denial": denial, "asked": asked(event)})
        }
        AuditFact::Approved { kind, events, proposal, promise, signed } => json!({
            "kind": kind, "events": events, "proposal": proposal, "promise": promise, "signed": signed,
        }),
        AuditFact::Signed { proposal } => json!({"proposal": proposal}),
        AuditFact::Assembled { events, proposal, transaction } => {
            json!({"events": events, "proposal": proposal, "transaction": transaction})
        }
        AuditFact::Accepted { events, transaction, daa_score } => {
            json!({"events": events, "transaction": transaction, "daaScore": daa_score})
        }
        AuditFact::TakenBack { events, transaction } => json!({"events": events, "transaction": transaction}),
        AuditFact::Final { kind, events, transaction } => {
            json!({"kind": kind, "events": events, "transaction": transaction})
        }
        AuditFact::Closed { event, denial } => json!({"event": event, "denial": denial}),
        AuditFact::Deposited { transaction, amount } => {
            json!({"transaction": transaction, "amountSompi": sompi(*amount)})
        }
        AuditFact::Cancelled { event, by } => json!({"event": event, "by": by}),
        AuditFact::Halted { halt } => json!({"cause": halt.cause, "text": halt.text}),
        AuditFact::Intervened { intervention: done } => {
            json!({"kind": done.kind, "about": done.about, "reason": done.reason})
        }
        AuditFact::Quarantined { cause } => json!({"cause": cause}),
        AuditFact::QuarantineLeft | AuditFact::PaymentsEnded | AuditFact::PredecessorMoved => json!({}),
        AuditFact::PolicySigned { signature } => json!({"signedPolicy": signature}),
        AuditFact::BaselineMoved { hash } => json!({"policyHash": hash}),
        AuditFact::Ruled { by, hash, ruling } => json!({"by": by, "rulingHash": hash, "ruling": ruling}),
        AuditFact::LogCut { member, had, has } => json!({"member": member, "had": had, "has": has}),
        AuditFact::OwnLogCut { had, has } => json!({"had": had, "has": has}),
        AuditFact::RefusedMore { source, day: since, count } => {
            json!({"source": source, "day": day(*since), "count": count})
        }
    };
    match details {
        Value::Object(details) => details,
        _other => Map::new(),
    }
}

/// The request or the message with its signatures, as clients write it. A message also gets the payment that it names.
fn asked(event: &VerifiedEvent) -> Value {
    let submission = Submission::from_evidence(&event.evidence.bytes).ok();
    if let Some(Submission::Request(request)) = submission {
        return json!(request);
    }
    let mut asked = json!({
        "source": event.source, "script": hex::encode(&event.payment.recipient.bytes),
        "amountSompi": sompi(event.payment.amount), "memo": event.memo,
    });
    extend(&mut asked, json!(submission));
    asked
}

/// Takes the policy apart without `..`, so that no rule can be left out.
fn rules_in_json(network: Network, rules: &Policy) -> Value {
    let Policy {
        amount_min,
        amount_max,
        volumes,
        allow,
        sources,
        fee,
        batch,
        replace_after,
        internal,
        requests,
        anyone,
        deny,
        // The settings of their sources show them.
        exits: _,
        lanes: _,
        settings,
        restrictions,
        people,
        names,
    } = rules;
    let address = |script: &Script| script.to_address(network).unwrap_or_else(|| hex::encode(&script.bytes));
    let source = |(name, rules): (&SourceName, &SourceRules)| {
        let SourceRules { deadline_seconds, most_waiting } = rules;
        let mut source = json!({"deadlineSeconds": deadline_seconds, "maxWaiting": most_waiting});
        // Entries of earlier versions do not say who may ask for payments. Their lines stay as they were.
        if let Some(RequestRules { approvers, approvals, trust_ingress }) = requests.get(name) {
            source["approvers"] = approvers.iter().map(|(name, key)| (name.clone(), approver(key))).collect();
            source["approvals"] = json!(approvals);
            source["trustIngress"] = json!(trust_ingress);
        }
        if let Some(SourceSettings(json)) = settings.get(name) {
            extend(&mut source, serde_json::from_str(json).unwrap_or_default());
        }
        (name.0.clone(), source)
    };
    let FeeLimits { max_sompi_per_gram, max } = fee;
    let InternalRules { consolidate, successor, fees: FeeWindow { max: max_fees, seconds } } = internal;
    let consolidate = consolidate.as_ref().map(|Consolidate { coins, max_sompi_per_gram }| {
        json!({"coins": coins, "maxSompiPerGram": max_sompi_per_gram})
    });
    let mut rules = json!({
        "amountMinSompi": sompi(*amount_min),
        "amountMaxSompi": amount_max.map(sompi),
        "volumes": volumes.iter().map(volume).collect::<Vec<_>>(),
        "allow": allow.iter().map(address).collect::<Vec<_>>(),
        "sources": sources.iter().map(source).collect::<Map<_, _>>(),
        "fee": {"maxSompiPerGram": max_sompi_per_gram, "maxSompi": sompi(*max)},
        "batch": {"most": batch.most, "waitMs": batch.wait},
        "replaceAfterMs": replace_after,
        "consolidate": consolidate,
        "successor": successor.as_ref().map(address),
        "internalFees": {"maxSompi": sompi(*max_fees), "windowSeconds": seconds},
    });
    if *anyone || !deny.is_empty() {
        extend(&mut rules, json!({"anyone": anyone, "deny": deny.iter().map(address).collect::<Vec<_>>()}));
    }
    if !restrictions.is_empty() {
        extend(&mut rules, json!({"restrictions": restrictions, "people": people}));
    }
    if !names.is_empty() {
        rules["names"] = names.iter().map(|(to, name)| (name.clone(), address(to))).collect();
    }
    rules
}

fn extend(object: &mut Value, more: Value) {
    if let (Value::Object(fields), Value::Object(more)) = (object, more) {
        fields.extend(more);
    }
}

fn approver(key: &ApproverKey) -> Value {
    match key {
        ApproverKey::Schnorr(key) => json!({"scheme": "schnorr", "publicKey": key}),
        ApproverKey::Ed25519(key) => json!({"scheme": "ed25519", "publicKey": key}),
    }
}

fn volume(volume: &Volume) -> Value {
    let Volume { window, limit, scope } = volume;
    let seconds = match window {
        VolumeWindow::Rolling { seconds } => json!(seconds),
        VolumeWindow::UtcDay => json!("utcDay"),
    };
    let scope = match scope {
        VolumeScope::Group => json!("group"),
        VolumeScope::Source(name) => json!({"source": name}),
        VolumeScope::Destination => json!("destination"),
    };
    json!({"windowSeconds": seconds, "maxSompi": sompi(*limit), "scope": scope})
}

/// As text, because some programs cannot hold such large numbers exactly.
fn sompi(amount: Sompi) -> String {
    amount.0.to_string()
}
