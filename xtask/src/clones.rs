//! Lets several clones share one build directory.
//!
//! Cargo gives a crate the same output files in every clone, and rebuilds it only if a source file is newer than these.
//! Left alone, it would take another clone's programs for up to date.

use std::{
    fs::{self, File},
    os::unix::fs::PermissionsExt,
    path::Path,
    time::{Duration, SystemTime},
};

use anyhow::{Context, Result};

use crate::{
    places::{self, Places},
    programs::pause,
    progress::say,
    workspace,
};

/// Reserves the build directory for this clone until the result is dropped. Commands of one clone can run at the same
/// time, and those of another clone wait.
pub fn reserve_build(places: &Places) -> Result<File> {
    let mut has_said = false;
    loop {
        if let Some(lock) = try_reserve(places)? {
            return Ok(lock);
        }
        if !std::mem::replace(&mut has_said, true) {
            say(format!(
                "waiting for a command in {}, which uses {}. To work in two clones at once, give each its own \
                 CARGO_TARGET_DIR",
                last_clone(places).as_deref().unwrap_or("another clone"),
                places.target.display()
            ));
        }
        pause(Duration::from_millis(200))?;
    }
}

fn try_reserve(places: &Places) -> Result<Option<File>> {
    let (file, own) = (places.target.join("clone.lock"), places.root.to_string_lossy());
    let is_ours = || last_clone(places).as_deref() == Some(&own);
    let lock = places::open_lock(&file)?;
    if !is_ours() && places::is_taken(lock.try_lock(), &file)? {
        if let Some(other) = last_clone(places) {
            say(format!("the last build was from {other}, so Igra's own crates are compiled again"));
        }
        // A new directory has only the lock.
        if fs::read_dir(&places.target)?.count() > 1 {
            outdate_build(places)?;
        }
        places::write(&places.target.join("clone"), own.as_bytes())?;
        lock.unlock()?;
    }
    Ok((places::is_taken(lock.try_lock_shared(), &file)? && is_ours()).then_some(lock))
}

fn last_clone(places: &Places) -> Option<String> {
    fs::read_to_string(places.target.join("clone")).ok()
}

/// Gives the first file of each crate the present time, which outdates its builds for every profile and platform.
fn outdate_build(places: &Places) -> Result<()> {
    for target in workspace::targets(places)? {
        File::open(&target.source)
            .and_then(|file| file.set_modified(SystemTime::now()))
            .with_context(|| format!("could not touch {}", target.source.display()))?;
    }
    // Tests start the programs of other crates from here, whether or not the same command has built them.
    ["debug", "debug/examples", "release"]
        .iter()
        .try_for_each(|name| remove_programs(&places.target.join(name)))
}

fn remove_programs(folder: &Path) -> Result<()> {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        if entry.metadata().is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o100 != 0) {
            fs::remove_file(entry.path())
                .with_context(|| format!("could not remove {}", entry.path().display()))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::programs::output;

    #[test]
    fn each_clone_runs_its_own_program() {
        let folder = tempfile::tempdir().unwrap();
        let [one, other] = ["one", "other"].map(|name| clone_in(folder.path(), name));
        let run = |places: &Places| {
            let _reserved = reserve_build(places).unwrap();
            assert!(!places.built("sample").exists());
            output(&mut workspace::cargo(places, &["run", "--offline"])).unwrap()
        };

        assert_eq!([&one, &other, &one].map(run), ["one", "other", "one"]);
    }

    #[test]
    fn only_another_clone_waits_for_a_running_command() {
        let folder = tempfile::tempdir().unwrap();
        let [one, other] = ["one", "other"].map(|name| clone_in(folder.path(), name));

        let _running = reserve_build(&one).unwrap();

        assert!(try_reserve(&other).unwrap().is_none());
        assert!(try_reserve(&one).unwrap().is_some());
    }

    fn clone_in(folder: &Path, name: &str) -> Places {
        Places::sample(folder, name, &[("src/main.rs", &format!("fn main() {{ print!({name:?}) }}"))])
    }
}
