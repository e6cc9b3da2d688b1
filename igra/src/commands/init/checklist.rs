//! Refuses a mainnet group that would fail `igra check`, and advises on what Igra cannot supply.

use anyhow::{Result, bail};
use igra_config::Owners;
use igra_crds::{
    GroupPolicy, SignerGroup,
    checklist::{Id, Item, ItemStatus, Settings},
    convert::group_of,
};
use igra_keys::MemberSecrets;

use super::Init;
use crate::{checklist::table, keys::Joined};

impl Init {
    /// Judges the group that these arguments would create, before it has any keys.
    pub(super) fn refuse_unmet_arguments(
        &self,
        joined: Option<&[Joined]>,
        owners: Option<&Owners>,
    ) -> Result<()> {
        if !self.is_production() {
            return Ok(());
        }
        let stand_ins = self.stand_ins()?;
        let group = self.group(joined.unwrap_or(&stand_ins))?;
        let key = MemberSecrets::generate(self.network()).public_key()?.to_string();
        let creator = self.is_creator_owner.then(|| self.sole_owner(&key)).transpose()?;
        self.refuse_unmet(&group, &self.policy_with(&group, &key)?, owners.or(creator.as_ref()))
    }

    /// A successor may lack what its predecessor lacks, because nothing must delay a move.
    pub(super) fn refuse_unmet(
        &self,
        group: &SignerGroup,
        policy: &GroupPolicy,
        owners: Option<&Owners>,
    ) -> Result<()> {
        // The API server says why a group is not valid.
        let Some(wallet) = group_of(&group.spec).filter(|_| self.is_production()) else { return Ok(()) };
        let settings =
            Settings { owners: owners.cloned(), ..Settings::new(&group.spec, &wallet, &policy.spec) };
        let mut unmet = settings.with_status(ItemStatus::Unmet);
        unmet.retain(|item| !self.old.iter().any(|old| old.lacks(item.id)));
        if unmet.is_empty() {
            return Ok(());
        }
        let names =
            Vec::from_iter(self.accept.iter().chain(unmet.iter().map(|it| &it.id)).map(Id::to_string));
        eprint!("{}", table(&Vec::from_iter(unmet.into_iter().map(in_terms_of_flags))));
        bail!(
            "{} was not created, because it would fail these items of `igra check`. Fix them, or accept their \
             risk with --accept {}",
            self.name,
            names.join(",")
        )
    }

    pub(super) fn print_advice(&self, group: &SignerGroup, owners: Option<&Owners>) {
        let Some(wallet) = group_of(&group.spec).filter(|_| self.is_production()) else { return };
        // No warning depends on the policy's rules.
        let settings =
            Settings { owners: owners.cloned(), ..Settings::new(&group.spec, &wallet, &Default::default()) };
        println!(
            "\nBefore the wallet holds much, name the signer's image by its digest, and resolve each warning of igra check."
        );
        print!("{}", table(&settings.with_status(ItemStatus::Warning)));
    }
}

fn in_terms_of_flags(item: Item) -> Item {
    let fix = match item.id {
        Id::GroupSize => "pass four members and --threshold 3",
        Id::SharedNodes => "pass --node MEMBER=grpc://HOST:PORT for each member, or only --dir",
        Id::Backups => "pass --bucket s3://BUCKET/PREFIX and --bucket-env FILE",
        Id::Owners => {
            "a key gets its owners when it is created: pass --owners with a new group name, or accept this item and see \
             docs/guides/require-signed-policies.md"
        }
        _ => return item,
    };
    Item { fix: Some(fix.to_owned()), ..item }
}
