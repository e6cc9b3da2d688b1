//! The test cases and what they share: a namespace for each case, the samples, and an operator with the chart's rights.

mod admission;
mod chart;
mod companions;
mod crashes;
mod fleet;
mod flux;
mod guards;
mod health;
mod inheritance;
mod kaspa_nodes;
mod keys;
mod mainnet;
mod payments;
mod platforms;
mod pod_bounds;
mod refusals;
mod repair;
#[path = "../samples/reserve.rs"]
mod reserve;
mod rollback;
mod settings;
mod unreadable;

use std::{fmt::Debug, future::Future, pin::Pin, time::Instant};

use anyhow::{Context, Result, bail};
pub use crashes::long_cases;
use igra_crds::{GroupPolicy, SignerGroup, definitions};
use igra_operator::SignerImages;
use k8s_openapi::{
    api::core::v1::Namespace, apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition,
};
use kube::{
    Api, Client, Resource,
    api::{DeleteParams, Patch, PatchParams, PostParams},
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};

use crate::{
    samples::{self, sample},
    server::{IMAGE, NEXT_IMAGE, PATIENCE, Server, programs},
};

pub type Case = for<'a> fn(&'a Stage) -> Pin<Box<dyn Future<Output = Result<()>> + 'a>>;

/// All cases but the long ones, by name, in the order in which they run.
pub fn all() -> Vec<(&'static str, Case)> {
    let mut cases = refusals::cases();
    cases.extend(fleet::cases());
    cases.extend(repair::cases());
    cases.extend(guards::cases());
    cases.extend(mainnet::cases());
    cases.extend(health::cases());
    cases.extend(payments::cases());
    cases.extend(keys::cases());
    cases.extend(unreadable::cases());
    cases.extend(settings::cases());
    cases.extend(admission::cases());
    cases.extend(kaspa_nodes::cases());
    cases.extend(companions::cases());
    cases.extend(pod_bounds::cases());
    cases.extend(inheritance::cases());
    cases.extend(chart::cases());
    cases.extend(platforms::cases());
    cases.extend(flux::cases());
    cases.extend(rollback::cases());
    cases.extend(crashes::cases());
    cases
}

pub struct Stage {
    pub server: Server,
    /// Has all rights.
    pub admin: Client,
    /// Has the rights that the chart grants to the operator.
    pub operator: Client,
    /// Has no rights.
    pub nobody: Client,
}

impl Stage {
    /// Installs the chart.
    pub async fn prepare(server: Server) -> Result<Self> {
        server.install("igra-system", &[])?;
        let mut stage = Self {
            admin: server.client("admin").await?,
            operator: server.client("operator").await?,
            nobody: server.client("nobody").await?,
            server,
        };
        for definition in definitions() {
            stage.wait_for_definition(&definition.metadata.name.unwrap_or_default()).await?;
        }
        stage.server.start_controllers(&programs()?)?;
        Ok(stage)
    }

    async fn wait_for_definition(&self, name: &str) -> Result<()> {
        let api: Api<CustomResourceDefinition> = Api::all(self.admin.clone());
        until(&format!("definition {name} to be served"), async || {
            let conditions =
                api.get(name).await?.status.and_then(|status| status.conditions).unwrap_or_default();
            let served = conditions.iter().any(|one| one.type_ == "Established" && one.status == "True");
            Ok(if served { Ok(()) } else { Err(conditions) })
        })
        .await
    }

    pub async fn apply_cluster_wide<K>(&self, object: &K) -> Result<()>
    where
        K: Resource<DynamicType = (), Scope = kube::core::ClusterResourceScope>
            + Clone
            + Debug
            + Serialize
            + DeserializeOwned,
    {
        let api: Api<K> = Api::all(self.admin.clone());
        let name = object.meta().name.clone().context("an object without a name")?;
        api.patch(&name, &PatchParams::apply("tests").force(), &Patch::Apply(object)).await?;
        Ok(())
    }

    /// Makes a namespace that admits only pods of the Pod Security level *restricted*.
    pub async fn namespace(&self, name: &str) -> Result<Ground> {
        let namespace: Namespace = serde_json::from_value(json!({
            "apiVersion": "v1",
            "kind": "Namespace",
            "metadata": {"name": name, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}},
        }))?;
        self.apply_cluster_wide(&namespace).await?;
        Ok(Ground { admin: self.admin.clone(), namespace: name.to_owned() })
    }

    /// Runs an operator while the case runs.
    pub async fn with_operator<T>(&self, case: impl Future<Output = Result<T>>) -> Result<T> {
        with_operator_of(&self.operator, &[], case).await
    }
}

/// Runs an operator with this client for these namespaces while the case runs.
pub async fn with_operator_of<T>(
    client: &Client,
    namespaces: &[&str],
    case: impl Future<Output = Result<T>>,
) -> Result<T> {
    let signer_images = SignerImages { default: IMAGE.to_owned(), others: vec![NEXT_IMAGE.to_owned()] };
    let namespaces = namespaces.iter().map(ToString::to_string).collect();
    let options = igra_operator::Options { signer_images, admin: None, namespaces, election: None };
    tokio::select! {
        played = case => played,
        ended = igra_operator::run(client.clone(), options, std::future::pending()) => bail!("the operator ended: {ended:?}"),
    }
}

/// The namespace of one case, with the rights of an administrator.
pub struct Ground {
    pub admin: Client,
    pub namespace: String,
}

impl Ground {
    pub fn api<K>(&self) -> Api<K>
    where
        K: Resource<DynamicType = (), Scope = kube::core::NamespaceResourceScope>,
    {
        Api::namespaced(self.admin.clone(), &self.namespace)
    }

    pub async fn create(&self, group: &Value) -> Result<SignerGroup> {
        Ok(self.api().create(&PostParams::default(), &serde_json::from_value(group.clone())?).await?)
    }

    pub async fn create_policy(&self, policy: &Value) -> Result<GroupPolicy> {
        Ok(self.api().create(&PostParams::default(), &serde_json::from_value(policy.clone())?).await?)
    }

    /// Creates the sample policy and the sample group.
    pub async fn create_samples(&self) -> Result<()> {
        self.create_policy(&sample("policy.yaml")?).await?;
        self.create(&self.group()?).await?;
        Ok(())
    }

    /// The sample group with keys that no other namespace has, because the operator refuses a second group with the
    /// same wallet.
    pub fn group(&self) -> Result<Value> {
        samples::group(&self.namespace)
    }

    pub async fn merge<K>(&self, name: &str, patch: Value) -> Result<K>
    where
        K: Resource<DynamicType = (), Scope = kube::core::NamespaceResourceScope>
            + Clone
            + Debug
            + DeserializeOwned,
    {
        Ok(self.api::<K>().patch(name, &PatchParams::default(), &Patch::Merge(patch)).await?)
    }

    pub async fn merge_status<K>(&self, name: &str, status: Value) -> Result<K>
    where
        K: Resource<DynamicType = (), Scope = kube::core::NamespaceResourceScope>
            + Clone
            + Debug
            + DeserializeOwned,
    {
        let patch = Patch::Merge(json!({"status": status}));
        Ok(self.api::<K>().patch_status(name, &PatchParams::default(), &patch).await?)
    }

    pub async fn delete_group(&self, name: &str) -> Result<()> {
        self.merge::<SignerGroup>(name, confirmation(name)).await?;
        self.api::<SignerGroup>().delete(name, &DeleteParams::default()).await?;
        Ok(())
    }

    /// Waits until a condition of the group has this status and reason. Returns the whole status as JSON.
    pub async fn condition(&self, group: &str, type_: &str, status: &str, reason: &str) -> Result<Value> {
        until(&format!("condition {type_}={status} with reason {reason}"), async || {
            let group: SignerGroup = self.api().get(group).await?;
            let all = serde_json::to_value(&group.status)?;
            let found = condition_of(&all, type_);
            let current =
                group.status.and_then(|status| status.observed_generation) == group.metadata.generation;
            Ok(if found["status"] == status && found["reason"] == reason && current {
                Ok(all)
            } else {
                Err(all)
            })
        })
        .await
    }
}

/// The patch that allows the deletion of the object with this name.
pub fn confirmation(name: &str) -> Value {
    json!({"metadata": {"annotations": {"igra.dev/confirm-delete": name}}})
}

pub fn condition_of<'a>(status: &'a Value, type_: &str) -> &'a Value {
    let conditions = status["conditions"].as_array().map(Vec::as_slice).unwrap_or_default();
    conditions.iter().find(|condition| condition["type"] == type_).unwrap_or(&Value::Null)
}

/// Asks until the answer is `Ok`. After a timeout it fails with the last answer.
pub async fn until<T, E: Debug>(what: &str, ask: impl AsyncFn() -> Result<Result<T, E>>) -> Result<T> {
    let start = Instant::now();
    loop {
        match ask().await? {
            Ok(answer) => return Ok(answer),
            Err(last) if start.elapsed() > PATIENCE => bail!("waited for {what}; last seen: {last:?}"),
            Err(_) => tokio::time::sleep(std::time::Duration::from_millis(50)).await,
        }
    }
}
