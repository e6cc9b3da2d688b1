//! Keeps the descriptor of every reserve that the members have had in force.
//!
//! A reserve can hold funds long after the GroupPolicy has dropped it, and its owners' keys cannot spend without the
//! descriptor. So these files lie beside the numbered backups, and retention never deletes them.

use anyhow::Result;
use igra_api::ReserveStatus;

use crate::backup::{Place, place};

/// Writes each descriptor that is missing or damaged.
pub async fn save(place: &Place, reported: &[&ReserveStatus]) -> Result<()> {
    for reserve in reported.iter().filter_map(|status| status.descriptor.known()) {
        // The name is derived from the content, so a member cannot overwrite the descriptor of another reserve.
        let (name, json) =
            (format!("reserves/{}.json", reserve.address().replace(':', "-")), reserve.to_json());
        let saved = place.get(&name).await?.as_ref().map(place::content_of).transpose()?;
        if saved.as_deref() != Some(json.as_bytes()) {
            place.put(&name, &place::file_with(json)?).await?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use igra_scripts::reserve::Reserve;

    use super::*;
    use crate::backup::saved;

    #[tokio::test]
    async fn a_replaced_reserve_keeps_its_descriptor_and_a_damaged_one_is_written_again() {
        let folder = tempfile::tempdir().unwrap();
        let place = Place::open(folder.path().to_str().unwrap(), "till").unwrap();
        let old = Reserve::parse(include_bytes!("../../../../releases/reserve-1.json")).unwrap();
        let mut parameters = old.parameters().clone();
        parameters.window_daa += 10;
        let new = Reserve::new(parameters).unwrap();
        let status = |reserve: &Reserve| ReserveStatus::new(reserve.clone(), Default::default());
        let path = |reserve: &Reserve| {
            folder.path().join(format!("till/reserves/{}.json", reserve.address().replace(':', "-")))
        };
        let mut misnamed = status(&new);
        misnamed.address = old.address();

        save(&place, &[&status(&old), &status(&new)]).await.unwrap();
        fs::write(path(&new), "{").unwrap();
        save(&place, &[&misnamed]).await.unwrap();
        save(&place, &[]).await.unwrap();

        for reserve in [old, new] {
            assert_eq!(Reserve::parse(&fs::read(path(&reserve)).unwrap()).unwrap(), reserve);
        }
        assert!(saved::names(&place).await.unwrap().is_empty());
    }
}
