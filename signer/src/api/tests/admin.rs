//! Tests the admin port: health and metrics.

use igra_api::HealthCheck;
use igra_status::{Finding, check::passed};

use super::*;
use crate::health::Heartbeat;

async fn admin(checks: Vec<HealthCheck>) -> Served {
    let health = Health::default();
    health.begin(Heartbeat::new(), move || {
        let checks = checks.clone();
        async move { checks }
    });
    admin_of(health).await
}

async fn admin_of(health: Health) -> Served {
    let metrics = Metrics::new();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let (stop, stopped) = oneshot::channel::<()>();
    tokio::spawn(serve_admin(listener, health, metrics.clone(), async move { drop(stopped.await) }));
    Served { address, metrics, _stop: stop }
}

#[tokio::test]
async fn readiness_names_what_fails_while_the_process_lives() {
    let admin = admin(vec![passed("storage", ""), Finding::NoNode.into()]).await;
    let (live, _) = admin.get("/health/live").await;
    let (ready, body) = admin.get("/health/ready").await;
    let (health, all) = admin.get("/health").await;
    assert_eq!((live, ready), (StatusCode::OK, StatusCode::SERVICE_UNAVAILABLE));
    assert_eq!(
        body["failing"],
        json!([{
            "name": "kaspa-node", "status": "fail", "message": Finding::NoNode.to_string(),
            "details": {"finding": {"code": "no_node"}}, "latencyMs": 0,
        }])
    );
    assert_eq!((health, &all["status"]), (StatusCode::SERVICE_UNAVAILABLE, &json!("unhealthy")));
    assert_eq!(all["checks"].as_array().unwrap().len(), 2);
}

#[tokio::test]
async fn a_warning_degrades_health_but_does_not_fail_it() {
    let admin = admin(vec![passed("storage", ""), Finding::Frozen.into()]).await;
    assert_eq!(admin.get("/health/ready").await, (StatusCode::OK, json!({"status": "ready"})));
    let (status, body) = admin.get("/health").await;
    assert_eq!((status, &body["status"]), (StatusCode::OK, &json!("degraded")));
}

#[tokio::test]
async fn metrics_are_text_and_other_paths_get_the_standard_error() {
    let admin = admin(vec![]).await;
    let response = admin.send(Method::GET, "/metrics", None, "").await;
    assert!(response.headers["content-type"].starts_with("text/plain"));
    assert!(response.text.contains("igra_build_info{version="));
    let (status, body) = admin.get("/nothing").await;
    assert_eq!((status, refused(&body).0.as_str()), (StatusCode::NOT_FOUND, "not_found"));
}

#[tokio::test]
async fn a_signer_that_loads_its_database_is_alive_and_not_ready() {
    let admin = admin_of(Health::default()).await;
    assert_eq!(admin.get("/health/live").await.0, StatusCode::OK);
    let (ready, body) = admin.get("/health/ready").await;
    assert_eq!((ready, &body["failing"][0]["name"]), (StatusCode::SERVICE_UNAVAILABLE, &json!("start")));
}
