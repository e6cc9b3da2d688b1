//! Gives signers a wall clock that a test can step while they run, by preloading `stepped.c`.

use std::{
    fs::{self, File},
    os::unix::fs::FileExt,
    time::UNIX_EPOCH,
};

use igra_devnet::http_client;
use tempfile::TempDir;
use tokio::process::Command;

use crate::world::World;

const LIBRARY: &str = "stepped.so";
const OFFSET: &str = "offset";

pub struct SteppedClock {
    folder: TempDir,
    offset: File,
}

impl SteppedClock {
    /// A clock that shows the true time.
    pub async fn build() -> Self {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("stepped.c"), include_str!("stepped.c")).unwrap();
        let mut gcc = Command::new("gcc");
        gcc.args(["-shared", "-fPIC", "-o", LIBRARY, "stepped.c"]).current_dir(folder.path());
        let built = gcc.output().await.expect("gcc is installed");
        assert!(built.status.success(), "{built:?}");
        let offset = File::create(folder.path().join(OFFSET)).unwrap();
        Self { folder, offset }
    }

    /// The variables with which a process uses this clock.
    pub fn environment(&self) -> Vec<(&'static str, &'static str)> {
        let path =
            |file: &str| -> &'static str { self.folder.path().join(file).display().to_string().leak() };
        vec![("LD_PRELOAD", path(LIBRARY)), ("STEPPED_CLOCK_FILE", path(OFFSET))]
    }

    /// Steps the clock, and waits until every signer dates its HTTP responses by it.
    pub async fn put_ahead(&self, world: &World, seconds: u64) {
        let least = UNIX_EPOCH.elapsed().unwrap().as_secs() + seconds;
        self.set(seconds);
        for signer in &world.fleet.signers {
            let url = format!("http://{}/health", signer.api.admin());
            let has_stepped = async || {
                let response = http_client().get(&url).send().await.unwrap();
                let date = response.headers()["date"].to_str().unwrap().to_owned();
                let shown = world.shell(&format!("date --date '{date}' +%s")).await;
                if shown.trim().parse::<u64>().unwrap() >= least { Ok(()) } else { Err(date) }
            };
            world.eventually(has_stepped).await;
        }
    }

    /// Steps back to the true time.
    pub fn correct(&self) {
        self.set(0);
    }

    /// Writes in place, because the signers keep the file open.
    fn set(&self, seconds: u64) {
        self.offset.write_all_at(&seconds.to_ne_bytes(), 0).unwrap();
    }
}
