//! Tests the routes that read the ledger: the feed's times, the provisional feed, and the deposits of an account.

use axum::http::StatusCode;
use igra_api::{FeedPage, FeedQuery};
use igra_core::UnixSeconds;
use serde_json::{Value, json};

use super::{OPEN, Served, api, often, refused, serve_api};
use crate::{
    api::{Api, error::ApiError, routes::feed},
    date::utc_now,
    keys::test_keys::group,
    ledger::tests::member::{DEPOSIT, FakeChain, Member, TIME, customers_coin},
};

#[tokio::test]
async fn a_time_in_another_unit_is_refused_and_so_is_a_future_time_beside_a_cursor() {
    let member = Member::new();
    let (served, now) = (serve(&member).await, utc_now().0);
    let cursor = served.get("/v1/feed").await.1["next"].as_str().unwrap().to_owned();
    let with_cursor = format!("/v1/feed?after={cursor}&");
    let refused_field = async |path: &str, since: u64| {
        let (status, body) = served.get(&format!("{path}since={since}")).await;
        (status != StatusCode::OK).then(|| refused(&body).1.unwrap())
    };

    for path in ["/v1/feed?", &with_cursor, "/v1/audit?"] {
        for since in [now * 1_000, now * 1_000_000, now * 1_000_000_000, u64::MAX] {
            assert_eq!(refused_field(path, since).await.as_deref(), Some("since"), "{path}{since}");
        }
        assert_eq!(refused_field(path, now + 60).await, None);
    }
    for since in [now + 3_600, u32::MAX.into()] {
        assert_eq!(refused_field(&with_cursor, since).await.as_deref(), Some("since"));
        assert_eq!(refused_field("/v1/feed?", since).await, None);
    }
    let (_, body) = served.get(&format!("/v1/feed?until={}", now * 1_000)).await;
    assert_eq!(refused(&body).1.as_deref(), Some("until"));
    assert!(body["message"].as_str().unwrap().contains("not milliseconds"), "{body}");
    assert_eq!(served.get(&format!("/v1/feed?until={}", now + 86_400)).await.0, StatusCode::OK);
}

#[tokio::test]
async fn a_cursor_from_a_future_time_misses_no_later_item() {
    let (mut chain, mut member) = (FakeChain::default(), Member::new());
    chain.deposit(10);
    member.await_final(&mut chain).await;
    let cursor = read(&member, &chain, None, Some(u32::MAX.into())).await.unwrap().next;
    chain.deposit(20);
    member.await_final(&mut chain).await;

    assert!(read(&member, &chain, Some(&cursor), Some(now(&chain) + 3_600)).await.is_err());
    assert_eq!(amounts(&read(&member, &chain, Some(&cursor), None).await.unwrap()), [20]);
}

#[tokio::test]
async fn the_time_that_the_error_of_a_gap_names_skips_only_that_gap() {
    let (mut chain, mut member) = (FakeChain::default(), Member::new());
    member.await_final(&mut chain).await;
    let cursor = read(&member, &chain, None, None).await.unwrap().next;
    chain.deposit(10);
    member.skip(&chain).await;
    let end = now(&chain);
    chain.deposit(20);
    member.await_final(&mut chain).await;

    let refusal = read(&member, &chain, Some(&cursor), None).await.unwrap_err().refusal;

    assert!(refusal.message.contains(&(end + 1).to_string()), "{refusal}");
    assert_eq!(amounts(&read(&member, &chain, Some(&cursor), Some(end + 1)).await.unwrap()), [20]);
}

#[tokio::test]
async fn a_long_poll_returns_a_deposit_and_its_reversal() {
    let (mut chain, mut member) = (FakeChain::default(), Member::new());
    let served = serve(&member).await;
    assert_eq!(served.get("/v1/feed/provisional").await.0, StatusCode::SERVICE_UNAVAILABLE);
    chain.grow(1);
    member.follow(&chain).await;
    let (_, start) = served.get("/v1/feed/provisional").await;
    let forward = chain.forward(7, 3, 10);

    let ((_, told), ()) = tokio::join!(wait_after(&served, &start), async {
        for _ in 0..DEPOSIT {
            chain.grow(1);
            member.follow(&chain).await;
            tokio::task::yield_now().await;
        }
    });

    let item = &told["items"][0];
    assert_eq!((&item["key"], &item["final"]), (&json!(format!("deposit:{forward}")), &json!(false)));
    assert_eq!((&item["via"], &item["account"]), (&json!("account"), &json!(7)));
    assert_eq!(told["from"], start["to"]);
    chain.undo_after(1);
    chain.grow(DEPOSIT);
    member.follow(&chain).await;
    let (_, undone) = wait_after(&served, &told).await;
    let position = item["position"].as_u64();
    assert!(undone["from"].as_u64() < position && position <= undone["to"].as_u64(), "{undone}");
    assert_eq!(undone["items"], json!([]));
}

#[tokio::test]
async fn the_deposits_of_an_account_come_in_pages() {
    let (mut chain, mut member) = (FakeChain::default(), Member::new());
    let forwards = [0, 1].map(|index| chain.forward(u32::MAX, index, 10));
    member.follow(&chain).await;
    let (served, path) = (serve(&member).await, format!("/v1/deposits?account={}&limit=1", u32::MAX));

    let (_, first) = served.get(&path).await;
    let (_, second) = served.get(&format!("{path}&after={}", first["next"].as_str().unwrap())).await;

    let expected = json!([{
        "depositOutpoint": customers_coin(0).to_string(), "transaction": forwards[0], "amountSompi": "10",
        "time": TIME + 5, "daaScore": 5, "confirmations": 6, "final": false,
    }]);
    assert_eq!(first["deposits"], expected);
    assert_eq!((&second["deposits"][0]["transaction"], &second["next"]), (&json!(forwards[1]), &Value::Null));
    assert_eq!(served.get("/v1/deposits?account=0").await.1["deposits"], json!([]));
}

#[tokio::test]
async fn a_bad_query_or_the_cursor_of_another_route_is_refused() {
    let (mut chain, mut member) = (FakeChain::default(), Member::new());
    chain.grow(1);
    member.follow(&chain).await;
    let served = serve(&member).await;
    let next = async |path: &str| served.get(path).await.1["next"].as_str().unwrap().to_owned();
    let (of_feed, of_provisional) = (next("/v1/feed").await, next("/v1/feed/provisional").await);

    for (path, code) in [
        (format!("/v1/feed/provisional?after={of_feed}"), "malformed_cursor"),
        (format!("/v1/feed?after={of_provisional}"), "malformed_cursor"),
        (format!("/v1/deposits?account=1&after={of_feed}"), "malformed_cursor"),
        ("/v1/feed/provisional?limit=0".to_owned(), "malformed_request"),
        ("/v1/feed/provisional?wait=9".to_owned(), "malformed_request"),
        ("/v1/feed/provisional?since=1".to_owned(), "malformed_request"),
        ("/v1/deposits".to_owned(), "malformed_request"),
        ("/v1/deposits?account=-1".to_owned(), "malformed_request"),
        ("/v1/deposits?account=4294967296".to_owned(), "malformed_request"),
    ] {
        assert_eq!(refused(&served.get(&path).await.1).0, code, "{path}");
    }
}

async fn serve(member: &Member) -> Served {
    let api = api(OPEN).await;
    serve_api(Api { handle: api.handle.clone().with_ledger(&member.ledger), ..api }, often()).await
}

async fn wait_after(served: &Served, page: &Value) -> (StatusCode, Value) {
    served.get(&format!("/v1/feed/provisional?wait=8&after={}", page["next"].as_str().unwrap())).await
}

/// The time of the last block.
fn now(chain: &FakeChain) -> u64 {
    TIME + chain.tip
}

/// A page of the final feed, from a member whose clock agrees with the chain.
async fn read(
    member: &Member,
    chain: &FakeChain,
    after: Option<&str>,
    since: Option<u64>,
) -> Result<FeedPage, ApiError> {
    let mut query = FeedQuery::default();
    (query.after, query.since) = (after.map(str::to_owned), since);
    feed::page(&member.ledger, group().id(), query, UnixSeconds(now(chain))).await
}

fn amounts(page: &FeedPage) -> Vec<u64> {
    page.items.iter().map(|item| item.amount_sompi.unwrap().0.0).collect()
}
