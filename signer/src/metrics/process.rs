//! Gauges for the process's memory and disk, and for files that it could not load.

use prometheus::{IntGauge, IntGaugeVec, Registry};
use strum::{IntoStaticStr, VariantArray};

use super::{
    build::{gauge, gauges, number},
    optional::OptionalGauge,
};

/// Memory, disk and files.
#[derive(Clone)]
pub struct ProcessGauges {
    memory_used: IntGauge,
    memory_limit: OptionalGauge,
    disk_free: IntGauge,
    disk_size: IntGauge,
    file_refused: IntGaugeVec,
    last_backup: IntGauge,
    certificate_end: OptionalGauge,
    vault_failing: OptionalGauge,
    feed_through: IntGauge,
    feed_gaps: IntGauge,
}

/// A file that is read again while the signer runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[derive(IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum WatchedFile {
    Policy,
    /// The file with the hashes of the API's tokens.
    Tokens,
    /// The configuration file. Only its log settings apply without a restart.
    Config,
    /// The API's certificate, with its key.
    Certificate,
}

impl ProcessGauges {
    pub(super) fn new(r: &Registry) -> Self {
        let gauges = Self {
            certificate_end: OptionalGauge::new(
                r,
                "igra_certificate_end_timestamp_seconds",
                "When the API's TLS certificate expires. Absent without TLS.",
            ),
            vault_failing: OptionalGauge::new(
                r,
                "igra_vault_failing",
                "1 while Vault fails the signer's test of its login. Absent without wrapped keys.",
            ),
            memory_used: gauge(r, "memory_used_bytes", "Memory in use that the kernel cannot reclaim."),
            memory_limit: OptionalGauge::new(
                r,
                "igra_memory_limit_bytes",
                "The container's memory limit. Absent if there is none.",
            ),
            disk_free: gauge(r, "disk_free_bytes", "Free space on the volume that holds `dataDir`."),
            disk_size: gauge(r, "disk_size_bytes", "The size of the volume that holds `dataDir`."),
            last_backup: gauge(
                r,
                "last_backup_timestamp_seconds",
                "When `igra backup` last saved the group, or 0 if no backup was reported to this member.",
            ),
            feed_through: gauge(
                r,
                "feed_through_timestamp_seconds",
                "The time that the feed has reached, or 0 before it has started.",
            ),
            feed_gaps: gauge(
                r,
                "feed_gaps",
                "The number of periods that are missing from this member's feed.",
            ),
            file_refused: gauges(
                r,
                "file_refused",
                "1 while the signer rejects the current version of this `file`: `policy`, `tokens`, `config` \
                 or `certificate`.",
                &["file"],
            ),
        };
        WatchedFile::VARIANTS.iter().for_each(|file| gauges.refused(*file, false));
        gauges
    }

    /// Sets whether the signer rejects the current version of a file.
    pub fn refused(&self, file: WatchedFile, refused: bool) {
        self.file_refused.with_label_values(&[<&str>::from(file)]).set(refused.into());
    }

    /// Sets the time of the last backup, in seconds since 1970.
    pub(crate) fn backed_up(&self, time: u64) {
        self.last_backup.set(number(time));
    }

    /// Sets the expiry time of the TLS certificate, in seconds since 1970.
    pub(crate) fn certificate_ends(&self, time: Option<u64>) {
        self.certificate_end.set(time);
    }

    pub(crate) fn vault_fails(&self, fails: bool) {
        self.vault_failing.set(Some(fails.into()));
    }

    /// Sets the time that the ledger has reached, and its number of gaps.
    pub fn books(&self, through: u64, gaps: usize) {
        self.feed_through.set(number(through));
        self.feed_gaps.set(number(gaps as u64));
    }

    /// Sets the memory usage and limit, in bytes.
    pub fn memory(&self, used: u64, limit: Option<u64>) {
        self.memory_used.set(number(used));
        self.memory_limit.set(limit);
    }

    /// Sets the free space and the size of the data volume, in bytes.
    pub fn disk(&self, free: u64, size: u64) {
        self.disk_free.set(number(free));
        self.disk_size.set(number(size));
    }
}
