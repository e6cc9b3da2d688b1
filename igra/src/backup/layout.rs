//! The names of the backups in a location, and of the files in each backup.

use anyhow::Result;
use k8s_openapi::jiff::Timestamp;

use super::location::BackupLocation;

pub(super) const DESCRIPTION: &str = "backup.json";
pub(super) const GROUP: &str = "group.yaml";
pub(super) const POLICY: &str = "policy.yaml";
pub(super) const HISTORY: &str = "history.jsonl.gz";
pub(super) const CHANGES: &str = "changes.jsonl.gz";

/// The backup can be read, but is not what the members have sealed.
#[derive(Debug, thiserror::Error)]
#[error("the backup {0} is damaged: {1}")]
pub struct Damaged(String, String);

/// The number makes the order, because a clock may be wrong.
pub fn next_name(names: &[String]) -> String {
    let number = names.iter().filter_map(|name| number_of(name)).max().unwrap_or(0).saturating_add(1);
    format!("{number:06}-{}", Timestamp::now().strftime("%Y%m%dT%H%M%S%.3fZ"))
}

/// The folders of backups, the newest first. Some may be unfinished.
pub async fn names(place: &BackupLocation) -> Result<Vec<String>> {
    Ok(newest_first(place.list("").await?.0))
}

/// Drops the names that are not backup names.
pub(super) fn newest_first(mut names: Vec<String>) -> Vec<String> {
    names.retain(|name| number_of(name).is_some());
    names.sort_by_key(|name| number_of(name));
    names.reverse();
    names
}

/// When a backup was begun, in seconds since 1970.
pub fn time_of(name: &str) -> Option<u64> {
    name.split_once('-')?.1.parse::<Timestamp>().ok()?.as_second().try_into().ok()
}

fn number_of(name: &str) -> Option<u64> {
    name.split_once('-').filter(|(_, time)| time.contains('T') && time.ends_with('Z'))?.0.parse().ok()
}

pub async fn delete(place: &BackupLocation, name: &str) -> Result<()> {
    for file in [DESCRIPTION, HISTORY, CHANGES, GROUP, POLICY] {
        place.delete(&format!("{name}/{file}")).await?;
    }
    Ok(())
}

pub(super) fn damaged(place: &BackupLocation, name: &str, why: &str) -> Damaged {
    Damaged(format!("{place}/{name}"), why.to_owned())
}
