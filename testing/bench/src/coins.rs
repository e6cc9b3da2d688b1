//! Measures a payment of a group that has received many small deposits, none of which is final. The floor is the same
//! run without the deposits.

use std::{
    hint::black_box,
    time::{Duration, Instant},
};

use igra_core::{AcceptedBlock, AcceptedTransaction, BlockId, ChainUpdate, Effect, Input, MessageKind};
use igra_group::{Network, SOMPI_PER_KAS as KAS, Sompi};
use igra_harness::{Harness, Keyed, chain};
use igra_tx::{Coin, EventKey, Outpoint, Script, TransactionId};

use crate::{
    core::moved,
    kit::event,
    pair::{self, APPROVER, PROPOSER},
    timing::report,
};

const DEPOSITS: u64 = 180_000;
/// It is too small for a payment.
const DEPOSIT: Sompi = Sompi(KAS / 2);
/// So many large coins that each payment has two inputs in both runs.
const POOL: u64 = 1_000;
const PAYMENTS: u64 = 100;
const READS: usize = 20;

#[derive(Default)]
struct Times {
    proposing: Vec<Duration>,
    approving: Vec<Duration>,
    accepting: Vec<Duration>,
    paying: Vec<Duration>,
    showing: Vec<Duration>,
    reading: Vec<Duration>,
}

pub fn benches() {
    let (floor, piled) = (run(0), run(DEPOSITS));
    compare("propose a payment", piled.proposing, floor.proposing);
    compare("approve a payment", piled.approving, floor.approving);
    compare("see it accepted", piled.accepting, floor.accepting);
    compare("all of it at the proposer", piled.paying, floor.paying);
    compare("the status page", piled.showing, floor.showing);
    compare("take in a read of the wallet", piled.reading, floor.reading);
}

fn run(deposits: u64) -> Times {
    let keyed = Keyed::new(2, 3);
    let script = Script::of_wallet(keyed.group.wallet());
    let coin = |number: u64, amount, daa_score| {
        let id = EventKey::derive(Network::Simnet, "coin", "", &number.to_le_bytes());
        let outpoint = Outpoint { transaction: TransactionId::from_bytes(*id.as_bytes()), index: 0 };
        Coin { outpoint, amount, script: script.clone(), daa_score, coinbase: false }
    };
    let oldest = moved(0).virtual_daa - 30_000;
    let pile = Vec::from_iter((0..deposits).map(|at| coin(POOL + at, DEPOSIT, oldest + at / 10)));
    let pool = (0..POOL).map(|at| coin(at, Sompi(10_000 * KAS), 1));

    let mut pair = pair::begin(keyed, pool.chain(pile.iter().cloned()));
    for page in pile.chunks(1_000) {
        let update = ChainUpdate { added: page.chunks(10).map(depositing).collect(), ..moved(0) };
        pair.tell_all(&Input::Chain(update));
        pair.deliver(|_, _, _| {});
    }
    let mut times = Times::default();
    for number in 0..PAYMENTS {
        pay(&mut pair, number, &mut times);
    }
    for _ in 0..READS {
        let start = Instant::now();
        black_box(pair.member(PROPOSER).overview());
        times.showing.push(start.elapsed());
        pair.tell(PROPOSER, Input::Wallet(pair.chain.wallet()));
        let mut spent = Duration::ZERO;
        pair.deliver(|_, _, took| spent += took);
        times.reading.push(spent);
    }
    times
}

/// A block that accepts a deposit for each of these coins.
fn depositing(coins: &[Coin]) -> AcceptedBlock {
    let origin =
        |coin: &Coin| TransactionId::from_bytes(coin.outpoint.transaction.as_bytes().map(|byte| !byte));
    let deposit = |coin: &Coin| AcceptedTransaction {
        spends: vec![Outpoint { transaction: origin(coin), index: 0 }],
        ..chain::deposit(coin.outpoint.transaction, coin.amount)
    };
    let block = BlockId::from_bytes(*coins[0].outpoint.transaction.as_bytes());
    AcceptedBlock { block, daa_score: coins[0].daa_score, transactions: coins.iter().map(deposit).collect() }
}

/// Makes one payment, until a block has accepted it.
fn pay(pair: &mut Harness, number: u64, times: &mut Times) {
    // Longer than the pause between two batches.
    pair.now.monotonic.0 += 200;
    for member in [APPROVER, PROPOSER] {
        pair.tell(member, Input::Event(event(number)));
    }
    let mut spent = Duration::ZERO;
    pair.deliver(|member, step, took| {
        let proposes = |effect: &Effect| matches!(effect, Effect::Send { kind: MessageKind::Propose, .. });
        if step.effects.iter().any(proposes) {
            times.proposing.push(took);
        } else if step.effects.iter().any(|effect| matches!(effect, Effect::Sign { .. })) {
            times.approving.push(took);
        }
        spent += if member == PROPOSER { took } else { Duration::ZERO };
    });
    assert_eq!(pair.chain.mempool.len(), 1, "two of three have signed it");
    let (block, mut accepting) = (pair.chain.mine(), Duration::ZERO);
    pair.show_chain(Some(block));
    pair.deliver(|member, _, took| accepting += if member == PROPOSER { took } else { Duration::ZERO });
    times.accepting.push(accepting);
    times.paying.push(spent + accepting);
}

fn compare(name: &str, mut piled: Vec<Duration>, mut floor: Vec<Duration>) {
    report(&format!("{name}, {DEPOSITS} deposits"), piled.clone());
    let [piled, floor] = [&mut piled, &mut floor].map(|times| {
        times.sort();
        times[times.len() / 2]
    });
    println!("{:<48}{:>12.1}", "  as a multiple of the floor", piled.div_duration_f64(floor));
}
