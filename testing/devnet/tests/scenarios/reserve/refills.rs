//! Tests `igra reserve run`, and what the members show about its transfers. Expected amounts come from the Kaspa node.

mod site;

use std::{
    fs,
    time::{SystemTime, UNIX_EPOCH},
};

use igra_devnet::{
    ApiClient, Fleet, Seen,
    reserve::{OWNER_KEYS, REFILL_KEY, ReserveOptions, TestReserve, start_job},
};
use igra_events::Request;
use igra_group::{ReserveRule, Sompi};
use igra_tx::{FeeRate, Signature};
use kaspa_consensus_core::tx::Transaction;
use secp256k1::{Message, schnorr};
use serde_json::{Value, json};

use self::site::{RESERVE, Site, TARGET, kas, options, run, until_paused};
use crate::world::{PATIENCE, Plan, World, commands};

const GUIDE: &str = include_str!("../../../../../docs/guides/keep-a-reserve.md");
/// It is above the mark `high`, so the refill for it looks like a surplus.
const PAYMENT: Sompi = kas(700);
const FUNDED: Sompi = Sompi(TARGET.0 + PAYMENT.0);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_job_refills_only_with_the_policys_reserve_and_key_and_pauses_for_a_move() {
    let world = World::start(Plan { coins: vec![kas(50)], ..Plan::default() }).await;
    let reserve = TestReserve::create(&world.fleet, &ReserveOptions::default()).unwrap();
    let file = |name: &str| world.fleet.folder().join(name);
    fs::rename(file(REFILL_KEY), file("right.key")).unwrap();
    fs::copy(file(OWNER_KEYS[0]), file(REFILL_KEY)).unwrap();
    let mut job = start_job(&world.fleet, &world.node.rpc_url()).unwrap();
    until_paused(&job, "policy", "has no reserve").await;
    reserve.add_to_policy(&world.fleet).unwrap();
    until_paused(&job, "policy", "the policy's refillKey is").await;

    fs::rename(file("right.key"), file(REFILL_KEY)).unwrap();
    job.restart().await.unwrap();
    job.await_metric("trouble{kind=\"refill\"}", |it| it == 1.0, PATIENCE).await.unwrap();
    let (status, health) = job.get("/health").await.unwrap();
    assert!(status == 200 && health.contains("the group is not refilled"), "{health}");

    reserve.fund(&world.node).await.unwrap();

    world.node.await_balance(&world.fleet.address(), TARGET, PATIENCE).await.unwrap();
    assert_eq!(job.metric("transfers_total{direction=\"from_reserve\"}").await, Some(1.0));
    let successor = TestReserve::create(&world.fleet, &ReserveOptions::default()).unwrap().address();
    world.fleet.change_policy(|policy| policy.successor = Some(successor.clone())).unwrap();
    until_paused(&job, "stopped", "successor").await;
    assert_eq!(world.node.balance(&world.fleet.address()).await.unwrap(), TARGET);
    assert!(job.stop().await.unwrap().success());
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_surplus_goes_to_a_reserve_that_is_empty_or_locked_or_holds_less() {
    let world = World::start(Plan { coins: vec![kas(2_000)], ..Plan::default() }).await;
    let (node, reserve) =
        (&world.node, TestReserve::create(&world.fleet, &ReserveOptions::default()).unwrap());
    reserve.add_to_policy(&world.fleet).unwrap();
    let job = start_job(&world.fleet, &node.rpc_url()).unwrap();
    job.await_ready(PATIENCE).await.unwrap();
    let says = async |words: &str| {
        let (_, health) = job.get("/health").await.unwrap();
        assert_eq!(node.balance(&world.fleet.address()).await.unwrap(), kas(2_000));
        let keeps_surplus = job.metric("trouble{kind=\"surplus\"}").await == Some(1.0);
        if keeps_surplus && health.contains(words) { Ok(()) } else { Err(health) }
    };
    world.eventually(async || says("not refilled: the reserve is empty").await).await;
    for (address, amount) in [(reserve.cold_address(), kas(500)), (reserve.address(), kas(100))] {
        node.fund_many(&address, amount, 1).await.unwrap();
        node.await_balance(&address, amount, PATIENCE).await.unwrap();
    }
    world.eventually(async || says("not refilled: the reserve is locked").await).await;

    node.fund_many(&reserve.address(), kas(2_099), 1).await.unwrap();
    world.eventually(async || says("larger than the reserve's balance").await).await;

    node.fund_many(&reserve.address(), kas(1), 1).await.unwrap();

    job.await_metric("transfers_total{direction=\"to_reserve\"}", |it| it == 1.0, PATIENCE).await.unwrap();
    assert!(job.stop().await.unwrap().success());
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn a_surplus_above_the_reserves_balance_leaves_only_by_hand_even_after_a_restart_with_a_member_down() {
    let mut options = options(kas(5_000));
    options.reserve.funds = kas(10);
    run(options, async |site| {
        site.fleet.signers[3].kill().await.unwrap();
        site.start_job();
        for (deposit, balance) in [(90, 100), (4_599, 4_699)] {
            site.node.fund_many(&site.reserve.address(), kas(deposit), 1).await.unwrap();
            site.jobs[0].restart().await.unwrap();
            site.jobs[0].await_ready(PATIENCE).await.unwrap();
            site.eventually(
                async || {
                    assert_eq!(site.balances().await.0, kas(5_000));
                    site.jobs[0].get("/health").await.unwrap().1
                },
                |health| health.contains("larger than the reserve's balance"),
            )
            .await;
            assert_eq!(site.balances().await.1, kas(balance));
        }

        let pay = commands(GUIDE, "Fund the reserve").trim().replace("igra ", "")
            + " --policy alpha/policy.yaml --timeout 0s";
        let pay = pay.replace("$RESERVE", &site.reserve.address()).replace(" 500000", " 3000");
        for (right, wrong, refusal) in [
            (REFILL_KEY, OWNER_KEYS[0], "only the reserve's refill key"),
            (&site.reserve.address(), &site.recipient, "pays only reserve.address"),
            ("surplus-first", "first", "an --id that starts with surplus-"),
            (" 3000", " 299", "send at least 300 KAS"),
            (
                &format!("{} 3000 --source reserve --id surplus-first", site.reserve.address()),
                "--file list.csv --source reserve",
                "neither --file",
            ),
            ("--timeout 0s", "--manifest", "--manifest"),
        ] {
            let error = site.try_igra(&pay.replace(right, wrong)).await.unwrap_err();
            assert!(error.contains(refusal), "{wrong}: {error}");
        }

        site.node.leave_transactions_out(true);
        site.igra(&pay).await;
        site.until(ReserveRule::SOURCE, "surplus-first", |it| it["state"] == "submitted").await;
        site.igra(&pay.replace("surplus-first", "surplus-second")).await;
        let second = site.until(ReserveRule::SOURCE, "surplus-second", |it| it["state"] == "held").await;
        assert!(second["explanation"]["text"].as_str().unwrap().contains("can spare 1900 KAS"), "{second}");
        site.node.leave_transactions_out(false);
        site.until(ReserveRule::SOURCE, "surplus-first", is_accepted).await;
        site.igra(&pay).await;

        site.until_balance(TARGET).await;
        site.until(ReserveRule::SOURCE, &site.surplus_id(1), is_accepted).await;
        site.assert_nothing_moves().await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn a_group_pays_seven_times_its_balance_across_a_reorganisation_a_killed_job_and_a_lost_member() {
    run(options(TARGET), async |site| {
        site.start_job();
        request_and_undo_the_refill(site, "undone").await;
        pay_from_a_refill(site, "undone").await;

        site.node.leave_transactions_out(true);
        site.request("killed", PAYMENT).await;
        until_refill_in_mempool(site).await;
        site.jobs[0].restart().await.unwrap();
        site.start_job();
        site.assert_nothing_moves().await;
        site.node.leave_transactions_out(false);
        pay_from_a_refill(site, "killed").await;

        site.fleet.signers[3].kill().await.unwrap();
        site.request("down", PAYMENT).await;
        pay_from_a_refill(site, "down").await;

        let paid = site.node.utxos(&site.recipient).await.unwrap();
        assert_eq!(Vec::from_iter(paid.iter().map(|it| it.amount_sompi)), [PAYMENT.0; 3]);
        assert!(!site.logs().contains("requested the return"), "{}", site.logs());
        assert_eq!(compare_reports_with_the_chain(site).await, ["from_reserve"; 4]);
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn two_jobs_return_each_surplus_once_beyond_all_limits_and_use_none_of_them() {
    let (mut options, limit) = (options(kas(5_300)), kas(250));
    options.policy.amount.max_sompi = Some(limit);
    let daily =
        json!([{"name": "day", "window": {"seconds": 86_400}, "limitSompi": limit.0, "scope": "group"}]);
    options.policy.volumes = serde_json::from_value(daily).unwrap();
    run(options, async |site| {
        site.node.leave_transactions_out(true);
        site.start_job();
        site.start_job();
        site.until(ReserveRule::SOURCE, &site.surplus_id(1), |it| it["state"] == "submitted").await;
        site.jobs[0].restart().await.unwrap();
        site.assert_nothing_moves().await;
        let fork = site.node.state().await.unwrap().virtual_daa_score;
        site.node.leave_transactions_out(false);
        site.until_balance(TARGET).await;
        reorganise(site, fork, &[]).await;
        site.until_balance(TARGET).await;
        site.assert_nothing_moves().await;
        site.until(ReserveRule::SOURCE, &site.surplus_id(2), |it| it["code"] == "unknown_event").await;
        assert_eq!(site.balances().await.1, RESERVE.saturating_add(kas(5_000)));

        site.jobs[1].restart().await.unwrap();
        site.deposit(kas(2_000)).await;
        site.until(ReserveRule::SOURCE, &site.surplus_id(2), is_accepted).await;

        site.until_balance(TARGET).await;
        assert_eq!(compare_reports_with_the_chain(site).await, ["to_reserve"; 2]);
        assert_eq!(site.json("show limits").await["budgets"][0]["usedSompi"], "0");
        site.request("the-whole-limit", limit).await;
        site.until(Fleet::SOURCE, "the-whole-limit", is_accepted).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn no_part_of_a_surplus_above_the_reserves_balance_leaves_while_the_rest_is_not_spendable_yet() {
    let mut options = options(kas(1_000));
    options.reserve.funds = kas(1_000);
    run(options, async |site| {
        site.node.fund_many(&site.fleet.address(), kas(1_000), 4).await.unwrap();
        site.until_balance(kas(5_000)).await;

        site.start_job();

        site.jobs[0].await_metric("trouble{kind=\"surplus\"}", |it| it == 1.0, PATIENCE).await.unwrap();
        assert_eq!(site.balances().await, (kas(5_000), kas(1_000)));
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn the_funds_of_a_held_payment_are_no_surplus() {
    run(options(kas(5_000)), async |site| {
        site.request("above-the-tier", kas(3_000)).await;
        site.until(Fleet::SOURCE, "above-the-tier", |it| it["state"] == "held").await;

        site.start_job();

        let surplus = site.until(ReserveRule::SOURCE, &site.surplus_id(1), is_accepted).await;
        assert_eq!(surplus["amountSompi"], kas(1_700).0.to_string());

        site.until_balance(kas(3_300)).await;
        site.bury().await;
        let held = site.until(Fleet::SOURCE, "above-the-tier", |it| it["state"] == "held").await;
        site.eventually(
            async || site.igra("status").await,
            |it| it.contains(&format!("igra why --key {}", held["event"].as_str().unwrap())),
        )
        .await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn the_deposits_for_a_payment_that_refills_cannot_cover_stay_in_the_group() {
    let mut options = options(kas(150));
    let reserve = &mut options.reserve;
    (reserve.funds, reserve.high) = (kas(250), kas(400));
    run(options, async |site| {
        site.request("large", kas(950)).await;
        site.until(Fleet::SOURCE, "large", |it| it["refill"]["state"] == "never").await;
        site.deposit(kas(350)).await;

        site.start_job();

        site.assert_nothing_moves().await;
        assert_eq!(site.balances().await, (kas(500), kas(250)));
        site.deposit(kas(600)).await;
        site.until(Fleet::SOURCE, "large", is_accepted).await;
        assert!(!site.logs().contains("requested the return"), "{}", site.logs());
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn a_surplus_request_that_expires_is_followed_by_another_only_after_its_void() {
    run(options(kas(2_000)), async |site| {
        site.post(&outdated_surplus(site, kas(3_000))).await;
        site.start_job();
        site.jobs[0].await_metric("trouble{kind=\"surplus\"}", |it| it == 1.0, PATIENCE).await.unwrap();
        site.until(ReserveRule::SOURCE, &site.surplus_id(1), |it| it["kind"] == "void" && is_accepted(it))
            .await;
        assert_eq!(site.balances().await.1, RESERVE);

        site.bury().await;

        site.until(ReserveRule::SOURCE, &site.surplus_id(2), is_accepted).await;
        site.until_balance(TARGET).await;
        assert!(site.logs().contains(&format!("{} is expired", site.surplus_id(1))), "{}", site.logs());
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn the_job_pauses_without_a_quorum_and_during_a_halt_or_a_freeze() {
    run(options(kas(50)), async |site| {
        for signer in &site.fleet.signers {
            signer.command(&["halt", "--reason", "a drill"]).await.unwrap();
        }
        site.until_stops_are_marked().await;
        site.start_job();
        until_paused(&site.jobs[0], "stopped", "a drill").await;
        site.assert_nothing_moves().await;

        let (running, down) = site.fleet.signers.split_at_mut(2);
        for signer in down {
            signer.stop().await.unwrap();
        }
        for signer in running {
            signer.command(&["halt", "clear", "--reason", "over"]).await.unwrap();
        }
        until_paused(&site.jobs[0], "members", "2 instead of 3").await;
        site.assert_nothing_moves().await;

        site.fleet.signers[2].start().unwrap();
        until_paused(&site.jobs[0], "stopped", "a drill").await;
        site.fleet.signers[2].command(&["halt", "clear", "--reason", "over"]).await.unwrap();
        site.until_balance(TARGET).await;

        site.jobs[0].kill().await.unwrap();
        site.bury().await;
        site.request("to-below-low", kas(250)).await;
        site.until_balance(kas(50)).await;
        site.igra("freeze --reason stolen --config alpha/config.yaml").await;
        site.until_stops_are_marked().await;
        site.jobs[0].restart().await.unwrap();
        until_paused(&site.jobs[0], "stopped", "desk has frozen the group: stolen").await;
        site.assert_nothing_moves().await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn a_waiting_payment_says_when_its_refills_come_and_a_hopeless_or_held_one_gets_none() {
    let mut options = options(TARGET);
    let reserve = &mut options.reserve;
    (reserve.funds, reserve.share_basis_points, reserve.window_seconds) = (kas(600), 2_500, 30);
    run(options, async |site| {
        site.request("hopeless", kas(950)).await;
        site.request("held", kas(1_001)).await;
        site.start_job();
        let hopeless = site.until(Fleet::SOURCE, "hopeless", |it| it["refill"]["state"] == "never").await;
        assert!(hopeless["explanation"]["text"].as_str().unwrap().contains("never"), "{hopeless}");
        site.assert_nothing_moves().await;

        site.request("two-windows", kas(500)).await;

        site.until_balance(kas(450)).await;
        let is_next_window = |it: &Value| {
            let missing = it["refill"]["missingSompi"].as_str().and_then(|it| it.parse().ok());
            missing.is_some_and(|it| Sompi(it) < kas(55)) && it["refill"]["at"].as_u64() > Some(now() + 10)
        };
        let waiting = site.until(Fleet::SOURCE, "two-windows", is_next_window).await;
        assert!(waiting["refill"]["at"].as_u64() <= Some(now() + 32), "{waiting}");
        let told = site.igra("why two-windows").await;
        assert!(
            told.contains("The reserve can refill the missing 5") && told.contains("at the earliest"),
            "{told}"
        );
        site.eventually(async || site.logs(), |log| log.contains("the next refill is possible at")).await;
        site.bury().await;
        site.until_balance(kas(562)).await;
        site.bury().await;
        site.until(Fleet::SOURCE, "two-windows", is_accepted).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only companions"]
async fn a_refill_that_is_outbid_is_replaced_by_one_that_pays_more() {
    run(options(kas(50)), async |site| {
        site.node.leave_transactions_out(true);
        site.start_job();
        let (first, node) = (until_refill_in_mempool(site).await, &site.node);

        node.crowd(40, 2_000).await.unwrap();

        site.eventually(async || node.transaction(&first).await.unwrap(), |it| matches!(it, Seen::Unknown))
            .await;
        node.leave_transactions_out(false);
        site.until_balance(TARGET).await;
        site.assert_nothing_moves().await;
    })
    .await;
}

/// In the new branch, a refill of 10 KAS has spent the reserve's UTXO instead of the job's.
async fn request_and_undo_the_refill(site: &Site, id: &str) {
    let (node, reserve) = (&site.node, &site.reserve.descriptor);
    let (fork, utxos) =
        (node.state().await.unwrap().virtual_daa_score, node.coins(&reserve.address()).await.unwrap());
    let rival = reserve.refill(&utxos, fork, kas(10), FeeRate::new(100), &reserve.parameters().refill_key);
    let rival = rival.unwrap().sign(|hash| Signature(sign(site, hash.0).serialize()));
    site.request(id, PAYMENT).await;
    site.until_balance(FUNDED).await;

    reorganise(site, fork, &[rival]).await;

    site.until_balance(kas(310)).await;
}

async fn reorganise(site: &Site, fork: u64, instead: &[Transaction]) {
    let node = &site.node;
    node.pause_miner(true);
    let depth = node.state().await.unwrap().virtual_daa_score - fork + 2;
    node.reorg(depth as usize, instead).await.unwrap();
    node.pause_miner(false);
}

async fn pay_from_a_refill(site: &Site, id: &str) {
    site.until_balance(FUNDED).await;
    site.bury().await;
    site.until(Fleet::SOURCE, id, is_accepted).await;
    site.until_balance(TARGET).await;
}

/// Returns the transaction's id.
async fn until_refill_in_mempool(site: &Site) -> String {
    let last = async || {
        let log = site.logs();
        let (_, id) = log.lines().rfind(|line| line.contains("submitted a refill"))?.rsplit_once(' ')?;
        matches!(site.node.transaction(id).await.unwrap(), Seen::Mempool).then(|| id.to_owned())
    };
    site.eventually(last, Option::is_some).await.unwrap()
}

/// Checks status, metrics, page, feed and statement. Returns the kinds of the statement's rows about the reserve.
async fn compare_reports_with_the_chain(site: &Site) -> Vec<String> {
    site.bury().await;
    let ((group, reserve), api) = (site.balances().await, &site.fleet.signers[0].api);
    let shows = |text: String| move |shown: &String| shown.contains(&text);
    site.eventually(async || site.igra("status").await, shows(reserve.to_string())).await;
    site.eventually(async || api.page().await.unwrap().body.to_string(), shows(site.reserve.address())).await;
    let gauge = format!("igra_reserve_balance_sompi {}\n", reserve.0);
    let metrics = site.eventually(async || api.metrics().await.unwrap(), shows(gauge)).await;
    for kind in ["unneeded_refill", "frozen_refill", "lock", "take"] {
        let never = format!("igra_reserve_last_spend_timestamp_seconds{{kind=\"{kind}\"}} 0\n");
        assert!(metrics.contains(&never), "a member has seen a spend of the kind {kind}");
    }

    let closing = json!(group.0.to_string());
    let statement =
        site.eventually(async || site.json("show statement").await, |it| it["closingSompi"] == closing).await;
    let mut expected = RESERVE.0;
    for item in statement["items"].as_array().unwrap().iter().filter(|item| item["reserve"] == true) {
        let amount: u64 = item["amountSompi"].as_str().unwrap().parse().unwrap();
        let seen = site.node.transaction(item["transaction"].as_str().unwrap()).await.unwrap();
        let Seen::Accepted(accepted) = seen else { panic!("{item} is {seen:?}") };
        assert!(accepted.outputs.iter().any(|output| output.amount_sompi == amount), "{item}");
        expected = if item["kind"] == "deposit" { expected - amount } else { expected + amount };
    }
    let fees_of_refills = expected.checked_sub(reserve.0);
    assert!(fees_of_refills.is_some_and(|fees| fees < kas(1).0 / 10), "{reserve} after {statement}");
    let table = site.igra("show statement").await;
    table.split([',', '\r', '\n']).filter(|cell| cell.ends_with("_reserve")).map(str::to_owned).collect()
}

/// The first surplus request, as a job has left it before the balance fell. It expires in ten seconds.
fn outdated_surplus(site: &Site, amount: Sompi) -> Value {
    let (source, id, recipient) =
        (ReserveRule::SOURCE.to_owned(), site.surplus_id(1), site.reserve.address());
    let (mut body, group) = (ApiClient::request(&source, &id, &recipient, amount), &site.fleet.group);
    let request = Request { source, id, recipient, amount, deadline: Some(now() + 10), memo: String::new() };
    let signature = sign(site, request.hash(group.network(), group.id())).to_string();
    body["deadline"] = json!(request.deadline);
    body["approvals"] = json!([{"approver": ReserveRule::APPROVER, "signature": signature}]);
    body
}

fn sign(site: &Site, hash: [u8; 32]) -> schnorr::Signature {
    site.reserve.refill_key.sign_schnorr(Message::from_digest(hash))
}

fn is_accepted(request: &Value) -> bool {
    request["acceptedDaa"].is_u64()
}

fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs()
}
