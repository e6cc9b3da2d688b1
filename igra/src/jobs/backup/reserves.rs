//! Keeps the descriptor of every reserve that the members have had in force.
//!
//! A reserve can hold funds long after the GroupPolicy has dropped it, and its owners' keys cannot spend without the
//! descriptor. So these files lie beside the numbered backups, and retention never deletes them.

use std::collections::BTreeSet;

use anyhow::Result;
use igra_api::ReserveStatus;

use crate::backup::{BackupLocation, location};

/// Writes each descriptor that is missing or damaged, if `needed` members report it. A dishonest member could otherwise
/// add a permanent file with each backup. Returns the addresses of the skipped reserves.
pub async fn save(
    place: &BackupLocation,
    reported: &[&ReserveStatus],
    needed: usize,
) -> Result<BTreeSet<String>> {
    let mut skipped = BTreeSet::new();
    let descriptors = Vec::from_iter(reported.iter().filter_map(|status| status.descriptor.known()));
    for reserve in &descriptors {
        if descriptors.iter().filter(|other| *other == reserve).count() < needed {
            skipped.insert(reserve.address());
            continue;
        }
        // The name is derived from the content, so a member cannot overwrite the descriptor of another reserve.
        let (name, json) =
            (format!("reserves/{}.json", reserve.address().replace(':', "-")), reserve.to_json());
        let saved = place.get(&name).await?.as_ref().map(location::content_of).transpose()?;
        if saved.as_deref() != Some(json.as_bytes()) {
            place.put(&name, &location::file_with(json)?).await?;
        }
    }
    Ok(skipped)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use igra_scripts::reserve::Reserve;

    use super::*;
    use crate::backup::layout;

    #[tokio::test]
    async fn a_replaced_reserve_keeps_its_descriptor_and_a_damaged_one_is_written_again() {
        let folder = tempfile::tempdir().unwrap();
        let place = BackupLocation::open(folder.path().to_str().unwrap(), "till").unwrap();
        let [old, new] = reserves();
        let path = |reserve: &Reserve| {
            folder.path().join(format!("till/reserves/{}.json", reserve.address().replace(':', "-")))
        };
        let mut misnamed = status(&new);
        misnamed.address = old.address();

        save(&place, &[&status(&old), &status(&new)], 1).await.unwrap();
        fs::write(path(&new), "{").unwrap();
        save(&place, &[&misnamed], 1).await.unwrap();
        save(&place, &[], 1).await.unwrap();

        for reserve in [old, new] {
            assert_eq!(Reserve::parse(&fs::read(path(&reserve)).unwrap()).unwrap(), reserve);
        }
        assert!(layout::names(&place).await.unwrap().is_empty());
    }

    #[tokio::test]
    async fn a_descriptor_that_only_one_member_reports_is_not_saved() {
        let folder = tempfile::tempdir().unwrap();
        let place = BackupLocation::open(folder.path().to_str().unwrap(), "till").unwrap();
        let [real, invented] = reserves();

        let skipped = save(&place, &[&status(&invented), &status(&real), &status(&real)], 2).await.unwrap();

        let files = fs::read_dir(folder.path().join("till/reserves")).unwrap();
        let saved = Vec::from_iter(files.map(|file| fs::read_to_string(file.unwrap().path()).unwrap()));
        assert_eq!(saved, [real.to_json()]);
        assert_eq!(skipped, [invented.address()].into());
    }

    fn reserves() -> [Reserve; 2] {
        let first =
            Reserve::parse(include_bytes!("../../../../releases/formats/0.2/reserve-1.json")).unwrap();
        let mut parameters = first.parameters().clone();
        parameters.window_daa += 10;
        [first, Reserve::new(parameters).unwrap()]
    }

    fn status(reserve: &Reserve) -> ReserveStatus {
        ReserveStatus::new(reserve.clone(), Default::default())
    }
}
