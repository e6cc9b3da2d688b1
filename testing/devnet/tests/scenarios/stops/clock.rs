//! Steps the wall clock of all signers together. The Kaspa node keeps the true time.

mod stepped;

use std::time::{Duration, Instant};

use igra_config::PolicyFile;
use tokio::time::sleep;

use self::stepped::SteppedClock;
use super::{
    ALPHA, EVERYBODY, change_policy, one_payment_in, pays_nothing_but, plan, until_held, wait_of_12_hours,
};
use crate::world::{Plan, World};

const HOUR: u64 = 3_600;
/// A member voids no request that it has had for less than a minute, whatever its wall clock says.
const WOULD_VOID_WITHIN: Duration = Duration::from_secs(70);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a quarter of a minute; cargo xtask test --only long-tests"]
async fn clocks_that_are_13_hours_ahead_do_not_end_a_wait_of_12_hours() {
    let (world, clock) = with_a_waiting_request().await;

    clock.put_ahead(&world, 13 * HOUR).await;

    pays_nothing_but(&world, &[]).await;
    until_held(&world, "waiting", "wait", &EVERYBODY).await;
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a quarter of a minute; cargo xtask test --only long-tests"]
async fn clocks_that_are_25_hours_ahead_do_not_renew_a_daily_limit() {
    let (world, clock) = start(one_payment_in(24 * HOUR)).await;
    let first = world.pay("first", ALPHA).await;

    clock.put_ahead(&world, 25 * HOUR).await;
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

    clock.put_ahead(&world, 366 * 24 * HOUR).await;

    while began.elapsed() < WOULD_VOID_WITHIN {
        sleep(Duration::from_millis(500)).await;
        assert_eq!(world.coins_of_group().await, utxos, "the group has voided or paid the request");
    }
    clock.correct();
    change_policy(&world, |policy| policy.restrictions.above.clear()).await;
    world.paid_once(&[world.paid_at("waiting", ALPHA).await]).await;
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
    let clock = SteppedClock::build().await;
    (World::start(Plan { environment: clock.environment(), ..plan(policy) }).await, clock)
}
