//! Gives a group a funded reserve with 2-of-3 owners, and runs its refill job. The files are in the fleet's folder.

use std::fs;

use anyhow::Context;
use igra_group::{SOMPI_PER_KAS, Sompi};
use igra_scripts::reserve::{DAA_PER_SECOND, Parameters, Recovery, Reserve, Share};
use igra_tx::{Output, Script};
use kaspa_txscript::opcodes::codes::OpFalse;
use secp256k1::{Keypair, SECP256K1, rand::thread_rng};

use crate::{
    Fleet, Node, Service,
    approver::save_key,
    faucet::INDEX_IS_BEHIND,
    p2sh::{self, public_key},
};

pub const DESCRIPTOR: &str = "reserve.json";
pub const REFILL_KEY: &str = "refill.key";
pub const OWNER_KEYS: [&str; 3] = ["owner-1.key", "owner-2.key", "owner-3.key"];

const THRESHOLD: u8 = 2;
const RECOVERY_THRESHOLD: u8 = 1;
/// The fee of [`submit_unchecked_refill`].
const FEE: Sompi = Sompi(SOMPI_PER_KAS / 50);

/// How a [`TestReserve`] is set up.
#[derive(Clone, Debug)]
pub struct ReserveOptions {
    pub share_basis_points: u16,
    pub window_seconds: u32,
    /// This long after a lock, one owner can take the funds.
    pub recovery_seconds: Option<u32>,
    pub low: Sompi,
    pub target: Sompi,
    pub high: Sompi,
    pub funds: Sompi,
    /// The funds arrive in so many equal UTXOs. With 0, the reserve stays empty.
    pub utxos: usize,
}

/// A reserve with all its keys.
pub struct TestReserve {
    pub descriptor: Reserve,
    pub owners: [Keypair; 3],
    pub refill_key: Keypair,
    options: ReserveOptions,
}

impl Default for ReserveOptions {
    fn default() -> Self {
        Self {
            share_basis_points: 500,
            window_seconds: 5,
            recovery_seconds: None,
            low: Sompi(100 * SOMPI_PER_KAS),
            target: Sompi(300 * SOMPI_PER_KAS),
            high: Sompi(600 * SOMPI_PER_KAS),
            funds: Sompi(10_000 * SOMPI_PER_KAS),
            utxos: 1,
        }
    }
}

impl TestReserve {
    /// Creates the keys and the descriptor, and writes their files. The signers need not run.
    pub fn create(fleet: &Fleet, options: &ReserveOptions) -> anyhow::Result<Self> {
        let [refill_key, owners @ ..] = [(); 4].map(|()| Keypair::new(SECP256K1, &mut thread_rng()));
        let daa = |seconds: u32| u64::from(seconds) * DAA_PER_SECOND;
        let mut parameters = Parameters::new(
            fleet.group.network(),
            Script::of_wallet(fleet.group.wallet()),
            owners.iter().map(public_key).collect(),
            THRESHOLD,
            public_key(&refill_key),
        );
        parameters.share = Share::from_basis_points(options.share_basis_points.into())?;
        parameters.window_daa = daa(options.window_seconds);
        parameters.recovery = options.recovery_seconds.map(|it| Recovery::new(RECOVERY_THRESHOLD, daa(it)));
        let descriptor = Reserve::new(parameters)?;
        fs::write(fleet.folder().join(DESCRIPTOR), descriptor.to_json())?;
        for (key, file) in owners.iter().zip(OWNER_KEYS).chain([(&refill_key, REFILL_KEY)]) {
            save_key(key, &fleet.folder().join(file))?;
        }
        Ok(Self { descriptor, owners, refill_key, options: options.clone() })
    }

    pub fn address(&self) -> String {
        self.descriptor.address()
    }

    pub fn cold_address(&self) -> String {
        self.descriptor.cold_address()
    }

    /// Adds the reserve to the unsigned policy of each member.
    pub fn add_to_policy(&self, fleet: &Fleet) -> anyhow::Result<()> {
        let ReserveOptions { low, target, high, .. } = self.options;
        let rule = igra_config::reserve::rule(&self.descriptor, [low, target, high])?;
        fleet.change_policy(|policy| policy.restrictions.reserve = Some(rule.clone()))
    }

    /// Pays the funds from the faucet, and waits until the node shows them. They can be refilled from one window later.
    pub async fn fund(&self, node: &Node) -> anyhow::Result<()> {
        let (address, utxos) = (self.address(), self.options.utxos);
        let Some(each) = self.options.funds.0.checked_div(utxos as u64) else {
            return Ok(());
        };
        let expected = Sompi(node.balance(&address).await?.0 + each * utxos as u64);
        node.fund_many(&address, Sompi(each), utxos).await?;
        node.await_balance(&address, expected, INDEX_IS_BEHIND).await
    }
}

/// Starts `igra reserve run` with the Kaspa node at this URL and all members of the fleet.
pub fn start_job(fleet: &Fleet, node_url: &str) -> anyhow::Result<Service> {
    Service::start("refill", &["reserve", "run", "--key", REFILL_KEY, "--node", node_url], fleet, fleet)
}

/// Submits a refill that takes `released`, its fee included, from the largest UTXO, whether or not the script allows that.
/// Returns the transaction's id, or the node's refusal.
pub async fn submit_unchecked_refill(
    node: &Node,
    reserve: &Reserve,
    key: &Keypair,
    released: Sompi,
) -> anyhow::Result<String> {
    let (utxos, parameters) = (node.coins(&reserve.address()).await?, reserve.parameters());
    let utxo = utxos.first().context("the reserve is empty")?;
    let (remainder, amount) = utxo
        .amount
        .checked_sub(released)
        .zip(released.checked_sub(FEE))
        .with_context(|| format!("a refill must be between {FEE} and {}", utxo.amount))?;
    let outputs = [
        Output { script: reserve.script().clone(), amount: remainder },
        Output { script: parameters.group.clone(), amount },
    ];
    let refill =
        p2sh::spend(utxo, parameters.window_daa, &outputs, &[*key], &[OpFalse], reserve.redeem_script())?;
    node.submit(&refill).await?;
    Ok(refill.id().to_string())
}
