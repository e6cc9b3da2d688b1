//! Tests that every frozen store opens with all that was in it.

use std::sync::Arc;

use igra_config::PolicyFile;
use igra_core::{
    Coordinator, Family, Journal, Millis, Now, Records, Step, StoreWarnings, Timing, UnixSeconds,
};
use igra_signer::{
    api::{EventAnswer, Identity},
    node::policy_of,
    store::{self, Store},
};
use serde_json::{Value, json};

use crate::{frozen, member::Member};

/// The id of each event, its state in a signer without node and peers, its KAS, and the code of its denial. Only a note
/// stays of a closed event, and it has no amount. A store has one of the last two.
const EVENTS: [(&str, &str, Option<u64>, Option<&str>); 10] = [
    ("paid", "paid", Some(5), None),
    ("settled", "accepted", Some(7), None),
    ("submitted", "assembled", Some(11), None),
    ("approved", "signed", Some(60), None),
    ("waiting", "verified", Some(903), None),
    ("held", "held", Some(1_999), Some("volume_exceeded")),
    ("cancelled", "denied", Some(904), Some("cancelled")),
    ("cancelled-and-closed", "denied", None, Some("cancelled")),
    ("expired", "held", None, Some("history_missing")),
    ("voided", "void", Some(901), None),
];

const OF_THE_REQUEST: [&str; 3] = ["source", "id", "memo"];
/// The fields that only a running signer adds, from its ledger.
const OF_THE_LEDGER: [&str; 2] = ["outputIndex", "rejected"];

#[test]
fn every_event_is_as_its_program_left_it() {
    for release in frozen::having("member") {
        let member = Member::of(&release);
        let (core, identity, _) = restored(&member);
        let events =
            Vec::from_iter(EVENTS.into_iter().filter(|(id, ..)| member.answers["events"].get(id).is_some()));
        assert_eq!(events.len(), EVENTS.len() - 1, "{release:?}");
        let accepted_at = |id: &str| member.answers["events"][id]["answer"]["acceptedDaa"].as_u64();
        let depths = member.config.group().unwrap().depths();
        let mut tips = Vec::new();
        for (id, mut state, kas, denial) in events {
            let (old, place) = (&member.answers["events"][id]["answer"], format!("{release:?}: {id}"));
            let session = core.session(&old["event"].as_str().unwrap().parse().unwrap()).expect(&place);

            let new = serde_json::to_value(EventAnswer::new(session, &identity)).unwrap();

            let mut old = facts(old);
            old.as_object_mut().unwrap().retain(|field, _| !OF_THE_LEDGER.contains(&field.as_str()));
            // Without a node, the early releases showed the depth 0, and so took `settled` back. It counts from the last block.
            if let Some(accepted) = accepted_at(id) {
                let depth = new["depth"].as_u64().expect(&place);
                let is_settled = depth >= depths.settled || old["state"] == "settled";
                state = if id == "settled" && is_settled { "settled" } else { state };
                (old["depth"], old["state"]) = (json!(depth), json!(state));
                tips.push(accepted + depth);
            }
            let amount = kas.map(|kas| (kas * 100_000_000).to_string());
            let found = json!([new["state"], new["amountSompi"], new["denial"]["code"]]);
            assert_eq!(found, json!([state, amount, denial]), "{place}");
            // Only a running signer has the request of an event that has ended.
            if ["paid", "void"].contains(&state) {
                old.as_object_mut().unwrap().retain(|field, _| !OF_THE_REQUEST.contains(&field.as_str()));
            }
            // Until its node is synced, a signer cannot rule out that the request was paid in a gap. It has the note.
            if id == "expired" {
                let notes = json!(core.closed_events(None, 100));
                assert!(notes.to_string().contains(old["event"].as_str().unwrap()), "{place}: {notes}");
                old.as_object_mut().unwrap().retain(|field, _| field != "state" && field != "denial");
            }
            frozen::assert_kept(&old, &new, &place);
        }
        tips.dedup();
        let last_payment = accepted_at("settled").unwrap();
        assert!(
            matches!(tips[..], [tip] if (last_payment..last_payment + depths.final_).contains(&tip)),
            "{tips:?}"
        );
    }
}

#[test]
fn no_store_has_a_fault() {
    for release in frozen::having("member") {
        let report = Member::of(&release).json(&["debug", "verify-database"]);

        assert_eq!(report["faults"], json!([]), "{release:?}");
        assert!(report["rows"]["approval"].as_u64() >= Some(4), "{release:?}: {report}");
    }
}

#[test]
fn a_signer_starts_on_every_store_and_does_not_pay_again() {
    for release in frozen::having("member") {
        let member = Member::of(&release);
        let paid = &member.answers["events"]["paid"];
        let _running = member.start();

        let (status, receipt) = member.ask("POST /v1/events", &paid["request"].to_string());

        assert_eq!((status, &receipt["state"]), (200, &json!("paid")), "{release:?}: {receipt}");
        let (_, event) = member.ask(&format!("GET /v1/events/{}", receipt["event"].as_str().unwrap()), "");
        assert_eq!(event["transaction"], paid["answer"]["transaction"], "{release:?}");
        for field in
            OF_THE_REQUEST.into_iter().chain(OF_THE_LEDGER).filter(|field| !paid["answer"][field].is_null())
        {
            assert_eq!(event[field], paid["answer"][field], "{release:?}: {field}");
        }
        let (_, group) = member.ask("GET /v1/group", "");
        assert_eq!((&group["halt"], &group["quarantine"]), (&Value::Null, &Value::Null), "{release:?}");
        // Members count each other's approvals only if their digests of the configuration are the same.
        for field in ["configDigest", "promise", "finalEvents", "interventions"] {
            let old = member.answers["group"].get(field).expect(field);
            frozen::assert_kept(old, &group[field], &format!("{release:?}: {field}"));
        }
        assert_eq!(member.ask("GET /v1/identity", "").1["address"], member.answers["identity"]["address"]);
    }
}

#[test]
fn a_signer_starts_on_every_saved_database_in_quarantine_and_knows_its_payments_and_cancels() {
    for release in frozen::having("saved") {
        let member = Member::with_saved_database(&release);
        assert_eq!(member.json(&["debug", "verify-database"])["faults"], json!([]), "{release:?}");

        let _running = member.start();

        let (_, group) = member.ask("GET /v1/group", "");
        assert_eq!(group["quarantine"]["causes"], json!(["backup"]), "{release:?}");
        let old = |id: &str| member.answers["events"][id]["answer"].clone();
        let new =
            |id: &str| member.ask(&format!("GET /v1/events/{}", old(id)["event"].as_str().unwrap()), "").1;
        assert_eq!(new("paid")["state"], "paid", "{release:?}");
        assert_eq!(new("paid")["transaction"], old("paid")["transaction"], "{release:?}");
        for id in ["cancelled", "cancelled-and-closed"] {
            assert_eq!(new(id)["denial"]["code"], "cancelled", "{release:?}: {id}");
        }
    }
}

#[test]
fn the_version_in_which_records_are_written_has_a_frozen_store() {
    let members: Vec<Member> = frozen::having("member").iter().map(|release| Member::of(release)).collect();
    let version_of = |member: &Member| {
        let rows = Store::open_read_only(&member.store()).unwrap().rows_from(Family::Meta, &[], 100);
        rows.into_iter().map(|(_, value)| value[0]).max()
    };
    let versions: Vec<Option<u8>> = members.iter().map(version_of).collect();

    let (_, _, first_step) = restored(&members[0]);

    let written = first_step.writes.iter().filter(|row| row.family == Family::Meta);
    let today =
        written.filter_map(|row| Some(row.value.as_ref()?[0])).max().expect("a start writes its epoch");
    assert!(
        versions.contains(&Some(today)),
        "releases/README.md says how to freeze a store of version {today}"
    );
}

/// Restores the core at the moment when the store was frozen, so that no deadline has passed since.
fn restored(member: &Member) -> (Coordinator, Identity, Step) {
    let (config, group) = (&member.config, member.config.group().unwrap());
    let me = group.index_by_name(&config.member).unwrap();
    let own = store::Identity::of(&group, me, config.volume_id.clone()).unwrap();
    let store = Store::open(&member.store(), &own).unwrap();
    assert_eq!(store.warnings(), StoreWarnings::default());
    let records = Records::load(Arc::new(store)).unwrap();
    let policy = policy_of(&PolicyFile::load(&config.policy_file).unwrap(), &group).unwrap();
    let second = Millis(1_000);
    let timing =
        Timing { view_timeout: second, view_timeout_cap: second, rank_delay: second, catch_up: second };
    let now = Now { monotonic: Millis(0), utc: UnixSeconds(member.answers["utc"].as_u64().unwrap()) };
    let identity = Identity::new(&group, me).unwrap();
    let (core, step) =
        Coordinator::restore(group, me, policy, timing, records, StoreWarnings::default(), now);
    (core, identity, step)
}

/// An answer without its sentences for people, and without the fields that the release did not know.
fn facts(answer: &Value) -> Value {
    let mut facts = answer.as_object().unwrap().clone();
    facts.retain(|field, value| !value.is_null() && !["explanation", "blocked"].contains(&field.as_str()));
    if let Some(Value::Object(denial)) = facts.get_mut("denial") {
        denial.retain(|field, _| field == "code");
    }
    facts.into()
}
