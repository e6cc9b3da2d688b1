//! Saves the entries of a member's audit log that no earlier backup has saved.
//!
//! The name of a file has its last entry and that entry's hash. If the member has another one under that number, its
//! volume is new or restored, and its log gets a new folder.

use std::io::{BufWriter, Write};

use anyhow::Result;
use flate2::{Compression, write::GzEncoder};
use serde::Deserialize;

use super::place::Place;
use crate::{
    audit::{Entry, Page},
    history::temporary_file,
    progress::Progress,
    signer::Signer,
};

/// An interrupted run loses at most one file of work.
const ENTRIES_IN_FILE: u64 = 100_000;

/// The place of an entry in its log.
#[derive(Deserialize)]
struct Head {
    entry: u64,
    hash: String,
}

/// Returns the number of new entries. `backup` is the name for a new folder.
pub async fn save(place: &Place, signer: &mut Signer, backup: &str, progress: &Progress) -> Result<u64> {
    let (folder, saved) = match continued(place, signer).await? {
        Some(found) => found,
        None => (format!("audit/{}/{backup}", signer.member), 0),
    };
    let (mut after, mut has_more) = (saved, true);
    while has_more {
        let mut lines = BufWriter::new(GzEncoder::new(temporary_file()?, Compression::fast()));
        let (full, mut last) = (after + ENTRIES_IN_FILE, None);
        while has_more && after < full {
            let Page { entries, next } = signer.get_gently(&format!("/v1/audit?after={after}")).await?;
            entries.iter().try_for_each(|entry| writeln!(lines, "{}", entry.line))?;
            let head = entries.last().map(Head::of).transpose()?.filter(|head| head.entry > after);
            has_more = next.is_some() && head.is_some();
            after = head.as_ref().map_or(after, |head| head.entry);
            last = head.or(last);
            progress.doing(format!("saving the audit logs: entry {after}"));
        }
        if let Some(last) = last {
            let file = lines.into_inner().map_err(|error| error.into_error())?.finish()?;
            place.put(&format!("{folder}/{}", last.file_name()), &file).await?;
        }
    }
    Ok(after - saved)
}

/// The newest folder of the member's log and its last entry, if the log is still the same.
async fn continued(place: &Place, signer: &mut Signer) -> Result<Option<(String, u64)>> {
    let logs = format!("audit/{}", signer.member);
    let Some(folder) = place.list(&logs).await?.0.pop().map(|name| format!("{logs}/{name}")) else {
        return Ok(None);
    };
    let Some(file) = place.list(&folder).await?.1.pop() else { return Ok(None) };
    let Some(entry @ 1..) = file.split('.').nth(1).and_then(|number| number.parse::<u64>().ok()) else {
        return Ok(None);
    };
    let page: Page = signer.get(&format!("/v1/audit?after={}", entry - 1)).await?;
    let head = page.entries.first().map(Head::of).transpose()?;
    Ok(head.is_some_and(|head| head.file_name() == file).then_some((folder, entry)))
}

impl Head {
    fn of(entry: &Entry) -> Result<Self> {
        Ok(serde_json::from_str(entry.line.get())?)
    }

    fn file_name(&self) -> String {
        let hash = String::from_iter(self.hash.chars().filter(char::is_ascii_hexdigit).take(16));
        format!("audit.{:012}.{hash}.jsonl.gz", self.entry)
    }
}
