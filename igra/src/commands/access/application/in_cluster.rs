//! Writes the connection file for a SignerGroup, and adds its token to the group's Secret.

use std::path::Path;

use anyhow::{Context, Result};
use igra_config::{Role, TokenHash, text};
use igra_crds::{SignerGroup, convert::group_of};
use igra_keys::new_token;
use k8s_openapi::api::core::v1::Secret;

use super::{Application, certificates, finish, only_source, stage};
use crate::{
    cluster::Cluster,
    connect::hosts,
    keys::{
        Tokens,
        access_request::token_entry,
        trusted_ca::{self, Trusted},
    },
    payments::rules::Rules,
    policy::change::Change,
    terminal::Progress,
};

impl Application {
    /// An existing file keeps its key, and also its token unless that was revoked or lost.
    pub async fn write(
        &self,
        file: &Path,
        (name, roles): (&str, &[Role]),
        (cluster, group): (&Cluster, &SignerGroup),
        mut tokens: Tokens,
    ) -> Result<()> {
        let (wallet, progress) =
            (group_of(&group.spec).context("the SignerGroup is not valid")?, Progress::new());
        let mut connection = self.draft(file, (name, roles), &wallet)?;
        let entry = |token: &str| token_entry(name, TokenHash::of(token.as_bytes()), roles);
        if file.exists() && !tokens.file.entries()?.contains(&entry(&connection.token)) {
            connection.token = new_token();
            if connection.approver.is_some() {
                progress.warn("the file keeps its key. If that may be stolen, remove the token, delete the file, and start again");
            }
        }
        if connection.source.is_none() && roles.contains(&Role::Submit) {
            let name = &group.spec.policy_ref.name;
            let policy =
                cluster.policies().get(name).await.context("could not read the policy: add --source")?;
            connection.source = Some(only_source(&Rules::of_resource(name, &policy.spec))?);
        }
        connection.members = self.members(pod_urls(group), &progress)?;
        connection.ca = match &self.ca {
            Some(file) => Some(certificates::read(file)?),
            None => self.authority_in_secret(cluster, group).await?,
        };
        if let Some(policy) = &self.policy {
            Change::for_group(policy, cluster, group).await?;
        }
        let change = self.change_of_policy(&connection, name)?;
        let unfinished = stage(&connection)?;
        tokens.file.add(&entry(&connection.token))?;
        let trusted = connection.ca.clone().map(|ca| Trusted { ca, hosts: self.pod_hosts(group) });
        trusted_ca::note(&mut tokens, name, trusted)?;
        tokens.write().await?;
        finish(unfinished, &connection, name, change)
    }

    /// Those of the members for which `--url` names no other way.
    fn pod_hosts(&self, group: &SignerGroup) -> Vec<String> {
        let local = group.spec.members.iter().filter(|member| member.local.is_some());
        let by_default =
            local.filter(|member| self.url.iter().all(|it| it.name.as_ref() != Some(&member.name)));
        by_default.map(|member| hosts::of_member(group, &member.name)).collect()
    }

    async fn authority_in_secret(&self, cluster: &Cluster, group: &SignerGroup) -> Result<Option<String>> {
        let hosts = self.pod_hosts(group);
        // Other URLs may lead to a proxy with its own certificate.
        let Some(secret) = group.spec.api.tls_secret_ref.as_ref().filter(|_| !hosts.is_empty()) else {
            return Ok(None);
        };
        let name = &secret.name;
        let found = cluster.api::<Secret>().get(name).await;
        let found =
            found.with_context(|| format!("could not read the Secret {name}: pass its CA with --ca"))?;
        let files = found.data.unwrap_or_default();
        let text =
            |key: &str| files.get(key).map(|it| text::decode(&it.0).to_string()).filter(|it| !it.is_empty());
        let authority =
            certificates::authority_for(&text("tls.crt").unwrap_or_default(), text("ca.crt"), &hosts)
                .with_context(|| format!("the certificate in the Secret {name} would not work"))?;
        Ok(Some(text::certificates(&authority)))
    }
}

/// Members in other clusters have none.
fn pod_urls(group: &SignerGroup) -> Vec<(String, Option<String>)> {
    let spec = &group.spec;
    let scheme = if spec.api.tls_secret_ref.is_some() { "https" } else { "http" };
    let url = |name: &str| format!("{scheme}://{}:{}", hosts::of_member(group, name), spec.api.port);
    spec.members.iter().map(|it| (it.name.clone(), it.local.as_ref().map(|_| url(&it.name)))).collect()
}
