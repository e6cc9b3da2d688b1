//! Measures how long the proposer is busy with 100 payments from a wallet of 1 500 mining rewards. The loop answers no
//! client meanwhile. The floor is the same run with an empty wallet, in which nothing is drafted or signed.

use std::{collections::BTreeSet, time::Duration};

use igra_core::{Input, Policy, VerifiedEvent};
use igra_group::{SOMPI_PER_KAS as KAS, Sompi};
use igra_tx::{Coin, EventKey, FeeLimits};

use crate::{
    core::{moved, policy},
    kit::{Keyed, event, payment},
    pair::{Pair, wallet},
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
    let coins: Vec<Coin> = keyed.view(rewards).coins.into_values().map(reward).collect();
    let mut pair = Pair::begin(keyed, &Policy { fee: FeeLimits::default(), ..policy() }, &coins);
    let mut busy = Busy::default();
    let asked =
        (0..PAYMENTS).map(|number| VerifiedEvent { payment: payment(number, amount), ..event(number) });
    busy.taking = give(&mut pair, asked.map(Input::Event), &mut busy.longest);
    for block in 1..=BLOCKS {
        pair.now.monotonic.0 += 100;
        busy.following += give(&mut pair, [Input::Chain(moved(block)), wallet(&coins)], &mut busy.longest);
    }
    let paid: BTreeSet<&EventKey> = pair.signed.iter().flat_map(|proposal| &proposal.events).collect();
    (busy, paid.len())
}

/// Gives both members these inputs, and the ticks that they ask for. Returns how long the proposer was busy.
fn give(pair: &mut Pair, inputs: impl IntoIterator<Item = Input>, longest: &mut Duration) -> Duration {
    let mut busy = Duration::ZERO;
    pair.coming.extend(inputs.into_iter().flat_map(|input| [(1, input.clone()), (0, input)]));
    while !pair.coming.is_empty() {
        pair.settle(|member, _, took| {
            if member == 0 {
                (busy, *longest) = (busy + took, took.max(*longest));
            }
        });
        let is_due = |member: &usize| {
            pair.coordinators[*member].next_deadline().is_some_and(|at| at <= pair.now.monotonic)
        };
        let due: Vec<usize> = (0..2).filter(is_due).collect();
        pair.coming.extend(due.into_iter().map(|member| (member, Input::Tick)));
    }
    busy
}

fn show(name: &str, busy: &Busy, floor: &Busy) {
    let [taking, following, longest] =
        [busy.taking, busy.following, busy.longest].map(|time| time.as_secs_f64() * 1e3);
    let ratio = (busy.taking + busy.following).div_duration_f64(floor.taking + floor.following);
    println!("{name:<48}{taking:>12.1}{following:>12.1}{longest:>12.1} ms  ({ratio:.0} times the floor)");
}
