//! Applies the production checklist to a new mainnet group. A wallet that may already have funds is never held back.

use igra_crds::{
    ConditionStatus, ConditionType, GroupPolicy, RECOVERED, Reason, SignerGroup,
    checklist::{Item, ItemStatus, Settings},
};
use igra_group::{Group, Network};
use kube::ResourceExt;

use super::Problem;

const RULE: &str = "a new mainnet group starts only if it meets the following items, or lists them here. For a \
                    wallet that has run before, use igra recover, or set the annotation igra.dev/recovered";

/// `has_objects` tells whether a member has a StatefulSet or a PVC.
pub(crate) fn check(
    object: &SignerGroup,
    wallet: &Group,
    policy: &GroupPolicy,
    has_objects: impl Fn() -> bool,
) -> Result<(), Vec<Problem>> {
    let has_run = object.status.iter().any(|status| status.has(ConditionType::Valid, ConditionStatus::True))
        || object.annotations().contains_key(RECOVERED)
        || object.spec.predecessor.is_some();
    if wallet.network() != Network::Mainnet || has_run || has_objects() {
        return Ok(());
    }
    let problem = |field: String, what: String| Problem { field, what, reason: Reason::UnsafeForMainnet };
    let of_item = |Item { id, message, fix, status: _ }| {
        problem(id.to_string(), format!("{message} ({})", fix.unwrap_or_default()))
    };
    let unmet = Settings::new(&object.spec, wallet, &policy.spec).with_status(ItemStatus::Unmet);
    if unmet.is_empty() {
        return Ok(());
    }
    let rule = problem("spec.acceptedRisks".to_owned(), RULE.to_owned());
    Err([rule].into_iter().chain(unmet.into_iter().map(of_item)).collect())
}
