//! Names of release 8ba3da8 that have other names now.

use std::collections::BTreeMap;

use igra_crds::{Reason, SignerGroupStatus};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use crate::group::{
    build::{Intent, TEMPLATE, claim, claim_name, live_config_name},
    quantity::is_larger,
    status::events::has_changed,
    validate::{Storage, ValidGroup},
};

/// The annotation of a pod that changes with its settings.
#[deprecated(note = "use `TEMPLATE`")]
pub const CONFIG_HASH: &str = TEMPLATE;

/// The same as [`live_config_name`].
#[deprecated(note = "use `live_config_name`")]
pub fn config_name(group: &str, member: &str) -> String {
    live_config_name(group, member)
}

/// The claims of all local members. `sizes` has those of the claims that exist, which cannot shrink.
#[deprecated(note = "use `claim`")]
pub fn claims(group: &ValidGroup, sizes: &BTreeMap<String, String>) -> Vec<Intent> {
    let claims = group.local_members().map(|(member, local)| {
        let existing = sizes.get(&claim_name(&group.name, &member.name));
        let size =
            existing.filter(|size| is_larger(size, &local.storage.size)).unwrap_or(&local.storage.size);
        claim(group, member, &Storage { size: size.clone(), ..local.storage.clone() })
    });
    claims.collect()
}

/// The conditions whose status or reason has changed. For a new group, the usual ones are left out.
#[deprecated(note = "use `events`")]
pub fn transitions<'a>(old: Option<&SignerGroupStatus>, new: &'a SignerGroupStatus) -> Vec<&'a Condition> {
    let old = old.map(|old| old.conditions.as_slice()).unwrap_or_default();
    let is_usual = |new: &Condition| old.is_empty() && new.reason == Reason::UpToDate.as_ref();
    new.conditions.iter().filter(|new| has_changed(new, old) && !is_usual(new)).collect()
}
