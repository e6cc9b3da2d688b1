//! Tests the backups of a group with a long history, and what the loss of each of their files costs.

use std::{collections::BTreeSet, fs, future::pending, path::Path, time::Duration};

use anyhow::{Result, ensure};
use igra_devnet::{Fleet, Profile, Testbed, TestbedOptions, fresh_address};
use igra_group::{SOMPI_PER_KAS, Sompi};
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

const IMPORTED: usize = 12_000;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_differential_backup_has_what_a_full_one_has_and_survives_the_loss_of_any_other() {
    let mut options = TestbedOptions::new(Profile::Production, Sompi(1_000 * SOMPI_PER_KAS));
    options.final_depth = Some(1_000);

    Testbed::run(&options, pending(), play).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute; cargo xtask test --only long-tests"]
async fn a_group_is_backed_up_after_a_policy_with_60_000_recipients() {
    let work = async |testbed: &mut Testbed| {
        let (fleet, allow) = (&testbed.fleet, Vec::from_iter((0..60_000).map(|_| fresh_address())));
        let mut entries = Vec::new();
        for allow in [&allow[..], &allow[1..], &allow[..1]] {
            let hash = async || anyhow::Ok(fleet.signers[0].api.group().await?.body["policyDigest"].clone());
            let before = hash().await?;
            fleet.change_policy(|it| {
                it.destinations = serde_json::from_value(json!({"allow": allow})).unwrap()
            })?;
            while hash().await? == before {
                sleep(Duration::from_secs(1)).await;
            }
        }

        back_up(fleet, "saved").await?;

        let url = format!("--url=alpha={}", fleet.signers[0].api.url());
        entries.extend(
            igra(fleet, &format!("show audit --output json --access . {url}")).await?.lines().map(str::len),
        );
        ensure!(entries.iter().max() > Some(&(8 << 20)), "{entries:?}");
        Ok(())
    };
    let options = TestbedOptions::new(Profile::Production, Sompi(1_000 * SOMPI_PER_KAS));

    timeout(Duration::from_secs(600), Testbed::run(&options, pending(), work)).await.unwrap().unwrap();
}

async fn play(testbed: &mut Testbed) -> Result<()> {
    let saved = testbed.fleet.folder().join("saved/group");
    import(&testbed.fleet).await?;
    let full = back_up(&testbed.fleet, "saved").await?;
    ensure!(full["base"].is_null() && full["history"]["events"] == IMPORTED, "{full}");

    testbed.fleet.signers[2].command(&["forbid", "--reason", "mistake", &"ab".repeat(32)]).await?;
    let first = back_up(&testbed.fleet, "saved").await?;
    ensure!(
        first["base"] == full["name"] && first["changes"] == json!({"events": 0, "closed": 1}),
        "{first}"
    );
    pay_until_final(testbed).await?;
    let last = back_up(&testbed.fleet, "saved").await?;
    ensure!(last["base"] == full["name"] && last["changes"]["events"].as_u64() >= Some(1), "{last}");

    let fleet = &mut testbed.fleet;
    let whole = requests(fleet, &back_up(fleet, "beside").await?).await?;
    ensure!(whole.len() == IMPORTED + 2 && requests(fleet, &last).await? == whole);
    let name = |backup: &Value| backup["name"].as_str().unwrap().to_owned();
    for lost in [name(&full), name(&first), "histories".to_owned()] {
        fs::rename(saved.join(&lost), fleet.folder().join("lost"))?;
        ensure!(requests(fleet, &last).await? == whole, "without {lost}");
        fs::rename(fleet.folder().join("lost"), saved.join(&lost))?;
    }

    fs::remove_dir_all(saved.join(name(&full)))?;
    let healed = back_up(fleet, "saved").await?;
    ensure!(healed["base"].is_null() && requests(fleet, &healed).await? == whole, "{healed}");
    fleet.signers[0].stop().await?;
    fleet.signers[0].start()?;
    fleet.await_ready(Duration::from_secs(60)).await?;
    let restarted = back_up(fleet, "saved --keep 1").await?;
    let kept = back_up(fleet, "saved --keep 1").await?;
    ensure!(restarted["base"].is_null() && kept["base"] == restarted["name"], "{restarted} {kept}");
    let expected = [name(&restarted), name(&kept), "audit".to_owned(), "histories".to_owned()];
    ensure!(names(&saved)? == expected.into() && names(&saved.join("histories"))?.len() == 1);
    ensure!(requests(fleet, &kept).await? == whole);

    let base = saved.join(name(&restarted)).join("history.jsonl.gz");
    fs::write(&base, "")?;
    ensure!(requests(fleet, &restarted).await? == whole, "the second copy is not used");
    fs::remove_dir_all(saved.join("histories"))?;
    let anew = back_up(fleet, "saved").await?;
    ensure!(anew["base"].is_null() && requests(fleet, &anew).await? == whole, "{anew}");
    Ok(())
}

/// Gives alpha a long history.
async fn import(fleet: &Fleet) -> Result<()> {
    let event = |number: usize| {
        let hash = blake3::hash(&number.to_le_bytes()).to_string();
        format!("{}\n", json!({"event": hash, "transaction": hash, "kind": "pay", "daaScore": 1}))
    };
    let (first, last) =
        (json!({"history_of": fleet.group.id()}), json!({"through": null, "events": IMPORTED}));
    let file = fleet.folder().join("paid.jsonl");
    fs::write(&file, format!("{first}\n{}{last}\n", String::from_iter((0..IMPORTED).map(event))))?;
    let command = ["predecessor", "history", "--incomplete", "--reason", "test", file.to_str().unwrap()];
    fleet.signers[0].command(&command).await.map(drop)
}

async fn pay_until_final(testbed: &Testbed) -> Result<()> {
    let paid = testbed.igra_pay()?.args([&fresh_address(), "5", "--id", "one"]).output().await?;
    ensure!(paid.status.success(), "{}", String::from_utf8_lossy(&paid.stderr));
    for _ in 0..12 {
        testbed.node.mine(100).await?;
        let daa_score = testbed.node.state().await?.virtual_daa_score;
        testbed.fleet.await_daa_score(daa_score, Duration::from_secs(60)).await?;
    }
    Ok(())
}

async fn back_up(fleet: &Fleet, to: &str) -> Result<Value> {
    let urls =
        String::from_iter(fleet.signers.iter().map(|it| format!(" --url={}={}", it.name, it.api.url())));
    let access = "--config alpha/config.yaml --access . --member-cert tls.crt";
    Ok(igra(fleet, &format!("backup --output json {access} --to {to}{urls}")).await?.parse()?)
}

/// The lines of a backup's history, without the first and the last.
async fn requests(fleet: &Fleet, backup: &Value) -> Result<Vec<String>> {
    let [place, name] = ["place", "name"].map(|field| backup[field].as_str().unwrap());
    let history = igra(fleet, &format!("show history {place}/{name}")).await?;
    let last: Value = history.lines().last().unwrap().parse()?;
    ensure!(last["through"].is_u64() && last["through"] == backup["history"]["through"], "{last} {backup}");
    Ok(history.lines().filter(|line| line.contains("\"event\":")).map(str::to_owned).collect())
}

async fn igra(fleet: &Fleet, arguments: &str) -> Result<String> {
    let done = fleet.igra(&Vec::from_iter(arguments.split(' ')))?.output().await?;
    ensure!(done.status.success(), "igra {arguments}: {}", String::from_utf8_lossy(&done.stderr));
    Ok(String::from_utf8(done.stdout)?)
}

fn names(folder: &Path) -> Result<BTreeSet<String>> {
    Ok(fs::read_dir(folder)?.flatten().map(|it| it.file_name().to_string_lossy().into_owned()).collect())
}
