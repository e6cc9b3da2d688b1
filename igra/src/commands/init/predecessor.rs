//! `igra init --succeeds`: the settings that a new group inherits from its predecessor.

use anyhow::{Context, Result, ensure};
use igra_config::{Owners, reserve::descriptor};
use igra_crds::{
    GroupPolicy, SignerGroup,
    checklist::{Id, ItemStatus, Settings},
    convert::{group_of, rules_as_signed, signed_policy},
};
use igra_group::Group;
use serde_json::{Value, json};

use crate::{
    cluster::{ClusterFlags, is_forbidden},
    keys::{certificate, member},
};

/// The fields of a SignerGroup that are about its own wallet, or about this moment.
const NOT_INHERITED: [&str; 6] =
    ["scriptOrder", "expectedAddress", "reserve", "restartRevision", "suspend", "paused"];
/// The settings that a member of the same name keeps. The others name a key, a PVC or a port.
const OF_A_MEMBER: [&str; 3] = ["kaspaNode", "resources", "pod"];

#[derive(Debug)]
pub struct Predecessor {
    pub group: SignerGroup,
    pub wallet: Group,
    pub owners: Option<Owners>,
    /// Nobody can add names to such a certificate, so the successor gets its own.
    pub has_self_signed_certificate: bool,
    policy: GroupPolicy,
}

impl Predecessor {
    pub async fn find(target: &ClusterFlags, name: &str) -> Result<Self> {
        let (cluster, group) = target.group(Some(name)).await?;
        let wallet = group_of(&group.spec)
            .with_context(|| format!("{name} is not valid: `igra status {name}` says why"))?;
        let policy = cluster.policies().get(&group.spec.policy_ref.name).await;
        let policy = policy.with_context(|| format!("could not read the policy of {name}"))?;
        let signed = signed_policy(&policy.spec).transpose()?;
        // An editor may have put other owners or rules into the resource. The pins of the keys show that.
        let edited = format!(
            "the GroupPolicy of {name} is not a policy that its owners signed: first apply the last policy \
             that they signed"
        );
        for local in group.spec.members.iter().filter_map(|member| member.local.as_ref()) {
            let pin = match member::find(&cluster, &local.key_secret_ref.name).await {
                // A key holder sees only their own Secret, and cannot create the group.
                Err(error) if is_forbidden(&error) => continue,
                found => found?.and_then(|found| found.owners),
            };
            ensure!(pin.is_none() || pin == signed.as_ref().map(|signed| signed.owners().hash()), edited);
        }
        ensure!(signed.is_none() || rules_as_signed(&policy.spec).is_ok(), edited);
        let has_self_signed_certificate = certificate::is_self_signed(&cluster, &group).await?;
        Ok(Self {
            owners: signed.map(|signed| signed.owners().clone()),
            has_self_signed_certificate,
            group,
            wallet,
            policy,
        })
    }

    /// Whether a new member with this name inherits a Kaspa node.
    pub fn has_node_for(&self, member: &str) -> bool {
        let spec = &self.group.spec;
        let namesake = spec.members.iter().find(|it| it.name == member).and_then(|it| it.local.as_ref());
        spec.kaspa_node.is_some() || namesake.is_some_and(|local| local.kaspa_node.is_some())
    }

    pub fn lacks(&self, item: Id) -> bool {
        let settings = Settings::new(&self.group.spec, &self.wallet, &self.policy.spec);
        settings.with_status(ItemStatus::Unmet).iter().any(|unmet| unmet.id == item)
    }

    pub fn policy_for(&self, name: &str) -> GroupPolicy {
        let mut spec = self.policy.spec.clone();
        (spec.successor, spec.signed) = (None, None);
        spec.restrictions.lifted.clear();
        // Its script can refill only the old address.
        spec.restrictions.reserve = None;
        GroupPolicy::new(name, spec)
    }

    pub fn reserve_warning(&self) -> Option<String> {
        let (rule, group) = (self.policy.spec.restrictions.reserve.as_ref()?, &self.wallet);
        let reserve = descriptor(rule, group.network(), &group.wallet().address().to_string());
        let cold = reserve.ok().map(|it| it.cold_address()).filter(|it| !rule.former_addresses.contains(it));
        let addresses = json!(Vec::from_iter(cold.iter().chain(rule.addresses())));
        Some(format!(
            "the new group does not inherit the reserve, which can refill only the old address. Create its own \
             with `igra reserve new`, and add `formerAddresses: {addresses}` to that block of its policy: see \
             docs/guides/replace-a-member.md#if-the-group-has-a-reserve"
        ))
    }

    pub fn quorum_warning(&self, threshold: u8, members: usize) -> Option<String> {
        let quorum =
            self.group.spec.quorum.filter(|_| self.quorum_for(threshold.into(), members).is_none())?;
        Some(format!(
            "a {threshold}-of-{members} group does not inherit `quorum: {quorum}`. It gets the default quorum, which \
             may tolerate fewer faulty members: see docs/concepts.md#threshold-quorum-and-faulty-members"
        ))
    }

    /// The old specification, with the wallet of the new one, and with its nodes and its `gossip` if it has any.
    pub fn settings_for(&self, new: &Value) -> Value {
        let (old, mut spec) = (&self.group.spec, json!(self.group.spec));
        let mut members = new["members"].as_array().cloned().unwrap_or_default();
        for member in members.iter_mut().filter(|member| member["local"].is_object()) {
            let namesake = json!(old.members.iter().find(|it| member["name"] == it.name.as_str()));
            for field in OF_A_MEMBER.into_iter().filter(|field| !namesake["local"][field].is_null()) {
                if member["local"][field].is_null() {
                    member["local"][field] = namesake["local"][field].clone();
                }
            }
        }
        let key_of = |name: &String| old.members.iter().find(|it| it.name == *name).map(|it| &it.public_key);
        let mut changes = json!({
            "threshold": new["threshold"],
            "quorum": self.quorum_for(new["threshold"].as_u64().unwrap_or_default(), members.len()),
            "members": members,
            "policyRef": new["policyRef"],
            "predecessor": {
                "signatureScheme": old.signature_scheme,
                "threshold": old.threshold,
                "publicKeys": Vec::from_iter(old.members.iter().map(|member| &member.public_key)),
                "scriptOrder": Vec::from_iter(old.script_order.iter().filter_map(key_of)),
            },
        });
        NOT_INHERITED.into_iter().for_each(|field| changes[field] = new[field].clone());
        if new["kaspaNode"]["endpoints"] != json!([]) {
            changes["kaspaNode"] = new["kaspaNode"].clone();
        }
        if !new["gossip"].is_null() {
            changes["gossip"] = new["gossip"].clone();
        }
        // These URLs lead to members of the old group.
        for companion in ["relayer", "forwarder"].into_iter().filter(|field| spec[field].is_object()) {
            changes[companion] = json!({"remoteUrls": null});
        }
        json_patch::merge(&mut spec, &changes);
        spec
    }

    fn quorum_for(&self, threshold: u64, members: usize) -> Option<u8> {
        let old = &self.group.spec;
        old.quorum.filter(|quorum| members == old.members.len() && threshold <= u64::from(*quorum))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_custom_quorum_is_inherited_or_gets_a_warning() {
        let sample = include_str!("../../../../manifests/samples/production/group.yaml");
        let mut group: SignerGroup = serde_yaml::from_str(sample).unwrap();
        (group.spec.threshold, group.spec.quorum, group.spec.expected_address) = (2, Some(3), None);
        let policy = include_str!("../../../../manifests/samples/production/policy.yaml");
        let (wallet, policy) = (group_of(&group.spec).unwrap(), serde_yaml::from_str(policy).unwrap());
        let old = Predecessor { group, wallet, owners: None, has_self_signed_certificate: false, policy };

        for (threshold, members, quorum) in
            [(2, 4, Some(3)), (3, 4, Some(3)), (4, 4, None), (2, 3, None), (3, 5, None)]
        {
            let new = json!({"threshold": threshold, "members": vec![json!({}); members]});
            assert_eq!(old.settings_for(&new)["quorum"].as_u64(), quorum);
            assert_eq!(old.quorum_warning(threshold, members).is_some(), quorum.is_none());
        }
    }
}
