//! `igra reserve refill`: sends one refill from the reserve to the group.

use std::path::PathBuf;

use anyhow::{Result, bail, ensure};
use clap::Args;
use igra_group::Sompi;
use igra_scripts::reserve::{Reserve, Transfer, TransferError};
use igra_tx::{ALL_MONEY, Coin};
use serde_json::json;

use super::{describe, file::DescriptorFlag, funds::Funds, key::Key};
use crate::{
    kaspad::{FeeRateFlag, Kaspad, NodeFlags},
    terminal::{Output, Progress, confirm},
};

#[derive(Args, Debug)]
pub struct Refill {
    #[command(flatten)]
    descriptor: DescriptorFlag,
    /// The refill key or an owner's key. If it is encrypted, scripts can set IGRA_KEY_PASSPHRASE_FILE
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// The amount that the group receives [default: the most that one refill can send]
    #[arg(long, value_name = "KAS")]
    amount: Option<Sompi>,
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
        let refill = self.build(&node, &reserve, &key).await?;
        let (id, amount, fee) = (refill.id(), refill.amount, refill.fee);
        eprintln!("Sends {amount} to the group {}, for a fee of {fee}.", reserve.group_address());
        eprintln!(
            "The remaining {} then wait {} for their next refill.",
            refill.remainder,
            describe::span(reserve.parameters().window_daa)
        );
        confirm::ask("Send this refill?", self.yes)?;
        // A refill never replaces a transaction in the mempool, which may be an owner's lock.
        if let Some(reason) = node.submit(&refill.sign(|hash| key.sign(hash))).await?.rejection() {
            bail!("the refill was rejected: {reason}. Check `igra reserve status`, and try again");
        }
        Progress::new().wait(*self.timeout, async || awaited(&node, &reserve, &refill).await).await?;
        match self.output {
            Output::Json => println!(
                "{}",
                json!({"transaction": id, "amountSompi": amount.0.to_string(), "feeSompi": fee.0.to_string()})
            ),
            Output::Text => println!("Sent {amount} to the group in transaction {id}."),
        }
        Ok(())
    }

    async fn build(&self, node: &Kaspad, reserve: &Reserve, key: &Key) -> Result<Transfer> {
        let (funds, rate) = (Funds::read(node, reserve).await?, self.fee_rate.or_estimate(node).await?);
        let wanted = self.amount.unwrap_or(ALL_MONEY);
        let refill = match reserve.refill(&funds.reserve, funds.daa_score, wanted, rate, &key.public_key()) {
            Err(TransferError::NotRipe { ripe_at }) => {
                bail!("the next refill is possible {}", describe::when(ripe_at, funds.daa_score))
            }
            built => built?,
        };
        ensure!(
            self.amount.is_none_or(|amount| amount == refill.amount),
            "one refill can send {} {} now: change --amount, or leave it out",
            if refill.amount < wanted { "at most" } else { "no less than" },
            refill.amount
        );
        Ok(refill)
    }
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
