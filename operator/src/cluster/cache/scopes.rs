//! Decides which watches the operator has to wait for.
//!
//! The operator's permissions in a namespace are deleted with it. That must not stop the groups of other namespaces.

use std::{collections::BTreeMap, sync::Arc};

use super::Watch;

/// The watches of each namespace, or under `None` those of the whole cluster. The first one is that of the groups.
#[derive(Default)]
pub(crate) struct Scopes(BTreeMap<Option<String>, Vec<Arc<Watch>>>);

impl Scopes {
    pub(crate) fn add(&mut self, scope: Option<&str>, watch: Arc<Watch>) {
        self.0.entry(scope.map(str::to_owned)).or_default().push(watch);
    }

    /// All watches, except those of namespaces whose groups the operator may not see.
    pub(crate) fn open(&self) -> impl Iterator<Item = &Arc<Watch>> {
        let is_closed = |namespace: &Option<String>, watches: &[Arc<Watch>]| {
            namespace.is_some() && watches.first().is_some_and(|groups| groups.is_forbidden())
        };
        self.0
            .iter()
            .filter(move |(namespace, watches)| !is_closed(namespace, watches))
            .flat_map(|(_, all)| all)
    }

    pub(crate) fn are_filled(&self) -> bool {
        self.open().all(|watch| watch.is_filled())
    }

    /// When the permissions in a namespace come back, its caches are filled one after the other.
    pub(crate) fn are_filled_in(&self, namespace: Option<String>) -> bool {
        self.0.get(&namespace).is_none_or(|watches| watches.iter().all(|watch| watch.is_filled()))
    }
}
