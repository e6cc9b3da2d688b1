//! Provides Vault, for the long tests and scenarios that wrap keys.

use std::path::PathBuf;

use anyhow::{Context, Result};

use super::conda::Environment;
use crate::places::Places;

const VAULT: Environment = Environment { name: "vault-2.0.1", packages: &["vault=2.0.1"] };

/// Returns the program `vault`.
pub fn provide(places: &Places) -> Result<PathBuf> {
    let advice = "the tests with Vault need conda-forge: put micromamba, mamba or conda on the path";
    Ok(VAULT.provide(places)?.context(advice)?.join("bin/vault"))
}
