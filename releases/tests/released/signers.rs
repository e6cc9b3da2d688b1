//! Tests that a signer still has every released route, JSON field and metric.

use std::{
    process::Command,
    time::{Duration, Instant},
};

use igra_config::{PolicyFile, Scope, VolumeRule, Window};
use igra_devnet::{ApiClient, Fleet, FleetOptions, Node, NodeOptions, signer_binary, up::fresh_address};
use igra_group::{SOMPI_PER_KAS, Sompi};
use serde_json::{Value, json};

use crate::{
    frozen,
    lists::{self, Names},
    member::{Member, http},
};

const PATIENCE: Duration = Duration::from_secs(120);

#[test]
fn the_api_has_every_route_and_field() {
    let document = json!(igra_signer::api::document());
    lists::assert_all_kept("api.txt", |_, place| {
        let [method, path, part] = place.split(' ').collect::<Vec<_>>().try_into().unwrap();
        let route = document["paths"][path].get(method.to_lowercase())?;
        let responses = |granted: bool| {
            let all = route["responses"].as_object().unwrap().iter();
            all.filter(move |(status, _)| status.starts_with('2') == granted).map(|(_, response)| response)
        };
        Some(match part {
            "body" => fields(&route["requestBody"], &document),
            "parameters" => {
                let all = route["parameters"].as_array()?.iter().map(|one| lists::resolved(one, &document));
                all.map(|parameter| parameter["name"].as_str().unwrap().to_owned()).collect()
            }
            _ => responses(part == "answer").flat_map(|response| fields(response, &document)).collect(),
        })
    });
}

#[test]
fn a_signer_on_a_released_store_has_every_metric_admin_route_and_printed_field() {
    let releases = frozen::having("names");
    let members: Vec<Member> = releases.iter().map(|release| Member::of(release)).collect();
    let _running: Vec<_> = members.iter().map(Member::start).collect();
    members.iter().for_each(|member| give_an_order_twice(member.command(&["forbid"])));
    let member = |release: &_| &members[releases.iter().position(|other| other == release).unwrap()];
    let admin = |release: &_, route: &str| http(member(release).config.admin.listen, route, "").unwrap();

    lists::assert_all_kept("printed.txt", |release, command| {
        Some(lists::of_value(&member(release).json(&command.split(' ').collect::<Vec<_>>()), ""))
    });
    lists::assert_all_kept("admin.txt", |release, route| {
        let (status, text) = admin(release, route);
        (status != 404).then(|| lists::of_value(&serde_json::from_str(&text).unwrap_or_default(), ""))
    });
    lists::assert_all_kept("metrics.txt", |release, _| {
        Some(lists::of_metrics(&admin(release, "GET /metrics").1))
    });
}

#[tokio::test(flavor = "multi_thread")]
async fn a_signer_at_work_has_the_other_metrics() {
    let block_interval = Some(Duration::from_millis(200));
    let node = Node::start(NodeOptions { block_interval, ..NodeOptions::default() }).await.unwrap();
    let recipient = fresh_address();
    let fleet = Fleet::start(with_a_volume_of(kas(30), &node, &recipient)).await.unwrap();
    fleet.await_ready(PATIENCE).await.unwrap();
    node.fund(&fleet.address(), kas(100)).await.unwrap();
    let alpha = &fleet.signers[0];
    let pay = async |id| {
        alpha.api.post_event(&ApiClient::request(Fleet::SOURCE, id, &recipient, kas(20))).await.unwrap()
    };
    metrics_with(&alpha.api, &["igra_halted 0"]).await;

    pay("first").await;
    metrics_with(&alpha.api, &["igra_event_phase_duration_seconds_count{phase=\"accepted\"} 1"]).await;
    pay("second").await;
    let mut forbid = frozen::program("igra-signer");
    forbid.args(["forbid", "--config"]).arg(&alpha.config_file);
    give_an_order_twice(forbid);
    frozen::output(
        frozen::program("igra-signer")
            .args(["halt", "--reason", "a test", "--config"])
            .arg(&alpha.config_file),
    );

    let text = metrics_with(&alpha.api, &["igra_open_events{state=\"held\"} 1", "igra_halted 1"]).await;
    lists::assert_all_kept("metrics-at-work.txt", |_, _| Some(lists::of_metrics(&text)));
    fleet.stop().await.unwrap();
}

/// The counter of ignored inputs appears with the first one.
fn give_an_order_twice(mut forbid: Command) {
    frozen::output(forbid.args(["--reason", "a test", &"0".repeat(64)]));
    let again = forbid.output().unwrap();
    assert!(String::from_utf8_lossy(&again.stderr).contains("nothing_to_do"), "{again:?}");
}

fn fields(part: &Value, document: &Value) -> Names {
    let contents = lists::resolved(part, document)["content"].as_object().into_iter().flatten();
    contents.flat_map(|(_, content)| lists::of_schema(&content["schema"], document, "")).collect()
}

fn with_a_volume_of(limit_sompi: Sompi, node: &Node, recipient: &str) -> FleetOptions {
    let window = Window::Rolling { seconds: 3_600 };
    let volume = VolumeRule { name: "hour".to_owned(), window, limit_sompi, scope: Scope::Group };
    FleetOptions {
        threshold: 2,
        members: 2,
        quorum: None,
        kaspa_node: node.rpc_url(),
        own_nodes: Default::default(),
        allow: vec![recipient.to_owned()],
        policy: PolicyFile { volumes: vec![volume], ..PolicyFile::default() },
        folder: None,
        signer_bin: signer_binary(None).unwrap(),
        environment: Vec::new(),
        timing: Default::default(),
        usual_limits: false,
        log_level: "info".to_owned(),
        predecessor: None,
    }
}

/// Waits until the metrics have these lines.
async fn metrics_with(signer: &ApiClient, lines: &[&str]) -> String {
    let begun = Instant::now();
    loop {
        let text = signer.metrics().await.unwrap();
        if lines.iter().all(|wanted| text.lines().any(|line| line == *wanted)) {
            return text;
        }
        assert!(begun.elapsed() < PATIENCE, "{lines:?} are not in\n{text}");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

fn kas(amount: u64) -> Sompi {
    Sompi(amount * SOMPI_PER_KAS)
}
