//! Reads the container's memory limit and usage, and derives the limits for open payment requests and UTXOs.

use std::{fs, path::Path};

use igra_api::{HealthCheck, Usage};
use igra_status::{
    Finding,
    check::{MEMORY, passed},
};

/// The kernel shows a container its own control group here.
const CGROUP: &str = "/sys/fs/cgroup";

#[derive(Debug, PartialEq, Eq)]
struct Memory {
    used: u64,
    limit: u64,
}

/// An upper bound on the memory that a signer without payment requests needs.
const BASE: u64 = 96 << 20;

/// Enough for 1 000 waiting payment requests: a group must not stop paying because its memory limit is small.
const MIN_EVENT_MEMORY_BYTES: usize = 10 << 20;

/// UTXOs get the quarter of the memory that open requests leave. A UTXO needs about 650 bytes while the wallet is read:
/// in the Kaspa node's response, decoded, and in the core.
const UTXOS_PER_MIB: usize = 400;

/// How many UTXOs fit into the memory. None if it has no limit.
pub(crate) fn utxo_limit() -> Option<usize> {
    Memory::read(Path::new(CGROUP)).map(|memory| utxos_in(memory.limit))
}

fn utxos_in(limit_bytes: u64) -> usize {
    ((limit_bytes >> 20) as usize).saturating_mul(UTXOS_PER_MIB)
}

/// How much memory open payment requests may use, in bytes. If memory ran out, the kernel would kill the signer, which
/// would load the same requests at its next start.
pub(crate) fn event_memory_limit() -> usize {
    room_in(Memory::read(Path::new(CGROUP)))
}

fn room_in(memory: Option<Memory>) -> usize {
    let room = memory.map(|Memory { limit, .. }| (limit / 4 * 3).saturating_sub(BASE));
    room.and_then(|room| usize::try_from(room).ok()).unwrap_or(usize::MAX).max(MIN_EVENT_MEMORY_BYTES)
}

/// Whether consolidations, sweeps and migrations must wait. They leave the last quarter of [`event_memory_limit`] to requests,
/// which the API would otherwise reject until those transactions are final.
pub(crate) fn is_short(requests: Usage) -> bool {
    requests.used >= requests.limit / 4 * 3
}

/// The memory that the kernel counts against the limit, and the limit. Without a limit, the memory of this process.
pub(crate) fn in_use() -> (u64, Option<u64>) {
    match Memory::read(Path::new(CGROUP)) {
        Some(Memory { used, limit }) => (used, Some(limit)),
        None => (resident().unwrap_or(0), None),
    }
}

fn resident() -> Option<u64> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kib: u64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    Some(kib << 10)
}

/// Warns from three quarters of the limit on.
pub(crate) fn check() -> HealthCheck {
    check_usage(Memory::read(Path::new(CGROUP)))
}

fn check_usage(memory: Option<Memory>) -> HealthCheck {
    let Some(Memory { used, limit }) = memory else {
        return passed(MEMORY, "no limit is set");
    };
    let (used_mib, limit_mib) = (used >> 20, limit >> 20);
    if used < limit / 4 * 3 {
        return passed(MEMORY, format!("{used_mib} of {limit_mib} MiB"));
    }
    Finding::MemoryShort { used_mib, limit_mib }.into()
}

impl Memory {
    /// None if there is no limit, or if the kernel shows nothing.
    fn read(group: &Path) -> Option<Self> {
        let version_2 = ("memory.max", "memory.current", "memory.stat", ["active_file", "inactive_file"]);
        let version_1 = (
            "memory/memory.limit_in_bytes",
            "memory/memory.usage_in_bytes",
            "memory/memory.stat",
            ["total_active_file", "total_inactive_file"],
        );
        [version_2, version_1].into_iter().find_map(|(limit, used, stat, cached)| {
            let text = |name: &str| fs::read_to_string(group.join(name)).ok();
            let limit = text(limit)?.trim().parse().ok().filter(|limit| *limit < NO_LIMIT)?;
            let used: u64 = text(used)?.trim().parse().ok()?;
            // The kernel counts cached files here as well, although it can free them at any time.
            let stat = text(stat)?;
            let fields = stat.lines().filter_map(|line| line.split_once(' '));
            let cached = fields.filter(|(name, _)| cached.contains(name));
            let cached = cached.filter_map(|(_, bytes)| bytes.parse::<u64>().ok()).sum();
            Some(Self { used: used.saturating_sub(cached), limit })
        })
    }
}

/// cgroup v1 shows "no limit" as a number that no machine reaches.
const NO_LIMIT: u64 = 1 << 60;

#[cfg(test)]
mod tests {
    use super::*;

    fn group(files: &[(&str, &str)]) -> Option<Memory> {
        let folder = tempfile::tempdir().unwrap();
        for (name, text) in files {
            let file = folder.path().join(name);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, text).unwrap();
        }
        Memory::read(folder.path())
    }

    #[test]
    fn both_versions_of_control_groups_are_read_without_what_is_only_cached() {
        let version_2 = [
            ("memory.max", "536870912\n"),
            ("memory.current", "419430400\n"),
            ("memory.stat", "anon 300000000\ninactive_anon 4096\ninactive_file 104857500\nactive_file 100\n"),
        ];
        let version_1 = [
            ("memory/memory.limit_in_bytes", "536870912\n"),
            ("memory/memory.usage_in_bytes", "419430400\n"),
            (
                "memory/memory.stat",
                "cache 1\ninactive_file 1\ntotal_inactive_file 100\ntotal_active_file 104857500\n",
            ),
        ];
        let expected = Some(Memory { used: 300 << 20, limit: 512 << 20 });
        assert_eq!((group(&version_2), group(&version_1)), (expected, group(&version_2)));
    }

    #[test]
    fn without_a_memory_limit_the_check_passes() {
        let version_2 =
            [("memory.max", "max\n"), ("memory.current", "1\n"), ("memory.stat", "inactive_file 0\n")];
        let version_1 = [
            ("memory/memory.limit_in_bytes", "9223372036854771712\n"),
            ("memory/memory.usage_in_bytes", "1\n"),
            ("memory/memory.stat", "total_inactive_file 0\n"),
        ];
        assert_eq!((group(&version_2), group(&version_1), group(&[])), (None, None, None));
        assert_eq!(check_usage(None).status, igra_api::CheckStatus::Pass);
    }

    #[test]
    fn open_events_may_fill_most_of_the_memory_and_some_fit_under_any_limit() {
        let room = |limit_mib: u64| room_in(Some(Memory { used: 0, limit: limit_mib << 20 }));
        assert_eq!((room(512), room(64), room_in(None)), (288 << 20, 10 << 20, usize::MAX));
    }

    #[test]
    fn memory_is_short_for_consolidations_while_requests_still_have_room() {
        assert_eq!([749, 750].map(|used| is_short(Usage::new(used, 1_000))), [false, true]);
    }

    #[test]
    fn the_limit_of_utxos_follows_the_memory() {
        assert_eq!([512 << 20, 2 << 30].map(utxos_in), [204_800, 819_200]);
    }

    #[test]
    fn this_process_holds_some_memory() {
        assert!(resident().unwrap() > 1 << 20);
    }

    #[test]
    fn three_quarters_of_the_limit_are_a_warning() {
        let judged = |used_mib: u64| check_usage(Some(Memory { used: used_mib << 20, limit: 512 << 20 }));
        assert_eq!(judged(383).status, igra_api::CheckStatus::Pass);
        assert_eq!(judged(384), Finding::MemoryShort { used_mib: 384, limit_mib: 512 }.into());
    }
}
