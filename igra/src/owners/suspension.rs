//! Suspends a member for a moment. An annotation tells a later run that it was this command, and not a person.

use anyhow::{Context, Result, bail};
use igra_crds::SignerGroup;
use kube::{
    Api, ResourceExt,
    api::{ApiResource, DynamicObject, Patch, PatchParams},
};
use serde_json::json;

use crate::cluster::Cluster;

const PINNING: &str = "igra.dev/pinning";
/// Each write of the status can be in the way of one try.
const TRIES: usize = 20;

/// The switch of one member.
pub struct Suspension {
    /// Without types, so that fields of a later version stay in the list of members.
    groups: Api<DynamicObject>,
    group: String,
    member: String,
}

impl Suspension {
    pub fn of(cluster: &Cluster, group: &SignerGroup, member: &str) -> Self {
        let kind = ApiResource::erase::<SignerGroup>(&());
        let groups = Api::namespaced_with(cluster.client.clone(), &cluster.namespace, &kind);
        Self { groups, group: group.name_any(), member: member.to_owned() }
    }

    /// The member that an interrupted run has left suspended.
    pub fn left_by_us(group: &SignerGroup) -> Option<&String> {
        group.annotations().get(PINNING)
    }

    /// Suspends the member, or starts it again if this command suspended it.
    pub async fn set(&self, is_suspended: bool) -> Result<()> {
        for _ in 0..TRIES {
            let mut group = self.groups.get(&self.group).await?;
            if !is_suspended && group.annotations().get(PINNING) != Some(&self.member) {
                return Ok(());
            }
            let mut members = group.data["spec"]["members"].take();
            let own =
                members.as_array_mut().into_iter().flatten().find(|member| member["name"] == self.member);
            own.with_context(|| format!("the group has no member {} any more", self.member))?["local"]["suspend"] =
                is_suspended.into();
            let annotations = json!({PINNING: is_suspended.then_some(&self.member)});
            let metadata = json!({"resourceVersion": group.resource_version(), "annotations": annotations});
            let patch = Patch::Merge(json!({"metadata": metadata, "spec": {"members": members}}));
            match self.groups.patch(&self.group, &PatchParams::default(), &patch).await {
                Err(kube::Error::Api(status)) if status.is_conflict() => {}
                done => {
                    return done
                        .map(drop)
                        .with_context(|| format!("could not change the group {}", self.group));
                }
            }
        }
        bail!("somebody else keeps changing the group {}", self.group)
    }
}
