//! Mounts the PVC of a stopped member in a temporary pod.
//!
//! That pod has the name of the signer's pod. So no signer can start beside it, even if an apply from Git ends the
//! member's suspension.

use std::time::Duration;

use anyhow::{Context, Result};
use k8s_openapi::api::{
    apps::v1::StatefulSet,
    core::v1::{PersistentVolumeClaim, Pod},
};
use kube::{
    ResourceExt,
    api::{DeleteParams, PostParams, Preconditions},
};
use serde_json::json;

use crate::{cluster::Cluster, connect::PodExec, terminal::Progress};

const CONTAINER: &str = "igra-database";

pub struct Volume<'a> {
    pub cluster: &'a Cluster,
    /// The name of the PVC, and of the StatefulSet.
    pub claim: &'a str,
    pub timeout: Duration,
    pub progress: &'a Progress,
}

impl Volume<'_> {
    pub async fn is_being_deleted(&self) -> Result<bool> {
        Ok(self.claim().await?.is_some_and(|claim| claim.metadata.deletion_timestamp.is_some()))
    }

    /// Fails if the cluster would refuse the temporary pod.
    pub async fn check_access(&self) -> Result<()> {
        let trial = PostParams { dry_run: true, ..PostParams::default() };
        match self.cluster.api().create(&trial, &self.temporary_pod().await?).await {
            // The signer's pod still has the name, and its share of the quota.
            Err(kube::Error::Api(status))
                if status.code == 409 || status.message.contains("exceeded quota") =>
            {
                Ok(())
            }
            tried => {
                tried.map(drop).context("could not create a pod that mounts the PVC, so nothing was changed")
            }
        }
    }

    /// Waits until the signer has stopped, and runs the work in the temporary pod.
    pub async fn mounted(&self, pod: PodExec, work: impl AsyncFnOnce(PodExec) -> Result<()>) -> Result<()> {
        self.unmount().await?;
        self.progress.wait(self.timeout, async || self.obstacle().await).await?;
        self.cluster.api().create(&PostParams::default(), &self.temporary_pod().await?).await?;
        let starting = async || {
            let has_started = pod.is_ready().await? == Some(true);
            anyhow::Ok((!has_started).then(|| format!("the temporary pod {} to start", self.pod_name())))
        };
        let done = match self.progress.wait(self.timeout, starting).await {
            Ok(()) => work(pod.in_container(CONTAINER)).await,
            Err(error) => Err(error),
        };
        done.and(self.unmount().await)
    }

    /// Deletes the temporary pod, also that of an interrupted command.
    pub async fn unmount(&self) -> Result<()> {
        let Some(pod) = self.pod().await?.filter(is_temporary) else { return Ok(()) };
        let same =
            DeleteParams::default().preconditions(Preconditions { uid: pod.uid(), resource_version: None });
        self.cluster.api::<Pod>().delete(&self.pod_name(), &same).await?;
        let stopping = async || {
            let left = self.pod().await?.filter(|it| it.uid() == pod.uid());
            anyhow::Ok(left.map(|pod| format!("the temporary pod {} to stop", pod.name_any())))
        };
        self.progress.wait(self.timeout, stopping).await
    }

    async fn obstacle(&self) -> Result<Option<String>> {
        if self.pod().await?.is_some() {
            return Ok(Some(format!(
                "the pod {} to stop (pause any tool that resets `local.suspend` from Git)",
                self.pod_name()
            )));
        }
        let is_usable = self.claim().await?.is_some_and(|claim| claim.metadata.deletion_timestamp.is_none());
        Ok((!is_usable).then(|| format!("the operator to create the PVC {}", self.claim)))
    }

    /// It has the signer's image, user and placement, but none of its keys or tokens.
    async fn temporary_pod(&self) -> Result<Pod> {
        let set = self.cluster.api::<StatefulSet>().get(self.claim).await;
        let set = json!(set.with_context(|| format!("could not read the StatefulSet {}", self.claim))?);
        let pod = &set["spec"]["template"]["spec"];
        let mut container = json!({
            "name": CONTAINER,
            "command": ["sleep", "infinity"],
            "volumeMounts": [{"name": "data", "mountPath": "/var/lib/igra"}],
        });
        for field in ["image", "imagePullPolicy", "resources", "securityContext"] {
            container[field] = pod["containers"][0][field].clone();
        }
        let mut spec = json!({
            "automountServiceAccountToken": false,
            "terminationGracePeriodSeconds": 1,
            "containers": [container],
            "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": self.claim}}],
        });
        for field in [
            "securityContext",
            "serviceAccountName",
            "priorityClassName",
            "imagePullSecrets",
            "nodeSelector",
            "affinity",
            "tolerations",
            "topologySpreadConstraints",
        ] {
            spec[field] = pod[field].clone();
        }
        // The cluster's policies may require the user's labels. With Igra's own, the StatefulSet would adopt the pod.
        let mut metadata = json!({"name": self.pod_name()});
        for field in ["labels", "annotations"] {
            let all = set["spec"]["template"]["metadata"][field].as_object().cloned().unwrap_or_default();
            let is_igras = |key: &str| key.starts_with("igra.dev/") || key == "app.kubernetes.io/managed-by";
            metadata[field] = all.into_iter().filter(|(key, _)| !is_igras(key)).collect();
        }
        Ok(serde_json::from_value(json!({"metadata": metadata, "spec": spec}))?)
    }

    async fn claim(&self) -> Result<Option<PersistentVolumeClaim>> {
        self.cluster
            .api()
            .get_opt(self.claim)
            .await
            .with_context(|| format!("could not read the PVC {}", self.claim))
    }

    async fn pod(&self) -> Result<Option<Pod>> {
        Ok(self.cluster.api().get_opt(&self.pod_name()).await?)
    }

    fn pod_name(&self) -> String {
        format!("{}-0", self.claim)
    }
}

fn is_temporary(pod: &Pod) -> bool {
    pod.spec.iter().flat_map(|spec| &spec.containers).any(|container| container.name == CONTAINER)
}
