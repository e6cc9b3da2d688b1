//! Reads and writes a reserve's descriptor.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use clap::Args;
use igra_scripts::reserve::{MAX_DESCRIPTOR_BYTES, Reserve};

use crate::offline::file::read_text;

pub const DEFAULT: &str = "reserve.json";

/// Where the descriptor is.
#[derive(Args, Debug)]
pub struct DescriptorFlag {
    /// Your own copy of the reserve's descriptor
    #[arg(long, value_name = "FILE", default_value = DEFAULT)]
    descriptor: PathBuf,
}

impl DescriptorFlag {
    pub fn read(&self) -> Result<Reserve> {
        ensure!(
            self.descriptor.exists(),
            "{} does not exist: specify the descriptor with --descriptor, or get it back with `igra reserve descriptor`",
            self.descriptor.display()
        );
        read(&self.descriptor)
    }
}

/// Writes a new file. The keys cannot spend without the descriptor, so an existing file is never changed.
pub fn create(path: &Path, reserve: &Reserve) -> Result<()> {
    if path.symlink_metadata().is_err() {
        return crate::file::replace(path, reserve.to_json().as_bytes());
    }
    ensure!(
        read(path).is_ok_and(|existing| existing == *reserve),
        "{} exists with other content and is never overwritten, because funds may depend on it: pass another name with \
         --out",
        path.display()
    );
    Ok(())
}

fn read(path: &Path) -> Result<Reserve> {
    Reserve::parse(read_text(path, MAX_DESCRIPTOR_BYTES)?.as_bytes())
        .with_context(|| path.display().to_string())
}
