//! Tests that the types of `igra-api` read the responses of the last release, and those of a later version.

use igra_api::{EventAnswer, GroupAnswer, Identity, Open};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};

use crate::frozen;

#[test]
fn no_field_of_a_released_response_is_lost() {
    for release in frozen::having("names") {
        let answers = frozen::value(&release.join("answers.json"));

        assert_survives::<Identity>(&answers["identity"]);
        assert_survives::<GroupAnswer>(&answers["group"]);
        let events = answers["events"].as_object().unwrap().values().map(|event| &event["answer"]);
        events.for_each(assert_survives::<EventAnswer>);
    }
}

#[test]
fn a_halt_stays_readable_among_codes_and_fields_of_a_later_version() {
    let mut group = frozen::value(&frozen::today("releases/0.4/answers.json"))["group"].take();
    group["halt"] = json!({"cause": "meteor", "text": "a later alarm", "since": 5});
    group["members"][0]["trouble"] = json!("asleep");
    group["quarantine"] = json!({"causes": ["moon"], "since": 5, "tag": null, "missing": []});
    group["later"] = json!(1);

    let read: GroupAnswer = serde_json::from_value(group).unwrap();

    assert_eq!(read.halt.as_ref().unwrap().text, "a later alarm");
    assert_eq!(read.members[0].trouble, Some(Open::Unknown(json!("asleep"))));
    assert!(read.quarantine.is_some());
}

fn assert_survives<T: Serialize + DeserializeOwned>(response: &Value) {
    let read: T =
        serde_json::from_value(response.clone()).unwrap_or_else(|error| panic!("{error}: {response}"));
    frozen::assert_kept(response, &json!(read), "response");
}
