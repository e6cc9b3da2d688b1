//! Tests a finance team's month: one person sends and corrects a list, and another one approves it from their own copy.

use std::{fs, future::pending, time::Duration};

use anyhow::{Result, ensure};
use igra_devnet::{Profile, Testbed, TestbedOptions, fresh_address};
use igra_group::{SOMPI_PER_KAS, Sompi};
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

const STAFF: usize = 200;
const SENDER: &str = "--policy alpha/policy.yaml --access . --name february --yes";
const SECOND: &str = "--config alpha/config.yaml --access bo --yes";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes minutes; cargo xtask test --only long-tests"]
async fn the_chain_has_exactly_the_final_list_after_a_correction_a_removal_and_a_veto() {
    let mut options = TestbedOptions::new(Profile::Production, Sompi(1_000_000 * SOMPI_PER_KAS));
    (options.pruning_depth, options.final_depth) = (3_000, Some(1_200));
    options.amend = |policy| {
        let tier = json!({"amount": "5", "approvals": 1, "approvers": ["bo", "cy"]});
        policy.restrictions = serde_json::from_value(json!({"above": [tier], "guardians": ["bo"]})).unwrap();
    };
    let month = async |testbed: &mut Testbed| {
        let more_blocks = async {
            while testbed.node.mine(20).await.is_ok() {
                sleep(Duration::from_secs(1)).await;
            }
        };
        tokio::select! {
            played = play(testbed) => played,
            () = more_blocks => anyhow::bail!("the node has stopped"),
        }
    };

    Testbed::run(&options, pending(), month).await.unwrap();
}

async fn play(testbed: &Testbed) -> Result<()> {
    let folder = testbed.fleet.folder();
    fs::copy(folder.join("bo/keys/signing.key"), folder.join("bo/approver.key"))?;
    fs::copy(folder.join("backup.token"), folder.join("bo/api.token"))?;
    let addresses = Vec::from_iter((0..STAFF).map(|_| fresh_address()));
    let mut list = Vec::from_iter((0..STAFF).map(|person| (person, 10 + person as u64)));
    let save = |file: &str, list: &[(usize, u64)]| {
        let lines = list.iter().map(|(person, kas)| format!("E-{person},{},{kas},yes\n", addresses[*person]));
        fs::write(
            folder.join(file),
            format!("ID,Wallet,Amount,Approved\n{}E-999,{},7,no\n", String::from_iter(lines), addresses[0]),
        )
    };
    let send = format!("pay --file salaries.csv {SENDER} --where Approved=yes");
    let approve = format!("approve --file bo/copy.csv --name february --where Approved=yes {SECOND}");

    save("salaries.csv", &list)?;
    refused(testbed, &format!("pay --file salaries.csv {SENDER}"), "--where \"Approved\"=VALUE").await?;
    igra(testbed, &format!("{send} --timeout 0s")).await?;

    list[3].1 = 130;
    list.remove(7);
    save("salaries.csv", &list)?;
    save("bo/copy.csv", &list)?;
    refused(testbed, &format!("{approve} --check"), "line 5: the list has 130 KAS").await?;
    let stop = refused(testbed, &format!("{send} --timeout 0s"), "--yes --correct").await?;
    ensure!(stop.contains("line 5 has changed") && stop.contains("february/E-7 has left the list"), "{stop}");
    igra(testbed, "veto february/E-9 --reason left --config alpha/config.yaml --access bo").await?;
    list.retain(|(person, _)| *person != 9);
    save("salaries.csv", &list)?;

    // The approver cy is absent, and bo's copy still has the vetoed line.
    let second_person = async {
        let is_sent = || {
            fs::read_to_string(folder.join("salaries.results.csv")).is_ok_and(|it| {
                it.lines().any(|row| {
                    row.ends_with(",february/E-3-replaced")
                        && (row.contains(",held,") || row.contains(",verified,"))
                })
            })
        };
        while !is_sent() {
            sleep(Duration::from_secs(1)).await;
        }
        let told = refused(testbed, &approve, "1 line is not approved").await?;
        ensure!(told.contains("february/E-9 was") && told.contains("Approved 198 payments"), "{told}");
        Ok(())
    };
    let correct = format!("{send} --correct --timeout 8m");
    timeout(Duration::from_secs(900), async { tokio::try_join!(igra(testbed, &correct), second_person) })
        .await??;

    for (person, address) in addresses.iter().enumerate() {
        let received =
            Vec::from_iter(testbed.node.utxos(address).await?.into_iter().map(|utxo| utxo.amount_sompi));
        let due = list.iter().filter(|(listed, _)| *listed == person).map(|(_, kas)| kas * SOMPI_PER_KAS);
        ensure!(received == Vec::from_iter(due), "E-{person} has received {received:?}");
    }
    ensure!(igra(testbed, &send).await?.contains("0 settled now, 198 paid earlier"));
    check_statement(testbed, list.len()).await
}

async fn check_statement(testbed: &Testbed, payments: usize) -> Result<()> {
    let statement = async {
        loop {
            let _ = igra(testbed, "show statement --access bo --out month.json").await;
            let text = fs::read_to_string(testbed.fleet.folder().join("month.json")).unwrap_or_default();
            let items =
                text.parse::<Value>().unwrap_or_default()["items"].as_array().cloned().unwrap_or_default();
            if items.iter().filter(|item| item["kind"] == "paid").count() == payments {
                return items;
            }
            sleep(Duration::from_secs(3)).await;
        }
    };
    let items = timeout(Duration::from_secs(300), statement).await?;
    for item in items.iter().filter(|item| item["kind"] == "paid") {
        ensure!(item["approvedBy"] == json!(["bo"]) && item["requestedBy"][0].is_string(), "{item}");
    }
    for (id, reason) in [
        ("E-3", "replaced by february/E-3-replaced"),
        ("E-7", "removed from its list"),
        ("E-9", "vetoed by bo"),
    ] {
        let void =
            items.iter().find(|item| item["id"] == format!("february/{id}")).cloned().unwrap_or_default();
        ensure!(void["voidReason"].as_str().is_some_and(|it| it.contains(reason)), "{id}: {void}");
    }
    let table = igra(testbed, "show statement --access bo").await?;
    ensure!(table.contains(&format!(",KAS,{},", testbed.fleet.address())), "{table}");
    Ok(())
}

/// Returns all that the command prints. So does the error.
async fn igra(testbed: &Testbed, arguments: &str) -> Result<String> {
    let mut igra = testbed.fleet.igra(&Vec::from_iter(arguments.split_whitespace()))?;
    for signer in &testbed.fleet.signers {
        igra.arg("--url").arg(signer.api.url());
    }
    let done = igra.output().await?;
    let told = String::from_utf8([done.stderr, done.stdout].concat())?;
    ensure!(done.status.success(), "igra {arguments}: {told}");
    Ok(told)
}

async fn refused(testbed: &Testbed, arguments: &str, cause: &str) -> Result<String> {
    match igra(testbed, arguments).await.map_err(|error| error.to_string()) {
        Err(told) if told.contains(cause) => Ok(told),
        other => anyhow::bail!("igra {arguments} should fail with {cause:?}: {other:?}"),
    }
}
