//! The features that are timed, as their users call them.

use std::{
    fs,
    process::Stdio,
    time::{Duration, Instant},
};

use anyhow::{Context, ensure};
use clap::ValueEnum;
use igra_api::rpc;
use igra_config::PolicyFile;
use igra_events::{event_key, limits::MAX_SUBMISSIONS};
use igra_group::{SOMPI_PER_KAS, Sompi};
use serde_json::json;
use tokio::{
    io::{AsyncBufReadExt, BufReader},
    task::spawn_blocking,
    time::sleep,
};

use super::{site::Site, table::Cost};
use crate::{Fleet, bench::history, rewards, up::fresh_address};

const PAY: &str = "igra pay --policy alpha/policy.yaml --access . $URLS --yes";
const SECOND_PERSON: &str = "--config alpha/config.yaml --access bo $URLS --yes";
const BACKUP: &str = "igra backup --config alpha/config.yaml --access . --member-cert tls.crt $URLS";
const CURL: &str = r#"curl -sS --fail --cacert tls.crt --header "Authorization: Bearer $(cat api.token)""#;
const PACKAGES: [(&str, &str); 2] = [("Python", "python3 client.py"), ("TypeScript", "node client.mts")];

const LIST: &str = "pay a list until it is settled: igra";
const SENDING: &str = "send a list that is held: igra";
const IDLE: &str = "the signers' processor time while idle";
const DIRECT: &str = "write the rows of a recovery directly";

/// The parts run in this order. The last one destroys the members' databases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Part {
    Queries,
    Policies,
    Backups,
    Held,
    Payments,
    Recovery,
}

pub(super) async fn measure(site: &mut Site<'_>, size: u32, only: &[Part]) -> anyhow::Result<()> {
    site.run("date --utc +%FT%TZ > began").await?;
    pay_until_final(site, "first", size).await?;
    until_quiet(&site.testbed.fleet).await;
    for part in Part::value_variants().iter().filter(|part| only.is_empty() || only.contains(part)) {
        match part {
            Part::Queries => queries(site, size).await?,
            Part::Policies => policies(site, size).await?,
            Part::Backups => backups(site).await?,
            Part::Held => held(site, size).await?,
            Part::Payments => payments(site, size).await?,
            Part::Recovery => recovery(site).await?,
        }
    }
    Ok(())
}

async fn queries(site: &mut Site<'_>, size: u32) -> anyhow::Result<()> {
    let key = event_key(site.testbed.fleet.group.network(), Fleet::SOURCE, "first-1");
    for (feature, command) in [
        ("status", "status"),
        ("a payment", "why first-1"),
        ("limits", "show limits"),
        ("a payment's audit entries", "show audit --payment first-1"),
        ("a statement of one list", "show statement --from $(cat began)"),
    ] {
        site.time_often(&format!("{feature}: igra"), &format!("igra {command} --access . $URLS")).await;
    }
    let payment = format!("events/{key}");
    for (feature, route) in
        [("status", "group"), ("a payment", &payment), ("balance", "wallet"), ("feed", "feed")]
    {
        site.time_often(&format!("{feature}: HTTP"), &format!("{CURL} $API/v1/{route}")).await;
    }
    for (package, program) in PACKAGES {
        for (feature, call) in [("a payment", "payment first-1"), ("balance", "balance")] {
            site.time_often(&format!("{feature}: {package}"), &format!("{program} {call}")).await;
        }
    }
    site.write_list("checked", size, 1)?;
    site.time_often("check a list: igra", &format!("{PAY} --file checked.csv --check")).await;
    site.time_often("repeat a paid list: igra", &format!("{PAY} --file first.csv")).await;
    fs::write(site.path("numeric.csv"), format!("id,address,amount\n4711,{},1\n", fresh_address()))?;
    site.time_often("check one line with a numeric id: igra", &format!("{PAY} --file numeric.csv --check"))
        .await;
    Ok(())
}

async fn policies(site: &mut Site<'_>, size: u32) -> anyhow::Result<()> {
    site.write_list("allowed", size / 2, 1)?;
    let list = fs::read_to_string(site.path("allowed.csv"))?;
    let file = site.path("alpha/policy.yaml");
    let mut policy = PolicyFile::parse(&file, &fs::read(&file)?)?;
    let allow = Vec::from_iter(list.lines().skip(1).filter_map(|line| line.split(',').nth(1)));
    policy.destinations = serde_json::from_value(json!({"allow": allow}))?;
    fs::write(site.path("allowing.yaml"), policy.to_yaml())?;
    let sign = "igra policy sign allowing.yaml --old signed-policy.yaml --key anna/keys/signing.key --yes";
    site.time("sign a policy with many recipients: igra", None, &format!("{sign} --out next.yaml")).await;
    let check = PAY.replace("alpha/policy.yaml", "allowing.yaml") + " --file allowed.csv --check";
    site.time_often("check a list against that policy: igra", &check).await;
    Ok(())
}

async fn backups(site: &mut Site<'_>) -> anyhow::Result<()> {
    site.time("a first backup: igra", None, &format!("{BACKUP} --to saved")).await;
    pay_until_final(site, "new", 100).await?;
    site.time("a backup of 100 new payments: igra", None, &format!("{BACKUP} --to saved")).await;
    let cost = from_cancel_to_backup(site).await;
    site.add("from a cancel until a backup has it: igra", None, cost);
    Ok(())
}

/// The mean of five cancels, because the job asks for changes at intervals.
async fn from_cancel_to_backup(site: &Site<'_>) -> anyhow::Result<Cost> {
    const CANCELS: u32 = 5;
    let mut job =
        site.shell(&format!("exec {BACKUP} --to saved --every 1h")).stderr(Stdio::piped()).spawn()?;
    let mut log = BufReader::new(job.stderr.take().context("the job has no log")?).lines();
    let mut until = async |text: &str| loop {
        let line = log.next_line().await?.context("the job has ended")?;
        ensure!(!line.contains("has failed"), "{line}");
        if line.contains(text) {
            return anyhow::Ok(());
        }
    };
    let mut waited = Duration::ZERO;
    for number in 0..CANCELS {
        until("new audit log entries").await?;
        sleep(Duration::from_millis(400) * number).await;
        site.testbed.fleet.signers[0]
            .command(&["forbid", "--reason", "test", &format!("{number:064}")])
            .await?;
        let began = Instant::now();
        until("the resources").await?;
        waited += began.elapsed();
    }
    Ok(without_memory(waited / CANCELS))
}

async fn held(site: &mut Site<'_>, size: u32) -> anyhow::Result<()> {
    let idle = idle_time(&site.testbed.fleet).await;
    site.add(IDLE, None, Ok(idle));
    let send = |name: &str| format!("{PAY} --file {name}.csv --timeout 0s");
    // A guardian can veto only 256 requests.
    for (name, lines) in [("approved", size), ("vetoed", (size / 40).clamp(1, 250)), ("cancelled", size)] {
        site.write_list(name, lines, 21)?;
    }
    site.time(SENDING, None, &send("approved")).await;
    let busy = idle_time(&site.testbed.fleet).await;
    site.add("the same processor time with that list", Some(IDLE), Ok(busy));
    site.time_often("show that list: igra", "igra show held --config alpha/config.yaml --access bo $URLS")
        .await;
    let sending = Some(SENDING);
    site.time("approve a list: igra", sending, &format!("igra approve --file approved.csv {SECOND_PERSON}"))
        .await;
    site.run(&send("cancelled")).await?;
    let cancel = "igra cancel --file cancelled.csv --reason test --access . $URLS --yes";
    site.time("cancel a list: igra", sending, cancel).await;
    // Vetoed requests stay open, so a list of the largest size would not fit after them.
    site.run(&send("vetoed")).await?;
    let veto = format!("igra veto --file vetoed.csv --reason test {SECOND_PERSON}");
    site.time("veto a list of a fortieth of that size: igra", None, &veto).await;
    Ok(())
}

/// After their start, the signers work through a synthetic history, which would slow down the first commands.
async fn until_quiet(fleet: &Fleet) {
    for _ in 0..100 {
        let before = fleet.cpu_time();
        sleep(Duration::from_secs(3)).await;
        if fleet.cpu_time().saturating_sub(before) < Duration::from_millis(450) {
            return;
        }
    }
}

async fn idle_time(fleet: &Fleet) -> Cost {
    sleep(Duration::from_secs(10)).await;
    let before = fleet.cpu_time();
    sleep(Duration::from_secs(20)).await;
    without_memory(fleet.cpu_time().saturating_sub(before))
}

async fn payments(site: &mut Site<'_>, size: u32) -> anyhow::Result<()> {
    site.write_list("igra", size, 1)?;
    site.time(LIST, None, &format!("{PAY} --file igra.csv --timeout 1h")).await;
    for (package, program) in PACKAGES {
        site.write_list(package, size, 1)?;
        let name = format!("pay its lines at once until they are settled: {package}");
        site.time(&name, Some(LIST), &format!("{program} pay {package}.csv")).await;
    }
    send_batches(site, size).await
}

/// Sends signed requests to one member in full JSON-RPC batches, and waits whenever the rate limit says so.
async fn send_batches(site: &mut Site<'_>, size: u32) -> anyhow::Result<()> {
    let call = |id: u32| {
        let request =
            site.testbed.fleet.request(&format!("http-{id}"), &fresh_address(), Sompi(SOMPI_PER_KAS));
        json!({"jsonrpc": "2.0", "id": id, "method": rpc::SUBMIT.name, "params": request})
    };
    let (calls, mut transfers) = (Vec::from_iter((0..size).map(call)), Vec::new());
    for (number, batch) in calls.chunks(MAX_SUBMISSIONS).enumerate() {
        fs::write(site.path(&format!("batch-{number}.json")), json!(batch).to_string())?;
        transfers.push(format!("--retry 9 --json @batch-{number}.json $API/rpc"));
    }
    let next = CURL.replace("curl", " --next");
    let send = format!("exec {CURL} {} > receipts.json", transfers.join(&format!("{next} ")));
    let cost = site.run(&send).await.and_then(|cost| {
        let accepted = fs::read_to_string(site.path("receipts.json"))?.matches("\"result\"").count();
        ensure!(accepted == calls.len(), "{accepted} of {size} requests were accepted");
        Ok(cost)
    });
    site.add("send a list in batches: HTTP", Some(SENDING), cost);
    Ok(())
}

async fn recovery(site: &mut Site<'_>) -> anyhow::Result<()> {
    let export = "igra-signer successor history --config alpha/config.yaml --incomplete > paid.jsonl";
    site.time("export a member's history: igra-signer", None, export).await;
    let fleet = &mut site.testbed.fleet;
    for signer in &mut fleet.signers {
        signer.kill().await?;
    }
    fs::remove_dir_all(fleet.signers[0].store())?;
    fleet.signers[0].start()?;
    let daa_score = site.testbed.node.state().await?.virtual_daa_score;
    site.testbed.fleet.await_daa_score(daa_score, Duration::from_secs(120)).await?;
    let import =
        "igra-signer predecessor history --config alpha/config.yaml --incomplete --reason test paid.jsonl";
    site.time("recover a member's history: igra-signer", Some(DIRECT), import).await;
    let member = &mut site.testbed.fleet.signers[0];
    member.stop().await?;
    let store = member.store();
    let direct = spawn_blocking(move || history::time_to_write(&store)).await?;
    site.add(DIRECT, None, direct.map(without_memory));
    Ok(())
}

/// Mines the blocks that make the payments final, instead of waiting for them.
async fn pay_until_final(site: &Site<'_>, name: &str, lines: u32) -> anyhow::Result<()> {
    site.write_list(name, lines, 1)?;
    let (node, fleets) = (&site.testbed.node, [&site.testbed.fleet]);
    let command = format!("{PAY} --file {name}.csv --timeout 1h");
    let mining = async {
        loop {
            rewards::mine(node, &fleets, None, history::final_depth() / 4, &site.progress).await?;
            sleep(Duration::from_secs(2)).await;
        }
    };
    tokio::select! {
        paid = site.run(&command) => drop(paid?),
        failed = mining => return failed,
    }
    rewards::mine(node, &fleets, None, history::final_depth() / 4, &site.progress).await
}

fn without_memory(time: Duration) -> Cost {
    Cost { seconds: time.as_secs_f64(), peak_mib: None }
}
