//! `igra reserve refill`: sends one refill if the group's balance is below a target.

use std::path::PathBuf;

use anyhow::{Result, bail, ensure};
use clap::Args;
use igra_group::Sompi;
use igra_scripts::reserve::{Reserve, Transfer, TransferError};
use igra_tx::{Coin, kaspa};
use serde_json::json;

use super::{describe, file::DescriptorFlag};
use crate::{
    kaspad::{FeeRateFlag, Kaspad, NodeFlags},
    reserve::{balances::Balances, key::Key},
    terminal::{Output, Progress, confirm},
};

#[derive(Args, Debug)]
pub struct Refill {
    #[command(flatten)]
    descriptor: DescriptorFlag,
    /// The refill key or an owner's key. If it is encrypted, scripts can set IGRA_KEY_PASSPHRASE_FILE
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// The balance that the group should have. The refill sends the difference, as far as the share allows
    #[arg(long, value_name = "KAS")]
    target: Sompi,
    #[command(flatten)]
    kaspad: NodeFlags,
    #[command(flatten)]
    fee_rate: FeeRateFlag,
    /// How long to wait for the chain to accept the refill
    #[arg(long, value_name = "TIME", default_value = "2m")]
    timeout: humantime::Duration,
    /// Send without asking for confirmation
    #[arg(long)]
    yes: bool,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Refill {
    pub async fn run(self) -> Result<()> {
        let (reserve, key) = (self.descriptor.read()?, Key::read(&self.key)?);
        key.check_refills(&reserve)?;
        let node = self.kaspad.connect(reserve.network()).await?;
        // The balance lacks the refill of an interrupted run until the chain accepts it.
        Progress::new().wait(*self.timeout, async || earlier_spend(&node, &reserve).await).await?;
        let balances = Balances::read(&node, &reserve, Sompi::ZERO).await?;
        let refill = match self.missing(balances.group) {
            Sompi::ZERO => None,
            wanted => Some(self.send(&node, &reserve, &key, &balances, wanted).await?),
        };
        self.report(&reserve.group_address(), balances.group, refill.as_ref());
        Ok(())
    }

    fn missing(&self, balance: Sompi) -> Sompi {
        self.target.checked_sub(balance).unwrap_or_default()
    }

    async fn send(
        &self,
        node: &Kaspad,
        reserve: &Reserve,
        key: &Key,
        balances: &Balances,
        wanted: Sompi,
    ) -> Result<Transfer> {
        let (daa_score, rate) = (balances.daa_score, self.fee_rate.or_estimate(node).await?);
        let refill = match reserve.refill(&balances.utxos, daa_score, wanted, rate, &key.public_key()) {
            Err(TransferError::NotRipe { ripe_at }) => {
                let when = describe::when(ripe_at, daa_score);
                bail!("the group lacks {wanted}, and the next refill is possible {when}")
            }
            built => built?,
        };
        let (amount, fee) = (refill.amount, refill.fee);
        eprintln!("The group {} lacks {wanted}.", reserve.group_address());
        eprintln!("This refill sends {amount}, for a fee of {fee}.");
        eprintln!(
            "The remaining {} then wait {} for their next refill.",
            refill.remainder,
            describe::span(reserve.parameters().window_daa)
        );
        eprintln!(
            "If the funds are for a payment, request it first: above reserve.high, the refill job returns funds \
             that no request needs."
        );
        confirm::ask("Send this refill?", self.yes)?;
        // A refill never replaces a transaction in the mempool, which may be an owner's lock.
        if let Some(reason) = node.submit(&refill.sign(|hash| key.sign(hash))).await?.rejection() {
            bail!("the refill was rejected: {reason}. Check `igra reserve status`, and try again");
        }
        Progress::new().wait(*self.timeout, async || awaited(node, reserve, &refill).await).await?;
        Ok(refill)
    }

    fn report(&self, group: &str, balance_before: Sompi, refill: Option<&Transfer>) {
        let (amount, fee) = refill.map(|it| (it.amount, it.fee)).unwrap_or_default();
        let (id, missing) = (refill.map(Transfer::id), self.missing(balance_before.saturating_add(amount)));
        match (self.output, id) {
            (Output::Json, _) => {
                let [amount, fee, missing] = [amount, fee, missing].map(|it| it.0.to_string());
                println!(
                    "{}",
                    json!({"transaction": id, "amountSompi": amount, "feeSompi": fee, "missingSompi": missing})
                );
            }
            (Output::Text, Some(id)) => println!("Sent {amount} to the group in transaction {id}."),
            (Output::Text, None) => {
                println!("The group {group} holds {balance_before}, so it needs no refill.")
            }
        }
        if missing > Sompi::ZERO {
            Progress::new().warn(format!(
                "the group still lacks {missing}: `igra reserve status` shows the next refill"
            ));
        }
    }
}

async fn earlier_spend(node: &Kaspad, reserve: &Reserve) -> Result<Option<String>> {
    let spends = node.mempool(reserve.script()).await?;
    let id = spends.first().map(kaspa::transaction_id);
    Ok(id.map(|id| format!("the reserve's transaction {id} to leave the mempool")))
}

async fn awaited(node: &Kaspad, reserve: &Reserve, refill: &Transfer) -> Result<Option<String>> {
    // A lock can spend the remainder at once, so the group's output counts as proof too.
    let (utxos, id) =
        (node.utxos(&[reserve.script().clone(), reserve.parameters().group.clone()]).await?, refill.id());
    if utxos.iter().any(|utxo| utxo.outpoint.transaction == id) {
        return Ok(None);
    }
    let is_unspent = |input: &Coin| utxos.iter().any(|utxo| utxo.outpoint == input.outpoint);
    ensure!(
        refill.inputs.iter().all(is_unspent),
        "another transaction, such as a lock, has spent the UTXOs of the refill {id}: check `igra reserve status`"
    );
    Ok(Some("the chain to accept the refill".to_owned()))
}
