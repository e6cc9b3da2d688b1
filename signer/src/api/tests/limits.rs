//! Tests the limits on how often and how much a client may send.

use super::*;

#[tokio::test]
async fn a_client_above_the_rate_limit_is_told_to_wait() {
    let api = serve(OPEN, rate(1, 3)).await;
    let mut statuses = Vec::new();
    for _ in 0..3 {
        statuses.push(api.get("/v1/identity").await.0);
    }
    let response = api.send(Method::GET, "/v1/identity", None, "").await;
    assert_eq!(statuses, [StatusCode::OK; 3]);
    assert_eq!(response.status, StatusCode::TOO_MANY_REQUESTS);
    assert!(response.headers["retry-after"].parse::<u64>().unwrap() >= 1);
    assert_eq!(refused(&response.json()).0, "rate_limited");
    assert!(api.metrics.text().contains("igra_rate_limited_total{where=\"api\"} 1"));
}

#[tokio::test]
async fn behind_a_trusted_proxy_each_client_has_limits_of_its_own() {
    let proxies = Arc::new(["127.0.0.0/8".parse().unwrap()]);
    let api = serve(OPEN, RateLimit { proxies, ..rate(1, 1) }).await;
    let ask = async |client: &str| {
        let headers = [("x-forwarded-for", client)];
        http::send(api.address, Method::GET, "/v1/identity", &headers, "").await.status
    };
    assert_eq!(ask("198.51.100.7").await, StatusCode::OK);
    assert_eq!(ask("198.51.100.8").await, StatusCode::OK);
    assert_eq!(ask("198.51.100.7").await, StatusCode::TOO_MANY_REQUESTS);
}

#[tokio::test]
async fn a_client_without_a_trusted_proxy_cannot_choose_its_address() {
    let api = serve(OPEN, rate(1, 1)).await;
    let ask = async |client: &str| {
        let headers = [("x-forwarded-for", client)];
        http::send(api.address, Method::GET, "/v1/identity", &headers, "").await.status
    };
    assert_eq!(ask("198.51.100.7").await, StatusCode::OK);
    assert_eq!(ask("198.51.100.8").await, StatusCode::TOO_MANY_REQUESTS);
}

#[tokio::test]
async fn a_large_head_is_refused() {
    let api = open().await;
    let ask = async |bytes: usize| {
        let padding = "x".repeat(bytes);
        http::send(api.address, Method::GET, "/v1/identity", &[("x-padding", padding.as_str())], "")
            .await
            .status
    };
    assert_eq!(ask(12 * 1024).await, StatusCode::OK);
    assert_eq!(ask(17 * 1024).await, StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE);
}

#[tokio::test]
async fn large_bodies_are_refused_as_too_large() {
    let api = open().await;
    let (status, body) = api.post(" ".repeat(MAX_BODY_BYTES + 1)).await;
    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::PAYLOAD_TOO_LARGE, "body_too_large"));
    assert_eq!(body["details"]["allowedBytes"], MAX_BODY_BYTES);
}
