//! `igra-signer debug backup` and `compact`: the running signer does the work, or the command itself if none runs.

use std::path::{PathBuf, absolute};

use anyhow::Context;
use clap::Args;
use igra_api::{
    ErrorCode, StoreCopy,
    routes::{self, Route},
};
use serde::{Serialize, de::DeserializeOwned};

use super::database_flags::{DatabaseFlags, InspectedMember};
use crate::{
    cli::connect::{ApiRefusal, call_now, wait_for},
    store::{Identity, Store},
};

#[derive(Debug, Args)]
pub(crate) struct Backup {
    #[command(flatten)]
    place: DatabaseFlags,
    /// A directory that does not exist yet, at a path that the signer can access
    #[arg(value_name = "DIR")]
    folder: PathBuf,
}

impl Backup {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        let member = self.place.member()?;
        let folder = absolute(&self.folder)?;
        if !by_signer(&member, routes::COPY_STORE, &StoreCopy::new(folder.clone()))? {
            let store = open(&member)?;
            wait_for(async { Ok(store.back_up(&folder).await?) })?;
        }
        println!("{}", folder.display());
        Ok(())
    }
}

pub(super) fn compact(place: &DatabaseFlags) -> anyhow::Result<()> {
    let member = place.member()?;
    if by_signer(&member, routes::COMPACT_STORE, &())? {
        println!("the signer is compacting its database, and logs a message when it is done");
        return Ok(());
    }
    let store = open(&member)?;
    let before = store.size_bytes();
    wait_for(async { Ok(store.compact().await?) })?;
    println!("{before} bytes before, {} after", store.size_bytes());
    Ok(())
}

/// Sends the command to the running signer. Returns false if no signer responds.
fn by_signer<In: Serialize>(
    member: &InspectedMember,
    route: Route<In, impl DeserializeOwned>,
    order: &In,
) -> anyhow::Result<bool> {
    let Some(socket) = member.signer() else { return Ok(false) };
    match call_now(&socket, route, order) {
        Ok(_) => Ok(true),
        Err(error) => match error.downcast_ref::<ApiRefusal>() {
            Some(ApiRefusal(refusal)) if refusal.is(ErrorCode::Late) => Err(error
                .context("the signer is still working on the command, and logs a message when it is done")),
            Some(_) => Err(error),
            // If a signer runs but does not respond, opening its database fails with a clear error.
            None => Ok(false),
        },
    }
}

fn open(member: &InspectedMember) -> anyhow::Result<Store> {
    let identity = Identity::of(&member.group, member.me, member.config.volume_id.clone())
        .context("the group does not have this member")?;
    let folder = &member.folder;
    anyhow::ensure!(folder.join("CURRENT").exists(), "there is no database in {}", folder.display());
    Ok(Store::open(folder, &identity)?)
}
