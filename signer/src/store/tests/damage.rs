//! Tests databases whose files were damaged, and a disk that was full for a while.

use std::{
    fs,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use rocksdb::properties;
use tempfile::TempDir;

use super::*;
use crate::{log::in_one_line, store::syncs::SYNCED};

const PROMISES: usize = 60;

/// A closed database with signing records, followed by one row that was not synced.
struct Closed {
    folder: TempDir,
    log: PathBuf,
    /// Where each of these writes begins in the log.
    starts: Vec<usize>,
}

#[tokio::test]
async fn a_database_detects_that_its_log_lost_signing_records() {
    type Damage = fn(&mut Vec<u8>, usize);
    let damages: [(&str, Damage); 5] = [
        ("a flipped bit in a length", |log, at| log[at + 5] ^= 0x40),
        ("a flipped bit in a row", |log, at| log[at + 30] ^= 1),
        ("zeros", |log, at| log[at..].fill(0)),
        ("half a record of zeros", |log, at| log[at + 20..].fill(0)),
        ("a cut", |log, at| log.truncate(at)),
    ];
    for (name, damage) in damages {
        for kept in [0, PROMISES - 1] {
            let closed = Closed::new().await;
            closed.edit_log(|log| damage(log, closed.starts[kept]));

            let store = closed.open();

            assert_eq!((store.is_behind(), all_rows(&store).len()), (true, kept), "{name}");
        }
    }
}

#[tokio::test]
async fn a_database_whose_log_is_gone_is_behind_at_each_start_until_its_quarantine_is_over() {
    let closed = Closed::new().await;
    fs::remove_file(&closed.log).unwrap();

    // The first start ends before it writes anything, and the second one writes more than was lost.
    assert!(closed.open().is_behind());
    let store = closed.open();
    assert!(store.is_behind());
    for number in 0..=PROMISES {
        promise(&store, number).await;
    }
    drop(store);
    assert!(closed.open().is_behind());

    closed.open().clear_warnings().unwrap();
    assert!(!closed.open().is_behind());
}

#[tokio::test]
async fn a_last_record_that_a_power_cut_left_half_written_is_dropped_without_a_warning() {
    let closed = Closed::new().await;
    closed.edit_log(|log| log[closed.starts[PROMISES] + 20..].fill(0));

    let store = closed.open();

    assert_eq!((store.is_behind(), all_rows(&store).len()), (false, PROMISES));
    promise(&store, PROMISES).await;
    drop(store);
    let again = closed.open();
    assert_eq!((again.is_behind(), all_rows(&again).len()), (false, PROMISES + 1));
}

#[tokio::test]
async fn a_sync_counter_file_that_a_power_cut_rolled_back_is_no_warning() {
    let closed = Closed::new().await;
    let note = closed.folder.path().join(SYNCED);
    let older = fs::read(&note).unwrap();
    promise(&closed.open(), PROMISES).await;
    assert_ne!(fs::read(&note).unwrap(), older);

    fs::write(&note, older).unwrap();

    assert!(!closed.open().is_behind());
}

#[tokio::test]
async fn a_database_that_lost_its_sync_counter_file_counts_as_behind() {
    let damages: [fn(&Path); 2] =
        [|note| fs::remove_file(note).unwrap(), |note| fs::write(note, [0; 16]).unwrap()];
    for damage in damages {
        let closed = Closed::new().await;
        damage(&closed.folder.path().join(SYNCED));
        assert!(closed.open().is_behind());
    }
}

#[tokio::test]
async fn the_error_of_a_damaged_database_names_the_steps_for_a_lost_volume() {
    let damages: [fn(&Closed); 4] = [
        |closed| closed.files("MANIFEST").iter().for_each(|file| fs::remove_file(file).unwrap()),
        |closed| closed.files(".sst").iter().for_each(|file| fs::remove_file(file).unwrap()),
        |closed| fs::write(closed.folder.path().join("CURRENT"), [0; 16]).unwrap(),
        // Without the file `SYNCED`, nothing would reveal the writes that are lost with a damaged record.
        |closed| {
            fs::remove_file(closed.folder.path().join(SYNCED)).unwrap();
            closed.edit_log(|log| log[30] ^= 1);
        },
    ];
    for damage in damages {
        let closed = Closed::new().await;
        damage(&closed);

        let error = Store::open(closed.folder.path(), &identity()).unwrap_err();

        let told = in_one_line(&error);
        assert!(error.code() == "damaged" && told.contains("on an empty volume"), "{told}");
    }
}

#[tokio::test]
async fn a_reader_does_not_report_a_damaged_database_as_busy() {
    let damages: [fn(&Closed); 4] = [
        |closed| closed.files("MANIFEST").iter().for_each(|file| fs::remove_file(file).unwrap()),
        |closed| closed.files(".sst").iter().for_each(|file| fs::remove_file(file).unwrap()),
        |closed| fs::write(closed.folder.path().join("CURRENT"), [0; 16]).unwrap(),
        |closed| fs::write(closed.folder.path().join("CURRENT"), [0xff; 16]).unwrap(),
    ];
    for damage in damages {
        let closed = Closed::new().await;
        damage(&closed);

        let error = Store::open_read_only(closed.folder.path()).unwrap_err();

        assert!(["damaged", "open"].contains(&error.code()), "{}", in_one_line(&error));
    }
}

/// The sync counter reveals a lost end of the newest write-ahead log, but would not reveal a hole in an older one.
#[tokio::test]
async fn no_signing_record_stays_in_an_older_write_ahead_log() {
    let closed = Closed::new().await;
    let store = closed.open();
    promise(&store, PROMISES).await;
    let first = closed.files(".log");

    for key in 0..10 {
        store.commit(vec![row(Family::Event, &[key], Some(&vec![key; 1 << 20]), false)]).await.unwrap();
    }

    eventually(async || first.iter().all(|log| !log.exists())).await;
}

#[tokio::test]
async fn a_database_recovers_after_a_compaction_found_the_disk_full() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();
    let family = store.family(Family::Approval);
    for _ in 0..2 {
        promise(&store, 0).await;
        store.db.flush_cf(family).unwrap();
    }
    // Each new table is written to a device that is always full.
    let tables = (0..200).map(|number| folder.path().join(format!("{number:06}.sst")));
    let full: Vec<PathBuf> = tables.filter(|table| symlink("/dev/full", table).is_ok()).collect();
    store.db.compact_range_cf(family, None::<&[u8]>, None::<&[u8]>);
    let errors = || store.db.property_int_value(properties::BACKGROUND_ERRORS).unwrap();
    eventually(async || errors() > Some(0)).await;

    // RocksDB has removed some of them itself.
    full.iter().filter(|table| table.is_symlink()).for_each(|table| drop(fs::remove_file(table)));

    eventually(async || store.check().await.is_ok()).await;
    promise(&store, 1).await;
}

impl Closed {
    async fn new() -> Self {
        let mut closed =
            Self { folder: tempfile::tempdir().unwrap(), log: PathBuf::new(), starts: Vec::new() };
        let store = closed.open();
        closed.log = closed.files(".log").into_iter().max().unwrap();
        for number in 0..=PROMISES {
            closed.starts.push(fs::metadata(&closed.log).unwrap().len() as usize);
            let row = row(Family::Approval, &number.to_be_bytes(), Some(&[7; 40]), number < PROMISES);
            store.commit(vec![row]).await.unwrap();
        }
        closed
    }

    fn open(&self) -> Store {
        Store::open(self.folder.path(), &identity()).unwrap()
    }

    fn files(&self, part: &str) -> Vec<PathBuf> {
        let all = fs::read_dir(self.folder.path()).unwrap().map(Result::unwrap);
        all.filter(|file| file.file_name().to_string_lossy().contains(part)).map(|file| file.path()).collect()
    }

    fn edit_log(&self, edit: impl FnOnce(&mut Vec<u8>)) {
        let mut bytes = fs::read(&self.log).unwrap();
        edit(&mut bytes);
        fs::write(&self.log, bytes).unwrap();
    }
}

async fn promise(store: &Store, number: usize) {
    store.commit(vec![row(Family::Approval, &number.to_be_bytes(), Some(b"promise"), true)]).await.unwrap();
}

async fn eventually(is_so: impl AsyncFn() -> bool) {
    let start = Instant::now();
    while !is_so().await {
        assert!(start.elapsed() < Duration::from_secs(60), "it did not happen");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
