//! Tests budgets and simulated payments.

use super::*;

#[tokio::test]
async fn the_role_read_shows_spending_limits_and_the_role_submit_simulates_payments() {
    let api = serve(tokens(), often()).await;
    let body = event("a", json!(5 * KAS)).to_string();
    let budget = async |token| api.send(Method::GET, "/v1/budget", Some(token), "").await;
    let simulate = async |token| api.send(Method::POST, "/v1/simulate", Some(token), &body).await;
    assert_eq!(budget(SUBMIT).await.status, StatusCode::FORBIDDEN);
    assert_eq!(simulate(READ).await.status, StatusCode::FORBIDDEN);

    let shown = budget(READ).await.json();
    assert_eq!((&shown["member"], &shown["budgets"][0]["rule"]), (&json!("alpha"), &json!("day")));

    let told = simulate(SUBMIT).await.json();
    assert!(told["result"].is_string(), "{told}");
    let events = api.send(Method::GET, "/v1/events", Some(READ), "").await.json();
    assert_eq!(events["events"], json!([]), "it was kept");
}

#[tokio::test]
async fn an_invalid_request_is_refused_in_a_simulation_too_but_not_counted() {
    let api = open().await;
    let answer = api.send(Method::POST, "/v1/simulate", None, &with("amountSompi", json!(-1))).await;
    assert_eq!(answer.status, StatusCode::BAD_REQUEST);
    assert_eq!(refused(&answer.json()).1.as_deref(), Some("amountSompi"));
    assert!(api.metrics.text().contains("igra_events_total{outcome=\"invalid\",source=\"request\"} 0"));
}

#[tokio::test]
async fn the_wallet_is_summarised_and_a_bad_question_about_consolidations_is_refused() {
    let api = open().await;
    assert_eq!(api.get("/v1/wallet").await.1["internalFees"]["maxSompi"], "1000000000");

    let too_many = json!({"transactions": vec!["00".repeat(32); 101], "sinceDaaScore": 0});
    for body in [json!({}), json!({"transactions": ["x"], "sinceDaaScore": 0}), too_many] {
        let answer = api.send(Method::POST, "/v1/wallet/consolidations", None, &body.to_string()).await;
        assert_eq!(answer.status, StatusCode::BAD_REQUEST, "{}", answer.text);
    }
}
