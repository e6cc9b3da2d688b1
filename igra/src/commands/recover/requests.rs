//! Gives recovered members the recent payment requests from the saved audit logs, so that feed and statements still
//! show source, id and memo.

use std::{
    collections::BTreeSet,
    io::{BufRead, BufReader, BufWriter, Write},
};

use anyhow::{Context, Result};
use flate2::read::GzDecoder;
use futures::future::join_all;
use igra_tx::EventKey;
use k8s_openapi::jiff::Timestamp;
use serde::Deserialize;
use tempfile::NamedTempFile;

use crate::{
    backup::{Place, temporary_file},
    connect::PodExec,
    terminal::{Progress, in_words},
};

/// A recovered feed reaches back about 30 hours, but a payment in it may have been held for days.
const RECENT_SECONDS: u64 = 7 * 86_400;

/// The fields of an audit entry that say whether it is needed.
#[derive(Deserialize)]
struct Entry {
    time: Option<Timestamp>,
    fact: String,
    event: Option<EventKey>,
}

/// Only warns of a failure, because payments do not depend on it.
pub async fn give(place: &Place, backup_time: u64, members: &[PodExec], progress: &Progress) {
    let warn = |whose: &str, error: anyhow::Error| {
        progress.warn(format!("{whose} will not show the ids of earlier payments: {}", in_words(&error)));
    };
    let (file, count) = match collect(place, backup_time.saturating_sub(RECENT_SECONDS), progress).await {
        Ok(collected) => collected,
        Err(error) => return warn("the members", error),
    };
    let give = async |member: &PodExec| match async {
        member.feed(&["predecessor", "requests", "-"], file.reopen()?).await
    }
    .await
    {
        Ok(()) => progress.done(format!("{} has the ids of {count} recent requests", member.member)),
        Err(error) => warn(&member.member, error),
    };
    join_all(members.iter().map(give)).await;
}

/// Writes one audit entry for each request, and an empty line. Reads the logs of all members, because one that was down
/// lacks some.
async fn collect(place: &Place, since: u64, progress: &Progress) -> Result<(NamedTempFile, usize)> {
    let (mut lines, mut seen) = (BufWriter::new(temporary_file()?), BTreeSet::new());
    for member in place.list("audit").await?.0 {
        for log in place.list(&format!("audit/{member}")).await?.0 {
            let folder = format!("audit/{member}/{log}");
            for name in place.list(&folder).await?.1.iter().rev() {
                progress.doing(format!("reading the audit log of {member}: {} requests", seen.len()));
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
    Ok((lines.into_inner().map_err(|error| error.into_error())?, seen.len()))
}

/// Returns the time of the file's latest entry.
fn copy_requests(file: &NamedTempFile, seen: &mut BTreeSet<EventKey>, out: &mut impl Write) -> Result<u64> {
    let mut latest = 0;
    for line in BufReader::new(GzDecoder::new(file.reopen()?)).lines() {
        let line = line?;
        let Entry { time, fact, event } = serde_json::from_str(&line)?;
        latest = time.map_or(latest, |time| latest.max(time.as_second().unsigned_abs()));
        if fact == "taken" && event.is_some_and(|event| seen.insert(event)) {
            writeln!(out, "{line}")?;
        }
    }
    Ok(latest)
}

#[cfg(test)]
mod tests {
    use flate2::{Compression, write::GzEncoder};
    use serde_json::{Value, json};

    use super::*;
    use crate::backup::place::{content_of, file_with};

    fn key(name: &str) -> String {
        blake3::hash(name.as_bytes()).to_string()
    }

    #[tokio::test]
    async fn recent_requests_come_once_from_all_logs_although_one_file_is_damaged() {
        let folder = tempfile::tempdir().unwrap();
        let place = Place::open(folder.path().to_str().unwrap(), "till").unwrap();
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
