//! Compares payments with the rules of a policy before they are sent, so that a mistake is found at once and in all
//! lines of a list. The signers check everything again.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use anyhow::Result;
use igra_config::{ApiSource, Approver, ApproverScheme, PolicyFile, Scope, VolumeRule};
use igra_crds::{
    ApiSourceSpec, ApproverSchemeName, ApproverSpec, DestinationsSpec, GroupPolicySpec, ScopeName, VolumeSpec,
};
use igra_group::Sompi;
use igra_tx::SMALLEST_PAYMENT;

/// The parts of a policy that matter to somebody who asks for payments. They come from a GroupPolicy or from a file.
pub struct Rules {
    /// The name of the resource or the file.
    pub name: String,
    /// The sources of requests, by name.
    pub sources: Vec<(String, ApiSource)>,
    pub approvers: Vec<Approver>,
    pub volumes: Vec<Volume>,
    min: Option<Sompi>,
    max: Option<Sompi>,
    anyone: bool,
    allow: BTreeSet<String>,
    deny: BTreeSet<String>,
    /// The address of each name.
    names: BTreeMap<String, String>,
}

/// A limit on the sum of payments.
pub struct Volume {
    pub name: String,
    pub limit: Sompi,
    pub is_per_destination: bool,
}

impl Rules {
    pub fn of_resource(name: &str, policy: GroupPolicySpec) -> Result<Self> {
        let (bounds, destinations) =
            (policy.amount.unwrap_or_default(), policy.destinations.unwrap_or_default());
        let DestinationsSpec { allow, anyone, deny, names } = destinations;
        let api = |ApiSourceSpec { approvers, approvals, trust_ingress, without_token }| ApiSource {
            approvers,
            approvals,
            trust_ingress,
            without_token,
        };
        let approver = |ApproverSpec { name, scheme, public_key }| {
            let scheme = match scheme {
                ApproverSchemeName::Schnorr => ApproverScheme::Schnorr,
                ApproverSchemeName::Ed25519 => ApproverScheme::Ed25519,
            };
            Approver { name, scheme, public_key }
        };
        let volume = |VolumeSpec { name, limit, scope, .. }| {
            Ok(Volume {
                name,
                limit: Sompi::from_kas(&limit)?,
                is_per_destination: scope == ScopeName::Destination,
            })
        };
        Ok(Self {
            name: name.to_owned(),
            sources: policy
                .sources
                .into_iter()
                .filter_map(|source| Some((source.name, api(source.api?))))
                .collect(),
            approvers: policy.approvers.into_iter().map(approver).collect(),
            volumes: policy.volumes.into_iter().map(volume).collect::<Result<_>>()?,
            min: bounds.min.as_deref().map(Sompi::from_kas).transpose()?,
            max: bounds.max.as_deref().map(Sompi::from_kas).transpose()?,
            anyone,
            allow: allow.into_iter().collect(),
            deny: deny.into_iter().collect(),
            names,
        })
    }

    pub fn of_file(file: &Path, policy: PolicyFile) -> Self {
        let volume = |VolumeRule { name, limit_sompi, scope, .. }| Volume {
            name,
            limit: limit_sompi,
            is_per_destination: scope == Scope::Destination,
        };
        Self {
            name: file.display().to_string(),
            sources: policy
                .sources
                .iter()
                .filter_map(|source| Some((source.name.clone(), source.api()?.clone())))
                .collect(),
            approvers: policy.approvers,
            volumes: policy.volumes.into_iter().map(volume).collect(),
            min: policy.amount.min_sompi,
            max: policy.amount.max_sompi,
            anyone: policy.destinations.anyone,
            allow: policy.destinations.allow.into_iter().collect(),
            deny: policy.destinations.deny.into_iter().collect(),
            names: policy.destinations.names,
        }
    }

    pub fn has_names(&self) -> bool {
        !self.names.is_empty()
    }

    pub fn keep_names(&mut self, counts: impl Fn(&str, &str) -> bool) {
        self.names.retain(|name, address| counts(name, address));
    }

    /// The address for which a name of the policy stands.
    pub fn address_of(&self, name: &str) -> Option<&str> {
        self.names.get(name).map(String::as_str)
    }

    pub fn name_of(&self, address: &str) -> Option<&str> {
        self.names.iter().find(|(_, named)| *named == address).map(|(name, _)| name.as_str())
    }

    pub fn has_source(&self, name: &str) -> bool {
        self.sources.iter().any(|(source, _)| source == name)
    }

    pub fn source_names(&self) -> Vec<String> {
        self.sources.iter().map(|(source, _)| source.clone()).collect()
    }

    /// Why the policy does not allow a payment, with what to change.
    pub fn refusal(&self, recipient: &str, amount: Sompi) -> Option<String> {
        if self.deny.contains(recipient) {
            return Some(format!("the policy forbids payments to {recipient} (destinations.deny)"));
        }
        if !self.anyone && !self.allow.contains(recipient) {
            return Some(format!("the policy does not allow payments to {recipient} (destinations.allow)"));
        }
        if amount < SMALLEST_PAYMENT {
            return Some(format!("{amount} is less than Kaspa can pay: at least {SMALLEST_PAYMENT}"));
        }
        if let Some(min) = self.min.filter(|min| amount < *min) {
            return Some(format!("{amount} is less than the policy allows: at least {min} (amount.min)"));
        }
        if let Some(max) = self.max.filter(|max| amount > *max) {
            return Some(format!("{amount} is more than the policy allows: at most {max} (amount.max)"));
        }
        self.volumes.iter().find(|volume| amount > volume.limit).map(|Volume { name, limit, .. }| {
            format!("{amount} is more than may be paid within the window of the volume {name}: {limit}")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_refusal_names_the_rule() {
        let policy: GroupPolicySpec = serde_json::from_value(json!({
            "amount": {"min": "1", "max": "100"},
            "volumes": [{"name": "day", "window": {"utcDay": true}, "limit": "50", "scope": "group"}],
            "destinations": {"allow": ["kaspasim:shop"]},
        }))
        .unwrap();
        let file = "amount: {minSompi: 100000000, maxSompi: 10000000000}\n\
            volumes: [{name: day, window: {utcDay: true}, limitSompi: 5000000000, scope: group}]\n\
            destinations: {allow: ['kaspasim:shop']}";
        let (path, file) = (Path::new("policy.yaml"), file.as_bytes());
        let file = PolicyFile::parse(path, file).unwrap();
        for rules in [Rules::of_resource("shop", policy).unwrap(), Rules::of_file(path, file)] {
            let refused = |to: &str, kas: &str| rules.refusal(to, Sompi::from_kas(kas).unwrap());
            assert_eq!(refused("kaspasim:shop", "50"), None);
            for (to, kas, rule) in [
                ("kaspasim:thief", "1", "destinations.allow"),
                ("kaspasim:shop", "0.5", "amount.min"),
                ("kaspasim:shop", "101", "amount.max"),
                ("kaspasim:shop", "51", "volume day"),
            ] {
                assert!(refused(to, kas).unwrap().contains(rule), "{to} {kas}");
            }
        }
    }
}
