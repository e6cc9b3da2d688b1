//! Measures a payment of a group with many coins, at its proposer and at a member that approves it.

use std::time::{Duration, Instant};

use igra_core::{AcceptedBlock, AcceptedTransaction, BlockId, ChainUpdate, Effect, Input, MessageKind};
use igra_group::MemberIndex;
use igra_tx::{Coin, Proposal};

use crate::{
    core::{moved, policy},
    kit::{Keyed, event},
    pair::Pair,
    timing::report,
};

const COINS: usize = 100_000;
const PAYMENTS: u64 = 100;

pub fn benches() {
    let keyed = Keyed::new(2, 3);
    let coins: Vec<Coin> = keyed.view(COINS).coins.into_values().collect();
    let mut pair = Pair::begin(keyed, &policy(), &coins);
    let mut times = Times::default();
    for number in 0..PAYMENTS {
        pay(&mut pair, number, &mut times);
    }
    report(&format!("propose a payment, {COINS} coins"), times.proposing);
    report(&format!("approve a payment, {COINS} coins"), times.approving);
    report(&format!("see it accepted, {COINS} coins"), times.accepting);
    report(&format!("all of it at one member, {COINS} coins"), times.paying);
}

#[derive(Default)]
struct Times {
    proposing: Vec<Duration>,
    approving: Vec<Duration>,
    accepting: Vec<Duration>,
    paying: Vec<Duration>,
}

/// Makes one payment, until a block has accepted it.
fn pay(pair: &mut Pair, number: u64, times: &mut Times) {
    pair.now.monotonic.0 += 1;
    pair.coming.extend([1, 0].map(|member| (member, Input::Event(event(number)))));
    let mut spent = Duration::ZERO;
    pair.settle(|member, step, took| {
        let proposes = |effect: &Effect| matches!(effect, Effect::Send { kind: MessageKind::Propose, .. });
        if step.effects.iter().any(proposes) {
            times.proposing.push(took);
        } else if step.effects.iter().any(|effect| matches!(effect, Effect::Sign { .. })) {
            times.approving.push(took);
        }
        spent += if member == 1 { took } else { Duration::ZERO };
    });
    let proposal = std::mem::take(&mut pair.signed).pop().expect("two of three have signed it");
    let (accepted, start) = (accepted_in(number, &proposal), Instant::now());
    pair.coordinators[1].handle(pair.now, Input::Chain(accepted.clone()));
    times.accepting.push(start.elapsed());
    times.paying.push(spent + start.elapsed());
    pair.coordinators[0].handle(pair.now, Input::Chain(accepted));
}

/// The next block, which accepts this proposal's transaction.
fn accepted_in(number: u64, proposal: &Proposal) -> ChainUpdate {
    let id = proposal.transaction_id();
    let accepted = AcceptedTransaction {
        id,
        spends: proposal.inputs.iter().map(|coin| coin.outpoint).collect(),
        pays: (0..).zip(&proposal.outputs).skip(1).map(|(index, change)| (index, change.amount)).collect(),
        outputs: proposal.outputs.clone(),
        payload: proposal.payload.clone(),
        by_group: true,
        by_predecessor: false,
        signers: vec![MemberIndex(0), MemberIndex(1)],
        body: Vec::new(),
    };
    let update = moved(number + 1);
    let block = BlockId::from_bytes(*id.as_bytes());
    let added = vec![AcceptedBlock { block, daa_score: update.cursor_daa, transactions: vec![accepted] }];
    ChainUpdate { added, ..update }
}
