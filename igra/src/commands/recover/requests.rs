//! Gives recovered members the recent payment requests from the saved audit logs, so that feed and statements still
//! show source, id and memo. Also finds those that were open at the time of the backup.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::{BufRead, BufReader, BufWriter, Write},
};

use anyhow::{Context, Result};
use flate2::read::GzDecoder;
use futures::future::join_all;
use igra_config::text::visible;
use igra_tx::EventKey;
use k8s_openapi::jiff::Timestamp;
use serde::{Deserialize, Serialize};
use tempfile::NamedTempFile;

use crate::{
    backup::{BackupLocation, temporary_file},
    connect::PodExec,
    terminal::{Progress, in_words},
};

/// A recovered feed reaches back about 30 hours, but a payment in it may have been held for days.
const RECENT_SECONDS: u64 = 7 * 86_400;
const MAX_SHOWN: usize = 10;

/// A request that no saved log shows in the chain or as cancelled.
#[derive(Deserialize, Serialize)]
pub struct Open {
    source: Option<String>,
    id: Option<String>,
}

#[derive(Default)]
struct SeenRequests {
    taken: BTreeSet<EventKey>,
    ended: BTreeSet<EventKey>,
    open: BTreeMap<EventKey, Open>,
}

/// The fields of an audit entry that say whether it is needed.
#[derive(Deserialize)]
struct Entry {
    time: Option<Timestamp>,
    fact: String,
    event: Option<EventKey>,
    #[serde(default)]
    events: Vec<EventKey>,
    asked: Option<Open>,
}

/// Returns the open requests. Only warns of a failure, because payments do not depend on it.
pub async fn give(
    place: &BackupLocation,
    backup_time: u64,
    members: &[PodExec],
    progress: &Progress,
) -> Vec<Open> {
    let warn = |whose: &str, error: anyhow::Error| {
        progress.warn(format!("{whose} will not show the ids of earlier payments: {}", in_words(&error)));
    };
    let (file, seen) = match collect(place, backup_time.saturating_sub(RECENT_SECONDS), progress).await {
        Ok(collected) => collected,
        Err(error) => {
            warn("the members", error);
            return Vec::new();
        }
    };
    let count = seen.taken.len();
    let give = async |member: &PodExec| match async {
        member.import(&["predecessor", "requests", "-"], file.reopen()?).await
    }
    .await
    {
        Ok(()) => progress.done(format!("{} has the ids of {count} recent requests", member.member)),
        Err(error) => warn(&member.member, error),
    };
    join_all(members.iter().map(give)).await;
    // A bridge's message has no id, and its relayer resends it.
    seen.open.into_values().filter(|request| request.id.is_some()).collect()
}

pub fn in_brief(open: &[Open]) -> String {
    let name = |Open { source, id }: &Open| {
        visible(&format!("{} ({})", id.as_deref().unwrap_or("?"), source.as_deref().unwrap_or("?")))
    };
    let names = Vec::from_iter(open.iter().take(MAX_SHOWN).map(name)).join(", ");
    let more = open.len().checked_sub(MAX_SHOWN).filter(|more| *more > 0);
    let more = more.map(|more| format!(", and {more} more, which --output json lists")).unwrap_or_default();
    format!("Open at the time of the backup, with their sources: {names}{more}")
}

/// Writes an audit entry for each request, and an empty line. Reads all members' logs, because any may have gaps.
async fn collect(
    place: &BackupLocation,
    since: u64,
    progress: &Progress,
) -> Result<(NamedTempFile, SeenRequests)> {
    let (mut lines, mut seen) = (BufWriter::new(temporary_file()?), SeenRequests::default());
    for member in place.list("audit").await?.0 {
        for log in place.list(&format!("audit/{member}")).await?.0 {
            let folder = format!("audit/{member}/{log}");
            for name in place.list(&folder).await?.1.iter().rev() {
                progress.doing(format!("reading the audit log of {member}: {} requests", seen.taken.len()));
                let file = place
                    .get(&format!("{folder}/{name}"))
                    .await
                    .and_then(|file| file.context("the file no longer exists"));
                match file.and_then(|file| copy_requests(&file, &mut seen, &mut lines)) {
                    Ok(latest) if latest < since => break,
                    Ok(_) => {}
                    Err(error) => progress.warn(format!("{place}/{folder}/{name}: {}", in_words(&error))),
                }
            }
        }
    }
    writeln!(lines)?;
    Ok((lines.into_inner().map_err(|error| error.into_error())?, seen))
}

/// Returns the time of the file's latest entry.
fn copy_requests(file: &NamedTempFile, seen: &mut SeenRequests, out: &mut impl Write) -> Result<u64> {
    let mut latest = 0;
    for line in BufReader::new(GzDecoder::new(file.reopen()?)).lines() {
        let line = line?;
        let Entry { time, fact, event, events, asked } = serde_json::from_str(&line)?;
        latest = time.map_or(latest, |time| latest.max(time.as_second().unsigned_abs()));
        if let Some(event) = event.filter(|event| fact == "taken" && seen.taken.insert(*event)) {
            writeln!(out, "{line}")?;
            seen.open.extend(asked.filter(|_| !seen.ended.contains(&event)).map(|asked| (event, asked)));
        } else if ["accepted", "final", "cancelled", "closed"].contains(&fact.as_str()) {
            for event in events.into_iter().chain(event) {
                seen.open.remove(&event);
                seen.ended.insert(event);
            }
        }
    }
    Ok(latest)
}

#[cfg(test)]
mod tests {
    use flate2::{Compression, write::GzEncoder};
    use serde_json::{Value, json};

    use super::*;
    use crate::backup::location::{content_of, file_with};

    fn key(name: &str) -> String {
        blake3::hash(name.as_bytes()).to_string()
    }

    #[test]
    fn a_released_log_shows_which_requests_were_open() {
        let logs = concat!(env!("CARGO_MANIFEST_DIR"), "/../releases/0.3/member/audit");
        let mut gzip = GzEncoder::new(temporary_file().unwrap(), Compression::fast());
        for log in std::fs::read_dir(logs).unwrap() {
            gzip.write_all(&std::fs::read(log.unwrap().path()).unwrap()).unwrap();
        }
        let mut seen = SeenRequests::default();

        copy_requests(&gzip.finish().unwrap(), &mut seen, &mut Vec::new()).unwrap();

        let open = BTreeSet::from_iter(seen.open.values().filter_map(|request| request.id.as_deref()));
        assert_eq!(Vec::from_iter(open), ["approved", "held", "submitted", "waiting"]);
    }

    #[tokio::test]
    async fn recent_requests_come_once_from_all_logs_although_one_file_is_damaged() {
        let folder = tempfile::tempdir().unwrap();
        let place = BackupLocation::open(folder.path().to_str().unwrap(), "till").unwrap();
        for (name, second, fact, event) in [
            ("alpha/1/1", 1, "taken", "old"),
            ("alpha/1/2", 2, "taken", "on the border"),
            ("alpha/1/3", 7, "taken", "shared"),
            ("alpha/2/1", 8, "refused", "refused"),
            ("beta/1/1", 7, "taken", "shared"),
            ("beta/1/2", 8, "taken", "only at beta"),
        ] {
            let mut gzip = GzEncoder::new(temporary_file().unwrap(), Compression::fast());
            let time = Timestamp::from_second(second).unwrap();
            writeln!(gzip, "{}", json!({"time": time, "fact": fact, "event": key(event)})).unwrap();
            place.put(&format!("audit/{name}"), &gzip.finish().unwrap()).await.unwrap();
        }
        place.put("audit/beta/1/3", &file_with("damaged").unwrap()).await.unwrap();

        let (file, _) = collect(&place, 5, &Progress::new()).await.unwrap();

        let text = String::from_utf8(content_of(&file).unwrap()).unwrap();
        let entries = serde_json::Deserializer::from_str(&text).into_iter::<Value>();
        let events = Vec::from_iter(entries.map(|entry| entry.unwrap()["event"].take()));
        assert_eq!(events, ["shared", "on the border", "only at beta"].map(key));
        assert!(text.ends_with("\n\n"));
    }
}
