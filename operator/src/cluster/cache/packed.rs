//! Keeps objects as compressed JSON. As Rust values they would take many times the memory, and a reconcile reads only
//! the few objects of one group.

use std::{
    collections::BTreeMap,
    marker::PhantomData,
    sync::{Arc, Mutex},
};

use kube::{Resource, ResourceExt};
use miniz_oxide::{deflate::compress_to_vec, inflate::decompress_to_vec};
use serde::{Serialize, de::DeserializeOwned};

use super::found::Key;
use crate::{group::build::GROUP_LABEL, locked};

const COMPRESSION_LEVEL: u8 = 6;

pub(super) struct Packed<K> {
    entries: Mutex<BTreeMap<Key, Entry>>,
    kind: PhantomData<K>,
}

struct Entry {
    group: Box<str>,
    version: Box<str>,
    bytes: Arc<[u8]>,
}

impl<K: Resource + Serialize + DeserializeOwned> Packed<K> {
    pub(super) fn new() -> Self {
        Self { entries: Mutex::default(), kind: PhantomData }
    }

    /// Keeps an object, or forgets it. Returns the group to which it belongs, and the one to which it belonged.
    pub(super) fn set(&self, key: &Key, object: Option<&K>) -> Vec<Key> {
        let group = |entry: &Entry| Key::new(&key.namespace, &entry.group);
        let entry = object.map(pack);
        let new = entry.as_ref().map(group);
        let old = match entry {
            Some(entry) => locked(&self.entries).insert(key.clone(), entry),
            None => locked(&self.entries).remove(key),
        };
        let mut groups: Vec<Key> = new.into_iter().chain(old.as_ref().map(group)).collect();
        groups.dedup();
        groups
    }

    pub(super) fn get(&self, key: &Key) -> Option<K> {
        let bytes = locked(&self.entries).get(key)?.bytes.clone();
        let json = decompress_to_vec(&bytes).expect("the cache has compressed these bytes itself");
        Some(serde_json::from_slice(&json).expect("the cache has written this JSON itself"))
    }

    pub(super) fn version(&self, key: &Key) -> Option<String> {
        locked(&self.entries).get(key).map(|entry| entry.version.to_string())
    }

    /// The objects with a group's label. Their names begin with the group's name.
    pub(super) fn keys_of(&self, group: &Key) -> Vec<Key> {
        let entries = locked(&self.entries);
        // A slash sorts after a dash and a dot, and before digits and letters. So `g1` does not look at `g10`.
        let named = entries.range(group.clone()..group.sibling(&format!("{}/", group.name)));
        named.filter(|(_, entry)| *entry.group == group.name).map(|(key, _)| key.clone()).collect()
    }

    pub(super) fn all_of(&self, group: &Key) -> Vec<K> {
        self.keys_of(group).iter().filter_map(|key| self.get(key)).collect()
    }
}

fn pack<K: Resource + Serialize>(object: &K) -> Entry {
    let json = serde_json::to_vec(object).expect("a Kubernetes object is JSON");
    Entry {
        group: object.labels().get(GROUP_LABEL).map_or("", String::as_str).into(),
        version: object.resource_version().unwrap_or_default().into(),
        bytes: compress_to_vec(&json, COMPRESSION_LEVEL).into(),
    }
}
