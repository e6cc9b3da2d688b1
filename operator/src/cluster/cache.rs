//! Caches groups, policies, and the objects that groups consist of. When an object changes, its group is queued for a
//! reconcile. A standby fills its caches too, so it can take over at once.

pub(crate) mod found;
pub(crate) mod index;
mod packed;
pub(crate) mod resources;
mod scopes;
mod slim;
pub(crate) mod strict;
mod watch;

use self::{
    found::{FoundGroup, FoundPayment, FoundPolicy, Key},
    index::Index,
    packed::Packed,
};
pub(crate) use self::{resources::ResourceCache, scopes::Scopes, watch::Watch};
use std::{collections::BTreeMap, fmt, sync::Arc, time::Duration};

use k8s_openapi::api::core::v1::Pod;
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{ApiResource, DynamicObject},
    core::{DeserializeGuard, NamespaceResourceScope},
};
use serde::de::DeserializeOwned;
use tokio::{
    task::JoinSet,
    time::{sleep, timeout},
};

use crate::{
    group::{
        build::{GROUP_LABEL, MANAGED_BY, MANAGED_BY_LABEL, MEMBER_LABEL, START_CONFIG, kind::Kind},
        health::poll::Signers,
        labels::API_SERVICE_SUFFIX,
        members::is_seen,
        wallets::Wallets,
    },
    metrics::Metrics,
    payment_request::status::{has_ended, unreadable_has_ended},
};

/// How long a reconcile waits for its own write to arrive in the cache.
const CATCH_UP: Duration = Duration::from_millis(500);

pub(crate) struct Cache {
    pub groups: Arc<ResourceCache<FoundGroup>>,
    pub policies: ResourceCache<FoundPolicy>,
    /// Only the requests that have not ended.
    pub payments: ResourceCache<FoundPayment>,
    pub signers: Signers,
    pub wallets: Wallets,
    /// The groups, by their policy.
    by_policy: Index<Key>,
    /// The API Services that have the name of an earlier group, by the group that has them now.
    inherited: Index<Key>,
    pods: Packed<Pod>,
    objects: BTreeMap<Kind, Packed<DynamicObject>>,
}

/// The watches that fill a cache. They end when this value is dropped.
pub(crate) struct Watches {
    pub cache: Arc<Cache>,
    pub all: Scopes,
    pub tasks: JoinSet<()>,
    metrics: Arc<Metrics>,
}

impl Watches {
    /// Starts the watches of each scope. A scope is a namespace, or `None` for the whole cluster.
    pub(crate) fn start(client: &Client, scopes: &[Option<&str>], metrics: Arc<Metrics>) -> Self {
        let mut this =
            Self { cache: Arc::new(Cache::new()), all: Scopes::default(), tasks: JoinSet::new(), metrics };
        let ours = format!("{MANAGED_BY_LABEL}={MANAGED_BY}");
        for &scope in scopes {
            this.add_ours("SignerGroup", client, scope, Cache::keep_group);
            this.add_ours("GroupPolicy", client, scope, Cache::keep_policy);
            this.add_ours("PaymentRequest", client, scope, Cache::keep_payment);
            this.add("Pod", scope, api(client, scope), GROUP_LABEL, Cache::keep_pod);
            for kind in Kind::ALL {
                let api = dynamic_api(client, scope, &kind.api_resource());
                this.add(kind.as_str(), scope, api, &ours, move |cache, key, object| {
                    cache.keep_object(kind, key, object)
                });
            }
        }
        this
    }

    /// Watches one of our custom resources.
    fn add_ours<K>(
        &mut self,
        kind: &'static str,
        client: &Client,
        scope: Option<&str>,
        keep: fn(&Cache, Key, Option<DeserializeGuard<K>>),
    ) where
        K: Resource<DynamicType = ()> + DeserializeOwned + 'static,
    {
        let api = dynamic_api(client, scope, &ApiResource::erase::<K>(&()));
        self.add(kind, scope, api, "", move |cache, key, object| keep(cache, key, object.map(strict::read)));
    }

    fn add<K>(
        &mut self,
        kind: &'static str,
        scope: Option<&str>,
        api: Api<K>,
        labels: &str,
        keep: impl Fn(&Cache, Key, Option<K>) + Send + 'static,
    ) where
        K: Resource + Clone + DeserializeOwned + fmt::Debug + Send + 'static,
    {
        let (watch, cache) = (Watch::new(kind), self.cache.clone());
        self.all.add(scope, watch.clone());
        self.tasks.spawn(
            watch.run(api, labels.to_owned(), self.metrics.clone(), move |key, object| {
                keep(&cache, key, object)
            }),
        );
    }
}

impl Cache {
    fn new() -> Self {
        let groups = Arc::new(ResourceCache::new());
        Self {
            signers: Signers::new(groups.clone()),
            groups,
            policies: ResourceCache::new(),
            payments: ResourceCache::new(),
            wallets: Wallets::default(),
            by_policy: Index::default(),
            inherited: Index::default(),
            pods: Packed::new(),
            objects: Kind::ALL.into_iter().map(|kind| (kind, Packed::new())).collect(),
        }
    }

    /// The groups that name this policy, also those that cannot be read.
    pub(crate) fn users_of(&self, policy: &Key) -> Vec<Arc<FoundGroup>> {
        self.by_policy.with(policy).iter().filter_map(|group| self.groups.get(group)).collect()
    }

    /// The group's pods by member. If a member has two pods, it is the younger one.
    pub(crate) fn pods(&self, group: &Key) -> BTreeMap<String, Pod> {
        let mut pods = self.pods.all_of(group);
        pods.sort_by_key(|pod| pod.metadata.creation_timestamp.clone());
        pods.into_iter().filter_map(|pod| Some((pod.labels().get(MEMBER_LABEL)?.clone(), pod))).collect()
    }

    pub(crate) fn pod(&self, key: &Key) -> Option<Pod> {
        self.pods.get(key)
    }

    /// The StatefulSets of the group's members, without those of its companions.
    pub(crate) fn member_sets(&self, group: &Key) -> Vec<DynamicObject> {
        let mut sets = self.objects(Kind::StatefulSet, group);
        sets.retain(|set| set.labels().contains_key(MEMBER_LABEL));
        sets
    }

    /// Whether a signer of the group started from this ConfigMap, or may still do so.
    pub(crate) fn is_start_config(&self, map: &str, group: &Key) -> bool {
        let started = |pod: &Pod| pod.annotations().get(START_CONFIG).is_some_and(|name| name == map);
        // Until its controller has seen the newest template, a StatefulSet may make a pod from an older one.
        let may_start = |set: &DynamicObject| {
            !is_seen(set) || set.data["spec"]["template"]["metadata"]["annotations"][START_CONFIG] == map
        };
        self.pods.all_of(group).iter().any(started) || self.member_sets(group).iter().any(may_start)
    }

    pub(crate) fn object(&self, kind: Kind, key: &Key) -> Option<DynamicObject> {
        self.objects[&kind].get(key)
    }

    pub(crate) fn version(&self, kind: Kind, key: &Key) -> Option<String> {
        self.objects[&kind].version(key)
    }

    /// All objects of a kind that have the group's label.
    pub(crate) fn objects(&self, kind: Kind, group: &Key) -> Vec<DynamicObject> {
        self.objects[&kind].all_of(group)
    }

    /// The keys of these objects, which are quicker to get, and of the Services that the group has inherited.
    pub(crate) fn keys(&self, kind: Kind, group: &Key) -> Vec<Key> {
        let mut keys = self.objects[&kind].keys_of(group);
        if kind == Kind::Service {
            keys.extend(self.inherited.with(group));
        }
        keys
    }

    fn keep_group(&self, key: Key, group: Option<FoundGroup>) {
        // A reconcile that finds the group must find its wallet too.
        self.wallets.note(&key, group.as_ref());
        let policy = || Some(key.sibling(&policy_of(&*self.groups.get(&key)?)?));
        let before = policy();
        self.by_policy.set(&key, group.as_ref().and_then(policy_of).map(|name| key.sibling(&name)));
        if self.groups.set(&key, group) {
            self.groups.queue(key.clone());
        }
        // The status of a policy says whether its groups enforce it.
        before.into_iter().chain(policy()).for_each(|policy| self.policies.queue(policy));
    }

    fn keep_policy(&self, key: Key, policy: Option<FoundPolicy>) {
        if self.policies.set(&key, policy) {
            self.users_of(&key).iter().for_each(|group| self.groups.queue(Key::of(&**group)));
            self.policies.queue(key);
        }
    }

    fn keep_payment(&self, key: Key, payment: Option<FoundPayment>) {
        let is_open = |found: &FoundPayment| !found.0.as_ref().map_or_else(unreadable_has_ended, has_ended);
        if self.payments.set(&key, payment.filter(is_open)) {
            self.payments.queue(key);
        }
    }

    fn keep_pod(&self, key: Key, pod: Option<Pod>) {
        self.signers.note(&key, pod.as_ref());
        let groups = self.pods.set(&key, pod.map(slim::pod).as_ref());
        groups.into_iter().for_each(|group| self.groups.queue(group));
    }

    fn keep_object(&self, kind: Kind, key: Key, object: Option<DynamicObject>) {
        let holder = object.as_ref().and_then(|object| Some(key.sibling(object.labels().get(GROUP_LABEL)?)));
        let mut groups = self.objects[&kind].set(&key, object.map(slim::object).as_ref());
        if kind == Kind::Service
            && let Some(first) = key.name.strip_suffix(API_SERVICE_SUFFIX)
        {
            self.inherited.set(&key, holder.filter(|holder| holder.name != first));
            // The first group creates its Service again when a successor gives it up.
            groups.extend(Some(key.sibling(first)).filter(|first| !groups.contains(first)));
        }
        groups.into_iter().for_each(|group| self.groups.queue(group));
    }
}

fn policy_of(group: &FoundGroup) -> Option<String> {
    group.0.as_ref().map_or_else(strict::policy_of, |group| Some(group.spec.policy_ref.name.clone()))
}

/// Waits a short time until a cache shows our own write. Otherwise the next reconcile would decide by the older object.
pub(crate) async fn catch_up(has_arrived: impl Fn() -> bool) {
    let arrival = async {
        while !has_arrived() {
            sleep(Duration::from_millis(2)).await;
        }
    };
    // A watch that is late must not stop the work.
    let _ = timeout(CATCH_UP, arrival).await;
}

pub(crate) fn api<K: Resource<DynamicType = (), Scope = NamespaceResourceScope>>(
    client: &Client,
    scope: Option<&str>,
) -> Api<K> {
    scope.map_or_else(|| Api::all(client.clone()), |namespace| Api::namespaced(client.clone(), namespace))
}

pub(crate) fn dynamic_api(client: &Client, scope: Option<&str>, kind: &ApiResource) -> Api<DynamicObject> {
    match scope {
        Some(namespace) => Api::namespaced_with(client.clone(), namespace, kind),
        None => Api::all_with(client.clone(), kind),
    }
}
