//! Tests which spends the scripts allow, and that they need each of their rules.

use igra_scripts::reserve::{MAX_INPUTS, MAX_OWNERS, Recovery, Reserve};
use igra_tx::{ALL_MONEY, kaspa};
use kaspa_txscript::{opcodes::codes, p2sh_sig_scanner, pay_to_script_hash_script};

use super::attempts::{Attempt, COIN, FOREIGN, NOBODY, allowed, changed, example, forbidden};
use crate::run;

/// The DAA scores of a UTXO on the chain, and of one that exists only in a mempool.
const ACCEPTED: u64 = 1;
const UNACCEPTED: u64 = u64::MAX;

#[test]
fn the_allowed_spends_pass() {
    for attempts in reserves().iter().map(allowed) {
        assert_eq!(attempts.len(), 21);
        for (name, attempt) in attempts {
            assert_eq!(run_at(&attempt, ACCEPTED), Ok(()), "{name}");
        }
    }
}

#[test]
fn the_forbidden_spends_fail_for_their_reason() {
    for attempts in reserves().iter().map(forbidden) {
        assert_eq!(attempts.len(), 39);
        for (name, attempt, reason) in attempts {
            let error = run_at(&attempt, ACCEPTED).expect_err(name);
            assert!(error.contains(reason), "{name}: {error}");
        }
    }
}

#[test]
fn without_any_one_rule_a_forbidden_spend_succeeds() {
    let reserve = example(3);
    let plain = changed(&reserve, |it| it.recovery = None);
    let mut thefts =
        Vec::from_iter(forbidden(&reserve).into_iter().map(|(_, attempt, _)| (attempt, ACCEPTED)));
    let eight = Attempt::refill(&reserve, &[COIN; MAX_INPUTS]);
    thefts.extend((0..MAX_INPUTS).map(|at| (eight.with(|it| it.inputs[at].0 = FOREIGN.to_vec()), ACCEPTED)));
    thefts.extend(
        [&reserve, &plain]
            .map(|it| (Attempt::take(it, it.cold_redeem_script(), COIN).by(&[NOBODY; 2]), ACCEPTED)),
    );
    thefts.push((eight, UNACCEPTED));
    assert!(thefts.iter().all(|(theft, daa_score)| run_at(theft, *daa_score).is_err()));

    for (script, rules) in
        [(reserve.redeem_script(), 19), (reserve.cold_redeem_script(), 2), (plain.cold_redeem_script(), 2)]
    {
        let weakened = without_each_rule(script);

        assert_eq!(weakened.len(), rules);
        for (rule, weak) in weakened.iter().enumerate() {
            let mut results =
                thefts.iter().map(|(theft, daa_score)| run_at(&moved(theft, script, weak), *daa_score));
            assert!(results.any(|result| result.is_ok()), "rule {rule} of {rules}");
        }
    }
}

#[test]
fn the_whole_supply_does_not_overflow_the_script() {
    let reserve = changed(&example(3), |it| it.share = super::share(5000));

    assert_eq!(run_at(&Attempt::refill(&reserve, &[ALL_MONEY.0]), ACCEPTED), Ok(()));
}

#[test]
fn the_most_owners_have_as_many_signature_operations_as_a_node_relays() {
    let reserve = example(MAX_OWNERS as u8);
    let lock = Attempt::lock(&reserve, &[COIN]).with_invented_outpoints();

    assert_eq!(
        p2sh_sig_scanner(&lock.inputs[0].signature_script, &kaspa::script_public_key(reserve.script())),
        15
    );
}

/// Short, usual and the longest timelocks.
fn reserves() -> [Reserve; 3] {
    let longest = u64::from(u32::MAX);
    [(40, 130), (864_000, 180 * 864_000), (longest, longest)].map(|(window, after)| {
        changed(&example(3), |it| (it.window_daa, it.recovery) = (window, Some(Recovery::new(1, after))))
    })
}

fn run_at(attempt: &Attempt, daa_score: u64) -> Result<(), String> {
    run(&attempt.with_invented_outpoints(), attempt.utxos(daa_score))
}

/// One script for each opcode that can refuse a spend, with that opcode disarmed.
fn without_each_rule(script: &[u8]) -> Vec<Vec<u8>> {
    let (mut weakened, mut at) = (Vec::new(), 0);
    while let Some(&opcode) = script.get(at) {
        let instead = match opcode {
            codes::OpVerify | codes::OpCheckSequenceVerify => Some(vec![codes::OpDrop]),
            codes::OpCheckMultiSig => Some(vec![opcode, codes::OpDrop, codes::OpTrue]),
            codes::OpReturn => Some(vec![codes::OpTrue]),
            _ => None,
        };
        weakened.extend(instead.map(|instead| [&script[..at], &instead[..], &script[at + 1..]].concat()));
        at += 1 + if opcode <= codes::OpData75 { usize::from(opcode) } else { 0 };
    }
    weakened
}

/// The same attempt at the address of another script.
fn moved(attempt: &Attempt, from: &[u8], to: &[u8]) -> Attempt {
    attempt.with(|it| {
        for input in it.inputs.iter_mut().filter(|input| input.0 == from) {
            input.0 = to.to_vec();
        }
        for output in it.outputs.iter_mut().filter(|output| output.0 == pay_to_script_hash_script(from)) {
            output.0 = pay_to_script_hash_script(to);
        }
    })
}
