//! Tests that the feed and the statement say what the node shows, at every member.

use std::{fs, time::UNIX_EPOCH};

use igra_devnet::{Node, http_client};
use igra_group::Sompi;
use serde_json::{Value, json};
use tokio::time::timeout;

use crate::world::{AMOUNT, FUNDS, PATIENCE, Plan, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_member_has_the_same_feed_and_a_statement_ends_with_the_coins_at_the_node() {
    let mut world = World::start(Plan::default()).await;
    let mut rent = world.request("rent/May&June", AMOUNT);
    rent["memo"] = json!("=1+1");
    let receipt = world.fleet.signers[0].api.post_event(&rent).await.unwrap().body;
    assert_eq!((&receipt["source"], &receipt["id"]), (&json!("devnet"), &rent["id"]));
    world.paid_at("rent/May&June", 2).await;
    world.fleet.signers[2].kill().await.unwrap();
    world.pay("while-away", 0).await;
    world.fund(&[Sompi(700_000_000)]).await;
    world.fleet.signers[2].start().unwrap();

    let mut feeds = Vec::new();
    for signer in 0..3 {
        feeds.push(items(&world, signer, 6).await);
    }
    let facts = |items: &[Value]| {
        Vec::from_iter(
            items.iter().map(|it| json!([it["key"], it["amountSompi"], it["daaScore"], it["time"]])),
        )
    };
    assert!(feeds.iter().all(|feed| facts(feed) == facts(&feeds[0])), "{feeds:#?}");
    let kinds = Vec::from_iter(feeds[0].iter().map(|item| item["kind"].as_str().unwrap()));
    assert_eq!(kinds, ["deposit", "paid", "fee", "paid", "fee", "deposit"]);

    let (_, by_id) = get(&world, 2, "/v1/request?source=devnet&id=rent%2FMay%26June").await;
    let by_key = world.until("rent/May&June", 2, |_| true).await;
    for found in [&by_id, &by_key, &feeds[2][1]] {
        assert_eq!(
            [&found["source"], &found["id"], &found["memo"]],
            [&rent["source"], &rent["id"], &rent["memo"]]
        );
    }
    let (status, unknown) = get(&world, 0, "/v1/request?source=devnet&id=never").await;
    assert_eq!((status, &unknown["details"]["mayHaveMissed"]), (404, &json!(false)));

    let coins: u64 = world.coins_of_group().await.iter().map(|(_, sompi)| sompi).sum();
    let statement = statement_with(&world, "", 6).await;
    let fees = FUNDS.0 + 700_000_000 - 2 * AMOUNT.0 - coins;
    for (field, sompi) in [("opening", 0), ("payments", 2 * AMOUNT.0), ("fees", fees), ("closing", coins)] {
        assert_eq!(statement[format!("{field}Sompi")], sompi.to_string(), "{field}");
    }
    let table = world.shell(&format!("igra show statement {}", world.urls())).await;
    assert!(table.contains(",paid,,25,975,devnet,rent/May&June,") && table.contains(",'=1+1,"), "{table}");
    let closing = format!(",closing,,,{},,,,,,,,,,KAS,{},,,\n", Sompi(coins).to_kas(), world.fleet.address());
    assert!(table.ends_with(&closing), "{table}");
    let page = world.fleet.signers[0].api.page().await.unwrap().body.to_string();
    assert!(page.contains("Recently received") && page.contains("7\u{a0}KAS"), "{page}");
    let status = world.shell(&format!("igra status {}", world.urls())).await;
    assert!(status.contains("2 of 3 on simnet") && status.contains(&Sompi(coins).to_string()), "{status}");
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_database_gets_ids_and_memos_from_an_audit_log() {
    let mut world = World::start(Plan::default()).await;
    let mut rent = world.request("rent", AMOUNT);
    rent["memo"] = json!("Müller");
    world.fleet.signers[0].api.post_event(&rent).await.unwrap();
    world.paid_at("rent", 2).await;
    world.fleet.signers[2].kill().await.unwrap();
    fs::remove_dir_all(&world.fleet.signers[2].data_dir).unwrap();
    world.fleet.signers[2].start().unwrap();
    world.ready().await;
    assert_eq!(items(&world, 2, 2).await[1]["id"], json!(null));
    let import = "igra-signer predecessor requests --config gamma/config.yaml";
    world.shell("igra-signer audit --config alpha/config.yaml --output json > log").await;
    let refusal = world.shell(&format!("sed s/Müller/Meier/ log | {import} - 2>&1 || true")).await;
    assert!(refusal.contains("is not an audit entry"), "{refusal}");

    world.shell(&format!("{import} log; {import} log")).await;

    let paid = items(&world, 2, 2).await.remove(1);
    assert_eq!([&paid["source"], &paid["id"], &paid["memo"]], [&rent["source"], &rent["id"], &rent["memo"]]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_member_that_slept_longer_than_its_node_remembers_names_that_time() {
    let mut world = World::start_on(Node::start(World::forgetful()).await.unwrap(), Plan::default()).await;
    let cursor = world
        .eventually(async || {
            let (_, page) = get(&world, 2, "/v1/feed?gaps=true").await;
            let is_compared =
                page["items"][0]["time"].as_u64().is_some_and(|time| page["through"].as_u64() > Some(time));
            if is_compared { Ok(page) } else { Err(page.to_string()) }
        })
        .await;
    let (from, cursor) = (cursor["through"].as_u64().unwrap(), cursor["next"].as_str().unwrap());
    world.fleet.signers[2].kill().await.unwrap();
    world.pay("missed", 0).await;
    world.forget().await;
    world.fleet.signers[2].start().unwrap();
    world.paid_at("missed", 2).await;

    let mut after = cursor.to_owned();
    let refusal = world
        .eventually(async || match get(&world, 2, &format!("/v1/feed?after={after}")).await {
            (409, refusal) => Ok(refusal),
            (_, page) => {
                after = page["next"].as_str().unwrap().to_owned();
                Err(page.to_string())
            }
        })
        .await;
    assert_eq!(refusal["code"], "history_missing");
    // Each member's ledger advances at its own pace.
    let first_at_alpha = async || {
        let (_, page) = get(&world, 0, &format!("/v1/feed?after={after}")).await;
        page["items"].get(0).cloned().ok_or_else(|| page.to_string())
    };
    assert_eq!(world.eventually(first_at_alpha).await["id"], "missed");

    let end = refusal["details"]["to"].as_u64().unwrap();
    assert!(refusal["message"].as_str().unwrap().ends_with(&format!("since={}", end + 1)));
    let past = async |since| get(&world, 2, &format!("/v1/feed?after={after}&since={since}&wait=1")).await.0;
    assert_eq!([past(end).await, past(end + 1).await], [409, 200]);

    let since = format!("--from $(date -u -d @{from} +%FT%TZ)");
    let coins = world.coins_of_group().await.iter().map(|(_, sompi)| sompi).sum::<u64>().to_string();
    assert_eq!(statement_with(&world, &since, 2).await["closingSompi"], coins);
    let alone = format!("igra show statement {since} --member gamma --output json {}", world.urls());
    let statement = world
        .eventually(async || {
            let done = world.command(&alone).output().await.unwrap();
            let statement: Value = serde_json::from_slice(&done.stdout).unwrap();
            assert!(
                !done.status.success()
                    && String::from_utf8_lossy(&done.stderr).contains("gamma cannot account")
            );
            if statement["closingSompi"] == coins { Ok(statement) } else { Err(statement.to_string()) }
        })
        .await;
    assert_eq!(statement["unaccounted"][0]["to"], refusal["details"]["to"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_volume_gives_the_same_feed_to_an_old_cursor() {
    let mut world = World::start(Plan::default()).await;
    items(&world, 2, 1).await;
    let cursor = get(&world, 2, "/v1/feed").await.1["next"].as_str().unwrap().to_owned();
    world.pay("one", 0).await;
    world.fleet.signers[2].kill().await.unwrap();
    fs::remove_dir_all(&world.fleet.signers[2].data_dir).unwrap();
    world.fleet.signers[2].start().unwrap();

    items(&world, 2, 3).await;

    let page = get(&world, 2, &format!("/v1/feed?after={cursor}")).await.1;
    assert_eq!(
        (&page["items"][0]["event"], &page["items"][0]["amountSompi"]),
        (&json!(World::key("one")), &json!(AMOUNT.0.to_string()))
    );
    assert_eq!(page["items"][0]["id"], Value::Null);
    let urls = [2, 0].map(|signer| format!("--url {}", world.fleet.signers[signer].api.url())).join(" ");
    // The feed has an item before the second in which it came is over.
    let to = page["items"][0]["time"].as_u64().unwrap() + 1;
    let is_over = async || {
        let through = get(&world, 2, "/v1/feed").await.1["through"].as_u64();
        if through >= Some(to) { Ok(()) } else { Err(format!("{through:?}")) }
    };
    world.eventually(is_over).await;
    let command = format!("igra show statement --to $(date -u -d @{to} +%FT%TZ) --output json {urls}");
    let (statement, warnings) = world.eventually(async || complete_statement(&world, &command).await).await;
    assert_eq!(
        (&statement["member"], &statement["items"][1]["id"]),
        (&json!("gamma"), &json!("one")),
        "{statement}\n{warnings}"
    );
    let now = UNIX_EPOCH.elapsed().unwrap().as_secs();
    let since = async |since: u64| get(&world, 2, &format!("/v1/feed?after={cursor}&since={since}")).await.1;

    for wrong in [now * 1_000, now + 86_400] {
        assert_eq!(since(wrong).await["details"]["field"], "since");
    }
    for (query, code) in [
        ("after=c1abc", "malformed_cursor"),
        ("wait=9", "malformed_request"),
        ("cursor=1", "malformed_request"),
    ] {
        assert_eq!(get(&world, 0, &format!("/v1/feed?{query}")).await.1["code"], code);
    }
    world.stop().await;
}

/// Follows the feed of one member until it has so many items.
pub async fn items(world: &World, signer: usize, count: usize) -> Vec<Value> {
    let (mut items, mut after) = (Vec::new(), String::new());
    let follow = async || {
        let (_, page) = get(world, signer, &format!("/v1/feed?limit=1&wait=2{after}")).await;
        items.extend(page["items"].as_array().into_iter().flatten().cloned());
        if let Some(next) = page["next"].as_str() {
            after = format!("&after={next}");
        }
        if items.len() >= count { Ok(items.clone()) } else { Err(format!("{items:?}, then {page}")) }
    };
    world.eventually(follow).await
}

/// Waits for a complete statement with so many items.
async fn statement_with(world: &World, flags: &str, count: usize) -> Value {
    let command = format!("igra show statement {flags} --output json {}", world.urls());
    let ask = async || {
        let (statement, _) = complete_statement(world, &command).await?;
        if statement["items"].as_array().unwrap().len() == count {
            Ok(statement)
        } else {
            Err(statement.to_string())
        }
    };
    world.eventually(ask).await
}

/// Also returns the warnings. The command fails while no member's ledger covers the period.
async fn complete_statement(world: &World, command: &str) -> Result<(Value, String), String> {
    let done = timeout(PATIENCE, world.command(command).output()).await.expect(command).unwrap();
    if !done.status.success() {
        return Err(format!("{done:?}"));
    }
    Ok((serde_json::from_slice(&done.stdout).unwrap(), String::from_utf8(done.stderr).unwrap()))
}

/// The status is 0 if the signer does not listen yet.
pub async fn get(world: &World, signer: usize, path: &str) -> (u16, Value) {
    match http_client().get(world.fleet.signers[signer].api.url() + path).send().await {
        Ok(answer) => (answer.status().as_u16(), answer.json().await.unwrap()),
        Err(_) => (0, Value::Null),
    }
}
