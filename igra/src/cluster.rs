//! Connects to the cluster of the kubeconfig, and finds the group that a command is about.

pub mod apply;
pub mod operator;
pub mod ready;
pub mod suspension;

pub use apply::as_applied;
pub use suspension::{Suspension, SuspensionAnnotation};

use std::path::PathBuf;

use anyhow::{Context, Result, anyhow, bail};
use clap::Args;
use igra_crds::role::Role;
use igra_crds::{GroupPolicy, SignerGroup};
use igra_status::SecretOf;
use k8s_openapi::api::core::v1::Namespace;
use kube::{
    Api, Client, Config, ResourceExt,
    api::{ApiResource, DynamicObject, ListParams, PostParams},
    config::{KubeConfigOptions, Kubeconfig},
};
use serde_json::json;

use crate::terminal::shell_word;

/// The name of a group.
#[derive(Args, Clone, Debug)]
pub struct GroupName {
    /// The group's name [default: the only group]. A new group needs one, which also names its namespace
    #[arg(long, value_name = "NAME")]
    group: Option<String>,
}

/// Where the group is.
#[derive(Args, Clone, Debug)]
pub struct ClusterFlags {
    /// The group's namespace [default: the namespace that contains the group]
    #[arg(short, long, value_name = "NAMESPACE", global = true)]
    pub namespace: Option<String>,
    /// The kubeconfig context to use [default: the current context]
    #[arg(long, value_name = "NAME", global = true)]
    context: Option<String>,
    /// The kubeconfig file to use [default: $KUBECONFIG, or ~/.kube/config]
    #[arg(long, value_name = "FILE", global = true)]
    kubeconfig: Option<PathBuf>,
}

#[derive(Clone)]
pub struct Cluster {
    pub client: Client,
    pub namespace: String,
}

impl GroupName {
    pub fn given(&self) -> Option<&str> {
        self.group.as_deref()
    }

    /// For commands that create the group.
    pub fn required(&self) -> Result<String> {
        self.given().map(str::to_owned).context("specify a name for the group, for example: treasury")
    }
}

impl ClusterFlags {
    /// Connects to the given namespace, or to this one. Fails with advice if the operator was never installed.
    pub async fn connect(&self, otherwise: &str) -> Result<Cluster> {
        let namespace = self.namespace.clone().unwrap_or_else(|| otherwise.to_owned());
        let cluster = Cluster { client: self.client().await?, namespace };
        cluster.groups().list_metadata(&ListParams::default().limit(1)).await.map_err(listing_failed)?;
        Ok(cluster)
    }

    /// Finds a group by its name, or the only group. Without a namespace, it searches the kubeconfig's, then all, and
    /// then the one with the group's name. A person may lack permission for some of them.
    pub async fn group(&self, name: Option<&str>) -> Result<(Cluster, SignerGroup)> {
        self.group_with(self.client().await?, name).await
    }

    pub async fn group_with(&self, client: Client, name: Option<&str>) -> Result<(Cluster, SignerGroup)> {
        let place = |(cluster, group): &(Cluster, SignerGroup)| {
            format!("{} in namespace {}", group.name_any(), cluster.namespace)
        };
        <[_; 1]>::try_from(self.groups_with(client, name).await?).map(|[only]| only).map_err(|several| {
            let places = Vec::from_iter(several.iter().map(place)).join(", ");
            anyhow::anyhow!(
                "found several groups, so specify one with --group (and with --namespace if necessary): {places}"
            )
        })
    }

    /// All groups that fit. Fails if there is none.
    pub async fn groups(&self, name: Option<&str>) -> Result<Vec<(Cluster, SignerGroup)>> {
        self.groups_with(self.client().await?, name).await
    }

    async fn groups_with(&self, client: Client, name: Option<&str>) -> Result<Vec<(Cluster, SignerGroup)>> {
        let namespace = self.namespace.as_deref().unwrap_or(client.default_namespace());
        let mut places = vec![Api::namespaced(client.clone(), namespace)];
        if self.namespace.is_none() {
            places.push(Api::all(client.clone()));
            places.extend(name.map(|name| Api::namespaced(client.clone(), name)));
        }
        let found = first_groups(&places, name).await.map_err(|error| match &self.namespace {
            None if is_forbidden(&error) => error.context("could not find the group without --namespace"),
            _ => error,
        })?;
        if found.is_empty() {
            let wanted = name.map_or("a group".to_owned(), |name| format!("the group {name}"));
            bail!("could not find {wanted} (looked in namespace {namespace})");
        }
        let place = |group: &SignerGroup| Cluster {
            client: client.clone(),
            namespace: group.namespace().unwrap_or_default(),
        };
        Ok(found.into_iter().map(|group| (place(&group), group)).collect())
    }

    /// The flags with which an advised `igra` or `kubectl` command reaches the same cluster, each after a space.
    pub fn of_cluster(&self) -> String {
        let file = self.kubeconfig.as_ref().map(|file| ("kubeconfig", file.display().to_string()));
        let flags = file.into_iter().chain(self.context.clone().map(|name| ("context", name)));
        flags.map(|(flag, value)| format!(" --{flag} {}", shell_word(&value))).collect()
    }

    /// It may run the kubeconfig's login program, which can wait for the user.
    pub async fn client(&self) -> Result<Client> {
        let options = KubeConfigOptions { context: self.context.clone(), ..KubeConfigOptions::default() };
        let mut config = match (&self.kubeconfig, &self.context) {
            (Some(file), _) => Config::from_custom_kubeconfig(Kubeconfig::read_from(file)?, &options).await?,
            (None, Some(_)) => Config::from_kubeconfig(&options).await?,
            (None, None) => Config::infer().await.context("could not find a cluster to connect to")?,
        };
        config.headers.push(("user-agent".parse()?, crate::web::USER_AGENT.parse()?));
        Ok(Client::try_from(config)?)
    }
}

impl Cluster {
    pub fn groups(&self) -> Api<SignerGroup> {
        self.api()
    }

    pub fn policies(&self) -> Api<GroupPolicy> {
        self.api()
    }

    pub fn api<K>(&self) -> Api<K>
    where
        K: kube::Resource<Scope = kube::core::NamespaceResourceScope, DynamicType = ()>,
    {
        Api::namespaced(self.client.clone(), &self.namespace)
    }

    /// The same without types, so that the fields of a later version stay.
    pub fn untyped<K: kube::Resource<DynamicType = ()>>(&self) -> Api<DynamicObject> {
        Api::namespaced_with(self.client.clone(), &self.namespace, &ApiResource::erase::<K>(&()))
    }

    /// Creates the namespace if it is missing, for *restricted* pods such as the signers'. Returns whether it is new.
    pub async fn make_namespace(&self) -> Result<bool> {
        let api: Api<Namespace> = Api::all(self.client.clone());
        match api.get_opt(&self.namespace).await {
            Ok(None) => {}
            Ok(Some(_)) => return Ok(false),
            // A person whose permissions are all inside the namespace did not create it.
            Err(kube::Error::Api(status)) if status.is_forbidden() => return Ok(false),
            Err(error) => return Err(error.into()),
        }
        let namespace = serde_json::from_value(json!({
            "metadata": {
                "name": self.namespace,
                "labels": {"pod-security.kubernetes.io/enforce": "restricted"},
            },
        }))?;
        api.create(&PostParams::default(), &namespace)
            .await
            .with_context(|| format!("could not create the namespace {}", self.namespace))?;
        Ok(true)
    }

    /// Those of these Secrets that do not exist.
    pub async fn missing_secrets(&self, names: impl IntoIterator<Item = String>) -> Result<Vec<String>> {
        let mut missing = Vec::new();
        for name in std::collections::BTreeSet::from_iter(names) {
            let found = self.api::<k8s_openapi::api::core::v1::Secret>().get_metadata_opt(&name).await;
            if found.with_context(|| format!("could not look up the Secret {name}"))?.is_none() {
                missing.push(name);
            }
        }
        Ok(missing)
    }

    /// Whether the cluster is OpenShift, which chooses the user of each pod.
    pub async fn assigns_users(&self) -> Result<bool> {
        self.has_api("security.openshift.io").await
    }

    pub async fn has_api(&self, name: &str) -> Result<bool> {
        let known = self.client.list_api_groups().await.context("could not list the cluster's APIs")?;
        Ok(known.groups.iter().any(|group| group.name == name))
    }
}

/// The groups of the first place that has any. Fails if there are none, and the first place is closed to this person.
async fn first_groups(places: &[Api<SignerGroup>], name: Option<&str>) -> Result<Vec<SignerGroup>> {
    let list = name.map_or_else(ListParams::default, |name| {
        ListParams::default().fields(&format!("metadata.name={name}"))
    });
    let mut first = None;
    for place in places {
        match place.list(&list).await.map(|found| found.items).map_err(listing_failed) {
            Ok(found) if !found.is_empty() => return Ok(found),
            Err(error) if !is_forbidden(&error) => return Err(error),
            nothing => first = first.or(Some(nothing)),
        }
    }
    first.unwrap_or(Ok(Vec::new()))
}

fn listing_failed(error: kube::Error) -> anyhow::Error {
    match error {
        kube::Error::Api(status) if status.is_not_found() => anyhow!(
            "this cluster has no SignerGroup CRD, so install the operator first: see step 1 of docs/quick-start.md"
        ),
        error => anyhow::Error::new(error).context("could not list the groups"),
    }
}

pub fn is_forbidden(error: &anyhow::Error) -> bool {
    matches!(error.downcast_ref(), Some(kube::Error::Api(status)) if status.is_forbidden())
}

/// The names of the Secrets that a group needs.
pub fn secrets_of(group: &SignerGroup) -> std::collections::BTreeMap<String, SecretOf> {
    let (spec, api) = (&group.spec, &group.spec.api);
    let keys = spec.members.iter().filter_map(|member| Some((member, member.local.as_ref()?))).flat_map(
        |(member, it)| {
            let secrets = [&it.key_secret_ref].into_iter().chain(&it.key_password_secret_ref);
            secrets.map(|secret| (secret.name.clone(), SecretOf::Member(member.name.clone())))
        },
    );
    let tokens = api.tokens_secret_ref.iter().map(|it| (it.name.clone(), SecretOf::Group));
    let shared = tokens.chain(api.tls_secret_ref.iter().map(|it| (it.name.clone(), SecretOf::Certificate)));
    let companions = Role::declared(spec)
        .map(|it| (it.object_name(&group.name_any()), SecretOf::Companion(it.to_string())));
    keys.chain(shared).chain(companions).collect()
}
