//! Runs the programs of the guide, with its commands.

use std::fs;

use igra_devnet::{Node, NodeOptions};
use igra_group::{SOMPI_PER_KAS, Sompi};
use igra_scripts::deposit::{Account, Deposits};
use igra_tx::{Outpoint, kaspa};

use super::{
    GUIDE, TYPESCRIPT, create_key, logged, start, start_guarded, until_logged, variables, with_python,
    with_typescript,
};
use crate::world::{Plan, World, commands};

/// The account in the guide's commands.
const CUSTOMER: Account = Account(7);
const DEPOSIT: Sompi = Sompi(7 * SOMPI_PER_KAS);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn both_languages_pay_once_however_often_they_run() {
    let (world, shell) = start_guarded(World::prepare(World::node().await, Plan::default()).await).await;
    let (python, typescript) = tokio::join!(with_python(&world), with_typescript(&world));
    save_programs(&world);
    let pay = async |language: &str, section: &str, sompi: u64| {
        let line = format!("{shell} {language} {}", commands(&pages(), section));
        let told = world.shell(&line).await;
        assert_eq!(world.shell(&line).await, told);
        (told.trim().strip_prefix("paid by ").expect(&told).to_owned(), sompi)
    };

    let paid = tokio::join!(
        pay(&python, "Pay", 1_250_000_000),
        pay(&typescript, "Pay from TypeScript", 300_000_000)
    );

    let found = world.shell(&format!("{shell} {}", commands(GUIDE, "Use another language"))).await;
    assert!(found.contains("rent for May"), "{found}");
    let mut coins = world.coins_of_recipient().await;
    coins.sort_by_key(|(_, sompi)| *sompi);
    assert_eq!(coins, [paid.1, paid.0]);
    let late = format!("{shell} {python} if python3 cancel.py order-42 2>&1; then exit 1; fi");
    assert!(world.shell(&late).await.contains("Refused: it is too late to cancel"));
    for _ in 0..2 {
        let told = world.shell(&late.replace("order-42", "order42")).await;
        assert!(told.contains("the members do not know order42"), "{told}");
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes over a minute; cargo xtask test --only long-tests"]
async fn a_cancelled_payment_becomes_void_and_the_waiting_payer_is_told() {
    let (world, shell) = start_guarded(World::prepare(World::node().await, Plan::default()).await).await;
    let shell = shell + &with_python(&world).await;
    save_programs(&world);
    // The group does not have this much.
    let _payer = start(&world, &shell, "python3 pay.py order-44 $RECIPIENT 5000 $DEADLINE", "pay.log");
    let is_there =
        format!("{shell} python3 -c 'from shop import client; print(client.payment(\"order-44\"))'");
    let has_arrived = async || match world.shell(&is_there).await {
        told if told.contains("is_known=True") => Ok(()),
        told => Err(told),
    };
    world.eventually(has_arrived).await;

    let state = world.shell(&format!("{shell} {}", commands(GUIDE, "Cancel a payment"))).await;

    assert_eq!(state, "void\n");
    until_logged(&world, "pay.log", "this id will never be paid").await;
    world.paid_once(&[]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes half a minute; cargo xtask test --only long-tests"]
async fn a_deposit_is_announced_undone_and_credited_once_while_a_member_is_killed() {
    // This node makes blocks only on request, so nothing becomes final by itself.
    let mut world =
        World::start_on(Node::start(NodeOptions::default()).await.unwrap(), Plan::default()).await;
    world.node.mine(world.fleet.group.depths().settled).await.unwrap();
    create_key(&world);
    let (python, typescript) = tokio::join!(with_python(&world), with_typescript(&world));
    let [python, typescript] = [python, typescript].map(|language| variables(&world, "unused") + &language);
    save_programs(&world);
    let _followers = [
        (&python, "Follow the feed", "ledger.log"),
        (&python, "Tell customers before a payment or deposit is final", "python.log"),
        (&typescript, "Follow a feed from TypeScript", "typescript.log"),
    ]
    .map(|(shell, section, log)| start(&world, shell, &commands(&pages(), section), log));
    let deposits = format!("{python} {}", commands(GUIDE, "Give each customer a deposit address"));
    let address = world.shell(&deposits).await;
    let funding = world.node.fund(address.trim(), DEPOSIT).await.unwrap();
    let coin = Outpoint { transaction: kaspa::from_hash(funding.parse().unwrap()), index: 0 };
    let forward = Deposits::of(world.fleet.group.wallet()).forward(CUSTOMER, coin, DEPOSIT).unwrap();
    // Anybody can forward the same UTXO with another transaction.
    let mut rival = forward.clone();
    rival.payload = b"a stranger".to_vec();
    rival.finalize();

    world.node.mine(2).await.unwrap();
    world.node.submit(&forward).await.unwrap();
    world.node.mine(3).await.unwrap();
    until_announced(&world, &format!("settled deposit:{} for account 7", forward.id())).await;
    let is_pending = async || match world.shell(&deposits).await {
        told if told.contains(&format!("{coin} 699000000 sompi")) => Ok(()),
        told => Err(told),
    };
    world.eventually(is_pending).await;

    world.fleet.signers[0].kill().await.unwrap();
    world.node.reorg(3, std::slice::from_ref(&rival)).await.unwrap();
    world.node.mine(2).await.unwrap();
    until_announced(&world, &format!("undone deposit:{} for account 7", forward.id())).await;
    until_announced(&world, &format!("settled deposit:{} for account 7", rival.id())).await;

    let mine = async || {
        world.node.mine(1).await.unwrap();
        logged(&world, "ledger.log", "credited 699000000 sompi to account 7")
    };
    world.eventually(mine).await;
    let query = "SELECT key FROM ledger WHERE account = 7";
    let read = format!("import sqlite3; print(*sqlite3.connect('ledger.db').execute('{query}'))");
    assert_eq!(
        world.shell(&format!("python3 -c \"{read}\"")).await,
        format!("('deposit:{}',)\n", rival.id())
    );
    world.stop().await;
}

async fn until_announced(world: &World, words: &str) {
    for log in ["python.log", "typescript.log"] {
        until_logged(world, log, words).await;
    }
}

/// Saves each program under the name that ends the sentence before it, if its language is installed.
fn save_programs(world: &World) {
    let pages = pages();
    let parts = Vec::from_iter(pages.split("```"));
    for pair in parts.windows(2) {
        let (language, code) = pair[1].split_once('\n').unwrap_or_default();
        let folder = match language {
            "python" => world.fleet.folder().to_owned(),
            "ts" => world.fleet.folder().join("app"),
            _ => continue,
        };
        if folder.exists() {
            fs::write(folder.join(pair[0].rsplit('`').nth(1).unwrap()), code).unwrap();
        }
    }
}

fn pages() -> String {
    [GUIDE, TYPESCRIPT].concat()
}
