//! Tests that a group with many small coins merges them for a large payment, and shows its fee.

use igra_group::{SOMPI_PER_KAS, Sompi};

use crate::world::{AMOUNT, Plan, World};

const COIN: Sompi = Sompi(3 * SOMPI_PER_KAS / 10);
const COINS: usize = 100;
/// The least fee that a node takes for 64 inputs of a 2-of-3 group and one output.
const MERGE: std::ops::Range<u64> = 21_000_000..22_000_000;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_payment_that_needs_84_coins_is_made_after_one_merge() {
    let world = World::start(Plan { coins: vec![COIN; COINS], ..Plan::default() }).await;

    let payment = world.pay("large", 0).await;

    world.paid_once(&[payment]).await;
    let mut fees = Vec::new();
    for signer in 0..3 {
        let view = world.until("large", signer, |view| view["state"] == "paid").await;
        // A member whose node showed the payment before the others' signatures came does not know the fee.
        fees.extend(view["feeSompi"].as_str().map(|fee| fee.parse::<u64>().unwrap()));
    }
    assert!(fees.len() >= 2 && fees.iter().all(|fee| *fee == fees[0]), "{fees:?}");
    let left: u64 = world.coins_of_group().await.iter().map(|(_, amount)| amount).sum();
    let merge = COIN.0 * COINS as u64 - AMOUNT.0 - fees[0] - left;
    assert!(MERGE.contains(&merge), "merging cost {merge}");
    world.stop().await;
}
