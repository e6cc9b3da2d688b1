//! What the members tell the operator about a PaymentRequest, without taking it.

use std::time::UNIX_EPOCH;

use igra_config::{ApiSource, SourceRule};
use igra_devnet::http_client;
use serde_json::{Value, json};

use crate::world::{AMOUNT, Plan, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_paid_request_is_shown_after_its_source_was_renamed_and_only_a_sure_member_rules_one_out() {
    let mut world = World::start(Plan::default()).await;
    let now = UNIX_EPOCH.elapsed().unwrap().as_secs();
    let request = |id: &str, deadline: u64| {
        let mut request = world.request(id, AMOUNT);
        request["deadline"] = deadline.into();
        request
    };
    let (paid, other) = (request("paid", now + 3_600), request("paid", now + 7_200));
    let (unpaid, late) = (request("unpaid", now + 3_600), request("late", now - 3_600));
    assert!(world.fleet.signers[0].api.post_event(&paid).await.unwrap().status.is_success());
    let transaction = world.paid_at("paid", 0).await;
    assert_eq!(look(&world, &paid).await, (403, json!("forbidden")), "its source needs a token");

    let renamed = vec![SourceRule::new("books", ApiSource::open())];
    world.fleet.change_policy(|policy| policy.sources.clone_from(&renamed)).unwrap();

    until_look(&world, &paid, (200, "paid")).await;
    assert_eq!(look(&world, &other).await, (409, json!("event_replayed")));
    assert_eq!(look(&world, &unpaid).await, (404, json!("unknown_event")));
    assert_eq!(look(&world, &late).await, (422, json!("deadline_passed")));
    let forbid = ["forbid", "--reason", "anna: paid in cash", &World::key("unpaid")];
    world.fleet.signers[0].command(&forbid).await.unwrap();
    assert_eq!(look(&world, &unpaid).await, (404, json!("unknown_event")), "a restore could undo the order");

    // A member in quarantine may have forgotten an approval.
    world.fleet.signers[1].stop().await.unwrap();
    world.fleet.signers[2].stop().await.unwrap();
    world.fleet.signers[0].stop().await.unwrap();
    std::fs::write(world.fleet.signers[0].data_dir.join("store/BACKUP"), "").unwrap();
    world.fleet.signers[0].start().unwrap();
    world.until_group(0, |group| group["nodeSynced"] == true).await;
    assert_eq!(look(&world, &late).await, (404, json!("unknown_event")));
    assert_eq!(look(&world, &paid).await, (200, json!("paid")));
    world.paid_once(&[transaction]).await;
    world.stop().await;
}

async fn until_look(world: &World, request: &Value, (status, word): (u16, &str)) {
    let expected = (status, json!(word));
    let fits = async || {
        let found = look(world, request).await;
        if found == expected { Ok(()) } else { Err(format!("{found:?}")) }
    };
    world.eventually(fits).await;
}

/// The first member's status, and the state of the event or the code of the refusal.
async fn look(world: &World, request: &Value) -> (u16, Value) {
    let url = format!("http://{}/v1/signed-requests/state", world.fleet.signers[0].api.api());
    let answer = http_client().post(url).body(request.to_string()).send().await.unwrap();
    let status = answer.status().as_u16();
    let mut body: Value = answer.text().await.unwrap().parse().unwrap();
    (status, body[if status == 200 { "state" } else { "code" }].take())
}
