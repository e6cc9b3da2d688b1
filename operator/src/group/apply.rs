//! Writes a group's objects to the cluster: applies those that differ, and deletes those that are no longer needed.

use std::collections::BTreeMap;

use igra_crds::role::Role;
use k8s_openapi::{
    api::core::v1::Pod,
    apimachinery::pkg::apis::meta::v1::{ObjectMeta, OwnerReference},
};
use kube::{
    Api, Client, ResourceExt,
    api::{DeleteParams, DynamicObject, EvictParams, ListParams, Patch, PatchParams, Preconditions},
};
use serde_json::Value;

use crate::{
    Class, Error, FIELD_MANAGER,
    cluster::cache::{Cache, catch_up, found::Key},
    context::Operator,
    group::{
        build::{ADOPT, GROUP_LABEL, Intent, MANAGED_BY, MANAGED_BY_LABEL, kind::Kind},
        differ,
        labels::API_SERVICE_SUFFIX,
        restored,
        validate::ValidGroup,
    },
    metrics::Metrics,
};

#[derive(Clone, Debug, PartialEq)]
pub struct Applied {
    /// The UID that the API server gave the object. That of a claim is the id of the member's volume.
    pub uid: String,
    /// The first field that still differs after the apply, because an apply does not undo another manager's change.
    pub foreign: Option<String>,
    /// Whether somebody has added to the pods of a StatefulSet. No member may be restarted with that.
    pub has_foreign_pod_field: bool,
    /// Whether the object has changed.
    pub written: bool,
}

pub(crate) struct Applier<'a> {
    pub client: &'a Client,
    pub cache: &'a Cache,
    pub metrics: &'a Metrics,
    pub group: &'a ValidGroup,
}

impl Applier<'_> {
    /// Makes the object equal to the intent. If it is equal already, no request is sent.
    pub(crate) async fn apply(&self, intent: &Intent) -> Result<Applied, Error> {
        if self.cache.version(intent.kind, &self.key().sibling(&intent.name)).is_none() {
            // No object has this version, so the request can create one but never takes one over. That saves asking first.
            let mut only_new = intent.object.clone();
            only_new["metadata"]["resourceVersion"] = "1".into();
            match self.write(intent, &only_new).await {
                Err(error) if error.class() != Class::Transient => {
                    tracing::debug!(%error, "the object may exist")
                }
                created => return created,
            }
        }
        self.apply_over(intent, self.find(intent.kind, &intent.name).await?.as_ref()).await
    }

    /// The object of this name, if there is one. Fails if it belongs to somebody else, because an apply would take it over.
    pub(crate) async fn find(&self, kind: Kind, name: &str) -> Result<Option<DynamicObject>, Error> {
        // The cache has only objects with our label.
        let found = match self.cache.object(kind, &self.key().sibling(name)) {
            Some(cached) => Some(cached),
            None => {
                request(format!("could not look up {} {name}", kind.as_str()), self.api(kind).get_opt(name))
                    .await?
            }
        };
        match found {
            Some(live) if !self.may_write(kind, &live) => {
                Err(Error::ForeignOwner { kind, name: name.to_owned() })
            }
            found => Ok(found),
        }
    }

    /// Like [`Self::apply`], for a caller that has the answer of [`Self::find`] already.
    pub(crate) async fn apply_over(
        &self,
        intent: &Intent,
        live: Option<&DynamicObject>,
    ) -> Result<Applied, Error> {
        let Some(live) = live else { return self.write(intent, &intent.object).await };
        let live_json = as_json(intent.kind, live);
        if restored::is_restored(&live_json) {
            match self.take_back(intent).await {
                // The admission policy refuses what the restore has brought. It is reported below.
                Err(error) if error.class() == Class::Invalid => {}
                taken => return taken,
            }
        }
        let added = differ::foreign_pod_field(&intent.object, &live_json);
        let unchanged = Applied {
            uid: live.uid().unwrap_or_default(),
            has_foreign_pod_field: added.is_some(),
            foreign: added,
            written: false,
        };
        if differ::is_applied(&intent.object, &live_json) {
            return Ok(unchanged);
        }
        match self.write(intent, &intent.object).await {
            // The admission policy refuses the field that somebody added. Naming that field helps more than the refusal.
            Err(error) if unchanged.has_foreign_pod_field && error.class() == Class::Invalid => Ok(unchanged),
            written => written,
        }
    }

    /// Deletes objects that have the group's label, are owned by this group and are not wanted any more. Claims have no
    /// owner, so they are never deleted. The settings from which a pod started stay as long as the pod, because it needs
    /// them when it restarts by itself.
    ///
    /// It looks only at the objects of one companion, or with `None` at all others.
    pub(crate) async fn prune(&self, companion: Option<Role>, wanted: &[Intent]) -> Vec<Error> {
        let is_in_scope = |key: &Key| Role::of_object(&self.group.name, &key.name) == companion;
        let mut errors = Vec::new();
        for kind in Kind::ALL.into_iter().filter(|kind| kind.is_owned()) {
            for key in self.cache.keys(kind, &self.key()).into_iter().filter(is_in_scope) {
                let is_wanted = wanted.iter().any(|intent| intent.kind == kind && intent.name == key.name)
                    || companion.is_none()
                        && kind == Kind::ConfigMap
                        && self.cache.is_start_config(&key.name, &self.key());
                if !is_wanted
                    && let Some(object) = self.cache.object(kind, &key)
                    && self.owns(&object)
                    && object.metadata.deletion_timestamp.is_none()
                {
                    errors.extend(self.delete(kind, &key.name, &object).await.err());
                }
            }
        }
        errors
    }

    /// Whether this is the group's API Service, and a successor has taken it over.
    pub(crate) fn is_handed_over(&self, intent: &Intent) -> bool {
        if intent.kind != Kind::Service || !intent.name.ends_with(API_SERVICE_SUFFIX) {
            return false;
        }
        let live = self.cache.object(intent.kind, &self.key().sibling(&intent.name));
        let own = &self.group.owner;
        live.as_ref()
            .and_then(controller)
            .is_some_and(|owner| owner.kind == own.kind && owner.name != own.name)
    }

    async fn take_back(&self, intent: &Intent) -> Result<Applied, Error> {
        let (api, name) = (self.api(intent.kind), &intent.name);
        let what = || format!("could not take ownership of the restored {} {name}", intent.kind.as_str());
        // The cache lacks most of the managed fields.
        let whole = request(what(), api.get(name)).await?;
        let patch = Patch::Merge(restored::takeover(&as_json(intent.kind, &whole)));
        request(what(), api.patch(name, &PatchParams::default(), &patch)).await?;
        self.write(intent, &intent.object).await
    }

    async fn write(&self, intent: &Intent, body: &Value) -> Result<Applied, Error> {
        let parameters = PatchParams::apply(FIELD_MANAGER).force();
        let patch = Patch::Apply(body);
        let what = format!("could not apply {} {}", intent.kind.as_str(), intent.name);
        let key = self.key().sibling(&intent.name);
        let before = self.cache.version(intent.kind, &key);
        let written = request(what, self.api(intent.kind).patch(&intent.name, &parameters, &patch)).await?;
        let is_changed = written.metadata.resource_version != before;
        catch_up(|| !is_changed || self.cache.version(intent.kind, &key) != before).await;
        self.metrics.write(intent.kind);
        tracing::info!(group = %self.group.name, namespace = %self.group.namespace, kind = intent.kind.as_str(), name = %intent.name, "applied");
        let (wanted, found) = (&intent.object, as_json(intent.kind, &written));
        let added = differ::foreign_pod_field(wanted, &found);
        Ok(Applied {
            uid: written.uid().unwrap_or_default(),
            has_foreign_pod_field: added.is_some(),
            foreign: added.or_else(|| differ::first_difference(wanted, &found)),
            written: is_changed,
        })
    }

    /// Has a member's pod replaced, if the group's pods are still those by which the rollout decided. The group's disruption
    /// budget may forbid that, and then it is tried again later.
    pub(crate) async fn evict(&self, member: &str, pods: &BTreeMap<String, Pod>) -> Result<(), Error> {
        let Some(pod) = pods.get(member) else { return Ok(()) };
        let api: Api<Pod> = Api::namespaced(self.client.clone(), &self.group.namespace);
        for known in pods.values() {
            // The API server looks a name up, but scans the whole namespace for a label.
            let by_name = ListParams::default().fields(&format!("metadata.name={}", known.name_any()));
            let live =
                request("could not list the group's pods".to_owned(), api.list_metadata(&by_name)).await?;
            if live.iter().all(|live| live.resource_version() != known.resource_version()) {
                return Ok(());
            }
        }
        self.evict_pod(pod, None).await
    }

    /// Has this pod replaced, but not a later one with the same name.
    pub(crate) async fn evict_pod(&self, pod: &Pod, grace_period_seconds: Option<u32>) -> Result<(), Error> {
        let (name, namespace) = (pod.name_any(), &self.group.namespace);
        let same = Preconditions { uid: pod.metadata.uid.clone(), resource_version: None };
        let options =
            DeleteParams { preconditions: Some(same), grace_period_seconds, ..DeleteParams::default() };
        let parameters = EvictParams { delete_options: Some(options), ..EvictParams::default() };
        let api: Api<Pod> = Api::namespaced(self.client.clone(), namespace);
        match request(format!("could not evict pod {name}"), api.evict(&name, &parameters)).await {
            Ok(_) => {
                tracing::info!(group = %self.group.name, namespace, name, "restarted with new settings");
                Ok(())
            }
            Err(Error::Request { source, .. }) if is_not_found(&source) || is_forbidden_for_now(&source) => {
                tracing::debug!(namespace, name, %source, "not evicted now");
                Ok(())
            }
            Err(error) => Err(error),
        }
    }

    async fn delete(&self, kind: Kind, name: &str, object: &DynamicObject) -> Result<(), Error> {
        let same = Preconditions { uid: object.metadata.uid.clone(), resource_version: None };
        let parameters = DeleteParams { preconditions: Some(same), ..DeleteParams::background() };
        let what = format!("could not delete {} {name}", kind.as_str());
        match request(what, self.api(kind).delete(name, &parameters)).await {
            Ok(_) => {
                self.metrics.write(kind);
                tracing::info!(group = %self.group.name, kind = kind.as_str(), name, "deleted");
                Ok(())
            }
            Err(Error::Request { source, .. }) if is_not_found(&source) => Ok(()),
            Err(error) => Err(error),
        }
    }

    fn may_write(&self, kind: Kind, live: &DynamicObject) -> bool {
        if !kind.is_owned() {
            return is_of_group(&live.metadata, &self.group.name);
        }
        // Without a controller, somebody else removed the owner reference. The next apply restores it.
        self.owns(live) || controller(live).is_none() && is_labelled(&live.metadata, &self.group.name)
    }

    pub(crate) fn key(&self) -> Key {
        Key::new(&self.group.namespace, &self.group.name)
    }

    fn owns(&self, object: &DynamicObject) -> bool {
        is_controlled_by(object, &self.group.owner.uid)
    }

    fn api(&self, kind: Kind) -> Api<DynamicObject> {
        kind.api(self.client, &self.group.namespace)
    }
}

/// Changes single fields of an object. An apply cannot do that, because it has to contain the whole object.
pub(crate) async fn change_fields(
    operator: &Operator,
    kind: Kind,
    live: &DynamicObject,
    mut fields: Value,
) -> Result<(), Error> {
    let Key { namespace, name } = Key::of(live);
    // The UID makes the request fail if the object has been replaced by another one with the same name.
    fields["metadata"]["uid"] = live.uid().into();
    let parameters = PatchParams { field_manager: Some(FIELD_MANAGER.to_owned()), ..PatchParams::default() };
    let what = format!("could not change {} {name}", kind.as_str());
    request(what, kind.api(&operator.client, &namespace).patch(&name, &parameters, &Patch::Merge(fields)))
        .await?;
    operator.metrics.write(kind);
    Ok(())
}

/// Sends a request with a time limit. An error says what the request was for.
pub(crate) async fn request<T>(
    what: String,
    answer: impl Future<Output = kube::Result<T>>,
) -> Result<T, Error> {
    match tokio::time::timeout(Error::REQUEST_TIMEOUT, answer).await {
        Ok(Ok(answer)) => Ok(answer),
        Ok(Err(source)) => Err(Error::Request { what, source: Box::new(source) }),
        Err(_) => Err(Error::Timeout { what }),
    }
}

/// Whether the object belongs to the group with this UID, and not to an earlier group of the same name.
pub(crate) fn is_controlled_by(object: &DynamicObject, group_uid: &str) -> bool {
    controller(object).is_some_and(|owner| owner.uid == group_uid)
}

fn controller(object: &DynamicObject) -> Option<&OwnerReference> {
    object.owner_references().iter().find(|owner| owner.controller == Some(true))
}

/// Whether a claim belongs to the group of this name. A claim has no owner. Instead its labels show it, or an earlier
/// apply by the operator (no other group uses the claim's name), or the annotation by which an administrator hands it
/// to the group.
fn is_of_group(claim: &ObjectMeta, group: &str) -> bool {
    let adopted = claim.annotations.as_ref().and_then(|all| all.get(ADOPT)).is_some_and(|by| by == group);
    let managers = claim.managed_fields.as_deref().unwrap_or_default();
    let applied = managers.iter().any(|entry| {
        entry.manager.as_deref() == Some(FIELD_MANAGER) && entry.operation.as_deref() == Some("Apply")
    });
    is_labelled(claim, group) || applied || adopted
}

fn is_labelled(object: &ObjectMeta, group: &str) -> bool {
    let label = |name: &str| object.labels.as_ref()?.get(name).map(String::as_str);
    label(MANAGED_BY_LABEL) == Some(MANAGED_BY) && label(GROUP_LABEL) == Some(group)
}

/// A disruption budget answers like this while it protects the pod.
fn is_forbidden_for_now(error: &kube::Error) -> bool {
    matches!(error, kube::Error::Api(status) if status.code == 429 || status.is_conflict())
}

fn is_not_found(error: &kube::Error) -> bool {
    matches!(error, kube::Error::Api(status) if status.is_not_found())
}

pub(crate) fn as_json(kind: Kind, object: &DynamicObject) -> Value {
    let mut value = serde_json::to_value(object).expect("a Kubernetes object is JSON");
    // The items of a list have neither of these fields.
    let resource = kind.api_resource();
    value["apiVersion"] = resource.api_version.into();
    value["kind"] = resource.kind.into();
    value
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_pvc_is_the_groups_by_labels_by_our_apply_or_by_adoption() {
        let labels = |group: &str| json!({"labels": {MANAGED_BY_LABEL: MANAGED_BY, GROUP_LABEL: group}});
        let applied = |manager: &str, operation: &str| json!({"managedFields": [{"manager": manager, "operation": operation}]});
        for (metadata, ours) in [
            (json!({}), false),
            (labels("treasury"), true),
            (labels("other"), false),
            (json!({"labels": {GROUP_LABEL: "treasury"}}), false),
            (json!({"annotations": {ADOPT: "treasury"}}), true),
            (json!({"annotations": {ADOPT: "other"}}), false),
            (applied(FIELD_MANAGER, "Apply"), true),
            (applied(FIELD_MANAGER, "Update"), false),
            (applied("kubectl", "Apply"), false),
        ] {
            let claim: ObjectMeta = serde_json::from_value(metadata.clone()).unwrap();
            assert_eq!(is_of_group(&claim, "treasury"), ours, "{metadata}");
        }
    }
}
