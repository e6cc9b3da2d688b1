//! Makes a history of millions of final payments in minutes. It repeats the rows that a short run has left in a member's
//! database under new keys, and writes them with that database's own settings.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use anyhow::{Context, ensure};
use rocksdb::{
    DBWithThreadMode, Env, IteratorMode, Options, SingleThreaded, WaitForCompactOptions, WriteBatch,
    WriteOptions,
};
use rustix::fs::{Advice, fadvise};

use crate::progress::Progress;

type Db = DBWithThreadMode<SingleThreaded>;
type Row = (Box<[u8]>, Box<[u8]>);

/// The history is spread over this many days.
const DAYS: u64 = 100;
/// With a daily limit, a start reads the payments of this many days.
const COUNTED_DAYS: u64 = 2;
/// RocksDB keeps rows with random keys in levels, each of which covers all keys and is ten times as large as the last.
/// Writing them in passes of these thousandths, each in the order of the keys, gives that shape with little compaction.
const PASSES: [u64; 4] = [900, 90, 9, 1];
const ROWS_AT_ONCE: usize = 10_000;
const SIGNERS_FILTER: &str = "filter_policy=bloomfilter:10:false";

/// The kinds of rows that final payments leave behind.
const KINDS: [Kind; 13] = [
    Kind::new("approval", b"", 8, Order::Numbered),
    Kind::new("audit", b"", 8, Order::Numbered),
    Kind::new("books", b"b", 41, Order::Numbered),
    Kind::new("books", b"e", 41, Order::Numbered),
    Kind::new("books", b"t", 33, Order::Random),
    Kind::new("chain", b"t", 33, Order::Random),
    Kind::new("paid", b"", 40, Order::Numbered),
    Kind::new("partial", b"", 32, Order::Random),
    Kind::new("partial", b"s", 33, Order::Random),
    Kind::new("proposal", b"", 32, Order::Random),
    Kind::new("recipients", b"", 40, Order::Random),
    Kind::new("spend", b"", 36, Order::Random),
    Kind::new("tombstone", b"", 32, Order::Random),
];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Kind {
    family: &'static str,
    prefix: &'static [u8],
    key_bytes: usize,
    order: Order,
}

/// What follows the prefix of a key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Order {
    /// A hash.
    Random,
    /// A number or a DAA score. All rows of the history have the number 0, so they come before the group's own.
    Numbered,
}

/// The place of a history in the cache.
pub(super) struct Cache {
    folder: PathBuf,
    payments: u64,
}

impl Cache {
    /// Databases with other settings get another history, because the settings decide the layout of the files.
    pub(super) fn of(cache: &Path, store: &Path, payments: u64) -> anyhow::Result<Self> {
        let settings = settings(store)?;
        let settings = settings.split_once("[CFOptions").map_or("", |(_, families)| families);
        let hash = blake3::hash(settings.as_bytes()).to_hex();
        Ok(Self { folder: cache.join(format!("{payments}-{}", &hash[..8])), payments })
    }

    pub(super) fn exists(&self) -> bool {
        self.folder.exists()
    }

    /// Repeats the rows of a stopped member whose payments are all final.
    pub(super) fn write(&self, sample: &Path, progress: &Progress) -> anyhow::Result<()> {
        let kinds = rows_by_kind(&open(sample, sample)?)?;
        let count =
            |family: &str| kinds.iter().find(|(kind, _)| kind.family == family).map(|(_, rows)| rows.len());
        let paid = count("tombstone").context("the sample has no final payment")? as u64;
        let cache = self.folder.parent().context("a history is in a folder")?;
        fs::create_dir_all(cache).with_context(|| format!("could not make {}", cache.display()))?;
        let unfinished = tempfile::tempdir_in(cache)?;
        let db = open(unfinished.path(), sample)?;
        for (kind, rows) in &kinds {
            let payments =
                if kind.family == "paid" { self.payments * COUNTED_DAYS / DAYS } else { self.payments };
            let count = payments * rows.len() as u64 / paid;
            progress.say(format!("writing {count} rows of the family {}", kind.family));
            kind.write(&db, rows, count)?;
        }
        // After each snapshot, RocksDB rewrites the tables that have reached the last level. A signer takes many.
        drop(db.snapshot());
        db.wait_for_compact(&WaitForCompactOptions::default())?;
        drop(db);
        Ok(fs::rename(unfinished.keep(), &self.folder)?)
    }

    /// Replaces the database of a stopped member by one with the history and the member's own rows.
    pub(super) fn add_to(&self, store: &Path) -> anyhow::Result<()> {
        let both = store.with_extension("history");
        fs::create_dir(&both)?;
        for file in files(&self.folder)? {
            let copy = both.join(name(&file));
            // RocksDB never changes a table.
            if file.extension().is_none_or(|it| it != "sst") || fs::hard_link(&file, &copy).is_err() {
                fs::copy(&file, &copy)?;
            }
            // A pod's memory limit includes the pages that it has read, but not those that another process has.
            let copy = File::open(&copy)?;
            copy.sync_all()?;
            fadvise(&copy, 0, None, Advice::DontNeed)?;
        }
        let (own, db) = (open(store, store)?, open(&both, store)?);
        for family in Db::list_cf(&Options::default(), store)? {
            let (from, to) = (handle(&own, &family)?, handle(&db, &family)?);
            let mut batch = WriteBatch::default();
            for row in own.iterator_cf(from, IteratorMode::Start) {
                let (key, value) = row?;
                batch.put_cf(to, key, value);
            }
            db.write(batch)?;
        }
        drop((own, db));
        // A signer takes a database with a copied `ORIGIN` for a restored one.
        for file in ["SYNCED", "ORIGIN"].into_iter().filter(|file| store.join(file).exists()) {
            fs::rename(store.join(file), both.join(file))?;
        }
        fs::remove_dir_all(store)?;
        Ok(fs::rename(both, store)?)
    }
}

impl Kind {
    const fn new(family: &'static str, prefix: &'static [u8], key_bytes: usize, order: Order) -> Self {
        Self { family, prefix, key_bytes, order }
    }

    fn write(&self, db: &Db, sample: &[Row], count: u64) -> anyhow::Result<()> {
        let family = handle(db, self.family)?;
        // Tables that are written in the order of their keys keep their size, so give them the one that compaction would.
        db.set_options_cf(family, &[("write_buffer_size", "67108864")])?;
        let mut options = WriteOptions::default();
        options.disable_wal(true);
        let passes = if self.order == Order::Random { PASSES.as_slice() } else { &[1_000] };
        let mut values = sample.iter().map(|(_, value)| value).cycle();
        for rows in passes.iter().map(|thousandths| count * thousandths / 1_000) {
            let mut batch = WriteBatch::default();
            for (number, value) in (0..rows).zip(&mut values) {
                batch.put_cf(family, self.key(number, rows), value);
                if batch.len() == ROWS_AT_ONCE {
                    db.write_opt(std::mem::take(&mut batch), &options)?;
                }
            }
            db.write_opt(batch, &options)?;
            db.flush_cf(family)?;
        }
        Ok(())
    }

    /// The key of one of so many rows, in ascending order.
    fn key(&self, number: u64, rows: u64) -> Vec<u8> {
        let step = u64::MAX / rows;
        let place = match self.order {
            Order::Random => (number * step + rand::random::<u64>() % step).to_be_bytes().to_vec(),
            Order::Numbered => u128::from(number).to_be_bytes().to_vec(),
        };
        let mut key = [self.prefix, &place].concat();
        key.resize_with(self.key_bytes.max(key.len()), rand::random);
        key
    }
}

/// How long a new database takes to write and sync the rows of a stopped member. Reading them does not count.
pub(in crate::bench) fn time_to_write(store: &Path) -> anyhow::Result<Duration> {
    let (folder, mut time) = (tempfile::tempdir_in(store.with_file_name(""))?, Duration::ZERO);
    let (own, db) = (open(store, store)?, open(folder.path(), store)?);
    for family in Db::list_cf(&Options::default(), store)? {
        let mut rows = own.iterator_cf(handle(&own, &family)?, IteratorMode::Start).peekable();
        while rows.peek().is_some() {
            let page = rows.by_ref().take(ROWS_AT_ONCE).collect::<Result<Vec<_>, _>>()?;
            let (began, to, mut batch) = (Instant::now(), handle(&db, &family)?, WriteBatch::default());
            page.iter().for_each(|(key, value)| batch.put_cf(to, key, value));
            db.write(batch)?;
            db.flush_wal(true)?;
            time += began.elapsed();
        }
    }
    Ok(time)
}

/// Fails if the signer has got rows that a history would lack.
fn rows_by_kind(db: &Db) -> anyhow::Result<BTreeMap<Kind, Vec<Row>>> {
    let (mut kinds, mut known, mut others) = (BTreeMap::<Kind, Vec<Row>>::new(), 0, BTreeMap::new());
    for family in Db::list_cf(&Options::default(), db.path())? {
        for row in db.iterator_cf(handle(db, &family)?, IteratorMode::Start) {
            let (key, value) = row?;
            let fits = |kind: &Kind| {
                kind.family == family && kind.key_bytes == key.len() && key.starts_with(kind.prefix)
            };
            let bytes = key.len() + value.len();
            match KINDS.into_iter().find(fits) {
                Some(kind) => {
                    known += bytes;
                    kinds.entry(kind).or_default().push((key, value));
                }
                None => *others.entry(family.clone()).or_insert(0) += bytes,
            }
        }
    }
    ensure!(
        others.values().sum::<usize>() < known / 20,
        "final payments leave rows of a new kind, which `KINDS` must name. Their bytes by family: {others:?}"
    );
    Ok(kinds)
}

/// Opens or makes a database with the settings of another one.
fn open(folder: &Path, like: &Path) -> anyhow::Result<Db> {
    let cache = rocksdb::Cache::new_lru_cache(32 << 20);
    let copy = tempfile::tempdir()?;
    fs::write(copy.path().join("OPTIONS-000001"), settings(like)?)?;
    let (mut options, families) = Options::load_latest(copy.path(), Env::new()?, true, cache)?;
    options.create_if_missing(true);
    options.create_missing_column_families(true);
    options.set_db_write_buffer_size(0);
    let db = Db::open_cf_descriptors(&options, folder, families);
    db.with_context(|| format!("could not open {}", folder.display()))
}

/// RocksDB saves a bloom filter's name without its size, and would load that as no filter.
fn settings(store: &Path) -> anyhow::Result<String> {
    let files = files(store)?.into_iter().filter(|file| name(file).starts_with("OPTIONS-"));
    let newest = files.max().with_context(|| format!("{} has no settings", store.display()))?;
    let saved = fs::read_to_string(newest)?;
    let lines = saved.lines().map(|line| match line.trim().strip_prefix("filter_policy=") {
        None | Some("nullptr") => line,
        Some(_) => SIGNERS_FILTER,
    });
    Ok(Vec::from_iter(lines).join("\n"))
}

fn handle<'a>(db: &'a Db, family: &str) -> anyhow::Result<&'a rocksdb::ColumnFamily> {
    db.cf_handle(family).with_context(|| format!("{} has no family {family}", db.path().display()))
}

fn files(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder).with_context(|| format!("could not read {}", folder.display()))?;
    entries.map(|entry| Ok(entry?.path())).collect()
}

fn name(file: &Path) -> String {
    file.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    const FAMILIES: [&str; 3] = ["tombstone", "audit", "paid"];

    /// Ten payments in two transactions, whose rows in `audit` have keys of this length.
    fn sample(folder: &Path, audit_key_bytes: usize) -> PathBuf {
        let (store, mut options) = (folder.join("store"), Options::default());
        options.create_if_missing(true);
        options.create_missing_column_families(true);
        let mut blocks = rocksdb::BlockBasedOptions::default();
        blocks.set_bloom_filter(10.0, false);
        options.set_block_based_table_factory(&blocks);
        let db =
            Db::open_cf_with_opts(&options, &store, FAMILIES.map(|name| (name, options.clone()))).unwrap();
        for (family, (rows, key_bytes)) in FAMILIES.iter().zip([(10, 32), (2, audit_key_bytes), (10, 40)]) {
            for row in 1..=rows {
                db.put_cf(handle(&db, family).unwrap(), vec![row; key_bytes], [row; 100]).unwrap();
            }
        }
        fs::write(store.join("SYNCED"), "").unwrap();
        store
    }

    #[test]
    fn a_history_has_the_rows_of_its_sample_in_proportion_and_keeps_the_members_own() {
        let folder = tempfile::tempdir().unwrap();
        let store = sample(folder.path(), 8);
        let cache = Cache::of(&folder.path().join("cache"), &store, 5_000).unwrap();

        cache.write(&store, &Progress::start()).unwrap();
        cache.add_to(&store).unwrap();

        let db = open(&store, &store).unwrap();
        let rows = |family| db.iterator_cf(handle(&db, family).unwrap(), IteratorMode::Start).count();
        assert_eq!(FAMILIES.map(rows), [5_000 + 10, 1_000 + 2, 100 + 10]);
        let tables =
            db.property_value_cf(handle(&db, "tombstone").unwrap(), "rocksdb.aggregated-table-properties");
        let tables = tables.unwrap().unwrap();
        assert!(tables.contains("# entries for filter=5010"), "{tables}");
    }

    #[test]
    fn a_sample_with_rows_of_an_unknown_kind_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let store = sample(folder.path(), 9);
        let cache = Cache::of(&folder.path().join("cache"), &store, 5_000).unwrap();

        let error = cache.write(&store, &Progress::start()).unwrap_err();

        assert!(error.to_string().contains("rows of a new kind"), "{error}");
        assert!(!cache.exists());
    }
}
