//! Deletes the backups that a new one replaces.

use std::{num::NonZeroUsize, time::Duration};

use anyhow::Result;

use crate::backup::{About, BackupLocation, Description, base, layout};

/// `names` are the backups before `new`, the newest first.
pub async fn delete(
    place: &BackupLocation,
    names: &[String],
    new: &About,
    keep: NonZeroUsize,
    every: Option<Duration>,
) -> Result<()> {
    // A differential backup has not read its base, so it replaces only the backups that need that base too.
    let base = new.base.as_ref().map(|base| &base.name);
    let replaced = &names[..names.iter().take_while(|old| Some(*old) != base).count()];
    for name in surplus(names, keep, every, new.time).filter(|old| replaced.contains(old)) {
        layout::delete(place, name).await?;
    }
    if base.is_none() {
        delete_unused_copies(place).await?;
    }
    Ok(())
}

/// The backups that a new one makes needless. The first backup of each hour stays for its time, because changes,
/// restarts and retries come faster than the interval, and would otherwise push out the old backups.
fn surplus(
    names: &[String],
    keep: NonZeroUsize,
    every: Option<Duration>,
    now: u64,
) -> impl Iterator<Item = &String> {
    let kept_since = every.map(|every| now.saturating_sub(every.as_secs().saturating_mul(keep.get() as u64)));
    let period = every.map_or(1, |every| every.as_secs().clamp(1, 3_600));
    let slot = move |at: usize| Some(layout::time_of(names.get(at)?)? / period);
    let is_needless = move |at: &usize| {
        kept_since.is_none() || layout::time_of(&names[*at]) <= kept_since || slot(*at) == slot(at + 1)
    };
    (keep.get() - 1..names.len()).filter(is_needless).map(move |at| &names[at])
}

/// Deletes the second copies that belong to no backup, and that no backup builds on.
async fn delete_unused_copies(place: &BackupLocation) -> Result<()> {
    let (mut unused, names) = (base::copied(place).await?, layout::names(place).await?);
    unused.retain(|copy| !names.contains(copy));
    for name in names.iter().rev() {
        if unused.is_empty() {
            break;
        }
        let base = Description::unverified(place, name).await?.and_then(|it| it.about.base);
        unused.retain(|copy| base.as_ref().is_none_or(|base| base.name != *copy));
    }
    for copy in unused {
        base::delete_copy(place, &copy).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frequent_backups_do_not_push_out_the_first_of_each_hour() {
        let names = [
            "4-19700101T025900.000Z",
            "3-19700101T025800.000Z",
            "2-19700101T020000.000Z",
            "1-19700101T010000.500Z",
        ]
        .map(str::to_owned);
        let deleted = |every| {
            String::from_iter(
                surplus(&names, NonZeroUsize::new(2).unwrap(), every, 3 * 3_600).map(|it| &it[..1]),
            )
        };
        let hours = |count: u64| Some(Duration::from_secs(count * 3_600));

        assert_eq!([None, hours(1), hours(1_000)].map(deleted), ["321", "31", "3"]);
    }
}
