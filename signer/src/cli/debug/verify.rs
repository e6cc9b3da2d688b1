//! `igra-signer debug verify-database`: checks a database for corruption and inconsistent records.

use anyhow::bail;
use clap::Args;
use igra_config::text::plural;
use igra_core::{
    Family,
    inspect::{Fault, check},
};
use serde_json::json;

use super::database_flags::DatabaseFlags;
use crate::{
    cli::{
        Output,
        table::{Table, short},
    },
    log::in_one_line,
    store::{StoreError, StoreReader},
};

const WHAT_TO_DO: &str = "\
    stop using this database, and give the member a new data volume. The member is then quarantined, gets \
    the payment history from the other members, and pays again once the group has swept its UTXOs";

#[derive(Debug, Args)]
pub(crate) struct Verify {
    #[command(flatten)]
    place: DatabaseFlags,
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

impl Verify {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        let member = self.place.member()?;
        let store = member.store().map_err(|error| match error.downcast_ref::<StoreError>() {
            Some(StoreError::Read(_) | StoreError::Open { .. }) => error.context(WHAT_TO_DO),
            Some(_) | None => error,
        })?;
        // Counting reads every block and verifies its checksum. Only a readable database is checked further.
        let (mut faults, mut rows) = (Vec::new(), Vec::new());
        for family in Family::ALL {
            match count(&store, family) {
                Ok(count) => rows.push((family, count)),
                Err(fault) => faults.push(fault),
            }
        }
        if faults.is_empty() {
            faults = check(&member.group, member.me, &store);
        }
        let counts: serde_json::Map<_, _> =
            rows.iter().map(|(family, count)| (family.name().to_owned(), json!(count))).collect();
        let text = format!("{}{}", records(&rows), table(&faults));
        self.output.say(&json!({"rows": counts, "faults": faults}), text)?;
        match faults.len() {
            0 => Ok(()),
            found => bail!("{} found: {WHAT_TO_DO}", plural(found, "error", "errors")),
        }
    }
}

fn count(store: &StoreReader, family: Family) -> Result<u64, Fault> {
    let (mut count, mut last) = (0, Vec::new());
    for row in store.rows(family, &[]) {
        let (key, _) = row.map_err(|error| Fault {
            family: family.name(),
            key: hex::encode(&last),
            text: format!("no record after this one can be read: {}", in_one_line(&error)),
        })?;
        (count, last) = (count + 1, key.into_vec());
    }
    Ok(count)
}

fn records(rows: &[(Family, u64)]) -> Table {
    let mut table = Table::new(["RECORD TYPE", "COUNT"]);
    for (family, count) in rows.iter().filter(|(_, count)| *count > 0) {
        table.row([family.name().to_owned(), count.to_string()]);
    }
    table
}

fn table(faults: &[Fault]) -> String {
    if faults.is_empty() {
        return "\nNo errors were found.\n".to_owned();
    }
    let mut table = Table::new(["RECORD TYPE", "KEY", "ERROR"]);
    for Fault { family, key, text } in faults {
        table.row([(*family).to_owned(), short(key), text.clone()]);
    }
    format!("\n{table}")
}
