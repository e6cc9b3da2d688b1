//! `igra-signer debug show-volume`: shows how much the group paid on each day.

use clap::Args;
use igra_core::{
    UnixSeconds,
    inspect::{DayOfPayments, payments_by_day},
};
use igra_group::Sompi;

use super::database_flags::DatabaseFlags;
use crate::{
    cli::{Output, table::Table},
    date::{day, utc_now},
};

const SECONDS_PER_DAY: u64 = 86_400;

#[derive(Debug, Args)]
pub(crate) struct ShowVolume {
    #[command(flatten)]
    place: DatabaseFlags,
    /// Show today and this many days before it, in UTC
    #[arg(long, value_name = "N", default_value_t = 7)]
    since_days: u64,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl ShowVolume {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        let ago = self.since_days.saturating_mul(SECONDS_PER_DAY);
        let since = UnixSeconds(utc_now().0.saturating_sub(ago));
        let days = payments_by_day(&self.place.member()?.store()?, since)?;
        self.output.say(&days, table(&days))
    }
}

fn table(days: &[DayOfPayments]) -> Table {
    let mut table = Table::new(["DAY", "PAYMENTS", "AMOUNT"]);
    let mut row = |name: String, DayOfPayments { payments, amount, unknown, .. }: &DayOfPayments| {
        let unknown = if *unknown > 0 { format!(", and {unknown} of unknown amount") } else { String::new() };
        table.row([name, payments.to_string(), format!("{amount}{unknown}")]);
    };
    days.iter().for_each(|of| row(day(of.day), of));
    let all = days.iter().fold(DayOfPayments::default(), |sum, day| DayOfPayments {
        payments: sum.payments + day.payments,
        amount: Sompi::saturating_add(sum.amount, day.amount),
        unknown: sum.unknown + day.unknown,
        ..sum
    });
    row("all".to_owned(), &all);
    table
}
