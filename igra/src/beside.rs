//! Runs `igra-signer` in a member's pod, as `kubectl exec` does. A member with owners takes its orders only there.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use igra_crds::SignerGroup;
use k8s_openapi::api::core::v1::Pod;
use kube::{Api, ResourceExt, api::AttachParams, client::UpgradeConnectionError};
use tokio::{io::AsyncReadExt, time::timeout};

use crate::cluster::Cluster;

const CONTAINER: &str = "signer";
const PATIENCE: Duration = Duration::from_secs(30);
const MAX_ERROR_BYTES: u64 = 4_096;

/// The pod of one member.
pub struct Beside {
    pods: Api<Pod>,
    pod: String,
}

impl Beside {
    pub fn new(cluster: &Cluster, group: &SignerGroup, member: &str) -> Self {
        Self { pods: cluster.api(), pod: format!("{}-{member}-0", group.name_any()) }
    }

    /// Fails with the command's own error if it does not succeed.
    pub async fn run(&self, arguments: &[&str]) -> Result<()> {
        timeout(PATIENCE, self.exec(arguments))
            .await
            .with_context(|| format!("the pod {} does not answer", self.pod))?
    }

    /// Whether the pod is ready. `None` if there is no such pod.
    pub async fn is_ready(&self) -> Result<Option<bool>> {
        let pod = self.pods.get_opt(&self.pod).await?;
        let conditions = pod.map(|pod| pod.status.and_then(|status| status.conditions).unwrap_or_default());
        Ok(conditions.map(|all| all.iter().any(|one| one.type_ == "Ready" && one.status == "True")))
    }

    async fn exec(&self, arguments: &[&str]) -> Result<()> {
        let command = ["igra-signer"].iter().chain(arguments).copied().collect::<Vec<_>>();
        let params = AttachParams::default().container(CONTAINER).stdout(false).stderr(true);
        let mut process = self.pods.exec(&self.pod, command, &params).await.with_context(|| {
            format!(
                "could not exec into the pod {}, which must run, and needs the right to create pods/exec",
                self.pod
            )
        })?;
        let (status, stderr) =
            process.take_status().zip(process.stderr()).context("a new process has both")?;
        let mut told = Vec::new();
        stderr.take(MAX_ERROR_BYTES).read_to_end(&mut told).await?;
        let has_succeeded = status.await.is_some_and(|status| status.status.as_deref() == Some("Success"));
        let told = String::from_utf8_lossy(&told);
        ensure!(
            has_succeeded,
            "{}",
            told.lines().next().unwrap_or("igra-signer failed").trim_start_matches("error: ")
        );
        Ok(())
    }
}

/// Whether this person may not exec, so that it is of no use to try again.
pub fn is_forbidden(error: &anyhow::Error) -> bool {
    matches!(
        error.downcast_ref(),
        Some(kube::Error::UpgradeConnection(UpgradeConnectionError::ProtocolSwitch(status))) if status.as_u16() == 403
    )
}
