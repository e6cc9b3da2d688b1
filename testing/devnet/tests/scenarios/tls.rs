//! Tests an API with TLS.

use std::net::Ipv4Addr;

use igra_config::TlsConfig;
use serde_json::json;

use crate::world::{FUNDS, Plan, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_renewed_certificate_is_served_without_a_restart_and_a_broken_one_is_not() {
    let mut world = World::prepare(World::node().await, Plan::default()).await;
    for (name, key) in [("first", "rsa:2048"), ("second", "ec -pkeyopt ec_paramgen_curve:P-256")] {
        let extensions = "-addext subjectAltName=DNS:localhost -addext basicConstraints=critical,CA:FALSE";
        world.shell(&format!("openssl req -x509 -newkey {key} -nodes -keyout {name}.key -out {name}.crt -subj /CN={name} {extensions}")).await;
    }
    let tls = TlsConfig { certificate_file: "../tls.crt".into(), key_file: "../tls.key".into() };
    world.fleet.signers[0].change_config(|config| config.api.tls = Some(tls)).unwrap();
    world.fleet.start_signers().unwrap();
    await_check(&world, "certificate_unusable").await;
    world.shell("cp first.crt tls.crt; cp first.key tls.key").await;
    world.ready().await;
    world.fund(&[FUNDS]).await;
    let url = format!("https://localhost:{}", world.fleet.signers[0].api.api().port());
    let trusting = |name: &str| format!("SSL_CERT_FILE={name}.crt igra status --url {url}");

    world
        .shell(&format!(
            "SSL_CERT_FILE=first.crt igra pay {} 25 --url {url} --policy alpha/policy.yaml",
            world.recipient()
        ))
        .await;

    let stranger = world.fleet.signers[0].api.from_address(Ipv4Addr::new(127, 0, 0, 2).into()).unwrap();
    assert_eq!(stranger.group().await.unwrap().body["code"], "tls_required");
    assert_eq!(stranger.call("events.status", &json!({})).await.unwrap().body["code"], "tls_required");
    world.shell(&format!("curl --fail --interface 127.0.0.2 {}/openapi.json", stranger.url())).await;
    assert_eq!(world.fleet.signers[0].api.group().await.unwrap().body["member"], "alpha");

    world.shell("cp second.crt tls.crt").await;
    await_check(&world, "certificate_refused").await;
    world.shell(&trusting("first")).await;
    world.shell("cp second.key tls.key").await;
    await_check(&world, "\"pass\"").await;
    world.shell(&trusting("second")).await;
    let end =
        world.shell("date +%s -d \"$(openssl x509 -in second.crt -noout -enddate | cut -d= -f2)\"").await;
    let metrics = world.fleet.signers[0].api.metrics().await.unwrap();
    assert!(metrics.contains(&format!("igra_certificate_end_timestamp_seconds {}", end.trim())), "{metrics}");
    // `openssl req -x509` marks a certificate as a CA unless it is told otherwise.
    world.shell("openssl req -x509 -key second.key -out ca.crt -subj /CN=ca -addext subjectAltName=DNS:localhost; cp ca.crt tls.crt").await;
    let advises = async || {
        let told = String::from_utf8(world.command(&trusting("ca")).output().await.unwrap().stderr).unwrap();
        if told.contains("basicConstraints=critical,CA:FALSE") { Ok(()) } else { Err(told) }
    };
    world.eventually(advises).await;
    assert!(!world.command(&trusting("first")).output().await.unwrap().status.success());

    let signing = "openssl x509 -in second.crt -key second.key -days 0 -out expired.crt";
    world.shell(&format!("{signing}; cp expired.crt tls.crt")).await;
    await_check(&world, "certificate_expired").await;
    assert!(world.fleet.signers[0].api.is_ready().await);
    world.stop().await;
}

async fn await_check(world: &World, code: &str) {
    let says = async || {
        let health = world.fleet.signers[0].api.health().await.map(|answer| answer.body).unwrap_or_default();
        let check =
            health["checks"].as_array().into_iter().flatten().find(|check| check["name"] == "certificate");
        if check.is_some_and(|check| check.to_string().contains(code)) {
            Ok(())
        } else {
            Err(health.to_string())
        }
    };
    world.eventually(says).await;
}
