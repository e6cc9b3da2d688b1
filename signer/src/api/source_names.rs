//! Remembers the names of all sources of requests that a member's policy ever had.
//!
//! An event's key is a hash of its source's name and its id. So after a source was renamed, a client needs the old name to
//! ask whether an id was paid.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, Write},
    path::Path,
};

use serde::{Serialize, Serializer};
use tokio::sync::watch;

/// In the data folder, with one name in each line.
const FILE: &str = "source-names";

/// The names. All clones share them.
#[derive(Clone, Debug, Default)]
pub struct SourceNames(watch::Sender<BTreeSet<String>>);

impl SourceNames {
    /// Adds the names of a policy to those in the data folder. The signer pays also if it cannot keep them.
    pub(crate) fn note(&self, data_dir: &Path, present: impl IntoIterator<Item = String>) {
        self.0.send_modify(|names| names.extend(present));
        let file = data_dir.join(FILE);
        if let Err(error) = self.merge_with(&file) {
            tracing::warn!(%error, file = %file.display(), "could not keep the names of the sources");
        }
    }

    fn merge_with(&self, file: &Path) -> io::Result<()> {
        let kept = if file.exists() { fs::read_to_string(file)? } else { String::new() };
        self.0.send_modify(|names| names.extend(kept.lines().map(str::to_owned)));
        let all: String = self.0.borrow().iter().flat_map(|name| [name.as_str(), "\n"]).collect();
        if all == kept {
            return Ok(());
        }
        let unfinished = file.with_extension("unfinished");
        let mut written = File::create(&unfinished)?;
        written.write_all(all.as_bytes())?;
        written.sync_all()?;
        fs::rename(unfinished, file)
    }
}

impl Serialize for SourceNames {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.borrow().serialize(serializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_outlives_its_policy_and_the_process() {
        let folder = tempfile::tempdir().unwrap();
        SourceNames::default().note(folder.path(), ["desk".to_owned()]);
        let restarted = SourceNames::default();

        restarted.note(folder.path(), ["counter".to_owned()]);

        assert_eq!(serde_json::json!(restarted), serde_json::json!(["counter", "desk"]));
    }
}
