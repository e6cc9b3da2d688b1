//! Finds objects by a value that they have, so that a reconcile never has to look at all groups.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Mutex,
};

use super::found::Key;
use crate::locked;

/// Each object has at most one value. Several objects may have the same.
pub(crate) struct Index<V>(Mutex<Entries<V>>);

struct Entries<V> {
    by_object: BTreeMap<Key, V>,
    by_value: BTreeSet<(V, Key)>,
}

impl<V: Clone + Ord> Index<V> {
    /// Replaces the value of an object. `None` removes the object.
    pub(crate) fn set(&self, key: &Key, value: Option<V>) {
        let mut entries = locked(&self.0);
        if let Some(old) = entries.by_object.remove(key) {
            entries.by_value.remove(&(old, key.clone()));
        }
        if let Some(value) = value {
            entries.by_object.insert(key.clone(), value.clone());
            entries.by_value.insert((value, key.clone()));
        }
    }

    pub(crate) fn with(&self, value: &V) -> Vec<Key> {
        let entries = locked(&self.0);
        let from_first = entries.by_value.range((value.clone(), Key::new("", ""))..);
        from_first.take_while(|(found, _)| found == value).map(|(_, key)| key.clone()).collect()
    }
}

impl<V> Default for Index<V> {
    fn default() -> Self {
        Self(Mutex::new(Entries { by_object: BTreeMap::new(), by_value: BTreeSet::new() }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_object_is_found_only_by_its_last_value() {
        let (index, key) = (Index::default(), |name| Key::new("money", name));
        for (name, value) in [("a", Some(1)), ("b", Some(1)), ("c", Some(1)), ("b", Some(2)), ("c", None)] {
            index.set(&key(name), value);
        }

        assert_eq!([0, 1, 2].map(|value| index.with(&value)), [vec![], vec![key("a")], vec![key("b")]]);
    }
}
