//! Computes the mass of a transaction, its limits, and the fee that it requires.

use borsh::{BorshDeserialize, BorshSerialize};
use igra_group::{Group, Network, SOMPI_PER_KAS, Sompi};
use kaspa_consensus_core::{
    constants::MAX_SOMPI,
    mass::MassCalculator,
    tx::{PopulatedTransaction, Transaction},
};
use kaspa_txscript::pay_to_script_hash_signature_script;

use crate::{MINIMUM_SOMPI_PER_GRAM, Proposal, kaspa};

/// The smallest amount that one output can hold. A smaller one has more mass than a transaction may have, unless it
/// comes from coins that are as small.
pub const SMALLEST_PAYMENT: Sompi = Sompi(2_000_000);
/// All the money that there can be.
pub const ALL_MONEY: Sompi = Sompi(MAX_SOMPI);

/// Bytes of one signature in a signature script: push, 64 bytes, kind of sighash.
const SIGNATURE_BYTES: usize = 66;
/// Scripts longer than this are invalid in Kaspa, and would let its mass arithmetic overflow.
const LONGEST_SCRIPT_BYTES: usize = 10_000;

/// The highest fee that a group pays for one transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct FeeLimits {
    /// The limit for each gram of its largest mass.
    pub max_sompi_per_gram: u64,
    /// The limit for the whole transaction, whatever its mass is.
    pub max: Sompi,
}

/// The masses of a signed transaction, in grams.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Masses {
    /// The mass for the work of the nodes.
    pub compute: u64,
    /// The mass for the space that it takes until it is pruned.
    pub transient: u64,
    /// The mass for the space that its coins take forever. Many small outputs from few large inputs make it grow.
    pub storage: u64,
}

impl Default for FeeLimits {
    /// Ten times the least rate that nodes relay, and one KAS for a whole transaction.
    fn default() -> Self {
        Self { max_sompi_per_gram: 10 * MINIMUM_SOMPI_PER_GRAM, max: Sompi(SOMPI_PER_KAS) }
    }
}

impl FeeLimits {
    /// The highest fee for a transaction with these masses.
    pub fn most(&self, masses: &Masses) -> Sompi {
        self.max.min(Sompi(masses.largest().saturating_mul(self.max_sompi_per_gram)))
    }
}

impl Masses {
    /// The masses of the proposal once m members have signed it. `None` for values that Kaspa's arithmetic cannot
    /// handle: no input, an amount of 0, more money than there can be, or a script that no block may hold.
    pub fn of(group: &Group, proposal: &Proposal) -> Option<Self> {
        let scripts = vec![dummy_signature_script(group); proposal.inputs.len()];
        let transaction = kaspa::transaction(proposal, &scripts, group.threshold().members());
        let storage = storage_mass(group.network(), proposal, &transaction)?;
        let masses = calculator(group.network()).calc_non_contextual_masses(&transaction);
        Some(Self { compute: masses.compute_mass, transient: masses.transient_mass, storage })
    }

    /// The mass that a node wants to be paid for before it relays the transaction. Storage is not part of it.
    pub fn relay_mass(&self) -> u64 {
        self.compute.max(self.transient.div_ceil(2))
    }

    /// The mass by which nodes compare the fees of the transactions that wait.
    pub fn largest(&self) -> u64 {
        self.relay_mass().max(self.storage)
    }

    /// The least fee for which a node relays it.
    pub fn minimum_fee(&self) -> Sompi {
        Sompi(self.relay_mass().saturating_mul(MINIMUM_SOMPI_PER_GRAM))
    }

    /// Whether it leaves a quarter of a block's storage mass to others. Unless the network is busy, a transaction pays
    /// nothing for that mass, so miners take it last, and only if it still fits.
    pub fn leaves_room(&self, network: Network) -> bool {
        self.storage <= kaspa::params(network).block_mass_limits.storage / 4 * 3
    }

    /// The first mass that is over its limit: its name, its value and the limit.
    pub(crate) fn over_limit(&self, network: Network) -> Option<(&'static str, u64, u64)> {
        let limits = kaspa::params(network).block_mass_limits;
        let masses = [
            ("compute", self.compute, limits.compute),
            ("transient", self.transient, limits.transient),
            ("storage", self.storage, limits.storage),
        ];
        masses.into_iter().find(|(_, found, limit)| found > limit)
    }
}

/// The storage mass of a proposal's transaction, or `None` as in [`Masses::of`].
pub(crate) fn storage_mass(network: Network, proposal: &Proposal, transaction: &Transaction) -> Option<u64> {
    if !computable(proposal) {
        return None;
    }
    let entries = proposal.inputs.iter().map(kaspa::utxo_entry).collect();
    let populated = PopulatedTransaction::new(transaction, entries);
    calculator(network).calc_contextual_masses(&populated).map(|masses| masses.storage_mass)
}

fn calculator(network: Network) -> MassCalculator {
    MassCalculator::new_with_consensus_params(&kaspa::params(network))
}

/// Whether Kaspa's functions can compute the mass. They divide by amounts and add them without a check.
fn computable(proposal: &Proposal) -> bool {
    let scripts = proposal.inputs.iter().map(|coin| &coin.script);
    let mut scripts = scripts.chain(proposal.outputs.iter().map(|output| &output.script));
    !proposal.inputs.is_empty()
        && is_money(proposal.inputs.iter().map(|coin| coin.amount))
        && is_money(proposal.outputs.iter().map(|output| output.amount))
        && scripts.all(|script| script.bytes.len() <= LONGEST_SCRIPT_BYTES)
}

/// Whether all amounts are above 0, and their sum is not more money than there can be.
fn is_money(mut amounts: impl Iterator<Item = Sompi>) -> bool {
    let sum =
        amounts.try_fold(Sompi::ZERO, |sum, amount| sum.checked_add(amount).filter(|_| amount > Sompi::ZERO));
    sum.is_some_and(|sum| sum <= ALL_MONEY)
}

/// A signature script without valid signatures, as long as that of m members.
fn dummy_signature_script(group: &Group) -> Vec<u8> {
    signature_script(group, vec![0; SIGNATURE_BYTES * usize::from(group.threshold().needed())])
}

/// The signature script that these pushes of signatures make together with the group's redeem script.
pub(crate) fn signature_script(group: &Group, signatures: Vec<u8>) -> Vec<u8> {
    pay_to_script_hash_signature_script(group.wallet().redeem_script(), signatures)
        .expect("the redeem script of at most 15 keys fits one push")
}
