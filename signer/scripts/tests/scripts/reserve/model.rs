//! Compares the scripts with their rules in plain Rust, input by input, on random spends near the limits. The spends mix
//! UTXOs of the reserve, its cold address, a second reserve and a deposit address of the same group.

use std::collections::BTreeMap;

use igra_group::SignatureScheme::Schnorr;
use igra_scripts::{
    deposit::{Deposits, FORWARD_FEE, MINIMUM},
    reserve::Reserve,
};
use igra_tx::Script;
use kaspa_txscript::{opcodes::codes::OpTrue, pay_to_script_hash_signature_script};

use super::{
    Dice,
    attempts::{
        Attempt, FEE, KAS, NOBODY, REFILL_KEY, STRANGER, addresses, changed, elsewhere, example, total,
    },
    share,
};
use crate::{
    attempts::{ACCOUNT, Members},
    run_each,
};

struct World {
    reserve: Reserve,
    /// Has the same group and keys.
    twin: Reserve,
    /// The redeem script of a deposit address. Its UTXOs are always spent as forwards.
    deposit: Vec<u8>,
}

#[test]
fn random_spends_follow_the_model() {
    let wallet = Members::new(Schnorr, 2, 3).wallet;
    let twin = changed(&example(3), |it| (it.group, it.share) = (Script::of_wallet(&wallet), share(99)));
    let mut seen = BTreeMap::<_, u32>::new();
    for seed in 0..4000 {
        let mut dice = Dice(seed);
        let reserve = changed(&twin, |it| it.share = share(100 + dice.below(4901)));
        let world =
            World { reserve, twin: twin.clone(), deposit: Deposits::of(&wallet).redeem_script(ACCOUNT) };
        let mut attempt = world.spend(&mut dice);
        (0..dice.below(4)).for_each(|_| world.tamper(&mut attempt, &mut dice));

        let verdicts = world.run(&attempt);

        for (at, passes) in verdicts.into_iter().enumerate() {
            let (branch, is_allowed) = world.model(&attempt, at);
            assert_eq!(passes, is_allowed, "seed {seed}, input {at}: {branch}");
            *seen.entry((branch, passes)).or_default() += 1;
        }
    }
    assert!(
        seen.len() == 10 && seen.values().all(|count| *count >= 50),
        "each branch both passes and fails: {seen:?}"
    );
}

impl World {
    fn spend(&self, dice: &mut Dice) -> Attempt {
        let amounts = Vec::from_iter((0..=dice.below(9)).map(|_| 10 * KAS + dice.magnitude(50)));
        let (reserve, [_, group, _]) = (&self.reserve, addresses(&self.reserve));
        let script = dice.pick(&[reserve.redeem_script(), reserve.cold_redeem_script()]);
        let attempt = match dice.below(7) {
            0 => Attempt::take(reserve, script, amounts[0]),
            1 => Attempt::recovery(reserve, amounts[0]),
            2 | 3 => Attempt::lock(reserve, &amounts),
            _ => Attempt::refill(reserve, &amounts),
        };
        attempt.with(|it| {
            it.sig_ops = 4;
            // A valid forward, in which the other inputs would become the fee.
            if dice.below(8) == 0 {
                it.inputs.insert(0, (self.deposit.clone(), amounts[0]));
                it.outputs = vec![(group, amounts[0] - FORWARD_FEE.0)];
            }
        })
    }

    fn tamper(&self, it: &mut Attempt, dice: &mut Dice) {
        let [own, group, cold] = addresses(&self.reserve);
        let address = dice.pick(&[own, group, cold, elsewhere()]);
        let script = dice
            .pick(&[&self.deposit[..], self.twin.redeem_script(), self.reserve.cold_redeem_script()])
            .to_vec();
        let (input, output, signer) =
            (dice.index(it.inputs.len()), dice.index(it.outputs.len()), dice.index(it.signers.len()));
        let to_the_cap = self.reserve.parameters().max_fee.0 - FEE;
        let less = dice.pick(&[1, to_the_cap, to_the_cap + 1]);
        match dice.below(12) {
            0 => it.outputs[output].0 = address,
            1 => it.outputs.push((address, 1 + dice.below(FEE))),
            2 => it.sequence = dice.pick(&[39, 40, 41, 129, 130, 1 << 32, (1 << 32) + 130, u64::MAX]),
            3 => it.inputs[input].1 += dice.magnitude(29),
            4 => it.inputs[input].0 = script,
            5 => it.inputs.insert(input, (script, MINIMUM.0)),
            6 => it.signers[signer] = dice.pick(&[1, 2, 3, REFILL_KEY, STRANGER, NOBODY]),
            7 => it.is_take = !it.is_take,
            8 => it.version = 1,
            _ => it.outputs[output].1 = it.outputs[output].1.saturating_sub(less),
        }
    }

    fn run(&self, attempt: &Attempt) -> Vec<bool> {
        let mut transaction = attempt.with_invented_outpoints();
        for (input, (script, _)) in transaction.inputs.iter_mut().zip(&attempt.inputs) {
            if *script == self.deposit {
                input.signature_script =
                    pay_to_script_hash_signature_script(script.clone(), vec![OpTrue]).unwrap();
            }
        }
        run_each(&transaction, attempt.utxos(1)).iter().map(Result::is_ok).collect()
    }

    /// The branch that an input runs, and whether it must pass.
    fn model(&self, it: &Attempt, at: usize) -> (&'static str, bool) {
        let (script, amount) = (it.inputs[at].0.as_slice(), it.inputs[at].1);
        let reserve = if script == self.twin.redeem_script() { &self.twin } else { &self.reserve };
        let ([own, group, cold], parameters) = (addresses(reserve), reserve.parameters());
        let waits = |daa: u64| it.sequence < (1 << 63) && it.sequence % (1 << 32) >= daa;
        if script == self.deposit {
            return (
                "forward",
                at == 0 && amount >= MINIMUM.0 && it.outputs == [(group, amount - FORWARD_FEE.0)],
            );
        }
        if it.is_take {
            return ("take", matches!(it.signers[..], [1, 2] | [1, 3] | [2, 3]));
        }
        if script == reserve.cold_redeem_script() {
            return ("recovery", matches!(it.signers[..], [1..=3]) && waits(130));
        }
        let (sum, to) = (total(&it.inputs), Vec::from_iter(it.outputs.iter().map(|output| output.0.clone())));
        let is_within_limits = it.version == 0
            && it.inputs.len() <= 8
            && it.inputs.iter().all(|input| input.0 == script)
            && it.outputs[0].1 + sum / 10_000 * parameters.share.basis_points() >= sum
            && total(&it.outputs) + parameters.max_fee.0 >= sum
            && matches!(it.signers[..], [1..=3 | REFILL_KEY]);
        match to.len() {
            1 => ("lock", is_within_limits && to == [cold]),
            _ => ("refill", is_within_limits && to == [own, group] && waits(parameters.window_daa)),
        }
    }
}
