//! `igra-signer debug list-signatures`: lists what this member approved and signed.

use clap::Args;
use igra_core::inspect::{EventRecords, promises};

use super::{database_flags::DatabaseFlags, inspect::signing_records_table as table, views::Views};
use crate::cli::Output;

#[derive(Debug, Args)]
pub(crate) struct Signatures {
    #[command(flatten)]
    place: DatabaseFlags,
    /// Only signing records for the request with this event key, or key prefix
    #[arg(long, value_name = "EVENT", conflicts_with_all = ["before", "limit"])]
    event: Option<String>,
    /// Only signing records with a lower number than this
    #[arg(long, value_name = "NUMBER")]
    before: Option<u64>,
    /// List at most this many
    #[arg(long, value_name = "N", default_value_t = 50)]
    limit: usize,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Signatures {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        let member = self.place.member()?;
        let store = member.store()?;
        let found = match self.event {
            Some(event) => EventRecords::find(&store, &Views::of(&member)?.find(&event)?)?.promises,
            None => promises(&store, self.before, self.limit)?,
        };
        self.output.say(&found, table(&found))
    }
}
