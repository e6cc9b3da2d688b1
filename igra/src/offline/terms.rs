//! Compares a signing file with the terms on the command line, so that a doctored file is refused even with `--yes`.

use anyhow::{Result, ensure};
use clap::Args;
use igra_scripts::signing::SigningFile;
use igra_tx::FeeLimits;

use super::summary::destination;

/// The terms that the person who signs accepts.
#[derive(Args, Debug)]
pub struct Terms {
    /// The highest fee rate that you accept, in sompi per gram
    #[arg(long, value_name = "SOMPI", default_value_t = FeeLimits::default().max_sompi_per_gram)]
    max_fee_rate: u64,
}

impl Terms {
    /// Fails unless every transaction pays the expected address, at an acceptable fee rate.
    pub fn check(&self, file: &SigningFile, expected: &str) -> Result<()> {
        for spend in file.spends() {
            let paid = destination(file, spend);
            ensure!(
                paid == expected,
                "the file pays {paid}, not {expected}. Pass another destination with --to only if you know it from a \
                 source other than this file"
            );
        }
        let rate = file.spends().iter().map(|spend| spend.fee_rate(file.wallet())).max().unwrap_or_default();
        ensure!(
            rate <= self.max_fee_rate,
            "the file pays a fee of {rate} sompi per gram, and the limit is {}. Raise --max-fee-rate only if the network \
             requires that fee",
            self.max_fee_rate
        );
        Ok(())
    }
}
