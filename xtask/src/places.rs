//! The folders that xtask uses: the workspace, cargo's target folder, and the cache. Also functions for files and lock
//! files.

use std::{
    env,
    fs::{self, File, TryLockError},
    io::Write,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, bail};

use crate::{
    programs::pause,
    progress::say,
    signals::{self, Signal},
};

/// The folders that xtask reads and writes.
#[derive(Clone, Debug)]
pub struct Places {
    /// The root of the workspace.
    pub root: PathBuf,
    /// The cache: `IGRA_CACHE`, or `~/.cache/igra`. It has tools by version, images, and the folders of clusters.
    pub cache: PathBuf,
    /// cargo's target folder: `CARGO_TARGET_DIR`, or one in the cache. With the latter, a new clone does not have to
    /// compile the dependencies again.
    pub target: PathBuf,
}

impl Places {
    /// # Errors
    /// Neither `IGRA_CACHE` nor `HOME` is set, or the cache cannot be created.
    pub fn find() -> Result<Places> {
        let root = workspace_root()?;
        let cache = cache_folder()?;
        fs::create_dir_all(&cache).with_context(|| format!("could not create {}", cache.display()))?;
        // Use the real path, because lists of mounts and processes show that one.
        let cache = cache.canonicalize().with_context(|| format!("could not find {}", cache.display()))?;
        // For cargo, a relative target folder starts at the folder where cargo is called.
        let target = match env::var_os("CARGO_TARGET_DIR") {
            Some(folder) => env::current_dir()?.join(folder),
            None => cache.join("target"),
        };
        Ok(Places { root, cache, target })
    }

    /// The path of a binary of the ordinary build (dev profile).
    pub fn built(&self, program: &str) -> PathBuf {
        self.target.join("debug").join(program)
    }

    /// The folder of one run of a cluster.
    pub fn run(&self, name: &str) -> PathBuf {
        self.cache.join("run").join(name)
    }

    /// The folder for the output of builds and checks.
    ///
    /// # Errors
    /// The folder cannot be created.
    pub fn logs(&self) -> Result<PathBuf> {
        made(self.target.join("logs"))
    }

    /// An empty folder for unfinished work. It is on the same file system as the finished work, so that a rename can
    /// move it.
    ///
    /// # Errors
    /// An older one of that name cannot be removed, or the new one cannot be created.
    pub fn scratch(&self, name: &str) -> Result<PathBuf> {
        let folder = self.cache.join("scratch").join(name);
        remove(&folder)?;
        made(folder)
    }

    /// An empty folder for files that are made from this clone. It is in the build directory, which only one clone uses
    /// at a time.
    pub fn own_scratch(&self, name: &str) -> Result<PathBuf> {
        let folder = self.target.join("scratch").join(name);
        remove(&folder)?;
        made(folder)
    }

    /// A clone of a small crate. All clones in one folder share their cache.
    #[cfg(test)]
    pub fn sample(folder: &Path, name: &str, files: &[(&str, &str)]) -> Places {
        let root = folder.join(name);
        for (file, text) in [&[("Cargo.toml", SAMPLE_MANIFEST)], files].concat() {
            made(root.join(file).parent().unwrap().to_owned()).unwrap();
            write(&root.join(file), text).unwrap();
        }
        Places { root, cache: folder.join("cache"), target: folder.join("target") }
    }
}

#[cfg(test)]
pub const SAMPLE_MANIFEST: &str = "[workspace]\n[package]\nname = 'sample'\nedition = '2024'\n";

/// Creates a folder and its parents.
pub fn made(folder: PathBuf) -> Result<PathBuf> {
    fs::create_dir_all(&folder).with_context(|| format!("could not create {}", folder.display()))?;
    Ok(folder)
}

/// Removes a folder with everything in it, if it exists.
pub fn remove(folder: &Path) -> Result<()> {
    match fs::remove_dir_all(folder) {
        Ok(()) => Ok(()),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error).with_context(|| format!("could not remove {}", folder.display())),
    }
}

/// Writes a file. An error names the file.
pub fn write(file: &Path, text: impl AsRef<[u8]>) -> Result<()> {
    fs::write(file, text).with_context(|| format!("could not write {}", file.display()))
}

/// Reads a text file. An error names the file.
pub fn read(file: &Path) -> Result<String> {
    fs::read_to_string(file).with_context(|| format!("could not read {}", file.display()))
}

/// Takes a lock file and holds it until the result is dropped. If another process has it, waits and says so.
pub fn lock_waiting(file: &Path) -> Result<File> {
    let lock = open_lock(file)?;
    let mut said = false;
    loop {
        match lock.try_lock() {
            Ok(()) => return Ok(lock),
            Err(TryLockError::WouldBlock) if !said => {
                say(format!("another cargo xtask holds {}: waiting for it", file.display()));
                said = true;
            }
            Err(TryLockError::WouldBlock) => pause(Duration::from_millis(100))?,
            Err(TryLockError::Error(error)) => return Err(could_not_lock(file, error)),
        }
    }
}

/// Takes a lock file and holds it until the result is dropped. Fails if another process has it.
pub fn lock_or_stop(file: &Path, what: &str) -> Result<File> {
    let lock = open_lock(file)?;
    match lock.try_lock() {
        Ok(()) => Ok(lock),
        Err(TryLockError::WouldBlock) => {
            bail!("{what} is in use by another cargo xtask (process {})", read(file)?.trim())
        }
        Err(TryLockError::Error(error)) => Err(could_not_lock(file, error)),
    }
    .and_then(|lock| sign(lock, file))
}

/// Takes a lock file. If another process has it, asks that process to stop and waits for it.
pub fn lock_taking_over(file: &Path, what: &str) -> Result<File> {
    if let Err(TryLockError::WouldBlock) = open_lock(file)?.try_lock()
        && let Ok(holder) = read(file)?.trim().parse()
    {
        say(format!("{what} is in use by process {holder}: asking it to stop"));
        signals::send_to_process(holder, Signal::TERM);
    }
    lock_waiting(file)
}

/// Writes the id of this process into the lock file.
fn sign(mut lock: File, file: &Path) -> Result<File> {
    lock.set_len(0)
        .and_then(|()| write!(lock, "{}", std::process::id()))
        .with_context(|| format!("could not write {}", file.display()))?;
    Ok(lock)
}

/// Whether an attempt to take a lock has succeeded. It is no error if another process has the lock.
pub fn is_taken(attempt: Result<(), TryLockError>, file: &Path) -> Result<bool> {
    match attempt {
        Ok(()) => Ok(true),
        Err(TryLockError::WouldBlock) => Ok(false),
        Err(TryLockError::Error(error)) => Err(could_not_lock(file, error)),
    }
}

fn could_not_lock(file: &Path, error: std::io::Error) -> anyhow::Error {
    anyhow::Error::new(error).context(format!("could not lock {}", file.display()))
}

/// Opens a lock file without taking it.
pub fn open_lock(file: &Path) -> Result<File> {
    if let Some(folder) = file.parent() {
        made(folder.to_path_buf())?;
    }
    File::options()
        .create(true)
        .truncate(false)
        .write(true)
        .open(file)
        .with_context(|| format!("could not open {}", file.display()))
}

fn workspace_root() -> Result<PathBuf> {
    // Cargo sets the variable when it runs xtask. If the binary is called directly, the path from the build is used.
    let manifest = env::var_os("CARGO_MANIFEST_DIR").unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into());
    let here = PathBuf::from(manifest);
    let root = here.parent().context("xtask lies inside the workspace")?;
    Ok(root.to_path_buf())
}

/// The folder where cargo keeps the crates that it has downloaded.
pub fn cargo_home() -> Result<PathBuf> {
    let named = env::var_os("CARGO_HOME").map(PathBuf::from);
    named.or_else(|| Some(env::home_dir()?.join(".cargo"))).context("HOME is not set")
}

fn cache_folder() -> Result<PathBuf> {
    if let Some(folder) = env::var_os("IGRA_CACHE") {
        return Ok(env::current_dir()?.join(folder));
    }
    let home =
        env::var_os("HOME").context("neither IGRA_CACHE nor HOME is set: no folder for the tool cache")?;
    Ok(PathBuf::from(home).join(".cache/igra"))
}
