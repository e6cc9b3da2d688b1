//! Measures the free space of the data volume, and detects when only the headroom for payments in progress is left.

use std::{fmt, io, path::Path};

use rustix::fs::statvfs;
use tokio::sync::watch;

const GIB: u64 = 1 << 30;

/// The least headroom. A start may write up to 64 MiB of the database's write-ahead log again.
const MIN_HEADROOM_BYTES: u64 = 128 << 20;

/// The largest headroom. The records of all payments that can be in progress are smaller.
const MAX_HEADROOM_BYTES: u64 = GIB;

/// The disk space of a data volume, in bytes. It is all zeros if the file system does not report it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Room {
    /// The bytes that a user without privileges can still write.
    pub free: u64,
    /// The size of the whole volume, used and free.
    pub size: u64,
}

/// The last measurement of the signer's disk space. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct Disk(watch::Sender<Room>);

impl Disk {
    /// The last measurement. It is all zeros before the first one.
    pub fn room(&self) -> Room {
        *self.0.borrow()
    }

    /// Publishes a new measurement to all clones, and wakes the tasks that wait for a change.
    pub fn set(&self, room: Room) {
        self.0.send_replace(room);
    }

    /// Waits until [`Room::is_short`] has this value.
    pub(crate) async fn until_short(&self, is_short: bool) {
        // The channel stays open, because this is its sender.
        drop(self.0.subscribe().wait_for(|room| room.is_short() == is_short).await);
    }
}

impl Room {
    /// Measures the volume that holds this folder.
    pub fn of(dir: &Path) -> io::Result<Self> {
        let disk = statvfs(dir)?;
        let bytes = |blocks: u64| blocks.saturating_mul(disk.f_frsize);
        Ok(Self { free: bytes(disk.f_bavail), size: bytes(disk.f_blocks) })
    }

    /// Whether only the headroom is left: a tenth of the volume, but at least 128 MiB and at most 1 GiB. Payments in
    /// progress, sweeps and the next start need it, so nothing else may be written.
    pub fn is_short(self) -> bool {
        self.size > 0 && self.free < (self.size / 10).clamp(MIN_HEADROOM_BYTES, MAX_HEADROOM_BYTES)
    }
}

impl fmt::Display for Room {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let gib = |bytes: u64| bytes as f64 / GIB as f64;
        write!(f, "{:.1} of {:.1} GiB are free", gib(self.free), gib(self.size))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_headroom_is_a_tenth_of_the_volume_within_bounds() {
        let is_short =
            |free_mib: u64, size_mib: u64| Room { free: free_mib << 20, size: size_mib << 20 }.is_short();
        for (size_mib, reserve_mib) in [(512, 128), (5_120, 512), (10_240, 1_024), (1 << 20, 1_024)] {
            assert!(is_short(reserve_mib - 1, size_mib), "{size_mib}");
            assert!(!is_short(reserve_mib, size_mib), "{size_mib}");
        }
        assert!(!Room::default().is_short(), "a volume that does not say how large it is");
    }
}
