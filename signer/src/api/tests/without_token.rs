//! Tests which requests need no token.

use igra_events::RequestJson;
use igra_keys::ApproverKey;

use super::*;

#[tokio::test]
async fn only_a_signed_request_of_a_source_that_allows_it_needs_no_token() {
    let api = serve(tokens(), often()).await;
    for (body, status) in [
        (with("source", json!("desk")), StatusCode::FORBIDDEN),
        (signed("office"), StatusCode::FORBIDDEN),
        (with("source", json!("git")), StatusCode::BAD_REQUEST),
        (signed("git"), StatusCode::OK),
        // Without signatures, only an identical request reveals the state.
        (with("source", json!("git")), StatusCode::OK),
        (with("deadline", json!(7)).replace("desk", "git"), StatusCode::BAD_REQUEST),
        (with("source", json!("git")).replace(":500000000,", ":600000000,"), StatusCode::BAD_REQUEST),
    ] {
        assert_eq!(api.send(Method::POST, "/v1/signed-requests", None, &body).await.status, status, "{body}");
    }
}

#[tokio::test]
async fn a_state_query_stores_nothing_and_shows_only_the_same_request_of_a_source_without_tokens() {
    let api = serve(tokens(), often()).await;
    let post = async |path, body: &str| api.send(Method::POST, path, None, body).await.status;
    let look = async |body: &str| post("/v1/signed-requests/state", body).await;
    assert_eq!(look(&signed("office")).await, StatusCode::FORBIDDEN);
    for _ in 0..2 {
        assert_eq!(look(&signed("git")).await, StatusCode::NOT_FOUND);
    }

    assert_eq!(post("/v1/signed-requests", &signed("git")).await, StatusCode::OK);

    assert_eq!(look(&signed("git")).await, StatusCode::OK);
    assert_eq!(
        look(&with("source", json!("git")).replace(":500000000,", ":600000000,")).await,
        StatusCode::CONFLICT
    );
}

fn signed(source: &str) -> String {
    let body = with("source", json!(source));
    let hash =
        RequestJson::parse(body.as_bytes()).unwrap().request().unwrap().hash(Network::Simnet, group().id());
    let signature = hex::encode(ApproverKey::Schnorr(schnorr_key(11)).sign(&hash));
    let mut body: Value = body.parse().unwrap();
    body["approvals"] = json!([{"approver": "anna", "signature": signature}]);
    body.to_string()
}
