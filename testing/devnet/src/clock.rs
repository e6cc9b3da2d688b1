//! Gives signers a wall clock that can be stepped while they run, by preloading `stepped.c`.

use std::{
    fs::{self, File},
    os::unix::fs::FileExt,
};

use anyhow::{Context, ensure};
use tempfile::TempDir;
use tokio::process::Command;

const LIBRARY: &str = "stepped.so";
const OFFSET: &str = "offset";

/// A wall clock for the processes that have its environment.
pub struct SteppedClock {
    folder: TempDir,
    offset: File,
}

impl SteppedClock {
    /// A clock that shows the true time.
    pub async fn build() -> anyhow::Result<Self> {
        let folder = tempfile::tempdir()?;
        fs::write(folder.path().join("stepped.c"), include_str!("clock/stepped.c"))?;
        let mut gcc = Command::new("gcc");
        gcc.args(["-shared", "-fPIC", "-o", LIBRARY, "stepped.c"]).current_dir(folder.path());
        let built = gcc.output().await.context("could not run gcc")?;
        ensure!(built.status.success(), "gcc: {}", String::from_utf8_lossy(&built.stderr));
        let offset = File::create(folder.path().join(OFFSET))?;
        Ok(Self { folder, offset })
    }

    /// The variables with which a process uses this clock.
    pub fn environment(&self) -> [(&'static str, String); 2] {
        let path = |file: &str| self.folder.path().join(file).display().to_string();
        [("LD_PRELOAD", path(LIBRARY)), ("STEPPED_CLOCK_FILE", path(OFFSET))]
    }

    /// Sets the clock so many seconds ahead of the true time, or behind it.
    pub fn set(&self, seconds: i64) -> anyhow::Result<()> {
        // The signers keep the file open.
        Ok(self.offset.write_all_at(&seconds.to_ne_bytes(), 0)?)
    }
}
