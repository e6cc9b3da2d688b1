//! Gathers what is known about a group's members, and writes statuses and Events.

use std::{collections::BTreeMap, fmt::Debug};

use igra_crds::{SignerGroup, SignerGroupStatus};
use k8s_openapi::{
    api::core::v1::{Event, ObjectReference, Pod},
    jiff::Timestamp,
};
use kube::{
    Api, Resource, ResourceExt,
    api::{ListParams, Patch, PatchParams},
    core::NamespaceResourceScope,
    runtime::events::{self, Recorder},
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::json;

use crate::{
    Class, Error, FIELD_MANAGER,
    cluster::cache::{
        catch_up,
        found::{FoundGroup, Key},
        resources::ResourceCache,
    },
    context::Operator,
    group::{
        apply::request,
        build::{self, kind::Kind},
        converge::Outcome,
        members::{self, Line, Seen},
        status,
        storage::Volume,
    },
};

impl Operator {
    pub(crate) async fn member_lines(
        &self,
        object: &SignerGroup,
        pods: &BTreeMap<String, Pod>,
        outcome: &Outcome,
        now: Timestamp,
    ) -> Vec<Line> {
        let (spec, group) = (&object.spec, Key::of(object));
        let tokens = spec.api.tokens_secret_ref.as_ref().map(|secret| secret.name.as_str());
        let mut lines = Vec::new();
        for member in &spec.members {
            let Some(local) = &member.local else { continue };
            // A member's StatefulSet, Service and claim have the same name.
            let key = group.sibling(&build::set_name(&group.name, &member.name));
            let pod = pods.get(&member.name);
            let lacks_volume = outcome.volumes.get(&member.name) == Some(&Volume::Pending)
                && pod.is_some_and(|pod| members::is_slow_to_start(pod, now));
            let seen = Seen {
                pod,
                set: self.cache.object(Kind::StatefulSet, &key),
                service: self.cache.object(Kind::Service, &key),
                health: pod.and_then(|pod| self.cache.signers.health(pod)),
                waits_for_turn: outcome.waiting.contains(&member.name),
                ready_since: pod.and_then(|pod| self.cache.signers.ready_since(pod)),
                claim_event: if lacks_volume {
                    Some(self.claim_event(&key).await.unwrap_or_default())
                } else {
                    None
                },
            };
            lines.push(members::line(member, local, spec.suspend || local.suspend, tokens, seen, now));
        }
        lines
    }

    /// Writes the status if it has changed, and Events about the change. Returns false if the group has changed meanwhile.
    pub(crate) async fn report(
        &self,
        group: &FoundGroup,
        old: Option<&SignerGroupStatus>,
        new: &SignerGroupStatus,
    ) -> Result<bool, Error> {
        if old == Some(new) {
            return Ok(true);
        }
        if !self.write_status(&self.cache.groups, group, new).await? {
            return Ok(false);
        }
        self.publish_events(group.object_ref(&()), status::events(old, new)).await;
        Ok(true)
    }

    pub(crate) async fn publish_events(&self, reference: ObjectReference, events: Vec<events::Event>) {
        // A recorder that lives longer would keep each Event in memory for minutes, and count a later one with the same reason
        // as a repetition although it may be about another member.
        let recorder = Recorder::new(self.client.clone(), FIELD_MANAGER.into());
        for event in events {
            // The status has the same information, so a lost Event is not an error.
            if let Err(error) =
                request("could not publish an Event".to_owned(), recorder.publish(&event, &reference)).await
            {
                tracing::debug!(%error);
            }
        }
    }

    /// Writes nothing and returns false if the object has changed since it was read. So a group that was made again under
    /// its old name never gets the old address.
    pub(crate) async fn write_status<K>(
        &self,
        cache: &ResourceCache<K>,
        object: &K,
        status: &impl Serialize,
    ) -> Result<bool, Error>
    where
        K: Resource<DynamicType = (), Scope = NamespaceResourceScope> + Clone + DeserializeOwned + Debug,
    {
        let (key, version) = (Key::of(object), object.resource_version());
        let api: Api<K> = Api::namespaced(self.client.clone(), &key.namespace);
        let body = Patch::Apply(json!({
            "apiVersion": K::api_version(&()),
            "kind": K::kind(&()),
            "metadata": {"name": key.name, "uid": object.uid(), "resourceVersion": version},
            "status": status,
        }));
        let parameters = PatchParams::apply(FIELD_MANAGER).force();
        let what = format!("could not write the status of {} {}", K::kind(&()), key.name);
        let written = match request(what, api.patch_status(&key.name, &parameters, &body)).await {
            Err(error) if error.class() == Class::Conflict => return Ok(false),
            written => written?.resource_version(),
        };
        self.metrics.status_writes.inc();
        catch_up(|| {
            written == version || cache.get(&key).is_none_or(|cached| cached.resource_version() != version)
        })
        .await;
        Ok(true)
    }

    /// The newest warning about a claim, or else its newest Event. A provisioner says only there why it makes no volume.
    async fn claim_event(&self, claim: &Key) -> Option<String> {
        let uid = self.cache.object(Kind::PersistentVolumeClaim, claim)?.uid()?;
        let api: Api<Event> = Api::namespaced(self.client.clone(), &claim.namespace);
        let about = ListParams::default().fields(&format!("involvedObject.uid={uid}"));
        let events = request(format!("could not list the Events of {claim}"), api.list(&about)).await;
        let events = events.inspect_err(|error| tracing::debug!(%error)).ok()?;
        events
            .into_iter()
            .max_by_key(|event| (event.type_.as_deref() == Some("Warning"), event.last_timestamp.clone()))?
            .message
    }
}
