//! Builds the archives of the client packages, with the script that their tests use too.

use std::path::Path;

use anyhow::{Result, ensure};

use super::VERSION;
use crate::{
    places::Places,
    programs::{command, output},
    setup,
};

/// Each package's folder in `clients`, and the name of its archive before and after the version.
pub const ARCHIVES: [(&str, &str, &str); 2] =
    [("python", "igra_client", "-py3-none-any.whl"), ("typescript", "igra-client", ".tgz")];

/// `time` is for the files in the archives, in seconds since 1970.
pub fn pack(places: &Places, time: &str, files: &Path) -> Result<()> {
    let tools = setup::provide_packers(places)?;
    for (language, name, end) in ARCHIVES {
        let mut script = command("sh", &["clients/pack.sh", language]);
        script.arg(&tools).arg(files).current_dir(&places.root);
        output(script.env("SOURCE_DATE_EPOCH", time).env("PATH", setup::path_with_interpreters(places)))?;
        ensure!(
            files.join(format!("{name}-{VERSION}{end}")).exists(),
            "the package in clients/{language} has another version than Cargo.toml: set it to {VERSION}"
        );
    }
    Ok(())
}
