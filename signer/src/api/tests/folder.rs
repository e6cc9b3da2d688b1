//! Tests where the files of the folder end up.

use std::{fs, path::Path};

use super::*;
use crate::api::folder::Folder;

#[tokio::test]
async fn a_file_moves_with_the_answer_to_each_of_its_events() {
    let dir = tempfile::tempdir().unwrap();
    let write = |name: &str, text: String| fs::write(dir.path().join(name), text).unwrap();
    write("good.json", event("a", json!(5 * KAS)).to_string());
    write("mixed.json", json!([event("b", json!(5_000 * KAS)), event("c", json!(5 * KAS))]).to_string());
    write("many.json", json!(vec![event("d", json!(5 * KAS)); 65]).to_string());
    let wide = format!("\u{feff}{}", event("e", json!(5 * KAS)));
    fs::write(dir.path().join("wide.json"), Vec::from_iter(wide.encode_utf16().flat_map(u16::to_le_bytes)))
        .unwrap();
    write("broken.json", "pay anna".to_owned());

    assert_eq!(handle(dir.path(), api(OPEN).await).await, [""; 0]);

    let result = |name: &str| -> Value {
        assert!(dir.path().join(name).with_extension("json").exists());
        fs::read_to_string(dir.path().join(name).with_extension("result")).unwrap().parse().unwrap()
    };
    assert_eq!(result("done/good")[0]["state"], "verified");
    assert_eq!(result("done/wide")[0]["state"], "verified");
    assert_eq!(result("rejected/mixed")[0]["code"], "amount_above_max");
    assert_eq!(result("rejected/mixed")[1]["state"], "verified");
    assert_eq!(result("rejected/many")[0]["code"], "malformed_json");
    assert_eq!(result("rejected/broken")[0]["code"], "malformed_json");
}

#[tokio::test]
async fn a_half_written_file_and_a_link_are_left_alone() {
    let dir = tempfile::tempdir().unwrap();
    let whole = event("a", json!(5 * KAS)).to_string();
    fs::write(dir.path().join("half.json"), &whole[..30]).unwrap();
    fs::write(dir.path().join("next.tmp"), &whole).unwrap();
    std::os::unix::fs::symlink("next.tmp", dir.path().join("link.json")).unwrap();

    assert_eq!(handle(dir.path(), api(OPEN).await).await.len(), 2);

    assert!(["half.json", "next.tmp", "link.json"].iter().all(|name| dir.path().join(name).exists()));
}

#[tokio::test]
async fn files_of_one_name_outlast_a_halt_and_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    for id in ["a", "b"] {
        fs::write(dir.path().join("today.json"), event(id, json!(5 * KAS)).to_string()).unwrap();
        assert!(!handle(dir.path(), halted(api(OPEN).await).await).await.is_empty());
    }

    handle(dir.path(), api(OPEN).await).await;

    assert_eq!(fs::read_dir(dir.path().join("done")).unwrap().count(), 4);
}

#[tokio::test]
async fn a_subfolder_that_is_a_link_is_not_followed() {
    let (dir, private) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    std::os::unix::fs::symlink(private.path(), dir.path().join("working")).unwrap();
    assert!(Folder::new(dir.path().to_owned(), api(OPEN).await).scan().await.is_err());
}

async fn handle(dir: &Path, api: Api) -> Vec<String> {
    let mut folder = Folder::new(dir.to_owned(), api);
    folder.scan().await.unwrap();
    folder.scan().await.unwrap()
}
