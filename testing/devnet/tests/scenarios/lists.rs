//! Tests that `igra pay` pays each line once and says what happened, with signers that run without Kubernetes.

use std::fs;

use igra_config::{ApiSource, Approver, ApproverScheme, Auth, PolicyFile, SourceRule};
use igra_devnet::signer_binary;
use igra_group::Sompi;
use serde_json::{Value, json};
use tokio::process::Command;

use crate::world::{FUNDS, Plan, World};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_is_paid_once_after_a_spreadsheet_saved_it_and_after_its_source_was_renamed() {
    let mut world = World::start(Plan::default()).await;
    let list = "id,address,amount\n001,@,5\n002,@,6\n";
    let report = pay_list(&world, "may.csv", list, "").await.unwrap();
    assert_eq!((&report["settled"], &report["refused"]), (&json!(2), &json!(0)));
    let left: u64 = world.coins_of_group().await.iter().map(|(_, sompi)| sompi).sum();
    assert_eq!(report["feeSompi"], (Sompi::from_kas("989").unwrap().0 - left).to_string());
    world.fleet.signers[0].kill().await.unwrap();

    for file in ["may.csv", "copy.csv"] {
        let refusal = pay_list(&world, file, &list.replace("00", ""), "").await.unwrap_err();
        assert!(
            refusal.contains("line 2: the id 1 is new, but the line repeats the payment 001"),
            "{refusal}"
        );
    }
    let on_top = String::from_iter((10..20).map(|id| format!("{id},@,{id}\n")));
    let longer = format!("id,address,amount\n{on_top}1,@,5\n");
    assert!(
        pay_list(&world, "longer.csv", &longer, "").await.unwrap_err().contains("repeats the payment 001")
    );
    let results = fs::read_to_string(world.fleet.folder().join("may.results.csv")).unwrap();
    let resaved = |text: &str| text.replace("001,", "1-May,").replace("002,", "2-May,");
    fs::write(
        world.fleet.folder().join("both.results.csv"),
        resaved(&results).replace("settled", "submitted").replace(",paid,", ",submitted,"),
    )
    .unwrap();
    let refusal = pay_list(&world, "both.csv", &resaved(list), "").await.unwrap_err();
    assert!(refusal.contains("the id 1-May was sent, but none of the queried members knows it"), "{refusal}");
    rename_source(&world).await;
    for file in ["may.csv", "copy.csv"] {
        assert_eq!(pay_list(&world, file, list, "").await.unwrap()["paidEarlier"], 2);
    }
    let refusal = pay(&world, "@ 5 --id 001").await.unwrap_err();
    assert!(refusal.contains("(id_of_other_source)"), "{refusal}");
    assert_eq!(received(&world).await, ["5", "6"]);

    let report = pay_list(&world, "may.csv", &list.replace("002", "003"), "--allow-repeats").await.unwrap();
    assert_eq!((&report["settled"], &report["paidEarlier"]), (&json!(1), &json!(1)));
    assert_eq!(received(&world).await, ["5", "6", "6"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ids_that_a_spreadsheet_changed_are_not_paid_again_under_another_file_name() {
    let mut world = World::start(Plan::default()).await;
    let list = |lines: &str| format!("id,address,amount\n{lines}\n");
    world.fleet.signers[0].kill().await.unwrap();
    let begun = list("1790412345678901234,@,2\nmay-1,@,3\n2.5E+018,@,4");
    assert!(pay_list(&world, "first.csv", &begun, "").await.unwrap_err().contains("has rounded"));
    pay_list(&world, "first.csv", &begun, "--allow-repeats").await.unwrap();
    // This member knows the payments only from the chain.
    world.fleet.signers[0].start().unwrap();
    for id in ["1790412345678901234", "may-1", "2.5E+018"] {
        world.paid_at(id, 0).await;
    }

    for line in ["1790412345678900000,@,2", "01.05.2026,@,3", "2500000000000000123,@,4"] {
        let refusal = pay_list(&world, "copy.csv", &list(line), "").await.unwrap_err();
        assert!(refusal.contains("repeats the payment"), "{refusal}");
    }
    pay_list(&world, "whole.csv", &format!("{begun}3.5E+018,@,5\n"), "").await.unwrap();

    assert_eq!(received(&world).await, ["2", "3", "4", "5"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_payment_is_not_made_again_under_a_second_name_of_its_source() {
    let mut world = World::prepare(World::node().await, Plan::default()).await;
    let twin = |policy: &mut PolicyFile| {
        policy.sources.push(SourceRule { name: "counter".to_owned(), ..policy.sources[0].clone() })
    };
    world.fleet.change_policy(twin).unwrap();
    world.begin(&[FUNDS]).await;
    pay(&world, "@ 5 --id rent --source devnet").await.unwrap();

    let single = pay(&world, "@ 5 --id rent --source counter").await;
    let list = pay_list(&world, "rent.csv", "id,address,amount\nrent,@,5\n", "--source counter").await;

    for (refusal, cause) in
        [(single.unwrap_err(), "(id_of_other_source)"), (list.unwrap_err(), "source devnet")]
    {
        assert!(refusal.contains(cause), "{refusal}");
    }
    assert_eq!(received(&world).await, ["5"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_payment_succeeds_only_if_it_is_the_one_that_was_paid() {
    let mut world = World::start(Plan::default()).await;
    world.fleet.signers[0].kill().await.unwrap();
    let first = pay(&world, "@ 5").await.unwrap();
    let id = first["id"].as_str().unwrap();
    let left: u64 = world.coins_of_group().await.iter().map(|(_, sompi)| sompi).sum();
    assert_eq!(first["feeSompi"], (Sompi::from_kas("995").unwrap().0 - left).to_string());
    // The member that is asked first knows the payment only from the chain.
    world.fleet.signers[0].start().unwrap();
    world.paid_at(id, 0).await;

    assert!(pay(&world, "@ 5").await.unwrap_err().contains("an identical payment was paid earlier"));
    assert!(pay(&world, &format!("@ 70 --id {id}")).await.unwrap_err().contains("another payment"));
    let again = pay(&world, &format!("@ 5 --id {id}")).await.unwrap();

    assert_eq!((&again["paidEarlier"], &again["transaction"]), (&json!(true), &first["transaction"]));
    assert_eq!(again["feeSompi"], first["feeSompi"]);
    assert_eq!(received(&world).await, ["5"]);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_long_list_without_ids_is_known_again_by_its_name() {
    let world = guarded_world().await;
    assert!(pay(&world, "@ 5").await.unwrap_err().contains("no approver key"));
    let lines = |count| String::from_iter((0..count).map(|number| format!("@, 2.{number:04}\n")));
    assert!(pay_list(&world, "prizes.txt", &lines(9), "--access anna").await.unwrap_err().contains("--name"));
    assert_eq!(
        pay_list(&world, "prizes.txt", &lines(9), "--access anna --name may --allow-waiting").await.unwrap()
            ["settled"],
        9
    );

    // So many ids are looked for in the members' pages of events.
    let checked =
        pay_list(&world, "more.txt", &lines(2000), "--access anna --name may --check --allow-waiting")
            .await
            .unwrap();

    assert_eq!((&checked["payments"], &checked["new"]), (&json!(2000), &json!(1991)));
    assert_eq!(received(&world).await.len(), 9);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn overlapping_exports_pay_each_withdrawal_once_and_stop_under_another_kind_of_id() {
    let world = World::start(Plan::default()).await;
    let export = |rows: &str| format!("Withdrawal ID,UID,Address,Amount\n{rows}\n");
    let (first, second) = (export("880011,51,@,5\n880012,52,@,6"), export("880012,52,@,6\n880013,51,@,5"));
    let by_column = "--id-column withdrawal_id";
    let refusal = pay_list(&world, "0900.csv", &first, "").await.unwrap_err();
    assert!(refusal.contains("--id-column \"Withdrawal ID\""), "{refusal}");

    pay_list(&world, "0900.csv", &first, by_column).await.unwrap();
    let report = pay_list(&world, "1000.csv", &second, by_column).await.unwrap();
    assert_eq!((&report["settled"], &report["paidEarlier"]), (&json!(1), &json!(1)));
    let third = export("880020,53,@,7");
    pay_list(&world, "1100.csv", &third, "--name late").await.unwrap();

    // A copy has no results file, so only the group can tell.
    for (file, text, flags, origin) in [
        ("0900.csv", &first, "--name early", "a column"),
        ("copy.csv", &first, "--name early", "a column"),
        ("copy.csv", &first, "--id-column UID", "a column"),
        ("1100.csv", &third, by_column, "the name of a list"),
        ("copy.csv", &third, by_column, "the name of a list"),
        ("copy.csv", &third.replace("Withdrawal ID", "id"), "", "the name of a list"),
    ] {
        let refusal = pay_list(&world, file, text, flags).await.unwrap_err();
        assert!(refusal.contains(&format!("whose id came from {origin}")), "{file} {flags}: {refusal}");
    }
    assert_eq!(received(&world).await, ["5", "5", "6", "7"]);
    world.stop().await;
}

/// A group that needs the token and the key in the folder `anna`.
async fn guarded_world() -> World {
    let mut world = World::prepare(World::node().await, Plan::default()).await;
    let made = async |command| world.shell(command).await.parse::<Value>().unwrap();
    let key = made("igra-signer keygen --member anna --network simnet --out anna --output json").await;
    let token =
        made("igra-signer token --name anna --role submit,read --add-to tokens.yaml --output json").await;
    let folder = world.fleet.folder().to_owned();
    fs::rename(folder.join("anna/signing.key"), folder.join("anna/approver.key")).unwrap();
    fs::write(folder.join("anna/api.token"), token["token"].as_str().unwrap()).unwrap();
    let public_key = key["publicKey"].as_str().unwrap().to_owned();
    let anna = Approver { name: "anna".to_owned(), scheme: ApproverScheme::Schnorr, public_key };
    let source = SourceRule::new("desk", ApiSource::signed_by(["anna"]));
    let signed = |policy: &mut PolicyFile| {
        (policy.approvers, policy.sources) = (vec![anna.clone()], vec![source.clone()])
    };
    world.fleet.change_policy(signed).unwrap();
    for signer in &world.fleet.signers {
        let tokens = (Auth::Tokens, Some(folder.join("tokens.yaml")));
        signer.change_config(|config| (config.api.auth, config.api.tokens_file) = tokens).unwrap();
    }
    world.fleet.start_signers().unwrap();
    world.ready().await;
    world.fund(&[FUNDS]).await;
    // The test has no token, so it asks `igra` whether the coin has come.
    world
        .eventually(async || {
            pay_list(&world, "probe.csv", "id,address,amount\na,@,2\n", "--access anna --check").await
        })
        .await;
    world
}

/// Saves a list, in which `@` stands for the recipient, and pays it.
pub async fn pay_list(world: &World, file: &str, text: &str, flags: &str) -> Result<Value, String> {
    fs::write(world.fleet.folder().join(file), text.replace('@', world.recipient())).unwrap();
    pay(world, &format!("--file {file} --yes {flags}")).await
}

/// Returns the command's JSON, or its standard error if it fails.
pub async fn pay(world: &World, arguments: &str) -> Result<Value, String> {
    let mut igra = Command::new(signer_binary(None).unwrap().with_file_name("igra"));
    igra.arg("pay").args(arguments.replace('@', world.recipient()).split_whitespace());
    igra.args(["--policy", "alpha/policy.yaml", "--output", "json", "--timeout", "2m"]);
    for signer in &world.fleet.signers {
        igra.arg("--url").arg(signer.api.url());
    }
    let done = igra.current_dir(world.fleet.folder()).kill_on_drop(true).output().await.unwrap();
    match done.status.success() {
        true => Ok(serde_json::from_slice(&done.stdout).unwrap()),
        false => Err(String::from_utf8(done.stderr).unwrap()),
    }
}

/// Returns when both running members have the new policy.
async fn rename_source(world: &World) {
    let old = world.until_group(1, |group| group["policyDigest"].is_string()).await["policyDigest"].take();
    world.fleet.change_policy(|policy| policy.sources[0].name = "counter".to_owned()).unwrap();
    for signer in [1, 2] {
        world
            .until_group(signer, |group| group["policyDigest"].is_string() && group["policyDigest"] != old)
            .await;
    }
}

/// The amounts of all payments that the chain shows, in KAS.
pub async fn received(world: &World) -> Vec<String> {
    let mut coins =
        Vec::from_iter(world.coins_of_recipient().await.into_iter().map(|(_, sompi)| Sompi(sompi)));
    coins.sort();
    coins.into_iter().map(Sompi::to_kas).collect()
}
