//! Tests that copies of key backups could recover the group as it is now. The keys stay in this process.

use std::path::{Path, PathBuf};

use igra_config::Owners;
use igra_crds::checklist::{Id, Item, Settings};
use igra_keys::{Backup, PublicWallet};

use crate::{
    keys::{Passphrase, member, secret_name},
    terminal::in_words,
};

const NEWEST: &str = "replace this copy with the newest one";

/// One item for each key backup in this file or directory.
pub fn items(group: &str, settings: &Settings<'_>, place: &Path, passphrase: &Passphrase) -> Vec<Item> {
    let (files, lacking) = if place.is_dir() {
        files_in(group, settings, place)
    } else {
        (vec![place.to_owned()], String::new())
    };
    if files.is_empty() {
        let message = format!("{} has no file {group}-MEMBER.yaml", place.display());
        return vec![Id::KeyBackup.unmet(message, "pass the key backup's file with --keys")];
    }
    let item = |file: &PathBuf| match test(settings, file, passphrase) {
        Ok(member) => Id::KeyBackup
            .met(format!("{} is a complete and current copy for {member}{lacking}", file.display())),
        Err((message, fix)) => Id::KeyBackup.unmet(format!("{}: {message}", file.display()), fix),
    };
    files.iter().map(item).collect()
}

/// The key backups in a directory, and a remark on the members without one. Other people may hold those.
fn files_in(group: &str, settings: &Settings<'_>, folder: &Path) -> (Vec<PathBuf>, String) {
    let file = |member: &str| folder.join(format!("{}.yaml", secret_name(group, member)));
    let names = settings.group.members.iter().map(|member| member.name.as_str());
    let (found, lacking): (Vec<_>, Vec<_>) = names.partition(|member| file(member).exists());
    let remark = match lacking.is_empty() {
        true => String::new(),
        false => format!("; the directory has no key backup of {}", lacking.join(", ")),
    };
    (found.into_iter().map(file).collect(), remark)
}

/// Returns the member's name, or what is wrong and the fix.
fn test(
    settings: &Settings<'_>,
    file: &Path,
    passphrase: &Passphrase,
) -> Result<String, (String, &'static str)> {
    let fail = |message: &str, fix| Err((message.to_owned(), fix));
    let backup = Backup::read(file).map_err(|error| (in_words(&error.into()), "use another copy"))?;
    let member = settings.group.members.iter().find(|it| {
        (&it.name, &it.public_key, &it.transport_id)
            == (&backup.member, &backup.public_key, &backup.transport_id)
    });
    let Some(member) = member.filter(|_| backup.network == settings.wallet.network()) else {
        return fail("it has the keys of no member of this group", "find the key backup of this group");
    };
    let secrets = member::open(&backup, passphrase)
        .map_err(|error| (in_words(&error), "use the right passphrase, or another copy"))?;
    if !backup.is_encrypted() {
        return fail("it is not encrypted", "use such a key backup only for tests");
    }
    if !backup.wallet.as_ref().is_some_and(|wallet| describes(wallet, settings)) {
        return fail(
            "it lacks the public keys of all members, without which it cannot recover the funds",
            "run the group's `igra init` command with this key backup, which completes it",
        );
    }
    if secrets.signing().owners() != settings.owners.as_ref().map(Owners::hash) {
        return fail("its key is not pinned to the policy's owners, so it can bypass them", NEWEST);
    }
    if member.local.as_ref().is_some_and(|local| local.vault.is_some()) && !backup.wrapped {
        return fail("it predates `igra keys wrap`, so a restore may store the keys unwrapped", NEWEST);
    }
    Ok(backup.member)
}

fn describes(wallet: &PublicWallet, settings: &Settings<'_>) -> bool {
    let (members, address) = (&settings.group.members, settings.wallet.wallet().address().to_string());
    (wallet.address == address && wallet.threshold == settings.group.threshold)
        && wallet.members.len() == members.len()
        && members.iter().all(|member| wallet.members.iter().any(|it| it.public_key == member.public_key))
}
