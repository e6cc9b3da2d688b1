//! Tests of cancelled events: a payment can be cancelled until it is in the chain, and not afterwards.

use igra_config::{PolicyFile, SourceRule};
use igra_devnet::{Seen, http_client};
use igra_group::Network;
use igra_tx::EventKey;
use serde_json::json;

use crate::{
    lists::{pay, pay_list, received},
    world::{AMOUNT, FUNDS, Plan, World, transaction},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_payment_that_no_block_took_yet_is_voided_and_never_made() {
    let world = World::start(Plan::default()).await;
    world.node.leave_transactions_out(true);
    world.post("one", 0).await;
    let payment = transaction(&world.until("one", 0, |view| view["state"] == "submitted").await);

    cancel(&world, &[0, 1]).await;
    until_dropped(&world, &payment).await;
    world.node.leave_transactions_out(false);

    let void = transaction(&world.until("one", 0, |view| view["state"] == "void").await);
    for signer in [1, 2] {
        assert_eq!(transaction(&world.until("one", signer, |view| view["state"] == "void").await), void);
    }
    assert_ne!(void, payment);
    assert_eq!(world.coins_of_recipient().await, vec![]);
    let left = world.coins_of_group().await;
    assert_eq!(left.len(), 1, "{left:?}");
    assert_eq!(left[0].0, void);
    assert!(left[0].1 < FUNDS.0 && left[0].1 > FUNDS.0 - igra_group::SOMPI_PER_KAS, "{left:?}");
    for signer in [0, 1, 2] {
        let again = world.post("one", signer).await;
        assert_eq!((&again["state"], &again["transaction"]), (&"void".into(), &void.clone().into()));
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_payment_that_is_in_the_chain_stays_paid_although_it_is_cancelled() {
    let world = World::start(Plan::default()).await;
    world.post("one", 0).await;
    let payment = transaction(&world.until("one", 0, |view| view["state"] == "accepted").await);
    world.until("one", 1, |view| view["state"] == "accepted").await;

    cancel(&world, &[0, 1]).await;

    for signer in [0, 1, 2] {
        assert_eq!(world.paid_at("one", signer).await, payment);
    }
    assert_eq!(world.coins_of_recipient().await, vec![(payment, AMOUNT.0)]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_cancelled_id_that_no_member_knew_is_void_also_for_members_with_new_disks() {
    let mut world = World::start(Plan::default()).await;
    for signer in &world.fleet.signers[..2] {
        signer.command(&["forbid", "--reason", "refused as too large", &World::key("one")]).await.unwrap();
    }
    let view = world.until("one", 0, |view| view["state"] == "void").await;
    assert!(view["known"] == false && !view["explanation"].to_string().contains("--replaces"), "{view}");
    let void = transaction(&view);

    for signer in [0, 1] {
        world.fleet.signers[signer].kill().await.unwrap();
        std::fs::remove_dir_all(&world.fleet.signers[signer].data_dir).unwrap();
        world.fleet.signers[signer].start().unwrap();
        world.ready().await;
    }

    for signer in [0, 1, 2] {
        let again = world.post("one", signer).await;
        assert_eq!((&again["state"], &again["final"]), (&"void".into(), &true.into()));
        assert_eq!(transaction(&again), void);
    }
    assert_eq!(world.coins_of_recipient().await, vec![]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replacement_is_paid_once_and_only_after_the_void() {
    let mut world = World::start(Plan::default()).await;
    world.node.leave_transactions_out(true);
    assert_eq!(world.post("one", 0).await["final"], false);
    let payment = transaction(&world.until("one", 0, |view| view["state"] == "submitted").await);
    assert!(pay(&world, "@ 7 --replaces onw").await.unwrap_err().contains("no member knows a request onw"));

    let blocks_return = async {
        until_dropped(&world, &payment).await;
        world.node.leave_transactions_out(false);
    };
    let (replaced, ()) = tokio::join!(pay(&world, "@ 7 --replaces one"), blocks_return);

    assert_eq!(replaced.unwrap()["id"], "one-replaced");
    assert_eq!(pay(&world, "@ 7 --replaces one").await.unwrap()["paidEarlier"], true);
    let second = pay(&world, "@ 8 --replaces one").await.unwrap_err();
    assert!(second.contains("another payment") && !second.contains("new id"), "{second}");
    assert!(pay(&world, "@ 7 --replaces one --id two").await.unwrap_err().contains("cannot be used with"));
    assert!(pay(&world, "@ 9 --replaces one-replaced").await.unwrap_err().contains("so it is not replaced"));
    let early = pay_list(&world, "early.csv", "id,address,amount\none-replaced-replaced,@,9\n", "").await;
    assert!(early.unwrap_err().contains("one-replaced, which is not void"));
    assert_eq!(received(&world).await, ["7"]);
    follow_the_advice_with_a_member_down(&mut world).await;
    assert_eq!(received(&world).await, ["3", "7"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_request_that_expired_before_a_recovery_is_replaced_but_not_on_the_word_of_one_member() {
    let world = World::start(Plan { quorum: Some(3), ..Plan::default() }).await;
    let closed =
        json!({"event": World::key("old"), "payload": "11".repeat(32), "firstSeen": 1, "cancelled": null});
    let history = json!({"events": [], "closed": [closed], "reason": "a backup"});
    for signer in &world.fleet.signers {
        let url = format!("{}/v1/predecessor/history", signer.api.url());
        http_client().post(url).json(&history).send().await.unwrap().error_for_status().unwrap();
    }
    world.until("old", 0, |view| view["state"] == "expired").await;
    let (to, url) = (world.recipient(), world.fleet.signers[0].api.url());
    let at_one = format!("! igra pay {to} 7 --replaces old --policy alpha/policy.yaml --url {url} 2>&1");
    let told = world.shell(&at_one).await;
    assert!(told.contains("2 members must show that old is void"), "{told}");

    let replaced = pay(&world, "@ 7 --replaces old").await;

    assert_eq!(replaced.unwrap()["id"], "old-replaced");
    assert_eq!(received(&world).await, ["7"]);
    replace_under_a_second_source(&world).await;
    world.stop().await;
}

/// The first source has replaced `old` with 7 KAS. The members would refuse only the same amount under another source.
async fn replace_under_a_second_source(world: &World) {
    let twin = |policy: &mut PolicyFile| {
        policy.sources.push(SourceRule { name: "counter".to_owned(), ..policy.sources[0].clone() })
    };
    let digest = world.until_group(0, |group| group["policyDigest"].is_string()).await["policyDigest"].take();
    world.fleet.change_policy(twin).unwrap();
    let key = EventKey::derive(Network::Simnet, "request", "counter", b"old").to_string();
    for at in [0, 1, 2] {
        world
            .until_group(at, |group| group["policyDigest"].is_string() && group["policyDigest"] != digest)
            .await;
        world.forbid(&[at], &key, "replaced by old-replaced").await;
    }
    for signer in [0, 1, 2] {
        world.until_key(&key, signer, |view| view["state"] == "void").await;
    }

    let twice = pay(world, "@ 8 --replaces old --source counter").await.unwrap_err();
    let paid = pay(world, "@ 8 --replaces old-replaced --source counter").await.unwrap_err();

    assert!(
        twice.contains("devnet has already replaced old") && twice.contains("--id old-replaced"),
        "{twice}"
    );
    assert!(paid.contains("devnet also has a request with the id old-replaced"), "{paid}");
    assert_eq!(received(world).await, ["7"]);
    pay(world, "@ 8 --id old-replaced --source counter --allow-unknown").await.unwrap();
    assert_eq!(received(world).await, ["7", "8"]);
}

const TWO: &str = "id,address,amount\ntwo,@,3\n";

/// The request `two` and its first replacement are void, and the second replacement pays 3 KAS.
async fn follow_the_advice_with_a_member_down(world: &mut World) {
    let ids = ["two", "two-replaced"];
    for id in ids {
        world.forbid(&[0, 1, 2], &World::key(id), &format!("replaced by {id}-replaced")).await;
    }
    for signer in [0, 1, 2] {
        for id in ids {
            world.until(id, signer, |view| view["state"] == "void").await;
        }
    }
    let refusal = pay_list(world, "two.csv", TWO, "").await.unwrap_err();
    for told in
        told_of_two(world).await.into_iter().chain([refusal, world.shell("cat two.results.csv").await])
    {
        assert!(
            told.contains("--replaces two-replaced --source devnet") && !told.contains("new id"),
            "{told}"
        );
    }
    let renamed = pay_list(world, "two.csv", "id,address,amount\nagain,@,3\n", "").await.unwrap_err();
    assert!(renamed.contains("repeats the payment two"), "{renamed}");

    let urls = String::from_iter(world.fleet.signers.iter().map(|it| format!(" --url {}", it.api.url())));
    let typed =
        format!("igra pay {} 4 --replaces two-replaced --policy alpha/policy.yaml{urls}", world.recipient());
    let asked =
        world.shell(&format!("! echo n | script --quiet --return --command '{typed}' /dev/null")).await;
    assert!(asked.contains("If the id is mistyped"), "{asked}");
    pay(world, "@ 3 --replaces two-replaced --allow-unknown").await.unwrap();
    world.paid_at("two-replaced-replaced", 1).await;
    world.fleet.signers[0].kill().await.unwrap();

    for told in told_of_two(world).await {
        assert!(told.contains("replacement two-replaced-replaced was paid"), "{told}");
        assert!(!told.contains("new id") && !told.contains("--replaces"), "{told}");
    }
    assert_eq!(pay_list(world, "two.csv", TWO, "").await.unwrap()["paidEarlier"], 1);
    let results = world.shell("cat two.results.csv").await;
    assert!(results.trim_end().ends_with(",two-replaced-replaced"), "{results}");
    let renamed = pay_list(world, "two.csv", "id,address,amount\nagain,@,3\n", "").await.unwrap_err();
    assert!(renamed.contains("repeats the payment two"), "{renamed}");
}

async fn told_of_two(world: &World) -> [String; 3] {
    let urls = String::from_iter(world.fleet.signers.iter().map(|it| format!(" --url {}", it.api.url())));
    [
        world.shell(&format!("igra why two{urls}")).await,
        pay(world, "@ 3 --id two").await.unwrap_err(),
        pay(world, "@ 3 --replaces two").await.unwrap_err(),
    ]
}

/// Waits until a void has taken the payment's place in the mempool.
async fn until_dropped(world: &World, payment: &str) {
    world
        .eventually(async || match world.node.transaction(payment).await.unwrap() {
            Seen::Unknown => Ok(()),
            seen => Err(format!("{seen:?}")),
        })
        .await;
}

async fn cancel(world: &World, signers: &[usize]) {
    for signer in signers {
        let api = &world.fleet.signers[*signer].api;
        let answer = api.cancel(&World::key("one"), "sent by mistake").await.unwrap();
        assert!(answer.status.is_success(), "{} {}", answer.status, answer.body);
    }
}
