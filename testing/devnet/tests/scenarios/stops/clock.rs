//! Steps the wall clock of all signers together. The Kaspa node keeps the true time.

use std::time::{Duration, Instant, UNIX_EPOCH};

use igra_config::PolicyFile;
use igra_devnet::{SteppedClock, http_client};
use tokio::time::sleep;

use super::{
    ALPHA, EVERYBODY, change_policy, one_payment_in, pays_nothing_but, plan, until_held, wait_of_12_hours,
};
use crate::world::{AMOUNT, FUNDS, World};

const HOUR: u64 = 3_600;
/// A member voids no request that it has had for less than a minute, whatever its wall clock says.
const WOULD_VOID_WITHIN: Duration = Duration::from_secs(70);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a quarter of a minute; cargo xtask test --only long-tests"]
async fn clocks_that_are_13_hours_ahead_do_not_end_a_wait_of_12_hours() {
    let (world, clock) = with_a_waiting_request().await;

    put_ahead(&clock, &world, 13 * HOUR).await;

    pays_nothing_but(&world, &[]).await;
    until_held(&world, "waiting", "wait", &EVERYBODY).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a quarter of a minute; cargo xtask test --only long-tests"]
async fn clocks_that_are_25_hours_ahead_do_not_renew_a_daily_limit() {
    let (world, clock) = start(one_payment_in(24 * HOUR)).await;
    let first = world.pay("first", ALPHA).await;

    put_ahead(&clock, &world, 25 * HOUR).await;
    world.post("second", ALPHA).await;

    pays_nothing_but(&world, &[first]).await;
    until_held(&world, "second", "volume_exceeded", &EVERYBODY).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes over a minute; cargo xtask test --only long-tests"]
async fn a_wrong_year_does_not_expire_a_waiting_request() {
    let (world, clock) = with_a_waiting_request().await;
    let (utxos, began) = (world.coins_of_group().await, Instant::now());

    put_ahead(&clock, &world, 366 * 24 * HOUR).await;

    while began.elapsed() < WOULD_VOID_WITHIN {
        sleep(Duration::from_millis(500)).await;
        assert_eq!(world.coins_of_group().await, utxos, "the group has voided or paid the request");
    }
    clock.set(0).unwrap();
    change_policy(&world, |policy| policy.restrictions.above.clear()).await;
    world.paid_once(&[world.paid_at("waiting", ALPHA).await]).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a quarter of a minute; cargo xtask test --only long-tests"]
async fn clocks_that_start_13_hours_behind_do_not_revive_an_expired_request() {
    let (mut world, clock) = start(PolicyFile::default()).await;
    crate::restored::stop(&mut world, &EVERYBODY).await;
    clock.set(-13 * HOUR as i64).unwrap();
    world.fleet.start_signers().unwrap();
    world.ready().await;
    let mut expired = world.request("expired", AMOUNT);
    expired["deadline"] = (UNIX_EPOCH.elapsed().unwrap().as_secs() - HOUR).into();

    world.fleet.signers[ALPHA].api.post_event(&expired).await.unwrap();

    pays_nothing_but(&world, &[]).await;
    until_held(&world, "expired", "clocks_disagree", &EVERYBODY).await;
    world.stop().await;
}

async fn with_a_waiting_request() -> (World, SteppedClock) {
    let mut policy = PolicyFile::default();
    policy.restrictions.above.push(wait_of_12_hours());
    let (world, clock) = start(policy).await;
    world.post("waiting", ALPHA).await;
    until_held(&world, "waiting", "wait", &EVERYBODY).await;
    (world, clock)
}

async fn start(policy: PolicyFile) -> (World, SteppedClock) {
    let clock = SteppedClock::build().await.unwrap();
    let mut world = World::prepare(World::node().await, plan(policy)).await;
    world.fleet.signers.iter_mut().for_each(|signer| signer.use_clock(&clock));
    world.begin(&[FUNDS]).await;
    (world, clock)
}

/// Steps the clock, and waits until every signer dates its HTTP responses by it.
async fn put_ahead(clock: &SteppedClock, world: &World, seconds: u64) {
    let least = UNIX_EPOCH.elapsed().unwrap().as_secs() + seconds;
    clock.set(seconds as i64).unwrap();
    for signer in &world.fleet.signers {
        let url = format!("http://{}/health", signer.api.admin());
        let has_stepped = async || {
            let response = http_client().get(&url).send().await.unwrap();
            let date = response.headers()["date"].to_str().unwrap().to_owned();
            let shown = world.shell(&format!("date --date '{date}' +%s")).await;
            if shown.trim().parse::<u64>().unwrap() >= least { Ok(()) } else { Err(date) }
        };
        world.eventually(has_stepped).await;
    }
}
