//! Tests that what was stopped stays stopped: by a cancel, a halt, a veto, a freeze, a spending limit or a wait.

mod cancels;
mod clock;
mod guardians;
mod limits;
mod volumes;

use std::time::{Duration, Instant};

use igra_config::{PolicyFile, Scope, TimingConfig, VolumeRule, Window};
use igra_group::{Above, SOMPI_PER_KAS, Sompi};
use serde_json::json;
use tokio::time::sleep;

use crate::world::{Plan, World};

const ALPHA: usize = 0;
const BETA: usize = 1;
const GAMMA: usize = 2;
const EVERYBODY: [usize; 3] = [ALPHA, BETA, GAMMA];

/// A group that may pay does so within this time, even if the turn must first pass two members.
const WOULD_PAY_WITHIN: Duration = Duration::from_secs(6);

/// Members that compare their state twice a second, so that a wrong payment comes soon.
fn plan(policy: PolicyFile) -> Plan {
    let timing = TimingConfig { catch_up_interval_ms: 500, ..TimingConfig::default() };
    Plan { policy, timing, ..Plan::default() }
}

/// An approval tier that holds every payment of a scenario.
fn wait_of_12_hours() -> Above {
    serde_json::from_value(json!({"amount": "1", "wait": "12h"})).unwrap()
}

/// A policy with room for one payment in this time, and not for two.
fn one_payment_in(seconds: u64) -> PolicyFile {
    let limit = VolumeRule {
        name: "limit".to_owned(),
        window: Window::Rolling { seconds },
        limit_sompi: Sompi(40 * SOMPI_PER_KAS),
        scope: Scope::Group,
    };
    PolicyFile { volumes: vec![limit], ..PolicyFile::default() }
}

/// Changes the policy, and waits until all members have read it.
async fn change_policy(world: &World, change: impl Fn(&mut PolicyFile)) {
    let before =
        world.until_group(ALPHA, |group| group["policyDigest"].is_string()).await["policyDigest"].take();
    world.fleet.change_policy(change).unwrap();
    for member in EVERYBODY {
        world
            .until_group(member, |group| group["policyDigest"].is_string() && group["policyDigest"] != before)
            .await;
    }
}

/// Waits until these members hold a request with this code.
async fn until_held(world: &World, id: &str, code: &str, members: &[usize]) {
    for member in members {
        world.until(id, *member, |view| view["denial"]["code"] == code).await;
    }
}

/// Checks that the chain has these payments, and gets no other one in [`WOULD_PAY_WITHIN`].
async fn pays_nothing_but(world: &World, transactions: &[String]) {
    let began = Instant::now();
    while began.elapsed() < WOULD_PAY_WITHIN {
        sleep(Duration::from_millis(200)).await;
        world.paid_once(transactions).await;
    }
}

/// Kills a member, and starts it without its database.
async fn replace_disk(world: &mut World, member: usize) {
    let signer = &mut world.fleet.signers[member];
    signer.kill().await.unwrap();
    std::fs::remove_dir_all(&signer.data_dir).unwrap();
    signer.start().unwrap();
}
