//! Tests `igra show statement` if only a member whose ledger is behind knows the ids. The members are scripted, to fix the lag.

use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering},
};

use axum::{Json, Router, extract::Query, http::Uri};
use igra_api::FeedQuery;
use serde_json::{Value, json};
use tokio::{net::TcpListener, process::Command, task::JoinSet};

/// Each payment has a page of its own, whose cursor is its index.
const IDS: [&str; 2] = ["rent", "wages"];

#[tokio::test]
async fn a_member_that_is_briefly_behind_is_waited_for() {
    let (ids, log) = statement(2).await;

    assert_eq!(ids, IDS, "{log}");
    assert!(!log.contains("! "), "{log}");
}

#[tokio::test]
async fn a_member_that_stays_behind_is_named_and_waited_for_only_once() {
    let (ids, log) = statement(usize::MAX).await;

    assert_eq!(ids, [Value::Null, Value::Null]);
    assert_eq!(log.matches("only alpha knows are missing: its ledger is final only").count(), 1, "{log}");
    assert!(log.contains("alpha may know more, so run the command again"), "{log}");
    assert!(!log.contains("only from the chain"), "{log}");
}

/// Gamma knows the payments only from the chain, and alpha is behind for `lag` requests of a page. Returns the ids in the
/// statement, and the standard error.
async fn statement(lag: usize) -> (Vec<Value>, String) {
    let (mut servers, mut igra) = (JoinSet::new(), Command::new(env!("CARGO_BIN_EXE_igra")));
    igra.args(["show", "statement", "--output", "json"]).env_clear();
    for (member, lag) in [("gamma", 0), ("alpha", lag)] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        igra.arg(format!("--url=http://{}", listener.local_addr().unwrap()));
        let pages = Arc::new(AtomicUsize::new(0));
        let routes: Router = Router::new()
            .fallback(move |uri: Uri| std::future::ready(Json(respond(member, &uri, lag, &pages))));
        servers.spawn(async move { axum::serve(listener, routes).await.unwrap() });
    }
    let done = igra.output().await.unwrap();
    assert!(done.status.success(), "{done:?}");
    let statement: Value = serde_json::from_slice(&done.stdout).unwrap();
    let ids = statement["items"].as_array().unwrap().iter().map(|item| item["id"].clone()).collect();
    (ids, String::from_utf8(done.stderr).unwrap())
}

/// `pages` counts the requests of a page with items.
fn respond(member: &str, uri: &Uri, lag: usize, pages: &AtomicUsize) -> Value {
    if uri.path() == "/v1/identity" {
        return json!({
            "member": member, "publicKey": "", "transportId": "11".repeat(32), "network": "simnet",
            "group": "22".repeat(32), "address": "", "version": "",
        });
    }
    let Query(query) = Query::<FeedQuery>::try_from_uri(uri).unwrap();
    let wants_items = query.limit != Some(0);
    let is_behind = pages.fetch_add(usize::from(wants_items), Ordering::SeqCst) < lag;
    let at: usize = query.after.map_or(0, |cursor| cursor.parse().unwrap());
    // A ledger that has reached the second of an item may still lack the item.
    let through = if is_behind { 10 } else { 100 };
    let mut page =
        json!({"items": [], "next": at.to_string(), "more": false, "gaps": [], "through": through});
    if wants_items && !is_behind {
        let mut item = json!({
            "key": format!("paid:{at}"), "kind": "paid", "time": 10 + at, "daaScore": at,
            "transaction": "ab".repeat(32),
        });
        if member == "alpha" {
            item["source"] = json!("desk");
            item["id"] = json!(IDS[at]);
        }
        page["items"] = json!([item]);
        page["next"] = json!((at + 1).to_string());
        page["more"] = json!(at + 1 < IDS.len());
    }
    page
}
