//! Configures RocksDB: small enough for a small pod, and strict wherever a signing record could be lost.

use igra_core::Family;
use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, Cache, DBCompressionType, DBRecoveryMode, LogLevel,
    LruCacheOptions, Options,
};

const MIB: usize = 1 << 20;

/// Column families whose keys grow with time. The key ranges show which table has a key, so they need no bloom filter.
const IN_ORDER: [Family; 3] = [Family::Approval, Family::Audit, Family::Paid];

/// One cache for all column families. It also holds the bloom filters: 1.2 MiB per million paid or voided requests.
pub(super) fn cache() -> Cache {
    let mut options = LruCacheOptions::default();
    options.set_capacity(32 * MIB);
    // RocksDB divides a cache into 64 parts by default. The whole bloom filter of an older release's table does not fit
    // into one of them, and would be read from the disk for each lookup.
    options.set_num_shard_bits(0);
    Cache::new_lru_cache_opts(&options)
}

pub(super) fn database() -> Options {
    let mut options = Options::default();
    options.create_if_missing(true);
    // A truncated last record was never synced or revealed. Any other damage in the log may be a lost signing record.
    options.set_wal_recovery_mode(DBRecoveryMode::TolerateCorruptedTailRecords);
    // All families move to tables together, so only the newest log has rows. A hole in an older one would go unnoticed.
    options.set_atomic_flush(true);
    options.set_max_background_jobs(2);
    options.set_db_write_buffer_size(32 * MIB);
    options.set_max_total_wal_size(64 * MIB as u64);
    options.set_max_open_files(256);
    // By default, each of 64 parts has room for four of those files, and tables are opened again and again.
    options.set_table_cache_num_shard_bits(0);
    options.set_log_level(LogLevel::Warn);
    options.set_keep_log_file_num(2);
    options.set_max_log_file_size(MIB);
    options
}

/// For a database whose file `SYNCED` reveals lost signing records. Its log is replayed up to the first damaged record,
/// which a power cut may have left.
pub(super) fn up_to_damage() -> Options {
    let mut options = database();
    options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
    options
}

/// For a database that another process writes to. All its tables stay open, because that process may remove some.
pub(super) fn for_reading() -> Options {
    let mut options = database();
    options.create_if_missing(false);
    options.set_max_open_files(-1);
    options
}

/// These settings apply only to new tables. RocksDB still reads tables that were written with other settings.
pub(super) fn family(name: &str, cache: &Cache) -> Options {
    let mut options = Options::default();
    // One full buffer makes a table for each family, so a smaller buffer would make many small tables.
    options.set_write_buffer_size(8 * MIB);
    options.set_arena_block_size(MIB / 2);
    options.set_compression_type(DBCompressionType::Lz4);
    // Every few megabytes of rows with random keys, compaction rewrites the whole first level. So that level is small.
    options.set_max_bytes_for_level_base(16 * MIB as u64);
    options.set_target_file_size_base(16 * MIB as u64);
    options.set_target_file_size_multiplier(2);

    let mut blocks = BlockBasedOptions::default();
    blocks.set_block_cache(cache);
    blocks.set_cache_index_and_filter_blocks(true);
    // A table's index and filter are read in pieces of 4 KiB, so a look-up stays cheap when they outgrow the cache.
    blocks.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
    blocks.set_partition_filters(true);
    blocks.set_pin_top_level_index_and_filter(true);
    blocks.set_pin_l0_filter_and_index_blocks_in_cache(true);
    if !IN_ORDER.map(Family::name).contains(&name) && name != super::recipients::FAMILY {
        // Most lookups are for a request's tombstone, and find none. So the write buffer has a filter too.
        // `SIGNERS_FILTER` in the devnet's synthetic histories repeats these bits per key.
        blocks.set_bloom_filter(10.0, false);
        options.set_memtable_whole_key_filtering(true);
        options.set_memtable_prefix_bloom_ratio(0.01);
    }
    options.set_block_based_table_factory(&blocks);
    options
}
