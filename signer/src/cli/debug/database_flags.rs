//! Finds the member and the database that a debug command reads.

use std::path::PathBuf;

use anyhow::Context;
use clap::Args;
use igra_config::{Config, defaults::CONFIG_FILE};
use igra_group::{Group, MemberIndex};

use crate::{
    api::socket,
    store::{Store, StoreReader},
};

#[derive(Debug, Args)]
pub(crate) struct DatabaseFlags {
    /// The config.yaml of the local signer, which need not be running
    #[arg(long, value_name = "FILE", default_value = CONFIG_FILE)]
    config: PathBuf,
    /// Use this copy of the database, such as a backup, instead of the signer
    #[arg(long, value_name = "DIR")]
    store: Option<PathBuf>,
}

/// A member, with its configuration and the directory of its database.
pub(crate) struct InspectedMember {
    pub config: Config,
    pub group: Group,
    pub me: MemberIndex,
    pub folder: PathBuf,
    /// Whether the database is a copy. The running signer is then not queried.
    is_copy: bool,
}

impl DatabaseFlags {
    pub(crate) fn member(&self) -> anyhow::Result<InspectedMember> {
        let config = Config::load(&self.config)?;
        let group = config.group()?;
        let me = group
            .index_by_name(&config.member)
            .with_context(|| format!("the group has no member named {}", config.member))?;
        let folder = self.store.clone().unwrap_or_else(|| config.data_dir.join("store"));
        Ok(InspectedMember { config, group, me, folder, is_copy: self.store.is_some() })
    }
}

impl InspectedMember {
    /// The path of the signer's Unix socket. None if the command reads a copy of the database.
    pub(crate) fn signer(&self) -> Option<PathBuf> {
        (!self.is_copy).then(|| socket::path(&self.config.data_dir))
    }

    pub(crate) fn store(&self) -> anyhow::Result<StoreReader> {
        let store = Store::open_read_only(&self.folder)?;
        let found = store.identity();
        anyhow::ensure!(
            found.group == self.group.id(),
            "the database in {} belongs to group {}, but the configuration is for group {}: use the \
             config.yaml that belongs to the database",
            self.folder.display(),
            found.group,
            self.group.id()
        );
        Ok(store)
    }
}
