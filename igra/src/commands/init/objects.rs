//! Turns the arguments of `igra init` into the objects of a new group.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use igra_config::HostPort;
use igra_crds::{
    GroupPolicy, SignerGroup,
    checklist::Id,
    role::{BACKUP_EVERY, BACKUPS_KEPT},
};
use igra_group::Network;
use k8s_openapi::api::core::v1::LocalObjectReference;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::{
    FIRST_DAY_KAS, FIRST_MAX_KAS, Init,
    manifests::{self, Manifests},
};
use crate::keys::{Credentials, Joined, KeysAre, entries, secret_name, vault::Names};

impl Init {
    pub(super) fn tokens_name(&self) -> String {
        format!("{}-tokens", self.name)
    }

    pub(super) fn first_policy(&self, group: &SignerGroup, access: &Credentials) -> Result<GroupPolicy> {
        if let Some(old) = &self.old {
            return Ok(old.policy_for(&self.name));
        }
        let approver = access.approver()?.context("the approver key that was just created is missing")?;
        self.policy_with(group, &approver.public_key())
    }

    /// It has limits from the start, so that a new destination alone cannot empty the wallet.
    pub(super) fn policy_with(&self, group: &SignerGroup, approver_key: &str) -> Result<GroupPolicy> {
        let name = self.approver_name();
        if let Some(old) = &self.old {
            return Ok(old.policy_for(&self.name));
        }
        if self.is_production() {
            return Ok(serde_yaml::from_str(&self.manifests(group, (&name, approver_key)).policy())?);
        }
        object(json!({
            "metadata": {"name": self.name},
            "spec": {
                "amount": {"max": FIRST_MAX_KAS},
                "volumes": [{"name": "day", "window": {"utcDay": true}, "limit": FIRST_DAY_KAS, "scope": "group"}],
                "destinations": {"allow": []},
                "approvers": [{"name": name, "scheme": "schnorr", "publicKey": approver_key}],
                "sources": [{"name": "desk", "api": {"approvers": [name], "approvals": 1}}],
            },
        }))
    }

    pub(super) fn manifests<'a>(
        &self,
        group: &'a SignerGroup,
        approver: (&'a str, &'a str),
    ) -> Manifests<'a> {
        Manifests {
            group,
            approver,
            nodes: None,
            has_cert_manager: false,
            has_namespace: self.is_production(),
        }
    }

    pub(super) fn group(&self, members: &[Joined]) -> Result<SignerGroup> {
        let local = members.iter().filter(|member| member.keys != KeysAre::InAnotherCluster);
        let local = Vec::from_iter(local.map(|member| member.entry.name.as_str()));
        for name in self.node.iter().filter_map(|node| split(node).0) {
            ensure!(
                members.is_empty() || local.contains(&name),
                "--node names {name}, which is no member in this cluster"
            );
        }
        let member = |Joined { entry, keys }: &Joined| {
            let mut member = json!({
                "name": entry.name,
                "publicKey": entry.public_key,
                "transportId": entry.transport_id,
            });
            if *keys == KeysAre::InAnotherCluster {
                member["remote"] = json!({"addresses": entry.addresses});
                return Ok(member);
            }
            let secret = secret_name(&self.name, &entry.name);
            member["local"] = json!({"keySecretRef": {"name": secret}, "suspend": *keys == KeysAre::Missing});
            if self.expose.as_deref() == Some("NodePort") {
                let address = entry.addresses.first().and_then(|text| text.parse::<HostPort>().ok());
                member["local"]["expose"] = json!({"nodePort": address.map(|address| address.port())});
            }
            let names = Names { namespace: &self.namespace, group: &self.name, member: &entry.name };
            let nodes = self.own_nodes(&entry.name, &local)?;
            if !nodes.is_empty() {
                member["local"]["kaspaNode"] = json!({"endpoints": nodes});
            }
            member["local"]["vault"] = json!(self.wrapping.choose(names, false)?);
            Ok(member)
        };
        let mut spec = json!({
            "network": self.network(),
            "threshold": self.threshold,
            "members": members.iter().map(member).collect::<Result<Vec<_>>>()?,
            "policyRef": {"name": self.name},
            "kaspaNode": {"endpoints": self.nodes_for(None)},
            "storage": {"size": self.storage, "accessMode": self.access_mode},
            "api": {"tokensSecretRef": {"name": self.tokens_name()}},
        });
        if let Some((address, order)) = entries::existing_wallet(members)? {
            (spec["expectedAddress"], spec["scriptOrder"]) = (address.into(), order.into());
        }
        if let Some(class) = &self.storage_class {
            spec["storage"]["storageClassName"] = class.as_str().into();
        }
        if let Some(type_) = &self.expose {
            let annotations = BTreeMap::from_iter(self.expose_annotation.iter().cloned());
            spec["gossip"] = json!({"expose": {"type": type_, "annotations": annotations}});
        }
        if self.has_assigned_users {
            spec["pod"] = json!({"securityContext": {}});
        }
        if self.network() == Network::Simnet {
            // A node on simnet makes blocks only when it is asked to.
            spec["depths"] = json!({"coin": 10, "deposit": 20, "settled": 20, "final": 200});
        }
        if self.old.is_none() && self.nodes_for(None).is_empty() {
            spec["kaspaNode"] = Value::Null;
        }
        if self.directory.dir.is_some() || self.is_production() {
            manifests::harden(&mut spec, &self.name, &self.accept);
        }
        if let Some(bucket) = &self.directory.bucket {
            spec["backup"] = json!({"to": bucket, "every": BACKUP_EVERY, "keep": BACKUPS_KEPT});
        }
        let mut spec = self.old.iter().fold(spec, |spec, old| old.settings_for(&spec));
        if self.old.iter().any(|old| old.has_self_signed_certificate) {
            spec["api"]["tlsSecretRef"] = json!({"name": format!("{}-tls", self.name)});
        }
        let metadata = json!({"name": self.name, "namespace": self.namespace});
        let mut group: SignerGroup = object(json!({"metadata": metadata, "spec": spec}))?;
        let risks = &mut group.spec.accepted_risks;
        *risks =
            Id::RISKS.iter().filter(|id| risks.contains(id) || self.accept.contains(id)).copied().collect();
        group.spec.api.inherit_services.extend(self.succeeds.clone().filter(|_| self.inherit_service));
        if !self.image_pull_secret.is_empty() {
            let secrets =
                self.image_pull_secret.iter().map(|name| LocalObjectReference { name: name.clone() });
            group.spec.pod.get_or_insert_default().image_pull_secrets = Some(secrets.collect());
        }
        Ok(group)
    }

    /// Empty if the member uses the nodes of the group.
    fn own_nodes(&self, member: &str, local: &[&str]) -> Result<Vec<String>> {
        if self.node.is_empty() && self.directory.dir.is_some() {
            let position = local.iter().take_while(|name| **name != member).count();
            let pod = if self.has_faucet() { 0 } else { position };
            return Ok(vec![manifests::node_url(self.network(), &self.namespace, &self.name, pod)?]);
        }
        let own = self.nodes_for(Some(member));
        let inherits = self.old.iter().any(|old| old.has_node_for(member));
        ensure!(
            !own.is_empty() || !self.nodes_for(None).is_empty() || inherits,
            "{member} has no Kaspa node: add --node {member}=grpc://HOST:PORT"
        );
        Ok(own)
    }

    fn nodes_for(&self, member: Option<&str>) -> Vec<String> {
        let nodes = self.node.iter().map(|node| split(node));
        nodes.filter(|(name, _)| *name == member).map(|(_, url)| url.to_owned()).collect()
    }
}

fn split(node: &str) -> (Option<&str>, &str) {
    let named = node.split_once('=').filter(|(name, _)| !name.contains(':'));
    named.map_or((None, node), |(name, url)| (Some(name), url))
}

/// Turns JSON into an object. A field that is misspelled here would be found by a test on a real API server.
fn object<K: DeserializeOwned>(json: Value) -> Result<K> {
    serde_json::from_value(json).context("could not build a Kubernetes resource from the arguments")
}
