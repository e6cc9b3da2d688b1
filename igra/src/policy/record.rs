//! Records which policies an owner has signed, in a file beside their key.
//!
//! Whoever proposes a change may also supply `--old`. Compared with an outdated policy, a rule that the owners have since
//! removed would come back unseen.

use std::{
    fs::{File, OpenOptions},
    io::{self, Write},
    path::{Path, PathBuf},
};

use igra_config::SignedPolicy;

/// Each line has a group's id, and a policy's serial and hash.
pub struct Record(PathBuf);

impl Record {
    pub fn beside(key: &Path) -> Self {
        Self(key.with_added_extension("signed"))
    }

    /// The serial and hash of the newest other policy that this owner has signed for the same group.
    pub fn newest_apart_from(&self, policy: &SignedPolicy) -> Option<(u64, String)> {
        let text = self.0.exists().then(|| self.open().and_then(io::read_to_string))?.ok()?;
        let (group, own) = (policy.binding().group.to_string(), policy.hash().to_string());
        let entries = text.lines().filter_map(|line| line.strip_prefix(&group)?.trim().split_once(' '));
        let others = entries.filter(|(_, hash)| *hash != own);
        others
            .filter_map(|(serial, hash)| Some((serial.parse().ok()?, hash.to_owned())))
            .max_by_key(|it| it.0)
    }

    /// Whether this owner has signed the policy, and no later one for the same group.
    pub fn ends_with(&self, policy: &SignedPolicy) -> bool {
        let text = self.open().and_then(io::read_to_string).unwrap_or_default();
        text.contains(&policy.hash().to_string())
            && self.newest_apart_from(policy).is_none_or(|(serial, _)| serial < policy.binding().serial)
    }

    /// The key may be on read-only media. Without a record, the owner merely sees each policy in full.
    pub fn add(&self, policy: &SignedPolicy) {
        let (binding, hash) = (policy.binding(), policy.hash());
        let _ =
            self.open().and_then(|mut file| writeln!(file, "{} {} {hash}", binding.group, binding.serial));
    }

    /// A record that cannot be written may be outdated, so it is not read either.
    fn open(&self) -> io::Result<File> {
        OpenOptions::new().read(true).create(true).append(true).open(&self.0)
    }
}
