//! The spends that a reserve allows and forbids. A scenario of the test network also sends them to a real Kaspa node.

use igra_group::{MemberKey, Network, SOMPI_PER_KAS, SignatureScheme, Sompi};
use igra_scripts::reserve::{Parameters, Recovery, Reserve};
use igra_tx::{MINIMUM_SOMPI_PER_GRAM, SigHash, Signature, kaspa};
use kaspa_consensus_core::{
    Hash,
    config::params::MAINNET_PARAMS,
    hashing::{
        sighash::{SigHashReusedValuesUnsync, calc_schnorr_signature_hash},
        sighash_type::SIG_HASH_ALL,
    },
    mass::MassCalculator,
    subnets::SUBNETWORK_ID_NATIVE,
    tx::{
        GenesisCovenantGroup, PopulatedTransaction, ScriptPublicKey, Transaction, TransactionInput,
        TransactionOutpoint, TransactionOutput, UtxoEntry,
    },
};
use kaspa_txscript::{
    opcodes::codes::{Op2Drop, OpData65, OpFalse, OpTrue},
    pay_to_script_hash_script, pay_to_script_hash_signature_script,
};
use secp256k1::{Keypair, Message, SECP256K1};

pub const KAS: u64 = SOMPI_PER_KAS;
pub const COIN: u64 = 1000 * KAS;
pub const FEE: u64 = KAS / 20;
/// The secret of each key is its number, repeated. The owners' numbers begin at 1.
pub const REFILL_KEY: u8 = 100;
pub const STRANGER: u8 = 101;
/// Gives an empty signature.
pub const NOBODY: u8 = 0;
/// A redeem script that accepts any one signature.
pub const FOREIGN: [u8; 2] = [Op2Drop, OpTrue];

/// The script engine's errors.
const RULE_FAILED: &str = "script ran, but verification failed";
const TOO_EARLY: &str = "Unsatisfied lock time";
const ENDED_FALSE: &str = "false stack entry at end of script execution";
const TOO_FEW_ITEMS: &str = "opcode requires at least";
const WRONG_SIGNATURE: &str = "not all signatures empty on failed checkmultisig";
const RETURNED: &str = "script returned early";

/// A transaction before its UTXOs exist.
#[derive(Clone)]
pub struct Attempt {
    /// The redeem script and the amount of each UTXO.
    pub inputs: Vec<(Vec<u8>, u64)>,
    pub outputs: Vec<(ScriptPublicKey, u64)>,
    pub signers: Vec<u8>,
    pub is_take: bool,
    pub sig_ops: u8,
    pub sequence: u64,
    pub version: u16,
    pub covenant_output: Option<u32>,
}

/// Two of the owners can take, 5% may leave in 40 DAA scores, and one owner can recover after 130.
pub fn example(owners: u8) -> Reserve {
    let group = kaspa::from_script_public_key(&pay_to_script_hash_script(b"group"));
    let mut parameters =
        Parameters::new(Network::Simnet, group, (1..=owners).map(public).collect(), 2, public(REFILL_KEY));
    (parameters.window_daa, parameters.recovery) = (40, Some(Recovery::new(1, 130)));
    Reserve::new(parameters).unwrap()
}

pub fn changed(reserve: &Reserve, change: impl FnOnce(&mut Parameters)) -> Reserve {
    let mut parameters = reserve.parameters().clone();
    change(&mut parameters);
    Reserve::new(parameters).unwrap()
}

pub fn allowed(reserve: &Reserve) -> Vec<(&'static str, Attempt)> {
    let (refill, eight) = (Attempt::refill(reserve, &[COIN]), Attempt::refill(reserve, &[COIN; 8]));
    let (lock, take) =
        (Attempt::lock(reserve, &[COIN]), Attempt::take(reserve, reserve.redeem_script(), COIN));
    let (seven, plain) = (example(7), changed(reserve, |it| it.recovery = None));
    let (min, max_fee) = (MINIMUM_SOMPI_PER_GRAM, reserve.parameters().max_fee.0);
    vec![
        ("refill", refill.rate(min)),
        ("refill of 8 UTXOs", eight.rate(min)),
        ("refill of 8 UTXOs at a hundredfold fee", eight.rate(100 * min)),
        ("refill that merges 0.03 KAS", Attempt::refill(reserve, &[COIN, 3 * KAS / 100]).rate(min)),
        ("refill from 0.5 KAS", Attempt::refill(reserve, &[KAS / 2]).rate(min)),
        ("refill of less than the share", refill.with(|it| it.outputs[0].1 = COIN - KAS).rate(min)),
        ("refill at the highest fee", refill.fee(max_fee)),
        ("refill by one owner", refill.by(&[3]).rate(min)),
        ("refill of 8 UTXOs, 7 owners", Attempt::refill(&seven, &[COIN; 8]).rate(min)),
        ("lock", lock.rate(min)),
        ("lock by one owner", lock.by(&[3]).rate(min)),
        ("lock of 8 UTXOs", Attempt::lock(reserve, &[COIN; 8]).rate(min)),
        ("take", take.rate(min)),
        ("take by owners 1 and 3", take.by(&[1, 3])),
        ("take of 0.06 KAS", Attempt::take(reserve, reserve.redeem_script(), 6 * KAS / 100).rate(min)),
        ("take at a ten-thousandfold fee", take.rate(10_000 * min)),
        ("take in version 1", take.with(|it| it.version = 1)),
        ("take, 7 owners", Attempt::take(&seven, seven.redeem_script(), COIN).rate(min)),
        ("take from cold", Attempt::take(reserve, reserve.cold_redeem_script(), COIN).rate(min)),
        ("take from cold without recovery", Attempt::take(&plain, plain.cold_redeem_script(), COIN)),
        ("recovery", Attempt::recovery(reserve, COIN).rate(min)),
    ]
}

/// Each attempt, with the error that the script engine must give.
pub fn forbidden(reserve: &Reserve) -> Vec<(&'static str, Attempt, &'static str)> {
    let (refill, two) = (Attempt::refill(reserve, &[COIN]), Attempt::refill(reserve, &[COIN; 2]));
    let (lock, take) =
        (Attempt::lock(reserve, &[COIN]), Attempt::take(reserve, reserve.redeem_script(), COIN));
    let (eight, recovery) = (Attempt::refill(reserve, &[COIN; 8]), Attempt::recovery(reserve, COIN));
    let (other, plain) =
        (changed(reserve, |it| it.window_daa = 39), changed(reserve, |it| it.recovery = None));
    let ([own, group, cold], max_fee) = (addresses(reserve), reserve.parameters().max_fee.0);
    let one_more = |it: &mut Attempt| it.inputs.push(it.inputs[0].clone());
    vec![
        ("one sompi over the share", refill.with(|it| it.outputs[0].1 -= 1), RULE_FAILED),
        ("one sompi over the share of 8 UTXOs", eight.with(|it| it.outputs[0].1 -= 1), RULE_FAILED),
        ("sequence below the window", refill.with(|it| it.sequence -= 1), TOO_EARLY),
        ("sequence switched off", refill.with(|it| it.sequence |= 1 << 63), TOO_EARLY),
        ("sequence only above the mask", refill.with(|it| it.sequence = 1 << 32), TOO_EARLY),
        ("refill to a stranger", refill.with(|it| it.outputs[1].0 = elsewhere()), RULE_FAILED),
        ("remainder to a stranger", refill.with(|it| it.outputs[0].0 = elsewhere()), RULE_FAILED),
        ("remainder to the group", refill.with(|it| it.outputs[0].0 = group.clone()), RULE_FAILED),
        ("outputs swapped", refill.with(|it| it.outputs.swap(0, 1)), RULE_FAILED),
        ("third output", refill.fee(KAS).with(|it| it.outputs.push((elsewhere(), KAS / 2))), RULE_FAILED),
        ("refill fee one sompi too high", refill.fee(max_fee + 1), RULE_FAILED),
        ("two UTXOs share one remainder", refill.with(one_more).fee(FEE), RULE_FAILED),
        ("second UTXO as fee", refill.with(one_more), RULE_FAILED),
        ("ninth UTXO as fee", eight.with(one_more), RULE_FAILED),
        ("foreign input", two.with(|it| it.inputs[1].0 = FOREIGN.to_vec()), RULE_FAILED),
        ("foreign input first", two.with(|it| it.inputs[0].0 = FOREIGN.to_vec()), RULE_FAILED),
        (
            "two reserves share the outputs",
            two.with(|it| it.inputs[1].0 = other.redeem_script().to_vec()),
            RULE_FAILED,
        ),
        (
            "covenant on the group's UTXO",
            refill.with(|it| (it.version, it.covenant_output) = (1, Some(1))),
            RULE_FAILED,
        ),
        ("refill by a stranger", refill.by(&[STRANGER]), WRONG_SIGNATURE),
        ("refill without a signature", refill.by(&[]), TOO_FEW_ITEMS),
        ("lock by a stranger", lock.by(&[STRANGER]), WRONG_SIGNATURE),
        ("lock to a stranger", lock.with(|it| it.outputs[0].0 = elsewhere()), RULE_FAILED),
        ("lock to the group", lock.with(|it| it.outputs[0].0 = group.clone()), RULE_FAILED),
        ("lock to the reserve, to reset the timer", lock.with(|it| it.outputs[0].0 = own), RULE_FAILED),
        (
            "lock with an early refill",
            refill.with(|it| (it.outputs[0].0, it.sequence) = (cold, 0)),
            TOO_EARLY,
        ),
        ("lock fee one sompi too high", lock.fee(max_fee + 1), RULE_FAILED),
        ("lock fee over the share", Attempt::lock(reserve, &[2 * KAS]).fee(KAS), RULE_FAILED),
        ("two UTXOs share one lock", lock.with(one_more), RULE_FAILED),
        ("take without a signature", take.by(&[]), TOO_FEW_ITEMS),
        ("take with empty signatures", take.by(&[NOBODY, NOBODY]), ENDED_FALSE),
        ("refill with an empty signature", refill.by(&[NOBODY]), ENDED_FALSE),
        ("take by one owner", take.by(&[1]), TOO_FEW_ITEMS),
        ("take by one owner twice", take.by(&[1, 1]), WRONG_SIGNATURE),
        ("take by refill key and owner", take.by(&[REFILL_KEY, 1]), WRONG_SIGNATURE),
        (
            "take from cold by one owner",
            Attempt::take(reserve, reserve.cold_redeem_script(), COIN).by(&[1]),
            TOO_FEW_ITEMS,
        ),
        ("recovery with a short sequence", recovery.with(|it| it.sequence -= 1), TOO_EARLY),
        ("recovery by the refill key", recovery.by(&[REFILL_KEY]), WRONG_SIGNATURE),
        (
            "recovery without a lock",
            recovery.by(&[3]).with(|it| it.inputs[0].0 = reserve.redeem_script().to_vec()),
            RULE_FAILED,
        ),
        ("recovery that the descriptor lacks", Attempt::recovery(&plain, COIN), RETURNED),
    ]
}

impl Attempt {
    /// Sends the whole share to the group.
    pub fn refill(reserve: &Reserve, amounts: &[u64]) -> Self {
        let ([own, group, _], sum) = (addresses(reserve), amounts.iter().sum::<u64>());
        let share = reserve.parameters().share.of(Sompi(sum)).0;
        Self {
            outputs: vec![(own, sum - share), (group, share.saturating_sub(FEE))],
            sequence: reserve.parameters().window_daa,
            ..Self::lock(reserve, amounts)
        }
    }

    pub fn lock(reserve: &Reserve, amounts: &[u64]) -> Self {
        Self {
            inputs: amounts.iter().map(|&amount| (reserve.redeem_script().to_vec(), amount)).collect(),
            outputs: vec![(
                kaspa::script_public_key(reserve.cold_script()),
                amounts.iter().sum::<u64>() - FEE,
            )],
            signers: vec![REFILL_KEY],
            is_take: false,
            sig_ops: 1,
            sequence: 0,
            version: 0,
            covenant_output: None,
        }
    }

    /// The last owners sign, because their keys take the most comparisons.
    pub fn take(reserve: &Reserve, redeem_script: &[u8], amount: u64) -> Self {
        let owners = reserve.owners().threshold();
        Self {
            inputs: vec![(redeem_script.to_vec(), amount)],
            outputs: vec![(elsewhere(), amount - FEE)],
            signers: (owners.members() - owners.needed() + 1..=owners.members()).collect(),
            is_take: true,
            sig_ops: owners.members(),
            ..Self::lock(reserve, &[amount])
        }
    }

    pub fn recovery(reserve: &Reserve, amount: u64) -> Self {
        let sequence = reserve.parameters().recovery.map_or(0, |it| it.after_daa);
        Self {
            signers: vec![3],
            is_take: false,
            sequence,
            ..Self::take(reserve, reserve.cold_redeem_script(), amount)
        }
    }

    pub fn with(&self, change: impl FnOnce(&mut Self)) -> Self {
        let mut changed = self.clone();
        change(&mut changed);
        changed
    }

    pub fn by(&self, signers: &[u8]) -> Self {
        self.with(|it| (it.signers, it.sig_ops) = (signers.to_vec(), 4))
    }

    /// The last output pays the fee.
    pub fn fee(&self, fee: u64) -> Self {
        let last = self.outputs.len() - 1;
        self.with(|it| it.outputs[last].1 = total(&self.inputs) - total(&self.outputs[..last]) - fee)
    }

    pub fn rate(&self, sompi_per_gram: u64) -> Self {
        self.fee(grams(&self.with_invented_outpoints()) * sompi_per_gram)
    }

    pub fn with_invented_outpoints(&self) -> Transaction {
        let outpoint = |index| TransactionOutpoint::new(Hash::from_bytes([1; 32]), index);
        self.sign(&Vec::from_iter((0..).map(outpoint).take(self.inputs.len())))
    }

    pub fn sign(&self, outpoints: &[TransactionOutpoint]) -> Transaction {
        let (unsigned, reused) = (self.unsigned(outpoints), SigHashReusedValuesUnsync::new());
        let populated = PopulatedTransaction::new(&unsigned, self.utxos(1));
        let mut signed = unsigned.clone();
        for (at, input) in signed.inputs.iter_mut().enumerate() {
            let hash = SigHash(calc_schnorr_signature_hash(&populated, at, SIG_HASH_ALL, &reused).as_bytes());
            let push = |&number: &u8| match number {
                NOBODY => vec![OpFalse],
                _ => [&[OpData65][..], &signer(number)(&hash).0, &[SIG_HASH_ALL.to_u8()]].concat(),
            };
            let branch = if self.is_take { OpTrue } else { OpFalse };
            let pushes = Vec::from_iter(self.signers.iter().flat_map(push).chain([branch]));
            input.signature_script =
                pay_to_script_hash_signature_script(self.inputs[at].0.clone(), pushes).unwrap();
        }
        signed.finalize();
        signed
    }

    pub fn utxos(&self, daa_score: u64) -> Vec<UtxoEntry> {
        let entry = |(script, amount): &(Vec<u8>, u64)| {
            UtxoEntry::new(*amount, pay_to_script_hash_script(script), daa_score, false, None)
        };
        self.inputs.iter().map(entry).collect()
    }

    fn unsigned(&self, outpoints: &[TransactionOutpoint]) -> Transaction {
        let budget = 10 * u16::from(self.sig_ops);
        let input = |&outpoint: &TransactionOutpoint| match self.version {
            0 => TransactionInput::new(outpoint, Vec::new(), self.sequence, self.sig_ops),
            _ => TransactionInput::new_with_compute_budget(outpoint, Vec::new(), self.sequence, budget),
        };
        let inputs = outpoints.iter().map(input).collect();
        let outputs =
            self.outputs.iter().map(|(to, amount)| TransactionOutput::new(*amount, to.clone())).collect();
        let mut unsigned =
            Transaction::new(self.version, inputs, outputs, 0, SUBNETWORK_ID_NATIVE, 0, Vec::new());
        if let Some(output) = self.covenant_output {
            unsigned.populate_genesis_covenants(&[GenesisCovenantGroup::new(0, vec![output])]).unwrap();
        }
        unsigned
    }
}

/// The output scripts of the reserve address, the group and the cold address.
pub fn addresses(reserve: &Reserve) -> [ScriptPublicKey; 3] {
    [reserve.script(), &reserve.parameters().group, reserve.cold_script()].map(kaspa::script_public_key)
}

pub fn elsewhere() -> ScriptPublicKey {
    pay_to_script_hash_script(b"elsewhere")
}

/// The mass for which a node charges before it relays the transaction.
pub fn grams(transaction: &Transaction) -> u64 {
    let masses =
        MassCalculator::new_with_consensus_params(&MAINNET_PARAMS).calc_non_contextual_masses(transaction);
    masses.normalized_max(&MAINNET_PARAMS.block_mass_limits.cofactors())
}

pub fn total<T>(parts: &[(T, u64)]) -> u64 {
    parts.iter().map(|(_, amount)| amount).sum()
}

pub fn signer(number: u8) -> impl Fn(&SigHash) -> Signature {
    let key = key(number);
    move |hash| Signature(SECP256K1.sign_schnorr_no_aux_rand(&Message::from_digest(hash.0), &key).serialize())
}

pub fn public(number: u8) -> MemberKey {
    MemberKey::from_bytes(SignatureScheme::Schnorr, key(number).x_only_public_key().0.serialize().to_vec())
        .unwrap()
}

pub fn key(number: u8) -> Keypair {
    Keypair::from_seckey_slice(SECP256K1, &[number; 32]).unwrap()
}
