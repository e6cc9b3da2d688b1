//! The argument that selects accounts, and the search for their UTXOs.

use std::ops::RangeInclusive;

use anyhow::Result;
use clap::Args;
use igra_scripts::deposit::{Account, Deposits};
use igra_tx::Coin;

use crate::{
    deposits::each_utxo,
    kaspad::{Kaspad, PAGE},
    terminal::Bar,
};

#[derive(Args, Debug)]
pub struct Accounts {
    /// Accounts such as 42, or ranges such as 0-999, which include both ends
    #[arg(value_name = "ACCOUNTS", required = true, value_parser = range)]
    ranges: Vec<RangeInclusive<u32>>,
}

impl Accounts {
    pub fn iter(&self) -> impl Iterator<Item = Account> {
        self.ranges.iter().flat_map(Clone::clone).map(Account)
    }

    pub fn highest(&self) -> u32 {
        self.ranges.iter().map(|range| *range.end()).max().unwrap_or(0)
    }

    pub fn count(&self) -> usize {
        self.ranges.iter().map(|range| (range.end() - range.start()) as usize + 1).sum()
    }

    /// Passes each UTXO at their addresses to the function, and shows the progress.
    pub async fn scan(
        &self,
        node: &Kaspad,
        deposits: &Deposits,
        mut each: impl FnMut(Account, Coin),
    ) -> Result<()> {
        let pages = self.count().div_ceil(PAGE);
        let (bar, mut accounts) = (Bar::new("pages of addresses", pages), self.iter());
        for _ in 0..pages {
            each_utxo(node, deposits, &Vec::from_iter(accounts.by_ref().take(PAGE)), &mut each).await?;
            bar.step();
        }
        Ok(())
    }
}

fn range(text: &str) -> Result<RangeInclusive<u32>, String> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    match (first.parse::<u32>(), last.parse::<u32>()) {
        (Ok(first), Ok(last)) if first <= last => Ok(first..=last),
        _ => Err(format!("expected an account from 0 to {}, or an ascending range such as 0-999", u32::MAX)),
    }
}
