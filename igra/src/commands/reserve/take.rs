//! `igra reserve take` and `recover`: write the signing file with which owners spend from the reserve.

use std::path::PathBuf;

use anyhow::Result;
use clap::Args;
use igra_group::Sompi;
use igra_scripts::{reserve::Withdrawal, signing::SigningFile};
use igra_tx::Script;

use super::{describe, file::DescriptorFlag, funds::Funds, rehearsal, review};
use crate::{
    kaspad::{FeeRateFlag, NodeFlags},
    offline::{self, summary},
    terminal::{Output, Progress},
};

#[derive(Args, Debug)]
pub struct Take {
    #[command(flatten)]
    prepare: Prepare,
    /// Send exactly this amount, and leave the rest where it is [default: everything]
    #[arg(long, value_name = "KAS", conflicts_with = "rehearsal")]
    amount: Option<Sompi>,
}

#[derive(Args, Debug)]
pub struct Prepare {
    #[command(flatten)]
    descriptor: DescriptorFlag,
    /// The address that receives the funds
    #[arg(long, value_name = "ADDRESS")]
    to: String,
    #[command(flatten)]
    kaspad: NodeFlags,
    #[command(flatten)]
    fee_rate: FeeRateFlag,
    /// Spend only the small amount that was locked for the rehearsal of a new reserve
    #[arg(long)]
    rehearsal: bool,
    /// The signing file to create [default: take.json, recovery.json or rehearsal.json]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Take {
    pub async fn run(self) -> Result<()> {
        self.prepare.run(Withdrawal::Take, self.amount).await
    }
}

impl Prepare {
    pub async fn recover(self) -> Result<()> {
        self.run(Withdrawal::Recovery, None).await
    }

    async fn run(self, kind: Withdrawal, amount: Option<Sompi>) -> Result<()> {
        let reserve = self.descriptor.read()?;
        let to = Script::of_address(reserve.network(), &self.to)?;
        let node = self.kaspad.connect(reserve.network()).await?;
        let (mut funds, rate) =
            (Funds::read(&node, &reserve).await?, self.fee_rate.or_estimate(&node).await?);
        let funds_exist = funds.check_exist(&reserve);
        if self.rehearsal {
            funds = Funds { reserve: Vec::new(), cold: vec![rehearsal::utxo(&reserve, &funds)?], ..funds };
        }
        if to == *reserve.script() {
            // This undoes a lock. Spending the other UTXOs would only restart their window.
            funds.reserve.clear();
        }
        let plan = match amount {
            Some(amount) => match reserve.take_part(&funds.all(), funds.daa_score, &to, rate, amount) {
                Ok(plan) => plan,
                Err(error) => return funds_exist.and(Err(error.into())),
            },
            None if kind == Withdrawal::Recovery => {
                advise_lock(&funds, "a recovery spends only locked UTXOs");
                reserve.recover(&funds.cold, funds.daa_score, &to, rate)?
            }
            None => {
                advise_lock(&funds, "a refill would invalidate the signatures");
                reserve.take(&funds.all(), funds.daa_score, &to, rate)
            }
        };
        summary::warn_of_the_rest(&plan);
        if plan.spends.is_empty() {
            let recovery_at = reserve.outlook(&plan.immature, funds.daa_score).recovery_at;
            let reason = match recovery_at.filter(|_| kind == Withdrawal::Recovery) {
                Some(daa_score) => {
                    format!("A recovery is only possible {}", describe::when(daa_score, funds.daa_score))
                }
                None => format!("There is nothing to spend in a {}", review::name(kind)),
            };
            summary::report_no_file(&reason, self.output);
            return funds_exist;
        }
        let file = SigningFile::new(reserve.owners().clone(), plan.spends)?;
        reserve.check(&file)?;
        let name = if self.rehearsal { "rehearsal" } else { review::name(kind) };
        let path = self.out.unwrap_or_else(|| format!("{name}.json").into());
        let file = offline::file::create(&path, file).map_err(|error| match amount {
            Some(amount) if path.exists() => error.context(format!(
                "a new file would pay {amount} IN ADDITION to any file that was signed before"
            )),
            Some(_) | None => error,
        })?;
        review::show(&reserve, &file, kind);
        review::report(&path, &reserve, &file, kind, self.rehearsal, self.output);
        Ok(())
    }
}

fn advise_lock(funds: &Funds, reason: &str) {
    if !funds.reserve.is_empty() {
        let unlocked = describe::utxos(&funds.reserve);
        Progress::new()
            .warn(format!("not locked: {unlocked}. Run `igra reserve lock` first, because {reason}"));
    }
}
