//! Tests lists that people edit, approve, veto and cancel as a whole.

use std::fs;

use igra_config::{ApiSource, DestinationRule, PolicyFile, SourceRule};
use igra_devnet::fresh_address;
use igra_group::SOMPI_PER_KAS;
use rand::{Rng, SeedableRng, rngs::StdRng};
use serde_json::Value;

use crate::{
    held::{guarded, prepared},
    lists::{pay_list, received},
    world::{FUNDS, Plan, World},
};

const SEND: &str = "pay --policy alpha/policy.yaml --yes --allow-repeats --allow-doubles --allow-waiting";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_run_that_succeeds_only_the_last_file_can_be_paid() {
    edit_at_random(0..2).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only long-tests"]
async fn the_same_holds_for_more_seeds() {
    edit_at_random(2..12).await;
}

/// Every amount is held, so nothing is paid before the approvals at the end.
async fn edit_at_random(seeds: std::ops::Range<u64>) {
    let mut world = prepared().await;
    let anyone = DestinationRule { anyone: true, ..DestinationRule::default() };
    world.fleet.change_policy(|policy: &mut PolicyFile| policy.destinations = anyone.clone()).unwrap();
    world.begin(&[FUNDS]).await;
    for seed in seeds {
        world.fund(&[FUNDS]).await;
        let (mut random, addresses) = (StdRng::seed_from_u64(seed), [(); 4].map(|()| fresh_address()));
        let (file, name) =
            (format!("{seed}.csv"), if seed % 2 == 0 { String::new() } else { format!("--name n{seed}") });
        // The number in the id, the index of the address, and the amount.
        let (mut list, mut versions) = (vec![(0, 0, 51), (1, 1, 52), (2, 2, 53)], Vec::new());
        for step in 0..8 {
            versions.push(list.clone());
            let at = random.gen_range(0..list.len());
            match random.gen_range(0..7) {
                0 => list[at].2 = random.gen_range(51..55),
                1 => list[at].1 = random.gen_range(0..addresses.len()),
                2 => list[at].0 = 10 + step,
                3 if list.len() > 1 => drop(list.remove(at)),
                4 => list.push((10 + step, at % addresses.len(), 55)),
                5 => list = versions[random.gen_range(0..versions.len())].clone(),
                _ => list.reverse(),
            }
            let lines = list.iter().map(|(id, to, kas)| format!("s{seed}-x{id},{},{kas}\n", addresses[*to]));
            fs::write(
                world.fleet.folder().join(&file),
                format!("id,address,amount\n{}", String::from_iter(lines)),
            )
            .unwrap();
            let send = format!("{SEND} --file {file} {name} --timeout 0s");
            let correct = async || igra(&world, &format!("{send} --correct")).await;
            let run = match if step == 7 { 2 } else { random.gen_range(0..3) } {
                0 => igra(&world, &send).await,
                // It ends before the voids are final.
                1 => correct().await,
                _ => Ok(world.eventually(correct).await),
            };
            let mut listed =
                Vec::from_iter(list.iter().map(|(_, to, kas)| (addresses[*to].clone(), kas * SOMPI_PER_KAS)));
            for open in open_at(&world, &addresses).await.iter().filter(|_| run.is_ok()) {
                let place = listed.iter().position(|line| line == open);
                listed.swap_remove(
                    place.unwrap_or_else(|| panic!("seed {seed}, step {step}: {open:?} is not in {list:?}")),
                );
            }
        }
        let send = format!("{SEND} --file {file} {name} --timeout 0s --correct");
        world
            .eventually(async || {
                igra(&world, &send)
                    .await
                    .and(as_second(&world, &format!("approve --file {file} {name} --check"), "anna").await)
            })
            .await;
        for person in ["anna", "bo"] {
            as_second(&world, &format!("approve --file {file} {name}"), person).await.unwrap();
        }
        igra(&world, &format!("{SEND} --file {file} {name} --timeout 90s")).await.unwrap();
        for (at, address) in addresses.iter().enumerate() {
            let mut paid = Vec::from_iter(world.coins_at(address).await.into_iter().map(|(_, sompi)| sompi));
            let mut due =
                Vec::from_iter(list.iter().filter(|line| line.1 == at).map(|line| line.2 * SOMPI_PER_KAS));
            paid.sort();
            due.sort();
            assert_eq!(paid, due, "seed {seed}");
        }
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_whole_list_is_vetoed_or_cancelled_and_nobody_approves_it_afterwards() {
    let world = guarded().await;
    for (file, stop, words) in
        [("vetoed", "veto", "was vetoed by anna"), ("cancelled", "cancel", "was cancelled by anna")]
    {
        save(&world, &format!("{file}.csv"), &format!("{file}.1/a,@,60\n{file}-b,@,61"));
        igra(&world, &format!("{SEND} --file {file}.csv --timeout 0s")).await.unwrap();
        let stopped = match stop {
            "veto" => as_second(&world, &format!("veto --file {file}.csv --reason wrong"), "anna").await,
            _ => igra(&world, &format!("cancel --file {file}.csv --reason wrong --yes --access anna")).await,
        };
        assert!(stopped.as_ref().is_ok_and(|told| told.contains("2 payments, 121 KAS")), "{stopped:?}");

        for command in [format!("approve --file {file}.csv"), format!("approve {file}.1/a")] {
            let told = as_second(&world, &command, "bo").await.unwrap_err();
            assert!(
                told.contains(words.split(" by").next().unwrap()) && !told.contains("accepted"),
                "{told}"
            );
        }
    }
    assert!(received(&world).await.is_empty());
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_source_that_needs_two_signatures_pays_only_what_both_copies_have() {
    let mut world = prepared().await;
    let source = SourceRule::new("pair", ApiSource { approvals: 2, ..ApiSource::signed_by(["anna", "bo"]) });
    world.fleet.change_policy(|policy: &mut PolicyFile| policy.sources.push(source.clone())).unwrap();
    world.begin(&[FUNDS]).await;
    let options = "--policy alpha/policy.yaml --source pair --yes --timeout 90s";
    save(&world, "list.csv", "a,@,5\nb,@,60");

    let told = igra(&world, &format!("pay --file list.csv {options} --access anna")).await.unwrap();
    assert!(told.contains("Nothing is sent yet"), "{told}");
    world.shell("cp list.signatures.json bo/").await;
    for (amount, words) in
        [(70, "1 line has too few signatures, starting with line 3"), (60, "2 settled now")]
    {
        save(&world, "bo/list.csv", &format!("a,@,5\nb,@,{amount}"));
        let told = igra(&world, &format!("approve --file bo/list.csv {options} --access bo")).await.unwrap();
        assert!(told.contains(words), "{told}");
    }

    let told = igra(&world, &format!("pay --file list.csv {options} --access anna")).await.unwrap();
    assert!(told.contains("2 paid earlier"), "{told}");
    assert_eq!(received(&world).await, ["5", "60"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ids_that_recur_are_paid_once_under_each_name() {
    let world = World::start(Plan::default()).await;
    let list = "ID,Wallet,Amount\n001,@,5\n";
    for (name, settled) in [("january", 1), ("february", 1), ("february", 0)] {
        let report = pay_list(&world, &format!("{name}.csv"), list, &format!("--name {name}")).await.unwrap();
        assert_eq!(report["settled"], settled);
    }

    for (text, flags) in [(list.replace("001", "1"), "--name february"), (list.to_owned(), "")] {
        let refusal = pay_list(&world, "copy.csv", &text, flags).await.unwrap_err();
        assert!(
            refusal.contains("the payment february/001") || refusal.contains("the payment january/001"),
            "{refusal}"
        );
    }
    assert_eq!(received(&world).await, ["5", "5"]);
    world.stop().await;
}

/// The address and the amount of each request to these addresses that is not void at some member.
async fn open_at(world: &World, addresses: &[String]) -> Vec<(String, u64)> {
    let mut open = std::collections::BTreeMap::new();
    let voids = world
        .fleet
        .signers
        .iter()
        .map(|signer| format!("curl --silent '{}/v1/events?limit=500'", signer.api.url()));
    let mut pages = Vec::new();
    for command in voids {
        pages.extend(
            world.shell(&command).await.parse::<Value>().unwrap()["events"].as_array().unwrap().clone(),
        );
    }
    let is_void =
        |event: &Value| pages.iter().any(|it| it["event"] == event["event"] && it["state"] == "void");
    for event in pages.iter().filter(|event| !is_void(event)) {
        if let Some(to) = addresses.iter().find(|address| event["recipient"] == **address) {
            open.insert(
                event["event"].to_string(),
                (to.clone(), event["amountSompi"].as_str().unwrap().parse().unwrap()),
            );
        }
    }
    open.into_values().collect()
}

fn save(world: &World, file: &str, lines: &str) {
    let text = format!("id,address,amount\n{}\n", lines.replace('@', world.recipient()));
    fs::write(world.fleet.folder().join(file), text).unwrap();
}

async fn as_second(world: &World, arguments: &str, person: &str) -> Result<String, String> {
    igra(world, &format!("{arguments} --config alpha/config.yaml --access {person} --yes")).await
}

/// Returns all that the command prints.
async fn igra(world: &World, arguments: &str) -> Result<String, String> {
    let done = world.command(&format!("igra {arguments} {} 2>&1", world.urls())).output().await.unwrap();
    let told = String::from_utf8(done.stdout).unwrap();
    if done.status.success() { Ok(told) } else { Err(told) }
}
