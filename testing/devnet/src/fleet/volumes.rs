//! Does to the signers' data what platform teams do to volumes: snapshots, reverts and restore drills.

use std::{fs, io, path::Path, thread::sleep, time::Duration};

use anyhow::Context;
use igra_config::Config;
use igra_ports::free_port;
use tempfile::TempDir;

use super::{Fleet, Signer};
use crate::ApiClient;

/// The file by whose identity a signer recognises its database.
const ORIGIN: &str = "ORIGIN";
/// A signal takes a moment to stop all threads.
const PAUSES_WITHIN: Duration = Duration::from_millis(50);

impl Signer {
    /// The data directory as a power cut would leave it now. A running signer is paused meanwhile.
    pub fn snapshot(&self) -> anyhow::Result<TempDir> {
        let snapshot = tempfile::tempdir()?;
        self.pause()?;
        sleep(PAUSES_WITHIN);
        let copied = copy_folder(&self.data_dir, snapshot.path());
        self.unpause()?;
        Ok(copied.map(|()| snapshot)?)
    }

    /// Reverts the data directory of a stopped signer in place. As on a reverted volume, the file `ORIGIN` stays the
    /// same file.
    pub fn revert(&self, snapshot: &Path) -> anyhow::Result<()> {
        let (origin, aside) = (self.store().join(ORIGIN), self.data_dir.with_file_name(ORIGIN));
        let has_origin = snapshot.join("store").join(ORIGIN).exists() && fs::rename(&origin, &aside).is_ok();
        fs::remove_dir_all(&self.data_dir)?;
        copy_folder(snapshot, &self.data_dir)?;
        Ok(if has_origin { fs::rename(aside, origin) } else { Ok(()) }?)
    }
}

impl Fleet {
    /// Starts copies of these members with the same keys and Kaspa nodes. They reach each other, and not the originals.
    pub fn start_copies(&self, members: &[usize]) -> anyhow::Result<Vec<Signer>> {
        let folder = tempfile::Builder::new().prefix("drill-").tempdir_in(self.folder())?.keep();
        let ports = self.signers.iter().map(|_| free_port()).collect::<Result<Vec<_>, _>>()?;
        let start = |member: &usize| {
            let original = &self.signers[*member];
            let (mut config, file) =
                (Config::load_with(&original.config_file, [])?, folder.join(&original.name));
            for entry in &mut config.members {
                let place =
                    self.signers.iter().position(|it| it.name == entry.name).context("no such member")?;
                entry.addresses = vec![ports[place].to_string().parse()?];
            }
            (config.gossip.listen, config.api.listen, config.admin.listen) =
                (ports[*member], free_port()?, free_port()?);
            config.data_dir = file.clone();
            copy_folder(original.snapshot()?.path(), &config.data_dir)?;
            let mut copy = Signer {
                name: original.name.clone(),
                api: ApiClient::new(config.api.listen, config.admin.listen),
                config_file: file.with_extension("yaml"),
                data_dir: config.data_dir.clone(),
                log_file: file.with_extension("log"),
                signer_bin: original.signer_bin.clone(),
                environment: original.environment.clone(),
                process: None,
            };
            fs::write(&copy.config_file, config.to_yaml())?;
            copy.start().map(|()| copy)
        };
        members.iter().map(start).collect()
    }
}

fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (kind, target) = (entry.file_type()?, to.join(entry.file_name()));
        if kind.is_dir() {
            copy_folder(&entry.path(), &target)?;
        } else if kind.is_file() {
            // Anything else is the socket for admin commands, which each start makes again.
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}
