//! Writes all objects of a group, one by one. If one cannot be written, the others are written anyway: a problem with a
//! Service or with a volume's size must not keep a new policy from the signers.

use std::collections::{BTreeMap, BTreeSet};

use igra_config::SIGNED_POLICY_FILE;
use igra_crds::SignerGroup;
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use serde_json::json;

use crate::{
    Class, Error,
    cluster::cache::{catch_up, found::Key},
    context::Operator,
    group::{
        apply::{Applier, as_json, change_fields, is_controlled_by},
        build::{self, Intent, POLICY_FILE, TEMPLATE, kind::Kind, object::Observed},
        differ::foreign_pod_field,
        members::template_hash,
        status::facts::Sync,
        storage::{self, Claim, Volume},
    },
};

#[derive(Default)]
pub(crate) struct Outcome {
    pub errors: Vec<Error>,
    /// The state of each member's volume, by the member's name.
    pub volumes: BTreeMap<String, Volume>,
    /// Whether a StatefulSet has changed, so that pods may be outdated now.
    pub has_new_templates: bool,
    /// Members whose StatefulSet could not be written, or must not be.
    pub held_back: BTreeSet<String>,
    /// Members whose StatefulSet keeps its old template until it is their turn.
    pub waiting: BTreeSet<String>,
    /// Claims with a volume that somebody has deleted. They exist only as long as their pods.
    deleted_claims: Vec<String>,
    /// The first field that somebody else has added, if there is one.
    foreign: Option<String>,
}

/// Claims come first, because the settings of a member name the UID of its claim. `turn` is the member that gets new
/// settings now.
pub(crate) async fn apply_all(
    applier: &Applier<'_>,
    observed: &Observed,
    pods: &BTreeMap<String, Pod>,
    turn: Option<&str>,
) -> Outcome {
    let mut outcome = Outcome::default();
    let uids = apply_claims(applier, &mut outcome).await;
    let observed = Observed { is_ipv6: is_ipv6(applier).await, ..observed.clone() };
    let mut wanted = build::objects(applier.group, &uids, &observed);
    if wanted.iter().any(|intent| applier.is_handed_over(intent)) {
        wanted.push(build::moved_service(applier.group));
    }
    for intent in wanted.iter().filter(|intent| !applier.is_handed_over(intent)) {
        // A pod does not need its Service, so a failed Service does not hold back the StatefulSet.
        let member = intent.member().filter(|_| intent.kind != Kind::Service);
        let has_claim = member.is_none_or(|member| uids.contains_key(member));
        let is_held_back = member.is_some_and(|member| outcome.held_back.contains(member));
        // Without its claim, a pod could mount somebody else's volume. Without its settings, it could not start.
        if !has_claim || intent.kind == Kind::StatefulSet && is_held_back {
            outcome.held_back.extend(member.map(str::to_owned));
            continue;
        }
        if let Some(member) = member.filter(|member| turn != Some(member))
            && must_wait(applier, intent, pods.get(member))
        {
            outcome.waiting.insert(member.to_owned());
            continue;
        }
        match applier.apply(intent).await {
            Ok(applied) => {
                outcome.held_back.extend(member.filter(|_| applied.has_foreign_pod_field).map(str::to_owned));
                outcome.has_new_templates |= applied.written && intent.kind == Kind::StatefulSet;
                outcome.note_foreign(intent, applied.foreign);
            }
            Err(error) => {
                outcome.held_back.extend(member.map(str::to_owned));
                outcome.errors.push(error);
            }
        }
    }
    // `inherit` writes these.
    wanted
        .extend(applier.group.inherited_services.iter().map(|name| build::api_service(applier.group, name)));
    outcome.errors.extend(applier.prune(None, &wanted).await);
    outcome
}

/// Writes only the policy into the members' ConfigMaps. So a stricter policy arrives even while the rest of the group is
/// invalid or cannot be written.
pub(crate) async fn deliver_policy(
    operator: &Operator,
    object: &SignerGroup,
    policy: &str,
    signed: &str,
) -> Vec<Error> {
    let mut errors = Vec::new();
    for map in operator.cache.objects(Kind::ConfigMap, &Key::of(object)) {
        let [old, old_signed] = [POLICY_FILE, SIGNED_POLICY_FILE].map(|file| map.data["data"][file].as_str());
        let has_another = old.is_some_and(|old| (old, old_signed.unwrap_or_default()) != (policy, signed));
        if has_another && is_controlled_by(&map, &object.uid().unwrap_or_default()) {
            let fields = json!({"data": {POLICY_FILE: policy, SIGNED_POLICY_FILE: signed}});
            match change_fields(operator, Kind::ConfigMap, &map, fields).await {
                Ok(()) => {
                    let (key, before) = (Key::of(&map), map.resource_version());
                    catch_up(|| operator.cache.version(Kind::ConfigMap, &key) != before).await;
                }
                Err(error) => errors.push(error),
            }
        }
    }
    errors
}

impl Outcome {
    /// The reason why the objects are not as they should be, if there is one.
    pub(crate) fn trouble(&self) -> Option<Sync> {
        if !self.deleted_claims.is_empty() {
            return Some(Sync::ClaimDeleted(self.deleted_claims.join(", ")));
        }
        if self.errors.is_empty() {
            return self.foreign.clone().map(Sync::ForeignFields);
        }
        let words = self.errors.iter().map(Error::to_string).collect::<Vec<_>>().join("; ");
        let is_foreign = self.errors.iter().all(|error| error.class() == Class::Foreign);
        Some(if is_foreign { Sync::ForeignOwner(words) } else { Sync::Failed(words) })
    }

    fn note_foreign(&mut self, intent: &Intent, at: Option<String>) {
        let told = at.map(|at| format!("{} {}: {at}", intent.kind.as_str(), intent.name));
        self.foreign = self.foreign.take().or(told);
    }
}

/// Whether this is a new template for a member that runs. If all members got it at once, a pod that is lost would come
/// back with settings that may not work.
fn must_wait(applier: &Applier<'_>, intent: &Intent, pod: Option<&Pod>) -> bool {
    let Some(wanted) = template_hash(&intent.object) else { return false };
    let Some(live) = applier.cache.object(intent.kind, &applier.key().sibling(&intent.name)) else {
        return false;
    };
    let runs = live.data["spec"]["replicas"] == 1 && intent.object["spec"]["replicas"] == 1;
    let pod_has_it = pod.and_then(|pod| pod.annotations().get(TEMPLATE)).is_some_and(|own| own == wanted);
    runs && !pod_has_it
        && template_hash(&live.data) != Some(wanted)
        && is_controlled_by(&live, &applier.group.owner.uid)
        && foreign_pod_field(&intent.object, &as_json(intent.kind, &live)).is_none()
}

/// Whether the API server gives IPv6 to the group's Services. None of them asks for a family.
pub(crate) async fn is_ipv6(applier: &Applier<'_>) -> bool {
    let services = || applier.cache.objects(Kind::Service, &applier.key());
    if services().is_empty() {
        // It is applied again with all other objects, and an error is reported then.
        let _ = applier.apply(&build::gossip_service(applier.group)).await;
    }
    services().iter().any(|service| service.data["spec"]["ipFamilies"][0] == "IPv6")
}

/// Returns the UIDs of the claims by member. A member has none if its claim is missing, deleted, or somebody else's.
async fn apply_claims(applier: &Applier<'_>, outcome: &mut Outcome) -> BTreeMap<String, String> {
    let mut uids = BTreeMap::new();
    for (member, local) in applier.group.local_members() {
        let name = build::claim_name(&applier.group.name, &member.name);
        let live = match applier.find(Kind::PersistentVolumeClaim, &name).await {
            Ok(live) => live,
            Err(error) => {
                outcome.errors.push(error);
                continue;
            }
        };
        let claim = live.as_ref().map(Claim::of);
        let is_deleted = live.as_ref().is_some_and(|live| live.metadata.deletion_timestamp.is_some());
        if is_deleted && claim.as_ref().is_some_and(|claim| claim.capacity.is_some()) {
            outcome.deleted_claims.push(name);
            continue;
        }
        let intent = build::claim(applier.group, member, &storage::to_write(&local.storage, claim.as_ref()));
        let applied = applier.apply_over(&intent, live.as_ref()).await;
        let refusal = applied.as_ref().err().map(Error::to_string);
        outcome.volumes.extend(
            claim.map(|claim| (member.name.clone(), storage::volume(&local.storage, &claim, refusal))),
        );
        let uid = match applied {
            Ok(applied) => {
                outcome.note_foreign(&intent, applied.foreign);
                Some(applied.uid)
            }
            Err(error) => {
                outcome.errors.push(error);
                live.and_then(|live| live.uid())
            }
        };
        uids.extend(uid.map(|uid| (member.name.clone(), uid)));
    }
    uids
}
