//! Builds the two redeem scripts. Their bytes are frozen: with other bytes, a descriptor would not find its funds.

use igra_group::MemberKey;
use igra_tx::Script;
use kaspa_txscript::{opcodes::codes::*, script_builder::ScriptBuilder};

use super::{MAX_INPUTS, Parameters, Share};

/// The value with which either script runs the branch of k owners.
pub(super) const TAKE: bool = true;

const FITS: &str = "a script with checked parameters is within Kaspa's limits";

pub(super) fn reserve(parameters: &Parameters, cold: &Script) -> Vec<u8> {
    let mut script = Builder::default();
    script.ops([OpIf]).number(parameters.threshold.into()).multisig(&parameters.owners).ops([OpElse]);
    // Version 1 could bind an output to a covenant.
    script.ops([OpTxVersion, Op0, OpNumEqual, OpVerify]);
    // A mempool gives an unaccepted UTXO the score -1, with which it passes a relative timelock. A refill could then wait
    // there for a whole window, and keep out an owner's lock.
    script.ops([OpTxInputIndex, OpTxInputDaaScore, Op0, OpGreaterThanOrEqual, OpVerify]);
    sum_inputs(&mut script);
    // Whatever output 0 does not keep must be within the share. Dividing first avoids an overflow.
    script.ops([OpDup, Op0, OpTxOutputAmount, OpSub, OpSwap]);
    script.number(Share::WHOLE).ops([OpDiv]).number(parameters.share.basis_points()).ops([OpMul]);
    script.ops([OpOver, OpGreaterThanOrEqual, OpVerify]);
    // One output is a lock, and two are a refill.
    script.ops([OpTxOutputCount, Op1, OpNumEqual, OpIf]).address(cold).ops([OpElse]);
    script.number(parameters.window_daa).ops([OpCheckSequenceVerify]);
    script.ops([OpTxOutputCount, Op2, OpNumEqual, OpVerify]);
    script.ops([Op1, OpTxOutputSpk]).address(&parameters.group).ops([OpEqual, OpVerify]);
    script.ops([Op1, OpTxOutputAmount, OpSub, OpTxInputIndex, OpTxInputSpk, OpEndIf]);
    // The stack has the fee, and the script that output 0 must have.
    script.ops([Op0, OpTxOutputSpk, OpEqual, OpVerify]);
    script.number(parameters.max_fee.0).ops([OpLessThanOrEqual, OpVerify]);
    script.ops([Op1]).multisig(parameters.keys()).ops([OpEndIf]);
    script.0.drain()
}

pub(super) fn cold(parameters: &Parameters) -> Vec<u8> {
    let mut script = Builder::default();
    // The dropped values give each reserve its own cold address. Otherwise a take, such as the rehearsal of a new reserve,
    // would include the locked funds of every reserve with the same owners.
    script.address(&parameters.group).key(&parameters.refill_key).ops([Op2Drop]);
    script.number(parameters.share.basis_points()).number(parameters.window_daa).ops([Op2Drop]);
    script.number(parameters.max_fee.0).ops([OpDrop]);
    script.ops([OpIf]).number(parameters.threshold.into()).ops([OpElse]);
    match parameters.recovery {
        Some(it) => script.number(it.after_daa).ops([OpCheckSequenceVerify]).number(it.threshold.into()),
        None => script.ops([OpReturn]),
    };
    script.ops([OpEndIf]).multisig(&parameters.owners);
    script.0.drain()
}

/// Every input sums all inputs, which must have its own address, so that no output counts twice.
fn sum_inputs(script: &mut Builder) {
    script.ops([OpTxInputCount]).number(MAX_INPUTS as u64).ops([OpLessThanOrEqual, OpVerify, Op0]);
    for input in 0..MAX_INPUTS as u64 {
        script.ops([OpTxInputCount]).number(input).ops([OpGreaterThan, OpIf]);
        script.number(input).ops([OpTxInputSpk, OpTxInputIndex, OpTxInputSpk, OpEqual, OpVerify]);
        script.number(input).ops([OpTxInputAmount, OpAdd, OpEndIf]);
    }
}

#[derive(Default)]
struct Builder(ScriptBuilder);

impl Builder {
    fn ops<const N: usize>(&mut self, ops: [u8; N]) -> &mut Self {
        self.0.add_ops(&ops).expect(FITS);
        self
    }

    fn number(&mut self, number: u64) -> &mut Self {
        self.0.add_i64(number.try_into().expect(FITS)).expect(FITS);
        self
    }

    fn key(&mut self, key: &MemberKey) -> &mut Self {
        self.0.add_data(key.as_bytes()).expect(FITS);
        self
    }

    /// The threshold is already on the stack.
    fn multisig<'a>(&mut self, keys: impl IntoIterator<Item = &'a MemberKey>) -> &mut Self {
        let keys = Vec::from_iter(keys);
        for key in &keys {
            self.key(key);
        }
        self.number(keys.len() as u64).ops([OpCheckMultiSig])
    }

    /// `OpTxOutputSpk` puts the script's version in front of the script.
    fn address(&mut self, to: &Script) -> &mut Self {
        self.0.add_data(&[&to.version.to_be_bytes()[..], &to.bytes[..]].concat()).expect(FITS);
        self
    }
}
