//! Tests the data directory, in which a signer keeps its signing records.

use std::{
    fs::{self, File},
    io::{self, Write},
    path::Path,
    time::{Duration, Instant},
};

use super::{Finding, TestedMember};
use crate::disk::Room;

/// The default limit for one synced write. Each signing record waits for such a write.
const MAX: Duration = Duration::from_millis(10);
const WRITES: usize = 101;
const WRITTEN: [u8; 4_096] = [0x69; 4_096];
const FILE: &str = "disk-test";

/// Enough free space for years of a small group, or for some months of a busy one.
const ENOUGH: u64 = 5 << 30;

pub(super) fn test(candidate: &TestedMember) -> Vec<Finding> {
    let (dir, max) = (&candidate.config.data_dir, candidate.max.unwrap_or(MAX));
    let of = dir.display().to_string();
    let mut findings = vec![match write(dir) {
        Ok(took) => {
            let remedy = "use a disk that syncs faster (for example a local SSD), because each payment waits for it twice";
            Finding::timed(&of, "write", took, max, remedy)
        }
        Err(error) => {
            let text = format!("{error}: create the directory, and make it writable for the signer's user");
            Finding::fail(&of, "write", text)
        }
    }];
    findings.extend(Room::of(dir).ok().map(|room| match room {
        room if room.is_short() => {
            let text = format!("{room}: free some space, because the signer accepts no new payment requests");
            Finding::fail(&of, "room", text)
        }
        room if room.free < ENOUGH => {
            let text = format!("{room}: 5 GiB are recommended, because payment records are kept forever");
            Finding::warn(&of, "room", text)
        }
        room => Finding::pass(&of, "room", room.to_string()),
    }));
    findings
}

/// Returns how long a small synced write takes, as the median of many.
fn write(dir: &Path) -> io::Result<Duration> {
    let path = dir.join(FILE);
    let took = write_often(&path);
    fs::remove_file(&path)?;
    took
}

fn write_often(path: &Path) -> io::Result<Duration> {
    let mut file = File::create(path)?;
    let mut took = Vec::with_capacity(WRITES);
    for _ in 0..WRITES {
        let start = Instant::now();
        file.write_all(&WRITTEN)?;
        file.sync_data()?;
        took.push(start.elapsed());
    }
    took.sort();
    Ok(took[WRITES / 2])
}
