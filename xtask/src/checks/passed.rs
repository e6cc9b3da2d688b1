//! Remembers which steps have passed on which files, so that `--all` can continue after an interruption.

use std::path::PathBuf;

use anyhow::Result;

use crate::{
    places::{self, Places},
    programs::{command, output},
};

/// The steps that have passed on the tree with which this run began.
pub struct Passed<'a> {
    places: &'a Places,
    tree: String,
}

impl<'a> Passed<'a> {
    /// There are no results for a clone with uncommitted changes, or for sources without Git.
    pub fn of(places: &'a Places) -> Option<Self> {
        Some(Self { places, tree: committed_tree(places)? })
    }

    pub fn folder(&self) -> PathBuf {
        self.places.cache.join("passed").join(&self.tree)
    }

    pub fn contains(&self, step: &str) -> bool {
        self.folder().join(step).exists()
    }

    /// A failure deletes an earlier pass. If the files have changed since the run began, the result says nothing.
    pub fn record(&self, step: &str, has_passed: bool) -> Result<()> {
        match (committed_tree(self.places).as_ref() == Some(&self.tree), has_passed) {
            (false, _) => Ok(()),
            (true, true) => places::made(self.folder().join(step)).map(drop),
            (true, false) => places::remove(&self.folder().join(step)),
        }
    }
}

fn committed_tree(places: &Places) -> Option<String> {
    let git = |arguments: &[&str]| output(command("git", arguments).current_dir(&places.root)).ok();
    let changes = git(&["--no-optional-locks", "status", "--porcelain", "--untracked-files=normal"])?;
    changes.is_empty().then_some(git(&["rev-parse", "HEAD:./"])?.trim().to_owned())
}
