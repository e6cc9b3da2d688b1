//! Measures commits and lookups of a real store, beside the floor of one synced write to a plain file.

use std::{fs::File, io::Write};

use igra_core::{Family, Journal, Row};
use igra_group::{MemberIndex, tagged_hash};
use igra_harness::Keyed;
use igra_signer::store::{Identity, Store};

use crate::timing::bench;

/// About as much as an approval with its partial, its proposal and its audit entry.
const ROWS: u64 = 8;
const ROW_BYTES: usize = 512;
/// The rows that the store has before the first measurement.
const STORED: u64 = 200_000;

pub fn benches() {
    let folder = tempfile::tempdir().expect("there is a folder for temporary files");
    let identity =
        Identity::of(&Keyed::new(1, 1).group, MemberIndex(0), None).expect("the group has one member");
    let store = Store::open(&folder.path().join("store"), &identity).expect("the folder can be written");
    let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime needs nothing");
    let mut written = 0;
    let mut commit = |count: u64, promise: bool| {
        let row = |number| Row {
            family: Family::Tombstone,
            key: key(number),
            value: Some(vec![7; ROW_BYTES]),
            promise,
        };
        runtime
            .block_on(store.commit((written..written + count).map(row).collect()))
            .expect("the disk has room");
        written += count;
    };
    (0..STORED / 1_000).for_each(|_| commit(1_000, false));
    runtime.block_on(store.compact()).expect("the disk has room");

    let mut file = File::create(folder.path().join("floor")).expect("the folder can be written");
    bench("floor: one synced write", || {
        file.write_all(&[7; ROWS as usize * ROW_BYTES])
            .and_then(|()| file.sync_data())
            .expect("the disk has room");
    });
    let mut number = 0;
    bench("look up a row that is there", || {
        number = (number + 1) % STORED;
        store.get(Family::Tombstone, &key(number)).expect("it was written")
    });
    bench("look up a row that is not there", || {
        number += 1;
        assert_eq!(store.get(Family::Tombstone, &key(u64::MAX - number)), None);
    });
    bench("commit a promise", || commit(ROWS, true));
    bench("commit without a sync", || commit(ROWS, false));
}

/// Keys of events are hashes, so they come in no order.
fn key(number: u64) -> Vec<u8> {
    tagged_hash("bench", &number.to_be_bytes()).to_vec()
}
