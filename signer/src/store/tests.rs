//! Tests the database in real directories.

mod damage;

use std::{
    io::{BufRead, BufReader},
    process::{Command, Stdio},
    time::Duration,
};

use igra_core::{Family, Journal, Row, StoreWarnings};
use igra_group::{Depths, GroupId, Network, Sompi};

use super::{BACKUP_MARKER, Identity, SCHEMA, Store, StoreError, Terms, reader::while_unchanged};

pub(super) fn identity() -> Identity {
    let group = GroupId::from_bytes([7; 32]);
    Identity {
        network: Network::Simnet,
        group,
        member_key: "02aa".to_owned(),
        volume: Some("volume-1".to_owned()),
        terms: Some(terms()),
        predecessor: None,
    }
}

fn terms() -> Terms {
    Terms { quorum: 2, depths: Depths::default(), dust_sompi: Sompi(10) }
}

pub(super) fn row(family: Family, key: &[u8], value: Option<&[u8]>, promise: bool) -> Row {
    Row { family, key: key.to_vec(), value: value.map(<[u8]>::to_vec), promise }
}

fn all_rows(store: &Store) -> Vec<(Family, Vec<u8>, Vec<u8>)> {
    let of = |family| {
        store.rows_from(family, &[], 1_000).into_iter().map(move |(key, value)| (family, key, value))
    };
    Family::ALL.into_iter().flat_map(of).collect()
}

#[tokio::test]
async fn rows_are_found_by_key_in_order_and_from_the_end() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();
    let rows = [b"c", b"a", b"b"].map(|key| row(Family::Tombstone, key, Some(key), false));
    store.commit(rows.to_vec()).await.unwrap();

    let keys = |from: &[u8], limit| {
        let rows = store.rows_from(Family::Tombstone, from, limit);
        rows.into_iter().map(|(key, _)| String::from_utf8(key).unwrap()).collect::<String>()
    };

    assert_eq!((keys(b"", 9), keys(b"b", 9), keys(b"a", 2)), ("abc".into(), "bc".into(), "ab".into()));
    assert_eq!(
        (store.get(Family::Tombstone, b"b"), store.get(Family::Event, b"b")),
        (Some(b"b".to_vec()), None)
    );
    assert_eq!(
        (store.last_key(Family::Tombstone), store.last_key(Family::Event)),
        (Some(b"c".to_vec()), None)
    );
    assert_eq!((store.count(Family::Tombstone), store.count(Family::Event)), (3, 0));
}

#[tokio::test]
async fn rows_are_there_after_opening_again() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();
    let first =
        vec![row(Family::Approval, b"a", Some(b"1"), true), row(Family::Event, b"e", Some(b"2"), false)];
    store.commit(first).await.unwrap();
    store
        .commit(vec![row(Family::Event, b"e", None, false), row(Family::Meta, b"m", Some(b"3"), false)])
        .await
        .unwrap();
    let before = all_rows(&store);
    drop(store);

    let again = Store::open(folder.path(), &identity()).unwrap();

    assert_eq!(all_rows(&again), before);
    assert_eq!(before.len(), 2);
    assert!(before.contains(&(Family::Approval, b"a".to_vec(), b"1".to_vec())));
    assert!(before.contains(&(Family::Meta, b"m".to_vec(), b"3".to_vec())));
}

#[tokio::test]
async fn a_health_check_leaves_no_row_behind_and_the_size_is_reported() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();
    store.check().await.unwrap();
    assert_eq!(all_rows(&store), vec![]);
    assert!(store.size_bytes() > 0);
}

#[test]
fn a_database_that_is_in_use_cannot_be_opened_again() {
    let folder = tempfile::tempdir().unwrap();
    let _open = Store::open(folder.path(), &identity()).unwrap();
    assert!(matches!(Store::open(folder.path(), &identity()), Err(StoreError::InUse { .. })));
}

#[test]
fn a_database_of_another_group_is_refused_with_both_names() {
    let folder = tempfile::tempdir().unwrap();
    drop(Store::open(folder.path(), &identity()).unwrap());
    let other = Identity { group: GroupId::from_bytes([8; 32]), ..identity() };

    let error = Store::open(folder.path(), &other).err().unwrap();

    assert!(error.is_configuration());
    let text = error.to_string();
    assert!(
        text.contains(&identity().group.to_string()) && text.contains(&other.group.to_string()),
        "{text}"
    );
    Store::open(folder.path(), &identity()).unwrap();
}

#[test]
fn a_database_of_another_member_network_or_predecessor_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    drop(Store::open(folder.path(), &identity()).unwrap());
    let member = Identity { member_key: "02bb".to_owned(), ..identity() };
    let network = Identity { network: Network::Devnet, ..identity() };
    let successor = Identity { predecessor: Some(GroupId::from_bytes([8; 32])), ..identity() };
    for other in [member, network, successor] {
        assert!(matches!(Store::open(folder.path(), &other), Err(StoreError::Other { .. })));
    }
}

#[test]
fn another_volume_is_a_warning_at_every_start_until_it_is_cleared() {
    let folder = tempfile::tempdir().unwrap();
    assert_eq!(
        Store::open(folder.path(), &Identity { terms: None, ..identity() }).unwrap().warnings(),
        StoreWarnings::default()
    );
    for volume in [None, Some("volume-2".to_owned())] {
        let other = Identity { volume, ..identity() };
        for _ in 0..2 {
            let signs = Store::open(folder.path(), &other).unwrap().warnings();
            assert_eq!(signs, StoreWarnings { backup: false, other_volume: true });
        }
        Store::open(folder.path(), &other).unwrap().clear_warnings().unwrap();
        assert_eq!(Store::open(folder.path(), &other).unwrap().warnings(), StoreWarnings::default());
    }
}

#[test]
fn a_copy_of_the_files_is_a_warning_until_it_is_cleared_and_a_renamed_directory_is_none() {
    let folder = tempfile::tempdir().unwrap();
    let [original, copy, renamed] = ["original", "copy", "renamed"].map(|name| folder.path().join(name));
    let is_copy = |dir: &std::path::Path| Store::open(dir, &identity()).unwrap().warnings().other_volume;
    assert!(!is_copy(&original));
    // A birth time is only as exact as the kernel's tick.
    std::thread::sleep(std::time::Duration::from_millis(20));

    assert!(std::process::Command::new("cp").arg("-a").args([&original, &copy]).status().unwrap().success());
    std::fs::rename(&original, &renamed).unwrap();

    assert_eq!([&renamed, &copy, &copy].map(|dir| is_copy(dir)), [false, true, true]);
    Store::open(&copy, &identity()).unwrap().clear_warnings().unwrap();
    assert!(!is_copy(&copy));
}

#[test]
fn a_marked_backup_is_a_warning_until_it_is_cleared() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join(BACKUP_MARKER), "").unwrap();
    for _ in 0..2 {
        assert!(Store::open(folder.path(), &identity()).unwrap().warnings().backup);
    }

    Store::open(folder.path(), &identity()).unwrap().clear_warnings().unwrap();

    assert_eq!(Store::open(folder.path(), &identity()).unwrap().warnings(), StoreWarnings::default());
}

#[test]
fn a_database_with_other_settings_is_refused_with_the_field_and_both_values() {
    let folder = tempfile::tempdir().unwrap();
    drop(Store::open(folder.path(), &identity()).unwrap());
    let depths = Depths { final_: terms().depths.final_ + 1, ..terms().depths };
    for (other, field, old, new) in [
        (Terms { quorum: 3, ..terms() }, "quorum", 2, 3),
        (Terms { depths, ..terms() }, "depths.final", terms().depths.final_, depths.final_),
        (Terms { dust_sompi: Sompi(11), ..terms() }, "dustSompi", 10, 11),
    ] {
        let other = Identity { terms: Some(other), ..identity() };
        let error = Store::open(folder.path(), &other).err().unwrap();
        assert!(error.is_configuration());
        let told = error.to_string();
        assert!(told.contains(&format!("{field} {old}, but the configuration says {new}")), "{told}");
    }
    Store::open(folder.path(), &identity()).unwrap();
}

#[test]
fn a_database_without_stored_settings_adopts_the_first_ones() {
    let folder = tempfile::tempdir().unwrap();
    drop(Store::open(folder.path(), &Identity { terms: None, ..identity() }).unwrap());
    drop(Store::open(folder.path(), &identity()).unwrap());
    let other = Identity { terms: Some(Terms { quorum: 3, ..terms() }), ..identity() };
    assert!(matches!(Store::open(folder.path(), &other), Err(StoreError::Terms { .. })));
}

#[test]
fn a_newer_schema_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();
    store.db.put(b"schema", (SCHEMA + 1).to_be_bytes()).unwrap();
    drop(store);
    let error = Store::open(folder.path(), &identity()).err().unwrap();
    assert!(matches!(error, StoreError::NewerSchema { found, known: SCHEMA, .. } if found == SCHEMA + 1));
}

#[tokio::test]
async fn a_database_can_be_read_while_the_signer_writes_to_it() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();
    store.commit(vec![row(Family::Approval, b"a", Some(b"1"), true)]).await.unwrap();
    store.commit(vec![row(Family::Approval, b"b", Some(b"2"), false)]).await.unwrap();

    let reader = Store::open_read_only(folder.path()).unwrap();
    store.commit(vec![row(Family::Approval, b"c", Some(b"3"), true)]).await.unwrap();

    assert_eq!(reader.identity(), &identity());
    let of = |journal: &dyn Journal| journal.rows_from(Family::Approval, b"", 9).len();
    assert_eq!((of(&reader), of(&Store::open_read_only(folder.path()).unwrap()), of(&store)), (2, 3, 3));
    assert_eq!(reader.last_key(Family::Approval), Some(b"b".to_vec()));
    assert_eq!(reader.value(Family::Approval, b"a").unwrap(), Some(b"1".to_vec()));
    assert_eq!(reader.value(Family::Event, b"a").unwrap(), None);
}

#[tokio::test]
async fn a_reader_keeps_its_rows_when_the_signer_removes_their_tables() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();
    let family = store.family(Family::Approval);
    for key in [b"a", b"b"] {
        store.commit(vec![row(Family::Approval, key, Some(key), true)]).await.unwrap();
        store.db.flush_cf(family).unwrap();
    }
    let reader = Store::open_read_only(folder.path()).unwrap();

    store.db.compact_range_cf(family, None::<&[u8]>, None::<&[u8]>);

    let rows: Result<Vec<_>, _> = reader.rows(Family::Approval, b"").collect();
    assert_eq!(rows.unwrap().len(), 2);
}

#[test]
fn a_reader_waits_until_the_signer_has_stopped_replacing_tables() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();
    let mut attempts = 0;

    let last = while_unchanged(folder.path(), Duration::from_secs(600), || {
        attempts += 1;
        if attempts <= 8 {
            add_a_table(&store);
        }
        Ok(attempts)
    });

    assert!(last.unwrap() > 8);
}

#[test]
fn a_reader_gives_up_on_a_signer_that_keeps_replacing_tables() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();

    let opened = while_unchanged(folder.path(), Duration::from_millis(50), || {
        add_a_table(&store);
        Ok(())
    });

    assert!(matches!(opened, Err(StoreError::Busy { .. })));
}

fn add_a_table(store: &Store) {
    let family = store.family(Family::Approval);
    store.db.put_cf(family, b"a", b"1").unwrap();
    store.db.flush_cf(family).unwrap();
}

#[test]
fn opening_read_only_creates_no_database() {
    let folder = tempfile::tempdir().unwrap();
    assert!(matches!(Store::open_read_only(folder.path()), Err(StoreError::Missing { .. })));
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 0);
}

#[tokio::test]
async fn a_backup_is_a_snapshot_of_the_database_and_is_marked_as_a_backup() {
    let folder = tempfile::tempdir().unwrap();
    let (dir, copy) = (folder.path().join("store"), folder.path().join("copies/monday"));
    let store = Store::open(&dir, &identity()).unwrap();
    store.commit(vec![row(Family::Approval, b"a", Some(b"1"), true)]).await.unwrap();
    store.back_up(&copy).await.unwrap();
    store.commit(vec![row(Family::Approval, b"b", Some(b"2"), true)]).await.unwrap();

    let restored = Store::open(&copy, &identity()).unwrap();

    assert_eq!(restored.warnings(), StoreWarnings { backup: true, other_volume: false });
    assert!(!restored.is_behind());
    assert_eq!((all_rows(&restored).len(), all_rows(&store).len()), (1, 2));
    for place in [&copy, &dir.join("inside"), &dir] {
        assert!(matches!(store.back_up(place).await, Err(StoreError::NoPlace { .. })), "{}", place.display());
    }
}

#[tokio::test]
async fn a_compacted_database_has_the_same_rows() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(folder.path(), &identity()).unwrap();
    for value in 0..100u8 {
        let rows = (0..100u8).map(|key| row(Family::Chain, &[key], Some(&[value]), false)).collect();
        store.commit(rows).await.unwrap();
    }
    let before = all_rows(&store);
    store.compact().await.unwrap();
    assert_eq!(all_rows(&store), before);
}

const CHILD_FOLDER: &str = "IGRA_TEST_STORE_FOLDER";

/// Not a test of its own: [`signing_records_outlive_a_killed_process`] runs it in a process that it kills.
#[tokio::test]
#[ignore = "runs as a child of another test"]
async fn child_that_promises_until_it_is_killed() {
    let Ok(folder) = std::env::var(CHILD_FOLDER) else { return };
    let store = Store::open(folder.as_ref(), &identity()).unwrap();
    for number in 0..u32::MAX {
        store
            .commit(vec![row(Family::Approval, &number.to_be_bytes(), Some(b"promise"), true)])
            .await
            .unwrap();
        // The leading line break ends a line that the test program may have begun.
        println!("\npromised {number}");
    }
}

#[test]
fn signing_records_outlive_a_killed_process() {
    let folder = tempfile::tempdir().unwrap();
    let mut child = Command::new(std::env::current_exe().unwrap())
        .args(["--exact", "store::tests::child_that_promises_until_it_is_killed", "--ignored", "--nocapture"])
        .env(CHILD_FOLDER, folder.path())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let lines = BufReader::new(child.stdout.take().unwrap()).lines();
    let told =
        lines.map_while(Result::ok).filter_map(|line| line.strip_prefix("promised ")?.parse::<u32>().ok());
    let last = told.take(30).last().unwrap();
    child.kill().unwrap();
    child.wait().unwrap();

    let store = Store::open(folder.path(), &identity()).unwrap();

    let kept: Vec<u32> =
        all_rows(&store).into_iter().map(|(_, key, _)| u32::from_be_bytes(key.try_into().unwrap())).collect();
    assert!(kept.len() as u32 > last, "{last} was promised, and {} are kept", kept.len());
    assert_eq!(kept, (0..kept.len() as u32).collect::<Vec<_>>());
}

#[test]
fn a_lock_file_that_cannot_be_opened_is_not_taken_for_another_process() {
    let folder = tempfile::tempdir().unwrap();
    drop(Store::open(folder.path(), &identity()).unwrap());
    std::fs::remove_file(folder.path().join("LOCK")).unwrap();
    std::fs::create_dir(folder.path().join("LOCK")).unwrap();

    let error = Store::open(folder.path(), &identity()).err().unwrap();

    assert!(matches!(error, StoreError::Open { .. }), "{error:?}");
}
