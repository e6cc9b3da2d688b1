//! Tests JSON-RPC: batches, mistakes in envelopes, and roles.

use super::*;
use crate::ledger::tests::member::Member;

#[tokio::test]
async fn each_call_of_a_batch_gets_its_own_answer() {
    let batch = json!([
        call("signing_event.submit", event("a", json!(5 * KAS))),
        call("signing_event.submit", json!([event("b", json!(5_000 * KAS))])),
        call("signing_event.submit", json!({})),
        call("pay", json!({})),
        7,
    ]);

    let answers = ask(&open().await, None, batch).await;

    assert_eq!((&answers[0]["id"], &answers[0]["result"]["state"]), (&json!("x"), &json!("verified")));
    assert_eq!(answers[1]["error"]["data"]["details"]["rule"], "amount.max");
    assert_eq!([1, 2, 3, 4].map(|at| answers[at]["error"]["code"].clone()), [-32000, -32602, -32601, -32600]);
}

#[tokio::test]
async fn a_notification_is_carried_out_and_not_answered() {
    let api = open().await;
    let notification =
        json!([{"jsonrpc": "2.0", "method": "signing_event.submit", "params": event("a", json!(5 * KAS))}]);

    let answer = http::send(api.address, Method::POST, "/rpc", &[], &notification.to_string()).await;

    assert_eq!(answer.status, StatusCode::NO_CONTENT);
    assert_eq!(api.post(event("a", json!(5 * KAS)).to_string()).await.0, StatusCode::OK);
}

#[tokio::test]
async fn a_full_batch_with_long_memos_is_accepted_and_a_longer_or_broken_one_is_not() {
    let api = open().await;
    let long = call("signing_event.submit", with("memo", "\"".repeat(1024).into()).parse().unwrap());
    assert_eq!(ask(&api, None, json!(vec![&long; 64])).await[63]["result"]["state"], "verified");
    for (body, code) in
        [(json!(vec![&long; 65]).to_string(), -32600), ("[]".to_owned(), -32600), ("{".to_owned(), -32700)]
    {
        assert_eq!(ask(&api, None, body).await["error"]["code"], code);
    }
}

#[tokio::test]
async fn a_relayer_learns_the_validators_but_reads_no_events() {
    let api = serve(tokens(), often()).await;
    let example: Value = include_str!("../../../../docs/examples/warp.json").parse().unwrap();
    let batch = json!([
        call("hyperlane.validators_and_threshold", json!({"message": example["hyperlane"]["message"]})),
        call("hyperlane.delivered", json!({"messageId": "00".repeat(32)})),
        call("events.status", json!({"event": "00".repeat(32)})),
        call(
            "hyperlane.taken",
            json!({"route": {"origin": 1, "sender": "00".repeat(32), "destination": 7}, "fromNonce": 0})
        ),
    ]);

    let answers = ask(&api, Some(SUBMIT), batch).await;

    assert_eq!(answers[0]["result"]["threshold"], 2);
    assert_eq!(answers[1]["result"]["delivered"], false);
    assert_eq!(answers[2]["error"]["data"]["details"]["role"], "read");
    assert_eq!(answers[3]["error"]["data"]["code"], "unknown_route");
}

#[tokio::test]
async fn a_relayer_may_ask_for_a_proof_and_an_unknown_message_has_none() {
    let (member, api) = (Member::new(), api(tokens()).await);
    let served =
        serve_api(Api { handle: api.handle.clone().with_ledger(&member.ledger), ..api }, often()).await;

    let answer =
        ask(&served, Some(SUBMIT), call("hyperlane.proof", json!({"messageId": "00".repeat(32)}))).await;

    assert_eq!(answer["error"]["data"]["code"], "unknown_event");
}

fn call(method: &str, params: Value) -> Value {
    json!({"jsonrpc": "2.0", "id": "x", "method": method, "params": params})
}

async fn ask(api: &Served, token: Option<&str>, body: impl ToString) -> Value {
    api.send(Method::POST, "/rpc", token, &body.to_string()).await.json()
}
