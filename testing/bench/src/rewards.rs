//! Measures how long the proposer is busy with 100 payments from a wallet of 1 500 mining rewards. The loop answers no
//! client meanwhile. The floor is the same run with an empty wallet, in which nothing is drafted or signed.

use std::{collections::BTreeSet, time::Duration};

use igra_core::{Input, VerifiedEvent};
use igra_group::{SOMPI_PER_KAS as KAS, Sompi};
use igra_harness::{Harness, Keyed};
use igra_tx::{Coin, EventKey};

use crate::{
    core::moved,
    kit::{event, payment, view},
    pair::{self, APPROVER, PROPOSER},
};

const REWARDS: usize = 1_500;
const REWARD: Sompi = Sompi(29 * KAS / 10);
const PAYMENTS: u64 = 100;
/// One second of the chain. These blocks accept nothing.
const BLOCKS: u64 = 10;

/// The time that the proposer spent in its coordinator.
#[derive(Default)]
struct Busy {
    taking: Duration,
    following: Duration,
    longest: Duration,
}

pub fn benches() {
    let (floor, _) = run(0, KAS);
    println!(
        "{REWARDS} rewards of {REWARD}, {PAYMENTS} payments: to take them, for {BLOCKS} blocks, longest input"
    );
    show("floor: an empty wallet", &floor, &floor);
    // The last ones need more coins than a transaction can spend, and the wallet is too small for all of the third.
    for (amount, payable) in
        [(KAS / 5, 100..=100), (20 * KAS, 100..=100), (100 * KAS, 40..=43), (200 * KAS, 0..=0)]
    {
        let (busy, paid) = run(REWARDS, amount);
        assert!(payable.contains(&paid), "{paid} payments of {} were signed", Sompi(amount));
        show(&format!("{} each, {paid} signed", Sompi(amount)), &busy, &floor);
    }
}

/// Also returns how many of the payments were signed.
fn run(rewards: usize, amount: u64) -> (Busy, usize) {
    let keyed = Keyed::new(2, 3);
    let reward = |coin| Coin { amount: REWARD, coinbase: true, ..coin };
    let coins = view(&keyed.group, rewards).coins.into_values().map(reward);
    let mut pair = pair::begin(keyed, coins);
    let mut busy = Busy::default();
    let asked =
        (0..PAYMENTS).map(|number| VerifiedEvent { payment: payment(number, amount), ..event(number) });
    busy.taking = give(&mut pair, asked.map(Input::Event), &mut busy.longest);
    for block in 1..=BLOCKS {
        pair.now.monotonic.0 += 100;
        let inputs = [Input::Chain(moved(block)), Input::Wallet(pair.chain.wallet())];
        busy.following += give(&mut pair, inputs, &mut busy.longest);
    }
    let paid: BTreeSet<&EventKey> =
        pair.chain.mempool.values().flat_map(|proposal| &proposal.events).collect();
    (busy, paid.len())
}

/// Gives both members these inputs, and the ticks that they ask for. Returns how long the proposer was busy.
fn give(pair: &mut Harness, inputs: impl IntoIterator<Item = Input>, longest: &mut Duration) -> Duration {
    let mut busy = Duration::ZERO;
    for input in inputs {
        pair.tell(APPROVER, input.clone());
        pair.tell(PROPOSER, input);
    }
    pair.settle(|member, _, took| {
        if member == PROPOSER {
            (busy, *longest) = (busy + took, took.max(*longest));
        }
    });
    busy
}

fn show(name: &str, busy: &Busy, floor: &Busy) {
    let [taking, following, longest] =
        [busy.taking, busy.following, busy.longest].map(|time| time.as_secs_f64() * 1e3);
    let ratio = (busy.taking + busy.following).div_duration_f64(floor.taking + floor.following);
    println!("{name:<48}{taking:>12.1}{following:>12.1}{longest:>12.1} ms  ({ratio:.0} times the floor)");
}
