//! Remembers the sources that a group had. The signers pay an id once for each source, so after a source is renamed they
//! would pay its ids again.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Mutex,
};

use igra_crds::{GroupPolicy, PaymentRequest, SignerGroup};

use crate::{fetch::Key, locked, status::payment::was_taken};

/// The sources of the PaymentRequests that each group has taken. The status of a group has its sources too, but a restore
/// from Git brings no status.
#[derive(Default)]
pub(crate) struct SourcesInUse(Mutex<BTreeMap<Key, BTreeSet<String>>>);

impl SourcesInUse {
    pub fn note(&self, request: &PaymentRequest) {
        if was_taken(request) {
            let group = Key::of(request).sibling(&request.spec.group_ref.name);
            locked(&self.0).entry(group).or_default().insert(request.spec.source.clone());
        }
    }

    /// The sources that have taken PaymentRequests, or could have, and that the policy does not have any more.
    pub fn former(&self, group: &SignerGroup, policy: &GroupPolicy) -> BTreeSet<String> {
        let mut names = locked(&self.0).get(&Key::of(group)).cloned().unwrap_or_default();
        names.extend(group.status.iter().flat_map(|status| status.request_sources.clone()));
        names.retain(|name| policy.spec.sources.iter().all(|source| source.name != *name));
        names
    }
}
