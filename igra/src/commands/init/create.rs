//! Creates the group's Secrets and policy in the cluster, and keeps those that are there.

use anyhow::{Context, Result, ensure};
use igra_config::TokenHash;
use igra_crds::{GroupPolicy, SignerGroup, TOKENS_FILE, convert::rules_as_signed, role::Role};
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, Resource, ResourceExt, api::PostParams};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::json;

use super::{FIRST_DAY_KAS, FIRST_MAX_KAS, Init};
use crate::{
    cluster::{Cluster, apply, as_applied},
    keys::{
        Credentials, KeyLocations, Tokens, certificate,
        companion::{CompanionSecret, Given},
    },
    terminal::Progress,
};

impl Init {
    /// Creates the tokens. They outlive a group, so an earlier group's tokens may exist.
    pub(super) async fn give_access(
        &self,
        cluster: &Cluster,
        access: &Credentials,
        progress: &Progress,
    ) -> Result<()> {
        access.make(self.network(), &[])?;
        access.keep_name(&self.approver_name())?;
        let (name, namespace) = (self.tokens_name(), &cluster.namespace);
        let secrets = cluster.api::<Secret>();
        let first = Tokens::first(&name, (self.approver_name(), access), &[], &[])?;
        if !create(&secrets, &first, &PostParams::default()).await? {
            let found = secrets.get(&name).await?;
            let file = found.data.and_then(|mut files| files.remove(TOKENS_FILE)).unwrap_or_default();
            let own = TokenHash::of(access.halt_token()?.as_bytes()).to_string();
            ensure!(
                String::from_utf8_lossy(&file.0).contains(&own),
                "the Secret {name} already exists and does not contain your tokens. If it is left over from \
                 an earlier group, delete it: kubectl delete secret {name} -n {namespace}"
            );
        }
        progress.done(format!("API tokens; yours are in {}", access.folder.display()));
        Ok(())
    }

    pub(super) async fn give_certificate(
        &self,
        group: &SignerGroup,
        places: &KeyLocations<'_>,
        progress: &Progress,
    ) -> Result<()> {
        match certificate::provide(places.cluster, group).await? {
            Some(name) if self.old.is_some() => progress.warn(format!(
                "the Secret {name} has a new self-signed certificate, which clients must trust"
            )),
            Some(name) => progress.done(format!("Secret {name}, with a self-signed certificate")),
            None => {}
        }
        // The key backups of --entry belong to other people.
        if self.is_production() && self.entry.is_empty() {
            certificate::back_up(group, places).await?;
        }
        Ok(())
    }

    pub(super) async fn give_bucket(
        &self,
        cluster: &Cluster,
        group: &SignerGroup,
        for_backup: Given,
        progress: &Progress,
    ) -> Result<()> {
        if self.directory.bucket.is_none() {
            return Ok(());
        }
        // The settings are those of the command line, so nobody else can have set them.
        let mut secret = CompanionSecret::read(cluster, group, Role::Backup, for_backup).await?;
        if secret.is_new() {
            secret.allow_without_asking();
        }
        secret.write(progress).await
    }

    /// A policy outlives a group too.
    pub(super) async fn give_policy(
        &self,
        cluster: &Cluster,
        policy: &GroupPolicy,
        progress: &Progress,
    ) -> Result<()> {
        let is_new = create_as_applied(&cluster.policies(), policy).await?;
        let namespace = &cluster.namespace;
        if policy.spec.signed.is_some() {
            let found = cluster.policies().get(&self.name).await?.spec;
            ensure!(
                found.signed == policy.spec.signed && rules_as_signed(&found).is_ok(),
                "a different GroupPolicy {0} already exists. If it is left over from an earlier group, \
                 delete it: kubectl delete grouppolicy {0} -n {namespace}",
                self.name
            );
            progress.done("policy, signed by the owners");
        } else if let Some(old) = self.succeeds.as_ref().filter(|_| is_new) {
            progress.done(format!("policy, copied from {old}"));
        } else if is_new {
            progress.done(format!(
                "policy: no recipient is allowed yet; at most {FIRST_MAX_KAS} KAS per payment and \
                 {FIRST_DAY_KAS} KAS per day"
            ));
        } else {
            progress.warn(format!(
                "the group uses a GroupPolicy that already existed. Review it before you send funds: \
                 kubectl get grouppolicy {} -n {namespace} -o yaml",
                self.name
            ));
        }
        Ok(())
    }
}

/// Creates a resource that people later change with `kubectl apply`. Returns whether it is new.
pub(super) async fn create_as_applied<K>(api: &Api<K>, object: &K) -> Result<bool>
where
    K: Resource<DynamicType = ()> + Clone + DeserializeOwned + Serialize + std::fmt::Debug,
{
    create(api, &serde_json::from_value(as_applied(json!(object))?)?, &apply::params(false)).await
}

/// Creates an object, and leaves one that is there as it is. Returns whether it is new.
pub(super) async fn create<K>(api: &Api<K>, object: &K, params: &PostParams) -> Result<bool>
where
    K: Resource<DynamicType = ()> + Clone + DeserializeOwned + Serialize + std::fmt::Debug,
{
    match api.create(params, object).await {
        Ok(_) => Ok(true),
        Err(kube::Error::Api(status)) if status.is_already_exists() => Ok(false),
        Err(error) => {
            Err(error).with_context(|| format!("could not create {} {}", K::kind(&()), object.name_any()))
        }
    }
}
