//! Tests of writing and reading a backup in a real folder.

use std::{collections::BTreeMap, fs, path::Path};

use igra_group::{GroupId, TransportId};
use igra_keys::{BackupSeal, TransportKey, test_keys::secret};
use serde_json::json;

use super::{
    layout::{self, Damaged},
    location::BackupLocation,
    saved::{self, About, Saved},
};
use crate::backup::history::History;

const GROUP: GroupId = GroupId::from_bytes([7; 32]);
const ADDRESS: &str = "kaspasim:ours";

fn key(byte: u8) -> TransportKey {
    TransportKey::from_secret(&secret(byte), "")
}

fn place(folder: &Path) -> BackupLocation {
    BackupLocation::open(folder.to_str().unwrap(), "till").unwrap()
}

/// Returns the name of the backup.
async fn write(folder: &Path, sealer: u8, address: &str, format: u32) -> String {
    let name = layout::next_name(&layout::names(&place(folder)).await.unwrap());
    let about = About {
        format,
        name: name.clone(),
        time: 5,
        cancels_until: 5,
        before_move: false,
        daa_score: 900,
        group_id: GROUP,
        address: address.to_owned(),
        members: vec!["alpha".to_owned()],
        stops: Vec::new(),
        halts: BTreeMap::new(),
        policies: Vec::new(),
        previous_policies: Vec::new(),
        tokens: Vec::new(),
        base: None,
        cursors: BTreeMap::new(),
    };
    let (group, policy) = (json!({"spec": {"threshold": 2}}), json!({"spec": {"amount": {"max": "100"}}}));
    let saved = Saved { about, group, policy, history: History::empty(GROUP, 700).unwrap() };
    let seal = async |hash| {
        Ok([("alpha".to_owned(), BackupSeal::new(&key(sealer), GROUP, hash, "job".to_owned()))].into())
    };
    saved.write(&place(folder), seal).await.unwrap();
    name
}

async fn read(folder: &Path, name: &str) -> anyhow::Result<Option<(Saved, String)>> {
    let members: [TransportId; 2] = [key(1).id(), key(2).id()];
    Saved::read(&place(folder), name, Some(ADDRESS), &members).await
}

async fn refusal(folder: &Path, name: &str) -> anyhow::Error {
    read(folder, name).await.err().expect("it is refused")
}

#[tokio::test]
async fn a_backup_is_read_as_it_was_written_and_the_newest_comes_first() {
    let folder = tempfile::tempdir().unwrap();
    let first = write(folder.path(), 2, ADDRESS, saved::FULL).await;
    let second = write(folder.path(), 2, ADDRESS, saved::FULL).await;

    let (saved, by) = read(folder.path(), &first).await.unwrap().unwrap();

    assert_eq!(
        (saved.policy["spec"]["amount"]["max"].as_str(), saved.history.summary.through),
        (Some("100"), Some(700))
    );
    assert_eq!(
        (by.as_str(), layout::names(&place(folder.path())).await.unwrap()),
        ("job", vec![second, first])
    );
}

#[tokio::test]
async fn each_changed_byte_that_matters_and_each_missing_file_is_noticed() {
    let folder = tempfile::tempdir().unwrap();
    let name = write(folder.path(), 1, ADDRESS, saved::FULL).await;
    for file in ["group.yaml", "policy.yaml", "history.jsonl.gz", "backup.json"] {
        let path = folder.path().join("till").join(&name).join(file);
        let whole = fs::read(&path).unwrap();
        // The name of the member beside its seal is only for people.
        let label = whole.windows(8).rposition(|text| text == b"\"alpha\":").map_or(0..0, |at| at..at + 7);
        for at in (0..whole.len()).step_by(7).filter(|at| !label.contains(at)) {
            let mut changed = whole.clone();
            changed[at] ^= 1;
            fs::write(&path, changed).unwrap();
            assert!(read(folder.path(), &name).await.is_err(), "byte {at} of {file}");
        }
        fs::remove_file(&path).unwrap();
        match read(folder.path(), &name).await {
            Ok(found) => assert!(found.is_none() && file == "backup.json"),
            Err(error) => assert!(error.to_string().ends_with(&format!("{file} is missing")), "{error}"),
        }
        fs::write(&path, whole).unwrap();
    }
}

#[tokio::test]
async fn a_description_beyond_the_limits_is_damaged() {
    let folder = tempfile::tempdir().unwrap();
    let name = write(folder.path(), 1, ADDRESS, saved::FULL).await;
    let path = folder.path().join("till").join(&name).join("backup.json");
    let whole = fs::read_to_string(&path).unwrap();
    let nested = format!(r#"{{"backup": {}{}, "seals": {{}}}}"#, "[".repeat(100_000), "]".repeat(100_000));

    for content in [" ".repeat(8 << 20) + &whole, nested] {
        fs::write(&path, content).unwrap();
        assert!(refusal(folder.path(), &name).await.is::<Damaged>());
    }
}

#[tokio::test]
async fn a_forged_a_renamed_a_foreign_and_a_later_backup_are_refused_with_their_causes() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (old, newest) = (write(folder, 1, ADDRESS, saved::FULL).await, "000009-20270101T000000.000Z");
    fs::rename(folder.join("till").join(&old), folder.join("till").join(newest)).unwrap();

    let forged = refusal(folder, &write(folder, 3, ADDRESS, saved::FULL).await).await;
    let renamed = refusal(folder, newest).await;
    let foreign = refusal(folder, &write(folder, 3, "kaspasim:theirs", saved::FULL).await).await;
    let later = refusal(folder, &write(folder, 1, ADDRESS, saved::DIFFERENTIAL + 1).await).await;

    assert!(
        forged.is::<Damaged>()
            && forged.to_string().contains("no valid signature from a member of this group"),
        "{forged}"
    );
    assert!(renamed.is::<Damaged>() && renamed.to_string().contains(&old), "{renamed}");
    assert!(foreign.to_string().contains("is a backup of the wallet kaspasim:theirs"), "{foreign}");
    assert!(later.to_string().contains("a later version"), "{later}");
}

#[test]
fn a_mistyped_bucket_is_not_taken_for_a_folder() {
    for text in ["s3:/backups/igra", "S3:backups", "s3://", "s3:///igra", "https://backups"] {
        assert!(super::location::bucket_of(text).is_err(), "{text}");
    }
    assert_eq!(super::location::bucket_of("s3://backups/a/b").unwrap(), Some(("backups", "a/b")));
    assert_eq!(super::location::bucket_of("s3-copy/igra").unwrap(), None);
}
