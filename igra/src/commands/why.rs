//! `igra why`: says what a payment waits for.

use anyhow::Result;
use clap::Args;

use crate::{connect::Target, payments::lookup::Which, terminal::Output};

pub const EXAMPLES: &str = "Examples:
  igra why invoice-17
  igra why invoice-17 --source desk --output json
  igra why invoice-17 --url https://treasury.example.org --access anna

Each member reports what the payment is waiting for, and what would unblock it.";

#[derive(Args, Debug)]
pub struct Why {
    #[command(flatten)]
    which: Which,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
    #[command(flatten)]
    target: Target,
}

impl Why {
    pub async fn run(self) -> Result<()> {
        let mut members = self.target.readers(&[]).await?;
        let (network, signers) = (members.wallet.network, &mut members.signers);
        let mut payment = self.which.find(network, signers).await?;
        payment.find_replacement(&self.which.payment, network, signers).await;
        payment.print(self.output);
        Ok(())
    }
}
