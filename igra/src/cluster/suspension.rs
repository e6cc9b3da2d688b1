//! Suspends a member for a moment. An annotation tells a later run that it was this command, and not a person.

use std::collections::BTreeSet;

use anyhow::{Context, Result, bail};
use igra_crds::SignerGroup;
use kube::{
    Api, ResourceExt,
    api::{DynamicObject, Patch, PatchParams},
};
use serde_json::json;

use crate::cluster::Cluster;

/// Each write of the status can be in the way of one try.
const TRIES: usize = 20;

/// The annotation that lists the members which one command has suspended.
#[derive(Clone, Copy)]
pub struct Mark(pub &'static str);

impl Mark {
    pub const PINNING: Self = Self("igra.dev/pinning");
    pub const RECOVERING: Self = Self("igra.dev/recovering");

    pub fn has(self, group: &impl ResourceExt, member: &str) -> bool {
        self.members(group).contains(member)
    }

    fn members(self, group: &impl ResourceExt) -> BTreeSet<String> {
        group.annotations().get(self.0).iter().flat_map(|list| list.split(',')).map(str::to_owned).collect()
    }
}

/// The switch of one member.
pub struct Suspension {
    /// Without types, so that fields of a later version stay in the list of members.
    groups: Api<DynamicObject>,
    group: String,
    member: String,
    mark: Mark,
}

impl Suspension {
    pub fn of(cluster: &Cluster, group: &SignerGroup, member: &str, mark: Mark) -> Self {
        let groups = cluster.untyped::<SignerGroup>();
        Self { groups, group: group.name_any(), member: member.to_owned(), mark }
    }

    /// Suspends the member, or starts it again if this command suspended it.
    pub async fn set(&self, is_suspended: bool) -> Result<()> {
        for _ in 0..TRIES {
            let mut group = self.groups.get(&self.group).await?;
            let mut marked = self.mark.members(&group);
            if is_suspended {
                marked.insert(self.member.clone());
            } else if !marked.remove(&self.member) {
                return Ok(());
            }
            let mut members = group.data["spec"]["members"].take();
            let own =
                members.as_array_mut().into_iter().flatten().find(|member| member["name"] == self.member);
            own.with_context(|| format!("the member {} has been removed from the group", self.member))?["local"]
                ["suspend"] = is_suspended.into();
            let annotations =
                json!({self.mark.0: (!marked.is_empty()).then(|| Vec::from_iter(marked).join(","))});
            let metadata = json!({"resourceVersion": group.resource_version(), "annotations": annotations});
            let patch = Patch::Merge(json!({"metadata": metadata, "spec": {"members": members}}));
            match self.groups.patch(&self.group, &PatchParams::default(), &patch).await {
                Err(kube::Error::Api(status)) if status.is_conflict() => {}
                done => {
                    return done
                        .map(drop)
                        .with_context(|| format!("could not update the group {}", self.group));
                }
            }
        }
        bail!("could not update the group {}, because another client keeps modifying it", self.group)
    }
}
