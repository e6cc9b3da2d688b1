//! Keeps our custom resources of one kind from all watched namespaces, and queues them for their controller.

use std::sync::{Arc, Mutex};

use futures::{
    Stream, StreamExt,
    channel::mpsc::{UnboundedSender, unbounded},
};
use kube::{
    Resource, ResourceExt,
    runtime::{
        Predicate, predicates,
        reflector::{ObjectRef, Store, store::Writer},
        watcher::Event,
    },
};

use super::found::Key;
use crate::locked;

/// In this annotation `kubectl apply` keeps a copy of the whole object.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

pub(crate) struct ResourceCache<K: Resource<DynamicType = ()> + Clone + 'static> {
    pub store: Store<K>,
    writer: Mutex<Writer<K>>,
    /// Leads to the controller while this operator is the leader. The controller takes each entry at once and keeps one
    /// for each object, so the channel needs no limit.
    controller: Mutex<UnboundedSender<Key>>,
}

impl<K: Resource<DynamicType = ()> + Clone + 'static> ResourceCache<K> {
    pub(crate) fn new() -> Self {
        let mut writer = Writer::new(());
        // Several watches fill the store. They know when it is complete, and the store does not.
        writer.apply_watcher_event(&Event::InitDone);
        Self { store: writer.as_reader(), writer: Mutex::new(writer), controller: Mutex::new(unbounded().0) }
    }

    pub(crate) fn get(&self, key: &Key) -> Option<Arc<K>> {
        self.store.get(&ObjectRef::new(&key.name).within(&key.namespace))
    }

    /// Keeps an object, or forgets it. Returns whether a user has changed it: a new status does not count.
    pub(crate) fn set(&self, key: &Key, object: Option<K>) -> bool {
        let wish = |object: Arc<K>| {
            (object.uid(), predicates::generation.combine(predicates::annotations).hash_property(&*object))
        };
        let old = self.get(key);
        let event = match (object, &old) {
            (Some(mut object), _) => {
                object.meta_mut().managed_fields = None;
                object.annotations_mut().remove(LAST_APPLIED);
                Event::Apply(object)
            }
            (None, Some(old)) => Event::Delete(K::clone(old)),
            (None, None) => return false,
        };
        locked(&self.writer).apply_watcher_event(&event);
        old.map(wish) != self.get(key).map(wish)
    }

    pub(crate) fn queue(&self, key: Key) {
        // A standby has no controller. It begins with all objects when it becomes the leader.
        let _ = locked(&self.controller).unbounded_send(key);
    }

    /// The work of a new controller: all objects, and then each one that is queued.
    pub(crate) fn open_queue(&self) -> impl Stream<Item = ObjectRef<K>> + use<K> {
        let (sender, receiver) = unbounded();
        *locked(&self.controller) = sender;
        self.store.state().iter().for_each(|object| self.queue(Key::of(&**object)));
        receiver.map(|key| ObjectRef::new(&key.name).within(&key.namespace))
    }
}
