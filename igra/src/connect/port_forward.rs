//! Connects to a member's API through the Kubernetes API server, as `kubectl port-forward` does.

use futures::future::{BoxFuture, join_all};
use igra_api::{
    Client, Health,
    client::{Cause, Connect, Error, Stream},
    routes,
};
use igra_config::defaults::ADMIN_PORT;
use igra_crds::{SignerGroup, role::Role};
use k8s_openapi::api::core::v1::Pod;
use kube::{Api, ResourceExt, api::Portforwarder};

use crate::{
    cluster::Cluster,
    connect::{deadline::Deadline, exec},
    terminal::in_words,
};

pub struct PortForward {
    pods: Api<Pod>,
    pod: String,
    port: u16,
    open: Option<Portforwarder>,
}

impl PortForward {
    pub fn to(cluster: &Cluster, group: &SignerGroup, member: &str) -> Self {
        let pod = format!("{}-{member}-0", group.name_any());
        Self { pods: cluster.api(), pod, port: group.spec.api.port, open: None }
    }

    /// Connects to a companion's port for metrics and probes.
    pub fn to_companion(cluster: &Cluster, group: &SignerGroup, role: Role) -> Self {
        let pod = format!("{}-0", role.object_name(&group.name_any()));
        Self { pods: cluster.api(), pod, port: ADMIN_PORT, open: None }
    }
}

/// The error if a member has no pod.
#[derive(Debug, thiserror::Error)]
#[error("the pod {0} does not exist")]
pub struct NoPod(pub String);

/// Reads a member's health checks at its admin port, which needs no token.
pub async fn health(cluster: &Cluster, group: &SignerGroup, member: &str) -> anyhow::Result<Health> {
    let mut admin_port = PortForward::to(cluster, group, member);
    admin_port.port = ADMIN_PORT;
    Client::over(admin_port).call(routes::HEALTH, &()).await.map_err(|error| match error {
        Error::Connection(cause) => {
            cause.downcast::<NoPod>().map_or_else(|it| Error::Connection(it).into(), |it| (*it).into())
        }
        other => other.into(),
    })
}

/// The same for all local members at once.
pub async fn health_of_each(
    cluster: &Cluster,
    group: &SignerGroup,
    deadline: Deadline,
) -> Vec<(String, anyhow::Result<Health>)> {
    let ask = async |name: &String| {
        (name.clone(), deadline.wait_briefly("the pod or its kubelet", health(cluster, group, name)).await)
    };
    join_all(group.spec.members.iter().filter(|it| it.local.is_some()).map(|it| ask(&it.name))).await
}

impl Connect for PortForward {
    fn connect(&mut self) -> BoxFuture<'_, Result<Box<dyn Stream>, Cause>> {
        Box::pin(async {
            self.open.take().inspect(Portforwarder::abort);
            let forward = match self.pods.portforward(&self.pod, &[self.port]).await {
                Ok(forward) => forward,
                Err(error) if exec::status_of(&error) == Some(404) => {
                    return Err(NoPod(self.pod.clone()).into());
                }
                Err(error) => return Err(in_words(&error.into()).into()),
            };
            let stream =
                self.open.insert(forward).take_stream(self.port).ok_or("the port was not forwarded")?;
            Ok(Box::new(stream) as Box<dyn Stream>)
        })
    }
}

impl Drop for PortForward {
    fn drop(&mut self) {
        self.open.iter().for_each(Portforwarder::abort);
    }
}
