//! The items about the Kaspa nodes that `igra init --dir` wrote. They only warn, because older directories passed without
//! them.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use igra_crds::{
    SignerGroupSpec,
    checklist::{Id, Item},
    convert::local_nodes,
    node_pod::{KASPAD, NodePod},
};
use k8s_openapi::{
    api::{apps::v1::StatefulSet, core::v1::Service, policy::v1::PodDisruptionBudget},
    apimachinery::pkg::apis::meta::v1::LabelSelector,
};
use kube::core::{Selector, SelectorExt};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::{cluster::Cluster, terminal::in_words};

const UPDATE: &str = "see docs/guides/run-kaspa-nodes.md#update-an-older-directory";

/// The objects of the nodes in one namespace. One that does not exist is null.
struct NodeObjects {
    set: Value,
    service: Value,
    budget: Value,
}

pub fn in_manifests(group: &SignerGroupSpec, documents: &[serde_yaml::Value]) -> Vec<Item> {
    let read = |namespace: String| {
        let [set, service, budget] = ["StatefulSet", "Service", "PodDisruptionBudget"].map(|kind| {
            let found = documents.iter().find(|it| {
                let metadata = &it["metadata"];
                it["kind"] == kind && metadata["name"] == KASPAD && metadata["namespace"] == namespace
            });
            serde_json::to_value(found).unwrap_or_default()
        });
        NodeObjects { set, service, budget }
    };
    namespaces(group).into_iter().map(read).flat_map(|nodes| nodes.items(group)).collect()
}

pub async fn in_cluster(group: &SignerGroupSpec, cluster: &Cluster) -> Vec<Item> {
    let mut items = Vec::new();
    for namespace in namespaces(group) {
        let place = Cluster { client: cluster.client.clone(), namespace };
        match NodeObjects::read(&place).await {
            Ok(nodes) => items.extend(nodes.items(group)),
            Err(error) => items.push(Id::NodeRestarts.warning(
                format!("could not read the Kaspa nodes in {}: {}", place.namespace, in_words(&error)),
                "check the group's directory with igra check --dir",
            )),
        }
    }
    items
}

fn namespaces(group: &SignerGroupSpec) -> BTreeSet<String> {
    let pods = group.members.iter().filter_map(|it| NodePod::of_member(local_nodes(group), &it.public_key));
    pods.filter(|pod| pod.service == KASPAD).map(|pod| pod.namespace).collect()
}

impl NodeObjects {
    async fn read(place: &Cluster) -> Result<Self> {
        Ok(Self {
            set: json!(place.api::<StatefulSet>().get_opt(KASPAD).await?),
            service: json!(place.api::<Service>().get_opt(KASPAD).await?),
            budget: json!(place.api::<PodDisruptionBudget>().get_opt(KASPAD).await?),
        })
    }

    fn items(&self, group: &SignerGroupSpec) -> Vec<Item> {
        // Another directory may hold the nodes.
        if self.set.is_null() {
            return Vec::new();
        }
        [self.restarts(group), self.images()].into_iter().chain(self.requests()).collect()
    }

    fn restarts(&self, group: &SignerGroupSpec) -> Item {
        let spec = &self.set["spec"];
        let has_probe = self.containers().any(|it| it["name"] == "probe" && it["readinessProbe"].is_object());
        let needs = [
            (has_probe, "the container `probe`"),
            (self.budget["spec"]["maxUnavailable"] == 1, "a PodDisruptionBudget with `maxUnavailable: 1`"),
            (
                spec["template"]["metadata"]["labels"]["igra.dev/kaspa-node"] == "true",
                "the label igra.dev/kaspa-node",
            ),
            (spec["minReadySeconds"].as_u64().is_some_and(|seconds| seconds > 0), "`minReadySeconds`"),
            (self.service["spec"]["publishNotReadyAddresses"] == true, "`publishNotReadyAddresses`"),
        ];
        match Vec::from_iter(needs.iter().filter(|(is_there, _)| !is_there).map(|(_, need)| *need)).join(", ")
        {
            lacking if lacking.is_empty() => {
                self.mismatch(group).or_else(|| self.unready()).unwrap_or_else(|| {
                    Id::NodeRestarts.met("drains and upgrades wait until each Kaspa node has caught up")
                })
            }
            lacking => Id::NodeRestarts.warning(
                format!("a drain or a new image can stop the group, because its Kaspa nodes lack {lacking}"),
                UPDATE,
            ),
        }
    }

    /// The first part that exists, but does not fit the others.
    fn mismatch(&self, group: &SignerGroupSpec) -> Option<Item> {
        if let (Some(probed), Some(open)) = (self.port("probe", "--node"), self.port(KASPAD, "--rpclisten"))
            && probed != open
        {
            return Some(Id::NodeRestarts.warning(
                format!("no Kaspa node becomes ready, because the probe connects to port {probed}"),
                format!("set the port in --node of the container `probe` to {open}, as in --rpclisten"),
            ));
        }
        if self.is_selected_by_budget() != Some(true) {
            return Some(Id::NodeRestarts.warning(
                "a drain can stop the group, because the PodDisruptionBudget kaspad selects no Kaspa node",
                "give it the selector of the StatefulSet kaspad",
            ));
        }
        let last = local_nodes(group).flat_map(|(_, urls)| urls).filter_map(|url| self.ordinal(url)).max()?;
        (last >= self.replicas()).then(|| {
            Id::NodeRestarts.warning(
                format!("a member uses the Kaspa node kaspad-{last}, which the StatefulSet does not run"),
                format!("set `replicas` of the StatefulSet kaspad to more than {last}, or correct the member's URL"),
            )
        })
    }

    /// The port in `FLAG=ADDRESS` or `FLAG ADDRESS` among a container's arguments.
    fn port(&self, container: &str, flag: &str) -> Option<u16> {
        let arguments = self.containers().find(|it| it["name"] == container)?["args"].as_array()?;
        let words = arguments.iter().filter_map(Value::as_str).flat_map(|it| it.split('='));
        words.skip_while(|word| *word != flag).nth(1)?.rsplit_once(':')?.1.parse().ok()
    }

    /// `None` if the selector is missing or invalid.
    fn is_selected_by_budget(&self) -> Option<bool> {
        let selector = LabelSelector::deserialize(&self.budget["spec"]["selector"]).ok()?;
        let labels =
            BTreeMap::<String, String>::deserialize(&self.set["spec"]["template"]["metadata"]["labels"])
                .ok()?;
        Some(Selector::try_from(selector).ok()?.matches(&labels))
    }

    /// The number of the pod that a URL names, if it is a pod of this StatefulSet.
    fn ordinal(&self, url: &str) -> Option<u64> {
        let (number, rest) = url.strip_prefix("grpc://kaspad-")?.split_once(".kaspad.")?;
        let namespace = rest.split(['.', ':']).next()?;
        number.parse().ok().filter(|_| self.set["metadata"]["namespace"] == namespace)
    }

    /// Only a status that Kubernetes has computed counts: generated manifests have one with zeros.
    fn unready(&self) -> Option<Item> {
        let (status, all) = (&self.budget["status"], self.replicas());
        let ready = status["currentHealthy"].as_u64().unwrap_or_default();
        let namespace = self.set["metadata"]["namespace"].as_str()?;
        (status["observedGeneration"].is_number() && ready < all).then(|| {
            Id::NodeRestarts.warning(
                format!("drains and upgrades cannot finish, because {ready} of {all} Kaspa nodes are ready"),
                format!("wait until they have caught up, or find the cause with: kubectl describe pods -n {namespace}"),
            )
        })
    }

    fn replicas(&self) -> u64 {
        self.set["spec"]["replicas"].as_u64().unwrap_or(1)
    }

    fn images(&self) -> Item {
        let is_pulled_by_tag = |it: &&Value| it["imagePullPolicy"] != "Never";
        let images = self.containers().filter(is_pulled_by_tag).filter_map(|it| it["image"].as_str());
        match Vec::from_iter(images.filter(|image| !image.contains("@sha256:"))).join(" or ") {
            tags if tags.is_empty() => {
                Id::NodeImage.met("nobody can replace the Kaspa nodes' images in a registry")
            }
            tags => Id::NodeImage.warning(
                format!("anyone who can push to {tags} controls the Kaspa nodes of all members"),
                "name the image by its digest: see docs/guides/run-kaspa-nodes.md#pin-the-image",
            ),
        }
    }

    /// Older directories request Kaspa's figures for a whole machine.
    fn requests(&self) -> Option<Item> {
        let whole = json!({"cpu": "8", "memory": "16Gi"});
        self.containers().any(|it| it["resources"]["requests"] == whole).then(|| {
            Id::NodeRequests.warning(
                "a Kaspa node requests 8 cores and 16Gi, so it does not fit a machine of that size",
                UPDATE,
            )
        })
    }

    fn containers(&self) -> impl Iterator<Item = &Value> {
        self.set["spec"]["template"]["spec"]["containers"].as_array().into_iter().flatten()
    }
}
