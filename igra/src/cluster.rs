//! Connects to the cluster of the kubeconfig, and finds the group that a command is about.

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use igra_crds::{GroupPolicy, SignerGroup};
use k8s_openapi::api::core::v1::Namespace;
use kube::{
    Api, Client, Config, ResourceExt,
    api::{ListParams, PostParams},
    config::KubeConfigOptions,
};
use serde_json::json;

/// Where the group is.
#[derive(Args, Clone, Debug)]
pub struct Target {
    /// The group's namespace [default: the one that has the group]
    #[arg(short, long, value_name = "NAMESPACE")]
    pub namespace: Option<String>,
    /// The context of the kubeconfig [default: the current one]
    #[arg(long, value_name = "NAME")]
    context: Option<String>,
}

/// One namespace of a cluster.
#[derive(Clone)]
pub struct Cluster {
    pub client: Client,
    pub namespace: String,
}

impl Target {
    /// Connects to the given namespace, or to this one.
    pub async fn connect(&self, otherwise: &str) -> Result<Cluster> {
        let namespace = self.namespace.clone().unwrap_or_else(|| otherwise.to_owned());
        let cluster = Cluster { client: self.client().await?.0, namespace };
        cluster.check_definitions().await?;
        Ok(cluster)
    }

    /// Finds a group by its name, or the only group that there is. If no namespace is given, looks first in the one of
    /// the kubeconfig, and then in all.
    pub async fn group(&self, name: Option<&str>) -> Result<(Cluster, SignerGroup)> {
        let (client, default) = self.client().await?;
        let namespace = self.namespace.clone().unwrap_or(default);
        let cluster = Cluster { client: client.clone(), namespace };
        cluster.check_definitions().await?;
        let list = name.map_or_else(ListParams::default, |name| {
            ListParams::default().fields(&format!("metadata.name={name}"))
        });
        let mut found = cluster.groups().list(&list).await?.items;
        if found.is_empty() && self.namespace.is_none() {
            // Not everybody may look into all namespaces.
            found =
                Api::<SignerGroup>::all(client).list(&list).await.map(|all| all.items).unwrap_or_default();
        }
        let place = |group: &SignerGroup| {
            format!("{} in namespace {}", group.name_any(), group.namespace().unwrap_or_default())
        };
        match <[SignerGroup; 1]>::try_from(found) {
            Ok([group]) => {
                let namespace = group.namespace().unwrap_or_default();
                Ok((Cluster { namespace, ..cluster }, group))
            }
            Err(none) if none.is_empty() => {
                let wanted = name.map_or("a group".to_owned(), |name| format!("the group {name}"));
                bail!("could not find {wanted} (looked in namespace {})", cluster.namespace)
            }
            Err(several) => {
                let places: Vec<String> = several.iter().map(place).collect();
                bail!("there are several groups, so name one (and --namespace): {}", places.join(", "))
            }
        }
    }

    /// A client, and the kubeconfig's namespace.
    async fn client(&self) -> Result<(Client, String)> {
        let config = match &self.context {
            None => Config::infer().await.context("could not find a cluster to connect to")?,
            Some(context) => {
                let options =
                    KubeConfigOptions { context: Some(context.clone()), ..KubeConfigOptions::default() };
                Config::from_kubeconfig(&options).await?
            }
        };
        let namespace = config.default_namespace.clone();
        Ok((Client::try_from(config)?, namespace))
    }
}

impl Cluster {
    pub fn groups(&self) -> Api<SignerGroup> {
        self.api()
    }

    pub fn policies(&self) -> Api<GroupPolicy> {
        self.api()
    }

    /// The objects of one kind in the namespace.
    pub fn api<K>(&self) -> Api<K>
    where
        K: kube::Resource<Scope = kube::core::NamespaceResourceScope, DynamicType = ()>,
    {
        Api::namespaced(self.client.clone(), &self.namespace)
    }

    /// Makes the namespace if it does not exist. It admits only pods of the Pod Security level *restricted*, as all
    /// signers are. Returns whether it is new.
    pub async fn make_namespace(&self) -> Result<bool> {
        let api: Api<Namespace> = Api::all(self.client.clone());
        if api.get_opt(&self.namespace).await?.is_some() {
            return Ok(false);
        }
        let namespace = serde_json::from_value(json!({
            "metadata": {
                "name": self.namespace,
                "labels": {"pod-security.kubernetes.io/enforce": "restricted"},
            },
        }))?;
        api.create(&PostParams::default(), &namespace)
            .await
            .with_context(|| format!("could not make the namespace {}", self.namespace))?;
        Ok(true)
    }

    /// Fails with advice if the operator was never installed.
    async fn check_definitions(&self) -> Result<()> {
        let listed = self.groups().list_metadata(&ListParams::default().limit(1)).await;
        let is_unknown = matches!(&listed, Err(kube::Error::Api(status)) if status.is_not_found());
        ensure!(
            !is_unknown,
            "this cluster does not know SignerGroups, so install the operator first: \
             helm upgrade --install igra charts/igra-operator --namespace igra-system --create-namespace"
        );
        listed.map(drop).context("could not list the groups")
    }
}
