//! Turns the arguments of `igra init` into the objects of a new group.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use igra_config::HostPort;
use igra_crds::{GroupPolicy, SignerGroup};
use igra_group::Network;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::{FIRST_DAY_KAS, FIRST_MAX_KAS, Init};
use crate::keys::{Credentials, Joined, KeysAre, entries, secret_name, vault::Names};

impl Init {
    pub(super) fn tokens_name(&self) -> String {
        format!("{}-tokens", self.name)
    }

    /// It has limits from the start, so that a new destination alone cannot empty the wallet.
    pub(super) fn first_policy(&self, access: &Credentials) -> Result<GroupPolicy> {
        if let Some(old) = &self.old {
            return Ok(old.policy_for(&self.name));
        }
        let approver = access.approver()?.context("the approver key that was just created is missing")?;
        let name = self.approver_name();
        object(json!({
            "metadata": {"name": self.name},
            "spec": {
                "amount": {"max": FIRST_MAX_KAS},
                "volumes": [{"name": "day", "window": {"utcDay": true}, "limit": FIRST_DAY_KAS, "scope": "group"}],
                "destinations": {"allow": []},
                "approvers": [{"name": name, "scheme": "schnorr", "publicKey": approver.public_key()}],
                "sources": [{"name": "desk", "api": {"approvers": [name], "approvals": 1}}],
            },
        }))
    }

    pub(super) fn group(&self, members: &[Joined]) -> Result<SignerGroup> {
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
            member["local"]["vault"] = json!(self.wrapping.choose(names, false)?);
            Ok(member)
        };
        let mut spec = json!({
            "network": self.network(),
            "threshold": self.threshold,
            "members": members.iter().map(member).collect::<Result<Vec<_>>>()?,
            "policyRef": {"name": self.name},
            "kaspaNode": {"endpoints": self.node},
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
        let spec = self.old.iter().fold(spec, |spec, old| old.settings_for(&spec));
        let mut group: SignerGroup = object(json!({"metadata": {"name": self.name}, "spec": spec}))?;
        group.spec.api.inherit_services.extend(self.succeeds.clone().filter(|_| self.inherit_service));
        Ok(group)
    }
}

/// Turns JSON into an object. A field that is misspelled here would be found by a test on a real API server.
fn object<K: DeserializeOwned>(json: Value) -> Result<K> {
    serde_json::from_value(json).context("could not build a Kubernetes resource from the arguments")
}
