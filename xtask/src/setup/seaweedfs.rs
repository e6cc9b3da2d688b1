//! Provides SeaweedFS, the S3 server for the scenarios that make backups.

use std::path::PathBuf;

use anyhow::{Context, Result};

use super::conda::Environment;
use crate::places::Places;

const SEAWEEDFS: Environment = Environment { name: "seaweedfs-4.18", packages: &["seaweedfs=4.18"] };

/// Returns the program `weed`.
pub fn provide(places: &Places) -> Result<PathBuf> {
    let folder = SEAWEEDFS.provide(places)?;
    let advice =
        "the scenarios with an S3 server need conda-forge: put micromamba, mamba or conda on the path";
    Ok(folder.context(advice)?.join("bin/weed"))
}
